"""Delivery of stored messages and the limits of the cache, in a simulated cluster."""

from math import inf
from typing import Any

import pytest

from meshrt.durable.entities.rules import (
    host,
    inbox,
    protocol,
)
from meshrt.durable.entities.rules.protocol import OK, REFUSED
from meshrt.durable.entities.rules.turn import Turn
from meshrt.durable.store import tables
from meshrt.durable.store.interface import (
    DELETE,
    READ_BYTES,
    encode_key,
)
from meshrt.durable.store.shards import shard_of
from tests.unit.durable.entities.entity_box import (
    BOX,
    HANDLERS,
    LARGE,
    OTHER,
    ask,
    cast_all,
    rows,
)
from tests.unit.durable.entities.entity_cluster import Cluster, Node, behaviour, cast


@pytest.fixture
def host_of_two(cluster: Cluster) -> Node:
    """Return the only node, which also hosts the type `Slow`. Its turns do not finish."""
    cluster.types["Slow"] = behaviour("Slow", (), **HANDLERS)
    node = cluster.start("n1")
    node.holds = lambda turn: turn.request.type == "Slow"
    cluster.until(lambda: node.host.held)
    return node


def lose_receipts(node: Node) -> None:
    """Make the node fetch its own casts."""
    node.store.loses_answer = lambda name, *rest: name == "commit" and rest[0].messages


def disable_polls(node: Node) -> None:
    node.cluster.settle()
    node.host.inbox.scanner.poll_at = inf
    node.store.operations.clear()


# Fairness.


@pytest.mark.parametrize(("limit", "value"), [("MAX_BUSY", 3), ("MAX_BYTES", 250)])
def test_full_type_does_not_delay_another(
    cluster: Cluster, host_of_two: Node, monkeypatch: pytest.MonkeyPatch, limit: str, value: int
) -> None:
    node = host_of_two
    monkeypatch.setattr(inbox, limit, value)
    cast_all(node, *((("Slow", str(key)), "add", bytes(100)) for key in range(8)))
    cast_all(node, (OTHER, "add", 1))
    ask(node, "schedule", 50, None, 1)
    cluster.until(lambda: cluster.stored(BOX) and cluster.stored(OTHER), 1)
    assert len(node.host.owner.running) == 3
    node.release_turns()
    cluster.settle()
    assert [cluster.stored(("Slow", str(key))) for key in range(8)] == [(bytes(100),)] * 8


