"""The stored record of a run.

The record is the state of an entity, and is rewritten by each commit of the run. Everything that
grows with the run is therefore in rows of its own: the arguments, the journal, the signals and a
large result.

A run that only calls steps needs the fields of `Record`, its `Start` and its `Fence`. Each further
feature has a *part* of its own, such as `Signals`, which is None while the run does not use it. A
part becomes None again when all of its fields have their defaults. The encoding does that, so a
turn only assigns to fields, and never drops those that a later release has added to the part.
"""

from functools import lru_cache
from typing import Final, Literal, NamedTuple

from meshrt.cluster.terms.stored import UnreadableState
from meshrt.durable.schema.source_names import type_title
from meshrt.durable.store.interface import DEFAULT_PRIORITY, INTERNAL_PREFIX
from meshrt.durable.store.shards import WORKFLOW_PREFIX
from meshrt.durable.workflows.rules.journal import AWAIT, Operation
from meshrt.durable.workflows.rules.positional import Positional, Term

TYPE_PREFIX: Final = WORKFLOW_PREFIX
"""The start of the name of a workflow's entity type. The key is the id of the run."""

STATE_TYPE: Final = "WorkflowRun"

LaneState = Literal["ready", "suspect", "isolated"]
Status = Literal["queued", "running", "waiting", "blocked", "completed", "cancelled"]
State = Literal[LaneState, Status, "offered", "retrying"]

# The states of a run. Only `RUNNING` has a process.
RUNNING: Final = "running"
# These wait for a slot on the record's owner. See `slots` for the two that follow crashes.
READY: Final = "ready"
SUSPECT: Final = "suspect"
ISOLATED: Final = "isolated"
# The owner's build cannot replay the run, and it waits for another node.
OFFERED: Final = "offered"
# It waits for the permit of a step.
QUEUED: Final = "queued"
RETRYING: Final = "retrying"
WAITING: Final = "waiting"
BLOCKED: Final = "blocked"
COMPLETED: Final = "completed"
CANCELLED: Final = "cancelled"

LANES: Final[tuple[LaneState, ...]] = (READY, SUSPECT, ISOLATED)
FINISHED: Final[tuple[Status, ...]] = (COMPLETED, CANCELLED)
SETTLED: Final[tuple[Status, ...]] = (BLOCKED, *FINISHED)
"""The states in which `Workflow.await` returns."""

PUBLIC_STATES: Final[dict[str, Status]] = {
    **dict.fromkeys((*LANES, OFFERED, QUEUED), QUEUED),
    **dict.fromkeys((RETRYING, WAITING), WAITING),
    RUNNING: RUNNING,
    **{state: state for state in SETTLED},
}
"""The state that users see for each stored one."""

FAILED: Final = "failed"
"""The status that operators see for a run that has completed with `Err`. It is never stored."""

RETURNED: Final = "the workflow returned "
"""The start of the error of such a run. The description of its `Err` follows."""

UNDESCRIBED: Final = RETURNED + "Err(…)"
"""Its error if the description is not available."""

# The levels of cancellation.
REQUESTED: Final = 1
ABANDONED: Final = 2
"""The run was blocked, so the operation that it had begun is not finished first."""
FORCED: Final = 3
"""An operator has cancelled the run without its compensations."""

STRANDED: Final = "stranded"
"""The cohort of the runs that no running build can replay."""

NEVER: Final = 2**62
"""The `due` of a wait without a timeout. Stored times have 64 bits."""


class Address(NamedTuple):
    """The entity type and the key of a run, a limiter or a schedule."""

    type: str
    id: str


class Parent(NamedTuple):
    """The run that has started another one, with its `Record.uid` and `base` at that time."""

    type: str
    id: str
    uid: str
    base: int

    @property
    def address(self) -> Address:
        """The address of the run."""
        return Address(self.type, self.id)


class SignalCount(NamedTuple):
    """The number of unread signals with one `signal_name`."""

    name: str
    unread: int


class StreamCount(NamedTuple):
    """A stream with its number of events. See `streams`.

    Attributes:
        from_body: The values that the body has emitted since the journal's last entry.
        from_step: Those that the latest attempt of the pending step has emitted.
    """

    text: str
    type: str
    length: int = 0
    from_body: int = 0
    from_step: int = 0


