"""What a name, a method or a conversion means where it is used.

names                         a name that stands for a value or a function
unknown_names                 what is said of one that means nothing there
method_calls                  `shape.area()`: now, or when the type of `shape` is known
methods_by_receiver           the function that it means, for a known type and for a parameter
methods_by_name               `Shape.area(shape)`, `T.make()`
trait_methods                 what both ask: which impls have the method
operators                     `a + b` on types of the program
conversions, default_calls    `into()` and `?`; `default()`: the type that is expected decides
derived_functions             `Type.from_json(text)`
stream_bytes                  `Http.stream_bytes` with a callback that takes text
arguments                     arguments against parameters
duplicate_keys                warnings about duplicate keys in literals and keyword arguments
sendable                      what may go to other processes and nodes
"""
