"""Sending to a remote pid: the fast path through the outbox, and the slow path through `Sender`."""

from typing import Any

import pytest

from meshrt.cluster.remote.remote_pid import RemotePid
from meshrt.cluster.remote.sending import Sender
from meshrt.cluster.terms.codec import TermCodec
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.codec import MessageCodec
from meshrt.cluster.wire.connection import PeerInfo
from meshrt.cluster.wire.framing import FrameReader, FrameWriter
from meshrt.cluster.wire.messages import MAX_MESSAGE, Message, Send, TypedSend
from meshrt.cluster.wire.outbox import MAX_MESSAGES, SMALL_TERM
from meshrt.process.core.message_types import with_type
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.values import Panic

NAME, CREATION = "p@h", 9


class Line:
    """A fake connection that buffers all messages until `arrived` decodes them."""

    def __init__(self) -> None:
        codec = MessageCodec(TermCodec(lambda value: None, lambda triple: triple))
        self.peer = PeerInfo(NAME, CREATION)
        self.full = self.closed = False
        self.writer = FrameWriter(codec)
        self.reader = FrameReader(codec, lambda name, message: None)
        self.sends = 0

    @property
    def outbox(self) -> Any:
        return self.writer.outbox

    def send(self, message: Message, sender: int | None = None) -> None:
        self.sends += 1
        self.writer.put(message, sender)

    def arrived(self) -> list[object]:
        return [message.message for message in self.sends_arrived()]

    def sends_arrived(self) -> list[Send]:
        found: list[Send] = []
        while data := self.writer.next_write():
            for message in self.reader.receive(data):
                found += [message] if isinstance(message, Send) else message.iter_sends()  # type: ignore[attr-defined]
        return found


class Host:
    """A stub node with at most one session. It also serves as its own cluster and session."""

    def __init__(self, line: Line | None) -> None:
        self.connection = line
        self.cluster = self.sessions = self
        self.name = "own@h"
        self.reports: list[str] = []
        self.report = self.reports.append
        self.send = Sender(self).send  # type: ignore[arg-type]

    def find(self, _name: str) -> Host | None:
        return None if self.connection is None else self

    def session_with(self, pid: PidTriple) -> Host | None:
        return None if self.connection is None or pid.creation != CREATION else self


@pytest.fixture
def process() -> Any:
    scheduler.running = Process(3, None)
    yield scheduler.running
    scheduler.running = None


def remote(host: Any, number: int = 5) -> RemotePid:
    return RemotePid(PidTriple(NAME, CREATION, number), host)


@pytest.mark.usefixtures("process")
def test_only_the_first_message_of_each_batch_takes_the_slow_path() -> None:
    line = Line()
    pid = remote(Host(line))
    values = [(number, "x") for number in range(1 + 3 * MAX_MESSAGES)]
    for value in values:
        pid.send(value)
    assert line.sends == 1 + 3
    assert line.arrived() == values


@pytest.mark.usefixtures("process")
def test_messages_to_several_processes_share_a_batch() -> None:
    line = Line()
    host = Host(line)
    pids = [remote(host, number) for number in (5, 6, 7)]
    for pid in pids:
        pid.send("hello")
    assert line.sends == 3
    sent = [Send(n % 5 % 3 + 5, CREATION, n) for n in range(MAX_MESSAGES - 2)]
    for one in sent:
        pids[one.number - 5].send(one.message)
    assert line.sends == 3
    assert line.sends_arrived()[3:] == sent


@pytest.mark.usefixtures("process")
def test_first_message_after_a_write_takes_the_slow_path() -> None:
    line = Line()
    pid = remote(Host(line))
    for value in range(4):
        pid.send(value)
    assert line.arrived() == [0, 1, 2, 3]
    before = line.sends
    pid.send(4)
    assert line.sends == before + 1
    assert line.arrived() == [4]


@pytest.mark.usefixtures("process")
def test_order_is_preserved_across_pid_objects() -> None:
    line = Line()
    host = Host(line)
    one, same, other = remote(host), remote(host), remote(host, 6)
    for value, pid in enumerate([one, one, one, same, same, one, other, one, one, other, other]):
        pid.send(value)
    assert line.arrived() == list(range(11))


@pytest.mark.usefixtures("process")
@pytest.mark.parametrize("size", [SMALL_TERM - 10, SMALL_TERM, 5_000, 100_000])
def test_large_message_stays_in_order_among_small_ones(size: int) -> None:
    line = Line()
    pid = remote(Host(line))
    values = [1, 2, 3, "x" * size, 4, 5, 6]
    for value in values:
        pid.send(value)
    assert line.arrived() == values


@pytest.mark.slow
@pytest.mark.usefixtures("process")
def test_unsendable_value_panics_the_sender_immediately() -> None:
    line = Line()
    pid = remote(Host(line))
    for value in range(4):
        pid.send(value)
    for value, text in (
        (print, "cannot send a function to another node"),
        ("\ud800", "cannot send a string that is not valid Unicode to another node"),
        (2**70, "cannot send an integer beyond 64 bits to another node"),
        ("x" * MAX_MESSAGE, "cannot send .* bytes to another node in one message"),
    ):
        with pytest.raises(Panic, match=text):
            pid.send(value)
        pid.send("after it")
    assert line.arrived() == [0, 1, 2, 3, *["after it"] * 4]


def test_unsendable_value_from_a_timer_is_logged() -> None:
    line = Line()
    host = Host(line)
    pid = remote(host)
    for value in (1, 2, 3, print, 4):
        pid.send(value)
    assert host.reports == ["cannot send a function to another node"]
    assert line.arrived() == [1, 2, 3, 4]


@pytest.mark.usefixtures("process")
def test_messages_are_dropped_without_a_session() -> None:
    host = Host(None)
    pid = remote(host)
    pid.send(1)
    line = host.connection = Line()
    pid.send(2)
    pid.send(3)
    host.connection = None
    # A real connection closes its outbox when it is closed.
    line.writer.close_outbox()
    pid.send(4)
    assert line.arrived() == [2, 3]


def test_backpressure_also_applies_to_small_messages(process: Any) -> None:
    line = Line()
    pid = remote(Host(line))
    for value in range(10):
        pid.send(value)

    class Parked(Exception):
        pass

    def park(sender: object, connection: object) -> None:
        raise Parked

    sender: Any = pid.router.send.__self__  # type: ignore[attr-defined]
    sender._park = park
    line.full = True
    sent = 10
    with pytest.raises(Parked):
        for sent in range(10, 10 + 2 * MAX_MESSAGES):
            pid.send(sent)
    assert sent <= 10 + MAX_MESSAGES
    assert line.arrived() == list(range(sent))


@pytest.mark.usefixtures("process")
def test_type_is_sent_in_order() -> None:
    line = Line()
    pid = remote(Host(line))
    for message in (1, with_type(pid, 2, "DateTime"), 3):
        pid.send(message)
    second = TypedSend(5, CREATION, 2, "DateTime")
    assert line.sends_arrived() == [Send(5, CREATION, 1), second, Send(5, CREATION, 3)]
