"""A node with one region, whose processes only record their requests."""

from dataclasses import dataclass, field

from meshrt.cluster.sharding.protocol.agreement import Agreement
from meshrt.cluster.sharding.protocol.entries import (
    Entry,
    Invoke,
    Publication,
)
from meshrt.cluster.sharding.protocol.ownership import SHARDS, Key, owners_in, shard_of
from meshrt.cluster.sharding.protocol.region import Instance, Region
from meshrt.cluster.sharding.protocol.slots import Rank, Saved, Stopped
from meshrt.cluster.wire.messages import Incarnation, ShardMember, ShardView
from meshrt.values.failure import Cause, Failure

A, B = (ShardMember(name, SHARDS, False, ("S",)) for name in "ab")
OWN_KEYS = [key for key in range(40) if owners_in((A, B), "S")[shard_of(key)] == "a"]
PEER_KEYS = [key for key in range(40) if key not in OWN_KEYS]
OWN, OTHER, *_ = OWN_KEYS


@dataclass
class Process:
    key: Key
    shard: int
    id: int
    born: int
    has_changed: bool = False
    moves: int = 0
    is_fallback: bool = False
    side: int | None = None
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
        self.conflicts: list[tuple[Key, int]] = []
        self.takes_states = True
        self.with_ids: list[Key] = []
        self.announced: dict[str, list[Key]] = {}
        self.agreement = Agreement(self, "a")
        self.agreement.update(A)
        self.region = Region(self.agreement, self.agreement.table("S"), self)
        self.agreement.advance(0, 0)

    def round_started(self, marker: ShardView) -> None:
        pass

    def agreed(self) -> None:
        self.announced = self.region.on_agreed()

    def opened(self, number: int) -> None:
        self.region.on_opened()

    def start(self, key: Key, shard: int) -> Process:
        self.processes[key] = Process(key, shard, 1, 50)
        return self.processes[key]

    def restore(self, key: Key, shard: int, saved: Saved) -> Process | None:
        if not self.takes_states:
            return None
        self.processes[key] = Process(
            key, shard, saved.id, saved.born, saved.has_changed, saved.moves, saved.is_fallback
        )
        return self.processes[key]

    def stopped_keys(self) -> dict[int, list[Key]]:
        return {shard_of(key): [key] for key in self.with_ids}

    def accept(self, instance: Instance | None, entry: Entry) -> None:
        if isinstance(instance, Process):
            instance.events.append(entry.context)
            instance.is_closing |= entry.context == "exit"

    def refusal_to_wait(self, entry: Entry) -> Failure | None:
        return Failure(Cause.NO_ROOM, "no room") if entry.context == "token" else None

    def resume_later(self, key: Key) -> None:
        pass

    def refuse(self, entry: Entry, failure: Failure) -> None:
        self.refused.append((entry.context, failure.text))

    def on_conflict(self, key: Key, loser: Rank, winner: Rank) -> None:
        self.conflicts.append((key, loser.id))

    def send(self, key: Key, entry: Entry) -> None:
        self.region.deliver(key, shard_of(key), entry)

    def meet(self) -> None:
        """Agree on another round with `b`."""
        number = self.agreement.round + 1
        self.agreement.on_view("b", ShardView(number, (A, B), 0, 1, False))
        self.agreement.advance(number, 0)

    def finish(self, *keys: Key) -> None:
        """Let `b` announce `keys` and finish the round."""
        self.region.on_announced("b", keys)
        self.region.on_done("b")
        self.agreement.on_done("b", self.agreement.round, 0)


C = Incarnation("c", 1)
ADD = Invoke(("S", "add", ""), ())


def request(text: str, number: int = 0, node: str = "c", serial: int = 0) -> Entry:
    """Return a call from the round `number`. The context of each entry is its label."""
    return Entry(ADD, Incarnation(node, 1), 1, number, serial, text)


def publication(text: str, number: int, serial: int) -> Entry:
    return Entry(Publication(7, None), C, None, number, serial, text)


def saved(data: bytes = b"state", *mailbox: Entry, born: int = 10, side: int = 1) -> Saved:
    return Saved(7, born, side, [*mailbox], data)


def stopped(*mailbox: Entry) -> Stopped:
    return Stopped(1, 50, 0, [*mailbox])
