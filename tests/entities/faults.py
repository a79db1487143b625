"""Faults, and the procedure that checks the bank's history across one of them.

A fault is a function that disturbs a cluster. It returns the node that it has harmed, if any.
The other nodes must not notice more than a delay.
"""

from __future__ import annotations

import os
import signal
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from itertools import pairwise
from typing import NamedTuple

from tests.entities.cluster import ACCOUNTS, Cluster, Node, wait_until

Fault = Callable[[Cluster], Node | None]

ATTEMPTS = 6
"""The number of times that a fault is injected if premature evictions disturb it."""


class Report(NamedTuple):
    """The calls of the unharmed nodes during a fault. Times are in seconds.

    Attributes:
        lease_gap: The longest time in which no node held the lease.
        repeats: The number of earlier runs that were repeated because of an eviction.
    """

    calls: int
    longest: float
    lease_gap: float
    repeats: int


def check(
    cluster: Cluster, fault: Fault, *, size: int = 3, warm_up: float = 0.0, strict: bool = True
) -> Report:
    """Inject `fault` under load, and assert that the history is correct and no other call failed.

    On a busy machine, a node can stall for long enough to be evicted. Its own calls may then fail
    with `Unknown`, but the history must still be correct.

    Args:
        size: The number of nodes at the start of the fault.
        warm_up: The seconds for which the load runs at least, before and after the fault.
        strict: Whether to repeat the fault until a run evicts no unharmed node. A fault that always
            causes such an eviction then fails the check.
    """
    for repeats in range(ATTEMPTS):
        for node in cluster.nodes[size:]:
            _drain(node)
        cluster.grow(size)
        history = cluster.history
        calls, steps, evictions = len(history.calls), len(history.steps), len(history.evictions)
        joins = {client: len(members) for client, members in history.members.items()}
        with _load(cluster):
            time.sleep(warm_up)
            victim = fault(cluster)
            _write_all(cluster.nodes)
            _lease_holder(cluster)
            _wait_for_export(cluster)
            time.sleep(warm_up)
        cluster.assert_correct()
        harmed = victim.client if victim else ""
        others = [call for call in list(history.calls.values())[calls:] if call.client != harmed]
        # A node that was evicted just before the run shows only by joining again.
        evicted = {
            client
            for client in {call.client for call in others}
            if client in history.evictions[evictions:]
            or len(history.members[client]) > joins.get(client, 1)
        }
        for call in others:
            assert not call.error or (call.error == "Unknown" and call.client in evicted), call
        if not (evicted and strict):
            longest = max(call.ended - call.started for call in others if call.ended)
            times = [step.time for step in history.steps[steps:]]
            gap = max((b - a for a, b in pairwise(times)), default=0.0)
            return Report(len(others), longest, gap, repeats)
    raise AssertionError(f"each of {ATTEMPTS} runs evicted an unharmed node, lastly {evicted}")


@contextmanager
def _load(cluster: Cluster) -> Iterator[None]:
    """Run clients on all nodes. Afterwards, wait until their calls have returned."""
    for node in cluster.nodes:
        cluster.start_load(node)
    try:
        _write_all(cluster.nodes)
        yield
    finally:
        cluster.stop_load()


def _write_all(nodes: list[Node]) -> None:
    """Write to each account from each node, which waits for any failover."""
    for result in [node.send("write-all") for node in nodes]:
        result()


def _lease_holder(cluster: Cluster) -> Node:
    """Wait for the next step of a running node that holds the lease, and return the node."""
    seen = len(cluster.history.steps)

    def holders() -> list[Node]:
        clients = [step.client for step in cluster.history.steps[seen:][-1:]]
        return [node for node in cluster.nodes if node.client in clients]

    return wait_until(holders, "a node holds the lease")[0]


def _wait_for_export(cluster: Cluster, least: int = 0) -> None:
    """Wait until the table accepts another write, with a token of at least `least`."""
    seen = len(cluster.exports())
    wait_until(
        lambda: any(export.token >= least for export in cluster.exports()[seen:]),
        "the table accepts a write of the lease holder",
    )


def _busiest_node(cluster: Cluster) -> Node:
    """Return a node that owns accounts. It also holds the lease, unless the holder gets none."""
    holder, homes = _lease_holder(cluster), cluster.homes()
    node = holder if holder in homes.values() else homes["k0"]
    cluster.wait_for_shards(node)
    return node


def _wait_for_successors(cluster: Cluster, victim: Node, since: float) -> None:
    """Wait until other nodes have taken over everything, and for 1.6 leases after `since`."""
    wait_until(lambda: victim.name not in cluster.members(), "the node is evicted")
    _write_all(cluster.others(victim))
    wait_until(lambda: _lease_holder(cluster) is not victim, "another node holds the lease")
    time.sleep(max(0.0, since + 1.6 * cluster.lease - time.monotonic()))


