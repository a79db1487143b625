"""An execution: one pass through a workflow's body, with replay, cancellation and compensation.

Each operation first asks the journal for its outcome. The attempt performs the operations that have
none. The body always receives a deserialized value, so it cannot tell a replay from the first pass.
"""

from collections.abc import Callable, Generator, Sequence
from types import GeneratorType
from typing import Any, Final, NamedTuple, TypeVarTuple

from meshrt.cluster.terms.codec import without_unknown_fields
from meshrt.cluster.terms.digest import MIN_DIGEST_SIZE, content_digest, field_hashes
from meshrt.cluster.terms.size import MAX_VALUE_BYTES
from meshrt.cluster.terms.stored import UnreadableState, decode_term, serialize
from meshrt.durable.entities.interface.runtime import RECORDED_CALLERS, CallFields
from meshrt.durable.schema.versions import ADD_PATCH, PatchHistory
from meshrt.durable.store.interface import DEFAULT_PRIORITY
from meshrt.durable.workflows import client
from meshrt.durable.workflows.client import Stopped
from meshrt.durable.workflows.engine import logs
from meshrt.durable.workflows.engine.attempt import Attempt, Blocked, Operating
from meshrt.durable.workflows.engine.emitter import serialize_event
from meshrt.durable.workflows.engine.instrument import INSTRUMENTS
from meshrt.durable.workflows.registry import Step, TailCall, Workflow
from meshrt.durable.workflows.rules import journal
from meshrt.durable.workflows.rules.compensation import FIRST_CALL, Repetition, Tries
from meshrt.durable.workflows.rules.journal import (
    Entry,
    Mismatch,
    Operation,
    Replay,
    encode_duration,
    serialize_value,
)
from meshrt.durable.workflows.rules.lifecycle import REUSED_CHILD_ID
from meshrt.durable.workflows.rules.named_schedule import RemoveSchedule, SetSchedule
from meshrt.durable.workflows.rules.positional import decode_part
from meshrt.durable.workflows.rules.record import TYPE_PREFIX, Address, Parent, Record
from meshrt.durable.workflows.rules.requests import CancelRun, SignalRun, StartRun
from meshrt.process.behaviours.step_key import repeated_id
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import call
from meshrt.process.observe.value_preview import preview
from meshrt.system.crash.report import message_of, position_of, report
from meshrt.system.muting import MUTED
from meshrt.values import Err
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback, preemptible_passthrough
from meshrt.values.structs.workflows import Run, Signal, Stream

Later = Generator[Any, Any, Any]

Ts = TypeVarTuple("Ts")
_Action = Callable[[Attempt, Process, Operation, *Ts], Operating]

# The journal has only a digest of a step's arguments.
_ANY_SIZE: Final = 2**63

EXECUTIONS: Final[dict[object, Execution]] = per_run({})
"""The executions by process."""


class StepFailed(Panic):
    """The panic of a body whose step has used up its retries. `error` is the last reason."""

    def __init__(self, entry: Entry, reason: str) -> None:
        attempts = "1 attempt" if entry.attempts == 1 else f"{entry.attempts} attempts"
        self.error = reason
        super().__init__(f"`{entry.operation}` failed after {attempts}: {reason}")


class _Cancelled(BaseException):
    """A cancellation has taken the place of an operation. Mesh code never catches it."""


class _TryIsOver(BaseException):
    """The journal continues with the next try of a compensation. Mesh code never catches it."""

    def __init__(self, failure: Operation) -> None:
        self.failure = failure


class _Result(NamedTuple):
    """The serialized result of a body, and its description if it is an `Err`."""

    error: str
    data: bytes


def _is_replaying() -> bool:
    execution = EXECUTIONS.get(scheduler.running)
    return execution is not None and execution.is_replaying


