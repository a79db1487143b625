"""What gives the text of a value for which interpolation has none."""

from __future__ import annotations

from meshc.types.environment.global_env import GlobalEnv
from meshc.types.environment.traits import head_of
from meshc.types.terms.term import STRING, TCon, Type, children, prune

_LONGEST = 30


def advice_on_text(world: GlobalEnv, expected: Type, found: Type, written: str) -> list[str]:
    """What makes a String of a `found` value that is `written` so, where its types of the program
    derive neither Display nor Debug."""
    if prune(expected) != STRING:
        return []
    declared = _declared(found)
    silent = [con for con in declared if not _has_text(world, con)]
    if not silent:
        return []
    if all("Json" in (world.derives(con) or ()) for con in declared):
        shown = written if len(written) <= _LONGEST and "\n" not in written else "…"
        return [f"`Json.encode({shown})` gives its JSON"]
    names = " and ".join(f"`{name}`" for name in dict.fromkeys(con.name for con in silent))
    return [
        f'add `Display` to the `deriving(…)` clause of {names}, and use interpolation: `"${{…}}"`'
    ]


def _declared(type_: Type) -> list[TCon]:
    """The types of the program that a type consists of."""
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
