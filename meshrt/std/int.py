"""`Int`: signed 64-bit integers."""

from meshrt.library.functions import mesh
from meshrt.values import INT_MAX, INT_MIN, NONE, Panic, Some, Variant, wrap
from meshrt.values.collections.chunked import strip_text, stripped_start
from meshrt.values.to_string import WHITE_SPACE

__mesh_preemptible__ = True

_DIGITS = "0123456789abcdefghijklmnopqrstuvwxyz"
_FORMATS = {2: "b", 8: "o", 10: "d", 16: "x"}
_DIGITS_OF = {base: _DIGITS[:base] + _DIGITS[10:base].upper() for base in _FORMATS}
_BITS = 64


@mesh("Int.to_string", "(Int) -> String")
def to_string(number: int) -> str:
    """Format an Int in decimal.

    Example: Int.to_string(-5)  # => "-5"
    """
    return str(number)


@mesh("Int.to_float", "(Int) -> Float")
def to_float(number: int) -> float:
    """Convert an Int to the nearest Float.

    Example: Int.to_float(3)  # => 3.0
    """
    return float(number)


@mesh("Int.pow", "(Int, Int) -> Int")
def power(base: int, exponent: int) -> int:
    """Raise `base` to the power of `exponent`.

    The result wraps around on overflow, like all Int arithmetic. Panics if the exponent is
    negative.

    Example: Int.pow(2, 10)  # => 1024
    """
    if exponent < 0:
        raise Panic(f"Int.pow: negative exponent {exponent}")
    return wrap(pow(base, exponent, 1 << _BITS))


@mesh("Int.format", "(Int, String) -> String")
def format_number(number: int, separator: str) -> str:
    """Format an Int in decimal with a thousands separator.

    Example: Int.format(-1234567, " ")  # => "-1 234 567"
    """
    return f"{number:,}".replace(",", separator)


@mesh("Int.modulo", "(Int, Int) -> Int")
def modulo(a: int, b: int) -> int:
    """Return the remainder of floored division, which has the sign of `b`.

    In contrast, `a % b` has the sign of `a`. Panics if `b` is 0.

    Example: Int.modulo(-7, 3)  # => 2
    """
    return a % b


@mesh("Int.to_base", "(Int, Int) -> String")
def to_base(number: int, base: int) -> str:
    """Format an Int in a base from 2 to 36, using lower-case letters for digits above 9.

    Panics for any other base.

    Example: Int.to_base(-255, 16)  # => "-ff"
    """
    return (
        format(number, "x")
        if base == 16
        else format(number, "b")
        if base == 2
        else _in_base(number, base)
    )


def _in_base(number: int, base: int) -> str:
    if base in _FORMATS:
        return format(number, _FORMATS[base])
    _check_base(base, "to_base")
    if number < 0:
        return "-" + _in_base(-number, base)
    digits = []
    while number:
        number, digit = divmod(number, base)
        digits.append(_DIGITS[digit])
    return "".join(reversed(digits)) or "0"


@mesh("Int.from_base", "(String, Int) -> Option<Int>")
def from_base(text: str, base: int) -> Variant:
    """Parse an Int in a base from 2 to 36.

    A sign, surrounding whitespace and letters of either case are allowed. Returns `None` if the
    string is invalid or the number does not fit in 64 bits. Panics for any other base.

    Example: Int.from_base("1011", 2)  # => Some(11)
    """
    return NONE if (number := parsed_in_base(text, base)) is None else Some(number)


def parsed_in_base(text: str, base: int) -> int | None:
    """Parse an Int as `Int.from_base` does. Return None if `text` is invalid."""
    if 0 < len(text) < 16 and base in _FORMATS and not text.strip(_DIGITS_OF[base]):
        return int(text, base)
    _check_base(base, "from_base")
    text = strip_text(text, WHITE_SPACE)
    digits = text[1:] if text[:1] in ("+", "-") else text
    if len(digits) > 64:
        digits = stripped_start(digits, "0") or "0"
    if len(digits) > 64 or not (digits.isascii() and digits.isalnum()):
        return None
    try:
        # The leading zeros prevent `int` from accepting a prefix such as `0x`.
        number = int("00" + digits, base)
    except ValueError:
        return None
    if text[0] == "-":
        number = -number
    return number if INT_MIN <= number <= INT_MAX else None


def _check_base(base: int, function: str) -> None:
    if not 2 <= base <= len(_DIGITS):
        raise Panic(f"Int.{function}: base {base} is not between 2 and {len(_DIGITS)}")


@mesh("Int.bit_and", "(Int, Int) -> Int")
def bit_and(a: int, b: int) -> int:
    """Return the bitwise AND, in two's complement.

    Example: Int.bit_and(12, 10)  # => 8
    """
    return a & b


@mesh("Int.bit_or", "(Int, Int) -> Int")
def bit_or(a: int, b: int) -> int:
    """Return the bitwise OR, in two's complement.

    Example: Int.bit_or(12, 10)  # => 14
    """
    return a | b


@mesh("Int.bit_xor", "(Int, Int) -> Int")
def bit_xor(a: int, b: int) -> int:
    """Return the bitwise XOR, in two's complement.

    Example: Int.bit_xor(12, 10)  # => 6
    """
    return a ^ b


@mesh("Int.bit_not", "(Int) -> Int")
def bit_not(number: int) -> int:
    """Return the bitwise NOT, in two's complement.

    Example: Int.bit_not(0)  # => -1
    """
    return ~number


@mesh("Int.shift_left", "(Int, Int) -> Int")
def shift_left(number: int, count: int) -> int:
    """Shift left by `count` bits, discarding bits beyond the 64th.

    Panics if `count` is negative.

    Example: Int.shift_left(3, 4)  # => 48
    """
    return _no_shift(count, "left") if count < 0 else wrap(number << count) if count < 64 else 0


@mesh("Int.shift_right", "(Int, Int) -> Int")
def shift_right(number: int, count: int) -> int:
    """Shift right by `count` bits, preserving the sign. Panics if `count` is negative.

    Example: Int.shift_right(-48, 4)  # => -3
    """
    return _no_shift(count, "right") if count < 0 else number >> count


def _no_shift(count: int, way: str) -> int:
    raise Panic(f"Int.shift_{way}: negative count {count}")
