"""The cluster monitor: node discovery, polling and history.

Each node has its own thread, so a hung node delays neither the other nodes nor the page.
"""

import json
import threading
import time
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Literal

from meshc.tools.dashboard.leases import LeaseTable, MergedLeases
from meshc.tools.dashboard.metrics import (
    EntityFigures,
    HistogramTotal,
    Metric,
    Readiness,
    entity_figures,
    readiness,
    summarize,
)
from meshc.tools.dashboard.observe_client import query_snapshot
from meshc.tools.dashboard.replies import Clients, Crash, Leases, Snapshot
from meshc.tools.dashboard.routes import (
    RouteHistory,
    RouteTotal,
    count_routes,
    count_server_errors,
    merge_routes,
)
from meshrt.cluster.admin.admin_client import AdminRequestError, Route, query_status, route_of
from meshrt.cluster.wire.messages import SessionStatus, StatusReply
from meshrt.process.observe.runtime_metrics import REFRESH_TIMEOUT

INTERVAL = 1.0
"""The seconds between two polls of a node."""

HISTORY = 600.0
"""The time for which the dashboard keeps its samples.

Limit (operating, seconds): It discards older samples, and removes a node that has not answered and
that no peer has listed for that long.
"""

PATIENCE = 2.0
"""The wait of the dashboard for a node's answer. For its metrics, the node has 3 seconds more.

Limit (operating, seconds): The dashboard shows the node as down.

The addition is `REFRESH_TIMEOUT`, because the node may wait for its store.
"""

IDLE_TIMEOUT = 5.0
"""The seconds after the page's last request at which polling pauses."""

# These limits bound the threads and the memory that a faulty node can make the tool use.
MAX_NODES = 256
"""The nodes that the dashboard polls.

Limit (operating, nodes): It reports an error, and does not show the others.
"""

MAX_SAMPLE_BYTES = 128 << 10
"""The dashboard's summary of one node's metrics, as JSON.

Limit (operating, bytes): The dashboard reports that the node has too many metrics.
"""

_NO_SNAPSHOT: Snapshot[Metric] = Snapshot(
    metrics=(), crashes=(), leases=Leases(total=0, entries=()), clients=Clients(total=0, entries=())
)


@dataclass(frozen=True, kw_only=True)
class Sample:
    """The totals of a node's metrics at the Unix `time` in seconds.

    `creation` changes when the node restarts, and `server_errors` counts all 5xx responses.
    """

    time: float
    values: dict[str, float]
    histograms: dict[str, HistogramTotal]
    creation: int
    server_errors: float


@dataclass(frozen=True, kw_only=True)
class Peer:
    """A node's session with a peer. `round_trip` is in seconds, or None without a response."""

    round_trip: float | None
    name: str
    state: str
    sent_bytes: int
    received_bytes: int
    queued_bytes: int


@dataclass(frozen=True, kw_only=True)
class NodeView:
    """A node as the page shows it. `last_seen` is a Unix time, and it and `uptime` are seconds."""

    name: str
    state: Literal["connecting", "up", "down"]
    error: str
    last_seen: float | None
    uptime: float
    peers: list[Peer]
    metrics: tuple[Metric, ...]
    entities: list[EntityFigures]
    readiness: Readiness
    not_ready: str | None
    crashes: tuple[Crash, ...]
    leases: Leases
    clients: Clients
    samples: list[Sample]


@dataclass(frozen=True, kw_only=True)
class ClusterView:
    """The cluster at the Unix `time` in seconds. `target` is the node that was queried first."""

    time: float
    target: str
    nodes: list[NodeView]
    leases: MergedLeases


@dataclass
class Node:
    """The record of one node. `due_at` and `listed_at` are monotonic times.

    Attributes:
        address: The target of the queries to the node (see `admin_client`).
        listed_at: The last time at which the node answered, or a peer listed it.
        due_at: The time from which the pending query counts against `PATIENCE`, or None.
        thread: The polling thread, which exits when no page is open.
        status: The latest status, or None before the first.
        last_seen: The Unix time of the latest `snapshot` in seconds, or None before the first.
    """

    address: str
    listed_at: float
    due_at: float | None = None
    error: str = ""
    thread: threading.Thread | None = None
    status: StatusReply | None = None
    snapshot: Snapshot[Metric] = _NO_SNAPSHOT
    last_seen: float | None = None
    samples: deque[Sample] = field(default_factory=deque)
    routes: RouteHistory = field(default_factory=RouteHistory)


