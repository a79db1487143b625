"""The context of a step: the run that has called it, and its idempotency key."""

from __future__ import annotations

from collections import Counter

from meshrt.process.behaviours.running_step import RunningStep, WorkerUse
from meshrt.workflows.registry import Step
from meshrt.workflows.rules.record import Address
from meshrt.workflows.step_tracebacks import StepTracebacks


class StepContext(RunningStep):
    """A call of a step.

    Attributes:
        run: The run that has made the call, directly or not, or None.
        tracebacks: The Python tracebacks of the attempt, if this is its outermost step.
        attempt: The number of the attempt, from 1. It is 0 unless a body has made the call.
        outermost: For a nested call, the context of the outermost step. Otherwise None.
    """

    def __init__(self, run: Address | None, idempotency_key: str, attempt: int = 0) -> None:
        self.workers = WorkerUse()
        self.run = run
        self.tracebacks = StepTracebacks()
        self.idempotency_key = idempotency_key
        self.attempt = attempt
        self.outermost: StepContext | None = None
        self._calls: Counter[str] = Counter()

    def nested(self, step: Step) -> StepContext:
        """Return the context of a step that this one calls. Two calls must not share a key."""
        self._calls[step.name] += 1
        key = f"{self.idempotency_key}-{step.name}-{self._calls[step.name]}"
        context = StepContext(self.run, key)
        context.outermost = self.outermost or self
        return context
