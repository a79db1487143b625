"""Resolution of names, methods and conversions at their use sites.

names                         names of values and functions, including `default()`
unknown_names                 diagnostics for undefined names
ambiguous_names               diagnostics for names with two meanings
shared_variants               variants with the same name, selected by the expected type
method_calls                  `shape.area()`, deferred until the type of `shape` is known
methods_by_receiver           method lookup on a known type or a type parameter
methods_by_name               `Shape.area(shape)`, `T.make()`
trait_methods                 impl selection, shared by both kinds of method lookup
operators                     `a + b` on user-defined types
conversions                   `into()` and `?`, resolved by the expected type
derived_functions             `Type.from_json(text)`, `Type.eq(a, b)`
assertions                    `assert_eq` for a type without `Eq`
arguments                     checks of arguments against parameters
json_arguments                String and Json arguments for parameters that declare neither
function_mailboxes            the message types of functions, and the mailbox that code uses
typed_monitors                monitors that deliver a message of the caller's message type
duplicate_keys                warnings about duplicate keys in literals and keyword arguments
schedules                     constant cron expressions and time zones
sendable                      the types that can be sent to other processes and nodes
stored_types                  the types that entities and workflows can store
worker_calls                  the `@python` functions that can run in a worker process
"""
