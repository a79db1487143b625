"""Long polls, on a simulated cluster and with the driver."""

from math import inf
from typing import Any

import pytest

from meshrt.durable.entities import runtime
from meshrt.durable.entities.definition import EntityType
from meshrt.durable.entities.rules import long_polls, owner
from meshrt.durable.entities.rules.caller import Call
from meshrt.durable.entities.rules.protocol import OK, REFUSED, UNAVAILABLE
from meshrt.durable.entities.rules.turn import Handler, Parked, Refusal, Turn
from meshrt.durable.store.interface import encode_key
from meshrt.process.api import Process, spawn
from meshrt.process.behaviours.event_counts import CALL_TIMEOUTS
from meshrt.std import entity
from meshrt.values import call_error
from tests.unit.durable.entities.driving import Steps, failure_of, increment, result_of
from tests.unit.durable.entities.entity_box import BOX, OTHER, ask, writes_box
from tests.unit.durable.entities.entity_cluster import Cluster, Node, behaviour, result

ADDRESS = ("Box", encode_key("a"))


def has_length(state: Any, length: int | None) -> bool:
    return (None if state is None else len(state)) == length


@pytest.fixture(autouse=True)
def guarded_handlers(cluster: Cluster) -> None:
    handlers = cluster.types["Box"].handlers
    read = Handler(lambda _turn, state, _length: (state, state), "", True, False, False, has_length)
    handlers["wait"] = read
    handlers["wait_and_add"] = read._replace(function=handlers["add"].function)


def park(host: Node, caller: Node, length: int | None, timeout: float = inf) -> Call:
    """Start a long poll for a state of this length, and run until `host` has parked it."""
    count = host.host.owner.long_polls.count
    call = caller.call(BOX, "wait", length, timeout=timeout)
    host.cluster.until(lambda: host.host.owner.long_polls.count > count)
    return call


def test_poll_sees_a_state_that_the_next_turn_replaces(pair: tuple[Node, Node]) -> None:
    host, caller = pair
    assert ask(caller, "wait", None) == (OK, ())
    polls = [park(host, host, 2), park(host, caller, 2)]
    calls = [host.call(BOX, "add", item) for item in "xyz"]
    assert host.cluster.outcome(calls[-1]) == (OK, 3)
    assert [host.cluster.outcome(poll) for poll in polls] == [(OK, ("x", "y"))] * 2
    deleted = park(host, caller, None)
    ask(host, "delete")
    assert host.cluster.outcome(deleted) == (OK, ())
    host.cluster.settle()


def test_poll_of_a_watch_runs_after_the_queued_turns(node: Node) -> None:
    def read_change(_turn: Any, state: Any, length: int) -> Any:
        if len(state) == length:
            raise Parked
        return state, state

    handler = Handler(read_change, "", True, False, False, lambda _state, _length: True, True)
    node.cluster.types["Box"].handlers["wait"] = handler
    poll = park(node, node, 0)
    for item in "xyz":
        node.call(BOX, "add", item)
    assert node.cluster.outcome(poll) == (OK, ("x", "y", "z"))
    node.cluster.settle()


def test_owner_frees_a_poll_whose_caller_has_left(pair: tuple[Node, Node]) -> None:
    host, caller = pair
    kept = park(host, caller, 1)
    for node in pair:
        node.host.abandon(park(host, node, 1))
        host.cluster.until(lambda: host.host.owner.long_polls.count == 1, 1)
    ask(host, "add", "x")
    assert host.cluster.outcome(kept) == (OK, ("x",))
    host.cluster.settle()


def test_poll_is_not_answered_from_a_state_that_is_rolled_back(node: Node) -> None:
    ask(node, "add", "x")
    early = park(node, node, 2)
    node.store.reject("commit", writes_box)
    write = node.call(BOX, "add", "lost")
    # This poll is parked because of the uncommitted state, and is ready after the rollback.
    late = node.call(BOX, "wait", 1)
    assert node.cluster.outcome(write)[0] == REFUSED
    assert node.cluster.outcome(late) == (OK, ("x",))
    assert early.status is None
    node.store.repair()
    ask(node, "add", "y")
    assert node.cluster.outcome(early) == (OK, ("x", "y"))
    node.cluster.settle()


def test_poll_is_parked_again_after_a_state_that_cannot_be_stored(node: Node) -> None:
    poll = park(node, node, 1)
    assert ask(node, "grow")[0] != OK
    ask(node, "add", "x")
    assert node.cluster.outcome(poll) == (OK, ("x",))
    node.cluster.settle()


