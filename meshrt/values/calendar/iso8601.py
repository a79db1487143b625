"""Timestamps in the format of RFC 3339, with the expanded years of ISO 8601."""

from meshrt.values.calendar.civil import (
    DAY,
    civil_from_days,
    days_from_civil,
    from_microseconds,
    in_range,
    is_date,
    to_microseconds,
    year_text,
)
lazy from meshrt.values.calendar.civil import Instant

__mesh_preemptible__ = True

# This leaves room for any real fraction of a second, and bounds the work for hostile input.
_MAX_LENGTH = 1000


def format_instant(instant: Instant) -> str:
    """Format an instant in UTC: `2024-03-10T06:00:00.999Z`, or `.999001Z` with microseconds."""
    epoch_ms, microseconds = divmod(to_microseconds(instant), 1000)
    days, rest = divmod(epoch_ms, DAY)
    year, month, day = civil_from_days(days)
    seconds, milliseconds = divmod(rest, 1000)
    minutes, second = divmod(seconds, 60)
    hour, minute = divmod(minutes, 60)
    date = f"{year_text(year)}-{month:02}-{day:02}"
    fraction = f"{milliseconds:03}{microseconds:03}".removesuffix("000")
    return f"{date}T{hour:02}:{minute:02}:{second:02}.{fraction}Z"


def parse_instant(text: str) -> Instant | None:
    """Return the instant of a timestamp, or None if it is invalid.

    The format is `YYYY-MM-DD`, `T`, `HH:MM:SS`, an optional fraction, and an offset. A year
    outside 0 to 9999 has a sign and four to six digits. Digits after the microseconds are dropped.
    """
    if not 20 <= len(text) <= _MAX_LENGTH or not text.isascii():
        return None
    sign, width = 0, 4
    if text[0] in "+-":
        sign, width = -1 if text[0] == "-" else 1, text.find("-", 5, 8) - 1
        text = text[1:]
    # The remaining fields are at fixed positions after the year.
    extra = width - 4
    if extra < 0 or len(text) < 20 + extra or text[10 + extra] not in "Tt ":
        return None
    date = _fields(text[: 10 + extra], "-", (width, 2, 2))
    text = text[extra:]
    time = _fields(text[11:19], ":", (2, 2, 2))
    rest = text[19:]
    if date is None or time is None:
        return None
    microseconds = 0
    if rest[0] == ".":
        offset_text = rest[1:].lstrip("0123456789")
        fraction = rest[1 : len(rest) - len(offset_text)]
        if not fraction:
            return None
        microseconds = int(fraction[:6].ljust(6, "0"))
        rest = offset_text
    offset = _offset(rest)
    year, month, day = (sign or 1) * date[0], date[1], date[2]
    if sign and 0 <= year <= 9999:
        return None
    hour, minute, second = time
    if offset is None or not is_date(year, month, day):
        return None
    if hour > 23 or minute > 59 or second > 60:
        return None
    minutes = hour * 60 + minute
    if second == 60:
        minutes, second, microseconds = minutes + 1, 0, 0
    seconds = days_from_civil(year, month, day) * 86400 + minutes * 60 + second - offset
    instant = from_microseconds(seconds * 1_000_000 + microseconds)
    return instant if in_range(instant) else None


def _offset(text: str) -> int | None:
    """Parse `Z`, `±HH`, `±HH:MM` or `±HH:MM:SS` into the seconds ahead of UTC."""
    if text in ("Z", "z"):
        return 0
    fields = _fields(text[1:], ":", (2, 2, 2)[: text.count(":") + 1])
    if text[:1] not in ("+", "-") or fields is None:
        return None
    hours, minutes, seconds = (*fields, 0, 0)[:3]
    if hours > 23 or minutes > 59 or seconds > 59:
        return None
    total = hours * 3600 + minutes * 60 + seconds
    return total if text[0] == "+" else -total


def _fields(text: str, separator: str, widths: tuple[int, ...]) -> list[int] | None:
    """Parse fixed-width numbers between separators. Return None if `text` does not match."""
    pieces = text.split(separator)
    if [len(piece) for piece in pieces] != list(widths):
        return None
    if not all(piece.isdigit() for piece in pieces):
        return None
    return [int(piece) for piece in pieces]
