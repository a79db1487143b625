"""Conversion between day numbers and dates of the proleptic Gregorian calendar.

Day 0 is 1970-01-01. Internally, years start in March (H. Hinnant, "chrono-Compatible Low-Level Date
Algorithms", 2013).
"""

lazy from meshrt.values.calendar.precise_instant import PreciseInstant

type Instant = int | PreciseInstant

__mesh_preemptible__ = True

DAY = 86_400_000
"""The number of milliseconds in a day."""

FIRST = -8334601228800000
"""The earliest supported instant, 1 January of the year -262143."""

LAST = 8210266876799999
"""The latest supported instant, the last millisecond of the year 262142."""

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
    if month <= 2:
        year -= 1
    era, year_of_era = divmod(year, 400)
    day_of_year = (153 * ((month + 9) % 12) + 2) // 5 + day - 1
    day_of_era = year_of_era * 365 + year_of_era // 4 - year_of_era // 100 + day_of_year
    return era * 146097 + day_of_era - 719468


def civil_from_days(days: int) -> tuple[int, int, int]:
    """Return the year, month and day of the date that is `days` days after 1970-01-01."""
    era, day_of_era = divmod(days + 719468, 146097)
    year_of_era = (
        day_of_era - day_of_era // 1460 + day_of_era // 36524 - day_of_era // 146096
    ) // 365
    day_of_year = day_of_era - (365 * year_of_era + year_of_era // 4 - year_of_era // 100)
    shifted_month = (5 * day_of_year + 2) // 153
    day = day_of_year - (153 * shifted_month + 2) // 5 + 1
    month = (shifted_month + 2) % 12 + 1
    year = era * 400 + year_of_era
    return year + 1 if month <= 2 else year, month, day


def days_in_month(year: int, month: int) -> int:
    leap = month == 2 and year % 4 == 0 and (year % 100 != 0 or year % 400 == 0)
    return 29 if leap else _MONTHS[month - 1]


def is_date(year: int, month: int, day: int) -> bool:
    return 1 <= month <= 12 and 1 <= day <= days_in_month(year, month)


def year_text(year: int) -> str:
    """Format a year with at least four digits, and with a sign if it is outside 0 to 9999."""
    sign = "" if 0 <= year <= 9999 else "-" if year < 0 else "+"
    return f"{sign}{abs(year):04}"
