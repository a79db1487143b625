"""The representation of a DateTime that lies between two whole milliseconds."""

from fractions import Fraction


class PreciseInstant(Fraction):
    """Milliseconds since 1970 with a fraction of 1 to 999 microseconds.

    It compares numerically with the `int` that represents any other DateTime, and never equals such
    an `int`. Create it with `civil.from_microseconds`. That also applies after arithmetic, which
    returns an ordinary `Fraction`.
    """

    __slots__ = ()

    def mesh_display(self) -> str:
        """Return the milliseconds with three decimal places."""
        milliseconds, fraction = divmod(int(abs(self) * 1000), 1000)
        return f"{'-' if self < 0 else ''}{milliseconds}.{fraction:03}"

    # When the static type is unknown, a whole-millisecond DateTime is also encoded as a number.
    mesh_to_json = mesh_display
    __str__ = __repr__ = mesh_display

    def __reduce__(self) -> tuple[type[PreciseInstant], tuple[int, int]]:
        return PreciseInstant, (self.numerator, self.denominator)
