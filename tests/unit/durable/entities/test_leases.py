"""The rules of leases, on real writers with a shared store in memory and a simulated clock."""

import random
from collections import deque
from contextlib import suppress
from itertools import count

import pytest

from meshrt.durable.entities.rules.host import Host
from meshrt.durable.entities.rules.leases import Leases
from meshrt.durable.entities.rules.settings import Settings
from meshrt.durable.entities.writer import Writer
from meshrt.durable.store.opening import MemoryStore
from tests.support.tiers import sampled_seeds

TICK = 0.05


class Node:
    """A member whose holders stop when the rules require it."""

    def __init__(self, cluster: Cluster, name: str) -> None:
        self.cluster = cluster
        self.host = host = Host({}, Settings(), lambda _line: None)
        host.membership.me = host.membership.me._replace(node=name)
        # A member that counts as isolated would wait a whole lease before it evicts another.
        host.membership._update_reachability = lambda *_: None
        self.writer = Writer(host, cluster.store, cluster, lambda: next(cluster.ids))
        self.leases = Leases[str](host)
        self.holder: str | None = None
        self.reaches_store = True
        self.is_in_thread = False
        host.on_snapshot.append(self._grant)

    def _may_run(self) -> bool:
        return self.cluster.time < self.leases.expiry(self.writer.confirmed_at)

    def _grant(self) -> None:
        for holder, token in self.leases.advance(self.cluster.time, self._may_run()):
            self.holder = holder
            assert sum(node.holder is not None for node in self.cluster.nodes) == 1
            self.cluster.grants.append((holder, token))

    def finish(self) -> None:
        if self.holder is not None and not self.is_in_thread:
            self.leases.withdraw("export", self.holder)
            self.holder = None

    def step(self) -> None:
        with suppress(StopIteration):
            self.writer.step().send(None)

    def is_due(self) -> bool:
        return not self.writer.has_left and self.writer.next_due() <= self.cluster.time

    def tick(self) -> None:
        while self.reaches_store and self.is_due():
            self.step()
            if not self._may_run():
                self.finish()
        if not self._may_run():
            self.finish()


class Cluster:
    """Nodes without connections, so each is evicted after one second. It is also their clock."""

    def __init__(self) -> None:
        self.time = 100.0
        self.ids = count(1)
        self.store = MemoryStore()
        self.grants: list[tuple[str, int]] = []
        self.nodes = [Node(self, name) for name in "abc"]
        self.run(1)

    def now(self) -> float:
        return self.time

    def wall(self) -> int:
        return int(self.time * 1000)

    def run(self, seconds: float) -> list[tuple[str, int]]:
        """Advance the clock, and return the grants of this period."""
        before = len(self.grants)
        for _ in range(round(seconds / TICK)):
            self.time += TICK
            for node in self.nodes:
                node.tick()
        return self.grants[before:]


def test_released_lease_passes_on_at_once_with_a_greater_token() -> None:
    cluster = Cluster()
    a, b, _ = cluster.nodes
    for contender in "first", "gone", "second":
        a.leases.request("export", contender)
    assert cluster.run(0.1) == [("first", 1)]
    a.leases.withdraw("export", "gone")
    assert cluster.run(6) == []
    a.finish()
    assert cluster.run(0.1) == [("second", 2)]
    b.leases.request("export", "remote")
    a.finish()
    assert cluster.run(0.3) == [("remote", 3)]


def test_statuses_name_the_owner_of_the_claim_during_a_failover() -> None:
    cluster = Cluster()
    a, b, _ = cluster.nodes
    a.leases.request("export", "a")
    b.leases.request("export", "b")
    assert b.leases.statuses() == [("export", None, deque("b"), None, 0)]
    cluster.run(1)
    assert a.leases.statuses() == [("export", "a", deque(), "a", 1)]
    assert b.leases.statuses() == [("export", None, deque("b"), "a", 1)]
    a.reaches_store = False
    while b.leases.statuses()[0].owner != "b":
        assert cluster.run(TICK) == []
    assert b.leases.statuses() == [("export", None, deque("b"), "b", 2)]
    cluster.run(6)
    assert a.leases.statuses() == []


def test_holder_stops_before_the_successor_of_its_evicted_node_starts() -> None:
    cluster = Cluster()
    a, b, _ = cluster.nodes
    a.leases.request("export", "a")
    b.leases.request("export", "b")
    assert cluster.run(1) == [("a", 1)]
    a.reaches_store = False
    assert (
        cluster.run(3.5) == [] and a.holder and b.host.membership.leases["lease:export"].epoch == 2
    )
    assert cluster.run(0.6) == [] and not a.holder
    assert cluster.run(1.5) == []
    assert cluster.run(1.4) == [("b", 2)]


