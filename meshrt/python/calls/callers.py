"""The process and the step for which Python code runs, in any thread, task or worker."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from threading import get_ident
from typing import Any, Final

from meshrt.process.behaviours.running_step import Cleanup, step_of
from meshrt.process.behaviours.step_key import StepKey
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.python.calls.thread_state import WAITING_THREAD
from meshrt.system import log
from meshrt.system.log.handler import context


@dataclass(slots=True)
class Caller:
    """The origin of a Python call.

    Attributes:
        key: The key of the step, or None outside a step.
        attempt: The number of the step's attempt.
        log_fields: The context of the log records that the Python code writes.
        block: The step's `RunningStep.block`.
        process: In a node, the process of the step.
        call: In a worker, the number of the call.
        is_over: A function that returns whether the step or the worker's call is over.
        cleanups: In a node, the `WorkerUse.cleanups` of the step.
        offer: In a node, the step's `RunningStep.offer`.
        emitted: For a fake step, the streams and the values that it has emitted.
    """

    key: StepKey | None
    attempt: int
    log_fields: dict[str, Any]
    block: Callable[[str], object] = lambda _error: None
    process: Process | None = None
    call: int | None = None
    is_over: Callable[[], bool] = lambda: False
    cleanups: dict[object, Cleanup] = field(default_factory=dict)
    offer: Callable[[Any, object], bool] = lambda _stream, _value: False
    emitted: list[tuple[Any, Any]] | None = None

    @property
    def is_here(self) -> bool:
        """Whether the running code is a `:here` call, which can suspend `process` itself."""
        running = scheduler.running if get_ident() == scheduler.thread else None
        return running is not None and running is self.process


CALLER: Final[ContextVar[Caller | None]] = ContextVar("mesh caller", default=None)


def caller_of(process: Process) -> Caller | None:
    """Describe the running `process`, or return None if it executes no step."""
    step = step_of(process)
    if step is None:
        return None
    return Caller(
        step.key,
        step.outer_attempt,
        context(),
        step.block,
        process,
        is_over=lambda: step.workers.is_over,
        cleanups=step.workers.cleanups,
        offer=step.offer,
    )


def current_caller() -> Caller | None:
    """Return the origin of the Python code that is running, or None."""
    # A `:here` call sets no variable, because that would double its cost.
    is_inline = scheduler.thread in (get_ident(), *WAITING_THREAD.get())
    if is_inline and isinstance(scheduler.running, Process):
        return caller_of(scheduler.running) or CALLER.get()
    return CALLER.get()


@contextmanager
def acting_for(caller: Caller | None) -> Iterator[None]:
    """Set the caller for a `with` block, and for the async tasks that start in it."""
    token = CALLER.set(caller)
    try:
        yield
    finally:
        CALLER.reset(token)


def _log_fields() -> dict[str, Any]:
    caller = CALLER.get()
    return {} if caller is None else caller.log_fields


log.CONTEXT["python"] = _log_fields
