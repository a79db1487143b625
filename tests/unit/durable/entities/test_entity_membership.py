"""Isolated, duplicate and idle members, and their metrics, in a simulated cluster."""

from collections import Counter
from itertools import count
from typing import Any

import pytest

from meshrt.durable.entities.backlog import Census, MessageTally
from meshrt.durable.entities.metrics import host_samples
from meshrt.durable.entities.rules.placement import Placement
from meshrt.durable.entities.rules.protocol import OK, REFUSED, UNAVAILABLE
from meshrt.durable.entities.rules.turn import Turn
from meshrt.durable.store.interface import (
    NEVER,
)
from meshrt.process.observe import runtime_metrics as metrics
from tests.unit.durable.entities.entity_box import (
    BOX,
    ask,
    cast_all,
    rows,
)
from tests.unit.durable.entities.entity_cluster import Cluster, Node, behaviour, cast


def start_apart(cluster: Cluster, *names: str) -> list[Node]:
    """Start nodes that are connected only to each other."""
    peers = list(cluster.nodes)
    nodes = [cluster.start(name) for name in names]
    for name in names:
        for peer in peers:
            cluster.disconnect(name, peer)
    return nodes


def shard_counts(*nodes: Node) -> list[int]:
    return [len(node.host.held) for node in nodes]


@pytest.mark.parametrize("is_first", [False, True])
def test_stray_node_ends_up_without_shards(cluster: Cluster, is_first: bool) -> None:
    groups = [("a",), ("n1", "n2")]
    for names in groups if is_first else reversed(groups):
        start_apart(cluster, *names)
        cluster.run(0.9)
    stray, *others = (cluster.nodes[name] for name in ("a", "n1", "n2"))
    assert (shard_counts(stray), sum(shard_counts(*others))) == ([0], 8)
    assert [node.host.membership.is_isolated for node in (stray, *others)] == [True, False, False]
    assert "this node takes no shards, because it has no connection to n1" in stray.log[0]
    assert "MESH_CLUSTER_NAME" in stray.log[0]
    assert (metrics.ENTITY_UNREACHABLE, (), 1) in host_samples(stray.host)
    assert ask(others[0], "add", 1) == (OK, 1) and not others[0].log
    assert not stray.leftovers()
    for name in ("n1", "n2"):
        cluster.connect("a", name)
    assert ask(stray, "add", 2) == (OK, 2)
    cluster.until(lambda: stray.host.held)


@pytest.mark.parametrize("are_connected", [False, True])
def test_two_strays_take_nothing_from_two_owners(
    cluster: Cluster, pair: tuple[Node, Node], are_connected: bool
) -> None:
    before = [dict(node.host.owner.epochs) for node in pair]
    strays = start_apart(cluster, "a", "b")
    cluster.connect("a", "b", are_connected)
    cluster.run(0.8)
    assert all(stray.host.membership.is_isolated for stray in strays)
    assert [node.host.owner.epochs for node in pair] == before


def test_tie_without_claims_has_one_winner(cluster: Cluster) -> None:
    nodes = [*start_apart(cluster, "b"), *start_apart(cluster, "a")]
    cluster.run(0.6)
    assert sorted(shard_counts(*nodes)) == [0, 8]