def rejoined_with_a_thread() -> Cluster:
    """Return a cluster whose first node was evicted, and whose holder cannot stop."""
    cluster = Cluster()
    a = cluster.nodes[0]
    a.leases.request("export", "a")
    assert cluster.run(0.1) == [("a", 1)]
    member = a.host.membership.me.id
    a.is_in_thread, a.reaches_store = True, False
    cluster.run(2)
    a.reaches_store = True
    cluster.run(1)
    assert a.host.membership.me.id not in (0, member)
    return cluster


def test_evicted_node_claims_the_lease_again_while_its_holder_cannot_stop() -> None:
    cluster = rejoined_with_a_thread()
    a, b, _ = cluster.nodes
    b.leases.request("export", "b")
    assert cluster.run(6) == []
    a.is_in_thread = False
    a.finish()
    assert cluster.run(1) == [("b", 3)]


def test_holder_from_before_an_eviction_does_not_release_the_new_claim_early() -> None:
    cluster = rejoined_with_a_thread()
    a, b, _ = cluster.nodes
    b.leases.request("export", "b")
    a.is_in_thread = False
    a.finish()
    assert cluster.run(3) == []
    assert cluster.run(3) == [("b", 3)]


def test_contender_that_gives_up_does_not_shorten_the_wait_after_an_eviction() -> None:
    cluster = Cluster()
    a, b, c = cluster.nodes
    a.leases.request("export", "a")
    b.leases.request("export", "b")
    cluster.run(1)
    a.reaches_store = False
    cluster.run(2)
    b.leases.withdraw("export", "b")
    c.leases.request("export", "c")
    assert cluster.run(3.5) == []
    assert cluster.run(2) == [("c", 3)]


def test_claim_of_a_contender_that_has_given_up_is_released() -> None:
    cluster = Cluster()
    a, b = about_to_claim(cluster.nodes[0]), cluster.nodes[1]
    a.leases.withdraw("export", "slow")
    b.leases.request("export", "b")
    assert cluster.run(0.5) == [("b", 2)]
    b.finish()
    cluster.run(0.5)
    assert not a.leases._leases and not b.leases._leases


def about_to_claim(node: Node) -> Node:
    """Let `node` see that the lease is free, and return it before its next commit."""
    node.leases.request("export", "slow")
    node.cluster.time += TICK
    while not node.host.to_claim:
        node.step()
    return node


def test_contender_that_has_missed_a_holder_and_its_release_does_not_wait() -> None:
    cluster = Cluster()
    a, b = cluster.nodes[0], about_to_claim(cluster.nodes[1])
    a.leases.request("export", "a")
    a.tick()
    a.finish()
    a.tick()
    while b.host.to_claim:
        b.step()
    cluster.run(0.1)
    assert cluster.grants == [("a", 1), ("slow", 2)]


def test_member_that_leaves_releases_the_claim_of_its_last_commit() -> None:
    cluster = Cluster()
    a, b = about_to_claim(cluster.nodes[0]), cluster.nodes[1]
    a.leases.withdraw("export", "slow")
    a.host.is_closed = True
    a.tick()
    b.leases.request("export", "b")
    assert a.writer.has_left and cluster.run(0.1) == [("b", 2)]


@pytest.mark.slow
@pytest.mark.parametrize("seed", sampled_seeds(range(6), 6))
def test_holders_never_overlap_and_tokens_increase(seed: int) -> None:
    cluster, choices = Cluster(), random.Random(seed)
    for step in range(120):
        node, action = choices.choice(cluster.nodes), choices.randrange(6)
        if action < 2:
            node.leases.request("export", str(step))
        elif action == 2 and node.leases.waiters():
            node.leases.withdraw("export", choices.choice(node.leases.waiters()))
        elif action == 3:
            node.finish()
        elif action > 3:
            node.reaches_store = node.holder is None
        cluster.run(choices.choice([0.05, 0.3, 1.5]))
    tokens = [token for _, token in cluster.grants]
    assert len(tokens) > 2 and tokens == sorted(set(tokens))


def test_holder_that_cannot_stop_is_not_forgotten_while_another_node_has_the_claim() -> None:
    cluster = Cluster()
    a, b, _ = cluster.nodes
    a.leases.request("export", "a")
    cluster.run(0.1)
    b.leases.request("export", "b")
    a.is_in_thread, a.reaches_store = True, False
    cluster.run(2)
    a.reaches_store = True
    cluster.run(1)
    a.is_in_thread = False
    a.finish()
    assert cluster.run(6) == [("b", 2)]


def test_lease_is_not_granted_while_holders_would_have_to_stop() -> None:
    cluster = Cluster()
    a = cluster.nodes[0]
    a.host.on_snapshot.clear()
    a.leases.request("export", "a")
    a.leases.advance(cluster.time, True)
    cluster.run(0.5)
    assert a.leases.advance(cluster.time, False) == []


def test_token_is_not_granted_twice_before_the_release_is_committed() -> None:
    cluster = Cluster()
    a = cluster.nodes[0]
    for contender in "first", "second":
        a.leases.request("export", contender)
    cluster.run(0.1)
    a.finish()
    assert a.leases.advance(cluster.time, True) == []
