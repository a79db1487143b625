"""Formatting of instants with `strftime`-style patterns."""

lazy from collections.abc import Callable

from meshrt.values.calendar.civil import year_text
from meshrt.values.calendar.format_codes import MONTHS, WEEKDAYS, pieces
from meshrt.values.calendar.local_time import Moment
lazy from meshrt.values.calendar.civil import Instant
lazy from meshrt.values.calendar.zones import Zone

__mesh_preemptible__ = True

# Looking the digits up takes a quarter of the time of formatting them.
_PAIRS = tuple(f"{number:02}" for number in range(100))

_FIELDS: dict[str, Callable[[Moment], str]] = {
    "Y": lambda moment: year_text(moment.year),
    "m": lambda moment: _PAIRS[moment.month],
    "d": lambda moment: _PAIRS[moment.day],
    "H": lambda moment: _PAIRS[moment.hour],
    "M": lambda moment: _PAIRS[moment.minute],
    "S": lambda moment: _PAIRS[moment.second],
    "L": lambda moment: f"{moment.microsecond // 1000:03}",
    "f": lambda moment: f"{moment.microsecond:06}",
    "y": lambda moment: _PAIRS[moment.year % 100],
    "j": lambda moment: f"{moment.day_of_year:03}",
    "I": lambda moment: _PAIRS[(moment.hour + 11) % 12 + 1],
    "a": lambda moment: WEEKDAYS[moment.weekday - 1][:3],
    "A": lambda moment: WEEKDAYS[moment.weekday - 1],
    "b": lambda moment: MONTHS[moment.month - 1][:3],
    "B": lambda moment: MONTHS[moment.month - 1],
    "p": lambda moment: "AM" if moment.hour < 12 else "PM",
    "z": lambda moment: _offset_text(moment.offset),
    "Z": lambda moment: moment.zone,
}


def write(instant: Instant, pattern: str, zone: Zone | None = None) -> str:
    """Format an instant in `zone`, or in UTC if it is None. Raises UnknownCode."""
    moment = Moment(instant) if zone is None else zone.moment(instant)
    text = []
    for piece in pieces(pattern):
        field = piece.text or _FIELDS[piece.code](moment)
        text.append(_without_zeros(field) if piece.short else field)
    return "".join(text)


def _without_zeros(number: str) -> str:
    sign = number[0] if number[0] in "+-" else ""
    return sign + (number.lstrip("+-0") or "0")


def _offset_text(offset: int) -> str:
    """Format an offset in seconds as `+0200`, adding seconds for historical local mean times."""
    minutes, seconds = divmod(abs(offset), 60)
    hours, minutes = divmod(minutes, 60)
    text = f"{'-' if offset < 0 else '+'}{hours:02}{minutes:02}"
    return f"{text}{seconds:02}" if seconds else text