class PageRange(NamedTuple):
    """The position of the first stored page, and that of the next page to be written."""

    start: int
    stop: int


class Limit(NamedTuple):
    """The limits of a step that the limiter with the key `limiter` enforces. 0 means no limit.

    Attributes:
        period: The milliseconds within which `rate` attempts may start.
        is_total: Whether the step also has limits for each value of a parameter.
    """

    limiter: str
    concurrency: int = 0
    rate: int = 0
    period: int = 1000
    is_total: bool = False


class Permit(NamedTuple):
    """A permit, which only the members `hosts` may use. It is used when its step has started."""

    limiter: str
    number: int
    hosts: tuple[int, ...] = ()
    is_used: bool = False


class Start(Positional, required=4):
    """The facts of a run's start, which never change.

    Attributes:
        parameters, result_type: The printed types of the workflow.
        digest: The digest of the first arguments.
        time: The time at which the run was created.
        priority: As in `RunRow`.
        tag_count: The number of the run's tags, each of which is a stream.
        parent: The run that started this one, or None.
        starter: The run whose step has started this one, or None. It is not a parent, but also
            delays the deletion, because the step may repeat the start.
    """

    parameters: str
    result_type: str
    digest: bytes
    time: int
    priority: int = DEFAULT_PRIORITY
    tag_count: int = 0
    parent: Parent | None = None
    starter: Parent | None = None


class Fence(Positional):
    """The member that executes a run, its node, and the number that it has given the attempt."""

    member: int
    node: str
    attempt: int


class Result(Positional, required=3):
    """The outcome of a finished run.

    Attributes:
        data: The serialized result. It is empty if the run was cancelled, or has a `row_size`.
        is_failed: Whether the body has returned `Err`.
        expiry: As in `RunRow`.
        row_size: The bytes of a large result, which is the row of `Record.result_stream`, or 0.
    """

    data: bytes
    is_failed: bool
    expiry: int = 0
    row_size: int = 0


class Failures(Positional, required=0):
    """The errors of a run, and the attempts of its pending operation that had no result.

    Attributes:
        error: The last error, also of an earlier operation. See `Record.cause`.
        failed, crashes: The attempts that have failed, or were lost with their node.
        excused: The other attempts that are over, and count towards no limit. They were interrupted
            through no fault of their own, or precede a resumption.
        traceback: The Python traceback of the last attempt that has failed, or "".
        lost: The members of the latest `crashes`, each of which may still excuse its attempt.
        outages: The members that were lost in outages during the pending operation.
        isolated_position: The position of the last step that has lost a shared Python worker.
        refused: The members whose builds cannot replay the run.
    """

    error: str = ""
    failed: int = 0
    crashes: int = 0
    excused: int = 0
    traceback: str = ""
    lost: tuple[int, ...] = ()
    outages: tuple[int, ...] = ()
    isolated_position: int | None = None
    refused: tuple[int, ...] = ()

    @property
    def attempts(self) -> int:
        """The number of attempts of the pending operation that are over."""
        return self.failed + self.crashes + self.excused

    def clear_attempts(self) -> None:
        """Forget the attempts of an operation that the run has passed."""
        self.failed = self.crashes = self.excused = 0
        self.traceback = ""
        self.lost = self.outages = ()

    def limit_crashes(self, limit: int) -> None:
        """Excuse the crashes beyond `limit`."""
        self.excused += max(self.crashes - limit, 0)
        self.crashes = min(self.crashes, limit)


class Permits(Positional, required=0):
    """The conditions under which the pending step may start.

    Attributes:
        limits: The limits of the step, in the order in which it needs their permits.
        held: The permits for the first of them.
        role: The role that the node must have, or "".
        is_waiting: Whether the limiters count them as unused, because the step waits for a worker.
    """

    limits: tuple[Limit, ...] = ()
    held: tuple[Permit, ...] = ()
    role: str = ""
    is_waiting: bool = False


class Saga(Positional, required=0):
    """The cancellation and the compensations of a run.

    Attributes:
        has_compensations: Whether the body has registered a compensation.
        is_committed: Whether the run has passed `Workflow.commit`, also before a tail call.
        cancellation: A level of cancellation, or 0.
        first_compensation: The position at which the compensations start, once the body is over.
    """

    has_compensations: bool = False
    is_committed: bool = False
    cancellation: int = 0
    first_compensation: int | None = None