class Execution:
    """The body of one run in one process.

    Args:
        entries: The journal of `record`, with its input.
        attempt: The attempt, or None to stop at the first operation without an outcome.

    Attributes:
        id: The id of the run.
        patches: The result of each patch that the body has reached since its last tail call.
    """

    def __init__(
        self,
        workflow: Workflow,
        id: str,
        record: Record,
        entries: Sequence[Entry],
        attempt: Attempt | None,
        history: PatchHistory,
    ) -> None:
        self._workflow = workflow
        self.id = id
        self._record = record
        self._base = record.base
        self._arguments = entries[0].data
        if record.belated:
            history = history._replace(belated=history.belated.union(record.belated))
        self._replay = Replay(entries[1:], record.binding_operation, history)
        # Only the same version has already run the code before an untried operation.
        self._is_before_untried = record.is_untried and record.version == workflow.version.digest
        self._path = journal.Path()
        self._attempt = attempt
        # Each has the changes that were accepted at its registration.
        self._compensations: list[tuple[Callable[[], Any], list[bytes]]] = []
        self.patches: dict[str, bool] = {}
        self._is_compensating = self._has_compensated = False
        # The outcomes of the running compensation.
        self._tries: Tries | None = None
        # The position of the entry that `_take` has returned last.
        self._last_position = 0
        # The runs that this journal has cancelled since the last effect of a compensation.
        self._cancelled: list[Address] = []
        self._children: set[Address] = set()
        # The committed values after the journal's last entry that the body has not passed yet.
        self._emitted = {stream.text: stream.from_body for stream in record.stream_counts}
        self._end_of_journal = record.position

    @property
    def is_replaying(self) -> bool:
        """Whether an earlier attempt has already run the code that runs now."""
        return self._attempt is None or self._replay.is_active or self._is_before_untried

    @property
    def _live(self) -> Attempt:
        """The attempt, for code that has passed the journal. Raises `Mismatch` or `Stopped`."""
        if self._record.is_compensating and not self._is_compensating:
            text = "the run has begun its compensations, but the body of this build does not fail"
            raise Mismatch(text, ADD_PATCH)
        if self._attempt is None:
            raise Stopped
        self._is_before_untried = False
        self._attempt.version = self._workflow.version.digest
        self._attempt.belated = self._replay.belated
        return self._attempt

    # The body.

    @preemptible_passthrough
    def run(self, me: Process) -> Generator[Any, Any]:
        """Run the body until the attempt is over. Raises `Mismatch`."""
        is_muted = self.is_replaying
        if is_muted:
            MUTED.append(_is_replaying)
        EXECUTIONS[me] = self
        RECORDED_CALLERS[me] = self.call_entity
        try:
            self._check_types()
            try:
                result = yield from self._run_body(me)
                if result is None or result.error:
                    yield from self._compensate(me)
            except Blocked as failure:
                yield from self._live.fail(me, str(failure))
            self._replay.finish()
            if result is None:
                yield from self._live.finish(me, None)
            else:
                yield from self._live.finish(me, result.data, result.error)
        except Stopped:
            pass
        finally:
            EXECUTIONS.pop(me, None)
            RECORDED_CALLERS.pop(me, None)
            if is_muted:
                MUTED.remove(_is_replaying)

    def _check_types(self) -> None:
        workflow = self._workflow
        start = self._record.start
        if (start.parameters, start.result_type) != (workflow.parameters, workflow.result_type):
            raise Mismatch(
                f"the run has the type {start.parameters} -> {start.result_type}, but this build "
                f"has {workflow.parameters} -> {workflow.result_type}",
                "keep the workflow until its runs have finished, and add one with another name",
            )

    @preemptible_in_callback
    def _run_body(self, me: Process) -> Generator[Any, Any, _Result | None]:
        """Return the result of the body, or None if it is cancelled."""
        limit = MAX_VALUE_BYTES if self._attempt is None else self._attempt.max_value
        try:
            while True:
                result = self._workflow.function(me, *_decode(self._arguments, "the arguments"))
                if result.__class__ is GeneratorType:
                    result = yield from result
                if result.__class__ is not TailCall:
                    data = serialize_value(result, "the result", limit)
                    return _Result(_describe(result) if result.__class__ is Err else "", data)
                self._arguments = serialize_value(result.arguments, "the arguments", limit)
                if self._replay.take(Operation(journal.TAIL_CALL)) is not None:
                    return None
                if not (yield from self._live.restart(me, self._arguments)):
                    return None
                self._base = self._live.record.base
                self._compensations = []
                self.patches = {}
                self._replay.belated = ()
                self._path = journal.Path()
                self._cancelled = []
                self._children = set()
        except _Cancelled:
            return None
        except Exception as failure:
            yield from self._on_panic(me, failure)
            return None

    def _on_panic(self, me: Process, failure: Exception) -> Generator[Any, Any]:
        """Block the run. This returns only if the run was then cancelled."""
        try:
            if self._replay.take(Operation(journal.PANIC)) is not None:
                return
        except Mismatch as mismatch:
            text = f"{mismatch}: {message_of(failure)}"
            raise Mismatch(text, journal.CORRECT_PANIC).with_traceback(
                failure.__traceback__
            ) from None
        attempt = self._live
        # Each attempt of a step has been reported, and so has a panic that a cancellation repeats.
        is_reported = isinstance(failure, StepFailed) or self._record.cancellation
        # A result that is too large has no stack to report, because the body has returned.
        has_no_stack = isinstance(failure, Panic) and not position_of(failure)[1]
        text = message_of(failure) if is_reported or has_no_stack else report(failure)
        is_logged = attempt.has_step_crashed if is_reported else not has_no_stack
        yield from attempt.fail(me, located(text, failure, self._workflow), is_logged)

    @preemptible_in_callback
    def _compensate(self, me: Process) -> Generator[Any, Any]:
        if self._attempt is not None:
            self._attempt.begin_compensations()
        self._is_compensating = True
        if not self.is_replaying:
            yield from self._live.stop_children(me)
        try:
            while self._compensations:
                compensation, self._replay.accepted = self._compensations.pop()
                yield from self._run_compensation(me, compensation)
        except Exception as failure:
            yield from self._on_panic(me, failure)

    @preemptible_in_callback
    def _run_compensation(
        self, me: Process, compensation: Callable[[], Any]
    ) -> Generator[Any, Any]:
        """Replay the failed tries of a compensation, and block the run if the next one fails."""
        tries = self._tries = Tries()
        remaining = len(self._compensations)
        while True:
            try:
                result = yield from call(me, compensation)
                if (failure := self._replay.take_failure()) is None:
                    break
            except _TryIsOver as over:
                # This build has a correction, and would continue where the try has failed.
                failure = over.failure
            tries.begin_next(failure)
            del self._compensations[remaining:]
            self._children -= {Address(TYPE_PREFIX + name, id_) for name, id_ in tries.started_runs}
        # Mesh 0.6.0 continued after an `Err`, so a journal may do so.
        if result.__class__ is Err and not (self._replay.is_active or self._is_before_untried):
            error = f"a compensation returned {_describe(result)}"
            yield from self._live.fail_compensation(me, error, tries.failure(result))

    def _await_cancelled_children(self, me: Process) -> Generator[Any, Any]:
        """Keep the next effect of a compensation from overtaking a child that is being stopped."""
        if not self.is_replaying:
            attempt = self._live
            yield from attempt.await_children(me, reversed(self._cancelled))
            if not self._has_compensated and (
                others := (yield from attempt.unfinished_children(me))
            ):
                address = Address(self._workflow.type, self.id)
                line = (
                    f"{logs.title(address)} has returned `Err`, and compensates while its child, "
                    f"{logs.title(others[0])}, continues. To stop the child first, register "
                    "`Workflow.on_failure(fn -> Workflow.cancel(child) end)` last"
                )
                logs.write_failure("warning", "likely mistakes", address, line)
        self._cancelled.clear()
        self._has_compensated = True

    def on_failure(self, compensation: Callable[[], Any]) -> None:
        """Register a compensation."""
        self._compensations.append((compensation, self._replay.accepted.copy()))
        if self._attempt is not None:
            self._attempt.has_compensations = True

    def commit(self, me: Process) -> Later:
        """Pass the point of no return, unless the run is cancelled."""
        if self._is_compensating:
            raise Panic("a compensation cannot call `Workflow.commit`, because the body has failed")
        yield from self._perform(me, Operation(journal.COMMIT), Attempt.commit)
        self._compensations.clear()
        if self._attempt is not None:
            self._attempt.has_compensations = False

    # Operations.

    def _perform(
        self, me: Process, operation: Operation, action: _Action[*Ts], *arguments: *Ts
    ) -> Generator[Any, Any, tuple[Entry, Any]]:
        """Return the operation's entry and its value. `action` is a method of `Attempt`."""
        if (tries := self._tries) is None:
            return (yield from self._take(me, operation, action, *arguments))
        if (number := tries.reuse(operation)) is not None:
            entry = tries.entry(number)
            value = _decode(entry.data, f"the outcome of `{operation}`")
        elif (failure := self._replay.take_failure()) is not None:
            raise _TryIsOver(failure)
        else:
            if operation.kind in (journal.STEP, journal.CALL, journal.START):
                yield from self._await_cancelled_children(me)
            entry, value = yield from self._take(me, operation, action, *arguments)
            number = tries.add(operation, entry, self._last_position)
        tries.use(number, value)
        return entry, value

    def _take(
        self, me: Process, operation: Operation, action: _Action[*Ts], *arguments: *Ts
    ) -> Generator[Any, Any, tuple[Entry, Any]]:
        """Like `_perform`, for an operation that has a position of its own in the journal."""
        entry = self._replay.take(operation)
        self._last_position = self._base + self._replay.passed
        if self._attempt is not None:
            self._attempt.path = self._path.extend(operation)
        if entry is None:
            entry = yield from action(self._live, me, operation, *arguments)
            self._last_position = self._live.next_position - 1
            if INSTRUMENTS and operation.kind in journal.WAITS:
                for instrument in INSTRUMENTS:
                    instrument.wait_finished(me, entry)
        if entry.outcome == journal.CANCELLED:
            raise _Cancelled
        return entry, _decode(entry.data, f"the outcome of `{operation}`")

    def _repetition(self, operation: Operation) -> Repetition:
        return FIRST_CALL if self._tries is None else self._tries.repetition(operation)

    def _value(
        self, me: Process, operation: Operation, action: _Action[*Ts], *arguments: *Ts
    ) -> Later:
        _, value = yield from self._perform(me, operation, action, *arguments)
        return value

    @preemptible_passthrough
    def step(self, me: Process, step: Step, arguments: tuple[object, ...]) -> Later:
        """Return the result of a step. Raises `StepFailed`."""
        data = serialize(arguments, "the arguments of the step", _ANY_SIZE)
        operation = Operation(journal.STEP, step.name, step.types, _digest(data))
        entry, value = yield from self._perform(
            me, operation, Attempt.step, step, arguments, self._repetition(operation)
        )
        if entry.outcome == journal.FAILED:
            raise StepFailed(entry, value)
        return value

    def call_entity(self, me: Process, fields: CallFields) -> Later:
        """Return the reply to an entity call. Raises `CallFailed`."""
        name = f"{fields.type}.{fields.handler}"
        digest = _digest(fields.data, fields.key)
        return self._request(me, Operation(journal.CALL, name, fields.signature, digest), fields)

    def _request(
        self, me: Process, operation: Operation, fields: CallFields, reuse: str = ""
    ) -> Later:
        if fields.id is not None and (replies := self._repetition(operation).replies):
            # The receiver would answer the caller's own id with the void reply.
            id_ = repeated_id(fields.id.decode(errors="surrogatepass"), replies)
            fields = fields._replace(id=id_.encode())
        entry, value = yield from self._perform(me, operation, Attempt.request, fields, reuse)
        if entry.outcome == journal.FAILED:
            failure = decode_part(journal.CallFailure, value)
            raise client.call_failure(fields.type, fields.handler, failure.status, failure.text)
        return value

    def start(self, me: Process, address: Address, request: StartRun) -> Later:
        """Start a child run. The journal ignores its options, so a build may change them."""
        request.parent = Parent(self._workflow.type, self.id, self._record.uid, self._base)
        if request.priority is None and self._record.start.priority != DEFAULT_PRIORITY:
            request.priority = self._record.start.priority
        types = f"{request.parameters} -> {request.result_type}"
        operation = _operation(journal.START, address, types, request.arguments)
        request.is_retry = self._tries is not None and operation.target in self._tries.started_runs
        fields = client.fields_of(address, request)
        return self._request(me, operation, fields, self._reuse(address))

    def _reuse(self, child: Address) -> str:
        """Note the start of a child. Return the reason why it blocks the run, or ""."""
        if child == (self._workflow.type, self.id):
            return f"the child `{child.id}` would be this run itself, {REUSED_CHILD_ID}"
        if child in self._children:
            return (
                f"the run has already started the child `{child.id}`, {REUSED_CHILD_ID}. Keep the "
                "id of the first start, which is in the journal"
            )
        self._children.add(child)
        return ""

    def signal(
        self, me: Process, address: Address, name: str, data: bytes, id: bytes | None
    ) -> Later:
        """Send a serialized signal to a run."""
        fields = client.fields_of(address, SignalRun(name, data), id)
        return self._request(me, _operation(journal.SIGNAL, address, name, data), fields)

    def cancel(self, me: Process, address: Address) -> Later:
        """Cancel a run."""
        self._cancelled.append(address)
        fields = client.fields_of(address, CancelRun())
        return self._request(me, _operation(journal.CANCEL, address), fields)

    def change_schedule(
        self, me: Process, address: Address, request: SetSchedule | RemoveSchedule
    ) -> Later:
        """Create, replace or remove a named schedule."""
        if isinstance(request, RemoveSchedule):
            operation = Operation(journal.UNSCHEDULE, digest=_digest(journal.NOTHING, address.id))
        else:
            start = StartRun.from_term(request.start)
            types = f"{start.parameters} -> {start.result_type}"
            # As for a start, a build may change the priority and the tags.
            digest = _digest(start.arguments, (address.id, request.cron, request.zone))
            operation = Operation(journal.SCHEDULE, request.workflow, types, digest)
        return self._request(me, operation, client.fields_of(address, request))

    def status(self, me: Process, run: Run) -> Later:
        """Return the status of a run."""
        operation = _operation(journal.STATUS, client.address_of(run))
        return self._value(me, operation, Attempt.status, run)

    def await_run(self, me: Process, run: Run, ms: int) -> Later:
        """Return the result of a run."""
        operation = _operation(journal.AWAIT, client.address_of(run), run.type)
        operation = operation._replace(digest=encode_duration(ms))
        return self._value(me, operation, Attempt.await_run, run, ms)

    def sleep(self, me: Process, ms: int) -> Later:
        """Sleep."""
        operation = Operation(journal.SLEEP, digest=encode_duration(ms))
        return self._value(me, operation, Attempt.sleep, ms)

    def receive(self, me: Process, signal: Signal, ms: int) -> Later:
        """Return the next signal as an Option."""
        operation = Operation(journal.RECEIVE, signal.text, signal.type, encode_duration(ms))
        return self._value(me, operation, Attempt.receive, ms)

    def now(self, me: Process) -> Later:
        """Return the time at which the run first passed this point."""
        now = 0 if self._attempt is None else self._attempt.now
        return self._value(me, Operation(journal.NOW), Attempt.instant, now)

    def emit(self, me: Process, stream: Stream, value: object) -> Generator[Any, Any]:
        """Append a value to a stream, unless an earlier attempt has done so.

        This is not an operation. An advance commits all values that precede its entries and its
        operation, so a replay only has to count those that follow the last of them.
        """
        if self.is_replaying or (attempt := self._attempt) is None:
            return
        is_at_end = attempt.next_position == self._end_of_journal
        count = self._emitted.pop(stream.text, 0) if is_at_end else 0
        if count and self._record.version == self._workflow.version.digest:
            self._emitted[stream.text] = count - 1
            return
        # Another version may have emitted other values here.
        attempt.version = self._workflow.version.digest
        attempt.belated = self._replay.belated
        yield from attempt.emit(me, stream, serialize_event(value), is_replacement=count > 0)

    # Changes of the code.

    def patched(
        self, me: Process, name: str, *, is_deprecated: bool = False
    ) -> Generator[Any, Any, bool]:
        """Return whether the run takes the new path. The result is the same until a tail call."""
        if name not in self.patches:
            operation = Operation(journal.PATCH, name, journal.DEPRECATED if is_deprecated else "")
            if self._replay.is_active:
                self.patches[name] = self._replay.take_patch(name, is_deprecated=is_deprecated)
            else:
                yield from self._live.instant(me, operation, True)
                self.patches[name] = True
            if self.patches[name]:
                self._path.extend(operation)
        elif is_deprecated and not self.patches[name]:
            raise journal.old_path_mismatch(name)
        return self.patches[name]

    @preemptible_in_callback
    def accept(self, me: Process, change: bytes, function: Callable[[], Any]) -> Later:
        """Call a function with a further item in `Replay.accepted`."""
        self._replay.accepted.append(change)
        try:
            return (yield from call(me, function))
        finally:
            self._replay.accepted.pop()


