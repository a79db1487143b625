"""Typed records for a node's JSON replies to the admin queries.

`observe_client` decodes each reply once with `json_form.from_data`, which follows the annotations
here. It ignores unknown fields, and a field with a default may be missing, so a tool can read the
replies of other builds. For the same reason, a status or a kind is a string and not an enum.

The names and the order of the fields are those of `meshc observe --json` and of the dashboard's
HTTP interface. Nodes do not import this module, because its classes would slow down their start.
"""

from dataclasses import dataclass

# ------------------------------------------------------------------ processes


@dataclass(frozen=True, kw_only=True)
class Memory:
    """The approximate sizes of a process's state and mailbox, in bytes."""

    state: int
    mailbox: int


@dataclass(frozen=True, kw_only=True)
class ProcessRow:
    """A process in the overview.

    Attributes:
        mailbox: The number of unread messages.
        time: The CPU usage as a fraction of a core, or None if it has not been measured yet.
        memory: The sizes, or None unless the overview is ordered by memory.
    """

    pid: str
    names: tuple[str, ...]
    definition: str
    label: str
    status: str
    mailbox: int
    time: float | None = None
    restarts: int
    memory: Memory | None = None
    file: str
    line: int


@dataclass(frozen=True, kw_only=True)
class Worker:
    """An OS process that the node has started.

    Attributes:
        calls: The number of running calls, or None unless it is a Python worker.
        cpu: The CPU usage as a fraction of a core.
        memory: The memory usage in bytes.
    """

    pid: int
    kind: str
    calls: int | None = None
    cpu: float
    memory: int


@dataclass(frozen=True, kw_only=True)
class EntitySize:
    """The key of an entity as a Mesh literal, and the size of its `state` in bytes."""

    key: str
    state: int


@dataclass(frozen=True, kw_only=True)
class EntityMemory:
    """The number of `active` entities of a type, and the total size of their `state` in bytes."""

    type: str
    active: int
    state: int
    largest: tuple[EntitySize, ...]


@dataclass(frozen=True, kw_only=True)
class Child:
    """A supervisor's child. `pid` is None if it is not running."""

    name: str
    pid: str | None = None
    restart: str
    restarts: int


@dataclass(frozen=True, kw_only=True)
class Supervision:
    """A supervisor's rules and children. `left_out` counts the children that are not listed."""

    strategy: str
    limit: str
    left_out: int
    children: tuple[Child | ChildSupervisor, ...]


@dataclass(frozen=True, kw_only=True)
class ChildSupervisor(Supervision, Child):
    """A child that is itself a supervisor."""


@dataclass(frozen=True, kw_only=True)
class _Root:
    name: str
    pid: str


@dataclass(frozen=True, kw_only=True)
class RootSupervisor(Supervision, _Root):
    """The root of a supervision tree."""


@dataclass(frozen=True, kw_only=True)
class Overview:
    """The top processes of a node, and its supervision trees.

    Attributes:
        total: The number of all processes.
        runnable: The number of processes that are waiting for the CPU.
        unmeasured: The number of processes whose memory the node had no time to measure.
        clients: The number of connected clients.
    """

    total: int
    runnable: int
    unmeasured: int | None = None
    clients: int | None = None
    processes: tuple[ProcessRow, ...]
    workers: tuple[Worker, ...] | None = None
    entities: tuple[EntityMemory, ...] | None = None
    supervisors: tuple[RootSupervisor, ...]


@dataclass(frozen=True, kw_only=True)
class DefinitionStatistics:
    """The `live` processes of a definition, their longest `mailbox` in messages, and restarts."""

    live: int
    mailbox: int
    restarts: int


@dataclass(frozen=True, kw_only=True)
class Frame:
    """A call on the stack of a process."""

    function: str
    file: str
    line: int


@dataclass(frozen=True, kw_only=True)
class KeyFigures:
    """An entity or a key of a sharded service, as `kind` says. `name` is like `Room("red")`.

    Attributes:
        time: The CPU usage as a fraction of a core, or None if it has not been measured yet.
        turns: The turns of an entity per second, or None if they have not been counted.
        queue: The number of waiting requests.
        size: The stored bytes of an entity, or the approximate bytes of a sharded state in memory.
        state_type: The name of the state's type, or None if the state is not in memory.
    """

    name: str
    kind: str
    status: str
    time: float | None
    turns: float | None
    queue: int
    size: int | None
    state_type: str | None


