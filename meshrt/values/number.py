"""Arithmetic and number parsing, where Mesh and Python differ.

An Int is a Python int that wraps around to 64-bit two's complement. A Float is a Python float whose
operations never raise. Generated code calls these functions only where the compiler cannot prove
that Python's operator has the same result.
"""

import math

from meshrt.values.collections.chunked import strip_text, stripped_start
from meshrt.values.panic import Panic
from meshrt.values.to_string import WHITE_SPACE

__mesh_preemptible__ = True

INT_MIN = -(1 << 63)
INT_MAX = (1 << 63) - 1
_TWO_63 = 1 << 63
_MASK_64 = (1 << 64) - 1

# The number of digits of the largest Int.
_INT_DIGITS = 19
# Cache of parsed numbers with up to four digits (at most 11,110 entries). A lookup takes half as
# long as parsing.
_SHORT_NUMBERS: dict[str, int] = {}


def wrap(number: int) -> int:
    """Return `number` modulo 2^64, as a signed 64-bit value."""
    if INT_MIN <= number <= INT_MAX:
        return number
    return ((number + _TWO_63) & _MASK_64) - _TWO_63


def divide(a: int, b: int) -> int:
    """Return the Int quotient `a / b`, truncated towards zero.

    `INT_MIN / -1` wraps to `INT_MIN`. Raises ZeroDivisionError.
    """
    if (a ^ b) < 0:
        return -(-a // b)
    quotient = a // b
    return quotient if quotient != _TWO_63 else INT_MIN


def remainder(a: int, b: int) -> int:
    """Return the Int remainder `a % b`, with the sign of `a`. Raises ZeroDivisionError."""
    rest = a % b
    if rest and (a ^ b) < 0:
        return rest - b
    return rest


def float_divide(a: float, b: float) -> float:
    """Return the Float quotient `a / b`, which is an infinity or NaN if `b` is zero."""
    if b:
        return a / b
    if a != a or not a:
        return math.nan
    return math.copysign(math.inf, math.copysign(1.0, a) * math.copysign(1.0, b))


class ZeroDivisor:
    """A stand-in for a Float divisor of zero, for which Python would raise.

    Generated code computes `a / (b or ZeroDivisor(b))`.
    """

    __slots__ = ("_zero",)

    def __init__(self, zero: float) -> None:
        self._zero = zero

    def __rtruediv__(self, number: float) -> float:
        return float_divide(number, self._zero)


def float_remainder(a: float, b: float) -> float:
    """Return the Float remainder `a % b` like C's `fmod`: NaN if `a` is infinite or `b` is zero."""
    try:
        return math.fmod(a, b)
    except ValueError:
        return math.nan


def truncate(number: float) -> int:
    """Round towards zero. Raises Panic for NaN and for a number outside the range of Int."""
    if -9223372036854775808.0 <= number < 9223372036854775808.0:
        return int(number)
    raise Panic(f"cannot convert {number!r} to an Int, which has 64 bits")


def parsed_int(text: str) -> int | None:
    """Parse an Int as `parse_int` does, but allow surrounding whitespace."""
    if len(text) < 5:
        if text in _SHORT_NUMBERS:
            return _SHORT_NUMBERS[text]
        if text.isascii() and text.isdigit():
            return _SHORT_NUMBERS.setdefault(text, int(text))
    elif len(text) < 19 and text.isascii() and text.isdigit():
        return int(text)
    # Fast path: most non-numeric strings start with a letter.
    return None if ":" <= text < "\x85" else parse_int(strip_text(text, WHITE_SPACE))


def parse_int(text: str) -> int | None:
    """Parse an optional sign and ASCII digits. Return None if `text` is not a 64-bit Int."""
    if len(text) < _INT_DIGITS and text.isdigit() and text.isascii():
        return int(text)
    unsigned = text[1:] if text[:1] in ("+", "-") else text
    if not (unsigned.isascii() and unsigned.isdigit()):
        return None
    digits = text.lstrip("+-0") if len(text) < 100 else stripped_start(unsigned, "0")
    if len(digits) > _INT_DIGITS:
        return None
    number = int(digits or "0")
    if text[0] == "-":
        number = -number
    return number if INT_MIN <= number <= INT_MAX else None


def parsed_float(text: str) -> float | None:
    """Parse a Float, ignoring surrounding whitespace. Return None if invalid or too large."""
    # Unlike Mesh, `float` accepts non-ASCII digits, underscores, and control characters as
    # whitespace.
    if not (text.isascii() and text.isprintable()):
        text = strip_text(text, WHITE_SPACE)
        if not (text.isascii() and text.isprintable()):
            return None
    try:
        number = float(text)
    except ValueError:
        return None
    # Only `inf`, `infinity` and `nan`, which all contain an n, may be something other than finite.
    if "_" in text or (number - number and "n" not in text and "N" not in text):
        return None
    return number