@preemptible_in_callback
def _digest(arguments: bytes, head: object = None) -> bytes:
    """Return the digest of an operation's arguments, as far as this build knows their fields.

    A build that declares an optional field may update it, while this one passes on the old value.
    Each must be able to replay the journal of the other.
    """
    data = without_unknown_fields(arguments)
    digest = content_digest(data, head)
    return digest + field_hashes(data) if len(digest) > MIN_DIGEST_SIZE else digest


@preemptible_passthrough
def _describe(error: object) -> str:
    """Format an `Err` like a value in a crash report, which hides secrets and has a limit."""
    try:
        return preview([error])
    except Exception:
        # A broken `Debug` must not change the outcome of the run.
        return "Err(…)"


def _operation(
    kind: journal.Kind, address: Address, types: str = "", data: bytes = b"\xc0"
) -> Operation:
    """Return an operation on another run, whose name has the workflow and the id."""
    name = f"{address.type.removeprefix(TYPE_PREFIX)} {address.id}"
    return Operation(kind, name, types, _digest(data))


@preemptible_passthrough
def _decode(data: bytes, description: str) -> Any:
    try:
        return decode_term(data)
    except UnreadableState as error:
        raise Mismatch(f"{description} cannot be read: {error}") from None


def source_of(failure: BaseException, workflow: Workflow) -> tuple[str, int]:
    """Return the file and the line at which a body has failed, or else those of the workflow."""
    file, line = position_of(failure)
    code = workflow.function.__code__
    return (file, line) if line else (code.co_filename, code.co_firstlineno)


def located(text: str, failure: BaseException, workflow: Workflow) -> str:
    """Return `text` with the position of `failure`."""
    file, line = source_of(failure, workflow)
    return f"{text} (at {file}:{line})"


def current_execution(function: str) -> Execution:
    """Return the running process's execution. Outside of a body, the Mesh `function` panics."""
    execution = EXECUTIONS.get(scheduler.running)
    if execution is None:
        raise Panic(
            f"`{function}` can be used only in the body of a workflow, outside of its steps"
        )
    return execution
