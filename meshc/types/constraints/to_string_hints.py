"""Suggestions for converting a value that does not support string interpolation."""

from __future__ import annotations

from meshc.types.environment.global_env import GlobalEnv
from meshc.types.environment.traits import head_of
from meshc.types.terms.term import STRING, TCon, Type, children, prune

_MAX_LENGTH = 30


def to_string_help(world: GlobalEnv, expected: Type, found: Type, written: str) -> list[str]:
    """Return help on converting a value to a String if its type lacks Display and Debug.

    `written` is the source text of the value.
    """
    if prune(expected) != STRING:
        return []
    declared = _declared(found)
    unprintable = [con for con in declared if not _has_text(world, con)]
    if not unprintable:
        return []
    if all("Json" in (world.derives(con) or ()) for con in declared):
        shown = written if len(written) <= _MAX_LENGTH and "\n" not in written else "…"
        return [f"use `Json.encode({shown})` to convert it to JSON"]
    names = " and ".join(f"`{name}`" for name in dict.fromkeys(con.name for con in unprintable))
    return [
        f'add `Display` to the `deriving(…)` clause of {names}, and use interpolation: `"${{…}}"`'
    ]


def _declared(type_: Type) -> list[TCon]:
    """Return the user-defined types that occur in `type_`."""
    known = prune(type_)
    own = [known] if isinstance(known, TCon) and known.module is not None else []
    return own + [con for part in children(known) for con in _declared(part)]


def _has_text(world: GlobalEnv, con: TCon) -> bool:
    derives = world.derives(con)
    head = head_of(con)
    assert head is not None
    return (
        derives is None
        or bool(derives & {"Display", "Debug"})
        or any(world.traits.impls(trait, head) for trait in ("Display", "Debug"))
    )
