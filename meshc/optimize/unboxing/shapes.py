"""Shapes: the abstract values of unboxing, stored in a union-find structure (Tarjan, 1975).

A shape describes all values that may occupy a set of locations, and has a child shape for each of
their parts. None is the shape of a scalar. An unboxed collection is also called *bare*.
"""

import ast
from collections.abc import Hashable, Sequence
from typing import Final, NamedTuple

from meshc.types.declarations.call_graph import strongly_connected_components

LIST, MAP, SET, QUEUE = 1, 2, 4, 256
"""Flags: some values of the shape are Mesh collections of this kind."""
TABLE = MAP | SET

BOXED = 8
"""Flag: some use requires the box."""
ESCAPED = 16
"""Flag: all parts may escape to unknown code, or come from it."""
CHANGED = 32
"""Flag: some value is mutated in place, or becomes the buffer of a list."""
SEARCHED = 64
"""Flag: some value is the container in a membership test."""
ITERATED = 128
"""Flag: some value is iterated over."""

EACH, AT = "each", "at"
"""Part labels for iteration and for subscripting.

They denote the same part in a list, and the keys and the values in a table. The components of a
tuple are labelled by index, and are merged if the tuple is accessed through either label.
"""

ANY_SIZE = -1


class Shape:
    """A union-find node that describes a set of values.

    `size` is the common length if all its lists are literals of the same length, None if it has no
    lists yet, and otherwise `ANY_SIZE`.
    """

    __slots__ = ("facts", "parts", "same", "size")

    def __init__(self, facts: int = 0, size: int | None = None) -> None:
        self.facts = facts
        self.size = size
        self.parts: dict[Hashable, Shape] = {}
        self.same: Shape | None = None

    def find_root(self) -> Shape:
        """Return the representative of this shape's set, compressing the path to it."""
        root = self
        while root.same is not None:
            root = root.same
        at = self
        while at.same is not None:
            at.same, at = root, at.same
        return root


UNKNOWN: Final = Shape(BOXED | ESCAPED | CHANGED, ANY_SIZE)
"""The shape of values that unknown code can reach, and of all their parts. It never changes."""


def part(parent: Shape | None, label: Hashable) -> Shape | None:
    """Return the shape of a part: a component, or a function's argument, result or capture."""
    if parent is None:
        return None
    parent = parent.find_root()
    if parent.facts & ESCAPED:
        return UNKNOWN
    child = parent.parts.get(label)
    if child is None:
        child = parent.parts[label] = Shape()
        _unify_all(_implied_pairs(parent))
    return child


def shape_with_parts(parts: dict[Hashable, Shape | None], facts: int = 0) -> Shape:
    """Return the shape of a new value with the given parts."""
    shape = Shape(facts, ANY_SIZE)
    shape.parts = {label: of for label, of in parts.items() if of is not None}
    return shape


def sequence(item: Shape | None, facts: int = 0) -> Shape:
    """Return the shape of a new list or other sequence with items of shape `item`."""
    item = item or Shape()
    return shape_with_parts({EACH: item, AT: item}, facts)


def table(value: Shape | None, facts: int = 0) -> Shape:
    """Return the shape of a new dict, map or set. Keys are hashed, so they are not tracked."""
    return shape_with_parts({EACH: UNKNOWN, AT: value or Shape()}, facts)


def unify(*shapes: Shape | None) -> Shape | None:
    """Unify the shapes of values that may flow to the same location, and return the result."""
    present = [shape for shape in shapes if shape is not None]
    _unify_all([(present[0], other) for other in present[1:]])
    return present[0] if present else None


def escape(*shapes: Shape | None) -> Shape:
    """Mark shapes as escaping to unknown code, and return `UNKNOWN` as that code's result."""
    unify(UNKNOWN, *shapes)
    return UNKNOWN


def add_flags(shape: Shape | None, facts: int) -> None:
    if shape is not None and (shape := shape.find_root()) is not UNKNOWN:
        shape.facts |= facts
        if facts & ESCAPED:
            _unify_all(_implied_pairs(shape))


def _unify_all(pairs: list[tuple[Shape, Shape]]) -> None:
    while pairs:
        root, other = (shape.find_root() for shape in pairs.pop())
        if root is other:
            continue
        if other is UNKNOWN:
            root, other = other, root
        other.same = root
        if root is UNKNOWN:
            pairs += [(UNKNOWN, inner) for inner in other.parts.values()]
            continue
        root.facts |= other.facts
        if other.size is not None:
            root.size = other.size if root.size in (None, other.size) else ANY_SIZE
        pairs += [(root.parts.setdefault(label, of), of) for label, of in other.parts.items()]
        pairs += _implied_pairs(root)


def _implied_pairs(shape: Shape) -> list[tuple[Shape, Shape]]:
    """Return the pairs that must be unified because of this shape's flags and labels."""
    parts = shape.parts
    if shape.facts & ESCAPED:
        return [(UNKNOWN, inner) for inner in parts.values()]
    numbered = [inner for label, inner in parts.items() if isinstance(label, int)]
    return [(parts[label], inner) for label in (EACH, AT) if label in parts for inner in numbered]


def on_cycles(edges: Sequence[tuple[Shape | None, Shape]]) -> list[Shape]:
    """Return the shapes that lie on a cycle in the graph `edges`."""
    pairs = [(start.find_root(), end.find_root()) for start, end in edges if start is not None]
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
    """Return these shapes and, transitively, the shapes of all their parts."""
    reachable: set[Shape] = set()
    left = [shape for shape in shapes if shape is not None]
    while left:
        if (shape := left.pop().find_root()) not in reachable:
            reachable.add(shape)
            left += shape.parts.values()
    return reachable


def bare_kind(shape: Shape | None) -> int:
    """Return `LIST`, `MAP`, `SET` or `QUEUE` if a shape is an unboxed collection, otherwise 0."""
    facts = 0 if shape is None else shape.find_root().facts
    kind = facts & (LIST | TABLE | QUEUE)
    if facts & BOXED or kind not in (LIST, MAP, SET, QUEUE):
        return 0
    # A searched list stays boxed, because Python's `in` treats a NaN as equal to itself.
    return 0 if kind == LIST and facts & SEARCHED else kind


def has(shape: Shape | None, facts: int) -> bool:
    """Return whether a shape has any of the flags in `facts`."""
    return shape is not None and bool(shape.find_root().facts & facts)


def is_changed(shape: Shape | None) -> bool:
    return has(shape, CHANGED | BOXED)


def size_of(shape: Shape | None) -> int | None:
    """Return the length that all lists of a shape have, or None if it is unknown."""
    if shape is None or is_changed(shape):
        return None
    size = shape.find_root().size
    return None if size == ANY_SIZE else size


class Site(NamedTuple):
    """The shapes at a collection operation. A method's receiver is the first operand."""

    operands: Sequence[Shape | None]
    result: Shape | None


Sites = dict[ast.AST, Site]
