"""Numerals: JSON numbers that are stored as text, so that no digit is lost.

The parser turns a number into an `int` if it is written as an integer and fits in 64 bits. Every
other number stays a numeral until a decoder knows which type the program expects.
"""

from meshrt.values import INT_MAX, INT_MIN
from meshrt.values.json.encode import json_float

__mesh_preemptible__ = True

Numeral = bytes
"""The ASCII text of a number. C code can create `bytes` without calling a Python function."""

_INT_DIGITS = 19
# A decimal number with at most 15 digits survives the conversion to a Float (DBL_DIG in C).
_FLOAT_DIGITS = 15


def integer_or_numeral(text: str) -> int | Numeral:
    """Convert a number that has neither a fraction nor an exponent."""
    if len(text) < _INT_DIGITS:
        return int(text) if text != "-0" else b"-0"
    if len(text) <= _INT_DIGITS + 1 and INT_MIN <= (number := int(text)) <= INT_MAX:
        return number
    return text.encode()


def exact_int(numeral: Numeral) -> int | None:
    """Return the Int that equals `numeral`, or None if it is fractional or out of range."""
    digits, exponent = _normalize(numeral.decode())
    if exponent < 0 or len(digits) + exponent > _INT_DIGITS:
        return None
    number = int(digits + "0" * exponent or "0")
    if numeral.startswith(b"-"):
        number = -number
    return number if INT_MIN <= number <= INT_MAX else None


def canonical_numeral(numeral: Numeral) -> str:
    """Return the shortest form of the nearest Float if that is exact, and otherwise `numeral`.

    An integer of more than 64 bits is never rewritten.
    """
    text = numeral.decode()
    if "e" not in text and "E" not in text and text != "-0":
        # The nearest Float has this very form if it is exact, unless it is small enough to have an
        # exponent or the text has trailing zeros.
        if "." not in text or (text[-1] != "0" and "0.00000" not in text):
            return text
        if len(text) <= _FLOAT_DIGITS:
            return json_float(float(text))
    number = float(text)
    if number - number != 0:
        return text
    shortest = json_float(number)
    return shortest if shortest == text or _normalize(shortest) == _normalize(text) else text


def written_exponent(text: str) -> int:
    """Return the exponent of a number, or 0 if it has none.

    Only the first 19 digits of the exponent count. They already exceed the length of any string.
    """
    exponent = text.lower().partition("e")[2]
    size = int(exponent.lstrip("+-0")[:_INT_DIGITS] or "0")
    return -size if exponent.startswith("-") else size


def _normalize(text: str) -> tuple[str, int]:
    """Return the significant digits of a number and the power of ten of the last one."""
    integer_part, _, fraction = text.lower().partition("e")[0].removeprefix("-").partition(".")
    digits = (integer_part + fraction).lstrip("0")
    significant = digits.rstrip("0")
    if not significant:
        return "", 0
    return significant, written_exponent(text) - len(fraction) + len(digits) - len(significant)
