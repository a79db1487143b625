"""Linearizability and exactly-once effects of entities under random faults.

Each entity is a log of unique numbers, so its final state is the order of all writes. Every write
also casts its number to a mirror entity, which must end up with the same log.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any

import pytest

from meshrt.entities import protocol
from meshrt.entities.activation import Activation
from meshrt.entities.client import Call
from meshrt.entities.owner import Owner
from meshrt.entities.replies import Replies
from meshrt.entities.store import tables
from meshrt.entities.store.interface import StoreUnavailable
from meshrt.entities.turn import Turn
from meshrt.values.panic import Panic
from tests.simulation.entity_cluster import Cluster, Node, behaviour, cast, result
from tests.support.tiers import sampled

pytestmark = pytest.mark.usefixtures("few_shards")

KEYS = ("a", "b", "c", "d")
NODES = ("n1", "n2", "n3")
Log = tuple[int, ...]


def append(turn: Turn, log: Log, number: int) -> tuple[Log, Log]:
    cast(turn, ("Mirror", str(turn.key)), "copy", number)
    return (*log, number), (len(log) + 1, number)


def read(_turn: Turn, log: Log, _number: int) -> tuple[Log, Log]:
    return log, (len(log), log[-1] if log else 0)


def crash(turn: Turn, log: Log, number: int) -> None:
    append(turn, log, number)
    raise Panic("crash")


def poison(turn: Turn, log: Log, number: int) -> tuple[tuple[object, ...], None]:
    append(turn, log, number)
    return (*log, print), None


LOG = behaviour("Log", (), append=append, read=read, crash=crash, poison=poison)
MIRROR = behaviour("Mirror", (), copy=lambda _turn, log, number: ((*log, number), None))


@dataclass
class Operation:
    """A call, with the times at which its caller started it and saw its outcome."""

    key: str
    handler: str
    number: int
    id: bytes | None
    call: Call
    start: float
    end: float = float("inf")


class Story:
    """One random run."""

    def __init__(self, seed: int) -> None:
        self.cluster = Cluster(LOG, MIRROR, seed=seed, max_entities=2)
        self.random = self.cluster.random
        self.operations: dict[Call, Operation] = {}
        for name in NODES:
            self.start(name)

    def start(self, name: str) -> None:
        node = self.cluster.start(name)
        node.store.loss = 0.02
        node.skew = self.random.randrange(-5000, 5000)
        node.holds = lambda _turn: self.random.random() < 0.3

    def play(self) -> None:
        cluster, random = self.cluster, self.random
        for _ in range(700):
            if cluster.nodes and random.random() < 0.03:
                self.fault(random.choice(list(cluster.nodes.values())))
            for node in cluster.nodes.values():
                if not node.is_paused and random.random() < 0.4:
                    self.call(node)
            self.tick()
        for _ in range(250):
            self.tick()

    def tick(self) -> None:
        self.cluster.tick()
        for node in self.cluster.nodes.values():
            while node.host.client.done:
                self.operations[node.host.client.done.pop()].end = self.cluster.unique_time()

    def call(self, node: Node) -> None:
        random, number = self.random, len(self.operations) + 1
        key = random.choice(KEYS)
        (handler,) = random.choices(("append", "read", "crash", "poison"), (10, 10, 1, 1))
        id_ = b"%d" % number if handler == "append" and random.random() < 0.2 else None
        if random.random() < 0.1 and (earlier := [o for o in self.operations.values() if o.id]):
            again = random.choice(earlier[-10:])
            key, handler, number, id_ = again.key, again.handler, again.number, again.id
        start = self.cluster.unique_time()
        call = node.call(("Log", key), handler, number, id=id_, timeout=random.choice((0.1, 3, 3)))
        self.operations[call] = Operation(key, handler, number, id_, call, start)

    def fault(self, node: Node) -> None:
        cluster, random = self.cluster, self.random
        peer = random.choice([name for name in NODES if name != node.name])
        seconds = random.choice((0.02, 0.3, 1.6))

        def restart() -> None:
            if cluster.nodes.get(node.name) is node:
                node.kill()
                cluster.later(seconds, partial(self.start, node.name))

        match random.choice(("crash", "pause", "pause", "cut", "cut", "cut", "outage", "drain")):
            case "crash":
                restart()
            case "pause":
                node.is_paused = True
                cluster.later(seconds, partial(setattr, node, "is_paused", False))
            case "cut":
                cluster.disconnect(node.name, peer)
                cluster.later(seconds, partial(cluster.connect, node.name, peer))
            case "outage":
                node.store.error = StoreUnavailable("the store is unreachable")
                cluster.later(seconds, partial(setattr, node.store, "error", None))
            case "drain":
                node.begin_leaving()
                cluster.later(0.2, partial(setattr, node.host, "is_closed", True))
                cluster.later(0.4, restart)

    def check_safety(self, key: str) -> None:
        log = self.cluster.stored(("Log", key)) or ()
        assert len(set(log)) == len(log), "a write took effect twice"
        operations = [each for each in self.operations.values() if each.key == key]
        first_start = {each.number: each.start for each in reversed(operations)}
        possible = {
            each.number
            for each in operations
            if each.handler == "append"
            and each.call.status in (None, protocol.OK, protocol.UNKNOWN)
        }
        assert possible >= set(log), "a call took effect although it failed"
        answered = [each for each in operations if each.call.status == protocol.OK]
        # Each answer is a length of the log, which never shrinks between an end and a later start.
        events = [(each.end, True, each) for each in answered]
        events += [(each.start, False, each) for each in answered]
        seen = 0
        for _, is_end, each in sorted(events, key=lambda event: event[:2]):
            length, last = result(each.call)
            assert (0, *log)[length : length + 1] == (last,), "an answered state was lost"
            if is_end:
                seen = max(seen, length)
                assert not last or first_start[last] < each.end, "a call saw the future"
            elif each.handler == "read":
                assert length >= seen, "a read was stale"
            elif each.start == first_start[each.number]:
                assert length > seen, "a write was ordered before an earlier call"

    def check_progress(self, key: str) -> None:
        cluster = self.cluster
        for node in cluster.nodes.values():
            assert cluster.outcome(node.call(("Log", key), "read", 0))[0] == protocol.OK
        cluster.until(lambda: cluster.stored(("Mirror", key)) == cluster.stored(("Log", key)), 5)


def run(seed: int, progress: bool = True) -> Story:
    story = Story(seed)
    try:
        story.play()
        for key in KEYS:
            story.check_safety(key)
        if progress:
            for key in KEYS:
                story.check_progress(key)
            story.cluster.until(
                lambda: not any(n.host.owner.uncommitted for n in story.cluster.nodes.values())
            )
    finally:
        story.cluster.close()
    return story


@pytest.mark.parametrize("seed", sampled(range(8), 8))
def test_history_is_linearizable_and_each_write_takes_effect_once(seed: int) -> None:
    story = run(seed)
    assert sum(call.status == protocol.OK for call in story.operations) > 50


@pytest.mark.slow
def test_seed_determines_the_history() -> None:
    def history() -> list[Any]:
        return [(each.call.status, each.end) for each in run(1).operations.values()]

    assert history() == history()


def remove_fence(patch: pytest.MonkeyPatch) -> None:
    # An evicted member puts its row back, and continues as if nothing had happened.
    upsert = """
    INSERT INTO _mesh_store_members VALUES ($1, $2, $3, $4, $5, 1)
    ON CONFLICT (id) DO UPDATE SET leaving = $4, seq = $5 WHERE seq < $5 RETURNING 1"""
    patch.setattr(tables, "FENCE", upsert)


def remove_deduplication(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(Replies, "find", lambda _self, _request: None)


def remove_read_gate(patch: pytest.MonkeyPatch) -> None:
    defer_reply = Owner.defer_reply

    def reply_to_reads(owner: Owner, entity: Activation, turn: Turn) -> None:
        is_read = turn.request.handler == "read"
        (Owner.reply if is_read else defer_reply)(owner, entity, turn)

    patch.setattr(Owner, "defer_reply", reply_to_reads)


@pytest.mark.parametrize(
    ("remove", "violation"),
    [
        (remove_fence, "lost|stale|ordered before|twice"),
        (remove_deduplication, "twice"),
        (remove_read_gate, "lost|stale"),
    ],
)
def test_check_fails_without_a_safeguard(
    remove: Callable[[pytest.MonkeyPatch], None], violation: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    remove(monkeypatch)
    with pytest.raises(AssertionError, match=violation):
        for seed in range(16):
            run(seed, progress=False)
