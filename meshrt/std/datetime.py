"""`DateTime`: an instant, in milliseconds since 1970-01-01T00:00:00Z, without leap seconds. That
number is its representation: an `int`, or a `PreciseInstant` if the instant has microseconds.

It has no zone: where texts are made or read, a zone can be named. What calendars are and how
patterns are written and read is in `meshrt.calendar`.
"""

from __future__ import annotations

from meshrt.calendar.civil import (
    DAY,
    FIRST,
    LAST,
    civil_from_days,
    days_from_civil,
    days_in_month,
    from_microseconds,
    in_range,
    is_date,
    to_microseconds,
)
from meshrt.calendar.iso8601 import format_instant, parse_instant
from meshrt.library import mesh
from meshrt.values import NONE, Atom, Err, Ok, Panic, Some, Variant

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Sequence

    from meshrt.calendar.civil import Instant
    from meshrt.calendar.zones import Zone

__mesh_preemptible__ = True

UNITS = {
    "ms": 1,
    "second": 1000,
    "minute": 60_000,
    "hour": 3_600_000,
    "day": DAY,
    "week": 7 * DAY,
}

_VALID_UNITS = f"valid units are {', '.join(f':{name}' for name in UNITS)}"
_NO_DATE = "no such date"
_INVALID = "invalid ISO 8601 datetime"
_OUT_OF_RANGE = "unix timestamp out of range"


@mesh("DateTime.utc_now", "() -> DateTime")
def utc_now() -> int:
    """Return the current time, in whole milliseconds.

    Example: DateTime.is_after(DateTime.utc_now(), DateTime.add(DateTime.utc_now(), -1, :day))
    """
    from time import time_ns

    return time_ns() // 1_000_000


@mesh("DateTime.from_iso8601", "(String) -> Result<DateTime, String>")
def from_iso8601(text: str) -> Variant:
    """Parse an RFC 3339 timestamp, which must have an offset. A year outside 0 to 9999 has a sign.
    A DateTime has microsecond resolution, so further digits are dropped.

    Example: DateTime.from_iso8601("2024-03-10") == Err("invalid ISO 8601 datetime")
    """
    instant = parse_instant(text)
    return Err(_INVALID) if instant is None else Ok(instant)


@mesh("DateTime.to_iso8601", "(DateTime) -> String")
def to_iso8601(instant: Instant) -> str:
    """Format an instant in UTC, with milliseconds: `2024-03-10T06:00:00.999Z`. An instant between
    two milliseconds has six digits after the point.

    Example: DateTime.to_iso8601(DateTime.from_unix_ms(0)?) == "1970-01-01T00:00:00.000Z"
    """
    return format_instant(instant)


@mesh("DateTime.from_unix_ms", "(Int) -> Result<DateTime, String>")
def from_unix_ms(milliseconds: int) -> Variant:
    """The instant so many milliseconds after 1970 began; Err beyond the years -262143 to 262142.

    Example: DateTime.to_unix_ms(DateTime.from_unix_ms(-1)?) == -1
    """
    return Ok(milliseconds) if FIRST <= milliseconds <= LAST else Err(_OUT_OF_RANGE)


@mesh("DateTime.from_unix_secs", "(Int) -> Result<DateTime, String>")
def from_unix_secs(seconds: int) -> Variant:
    """The instant so many seconds after 1970 began; Err beyond the years -262143 to 262142.

    Example: DateTime.to_unix_ms(DateTime.from_unix_secs(2)?) == 2000
    """
    return from_unix_ms(seconds * 1000)


@mesh("DateTime.to_unix_ms", "(DateTime) -> Int")
def to_unix_ms(instant: Instant) -> int:
    """Return the milliseconds since 1970, rounded down.

    Example: DateTime.to_unix_ms(DateTime.from_unix_ms(5)?) == 5
    """
    return instant // 1


@mesh("DateTime.to_unix_secs", "(DateTime) -> Int")
def to_unix_secs(instant: Instant) -> int:
    """The seconds since 1970 began, cut towards zero.

    Example: DateTime.to_unix_secs(DateTime.from_unix_ms(-1)?) == 0
    """
    return instant // 1000 if instant >= 0 else -(-instant // 1000)


@mesh("DateTime.add", "(DateTime, Int, Atom) -> DateTime", choices=tuple(UNITS))
def add(instant: Instant, count: int, unit: Atom) -> Instant:
    """The instant so many units later, or earlier if negative. Units are `:ms`, `:second`,
    `:minute`, `:hour`, `:day` and `:week`; panics at others and beyond the years.

    Example: DateTime.add(DateTime.from_unix_ms(0)?, 2, :minute).to_unix_ms() == 120000
    """
    return _checked(to_microseconds(instant) + count * _unit(unit, "add") * 1000, "add")


