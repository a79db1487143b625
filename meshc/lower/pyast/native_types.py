"""Native types: types that Python hashes and compares correctly without calling user code.

Function names in this module call such types *plain*.
"""

from meshc.effects import Effects
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.terms.term import TCon, TTuple, Type

_ORDERED = frozenset({"Bool", "Int", "String"})


def is_plain_type(type_: Type | None, *, ordered: bool = False) -> bool:
    """Return whether Python's built-in hash and equality are correct for a type.

    If `ordered` is true, `<` must also be correct.
    """
    if isinstance(type_, TTuple):
        return bool(type_.items) and all(is_plain_type(t, ordered=ordered) for t in type_.items)
    if not isinstance(type_, TCon) or type_.module is not None:
        return False
    return type_.built_in in _ORDERED or (type_.built_in == "Atom" and not ordered)


def has_plain_fields(info: StructInfo) -> bool:
    """Return whether a struct's derived comparison can treat it as a tuple of native values."""
    return bool(info.fields) and all(map(is_plain_type, info.fields.values()))


def is_plain_sum(info: SumInfo, effects: Effects) -> bool:
    """Return whether the values of a sum type can be compared and hashed by identity."""
    return (
        info.python is None
        and "Eq" in info.derives
        and not any(variant.payload for variant in info.variants.values())
        and ("Hash", (info.module, info.name)) not in effects.implemented
    )


def is_plain_key(type_: Type | None, effects: Effects) -> bool:
    """Return whether values of a type can be used directly as the dict keys of a map or set.

    See `meshrt.values.collections.persistent_dict`. The result cannot change later, because the
    REPL does not let an impl replace a derived trait.
    """
    if isinstance(type_, TTuple):
        return bool(type_.items) and all(is_plain_key(item, effects) for item in type_.items)
    if not isinstance(type_, TCon) or type_.module is None or type_.module not in effects.modules:
        return is_plain_type(type_)
    info = effects.modules[type_.module].interface.types.get(type_.name)
    if isinstance(info, SumInfo):
        return is_plain_sum(info, effects)
    return (
        isinstance(info, StructInfo) and has_plain_fields(info) and {"Eq", "Hash"} <= info.derives
    )


def has_python_equality(type_: Type | None, effects: Effects) -> bool:
    """Return whether Python's `==` is correct for a type, even if its collections are unboxed."""
    match type_:
        case TTuple(items) if items:
            return all(has_python_equality(item, effects) for item in items)
        case TCon("List", [item], None):
            return has_python_equality(item, effects)
        case TCon("Map" | "Set", [key, *values], None):
            are_equal = all(has_python_equality(value, effects) for value in values)
            return are_equal and is_plain_key(key, effects)
    return is_plain_key(type_, effects)
