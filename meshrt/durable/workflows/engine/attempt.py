"""An attempt: the operations of a run that follow its replay, and their commits.

The outcome of an operation waits in memory until the body has reached the next operation that has
an effect or waits. One advance (`rules.lifecycle`) then commits the outcome and begins that one.

A panic that leaves the body drops the entry of the operation that has failed, so that a resumption
tries it again. A panic of a compensation drops no entry of the body. Only a forced cancellation
stops the compensations. It kills the step, or else the body, and the attempt finishes the run in
the slot that it has.
"""

import random
from collections.abc import Callable, Generator, Iterable
from contextlib import suppress
from functools import partial
from math import inf
from time import monotonic
from typing import Any, Final, NamedTuple

from meshrt.cluster.terms.stored import UnreadableState, decode_term, encode_term
from meshrt.cluster.wire import statuses
from meshrt.durable.entities.interface.leases import (
    LOSSES,
    LOST,
    is_certain,
    start_until_evicted,
    start_while_member,
)
from meshrt.durable.entities.interface.runtime import Call, CallFailed, CallFields, Driver
from meshrt.durable.store.interface import (
    BODY_ID_PREFIX,
    RUN_KEY_SUFFIX,
    JournalRange,
    decode_key,
    encode_key,
)
from meshrt.durable.store.queries import run_index
from meshrt.durable.workflows import client, hosts
from meshrt.durable.workflows.client import Stopped
from meshrt.durable.workflows.engine import logs, outcomes
from meshrt.durable.workflows.engine.emitter import Emitter
from meshrt.durable.workflows.engine.instrument import INSTRUMENTS, Launch
from meshrt.durable.workflows.engine.live_steps import (
    LiveStep,
    compensation_postponement,
    postponement,
)
from meshrt.durable.workflows.engine.step_context import StepContext
from meshrt.durable.workflows.engine.steps import run_attempt
from meshrt.durable.workflows.registry import Step
from meshrt.durable.workflows.rules import commands, journal
from meshrt.durable.workflows.rules.commands import (
    CANCEL,
    PROCEED,
    STOPPED,
    SUSPENDED,
    Command,
    Progress,
    Verdict,
)
from meshrt.durable.workflows.rules.compensation import FIRST_CALL, Repetition
from meshrt.durable.workflows.rules.controls import PAUSE, control_name
from meshrt.durable.workflows.rules.journal import Entry, Operation, Outcome, serialize_value
from meshrt.durable.workflows.rules.lifecycle import REUSED_CHILD_ID
from meshrt.durable.workflows.rules.record import (
    CANCELLED,
    FINISHED,
    ISOLATED,
    TYPE_PREFIX,
    Address,
    Failures,
    Parent,
    Record,
    short_name,
    signal_name,
)
from meshrt.durable.workflows.rules.requests import (
    AwaitCancellation,
    Excuse,
    ReadResult,
    ReadStatus,
    ReportWait,
)
from meshrt.durable.workflows.rules.slots import Slot, lane_of
from meshrt.durable.workflows.storage import journals
from meshrt.durable.workflows.storage.results import with_result
from meshrt.process.behaviours import job
from meshrt.process.behaviours.running_step import WorkerUse
from meshrt.process.behaviours.step_key import StepKey
from meshrt.process.core.process import Process
from meshrt.process.core.quiescence import await_quiescence, is_quiescent
from meshrt.process.core.reason import KILLED, Reason
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending
from meshrt.process.observe.runtime_metrics import (
    WORKFLOW_MISMATCHES,
    WORKFLOW_STEP_DURATION,
    WORKFLOW_STEPS,
)
from meshrt.system.redaction import redact
from meshrt.values import NONE, Err, Ok, Some
from meshrt.values.panic import Panic
from meshrt.values.structs.workflows import Run, Stream

# The backoff before the first retry, in milliseconds. It doubles each time.
_FIRST_BACKOFF: Final = 1000
_MAX_BACKOFF: Final = 600_000
"""The delay before the retry of a step, or of a body's request to an unavailable entity. It doubles
from 1 second, unless `Workflow.retry` sets `delay:`.

Limit (workflows, milliseconds): The delay stops growing. Each delay is shortened by a random part
of up to half. A request to an entity is retried without a limit.
"""

# The bytes of uncommitted entries at which they are committed without another operation.
_BUFFER_SIZE: Final = 8192

_MAX_ERROR: Final = 2000
"""The length of the stored error of a step or a run.

Limit (workflows, characters): The text is truncated.
"""

_THREAD_GRACE: Final = 60.0
"""The time for which a stopped step counts towards `concurrency:` while its Python thread runs.

Limit (queues, seconds): Another job takes its place, so the limit can be exceeded.
"""

# The seconds after which the work of a stopped step is reported as impossible to stop.
_STOP_TIME: Final = 1.0

