"""The library functions that dictionaries hold for built-in types, such as `default()`."""

from meshc.types.constraints.dynamic_dispatch import passed_function
from meshc.types.constraints.stdlib_signatures import library_function
from meshc.types.environment.refs import Dictionary, DynamicMethodRef, LibraryRef
from meshc.types.terms.term import DEBUG_TEXT, TCon, Type, built_in_name, prune
from meshrt.library.functions import LibraryFunction

NAME = "default"
INSPECTING = ("Debug", DEBUG_TEXT)


def _constructor(type_: str, module: str, name: str) -> LibraryFunction:
    return LibraryFunction(
        f"{NAME}.{type_}", f"() -> {type_}", None, False, False, False, module, name
    )


_IDENTITY = "T"

# Each function but the first is called without arguments.
_FUNCTIONS = {
    _IDENTITY: _constructor(_IDENTITY, "meshrt.values.dictionaries", "identity"),
    "Int": _constructor("Int", "builtins", "int"),
    "Float": _constructor("Float", "builtins", "float"),
    "String": _constructor("String", "builtins", "str"),
    "Bool": _constructor("Bool", "builtins", "bool"),
    "Decimal": _constructor("Decimal", "meshrt.values.decimal", "decimal_of"),
    "Option": _constructor("Option", "meshrt.values", "NoneVariant"),
}
_SQL = _constructor("SqlValue", "meshrt.sql.parameters", "scalar_parameter")
_SQL_INSTANT = _constructor("SqlInstant", "meshrt.sql.parameters", "instant_parameter")


def is_built_in_default(function: LibraryFunction) -> bool:
    """Return whether `function` exists only for dictionaries, and has no Mesh name."""
    return function in (*_FUNCTIONS.values(), _SQL, _SQL_INSTANT)


def built_in_default(type_: Type) -> LibraryRef | None:
    """Return the `default()` function for a built-in type, or None. Collections use `new`."""
    type_ = prune(type_)
    if not isinstance(type_, TCon):
        return None
    function = _FUNCTIONS.get(type_.built_in)
    if function is None:
        library = library_function(f"{type_.name}.new")
        function = library.function if library is not None else None
    return LibraryRef(function) if function is not None else None


def inspects_json(dictionary: Dictionary) -> bool:
    """Return whether a dictionary must keep `inspect` from quoting a Json, whose class is `str`."""
    return dictionary.trait in INSPECTING and built_in_name(dictionary.type) == "Json"


def built_in_methods(dictionary: Dictionary) -> dict[str, LibraryRef]:
    """Return the library functions for a dictionary whose type has no impl."""
    type_ = dictionary.type
    if dictionary.trait == "Default" and (function := built_in_default(type_)):
        return {NAME: function}
    if inspects_json(dictionary):
        return {"inspect": LibraryRef(_FUNCTIONS[_IDENTITY])}
    if dictionary.trait == "SqlValue":
        return {"value": LibraryRef(_SQL_INSTANT if built_in_name(type_) == "DateTime" else _SQL)}
    if isinstance(ref := dictionary.method, DynamicMethodRef):
        info = passed_function(ref, type_)
        return {ref.name: LibraryRef(info.function)} if info else {}
    if dictionary.trait == "From" and dictionary.args == (type_,):
        return {"from": LibraryRef(_FUNCTIONS[_IDENTITY])}
    if dictionary.trait == "From" and isinstance(type_, TCon):
        info = library_function(f"{type_.built_in}.from")
        return {"from": LibraryRef(info.function)} if info else {}
    return {}
