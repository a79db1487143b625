"""Time zones, from the system's database or from the package `tzdata`."""

from datetime import UTC, datetime
from zoneinfo import ZoneInfo, available_timezones

from meshrt.values.calendar.civil import CYCLE, DAY, MILLISECOND, days_from_civil
from meshrt.values.calendar.local_time import Moment
lazy from meshrt.values.calendar.civil import Instant

__mesh_preemptible__ = True

# Instants outside this range are shifted into it by whole cycles of the calendar.
_EARLIEST = days_from_civil(2, 1, 1) * DAY
_LATEST = days_from_civil(9998, 1, 1) * DAY
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_MAX_NAME_LENGTH = 64


class Zone:
    """An IANA time zone, such as `Europe/Berlin`. An unknown name raises LookupError."""

    __slots__ = ("info", "name")

    def __init__(self, name: str) -> None:
        self.name = name
        # zoneinfo imports a package for each component of the name, recursively.
        if len(name) > _MAX_NAME_LENGTH:
            raise LookupError(name)
        try:
            self.info = ZoneInfo(name)
        except (KeyError, ValueError, OSError) as error:
            raise LookupError(name) from error

    def moment(self, instant: Instant) -> Moment:
        """Return the local date and time of an instant in this zone."""
        local_time = _python(instant // 1).astimezone(self.info)
        return Moment(instant, _seconds(local_time), local_time.tzname() or "")

    def instant(self, local: int, time: str | None = None) -> int | None:
        """Convert a local time, in milliseconds since 1970, to an instant.

        An ambiguous local time resolves to the earlier instant, or to the one whose zone
        abbreviation is `time`. Return None if that abbreviation does not apply. A local time that
        is skipped when the clocks move forward uses the offset from before the transition.
        """
        naive = _python(local).replace(tzinfo=self.info)
        for fold in (0, 1):
            local_time = naive.replace(fold=fold)
            if time is None or local_time.tzname() == time:
                return local - _seconds(local_time) * 1000
        return None


def names() -> list[str]:
    """Return the sorted names of all time zones."""
    return sorted(available_timezones())


def _python(instant: int) -> datetime:
    if instant < _EARLIEST:
        instant = _EARLIEST + (instant - _EARLIEST) % CYCLE
    elif instant >= _LATEST:
        instant = _LATEST - CYCLE + (instant - _LATEST) % CYCLE
    return _EPOCH + MILLISECOND * instant


def _seconds(moment: datetime) -> int:
    offset = moment.utcoffset()
    return 0 if offset is None else offset.days * 86400 + offset.seconds
