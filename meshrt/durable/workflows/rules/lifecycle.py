"""The lifecycle of a run: the transitions of its record.

    start -> RUNNING -> COMPLETED or CANCELLED
              |   ^
              |   +-- a lane or OFFERED, if the owner has no slot or cannot replay the run
              v   |
     WAITING, RETRYING, QUEUED or BLOCKED

Only the current attempt can change the journal. Before each operation that has an effect or waits,
it *advances*: one turn appends the outcomes that it has collected, and decides whether the next
operation begins. A step thus costs one commit. An attempt is over when the run leaves `RUNNING`.

Each request may be repeated after an unknown outcome.

If a build begins another step or request in place of an untried one, the run keeps its time in the
queues and exchanges its permits. Any other continuation drops the operation and returns them.
Untried runs form cohorts of their own, so they never hide a run that has begun.

A body can register a compensation before its first operation. A run that has not begun therefore
counts as having one if the compiler has found `Workflow.on_failure` in its workflow.

The wait of a cancelled run for its children is not in the journal. The record names one
`awaited_child`, which notifies it when it finishes, but not when it blocks. The next attempt asks
the index for another child before it reads the journal, so all children together cost one replay.

A parent can use the id of an expired child again, which starts a new run. No retention time can
therefore make a later round skip its work.
"""

from collections.abc import Iterable, Sequence
from itertools import accumulate
from typing import Final, Protocol, assert_never
from zlib import crc32

from meshrt.cluster.terms.digest import content_digest, is_same_content
from meshrt.cluster.terms.stored import encode_term
from meshrt.cluster.wire.statuses import REUSED_RUN_ID
from meshrt.durable.entities.interface.turns import Refusal
from meshrt.durable.store.interface import tag_stream
from meshrt.durable.workflows.rules import commands, journal, limits, requests
from meshrt.durable.workflows.rules.backlog import waiter_of
from meshrt.durable.workflows.rules.commands import (
    CANCEL,
    PROCEED,
    STOPPED,
    SUSPENDED,
    TIMED_OUT,
    Progress,
    Verdict,
)
from meshrt.durable.workflows.rules.journal import Entry, Operation
from meshrt.durable.workflows.rules.limits import VALUE_PREFIX
from meshrt.durable.workflows.rules.positional import encode_parts
from meshrt.durable.workflows.rules.record import (
    ABANDONED,
    BLOCKED,
    CANCELLED,
    COMPLETED,
    FINISHED,
    FORCED,
    LANES,
    NEVER,
    OFFERED,
    QUEUED,
    REQUESTED,
    RETRYING,
    RETURNED,
    RUNNING,
    WAITING,
    Address,
    Children,
    Failures,
    Fence,
    LaneState,
    PageRange,
    Permit,
    Permits,
    Record,
    Result,
    Saga,
    SignalCount,
    Signals,
    Start,
    State,
    Watchers,
    signal_name,
    split_signal_name,
)
from meshrt.durable.workflows.rules.slots import MAX_RUN_CRASHES, is_culprit, lane_of
from meshrt.durable.workflows.rules.streams import StreamWriter
from meshrt.values.preemption_marks import preemptible_in_callback

NOT_FOUND: Final = "the run does not exist"
"""The reason why a request to an unknown run is refused."""

REUSED_CHILD_ID: Final = (
    "so it would not run again. Give each child its own id, for example with the number of the "
    "round or with `Workflow.now()`. To refer to the earlier child, use `Workflow.handle`"
)
"""The end of the reason why a parent cannot start the child of an earlier journal again."""


_MAX_NAMES_SIZE: Final = 60_000
"""The total length of the distinct names and types of an unfinished run's unread signals.

Limit (workflows, characters): A signal with a further name is refused, and its sender panics.

A page of watchers has the same size.
"""

_MAX_FINAL_NAMES_SIZE: Final = 8000
"""The total size of the distinct names and types of a finished run's unread signals.

Limit (workflows, bytes): Signals with further names are counted, but `meshc workflows show` does
not have their values.
"""

_MAX_LATE_SIGNALS: Final = 100
"""The unread signals of a finished run.

Limit (workflows, signals): Further late signals are logged and counted, but `meshc workflows show`
does not have their values.
"""

# The least milliseconds by which pages of watchers postpone the deletion of a finished run.
_PAGE_DELAY: Final = 1000

# The bytes of a first entry up to which the record has a copy of it.
_MAX_INPUT_COPY: Final = 512

# The bytes of a result up to which it is in the record, which each request to the run loads.
_MAX_INLINE_RESULT: Final = 16 << 10

# The least milliseconds for which a larger result is kept. Its readers learn of it before the read.
_READING_TIME: Final = 60_000

_MAX_OUTAGES: Final = 16
"""The outages of the store that may cost a run its node during one operation, such as a step,
without counting as crashes.

Limit (workflows, outages): Each further one counts towards the crashes that block a run.

A crash can itself cause an outage, for example if a proxy of the database restarts with the node.
"""

