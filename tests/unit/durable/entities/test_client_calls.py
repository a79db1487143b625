"""The calls that members make for clients, on a simulated cluster."""

from typing import Any

import pytest

from meshrt.cluster.wire.messages import FINAL_FLOOR
from meshrt.durable.entities.rules import replies
from meshrt.durable.entities.rules.caller import ClientOrigin
from meshrt.durable.entities.rules.client_floors import ClientFloors
from meshrt.durable.entities.rules.protocol import (
    INCOMPATIBLE,
    OK,
    OVERLOADED,
    REFUSED,
    REPLY_LIFETIME,
    RETRY_WINDOW,
    UNKNOWN,
)
from meshrt.durable.store.interface import StoreUnavailable
from tests.unit.durable.entities.entity_box import BOX, HANDLERS, ask, rows
from tests.unit.durable.entities.entity_cluster import Cluster, Node, behaviour

CLIENT = 77


def first(number: int = 1, client: int = CLIENT) -> ClientOrigin:
    return ClientOrigin(client, number, number, None, ())


def repeated(node: Node, *lost_members: int, age: float = 0) -> ClientOrigin:
    return ClientOrigin(CLIENT, 1, 1, node.now() - age, lost_members)


def member_id(node: Node) -> int:
    return node.host.membership.me.id


@pytest.mark.parametrize("gateway", [0, 1])
def test_repetition_through_another_node_takes_effect_once(
    cluster: Cluster, pair: tuple[Node, Node], gateway: int
) -> None:
    failing, other = pair[gateway], pair[1 - gateway]
    assert ask(failing, "add", "x", origin=first()) == (OK, 1)
    lost = member_id(failing)
    failing.kill()
    cluster.until(lambda: lost not in other.host.membership.members)
    assert ask(other, "add", "y") == (OK, 2)
    assert ask(other, "add", "x", origin=repeated(other, lost)) == (OK, 1)
    assert ask(other, "add", "z", origin=first(client=CLIENT + 1)) == (OK, 3)


def test_repetition_in_the_next_life_takes_effect_once(cluster: Cluster, node: Node) -> None:
    node.host.membership.age = 10**6
    ask(node, "add", "x", origin=first())
    node.kill()
    restarted = cluster.start("n1")
    assert ask(restarted, "add", "y") == (OK, 2)
    assert ask(restarted, "add", "x", origin=repeated(restarted)) == (OK, 1)
    restarted.host.membership.age += REPLY_LIFETIME + 5
    ask(restarted, "add", "z")
    assert len(rows(cluster)[0].replies) <= 1


def test_late_first_attempt_has_no_effect_after_a_declined_repetition(cluster: Cluster) -> None:
    def take(_turn: Any, state: tuple[Any, ...]) -> Any:
        return (state[1:], "taken") if state else (state, "declined")

    node = cluster.start("n1", behaviour("Box", (), take=take, **HANDLERS))
    cluster.owner_of(BOX)
    assert ask(node, "take", origin=repeated(node)) == (OK, "declined")
    ask(node, "add", "x")
    assert ask(node, "take", origin=first()) == (OK, "declined")
    assert ask(node, "get") == (OK, ("x",))


def test_late_attempt_below_the_floor_never_runs(node: Node) -> None:
    ask(node, "add", "x", origin=first(1))
    ask(node, "add", "y", origin=first(2))
    assert ask(node, "add", "x", origin=first(1), timeout=0.5)[0] != OK
    assert ask(node, "get") == (OK, ("x", "y"))


def test_first_attempt_of_a_read_writes_nothing(cluster: Cluster, node: Node) -> None:
    assert ask(node, "get", origin=first()) == (OK, ())
    assert not rows(cluster)


def test_repetition_after_the_window_or_two_crashes_is_not_sent(node: Node) -> None:
    assert ask(node, "add", 1, origin=repeated(node, age=RETRY_WINDOW + 1))[0] == UNKNOWN
    assert ask(node, "add", 2, origin=repeated(node, -1, -2))[0] == UNKNOWN
    assert ask(node, "add", 3, origin=repeated(node, -1, member_id(node))) == (OK, 1)


