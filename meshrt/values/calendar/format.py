"""Formatting of instants with `strftime`-style patterns."""

lazy from collections.abc import Callable

from meshrt.values.calendar.civil import year_text
from meshrt.values.calendar.format_codes import MONTHS, NUMBERS, WEEKDAYS, pieces
from meshrt.values.calendar.local_time import Moment
lazy from meshrt.values.calendar.civil import Instant
lazy from meshrt.values.calendar.zones import Zone

__mesh_preemptible__ = True

_VALUES: dict[str, Callable[[Moment], int]] = {
    "m": lambda moment: moment.month,
    "d": lambda moment: moment.day,
    "H": lambda moment: moment.hour,
    "M": lambda moment: moment.minute,
    "S": lambda moment: moment.second,
    "L": lambda moment: moment.microsecond // 1000,
    "f": lambda moment: moment.microsecond,
    "y": lambda moment: moment.year % 100,
    "j": lambda moment: moment.day_of_year,
    "I": lambda moment: (moment.hour + 11) % 12 + 1,
}
_TEXTS: dict[str, Callable[[Moment], str]] = {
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
        code = piece.code
        if not code:
            text.append(piece.text)
        elif code in _VALUES:
            digits = str(_VALUES[code](moment))
            text.append(digits if piece.short else digits.zfill(NUMBERS[code]))
        elif code == "Y":
            year = year_text(moment.year)
            text.append(_without_zeros(year) if piece.short else year)
        else:
            text.append(_TEXTS[code](moment))
    return "".join(text)


def _without_zeros(year: str) -> str:
    sign = year[0] if year[0] in "+-" else ""
    return sign + (year.lstrip("+-0") or "0")


def _offset_text(offset: int) -> str:
    """Format an offset in seconds as `+0200`, adding seconds for historical local mean times."""
    minutes, seconds = divmod(abs(offset), 60)
    hours, minutes = divmod(minutes, 60)
    text = f"{'-' if offset < 0 else '+'}{hours:02}{minutes:02}"
    return f"{text}{seconds:02}" if seconds else text