_CULPRIT: Final = (
    "its node stalled or crashed {} times while it ran, and so it may be the cause (the last time, "
    "{}). If it calls Python that holds the GIL or crashes, give that call the option `:process`"
)

# The commands that carry out a forced cancellation.
_FORCED_COMMANDS: Final = (commands.CancelChildren, commands.Finish)

# The commands that keep an untried operation. Any other shows that the build has replaced it.
_QUEUEING_COMMANDS: Final = (commands.Begin, commands.Postpone, commands.Refuse)


class Context(Protocol):
    """The surroundings of a record's turn. Its effects are committed with the record.

    Attributes:
        now: The wall-clock time in milliseconds.
        arrival: The time at which the request was stored, or `now` if it is a call.
        member, node: The record's owner.
    """

    address: Address
    now: int
    arrival: int
    member: int
    node: str

    @property
    def retention(self) -> int:
        """The milliseconds for which a finished run is kept."""

    @property
    def may_compensate(self) -> bool:
        """Whether the workflow's body may register a compensation."""

    @property
    def is_paused(self) -> bool:
        """Whether an operator has paused the workflow."""

    def hosts(self) -> Sequence[int]:
        """Return the members that have the workflow and are not leaving."""

    def new_uid(self) -> str:
        """Return a random identifier."""

    def new_ticket(self) -> int:
        """Return a number that is greater than the owner's earlier ones."""

    def admit(self, lane: LaneState, role: str) -> int:
        """Return the number of a new attempt on the owner, or 0 if the run must wait in `lane`."""

    def append(self, stream: str, position: int, data: bytes) -> None:
        """Insert a row."""

    def trim(self, stream: str, before: int) -> None:
        """Delete the rows of a stream that precede a position."""

    def release_request(self, type: str, key: bytes, id: bytes) -> None:
        """Let the reply to an entity call expire."""

    def cast(self, address: Address, request: requests.Request[object]) -> None:
        """Store a message to another run or a limiter."""

    def set_timer(self, ms: int | None) -> None:
        """Replace the run's timer, which calls `Lifecycle.wake`. None cancels it."""

    def warn(self, text: str) -> None:
        """Log a likely mistake of the program. `text` is a sentence whose subject is the run."""

    def report_unread(self, signals: Sequence[SignalCount], *, is_late: bool) -> None:
        """Log and count signals that the run never receives. `is_late` means after its finish."""

    def delete(self) -> None:
        """Delete the record and its rows."""


@preemptible_in_callback
def start(
    context: Context, stored: Record | None, request: requests.StartRun, trace: str
) -> Record:
    """Return a new run, or `stored` if it has the same arguments. Raises `Refusal`."""
    digest = content_digest(request.arguments)
    types = request.parameters, request.result_type
    parent = request.parent
    if stored is not None:
        first = stored.start.parent
        if first and parent and first.address == parent.address and first != parent:
            earlier = "round of this run" if first.uid == parent.uid else "run with this id"
            child = f"the child `{context.address.id}`"
            raise Refusal(f"an earlier {earlier} has already started {child}, {REUSED_CHILD_ID}")
        has_same_types = (stored.start.parameters, stored.start.result_type) == types
        if not (has_same_types and is_same_content(stored.start.digest, digest)):
            difference = REUSED_RUN_ID if has_same_types else "was started with other types"
            # A stored start that was retried would succeed when the run has expired.
            text = f"the run `{context.address.id}` exists, and {difference}"
            raise Refusal(text, max_attempts=1)
        if request.is_retry and first == parent and (stored.is_failed or stored.state == CANCELLED):
            Lifecycle(stored, context).start_over(request.arguments)
        return stored
    now = context.now
    facts = Start(*types, digest, now, parent=parent, starter=request.starter)
    if request.priority is not None:
        facts.priority = request.priority
    facts.tag_count = len(request.tags)
    record = Record(context.new_uid(), facts, trace, since=now, sequence=context.new_ticket())
    for tag in request.tags:
        context.append(tag_stream(tag.name, tag.value), 0, b"")
    _begin_journal(context, record, request.arguments)
    if (due := context.arrival + request.delay) > now:
        record.state = WAITING
        record.due = due
        context.set_timer(due - now)
    else:
        Lifecycle(record, context).activate()
    return record


def _begin_journal(context: Context, record: Record, arguments: bytes) -> None:
    entry = input_entry(record, arguments, context.now).encode()
    context.append(record.uid, record.base, entry)
    record.input = entry if len(entry) <= _MAX_INPUT_COPY else b""


def input_entry(record: Record, arguments: bytes, now: int) -> Entry:
    """Return the first entry of a journal."""
    operation = Operation(journal.INPUT, "", record.start.parameters)
    return Entry(operation, journal.RETURNED, arguments, now, now)


