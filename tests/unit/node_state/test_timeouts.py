"""Requests of which many are under way at once."""

from __future__ import annotations

from meshrt.node.state.timeouts import Timeouts
from tests.unit.node_state.node_lab import Lab


def test_who_answers_one_after_the_other_is_not_late() -> None:
    lab = Lab()
    lab.peer("a@h")
    session = lab.cluster.sessions.find("a@h")
    assert session is not None
    timeouts = Timeouts(10.0)
    for request in range(4):
        timeouts.begin(session, request, 0.0)
    assert timeouts.next_deadline() == 10.0
    timeouts.end(session, 2, 9.0)
    assert (timeouts.overdue(18.0), timeouts.next_deadline()) == ([], 19.0)
    # Nobody waits any more, but there was no answer.
    timeouts.end(session, 0)
    assert timeouts.overdue(19.0) == [1, 3]
    assert timeouts.next_deadline() is None
    # The next one has all the time again.
    timeouts.begin(session, 5, 20.0)
    assert timeouts.next_deadline() == 30.0
