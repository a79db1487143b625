"""The attempts of steps that execute on this node, including those that could not be stopped.

A killed process can leave a thread behind, so an attempt is live until it is quiescent.
"""

from __future__ import annotations

from math import inf
from time import monotonic
from typing import Final

from meshrt.entities.interface.leases import Loss
from meshrt.process.core.process import Process
from meshrt.process.core.quiescence import when_quiescent
from meshrt.process.core.run_state import RunLocal, per_run
from meshrt.workflows.registry import Step
from meshrt.workflows.rules.commands import Postpone
from meshrt.workflows.step_context import StepContext

# The seconds by which an attempt may outlast its timeout before its run is blocked.
_PATIENCE: Final = 600.0

# A step without a thread is not blamed for a stall if another step had one. This limit remains,
# because it can also stall its node with a `:here` call, or through another process.
_MAX_EXCUSED_STALLS: Final = 16

# The shortest and the longest postponement, in seconds.
_MIN_DELAY: Final = 1.0
_MAX_DELAY: Final = 30.0


class LiveStep:
    """An attempt, which registers itself under the `uid` of its run and its position.

    Attributes:
        cause: The reason why it has no result.
        is_suspect: Whether it may have caused the loss of its member.
    """

    def __init__(
        self, call: tuple[str, int], step: Step, context: StepContext, process: Process
    ) -> None:
        self.context = context
        self.cause = "its process has exited"
        self.is_suspect = False
        self.started_at = monotonic()
        self.deadline = self.started_at + (step.timeout or inf) / 1000 + _PATIENCE
        self._call = call
        _live[call] = self
        when_quiescent(process, self._forget)

    def _forget(self, _process: Process) -> None:
        del _live[self._call]
        if self.context.has_used_thread:
            _thread_used_at.value = monotonic()

    def may_have_caused(self, loss: Loss) -> bool:
        """Return whether the loss of its member counts as a crash of the attempt."""
        if not loss.is_stall:
            return False
        if self.context.has_used_thread or self.context.attempt > _MAX_EXCUSED_STALLS:
            return True
        return not _has_thread_user(loss.committed_at)

    @property
    def status(self) -> str:
        """The error of the run while the work of the attempt outlasts its process."""
        return (
            f"{self.cause}, but attempt {self.context.attempt} still executes a call that cannot "
            "be stopped. No further attempt starts on its node until that returns"
        )

    @property
    def delay(self) -> int:
        """The milliseconds after which a run that waits for the attempt checks again."""
        return int(1000 * min(max((monotonic() - self.started_at) / 10, _MIN_DELAY), _MAX_DELAY))


_live: Final[dict[tuple[str, int], LiveStep]] = per_run({})
_thread_used_at: Final[RunLocal[float]] = RunLocal()


def postponement(call: tuple[str, int], *, is_isolated: bool) -> Postpone | None:
    """Return the command for a call whose next attempt must not start on this node yet."""
    if (earlier := _live.get(call)) is not None:
        if monotonic() < earlier.deadline:
            return Postpone(earlier.status, earlier.delay)
        remedy = "Restart its node, and give the call a timeout of its own or the option `:process`"
        return Postpone(f"{earlier.status}. {remedy}", None)
    for other in _live.values() if is_isolated else ():
        if other.is_suspect and monotonic() < other.deadline:
            text = "it must run alone, but another step that may have stalled its node executes"
            return Postpone(text, other.delay)
    return None


def _has_thread_user(since: float) -> bool:
    """Return whether an attempt that has called Python in a thread was live after that time."""
    is_recent = (_thread_used_at.value or -inf) > since
    return is_recent or any(step.context.has_used_thread for step in _live.values())
