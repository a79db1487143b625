"""The declarations of the runtime's own metrics.

docs/reference/metrics.md is generated from them (see `tests.docs.generators.metrics`). The help
text is sent with every scrape, so it is short. The docstring of a declaration continues it.

The layer that owns a figure either updates its metric when an event happens, or registers a
collector that reads it at each scrape. HTTP and database names follow the OpenTelemetry semantic
conventions, in Prometheus spelling.
"""

from collections.abc import Awaitable, Callable, Iterator
from typing import Final

from meshrt.process.core.run_state import per_run
from meshrt.process.observe.metrics import REGISTRY, Labels, Metric
from meshrt.system.gc_tuning import PAUSE_BUCKETS

Sample = tuple[Metric, Labels, float]
Collector = Callable[[], Iterator[Sample | None]]

COLLECTORS: Final[list[Collector]] = []
"""The collectors of the modules that have been imported."""

REFRESHERS: Final[list[Callable[[], Awaitable[None]]]] = []
"""Functions that are awaited before the collectors run. Each has its own timeout."""

REFRESH_TIMEOUT: Final = 3.0
"""The wait of a scrape for the readiness checks and for the store's counts.

Limit (operating, seconds): The scrape continues without fresh results. Keep the scraper's timeout
above this.
"""

# The number of objects that a collector reads before it lets processes run.
_BATCH_SIZE: Final = 1000

_SECONDS: Final = (0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0)


def collector(samples: Collector) -> Collector:
    """Register a generator function that runs at each scrape.

    It yields `(metric, label values, amount)` to add to a counter or gauge for this scrape only,
    and None to let processes run.
    """
    COLLECTORS.append(samples)
    return samples


def batches[T](items: list[T]) -> Iterator[list[T]]:
    """Split `items` into lists that a collector can read without delaying processes."""
    return (items[at : at + _BATCH_SIZE] for at in range(0, len(items), _BATCH_SIZE))


class _Values:
    """The values of the runtime's metrics, which last for one run."""

    def clear(self) -> None:
        """Reset the metrics."""
        for metric in DECLARED:
            metric.clear()


DECLARED: Final[list[Metric]] = []
"""The runtime's metrics."""

per_run(_Values())


class _OptionalGauge(Metric):
    """A gauge without a series until it gets a value, because zero would be a wrong reading."""

    def clear(self) -> None:
        """Discard the value."""
        super().clear()
        self.series.clear()


class _RequestHistogram(Metric):
    """A histogram whose last label is an HTTP status, which it keeps even when it is full.

    The error rate would otherwise miss the first failures of a route. There are only 800 statuses.
    """

    def _overflow_labels(self, labels: Labels) -> Labels:
        return (*super()._overflow_labels(labels[:-1]), labels[-1])


def _register(metric: Metric) -> Metric:
    REGISTRY[metric.name] = metric
    DECLARED.append(metric)
    return metric


def _declare(
    kind: str, name: str, help: str, *labels: str, buckets: tuple[float, ...] = ()
) -> Metric:
    return _register(Metric(kind, name, help, labels, buckets))


def _optional_gauge(name: str, help: str) -> Metric:
    return _register(_OptionalGauge("gauge", name, help))


def _counter(name: str, help: str, *labels: str) -> Metric:
    return _declare("counter", name, help, *labels)


def _gauge(name: str, help: str, *labels: str) -> Metric:
    return _declare("gauge", name, help, *labels)


def _duration(name: str, help: str, *labels: str) -> Metric:
    return _declare("histogram", name, help, *labels, buckets=_SECONDS)


# The labels that several metrics share, or that are too long to describe with their metric.

_DEFINITION: Final = "definition"
"""The qualified name of an actor, service, supervisor or function, such as `Main.Till`.

A closure that starts on line 12 is `Main.closure:12`. The value is empty for the runtime's own
processes and for remote children.
"""

_PEER: Final = "peer"
"""The name of the other node."""

_WATCH: Final = "watch"
"""The client function of the watch, without `Main.`, such as `Board.page`."""

_METHOD: Final = "http_request_method"
"""The method, or `_OTHER` if it is not a standard one."""

_ROUTE: Final = "http_route"
"""The pattern of the route, such as `/items/:id`. It is empty if no route matched."""

_STATUS_CODE: Final = "http_response_status_code"
"""The status that the client receives."""

