"""A turn's changes to the journal, the run row and retained requests, up to the store."""

from typing import Any

import pytest

from meshrt.durable.entities.rules import owner, protocol
from meshrt.durable.entities.rules import turn as turns
from meshrt.durable.entities.rules.caller import Call
from meshrt.durable.entities.rules.row_changes import MAX_INDEXED_TEXT, check_indexed_text
from meshrt.durable.entities.rules.turn import Handler, Turn
from meshrt.durable.store.checksums import is_intact
from meshrt.durable.store.conformance.rows import entry
from meshrt.durable.store.interface import ID_LIFETIME, NEVER, Commit, Member, encode_key
from meshrt.durable.store.tables import allowance
from meshrt.values.panic import Panic
from tests.unit.durable.entities.entity_box import BOX, OTHER, ask, shard
from tests.unit.durable.entities.entity_cluster import Cluster, Node, complete

KEY = encode_key(BOX[1])
CRASH = ("crash",)
RELEASE = ("release_request", "Box", KEY, b"id")


def perform(turn: Turn, state: Any, *operations: tuple[Any, ...]) -> Any:
    """Call methods of the turn, each given as its name and arguments."""
    for name, *arguments in operations:
        if name == "crash":
            raise Panic("crash")
        getattr(turn, name)(*arguments)
    return state, None


@pytest.fixture(autouse=True)
def _handler(cluster: Cluster) -> None:
    handler = Handler(lambda turn, state, all: perform(turn, state, *all), "", True, False, False)
    cluster.types["Box"].handlers["perform"] = handler


def append(position: int, stream: str = "steps", data: bytes = b"") -> tuple[Any, ...]:
    return "append", stream, position, data


def index(state: str, parent: str = "") -> tuple[Any, ...]:
    return "index", state, 5, 7, parent


def in_one_commit(node: Node, *operations: tuple[Any, ...]) -> list[int | None]:
    """Run a turn for each tuple of operations, and return their statuses."""
    calls = [node.call(BOX, "perform", operation) for operation in operations]
    return [node.cluster.outcome(call)[0] for call in calls]


def journal(cluster: Cluster) -> list[Any]:
    return cluster.select("SELECT stream, position FROM _mesh_store_journal ORDER BY 1, 2")


def runs(cluster: Cluster) -> list[Any]:
    return cluster.select("SELECT state FROM _mesh_store_runs")


def expiries(cluster: Cluster) -> list[Any]:
    return [expiry for (expiry,) in cluster.select("SELECT expiry FROM _mesh_store_requests")]


def retain(node: Node, item: int = 1) -> Call:
    return node.call(BOX, "add", item, id=b"id", is_retained=True)


@pytest.mark.parametrize("operation", [append(0), index("queued")])
def test_row_makes_its_entity_exist(cluster: Cluster, node: Node, operation: Any) -> None:
    in_one_commit(node, (("trim", "steps", 1), RELEASE))
    assert cluster.stored(BOX) is None
    in_one_commit(node, (operation,))
    assert cluster.stored(BOX) == ()


def test_turns_of_a_commit_apply_in_order_unless_they_fail(cluster: Cluster, node: Node) -> None:
    in_one_commit(node, (append(0), append(0, "signals"), index("queued")))
    statuses = in_one_commit(
        node,
        (append(1), append(2), append(1, "signals"), index("running")),
        (append(3), ("trim", "steps", 2), index("waiting", "parent")),
        (("trim", "steps", 0), append(4, data=b"data")),
        (append(5), ("trim", "signals", 9), index("blocked"), CRASH),
    )
    assert statuses == [protocol.OK] * 3 + [protocol.PANICKED]
    assert journal(cluster) == [("signals", 0), ("signals", 1), *(("steps", n) for n in (2, 3, 4))]
    run = "Box", KEY, shard(BOX), "waiting", 5, 7, "parent", "", "", 5, 0, 0, 0
    assert cluster.select("SELECT * FROM _mesh_store_runs") == [run]
    (row,) = complete(cluster.store.read_journal("Box", KEY, "steps", 4, 9))
    assert is_intact(row) and row.data == b"data"
    assert not any(is_intact(row._replace(**change)) for change in ({"data": b""}, {"position": 3}))


def test_deletion_keeps_only_the_rows_of_later_turns(cluster: Cluster, node: Node) -> None:
    cluster.outcome(retain(node))
    in_one_commit(node, (append(0), append(1), index("queued")))
    in_one_commit(
        node,
        (append(2), index("running"), RELEASE),
        (append(3), ("delete",), append(4), index("completed")),
        (append(0), append(1), ("trim", "steps", 1)),
    )
    assert (journal(cluster), runs(cluster)) == ([("steps", 1)], [])
    assert expiries(cluster) != [NEVER]


