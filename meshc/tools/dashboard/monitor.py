"""The cluster monitor: node discovery, polling and history.

Each node has its own thread, so a hung node delays neither the other nodes nor the page.
"""

from __future__ import annotations

import json
import threading
import time
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from meshc.tools.dashboard.leases import LeaseTable
from meshc.tools.dashboard.observe_client import entity_figures, query_snapshot
from meshc.tools.dashboard.routes import (
    RouteHistory,
    count_routes,
    count_server_errors,
    merge_routes,
)
from meshrt.cluster.admin.admin_client import AdminRequestError, Route, query_status, route_of
from meshrt.process.observe.runtime_metrics import REFRESH_TIMEOUT

INTERVAL = 1.0
"""The seconds between two polls of a node."""

HISTORY = 600.0
"""The seconds for which samples, and nodes that have left, are kept."""

PATIENCE = 2.0
"""The seconds after which an unanswered query marks its node as down.

A snapshot gets `REFRESH_TIMEOUT` more, because the node may wait for its store.
"""

IDLE_TIMEOUT = 5.0
"""The seconds after the page's last request at which polling pauses."""

# These limits bound the threads and the memory that a faulty node can make the tool use.
MAX_NODES = 256
MAX_SAMPLE_BYTES = 128 << 10

# The metrics whose series are combined into their maximum instead of their sum.
_MAXIMA = ("_longest", "mesh_entity_backlog_age_seconds")


@dataclass
class Node:
    """The record of one node. `due_at` and `listed_at` are monotonic times.

    Attributes:
        address: The target of the queries to the node (see `admin_client`).
        listed_at: The last time at which the node answered, or a peer listed it.
        due_at: The time from which the pending query counts against `PATIENCE`, or None.
        thread: The polling thread, which exits when no page is open.
        latest: The data of the latest replies.
    """

    address: str
    listed_at: float
    due_at: float | None = None
    error: str = ""
    thread: threading.Thread | None = None
    latest: dict[str, Any] = field(default_factory=dict)
    samples: deque[dict[str, Any]] = field(default_factory=deque)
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
        self._target = self.run_query(query_status, target)["name"]
        self._route = route_of(target)
        with self._lock:
            self._discover(self._target)

    def run_query(self, query: Callable[..., dict[str, Any]], *arguments: object) -> dict[str, Any]:
        """Return the result of `query(*arguments, cookie, timeout)`."""
        with self._lock:
            cookie = self._cookie()
        return query(*arguments, cookie, self._timeout)

    def address_of(self, name: str) -> str | None:
        """Return the address of a discovered node, or None for any other name."""
        node = self._nodes.get(name)
        return None if node is None else node.address

    def view(self, since: float) -> dict[str, Any]:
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
            leases = self._leases.merge(nodes, time.monotonic())
        return {"time": now, "target": self._target, "nodes": nodes, "leases": leases}

    def recent_routes(self, only: str | None) -> list[dict[str, Any]]:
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
            peers = [_peer(session) for session in status["sessions"]]
            node.latest |= {"uptime": status["uptime_ms"] / 1000, "peers": peers}
            for peer in peers:
                self._discover(peer["name"])
        snapshot = self.run_query(query_snapshot, node.address)
        routes, creation = count_routes(snapshot["metrics"]), status["creation"]
        sample = summarize(snapshot["metrics"])
        sample |= {"creation": creation, "server_errors": count_server_errors(routes)}
        if len(json.dumps(sample)) > MAX_SAMPLE_BYTES:
            raise AdminRequestError(f"{node.address} has too many metrics for the dashboard")
        with self._lock:
            now = time.time()
            node.error, node.due_at = "", None
            node.latest |= {
                **snapshot,
                "entities": entity_figures(snapshot["metrics"]),
                "readiness": _readiness(snapshot["metrics"]),
                "last_seen": now,
            }
            node.routes.record(time.monotonic(), creation, routes)
            node.samples.append({"time": now, **sample})
            while node.samples[0]["time"] < now - HISTORY:
                node.samples.popleft()


def summarize(metrics: list[dict[str, Any]]) -> dict[str, Any]:
    """Combine the series of each metric into one of the `values` or one of the `histograms`."""
    values, histograms = {}, {}
    for metric in metrics:
        name, series = metric["name"], metric["series"]
        numbers = [sample["value"] for sample in series if sample["value"] is not None]
        if metric["kind"] != "histogram":
            values[name] = max(numbers, default=0) if name.endswith(_MAXIMA) else sum(numbers)
            continue
        histograms[name] = {
            "count": sum(numbers),
            "sum": sum(sample["sum"] or 0 for sample in series),
            "buckets": [
                (bound, sum(sample["counts"][at] for sample in series))
                for at, bound in enumerate(metric["buckets"])
            ],
        }
    return {"values": values, "histograms": histograms}


def _readiness(metrics: list[dict[str, Any]]) -> dict[str, Any]:
    """Return the `status` and the `failing` checks of `/readyz`."""

    def labels(name: str, label: str, value: int) -> list[str]:
        series = (
            sample for metric in metrics if metric["name"] == name for sample in metric["series"]
        )
        return [sample["labels"].get(label, "") for sample in series if sample["value"] == value]

    status = next(iter(labels("mesh_readiness_status", "status", 1)), None)
    return {"status": status, "failing": labels("mesh_readiness_check", "check", 0)}


def _peer(session: dict[str, Any]) -> dict[str, Any]:
    fields = ("name", "state", "sent_bytes", "received_bytes", "queued_bytes")
    microseconds = session["round_trip_us"]
    round_trip = None if microseconds is None else microseconds / 1e6
    return {"round_trip": round_trip, **{name: session[name] for name in fields}}


def _describe_node(name: str, node: Node, since: float) -> dict[str, Any]:
    error, due_at = node.error, node.due_at
    if not error and due_at is not None and time.monotonic() > due_at + PATIENCE:
        error = f"no response from {name} within {PATIENCE:g} s"
    state = "down" if error else "up" if "last_seen" in node.latest else "connecting"
    return {
        "name": name,
        "state": state,
        "error": error,
        "last_seen": None,
        "uptime": 0,
        "peers": [],
        "metrics": [],
        "entities": [],
        "readiness": _readiness([]),
        "not_ready": None,
        "crashes": [],
        "leases": {"total": 0, "entries": []},
        "clients": {"total": 0, "entries": []},
        **node.latest,
        "samples": [sample for sample in node.samples if sample["time"] > since],
    }
