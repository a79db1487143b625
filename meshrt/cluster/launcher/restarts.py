"""The restart policy: exponential backoff, and the rule for giving up. It performs no I/O."""

import math
import signal
from collections.abc import Iterable
from dataclasses import dataclass

STABLE_SECONDS = 10.0
"""The time for which a node must run to become stable.

Limit (local clusters, seconds): Its restart delay and its count of failures are reset.
"""
MAX_RESTARTS = 5
"""The restarts in a row of a node that does not become stable.

Limit (local clusters, restarts): The launcher exits, unless another node runs normally or may still
recover.
"""
FIRST_DELAY = 0.1
MAX_DELAY = 10.0
"""The delay before a restart, which starts at 0.1 s and doubles.

Limit (local clusters, seconds): The delay stops growing.
"""

DRAINED = (128 + signal.SIGINT, 128 + signal.SIGTERM)
"""The exit statuses of a node that a signal has stopped gracefully."""


@dataclass
class RestartPolicy:
    """The restart history of a node.

    Attributes:
        failures: The number of failures since the last stable run.
        verdict: The reason why the node is not expected to recover, or "". It continues a sentence
            such as "node1 exited with status 1".
    """

    failures: int = 0
    verdict: str = ""

    def record_failure(self, code: int, uptime: float, *, is_forbidden: bool = False) -> float:
        """Return the seconds until the restart, which are infinite if it is forbidden.

        `code` is the exit status, or the negated number of the signal that killed the node.
        `uptime` is the number of seconds for which the node has worked. `is_forbidden` is whether
        the node's build was refused, which can happen long after its start.
        """
        if is_forbidden:
            self.verdict = "because its build was refused"
            return math.inf
        if uptime >= STABLE_SECONDS:
            self.failures, self.verdict = 0, ""
        elif self.failures == 0 and code > 0 and code not in DRAINED:
            self.verdict = "during start-up"
        elif self.failures >= MAX_RESTARTS:
            self.verdict = f"after {self.failures} restarts in a row"
        self.failures += 1
        # The bound on the exponent prevents an overflow after hours of failures.
        return min(FIRST_DELAY * (1 << min(self.failures - 1, 32)), MAX_DELAY)


def must_give_up(unfinished: Iterable[tuple[RestartPolicy, bool]]) -> bool:
    """Return whether the launcher must stop, because no node is healthy or expected to recover.

    The argument has the policy of each node that has not finished, and whether it is healthy now.
    """
    return all(policy.verdict and not is_healthy for policy, is_healthy in unfinished)
