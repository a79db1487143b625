"""Faults, and the procedure that checks the bank's history across one of them.

A fault is a function that disturbs a cluster. It returns the `Harm` that it may do, if any. All
other calls must not notice more than a delay. `store_faults` and `message_faults` have more faults.
"""

import signal
import time
from collections.abc import Callable, Collection, Iterator
from contextlib import ExitStack, contextmanager
from itertools import pairwise
from typing import NamedTuple

from tests.cluster.store_cluster import Node, wait_until
from tests.entities.cluster import ACCOUNTS, Cluster
from tests.entities.history import Call


class Harm(NamedTuple):
    """The calls that a fault may make fail. The history must be correct for them as well.

    Attributes:
        nodes: The nodes whose calls may fail.
        keys: The accounts whose calls may fail.
        is_uncertain: Whether any other call may fail with `Timeout`.
        withdraws_view: Whether a query may fail because the view is incomplete.
    """

    nodes: Collection[Node] = ()
    keys: Collection[str] = ()
    is_uncertain: bool = False
    withdraws_view: bool = False

    def covers(self, call: Call) -> bool:
        """Return whether `call` is allowed to fail as it did."""
        return (
            any(node.client == call.client for node in self.nodes)
            or call.key in self.keys
            or (self.is_uncertain and call.error == "Timeout")
            or (self.withdraws_view and call.error == "Incomplete")
        )