_POOL: Final = "db_client_connection_pool_name"
"""`HOST:PORT/DATABASE` as in the URL, or `sqlite:FILE`, without credentials or directories.

`Entity.database()` has `store` and `store catalogue`. Pools with the same name are added up.
"""

_ENTITY: Final = "entity"
"""The stored name of the entity type. The types that start with `@` implement workflows."""

_VIEW: Final = "view"
"""The name of the view's relation."""

_WORKFLOW: Final = "workflow"
"""The stored name of the workflow, without `Main.`.

Clustered work is `@cluster` or `@startup` and its function.
"""

_STEP: Final = "step"
"""The stored name of the step, without `Main.`."""

_QUEUE: Final = "queue"
"""A role, or the stored name of a workflow or a step without `Main.`.

All keys of a step with `per:` share one series, which appears with its first queued run.
"""

_WORKER_KIND: Final = "kind"
"""For Python workers: `shared`, `alone` or `process`.

`alone` is for an attempt after a lost worker, and `process` is for a `:process` call.
"""

_QUEUE_KIND: Final = "kind"
"""For a queue: `workflow`, `role` or `step`."""

# Group: Processes

PROCESSES = _gauge("mesh_processes", "Live processes.", _DEFINITION)
"""They include the keys of sharded services, except those that are blocked or have been idle since
they moved.
"""

MAILBOX_MESSAGES = _gauge("mesh_mailbox_messages", "Unread messages.", _DEFINITION)
MAILBOX_LONGEST = _gauge("mesh_mailbox_longest", "Length of the longest mailbox.", _DEFINITION)
SPAWNED = _counter("mesh_spawned_total", "Processes spawned.")
CRASHES = _counter("mesh_crashes_total", "Panics that were not caught.", _DEFINITION)
RESTARTS = _counter("mesh_restarts_total", "Children restarted by a supervisor.", _DEFINITION)
CALL_TIMEOUTS = _counter("mesh_call_timeouts_total", "Calls that timed out.", _DEFINITION)
"""The calling node counts them, and `definition` is the service or the entity type that was called.
It is `Process` for `Process.ask`, and `(unknown)` for a client's call of a handler that the node's
build lacks.
"""

DEAD_LETTERS = _counter("mesh_dead_letters_total", "Undeliverable messages.", "cause")
"""`cause` is `null_pid`, `not_connected`, `old_incarnation`, `not_a_frame`, `wrong_service`,
`unknown_service`, `key_refused` or `unhandled`.
"""

# Group: Scheduler

RUNNABLE = _gauge("mesh_runnable_processes", "Length of the run queue.")
TIMERS = _gauge("mesh_timers", "Active timers.")
SCHEDULER_CPU = _counter("mesh_scheduler_cpu_seconds_total", "CPU time of the scheduler's thread.")
"""Its rate is the utilization of the node, from 0 to 1."""

UTILIZATION = _gauge(
    "mesh_scheduler_utilization_ratio",
    "Share of a core that the scheduler used in the last second.",
)
LAG = _duration("mesh_scheduler_lag_seconds", "Delay before a woken process runs.")
"""The node measures it ten times a second."""

GC_PAUSE = _declare(
    "histogram",
    "mesh_gc_pause_seconds",
    "Time for which a garbage collection stopped all processes.",
    "kind",
    buckets=PAUSE_BUCKETS,
)
"""`kind` is `partial` or `full`. A Python host and a simulation report neither."""

# Group: Readiness
# A scrape runs the same checks as `/readyz`, and shares their cached results with that route.

READY = _gauge("mesh_ready", "1 if the node is ready, and otherwise 0.")
"""It is 1 exactly when `/readyz` responds with 200."""

READINESS_STATUS = _gauge("mesh_readiness_status", "1 for the node's current status.", "status")
"""`status` is `starting`, `ready`, `failing` or `stopping`."""

READINESS_CHECK = _gauge("mesh_readiness_check", "1 if a readiness check passes.", "check")
"""`check` is the name of a built-in check or of a `Health.check`. There is no series before a
server listens or `main` has returned, or during the shutdown. The check `sharded_services` has one
only until the node has taken its share of the keys.
"""

# Group: Cluster and clients

