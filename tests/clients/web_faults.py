"""Faults of web workers and of nodes under load, and the check of their effects."""

import os
import signal
import time
from collections.abc import Callable
from typing import NamedTuple

from tests.clients.journal_cluster import JournalCluster
from tests.clients.web_load import WORKERS, WebLoad, WebServer
from tests.cluster.store_cluster import Node, wait_until

Fault = Callable[[WebLoad], set[int] | None]
"""A function that injects a fault and repairs it. It returns the workers that it has disturbed."""


def no_fault(load: WebLoad) -> None:
    """Only wait, for a comparison."""
    time.sleep(load.cluster.lease)


def reload_workers(load: WebLoad) -> None:
    """Replace all workers with SIGHUP."""
    former = frozenset(pid for server in load.servers for pid in server.wait_for_workers())
    for server in load.servers:
        server.process.send_signal(signal.SIGHUP)
    for server in load.servers:
        server.wait_for_workers(but=former)
    wait_until(lambda: not any(map(_exists, former)), "the former workers have exited")


def _exists(pid: int) -> bool:
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    return True


def _suspend_during_call(server: WebServer) -> int:
    """Suspend a worker that awaits a reply, and return its pid."""
    start = time.monotonic()

    def callers() -> list[int]:
        return [call.pid for call in server.calls_since(start) if call.is_open]

    def suspend() -> int | None:
        for pid in callers()[-1:]:
            os.kill(pid, signal.SIGSTOP)
            if pid in callers():
                return pid
            os.kill(pid, signal.SIGCONT)
        return None

    return wait_until(suspend, f"a worker of {server.name} awaits a reply", pause=0.003)


def suspend_workers(load: WebLoad) -> set[int]:
    """Suspend a worker of each server for longer than a lease. All journals must answer others."""
    workers = set(map(_suspend_during_call, load.servers))
    try:
        load.wait_for_journals()
        time.sleep(1.25 * load.cluster.lease)
        load.wait_for_journals()
    finally:
        for pid in workers:
            os.kill(pid, signal.SIGCONT)
    return workers


def kill_workers(load: WebLoad) -> set[int]:
    """Kill a worker of each server during a call."""
    workers = set(map(_suspend_during_call, load.servers))
    load.cluster.killed |= workers
    for pid in workers:
        os.kill(pid, signal.SIGKILL)
    for server in load.servers:
        server.wait_for_workers(WORKERS, but=frozenset(workers))
    return workers


def lose_replies(load: WebLoad) -> None:
    """Break ten connections, each in place of a reply."""
    balancer = load.cluster.balancer

    def drop_answer() -> bool:
        # The selected request may be the last one on a connection that is already broken.
        balancer.drop_answer(b"")
        return balancer.dropped_answer.wait(1)

    for _ in range(10):
        wait_until(drop_answer, "a reply is dropped")


def _busiest_node(cluster: JournalCluster) -> Node:
    """Return the node with the most clients, at a moment when a call is open."""
    start = time.monotonic()
    wait_until(
        lambda: any(call.is_open for call in cluster.calls_since(start)),
        "a call is open",
        pause=0.003,
    )
    connections = cluster.balancer.connections()
    node = max(cluster.nodes, key=lambda node: connections[cluster.ports[node]])
    assert connections[cluster.ports[node]] >= 2
    return node


def kill_node(load: WebLoad) -> None:
    """Kill the node with the most clients."""
    _busiest_node(load.cluster).kill()
    load.wait_for_journals()


def suspend_node(load: WebLoad) -> None:
    """Suspend the node with the most clients until they have moved. The proxy still picks it."""
    node = _busiest_node(load.cluster)
    node.process.send_signal(signal.SIGSTOP)
    try:
        wait_for_recovery(load)
    finally:
        node.process.send_signal(signal.SIGCONT)
    load.cluster.grow(3)


def terminate_node(load: WebLoad) -> None:
    """Stop the node with the most clients with SIGTERM."""
    _busiest_node(load.cluster).drain()


def kill_cluster(load: WebLoad) -> None:
    """Kill all nodes, and start new ones."""
    _busiest_node(load.cluster)
    load.cluster.kill_all()
    load.cluster.grow(3)


def restart_cluster(load: WebLoad) -> None:
    """Stop all nodes at once with SIGTERM, and start new ones."""
    nodes = load.cluster.nodes
    for node in nodes:
        node.process.terminate()
    for node in nodes:
        node.end()
    load.cluster.grow(3)


def wait_for_recovery(load: WebLoad) -> None:
    """Wait until each worker has completed a new call, and each journal has answered one."""
    for server in load.servers:
        server.wait_for_workers()
    load.wait_for_journals()


CLIENT_FAULTS = (no_fault, reload_workers, suspend_workers, kill_workers, lose_replies)
"""The faults that must move no shard."""

# A web server may drop a request that has not reached the application.
_DROP_REQUESTS = (reload_workers, kill_workers)


class Report(NamedTuple):
    """The effects of a fault.

    Attributes:
        durations: The seconds of each call of the undisturbed workers, in ascending order.
        repetitions: The attempts that an entity has answered with a stored reply.
        dropped: The HTTP requests that failed because their worker was replaced.
    """

    durations: list[float]
    repetitions: int
    dropped: int


def check(load: WebLoad, fault: Fault) -> Report:
    """Inject a fault into three nodes under load, and assert that all guarantees hold."""
    cluster = load.cluster
    cluster.grow(3)
    cluster.settle()
    placement, repetitions = cluster.placement(), cluster.history.repetitions
    load.failures.clear()
    with load.running():
        wait_for_recovery(load)
        start = time.monotonic()
        disturbed = fault(load) or set()
        wait_for_recovery(load)
    if fault in CLIENT_FAULTS:
        assert cluster.placement() == placement, "a shard has moved, or the members have changed"
    cluster.assert_correct()
    assert fault in _DROP_REQUESTS or not load.failures, load.failures
    return Report(
        sorted(call.seconds for call in cluster.calls_since(start) if call.pid not in disturbed),
        cluster.history.repetitions - repetitions,
        len(load.failures),
    )


def doubled_without_deduplication(load: WebLoad) -> int:
    """Assert that the check fails if entities run repetitions. Return the doubled calls' count."""
    for node in load.cluster.nodes:
        node.set_flag("no-deduplication")
    with load.running():
        lose_replies(load)
    doubled = sum(text.startswith("doubled") for text in load.cluster.violations())
    assert doubled, "the check has missed the doubled calls"
    return doubled
