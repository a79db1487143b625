"""The crash history of a run: its most recent reports, and the rate limit for new ones."""

from collections import deque
from collections.abc import Callable
from typing import Any, Final

_MAX_REPORTS: Final = 100
"""The crash reports that a node keeps for the dashboard.

Limit (operating, reports): The oldest report is discarded.
"""

_BURST: Final = 10
"""The crash reports for one source line in 10 seconds.

Limit (processes, reports): Further crashes at that line are only counted.
"""
_WINDOW: Final = 10.0
"""The seconds in which `_BURST` applies."""


class CrashHistory:
    """The reports of one run. `summarize(position, count)` announces suppressed reports.

    Attributes:
        reports: The latest reports, oldest first (see `report.recent_reports`).
        call_later: A function that calls its second argument after a number of seconds. It is None
            unless processes are running, and then no rate limit applies.
    """

    def __init__(self, summarize: Callable[[str, int], None]) -> None:
        self.reports: deque[dict[str, Any]] = deque(maxlen=_MAX_REPORTS)
        self.call_later: Callable[[float, Callable[[], None]], None] | None = None
        self._summarize = summarize
        self._counts: dict[str, int] = {}
        self._latest: dict[str, dict[str, Any]] = {}

    @property
    def pending_calls(self) -> int:
        """The number of functions that `call_later` has yet to call."""
        return len(self._counts)

    def admit(self, position: str) -> bool:
        """Count a crash, and return whether the rate limit allows its report."""
        if self.call_later is None:
            return True
        count = self._counts[position] = self._counts.get(position, 0) + 1
        if count == 1:
            self.call_later(_WINDOW, lambda: self._close_window(position))
        if count > _BURST and position in self._latest:
            self._latest[position]["count"] += 1
        return count <= _BURST

    def add(self, position: str, report: dict[str, Any]) -> None:
        """Keep a report."""
        self.reports.append(report)
        if position in self._counts:
            self._latest[position] = report

    def _close_window(self, position: str) -> None:
        self._latest.pop(position, None)
        suppressed = self._counts.pop(position, 0) - _BURST
        if suppressed > 0:
            self._summarize(position, suppressed)

    def clear(self) -> None:
        """Announce the reports that are still suppressed, and forget the run."""
        for position in list(self._counts):
            self._close_window(position)
        self.reports.clear()
        self.call_later = None
