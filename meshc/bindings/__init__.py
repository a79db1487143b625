"""Python bindings: Mesh modules as importable Python packages.

    pub fn total(order :: Order) -> Int         def total(order: Order) -> int

The generated functions and classes wrap those of the compiled modules. They accept and return
native Python values and, unlike the compiled modules, validate their arguments.

names              the Python names of Mesh definitions
type_hints         Mesh types as Python annotations
context            the lowering context of a wrapper module
exceptions         the exception classes of error types
conversions        conversions of arguments and results
function_builder   builds one wrapper function
definitions        functions, types, workflows, services and actors as Python source
modules            whole modules, and the package of a project
stubs              `.pyi` files
"""