class Lifecycle:
    """One turn of an existing run. The methods modify `record`."""

    def __init__(self, record: Record, context: Context) -> None:
        self._record = record
        self._context = context

    # The parts of the record. Each property creates its part if that is unused.

    @property
    def _failures(self) -> Failures:
        self._record.failures = self._record.failures or Failures()
        return self._record.failures

    @property
    def _saga(self) -> Saga:
        self._record.saga = self._record.saga or Saga()
        return self._record.saga

    @property
    def _signals(self) -> Signals:
        self._record.signals = self._record.signals or Signals()
        return self._record.signals

    @property
    def _children(self) -> Children:
        self._record.children = self._record.children or Children()
        return self._record.children

    @property
    def _watchers(self) -> Watchers:
        self._record.watchers = self._record.watchers or Watchers()
        return self._record.watchers

    @property
    def _streams(self) -> StreamWriter:
        return StreamWriter(self._record, self._context.append)

    # Attempts.

    def activate(self) -> None:
        """Begin a new attempt, or make the run wait for one."""
        record = self._record
        context = self._context
        lane = lane_of(record.crashes)
        if not self._may_execute(context.member):
            self._enter(OFFERED)
        elif attempt := context.admit(lane, record.needed_role):
            self._assign(context.member, context.node, attempt)
        else:
            self._enter(lane)

    def claim(self, member: int, node: str, attempt: int, lane: str = "") -> bool:
        """Assign a run that waits for a slot to this attempt. Return whether that is current."""
        record = self._record
        # A backlog may be outdated, and a suspect must not run in an ordinary slot.
        if record.state == OFFERED or (record.state in LANES and lane in ("", record.state)):
            if self._may_execute(member):
                self._assign(member, node, attempt)
            else:
                self._enter(OFFERED)
        return self._is_current(member, attempt)

    def lose(self, member: int, limit: int = MAX_RUN_CRASHES, is_alone: bool = False) -> None:
        """Give up the attempt of an evicted member whose last commit is one lease time old.

        `is_culprit` describes the other arguments.
        """
        fence = self._record.fence
        if fence is not None and fence.member == member:
            failures = self._failures
            failures.error = f"its node {fence.node}".rstrip() + " was lost"
            if member in failures.outages:
                failures.error += " during an outage of the store"
                failures.excused += 1
            else:
                failures.lost = (*failures.lost, member)[-MAX_RUN_CRASHES:]
                if not self._survives_crash(limit, is_alone):
                    return
            if not self._renew_permits():
                self.activate()

    def note_outage(self, member: int) -> None:
        """Make `lose` count no crash for `member`."""
        fence = self._record.fence
        failures = self._failures
        if fence is not None and fence.member == member and member not in failures.outages:
            failures.outages = (*failures.outages, member)[:_MAX_OUTAGES]

    def _survives_crash(self, limit: int = MAX_RUN_CRASHES, is_alone: bool = False) -> bool:
        """Count a crash. Block the run and return False if it may be the cause."""
        record = self._record
        failures = self._failures
        failures.crashes += 1
        if is_culprit(failures.crashes, limit, is_alone) and record.cancellation < FORCED:
            self._block(_CULPRIT.format(failures.crashes, failures.error))
        return record.state != BLOCKED

    def excuse(self, member: int, cause: str) -> None:
        """Take back the crash that `lose` has counted for `member`."""
        record = self._record
        failures = self._failures
        if member in failures.lost and failures.crashes:
            was_culprit = record.state == BLOCKED and failures.crashes == MAX_RUN_CRASHES
            failures.lost = tuple(other for other in failures.lost if other != member)
            failures.limit_crashes(failures.crashes - 1)
            if was_culprit or record.state in LANES:
                self.activate()
            if record.state not in (BLOCKED, RETRYING):
                failures.error = cause

    def _is_current(self, member: int, attempt: int) -> bool:
        fence = self._record.fence
        return fence is not None and (fence.member, fence.attempt) == (member, attempt)

    def _may_execute(self, member: int) -> bool:
        """Return whether `member` may try the run. If all hosts have refused it, any host may."""
        failures = self._record.failures
        return failures is None or member not in failures.refused or not self._has_willing_host()

    def _has_willing_host(self) -> bool:
        return any(member not in self._record.refused for member in self._context.hosts())

    def _assign(self, member: int, node: str, attempt: int) -> None:
        self._enter(RUNNING)
        self._record.fence = Fence(member, node, attempt)

    def _enter(self, state: State) -> None:
        record = self._record
        context = self._context
        if record.state == state:
            return
        if record.state in (WAITING, RETRYING):
            context.set_timer(None)
        record.state = state
        record.since = record.start.time if state in LANES and self._keeps_place else context.now
        record.fence = None
        if (watchers := record.watchers) and record.has_outcome:
            for watcher in watchers.runs:
                context.cast(watcher, requests.Notify())
            watchers.runs = ()
            self._request_page(record.stored_pages.stop)

    @property
    def _keeps_place(self) -> bool:
        """Whether the run waits for a slot in the order of its start."""
        # Behind a burst of later runs, a holder would keep its permit unused until all had queued.
        # The holders of one value's permits would instead overtake those of a later value.
        held = self._record.permits.held if self._record.permits else ()
        has_permit = bool(held) and not held[0].limiter.startswith(VALUE_PREFIX)
        return has_permit or self._record.crashes > 0

    # Advances.

    def advance(self, progress: Progress, command: commands.Command) -> Verdict:
        """Record the progress of an attempt, and return the verdict on its next command."""
        record = self._record
        context = self._context
        if not self._is_current(progress.member, progress.attempt):
            return STOPPED
        if progress.position != record.position:
            # This is a repetition whose first verdict was lost. The next operation has not begun.
            self.activate()
            return STOPPED
        if record.children:
            record.children.awaited = None
        if progress.chunks or record.streams:
            self._streams.write_body(progress)
        if progress.entries:
            for entry in progress.entries:
                context.append(record.uid, record.position, entry)
                record.position += 1
            self._pass_operation()
        elif record.is_untried and not isinstance(command, _QUEUEING_COMMANDS):
            self._pass_operation()
        if signal := progress.signal:
            context.trim(record.signal_stream(signal.name), signal.position + 1)
            self._count_signal(signal.name, -1)
        if request := progress.request:
            context.release_request(request.type, request.key, request.id)
        if progress.version:
            record.version = progress.version
            record.path = progress.path
            record.belated = progress.belated
        # An attempt that stops during its replay has not seen all compensations.
        if progress.has_compensations:
            self._saga.has_compensations = True
        if progress.is_compensating and not record.is_compensating:
            self._saga.first_compensation = record.position
        is_forced = record.saga is not None and record.saga.cancellation == FORCED
        if is_forced and not isinstance(command, _FORCED_COMMANDS):
            self.activate()
            return STOPPED
        return self._apply(command)

    def emit(self, request: commands.Emit) -> None:
        """Append values of the running step, unless its attempt was given up."""
        if self._is_current(request.member, request.attempt):
            self._streams.write_step(request.batch, request.chunks)

    def _apply(self, command: commands.Command) -> Verdict:
        match command:
            case commands.Begin():
                return self._begin(command)
            case commands.Wait():
                return self._wait(command.operation, command.ms, command.target)
            case commands.Retry():
                self._count_failure(command)
                return self._retry(command.error, command.ms)
            case commands.Postpone():
                return self._retry(command.error, command.ms)
            case commands.Release():
                return self._release(command)
            case commands.Note():
                if command.error:
                    self._failures.error = command.error
                return PROCEED
            case commands.CancelChildren():
                for child in command.children:
                    self._context.cast(child, requests.CancelRun(parent_uid=self._record.uid))
                return PROCEED
            case commands.AwaitChild():
                return self._await_child(command.child)
            case commands.Retract():
                return self._retract(command.error)
            case commands.Fail():
                self._failures.traceback = command.traceback
                return self._fail(command.error)
            case commands.Refuse():
                return self._refuse(command.error)
            case commands.Restart():
                return self._restart(command.arguments)
            case commands.Finish():
                if command.is_failed:
                    self._failures.error = RETURNED + command.error
                return self._finish(command.result, is_failed=command.is_failed)
        assert_never(command)

    def _pass_operation(self) -> None:
        record = self._record
        record.operation = None
        record.reached = record.due = 0
        record.is_protected = record.is_notified = record.is_untried = False
        record.input = b""
        if record.permits:
            self._return_permits()
            record.permits.limits = ()
            record.permits.role = ""
        if record.failures:
            record.failures.clear_attempts()
        if record.signals:
            record.signals.late = 0

    def _reach(self, operation: Operation) -> bool:
        """Make `operation` the pending one, and return whether it is new."""
        record = self._record
        if record.operation is not None:
            # The replay has allowed any difference. The fields of a later release stay.
            record.operation = record.operation._replace(**operation._asdict())
            return False
        record.operation = operation
        record.reached = self._context.now
        record.sequence = self._context.new_ticket()
        return True

    def _begin(self, command: commands.Begin) -> Verdict:
        record = self._record
        if self._reach(command.operation):
            record.is_untried = True
        if record.must_cancel:
            return CANCEL
        if command.limits or command.role:
            record.permits = record.permits or Permits()
        if record.permits and not self._request_permits(record.permits, command):
            return SUSPENDED
        if command.must_yield:
            self._enter(lane_of(record.crashes))
            return SUSPENDED
        if record.permits:
            self._use_permits(record.permits)
        if record.streams:
            self._streams.reset_step()
        # An attempt begins only after the commit of this verdict, so no crash can hide one.
        record.is_untried = False
        record.is_protected = not command.is_interruptible
        if command.operation.kind == journal.START:
            self._children.may_exist = True
        elif command.operation.kind == journal.COMMIT:
            self._saga.is_committed = True
            self._saga.has_compensations = False
        return PROCEED

    def _wait(self, operation: Operation, ms: int, target: Address | None) -> Verdict:
        record = self._record
        context = self._context
        pending = record.operation
        if self._reach(operation):
            record.is_notified = bool(target) or _has_signal(record)
            for signal in record.signal_counts:
                if conflict := _type_conflict(record, signal.name):
                    context.warn(conflict)
        # The replay permits another duration only under `Workflow.accept_duration`.
        if pending != operation:
            record.due = min(record.reached + max(ms, 0), NEVER)
            if _has_signal(record) and (self._signals.late or context.now) < record.due:
                record.is_notified = True
        if record.must_cancel:
            return CANCEL
        if record.is_notified:
            # A signal stays until the journal has it, but the other run may not be settled.
            record.is_notified = not target
            return PROCEED
        if context.now >= record.due:
            return TIMED_OUT
        self._enter(WAITING)
        if record.due < NEVER:
            context.set_timer(record.due - context.now)
        if target:
            context.cast(target, requests.Subscribe(context.address))
        return SUSPENDED

    def _await_child(self, child: Address) -> Verdict:
        record = self._record
        context = self._context
        self._pass_operation()
        self._children.awaited = child
        record.reached = context.now
        record.due = NEVER
        self._enter(WAITING)
        context.cast(child, requests.Subscribe(context.address, record.uid))
        # The wait for all children continues without a replay, so the executor need not stay.
        return STOPPED if record.is_stopping_children else SUSPENDED

    def _count_failure(self, command: commands.Retry) -> None:
        failures = self._failures
        failures.traceback = command.traceback
        if command.is_excused:
            failures.excused += 1
        else:
            failures.failed += 1

    def _retry(self, error: str, ms: int | None) -> Verdict:
        record = self._record
        self._return_permits()
        self._failures.error = error
        if record.must_cancel:
            return CANCEL
        if ms is None:
            self._block(error)
            return STOPPED
        record.due = self._context.now + ms
        self._enter(RETRYING)
        self._context.set_timer(ms)
        return SUSPENDED

    def _release(self, command: commands.Release) -> Verdict:
        record = self._record
        if command.cause:
            self._failures.error = command.cause
            if not command.is_crash:
                self._failures.excused += 1
        if command.isolates:
            self._failures.isolated_position = record.position
        if (not command.is_crash or self._survives_crash()) and not self._renew_permits():
            # Within one millisecond, as on the test clock, it would otherwise get its slot back.
            record.sequence = self._context.new_ticket()
            self._enter(lane_of(record.crashes))
        return STOPPED

    def _retract(self, error: str) -> Verdict:
        self._pass_operation()
        if self._record.must_cancel:
            return CANCEL
        self._block(error)
        return STOPPED

    def _fail(self, error: str) -> Verdict:
        record = self._record
        if record.cancellation == ABANDONED and not (record.is_compensating or record.operation):
            return CANCEL
        if record.operation:
            # The fix may be to pass other arguments.
            record.operation = record.operation._replace(digest=record.operation.duration)
            self._failures.failed += 1
        self._block(error)
        return STOPPED

    def _refuse(self, error: str) -> Verdict:
        record = self._record
        assert record.fence is not None
        hosts = self._context.hosts()
        others = [member for member in record.refused if member in hosts]
        self._failures.refused = (*others, record.fence.member)
        self._failures.error = error
        if self._has_willing_host():
            self.activate()
        elif record.cancellation < ABANDONED:
            self._block(error, record.refused)
        elif record.has_compensations:
            self._block(f"it cannot be compensated, because {error}", record.refused)
        else:
            self._saga.cancellation = FORCED
            self.activate()
        return STOPPED

    def revisit(self, version: str) -> None:
        """Let a new host try a stranded run, or let `version` compute the deadline of a wait."""
        record = self._record
        is_untried = self._context.member not in record.refused
        is_waiting = record.state == WAITING and not record.is_delayed
        is_outdated = is_waiting and record.version != version and is_untried
        if is_outdated or (record.is_stranded and self._has_willing_host()):
            self.activate()

    def _restart(self, arguments: bytes) -> Verdict:
        record = self._record
        context = self._context
        if record.must_cancel:
            return CANCEL
        record.base = record.position
        record.position += 1
        context.trim(record.uid, record.base)
        if record.streams:
            self._streams.settle()
        self._pass_operation()
        _begin_journal(context, record, arguments)
        if record.saga:
            record.saga.has_compensations = False
        if record.failures:
            record.failures.refused = ()
        return PROCEED

    def start_over(self, arguments: bytes) -> None:
        """Let a finished run execute its body again, as after a tail call."""
        record = self._record
        self._context.trim(record.result_stream, 1)
        record.result = None
        record.saga = None
        self._failures.error = ""
        self._restart(arguments)
        self.activate()

    def _finish(self, result: bytes | None, *, is_failed: bool = False) -> Verdict:
        record = self._record
        self._pass_operation()
        if result is None or len(result) <= _MAX_INLINE_RESULT:
            record.result = Result(result or b"", is_failed, self._next_expiry())
        else:
            self._context.append(record.result_stream, 0, result)
            record.result = Result(b"", is_failed, self._next_expiry(_READING_TIME), len(result))
        if record.failures:
            record.failures.refused = ()
        if (signals := record.signals) and (unread := signals.unread):
            self._context.report_unread(unread, is_late=False)
            kept = _fitting_names(signal.name for signal in unread)
            signals.unread = unread[:kept]
            signals.omitted = sum([signal.unread for signal in unread[kept:]])
        self._enter(CANCELLED if result is None else COMPLETED)
        if record.watchers and record.watchers.has_parent and (parent := record.start.parent):
            self._context.cast(parent.address, requests.Notify())
        return STOPPED

    def _block(self, error: str, refused: tuple[int, ...] = ()) -> None:
        self._return_permits()
        self._failures.error = error
        self._failures.refused = refused
        self._enter(BLOCKED)

    # Permits.

    def grant(self, permit: Permit, is_shared: bool = False) -> bool:
        """Apply `Grant`, and return whether the run has taken the permit."""
        record = self._record
        permits = record.permits
        if permits is None or (record.state, record.queue) != (QUEUED, permit.limiter):
            return False
        permits.held += (permit,)
        if is_shared and self._context.is_paused:
            self.activate()
            self._return_permits()
        elif len(permits.held) < len(permits.limits):
            self._enqueue(permits, len(permits.held))
        else:
            self.activate()
        return True

    def dismiss(self, limiter: str) -> None:
        """Handle the loss of the run's place in the queue of a limiter."""
        if (self._record.state, self._record.queue) == (QUEUED, limiter):
            self.activate()

    def check_permit(self, limiter: str, number: int, is_shared: bool) -> bool:
        """Apply `CheckPermit`, and return whether the run has the permit."""
        record = self._record
        if record.state in LANES and is_shared and self._context.is_paused:
            self._return_permits()
        held = record.permits.held if record.permits else ()
        return any(permit[:2] == (limiter, number) for permit in held)

    def _request_permits(self, permits: Permits, command: commands.Begin) -> bool:
        """Return whether the executor has a permit for each limit, and otherwise queue the run."""
        fence = self._record.fence
        assert fence is not None
        requested = permits.limits
        permits.limits = command.limits
        permits.role = command.role
        usable = command.limits[:-1] if command.is_paused else command.limits
        valid = 0
        for permit, limit in zip(permits.held, usable, strict=False):
            # The limiter may have taken the permit back while the workflow had no host.
            if permit.limiter != limit.limiter or fence.member not in permit.hosts:
                break
            # A deployment may have lowered the limit, and only a request tells the limiter.
            if limit not in requested:
                break
            valid += 1
        if valid < len(permits.limits):
            self._enqueue(permits, valid)
            return False
        self._return_permits(valid)
        return True

    def _use_permits(self, permits: Permits) -> None:
        type_ = self._context.address.type
        for permit, limit in zip(permits.held, permits.limits, strict=True):
            if not permit.is_used:
                self._tell_limiter(permit.limiter, limits.UsePermit(type_, permit.number, limit))
        permits.held = tuple([permit._replace(is_used=True) for permit in permits.held])

    def report_wait(self, request: requests.ReportWait) -> None:
        """Apply `ReportWait`."""
        record = self._record
        is_current = self._is_current(request.member, request.attempt)
        if record.permits and is_current and request.position == record.position:
            self._set_waiting(record.permits, request.is_waiting)

    def _set_waiting(self, permits: Permits, is_waiting: bool) -> None:
        if permits.is_waiting != is_waiting:
            permits.is_waiting = is_waiting
            type_ = self._context.address.type
            revoked = self._record.since if is_waiting else 0
            for permit, limit in zip(permits.held, permits.limits, strict=False):
                request = limits.UsePermit(type_, permit.number, limit, revoked)
                self._tell_limiter(permit.limiter, request)

    def _enqueue(self, permits: Permits, index: int) -> None:
        """Wait for the limit with this index, and return any permits from that one on."""
        record = self._record
        self._enter(QUEUED)
        # A run keeps its place unless its step has failed. Values take turns in the order in which
        # they receive their own permits.
        record.since = self._context.now if index else max(record.reached, record.due)
        group = crc32(permits.limits[0].limiter.encode()) if index else 0
        waiter = waiter_of(self._context.address, record, group)
        limit = permits.limits[index]
        self._tell_limiter(limit.limiter, limits.Enqueue(waiter, limit))
        # In this order, the run is ahead of the one that would otherwise get its permit.
        self._return_permits(index)

    def _renew_permits(self) -> bool:
        """Return the used permits of a lost attempt. Return whether the run has queued again."""
        permits = self._record.permits
        if permits is None or not any(permit.is_used for permit in permits.held):
            return False
        if self._record.cancellation:
            self._return_permits()
            return False
        self._enqueue(permits, 0)
        return True

    def _return_permits(self, start: int = 0) -> None:
        if (permits := self._record.permits) is None:
            return
        # The function may have begun, although the report has not arrived.
        self._set_waiting(permits, is_waiting=False)
        for permit in permits.held[start:]:
            request = limits.ReturnPermit(self._context.address.type, permit.number, permit.is_used)
            self._tell_limiter(permit.limiter, request)
        permits.held = permits.held[:start]

    def _tell_limiter(self, limiter: str, request: requests.Request[None]) -> None:
        self._context.cast(Address(limits.TYPE, limiter), request)

    # Requests of other processes.

    def signal(self, name: str, data: bytes) -> None:
        """Store a signal. A finished run reports it, and keeps the first ones for an operator."""
        record = self._record
        signals = self._signals
        if record.state in FINISHED:
            self._context.report_unread([SignalCount(name, 1)], is_late=True)
            names = {signal.name for signal in signals.unread}
            is_full = signals.omitted or record.unread_signals >= _MAX_LATE_SIGNALS
            if is_full or _fitting_names(names | {name}) < len(names | {name}):
                signals.omitted += 1
                return
        if record.state == WAITING and (conflict := _type_conflict(record, name)):
            raise Refusal(f"the run `{self._context.address.id}` {conflict}")
        self._count_signal(name, 1)
        if sum([len(signal.name) for signal in signals.unread]) > _MAX_NAMES_SIZE:
            raise Refusal("the run has too many different signals that it has not received")
        self._context.append(record.signal_stream(name), signals.arrived, data)
        signals.arrived += 1
        # After an outage or in a backlog, the run handles signals and timeouts late.
        if self._context.arrival < record.due and _has_signal(record):
            record.is_notified = True
            if record.state == WAITING:
                self.activate()
        elif _has_signal(record):
            signals.late = signals.late or self._context.arrival

    def _count_signal(self, name: str, change: int) -> None:
        signals = self._signals
        counts = {signal.name: signal for signal in signals.unread}
        count = counts.get(name) or SignalCount(name, 0)
        counts[name] = count._replace(unread=count.unread + change)
        signals.unread = tuple([signal for signal in counts.values() if signal.unread > 0])

    def cancel(self, is_forced: bool, parent_uid: str) -> None:
        """Cancel the run. If `parent_uid` is not empty, it must be that of the run's parent."""
        record = self._record
        if record.state in FINISHED or (parent_uid and not record.is_child_of(parent_uid)):
            return
        if is_forced:
            self._saga.cancellation = FORCED
        elif record.is_committed or record.is_compensating:
            if record.is_committed:
                self._context.warn("was not cancelled, because it has passed `Workflow.commit()`")
            if record.awaited_child:
                # A child that an operator has deleted sends no notification.
                self.notify()
            return
        else:
            # The build that compensates a stranded run can also finish its step.
            can_finish = record.is_stranded and record.is_protected and record.has_compensations
            level = ABANDONED if record.state == BLOCKED and not can_finish else REQUESTED
            self._saga.cancellation = max(record.cancellation, level)
        if record.state == RUNNING or not (is_forced or record.must_cancel):
            return
        # The body may still register a compensation before its next operation, even the first.
        is_between = record.state != BLOCKED and not record.operation
        may_compensate = record.has_compensations or (
            is_between and (record.position > record.base + 1 or self._context.may_compensate)
        )
        has_role = record.permits is not None and record.permits.role != ""
        if not (record.has_children or (may_compensate and not is_forced)):
            # The run needs no slot, for which it might wait behind a long backlog.
            self._record_cancellation()
            self._finish(None)
        elif record.state in (WAITING, RETRYING, QUEUED, BLOCKED) or has_role:
            self._failures.limit_crashes(MAX_RUN_CRASHES - 1)
            self.activate()

    def _record_cancellation(self) -> None:
        record = self._record
        context = self._context
        if (operation := record.operation) is not None:
            entry = Entry(
                operation,
                journal.CANCELLED,
                journal.NOTHING,
                started=record.reached,
                finished=context.now,
                attempts=max(record.attempts, 1),
                error=record.cause,
                traceback=record.traceback,
            )
            context.append(record.uid, record.position, entry.encode())
            record.position += 1

    def resume(self) -> None:
        """Continue a blocked run. A step gets all its retries again."""
        record = self._record
        if record.state == BLOCKED:
            self._extend_failed_await()
            # A run that has crashed its node gets one more attempt in isolation.
            failures = self._failures
            failures.excused += failures.failed
            failures.failed = 0
            failures.limit_crashes(MAX_RUN_CRASHES - 1)
            failures.refused = ()
            self._saga.cancellation = min(record.cancellation, REQUESTED)
            self.activate()

    def _extend_failed_await(self) -> None:
        """Give an `await` that has blocked this run the time that it had left."""
        record = self._record
        is_await = record.operation is not None and record.operation.kind == journal.AWAIT
        if is_await and self._failures.failed and record.since < record.due < NEVER:
            delay = max(self._context.now - record.since, 0)
            record.reached += delay
            record.due = min(record.due + delay, NEVER)

    def subscribe(self, watcher: Address) -> None:
        """Notify the run `watcher` when this one is settled."""
        record = self._record
        watchers = self._watchers
        if record.has_outcome:
            self._context.cast(watcher, requests.Notify())
        elif watcher not in watchers.runs:
            watchers.runs += (watcher,)
            if sum([len(type_) + len(id_) for type_, id_ in watchers.runs]) > _MAX_NAMES_SIZE:
                pages = watchers.pages or PageRange(0, 0)
                page = encode_term(encode_parts(watchers.runs))
                watchers.runs = ()
                self._context.append(record.watcher_stream, pages.stop, page)
                watchers.pages = pages._replace(stop=pages.stop + 1)

    def subscribe_parent(self, parent: Address, uid: str) -> None:
        """Notify `parent` when this run has finished, or at once if it is not a child of `uid`."""
        record = self._record
        if record.state in FINISHED or not record.is_child_of(uid):
            self._context.cast(parent, requests.Notify())
            return
        self._watchers.has_parent = True
        if record.operation and record.operation.kind == journal.AWAIT:
            # It may await an ancestor, which now waits for it.
            record.is_notified = True
            self.notify()

    def notify_page(self, watchers: Iterable[Address], stop: int) -> None:
        """Notify the watchers of the first stored page, and continue up to the page `stop`."""
        pages = self._watchers.pages
        assert pages is not None
        for watcher in watchers:
            self._context.cast(watcher, requests.Notify())
        self._context.trim(self._record.watcher_stream, pages.start + 1)
        self._watchers.pages = pages._replace(start=pages.start + 1)
        self._request_page(stop)

    def _request_page(self, stop: int) -> None:
        # A stored message runs after the commit that has written the page. The pages from `stop` on
        # belong to a run that was blocked and has been resumed.
        if self._record.stored_pages.start < stop:
            self._context.cast(self._context.address, requests.NotifyPage(stop))

    def notify(self) -> None:
        """Handle the news that a run which this one has awaited is settled."""
        record = self._record
        operation = record.shown_operation
        if record.state == WAITING and operation and operation.kind == journal.AWAIT:
            record.is_notified = True
            self.activate()

    def wake(self) -> None:
        """Handle the timer."""
        if self._record.state in (WAITING, RETRYING):
            self.activate()

    def check_expiry(self) -> None:
        """Expire a finished run if its time has come."""
        result = self._record.result
        if result is not None and self._context.now >= result.expiry:
            self._expire(result)

    def _expire(self, result: Result) -> None:
        """Delete the run, unless another run may still need it."""
        record = self._record
        context = self._context
        if record.stored_pages:
            # Its deletion would leave these watchers waiting.
            result.expiry = self._next_expiry(_PAGE_DELAY)
        elif parent := record.start.parent or record.start.starter:
            # The parent may still await the result, so it decides.
            request = requests.Disown(parent.uid, parent.base, context.address, record.uid)
            context.cast(parent.address, request)
            result.expiry = self._next_expiry()
        else:
            context.delete()

    def _next_expiry(self, minimum: int = 1) -> int:
        context = self._context
        return min(context.now + max(context.retention, minimum), NEVER)

    def may_await(self, uid: str, base: int) -> bool:
        """Return whether this run still has the journal that has started a child."""
        record = self._record
        return (record.uid, record.base) == (uid, base) and record.state not in FINISHED


def _fitting_names(names: Iterable[str]) -> int:
    """Return the number of the first names of signals for which a finished run has room."""
    sizes = accumulate(len(encode_term((name, NEVER))) for name in names)
    return sum(size <= _MAX_FINAL_NAMES_SIZE for size in sizes)


def _type_conflict(record: Record, name: str) -> str:
    """Describe a signal that only its type keeps from the pending `receive`, or return ""."""
    text, type_ = split_signal_name(name)
    operation = record.operation
    if operation is None or operation[:2] != (journal.RECEIVE, text) or operation.types == type_:
        return ""
    return (
        f"waits for the signal `{text}` of type {operation.types}, and does not receive the one of "
        f"type {type_}. Use one `Signal.of` on both sides"
    )


def _has_signal(record: Record) -> bool:
    """Return whether the pending operation is a `receive` whose signal has an unread value."""
    if (operation := record.operation) is None or operation.kind != journal.RECEIVE:
        return False
    name = signal_name(operation.name, operation.types)
    return any(signal.name == name for signal in record.signal_counts)