class Signals(Positional, required=0):
    """The counts of a run's signals. Their values are in streams.

    Attributes:
        arrived: The number of signals that have arrived.
        unread: The number of unread signals for each name that has any.
        omitted: The unread signals of a finished run for which `unread` has no room.
        late: The arrival of the first signal that has missed the pending `receive`, or 0.
    """

    arrived: int = 0
    unread: tuple[SignalCount, ...] = ()
    omitted: int = 0
    late: int = 0


class Streams(Positional, required=0):
    """The streams that have values, and the number of commits of values."""

    counts: tuple[StreamCount, ...] = ()
    batches: int = 0


class Children(Positional, required=0):
    """The children of a run. Only the index of runs lists them.

    Attributes:
        may_exist: Whether the run has begun to start a child.
        awaited: The child that must finish before the compensations continue, or None.
    """

    may_exist: bool = False
    awaited: Address | None = None


class Watchers(Positional, required=0):
    """The runs that await this one.

    Attributes:
        runs: Those that are in no page.
        pages: The start and the stop of `Record.stored_pages`, or None if there never was a page.
        has_parent: Whether this run is the `Children.awaited` of its parent.
    """

    runs: tuple[Address, ...] = ()
    pages: PageRange | None = None
    has_parent: bool = False


class Record(Positional, required=17):
    """A run. The state of its entity is `to_term()`, or `()` if there is no such run.

    Times are in milliseconds since the Unix epoch. The properties also work without their parts.

    Attributes:
        uid: A random identifier, which distinguishes the runs that reuse an id.
        trace: The identity of the run's span, or "". See `instrument`.
        since: The time at which the run entered its state. Each queue is ordered by it, so a run
            that keeps its place has an earlier time.
        sequence: The `ticket` of its `RunRow`.
        fence: The current attempt. It is None unless the state is `RUNNING`.
        base, position: The positions of the journal's input and of its next entry. A tail call
            moves `base`, so no position is used twice.
        input: A copy of the journal's only entry if that is small, or empty. It saves a read.
        version: The digest of the body that has last advanced the run, or "" before that.
        path: The summary of its `journal.Path` at that time.
        operation: The *pending* operation, which the run has reached without an outcome, or None.
        reached: The time at which it has reached that operation.
        due: The end of the operation's wait, or the time of its next attempt.
        is_protected: Whether the operation may have had an effect, so that it must be finished.
        is_notified: Whether an `await` must read the other run, or a signal has arrived in time.
        result: The outcome. It is None unless the state is one of `FINISHED`.
        belated: The patches of `version` whose new path the run took before they were added.
        is_untried: Whether the pending operation waits for permission to begin its first attempt.
    """

    uid: str
    start: Start
    trace: str = ""

    # The state.
    state: State = READY
    since: int = 0
    sequence: int = 0
    fence: Fence | None = None

    # The journal.
    base: int = 0
    position: int = 1
    input: bytes = b""
    version: str = ""
    path: int = 0

    # The pending operation.
    operation: Operation | None = None
    reached: int = 0
    due: int = 0
    is_protected: bool = False
    is_notified: bool = False

    # The parts that are None while they are unused.
    result: Result | None = None
    failures: Failures | None = None
    permits: Permits | None = None
    saga: Saga | None = None
    signals: Signals | None = None
    streams: Streams | None = None
    children: Children | None = None
    watchers: Watchers | None = None
    belated: tuple[str, ...] = ()
    is_untried: bool = False

    @staticmethod
    def from_stored(state: object) -> Record:
        """Return the record for a state from the store. Raises `UnreadableState`."""
        try:
            return Record.from_term(state)
        except TypeError:
            raise UnreadableState("it is not the record of a run") from None

    def is_child_of(self, uid: str) -> bool:
        """Return whether the run with this `uid` has started this one."""
        parent = self.start.parent
        return parent is not None and parent.uid == uid

    # The fields of parts that several modules read.

    @property
    def is_failed(self) -> bool:
        """Whether the run has completed with `Err`."""
        return self.result is not None and self.result.is_failed

    @property
    def error(self) -> str:
        """The last error, even if the run has overcome it, or ""."""
        error = self.failures.error if self.failures else ""
        # Up to 0.6.0, a failed run kept the error of an earlier operation instead of its own.
        return UNDESCRIBED if self.is_failed and not error.startswith(RETURNED) else error

    @property
    def traceback(self) -> str:
        """The Python traceback of the pending operation's last failure, or ""."""
        return self.failures.traceback if self.failures else ""

    @property
    def crashes(self) -> int:
        """The number of attempts of the pending operation that were lost with their node."""
        return self.failures.crashes if self.failures else 0

    @property
    def refused(self) -> tuple[int, ...]:
        """The members whose builds cannot replay the run."""
        return self.failures.refused if self.failures else ()

    @property
    def cancellation(self) -> int:
        """The level of cancellation, or 0."""
        return self.saga.cancellation if self.saga else 0

    @property
    def has_compensations(self) -> bool:
        """Whether the body has registered a compensation."""
        return self.saga is not None and self.saga.has_compensations

    @property
    def is_compensating(self) -> bool:
        """Whether the body is over, and has failed or was cancelled."""
        return self.saga is not None and self.saga.first_compensation is not None

    @property
    def is_committed(self) -> bool:
        """Whether the run has passed `Workflow.commit`."""
        return self.saga is not None and self.saga.is_committed

    @property
    def signal_counts(self) -> tuple[SignalCount, ...]:
        """The number of unread signals for each name that has any."""
        return self.signals.unread if self.signals else ()

    @property
    def stream_counts(self) -> tuple[StreamCount, ...]:
        """The streams that have values."""
        return self.streams.counts if self.streams else ()

    @property
    def has_children(self) -> bool:
        """Whether the run has begun to start a child."""
        return self.children is not None and self.children.may_exist

    @property
    def awaited_child(self) -> Address | None:
        """The child that must finish before the compensations continue, or None."""
        return self.children.awaited if self.children else None

    # Derived facts.

    @property
    def status(self) -> str:
        """The status that operators see. Programs see `PUBLIC_STATES` and `is_failed`."""
        return FAILED if self.is_failed else PUBLIC_STATES[self.state]

    @property
    def cause(self) -> str:
        """The error that explains the run's state, or "" if the run has overcome its errors."""
        if self.state == CANCELLED:
            # The run was blocked, and no compensation can have replaced that error.
            is_current = self.cancellation == ABANDONED and not self.has_compensations
        else:
            has_attempts = self.failures is not None and self.failures.attempts > 0
            is_stuck = self.state in (BLOCKED, RETRYING, OFFERED)
            is_current = self.is_failed or is_stuck or has_attempts
        return self.error if is_current else ""

    @property
    def indexed(self) -> tuple[str, int, int, str, str, str, int, int, int, int]:
        """The fields of the run's `RunRow`, from `state` on."""
        start = self.start
        member = self.fence.member if self.fence else 0
        parent = start.parent.uid if start.parent and self.state not in FINISHED else ""
        # The row is not written for each step, so a run that executes has no cohort.
        if self.version and self.state not in (RUNNING, *SETTLED):
            cohort = f"{self.version} {self.path:x}{' untried' if self.is_untried else ''}"
        else:
            cohort = STRANDED if self.failures and self.is_stranded else ""
        failed, expiry = (int(self.result.is_failed), self.result.expiry) if self.result else (0, 0)
        ticket = self.sequence if self.state == QUEUED or self.state in LANES else 0
        details = cohort, self.queue, start.priority, failed, expiry, ticket
        return self.state, self.since, member, parent, *details

    @property
    def binding_operation(self) -> Operation | None:
        """The pending operation if a replay must reach it. An untried one has had no effect."""
        return None if self.is_untried else self.operation

    @property
    def queue(self) -> str:
        """The limiter or the role for which the run waits, or ""."""
        if (permits := self.permits) is None:
            return ""
        if self.state == QUEUED:
            return permits.limits[len(permits.held)].limiter
        return self.needed_role if self.state in LANES or self.state == OFFERED else ""

    @property
    def needed_role(self) -> str:
        """The role that the next executor must have. Any node can carry out a cancellation."""
        role = self.permits.role if self.permits else ""
        return "" if role and (self.must_cancel or self.cancellation == FORCED) else role

    @property
    def is_delayed(self) -> bool:
        """Whether the run waits for the `delay:` of its start."""
        return self.state == WAITING and self.shown_operation is None

    @property
    def is_stranded(self) -> bool:
        """Whether the run is blocked only until a build that can replay it joins."""
        return self.state == BLOCKED and bool(self.refused)

    @property
    def has_outcome(self) -> bool:
        """Whether the `await` of another run returns. A deployment must not look like a failure."""
        return self.state in SETTLED and not self.is_stranded

    @property
    def attempts(self) -> int:
        """The number of attempts of the pending operation that have begun."""
        is_running = self.state == RUNNING and bool(self.operation)
        earlier = self.failures.attempts if self.failures else 0
        return earlier + 1 if is_running else earlier

    @property
    def must_cancel(self) -> bool:
        """Whether a cancellation takes the place of the pending operation."""
        if self.saga is None or not self.saga.cancellation or self.is_compensating:
            return False
        return self.saga.cancellation > REQUESTED or not self.is_protected

    @property
    def is_too_late_to_cancel(self) -> bool:
        """Whether the run has completed, or has committed and was not cancelled by force."""
        return self.state == COMPLETED or (self.is_committed and not self.cancellation)

    @property
    def is_stopping_children(self) -> bool:
        """Whether the body of a cancelled run is over, and its compensations have not begun."""
        saga = self.saga
        if saga is None or not saga.cancellation or saga.first_compensation is None:
            return False
        return self.operation is None and self.position <= saga.first_compensation

    @property
    def shown_operation(self) -> Operation | None:
        """The pending operation, or the wait for `awaited_child`, which no journal has."""
        if (child := self.awaited_child) is None:
            return self.operation
        return Operation(AWAIT, f"{child.type.removeprefix(TYPE_PREFIX)} {child.id}")

    @property
    def unread_signals(self) -> int:
        """The number of signals that the run has not received."""
        if self.signals is None:
            return 0
        return sum([signal.unread for signal in self.signals.unread]) + self.signals.omitted

    @property
    def result_stream(self) -> str:
        """The stream whose only row is a large result. `row_pages.result_rows` selects these."""
        return f"{self.uid}/result"

    @property
    def watcher_stream(self) -> str:
        """The stream that has the pages of the watchers for which the record has no room."""
        return f"{self.uid}/watchers"

    @property
    def stored_pages(self) -> range:
        """The positions of the pages in `watcher_stream`."""
        pages = self.watchers.pages if self.watchers else None
        return range(pages.start, pages.stop) if pages else range(0)

    def signal_stream(self, name: str) -> str:
        """Return the stream of the unread signals with this name. That of the journal is `uid`."""
        # A text column accepts neither NUL nor a lone surrogate.
        return f"{self.uid} {name.encode('unicode_escape').decode()}"


