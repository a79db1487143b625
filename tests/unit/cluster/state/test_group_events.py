"""The protocol of `Group.subscribe`, with scripted peers."""

from typing import Any

import pytest

from meshrt.cluster.node.driver import Node
from meshrt.cluster.remote import responsiveness
from meshrt.cluster.remote.receiving import receive
from meshrt.cluster.wire.messages import GroupChange, GroupSubscribe, GroupUnsubscribe
from meshrt.process.behaviours.subscriptions import FEEDS
from meshrt.process.core.process import PROCESSES, Process
from meshrt.process.core.spawning import spawn
from meshrt.std import group
from tests.unit.cluster.state.scripted_peers import Line, Steps, with_peers

KEY = ("news", "Int")
NEWS = group.of(*KEY)


def connect(node: Node, line: Any) -> None:
    line.sent.clear()
    node.group_events.connection_opened(line)


def subscribe() -> None:
    """Subscribe with messages that are the member's number, negated if it has left."""
    group.subscribe(NEWS, lambda pid: pid.triple.number, lambda pid: -pid.triple.number)


def test_subscribers_share_one_subscription_until_the_last_one_exits() -> None:
    def subscriber(me: Process) -> Steps:
        subscribe()
        yield from me.receive()

    def test(me: Process, node: Node, _other: Line, peer: Any) -> Steps:
        connect(node, peer)
        process_count = len(PROCESSES)
        for _ in range(50):
            spawn(subscriber)
        while KEY not in FEEDS or len(FEEDS[KEY].subscriptions) < 50:
            yield me.yield_turn()
        receive(node, peer, [GroupChange(1, True, (5,), ())])
        while len(PROCESSES) > process_count:
            yield me.yield_turn()
        assert peer.sent == [GroupSubscribe(1, *KEY), GroupUnsubscribe(1)]
        assert not FEEDS

    with_peers(test)


def test_events_alternate_despite_late_and_repeated_changes() -> None:
    def test(me: Process, node: Node, _other: Line, peer: Any) -> Steps:
        connect(node, peer)
        subscribe()
        group.unsubscribe(NEWS)
        subscribe()
        receive(node, peer, [GroupChange(1, True, (4,), ()), GroupUnsubscribe(9)])
        receive(
            node, peer, [GroupChange(2, True, (5, 5, 6), ()), GroupChange(2, False, (7, 6, 6), ())]
        )
        receive(node, peer, [GroupChange(2, True, (0,), ())])
        assert peer.closed
        node.connection_lost(peer, "aborted")
        for expected in (5, 6, -6, -5):
            assert (yield from me.receive()).content == expected

    with_peers(test)


@pytest.mark.parametrize("is_lost", [False, True])
def test_members_are_reported_in_chunks_and_only_during_a_subscription(is_lost: bool) -> None:
    def test(me: Process, node: Node, _other: Line, peer: Any) -> Steps:
        connect(node, peer)
        for number in range(100, 1600):
            group.join(NEWS, Process(number, None))
        receive(node, peer, [GroupSubscribe(3, *KEY)] * 2)
        group.join(NEWS, me)
        if is_lost:
            node.connection_lost(peer, "reset")
        else:
            receive(node, peer, [GroupUnsubscribe(3)])
        group.leave(NEWS, me)
        assert [len(change.numbers) for change in peer.sent] == [1024, 476, 1]
        yield from ()

    with_peers(test)


def test_peer_that_does_not_read_its_events_is_disconnected() -> None:
    def test(me: Process, node: Node, _other: Line, peer: Any) -> Steps:
        connect(node, peer)
        receive(node, peer, [GroupSubscribe(3, *KEY)])
        peer.queued_bytes = 2 * responsiveness.MAX_BACKLOG + 1
        group.join(NEWS, me)
        assert peer.closed
        yield from ()

    with_peers(test)
