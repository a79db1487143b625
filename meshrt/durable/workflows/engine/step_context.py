"""The context of a step: the run that has called it, and its idempotency key."""

from collections.abc import Callable, Generator, Sequence
from functools import partial
from math import inf
from threading import get_ident
from typing import Any, Final, cast

from meshrt.durable.entities.interface.runtime import current_driver
from meshrt.durable.store.interface import RUN_KEY_SUFFIX
from meshrt.durable.store.queries.run_index import journal_spans
from meshrt.durable.workflows.engine.emitter import Emitter, serialize_event
from meshrt.durable.workflows.engine.step_tracebacks import StepTracebacks
from meshrt.durable.workflows.registry import Step
from meshrt.durable.workflows.rules.record import FINISHED, Address, Parent, source_name
from meshrt.process.behaviours.running_step import RunningStep, WorkerUse
from meshrt.process.behaviours.step_key import StepKey
from meshrt.process.core.process import Process
from meshrt.process.core.reason import Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.values.panic import Panic
from meshrt.values.structs.workflows import Stream

MISPLACED_EMIT: Final = (
    "`Workflow.emit` can be used only in a workflow, or in a step that a workflow calls"
)
"""The panic of `Workflow.emit` without a run."""

# The seconds for which a step waits for `pending_keys`. An outage must not use up its timeout.
_TIMEOUT: Final = 2.0


class StepContext(RunningStep):
    """A call of a step.

    Attributes:
        run: The run that has made the call, directly or not, or None.
        tracebacks: The Python tracebacks of the attempt, if this is its outermost step.
        attempt: The number of the attempt, from 1. It is 0 unless a body has made the call.
        outermost: For a nested call, the context of the outermost step. Otherwise None.
        starter: The `Start.starter` of the runs that it starts.
        emitter: The buffer for the streams of `run`, or None if it has none.
        blocking_error: The error with which the run must be blocked, or "".
        retry_delay: The milliseconds that the failed attempt has asked to wait, or None.
        has_used_thread: Whether an outermost step has called Python in a thread of the node.
        exclusion: A function that returns the reason why it must not do so now, or "".
        is_excluded: Whether that reason has stopped the attempt.
    """

    def __init__(self, run: Address | None, key: StepKey, attempt: int = 0) -> None:
        self.workers = WorkerUse()
        self.has_used_thread = False
        self.exclusion: Callable[[], str] = lambda: ""
        self.is_excluded = False
        self.run = run
        self.tracebacks = StepTracebacks()
        self.key = key
        self.attempt = attempt
        self.outer_attempt = attempt or 1
        self.outermost: StepContext | None = None
        self.starter: Parent | None = None
        self.emitter: Emitter | None = None
        self.blocking_error = ""
        self.retry_delay: int | None = None

    def nested(self, step: Step) -> StepContext:
        """Return the context of a step that this one calls."""
        name = source_name(step.name)
        key = self.key._replace(
            refusal=f"the step `{name}` has no idempotency key, because another step or "
            f"clustered work has called it. Call `{name}` from the body of a workflow, or "
            "remove its `@step` and use `Workflow.idempotency_key(name)` with a name for each "
            "effect"
        )
        context = StepContext(self.run, key)
        context.outermost = self.outermost or self
        context.outer_attempt = self.outer_attempt
        context.holder = self.holder
        context.starter = self.starter
        context.emitter = self.emitter
        return context

    def block(self, error: str) -> None:
        if (process := self.workers.process) is not None:
            (self.outermost or self).blocking_error = error
            if get_ident() == scheduler.thread:
                process.interrupt(Reason("killed", error))
            elif (token := scheduler.token) is not None:
                token.run_sync_soon(self.block, error)

    def emit(self, me: Process, stream: Stream, value: object) -> Generator[Any, Any]:
        if self.emitter is None:
            raise Panic(MISPLACED_EMIT)
        (self.outermost or self).key.check_emit()
        return self.emitter.emit(me, stream, serialize_event(value))

    def pending_keys(
        self, me: Process, keys: Sequence[str]
    ) -> Generator[Any, Any, tuple[str, ...]]:
        # A key starts with the run's `uid` and the position of the call.
        calls = {key: key.split("-")[:2] for key in keys}
        uids = sorted({uid for uid, _ in calls.values()})
        spans = yield from current_driver().query(me, partial(journal_spans, uids=uids), _TIMEOUT)
        stops = {span.stream: span.stop for span in spans}
        runs = {span.stream + RUN_KEY_SUFFIX for span in spans if span.state not in FINISHED}
        return tuple(
            key for key, (uid, at) in calls.items() if key in runs or int(at) >= stops.get(uid, inf)
        )

    def offer(self, stream: Stream, value: object) -> bool:
        try:
            (self.outermost or self).key.check_emit()
            data = serialize_event(value)
        except Panic:
            return False
        return self.emitter is not None and self.emitter.offer(
            stream, data, lambda: self.workers.is_over
        )

    def note_thread(self) -> None:
        context = self.outermost or self
        is_first = not context.has_used_thread
        context.has_used_thread = True
        if is_first and (cause := context.exclusion()):
            context.is_excluded = True
            self.workers.lose_worker(cast("Process", scheduler.running), cause)
