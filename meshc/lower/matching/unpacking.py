"""Patterns that Python takes apart itself, because they consist of names and tuples of such:
`let (count, rest) = …` is `count, rest = …`."""

from __future__ import annotations

from meshc.lower.core import Lowerer
from meshc.lower.pyast.builder import Names
from meshc.syntax import tree


def can_unpack(f: Lowerer, pattern: tree.Pattern) -> bool:
    """Whether Python can bind what a pattern binds, which is no name for the whole value."""
    names: list[str] = []
    return (
        isinstance(pattern, tree.PTuple)
        and binds_only(f, pattern, names)
        and len(names) == len(set(names)) > 0
    )


def binds_only(f: Lowerer, pattern: tree.Pattern, names: list[str]) -> bool:
    """Whether a pattern is of names and tuples alone, so that it always matches; `names` gets what
    it binds."""
    if isinstance(pattern, tree.PTuple):
        return all(binds_only(f, part, names) for part in pattern.items)
    if isinstance(pattern, tree.PName):
        names.append(pattern.name)
        return f.ref(pattern) is None
    return isinstance(pattern, tree.PWildcard)


def declared(f: Lowerer, pattern: tree.Pattern, unused: str = "_") -> Names:
    """New locals for what such a pattern binds."""
    if isinstance(pattern, tree.PTuple):
        return [declared(f, part, unused) for part in pattern.items]
    return f.declare(pattern.name) if isinstance(pattern, tree.PName) else f.temporary(unused)
