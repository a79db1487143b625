"""The rules of the entity runtime, one at a time, in a simulated cluster."""

from typing import Any

import pytest

from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.entities import writer
from meshrt.durable.entities.rules import owner, protocol, replies
from meshrt.durable.entities.rules.protocol import (
    INIT_PANICKED,
    OK,
    OVERLOADED,
    PANICKED,
    REFUSED,
    UNAVAILABLE,
    UNKNOWN,
)
from meshrt.durable.entities.rules.settings import Settings
from meshrt.durable.entities.rules.turn import Turn
from meshrt.durable.store.checksums import with_checksum
from meshrt.durable.store.interface import (
    REWRITE,
    Commit,
    Member,
    StoreFailure,
    StoreUnavailable,
    encode_key,
)
from meshrt.durable.store.opening import MemoryStore
from meshrt.durable.store.sqlite import store as sqlite
from meshrt.durable.store.tables import PURGE_LIMIT
from meshrt.values.panic import Panic
from tests.support.environment import only_variables
from tests.unit.durable.entities.entity_box import BOX, HANDLERS, LARGE, OTHER, ask, rows
from tests.unit.durable.entities.entity_cluster import Cluster, Node, behaviour, complete

# Turns.


def test_rejected_commit_is_refused_while_further_calls_arrive(
    node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    cluster, commit = node.cluster, node.cluster.store.commit

    async def reject_states(attempt: Commit) -> Any:
        if attempt.states:
            raise StoreFailure("rejected")
        return await commit(attempt)

    monkeypatch.setattr(cluster.store, "commit", reject_states)
    first = node.call(BOX, "add", 1)
    while first.status is None:
        node.call(BOX, "add", 2)
        cluster.run(0.05)
    assert first.status == REFUSED


def test_entity_that_was_only_read_has_no_row(cluster: Cluster, node: Node) -> None:
    assert ask(node, "get") == (OK, ())
    assert rows(cluster) == []


def test_oversized_state_fails_only_its_own_turn(cluster: Cluster, node: Node) -> None:
    ask(node, "get")
    calls = [node.call(BOX, *each) for each in (("add", 1), ("grow",), ("add", 2), ("grow",))]
    outcomes = [cluster.outcome(call) for call in calls]
    assert [status for status, _ in outcomes] == [OK, PANICKED, OK, PANICKED]
    assert "the limit is 1048576" in outcomes[1][1]
    assert (outcomes[2][1], cluster.stored(BOX)) == (2, (1, 2))


def test_reply_that_cannot_be_sent_fails_the_turn(node: Node) -> None:
    assert ask(node, "leak") == (PANICKED, "the reply cannot be serialized: found a function")
    assert ask(node, "get") == (OK, ())


@pytest.mark.slow
def test_id_returns_the_first_reply_and_rejects_other_arguments(pair: tuple[Node, Node]) -> None:
    calls = [node.call(BOX, "add", 7, id=b"x") for node in pair]
    assert [pair[0].cluster.outcome(call) for call in calls] == [(OK, 1), (OK, 1)]
    assert ask(pair[1], "add", 7, id=b"x") == (OK, 1)
    assert ask(pair[1], "add", 8, id=b"x")[0] == REFUSED
    pair[0].skew = 25 * 3600 * 1000
    pair[0].cluster.run(16)
    assert ask(pair[1], "add", 7, id=b"x") == (OK, 1)
    assert "is 90000 s ahead of the store's" in pair[0].log[0] and not pair[1].log
    pair[0].cluster.skew = 24 * 3600 * 1000
    assert ask(pair[1], "add", 8, id=b"x") == (OK, 2)


def test_retry_of_a_turn_that_only_publishes_does_not_publish_again(cluster: Cluster) -> None:
    published: list[None] = []

    def publish(turn: Turn, state: Any) -> Any:
        turn.effects = [lambda: published.append(None)]
        return state, None

    nodes = [cluster.start(name, behaviour("Box", (), publish=publish)) for name in ("n1", "n2")]
    cluster.run(1.0)
    call = nodes[nodes[0] is cluster.owner_of(BOX)].call(BOX, "publish")
    cluster.until(lambda: published)
    # The reply is lost with the connection.
    cluster.disconnect("n1", "n2")
    cluster.connect("n1", "n2")
    assert (cluster.outcome(call), call.attempt, len(published)) == ((OK, None), 2, 1)


def test_full_queue_is_overloaded_and_other_keys_are_answered(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(owner, "MAX_QUEUE", 3)
    node.holds = lambda turn: turn.key == "a"
    calls = [node.call(BOX, "add", number) for number in range(5)]
    assert cluster.outcome(node.call(("Box", "b"), "get")) == (OK, ())
    node.holds = lambda _turn: False
    assert [cluster.outcome(call)[0] for call in calls] == [OK] * 3 + [OVERLOADED] * 2
    assert cluster.stored(BOX) == (0, 1, 2)


def test_too_many_small_requests_are_overloaded(
    node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(owner, "MAX_UNANSWERED", 32_000)
    calls = [node.call(("Box", str(key)), "add", bytes(940)) for key in range(33)]
    assert [call.status for call in calls] == [None] * 32 + [OVERLOADED]


def test_uncommitted_replies_overload_no_caller(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(owner, "MAX_UNANSWERED", 5000)
    monkeypatch.setattr(owner, "MAX_UNCOMMITTED", 5000)
    calls = [node.call(("Box", str(key)), "fill") for key in range(40)]
    cluster.until(lambda: node.host.owner.uncommitted > 5000)
    calls.append(node.call(OTHER, "get"))
    assert {cluster.outcome(call)[0] for call in calls} == {OK}


def test_large_replies_of_many_entities_wait_for_room(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    node.holds = lambda _turn: True
    calls = [node.call(("Box", str(key)), "fill") for key in range(40)]
    cluster.until(lambda: len(node.host.owner.running) == 40)
    monkeypatch.setattr(owner, "MAX_UNCOMMITTED", node.host.owner.uncommitted + 4000)
    sizes, commit = [], cluster.store.commit
    monkeypatch.setattr(cluster.store, "commit", lambda c: sizes.append(len(c.states)) or commit(c))
    node.holds = lambda _turn: False
    assert {cluster.outcome(call)[0] for call in calls} == {OK}
    assert max(sizes) < 40


def test_large_states_are_spread_over_several_commits(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    node.holds = lambda _turn: True
    calls = [node.call(("Box", key), "add", bytes(100)) for key in "abcde"]
    cluster.until(lambda: len(node.host.owner.running) == 5)
    monkeypatch.setattr(owner, "BATCH_BYTES", 400)
    sizes, commit = [], cluster.store.commit
    monkeypatch.setattr(cluster.store, "commit", lambda c: sizes.append(len(c.states)) or commit(c))
    node.holds = lambda _turn: False
    node.host.is_closed = True
    node.host.rebalance(cluster.now)
    assert [cluster.outcome(call) for call in calls] == [(OK, 1)] * 5
    assert [size for size in sizes if size] == [2, 2, 1]


def test_commit_has_at_most_the_entities_that_the_store_allows(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    node.holds = lambda _turn: True
    calls = [node.call(("Box", key), "add", b"") for key in "abcde"]
    cluster.until(lambda: len(node.host.owner.running) == 5)
    node.host.membership.settings = node.host.settings._replace(commit_entities=2)
    sizes, commit = [], cluster.store.commit
    monkeypatch.setattr(cluster.store, "commit", lambda c: sizes.append(len(c.states)) or commit(c))
    node.holds = lambda _turn: False
    assert [cluster.outcome(call) for call in calls] == [(OK, 1)] * 5
    assert [size for size in sizes if size] == [2, 2, 1]


def test_expired_requests_behind_stuck_turns_free_their_room(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(owner, "MAX_UNANSWERED", 30_000)
    node.holds = lambda turn: turn.key != "a"
    for key in "bcd" * 12:
        node.call(("Box", key), "drop", bytes(900), timeout=0.2)
    assert ask(node, "get")[0] == OVERLOADED
    cluster.run(0.6)
    assert ask(node, "get") == (OK, ())


def test_large_casts_for_one_entity_leave_room_for_others(cluster: Cluster, node: Node) -> None:
    node.holds = lambda turn: turn.key == "b"
    ask(node, "post", "b", 40, LARGE)
    cluster.until(lambda: node.host.inbox.busy)
    assert ask(node, "post", "a", 1, b"") == (OK, None)
    cluster.until(lambda: cluster.stored(BOX))
    node.holds = lambda _turn: False
    cluster.until(lambda: not node.host.inbox.has_casts)
    assert cluster.stored(OTHER) == tuple(range(40))


@pytest.mark.parametrize("keys", ["a" * 8, "abcdefgh"])
def test_large_casts_are_spread_over_several_commits(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch, keys: str
) -> None:
    node.holds = lambda _turn: True
    calls = [node.call(("Box", key), "post", "z", 10, bytes(100)) for key in keys]
    cluster.until(lambda: len(node.host.owner.running) == len(set(keys)))
    monkeypatch.setattr(owner, "MAX_UNCOMMITTED", 4000)
    monkeypatch.setattr(owner, "BATCH_BYTES", 2000)
    sizes, commit = [], cluster.store.commit
    monkeypatch.setattr(
        cluster.store, "commit", lambda c: sizes.append(len(c.messages)) or commit(c)
    )
    node.holds = lambda _turn: False
    assert [cluster.outcome(call) for call in calls] == [(OK, None)] * 8
    assert max(sizes) <= 30


def test_turn_that_casts_too_much_panics(cluster: Cluster, node: Node) -> None:
    status, text = ask(node, "post", "b", 129, LARGE)
    assert (status, text) == (PANICKED, "the casts and timers of one turn exceed 64 MiB")
    assert not node.host.inbox.has_casts


@pytest.mark.parametrize("table", ["requests", "states"])
def test_purges_keep_up_with_the_new_rows(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch, table: str
) -> None:
    monkeypatch.setattr(sqlite, "_PURGE", sqlite._PURGE.replace(str(PURGE_LIMIT), "8"))
    monkeypatch.setattr(sqlite, "_EXPIRED", sqlite._EXPIRED.replace(str(PURGE_LIMIT), "8"))
    monkeypatch.setattr(cluster.store, "PURGE_ROWS", 8)
    monkeypatch.setattr(writer, "REPLY_LIFETIME", 0.01 - cluster.settings.lease)
    for number in range(30):
        cluster.skew += 25 * 3600 * 1000
        id_ = b"x" if table == "requests" else None
        cluster.outcome(node.call(("Box", str(number)), "delete", id=id_))
    assert len(complete(cluster.store.select(f"SELECT 1 FROM _mesh_store_{table}"))) <= 12


def test_request_whose_time_has_passed_does_not_run(cluster: Cluster, node: Node) -> None:
    node.holds = lambda _turn: True
    first = node.call(BOX, "add", 1)
    assert ask(node, "add", 2, timeout=0.1)[0] == UNKNOWN
    node.holds = lambda _turn: False
    cluster.outcome(first)
    assert ask(node, "get") == (OK, (1,))


def test_idle_and_surplus_entities_are_passivated(cluster: Cluster, node: Node) -> None:
    node.configure(max_entities=3)
    for key in "abcde":
        cluster.outcome(node.call(("Box", key), "add", key))
    assert [key for _, key in node.host.owner.entities] == [b"sc", b"sd", b"se"]
    cluster.tick(121)
    cluster.until(lambda: not node.host.owner.entities)
    assert ask(node, "get") == (OK, ("a",))


def test_kept_replies_do_not_accumulate(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    sizes = []
    for _ in range(4):
        ask(pair[1], "add", 0)
        sizes.append(len(rows(cluster)[0].replies))
    assert len(set(sizes)) == 1
    pair[1].kill()
    cluster.until(lambda: len(pair[0].host.membership.members) == 1)
    ask(pair[0], "add", 0)
    assert len(rows(cluster)[0].replies) <= 1


def test_burst_of_large_replies_does_not_inflate_the_row(
    cluster: Cluster, pair: tuple[Node, Node], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(replies, "MAX_RETAINED_BYTES", 5000)
    monkeypatch.setattr(owner, "MAX_UNCOMMITTED", 12_000)
    calls = [pair[1].call(BOX, "fill") for _ in range(40)]
    statuses = [cluster.outcome(call)[0] for call in calls]
    assert set(statuses) == {OK, OVERLOADED} and len(rows(cluster)[0].replies) < 20_000
    assert ask(pair[1], "add", 1) == (OK, statuses.count(OK) + 1)


@pytest.mark.parametrize("restarts", [False, True])
def test_tombstone_is_purged_after_its_lifetime(
    cluster: Cluster, pair: tuple[Node, Node], monkeypatch: pytest.MonkeyPatch, restarts: bool
) -> None:
    monkeypatch.setattr(writer, "REPLY_LIFETIME", 8)
    monkeypatch.setattr(writer, "_PURGE_INTERVAL", 0.2)
    ask(pair[1], "add", 1)
    ask(pair[1], "delete")
    seconds = 0
    while rows(cluster) and seconds < 20:
        name = f"n{seconds // 2 % 2 + 1}"
        cluster.nodes[name].skew += 25 * 3600 * 1000
        if restarts and seconds % 2 == 0:
            cluster.nodes[name].kill()
            cluster.start(name)
        cluster.run(1)
        seconds += 1
    assert 9 <= seconds <= 12
    assert ask(cluster.nodes["n1"], "add", 2) == (OK, 1)


def test_stall_does_not_age_a_tombstone(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    ask(pair[1], "add", 1)
    ask(pair[1], "delete")
    for _ in range(3):
        cluster.tick(3600)
        cluster.run(0.5)
    assert rows(cluster)


# Other builds and damaged rows.


@pytest.mark.parametrize(
    ("change", "text"),
    [
        ({"state_type": "Newer"}, "has no `upgrade`"),
        ({"state": b"\xc1"}, "malformed data"),
        ({"replies": b"\x81\x01\x02"}, "kept replies are corrupt"),
    ],
)
def test_unreadable_row_is_refused_and_left_alone(
    cluster: Cluster, node: Node, change: dict[str, Any], text: str
) -> None:
    ask(node, "add", 1)
    me = node.host.membership.me
    node.kill()
    row = with_checksum(rows(cluster)[0]._replace(**change))
    complete(cluster.store.join(Member(1, "tool", ())))
    complete(cluster.store.commit(Commit(Member(1, "tool", (), seq=1), states=[row])))
    status, message = ask(cluster.start(me.node), "add", 2)
    assert (status, text in message, rows(cluster)) == (REFUSED, True, [row])


@pytest.mark.parametrize(
    "change",
    [
        "states SET state = 'text'",
        "states SET state_type = CAST(x'ff' AS text)",
        "requests SET reply = 1",
    ],
)
def test_value_of_the_wrong_type_affects_only_its_key(
    cluster: Cluster, node: Node, change: str
) -> None:
    ask(node, "add", 1, id=b"x")
    node.host.owner.cache.passivate(cluster.now + 1000)
    complete(cluster.store.select(f"UPDATE _mesh_store_{change}"))
    id_ = b"x" if change.startswith("requests") else None
    calls = [node.call(target, "add", 1, id=id_) for target in (BOX, OTHER)]
    status, text = cluster.outcome(calls[0])
    assert (status, "checksum does not match" in text) == (REFUSED, True)
    assert cluster.outcome(calls[1]) == (OK, 1)


def test_message_with_a_value_of_the_wrong_type_blocks_nothing(
    cluster: Cluster, node: Node
) -> None:
    ask(node, "schedule", 200, None, 1)
    complete(cluster.store.select("UPDATE _mesh_store_messages SET arguments = 'text'"))
    ask(node, "schedule", 200, None, 2)
    cluster.until(lambda: cluster.stored(BOX))
    assert cluster.stored(BOX) == (2,)


def test_upgrade_applies_on_load_and_rewrite_stores_it(cluster: Cluster, node: Node) -> None:
    ask(node, "add", 1)
    node.kill()
    newer = behaviour("Box", (), **HANDLERS)
    newer.state_type, newer.upgrades = "Newer", {"State": lambda _turn, old: ("new", *old)}
    node = cluster.start("n1", newer)
    assert ask(node, "get") == (OK, ("new", 1))
    assert rows(cluster)[0].state_type == "State"
    assert ask(node, REWRITE)[0] == OK
    assert (rows(cluster)[0].state_type, cluster.stored(BOX)) == ("Newer", ("new", 1))


def test_panic_in_upgrade_refuses_the_call(cluster: Cluster, node: Node) -> None:
    def upgrade(_turn: Turn, _old: object) -> None:
        raise Panic("too old")

    ask(node, "add", 1)
    node.kill()
    newer = behaviour("Box", (), **HANDLERS)
    newer.state_type, newer.upgrades = "Newer", {"State": upgrade}
    node = cluster.start("n1", newer)
    call = node.call(BOX, "get")
    assert cluster.outcome(call) == (INIT_PANICKED, "`upgrade` has panicked: too old")
    assert call.crash_site


@pytest.mark.parametrize("unrepeatable", ["init", "upgrade"])
def test_read_stores_only_an_unrepeatable_state(cluster: Cluster, unrepeatable: str) -> None:
    first, newer = (behaviour("Box", (), **HANDLERS) for _ in range(2))
    newer.state_type = "Newer"
    newer.upgrades = {"State": lambda _turn, old: ("new", *old)}
    first.unrepeatable = newer.unrepeatable = (unrepeatable,)
    node = cluster.start("n1", first)
    ask(node, "get")
    assert len(rows(cluster)) == (unrepeatable == "init")
    ask(node, "add", 1)
    node.kill()
    ask(cluster.start("n1", newer), "get")
    assert rows(cluster)[0].state_type == ("State" if unrepeatable == "init" else "Newer")


def test_rewrite_does_not_create_an_entity(cluster: Cluster) -> None:
    box = behaviour("Box", (), **HANDLERS)
    box.unrepeatable = ("init",)
    assert ask(cluster.start("n1", box), REWRITE)[0] == OK
    assert not rows(cluster)


def test_missing_handler_is_refused(pair: tuple[Node, Node]) -> None:
    assert ask(pair[1], "other") == (REFUSED, "the owner's build has no handler other")


@pytest.mark.parametrize(
    "fields",
    [
        {"data": b"\xc1"},
        {"data": encode_term((1, 2))},
        {"data": encode_term(1)},
        {"key": b"i"},
        {"key": encode_key("k" * 513)},
        {"id": bytes(513)},
        {"data": encode_term((bytes(protocol.MAX_ARGUMENTS),)), "delay": 0},
        {"handler": REWRITE, "signature": "\0", "delay": 0},
        {"type": "Other"},
        {"member": 5},
        {"epoch": -1},
        {"timeout": -1.0},
        {"number": "1"},
    ],
)
def test_malformed_request_has_no_effect(cluster: Cluster, node: Node, fields: Any) -> None:
    peer = cluster.start("peer", behaviour("Other", ()))
    cluster.run(0.3)
    valid = protocol.Request(
        "Box", encode_key("a"), "add", "", encode_term((1,)), member=peer.host.membership.me.id
    )._replace(epoch=1)

    def keys_after(request: protocol.Request) -> list[bytes]:
        junk = (None, (), (1, 2, 3, 4, b""), "unknown hint")
        for batch in (None, (1, 2, 3), (node.host.store_id, "peer", (*junk, (0, *request)))):
            node.host.receive(batch, cluster.now)
        cluster.run(0.2)
        return list(complete(cluster.store.keys("Box", None, 10)))

    assert keys_after(valid._replace(**fields)) == []
    assert keys_after(valid) == [valid.key]


# Stored messages.


def test_timer_fires_once_after_a_restart_and_not_early(cluster: Cluster, node: Node) -> None:
    due = cluster.now + 1.0
    ask(node, "schedule", 1000, None, 1)
    node.kill()
    cluster.start("n1")
    cluster.until(lambda: cluster.stored(BOX))
    assert due <= cluster.now < due + 0.3
    cluster.run(0.3)
    assert cluster.stored(BOX) == (1,)


@pytest.mark.parametrize(
    ("request_", "expected"),
    [(("cancel", "t"), ()), (("delete",), ()), (("schedule", 0, b"t", 2), (2,))],
)
@pytest.mark.parametrize("is_queued", [False, True])
def test_removed_timer_has_no_effect(
    cluster: Cluster, node: Node, request_: Any, expected: Any, is_queued: bool
) -> None:
    ask(node, "schedule", 200, b"t", 1)
    node.holds = lambda _turn: is_queued
    node.call(BOX, *request_)
    cluster.run(0.4)
    assert bool(node.host.inbox.busy) == is_queued
    node.holds = lambda _turn: False
    cluster.run(0.3)
    assert ask(node, "get") == (OK, expected)


def test_failing_message_backs_off_and_holds_the_next_cast(cluster: Cluster, node: Node) -> None:
    ask(node, "send", "crash", ())
    ask(node, "send", "add", (1,))
    cluster.run(3.5)
    attempts = complete(cluster.store.select("SELECT attempts FROM _mesh_store_messages"))
    assert (attempts, cluster.stored(BOX)) == ([(3,), (0,)], ())
    assert node.log[-1] == (
        'Box("a"): the cast crash (id 1) failed (attempt 3, next in 4 s), and holds back its '
        "sender's later casts: crash"
    )
    assert not node.host.inbox.has_casts


# Membership.


def test_join_moves_only_the_shards_of_the_newcomer(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    before = [dict(node.host.owner.epochs) for node in pair]
    newcomer = cluster.start("n3")
    cluster.run(0.35)
    assert not newcomer.host.owner.epochs
    cluster.run(0.65)
    moved = newcomer.host.owner.epochs
    assert moved
    for node, epochs in zip(pair, before, strict=True):
        assert node.host.owner.epochs == {s: e for s, e in epochs.items() if s not in moved}


def test_membership_counts_from_the_start_of_a_slow_join(cluster: Cluster) -> None:
    node, join = cluster.start("n1"), cluster.store.join
    joined = []

    def slow_join(member: Member) -> Any:
        joined.append(cluster.now)
        cluster.now += 3
        return join(member)

    cluster.store.join = slow_join
    while not node.writer.life:
        for _ in node.writer.step().__await__():
            pass
    assert node.writer.confirmed_at <= joined[0]


def test_outage_and_partition_evict_no_member(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    before = cluster.members()
    for node in pair:
        node.store.error = StoreUnavailable("no connection")
    call = pair[1].call(BOX, "add", 1)
    cluster.run(2.0)
    assert call.status is None
    for node in pair:
        node.store.error = None
    assert cluster.outcome(call) == (OK, 1)
    cluster.disconnect("n1", "n2")
    cluster.tick()
    assert ask(pair[1], "get", timeout=1.5)[0] == UNAVAILABLE
    assert cluster.members() == before


def test_paused_owner_is_fenced_and_joins_again(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    host, other = pair
    ask(host, "add", 1)
    host.is_paused = True
    assert ask(other, "add", 2) == (OK, 2)
    host.is_paused = False
    assert ask(host, "get") == (UNKNOWN, "this node was evicted from the store")
    assert ask(host, "get") == (OK, (1, 2))
    assert len(host.log) == 1


def test_last_host_serves_while_it_leaves(cluster: Cluster, node: Node) -> None:
    node.begin_leaving()
    cluster.run(0.2)
    assert ask(node, "add", 1) == (OK, 1)
    node.host.is_closed = True
    cluster.until(lambda: node.writer.has_left)
    assert cluster.members() == []


def test_life_lasts_while_any_member_lives(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    life = pair[0].writer.life
    pair[0].kill()
    restarted = cluster.start(pair[0].name)
    cluster.until(lambda: restarted.writer.life)
    assert restarted.writer.life == pair[1].writer.life == life
    restarted.kill()
    pair[1].kill()
    restarted = cluster.start("n1")
    cluster.until(lambda: restarted.writer.life)
    assert restarted.writer.life != life


def test_program_shares_its_store_only_with_dead_ones(cluster: Cluster) -> None:
    first = cluster.start("")
    assert ask(first, "add", 1) == (OK, 1)
    for name in ("", "n1"):
        second = cluster.start(name)
        status, text = ask(second, "get")
        assert (status, "give each its own MESH_STORE" in text) == (REFUSED, True)
        second.kill()
    first.kill()
    assert ask(cluster.start(""), "get") == (OK, (1,))


def test_node_with_another_store_is_refused(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    stranger = cluster.start("n3")
    stranger.host.on_store_opened(complete((other := MemoryStore()).open()))
    complete(other.aclose())
    stranger.store.error = StoreUnavailable("keeps it out of the cluster's store")
    status, text = ask(stranger, "get")
    assert (status, "Set MESH_STORE to the same database" in text) == (REFUSED, True)
    cluster.until(lambda: pair[1].log)
    assert ask(pair[1], "get") == (OK, ())
    assert "n3 uses another store" in pair[1].log[0]


def test_full_disk_fails_calls_and_loses_nothing(cluster: Cluster, node: Node) -> None:
    ask(node, "add", 1)
    node.store.error = StoreFailure("the disk is full")
    assert ask(node, "add", 2, id=b"x") == (UNKNOWN, "the disk is full")
    assert ask(node, "add", 3) == (REFUSED, "the disk is full")
    node.store.error = None
    assert ask(node, "add", 2, id=b"x") == (OK, 2)
    assert cluster.stored(BOX) == (1, 2)


def test_settings_are_converted_to_seconds_and_bytes() -> None:
    with only_variables():
        assert Settings.from_environment() == Settings()
    limits = {"MESH_ENTITIES_MAX": "7", "MESH_ENTITIES_MAX_MB": "2"}
    with only_variables(MESH_LEASE_MS="100", MESH_TURN_TIMEOUT_MS="3000", **limits):
        assert Settings.from_environment() == Settings(0.1, 7, 2 << 20, 3.0)


# Safeguards.


def test_evicted_owner_does_not_answer_a_read(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    host, other = pair
    ask(host, "add", 1)
    cluster.until(lambda: host._step is None)
    host.is_paused = True
    assert ask(other, "add", 2) == (OK, 2)
    # The owner's clock has stood still, so neither a renewal nor a view is due.
    host.writer.confirmed_at = host.writer._viewed_at = cluster.now + 60
    # The first attempt of the other call would cause a commit, which has its own fence.
    host.links[other.name].clear()
    host.is_paused = False
    host.store.operations.clear()
    assert ask(host, "get")[0] == UNKNOWN
    assert "is_current" in host.store.operations and "commit" not in host.store.operations


def test_retry_of_a_turn_that_only_casts_does_not_cast_again(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    ask(pair[0], "add", 0)
    call = pair[1].call(BOX, "post", "b", 1, b"")
    cluster.until(lambda: pair[0].host.owner.uncommitted)
    pair[1].is_paused = True
    cluster.run(0.1)
    cluster.connect("n1", "n2")
    pair[1].is_paused = False
    assert (cluster.outcome(call), call.attempt) == ((OK, None), 2)
    cluster.run(0.3)
    assert cluster.stored(OTHER) == (0,)


def test_entity_with_unanswered_turns_is_not_passivated(cluster: Cluster, node: Node) -> None:
    node.configure(max_entities=1)
    calls = []
    for number in range(60):
        calls.append(node.call(("Box", "abc"[number % 3]), "add", number))
        cluster.tick()
    assert [cluster.outcome(call) for call in calls] == [(OK, n // 3 + 1) for n in range(60)]


def test_membership_counts_from_the_start_of_a_slow_commit(cluster: Cluster, node: Node) -> None:
    commit, started = cluster.store.commit, []

    def slow_commit(*arguments: Any) -> Any:
        started.append(cluster.now)
        cluster.now += 0.5
        return commit(*arguments)

    ask(node, "add", 1)
    cluster.store.commit = slow_commit
    ask(node, "add", 2)
    assert node.writer.confirmed_at <= started[-1]
