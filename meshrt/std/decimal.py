"""`Decimal`: arbitrary-precision decimal numbers, for money and large integers.

`+`, `-`, `*` and comparisons are exact. Division takes the number of decimal places as an argument.
"""

from meshrt.library.functions import mesh
from meshrt.values import INT_MAX, INT_MIN, NONE, Some, Variant
from meshrt.values.decimal import Decimal, decimal_of, parsed_decimal

__mesh_preemptible__ = True

# The number of digits of the largest Int.
_INT_DIGITS = 19


@mesh("String.to_decimal", "(String) -> Option<Decimal>")
def from_text(text: str) -> Variant:
    """Parse a decimal number, which may have a sign, a point and surrounding whitespace.

    The text of a finite Float is also valid, as in `1.5e-7`. Returns `None` for anything else,
    including other exponents or more than 150,000 characters.

    Example: String.to_decimal("0.10")  # prints as Some(0.10)
    """
    number = parsed_decimal(text)
    return NONE if number is None else Some(number)


@mesh("Decimal.from", "(Int) -> Decimal")
def from_int(number: int) -> Decimal:
    """Convert an Int to a Decimal.

    Example: Decimal.from(2) + Decimal.from(3)  # prints as 5
    """
    return decimal_of(number)


@mesh("Decimal.div", "(Decimal, Decimal, Int) -> Decimal")
def divide(a: Decimal, b: Decimal, places: int) -> Decimal:
    """Divide `a` by `b` and round to `places` decimal places, half away from zero.

    Panics if `b` is 0.

    Example: Decimal.div(Decimal.from(2), Decimal.from(3), 4)  # prints as 0.6667
    """
    return a.divide(b, places)


@mesh("Decimal.round", "(Decimal, Int) -> Decimal")
def round_number(number: Decimal, places: int) -> Decimal:
    """Round to `places` decimal places, half away from zero.

    A negative `places` rounds to tens, hundreds and so on.

    Example: Decimal.round(Decimal.from(1250), -2)  # prints as 1300
    """
    return number.round_to(places)


@mesh("Decimal.format", "(Decimal, Int, String) -> String")
def format_in_groups(number: Decimal, places: int, separator: str) -> str:
    """Format a number with `places` decimal places and a thousands separator.

    Rounds half away from zero.

    Example: Decimal.format(Decimal.from(1234), 2, ",")  # => "1,234.00"
    """
    return number.round_to(max(places, 0)).text(separator)


@mesh("Decimal.format/2", "(Decimal, Int) -> String")
def format_number(number: Decimal, places: int) -> str:
    """Format a number with `places` decimal places, rounding half away from zero.

    Example: Decimal.format(Decimal.from(1234), 2)  # => "1234.00"
    """
    return number.round_to(max(places, 0)).text()


@mesh("Decimal.to_float", "(Decimal) -> Float")
def to_float(number: Decimal) -> float:
    """Convert a Decimal to the nearest Float.

    Example: Decimal.to_float(Decimal.from(3))  # => 3.0
    """
    return float(number.number) + 0.0


@mesh("Decimal.to_int", "(Decimal) -> Option<Int>")
def to_int(number: Decimal) -> Variant:
    """Truncate a Decimal to an Int. Returns `None` if the result does not fit in 64 bits.

    Example: Decimal.to_int(Decimal.from(3))  # => Some(3)
    """
    if number.number.adjusted() >= _INT_DIGITS:
        return NONE
    integer_part = int(number.number)
    return Some(integer_part) if INT_MIN <= integer_part <= INT_MAX else NONE
