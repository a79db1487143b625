"""The rules for the keys of one node, with processes that only record their requests."""

from __future__ import annotations

from dataclasses import dataclass, field

from meshrt.cluster.sharding.protocol.agreement import Agreement
from meshrt.cluster.sharding.protocol.ownership import SHARDS, Key, owners_in, shard_of
from meshrt.cluster.sharding.protocol.region import MAX_WAITING, Instance, Loss, Region
from meshrt.cluster.sharding.protocol.slots import FIND, MESSAGE, Entry, Slot, Snapshot
from meshrt.cluster.wire.messages import ShardMember, ShardView

A, B = (ShardMember(name, SHARDS, False, ("S",)) for name in "ab")
OWN_KEYS = [key for key in range(40) if owners_in((A, B), "S")[shard_of(key)] == "a"]
PEER_KEYS = [key for key in range(40) if key not in OWN_KEYS]
OWN, OTHER, *_ = OWN_KEYS


@dataclass
class Process:
    id: int
    born: int
    side: int = 0
    is_closing: bool = False
    events: list[str] = field(default_factory=list)

    def move(self) -> None:
        self.events.append("move")

    def discard(self) -> None:
        self.events.append("discard")


class Node:
    """The node `a`, which is alone until `meet` gives it the peer `b`."""

    def __init__(self) -> None:
        self.processes: dict[Key, Process] = {}
        self.refused: list[tuple[str, str]] = []
        self.losses: list[tuple[Key, Loss]] = []
        self.announced: dict[str, list[Key]] = {}
        self.agreement = Agreement(self, "a")
        self.agreement.update(A)
        self.region = Region(self.agreement, self.agreement.table("S"), self)
        self.agreement.advance(0, 0)

    def round_started(self, marker: ShardView) -> None:
        pass

    def agreed(self) -> None:
        self.announced = self.region.on_agreed()

    def opened(self) -> None:
        self.region.on_opened()

    def start(self, key: Key, snapshot: Snapshot | None) -> Process:
        is_usable = snapshot is not None and snapshot.data
        process = Process(snapshot.id, snapshot.born) if snapshot and is_usable else Process(1, 50)
        self.processes[key] = process
        return process

    def accept(self, instance: Instance | None, entry: Entry) -> None:
        if isinstance(instance, Process):
            instance.events.append(entry.arguments[0])

    def resume_later(self, key: Key) -> None:
        pass

    def refuse(self, entry: Entry, reason: str) -> None:
        self.refused.append((entry.arguments[0], reason))

    def state_lost(self, key: Key, loss: Loss) -> None:
        self.losses.append((key, loss))

    def send(self, key: Key, entry: Entry) -> None:
        self.region.deliver(key, shard_of(key), entry)

    def meet(self) -> None:
        """Agree on another round with `b`."""
        number = self.agreement.round + 1
        self.agreement.on_view("b", ShardView(number, (A, B), 0, False))
        self.agreement.advance(number, 0)

    def finish(self, *keys: Key) -> None:
        """Let `b` announce `keys` and finish the round."""
        self.region.on_announced("b", keys)
        self.region.on_done("b")
        self.agreement.on_done("b", self.agreement.round, 0)


def request(text: str, number: int = 0, node: str = "c", handler: str = "add") -> Entry:
    return Entry(number, node, 1, 1, ("S", handler, ""), (text,))


def test_announced_key_waits_for_its_slot_and_gets_its_requests_in_order() -> None:
    node = Node()
    node.meet()
    node.send(OWN, request("fourth", 3))
    node.send(OTHER, request("other", 3))
    node.finish(OWN)
    node.send(OWN, request("fifth", 3))
    assert [*node.processes] == [OTHER]
    snapshot = Snapshot(7, 10, 1, b"state", [request("first")])
    node.region.on_slot("b", OWN, Slot([request("second", 2), request("third", 2)], snapshot))
    assert node.processes[OWN].events == ["first", "second", "third", "fourth", "fifth"]
    assert node.processes[OWN].id == 7