@dataclass(frozen=True, kw_only=True)
class TopKeys:
    """The first keys of a node. It had no time to measure the size of `unmeasured` keys."""

    keys: tuple[KeyFigures, ...]
    unmeasured: int
    has_times: bool


@dataclass(frozen=True, kw_only=True)
class KeyState:
    """The abbreviated state of a key, or None. It includes `uncommitted` turns."""

    text: str | None
    uncommitted: int


@dataclass(frozen=True, kw_only=True)
class LocalProcess:
    """A process or a `key` of the queried node.

    `process` has the pairs of `Process.info`. It is empty for a key without a pid or a process.
    """

    process: dict[str, str]
    key: KeyFigures | None = None
    stack: tuple[Frame, ...]
    memory: Memory | None = None
    shows_messages: bool


@dataclass(frozen=True, kw_only=True)
class RemoteProcess:
    """A key or a global name whose process is on the node `home`."""

    home: str


@dataclass(frozen=True, kw_only=True)
class RecentMessages:
    """The last messages that a process has received."""

    messages: tuple[str, ...]


# ------------------------------------------------------------------ snapshots


@dataclass(frozen=True, kw_only=True)
class BucketCounts:
    """A histogram's cumulative `counts`: one for each bound, and then the total."""

    counts: tuple[float, ...]
    sum: float | None = None


@dataclass(frozen=True, kw_only=True)
class MetricReply:
    """A metric as a node sends it. Each series has the values of the `labels`, and its value."""

    name: str
    kind: str
    help: str
    labels: tuple[str, ...]
    buckets: tuple[float, ...]
    series: tuple[tuple[tuple[str, ...], float | BucketCounts | None], ...]


@dataclass(frozen=True, kw_only=True)
class Crash:
    """A crash that has occurred `count` times. `time` is a Unix time in seconds."""

    time: float
    position: str
    process: str
    summary: str
    text: str
    count: int
    cause: str


@dataclass(frozen=True, kw_only=True)
class LeaseHolder:
    """The process that has held a lease for `seconds`."""

    pid: str
    seconds: float
    has_exited: bool


@dataclass(frozen=True, kw_only=True)
class LeaseReport:
    """A lease that the node holds or waits for.

    Attributes:
        owner: The node that has claimed the lease in the store, or None.
        holder: The holder, or None unless it is on this node.
        waiters: The number of this node's processes that wait for the lease.
        waited_seconds: The time for which the first of them has waited.
    """

    name: str
    token: int
    owner: str | None = None
    holder: LeaseHolder | None = None
    waiters: int
    waited_seconds: float


@dataclass(frozen=True, kw_only=True)
class Leases:
    """The `total` number of a node's leases, and some or all of them."""

    total: int
    entries: tuple[LeaseReport, ...]


@dataclass(frozen=True, kw_only=True)
class Client:
    """A connected client. `name` is the client's own claim, and `requests` counts all so far."""

    name: str
    address: str
    connected_seconds: float
    requests: int
    open_requests: int
    subscriptions: int
    queued_bytes: int


@dataclass(frozen=True, kw_only=True)
class Clients:
    """The `total` number of a node's clients, and the busiest of them."""

    total: int
    entries: tuple[Client, ...]


@dataclass(frozen=True, kw_only=True)
class Snapshot[M]:
    """The state of a node. The type `M` is that of its metrics.

    `not_ready` is the reason why the node has not taken its share of the keys, if there is one.
    """

    metrics: tuple[M, ...]
    crashes: tuple[Crash, ...]
    leases: Leases
    clients: Clients
    not_ready: str | None = None


@dataclass(frozen=True, kw_only=True)
class SnapshotReply(Snapshot[MetricReply]):
    """A snapshot as a node sends it."""

    metrics: tuple[MetricReply, ...]


# ------------------------------------------------------------------ workflows


@dataclass(frozen=True, kw_only=True)
class RunLink:
    """The address of a run."""

    workflow: str
    id: str


@dataclass(frozen=True, kw_only=True)
class RunSummary(RunLink):
    """A run in a list. `since` and `created` are Unix times in milliseconds."""

    status: str
    state: str
    operation: str
    error: str
    since: int
    created: int | None = None
    waits_for: str


