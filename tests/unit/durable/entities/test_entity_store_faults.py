"""Entities under store operations that fail, in a simulated cluster."""

from collections.abc import Callable
from math import inf
from typing import Any

import pytest

from meshrt.durable.entities.rules import owner
from meshrt.durable.entities.rules.protocol import OK, REFUSED, UNKNOWN
from meshrt.durable.store.interface import (
    Commit,
    StoreFailure,
    StoreUnavailable,
)
from tests.unit.durable.entities.entity_box import (
    BOX,
    OTHER,
    ask,
    cast_all,
    shard,
    writes_box,
)
from tests.unit.durable.entities.entity_cluster import LOCKED, Cluster, Node, complete

DAMAGED = StoreFailure("the page is damaged")


def first(count: int, condition: Callable[..., object]) -> Callable[..., bool]:
    """Return a condition that holds only the first `count` times that `condition` does."""
    remaining = iter(range(count))
    return lambda *arguments: bool(condition(*arguments)) and next(remaining, None) is not None


# Resolution.


@pytest.mark.parametrize("is_applied", [False, True])
@pytest.mark.parametrize("lost_resolutions", [0, 2])
def test_failed_commit_takes_effect_once(
    cluster: Cluster, node: Node, is_applied: bool, lost_resolutions: int
) -> None:
    fails = first(1, lambda name, *rest: name == "commit" and rest[0].messages)
    loses_resolution = first(lost_resolutions, lambda name, *_: name == "resolve")
    node.store.fault = lambda *operation: LOCKED if not is_applied and fails(*operation) else None
    node.store.loses_answer = lambda *operation: fails(*operation) or loses_resolution(*operation)
    members = cluster.members()
    assert ask(node, "post", "b", 2, b"") == (OK, None)
    cluster.settle()
    assert (cluster.stored(OTHER), len(node.started), cluster.members()) == ((0, 1), 3, members)
    assert node.store.operations.count("resolve") == 1 + lost_resolutions
    assert not node.log


def test_commit_in_doubt_is_not_answered_before_its_resolution(
    cluster: Cluster, node: Node
) -> None:
    node.store.loses_answer = lambda name, *rest: name == "commit" and writes_box(rest[0])
    node.store.reject("resolve", lambda *_: True)
    call = node.call(BOX, "add", 1)
    cluster.until(lambda: "resolve" in node.store.operations)
    node.store.operations.clear()
    cluster.run(0.1)
    assert (node.writer.error, node.log) == (str(LOCKED), [])
    cluster.run(0.9)
    assert (call.status, cluster.stored(BOX), node.log[0]) == (None, (1,), str(LOCKED))
    assert set(node.store.operations) == {"resolve"} and len(node.store.operations) < 25
    node.store.repair()
    cluster.until(lambda: node.log[-1] == "the store is available again")
    assert (cluster.outcome(call), node.writer.error) == ((OK, 1), "")


def test_late_commit_is_rejected_after_its_resolution(cluster: Cluster, node: Node) -> None:
    late: list[Commit] = []
    node.store.reject("commit", lambda commit: commit.messages and not late.append(commit))
    call = node.call(BOX, "post", "b", 1, b"")
    cluster.until(lambda: len(late) == 2)
    assert complete(cluster.store.commit(late[0])) is None
    node.store.repair()
    assert cluster.outcome(call) == (OK, None)
    cluster.settle()
    assert cluster.stored(OTHER) == (0,)


def test_read_writes_nothing_and_does_not_renew_the_membership(
    cluster: Cluster, node: Node
) -> None:
    ask(node, "add", 1)
    node.configure(lease=100)
    confirmed_at = node.writer.confirmed_at
    assert ask(node, "get") == (OK, (1,))
    assert ("is_current" in node.store.operations, node.writer.confirmed_at) == (True, confirmed_at)


# Bisection.


