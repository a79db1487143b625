"""`Checked`: Int arithmetic that returns `Err` instead of wrapping around or panicking."""

lazy from collections.abc import Callable

from meshrt.library.functions import mesh
from meshrt.values import INT_MAX, INT_MIN, Atom, Err, Ok, Variant

__mesh_preemptible__ = True

_OVERFLOW = "integer overflow"
_DIVISION_BY_ZERO = "division by zero"
_INVALID_MODE = "invalid rounding mode"

_MAX_SCALE_DIFFERENCE = 38
"""The difference between the two scales of `Checked.rescale`.

Limit (library, digits): It returns an `Err`.
"""

type _Rounding = Callable[[int, int], bool]

# Each mode decides whether an inexact quotient is rounded up from its floor. It receives the floor,
# and a number that is negative, zero or positive if the fraction is below, at or above one half.
_ROUNDS_UP: dict[str, _Rounding] = {
    "toward_zero": lambda floor, _: floor < 0,
    "floor": lambda _floor, _: False,
    "ceil": lambda _floor, _: True,
    "half_away_from_zero": lambda floor, past: past > 0 or (past == 0 and floor >= 0),
    "half_even": lambda floor, past: past > 0 or (past == 0 and floor % 2 == 1),
}


@mesh("Checked.add", "(Int, Int) -> Result<Int, String>")
def add(a: int, b: int) -> Variant:
    """Return `a + b`, or `Err` if the sum is outside the range of Int.

    Example: Checked.add(9223372036854775807, 1)  # => Err("integer overflow")
    """
    return _in_range(a + b)


@mesh("Checked.sub", "(Int, Int) -> Result<Int, String>")
def subtract(a: int, b: int) -> Variant:
    """Return `a - b`, or `Err` if the difference is outside the range of Int.

    Example: Checked.sub(2, 5)  # => Ok(-3)
    """
    return _in_range(a - b)


@mesh("Checked.mul", "(Int, Int) -> Result<Int, String>")
def multiply(a: int, b: int) -> Variant:
    """Return `a * b`, or `Err` if the product is outside the range of Int.

    Example: Checked.mul(6, 7)  # => Ok(42)
    """
    return _in_range(a * b)


@mesh("Checked.div", "(Int, Int) -> Result<Int, String>")
def divide(a: int, b: int) -> Variant:
    """Return `a / b`, truncated towards zero.

    Returns `Err` if `b` is zero, or if the quotient is outside the range of Int.

    Example: Checked.div(1, 0)  # => Err("division by zero")
    """
    return _rounded(a, b, _ROUNDS_UP["toward_zero"])


@mesh("Checked.abs", "(Int) -> Result<Int, String>")
def absolute(number: int) -> Variant:
    """Return the absolute value, or `Err` for the smallest Int.

    Example: Checked.abs(-5)  # => Ok(5)
    """
    return _in_range(abs(number))


@mesh("Checked.mul_div", "(Int, Int, Int, Atom) -> Result<Int, String>")
def multiply_divide(a: int, b: int, divisor: int, mode: Atom) -> Variant:
    """Compute `a * b / divisor` exactly, and round the quotient.

    `mode` is `:toward_zero`, `:floor`, `:ceil`, `:half_away_from_zero` or `:half_even`. Returns
    `Err` for another mode, if `divisor` is zero, or if the result is outside the range of Int.

    Example: Checked.mul_div(250, 1, 100, :half_even)  # => Ok(2)
    """
    rounds_up = _ROUNDS_UP.get(mode.name)
    return Err(_INVALID_MODE) if rounds_up is None else _rounded(a * b, divisor, rounds_up)


@mesh("Checked.rescale", "(Int, Int, Int, Atom) -> Result<Int, String>")
def rescale(raw: int, from_scale: int, to_scale: int, mode: Atom) -> Variant:
    """Convert a fixed-point number with `from_scale` decimal places to `to_scale` places.

    It rounds and fails like `Checked.mul_div`. It also returns `Err` if a scale is negative, or if
    the scales differ by more than 38.

    Example: Checked.rescale(12345, 3, 1, :ceil)  # => Ok(124)
    """
    if mode.name not in _ROUNDS_UP:
        return Err(_INVALID_MODE)
    if from_scale < 0 or to_scale < 0:
        return Err("scale must be nonnegative")
    shift = to_scale - from_scale
    if abs(shift) > _MAX_SCALE_DIFFERENCE:
        return Err("scale out of range")
    if shift >= 0:
        return _in_range(raw * 10**shift)
    return _rounded(raw, 10**-shift, _ROUNDS_UP[mode.name])


def _rounded(dividend: int, divisor: int, rounds_up: _Rounding) -> Variant:
    if not divisor:
        return Err(_DIVISION_BY_ZERO)
    floor, rest = divmod(dividend, divisor)
    if rest and rounds_up(floor, 2 * abs(rest) - abs(divisor)):
        return _in_range(floor + 1)
    return _in_range(floor)


def _in_range(number: int) -> Variant:
    return Ok(number) if INT_MIN <= number <= INT_MAX else Err(_OVERFLOW)