def test_rolled_back_turn_leaves_no_rows(cluster: Cluster, node: Node) -> None:
    node.call(BOX, "grow")
    # The turn runs again after the rollback. A row of its first run would occur twice.
    assert in_one_commit(node, (append(0),)) == [protocol.OK]
    node.store.reject("commit", lambda commit: commit.runs)
    assert in_one_commit(node, (append(1), index("queued"))) == [protocol.REFUSED]
    assert (journal(cluster), runs(cluster)) == ([("steps", 0)], [])
    cluster.settle()


def test_repeated_call_from_another_node_appends_once(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    host, caller = pair
    ask(caller, "add", 1)
    call = caller.call(BOX, "perform", (append(0),))
    cluster.until(lambda: journal(cluster))
    cluster.connect(host.name, caller.name)
    assert cluster.outcome(call)[0] == protocol.OK and call.attempt == 2


def test_read_only_turn_cannot_change_rows(node: Node) -> None:
    for operation in append(0), ("trim", "steps", 1), index("queued"), RELEASE:
        assert ask(node, "perform", (operation,), is_read_only=True)[0] == protocol.REFUSED


def test_text_that_postgresql_would_reject_fails_the_turn(node: Node) -> None:
    too_long = "é" * (MAX_INDEXED_TEXT // 2 + 1)
    for operation, error in {
        append(0, "a\0"): "the stream name must not contain a NUL character",
        ("trim", too_long, 1): "the stream name has 1538 bytes, but the limit is 1536",
        index("\0"): "the state of the run must not contain a NUL character",
        index("queued", too_long): "the parent of the run has 1538 bytes, but the limit is 1536",
    }.items():
        assert ask(node, "perform", (operation,)) == (protocol.PANICKED, error)
    with pytest.raises(Panic, match="the name is not valid Unicode"):
        check_indexed_text("\ud800", "name")


def test_journal_rows_count_towards_the_size_limits(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    def write(turn: Turn, state: Any, size: int) -> Any:
        return perform(turn, state, append(0, data=bytes(size)))

    cluster.types["Box"].handlers["write"] = Handler(write, "", True, False, False)
    monkeypatch.setattr(owner, "BATCH_BYTES", 1000)
    monkeypatch.setattr(turns, "_MAX_WRITE_BYTES", 2000)
    assert "of one turn exceed" in ask(node, "write", 2000)[1]
    cluster.outcome(node.call(OTHER, "get"))
    sizes: list[int] = []
    node.store.reject("commit", lambda commit: sizes.append(len(commit.journal)))
    for call in [node.call(target, "write", 1000) for target in (BOX, OTHER)]:
        cluster.outcome(call)
    assert [size for size in sizes if size] == [1, 1] and node.host.owner.uncommitted == 0
    assert allowance(Commit(Member(1, "", ()), journal=[entry(0, bytes(1 << 20))])) > 1


def test_retained_request_is_deduplicated_until_a_day_after_its_release(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    _, caller = pair
    assert cluster.outcome(retain(caller)) == (protocol.OK, 1)
    cluster.skew += 10 * ID_LIFETIME
    # A repetition that is not retained does not release the row.
    assert ask(caller, "add", 1, id=b"id") == (protocol.OK, 1) and expiries(cluster) == [NEVER]
    cluster.outcome(caller.call(OTHER, "perform", (RELEASE,)))
    cluster.skew += ID_LIFETIME // 2
    assert ask(caller, "add", 1, id=b"id") == (protocol.OK, 1)
    cluster.skew += ID_LIFETIME
    assert ask(caller, "add", 1, id=b"id") == (protocol.OK, 2)


@pytest.mark.parametrize("is_committed", [True, False])
def test_repetition_retains_an_existing_row(
    cluster: Cluster, node: Node, is_committed: bool
) -> None:
    first = node.call(BOX, "add", 1, id=b"id")
    if is_committed:
        cluster.outcome(first)
        assert cluster.outcome(retain(node, 2))[0] == protocol.REFUSED
        assert expiries(cluster) != [NEVER]
    assert cluster.outcome(retain(node)) == (protocol.OK, 1) and expiries(cluster) == [NEVER]


def test_retained_call_is_not_sent_after_an_eviction(node: Node) -> None:
    node.host.caller.is_paused = True
    retained, plain = retain(node), node.call(BOX, "add", 1)
    node.writer.discard("evicted")
    assert (retained.status, plain.status) == (protocol.UNAVAILABLE, None)
