"""The restart policy of one node: exponential backoff with a limit. It performs no I/O."""

from __future__ import annotations

import signal
from dataclasses import dataclass

STABLE_SECONDS = 10.0
"""A node that has run this long has started successfully, and its backoff is reset."""
MAX_RESTARTS = 5
FIRST_DELAY = 0.1

DRAINED = (128 + signal.SIGINT, 128 + signal.SIGTERM)
"""The exit statuses of a node that a signal has stopped gracefully."""


class GiveUp(Exception):
    """The node must not be restarted, and the cluster must stop. The message is the reason."""


@dataclass
class RestartPolicy:
    """The restart history of a node."""

    restarts: int = 0

    def delay(self, code: int, uptime: float, *, is_forbidden: bool = False) -> float | None:
        """Return the seconds until the restart, or None if the node has finished. Raises `GiveUp`.

        `code` is the exit status, or the negated number of the signal that killed the node.
        `uptime` is the duration of the node's last run in seconds. `is_forbidden` is whether the
        store has refused the node's build, which can happen long after its start.
        """
        if code == 0:
            return None
        if is_forbidden:
            raise GiveUp("because the store has refused its build")
        if uptime >= STABLE_SECONDS:
            self.restarts = 0
        elif self.restarts == 0 and code > 0 and code not in DRAINED:
            raise GiveUp("during start-up")
        elif self.restarts == MAX_RESTARTS:
            raise GiveUp(f"after {MAX_RESTARTS} restarts in a row")
        self.restarts += 1
        return FIRST_DELAY * (1 << self.restarts - 1)
