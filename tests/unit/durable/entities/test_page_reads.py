"""The activation of paged states, their memory and their moves, in a simulated cluster."""

from collections.abc import Iterator

import pytest

from meshrt.durable.entities.rules import handover
from meshrt.durable.entities.rules.protocol import OK, REFUSED
from meshrt.durable.entities.rules.rewrites import Rewrites
from meshrt.durable.store.interface import READ_BYTES, StoreFailure, encode_key
from meshrt.values.collections.list import List
from tests.unit.durable.entities.entity_box import shard
from tests.unit.durable.entities.entity_cluster import Cluster, Node, behaviour

MIB = 1 << 20
ITEM = 1 << 15
ITEMS_PER_MIB = MIB // ITEM
A, B, C, D = (("Pile", key) for key in "abcd")
DAMAGED = StoreFailure("the table is damaged")


def fill(_turn, _state, count, mark):
    return List.adopt([bytes([mark]) * ITEM for _ in range(count)]), None


def marks(_turn, state):
    return state, tuple(sorted({item[0] for item in state}))


@pytest.fixture
def cluster(few_shards) -> Iterator[Cluster]:
    simulated = Cluster(behaviour("Pile", List.adopt([]), fill=fill, marks=marks))
    yield simulated
    simulated.close()


def address(target):
    return target[0], encode_key(target[1])


def stored(cluster: Cluster, sizes, **settings) -> Node:
    """Store entities with these sizes in MiB, and return a node on which none is active."""
    node = cluster.start("n1")
    for target, size in sizes.items():
        assert cluster.outcome(node.call(target, "fill", round(size * ITEMS_PER_MIB), 1))[0] == OK
    cache = node.host.owner.cache
    for entity in list(cache.entities.values()):
        cache.remove(entity)
    node.configure(**settings)
    node.store.operations.clear()
    node.started.clear()
    return node


def active(node: Node):
    return sorted(key[1:].decode() for _, key in node.host.owner.entities)


def reads(node: Node) -> int:
    return node.store.operations.count("read_journals")


def reads_entity(target):
    return lambda ranges: any(each.key == encode_key(target[1]) for each in ranges)


# Reading.


def test_pages_are_read_in_batches_between_commits(cluster):
    node = stored(cluster, {A: 9})
    sizes = []
    node.store.fault = lambda name, *rest: (
        sizes.append(sum(each.limit for each in rest[0])) if name == "read_journals" else None
    )
    large = node.call(A, "marks")
    cluster.until(lambda: reads(node))
    assert cluster.outcome(node.call(B, "fill", 0, 1))[0] == OK
    assert large.status is None
    assert cluster.outcome(large) == (OK, (1,))
    assert len(sizes) == 5
    assert max(sizes) * ITEM <= READ_BYTES + ITEM
    cluster.settle()


def test_smallest_state_is_read_first(cluster):
    node = stored(cluster, {A: 9, B: 3, C: 0.1})
    calls = [node.call(target, "marks") for target in (A, B, C)]
    cluster.until(lambda: len(node.host.caller.done) >= 6)
    assert node.host.caller.done[3:] == calls[::-1]


def test_no_handler_sees_pages_of_two_states_after_an_eviction(cluster):
    node = stored(cluster, {A: 5})
    node.call(A, "marks")
    # The node has its first pages and no more, and does not notice that it is replaced.
    node.store.reject("read_journals", lambda ranges: ranges[0].start > 0)
    cluster.until(lambda: reads(node) > 1)
    node.is_paused = True
    other = cluster.start("n2")
    assert cluster.outcome(other.call(A, "fill", 5 * ITEMS_PER_MIB, 2))[0] == OK
    node.store.repair()
    for _ in range(3):
        for _ in node.writer._read_pages().__await__():
            pass
    assert not node.host.owner.ready
    node.is_paused = False
    cluster.until(lambda: "this node was evicted from the store, and joins again" in node.log)
    assert not node.started


@pytest.mark.parametrize(
    "damage",
    [
        "DELETE FROM _mesh_store_journal WHERE position = 7",
        "UPDATE _mesh_store_journal SET checksum = checksum + 1 WHERE position = 7",
    ],
)
def test_missing_or_damaged_page_refuses_calls(cluster, damage):
    node = stored(cluster, {A: 3})
    cluster.select(damage)
    status, text = cluster.outcome(node.call(A, "marks"))
    assert status == REFUSED
    assert "page 7 is missing or damaged" in text


