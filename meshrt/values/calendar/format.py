"""Formatting of instants with `strftime`-style patterns."""

lazy from collections.abc import Callable
lazy from datetime import datetime

from meshrt.values.calendar.civil import TWO_DIGITS, to_microseconds, year_text
from meshrt.values.calendar.format_codes import MONTHS, WEEKDAYS, pieces
from meshrt.values.calendar.local_time import to_datetime, utc_offset
lazy from meshrt.values.calendar.civil import Instant
lazy from meshrt.values.calendar.zones import Zone

__mesh_preemptible__ = True

_FIELDS: dict[str, Callable[[datetime], str]] = {
    "m": lambda time: TWO_DIGITS[time.month],
    "d": lambda time: TWO_DIGITS[time.day],
    "H": lambda time: TWO_DIGITS[time.hour],
    "M": lambda time: TWO_DIGITS[time.minute],
    "S": lambda time: TWO_DIGITS[time.second],
    "L": lambda time: f"{time.microsecond // 1000:03}",
    "f": lambda time: f"{time.microsecond:06}",
    "y": lambda time: TWO_DIGITS[time.year % 100],
    "j": lambda time: f"{time.timetuple().tm_yday:03}",
    "I": lambda time: TWO_DIGITS[(time.hour + 11) % 12 + 1],
    "a": lambda time: WEEKDAYS[time.weekday()][:3],
    "A": lambda time: WEEKDAYS[time.weekday()],
    "b": lambda time: MONTHS[time.month - 1][:3],
    "B": lambda time: MONTHS[time.month - 1],
    "p": lambda time: "AM" if time.hour < 12 else "PM",
    "z": lambda time: _offset_text(utc_offset(time)),
    "Z": lambda time: time.tzname() or "",
}


def write(instant: Instant, pattern: str, zone: Zone | None = None) -> str:
    """Format an instant in `zone`, or in UTC if it is None. Raises UnknownCode."""
    time, years = to_datetime(instant // 1)
    if instant.__class__ is not int:
        time = time.replace(microsecond=to_microseconds(instant) % 1_000_000)
    if zone is not None:
        time = time.astimezone(zone.info)
    parts = []
    for piece in pieces(pattern):
        if piece.text:
            parts.append(piece.text)
            continue
        field = year_text(time.year + years) if piece.code == "Y" else _FIELDS[piece.code](time)
        parts.append(_without_zeros(field) if piece.short else field)
    return "".join(parts)


def _without_zeros(number: str) -> str:
    sign = number[0] if number[0] in "+-" else ""
    return sign + (number.lstrip("+-0") or "0")


def _offset_text(offset: int) -> str:
    """Format an offset in seconds as `+0200`, adding seconds for historical local mean times."""
    minutes, seconds = divmod(abs(offset), 60)
    hours, minutes = divmod(minutes, 60)
    text = f"{'-' if offset < 0 else '+'}{hours:02}{minutes:02}"
    return f"{text}{seconds:02}" if seconds else text
