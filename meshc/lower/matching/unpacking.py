"""Irrefutable tuple patterns, lowered to Python's own unpacking.

`let (count, rest) = …` becomes `count, rest = …`.
"""

from meshc.lower.core import Lowerer
from meshc.lower.pyast.builder import Names
from meshc.syntax import tree


def can_unpack(f: Lowerer, pattern: tree.Pattern) -> bool:
    """Return whether a pattern is a tuple that Python's unpacking can destructure."""
    names: list[str] = []
    return (
        isinstance(pattern, tree.PTuple)
        and is_irrefutable(f, pattern, names)
        and len(names) == len(set(names)) > 0
    )


def is_irrefutable(f: Lowerer, pattern: tree.Pattern, names: list[str]) -> bool:
    """Return whether a pattern consists only of variables, wildcards and tuples.

    Such a pattern always matches. Its variables are appended to `names`.
    """
    if isinstance(pattern, tree.PTuple):
        return all(is_irrefutable(f, part, names) for part in pattern.items)
    if isinstance(pattern, tree.PName):
        names.append(pattern.name)
        return f.ref(pattern) is None
    return isinstance(pattern, tree.PWildcard)


def declare_targets(f: Lowerer, pattern: tree.Pattern, unused: str = "_") -> Names:
    """Declare new locals for an irrefutable pattern and return them as unpacking targets."""
    if isinstance(pattern, tree.PTuple):
        return [declare_targets(f, part, unused) for part in pattern.items]
    return f.declare(pattern.name) if isinstance(pattern, tree.PName) else f.temporary(unused)
