"""Time zones, from the system's database or from the package `tzdata`."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo, available_timezones

from meshrt.calendar.civil import DAY, days_from_civil
from meshrt.calendar.local_time import Moment

TYPE_CHECKING = False
if TYPE_CHECKING:
    from meshrt.calendar.civil import Instant

__mesh_preemptible__ = True

# Python's `datetime` knows the years 1 to 9999. Beyond, the years 400 earlier or later are asked,
# since the calendar is the same in them.
_EARLIEST = days_from_civil(2, 1, 1) * DAY
_LATEST = days_from_civil(9998, 1, 1) * DAY
_CYCLE = 146_097 * DAY
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_MAX_NAME_LENGTH = 64


class Zone:
    """A time zone by its name, such as `Europe/Berlin`. Raises LookupError if there is none."""

    __slots__ = ("_info", "name")

    def __init__(self, name: str) -> None:
        self.name = name
        # zoneinfo imports a package for each component of the name, recursively.
        if len(name) > _MAX_NAME_LENGTH:
            raise LookupError(name)
        try:
            self._info = ZoneInfo(name)
        except (KeyError, ValueError, OSError):
            raise LookupError(name) from None

    def moment(self, instant: Instant) -> Moment:
        """What calendars and clocks show there at an instant."""
        there = _python(instant // 1).astimezone(self._info)
        return Moment(instant, _seconds(there), there.tzname() or "")

    def instant(self, local: int, time: str | None = None) -> int | None:
        """The instant at which calendars and clocks there show so many milliseconds since 1970.
        Where they do so twice, the first, or the one at which their time has the short name `time`:
        None if it never has. Where clocks are put forward past it, they are taken to go on as
        before."""
        naive = _python(local).replace(tzinfo=self._info)
        for fold in (0, 1):
            there = naive.replace(fold=fold)
            if time is None or there.tzname() == time:
                return local - _seconds(there) * 1000
        return None


def names() -> list[str]:
    """The names of all zones."""
    return sorted(available_timezones())


def _python(instant: int) -> datetime:
    if instant < _EARLIEST:
        instant = _EARLIEST + (instant - _EARLIEST) % _CYCLE
    elif instant >= _LATEST:
        instant = _LATEST - _CYCLE + (instant - _LATEST) % _CYCLE
    return _EPOCH + timedelta(milliseconds=instant)


def _seconds(moment: datetime) -> int:
    offset = moment.utcoffset()
    return 0 if offset is None else offset.days * 86400 + offset.seconds