@dataclass(frozen=True, kw_only=True)
class RunCount:
    """The number of a workflow's runs that have a status."""

    workflow: str
    status: str
    runs: int


@dataclass(frozen=True, kw_only=True)
class QueueKey:
    """The waiting runs of one key of a queue. `oldest` is a Unix time in milliseconds."""

    key: str
    runs: int
    oldest: int


@dataclass(frozen=True, kw_only=True)
class Queue:
    """The waiting runs of a workflow or a step. `oldest` is a Unix time in milliseconds."""

    kind: str
    name: str
    runs: int
    oldest: int | None = None
    is_paused: bool
    limits: dict[str, int]
    keys: int
    deepest: tuple[QueueKey, ...]


@dataclass(frozen=True, kw_only=True)
class Runs:
    """The `counts` of all runs, the `queues`, a page of `runs`, and the `next` cursor."""

    counts: tuple[RunCount, ...]
    queues: tuple[Queue, ...]
    runs: tuple[RunSummary, ...]
    next: str | None = None


@dataclass(frozen=True, kw_only=True)
class Operation:
    """An operation of a run. `started` is a Unix time in milliseconds."""

    number: int
    kind: str
    name: str
    target: RunLink | None = None
    started: int | None = None
    attempts: int | None = None
    traceback: str | None = None


@dataclass(frozen=True, kw_only=True)
class FinishedOperation(Operation):
    """An entry of a run's journal. `finished` is a Unix time in milliseconds."""

    outcome: str
    finished: int | None = None
    error: str | None = None
    value: str | None = None


@dataclass(frozen=True, kw_only=True)
class PendingOperation(Operation):
    """The current operation of a run. `due` is a Unix time in milliseconds."""

    due: int | None = None


@dataclass(frozen=True, kw_only=True)
class NamedValue:
    """A tag, or an unread signal with the text of its value."""

    name: str
    value: str


@dataclass(frozen=True, kw_only=True)
class SignalCount:
    """The number of unread signals with a name."""

    name: str
    count: int


@dataclass(frozen=True, kw_only=True)
class NextStep:
    """A piece of advice about a run, and its shell command or ""."""

    text: str
    command: str


@dataclass(frozen=True, kw_only=True)
class Run(RunSummary):
    """A run with a page of its journal.

    Attributes:
        restarted: The Unix time of the last restart in milliseconds, or None.
        length: The number of entries in the whole journal.
    """

    next_steps: tuple[NextStep, ...]
    is_cancelled: bool
    has_more_children: bool
    shows_values: bool
    node: str
    tags: tuple[NamedValue, ...]
    parent: RunLink | None = None
    arguments: str
    result: str | None = None
    restarted: int | None = None
    first_compensation: int | None = None
    length: int
    entries: tuple[FinishedOperation, ...]
    pending: PendingOperation | None = None
    signals: tuple[SignalCount, ...]
    signal_count: int | None = None
    signal_values: tuple[NamedValue, ...] | None = None
    children: tuple[RunLink, ...]


@dataclass(frozen=True, kw_only=True)
class RunReply:
    """The requested `run`, or None if it does not exist."""

    run: Run | None = None


@dataclass(frozen=True, kw_only=True)
class ChangeOutcome:
    """The `outcome` is `applied`, `stored` if it takes effect later, or `refused` with a reason."""

    outcome: str
    reason: str | None = None


# ------------------------------------------------------------------ clustered work


@dataclass(frozen=True, kw_only=True)
class WorkRecord:
    """The fields of one record of clustered work by name, or None if it does not exist."""

    record: dict[str, object] | None


@dataclass(frozen=True, kw_only=True)
class WorkRecords:
    """The first records of clustered work, each with its fields by name."""

    total_records: int
    truncated: bool
    records: tuple[dict[str, object], ...]


@dataclass(frozen=True, kw_only=True)
class EventDetail:
    """An item of an event's metadata."""

    key: str
    value: str


@dataclass(frozen=True, kw_only=True)
class WorkEvent:
    """An event of clustered work. `number` counts the node's events from 1."""

    number: int
    transition: str
    request_key: str
    metadata: tuple[EventDetail, ...]


@dataclass(frozen=True, kw_only=True)
class WorkEvents:
    """The recent events of clustered work, newest first. The three numbers count events."""

    total_entries: int
    dropped_entries: int
    buffer_capacity: int
    truncated: bool
    entries: tuple[WorkEvent, ...]
