"""Conversion between day numbers and dates of the proleptic Gregorian calendar.

Day 0 is 1970-01-01. Python's `datetime` supports only the years 1 to 9999, so other years are
shifted into that range by multiples of 400 years, after which the calendar repeats.
"""

from datetime import date, timedelta

lazy from meshrt.values.calendar.precise_instant import PreciseInstant

type Instant = int | PreciseInstant

__mesh_preemptible__ = True

DAY = 86_400_000
"""The number of milliseconds in a day."""

CYCLE_DAYS = 146_097
"""The number of days in 400 years."""

CYCLE = CYCLE_DAYS * DAY
"""The number of milliseconds in 400 years."""

MILLISECOND = timedelta(milliseconds=1)

FIRST = -8334601228800000
"""The earliest supported instant, 1 January of the year -262143."""

LAST = 8210266876799999
"""The latest supported instant, the last millisecond of the year 262142."""

TWO_DIGITS = tuple([f"{number:02}" for number in range(100)])
"""The numbers 00 to 99. A lookup takes a quarter of the time of formatting."""

_EPOCH_ORDINAL = date(1970, 1, 1).toordinal()
_MONTHS = (31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31)


def from_microseconds(count: int) -> Instant:
    """Return the DateTime for microseconds since 1970: an `int` if it is a whole millisecond."""
    if count % 1000 == 0:
        return count // 1000
    return PreciseInstant(count, 1000)


def to_microseconds(instant: Instant) -> int:
    """Return the microseconds since 1970."""
    return instant.numerator * 1000 // instant.denominator


def in_range(instant: Instant) -> bool:
    """Return whether an instant lies in the years -262143 to 262142."""
    return FIRST <= instant < LAST + 1


def days_from_civil(year: int, month: int, day: int) -> int:
    """Return the number of days from 1970-01-01 to a date."""
    cycles, years = divmod(year - 1970, 400)
    first = date(1970 + years, month, 1).toordinal() - _EPOCH_ORDINAL
    return cycles * CYCLE_DAYS + first + day - 1


def civil_from_days(days: int) -> tuple[int, int, int]:
    """Return the year, month and day of the date that is `days` days after 1970-01-01."""
    shifted = date.fromordinal(days % CYCLE_DAYS + _EPOCH_ORDINAL)
    return shifted.year + days // CYCLE_DAYS * 400, shifted.month, shifted.day


def days_in_month(year: int, month: int) -> int:
    leap = month == 2 and year % 4 == 0 and (year % 100 != 0 or year % 400 == 0)
    return 29 if leap else _MONTHS[month - 1]


def is_date(year: int, month: int, day: int) -> bool:
    return 1 <= month <= 12 and 1 <= day <= days_in_month(year, month)


def year_text(year: int) -> str:
    """Format a year with at least four digits, and with a sign if it is outside 0 to 9999."""
    return str(year).zfill(4) if 0 <= year <= 9999 else f"{year:+05}"