@contextmanager
def _rejoining(cluster: Cluster, node: Node) -> Iterator[None]:
    """Wait afterwards until `node` has reported that it was fenced, and has joined again."""
    joins = len(cluster.history.members[node.client])
    yield
    wait_until(lambda: len(cluster.history.members[node.client]) > joins, "the node has rejoined")
    wait_until(lambda: "evicted" in "".join(node.errors), "the node logs its eviction")


def kill(cluster: Cluster) -> Node:
    """Kill a node with SIGKILL."""
    victim = _busiest_node(cluster)
    victim.kill()
    return victim


def pause(cluster: Cluster) -> Node:
    """Suspend a node with SIGSTOP until it is replaced. The table must reject its old token."""
    victim = _busiest_node(cluster)
    steps = cluster.history.steps
    token = max((step.token for step in steps if step.client == victim.client), default=0)
    with _rejoining(cluster, victim):
        victim.process.send_signal(signal.SIGSTOP)
        try:
            _wait_for_successors(cluster, victim, time.monotonic())
        finally:
            victim.process.send_signal(signal.SIGCONT)
    # The body may be killed before its next write, so the test requests a late write.
    _wait_for_export(cluster, token + 1)
    wait_until(lambda: victim.ask("export", token) == "Ok(0)", "the table rejects the old token")
    return victim


def cut_store(cluster: Cluster) -> Node:
    """Cut one node off from the store until it has been replaced."""
    victim = _busiest_node(cluster)
    proxy = cluster.store_proxies.get(victim.client)
    with _rejoining(cluster, victim), ExitStack() as repairs:
        if proxy is None:
            victim.set_flag("hold-store")
            repairs.callback(victim.set_flag, "hold-store", False)
        else:
            proxy.cut()
            repairs.callback(proxy.heal)
        _wait_for_successors(cluster, victim, time.monotonic())
    return victim


def cut_peers(cluster: Cluster) -> None:
    """Drop all packets between nodes for longer than a lease, and then close the connections.

    Requests and replies are lost, so the callers must send their calls again.
    """
    for proxy in cluster.peer_proxies.values():
        proxy.cut()
    time.sleep(1.2 * cluster.lease)
    for proxy in cluster.peer_proxies.values():
        proxy.disconnect()
        proxy.heal()


def crash_store(cluster: Cluster) -> None:
    """Crash PostgreSQL for longer than a lease, or kill the SQLite process of each node."""
    if cluster.server is None:
        for node in cluster.nodes:
            os.kill(int(node.ask("report", "child")), signal.SIGKILL)
    else:
        cluster.server.crash()
        time.sleep(1.2 * cluster.lease)
        cluster.server.start()


def terminate(cluster: Cluster) -> None:
    """Stop a node with SIGTERM. Its own calls must not fail, and it must not need an eviction."""
    node = _busiest_node(cluster)
    _drain(node)
    wait_until(lambda: node.name not in cluster.members(), "the node is no longer a member")


def _drain(node: Node) -> None:
    assert node.end(signal.SIGTERM)[0] == 128 + signal.SIGTERM


def join(cluster: Cluster) -> None:
    """Add a node, and assert that no shard moves between the other nodes."""
    members, before = cluster.joins(), cluster.settle()
    (newcomer,) = cluster.grow(len(cluster.nodes) + 1)
    cluster.start_load(newcomer)
    after = cluster.settle()
    # An eviction moves other shards as well. `check` then repeats the fault.
    if cluster.joins() == members + 1:
        receivers = {after[name][0] for name in after if after[name] != before[name]}
        assert receivers == {newcomer.name}, receivers


def die_after_commit(cluster: Cluster) -> Node:
    """Make a node die between a commit and its replies."""
    victim = _busiest_node(cluster)
    victim.send("flag", "die-after-commit", "on")
    assert victim.end()[0] == -signal.SIGKILL
    return victim


def drop_commit_answer(cluster: Cluster) -> None:
    """Drop the store's answer to a commit that writes an account."""
    node = _busiest_node(cluster)
    proxy = cluster.store_proxies.get(node.client)
    if proxy is None:
        node.set_flag("drop-answer")
        wait_until(lambda: "drop-answer" not in node.ask("report", "flags"), "an answer is dropped")
    else:
        # Only a commit that writes a state has the name of the state's type.
        proxy.drop_answer(b"Main.Book")
        wait_until(proxy.dropped_answer.is_set, "an answer is dropped")


def upgrade(cluster: Cluster) -> None:
    """Roll to a build with a new field, back, and forward again. The field's values must remain."""
    _roll(cluster, "new")
    text = f"label{time.monotonic_ns()}"
    cluster.nodes[0].ask("set-labels", text)
    _roll(cluster, "old")
    _write_all(cluster.nodes)
    _roll(cluster, "new")
    assert cluster.nodes[0].ask("labels").split() == [f"{text}-{key}" for key in ACCOUNTS]


def _roll(cluster: Cluster, build: str) -> None:
    cluster.build = build
    nodes = cluster.nodes
    for node in nodes:
        _drain(node)
        (successor,) = cluster.grow(len(nodes))
        cluster.start_load(successor)
