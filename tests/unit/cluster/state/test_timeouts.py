"""Timeouts for many concurrent requests to one peer."""

from meshrt.cluster.state.timeouts import Timeouts
from tests.unit.cluster.state.node_lab import Lab


def test_each_reply_extends_the_deadline_of_pending_requests() -> None:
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
    # A request that is cancelled without a reply does not extend the deadline.
    timeouts.end(session, 0)
    assert timeouts.overdue(19.0) == [1, 3]
    assert timeouts.next_deadline() is None
    # The next request starts with the full timeout.
    timeouts.begin(session, 5, 20.0)
    assert timeouts.next_deadline() == 30.0