@mesh("DateTime.diff", "(DateTime, DateTime, Atom) -> Float", choices=tuple(UNITS))
def diff(a: Instant, b: Instant, unit: Atom) -> float:
    """How much later `a` is than `b`, in a unit of `DateTime.add`.

    Example: DateTime.diff(DateTime.from_unix_ms(90000)?, DateTime.from_unix_ms(0)?, :minute) == 1.5
    """
    return float(a - b) / _unit(unit, "diff")


@mesh("DateTime.is_before", "(DateTime, DateTime) -> Bool")
def is_before(a: Instant, b: Instant) -> bool:
    """Whether `a` is earlier than `b`.

    Example: DateTime.is_before(DateTime.from_unix_ms(1)?, DateTime.from_unix_ms(2)?) == true
    """
    return a < b


@mesh("DateTime.is_after", "(DateTime, DateTime) -> Bool")
def is_after(a: Instant, b: Instant) -> bool:
    """Whether `a` is later than `b`.

    Example: DateTime.is_after(DateTime.from_unix_ms(1)?, DateTime.from_unix_ms(2)?) == false
    """
    return a > b


@mesh("DateTime.new", "(Int, Int, Int) -> Result<DateTime, String>")
def new(year: int, month: int, day: int) -> Variant:
    """The begin of a date in UTC; Err if there is no such date.

    Example: DateTime.new(2023, 2, 29) == Err("no such date")
    """
    if not is_date(year, month, day):
        return Err(_NO_DATE)
    instant = days_from_civil(year, month, day) * DAY
    return Ok(instant) if FIRST <= instant <= LAST else Err(_NO_DATE)


@mesh("DateTime.add_months", "(DateTime, Int) -> DateTime")
def add_months(instant: Instant, count: int) -> Instant:
    """The same day and time so many months later, or earlier if negative: the last day of the month
    where that has no such day. Panics beyond the years.

    Example: DateTime.new(2024, 1, 31)?.add_months(1) == DateTime.new(2024, 2, 29)?
    """
    days, rest = divmod(to_microseconds(instant), DAY * 1000)
    year, month, day = civil_from_days(days)
    years, month = divmod(month - 1 + count, 12)
    year, month = year + years, month + 1
    days = days_from_civil(year, month, min(day, days_in_month(year, month)))
    return _checked(days * DAY * 1000 + rest, "add_months")


@mesh("DateTime.truncate", "(DateTime, Atom) -> DateTime", choices=tuple(UNITS))
def truncate(instant: Instant, unit: Atom) -> Instant:
    """The begin of the second, minute, hour, day or week that the instant lies in, in UTC; weeks
    begin on Mondays. Units are those of `DateTime.add`.

    Example: DateTime.new(2024, 3, 10)?.truncate(:week) == DateTime.new(2024, 3, 4)?
    """
    size = _unit(unit, "truncate")
    # 1970 began on a Thursday.
    since = 3 * DAY if unit.name == "week" else 0
    whole = instant // 1
    return _checked((whole - (whole + since) % size) * 1000, "truncate")


def _checked(microseconds: int, function: str) -> Instant:
    instant = from_microseconds(microseconds)
    if in_range(instant):
        return instant
    raise Panic(f"DateTime.{function}: result out of range")


