"""Running steps: their process, and the fakes of tests."""

import secrets
from collections.abc import Callable
from types import GeneratorType
from typing import Any, Protocol, cast

from meshrt.durable.workflows.engine.instrument import INSTRUMENTS, Arguments, StepCall
from meshrt.durable.workflows.engine.step_context import StepContext
from meshrt.durable.workflows.registry import Step
from meshrt.process.behaviours.running_step import RUNNING_STEPS, step_of
from meshrt.process.behaviours.step_key import StepKey
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import call
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.system.crash.python_traceback import python_traceback
from meshrt.system.crash.report import hooks, message_of
from meshrt.values import Err, Ok
from meshrt.values.panic import Panic, RetryRequested
from meshrt.values.preemption_marks import preemptible_in_callback, preemptible_passthrough


class Fakes(Protocol):
    """A registry of fakes that several programs share, as the machines of a simulation do."""

    def add(self, step: Step, fake: Callable[..., object]) -> None:
        """Replace `step` with a function value."""

    def find(self, step: Step) -> Callable[..., object] | None:
        """Return the function value that replaces `step`, or None."""


_shared_fakes: Fakes | None = None


def current_context() -> StepContext | None:
    """Return the step that the running process executes, or that has started it as a job."""
    process: Any = scheduler.running
    return cast("StepContext | None", step_of(process))


def _note_failure(failure: BaseException, text: str) -> None:
    if (context := current_context()) is not None and context.run is not None:
        (context.outermost or context).tracebacks.add(text, python_traceback(failure))


hooks.note_failure = _note_failure


def share_fakes(fakes: Fakes) -> None:
    """Use `fakes` instead of those of the running test, for the life of the program."""
    global _shared_fakes
    _shared_fakes = fakes


def stub(step: Step, fake: Callable[..., Any]) -> None:
    """Replace a step with a function value until the running test has finished."""
    if _shared_fakes is not None:
        _shared_fakes.add(step, fake)
    elif TEST_MODE.is_active:
        TEST_MODE.stubs[step.name] = fake
    else:
        raise Panic("`Test.stub` can be used only in a test")


def _invoke(me: Process, step: Step, context: StepContext, arguments: Arguments) -> StepCall:
    running = _run(me, step, context, arguments)
    for instrument in INSTRUMENTS:
        running = instrument.step_called(me, step, context, arguments, running)
    return running


@preemptible_in_callback
def _run(me: Process, step: Step, context: StepContext, arguments: Arguments) -> StepCall:
    outer = RUNNING_STEPS.get(me)
    if (enclosing := step_of(me)) is not None:
        context.workers = enclosing.workers
    RUNNING_STEPS[me] = context
    try:
        fake = _shared_fakes.find(step) if _shared_fakes else TEST_MODE.stubs.get(step.name)
        if fake is not None:
            return (yield from call(me, fake, *arguments))
        result = step.function(me, *arguments)
        if result.__class__ is GeneratorType:
            result = yield from result
        if enclosing is None:
            yield from context.workers.clean_up(me)
        return result
    finally:
        if enclosing is None:
            context.workers.finish()
        if outer is None:
            RUNNING_STEPS.pop(me, None)
        else:
            RUNNING_STEPS[me] = outer


def call_plainly(me: Process, step: Step, arguments: Arguments) -> StepCall:
    """Call a step outside of a body: once, in the calling process, and without its options."""
    if (outer := current_context()) is None:
        context = StepContext(None, StepKey(secrets.token_hex(16)))
    else:
        context = outer.nested(step)
    return _invoke(me, step, context, arguments)


@preemptible_passthrough
def run_attempt(me: Process, step: Step, context: StepContext, arguments: Arguments) -> StepCall:
    """Run one attempt of a step, and return `Ok(result)`, or `Err(reason)` for a retry."""
    try:
        return Ok((yield from _invoke(me, step, context, arguments)))
    except RetryRequested as request:
        context.retry_delay = request.delay
        return Err(request.message)
    except Exception as failure:
        context.tracebacks.add(message_of(failure), python_traceback(failure))
        raise
