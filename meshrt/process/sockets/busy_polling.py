"""Adaptive busy polling: the choice between polling a peer's socket and sleeping.

Waking up an idle CPU takes 20 to 50 µs, which is more than the rest of a message's cost, and a
round trip pays it twice. After receiving data, the reader therefore polls briefly, once per
iteration of Trio's loop, while other tasks continue. Linux does the same for sockets
(`SO_BUSY_POLL`) and virtual machines (`halt_poll_ns`), as do the BEAM's schedulers (`+sbwt`).

Polling helps only if the next message arrives soon. It starts only during a rapid exchange of
messages, and not after a long wait such as a heartbeat interval. If polls miss because the peer is
distant, busy or descheduled, polling is suspended with exponential backoff. An idle node therefore
spends no CPU time on it, and a node with slow peers very little.
"""

from typing import Final

LONGEST: Final = 0.0002
"""The duration of one poll, in seconds."""

MISSES: Final = 3
"""The number of misses that suspends polling. Each hit cancels one miss."""

RAPID_GAP: Final = 0.001
"""The longest wait, in seconds, that still counts as a rapid exchange."""

_MIN_BACKOFF: Final = 0.01
_MAX_BACKOFF: Final = 1.0
_RECOVERY: Final = 0.95


class Polling:
    """The polling state of one connection. Times are in monotonic seconds."""

    __slots__ = ("_backoff_until", "_misses", "_rapid", "_rest")

    def __init__(self) -> None:
        self._rapid = False
        self._misses = 0
        self._rest = _MIN_BACKOFF
        self._backoff_until = 0.0

    def end(self, now: float) -> float:
        """Return the time until which to poll. A result of `now` means no polling."""
        return now + LONGEST if self._rapid and now >= self._backoff_until else now

    def record_hit(self) -> None:
        """Record a hit: data arrived during the poll."""
        if self._misses:
            self._misses -= 1
        self._rest = max(_MIN_BACKOFF, self._rest * _RECOVERY)

    def record_miss(self, now: float) -> None:
        """Record a miss: no data arrived during the poll."""
        self._misses += 1
        if self._misses == MISSES:
            self._misses = 0
            self._backoff_until = now + self._rest
            self._rest = min(_MAX_BACKOFF, 2 * self._rest)

    def slept(self, seconds: float) -> None:
        """Record that data arrived while the reader slept, `seconds` after the previous data."""
        self._rapid = seconds < RAPID_GAP
