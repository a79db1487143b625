"""An instant as calendars and clocks show it somewhere."""

from __future__ import annotations

from meshrt.calendar.civil import DAY, civil_from_days, days_from_civil, to_microseconds

TYPE_CHECKING = False
if TYPE_CHECKING:
    from meshrt.calendar.civil import Instant

__mesh_preemptible__ = True


class Moment:
    """`offset` are the seconds by which the clocks are ahead of UTC, `zone` is the short name of
    their time."""

    __slots__ = (
        *("day", "days", "hour", "microsecond", "minute", "month", "offset", "second", "year"),
        "zone",
    )

    def __init__(self, instant: Instant, offset: int = 0, zone: str = "UTC") -> None:
        self.offset = offset
        self.zone = zone
        self.days, rest = divmod(to_microseconds(instant) + offset * 1_000_000, DAY * 1000)
        self.year, self.month, self.day = civil_from_days(self.days)
        seconds, self.microsecond = divmod(rest, 1_000_000)
        minutes, self.second = divmod(seconds, 60)
        self.hour, self.minute = divmod(minutes, 60)

    @property
    def weekday(self) -> int:
        """Monday is 1, Sunday 7."""
        return (self.days + 3) % 7 + 1

    @property
    def day_of_year(self) -> int:
        return self.days - days_from_civil(self.year, 1, 1) + 1
