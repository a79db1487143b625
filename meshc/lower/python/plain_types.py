"""Types whose values Python hashes and compares as Mesh does, without code of the program."""

from __future__ import annotations

from collections.abc import Mapping

from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.terms.term import TCon, TTuple, Type
from meshc.types.typed import TypedModule

_ORDERED = frozenset({"Bool", "Int", "String"})


def is_plain_type(type_: Type | None, *, ordered: bool = False) -> bool:
    """Whether C code does that for a type; `ordered`: also for `<`."""
    if isinstance(type_, TTuple):
        return bool(type_.items) and all(is_plain_type(t, ordered=ordered) for t in type_.items)
    if not isinstance(type_, TCon) or type_.module is not None:
        return False
    return type_.name in _ORDERED or (type_.name == "Atom" and not ordered)


def has_plain_parts(info: object) -> bool:
    """Whether a declaration is that of a struct with such fields, or of a sum type without payloads."""
    if isinstance(info, SumInfo):
        return info.python is None and not any(each.payload for each in info.variants.values())
    fields = info.fields.values() if isinstance(info, StructInfo) else ()
    return bool(fields) and all(map(is_plain_type, fields))


def is_plain_key(type_: Type | None, modules: Mapping[str, TypedModule]) -> bool:
    """Whether values of a type are themselves the keys of a table's dict (`meshrt.values.table`)."""
    if isinstance(type_, TTuple):
        return bool(type_.items) and all(is_plain_key(item, modules) for item in type_.items)
    if not isinstance(type_, TCon) or type_.module is None or type_.module not in modules:
        return is_plain_type(type_)
    return has_plain_parts(modules[type_.module].interface.types.get(type_.name)) and not any(
        impl.trait in ("Eq", "Hash") for module in modules.values() for impl in module.impls
    )