# The milliseconds for which a step can wait for a Python worker, and still count as started.
_START_TOLERANCE: Final = 100

WATCH_DELAY: Final = 1.0
"""The seconds without an advance after which an attempt watches for a forced cancellation."""

_INTERRUPTED: Final = Reason("killed", "cancelled")

SHUTDOWN_TIMEOUT: Final = Reason("killed", "its node has stopped")
"""The exit reason of a step that has not finished within the shutdown timeout."""

_NO_FAILURES: Final = Failures()

Operating = Generator[Any, Any, Entry]


class Assignment(NamedTuple):
    """A run that this node must execute. `input` is its only entry if it has just started."""

    record: Record
    slot: Slot
    input: Entry | None = None


class Blocked(BaseException):
    """An outcome cannot be recorded, which blocks the run. Mesh code never catches it."""


class Attempt:
    """The live part of an execution. Each generator raises `Stopped` when the attempt is over.

    `on_suspended(me, length)` may wait for the run's next assignment on this node, and return it.
    The attempt then continues with that, and saves the replay of `length` entries.

    Attributes:
        record: The record at the start of the attempt. Only `base` and `trace` are updated.
        has_compensations, is_compensating, version, path, belated: The body's part of `Progress`.
        max_value: The bytes of the largest value that the store accepts.
        last_step: The step that the attempt has reached last, or None.
        step_process: The process of the running step, or None.
        is_over: Whether the record no longer counts on this attempt.
        is_forced: Whether `watch` has seen a forced cancellation.
    """

    def __init__(
        self,
        driver: Driver,
        address: Address,
        assignment: Assignment,
        on_suspended: Callable[[Process, int], Generator[Any, Any, Assignment | None]],
    ) -> None:
        self._driver = driver
        self._address = address
        self._on_suspended = on_suspended
        self.max_value = driver.settings.max_value
        self.has_compensations = self.is_compensating = False
        self.version = ""
        self.path = 0
        self.belated: tuple[str, ...] = ()
        self.last_step: Step | None = None
        self._repetition = FIRST_CALL
        self.step_process: Process | None = None
        # The outcomes since the last advance, as in `Progress`.
        self._entries: list[bytes] = []
        self._size = 0
        self._signal: commands.ReceivedSignal | None = None
        self._request: commands.AnsweredRequest | None = None
        self._has_failure = False
        # The record's description of the pending operation.
        self._reached = 0
        self._failures = _NO_FAILURES
        self._traceback = ""
        self.has_step_crashed = False
        self._was_interrupted = False
        self._started_steps = 0
        self._has_children = assignment.record.has_children
        self._is_stopping_children = False
        self.is_forced = False
        self._adopt(assignment)

    def _adopt(self, assignment: Assignment) -> None:
        self.record = assignment.record
        assert self.record.fence is not None
        self._fence = self.record.fence
        self._is_committed = self.record.is_committed
        self._slot = assignment.slot
        self._live: LiveStep | None = None
        self._watcher: Process | None = None
        self._busy_since = monotonic()
        self._position = self.record.position
        self._emitter = Emitter(self._driver, self._address, self.record)
        self.is_over = self._has_begun = self._is_spinning = False
        for instrument in INSTRUMENTS:
            instrument.run_assigned(self._address)

    @property
    def now(self) -> int:
        """The wall-clock time in milliseconds."""
        return self._driver.clock.wall()

    @property
    def next_position(self) -> int:
        """The position of the next entry, after those that are not committed yet."""
        return self._position + len(self._entries)

    # Advances.

    def _advance(self, me: Process, command: Command) -> Generator[Any, Any, Verdict]:
        """Commit the progress, and return the verdict on `command`."""
        record = self.record
        entries = tuple(self._entries)
        is_replayed = not isinstance(command, commands.Refuse)
        progress = Progress(
            self._fence.member,
            self._fence.attempt,
            self._position,
            entries,
            self._signal,
            self._request,
            self.has_compensations,
            self.is_compensating and is_replayed,
            self.version if is_replayed else "",
            self.path,
            self.belated,
        )
        # The record must count the values of a step as such, so `Emit` has to carry them.
        if self._emitter.values and is_replayed and not self._emitter.is_used_by_step:
            progress.batch = self._emitter.batch
            progress.chunks = self._emitter.take(self.next_position)
        request = commands.Advance(progress, command)
        self._busy_since = inf
        reply = yield from client.deliver(me, self._driver, self._address, request)
        self._busy_since = monotonic()
        self._reached = reply.reached
        self._failures = reply.failures or _NO_FAILURES
        self._traceback = self._failures.traceback
        self._is_stopping_children = reply.is_stopping_children
        if reply.trace != record.trace:
            record.trace = reply.trace
            for instrument in INSTRUMENTS:
                instrument.trace_received(me, reply.trace)
        self._position += len(entries)
        self._discard_progress()
        if entries:
            self._slot.clear_suspicion()
        if reply.verdict in (SUSPENDED, STOPPED):
            if (live := self._blame()) is not None and not live.is_suspect:
                # The record's owner cannot distinguish this node's absence from a crash.
                excuse = Excuse(self._fence.member, live.cause)
                yield from client.deliver(me, self._driver, self._address, excuse)
            self.close()
            if reply.verdict == STOPPED:
                raise Stopped
            assignment = yield from self._on_suspended(me, self._position - record.base)
            if assignment is None:
                raise Stopped
            self._adopt(assignment)
        return reply.verdict

    def _blame(self) -> LiveStep | None:
        """Judge and return the last step, if the member was lost after its start."""
        live = self._live
        loss = LOSSES.get(self._fence.member)
        if live is None or loss is None or loss.at < live.started_at:
            return None
        live.cause = f"its node {self._fence.node}".rstrip() + f" {loss.cause}"
        live.is_suspect = live.may_have_caused(loss)
        return live

    def _discard_progress(self) -> None:
        self._entries = []
        self._size = 0
        self._signal = self._request = None
        self._has_failure = False

    def _decide(self, me: Process, command: Command) -> Generator[Any, Any, Verdict]:
        """Advance until the run is not suspended any more."""
        yield from self._share_slot(me)
        while (verdict := (yield from self._advance(me, command))) == SUSPENDED:
            pass
        return verdict

    @property
    def _must_yield(self) -> bool:
        return self._driver.is_draining or (self._has_begun and self._slot.is_unfair)

    def _share_slot(self, me: Process) -> Generator[Any, Any]:
        """Let a shutdown or another workflow interrupt a loop that has no step and never waits."""
        if self._is_spinning and self._must_yield:
            yield from self.release(me)
        self._has_begun = self._is_spinning = True

    def continues_with(self, record: Record) -> bool:
        """Return whether a later attempt starts exactly where this one was suspended."""
        # Another version may have changed the pending operation.
        is_same_point = (record.uid, record.position) == (self.record.uid, self._position)
        return is_same_point and record.version == self.version

    def close(self) -> None:
        """Give up the slot."""
        self.is_over = True
        self._slot.release()
        if self._watcher is not None:
            self._watcher.interrupt(KILLED)

    def watch(self, body: Process) -> None:
        """Let a forced cancellation stop the step or `body`, if no advance may come to find it."""
        if self._watcher is None and monotonic() - self._busy_since >= WATCH_DELAY:
            self._watcher = spawn(self._interrupt_on_force, body)

    def _interrupt_on_force(self, me: Process, body: Process) -> Generator[Any, Any]:
        request = AwaitCancellation(is_forced=True)
        with suppress(Stopped):
            yield from client.deliver(me, self._driver, self._address, request)
            self.is_forced = True
            (self.step_process or body).interrupt(_INTERRUPTED)

    def _append(self, entry: Entry) -> Entry:
        data = entry.encode()
        self._entries.append(data)
        self._size += len(data)
        self._has_failure |= entry.outcome == journal.FAILED
        return entry

    def _conclude(
        self, operation: Operation, outcome: Outcome, data: bytes = journal.NOTHING
    ) -> Entry:
        """Collect the outcome of the pending operation."""
        retries = self._failures.attempts
        error = self._failures.error if retries else ""
        reached = self._reached or self.now
        # A cancellation takes the place of an attempt, unless it has interrupted one.
        is_counted = outcome != journal.CANCELLED or not retries or self._was_interrupted
        self._was_interrupted = False
        attempts = retries + 1 if is_counted else retries
        return self._append(
            Entry(operation, outcome, data, reached, self.now, attempts, error, self._traceback)
        )

    def _make_room(self, me: Process, size: int) -> Generator[Any, Any]:
        """Commit the entries now, unless they fit into a request with `size` further bytes."""
        if self._size and self._size + size > self.max_value:
            yield from self._advance(me, commands.Note())

    # Operations.

    def instant(self, me: Process, operation: Operation, value: Any) -> Operating:
        """Record a value without a commit of its own."""
        if self._size > _BUFFER_SIZE:
            yield from self._share_slot(me)
            yield from self._advance(me, commands.Note())
        now = self.now
        return self._append(Entry(operation, journal.RETURNED, encode_term(value), now, now))

    def emit(
        self, me: Process, stream: Stream, data: bytes, *, is_replacement: bool
    ) -> Generator[Any, Any]:
        """Add a serialized value of the body to the next advance."""
        if self._size + len(data) > journal.MAX_SMALL_VALUE:
            yield from self._share_slot(me)
            yield from self._make_room(me, len(data))
        self._emitter.add(stream, data, self.next_position, is_replacement=is_replacement)
        self._size += len(data)

    def _begin(
        self,
        me: Process,
        operation: Operation,
        step: Step | None = None,
        arguments: tuple[object, ...] = (),
    ) -> Generator[Any, Any, bool]:
        """Wait until the operation may have an effect. Return False if it is cancelled."""
        verdict: Verdict = SUSPENDED
        while verdict == SUSPENDED:
            command = commands.Begin(operation)
            if step is not None:
                controls = self._driver.membership.controls
                command.limits = step.limits(arguments, controls)
                command.role = step.on
                command.is_interruptible = step.interruptible
                command.is_paused = control_name(PAUSE, step.name) in controls
            command.must_yield = self._must_yield or not self._slot.serves(command.role)
            verdict = yield from self._advance(me, self._postponement(step) or command)
        self._has_begun = True
        self._is_spinning = False
        if verdict == PROCEED and self._fence.member != self._driver.membership.me.id:
            # The member was evicted, so another attempt may begin at any time.
            yield from self.release(me)
        return verdict == PROCEED

    @property
    def _is_isolated(self) -> bool:
        record = self.record
        is_first = self._position + len(self._entries) == record.position
        return is_first and lane_of(record.crashes) == ISOLATED

    def _postponement(self, step: Step | None) -> commands.Postpone | None:
        if self.is_compensating and (command := compensation_postponement(self.record.uid)):
            return command
        call = self.record.uid, self._position + len(self._entries)
        return step and postponement(call, step, is_isolated=self._is_isolated)

    def _retry(
        self, me: Process, error: str, ms: int | None = None, *, is_excused: bool = False
    ) -> Generator[Any, Any, Verdict]:
        if ms is None:
            backoff = min(_FIRST_BACKOFF << min(self._failures.failed, 32), _MAX_BACKOFF)
            ms = random.randint(backoff // 2, backoff)
        return self._advance(me, commands.Retry(_storable(error), ms, self._traceback, is_excused))

    # Steps.

    def step(
        self,
        me: Process,
        operation: Operation,
        step: Step,
        arguments: tuple[object, ...],
        repetition: Repetition,
    ) -> Operating:
        """Run a step until it has returned or has used up its retries. Raises `Blocked`."""
        self.last_step = step
        self._repetition = repetition
        while (yield from self._begin(me, operation, step, arguments)):
            outcome = yield from self._run_step(me, step, arguments)
            if self._emitter.is_used_by_step:
                yield from self._emitter.flush(me)
            if self.is_forced:
                self._conclude(operation, journal.CANCELLED)
                yield from self.finish_forced(me)
            if outcome is None:
                continue
            if outcome.__class__ is Ok:
                try:
                    data = serialize_value(
                        outcome._0, f"the result of `{operation}`", self.max_value
                    )
                except Panic as failure:
                    raise Blocked(failure.message) from None
                return self._conclude(operation, journal.RETURNED, data)
            error = _storable(outcome._0)
            delay = self._live.context.retry_delay if self._live else None
            is_excused = step.policy.is_excusable and self._is_in_outage
            if is_excused and delay is None:
                # Without a cause, the next attempt would have the same number.
                yield from self.release(me, error or "it failed during an outage of the store")
            if self._failures.failed >= step.retries and not is_excused:
                return self._conclude(operation, journal.FAILED, encode_term(error))
            yield from self._retry(me, error, delay, is_excused=is_excused)
        return self._conclude(operation, journal.CANCELLED)

    @property
    def _is_in_outage(self) -> bool:
        # A stall also prevents commits, and a damaged row also causes errors.
        return bool(self._driver.store_error) and not is_certain(self._fence.member)

    def _run_step(
        self, me: Process, step: Step, arguments: tuple[object, ...]
    ) -> Generator[Any, Any, Any]:
        """Return `Ok(result)` or `Err(reason)` of one attempt, or None if it was interrupted."""
        started = self._start_step(me, step, arguments)
        if started is None:
            yield from self.release(me)
        assert started is not None
        process, live = started
        outcome = yield from self._wait_for_step(me, step, process, live)
        if outcome.__class__ is not Ok:
            return (yield from self._classify_exit(me, step, process, live, outcome))
        has_result = outcome._0.__class__ is Ok
        for instrument in INSTRUMENTS:
            if has_result and not instrument.keeps_result(step, live.context, arguments):
                yield from self.release(me, "its result was lost")
        return outcome._0

    def _start_step(
        self, me: Process, step: Step, arguments: tuple[object, ...]
    ) -> tuple[Process, LiveStep] | None:
        """Start the job of an attempt. Return None if the member may have been evicted."""
        policy = step.policy
        member = self._fence.member
        context = self._context_of(step)
        call = Suspending(run_attempt), step, context, arguments
        launch: Launch
        if policy.needs_lease:
            title = logs.title(self._address, step.name)
            launch = partial(
                start_while_member, me, member, title, *call, is_spared=policy.delays_shutdown
            )
        else:
            launch = partial(start_until_evicted, me, member, *call)
        for instrument in INSTRUMENTS:
            launch = partial(instrument.step_started, me, step, context.attempt, launch)
        if (process := launch()) is None:
            return None
        logs.label(process, self._address, step.name, context.attempt)
        self.step_process = process
        live = LiveStep(
            (self.record.uid, self._position), step, context, process, is_isolated=self._is_isolated
        )
        if policy.is_excusable:
            self._live = live
        if step.has_limit("rate", "total_rate", self._driver.membership.controls):
            report = ReportWait(member, self._fence.attempt, self._position, is_waiting=False)
            context.workers.on_change = partial(spawn, self._report_waits, step, report)
        if step.interruptible:
            watcher = spawn(self._interrupt_on_cancel, process)
            process.at_exit(lambda _process: watcher.interrupt(KILLED))
        return process, live

    def _report_waits(
        self, me: Process, step: Step, report: ReportWait, workers: WorkerUse
    ) -> Generator[Any, Any]:
        """Tell the record when the step waits for a Python worker, and when its call begins."""
        while workers.is_waiting != report.is_waiting:
            if workers.is_waiting:
                yield from me.sleep(min(_START_TOLERANCE, step.period // 4))
            if workers.is_waiting != report.is_waiting:
                report.is_waiting = workers.is_waiting
                with suppress(Stopped):
                    yield from client.deliver(me, self._driver, self._address, report)
        workers.on_change = partial(spawn, self._report_waits, step, report)

    def _context_of(self, step: Step) -> StepContext:
        record = self.record
        self._started_steps += 1
        attempt = f"{self._fence.member}-{self._fence.attempt}-{self._started_steps}"
        number = self._failures.attempts + 1
        position = self._repetition.position or self._position
        key = StepKey(
            f"{record.uid}-{position}",
            store=self._driver.store_id,
            attempt=attempt,
            started=self.now,
            run_key=record.uid + RUN_KEY_SUFFIX if self.is_compensating else "",
            repetitions=self._repetition.number,
        )
        context = StepContext(self._address, key, number)
        context.workers.is_alone = self._failures.isolated_position == self._position
        if not step.policy.may_run_forever:
            context.holder = f"{key.text} {key.run_key}".rstrip()
            context.emitter = self._emitter
            context.starter = Parent(*self._address, record.uid, record.base)
        return context

    def _wait_for_step(
        self, me: Process, step: Step, process: Process, live: LiveStep
    ) -> Generator[Any, Any, Any]:
        """Return the outcome of an attempt's job, and stop it at its timeout. Raises `Blocked`.

        That is `Ok` of the result of `run_attempt`, or `Err(reason)` if the job has not returned.
        """
        context = live.context
        outcome = yield from context.workers.wait(me, process, step.timeout)
        if is_late := process.alive and outcome.__class__ is not Ok:
            process.interrupt(Reason("killed", f"it did not finish within {step.timeout} ms"))
            outcome = yield from job.wait(me, process)
            title = logs.title(self._address, step.name)
            line = f"{title} was stopped after its timeout of {step.timeout} ms"
            logs.write_failure("warning", "timeouts of steps", self._address, line)
        label, error = _describe(process, outcome, is_late)
        self._report_step(me, step, monotonic() - live.started_at, label, error)
        self.has_step_crashed = label == "crashed"
        if label not in ("returned", "cancelled"):
            self._traceback = context.tracebacks.explain(error)
        self.step_process = None
        if step.policy.awaits_threads:
            yield from await_quiescence(me, process)
        if context.blocking_error:
            raise Blocked(context.blocking_error)
        return outcome

    def _classify_exit(
        self, me: Process, step: Step, process: Process, live: LiveStep, failure: Any
    ) -> Generator[Any, Any, Any]:
        """Handle an attempt whose job has exited with `failure`, which is an `Err`.

        Return `Err(reason)` if it uses a retry, or None if a cancellation has interrupted it. If
        its node or its worker has stopped it, hand the run back, which raises `Stopped`.
        """
        policy = step.policy
        context = live.context
        reason = process.exit_reason
        assert reason is not None
        live.cause = _storable(reason.text)
        if reason is LOST and policy.is_repeatable:
            if self._blame() is None:
                live.cause = "its node could not commit within its lease (MESH_LEASE_MS)"
            title = logs.title(self._address, step.name)
            line = f"{title} was stopped and will run again, because {live.cause}"
            logs.write_failure("warning", "steps that lost their node", self._address, line)
        if reason is not SHUTDOWN_TIMEOUT:
            yield from self._await_threads(me, step, process, live)
        if policy.is_repeatable and (reason is LOST or reason is SHUTDOWN_TIMEOUT):
            yield from self._advance(me, commands.Release(live.cause, is_crash=live.is_suspect))
        if reason is _INTERRUPTED:
            self._was_interrupted = True
            return None
        if context.is_excluded:
            yield from self.release(me, reason.text)
        if policy.is_repeatable and context.workers.is_lost and not context.workers.is_alone:
            yield from self._advance(me, commands.Release(_storable(reason.text), isolates=True))
        return Err(policy.explain(reason)) if policy.explain else failure

    def _await_threads(
        self, me: Process, step: Step, process: Process, live: LiveStep
    ) -> Generator[Any, Any]:
        """Keep the permit of a stopped step for a while, if its work continues."""
        yield from await_quiescence(me, process, _STOP_TIME)
        if is_quiescent(process):
            return
        line = f"{logs.title(self._address, step.name)}: {live.status}"
        logs.write_failure("warning", "steps that cannot be stopped", self._address, line)
        controls = self._driver.membership.controls
        if step.has_limit("concurrency", "total_concurrency", controls) and not self.is_forced:
            yield from self.note(me, live.status)
            # An evicted member cannot keep a permit.
            if self._fence.member == self._driver.membership.me.id:
                yield from await_quiescence(me, process, _THREAD_GRACE)

    def _report_step(
        self, me: Process, step: Step, seconds: float, outcome: str, error: str
    ) -> None:
        labels = short_name(self._address.type), short_name(step.name)
        WORKFLOW_STEPS.add((*labels, outcome))
        WORKFLOW_STEP_DURATION.observe(labels, seconds)
        for instrument in INSTRUMENTS:
            instrument.step_finished(me, outcome, error)

    def _interrupt_on_cancel(self, me: Process, process: Process) -> Generator[Any, Any]:
        with suppress(Stopped):
            yield from client.deliver(me, self._driver, self._address, AwaitCancellation())
            process.interrupt(_INTERRUPTED)

    # Requests and waits.

    def request(
        self, me: Process, operation: Operation, fields: CallFields, reuse: str
    ) -> Operating:
        """Make an entity call take effect exactly once. Raises `Blocked`.

        Its reply stays in the store until the journal has it, however long that takes. A `reuse`
        that is not empty is the reason why the start of a child blocks the run instead.
        """
        self._has_children |= operation.kind == journal.START
        while not reuse and (yield from self._begin(me, operation)):
            key = f"{self.record.uid}-{self._position}"
            request_id = fields.id or BODY_ID_PREFIX + key.encode()
            send = partial(self._call, me, fields._replace(id=request_id))
            try:
                if operation.kind in (journal.SIGNAL, journal.CANCEL):
                    address = Address(fields.type, str(decode_key(fields.key)))
                    reply = yield from client.to_existing(me, self._driver, address, send)
                else:
                    reply = yield from send()
            except CallFailed as failure:
                if operation.kind == journal.START and failure.text.endswith(REUSED_CHILD_ID):
                    reuse = failure.text
                    break
                if not client.is_transient(failure, self._driver):
                    description = journal.CallFailure(failure.cause.value, _storable(failure.text))
                    return self._conclude(operation, journal.FAILED, encode_term(description))
                yield from self._retry(me, failure.message)
                continue
            self._request = commands.AnsweredRequest(fields.type, fields.key, request_id)
            return self._conclude(operation, journal.RETURNED, reply)
        if reuse:
            yield from self._advance(me, commands.Retract(_storable(reuse)))
        return self._conclude(operation, journal.CANCELLED)

    def _require_host(self, type: str, handler: str) -> None:
        """Fail a request to an absent workflow, which would occupy the slot until its timeout."""
        if type.startswith(TYPE_PREFIX) and hosts.absent_from(self._driver, type) <= monotonic():
            text = "no running program has the workflow"
            raise client.call_failure(type, handler, statuses.UNAVAILABLE, text)

    def _call(self, me: Process, fields: CallFields) -> Generator[Any, Any, bytes]:
        self._require_host(fields.type, fields.handler)
        call = Call(fields, decode_term(fields.data), monotonic() + client.TIMEOUT, me)
        call.is_repeatable = call.is_retained = True
        yield from self._driver.call(me, call)
        assert call.status is not None
        if call.status != statuses.OK:
            failure = client.call_failure(fields.type, fields.handler, call.status, call.value)
            # Each retry of such a call would crash more nodes.
            raise Blocked(failure.message) if call.has_crashed_owners else failure
        return encode_term(call.value) if call.data is None else call.data

    def status(self, me: Process, operation: Operation, run: Run) -> Operating:
        """Read the status of another run."""
        while (yield from self._begin(me, operation)):
            try:
                self._require_host(client.address_of(run).type, ReadStatus.TAG)
                record = yield from client.read_record(
                    me, self._driver, client.address_of(run), ReadStatus()
                )
            except CallFailed as failure:
                yield from self._retry(me, failure.message)
                continue
            status = outcomes.status_of(record)
            return self._conclude(operation, journal.RETURNED, encode_term(status))
        return self._conclude(operation, journal.CANCELLED)

    def commit(self, me: Process, operation: Operation) -> Operating:
        """Make the record refuse cancellations, unless it already has one."""
        is_committed = yield from self._begin(me, operation)
        self._is_committed |= is_committed
        return self._conclude(operation, journal.RETURNED if is_committed else journal.CANCELLED)

    def sleep(self, me: Process, operation: Operation, ms: int) -> Operating:
        """Wait for `ms` milliseconds."""
        verdict = yield from self._decide(me, commands.Wait(operation, ms))
        return self._conclude(
            operation, journal.CANCELLED if verdict == CANCEL else journal.RETURNED
        )

    def receive(self, me: Process, operation: Operation, ms: int) -> Operating:
        """Wait for a signal for at most `ms` milliseconds. Raises `Mismatch` or `Blocked`."""
        verdict = yield from self._decide(me, commands.Wait(operation, ms))
        if verdict == CANCEL:
            return self._conclude(operation, journal.CANCELLED)
        value: Any = NONE
        if verdict == PROCEED:
            name = signal_name(operation.name, operation.types)
            address = self._address.type, encode_key(self._address.id)
            first = JournalRange(*address, self.record.signal_stream(name), 0, 1)
            rows = yield from journals.read(me, self._driver, first)
            try:
                if not rows:
                    raise UnreadableState("it is missing")
                value = Some(decode_term(journals.data_of(rows[0])))
            except UnreadableState as error:
                raise journal.Mismatch(f"the signal `{name}` cannot be read: {error}") from None
            self._signal = commands.ReceivedSignal(name, rows[0].position)
        return self._conclude(operation, journal.RETURNED, encode_term(value))

    def await_run(self, me: Process, operation: Operation, run: Run, ms: int) -> Operating:
        """Wait for the result of another run for at most `ms` milliseconds."""
        address = client.address_of(run)
        result = outcomes.TIMED_OUT
        is_final = False
        wait = partial(self._decide, me, commands.Wait(operation, ms, address))
        verdict: Verdict = PROCEED
        # A timeout also reads the run, because a crash may have lost the news that it is settled.
        while verdict == PROCEED and (verdict := (yield from wait())) != CANCEL:
            try:
                self._require_host(address.type, ReadResult.TAG)
                record = yield from client.read_awaited(me, self._driver, address)
                if record is not None and (yield from self._is_awaited_by(me, record)):
                    # Each would wait for the other, so the ancestor counts as finished.
                    record.state = CANCELLED
            except CallFailed:
                # The next wait subscribes to the run, which replies when it is available.
                continue
            if record is None or record.has_outcome:
                try:
                    record = yield from with_result(me, self._driver, address, record)
                    result = outcomes.result_of(run, record)
                except Panic as failure:
                    if isinstance(failure, CallFailed) and failure.is_transient:
                        continue
                    raise journal.Mismatch(failure.message) from None
                is_final = record is None or record.state in FINISHED
                break
        if verdict == CANCEL:
            return self._conclude(operation, journal.CANCELLED)
        # The run may still finish. If the body panics at this error, a resumption reads it again.
        self._has_failure |= not is_final
        return self._conclude(operation, journal.RETURNED, encode_term(result))

    def _is_awaited_by(self, me: Process, other: Record) -> Generator[Any, Any, bool]:
        """Return whether a cancelled ancestor waits for this run, which it cannot stop."""
        is_unstoppable = self.is_compensating or self._is_committed
        if not (is_unstoppable and other.is_stopping_children) or other.has_outcome:
            return False
        parent = self.record.start.parent
        while parent is not None and parent.uid != other.uid:
            read = partial(client.read_record, me, self._driver, parent.address, ReadStatus())
            record = yield from client.persistently(me, self._driver, read)
            if record is None or record.uid != parent.uid or record.state in FINISHED:
                return False
            parent = record.start.parent
        return parent is not None

    # The end of a body.

    def restart(self, me: Process, arguments: bytes) -> Generator[Any, Any, bool]:
        """Empty the journal for a tail call. Return False if the run is cancelled instead."""
        yield from self._share_slot(me)
        yield from self._make_room(me, len(arguments))
        if (yield from self._advance(me, commands.Restart(arguments))) == CANCEL:
            self._conclude(Operation(journal.TAIL_CALL), journal.CANCELLED)
            return False
        self.record.base = self._position
        self.has_compensations = False
        self._position += 1
        return True

    def begin_compensations(self) -> None:
        """Record that the body is over. A resumption must not take it to another result."""
        self.is_compensating = True
        self._has_failure = False

    def fail(self, me: Process, error: str, is_logged: bool = False) -> Generator[Any, Any]:
        """Block the run. This returns only if a cancellation takes the place of a panic.

        `is_logged` means that the log already has an error for the cause.
        """
        traceback = self._traceback if self._has_failure else ""
        if self._has_failure:
            # The body has not handled the failure, so the operation runs again after a resumption.
            self._discard_progress()
            self._emitter.discard()
        yield from self._advance(me, commands.Fail(_storable(error), traceback, is_logged))
        self._conclude(Operation(journal.PANIC), journal.CANCELLED)

    def fail_compensation(
        self, me: Process, error: str, failure: Operation | None
    ) -> Generator[Any, Any]:
        """Block the run, because a compensation has returned `Err`. Raises `Stopped`.

        The journal keeps all outcomes, and records `failure` after them.
        """
        if failure is not None:
            data = encode_term(_storable(error))
            now = self.now
            self._append(Entry(failure, journal.FAILED, data, now, now))
        self._has_failure = False
        yield from self.fail(me, error)

    def note(self, me: Process, error: str) -> Generator[Any, Any]:
        """Record an error that does not block the run."""
        yield from self._advance(me, commands.Note(_storable(error)))

    def refuse(self, me: Process, error: str) -> Generator[Any, Any]:
        """Report that this build cannot replay the run."""
        WORKFLOW_MISMATCHES.add((short_name(self._address.type),))
        yield from self._advance(me, commands.Refuse(_storable(error)))

    def release(self, me: Process, cause: str = "") -> Generator[Any, Any]:
        """Hand the run back, so that another attempt continues it. Raises `Stopped`.

        With a `cause`, the step that has just exited is counted as an attempt, but uses no retry.
        """
        yield from self._advance(me, commands.Release(_storable(cause)))

    def finish_forced(self, me: Process) -> Generator[Any, Any]:
        """Carry out a forced cancellation. Raises `Stopped`."""
        yield from self.cancel_children(me)
        yield from self.finish(me, None)

    def finish(self, me: Process, result: bytes | None, error: str = "") -> Generator[Any, Any]:
        """Complete the run with a serialized result, or without one as cancelled.

        `error` describes the result if that is an `Err`.
        """
        yield from self._make_room(me, len(result or b""))
        yield from self._advance(me, commands.Finish(result, bool(error), _storable(error)))

    # Children.

    def unfinished_children(
        self, me: Process, after: Address | None = None
    ) -> Generator[Any, Any, tuple[Address, ...]]:
        """Return the next page of the unfinished runs that this one has started."""
        if not self._has_children:
            return ()
        start = (after.type, encode_key(after.id)) if after else ("", b"")
        find = partial(run_index.children, uid=self.record.uid, after=start)
        page = yield from client.query(me, self._driver, find)
        return tuple(Address(run.type, str(decode_key(run.key))) for run in page)

    def cancel_children(self, me: Process) -> Generator[Any, Any]:
        """Cancel the unfinished runs that this one has started."""
        after = None
        while page := (yield from self.unfinished_children(me, after)):
            yield from self._advance(me, commands.CancelChildren(page))
            after = page[-1]

    def stop_children(self, me: Process) -> Generator[Any, Any]:
        """Cancel the children and wait for them, if the run was cancelled during its body."""
        if (yield from self.unfinished_children(me)):
            # The body has not seen the cancellation if it has returned the `Err` of its last step.
            yield from self._advance(me, commands.Note())
            if self._is_stopping_children:
                yield from self.cancel_children(me)
                yield from self.await_all_children(me)

    def await_all_children(self, me: Process) -> Generator[Any, Any]:
        """Wait until the run has no unfinished child."""
        while page := (yield from self.unfinished_children(me)):
            # The last one was cancelled last, so one wait often covers the whole page.
            yield from self._advance(me, commands.AwaitChild(page[-1]))

    def await_children(self, me: Process, runs: Iterable[Address]) -> Generator[Any, Any]:
        """Wait until none of `runs` is an unfinished child."""
        for run in runs:
            key = encode_key(run.id)
            check = partial(run_index.has_child, uid=self.record.uid, type=run.type, key=key)
            while (yield from client.query(me, self._driver, check)):
                yield from self._advance(me, commands.AwaitChild(run))


def _describe(process: Process, outcome: Any, is_late: bool) -> tuple[str, str]:
    """Return the label `outcome` and the error for the job of a step's attempt."""
    if outcome.__class__ is Ok:
        return ("returned", "") if outcome._0.__class__ is Ok else ("retry", outcome._0._0)
    if process.exit_reason is _INTERRUPTED:
        return "cancelled", ""
    if process.exit_reason is LOST or process.exit_reason is SHUTDOWN_TIMEOUT:
        return "stopped", outcome._0
    return "timeout" if is_late else "crashed", outcome._0


def _storable(error: str) -> str:
    # The message of a Python exception can have lone surrogates, for example from a file name.
    return redact(error, _MAX_ERROR).encode(errors="backslashreplace").decode()
