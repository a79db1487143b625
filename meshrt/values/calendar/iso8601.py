"""Timestamps in the format of RFC 3339, with the expanded years of ISO 8601."""

from datetime import UTC, datetime

from meshrt.values.calendar.civil import (
    CYCLE,
    DAY,
    MILLISECOND,
    from_microseconds,
    in_range,
    to_microseconds,
    year_text,
)
lazy from meshrt.values.calendar.civil import Instant

__mesh_preemptible__ = True

# This leaves room for any real fraction of a second, and bounds the work for hostile input.
_MAX_LENGTH = 1000

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_NAIVE_EPOCH = _EPOCH.replace(tzinfo=None)

# `datetime.fromisoformat` accepts more than RFC 3339, such as week dates. The *shape* of a
# timestamp, in which every digit is 0, excludes those forms without the time to import `re`.
_TO_SHAPE = bytes.maketrans(b"123456789t z", b"000000000TTZ")
_DATE_AND_TIME = b"0000-00-00T00:00:00"
_OFFSETS = frozenset({b"Z", b"+00", b"-00", b"+00:00", b"-00:00", b"+00:00:00", b"-00:00:00"})


def format_instant(instant: Instant) -> str:
    """Format an instant in UTC: `2024-03-10T06:00:00.999Z`, or `.999001Z` with microseconds."""
    cycles, rest = divmod(instant // 1, CYCLE)
    text = (_NAIVE_EPOCH + MILLISECOND * rest).isoformat("T", "milliseconds")
    if cycles:
        text = year_text(int(text[:4]) + 400 * cycles) + text[4:]
    if instant.__class__ is int:
        return text + "Z"
    return f"{text}{to_microseconds(instant) % 1000:03}Z"


def parse_instant(text: str) -> Instant | None:
    """Return the instant of a timestamp, or None if it is invalid.

    The format is `YYYY-MM-DD`, `T`, `HH:MM:SS`, an optional fraction, and an offset: `Z`, `±HH`,
    `±HH:MM` or `±HH:MM:SS`. A year outside 0 to 9999 has a sign and four to six digits. Digits
    after the microseconds are dropped. A leap second is the start of the next minute.
    """
    if len(text) > _MAX_LENGTH or not text.isascii():
        return None
    if text < "0001":
        # A sign sorts before the digits.
        return _parse_distant(text)
    shape = text.encode().translate(_TO_SHAPE)
    offset = shape[20:].lstrip(b"0") if shape[19:21] == b".0" else shape[19:]
    if shape[:19] != _DATE_AND_TIME or offset not in _OFFSETS or text[11:13] == "24":
        return None
    leap = 0
    if text[17:19] == "60":
        text, leap = f"{text[:17]}59{text[-len(offset) :]}", 1
    try:
        elapsed = datetime.fromisoformat(text.upper()) - _EPOCH
    except ValueError:
        return None
    milliseconds = elapsed.days * DAY + (elapsed.seconds + leap) * 1000
    if elapsed.microseconds:
        return from_microseconds(milliseconds * 1000 + elapsed.microseconds)
    return milliseconds


def _parse_distant(text: str) -> Instant | None:
    """Parse a timestamp whose year `datetime` does not support, by shifting the year."""
    end = text.find("-", 4, 8)
    if end < 0 or text[0] not in "+-0" or not text[1:end].isdigit():
        return None
    year = int(text[:end])
    if text[:end] != "0000" and (end < 5 or 0 <= year <= 9999 or text[0] == "0"):
        return None
    shifted = parse_instant(f"{2000 + year % 400}{text[end:]}")
    if shifted is None:
        return None
    instant = from_microseconds(to_microseconds(shifted) + (year // 400 - 5) * CYCLE * 1000)
    return instant if in_range(instant) else None