@pytest.mark.parametrize("has_call", [False, True])
def test_long_lock_keeps_the_order_of_casts(cluster: Cluster, node: Node, has_call: bool) -> None:
    node.store.reject("commit", writes_box, StoreUnavailable("locked", is_external=True))
    cast_all(node, (BOX, "add", 1))
    call = node.call(BOX, "add", 0) if has_call else None
    cluster.until(lambda: any("keeps rejecting" in line for line in node.log))
    cast_all(node, (BOX, "add", 2))
    node.store.repair()
    cluster.settle()
    assert (cluster.stored(BOX), call and call.status) == ((1, 2), REFUSED if has_call else None)
    assert has_call or [turn.request.handler for turn in node.started].count("add") == 2


@pytest.mark.parametrize("error", [LOCKED, DAMAGED])
def test_rejected_key_fails_only_itself(cluster: Cluster, node: Node, error: Any) -> None:
    ask(node, "add", 0)
    node.store.reject("commit", writes_box, error)
    calls = [node.call(("Box", key), "add", 1) for key in "bcadefg"]
    rejected = calls.pop(2)
    assert [cluster.outcome(call) for call in calls] == [(OK, 1)] * 6
    assert (cluster.outcome(node.call(OTHER, "add", 2)), rejected.status) == ((OK, 2), None)
    text = f"the store keeps rejecting its changes ({error})"
    assert cluster.outcome(rejected) == (REFUSED, text)
    assert f'Box("a"): {text}' in node.log
    assert (str(error) in node.log) == (error is DAMAGED)
    assert node.store.operations.count("resolve") < 16
    assert ask(node, "get") == (OK, (0,))
    cluster.settle()


@pytest.mark.parametrize("id_", [None, b"x"])
def test_refused_call_leaves_no_reply_behind(
    cluster: Cluster, pair: tuple[Node, Node], id_: bytes | None
) -> None:
    owner_node, caller = pair
    owner_node.store.reject("commit", writes_box)
    calls = [caller.call(BOX, "add", 1, id=id_)]
    cluster.until(lambda: owner_node.host.owner.bisection.due_at < inf)
    # The repetition waits behind the first attempt.
    owner_node.holds = lambda _turn: True
    cluster.connect("n1", "n2")
    cluster.until(lambda: owner_node.log)
    owner_node.store.repair()
    owner_node.release_turns()
    status, _ = cluster.outcome(calls[0])
    assert (status, cluster.stored(BOX)) in [(OK, (1,)), (UNKNOWN, None)]
    cluster.settle()


def test_brief_lock_fails_nothing(cluster: Cluster, node: Node) -> None:
    for round_ in (1, 2, 3):
        node.store.reject("commit", writes_box)
        calls = [node.call(target, "add", 1) for target in (BOX, OTHER)]
        cluster.run(0.5)
        node.store.repair()
        assert [cluster.outcome(call) for call in calls] == [(OK, round_)] * 2
    assert (len(node.started), node.log) == (6, [])


def test_two_slow_failures_refuse_nothing(cluster: Cluster, node: Node) -> None:
    def stalls(commit: Commit) -> bool:
        cluster.now += 5 * writes_box(commit)
        return writes_box(commit)

    node.store.reject("commit", first(2, stalls))
    assert ask(node, "add", 1, timeout=60) == (OK, 1)


def test_entity_starts_no_turn_while_it_waits_for_its_own_commit(
    cluster: Cluster, node: Node
) -> None:
    node.store.reject("commit", writes_box)
    calls = [node.call(BOX, "add", 1)]
    cluster.until(lambda: cluster.now + 0.1 < node.host.owner.bisection.due_at < inf)
    calls.append(node.call(BOX, "add", 2))
    cluster.run(0.05)
    assert len(node.started) == 1
    node.store.repair()
    assert [cluster.outcome(call) for call in calls] == [(OK, 1), (OK, 2)]


def test_turn_that_has_seen_a_refused_state_runs_again(cluster: Cluster, node: Node) -> None:
    node.store.reject("commit", writes_box)
    node.holds = lambda turn: turn.request.handler == "get"
    write, read = node.call(BOX, "add", 1), node.call(BOX, "get")
    assert cluster.outcome(write)[0] == REFUSED
    node.release_turns()
    assert cluster.outcome(read) == (OK, ())
    cluster.settle()


