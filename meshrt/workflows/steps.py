"""Running steps: their context, their process, and the fakes of tests."""

from __future__ import annotations

import secrets
from collections import Counter
from collections.abc import Callable, Generator
from types import GeneratorType
from typing import Any, Final

from meshrt.process.behaviours.job import owners
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import call
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.values import Err, Ok
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback, preemptible_passthrough
from meshrt.workflows.registry import Step


class RetryRequested(Panic):
    """The panic of `Workflow.retry`, which fails an attempt without a crash report."""


class StepContext:
    """A call of a step. `run_id` is None unless a run has made the call, directly or not."""

    def __init__(self, run_id: str | None, idempotency_key: str) -> None:
        self.run_id = run_id
        self.idempotency_key = idempotency_key
        self._calls: Counter[str] = Counter()

    def nested(self, step: Step) -> StepContext:
        """Return the context of a step that this one calls. Two calls must not share a key."""
        self._calls[step.name] += 1
        key = f"{self.idempotency_key}-{step.name}-{self._calls[step.name]}"
        return StepContext(self.run_id, key)


_contexts: Final[dict[Process, StepContext]] = per_run({})


def current_context() -> StepContext | None:
    """Return the step that the running process executes, or that has started it as a job."""
    process: Any = scheduler.running
    return next((_contexts[p] for p in (process, *owners(process)) if p in _contexts), None)


def stub(step: Step, fake: Callable[..., Any]) -> None:
    """Replace a step with a function value until the running test has finished."""
    if not TEST_MODE.is_active:
        raise Panic("`Test.stub` can be used only in a test")
    TEST_MODE.stubs[step.name] = fake


def _fake_of(step: Step) -> Callable[..., Any] | None:
    return TEST_MODE.stubs.get(step.name)


@preemptible_in_callback
def _invoke(
    me: Process, step: Step, context: StepContext, arguments: tuple[Any, ...]
) -> Generator[Any, Any, Any]:
    outer, _contexts[me] = _contexts.get(me), context
    try:
        if (fake := _fake_of(step)) is not None:
            return (yield from call(me, fake, *arguments))
        result = step.function(me, *arguments)
        return (yield from result) if result.__class__ is GeneratorType else result
    finally:
        if outer is None:
            _contexts.pop(me, None)
        else:
            _contexts[me] = outer


def call_plainly(me: Process, step: Step, arguments: tuple[Any, ...]) -> Generator[Any, Any, Any]:
    """Call a step outside of a body: once, in the calling process, and without its options."""
    outer = current_context()
    context = StepContext(None, secrets.token_hex(16)) if outer is None else outer.nested(step)
    return _invoke(me, step, context, arguments)


@preemptible_passthrough
def run_attempt(
    me: Process, step: Step, context: StepContext, arguments: tuple[Any, ...]
) -> Generator[Any, Any, Any]:
    """Run one attempt of a step, and return `Ok(result)`, or `Err(reason)` for a retry."""
    try:
        return Ok((yield from _invoke(me, step, context, arguments)))
    except RetryRequested as request:
        return Err(request.message)