def test_types_take_turns_to_fetch(
    cluster: Cluster, host_of_two: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    node, types = host_of_two, list[str]()
    monkeypatch.setattr(inbox, "FETCH_LIMIT", 1)
    node.host.inbox._fetch_limit = 1
    lose_receipts(node)
    node.store.reject("fetch", lambda name, *_: types.append(name))
    cast_all(node, *(((name, key), "add", 1) for name in ("Slow", "Box") for key in "abc"))
    cluster.until(lambda: len(types) >= 6)
    assert types[:6] == ["Slow", "Box"] * 3


@pytest.mark.parametrize("is_timer", [False, True])
def test_endless_entity_does_not_starve_another(
    cluster: Cluster, monkeypatch: pytest.MonkeyPatch, is_timer: bool
) -> None:
    def loop(turn: Turn, state: Any) -> Any:
        cast(turn, ("Box", str(turn.key)), "loop")
        return state, None

    monkeypatch.setattr(inbox, "MAX_BUSY", 1)
    node = cluster.start("n1", behaviour("Box", (), loop=loop, **HANDLERS))
    cast_all(node, (OTHER, "loop"))
    ask(node, *(("schedule", 50, None, 1) if is_timer else ("send", "add", (1,))))
    cluster.until(lambda: cluster.stored(BOX), 1)


def test_backlog_is_fetched_in_order_and_in_shares(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(inbox, "_SHARED_MESSAGES", 4)
    lose_receipts(node)
    disable_polls(node)
    node.holds = lambda turn: turn.message is not None
    cast_all(node, *((target, "add", number) for target in (BOX, OTHER) for number in range(9)))
    cluster.until(lambda: node.host.inbox.busy)
    assert list(node.host.inbox.busy.values()) == [2, 2]
    node.release_turns()
    cluster.settle()
    assert cluster.stored(BOX) == cluster.stored(OTHER) == tuple(range(9))


def test_large_backlogs_are_fetched_in_limited_bytes(cluster: Cluster, node: Node) -> None:
    disable_polls(node)
    node.holds = lambda turn: turn.message is not None
    cast_all(
        node, *((target, "note", number, LARGE) for target in (BOX, OTHER) for number in range(6))
    )
    cluster.until(lambda: len(node.host.inbox.busy) == 2, 1)
    assert list(node.host.inbox.busy.values()) == [READ_BYTES // len(LARGE)] * 2
    node.release_turns()
    cluster.settle()
    assert cluster.stored(BOX) == cluster.stored(OTHER) == tuple(range(6))


def test_newest_cast_does_not_wait_for_a_long_pass(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(inbox, "MAX_BUSY", 1)
    monkeypatch.setattr(inbox, "_MAX_WAITING", 2)
    monkeypatch.setattr(inbox.Inbox.expect, "__defaults__", (2,))
    monkeypatch.setattr(tables, "_CASTS_PER_SCAN", 2)
    monkeypatch.setattr(tables, "_SCAN_CASTS", tables._SCAN_CASTS.replace("< 256", "< 2"))
    monkeypatch.setattr(tables, "_NEWEST_CASTS", tables._NEWEST_CASTS.replace(" 64", " 1"))
    order: list[bytes] = []
    node.holds = lambda turn: turn.message is not None and bool(order.append(turn.message.key))
    keys = sorted(map(str, range(40)), key=lambda key: shard_of("Box", encode_key(key)))
    cast_all(node, *((("Box", key), "add", 1) for key in keys))
    cluster.settle()
    assert len(set(order)) == 40 and order.index(encode_key(keys[-1])) < 10


def test_scans_find_the_entities_that_exceed_the_waiting_list(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(inbox, "MAX_BUSY", 1)
    monkeypatch.setattr(inbox, "_MAX_WAITING", 2)
    monkeypatch.setattr(inbox.Inbox.expect, "__defaults__", (2,))
    monkeypatch.setattr(tables, "_CASTS_PER_SCAN", 2)
    monkeypatch.setattr(tables, "_SCAN_CASTS", tables._SCAN_CASTS.replace("< 256", "< 2"))
    monkeypatch.setattr(tables, "_NEWEST_CASTS", tables._NEWEST_CASTS.replace(" 64", " 0"))
    disable_polls(node)
    node.holds = lambda turn: turn.message is not None
    cast_all(node, *((("Box", str(key)), "add", 1) for key in range(16)))
    cluster.run(0.3)
    assert 4 <= len(node.host.inbox._waiting["Box"]) <= 5 and not node.host.inbox.is_idle
    node.release_turns()
    cluster.settle()
    assert node.host.inbox.is_idle


# Direct delivery and hints.


def test_local_cast_costs_one_statement(cluster: Cluster) -> None:
    def count_down(turn: Turn, state: Any, left: int) -> Any:
        if left:
            cast(turn, BOX, "count_down", left - 1)
        return (*state, left), None

    node = cluster.start("n1", behaviour("Box", (), count_down=count_down))
    ask(node, "count_down", 0)
    disable_polls(node)
    ask(node, "count_down", 10)
    cluster.until(lambda: not node.host.inbox.has_casts)
    assert [name for name in node.store.operations if name != "view"] == ["commit"] * 11
    assert cluster.stored(BOX) == (0, *range(10, -1, -1))


def test_direct_cast_does_not_overtake_one_whose_hint_was_lost(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    receiver, sender = pair
    remote = next(each for key in "bcdefgh" if cluster.owner_of(each := ("Box", key)) is sender)
    disable_polls(receiver)
    receiver.loses_hints = True
    cluster.outcome(sender.call(remote, "send", "add", (1,)))
    cluster.run(0.1)
    assert cluster.stored(BOX) is None
    ask(receiver, "send", "add", (2,))
    cluster.settle()
    assert cluster.stored(BOX) == (1, 2)


@pytest.mark.parametrize("route", ["notice", "summary", "poll"])
@pytest.mark.parametrize("request_", [("send", "add", (1,)), ("schedule", 0, None, 1)])
def test_message_of_another_node_is_found(
    cluster: Cluster,
    pair: tuple[Node, Node],
    monkeypatch: pytest.MonkeyPatch,
    route: str,
    request_: Any,
) -> None:
    receiver, sender = pair
    remote = next(each for key in "bcdefgh" if cluster.owner_of(each := ("Box", key)) is sender)
    receiver.loses_hints = route == "poll"
    if route != "poll":
        disable_polls(receiver)
    if route == "summary":
        monkeypatch.setattr(host, "FETCH_LIMIT", 0)
    sender.call(remote, *request_)
    cluster.until(lambda: cluster.stored(BOX), 1)
    assert ("scan" in receiver.store.operations) == (route != "notice")


@pytest.mark.parametrize("after", [0, 100])
def test_local_timer_does_not_wait_for_the_next_poll(
    cluster: Cluster, node: Node, after: int
) -> None:
    disable_polls(node)
    ask(node, "schedule", after, None, 1)
    assert not node.host.inbox.has_casts
    cluster.until(lambda: cluster.stored(BOX), 1)
    assert ("scan" in node.store.operations) == bool(after)


def test_cast_for_a_busy_entity_follows_without_a_poll(cluster: Cluster, node: Node) -> None:
    disable_polls(node)
    node.holds = lambda turn: turn.key == "a"
    ask_other = node.call(OTHER, "schedule", 0, None, 1)
    cluster.until(lambda: ask_other.status is not None and node.host.inbox.busy)
    assert not (node.host.inbox.has_casts or node.host.inbox.is_idle)
    cast_all(node, (BOX, "add", 2))
    cluster.outcome(node.call(OTHER, "schedule", 0, None, 3))
    assert node.host.inbox.has_casts and list(node.host.inbox.busy.values()) == [1]
    node.release_turns()
    cluster.settle()
    assert cluster.stored(BOX) == (1, 2, 3)


def test_timers_follow_older_casts_across_fetches(
    cluster: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    def burst(turn: Turn, state: Any) -> Any:
        for number in range(12):
            cast(turn, BOX, "add", number, after=None if number < 5 else 0)
        return state, None

    monkeypatch.setattr(inbox, "_SHARED_MESSAGES", 2)
    node = cluster.start("n1", behaviour("Box", (), burst=burst, **HANDLERS))
    ask(node, "get")
    disable_polls(node)
    lose_receipts(node)
    ask(node, "burst")
    cluster.settle()
    assert cluster.stored(BOX) == tuple(range(12))


def test_timer_whose_cancellation_is_uncommitted_does_not_run(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(inbox, "_SHARED_MESSAGES", 1)
    ask(node, "schedule", 100, b"t", 1)
    node.store.reject("commit", lambda commit: commit.cancelled)
    call = node.call(BOX, "cancel", "t")
    cluster.run(0.6)
    assert not node.host.inbox.busy and 0 < node.store.operations.count("fetch") < 13
    node.store.repair()
    assert cluster.outcome(call) == (OK, None)
    cluster.settle()
    assert cluster.stored(BOX) == ()


@pytest.mark.parametrize("reason", ["paused", "leaving"])
def test_closed_inbox_delivers_nothing(cluster: Cluster, node: Node, reason: str) -> None:
    if reason == "paused":
        node.host.inbox.is_paused = True
    else:
        node.begin_leaving()
    cluster.run(0.05)
    node.store.operations.clear()
    cast_all(node, (BOX, "add", 1))
    cluster.run(0.2)
    assert cluster.stored(BOX) is None
    assert not {"fetch", "scan", "due_queues"} & set(node.store.operations)


def test_message_that_must_run_again_is_not_overtaken(cluster: Cluster, node: Node) -> None:
    disable_polls(node)
    node.holds = lambda turn: turn.key == "a"
    cast_all(node, (BOX, "add", 1), (BOX, "add", 2))
    cluster.until(lambda: node.host.owner.running)
    (turn,) = node.host.owner.running
    turn.fail("", protocol.REDIRECTED)
    node.host.owner.finish(turn, cluster.now)
    node.release_turns()
    cluster.settle()
    assert cluster.stored(BOX) == (1, 2)


def test_deletion_by_an_operator_works_on_an_unreadable_state(cluster: Cluster, node: Node) -> None:
    ask(node, "add", 1)
    node.host.owner.cache.passivate(inf)
    cluster.select("UPDATE _mesh_store_states SET state = 'text'")
    cast_all(node, (BOX, DELETE))
    cluster.settle()
    assert ask(node, "get") == (OK, ())


@pytest.mark.parametrize("handler", ["get", "fill"])
def test_deletion_by_state_type_keeps_an_upgraded_entity(
    cluster: Cluster, node: Node, handler: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    ask(node, "add", 1)
    node.host.owner.cache.passivate(inf)
    monkeypatch.setattr(cluster.types["Box"], "state_type", "New")
    monkeypatch.setattr(cluster.types["Box"], "upgrades", {"State": lambda _turn, old: old})
    ask(node, handler)
    cast_all(node, (BOX, DELETE, "State"))
    cluster.run(0.3)
    # A read upgrades the state only in memory.
    assert cluster.stored(BOX) == (None if handler == "get" else (1, 0))


# The cache.


def store_large_states(node: Node, name: str, count: int, size: int) -> list[tuple[str, str]]:
    targets = [(name, str(key)) for key in range(count)]
    for call in [node.call(target, "add", bytes(size)) for target in targets]:
        assert node.cluster.outcome(call) == (OK, 1)
    return targets


def test_cache_is_limited_in_bytes(node: Node) -> None:
    node.configure(max_bytes=3500)
    store_large_states(node, "Box", 6, 1000)
    assert [key for _, key in node.host.owner.entities] == [b"s3", b"s4", b"s5"]


def test_load_is_limited_in_bytes(cluster: Cluster, node: Node) -> None:
    targets = store_large_states(node, "Box", 6, len(LARGE))
    node.host.owner.cache.passivate(inf)
    calls = [node.call(target, "add", 1) for target in targets]
    node.store.operations.clear()
    assert [cluster.outcome(call) for call in calls] == [(OK, 2)] * 6
    assert node.store.operations.count("load") == 2


def test_busy_states_of_one_type_pause_only_its_loads(cluster: Cluster, host_of_two: Node) -> None:
    node, holds = host_of_two, host_of_two.holds
    node.release_turns()
    *busy, waiting = store_large_states(node, "Slow", 3, 1000)
    node.host.owner.cache.passivate(inf)
    node.configure(max_bytes=1500)
    node.holds = holds
    calls = [node.call(target, "add", 1) for target in busy]
    cluster.until(lambda: len(node.host.owner.running) == 2)
    calls.append(node.call(waiting, "add", 1))
    assert ask(node, "add", 1, id=b"x") == (OK, 1)
    assert len(node.host.owner.running) == 2
    node.release_turns()
    assert [cluster.outcome(call) for call in calls] == [(OK, 2)] * 3


def test_reloaded_code_decodes_the_state_again_once_the_entity_is_idle(
    cluster: Cluster, node: Node
) -> None:
    calls = [node.call(BOX, "add", 1)]
    node.host.types["Box"] = behaviour(
        "Box", (), size=lambda _turn, state: (state, len(state)), **HANDLERS
    )  # type: ignore[index]
    calls.append(node.call(BOX, "add", 2))
    assert [cluster.outcome(call) for call in calls] == [(OK, 1), (OK, 2)]
    assert ask(node, "size") == (OK, 2)
    cluster.settle()


# Calls from handlers.


@pytest.mark.parametrize(
    ("request_", "is_read"),
    [
        (("get",), True),
        (("rebuild",), True),
        (("add", 2), False),
        (("spoil",), False),
        (("delete",), False),
        (("publish",), False),
        (("cancel", "t"), False),
        (("send", "add", (2,)), False),
    ],
)
def test_read_only_call_is_refused_if_it_changes_anything(
    cluster: Cluster, request_: Any, is_read: bool
) -> None:
    box = behaviour(
        "Box",
        (),
        rebuild=lambda _turn, state: (tuple(list(state)), None),  # noqa: C414
        spoil=lambda _turn, _state: (print, None),
        publish=lambda turn, state: (state, setattr(turn, "effects", [pytest.fail])),
        **HANDLERS,
    )
    cluster.start("n1", box)
    caller = cluster.start("n2", behaviour("Other", ()))
    ask(caller, "add", 1)
    before = rows(cluster)
    status, text = ask(caller, *request_, is_read_only=True)
    assert status == OK if is_read else (status, "use a cast" in text) == (REFUSED, True)
    assert (rows(cluster), cluster.messages()) == (before, [])


def test_overlapping_timers_do_not_wait_for_a_regular_poll(node: Node) -> None:
    node.configure(lease=5.0)
    delays = (300, 420, 540)
    for delay in delays:
        node.call(BOX, "schedule", delay, None, delay)
    node.cluster.until(node.cluster.messages)
    for count, (due,) in enumerate(node.cluster.messages("due"), 1):
        node.cluster.until(lambda count=count: node.cluster.stored(BOX) == delays[:count])
        # The poll, the scan, the fetch and the commit take a few ticks of virtual time.
        assert 0 <= node.wall() - due < 100
