"""The representation of a DateTime that lies between two whole milliseconds."""

from __future__ import annotations

from fractions import Fraction


class PreciseInstant(Fraction):
    """Milliseconds since 1970 with a fraction of 1 to 999 microseconds.

    It compares with the `int` of any other DateTime as a number, and equals none of them. Create
    it with `civil.from_microseconds`, also after arithmetic, which returns a plain `Fraction`.
    """

    __slots__ = ()

    def mesh_display(self) -> str:
        """Return the milliseconds with three decimal places."""
        whole, fraction = divmod(int(abs(self) * 1000), 1000)
        return f"{'-' if self < 0 else ''}{whole}.{fraction:03}"

    # Where its type is unknown, any other DateTime is encoded as a number too.
    mesh_to_json = mesh_display
    __str__ = __repr__ = mesh_display

    def __reduce__(self) -> tuple[type[PreciseInstant], tuple[int, int]]:
        return PreciseInstant, (self.numerator, self.denominator)
