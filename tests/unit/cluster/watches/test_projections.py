"""The evaluation of watches on the node of their key."""

from collections.abc import Generator
from itertools import count
from typing import Any
from unittest.mock import Mock

import pytest

from meshrt.cluster.terms.stored import encode_term
from meshrt.cluster.watches import projections
from meshrt.cluster.watches.definition import Cost
from meshrt.cluster.watches.polls import Panicked, Poll
from meshrt.cluster.watches.presence import stamp_of
from meshrt.process.core.process import Process
from meshrt.values import List, Panic
from tests.unit.durable.entities.driving import result_of


def test_slow_failure_is_not_repeated_for_each_change_of_the_presence(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    clock = Mock(return_value=0.0)
    monkeypatch.setattr(projections, "monotonic", clock)
    # Each evaluation takes a tenth of a second.
    monkeypatch.setattr(projections, "perf_counter", count(0, 0.1).__next__)
    monkeypatch.setattr(projections, "_schedule_sweep", lambda: None)
    definition = Mock(function=Mock(side_effect=Panic("too large")), cost=Cost())

    def reconnect(me: Process) -> Generator[Any, Any, list[int]]:
        yield from ()
        evaluations = []
        for revision, (clock.return_value, state) in enumerate([(0, 0), (1, 0), (6, 0), (6, 1)], 1):
            names = encode_term(List.of(revision))
            poll = Poll(encode_term([]), True, roster=stamp_of(me, revision), presence=names)
            assert isinstance(projections.answer(me, definition, "red", state, poll), Panicked)
            evaluations.append(definition.cost.evaluations)
        return evaluations

    assert result_of(reconnect) == [1, 1, 2, 3]
