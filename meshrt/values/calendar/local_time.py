"""Conversion of instants to Python's `datetime`, which has the calendar fields and time zones."""

from datetime import UTC, datetime

from meshrt.values.calendar.civil import CYCLE, DAY, MILLISECOND, days_from_civil

__mesh_preemptible__ = True

# These leave room for the offset of any time zone within the years 1 to 9999.
_EARLIEST = days_from_civil(2, 1, 1) * DAY
_LATEST = days_from_civil(9998, 1, 1) * DAY
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


def to_datetime(milliseconds: int) -> tuple[datetime, int]:
    """Return the time in UTC, and the number of years to add to its year.

    A distant instant is shifted by a multiple of 400 years, to just inside the range that
    `datetime` supports. There it has a zone's earliest or latest rules.
    """
    cycles = 0
    if milliseconds < _EARLIEST:
        cycles = (milliseconds - _EARLIEST) // CYCLE
    elif milliseconds >= _LATEST:
        cycles = (milliseconds - _LATEST) // CYCLE + 1
    return _EPOCH + MILLISECOND * (milliseconds - cycles * CYCLE), cycles * 400


def utc_offset(time: datetime) -> int:
    """Return the offset from UTC in seconds, which is positive east of Greenwich."""
    offset = time.utcoffset()
    return 0 if offset is None else offset.days * 86400 + offset.seconds
