"""`Decimal`: arbitrary-precision decimal numbers that are rounded only on request.

The `decimal` module's operators round to the precision of a shared context, so this wrapper uses
a private, exact context. Importing `decimal` takes 10 ms, and is deferred until the first number is
created.
"""

from _operator import attrgetter
lazy import decimal

from meshrt.values.collections.chunked import strip_text
from meshrt.values.number import parsed_float
from meshrt.values.slots import add_aliases
from meshrt.values.to_string import WHITE_SPACE, float_text, positional_text

__mesh_preemptible__ = True

# A number with more decimal places would not fit in memory.
_MAX_PLACES = 10**17
_USUAL_PLACES = 19

MAX_PARSED_LENGTH = 150_000
"""The length of a `Decimal` that is parsed from text.

Limit (library, characters): `String.to_decimal` returns `None`, and `Json.decode` returns an `Err`.

Arithmetic cannot be preempted, and a division of such numbers takes about 100 ms. Every PostgreSQL
`numeric` fits.
"""


class _Exact:
    """The lazily imported `decimal.Decimal` class and a context that does not round.

    `units` has the numbers 1, 0.1, 0.01 and so on, for the usual numbers of decimal places.
    """

    __slots__ = (
        *("add", "context", "divide_int", "multiply"),
        *("number", "quantize", "subtract", "units"),
    )

    def __init__(self) -> None:
        self.number = decimal.Decimal
        self.context = decimal.Context(
            prec=decimal.MAX_PREC,
            Emax=decimal.MAX_EMAX,
            Emin=decimal.MIN_EMIN,
            rounding=decimal.ROUND_HALF_UP,
            # Python code may have changed the defaults of these.
            capitals=1,
            clamp=0,
            traps=[decimal.DivisionByZero, decimal.InvalidOperation, decimal.Overflow],
        )
        # Looking a method up in a context takes as long as calling it.
        self.add, self.subtract = self.context.add, self.context.subtract
        self.multiply, self.quantize = self.context.multiply, self.context.quantize
        self.divide_int = self.context.divide_int
        self.units = [self.number((0, (1,), -places)) for places in range(_USUAL_PLACES)]


_exact: _Exact | None = None


def _load_exact() -> _Exact:
    global _exact
    if _exact is None:
        _exact = _Exact()
    return _exact


def decimal_of(digits: str | int = 0) -> Decimal:
    """Create a Decimal from an int, or from digits with an optional sign and decimal point."""
    return Decimal((_exact or _load_exact()).number(digits))


def parsed_decimal(text: str) -> Decimal | None:
    """Parse a Decimal, ignoring surrounding whitespace. Return None if invalid or too long.

    An exponent is valid only in the text of a Float, which limits the number of digits.
    """
    if len(text) <= MAX_PARSED_LENGTH and is_decimal(text):
        return Decimal((_exact or _load_exact()).number(text))
    if "e" in text and (real := parsed_float(text)) and float_text(real) == text:
        return decimal_of(positional_text(real))
    trimmed = strip_text(text, WHITE_SPACE)
    return parsed_decimal(trimmed) if len(trimmed) < len(text) else None


def is_decimal(text: str) -> bool:
    """Return whether `text` is an optional sign and ASCII digits, with at most one decimal
    point.
    """
    digits = text.replace(".", "", 1)
    return text.isascii() and (digits.isdigit() or (text[:1] in "+-" and digits[1:].isdigit()))


def _clamp_places(places: int, magnitude: int) -> int:
    """Clamp `places` to the range that `decimal` supports.

    `magnitude` is the exponent of the leading digit. Rounding to the left of that digit yields 0 in
    any case.
    """
    return min(max(places, min(-magnitude - 2, 0)), _MAX_PLACES)


def _without_exponent(number: decimal.Decimal, places: int) -> Decimal:
    """Wrap a rounded number. If `places` is negative, expand its exponent to trailing zeros."""
    if places < 0:
        exact = _load_exact()
        number = exact.quantize(number, exact.number(1))
    return Decimal(number)


class Decimal:
    """A Mesh Decimal. It records its number of decimal places, which affects only its display."""

    __slots__ = ("number",)

    def __init__(self, number: decimal.Decimal) -> None:
        self.number = number

    # ------------------------------------------------------------------ arithmetic

    def __add__(self, other: Decimal) -> Decimal:
        return Decimal((_exact or _load_exact()).add(self.number, other.number))

    def __sub__(self, other: Decimal) -> Decimal:
        return Decimal((_exact or _load_exact()).subtract(self.number, other.number))

    def __mul__(self, other: Decimal) -> Decimal:
        return Decimal((_exact or _load_exact()).multiply(self.number, other.number))

    def __neg__(self) -> Decimal:
        return Decimal((_exact or _load_exact()).context.minus(self.number))

    def __abs__(self) -> Decimal:
        return Decimal(self.number.copy_abs())

    def divide(self, other: Decimal, places: int) -> Decimal:
        """Divide and round to `places` decimal places, half away from zero.

        Raises ZeroDivisionError.
        """
        if not other.number:
            raise ZeroDivisionError
        exact = _exact or _load_exact()
        # The quotient is truncated after one more place, which alone decides the rounding.
        if 0 <= places < _USUAL_PLACES - 1:
            unit = exact.units[places + 1]
        else:
            places = _clamp_places(places, self.number.adjusted() - other.number.adjusted())
            unit = exact.number((0, (1,), -places - 1))
        units = exact.divide_int(self.number, exact.multiply(other.number, unit))
        return Decimal(exact.multiply(units, unit)).round_to(places)

    def round_to(self, places: int) -> Decimal:
        """Round to `places` decimal places, half away from zero.

        A negative `places` rounds to tens, hundreds and so on.
        """
        exact = _exact or _load_exact()
        if 0 <= places < _USUAL_PLACES:
            return Decimal(exact.quantize(self.number, exact.units[places]))
        places = _clamp_places(places, self.number.adjusted())
        unit = exact.number((0, (1,), -places))
        return _without_exponent(exact.quantize(self.number, unit), places)

    # ------------------------------------------------------------------ comparison

    mesh_sort_key = attrgetter("number")

    def __eq__(self, other: object) -> bool:
        return other.__class__ is Decimal and self.number == other.number

    def __hash__(self) -> int:
        return hash(self.number)

    def __lt__(self, other: Decimal) -> bool:
        return self.number < other.number

    def __le__(self, other: Decimal) -> bool:
        return self.number <= other.number

    def __gt__(self, other: Decimal) -> bool:
        return self.number > other.number

    def __ge__(self, other: Decimal) -> bool:
        return self.number >= other.number

    # ------------------------------------------------------------------ formatting

    def text(self, separator: str = "") -> str:
        """Format with a thousands separator and without an exponent. Zero never has a sign."""
        number = self.number or self.number.copy_abs()
        return f"{number:,f}".replace(",", separator) if separator else f"{number:f}"

    __str__ = mesh_display = mesh_to_json = text

    def __repr__(self) -> str:
        return f"Decimal({self.text()})"


add_aliases(Decimal)