@pytest.mark.parametrize("victim", [A, C])
def test_failure_of_the_store_refuses_only_the_entity_that_cannot_be_read(cluster, victim):
    node = stored(cluster, {A: 0.1, B: 0.2, C: 0.3, D: 3})
    node.store.reject("read_journals", reads_entity(victim), DAMAGED)
    calls = {target: node.call(target, "marks") for target in (A, B, C, D)}
    for target, call in calls.items():
        expected = (REFUSED, str(DAMAGED)) if target == victim else (OK, (1,))
        assert cluster.outcome(call) == expected
    cluster.settle()
    node.store.repair()
    assert cluster.outcome(node.call(victim, "marks")) == (OK, (1,))


def test_constant_calls_of_an_unreadable_entity_do_not_starve_a_larger_one(cluster):
    node = stored(cluster, {A: 0.1, B: 5})
    node.store.reject("read_journals", reads_entity(A), DAMAGED)
    node.store.loses_answer = lambda *_: not node.call(A, "marks")
    node.call(A, "marks")
    assert cluster.outcome(node.call(B, "marks")) == (OK, (1,))


def test_reading_ends_when_its_shard_moves(cluster):
    node = stored(cluster, {A: 3})
    node.store.reject("read_journals", lambda _: True)
    call = node.call(A, "marks")
    cluster.until(lambda: reads(node))
    cluster.start("n2")
    node.begin_leaving()
    assert cluster.outcome(call) == (OK, (1,))
    cluster.settle()


# Memory.


@pytest.mark.parametrize("size", [0.5, 1.5])
def test_states_that_are_called_at_once_exceed_the_limit_by_at_most_one(cluster, size):
    targets = [("Pile", f"p{number}") for number in range(12)]
    node = stored(cluster, dict.fromkeys(targets, size), max_bytes=2 * MIB)
    cache = node.host.owner.cache
    peaks = []
    node.store.fault = lambda *_: peaks.append(
        sum(entity.state is not None for entity in cache.entities.values())
        + len(cache.page_reads.started)
    )
    calls = [node.call(target, "marks") for target in targets]
    assert [cluster.outcome(call) for call in calls] == [(OK, (1,))] * len(targets)
    assert max(peaks) * size <= 2 + size
    assert not node.log
    cluster.settle()


def test_state_above_the_limit_loads_once_and_leaves_room_for_small_ones(cluster):
    node = stored(cluster, {A: 3, B: 0}, max_bytes=MIB)
    for target in (A, B) * 3:
        assert cluster.outcome(node.call(target, "marks"))[0] == OK
    assert (reads(node), active(node), node.log) == (2, ["a", "b"], [])


def test_entities_that_evict_each_other_are_logged(cluster):
    node = stored(cluster, {A: 2, B: 2}, max_bytes=3 * MIB)
    for target in A, B:
        cluster.outcome(node.call(target, "marks"))
    assert (active(node), node.log) == (["b"], [])
    cluster.outcome(node.call(A, "marks"))
    assert node.log == [
        "large entities of Pile are loaded again and again, because the entities in use exceed "
        "3 MiB. Raise MESH_ENTITIES_MAX_MB, or add nodes"
    ]


def test_busy_large_entities_take_turns_with_one_that_has_no_room(cluster):
    node = stored(cluster, {A: 2, B: 2, C: 2, D: 0.1}, max_bytes=3 * MIB)
    calls = []

    def keep_busy(name, *_):
        if name in ("commit", "is_current"):
            calls.extend(node.call(target, "marks") for target in (A, B))

    node.store.fault = keep_busy
    cluster.until(lambda: len({call.address for call in calls if call.status == OK}) == 2)
    waiting = node.call(C, "marks")
    assert cluster.outcome(node.call(D, "marks")) == (OK, (1,))
    assert waiting.status is None
    assert cluster.outcome(waiting) == (OK, (1,))
    node.store.repair()
    assert {cluster.outcome(call) for call in calls} == {(OK, (1,))}
    cluster.settle()


