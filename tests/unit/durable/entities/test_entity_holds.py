"""The order of the casts of one sender when one of them fails, in a simulated cluster."""

from collections.abc import Iterator
from typing import Any

import pytest

from meshrt.durable.entities.rules import holds
from meshrt.durable.entities.rules.protocol import OK
from meshrt.durable.entities.rules.turn import Turn
from meshrt.durable.store.checksums import is_intact
from meshrt.durable.store.interface import (
    HELD,
    NEVER,
    READ_BYTES,
    Channel,
    StalledCast,
    StoreFailure,
    StoreUnavailable,
)
from meshrt.values.panic import Panic
from tests.unit.durable.entities.entity_box import (
    BOX,
    HANDLERS,
    LARGE,
    OTHER,
    ask,
    cast_all,
    writes_box,
)
from tests.unit.durable.entities.entity_cluster import Cluster, Node, behaviour, cast, complete

FAULTY = (BOX, "try", "faulty")


@pytest.fixture
def broken() -> set[object]:
    """Return the items for which the handler `try` panics."""
    return {"faulty"}


@pytest.fixture
def cluster(few_shards: None, broken: set[object]) -> Iterator[Cluster]:
    def attempt(_turn: Turn, state: Any, item: object) -> Any:
        if item in broken:
            raise Panic("broken")
        return (*state, item), None

    def delay(turn: Turn, state: Any, item: object) -> Any:
        cast(turn, BOX, "try", item, after=0)
        return state, None

    handlers = HANDLERS | {"try": attempt, "delay": delay}
    simulated = Cluster(behaviour("Box", (), **handlers), behaviour("@run", (), **handlers))
    yield simulated
    simulated.close()


def adds(*items: object) -> list[tuple[Any, ...]]:
    return [(BOX, "add", item) for item in items]


def send(node: Node, sender: tuple[str, str], *casts: tuple[Any, ...]) -> None:
    assert node.cluster.outcome(node.call(sender, "scatter", casts))[0] == OK


def wait_for_held(cluster: Cluster, count: int) -> None:
    cluster.until(lambda: cluster.messages("due").count((HELD,)) == count)


def discard_failed(cluster: Cluster) -> None:
    cluster.select("DELETE FROM _mesh_store_messages WHERE attempts > 0")


def test_failed_cast_holds_only_its_senders_later_casts_to_its_key(
    cluster: Cluster, node: Node, broken: set[object]
) -> None:
    cast_all(node, *adds(1), FAULTY, *adds(2), (OTHER, "add", "other key"))
    wait_for_held(cluster, 1)
    cast_all(node, *adds(3))
    send(node, OTHER, *adds("other sender"))
    cluster.outcome(node.call(("Box", "sender"), "delay", "timer"))
    cluster.run(2.5)
    ask(node, "add", "call")
    others = 1, "other sender", "timer", "call"
    assert (cluster.stored(BOX), cluster.stored(OTHER)) == (others, ("other key",))
    broken.clear()
    cluster.settle()
    assert cluster.stored(BOX) == (*others, "faulty", 2, 3)


def test_timers_and_messages_of_workflows_neither_hold_nor_are_held(
    cluster: Cluster, node: Node
) -> None:
    run = "@run", "a"
    cluster.outcome(node.call(("Box", "sender"), "delay", "faulty"))
    cluster.until(lambda: cluster.messages("attempts") == [(1,)])
    cast_all(node, *adds(1), (run, "try", "faulty"), (run, "add", 1))
    send(node, run, FAULTY, *adds(2))
    cluster.run(0.5)
    assert (cluster.stored(BOX), cluster.stored(run)) == ((1, 2), (1,))
    assert cluster.messages("sender") == [(None,)] * 3


@pytest.mark.parametrize("failing", [FAULTY, (BOX, "unknown"), (BOX, "grow"), (BOX, "leak")])
def test_discarding_a_failed_cast_releases_the_casts_of_its_batch(
    cluster: Cluster, node: Node, failing: tuple[Any, ...]
) -> None:
    cast_all(node, *adds(1), failing, *adds(2, 3))
    wait_for_held(cluster, 2)
    assert cluster.stored(BOX) == (1,)
    cluster.run(3)
    discard_failed(cluster)
    cluster.until(lambda: not cluster.messages(), 1.5)
    assert cluster.stored(BOX) == (1, 2, 3)


@pytest.mark.parametrize("operation", ["load", "commit"])
def test_only_the_first_cast_fails_if_the_store_rejects_the_entity(
    cluster: Cluster, node: Node, operation: str
) -> None:
    def is_affected(argument: Any, *_rest: Any) -> bool:
        return writes_box(argument) if operation == "commit" else ("Box", b"sa") in argument

    node.store.reject(operation, is_affected, StoreFailure("rejected"))
    cast_all(node, *adds(1, 2, 3))
    wait_for_held(cluster, 2)
    assert cluster.messages("attempts") == [(1,), (0,), (0,)]
    node.store.repair()
    cluster.settle()
    assert cluster.stored(BOX) == (1, 2, 3)