def test_cast_for_a_rejected_key_is_postponed(cluster: Cluster, node: Node) -> None:
    node.store.reject("commit", writes_box)
    cast_all(node, (BOX, "add", 1), (OTHER, "add", 1))
    cluster.until(lambda: cluster.messages("attempts") == [(1,)])
    assert (cluster.stored(BOX), cluster.stored(OTHER)) == (None, (1,))
    node.store.repair()
    cluster.settle()
    assert cluster.stored(BOX) == (1,)


def test_locked_message_row_delays_only_its_entity(cluster: Cluster, node: Node) -> None:
    node.store.reject("commit", lambda c: any(row[0] == 1 for row in (*c.consumed, *c.retries)))
    cast_all(node, (BOX, "add", 1), (OTHER, "add", 1))
    cluster.until(lambda: len([turn for turn in node.started if turn.key == "a"]) == 2)
    assert (cluster.messages("id, attempts"), cluster.stored(OTHER)) == ([(1, 0)], (1,))
    assert node.store.operations.count("resolve") < 30
    node.store.repair()
    cluster.settle()
    assert cluster.stored(BOX) == (1,)


# Claims.


def test_locked_claim_delays_only_its_shard(cluster: Cluster) -> None:
    node = cluster.start("n1")
    node.store.reject("commit", lambda commit: shard(BOX) in commit.claim)
    cluster.until(lambda: len(node.host.held) == 7, 1)
    assert (cluster.outcome(node.call(OTHER, "add", 1)), node.log) == ((OK, 1), [])
    node.store.operations.clear()
    cluster.run(1.2)
    assert node.log[0] == f"cannot claim or release shards and leases: {LOCKED}"
    assert node.store.operations.count("resolve") < 30
    node.store.repair()
    assert ask(node, "add", 1) == (OK, 1)
    cluster.settle()


