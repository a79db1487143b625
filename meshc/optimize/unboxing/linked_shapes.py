"""Shape inference across modules.

Unification does not depend on the order of the constraints. A module therefore solves its own, and
sends only the shapes that another module can still change: the parts of the clones that it exports
or imports (`meshc.optimize.cloning`), and those in its deferred constraints. The solver unifies the
shapes of each clone, solves the deferred constraints, and replies with the final flags and sizes.
"""

import ast
from collections.abc import Hashable, Mapping, Sequence

from meshc.optimize.cloning import Symbol
from meshc.optimize.linking import Linking, Memo, request
from meshc.optimize.unboxing.deferred import Deferred
from meshc.optimize.unboxing.shapes import UNKNOWN, Shape, unify
from meshc.types.environment.refs import StructRef, VariantRef

type _Row = tuple[int, int | None, dict[Hashable, int]]
"""The flags, size and parts of a shape. The parts are numbered from 1, and 0 is `UNKNOWN`."""

type _Pairs = list[tuple[int, int]]
type _Constraints = tuple[list[_Row], dict[Symbol, int], _Pairs, _Pairs, list[int]]
type _Solution = list[tuple[int, int | None]]


def link_shapes(home: str, clones: Mapping[Symbol, Shape], deferred: Deferred) -> Linking[None]:
    """Complete the shapes of the module `home`, as `deferred.solve()` does for a single module."""
    shapes, numbers = [UNKNOWN], {UNKNOWN: 0}
    closures: dict[ast.AST, int] = {}

    def number(shape: Shape | None) -> int:
        # The shape of a scalar constrains as little as a new one.
        root = (shape or Shape()).find_root()
        if root not in numbers:
            numbers[root] = len(shapes)
            shapes.append(root)
        return numbers[root]

    def plain(label: Hashable) -> Hashable:
        match label:
            case StructRef() | VariantRef() as owner, slot:
                return repr(owner), slot
            case ast.AST() as closure, variable:
                return home, closures.setdefault(closure, len(closures)), variable
        return label

    roots = {symbol: number(shape) for symbol, shape in clones.items()}
    following = [(number(first), number(second)) for first, second in deferred.following]
    copied = [(number(first), number(second)) for first, second in deferred.copied]
    compared = [*map(number, deferred.compared)]
    # `number` extends the list during the loop.
    rows = [
        (shape.facts, shape.size, {plain(label): number(of) for label, of in shape.parts.items()})
        for shape in shapes
    ]
    solution: _Solution = yield request(solve_shapes, (rows, roots, following, copied, compared))
    for shape, (facts, size) in zip(shapes[1:], solution, strict=True):
        shape.facts, shape.size = facts, size


def solve_shapes(modules: Sequence[_Constraints], _memo: Memo) -> list[_Solution]:
    """Return the final flags and size of each shape that the modules have sent."""
    graphs: list[list[Shape]] = []
    clones: dict[Symbol, Shape] = {}
    deferred = Deferred()
    for rows, roots, following, copied, compared in modules:
        shapes = [UNKNOWN, *(Shape(facts, size) for facts, size, _ in rows[1:])]
        for shape, (_, _, parts) in zip(shapes[1:], rows[1:], strict=True):
            shape.parts = {label: shapes[at] for label, at in parts.items()}
        for symbol, at in roots.items():
            unify(clones.setdefault(symbol, shapes[at]), shapes[at])
        deferred.following += [(shapes[first], shapes[second]) for first, second in following]
        deferred.copied += [(shapes[first], shapes[second]) for first, second in copied]
        deferred.compared += [shapes[at] for at in compared]
        graphs.append(shapes[1:])
    deferred.solve()
    return [[(root.facts, root.size) for root in map(Shape.find_root, shapes)] for shapes in graphs]