class Monitor:
    """The state of a cluster, as the nodes report it. Any thread may call its methods.

    Args:
        cookie: Returns the current cookie.
        timeout: The timeout of a query in seconds.
    """

    def __init__(self, cookie: Callable[[], str], timeout: float) -> None:
        self._cookie = cookie
        self._timeout = timeout
        self._nodes: dict[str, Node] = {}
        self._leases = LeaseTable()
        self._target = ""
        self._route = Route("", "")
        self._viewed_at = -IDLE_TIMEOUT
        self._lock = threading.Lock()

    def start(self, target: str) -> None:
        """Start with the node `target`. Raises `AdminRequestError` if it does not answer."""
        self._target = self.run_query(query_status, target).name
        self._route = route_of(target)
        with self._lock:
            self._discover(self._target)

    def run_query[*A, R](self, query: Callable[[*A, str, float], R], *arguments: *A) -> R:
        """Return the result of `query(*arguments, cookie, timeout)`."""
        with self._lock:
            cookie = self._cookie()
        return query(*arguments, cookie, self._timeout)

    def address_of(self, name: str) -> str | None:
        """Return the address of a discovered node, or None for any other name."""
        node = self._nodes.get(name)
        return None if node is None else node.address

    def live_addresses(self) -> dict[str, str]:
        """Return the addresses of the nodes that are not down, by name."""
        with self._lock:
            return {
                name: node.address
                for name, node in self._nodes.items()
                if not _error_of(name, node)
            }

    def view(self, since: float) -> ClusterView:
        """Return the leases, and all nodes with their samples after the Unix time `since`.

        A call keeps the polling alive.
        """
        with self._lock:
            self._viewed_at = time.monotonic()
            for name in self._nodes:
                self._resume(name)
            now = time.time()
            since = max(since, now - HISTORY)
            nodes = [_describe_node(name, node, since) for name, node in self._nodes.items()]
            reports = {node.name: node.leases for node in nodes if node.state == "up"}
            leases = self._leases.merge(reports, time.monotonic())
        return ClusterView(time=now, target=self._target, nodes=nodes, leases=leases)

    def recent_routes(self, only: str | None) -> list[RouteTotal]:
        """Return the recent requests by route, of all nodes or of the node named `only`."""
        with self._lock:
            now = time.monotonic()
            nodes = [node for name, node in self._nodes.items() if only in (None, name)]
            increases = [increase for node in nodes for increase in node.routes.recent(now)]
        return merge_routes(increases)

    def _discover(self, name: str) -> None:
        if name in self._nodes:
            self._nodes[name].listed_at = time.monotonic()
        elif len(self._nodes) < MAX_NODES:
            self._nodes[name] = Node(self._route.target_for(name), time.monotonic())
            self._resume(name)
        else:
            raise AdminRequestError(f"the dashboard cannot show more than {MAX_NODES} nodes")

    def _resume(self, name: str) -> None:
        node = self._nodes[name]
        if node.thread is None or not node.thread.is_alive():
            node.thread = threading.Thread(target=self._follow, args=(name, node), daemon=True)
            node.thread.start()

    def _follow(self, name: str, node: Node) -> None:
        while (started_at := time.monotonic()) < self._viewed_at + IDLE_TIMEOUT:
            try:
                self._poll(node)
            except (AdminRequestError, OSError) as error:
                with self._lock:
                    node.error, node.due_at = str(error), None
                    if name != self._target and started_at > node.listed_at + HISTORY:
                        del self._nodes[name]
                        return
            time.sleep(max(0.0, started_at + INTERVAL - time.monotonic()))

    def _poll(self, node: Node) -> None:
        node.due_at = time.monotonic()
        status = self.run_query(query_status, node.address)
        with self._lock:
            node.listed_at = time.monotonic()
            node.due_at = node.listed_at + REFRESH_TIMEOUT
            node.status = status
            for session in status.sessions:
                self._discover(session.name)
        snapshot = self.run_query(query_snapshot, node.address)
        routes, totals = count_routes(snapshot.metrics), summarize(snapshot.metrics)
        if len(json.dumps(totals, default=vars)) > MAX_SAMPLE_BYTES:
            raise AdminRequestError(f"{node.address} has too many metrics for the dashboard")
        with self._lock:
            now = time.time()
            node.error, node.due_at = "", None
            node.snapshot, node.last_seen = snapshot, now
            node.routes.record(time.monotonic(), status.creation, routes)
            sample = Sample(
                time=now,
                values=totals.values,
                histograms=totals.histograms,
                creation=status.creation,
                server_errors=count_server_errors(routes),
            )
            node.samples.append(sample)
            while node.samples[0].time < now - HISTORY:
                node.samples.popleft()


def _peer(session: SessionStatus) -> Peer:
    return Peer(
        round_trip=None if session.round_trip_us is None else session.round_trip_us / 1e6,
        name=session.name,
        state=session.state,
        sent_bytes=session.sent_bytes,
        received_bytes=session.received_bytes,
        queued_bytes=session.queued_bytes,
    )


def _error_of(name: str, node: Node) -> str:
    error, due_at = node.error, node.due_at
    if not error and due_at is not None and time.monotonic() > due_at + PATIENCE:
        return f"no response from {name} within {PATIENCE:g} s"
    return error


def _describe_node(name: str, node: Node, since: float) -> NodeView:
    error, status, snapshot = _error_of(name, node), node.status, node.snapshot
    return NodeView(
        name=name,
        state="down" if error else "connecting" if node.last_seen is None else "up",
        error=error,
        last_seen=node.last_seen,
        uptime=status.uptime_ms / 1000 if status else 0,
        peers=[_peer(session) for session in status.sessions] if status else [],
        metrics=snapshot.metrics,
        entities=entity_figures(snapshot.metrics),
        readiness=readiness(snapshot.metrics),
        not_ready=snapshot.not_ready,
        crashes=snapshot.crashes,
        leases=snapshot.leases,
        clients=snapshot.clients,
        samples=[sample for sample in node.samples if sample.time > since],
    )
