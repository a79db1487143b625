"""Types whose values C code hashes and compares as Mesh does."""

from __future__ import annotations

from meshc.types.terms.term import TCon, TTuple, Type

_ORDERED = frozenset({"Bool", "Int", "String"})


def is_plain_type(type_: Type | None, *, ordered: bool = False) -> bool:
    """Whether a type is one of them; `ordered`: also for `<`."""
    if isinstance(type_, TTuple):
        return bool(type_.items) and all(is_plain_type(t, ordered=ordered) for t in type_.items)
    if not isinstance(type_, TCon) or type_.module is not None:
        return False
    return type_.name in _ORDERED or (type_.name == "Atom" and not ordered)


def has_plain_keys(type_: Type | None) -> bool:
    """Whether a type is that of a map or set with such keys."""
    return (
        isinstance(type_, TCon)
        and type_.module is None
        and type_.name in ("Map", "Set")
        and is_plain_type(type_.args[0])
    )