PEERS = _gauge("mesh_cluster_peers", "Connected nodes.")
GLOBAL_NAMES = _gauge("mesh_global_names", "Global names that this node knows.")
GLOBAL_CONFLICTS = _counter("mesh_global_conflicts_total", "Conflicts between global names.")
PEER_SENT = _counter("mesh_peer_sent_bytes_total", "Bytes sent to a node.", _PEER)
"""The count restarts with each connection."""

PEER_RECEIVED = _counter("mesh_peer_received_bytes_total", "Bytes received from a node.", _PEER)
"""The count restarts with each connection."""

PEER_QUEUED = _gauge("mesh_peer_queued_bytes", "Bytes waiting to be sent to a node.", _PEER)
PEER_LOSSES = _counter("mesh_peer_losses_total", "Times that a node was lost.", _PEER)
"""A node that stops or disconnects deliberately is not lost."""

CLIENTS = _gauge("mesh_clients", "Connected clients.")
CLIENT_REQUESTS = _counter("mesh_client_requests_total", "Requests received from clients.")
CLIENTS_DROPPED = _counter(
    "mesh_clients_dropped_total", "Clients disconnected because they were slow, silent or faulty."
)
"""The node logs the reason."""

# Group: Sharded services
# Each node reports its own keys, so use `sum by (definition)` for the cluster. The metrics of
# processes include a key under the same `definition`. No label contains a key.

SHARDED_KEYS = _gauge("mesh_sharded_keys", "Keys that run on this node.", _DEFINITION)
SHARDED_BLOCKED = _gauge(
    "mesh_sharded_blocked_keys", "Keys whose state this build cannot read.", _DEFINITION
)
"""They keep their states, casts and messages, and count in `mesh_sharded_keys`."""

SHARDED_MOVE_TIME = _optional_gauge(
    "mesh_sharded_move_estimate_seconds", "Estimated time to move all keys of this node."
)
"""It comes from a sample of the keys, with their timers, monitors and mailboxes. Above half of
`MESH_SHUTDOWN_TIMEOUT_MS`, a stop may lose states.
"""

SHARDED_WAITING = _gauge(
    "mesh_sharded_waiting_requests", "Requests that wait for a move or a restart.", _DEFINITION
)
"""Their key has no process that can take them, usually for a few milliseconds. The other requests
are in `mesh_mailbox_messages`.
"""

SHARDED_IN_TRANSIT = _gauge(
    "mesh_sharded_keys_in_transit", "Keys that a peer has yet to send.", _DEFINITION, _PEER
)
"""The receiving node counts them. A key stays in transit until its handler has returned."""

SHARDED_MOVES = _counter(
    "mesh_sharded_moves_total",
    "States of keys received, sent or restored.",
    _DEFINITION,
    "direction",
)
"""`direction` is `in`, `out` once the receiver has confirmed the move, or `restored` if the
receiver was lost before that.
"""

SHARDED_LOSSES = _counter(
    "mesh_sharded_lost_states_total", "Keys whose state was discarded.", _DEFINITION, "reason"
)
"""The log names the keys. `reason` is `conflict` if the key ran on both sides of a partition. It is
`incompatible` if the build cannot read the state, and the service has `unreadable: "discard"` or
the blocked key was stopped. It is `unsendable` if the state cannot be sent or is too large. It is
`no_host` or `timeout` if the node is stopping, and has no other host or no time left. A scrape
rarely sees these two. Keys that stop are not counted. Neither are those of a killed host, for which
`mesh_peer_losses_total` increases on the other nodes.
"""

SHARDED_STATE = _gauge("mesh_sharded_node_state", "1 for this node's state.", _DEFINITION, "state")
"""`state` is `joining`, `host`, `leaving`, or `caller` if the node lacks the service's role."""

SHARDED_LEVEL = _optional_gauge("mesh_sharded_level_ratio", "Part of its share that a host takes.")
"""It rises from 0 to 1 while a node joins, and falls to 0 while it leaves. It stays at 0 until the
node is ready.
"""

SHARDED_ROUNDS = _counter("mesh_sharded_rounds_total", "Rounds of the agreement on the hosts.")
"""The nodes agree on each change of the hosts in a *round*. A long move takes many rounds."""

SHARDED_SETTLED = _optional_gauge("mesh_sharded_settled", "1 if no round is running or due.")
SHARDED_AWAITED = _gauge("mesh_sharded_awaited", "1 for a node that delays the round.", _PEER)
"""It has series only during a round. A node that stays listed hangs, or is not connected to the
same nodes as this one.
"""

