"""The declarations of the runtime's own metrics. docs/reference/metrics.md lists them.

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
"""The seconds for which a scrape waits for the refreshers and the readiness checks, at most."""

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


PROCESSES = _gauge("mesh_processes", "Live processes.", "definition")
MAILBOX_MESSAGES = _gauge("mesh_mailbox_messages", "Unread messages.", "definition")
MAILBOX_LONGEST = _gauge("mesh_mailbox_longest", "Length of the longest mailbox.", "definition")
SPAWNED = _counter("mesh_spawned_total", "Processes spawned.")
CRASHES = _counter("mesh_crashes_total", "Panics that were not caught.", "definition")
RESTARTS = _counter("mesh_restarts_total", "Children restarted by a supervisor.", "definition")
CALL_TIMEOUTS = _counter("mesh_call_timeouts_total", "Calls that timed out.", "definition")
DEAD_LETTERS = _counter("mesh_dead_letters_total", "Undeliverable messages.", "cause")

RUNNABLE = _gauge("mesh_runnable_processes", "Length of the run queue.")
TIMERS = _gauge("mesh_timers", "Active timers.")
SCHEDULER_CPU = _counter("mesh_scheduler_cpu_seconds_total", "CPU time of the scheduler's thread.")
UTILIZATION = _gauge(
    "mesh_scheduler_utilization_ratio",
    "Share of a core that the scheduler used in the last second.",
)
LAG = _duration("mesh_scheduler_lag_seconds", "Delay before a woken process runs.")
GC_PAUSE = _declare(
    "histogram",
    "mesh_gc_pause_seconds",
    "Time for which a garbage collection stopped all processes.",
    "kind",
    buckets=PAUSE_BUCKETS,
)

READY = _gauge("mesh_ready", "1 if the node is ready, and otherwise 0.")
READINESS_STATUS = _gauge("mesh_readiness_status", "1 for the node's current status.", "status")
READINESS_CHECK = _gauge("mesh_readiness_check", "1 if a readiness check passes.", "check")

PEERS = _gauge("mesh_cluster_peers", "Connected nodes.")
GLOBAL_NAMES = _gauge("mesh_global_names", "Global names that this node knows.")
GLOBAL_CONFLICTS = _counter("mesh_global_conflicts_total", "Conflicts between global names.")
PEER_SENT = _counter("mesh_peer_sent_bytes_total", "Bytes sent to a node.", "peer")
PEER_RECEIVED = _counter("mesh_peer_received_bytes_total", "Bytes received from a node.", "peer")
PEER_QUEUED = _gauge("mesh_peer_queued_bytes", "Bytes waiting to be sent to a node.", "peer")
PEER_LOSSES = _counter("mesh_peer_losses_total", "Times that a node was lost.", "peer")
CLIENTS = _gauge("mesh_clients", "Connected clients.")
CLIENT_REQUESTS = _counter("mesh_client_requests_total", "Requests received from clients.")
CLIENTS_DROPPED = _counter(
    "mesh_clients_dropped_total", "Clients disconnected because they were slow, silent or faulty."
)

SHARDED_KEYS = _gauge("mesh_sharded_keys", "Keys that run on this node.", "definition")
SHARDED_BLOCKED = _gauge(
    "mesh_sharded_blocked_keys", "Keys whose state this build cannot read.", "definition"
)
SHARDED_MOVE_TIME = _optional_gauge(
    "mesh_sharded_move_estimate_seconds", "Estimated time to move all keys of this node."
)
SHARDED_WAITING = _gauge(
    "mesh_sharded_waiting_requests", "Requests that wait for a move or a restart.", "definition"
)
SHARDED_IN_TRANSIT = _gauge(
    "mesh_sharded_keys_in_transit", "Keys that a peer has yet to send.", "definition", "peer"
)
SHARDED_MOVES = _counter(
    "mesh_sharded_moves_total",
    "States of keys received, sent or restored.",
    "definition",
    "direction",
)
SHARDED_LOSSES = _counter(
    "mesh_sharded_lost_states_total", "Keys whose state was discarded.", "definition", "reason"
)
SHARDED_STATE = _gauge("mesh_sharded_node_state", "1 for this node's state.", "definition", "state")
SHARDED_LEVEL = _optional_gauge("mesh_sharded_level_ratio", "Part of its share that a host takes.")
SHARDED_ROUNDS = _counter("mesh_sharded_rounds_total", "Rounds of the agreement on the hosts.")
SHARDED_SETTLED = _optional_gauge("mesh_sharded_settled", "1 if no round is running or due.")
SHARDED_AWAITED = _gauge("mesh_sharded_awaited", "1 for a node that delays the round.", "peer")

WATCHERS = _gauge("mesh_watch_subscribers", "Subscriptions on this node.", "watch")
WATCH_FEEDS = _gauge("mesh_watch_feeds", "Distinct values that this node follows.", "watch")
WATCH_PROJECTIONS = _gauge(
    "mesh_watch_projections", "Distinct values that this node's keys maintain.", "watch"
)
WATCH_EVALUATIONS = _counter("mesh_watch_evaluations_total", "Runs of the body.", "watch")
WATCH_SECONDS = _counter(
    "mesh_watch_evaluation_seconds_total", "Time to compute and compare values.", "watch"
)
WATCH_BYTES = _counter("mesh_watch_sent_bytes_total", "Values and changes sent to nodes.", "watch")

HTTP_DURATION = _register(
    _RequestHistogram(
        "histogram",
        "http_server_request_duration_seconds",
        "Time to handle an HTTP request.",
        ("http_request_method", "http_route", "http_response_status_code"),
        _SECONDS,
    )
)
HTTP_ACTIVE = _gauge("http_server_active_requests", "HTTP requests in progress.")
TCP_CONNECTIONS = _gauge("mesh_tcp_connections", "Open connections of TCP servers and clients.")
WEBSOCKETS = _gauge("mesh_websocket_connections", "Open WebSocket connections.")

_POOL: Final = "db_client_connection_pool_name"
POOL_CONNECTIONS = _gauge(
    "db_client_connections", "Open connections of a pool.", _POOL, "db_client_connection_state"
)
POOL_PENDING = _gauge(
    "db_client_connection_pending_requests", "Processes waiting for a connection.", _POOL
)
POOL_TIMEOUTS = _counter(
    "db_client_connection_timeouts_total", "Waits for a connection that timed out.", _POOL
)

ENTITIES_ACTIVE = _gauge("mesh_entities_active", "Entities in memory.", "entity")
ENTITY_QUEUED = _gauge(
    "mesh_entity_queued_requests", "Requests waiting for a turn or for its commit.", "entity"
)
ENTITY_SHARDS = _gauge("mesh_entity_shards", "Shards that this node owns.", "entity")
ENTITY_COMMIT = _duration("mesh_entity_commit_duration_seconds", "Time to commit a batch of turns.")
ENTITY_BATCH = _declare(
    "histogram",
    "mesh_entity_commit_batch_size",
    "Turns in a committed batch.",
    buckets=(1, 2, 5, 10, 25, 50, 100, 250, 500, 1000),
)
ENTITY_PAGES = _counter(
    "mesh_entity_written_pages_total", "Pages of large states that were committed.", "entity"
)
ENTITY_SHARD_MOVES = _counter(
    "mesh_entity_shard_moves_total",
    "Shards acquired, released or lost.",
    "direction",
)
ENTITY_FENCED = _counter(
    "mesh_entity_fenced_total", "Commits rejected because the node was evicted."
)
ENTITY_FAILED = _counter(
    "mesh_entity_failed_messages_total", "Failed attempts to handle a stored message.", "entity"
)
ENTITY_TURN_TIMEOUTS = _counter(
    "mesh_entity_turn_timeouts_total", "Turns that exceeded their time limit.", "entity"
)
WORKFLOW_RUNS = _counter(
    "mesh_workflow_runs_total",
    "Runs that have started, completed or failed, or were cancelled or blocked.",
    "workflow",
    "event",
)
WORKFLOW_UNFINISHED = _gauge(
    "mesh_workflow_unfinished_runs",
    "Runs that are queued, running, waiting or blocked.",
    "workflow",
    "state",
)
WORKFLOW_QUEUE_AGE = _gauge(
    "mesh_workflow_queue_age_seconds", "Longest wait of a queued run.", "workflow"
)
WORKFLOW_QUEUE_DEPTH = _gauge(
    "mesh_workflow_queue_depth", "Runs that wait for a slot, a role or a step.", "kind", "queue"
)
WORKFLOW_QUEUE_WAIT = _gauge(
    "mesh_workflow_queue_wait_seconds", "Longest wait in one such queue.", "kind", "queue"
)
WORKFLOW_PAUSED = _gauge("mesh_workflow_paused", "1 for each paused workflow or step.", "queue")
WORKFLOW_SLOTS = _gauge("mesh_workflow_used_slots", "Runs that this node executes.", "workflow")
WORKFLOW_SLOT_LIMIT = _optional_gauge(
    "mesh_workflow_slots", "Runs that this node can execute at once."
)
WORKFLOW_STEPS = _counter(
    "mesh_workflow_steps_total", "Attempts of steps that are over.", "workflow", "step", "outcome"
)
WORKFLOW_STEP_DURATION = _declare(
    "histogram",
    "mesh_workflow_step_duration_seconds",
    "Duration of an attempt of a step.",
    "workflow",
    "step",
    buckets=(*_SECONDS[2:], 30.0, 60.0, 150.0, 300.0, 600.0),
)
WORKFLOW_MISMATCHES = _counter(
    "mesh_workflow_mismatches_total", "Times that this node could not replay a run.", "workflow"
)
WORKFLOW_UNREAD_SIGNALS = _counter(
    "mesh_workflow_unread_signals_total",
    "Signals that were unread when their run finished, or that arrived later.",
    "workflow",
)
PYTHON_WORKERS = _gauge("mesh_python_workers", "Python workers.", "kind")
PYTHON_WORKER_MEMORY = _gauge(
    "mesh_python_worker_memory_bytes", "Resident memory of Python workers.", "kind"
)
PYTHON_WORKER_EXITS = _counter(
    "mesh_python_worker_exits_total", "Python workers that have exited.", "reason"
)
PYTHON_CALLS_RUNNING = _gauge("mesh_python_calls_running", "Calls in Python workers.", "kind")
PYTHON_CALLS_WAITING = _gauge("mesh_python_calls_waiting", "Calls that wait for a worker.", "kind")
ENTITY_BACKLOG = _gauge(
    "mesh_entity_backlog_messages", "Stored casts and due timers that are not handled.", "entity"
)
ENTITY_BACKLOG_AGE = _gauge(
    "mesh_entity_backlog_age_seconds", "Longest wait of a message in the backlog.", "entity"
)
ENTITY_FAILING = _gauge(
    "mesh_entity_failing_messages", "Stored messages that wait for a retry.", "entity"
)
ENTITY_SET_ASIDE = _gauge(
    "mesh_entity_set_aside_messages", "Stored messages that wait for an operator.", "entity"
)
ENTITY_HELD = _gauge(
    "mesh_entity_held_messages", "Stored casts that wait for a cast that has failed.", "entity"
)
ENTITY_VIEW_COMPLETE = _gauge(
    "mesh_entity_view_complete",
    "Whether all columns of a view of this node can be queried.",
    "view",
)
ENTITY_VIEW_UNFILLED = _gauge(
    "mesh_entity_view_unfilled_states", "States that the fill of a view has yet to write.", "view"
)
ENTITY_VIEW_OTHER_ROWS = _gauge(
    "mesh_entity_view_other_build_rows",
    "Entities whose row of a view another build has computed.",
    "view",
)
ENTITY_CACHE = _gauge("mesh_entity_cache_bytes", "Stored size of the entities in memory.", "entity")
ENTITY_UNREACHABLE = _gauge(
    "mesh_entity_node_unreachable", "1 if the other members cannot reach this node."
)
LEASES_HELD = _optional_gauge("mesh_leases_held", "Leases that this node holds.")
LEASE_WAITERS = _optional_gauge("mesh_lease_waiters", "Processes waiting for a lease.")
STORE_ERRORS = _counter("mesh_store_errors_total", "Failed operations of the store.", "operation")
STORE_COMMIT_AGE = _optional_gauge(
    "mesh_store_last_commit_age_seconds", "Time since this node last committed to the store."
)
STORE_CLOCK_OFFSET = _optional_gauge(
    "mesh_store_clock_offset_seconds", "Time by which this node's clock is ahead of the store's."
)
STORE_SNAPSHOT_AGE = _optional_gauge(
    "mesh_store_oldest_snapshot_age_seconds", "Age of the oldest snapshot in PostgreSQL."
)

OUTPUT_DROPPED = _counter(
    "mesh_output_dropped_bytes_total", "Bytes of standard output and error that were dropped."
)
SPANS_DROPPED = _counter("mesh_spans_dropped_total", "Trace spans dropped before their export.")