def test_acknowledgements_shrink_the_row(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    owner, gateway = pair

    def size_after(floor: int) -> int:
        gateway.host.acknowledge(CLIENT, floor, gateway.now())
        cluster.until(lambda: owner.host.membership.client_floors.get(CLIENT) == floor)
        ask(owner, "add", 0)
        return len(rows(cluster)[0].replies)

    ask(gateway, "fill", origin=first())
    assert size_after(1) > 1000 > size_after(2) > 1 == size_after(FINAL_FLOOR)


def test_entry_of_a_client_lasts_from_its_last_reply(cluster: Cluster, node: Node) -> None:
    for number in (1, 2):
        ask(node, "add", number, origin=first(number))
        node.host.membership.age += replies.REPLY_LIFETIME - 5
    ask(node, "add", 3)
    assert ask(node, "add", 2, origin=first(2)) == (OK, 2)


@pytest.mark.parametrize("gateway", [0, 1])
def test_attempt_cannot_wait_in_a_queue_until_its_entry_has_expired(
    pair: tuple[Node, Node], gateway: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    owner, waits = pair[0].host.owner, []
    enqueue = owner.enqueue

    def record(turn: Any, now: float) -> None:
        waits.append(turn.deadline - now)
        enqueue(turn, now)

    monkeypatch.setattr(owner, "enqueue", record)
    assert ask(pair[gateway], "add", 1, origin=first(), timeout=10**6) == (OK, 1)
    assert max(waits) == pytest.approx(RETRY_WINDOW)


def test_killed_clients_lose_their_replies_but_not_their_identity(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(replies, "MAX_CLIENT_BYTES", 2500)
    for client in range(CLIENT, CLIENT + 20):
        ask(node, "fill", origin=first(client=client))
        node.host.membership.age += 1
    assert len(rows(cluster)[0].replies) <= 5000
    assert ask(node, "fill", origin=repeated(node))[0] == UNKNOWN
    assert ask(node, "fill", origin=first(client=CLIENT + 19)) == (OK, bytes(1000))
    assert ask(node, "get") == (OK, (0,) * 20)


def test_entity_with_too_many_clients_refuses_the_writes_of_new_ones(
    node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(replies, "MAX_CALLERS", 2)
    statuses = [ask(node, "add", 0, origin=first(client=client))[0] for client in (1, 2, 3)]
    assert statuses == [OK, OK, OVERLOADED]
    assert ask(node, "get", origin=first(client=3)) == (OK, (0, 0))
    assert ask(node, "add", 0, origin=first(2, client=1)) == (OK, 3)
    node.host.membership.age += 2 * REPLY_LIFETIME
    assert ask(node, "add", 0, origin=first(2, client=3)) == (OK, 4)


def test_floors_of_silent_clients_are_forgotten() -> None:
    floors = ClientFloors()
    floors.raise_to(1, 5, 0)
    floors.raise_to(2, 5, 0)
    floors.raise_to(1, 4, 10)
    floors.raise_to(3, 5, REPLY_LIFETIME + 1)
    assert [floors.get(client) for client in (1, 2, 3)] == [5, 0, 5]


def test_node_is_cut_off_only_if_its_peers_reach_the_store(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    def cut_off() -> list[bool]:
        return [node.host.is_cut_off(node.writer.committed_at) for node in pair]

    for node in pair:
        node.store.error = StoreUnavailable("down")
    cluster.run(3)
    assert cut_off() == [False, False]
    pair[0].store.repair()
    cluster.run(3)
    assert cut_off() == [False, True]
    pair[1].store.repair()
    cluster.until(lambda: cut_off() == [False, False])


def test_only_a_client_learns_that_the_owner_is_incompatible(pair: tuple[Node, Node]) -> None:
    for node in pair:
        assert ask(node, "missing", origin=first())[0] == INCOMPATIBLE
        assert ask(node, "missing")[0] == REFUSED