def test_locked_release_delays_only_its_shard(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    leaver, other = pair
    leaver.store.reject("commit", lambda commit: shard(BOX) in commit.release)
    leaver.begin_leaving()
    cluster.until(lambda: len(other.host.held) == 7, 1)
    leaver.store.repair()
    assert ask(other, "add", 1) == (OK, 1)
    cluster.settle()


def test_claim_that_has_failed_is_committed_apart_from_turns(cluster: Cluster) -> None:
    node, rejected = cluster.start("n1"), list[Commit]()
    node.store.reject("commit", lambda c: shard(BOX) in c.claim and not rejected.append(c))
    for number in range(1, 20):
        assert cluster.outcome(node.call(OTHER, "add", 1)) == (OK, number)
    assert len(rejected) > 4 and not any(commit.states for commit in rejected)


def test_failed_release_of_a_lease_is_repeated(cluster: Cluster, node: Node) -> None:
    leases = "SELECT released FROM _mesh_store_claims WHERE name = 'lease:x'"
    node.host.to_claim["lease:x"] = None
    cluster.until(lambda: cluster.select(leases) == [(0,)])
    node.store.reject("commit", first(1, lambda commit: commit.release))
    node.host.to_release["lease:x"] = None
    cluster.until(lambda: cluster.select(leases) == [(1,)], 1)
    assert "lease:x" not in node.host.held


# Messages that no longer exist.


@pytest.mark.parametrize(
    "change", ["DELETE FROM {}", "UPDATE {} SET checksum = 1, due = 1 << 62, sender = NULL"]
)
@pytest.mark.parametrize("lookup_fails", [False, True])
def test_vanished_message_has_no_effect(
    cluster: Cluster, node: Node, change: str, lookup_fails: bool
) -> None:
    node.holds = lambda turn: turn.message is not None
    node.store.reject("missing_messages", first(lookup_fails, lambda _messages: True))
    cast_all(node, *((BOX, "add", number) for number in (1, 2, 3)), (OTHER, "add", 1))
    call = node.call(BOX, "add", 4)
    # An operator discards the message, or a failover loses it and another one gets its id.
    cluster.select(change.format("_mesh_store_messages") + " WHERE id = 2")
    node.release_turns()
    assert cluster.outcome(call) == (OK, 2)
    cluster.until(lambda: not node.leftovers())
    assert (cluster.stored(BOX), cluster.stored(OTHER), node.log) == ((1, 4, 3), (1,), [])


# Reads and evictions.


@pytest.mark.parametrize("id_", [None, b"x"])
def test_row_that_cannot_be_loaded_fails_only_its_calls(
    cluster: Cluster, node: Node, id_: bytes | None
) -> None:
    bad = ("Box", b"sa") if id_ is None else ("Box", b"sa", id_)
    node.store.reject("load", lambda states, ids: bad in (*states, *ids), DAMAGED)
    damaged, behind = node.call(BOX, "add", 1, id=id_), node.call(BOX, "get")
    calls = [node.call(("Box", key), "add", 1, id=b"y") for key in "bcdef"]
    assert cluster.outcome(damaged) == (REFUSED, str(DAMAGED))
    assert cluster.outcome(behind) == ((REFUSED, str(DAMAGED)) if id_ is None else (OK, ()))
    assert [cluster.outcome(call) for call in calls] == [(OK, 1)] * 5
    cluster.settle()
    node.store.repair()
    assert ask(node, "add", 1, id=id_) == (OK, 1)


@pytest.mark.parametrize("name", ["load", "fetch", "scan", "due_queues"])
def test_failing_read_backs_off_and_delays_only_its_own_kind(
    cluster: Cluster, node: Node, name: str
) -> None:
    ask(node, "schedule", 50, None, 1)
    node.store.reject(name, lambda *_: True)
    cold = node.call(OTHER, "add", 1)
    cluster.run(0.1)
    assert not (node.log or node.writer.error)
    cluster.run(0.4)
    assert ask(node, "add", 0)[0] == OK
    assert node.store.operations.count(name) < 18
    # The polls between the scans succeed.
    assert name == "scan" or node.log[0] == str(LOCKED)
    node.store.repair()
    assert cluster.outcome(cold) == (OK, 1)
    cluster.settle()
    assert sorted(cluster.stored(BOX)) == [0, 1]


def test_messages_that_cannot_be_fetched_delay_only_their_entity(
    cluster: Cluster, node: Node
) -> None:
    node.store.loses_answer = lambda name, *rest: name == "commit" and rest[0].messages
    node.store.reject(
        "fetch", lambda _type, entities, *_: b"sa" in dict(entities).values(), DAMAGED
    )
    cast_all(node, *((("Box", key), "add", 1) for key in "abcdef"))
    cluster.until(lambda: cluster.messages("key") == [(b"sa",)], 2)
    node.store.repair()
    cluster.settle()
    assert cluster.stored(BOX) == (1,)


def test_member_that_cannot_be_evicted_does_not_protect_another(cluster: Cluster) -> None:
    nodes = [cluster.start(name) for name in ("n1", "n2", "n3")]
    cluster.run(0.3)
    survivor, second, locked = sorted(nodes, key=lambda node: node.host.membership.me.id)
    locked_id = locked.host.membership.me.id
    survivor.store.reject("evict", lambda member, _seq: member == locked_id)
    second.store.fault = survivor.store.fault
    locked.kill()
    cluster.run(0.6)
    second.kill()
    # Waiting calls make the member read the view more often than it retries an eviction.
    for key in "abcdefgh":
        survivor.call(("Box", key), "get")
    cluster.until(lambda: len(cluster.members()) == 2, 2)
    newcomer = cluster.start("n4")
    newcomer.store.fault = survivor.store.fault
    cluster.until(lambda: newcomer.writer.life, 1)


def test_turn_behind_an_expired_one_starts(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    ask(node, "add", 1)
    monkeypatch.setattr(owner, "MAX_UNANSWERED", 250)
    node.store.reject("load", lambda *_: True)
    node.call(BOX, "add", 2, id=b"x", timeout=0.1)
    assert ask(node, "get", timeout=2) == (OK, (1,))
