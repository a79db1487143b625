"""Process groups and rooms with hung, slow and hostile peers."""

from typing import Any

import pytest

from meshrt.cluster.node.driver import Node
from meshrt.cluster.remote import responsiveness
from meshrt.cluster.remote.receiving import receive
from meshrt.cluster.terms.codec import TermCodec
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.codec import MessageCodec
from meshrt.cluster.wire.messages import CallReply, CallStatus, Request, Send, SendMany
from meshrt.process import groups
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.commit_hook import defer_until_commit
from meshrt.process.core.process import NULL_PID, Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.spawning import spawn
from meshrt.std import group
from meshrt.values import List, Panic
from meshrt.web.websocket import backpressure, connection_ids, rooms
from tests.unit.cluster.state.scripted_peers import Line, Steps, with_peers

KEY = ("news", "Int")
NEWS = group.of(*KEY)


def idle(me: Process) -> Steps:
    yield from me.receive()


def test_publication_is_one_message_for_each_node() -> None:
    def test(me: Process, node: Node, first: Line, second: Line) -> Steps:
        first.full = False
        members = [spawn(idle) for _ in range(1000)]
        for member in members:
            group.join(NEWS, member)
        group.publish(NEWS, 5)
        assert first.messages() == second.messages() == [(KEY, 5)]
        for member in members:
            me.watch(member)
            yield from me.receive()
        assert not groups.MEMBERS

    with_peers(test)


def test_remote_process_cannot_join() -> None:
    def test(me: Process, node: Node, hung: Line, healthy: Line) -> Steps:
        with pytest.raises(Panic, match="is on another node"):
            group.join(NEWS, node.pid(PidTriple(hung.peer.name, 7, 5)))
        yield from ()

    with_peers(test)


def test_null_pid_cannot_join() -> None:
    with pytest.raises(Panic, match="null pid"):
        group.join(NEWS, NULL_PID)


def test_publication_in_a_turn_waits_for_the_commit(monkeypatch: pytest.MonkeyPatch) -> None:
    def test(me: Process, node: Node, hung: Line, healthy: Line) -> Steps:
        effects: list[Any] = []
        codec = MessageCodec(TermCodec(lambda value: None, node.pid))
        monkeypatch.setattr(Node, "codec", codec)
        defer_until_commit.value = lambda effect: effects.append(effect) is None
        group.join(NEWS, me)
        group.publish(NEWS, 5)
        assert (me.unread, healthy.messages()) == (0, [])
        effects.pop()()
        assert healthy.messages() == hung.messages() == [(KEY, 5)]
        assert (yield from me.receive()) == 5
        with pytest.raises(Panic, match="cannot send a function"):
            group.publish(NEWS, print)

    with_peers(test)


