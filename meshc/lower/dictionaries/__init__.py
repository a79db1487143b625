"""Function references, dictionary passing and method dispatch in generated code.

A method that is resolved statically is a direct call, such as `Circle_area(shape)`. Generic code
calls `shape_impl["area"]`. The dictionary for a closed type is a constant, such as
`Shape_for_Circle`, and the one for `Box<T>` comes from a function of the dictionaries for `T`.

The dictionary of an operator, `Eq`, `Ord`, `Hash`, `Iterable`, `Display` or `Debug` is None if the
runtime's own implementation serves. In most programs it always does, and lowering omits these
parameters (`Effects.passes_optional`). Otherwise an operand carries its dictionary into the
runtime, as in `equal(typed(a, eq_impl), typed(b, eq_impl))`.

A method that several standard library modules define, as in `fn size(x) = x.length()`, is selected
by class through a `MethodTable`, unless the caller passes an impl.
"""
