"""The watchdog's rules, which decide when a node is stuck. They perform no I/O.

As with systemd's `WatchdogSec` and Erlang's `heart`, a node sends heartbeats, and another OS
process kills it if they stop. Only the time in which the node could have sent one counts.
"""

from enum import Enum, auto

INTERVAL = 1.0
"""The longest time between two heartbeats of a healthy node, and between two checks, in seconds."""

START_FACTOR = 10
"""The time for which a starting node may block, as in a large Python import.

Limit (local clusters, times the watchdog timeout): The launcher kills and restarts the node.
`MESH_WATCHDOG_MS` sets that timeout.
"""


def check_interval(limit: float) -> float:
    """Return the seconds between two heartbeats, and two checks, under the watchdog's `limit`."""
    return min(INTERVAL, limit / 4 or INTERVAL)


class AwakeClock:
    """A clock that stands still while the launcher is suspended.

    After Ctrl-Z, a frozen cgroup or a paused virtual machine, the monotonic clock has jumped, and
    all deadlines would expire before a node could run.

    Attributes:
        now: The seconds for which the launcher has been awake.
    """

    def __init__(self, monotonic: float) -> None:
        self.now = 0.0
        self._monotonic = monotonic

    def advance(self, monotonic: float) -> None:
        """Update `now` from the monotonic time. Call this at least once in each `INTERVAL`."""
        self.now += min(monotonic - self._monotonic, 2 * INTERVAL)
        self._monotonic = monotonic


class Activity(Enum):
    """The state of a silent node, as far as the launcher can observe it."""

    RUNNING = auto()
    """The node computes or is blocked in a call, or its state is unknown."""
    PAUSED = auto()
    """A signal such as SIGSTOP has paused the node."""
    EXCUSED = auto()
    """The node waits for a debugger, or for the reader of the launcher's output."""


class Watchdog:
    """The watchdog of one OS process. Times are in the seconds of an `AwakeClock`.

    Attributes:
        limit: The duration of the silence after which the node is stuck, or 0 for no limit.
        heartbeat_at: The time of the last heartbeat, or else of the node's start.
    """

    def __init__(self, limit: float, now: float) -> None:
        self.limit = limit
        self.heartbeat_at = self._checked_at = now
        self._silence = 0.0
        # A `main` that never returns must not have the allowance of a start forever.
        self._starting_until = now + START_FACTOR * limit

    def record_heartbeat(self, now: float) -> None:
        """Restart the timeout."""
        self.heartbeat_at, self._silence = now, 0.0

    def finish_start(self) -> None:
        """Apply the normal limit from now on, because the node has finished its start-up."""
        self._starting_until = 0.0

    @property
    def is_starting(self) -> bool:
        """Whether the current silence began while the node had the allowance of a start."""
        return self.heartbeat_at < self._starting_until

    def is_late(self, now: float) -> bool:
        """Return whether the node has missed several heartbeats."""
        return now - self.heartbeat_at > 3 * INTERVAL

    def check(self, now: float, activity: Activity) -> bool:
        """Return whether the node is stuck, given its `activity` since the previous check."""
        # Even under a short limit, the first check after a suspension must not suffice.
        elapsed = min(now - max(self._checked_at, self.heartbeat_at), self.limit / 2)
        self._checked_at = now
        if activity is Activity.RUNNING and now <= self._starting_until:
            # A large Python import or a download blocks the scheduler's thread.
            self._silence += elapsed / START_FACTOR
        elif activity is not Activity.EXCUSED:
            self._silence += elapsed
        return 0 < self.limit <= self._silence
