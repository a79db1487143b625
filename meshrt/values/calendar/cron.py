"""Cron schedules, for the compiler and the scheduler of workflows.

An expression has the five fields of crontab(5), or six with the seconds first. A *slot* is an
instant at which it fires, in milliseconds since 1970.

Daylight saving time is handled as in Debian's cron. An expression with five fields and a fixed hour
and minute fires once for each local time: a skipped time fires when the gap ends, and a repeated
time fires at its first occurrence. Any other expression fires whenever the local clock matches it.
If the clocks change by half an hour, the library can skip a slot of such an expression that selects
hours, so `check` rejects that.
"""

from collections.abc import Iterator
from datetime import UTC, datetime

lazy from cronsim import CronSim, CronSimError

lazy from meshrt.values.calendar.zones import Zone

__mesh_preload__ = ("cronsim", "meshrt.values.calendar.zones")

# The library searches 50 years from its start, which covers the 28-year cycle of the weekdays.
_CHECK_FROM_MS = 1_700_000_000_000


class CronError(ValueError):
    """An invalid schedule. `option` is the part that is wrong: `"cron"` or `"zone"`."""

    def __init__(self, option: str, message: str) -> None:
        super().__init__(message)
        self.option = option


def check(expression: str, zone: str) -> None:
    """Raise CronError if the zone is unknown, or if the expression is invalid or never fires."""
    next_slot(expression, zone, _CHECK_FROM_MS)
    *seconds, minute, hour, _, _, _ = expression.split()
    if hour != "*" and (seconds or "*" in (minute[0], hour[0])):
        # The noons of these two days are half a year apart.
        noons = (next_slot(f"0 12 1 {month} *", zone, _CHECK_FROM_MS) for month in (1, 7))
        if len({noon % 3_600_000 for noon in noons}) > 1:
            text = "the clocks of its zone change by half an hour, so list its hours and minutes"
            raise CronError("cron", f"{text}, or write `*` for the hour")


def next_slot(expression: str, zone: str, after_ms: int) -> int:
    """Return the first slot that is later than `after_ms`. Raises CronError like `check`."""
    # During a repeated hour, the library also yields first occurrences, which are in the past.
    for slot in _slots(expression, zone, after_ms // 1000, reverse=False):
        if slot > after_ms:
            return slot
    raise CronError("cron", "it never fires")


def latest_slot(expression: str, zone: str, not_after_ms: int) -> int:
    """Return the last slot that is not later than `not_after_ms`. Raises CronError like `check`."""
    earlier = _slots(expression, zone, not_after_ms // 1000 + 1, reverse=True)
    slot = next((slot for slot in earlier if slot <= not_after_ms), None)
    if slot is None:
        raise CronError("cron", "it never fires")
    # The backward search misses slots in skipped and repeated hours, so `next_slot` decides.
    while (following := next_slot(expression, zone, slot)) <= not_after_ms:
        slot = following
    return slot


def _slots(expression: str, zone: str, start_seconds: int, *, reverse: bool) -> Iterator[int]:
    try:
        info = UTC if zone == "UTC" else Zone(zone).info
    except LookupError:
        raise CronError("zone", f"unknown time zone `{zone}`") from None
    try:
        times = CronSim(expression, datetime.fromtimestamp(start_seconds, info), reverse)
    except CronSimError as error:
        raise CronError("cron", str(error).lower()) from None
    except ValueError:
        # The library passes digits such as `²` to `int`.
        raise CronError("cron", "bad number") from None
    return (int(time.timestamp()) * 1000 for time in times)
