"""The node's rate-limited log.

Unauthenticated peers can trigger log lines at will, so a token bucket allows a burst and then one
line every few seconds. The next line that is written reports how many were suppressed. Identical
lines are also suppressed for a while, because a program that waits for another node to start
retries constantly.
"""

import time
from collections.abc import Callable
from math import inf
from typing import Final

from meshrt.system import log
from meshrt.system.terminal import safe_line

PREFIX: Final = "mesh node: "

BURST: Final = 20
"""The log lines in one burst about a node's connections and peers.

Limit (operating, lines): The node logs one further line every 5 s, and counts the others. It logs
an identical line once a minute.
"""

SECONDS_PER_LINE: Final = 5.0
SECONDS_BETWEEN_EQUAL: Final = 60.0
_LONGEST: Final = 300
# The number of recent lines that are remembered to suppress duplicates.
_REMEMBERED: Final = 100


class Reporter:
    """A callable that logs one line with the prefix `mesh node: `.

    `write` receives complete lines, and `clock` returns the time in seconds.
    """

    def __init__(
        self,
        write: Callable[[str], object] | None = None,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._write = write if write is not None else log_line
        self._clock = clock
        self._tokens = float(BURST)
        self._filled_at = clock()
        self._suppressed = 0
        self._logged_at: dict[str, float] = {}

    def __call__(self, text: str) -> None:
        now = self._clock()
        self._tokens = min(BURST, self._tokens + (now - self._filled_at) / SECONDS_PER_LINE)
        self._filled_at = now
        if self._tokens < 1 or now - self._logged_at.get(text, -inf) < SECONDS_BETWEEN_EQUAL:
            self._suppressed += 1
            return
        self._tokens -= 1
        if len(self._logged_at) >= _REMEMBERED:
            self._logged_at.clear()
        self._logged_at[text] = now
        if self._suppressed:
            text = f"{text} (and {self._suppressed} more lines suppressed)"
            self._suppressed = 0
        self._write(f"{PREFIX}{printable(text)}\n")


def printable(text: str) -> str:
    """Return a peer's text as one short line that is safe for a terminal or a log."""
    return safe_line(text, _LONGEST)


def log_line(line: str, level: str = "warning") -> None:
    """Log a complete line of a `Reporter`."""
    log.report(level, "mesh.node", line[len(PREFIX) : -1], prefix=PREFIX)
