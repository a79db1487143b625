"""Time zones, from the system's database or from the package `tzdata`."""

from zoneinfo import ZoneInfo, available_timezones

from meshrt.values.calendar.local_time import to_datetime, utc_offset
lazy from meshrt.values.calendar.civil import Instant

__mesh_preemptible__ = True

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

    def offset(self, instant: Instant) -> int:
        """Return this zone's offset from UTC at an instant, in seconds."""
        return utc_offset(to_datetime(instant // 1)[0].astimezone(self.info))

    def instant(self, local: int, time: str | None = None) -> int | None:
        """Convert a local time, in milliseconds since 1970, to an instant.

        An ambiguous local time resolves to the earlier instant, or to the one whose zone
        abbreviation is `time`. Return None if that abbreviation does not apply. A local time that
        is skipped when the clocks move forward uses the offset from before the transition.
        """
        naive = to_datetime(local)[0].replace(tzinfo=self.info)
        for fold in (0, 1):
            local_time = naive.replace(fold=fold)
            if time is None or local_time.tzname() == time:
                return local - utc_offset(local_time) * 1000
        return None


def names() -> list[str]:
    """Return the sorted names of all time zones."""
    return sorted(available_timezones())
