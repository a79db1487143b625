"""The step of a workflow that a process executes, for the layers below `meshrt.durable`."""

from collections.abc import Callable, Generator, Sequence
from contextvars import Context
from math import ceil, inf
from time import monotonic
from typing import Any, Final

from meshrt.process.behaviours.job import STEPS, wait
from meshrt.process.behaviours.step_key import StepKey, repeated_id
from meshrt.process.core.process import Process
from meshrt.process.core.reason import KILLED, ExitSignal, Reason
from meshrt.values import Err, Ok

# The shortest extension of a timeout, in milliseconds.
_MIN_EXTENSION: Final = 10

Cleanup = Callable[[Process], Generator[Any, Any]]


class WorkerUse:
    """The use of Python workers by one attempt of a step. Times are monotonic seconds.

    Attributes:
        is_alone: Whether the attempt needs a worker to itself.
        timeout: The step's timeout.
        process: The process of the attempt, or None if no workflow has called the step.
        is_lost: Whether the exit or the obstruction of its worker has stopped the attempt.
        is_obstructed: Whether its worker is unresponsive, possibly because of another attempt.
        is_over: Whether the step has returned. Its jobs may still run.
        is_waiting: Whether all its calls wait for a worker or for imports, and so have not begun.
        on_change: A function to call once when `is_waiting` changes, or None.
        on_finish: A function to call when the attempt is over, or None.
        variables: The context variables of its last Python call in a thread of the node.
        cleanups: The functions that close its unfinished async generators.
        readers: The running jobs that read the sources of its calls of `Iter.batch`.
    """

    def __init__(self) -> None:
        self.is_alone = False
        self.timeout = inf
        self.process: Process | None = None
        self.is_lost = False
        self.is_obstructed = False
        self.is_over = False
        self.is_waiting = False
        self.on_change: Callable[[WorkerUse], object] | None = None
        self.on_finish: Callable[[WorkerUse], None] | None = None
        self.variables = Context()
        self.cleanups: dict[object, Cleanup] = {}
        self.readers: dict[Process, None] = {}
        self._rates: dict[object, float] = {}
        self._delay = 0.0
        self._charged_at = 0.0

    def charge(self, call: object, rate: float | None, now: float) -> None:
        """Set the share of the time in which `call` can execute, or None if it is over."""
        self._delay = self.delay(now)
        self._charged_at = now
        if rate is None:
            self._rates.pop(call, None)
        else:
            self._rates[call] = rate
        was_waiting = self.is_waiting
        self.is_waiting = not (max(self._rates.values(), default=1) or self.is_obstructed)
        if self.is_waiting != was_waiting and (notify := self.on_change):
            self.on_change = None
            notify(self)

    def delay(self, now: float) -> float:
        """Return the time that the attempt has waited for workers. It extends the timeout."""
        return self._delay + (now - self._charged_at) * (1 - max(self._rates.values(), default=1))

    def wait(self, me: Process, process: Process, ms: int | None) -> Generator[Any, Any, Any]:
        """Wait for the attempt's job like `job.wait`, and add the `delay` to its timeout `ms`."""
        self.process = process
        self.timeout = inf if ms is None else ms / 1000
        deadline = monotonic() + self.timeout
        while (outcome := (yield from wait(me, process, ms))).__class__ is not Ok and process.alive:
            now = monotonic()
            if not (delay := self.delay(now)) or now >= deadline + delay:
                self.is_lost |= self.is_obstructed
                break
            ms = max(ceil((deadline + delay - now) * 1000), _MIN_EXTENSION)
        return outcome

    def clean_up(self, me: Process) -> Generator[Any, Any]:
        """Close the iterators that the outermost step has left unfinished when it returned."""
        # An async generator cannot be closed while a reader waits for its next item.
        for reader in self.readers:
            reader.interrupt(KILLED)
        while self.cleanups:
            _, cleanup = self.cleanups.popitem()
            yield from cleanup(me)

    def finish(self) -> None:
        """Record that the outermost step is over."""
        self.is_over = True
        if self.on_finish is not None:
            self.on_finish(self)

    def lose_worker(self, me: Process, cause: str) -> None:
        """Stop the attempt and the calling process `me`, if a workflow has called the step.

        A panic would not suffice, because the step could take it for the failure of a job.
        """
        if self.process is not None:
            self.is_lost = True
            reason = Reason("killed", cause)
            if self.process is not me:
                self.process.interrupt(reason)
            raise ExitSignal(reason)


class RunningStep:
    """A call of a step. `meshrt.durable.workflows.engine.step_context` extends it.

    Nested steps share the `workers` of the outermost one.

    Attributes:
        holder: The `RequestRow.holder` of its entity calls.
        outer_attempt: The number of the outermost step's attempt, from 1.
    """

    workers: WorkerUse
    key: StepKey
    holder = ""
    outer_attempt = 1

    def block(self, error: str) -> None:
        """Kill the attempt and block its run without a retry, if a workflow has called the step.

        Any thread may call this.
        """
        raise NotImplementedError

    def emit(self, me: Process, stream: Any, value: object) -> Generator[Any, Any]:
        """Append a value to a `Stream` of the step's run. Panics if it has no run."""
        raise NotImplementedError

    def pending_keys(
        self, me: Process, keys: Sequence[str]
    ) -> Generator[Any, Any, tuple[str, ...]]:
        """Return those keys of the store's steps whose calls can run again. Raises `StoreError`."""
        raise NotImplementedError

    def offer(self, stream: Any, value: object) -> bool:
        """Do the work of `emit` in any thread, or return False if that needs a process."""
        raise NotImplementedError

    def note_thread(self) -> None:
        """Record that the step calls Python in a thread of the node, which can stall the node.

        Raises `ExitSignal` if the attempt must make way for an isolated one.
        """


RUNNING_STEPS: Final[dict[Process, RunningStep]] = STEPS
"""The innermost step of each process that executes one."""


def step_of(process: Process) -> RunningStep | None:
    """Return the step that `process` executes, or that has started it as a job."""
    step = RUNNING_STEPS.get(process)
    return None if step is None or step.workers.is_over else step


def send_with_id(
    me: Process, send: Callable[[str], Generator[Any, Any, Any]], id_: str
) -> Generator[Any, Any, Any]:
    """Return the reply to `send(id_)`, but skip the `Err` replies of a compensation's failed tries.

    Each repetition of the step adds one id to a fixed sequence, and the request stops at the first
    reply that is not `Err`. A request that has succeeded is therefore never handled again.
    """
    reply = yield from send(id_)
    if (step := step_of(me)) is not None:
        for repetition in range(1, step.key.repetitions + 1):
            if reply.__class__ is not Err:
                break
            reply = yield from send(repeated_id(id_, repetition))
    return reply