def test_hold_survives_a_change_of_owner(
    cluster: Cluster, pair: tuple[Node, Node], broken: set[object]
) -> None:
    owner, other = pair
    cast_all(other, FAULTY, *adds(1))
    wait_for_held(cluster, 1)
    owner.kill()
    cluster.owner_of(BOX)
    cast_all(other, *adds(2))
    wait_for_held(cluster, 2)
    broken.clear()
    cluster.settle()
    assert cluster.stored(BOX) == ("faulty", 1, 2)


def test_program_stays_until_it_has_released_the_casts_behind_a_discarded_one(
    cluster: Cluster, node: Node
) -> None:
    cast_all(node, FAULTY, *adds(*range(600)))
    wait_for_held(cluster, 600)
    node.kill()
    discard_failed(cluster)
    node = cluster.start("n1")
    cluster.until(lambda: len(node.host.owner.epochs) == 16)
    cluster.until(lambda: not node.host.inbox.has_casts)
    assert cluster.stored(BOX) == tuple(range(600))


def test_released_cast_that_fails_holds_the_rest(
    cluster: Cluster, node: Node, broken: set[object]
) -> None:
    broken.add("second")
    cast_all(node, FAULTY, *adds(1), (BOX, "try", "second"), *adds(2))
    wait_for_held(cluster, 3)
    broken.remove("faulty")
    wait_for_held(cluster, 1)
    assert cluster.stored(BOX) == ("faulty", 1)
    broken.clear()
    cluster.settle()
    assert cluster.stored(BOX) == ("faulty", 1, "second", 2)


def test_new_casts_follow_a_long_queue_while_it_drains(
    cluster: Cluster, node: Node, broken: set[object]
) -> None:
    cast_all(node, FAULTY, *adds(*range(1000)))
    wait_for_held(cluster, 1000)
    broken.clear()
    cluster.until(lambda: cluster.stored(BOX))
    send(node, OTHER, *adds("other sender"))
    for number in range(1000, 1005):
        cast_all(node, *adds(number))
    cluster.settle()
    items = list(cluster.stored(BOX))
    assert items.index("other sender") < 1000
    items.remove("other sender")
    assert items == ["faulty", *range(1005)]


def test_long_held_queue_is_neither_fetched_nor_rewritten(cluster: Cluster, node: Node) -> None:
    cast_all(node, FAULTY, *adds(*range(1000)))
    wait_for_held(cluster, 1000)
    cluster.select(f"UPDATE _mesh_store_messages SET due = {NEVER} WHERE attempts > 0")
    cluster.run(0.1)
    node.store.operations.clear()
    cluster.run(5)
    assert not {"fetch", "scan", "stalled_casts"} & {*node.store.operations}
    assert 0 < node.store.operations.count("scan_stalled") <= 10
    assert not node.host.inbox.has_casts


def test_sweep_stops_after_the_last_hold(cluster: Cluster, node: Node, broken: set[object]) -> None:
    cast_all(node, FAULTY, *adds(1))
    wait_for_held(cluster, 1)
    broken.clear()
    cluster.settle()
    cluster.run(2.5)
    node.store.operations.clear()
    cluster.run(3)
    assert "scan_stalled" not in node.store.operations


def test_success_releases_large_casts_without_the_sweep_and_despite_a_failed_read(
    cluster: Cluster, node: Node, broken: set[object]
) -> None:
    cast_all(node, FAULTY, *[(BOX, "note", number, LARGE) for number in range(10)])
    wait_for_held(cluster, 10)
    outage = StoreUnavailable("the connection was lost")
    failures = {"read_messages": [outage] * 2, "scan_stalled": [outage] * 1000}
    node.store.fault = lambda name, *_: failures[name].pop() if failures.get(name) else None
    broken.clear()
    cluster.settle()
    assert cluster.stored(BOX) == ("faulty", *range(10))


def test_released_cast_is_a_suspect_after_a_crash(cluster: Cluster, node: Node) -> None:
    cast_all(node, FAULTY, *adds(1))
    wait_for_held(cluster, 1)
    node.kill()
    discard_failed(cluster)
    cluster.start("n1").holds = lambda _turn: True
    cluster.until(lambda: cluster.messages("crashes") == [(1,)])


def test_checksum_covers_the_sender(cluster: Cluster, node: Node) -> None:
    cast_all(node, FAULTY)
    (stored,) = complete(cluster.store.read_messages([1]))
    assert is_intact(stored)
    assert not any(is_intact(stored._replace(sender=each)) for each in (None, b"Box\0sother"))


def test_release_has_limits_for_each_channel_and_for_its_bytes() -> None:
    first, second, third, fourth = (Channel("Box", "", key, b"s") for key in b"a b c d".split())
    casts = [StalledCast(*first, id, HELD, 0) for id in (1, 2, 3)]
    casts += [StalledCast(*second, 4, 100, READ_BYTES), StalledCast(*second, 5, HELD, 0)]
    casts += [StalledCast(*third, 6, HELD, 0), StalledCast(*fourth, 7, 101, 0)]
    barriers = {first: 3, second: 5, third: 6, fourth: 7}
    assert holds.release(casts, 2, 100) == ([1, 2, 4], barriers, [third])
