"""The filter that saves the read for a new `id:`, in a simulated cluster."""

import pytest

from meshrt.durable.entities import writer
from meshrt.durable.entities.rules import known_ids
from meshrt.durable.entities.rules.protocol import OK
from meshrt.durable.store.interface import StoreFailure
from tests.unit.durable.entities.entity_box import BOX, ask
from tests.unit.durable.entities.entity_cluster import Cluster, Node


@pytest.fixture(autouse=True)
def small_pages(monkeypatch):
    monkeypatch.setattr(known_ids, "_REQUESTS_PER_PAGE", 4)
    for module in known_ids, writer:
        monkeypatch.setattr(module, "SCAN_IDS", 10)


def add(node: Node, numbers, **options) -> list:
    """Make one call for each number, with an id of its own, and return the replies."""
    outcomes = [ask(node, "add", n, id=b"id %d" % n, **options) for n in numbers]
    assert {status for status, _ in outcomes} == {OK}
    return [reply for _, reply in outcomes]


def loads(node: Node, numbers) -> int:
    node.store.operations.clear()
    add(node, numbers)
    return node.store.operations.count("load")


def test_busy_entity_reads_only_the_ids_that_it_may_have(node: Node):
    assert loads(node, range(3)) == 3
    assert "request_ids" not in node.store.operations
    add(node, range(3, 5))
    assert loads(node, range(5, 30)) == 0
    assert loads(node, range(30)) == 30
    assert node.cluster.stored(BOX) == tuple(range(30))


def test_next_owner_recognizes_all_ids_during_and_after_its_scan(cluster: Cluster, pair):
    first, second = pair
    add(first, range(25))
    add(first, range(25, 45), is_retained=True)
    first.begin_leaving()
    for old, new in zip(range(44, -1, -1), range(45, 90), strict=True):
        assert add(second, [old, new]) == [old + 1, new + 1]
    assert second.store.operations.count("request_ids") >= 5
    assert loads(second, range(90, 100)) == 0
    assert cluster.stored(BOX) == tuple(range(100))


def test_former_owner_recognizes_the_ids_from_the_time_in_between(cluster: Cluster, node: Node):
    add(node, range(10))
    other = cluster.start("n2")
    node.begin_leaving()
    cluster.until(lambda: not node.host.held)
    add(other, range(10, 20))
    node.host.membership.me = node.host.membership.me._replace(leaving=False)
    other.begin_leaving()
    cluster.until(lambda: not other.host.held)
    assert not node.host.owner.cache.known_ids._scans
    assert add(node, range(20, -1, -1)) == list(range(21, 0, -1))


def test_id_that_is_committed_after_the_scan_is_recognized(cluster: Cluster, node: Node):
    ask(node, "get")
    node.holds = lambda _turn: True
    calls = [node.call(BOX, "add", n, id=b"id %d" % n) for n in range(4)]
    cluster.until(lambda: "request_ids" in node.store.operations)
    cluster.run(0.1)
    node.release_turns()
    assert [cluster.outcome(call)[1] for call in calls] == add(node, range(4)) == [1, 2, 3, 4]


def test_scan_waits_for_the_last_commit_of_the_previous_owner(cluster: Cluster, pair):
    first, second = pair
    first.holds = lambda _turn: True
    slow = first.call(BOX, "add", 0, id=b"id 0")
    cluster.until(lambda: first.started)
    first.begin_leaving()
    cluster.until(lambda: cluster.owner_of(BOX) is second)
    calls = [second.call(BOX, "add", n, id=b"id %d" % n) for n in range(1, 9)]
    cluster.run(0.3)
    first.release_turns()
    assert {cluster.outcome(call)[0] for call in (slow, *calls)} == {OK}
    assert add(second, [0]) == [1]


def test_full_filter_starts_again(node: Node, monkeypatch):
    monkeypatch.setattr(known_ids, "_MAX_IDS", 20)
    add(node, range(50))
    assert add(node, range(50)) == list(range(1, 51))
    assert node.host.owner.cache.known_ids._count <= 20 + known_ids.SCAN_IDS


def test_calls_work_while_the_scan_fails(node: Node):
    node.store.reject("request_ids", lambda *_: True, StoreFailure("the index is damaged"))
    assert loads(node, range(12)) == 12
    node.store.repair()
    add(node, range(12, 30))
    assert loads(node, range(30, 35)) == 0
    assert add(node, range(35)) == list(range(1, 36))
