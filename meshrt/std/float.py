"""`Float`: IEEE 754 double-precision numbers.

Rounding applies to the decimal digits that are displayed, not to the exact binary value. For
example, 2.675 rounds to 2.68, although its binary value is slightly less than 2.675.
"""

from math import copysign, isfinite

from meshrt.library.functions import mesh
from meshrt.values import float_text, truncate
from meshrt.values.to_string import positional_text

__mesh_preemptible__ = True


@mesh("Float.to_int", "(Float) -> Int")
def to_int(number: float) -> int:
    """Convert to an Int, rounding towards zero. Panics for NaN and outside the range of Int.

    Example: Float.to_int(-7.9)  # => -7
    """
    return int(number) if abs(number) < 9e18 else truncate(number)


@mesh("Float.from", "(Int) -> Float")
def from_int(number: int) -> float:
    """Convert an Int to the nearest Float.

    Example: Float.from(3)  # => 3.0
    """
    return float(number)


@mesh("Float.to_string", "(Float) -> String")
def to_string(number: float) -> str:
    """Return the shortest digits that parse back to the number, always with a point.

    Magnitudes from 1e16 and below 1e-4 have an exponent, as in `1.0e20` and `1.5e-7`. The special
    values are `NaN`, `inf` and `-inf`.

    Example: Float.to_string(5.0)  # => "5.0"
    """
    return float_text(number)


_FEW_PLACES = 5

# Precomputed because building a format specifier takes as long as formatting the number.
_PLACES = [f".{places}f" for places in range(_FEW_PLACES + 1)]


@mesh("Float.format", "(Float, Int) -> String")
def format_number(number: float, places: int) -> str:
    """Format a number with `places` decimal places, rounding half away from zero.

    The result is never a negative zero such as `-0.00`.

    Example: Float.format(2.675, 2)  # => "2.68"
    """
    if not (0 < places < _FEW_PLACES and -1e9 < number < 1e9):
        return format_in_groups(number, places, "")
    # Python rounds the exact binary value. The result is the same unless the displayed digits have
    # a 5 directly after the last requested digit.
    text = format(number, _PLACES[places + 1])
    last = text[-1]
    if last > "5":
        return format(number, _PLACES[places])
    if last == "5" and abs(number) >= abs(float(text)):
        # `text` has at most 15 digits, so comparing the Floats compares their displayed digits.
        return format(number + copysign(0.1 ** (places + 1), number), _PLACES[places])
    return text[:-1] if number > 0.0 or text[:-1].strip("-0.") else text[:-1].lstrip("-")


@mesh("Float.format/3", "(Float, Int, String) -> String")
def format_in_groups(number: float, places: int, separator: str) -> str:
    """Format a number with `places` decimal places and a thousands separator.

    Rounds half away from zero.

    Example: Float.format(1234.5, 2, ",")  # => "1,234.50"
    """
    if not isfinite(number):
        return float_text(number)
    places = max(places, 0)
    integer_part, fraction = _round_digits(number, places)
    sign = "-" if number < 0.0 and (integer_part.strip("0") or fraction.strip("0")) else ""
    if separator:
        integer_part = f"{int(integer_part):,}".replace(",", separator)
    return f"{sign}{integer_part}.{fraction.ljust(places, '0')}" if places else sign + integer_part


@mesh("Float.round", "(Float, Int) -> Float")
def round_number(number: float, places: int) -> float:
    """Round to `places` decimal places, half away from zero.

    A negative `places` rounds to tens, hundreds and so on.

    Example: Float.round(1234.5678, -2)  # => 1200.0
    """
    if not isfinite(number):
        return number
    if 0 < places < _FEW_PLACES:
        return float(format_number(number, places))
    integer_part, fraction = _round_digits(number, places)
    rounded = float(f"{integer_part}.{fraction}")
    return -rounded if number < 0.0 and rounded else rounded


def _round_digits(number: float, places: int) -> tuple[str, str]:
    """Round the magnitude of `number`, and return the digits before and after the point.

    The fraction may lack trailing zeros.
    """
    integer_part, _, fraction = positional_text(abs(number)).partition(".")
    if places >= len(fraction):
        return integer_part, fraction
    digits = integer_part + fraction
    digit_count = max(len(integer_part) + places, 0)
    up = digit_count == len(integer_part) + places and digits[digit_count] >= "5"
    rounded = str(int(digits[:digit_count] or "0") + (1 if up else 0))
    if places <= 0:
        return rounded + "0" * -places if rounded != "0" else "0", ""
    rounded = rounded.zfill(places + 1)
    return rounded[:-places], rounded[-places:]
