"""The order in which the node driver handles incoming messages and runs processes."""

from collections.abc import Callable
from typing import Any

import pytest
import trio
import trio.testing

from meshrt.cluster.node.driver import Node
from meshrt.cluster.remote.remote_pid import RemotePid
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.connection import PeerInfo
from meshrt.cluster.wire.messages import CallReply, CallStatus, Message, Ping, Pong, Send
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.values import Panic
from tests.unit.cluster.wire.frames import make_codec


class Line:
    """A fake connection that logs pongs and pushes."""

    queued_bytes = received_bytes = sent_bytes = 0
    closed = full = False
    last_received = last_sent = 0.0

    def __init__(self, name: str, log: list[object]) -> None:
        self.peer = PeerInfo(name, 7)
        self._log = log

    def send(self, message: Message, sender: int | None = None) -> None:
        if isinstance(message, Pong):
            self._log.append((self.peer.name, message))

    def push(self) -> None:
        self._log.append((self.peer.name, "pushed"))

    async def run(self, owner: object) -> None:
        return

    def close(self, reason: str = "") -> None:
        self.closed = True

    abort = close


@pytest.fixture
def log(monkeypatch: pytest.MonkeyPatch) -> list[object]:
    """Provide an event log that also records when the scheduler would run processes."""
    log: list[object] = []

    def in_turn(action: Any, *arguments: Any) -> None:
        action(*arguments)
        log.append("processes step")

    monkeypatch.setattr(scheduler.hooks, "in_turn", in_turn)
    return log


def received(log: list[object], messages: list[Message]) -> None:
    """Create a node with two peers, and deliver `messages` from the first peer."""

    async def main() -> None:
        async with trio.open_nursery() as nursery:
            node = Node(nursery)
            node.cluster.start("n@h:1", 5, trio.current_time())
            lines: list[Any] = [Line("a@h:1", log), Line("b@h:1", log)]
            for line in lines:
                node.adopt_connection(line)
            log.clear()
            node.messages_received(lines[0], messages)
            nursery.cancel_scope.cancel()

    trio.run(main)


HANDLER = ("Main.Till", "peek", "() -> Int")


def with_peer(test: Callable[[Node, Any], None]) -> None:
    """Run `test` with a node and its connection to the peer `a@h:1`."""

    async def main() -> None:
        async with trio.open_nursery() as nursery:
            node = Node(nursery)
            node.cluster.start("n@h:1", 5, trio.current_time())
            line: Any = Line("a@h:1", [])
            node.adopt_connection(line)
            test(node, line)
            nursery.cancel_scope.cancel()

    trio.run(main, clock=trio.testing.MockClock())


def test_only_a_call_that_is_due_before_the_alarm_moves_it(
    log: list[object], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(Process, "resume", lambda self, token, value: log.append(value))

    def test(node: Node, line: Any) -> None:
        flush, alarms = node.flush, []
        monkeypatch.setattr(node, "flush", lambda: (flush(), alarms.append(node.alarm_at)))
        pid = RemotePid(PidTriple("a@h:1", 7, 3), node)
        for key, ms in enumerate((2000, 2000, None, 3000, 1000), start=1):
            call = node.request(Process(4, None), pid, HANDLER, (), ms)
            next(call)
            reply = CallReply(key, CallStatus.OK, "answer", "")
            node.messages_received(line, [reply])
            assert log[-2] == reply
            call.close()
        assert alarms == [2.0, 1.0]

    with_peer(test)


def test_call_that_cannot_be_serialized_is_not_left_pending(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def test(node: Node, line: Any) -> None:
        monkeypatch.setattr(line, "send", make_codec().encode)
        me, pid = Process(4, None), RemotePid(PidTriple("a@h:1", 7, 3), node)
        with pytest.raises(Panic, match="cannot send a function to another node"):
            next(node.request(me, pid, HANDLER, (print,), 1000))
        assert (node.cluster.calls.next_deadline(), me.awaiting) == (None, None)

    with_peer(test)


def test_control_replies_are_flushed_before_processes_run(
    log: list[object],
) -> None:
    received(log, [Ping(3)])
    assert log[0] == ("a@h:1", Pong(3))
    assert set(log[1:-1]) == {("a@h:1", "pushed"), ("b@h:1", "pushed")}
    assert log[-1] == "processes step"


def test_process_messages_do_not_flush_connections(
    log: list[object], monkeypatch: pytest.MonkeyPatch
) -> None:
    got: list[object] = []
    monkeypatch.setattr(Process, "send", lambda self, message: got.append(message))
    process = Process(4, None)
    monkeypatch.setattr("meshrt.cluster.node.driver.PROCESSES", {4: process})
    received(log, [Send(4, 5, "one"), Send(4, 6, "of another incarnation"), Send(4, 5, "two")])
    assert got == ["one", "two"]
    assert log == ["processes step"]