_STATE_POSITION: Final = Record._NAMES.index("state")


def has_state(states: tuple[State, ...], term: Term) -> bool:
    """Return whether an encoded run exists and has one of `states`, without decoding all of it."""
    return bool(term) and term[_STATE_POSITION] in states


def uid_of(term: Term) -> str:
    """Return the `uid` of an encoded run without decoding all of it, or "" if there is no run."""
    return str(term[Record._NAMES.index("uid")]) if term else ""


def is_clustered_work(type: str) -> bool:
    """Return whether the runs with this entity type implement a `@cluster` function."""
    return type.startswith(TYPE_PREFIX + INTERNAL_PREFIX)


@lru_cache(1024)
def short_name(name: str) -> str:
    """Return the name of a step, a workflow or a workflow's entity type in metrics and commands."""
    return name.removeprefix(TYPE_PREFIX).removeprefix("Main.")


def source_name(name: str) -> str:
    """Return the name of a step, a workflow or a workflow's entity type in messages."""
    return short_name(type_title(TYPE_PREFIX + name.removeprefix(TYPE_PREFIX)))


def queue_of(type: str, state: str, queue: str) -> tuple[str, str]:
    """Return the kind and the name of a run's queue. `queue` is as in `RunRow`, without a key."""
    if not queue:
        return "workflow", type.removeprefix(TYPE_PREFIX)
    return "step" if state == QUEUED else "role", queue


def signal_name(text: str, type_: str) -> str:
    """Return the name under which the signals of `Signal.of(text)` with this type are stored."""
    return f"{text} :: {type_}"


def split_signal_name(name: str) -> tuple[str, str]:
    """Invert `signal_name`. A printed type never contains its separator."""
    text, _, type_ = name.rpartition(" :: ")
    return text, type_
