"""The attempts of steps that execute on this node, including those that could not be stopped.

A killed process can leave a thread behind, so an attempt is live until it is quiescent.

The next attempt of a live call is postponed, which frees its slot. An isolated run also
waits for the leftovers of other suspects, and for the attempts that use a Python thread. While it
waits or runs, the node postpones the steps that it has seen using a thread. It stops any other step
at its first thread, which uses no retry.
"""

from math import inf
from time import monotonic
from typing import Final

from meshrt.durable.entities.interface.leases import Loss
from meshrt.durable.workflows.engine.step_context import StepContext
from meshrt.durable.workflows.registry import Step
from meshrt.durable.workflows.rules.commands import Postpone
from meshrt.process.core.process import Process
from meshrt.process.core.quiescence import when_quiescent
from meshrt.process.core.run_state import RunLocal, per_run

_PATIENCE: Final = 600.0
"""The time by which a Python call that cannot be stopped may outlast its step's timeout.

Limit (workflows, seconds): The run is blocked. Until then, the retry waits for the call to return.

An isolated attempt and a step with a thread wait as long for each other. For an attempt without a
timeout, that time counts from its start.
"""

_MAX_EXCUSED_STALLS: Final = 16
"""The attempts of a step without a Python thread in which a stall of its node is blamed on another
step's thread. In a later attempt, a stall counts as a crash of the run.

Such a step can also stall its node, with a `:here` call or through another process.
"""

# The shortest postponement, in seconds.
_MIN_DELAY: Final = 1.0

_MAX_DELAY: Final = 30.0
"""The interval at which the retry of a step checks whether the Python call of the previous attempt
has returned. It grows from 1 second.

Limit (workflows, seconds): The interval stops growing. The retry can start this long after the call
has returned.
"""

# The postponement of a step that an isolated attempt excludes.
_EXCLUSION_MS: Final = 5000


class LiveStep:
    """An attempt, which registers itself under the `uid` of its run and its position.

    Attributes:
        cause: The reason why it has no result.
        is_suspect: Whether it may have caused the loss of its member.
        excludes_until: The time until which other calls wait for it. It is finite, because
            clustered work and a step without a timeout may never return.
    """

    def __init__(
        self,
        call: tuple[str, int],
        step: Step,
        context: StepContext,
        process: Process,
        *,
        is_isolated: bool,
    ) -> None:
        self.context = context
        self.cause = "its process has exited"
        self.is_suspect = False
        self.started_at = monotonic()
        self.deadline = self.started_at + (step.timeout or inf) / 1000 + _PATIENCE
        self.excludes_until = self.deadline if step.timeout else self.started_at + _PATIENCE
        self._call = call
        self._name = step.name
        _live[call] = self
        if is_isolated:
            _isolated[self] = None
        elif not step.policy.may_run_forever:
            # A node learns only from this call that the step uses threads.
            context.exclusion = _exclusion
        when_quiescent(process, self._forget)

    def _forget(self, _process: Process) -> None:
        del _live[self._call]
        _isolated.pop(self, None)
        if self.context.has_used_thread:
            _thread_users[self._name] = monotonic()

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
            "be stopped. Its node starts no further attempt or compensation until that returns"
        )

    @property
    def postponement(self) -> Postpone:
        """The command for an operation that must not begin before the attempt is quiescent."""
        if monotonic() < self.deadline:
            return Postpone(self.status, self.delay)
        remedy = "Restart its node, and give the call a timeout of its own or the option `:process`"
        return Postpone(f"{self.status}. {remedy}", None)

    @property
    def delay(self) -> int:
        """The milliseconds after which a run that waits for the attempt checks again."""
        return int(1000 * min(max((monotonic() - self.started_at) / 10, _MIN_DELAY), _MAX_DELAY))


_live: Final[dict[tuple[str, int], LiveStep]] = per_run({})
_isolated: Final[dict[LiveStep, None]] = per_run({})
_reserved_until: Final[RunLocal[float]] = RunLocal()
# The time at which the last attempt with a thread became quiescent, by the name of its step.
_thread_users: Final[dict[str, float]] = per_run({})


def postponement(call: tuple[str, int], step: Step, *, is_isolated: bool) -> Postpone | None:
    """Return the command for a call whose next attempt must not start on this node yet.

    An isolated attempt and the steps that use threads exclude each other, so that the former is
    never blamed for a stall that one of the latter has caused.
    """
    now = monotonic()
    if (earlier := _live.get(call)) is not None:
        return earlier.postponement
    if is_isolated:
        for other in _live.values():
            if (other.is_suspect or other.context.has_used_thread) and now < other.excludes_until:
                # Without a reservation, a steady flow of such steps would never leave a gap.
                _reserved_until.value = now + other.delay / 1000 + _MIN_DELAY
                text = "it must run alone, but another step that can stall its node executes"
                return Postpone(text, other.delay)
        _reserved_until.value = now + _MIN_DELAY
    elif step.name in _thread_users and (text := _exclusion()):
        return Postpone(text, _EXCLUSION_MS)
    return None


def compensation_postponement(uid: str) -> Postpone | None:
    """Return the command for a compensation that a stopped step of its run could overtake."""
    return next((step.postponement for call, step in _live.items() if call[0] == uid), None)


def _exclusion() -> str:
    """Return the reason why an ordinary step must not use a thread now, or ""."""
    now = monotonic()
    if now < (_reserved_until.value or -inf) or any(
        now < step.excludes_until for step in _isolated
    ):
        return "it calls Python in the node, where a step that may have stalled it must run alone"
    return ""


def _has_thread_user(since: float) -> bool:
    """Return whether an attempt that has called Python in a thread was live after that time."""
    is_recent = any(time > since for time in _thread_users.values())
    return is_recent or any(step.context.has_used_thread for step in _live.values())