Fault = Callable[[Cluster], Harm | None]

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
    with `Timeout`, but the history must still be correct.

    Args:
        size: The number of nodes at the start of the fault.
        warm_up: The seconds for which the load runs at least, before and after the fault.
        strict: Whether to repeat the fault until a run evicts no unharmed node. A fault that always
            causes such an eviction then fails the check.
    """
    for repeats in range(ATTEMPTS):
        for node in cluster.nodes[size:]:
            node.drain()
        cluster.grow(size)
        history = cluster.history
        calls, steps, evictions = len(history.calls), len(history.steps), len(history.evictions)
        joins = {client: len(members) for client, members in history.members.items()}
        with _load(cluster):
            time.sleep(warm_up)
            harm = fault(cluster) or Harm()
            write_all(cluster.nodes)
            _lease_holder(cluster)
            _wait_for_export(cluster)
            time.sleep(warm_up)
        cluster.assert_correct()
        others = [call for call in list(history.calls.values())[calls:] if not harm.covers(call)]
        # A node that was evicted just before the run shows only by joining again.
        evicted = {
            client
            for client in {call.client for call in others}
            if client in history.evictions[evictions:]
            or len(history.members[client]) > joins.get(client, 1)
        }
        for call in others:
            assert not call.error or (call.error == "Timeout" and call.client in evicted), call
        if not (evicted and strict):
            longest = max((call.ended - call.started for call in others if call.ended), default=0.0)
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
        write_all(cluster.nodes)
        yield
    finally:
        cluster.stop_load()


def write_all(nodes: list[Node]) -> None:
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


def busiest_node(cluster: Cluster) -> Node:
    """Return a node that owns accounts. It also holds the lease, unless the holder gets none."""
    holder, homes = _lease_holder(cluster), cluster.homes()
    node = holder if holder in homes.values() else homes["k0"]
    cluster.wait_for_shards(node)
    return node


def _wait_for_successors(cluster: Cluster, victim: Node, since: float) -> None:
    """Wait until other nodes have taken over everything, and for 1.6 leases after `since`."""
    wait_until(lambda: victim.name not in cluster.members(), "the node is evicted")
    write_all(cluster.others(victim))
    wait_until(lambda: _lease_holder(cluster) is not victim, "another node holds the lease")
    time.sleep(max(0.0, since + 1.6 * cluster.lease - time.monotonic()))


@contextmanager
def _rejoining(cluster: Cluster, node: Node) -> Iterator[None]:
    """Wait afterwards until `node` has reported that it was fenced, and has joined again."""
    joins = len(cluster.history.members[node.client])
    yield
    wait_until(lambda: len(cluster.history.members[node.client]) > joins, "the node has rejoined")
    node.wait_for_log("evicted")


def kill(cluster: Cluster) -> Harm:
    """Kill a node with SIGKILL."""
    victim = busiest_node(cluster)
    victim.kill()
    return Harm([victim])


def pause(cluster: Cluster) -> Harm:
    """Suspend a node with SIGSTOP until it is replaced. The table must reject its old token."""
    victim = busiest_node(cluster)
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
    return Harm([victim])


def cut_store(cluster: Cluster) -> Harm:
    """Cut one node off from the store until it has been replaced."""
    victim = busiest_node(cluster)
    proxy = cluster.store_proxies.get(victim.client)
    with _rejoining(cluster, victim), ExitStack() as repairs:
        if proxy is None:
            victim.set_flag("hold-store")
            repairs.callback(victim.set_flag, "hold-store", False)
        else:
            proxy.cut()
            repairs.callback(proxy.heal)
        _wait_for_successors(cluster, victim, time.monotonic())
    return Harm([victim])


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


def isolate(cluster: Cluster) -> Harm:
    """Keep all nodes from reaching each other. All but one must give up their shards."""

    def sole_owner() -> list[Node]:
        owners = {node for node, _ in cluster.shards().values()}
        return [node for node in cluster.nodes if owners == {node.name}]

    with ExitStack() as repairs:
        for proxy in cluster.peer_proxies.values():
            proxy.cut()
            proxy.disconnect()
            repairs.callback(proxy.heal)
        (owner,) = wait_until(sole_owner, "one node owns all shards")
        write_all([owner])
        for node in cluster.others(owner):
            _wait_until_unreachable(node)
    cluster.settle()
    # The calls that were in flight to another node wait for the connection.
    return Harm(cluster.others(owner))


def stray_node(cluster: Cluster) -> None:
    """Add a node with a wrong cookie. It must take no shards, even when another node stops."""
    leaver = busiest_node(cluster)
    (stray,) = cluster.grow(len(cluster.nodes) + 1, COOKIE="the cookie of another cluster")
    _wait_until_unreachable(stray)
    leaver.drain()
    write_all(cluster.others(stray))
    assert stray.name not in {node for node, _ in cluster.shards().values()}
    stray.drain()


def _wait_until_unreachable(node: Node) -> None:
    wait_until(lambda: node.ask("report", "reachable") == "false", "the node is not ready")
    node.wait_for_log("takes no shards")


def wrong_clocks(cluster: Cluster) -> None:
    """Add a node that is 25 hours behind, and then one that is ahead. No request id may expire."""
    node, size, prefix = cluster.nodes[0], len(cluster.nodes), f"clock{time.monotonic_ns()}-"
    keys: list[str] = []

    def pay() -> None:
        totals = [result() for result in [node.send("add", key, 1, "payment") for key in keys]]
        assert totals == ["1"] * len(keys), f"a payment took effect again: {totals}"

    for offset, direction in ((-90_000, "behind"), (90_000, "ahead of")):
        (skewed,) = cluster.grow(size + 1, CLOCK_OFFSET=str(offset))
        cluster.start_load(skewed)
        skewed.wait_for_log(f"s {direction} the store's")
        cluster.settle()
        keys += [f"{prefix}{direction[0]}{number}" for number in range(20)]
        pay()
        skewed.drain()
        pay()


def terminate(cluster: Cluster) -> None:
    """Stop a node with SIGTERM. Its own calls must not fail, and it must not need an eviction."""
    node = busiest_node(cluster)
    node.drain()
    wait_until(lambda: node.name not in cluster.members(), "the node is no longer a member")


def join(cluster: Cluster) -> None:
    """Add a node, and assert that few shards move between the other nodes."""
    members, before = cluster.joins(), cluster.settle()
    (newcomer,) = cluster.grow(len(cluster.nodes) + 1)
    cluster.start_load(newcomer)
    after = cluster.settle()
    # An eviction moves other shards as well. `check` then repeats the fault.
    if cluster.joins() == members + 1:
        receivers = [after[name][0] for name in after if after[name] != before[name]]
        assert len(receivers) - receivers.count(newcomer.name) < len(after) / 8, receivers


def die_after_commit(cluster: Cluster) -> Harm:
    """Make a node die between a commit and its replies."""
    victim = busiest_node(cluster)
    victim.send("flag", "die-after-commit", "on")
    assert victim.end()[0] == -signal.SIGKILL
    return Harm([victim])


def drop_commit_answer(cluster: Cluster) -> None:
    """Drop the store's answer to a commit that writes an account."""
    node = busiest_node(cluster)
    proxy = cluster.store_proxies.get(node.client)
    if proxy is None:
        node.set_flag("drop-answer")
        wait_until(lambda: "drop-answer" not in node.ask("report", "flags"), "an answer is dropped")
    else:
        # Only a commit that writes a state has the name of the state's type.
        proxy.drop_answer(b"Main.Book")
        wait_until(proxy.dropped_answer.is_set, "an answer is dropped")


def upgrade(cluster: Cluster) -> Harm:
    """Roll to a build with a new field, back, and forward again. The field's values must remain.

    The rollback also removes the view, so the last upgrade adds it under load.
    """
    _roll(cluster, "new")
    text = f"label{time.monotonic_ns()}"
    cluster.nodes[0].ask("set-labels", text)
    _roll(cluster, "old without the view")
    write_all(cluster.nodes)
    _roll(cluster, "new")
    assert cluster.nodes[0].ask("labels").split() == [f"{text}-{key}" for key in ACCOUNTS]
    return Harm(withdraws_view=True)


def _roll(cluster: Cluster, build: str) -> None:
    cluster.build = build
    nodes = cluster.nodes
    for node in nodes:
        node.drain()
        (successor,) = cluster.grow(len(nodes))
        cluster.start_load(successor)