def test_slot_leaves_in_the_round_after_its_exit_and_small_states_leave_first() -> None:
    node = Node()
    large, small, busy, *_ = PEER_KEYS
    for key in (large, small, busy):
        node.send(key, request("start"))
    node.meet()
    assert sorted(node.announced["b"]) == [large, small, busy]
    node.region.on_exit(large, bytes(100_000), [])
    node.region.on_exit(small, b"state", [])
    assert node.region.needs_round
    assert node.region.take_slot("b") is None
    node.meet()
    assert node.region.take_slot("b") is None
    node.finish()
    taken = iter(lambda: node.region.take_slot("b"), None)
    assert [key for key, _ in taken] == [small, large]
    assert node.processes[busy].events == ["start", "move"]


def test_next_process_gets_the_requests_but_not_the_messages_of_a_crashed_one() -> None:
    node = Node()
    node.send(OWN, request("crash"))
    node.processes[OWN].is_closing = True
    node.send(OWN, request("later", 1))
    node.region.on_exit(OWN, None, [request("tick", handler=MESSAGE), request("queued")])
    assert node.processes[OWN].events == ["queued", "later"]


def test_restarted_key_gets_only_the_start_of_a_long_backlog_at_first() -> None:
    node = Node()
    node.send(OWN, request("crash"))
    texts = [str(number) for number in range(100)]
    node.region.on_exit(OWN, None, [*map(request, texts)])
    node.send(OWN, request("later", 1))
    assert node.processes[OWN].events == texts[:32]
    node.region.resume(OWN)
    assert node.processes[OWN].events == [*texts, "later"]


def test_query_for_a_key_does_not_start_it() -> None:
    node = Node()
    node.send(OWN, request("query", handler=FIND))
    assert not node.processes


def conflict(side: int, born: int) -> Node:
    """Return a node whose process, born at 50 on a side of 1, has met another one."""
    node = Node()
    node.send(OWN, request("start"))
    node.meet()
    node.finish(OWN)
    node.region.on_slot("b", OWN, Slot([], Snapshot(7, born, side, b"state", [request("unread")])))
    assert node.losses == [(OWN, "conflict")]
    return node


def test_older_process_wins_between_equal_sides_and_the_losers_mailbox_is_dropped() -> None:
    node = conflict(side=1, born=60)
    assert node.processes[OWN].events == ["start"]
    assert node.refused == [("unread", "noconnection")]
    assert conflict(side=1, born=40).processes[OWN].events == ["start", "discard"]


def test_larger_side_wins_although_its_process_is_younger() -> None:
    node = conflict(side=2, born=60)
    node.region.on_exit(OWN, None, [request("stale")])
    assert (node.processes[OWN].id, node.processes[OWN].events) == (7, ["unread"])
    assert node.refused == [("stale", "noconnection")]


def test_requests_of_a_lost_peer_are_dropped_but_not_those_of_one_that_has_stopped() -> None:
    node = Node()
    node.meet()
    for sender in ("lost", "stopped"):
        node.send(OWN, request(sender, node=sender))
    node.region.on_lost("lost", has_stopped=False)
    node.region.on_lost("stopped", has_stopped=True)
    node.finish()
    assert node.processes[OWN].events == ["stopped"]


def test_calls_fail_when_too_many_wait_but_casts_and_other_keys_are_not_affected() -> None:
    node = Node()
    node.meet()
    waiting = request("waiting")
    node.send(OWN, waiting)
    node.region.slots[OWN].requests *= MAX_WAITING
    node.finish(OWN, OTHER)
    node.send(OWN, request("call"))
    node.send(OWN, Entry(0, "c", 1, 0, ("S", "add", ""), ("cast",)))
    node.send(OTHER, request("other"))
    assert node.refused == [("call", "overloaded")]
    assert len(node.region.slots[OWN].requests) == MAX_WAITING + 1
