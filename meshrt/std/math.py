"""`Math`: mathematical functions. A Float result that is undefined is NaN, not a panic."""

import math
from math import acos as math_acos
from math import asin as math_asin
from math import atan as math_atan
from math import atan2 as math_atan2
from math import ceil as math_ceil
from math import cos as math_cos
from math import exp as math_exp
from math import floor as math_floor
from math import inf, nan, sqrt
from math import log as math_log
from math import log2 as math_log2
from math import log10 as math_log10
from math import sin as math_sin
from math import tan as math_tan

from meshrt.library.functions import mesh, mesh_value
from meshrt.values import INT_MIN, Panic, display, truncate
from meshrt.values.decimal import Decimal

__mesh_preemptible__ = True

# Floats of this magnitude and above have no fractional part.
_INTEGRAL_THRESHOLD = 2.0**52


pi = math.pi
mesh_value(
    "Math.pi",
    "Float",
    __name__,
    "pi",
    "The constant π, approximately 3.14159. Example: Math.cos(Math.pi)  # => -1.0",
)


e = math.e
mesh_value(
    "Math.e",
    "Float",
    __name__,
    "e",
    "The base of the natural logarithm. Example: Math.log(Math.e)  # => 1.0",
)


@mesh("Math.abs", "(T) -> T where T: Number")
def absolute[N: (int, float, Decimal)](number: N) -> N:
    """Return the absolute value.

    The smallest Int has no positive counterpart and is returned unchanged.

    Example: Math.abs(-3)  # => 3
    """
    if number.__class__ is int:
        return -number if INT_MIN < number < 0 else number
    return abs(number)


@mesh("Math.min", "(T, T) -> T where T: Number")
def minimum[N: (int, float, Decimal)](a: N, b: N) -> N:
    """Return the smaller of two numbers. If one is NaN, the other is returned.

    Example: Math.min(2, 1)  # => 1
    """
    return b if b < a or a != a else a


@mesh("Math.max", "(T, T) -> T where T: Number")
def maximum[N: (int, float, Decimal)](a: N, b: N) -> N:
    """Return the larger of two numbers. If one is NaN, the other is returned.

    Example: Math.max(2.5, 1.5)  # => 2.5
    """
    return b if b > a or a != a else a


@mesh("Math.clamp", "(T, T, T) -> T where T: Number")
def clamp[N: (int, float, Decimal)](number: N, low: N, high: N) -> N:
    """Limit a number to the range from `low` to `high`, inclusive.

    Panics if `low` is greater than `high`.

    Example: Math.clamp(12, 0, 10)  # => 10
    """
    if low > high:
        raise Panic(f"Math.clamp: low ({display(low)}) is greater than high ({display(high)})")
    return low if number < low else high if number > high else number


@mesh("Math.pow", "(Float, Float) -> Float")
def power(base: float, exponent: float) -> float:
    """Raise `base` to the power of `exponent`. Special cases follow C's `pow`.

    Example: Math.pow(2.0, 10.0)  # => 1024.0
    """
    return base**2.0 if exponent == 2.0 and abs(base) < 1e150 else any_power(base, exponent)


def any_power(base: float, exponent: float) -> float:
    """Implement `Math.pow`, also where Python would raise."""
    try:
        return math.pow(base, exponent)
    except OverflowError:
        odd = exponent.is_integer() and exponent % 2.0 == 1.0
        return -inf if base < 0.0 and odd else inf
    except ValueError:
        if base:
            return nan
        # Zero to a negative power: a pole, with the sign of zero for odd exponents.
        odd = exponent.is_integer() and exponent % 2.0 == 1.0
        return math.copysign(inf, base) if odd else inf


@mesh("Math.sqrt", "(Float) -> Float")
def square_root(number: float) -> float:
    """Return the square root, or NaN for a negative number.

    Example: Math.sqrt(9.0)  # => 3.0
    """
    return sqrt(number) if number >= 0.0 else nan


@mesh("Math.floor", "(Float) -> Int")
def floor(number: float) -> int:
    """Round down. Panics for NaN and outside the range of Int.

    Example: Math.floor(-1.5)  # => -2
    """
    return math_floor(number) if abs(number) < 9e18 else truncate(number)