@mesh("DateTime.year", "(DateTime) -> Int")
def year(instant: Instant) -> int:
    """The year in UTC.

    Example: DateTime.new(2024, 3, 10)?.year() == 2024
    """
    return civil_from_days(instant // DAY)[0]


@mesh("DateTime.month", "(DateTime) -> Int")
def month(instant: Instant) -> int:
    """The month in UTC, from 1 to 12.

    Example: DateTime.new(2024, 3, 10)?.month() == 3
    """
    return civil_from_days(instant // DAY)[1]


@mesh("DateTime.day", "(DateTime) -> Int")
def day(instant: Instant) -> int:
    """The day of the month in UTC.

    Example: DateTime.new(2024, 3, 10)?.day() == 10
    """
    return civil_from_days(instant // DAY)[2]


@mesh("DateTime.hour", "(DateTime) -> Int")
def hour(instant: Instant) -> int:
    """The hour in UTC, from 0 to 23.

    Example: DateTime.new(2024, 3, 10)?.hour() == 0
    """
    return instant // 3_600_000 % 24


@mesh("DateTime.minute", "(DateTime) -> Int")
def minute(instant: Instant) -> int:
    """The minute of the hour.

    Example: DateTime.from_unix_secs(61)?.minute() == 1
    """
    return instant // 60_000 % 60


@mesh("DateTime.second", "(DateTime) -> Int")
def second(instant: Instant) -> int:
    """The second of the minute.

    Example: DateTime.from_unix_secs(61)?.second() == 1
    """
    return instant // 1000 % 60


@mesh("DateTime.weekday", "(DateTime) -> Int")
def weekday(instant: Instant) -> int:
    """The day of the week in UTC: Monday is 1, Sunday 7.

    Example: DateTime.new(2024, 3, 10)?.weekday() == 7
    """
    return (instant // DAY + 3) % 7 + 1


def pattern_mistake(pattern: str) -> tuple[str, Sequence[str]] | None:
    """What is wrong with a pattern, and what may have been meant."""
    from meshrt.calendar.format_codes import UnknownCode, pieces

    try:
        pieces(pattern)
    except UnknownCode as error:
        return f"unknown code {error} in a date pattern", ()
    return None


def zone_mistake(name: str) -> tuple[str, Sequence[str]] | None:
    """What is wrong with the name of a time zone, and the names that there are."""
    from meshrt.calendar.zones import Zone, names

    try:
        Zone(name)
    except LookupError:
        return f'unknown time zone "{name}"', names()
    return None


@mesh("DateTime.format", "(DateTime, String) -> String", literals=(pattern_mistake,))
def format_utc(instant: Instant, pattern: str) -> str:
    """The text of a pattern, in UTC and English: `%Y %m %d %H %M %S`, `%L` milliseconds, `%f`
    microseconds, `%y` the year in two digits, `%j` the day of the year, `%I %p` the 12-hour clock,
    `%a %A` the weekday, `%b %B` the month, `%z %Z` the zone, `%%`. `%-d` leaves the leading zeros
    out.

    Example: DateTime.new(2024, 2, 9)?.format("%A, %-d %B %Y") == "Friday, 9 February 2024"
    """
    return _write(instant, pattern, None)


@mesh(
    "DateTime.format/3",
    "(DateTime, String, String) -> String",
    literals=(pattern_mistake, zone_mistake),
)
def format_there(instant: Instant, pattern: str, zone: str) -> str:
    """The text of a pattern, by the clocks of a time zone. Panics if there is no such zone.

    Example: DateTime.new(2024, 7, 1)?.format("%H:%M %z", "Europe/Berlin") == "02:00 +0200"
    """
    return _write(instant, pattern, _zone(zone, "format"))


def _write(instant: Instant, pattern: str, zone: Zone | None) -> str:
    from meshrt.calendar.format import write

    try:
        return write(instant, pattern, zone)
    except ValueError as error:
        raise Panic(f"DateTime.format: unknown code {error}") from None


@mesh("DateTime.parse", "(String, String) -> Result<DateTime, String>", literals=(pattern_mistake,))
def parse(text: str, pattern: str) -> Variant:
    """The instant that a text tells by a pattern of `DateTime.format`, in UTC unless it gives an
    offset. Leading zeros may be missing. What it does not say is that of the begin of 1970.

    Example: DateTime.parse("9.2.2024", "%d.%m.%Y") == DateTime.new(2024, 2, 9)
    """
    return _read(text, pattern, None)


@mesh(
    "DateTime.parse/3",
    "(String, String, String) -> Result<DateTime, String>",
    literals=(pattern_mistake, zone_mistake),
)
def parse_there(text: str, pattern: str, zone: str) -> Variant:
    """The instant that a text tells by the clocks of a time zone: the first, if they show that
    twice. Panics if there is no such zone.

    Example: DateTime.parse("02:00", "%H:%M", "Europe/Berlin")?.hour() == 1
    """
    return _read(text, pattern, _zone(zone, "parse"))


def _read(text: str, pattern: str, zone: Zone | None) -> Variant:
    from meshrt.calendar.parse import ParseError, read

    try:
        return Ok(read(text, pattern, zone))
    except ParseError as error:
        return Err(str(error))
    except ValueError as error:
        raise Panic(f"DateTime.parse: unknown code {error}") from None


@mesh("DateTime.offset", "(DateTime, String) -> Option<Int>")
def offset(instant: Instant, zone: str) -> Variant:
    """The minutes by which the clocks of a time zone are ahead of UTC at an instant; None if there
    is no such zone.

    Example: DateTime.new(2024, 7, 1)?.offset("Europe/Berlin") == Some(120)
    """
    from meshrt.calendar.zones import Zone

    try:
        return Some(int(Zone(zone).moment(instant).offset / 60))
    except LookupError:
        return NONE


def _zone(name: str, function: str) -> Zone:
    from meshrt.calendar.zones import Zone

    try:
        return Zone(name)
    except LookupError:
        raise Panic(f'DateTime.{function}: unknown time zone "{name}"') from None


def _unit(unit: Atom, function: str) -> int:
    milliseconds = UNITS.get(unit.name)
    if milliseconds is None:
        raise Panic(f'DateTime.{function}: unknown unit "{unit.name}"; {_VALID_UNITS}')
    return milliseconds