def test_polls_do_not_fill_the_queue(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(owner, "MAX_QUEUE", 2)
    calls = [node.call(BOX, "wait", 2) for _ in range(5)]
    calls += [node.call(BOX, "add", item) for item in "xy"]
    calls.append(node.call(BOX, "wait", 2))
    excess = node.call(BOX, "add", "z")
    assert {node.cluster.outcome(call)[0] for call in calls} == {OK}
    assert "2 requests are waiting" in result(excess)


def test_poll_follows_its_shard_without_a_pin(pair: tuple[Node, Node]) -> None:
    host, caller = pair
    polls = [park(host, host, 1), park(host, caller, 1)]
    host.begin_leaving()
    assert not (host.host.owner.departing or host.host.owner.long_polls.count)
    host.cluster.until(lambda: caller.host.owner.long_polls.count == 2)
    ask(caller, "add", "x")
    assert [host.cluster.outcome(poll) for poll in polls] == [(OK, ("x",))] * 2


def test_poll_that_is_checked_while_its_shard_closes_is_redirected(pair: tuple[Node, Node]) -> None:
    host, caller = pair
    host.holds = lambda _turn: True
    caller.call(BOX, "wait", 1)
    host.cluster.until(lambda: host.started)
    host.begin_leaving()
    host.release_turns()
    host.cluster.until(lambda: caller.host.owner.long_polls.count)


def test_poll_expires_on_both_sides_and_is_never_in_doubt(pair: tuple[Node, Node]) -> None:
    host, caller = pair
    poll = park(host, caller, 1, timeout=0.5)
    assert host.cluster.outcome(poll) == (UNAVAILABLE, "it timed out")
    host.cluster.until(lambda: not host.host.owner.long_polls.count, 0.5)
    host.cluster.settle()


def test_poll_without_a_timeout_is_kept_only_while_its_caller_waits(
    pair: tuple[Node, Node], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(long_polls, "MAX_PARKED_TIME", 0.2)
    host, caller = pair
    poll = park(host, caller, 1)
    host.cluster.until(lambda: poll.attempt == 3)
    caller.host.caller.close(poll)
    host.cluster.settle()


def test_poll_neither_holds_down_the_floor_nor_becomes_obsolete(pair: tuple[Node, Node]) -> None:
    host, caller = pair
    poll = park(host, caller, 3)
    for item in "xyz":
        ask(caller, "add", item)
    assert host.cluster.outcome(poll) == (OK, ("x", "y", "z"))
    (kept,) = host.host.owner.entities[ADDRESS].replies.callers.values()
    assert len(kept.replies) == 1


def test_poll_outlasts_its_owners_and_the_eviction_of_its_caller(cluster: Cluster) -> None:
    caller = cluster.start("caller", behaviour("Other", 0))
    poll = caller.call(BOX, "wait", 1, timeout=inf)
    for name in ("n1", "n2", "n3"):
        host = cluster.start(name)
        cluster.until(lambda host=host: host.host.owner.long_polls.count)
        if name != "n3":
            host.kill()
    caller.writer.discard("evicted")
    cluster.until(lambda: host.host.owner.long_polls.count == 2)
    ask(host, "add", "x")
    assert cluster.outcome(poll) == (OK, ("x",))


def test_poll_decodes_a_stored_state_and_fails_for_an_unreadable_one(node: Node) -> None:
    node.cluster.types["Box"].stays_active = lambda _state: False
    ask(node, "add", "x")
    assert ask(node, "wait", 1) == (OK, ("x",))
    node.cluster.select("UPDATE _mesh_store_states SET checksum = 0")
    status, text = ask(node, "wait", 2)
    assert status == REFUSED and "cannot be read" in text


def test_poll_must_not_change_the_entity(node: Node) -> None:
    status, text = ask(node, "wait_and_add", None)
    assert status == REFUSED and "must not change" in text


def test_entity_is_passivated_early_and_keeps_its_polls(node: Node) -> None:
    node.cluster.types["Box"].stays_active = lambda state: state is not None and len(state) == 2
    entities = node.host.owner.entities
    poll = park(node, node, 2)
    node.cluster.outcome(node.call(OTHER, "get"))
    ask(node, "add", "x")
    assert not entities
    ask(node, "add", "y")
    assert node.cluster.outcome(poll) == (OK, ("x", "y"))
    assert list(entities) == [ADDRESS]
    node.cluster.settle()


@pytest.mark.parametrize("inline", [False, True])
def test_driver_serves_polls_and_refusals(
    counter: EntityType, inline: bool, capfd: pytest.CaptureFixture[str]
) -> None:
    def refuse(_me: Turn, _count: int) -> None:
        raise Refusal("not now")

    def waiter(me: Process, main: Process, minimum: int) -> Steps:
        main.send((yield from wait(me, 1, minimum)))

    def stopped_waiter(me: Process, main: Process) -> Steps:
        main.send((yield from failure_of(wait(me, 1, 9, timeout=inf))).error)

    def body(me: Process) -> Steps:
        yield from add(me, 1)
        spawn(waiter, me, 2)
        spawn(stopped_waiter, me)
        assert (yield from failure_of(wait(me, 1, 9, timeout=1))).error is call_error.NoProcess
        assert not CALL_TIMEOUTS["Main.Counter"]
        assert (yield from failure_of(refused(me, 1))).error == call_error.Refused("not now")
        yield from add(me, 1)
        assert (yield from me.receive()) == 2
        assert runtime.current_driver().host.caller.has_only_long_polls
        yield from entity.restart(me)
        return (yield from me.receive())

    add = counter.call("add", increment)
    refused = counter.call("refuse", refuse, inline=inline)
    wait = counter.call(
        "wait",
        lambda _me, count, _minimum: (count, count),
        inline=inline,
        guard=lambda count, minimum: count >= minimum,
    )
    assert result_of(body) is call_error.NoProcess
    assert not capfd.readouterr().err