@mesh("Math.ceil", "(Float) -> Int")
def ceil(number: float) -> int:
    """Round up. Panics for NaN and outside the range of Int.

    Example: Math.ceil(1.2)  # => 2
    """
    return math_ceil(number) if abs(number) < 9e18 else truncate(number)


@mesh("Math.round", "(Float) -> Int")
def round_number(number: float) -> int:
    """Round to the nearest Int, halves away from zero. Panics for NaN and outside its range.

    Example: Math.round(2.5)  # => 3
    """
    if not -_INTEGRAL_THRESHOLD < number < _INTEGRAL_THRESHOLD:
        return truncate(number)
    integer_part = int(number)
    # The fraction is exact: below 2^53, subtracting the integer part loses no precision.
    if abs(number - integer_part) < 0.5:
        return integer_part
    return integer_part + (1 if number > 0 else -1)


@mesh("Math.exp", "(Float) -> Float")
def exponential(number: float) -> float:
    """Return `Math.e` raised to the power of `number`.

    Example: Math.exp(0.0)  # => 1.0
    """
    # The bound is the logarithm of the largest Float.
    return inf if number > 709.782712893384 else math_exp(number)


def no_logarithm(number: float) -> float:
    """Return the logarithm where Python would raise: -inf for zero, and otherwise NaN."""
    return nan if number else -inf


@mesh("Math.log", "(Float) -> Float")
def log(number: float) -> float:
    """Return the natural logarithm, or NaN for a negative number.

    Example: Math.log(1.0)  # => 0.0
    """
    return math_log(number) if number > 0.0 else no_logarithm(number)


@mesh("Math.log2", "(Float) -> Float")
def log2(number: float) -> float:
    """Return the base-2 logarithm, or NaN for a negative number.

    Example: Math.log2(1024.0)  # => 10.0
    """
    return math_log2(number) if number > 0.0 else no_logarithm(number)


@mesh("Math.log10", "(Float) -> Float")
def log10(number: float) -> float:
    """Return the base-10 logarithm, or NaN for a negative number.

    Example: Math.log10(1000.0)  # => 3.0
    """
    return math_log10(number) if number > 0.0 else no_logarithm(number)


@mesh("Math.sin", "(Float) -> Float")
def sin(angle: float) -> float:
    """Return the sine of an angle in radians.

    Example: Math.sin(Math.pi / 2.0)  # => 1.0
    """
    return math_sin(angle) if angle - angle == 0.0 else nan


@mesh("Math.cos", "(Float) -> Float")
def cos(angle: float) -> float:
    """Return the cosine of an angle in radians.

    Example: Math.cos(Math.pi)  # => -1.0
    """
    return math_cos(angle) if angle - angle == 0.0 else nan


@mesh("Math.tan", "(Float) -> Float")
def tan(angle: float) -> float:
    """Return the tangent of an angle in radians.

    Example: Math.tan(0.0)  # => 0.0
    """
    return math_tan(angle) if angle - angle == 0.0 else nan


@mesh("Math.asin", "(Float) -> Float")
def asin(number: float) -> float:
    """Return the arcsine in radians, or NaN outside the range -1 to 1.

    Example: Math.asin(1.0)  # => Math.pi / 2.0
    """
    return math_asin(number) if abs(number) <= 1.0 else nan


@mesh("Math.acos", "(Float) -> Float")
def acos(number: float) -> float:
    """Return the arccosine in radians, or NaN outside the range -1 to 1.

    Example: Math.acos(-1.0)  # => Math.pi
    """
    return math_acos(number) if abs(number) <= 1.0 else nan


@mesh("Math.atan", "(Float) -> Float")
def atan(number: float) -> float:
    """Return the arctangent in radians.

    Example: Math.atan(1.0)  # => Math.pi / 4.0
    """
    return math_atan(number)


@mesh("Math.atan2", "(Float, Float) -> Float")
def atan2(y: float, x: float) -> float:
    """Return the angle in radians from the positive x axis to the point (x, y).

    Example: Math.atan2(1.0, 0.0)  # => Math.pi / 2.0
    """
    return math_atan2(y, x)
