"""The spans of entity calls, which tracing records through `EntityInstrument`."""

from collections.abc import Iterator
from contextlib import suppress

import pytest

from meshrt.durable.entities import spans
from meshrt.durable.entities.definition import EntityType
from meshrt.durable.entities.rules.instrument import INSTRUMENTS
from meshrt.durable.store.interface import Message
from meshrt.process.api import Process
from meshrt.process.observe.tracing.spans import (
    CLIENT,
    CONSUMER,
    CURRENT,
    FINISHED,
    SERVER,
    parse_context,
)
from meshrt.std import entity
from meshrt.values import Panic
from tests.unit.durable.entities.driving import Steps, increment, result_of
from tests.unit.durable.entities.entity_box import BOX
from tests.unit.durable.entities.entity_cluster import Cluster, Node

CONTEXT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"


@pytest.fixture(autouse=True)
def _tracing() -> Iterator[None]:
    spans.install()
    yield
    INSTRUMENTS.clear()
    CURRENT.clear()


def test_turn_is_a_child_of_its_call_with_and_without_a_process(counter: EntityType) -> None:
    def body(me: Process) -> Steps:
        CURRENT[me] = parse_context(CONTEXT)
        # Only the first turn runs `init`, and therefore needs a process.
        yield from add(me, 1)
        yield from add(me, 1)
        return [*FINISHED]

    add = counter.call("add", increment, inline=True)
    finished = result_of(body)
    assert [span.kind for span in finished] == [SERVER, CLIENT] * 2
    assert [span.parent_id for span in finished[::2]] == [span.id for span in finished[1::2]]


def test_request_carries_its_context_to_the_owner(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    owner, caller = pair
    # The calls of this cluster have no waiting process.
    CURRENT[None] = parse_context(CONTEXT)
    cluster.outcome(caller.call(BOX, "add", 1))
    assert {turn.request.parent.context for turn in owner.started} == {CONTEXT}


@pytest.mark.parametrize("inline", [True, False])
def test_trace_follows_a_delayed_cast_a_stored_cast_and_a_timer(
    counter: EntityType, inline: bool
) -> None:
    def on_first(_me: Process, count: int) -> int:
        second.in_turn(2)
        return count + 1

    def on_second(_me: Process, count: int) -> int:
        third.in_turn(2, after=1000, timer="third")
        return count + 1

    def body(me: Process) -> Steps:
        # The untraced round has no spans, and initializes the entities for inline turns.
        for is_traced in False, True:
            if is_traced:
                CURRENT[me] = parse_context(f"{CONTEXT} vendor=1")
            yield from first(me, 1, after=1000)
            for _ in range(2):
                yield from entity.advance(me, 1000)
                yield from entity.restart(me)
        return [*FINISHED]

    first = counter.cast("first", on_first, inline=inline)
    second = counter.cast("second", on_second, inline=inline)
    third = counter.cast("third", lambda _me, count: count + 1, inline=inline)
    request, _, *stored = result_of(body)
    assert [(span.name, span.kind, span.trace) for span in stored] == [
        (f"Counter.{name}", CONSUMER, (request.trace[0], True, f"mesh={hops},vendor=1"))
        for hops, name in enumerate(("first", "second", "third"), 1)
    ]
    assert [span.parent_id for span in stored] == [span.id for span in (request, *stored[:2])]


def test_trace_ends_in_an_endless_loop_of_timers_and_calls(
    counter: EntityType, monkeypatch: pytest.MonkeyPatch
) -> None:
    def on_tick(me: Process, count: int) -> Steps:
        yield from schedule(me, 2, id=str(count))
        return count + 1

    def on_schedule(_me: Process, count: int) -> tuple[int, int]:
        tick.in_turn(1, after=10_000)
        return count + 1, count

    def body(me: Process) -> Steps:
        CURRENT[me] = parse_context(CONTEXT)
        yield from schedule(me, 2)
        for _ in range(5):
            yield from entity.advance(me, 10_000)
        return (yield from schedule(me, 2)), [span.kind for span in FINISHED].count(CONSUMER)

    monkeypatch.setattr(spans, "MAX_HOPS", 3)
    tick, schedule = counter.cast("tick", on_tick, suspends=True), counter.call("set", on_schedule)
    assert result_of(body) == (6, 3)


def test_trace_ends_when_a_message_keeps_failing(
    counter: EntityType, monkeypatch: pytest.MonkeyPatch
) -> None:
    def on_fail(_me: Process, _count: int) -> int:
        attempts.append(None)
        raise Panic("no stock")

    def body(me: Process) -> Steps:
        CURRENT[me] = parse_context(CONTEXT)
        yield from fail(me, 1, after=1000)
        while len(attempts) < 3:
            with suppress(Panic):
                yield from entity.advance(me, 1000)
        return [span.error for span in FINISHED if span.kind == CONSUMER]

    monkeypatch.setattr(spans, "MAX_HOPS", 2)
    attempts: list[None] = []
    fail = counter.cast("fail", on_fail)
    assert result_of(body) == ["no stock"] * 2


@pytest.mark.parametrize(
    ("state", "expected"),
    [
        ("a=1, mesh=7 ,xmesh=40", "mesh=8,a=1,xmesh=40"),
        ("mesh=-1,", "mesh=1"),
        ("a=1,b=" + "x" * 505, "mesh=1,a=1"),
        (",".join(["a=1"] * 32), ",".join(["mesh=1"] + ["a=1"] * 31)),
    ],
    ids=["count", "invalid count", "long", "many entries"],
)
def test_stored_context_keeps_the_entries_that_fit(state: str, expected: str) -> None:
    CURRENT[None] = parse_context(f"{CONTEXT} {state}")
    message = spans._with_current_context(Message("Box", b"", "", 0, None, "add", "", b""))
    assert message.trace == f"{CONTEXT} {expected}"
