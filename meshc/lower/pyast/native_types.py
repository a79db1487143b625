"""Native types: types that Python hashes and compares correctly without calling user code.

Function names in this module call such types *plain*.

`Int`, `String`, `Bool`, `Atom` and tuples of them are natively hashable. So is a struct or sum type
that is not recursive, has no impl of `Eq` or `Hash`, and has only such fields. A field may also be
`Bytes`, a `DateTime`, a `Decimal`, or an `Option` or `Result` of these types. Generated code uses
such keys in the dict of a map directly.
"""

from meshc.effects import Effects
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.terms.term import TCon, TTuple, Type

_ORDERED = frozenset({"Bool", "Int", "String"})
_OTHER_FIELDS = frozenset({"Bytes", "DateTime", "Decimal"})

type _Known = dict[tuple[str | None, str], bool]
"""Whether each visited type, by its module and name, is native."""


def is_plain_type(type_: Type | None, *, ordered: bool = False) -> bool:
    """Return whether Python's built-in hash and equality are correct for a type.

    If `ordered` is true, `<` must also be correct.
    """
    if isinstance(type_, TTuple):
        return bool(type_.items) and all(is_plain_type(t, ordered=ordered) for t in type_.items)
    if not isinstance(type_, TCon) or type_.module is not None:
        return False
    return type_.built_in in _ORDERED or (type_.built_in == "Atom" and not ordered)


def is_plain_key(type_: Type | None, effects: Effects) -> bool:
    """Return whether values of a type can be used directly as the dict keys of a map or set.

    See `meshrt.values.collections.persistent_dict`. The result cannot change later, because the
    REPL does not let an impl replace a derived trait.
    """
    if isinstance(type_, TTuple):
        return bool(type_.items) and all(is_plain_key(item, effects) for item in type_.items)
    if not isinstance(type_, TCon) or type_.module is None:
        return is_plain_type(type_)
    return _is_plain_field(type_, effects, {})


def is_plain_declaration(info: StructInfo | SumInfo, effects: Effects) -> bool:
    """Return whether a struct or sum type is native, which its classes record as `mesh_plain`.

    It must have derived equality and hashing, must not be recursive, and must have only native
    fields.
    """
    return _is_plain_declaration(info, effects, {})


def _is_plain_declaration(info: StructInfo | SumInfo, effects: Effects, known: _Known) -> bool:
    name = info.module, info.name
    if name in known:
        return known[name]
    # A type that is reached again before its fields are checked is recursive.
    known[name] = False
    if isinstance(info, StructInfo):
        is_derived = {"Eq", "Hash"} <= info.derives
        fields = list(info.fields.values())
    else:
        is_derived = info.python is None and "Eq" in info.derives
        is_derived = is_derived and ("Hash", name) not in effects.implemented
        fields = [field for variant in info.variants.values() for field in variant.payload]
    known[name] = is_derived and all(_is_plain_field(field, effects, known) for field in fields)
    return known[name]


def _is_plain_field(type_: Type, effects: Effects, known: _Known) -> bool:
    """Return whether a type is native as the type of a field.

    An Option is not native as a key. The runtime recognizes a native key by its class, and all
    Options share their classes.
    """
    match type_:
        case TTuple(parts) | TCon("Option" | "Result", parts, None):
            return bool(parts) and all(_is_plain_field(part, effects, known) for part in parts)
        case TCon(name, _, str(module)) if module in effects.modules:
            info = effects.modules[module].interface.types.get(name)
            return isinstance(info, StructInfo | SumInfo) and _is_plain_declaration(
                info, effects, known
            )
    return is_plain_type(type_) or (isinstance(type_, TCon) and type_.built_in in _OTHER_FIELDS)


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
