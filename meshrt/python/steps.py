"""The running step of a workflow, for the Python code that it calls."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import timedelta

from meshrt.library.run_options import number_problem
from meshrt.process.behaviours.step_key import StepKey
from meshrt.python.callers import Caller, acting_for
from meshrt.python.convert import to_str
from meshrt.python.errors import NotInStep
from meshrt.python.timeouts import to_timeout
from meshrt.values.panic import Panic, RetryRequested


@dataclass(frozen=True, slots=True)
class Step:
    """One attempt of a step. Any thread may use it.

    Attributes:
        attempt: The number of the attempt, from 1. Interrupted attempts count too.
    """

    attempt: int
    _key: StepKey = field(repr=False)
    _block: Callable[[str], object] = field(repr=False)

    def idempotency_key(self, name: str | None = None) -> str:
        """Return the key of `Workflow.idempotency_key`, which is the same in every attempt.

        Args:
            name: The name of one of the step's effects. Each name has a key of its own.

        A step that another step has called has no key. This method then raises an exception and
        blocks the run, even if the caller catches that exception.
        """
        try:
            return self._key.read(None if name is None else to_str(name))
        except Panic as refusal:
            self._block(refusal.message)
            raise


class Retry(RetryRequested):
    """Raise this in the Python code of a step to fail the attempt, like `Workflow.retry`.

    It passes through a declared `Result`, and is not logged as a crash.

    Args:
        reason: The error of the run until the next attempt.
        delay: The milliseconds before the next attempt, or None for the usual backoff.

    Raises:
        Mismatch: An argument has another type, such as a float.
        ValueError: The delay is negative, or longer than 31 years.
    """

    def __init__(self, reason: str, delay: int | timedelta | None = None) -> None:
        ms = None if delay is None else to_timeout(delay, "delay")
        if ms is not None and (problem := number_problem("delay", ms)):
            raise ValueError(problem)
        super().__init__(to_str(reason), ms)


def current_step() -> Step:
    """Return the step that has called this Python code. Raises `NotInStep` if there is none."""
    # Simulated machines share the application's Python modules, but each has its own runtime.
    from meshrt.python.callers import current_caller

    caller = current_caller()
    if caller is None or caller.key is None:
        raise NotInStep(
            "no step has called this Python code. In a unit test, use "
            "`with meshrt.python.fake_step():`. A new thread does not inherit the step, so pass it "
            "the result of `current_step()`"
        )
    if caller.is_over():
        # A long-lived task would use the key of the step that started it for all later steps.
        raise NotInStep(
            "the step that started this task or thread is over. Call `current_step()` in the "
            "step's function, and pass on the result"
        )
    return Step(caller.attempt, caller.key, caller.block)


@contextmanager
def fake_step(key: str = "test-key", *, attempt: int = 1) -> Iterator[Step]:
    """Make `current_step` return a step with this idempotency key and attempt, for a unit test."""
    with acting_for(Caller(StepKey(key), attempt, {})):
        yield current_step()
