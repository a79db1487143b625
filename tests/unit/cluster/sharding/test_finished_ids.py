"""The table of a key's finished requests, and the tables of stopped keys."""

import random
import tracemalloc
from dataclasses import dataclass, field
from types import SimpleNamespace
from uuid import uuid4

import msgpack
import pytest

from meshrt.cluster.sharding import finished_ids, stopped_ids
from meshrt.cluster.sharding.finished_ids import MAX_IDS, YOUNG_SECONDS, FinishedIds, KnownIds
from meshrt.cluster.sharding.stopped_ids import StoppedIds
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.wire.messages import WireIds
from meshrt.process.core.timers import Timers

DIGEST = 3 * (b"c" * 16) + b"s" * 16


@dataclass
class Clock:
    now: float = 5000.0
    timers: Timers = field(default_factory=Timers)

    def wait(self, seconds: int) -> None:
        for _ in range(seconds):
            self.now += 1
            self.timers.fire(self.now)


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    clock = Clock()
    for module in (finished_ids, stopped_ids):
        monkeypatch.setattr(module, "monotonic", lambda: clock.now)
        scheduler = SimpleNamespace(timers=clock.timers, wake=lambda: None)
        monkeypatch.setattr(module, "scheduler", scheduler)
    return clock


def table(count: int, reply: bytes | None = None) -> FinishedIds:
    ids = FinishedIds()
    for number in range(count):
        ids.add(str(number), DIGEST, reply)
    return ids


@pytest.mark.parametrize("seed", range(10))
def test_table_has_exactly_the_young_and_the_last_ids(
    clock: Clock, monkeypatch: pytest.MonkeyPatch, seed: int
) -> None:
    for name, limit in (("MAX_IDS", 5), ("MAX_BYTES", 2000), ("REPLY_BYTES", 100)):
        monkeypatch.setattr(finished_ids, name, limit)
    rng, ids = random.Random(seed), FinishedIds()
    model: dict[str, tuple[float, bytes, bytes | None]] = {}
    for step in range(500):
        clock.now += rng.choice([0, 1, 1, 5, 20]) if step % 100 else 400
        if not ids.has_room():
            assert ids.id_bytes >= 2000 and step > 20
            continue
        id_, digest = (
            f"{step}{rng.choice(['', 'é', '\ud800'])}",
            rng.choice([DIGEST, bytes(range(72))]),
        )
        reply = rng.choice([None, rng.randbytes(rng.randint(1, 100))])
        ids.add(id_, digest, reply)
        assert ids.reply_of(id_) == reply
        model[id_] = clock.now, digest, reply
        last = [*model][-5:]
        model = {k: v for k, v in model.items() if k in last or clock.now - v[0] < YOUNG_SECONDS}
        if rng.random() < 0.1:
            del model[forgotten := rng.choice(last)]
            ids.forget(forgotten)
        if ids and rng.random() < 0.1:
            moved = FinishedIds(ids.capture())
            assert (moved.id_bytes, moved.reply_bytes) == (ids.id_bytes, ids.reply_bytes)
            ids = moved
        assert len(ids) == len(model) and ids.reply_bytes <= max(100, 2000 - ids.id_bytes)
        assert ids.reply_bytes == sum(len(ids.reply_of(known) or b"") for known in model)
        for known, (_, digest, reply) in model.items():
            assert ids.digest_of(known) == digest and ids.reply_of(known) in (reply, None)


@pytest.mark.slow
@pytest.mark.usefixtures("clock")
def test_full_table_has_107_547_uuids_in_less_than_25_mb() -> None:
    tracemalloc.start()
    try:
        ids = FinishedIds()
        while ids.has_room():
            ids.add(str(uuid4()), DIGEST, b"reply")
        memory, _ = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert len(ids) == 107_547 and memory < 25e6
    assert len(ids.capture().data) < 10e6


def test_quiet_table_drops_its_old_ids_and_then_its_timer(clock: Clock) -> None:
    ids = table(3 * MAX_IDS)
    clock.wait(YOUNG_SECONDS - 1)
    assert len(ids) == 3 * MAX_IDS
    clock.wait(120)
    assert (len(ids), len(clock.timers)) == (MAX_IDS, 0)


def test_young_replies_use_the_room_that_the_ids_leave(clock: Clock) -> None:
    ids = table(20, bytes(500_000))

    def with_reply() -> list[int]:
        return [number for number in range(20) if ids.reply_of(str(number))]

    assert with_reply() == [*range(4, 20)] and ids.has_room()
    clock.wait(YOUNG_SECONDS + 60)
    assert with_reply() == [18, 19] and len(ids) == 20


@pytest.mark.parametrize(
    "columns",
    [None, [[], []], [["a"], []], [[1], [bytes(42)]], [["a"], [b""]], [["a", "b"], [bytes(42)]]],
)
def test_malformed_table_is_rejected(columns: object) -> None:
    with pytest.raises(ValueError, match=r"invalid request ids|zip"):
        KnownIds(0.0, msgpack.packb(columns)).unpack()


def test_only_old_ids_of_deleted_keys_are_dropped_for_room(clock: Clock) -> None:
    stopped = StoppedIds()
    for key in range(40):
        stopped.add(key, table(1, bytes(1_000_000)), is_deleted=True)
    stopped.add("idle", table(1), is_deleted=False)
    clock.wait(YOUNG_SECONDS - 1)
    assert stopped.take(0)
    clock.wait(2)
    assert [key for key in [*range(40), "idle"] if stopped.take(key)] == [*range(24, 40)]
    assert not clock.timers


def move(sender: StoppedIds, receiver: StoppedIds, key: int) -> None:
    record = sender.pack(key)
    assert record is not None
    receiver.on_arrival(key, record)


def test_old_ids_that_arrive_count_towards_the_limit(clock: Clock) -> None:
    sender, receiver = StoppedIds(), StoppedIds()
    tables = [table(1, bytes(1_000_000)) for _ in range(40)]
    clock.wait(YOUNG_SECONDS + 1)
    for key, ids in enumerate(tables):
        sender.add(key, ids, is_deleted=True)
        move(sender, receiver, key)
    assert [key for key in range(40) if key in receiver] == [*range(24, 40)]
    assert len([*receiver.tables()]) == len(receiver) == 16
    clock.wait(YOUNG_SECONDS + 1)


def test_more_recently_used_of_two_tables_remains(clock: Clock) -> None:
    earlier, later = StoppedIds(), StoppedIds()
    earlier.add(1, table(1), is_deleted=True)
    clock.wait(1)
    later.add(1, table(2), is_deleted=True)
    move(earlier, later, 1)
    move(later, earlier, 1)
    assert [len(ids) for ids in (*earlier.tables(), *later.tables())] == [2, 2]


@pytest.mark.parametrize("data", [b"", b"\xc1", b"\x92\x90\x90"])
def test_malformed_ids_of_a_peer_are_a_protocol_error(data: bytes) -> None:
    with pytest.raises(ProtocolError, match="malformed request ids"):
        StoppedIds().on_arrival(1, WireIds(data, 0, True))