# Group: Watches
# Subscribers with the same key and arguments share one value. If 100 browsers show
# `Board.page("red")` through two nodes, the cluster has 100 subscribers, two *feeds* and one
# *projection*. Each change of the board costs one evaluation, and is sent twice. No label contains
# a key or an argument.

WATCHERS = _gauge("mesh_watch_subscribers", "Subscriptions on this node.", _WATCH)
"""They belong to processes, browsers and clients, wherever the key is."""

WATCH_FEEDS = _gauge("mesh_watch_feeds", "Distinct values that this node follows.", _WATCH)
"""The subscribers' node has one for each key and list of arguments."""

WATCH_PROJECTIONS = _gauge(
    "mesh_watch_projections", "Distinct values that this node's keys maintain.", _WATCH
)
"""The key's node has one for each key and list of arguments, until at most 30 seconds after their
last subscriber. A change of a key evaluates all its projections.
"""

WATCH_EVALUATIONS = _counter("mesh_watch_evaluations_total", "Runs of the body.", _WATCH)
"""The key's node counts them, also for `Watch.get`."""

WATCH_SECONDS = _counter(
    "mesh_watch_evaluation_seconds_total", "Time to compute and compare values.", _WATCH
)
"""The key handles no request during that time."""

WATCH_BYTES = _counter("mesh_watch_sent_bytes_total", "Values and changes sent to nodes.", _WATCH)
"""It includes the key's own node, but not the traffic to browsers and clients."""

# Group: Web and databases

HTTP_DURATION = _register(
    _RequestHistogram(
        "histogram",
        "http_server_request_duration_seconds",
        "Time to handle an HTTP request.",
        (_METHOD, _ROUTE, _STATUS_CODE),
        _SECONDS,
    )
)
"""It lasts from the call of the handler until the status line is written, so it omits the body of a
streamed response. Requests to the admin port are not recorded. Responses that the server generates
are, such as 500 after a panic and 503 when the node has no file descriptors left. A request that is
malformed, too large or too slow to reach a handler has the method `_OTHER`, an empty route and a
duration of zero. Beyond the limit of series, new ones have `_other` as their method and route, but
keep their status.
"""

HTTP_ACTIVE = _gauge("http_server_active_requests", "HTTP requests in progress.")
TCP_CONNECTIONS = _gauge("mesh_tcp_connections", "Open connections of TCP servers and clients.")
WEBSOCKETS = _gauge("mesh_websocket_connections", "Open WebSocket connections.")
POOL_CONNECTIONS = _gauge(
    "db_client_connections", "Open connections of a pool.", _POOL, "db_client_connection_state"
)
"""`db_client_connection_state` is `idle` or `used`."""

POOL_PENDING = _gauge(
    "db_client_connection_pending_requests", "Processes waiting for a connection.", _POOL
)
POOL_TIMEOUTS = _counter(
    "db_client_connection_timeouts_total", "Waits for a connection that timed out.", _POOL
)

# Group: Entities
# The metrics of leases have no label for the name, because names often contain an id. The dashboard
# lists leases by name.

ENTITIES_ACTIVE = _gauge("mesh_entities_active", "Entities in memory.", _ENTITY)
ENTITY_CACHE = _gauge("mesh_entity_cache_bytes", "Stored size of the entities in memory.", _ENTITY)
"""The limit is `MESH_ENTITIES_MAX_MB`."""

ENTITY_QUEUED = _gauge(
    "mesh_entity_queued_requests", "Requests waiting for a turn or for its commit.", _ENTITY
)
"""It covers only the requests in memory. The backlog has the messages in the store."""

ENTITY_SHARDS = _gauge("mesh_entity_shards", "Shards that this node owns.", _ENTITY)
ENTITY_COMMIT = _duration("mesh_entity_commit_duration_seconds", "Time to commit a batch of turns.")
ENTITY_BATCH = _declare(
    "histogram",
    "mesh_entity_commit_batch_size",
    "Turns in a committed batch.",
    buckets=(1, 2, 5, 10, 25, 50, 100, 250, 500, 1000),
)
ENTITY_PAGES = _counter(
    "mesh_entity_written_pages_total", "Pages of large states that were committed.", _ENTITY
)
ENTITY_SHARD_MOVES = _counter(
    "mesh_entity_shard_moves_total",
    "Shards acquired, released or lost.",
    "direction",
)
"""`direction` is `acquired`, `released`, or `lost` if the node could not hand the shard over."""

