"""Timestamps in the format of RFC 3339, with the expanded years of ISO 8601."""

from datetime import UTC, datetime

from meshrt.values.calendar.civil import (
    CYCLE,
    DAY,
    TWO_DIGITS,
    civil_from_days,
    from_microseconds,
    in_range,
    to_microseconds,
    year_text,
)
lazy from meshrt.values.calendar.civil import Instant

__mesh_preemptible__ = True

_MAX_LENGTH = 1000
"""The length of a timestamp in ISO 8601 format.

Limit (library, characters): The timestamp is invalid.

This leaves room for any real fraction of a second, and bounds the work for hostile input.
"""

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)

# `datetime.fromisoformat` accepts more than RFC 3339, such as week dates. The *shape* of a
# timestamp, in which every digit is 0, excludes those forms without the time to import `re`.
_TO_SHAPE = bytes.maketrans(b"123456789t z", b"000000000TTZ")
_SHAPES = frozenset(
    b"0000-00-00T00:00:00" + fraction + offset
    for fraction in (b"", b".0", b".000", b".000000")
    for offset in (b"Z", b"+00", b"-00", b"+00:00", b"-00:00", b"+00:00:00", b"-00:00:00")
)


def format_instant(instant: Instant) -> str:
    """Format an instant in UTC: `2024-03-10T06:00:00.999Z`, or `.999001Z` with microseconds."""
    epoch_ms = instant // 1
    year, month, day = civil_from_days(epoch_ms // DAY)
    rest = epoch_ms % DAY
    fraction = str(rest % 1000).zfill(3)
    if instant != epoch_ms:
        fraction += f"{to_microseconds(instant) % 1000:03}"
    return (
        f"{year_text(year)}-{TWO_DIGITS[month]}-{TWO_DIGITS[day]}T{TWO_DIGITS[rest // 3_600_000]}:"
        f"{TWO_DIGITS[rest // 60_000 % 60]}:{TWO_DIGITS[rest // 1000 % 60]}.{fraction}Z"
    )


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
    if shape not in _SHAPES and shape[19:21] == b".0":
        # Any other fraction is checked as if it had one digit.
        shape = shape[:21] + shape[21:].lstrip(b"0")
    if shape not in _SHAPES or text[11:13] == "24":
        return None
    try:
        elapsed = datetime.fromisoformat(text.upper()) - _EPOCH
    except ValueError:
        return _parse_leap_second(text) if text[17:19] == "60" else None
    milliseconds = elapsed.days * DAY + elapsed.seconds * 1000
    if elapsed.microseconds:
        return from_microseconds(milliseconds * 1000 + elapsed.microseconds)
    return milliseconds


def _parse_leap_second(text: str) -> Instant | None:
    before = parse_instant(f"{text[:17]}59{text[19:]}")
    return None if before is None else (before // 1000 + 1) * 1000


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
