"""The spans of entity calls, which tracing records through `EntityInstrument`."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from meshrt.entities import spans
from meshrt.entities.definition import EntityType
from meshrt.entities.rules.instrument import INSTRUMENTS
from meshrt.observe.tracing.spans import CLIENT, CURRENT, FINISHED, SERVER, parse_context
from meshrt.process import Process
from tests.unit.entities.driving import Steps, increment, result_of
from tests.unit.entities.entity_box import BOX
from tests.unit.entities.entity_cluster import Cluster, Node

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