ENTITY_FENCED = _counter(
    "mesh_entity_fenced_total", "Commits rejected because the node was evicted."
)
ENTITY_FAILED = _counter(
    "mesh_entity_failed_messages_total", "Failed attempts to handle a stored message.", _ENTITY
)
ENTITY_TURN_TIMEOUTS = _counter(
    "mesh_entity_turn_timeouts_total", "Turns that exceeded their timeout.", _ENTITY
)
"""The limit is `MESH_TURN_TIMEOUT_MS`."""

ENTITY_UNREACHABLE = _gauge(
    "mesh_entity_node_unreachable", "1 if the other members cannot reach this node."
)
ENTITY_VIEW_COMPLETE = _gauge(
    "mesh_entity_view_complete",
    "Whether all columns of a view of this node can be queried.",
    _VIEW,
)
ENTITY_VIEW_UNFILLED = _gauge(
    "mesh_entity_view_unfilled_states", "States that the fill of a view has yet to write.", _VIEW
)
"""Each node counts the whole view, so take the maximum. It is absent while the view waits for
another build, and for the first second of a fill.
"""

ENTITY_VIEW_OTHER_ROWS = _gauge(
    "mesh_entity_view_other_build_rows",
    "Entities whose row of a view another build has computed.",
    _VIEW,
)
"""Each node counts the whole view, and compares it with its own build. It is absent until the first
count, and falls to 0 once all nodes have the same view and the fill is done.
"""

LEASES_HELD = _optional_gauge("mesh_leases_held", "Leases that this node holds.")
LEASE_WAITERS = _optional_gauge("mesh_lease_waiters", "Processes waiting for a lease.")

# Group: Store and backlog
# Each node counts the stored messages of the shards that it owns. For the cluster, use the `sum` of
# the counts and the `max` of the age. A scrape refreshes these figures at most once a second, less
# often for a large backlog, and not while the store is unavailable. It reads no timer that is not
# due.

ENTITY_BACKLOG = _gauge(
    "mesh_entity_backlog_messages", "Stored casts and due timers that are not handled.", _ENTITY
)
ENTITY_BACKLOG_AGE = _gauge(
    "mesh_entity_backlog_age_seconds", "Longest wait of a message in the backlog.", _ENTITY
)
ENTITY_FAILING = _gauge(
    "mesh_entity_failing_messages", "Stored messages that wait for a retry.", _ENTITY
)
ENTITY_SET_ASIDE = _gauge(
    "mesh_entity_set_aside_messages", "Stored messages that wait for an operator.", _ENTITY
)
"""They were running during repeated crashes of a node, and need `meshc entities retry` or `meshc
entities discard`.
"""

ENTITY_HELD = _gauge(
    "mesh_entity_held_messages", "Stored casts that wait for a cast that has failed.", _ENTITY
)
"""They are not part of the backlog."""

STORE_ERRORS = _counter("mesh_store_errors_total", "Failed operations of the store.", "operation")
"""`operation` is `open`, `join`, `view`, `admit`, `evict`, `commit`, `resolve`, `load`, `fetch`,
`query` or `fill`. A store that hangs shows in the age of the last commit before it shows here.
"""

STORE_COMMIT_AGE = _optional_gauge(
    "mesh_store_last_commit_age_seconds", "Time since this node last committed to the store."
)
"""It is normally below 0.25, even on an idle node. Until the first commit, it counts from the start
of the runtime. It is absent without a store.
"""

STORE_CLOCK_OFFSET = _optional_gauge(
    "mesh_store_clock_offset_seconds", "Time by which this node's clock is ahead of the store's."
)
"""It is negative if the node's clock is behind, and absent without a store."""

STORE_SNAPSHOT_AGE = _optional_gauge(
    "mesh_store_oldest_snapshot_age_seconds", "Age of the oldest snapshot in PostgreSQL."
)
"""Take the maximum of the nodes. It is absent on SQLite. If the database hides the start of another
role's transaction, the age counts from the first scrape that saw it.
"""

# Group: Workflows
# Each node counts the unfinished runs and the queues of its own shards at a scrape, so their `sum`
# has each run once, except briefly while shards move. It reads its sleeping runs only at the first
# scrape.

