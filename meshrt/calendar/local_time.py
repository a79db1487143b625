"""An instant as calendars and clocks show it somewhere."""

from __future__ import annotations

from meshrt.calendar.civil import DAY, civil_from_days, days_from_civil

__mesh_preemptible__ = True


class Moment:
    """`offset` are the seconds by which the clocks are ahead of UTC, `zone` is the short name of
    their time."""

    __slots__ = (
        *("day", "days", "hour", "millisecond", "minute", "month", "offset", "second", "year"),
        "zone",
    )

    def __init__(self, instant: int, offset: int = 0, zone: str = "UTC") -> None:
        self.offset = offset
        self.zone = zone
        self.days, rest = divmod(instant + offset * 1000, DAY)
        self.year, self.month, self.day = civil_from_days(self.days)
        seconds, self.millisecond = divmod(rest, 1000)
        minutes, self.second = divmod(seconds, 60)
        self.hour, self.minute = divmod(minutes, 60)

    @property
    def weekday(self) -> int:
        """Monday is 1, Sunday 7."""
        return (self.days + 3) % 7 + 1

    @property
    def day_of_year(self) -> int:
        return self.days - days_from_civil(self.year, 1, 1) + 1