def test_only_a_lasting_partition_moves_shards(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    before = [dict(node.host.owner.epochs) for node in pair]
    cluster.disconnect("n1", "n2")
    cluster.run(0.8)
    assert [node.host.owner.epochs for node in pair] == before
    assert not any(node.host.membership.is_isolated or node.log for node in pair)
    cluster.until(lambda: sorted(shard_counts(*pair)) == [0, 8], 1)
    assert not any(node.log for node in pair)


def test_member_without_shards_has_no_casts_to_wait_for(cluster: Cluster, node: Node) -> None:
    node.holds = lambda turn: turn.message is not None
    node.host.inbox.is_paused = True
    cast_all(node, (BOX, "add", 1))
    assert node.host.inbox.has_casts
    start_apart(cluster, "a", "b")
    cluster.until(lambda: not node.host.held)
    assert not node.host.inbox.has_casts


def test_second_node_with_the_same_name_is_refused(cluster: Cluster, node: Node) -> None:
    twin = cluster.nodes["twin"] = Node(cluster, node.name, cluster.types)
    status, text = ask(twin, "get")
    assert (status, twin.log[0]) == (REFUSED, text)
    assert text.startswith("another running node with the name n1 uses the store")
    assert ask(node, "add", 1) == (OK, 1)
    node.kill()
    cluster.until(lambda: twin.writer.life)
    assert ask(twin, "get") == (OK, (1,))


def test_restarted_node_waits_for_its_former_row_without_a_warning(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    pair[0].kill()
    restarted = cluster.start(pair[0].name)
    assert (ask(restarted, "add", 1), restarted.log) == ((OK, 1), [])


def test_pause_of_a_restarted_node_does_not_make_its_former_row_a_twin(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    pair[0].kill()
    restarted = cluster.start(pair[0].name)
    call = restarted.call(BOX, "add", 1)
    cluster.until(lambda: restarted.writer.is_refused)
    restarted.is_paused = pair[1].is_paused = True
    cluster.run(2.0)
    restarted.is_paused = pair[1].is_paused = False
    assert (cluster.outcome(call), restarted.log) == ((OK, 1), [])


@pytest.mark.parametrize("is_needed", [False, True])
def test_configured_node_never_joins_as_a_standalone_program(
    cluster: Cluster, is_needed: bool
) -> None:
    node = cluster.start("")
    node.host.awaits_node = True
    if is_needed:
        status, text = ask(node, "get", timeout=0.6)
        assert (status, "Call `Node.start_from_env()`" in text) == (UNAVAILABLE, True)
    cluster.run(0.6)
    assert (bool(node.log), cluster.members()) == (is_needed, [])
    node.host.awaits_node = False
    assert ask(node, "get") == (OK, ())


@pytest.mark.parametrize(
    ("skew", "text"),
    [
        (4000, ""),
        (6000, "6 s ahead of the store's, so timers can fire early"),
        (-6000, "6 s behind"),
    ],
)
def test_wrong_clock_is_logged(cluster: Cluster, node: Node, skew: int, text: str) -> None:
    node.skew = skew
    cluster.run(0.15)
    assert bool(node.log) == bool(text) and all(text in line for line in node.log)
    assert round(node.writer.clock_offset) == skew // 1000


def test_slow_view_is_not_mistaken_for_a_wrong_clock(cluster: Cluster, node: Node) -> None:
    node.store.loses_answer = lambda name, *_: (
        name == "view" and setattr(cluster, "now", cluster.now + 10)
    )
    for _ in range(20):
        cluster.tick()
    assert not node.log and cluster.now > 10


@pytest.mark.parametrize("types", [1, 12])
def test_idle_work_is_independent_of_the_number_of_types(
    cluster: Cluster, monkeypatch: pytest.MonkeyPatch, types: int
) -> None:
    cluster.types |= {f"T{number}": behaviour(f"T{number}", ()) for number in range(types - 1)}
    nodes = [cluster.start("n1"), cluster.start("n2")]
    ask(nodes[0], "schedule", 10**6, None, 1)
    cluster.run(1.0)
    monkeypatch.setattr(Placement, "_compare", pytest.fail)
    for node in nodes:
        node.store.operations.clear()
    cluster.run(0.5)
    for node in nodes:
        counts = Counter(node.store.operations)
        assert counts.keys() == {"view", "commit", "due_queues"} and max(counts.values()) <= 11


# Metrics.


def message_census(node: Node) -> Census:
    membership = node.host.membership
    return Census(MessageTally(membership, node), membership, node.writer, node)


def count_messages(node: Node) -> dict[Any, float]:
    census = message_census(node)
    census.refresh()
    census.refresh()
    assert len(node.writer.queries) == 1
    node.cluster.until(lambda: not census.is_running, 2)
    census.refresh()
    assert not (census.is_running or node.writer.queries)
    return {metric.name: value for metric, _, value in census.samples()}


def test_census_counts_each_message_on_one_member(
    cluster: Cluster, pair: tuple[Node, Node], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.durable.store.queries.message_counts._PAGE_SIZE", 4)
    for node in pair:
        node.host.inbox.is_paused = True
    cast_all(pair[0], *((("Box", str(key)), "add", 1) for key in range(12)), (("Gone", ""), "add"))
    cluster.select(
        f"UPDATE _mesh_store_messages SET attempts = 1, due = {NEVER} - id + 1 WHERE id < 4"
    )
    cluster.run(0.5)
    censuses = [message_census(node) for node in pair]
    for census in censuses:
        census.refresh()
    cluster.until(lambda: not any(census.is_running for census in censuses))
    samples = [sample for census in censuses for sample in census.samples()]

    def values(metric: object) -> list[float]:
        return [value for each, _, value in samples if each is metric]

    counted = (metrics.ENTITY_BACKLOG, metrics.ENTITY_FAILING, metrics.ENTITY_SET_ASIDE)
    assert [sum(values(metric)) for metric in counted] == [10, 2, 1]
    assert 0.5 <= max(values(metrics.ENTITY_BACKLOG_AGE)) < 1


def test_census_finishes_while_new_messages_arrive(cluster: Cluster) -> None:
    def loop(turn: Turn, state: Any) -> Any:
        cast(turn, BOX, "loop")
        return state, None

    node = cluster.start("n1", behaviour("Box", (), loop=loop))
    ask(node, "loop")
    assert count_messages(node)[metrics.ENTITY_BACKLOG.name] <= 2


def test_metrics_count_the_entities_and_the_failures(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    counted: list[Any] = []
    monkeypatch.setattr(
        type(metrics.STORE_ERRORS), "add", lambda metric, *rest: counted.append((metric, *rest))
    )
    node.store.loses_answer = lambda name, *rest: name == "commit" and rest[0].retries
    ask(node, "send", "crash", ())
    cluster.until(lambda: node.log)
    assert counted == [(metrics.STORE_ERRORS, ("commit",)), (metrics.ENTITY_FAILED, ("Box",))]
    node.call(BOX, "get")
    samples = list(host_samples(node.host))
    for metric, value in (
        (metrics.ENTITIES_ACTIVE, 1),
        (metrics.ENTITY_QUEUED, 1),
        (metrics.ENTITY_SHARDS, 8),
        (metrics.ENTITY_CACHE, rows(cluster)[0].size),
    ):
        assert (metric, ("Box",), value) in samples


def test_refused_node_does_not_evict_a_member_that_stalls_briefly(
    cluster: Cluster, node: Node
) -> None:
    before = cluster.members()
    twin = cluster.nodes["twin"] = Node(cluster, node.name, cluster.types)
    cluster.until(lambda: twin.log)
    node.is_paused = True
    cluster.run(cluster.settings.lease / 2)
    assert cluster.members() == before


def test_hung_member_is_evicted_although_single_views_fail(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    hung, other = pair
    hung.is_paused = True
    views = count()
    other.store.reject("view", lambda *_: next(views) % 10 == 0)
    cluster.run(2 * cluster.settings.lease)
    assert cluster.members() == [other.host.membership.me.id]


def test_isolated_node_does_not_evict_a_member_that_stalls_briefly(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    (stray,) = start_apart(cluster, "stray")
    cluster.until(lambda: stray.host.membership.is_isolated)
    before = cluster.members()
    pair[0].is_paused = True
    cluster.run(cluster.settings.lease / 2)
    assert cluster.members() == before


@pytest.mark.parametrize("end", ["timeout", "crash"])
def test_announced_pause_delays_the_eviction(
    cluster: Cluster, pair: tuple[Node, Node], end: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    (paused, other), lease, before = pair, cluster.settings.lease, cluster.members()
    monkeypatch.setattr("meshrt.durable.entities.rules.membership._LONGEST_PAUSE", 3 * lease)
    assert not paused.host.announce_pause(lease / 10)
    assert paused.host.announce_pause(lease)
    cluster.tick()
    paused.is_paused = True
    cluster.run(2 * lease)
    assert cluster.members() == before
    # Another announcement without a commit gains no time.
    other.host.membership.excuse(paused.name, other.now())
    if end == "crash":
        paused.kill()
    cluster.run(lease / 2 if end == "crash" else 1.5 * lease)
    assert cluster.members() == [other.host.membership.me.id]