def test_entity_whose_calls_have_timed_out_stops_waiting_for_room(cluster):
    node = stored(cluster, {A: 2, B: 2, C: 2}, max_bytes=3 * MIB)
    node.holds = lambda _turn: True
    for target in A, B:
        node.call(target, "marks")
    cluster.until(lambda: len(node.started) == 2)
    cluster.outcome(node.call(C, "marks", timeout=0.5))
    cluster.run(0.5)
    assert active(node) == ["a", "b"]


def test_call_overtakes_the_large_entities_of_a_fill(cluster):
    targets = [("Pile", f"p{number}") for number in range(12)]
    node = stored(cluster, dict.fromkeys([*targets, A], 1.5), max_bytes=2 * MIB)
    rewrites = Rewrites(node.host)
    rewrites.add(map(address, targets))
    rewrites.start_batch(cluster.now)
    assert cluster.outcome(node.call(A, "marks")) == (OK, (1,))
    assert rewrites.successes <= 3
    cluster.until(lambda: rewrites.successes == len(targets))


def test_idle_time_grows_by_a_minute_for_each_mib(cluster):
    node = stored(cluster, {A: 3, B: 1, C: 0.5})
    for target in A, B, C:
        cluster.outcome(node.call(target, "marks"))
    for seconds, expected in (115, "abc"), (10, "ab"), (60, "a"), (105, "a"), (15, ""):
        cluster.tick(seconds)
        cluster.run(0.2)
        assert active(node) == list(expected)


# Moves.


def large_in_seven_shards(cluster: Cluster, monkeypatch) -> tuple[Node, list[str]]:
    """Return a node with entities whose activations are expected to take 2 s, and their shards."""
    monkeypatch.setattr(handover, "_SECONDS_PER_BYTE", 2 / MIB / 1.25)
    targets = {shard(target): target for target in (("Pile", f"p{n}") for n in range(100))}
    del targets[next(iter(targets))]
    node = stored(cluster, dict.fromkeys(targets.values(), 1.25))
    for target in targets.values():
        cluster.outcome(node.call(target, "marks"))
    return node, list(targets)


@pytest.mark.parametrize("is_leaving", [False, True])
def test_shards_of_large_entities_move_one_after_the_other(cluster, monkeypatch, is_leaving):
    node, shards = large_in_seven_shards(cluster, monkeypatch)
    other = cluster.start("n2")
    if is_leaving:
        node.begin_leaving()

    def moved() -> int:
        return len(other.host.held.keys() & shards)

    cluster.until(moved)
    cluster.run(0.5)
    assert moved() == 1
    if is_leaving:
        assert len(other.host.held) == 2
    cluster.until(lambda: len(other.host.held) == (8 if is_leaving else 4))


def test_stopping_member_releases_all_shards_at_its_deadline(cluster, monkeypatch):
    node, _ = large_in_seven_shards(cluster, monkeypatch)
    cluster.start("n2")
    node.host.handover.deadline = cluster.now + 3
    node.begin_leaving()
    cluster.run(2.9)
    assert node.host.held
    cluster.run(0.4)
    assert not node.host.held


def test_move_does_not_wait_for_the_decoding_of_a_large_state(cluster):
    node = stored(cluster, {A: 2})
    node.holds = lambda _turn: True
    call = node.call(A, "marks")
    cluster.until(lambda: node.started)
    cluster.start("n2")
    node.begin_leaving()
    assert cluster.outcome(call) == (OK, (1,))


@pytest.mark.parametrize("mebibytes", [0.25, 4])
def test_only_a_large_commit_may_stall_the_heartbeat_for_longer_than_the_lease(cluster, mebibytes):
    node = cluster.start("n1")
    other = cluster.start("n2")
    cluster.until(lambda: len(node.host.held) == len(other.host.held) > 0)
    members = cluster.members()
    target = next(("Pile", key) for key in "abcdefgh" if shard(("Pile", key)) in node.host.held)
    writing = []
    node.store.reject("commit", lambda commit: commit.pages and writing.append(commit))
    node.call(target, "fill", round(mebibytes * ITEMS_PER_MIB), 1)
    cluster.until(lambda: writing)
    node.is_paused = True
    cluster.run(2 * cluster.settings.lease)
    assert (cluster.members() == members) == (mebibytes == 4)
