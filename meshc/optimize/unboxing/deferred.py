"""The constraints on shapes that can be solved only after all unification is done."""

from meshc.optimize.unboxing.shapes import (
    BOXED,
    ITERATED,
    Shape,
    add_flags,
    bare_kind,
    has,
    on_cycles,
    with_all_parts,
)


class Deferred:
    """The deferred constraints of some functions.

    Attributes:
        following: Pairs in which the second shape must be boxed unless the first is unboxed.
        copied: Pairs in which the second shape is a new version that consumes the first. A box
            would avoid only one copy here, so copying is acceptable unless the second shape flows
            back into the first.
        compared: Shapes that are compared with `==`, which iterates over them and all their parts.
    """

    def __init__(self) -> None:
        self.following: list[tuple[Shape | None, Shape | None]] = []
        self.copied: list[tuple[Shape | None, Shape]] = []
        self.compared: list[Shape | None] = []

    def solve(self) -> None:
        """Add the flags that the constraints imply."""
        for shape in with_all_parts(self.compared):
            add_flags(shape, ITERATED)
        for shape in on_cycles(self.copied):
            add_flags(shape, BOXED)
        while True:
            boxed = [derived for of, derived in self.following if not bare_kind(of)]
            boxed = [shape for shape in boxed if shape and not has(shape, BOXED)]
            if not boxed:
                return
            for boxed_shape in boxed:
                add_flags(boxed_shape, BOXED)