WORKFLOW_RUNS = _counter(
    "mesh_workflow_runs_total",
    "Runs that have started, completed or failed, or were cancelled or blocked.",
    _WORKFLOW,
    "event",
)
"""`event` is `started`, `completed`, `failed`, `cancelled` or `blocked`. A run that returns `Err`
counts as both completed and failed. The log has at most 10 blocked runs, 10 timeouts of steps and
10 failed runs a minute for each workflow, but the metrics count all.
"""

WORKFLOW_UNFINISHED = _gauge(
    "mesh_workflow_unfinished_runs",
    "Runs that are queued, running, waiting or blocked.",
    _WORKFLOW,
    "state",
)
"""`state` is the status from `Workflow.status`. A `queued` run waits for a slot, for the
`concurrency:` or `rate:` of a step, or for a build that can replay it. A `waiting` run sleeps,
awaits a signal or a run, or waits for a retry.
"""

WORKFLOW_QUEUE_AGE = _gauge(
    "mesh_workflow_queue_age_seconds", "Longest wait of a queued run.", _WORKFLOW
)
"""A run that needs a slot after a crash, or with the permit of a step, goes first, and its age
counts from its start.
"""

WORKFLOW_QUEUE_DEPTH = _gauge(
    "mesh_workflow_queue_depth", "Runs that wait for a slot, a role or a step.", _QUEUE_KIND, _QUEUE
)
WORKFLOW_QUEUE_WAIT = _gauge(
    "mesh_workflow_queue_wait_seconds", "Longest wait in one such queue.", _QUEUE_KIND, _QUEUE
)
WORKFLOW_PAUSED = _gauge("mesh_workflow_paused", "1 for each paused workflow or step.", _QUEUE)
WORKFLOW_SLOTS = _gauge("mesh_workflow_used_slots", "Runs that this node executes.", _WORKFLOW)
WORKFLOW_SLOT_LIMIT = _optional_gauge(
    "mesh_workflow_slots", "Runs that this node can execute at once."
)
WORKFLOW_STEPS = _counter(
    "mesh_workflow_steps_total", "Attempts of steps that are over.", _WORKFLOW, _STEP, "outcome"
)
"""`outcome` is `returned`, also with an `Err`, `retry` after `Workflow.retry`, `crashed` after a
panic, or `timeout`. It is `cancelled` for an interruptible step, and `stopped` if the node has shut
down or was evicted or cut off. It is `lost` if another node has given up the attempt, which its own
node also counts if it has survived.
"""

WORKFLOW_STEP_DURATION = _declare(
    "histogram",
    "mesh_workflow_step_duration_seconds",
    "Duration of an attempt of a step.",
    _WORKFLOW,
    _STEP,
    buckets=(*_SECONDS[2:], 30.0, 60.0, 150.0, 300.0, 600.0),
)
WORKFLOW_MISMATCHES = _counter(
    "mesh_workflow_mismatches_total", "Times that this node could not replay a run.", _WORKFLOW
)
"""During a rolling upgrade, a mismatch is harmless if another node then replays the run. Otherwise
the run blocks.
"""

WORKFLOW_UNREAD_SIGNALS = _counter(
    "mesh_workflow_unread_signals_total",
    "Signals that were unread when their run finished, or that arrived later.",
    _WORKFLOW,
)

# Group: Python workers

PYTHON_WORKERS = _gauge("mesh_python_workers", "Python workers.", _WORKER_KIND)
PYTHON_WORKER_MEMORY = _gauge(
    "mesh_python_worker_memory_bytes", "Resident memory of Python workers.", _WORKER_KIND
)
PYTHON_WORKER_EXITS = _counter(
    "mesh_python_worker_exits_total", "Python workers that have exited.", "reason"
)
"""`reason` is `crash`, `memory`, `overdue`, `unresponsive`, `start_timeout` or `idle`."""

PYTHON_CALLS_RUNNING = _gauge("mesh_python_calls_running", "Calls in Python workers.", _WORKER_KIND)
PYTHON_CALLS_WAITING = _gauge(
    "mesh_python_calls_waiting", "Calls that wait for a worker.", _WORKER_KIND
)

# Group: Output and traces

OUTPUT_DROPPED = _counter(
    "mesh_output_dropped_bytes_total", "Bytes of standard output and error that were dropped."
)
SPANS_DROPPED = _counter("mesh_spans_dropped_total", "Trace spans dropped before their export.")
