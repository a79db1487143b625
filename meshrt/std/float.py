"""`Float`: IEEE 754 binary64.

What is rounded to decimal places are the digits that the text form shows, not the number that is
nearest to them in binary: 2.675 is a little less than that, and yet gives 2.68.
"""

from __future__ import annotations

from math import isfinite

from meshrt.library import mesh
from meshrt.values import float_text, truncate

__mesh_preemptible__ = True


@mesh("Float.to_int", "(Float) -> Int")
def to_int(number: float) -> int:
    """Round towards zero. Panics for NaN and outside the range of Int.

    Example: Float.to_int(-7.9) == -7
    """
    return int(number) if abs(number) < 9e18 else truncate(number)


@mesh("Float.from", "(Int) -> Float")
def from_int(number: int) -> float:
    """The nearest Float.

    Example: Float.from(3) == 3.0
    """
    return float(number)


@mesh("Float.to_string", "(Float) -> String")
def to_string(number: float) -> str:
    """The shortest digits that read back as the number, without exponent.

    Example: Float.to_string(5.0) == "5"
    """
    return float_text(number)


# To put these together takes as long as to format a number.
_PLACES = [f".{places}f" for places in range(6)]


@mesh("Float.format", "(Float, Int) -> String")
def format_number(number: float, places: int) -> str:
    """With so many decimal places, halves rounded away from zero. There is no `-0.00`.

    Example: Float.format(2.675, 2) == "2.68"
    """
    if 0.0 < number < 1e9 and 0 < places < 5:
        # Python rounds what the number is in binary. That comes to the same, unless the digits that
        # the text form shows end with a 5 right behind the last place.
        text = format(number, _PLACES[places + 1])
        if text[-1] < "5":
            return text[:-1]
        if text[-1] > "5":
            return format(number, _PLACES[places])
    return format_in_groups(number, places, "")


@mesh("Float.format/3", "(Float, Int, String) -> String")
def format_in_groups(number: float, places: int, separator: str) -> str:
    """With so many decimal places, halves rounded away from zero, and a separator between
    thousands.

    Example: Float.format(1234.5, 2, ",") == "1,234.50"
    """
    if not isfinite(number):
        return float_text(number)
    places = max(places, 0)
    whole, fraction = _rounded(number, places)
    sign = "-" if number < 0.0 and (whole.strip("0") or fraction.strip("0")) else ""
    if separator:
        whole = f"{int(whole):,}".replace(",", separator)
    return f"{sign}{whole}.{fraction.ljust(places, '0')}" if places else sign + whole


@mesh("Float.round", "(Float, Int) -> Float")
def round_number(number: float, places: int) -> float:
    """The nearest number with so many decimal places, halves away from zero. Negative places are
    tens, hundreds, and so on.

    Example: Float.round(1234.5678, -2) == 1200.0
    """
    if not isfinite(number):
        return number
    whole, fraction = _rounded(number, places)
    rounded = float(f"{whole}.{fraction}")
    return -rounded if number < 0.0 and rounded else rounded


def _rounded(number: float, places: int) -> tuple[str, str]:
    """The digits before and behind the point, without sign, of a number rounded to `places`, of
    which the last may be missing where they are 0."""
    whole, _, fraction = float_text(abs(number)).partition(".")
    if places >= len(fraction):
        return whole, fraction
    digits = whole + fraction
    kept = max(len(whole) + places, 0)
    up = kept == len(whole) + places and digits[kept] >= "5"
    rounded = str(int(digits[:kept] or "0") + up)
    if places <= 0:
        return rounded + "0" * -places if rounded != "0" else "0", ""
    rounded = rounded.zfill(places + 1)
    return rounded[:-places], rounded[-places:]