def test_slow_peer_that_answers_pings_is_ignored_and_then_disconnected(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(responsiveness, "PING_TIMEOUT", 3600)
    monkeypatch.setattr(responsiveness, "MAX_SILENCE", 0)

    def test(me: Process, node: Node, slow: Line, healthy: Line) -> Steps:
        slow.queued_bytes = 1 << 20
        node.groups.pace()
        monkeypatch.setattr(responsiveness, "MAX_SILENCE", 3600)
        node.groups.pace()
        assert not slow.closed
        slow.queued_bytes = 2 * responsiveness.MAX_BACKLOG + 1
        group.publish(NEWS, 5)
        assert slow.closed and healthy.messages() == [(KEY, 5)]
        yield from ()

    with_peers(test)


def queries(line: Line) -> list[Request]:
    return [message for message in line.sent if isinstance(message, Request)]


def answer(me: Process, node: Node, line: Any, value: object, count: int = 1) -> Steps:
    """Wait until the peer has received `count` queries, and reply to the last one."""
    while len(queries(line)) < count:
        yield me.yield_turn()
    receive(node, line, [CallReply(queries(line)[-1].request, CallStatus.OK, value, "")])


@pytest.mark.parametrize("value", [None, (5,), List.adopt([5, "x"]), List.adopt([0])])
def test_members_fails_if_a_reply_is_malformed(value: object) -> None:
    def test(me: Process, node: Node, first: Line, second: Line) -> Steps:
        spawn(answer, node, first, List.adopt([5]))
        spawn(answer, node, second, value)
        with pytest.raises(CallFailed, match="`news` on b@h:1 are unknown: its reply is not"):
            yield from group.members(me, NEWS)

    with_peers(test)


def test_concurrent_callers_of_members_share_a_query_that_follows_their_calls() -> None:
    started, results = [], []

    def ask(me: Process) -> Steps:
        started.append(me)
        results.append(len((yield from group.members(me, NEWS))))

    def test(me: Process, node: Node, lost: Any, peer: Line) -> Steps:
        callers = [spawn(ask) for _ in range(200)]
        while len(started) < 200:
            yield me.yield_turn()
        yield from answer(me, node, peer, List.adopt([5]))
        node.connection_lost(lost, "reset")
        while len(queries(peer)) < 2:
            yield me.yield_turn()
        # This caller has sent the query for all others.
        started[1].interrupt(KILLED)
        yield from answer(me, node, peer, List.adopt([5, 6]), 3)
        for caller in callers:
            me.watch(caller)
            yield from me.receive()
        assert (results, len(queries(peer))) == ([1] + [2] * 198, 3)

    with_peers(test)


def test_malformed_publications_and_queries_are_harmless() -> None:
    def test(me: Process, node: Node, hung: Line, peer: Any) -> Steps:
        group.join(NEWS, me)
        junk: tuple[Any, ...] = (
            None,
            (),
            (KEY,),
            (List.adopt([]), 1, 1),
            (("news", 1), 1, 1),
            (KEY, 1),
        )
        junk += ((KEY, 1, 0), (KEY, 1, "2"))
        receive(node, peer, [Send(0, 1, term) for term in junk])
        receive(node, peer, [SendMany(1, (0, len(junk) + 1), (*junk, (KEY, 5, 1)))])
        assert (me.unread, (yield from me.receive())) == (1, 5)
        for handler, args in (("backlog", (KEY,)), ("backlog", ()), ("other", (junk,))):
            receive(node, peer, [Request(9, 5, 0, 1, "Group", handler, "", args)])
            assert peer.sent.pop() == CallReply(9, CallStatus.OK, None, "")

    with_peers(test)


class Client:
    """A fake WebSocket connection with a constant backlog."""

    def __init__(self, behind: int) -> None:
        self.behind = self.unsent = behind
        self.backlog = backpressure.Backlog()
        self.received: list[str | bytes] = []
        self.dropped = False

    def send_message(self, message: str | bytes) -> bool:
        self.received.append(message)
        return True

    def drop_slow_peer(self) -> None:
        self.dropped = True


def test_slow_client_does_not_delay_a_room(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(backpressure, "PEER_TIMEOUT", 3600)
    monkeypatch.setattr(responsiveness, "PING_TIMEOUT", 0)
    text = "x" * (connection_ids.HIGH_WATER_MARK + 1)

    def test(me: Process, node: Node, hung: Line, peer: Any) -> Steps:
        clients: list[Any] = [Client(backpressure.UNSENT + 1), Client(len(text)), Client(0)]
        for client in clients:
            rooms.join(connection_ids.enter(client), "hall")
        receive(node, peer, [Send(0, 1, ("hall", 5, 1)), Send(0, 1, ("hall", "remote", 2))])
        while not clients[2].received:
            yield from me.sleep(1)
        receive(node, peer, [Request(9, 5, 0, 1, "Group", "backlog", "", ("hall",))])
        assert peer.sent[-1] == CallReply(9, CallStatus.OK, 0, "")
        monkeypatch.setattr(rooms, "parkable", lambda: me)
        for _ in range(2):
            rooms.broadcast("hall", text)
        assert clients[2].received == ["remote", text, text]
        assert [client.dropped for client in clients] == [True, False, False]

    with_peers(test)


def test_burst_from_a_peer_waits_only_in_its_own_room(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(backpressure, "PEER_TIMEOUT", 3600)

    def test(me: Process, node: Node, hung: Line, peer: Any) -> Steps:
        slow: Any = Client(backpressure.UNSENT)
        fast: Any = Client(0)
        rooms.join(connection_ids.enter(slow), "hall")
        rooms.join(connection_ids.enter(fast), "attic")
        burst = (("hall", "a", 1), ("hall", "b", 2), ("attic", "c", 3))
        receive(node, peer, [Send(0, 1, term) for term in burst])
        while not (fast.received and slow.received):
            yield from me.sleep(1)
        assert slow.received == ["a"]
        slow.behind = slow.unsent = 0
        while slow.received != ["a", "b"]:
            yield from me.sleep(1)

    with_peers(test)


def test_concurrent_broadcasts_wait_for_the_only_client(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(backpressure, "PEER_TIMEOUT", 3600)
    monkeypatch.setattr(responsiveness, "PING_TIMEOUT", 0)
    monkeypatch.setattr(responsiveness, "CHECK_INTERVAL", 0.001)
    monkeypatch.setattr(rooms, "parkable", lambda: True)
    text = "x" * (backpressure.UNSENT + 1)

    class Reader(Client):
        def send_message(self, message: str | bytes) -> bool:
            self.behind = self.unsent = self.behind + len(message)
            return super().send_message(message)

    def sender(_me: Process) -> Steps:
        rooms.broadcast("hall", text)
        yield from ()

    def test(me: Process, node: Node, hung: Line, peer: Line) -> Steps:
        client: Any = Reader(0)
        rooms.join(connection_ids.enter(client), "hall")
        for _ in range(3):
            spawn(sender)
        while len(client.received) < 3:
            yield from me.sleep(1)
            client.behind = client.unsent = 0
        assert not client.dropped

    with_peers(test)
