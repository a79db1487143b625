"""What is known of the values in some places of a module: disjoint sets (Tarjan, 1975), each with
its parts.

None stands for the shape of a value that has no parts and is no collection.
"""

from __future__ import annotations

import ast
from collections.abc import Hashable, Sequence
from typing import Final, NamedTuple

from meshc.types.declarations.call_graph import strongly_connected_components

LIST, MAP, SET, QUEUE = 1, 2, 4, 256
"""Facts: some are Mesh's collections of that kind."""
TABLE = MAP | SET

BOXED = 8
"""Somebody needs the box."""
SEEN = 16
"""Unknown code may get all parts, or has made them."""
CHANGED = 32
"""One is changed in place, or becomes the buffer of a list."""
SEARCHED = 64
"""One is asked whether something is in it."""
WALKED = 128
"""One is gone through."""

EACH, AT = "each", "at"
"""Labels of parts: what a loop gets, and what a subscript gives. They are the same of a list, and
the keys and the values of a table. The parts of a tuple have their numbers, until one of these is
asked of it."""

ANY_SIZE = -1


class Shape:
    """`size` is how many items all lists have, if they are written out; None as long as there are
    none."""

    __slots__ = ("facts", "parts", "same", "size")

    def __init__(self, facts: int = 0, size: int | None = None) -> None:
        self.facts = facts
        self.size = size
        self.parts: dict[Hashable, Shape] = {}
        self.same: Shape | None = None

    def found(self) -> Shape:
        """The one that stands for all that have been united with this."""
        root = self
        while root.same is not None:
            root = root.same
        at = self
        while at.same is not None:
            at.same, at = root, at.same
        return root


UNKNOWN: Final = Shape(BOXED | SEEN | CHANGED, ANY_SIZE)
"""Of what unknown code has, with all that is in it. It never changes."""


def part(whole: Shape | None, label: Hashable) -> Shape | None:
    """The shape of what is in a value, or of what a function gets, gives or has captured."""
    if whole is None:
        return None
    whole = whole.found()
    if whole.facts & SEEN:
        return UNKNOWN
    found = whole.parts.get(label)
    if found is None:
        found = whole.parts[label] = Shape()
        _unite_all(_implied(whole))
    return found


def made_of(parts: dict[Hashable, Shape | None], facts: int = 0) -> Shape:
    """The shape of a new value."""
    shape = Shape(facts, ANY_SIZE)
    shape.parts = {label: of for label, of in parts.items() if of is not None}
    return shape


def sequence(item: Shape | None, facts: int = 0) -> Shape:
    """The shape of a new list, or of whatever else has such items."""
    item = item or Shape()
    return made_of({EACH: item, AT: item}, facts)


def table(value: Shape | None, facts: int = 0) -> Shape:
    """The shape of a new dict, map or set. Keys are hashed, so they are not followed."""
    return made_of({EACH: UNKNOWN, AT: value or Shape()}, facts)


def unite(*shapes: Shape | None) -> Shape | None:
    """The one shape of values that may be in the same place."""
    found = [shape for shape in shapes if shape is not None]
    _unite_all([(found[0], other) for other in found[1:]])
    return found[0] if found else None


def escape(*shapes: Shape | None) -> Shape:
    """Unknown code gets such values. Gives the shape of what it gives."""
    unite(UNKNOWN, *shapes)
    return UNKNOWN


def note(shape: Shape | None, facts: int) -> None:
    if shape is not None and (shape := shape.found()) is not UNKNOWN:
        shape.facts |= facts
        if facts & SEEN:
            _unite_all(_implied(shape))


def _unite_all(pairs: list[tuple[Shape, Shape]]) -> None:
    while pairs:
        kept, other = (shape.found() for shape in pairs.pop())
        if kept is other:
            continue
        if other is UNKNOWN:
            kept, other = other, kept
        other.same = kept
        if kept is UNKNOWN:
            pairs += [(UNKNOWN, inner) for inner in other.parts.values()]
            continue
        kept.facts |= other.facts
        if other.size is not None:
            kept.size = other.size if kept.size in (None, other.size) else ANY_SIZE
        pairs += [(kept.parts.setdefault(label, of), of) for label, of in other.parts.items()]
        pairs += _implied(kept)


def _implied(shape: Shape) -> list[tuple[Shape, Shape]]:
    """What has to be one shape because of what is known of this."""
    parts = shape.parts
    if shape.facts & SEEN:
        return [(UNKNOWN, inner) for inner in parts.values()]
    numbered = [inner for label, inner in parts.items() if isinstance(label, int)]
    return [(parts[label], inner) for label in (EACH, AT) if label in parts for inner in numbered]


def on_cycles(edges: Sequence[tuple[Shape | None, Shape]]) -> list[Shape]:
    """The shapes from which these lead back to themselves."""
    pairs = [(start.found(), end.found()) for start, end in edges if start is not None]
    shapes = list(dict.fromkeys(shape for pair in pairs for shape in pair))
    numbers = {shape: at for at, shape in enumerate(shapes)}
    graph: list[list[int]] = [[] for _ in shapes]
    for start, end in pairs:
        graph[numbers[start]].append(numbers[end])
    cycles = [
        group
        for group in strongly_connected_components(graph)
        if len(group) > 1 or group[0] in graph[group[0]]
    ]
    return [shapes[at] for group in cycles for at in group]


def with_all_parts(shapes: Sequence[Shape | None]) -> set[Shape]:
    """These shapes, and those of whatever is in their values."""
    found: set[Shape] = set()
    left = [shape for shape in shapes if shape is not None]
    while left:
        if (shape := left.pop().found()) not in found:
            found.add(shape)
            left += shape.parts.values()
    return found


def bare_kind(shape: Shape | None) -> int:
    """`LIST`, `MAP`, `SET` or `QUEUE`, if the values of a shape are such and have no box; else
    0."""
    facts = 0 if shape is None else shape.found().facts
    kind = facts & (LIST | TABLE | QUEUE)
    if facts & BOXED or kind not in (LIST, MAP, SET, QUEUE):
        return 0
    # Python's lists take a NaN for itself.
    return 0 if kind == LIST and facts & SEARCHED else kind


def has(shape: Shape | None, facts: int) -> bool:
    """Whether one of some facts holds."""
    return shape is not None and bool(shape.found().facts & facts)


def is_changed(shape: Shape | None) -> bool:
    return has(shape, CHANGED | BOXED)


def size_of(shape: Shape | None) -> int | None:
    """How many items all lists of a shape have."""
    if shape is None or is_changed(shape):
        return None
    size = shape.found().size
    return None if size == ANY_SIZE else size


class Site(NamedTuple):
    """The shapes at a node that does something with collections. The receiver of a method is the
    first operand."""

    operands: Sequence[Shape | None]
    result: Shape | None


Sites = dict[ast.AST, Site]
