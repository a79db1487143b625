"""Broken-down local time."""

from meshrt.values.calendar.civil import civil_from_days, days_from_civil, to_microseconds
lazy from meshrt.values.calendar.civil import Instant

__mesh_preemptible__ = True


class Moment:
    """The calendar date and time of day of an instant in some time zone.

    Attributes:
        offset: The offset from UTC in seconds, positive east of Greenwich.
        zone: The abbreviation of the time zone, such as `CEST`.
    """

    __slots__ = (
        *("day", "days", "hour", "microsecond", "minute", "month", "offset", "second", "year"),
        "zone",
    )

    def __init__(self, instant: Instant, offset: int = 0, zone: str = "UTC") -> None:
        self.offset = offset
        self.zone = zone
        seconds, self.microsecond = divmod(to_microseconds(instant), 1_000_000)
        self.days, seconds = divmod(seconds + offset, 86_400)
        self.year, self.month, self.day = civil_from_days(self.days)
        self.hour, self.minute, self.second = seconds // 3600, seconds // 60 % 60, seconds % 60

    @property
    def weekday(self) -> int:
        """The day of the week, from 1 (Monday) to 7 (Sunday)."""
        return (self.days + 3) % 7 + 1

    @property
    def day_of_year(self) -> int:
        return self.days - days_from_civil(self.year, 1, 1) + 1
