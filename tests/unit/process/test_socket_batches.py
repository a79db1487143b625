"""Batched writes (`meshrt.process.sockets.batch`), over real connections with recorded writes."""

from collections.abc import Callable
from typing import Any

import pytest

Program = Callable[..., Any]

CLIENTS = """
import socket
from types import SimpleNamespace
from meshrt.process.core.scheduler import scheduler
from meshrt.process.scheduling import preemption
from meshrt.process.sockets import batch
from meshrt.process.sockets.reactor import current_reactor
from meshrt.std import group, tcp, ws
from meshrt.values.frame import Binary, Close, Text
from meshrt.web.tcp.connection import TcpConnection
from meshrt.web.websocket.connection import Server
from meshrt.web.websocket.connection_ids import enter
from meshrt.web.websocket.options import DEFAULTS
from meshrt.web.websocket.owned import OwnedConnection

ROOM = group.of("room", "Frame")

class Client:
    '''A member of `ROOM`, whose socket accepts `room` more bytes.'''

    def __init__(self, me, kind="ws", room=1 << 30):
        ours, theirs = socket.socketpair()
        ours.setblocking(False)
        if kind == "tcp":
            self.connection = TcpConnection(ours, lambda frame: frame, has_lines=True)
        else:
            server = Server(current_reactor(), SimpleNamespace(options=DEFAULTS))
            self.connection = OwnedConnection(server, ours, lambda frame: frame)
            self.connection.number = enter(self.connection)
            ws.join(self.connection.number, "hall")
        self.connection.transmit = self.transmit
        self.connection.session.own(me)
        self.socket, self.room = self.connection.session.socket, room
        self.writes, self.sources = [], set()
        group.join(ROOM, self.socket)
        me.at_exit(lambda _: (self.connection.close(), theirs.close()))

    def transmit(self, data):
        if not self.room:
            raise BlockingIOError
        self.sources.add(id(memoryview(data).obj))
        self.writes.append(bytes(data[: self.room]))
        self.room -= len(self.writes[-1])
        return len(self.writes[-1])

def until(me, condition):
    for _ in range(2000):
        if condition():
            return
        yield from me.sleep(1)
    raise Panic("the condition stays false")
"""

PUBLISH = "group.publish(ROOM, Text(text))"
BROADCAST = "ws.broadcast('hall', text)"
LOOP = "[client.socket.send(Text(text)) for client in clients]"
FRAMES = b"\x81\x01a\x81\x01b\x81\x01c"


@pytest.mark.parametrize(
    ("kind", "send", "data"),
    [("ws", PUBLISH, FRAMES), ("ws", BROADCAST, FRAMES), ("tcp", PUBLISH, b"a\nb\nc\n")],
)
def test_burst_needs_one_write_for_each_socket(
    program: Program, kind: str, send: str, data: bytes
) -> None:
    ran = program(f"""{CLIENTS}
def main(me):
    clients = [Client(me, {kind!r}) for _ in range(3)]
    for text in "abc":
        {send}
    yield from until(me, lambda: clients[-1].writes)
    log.extend(client.writes for client in clients)
""")
    assert ran.log == [[data]] * 3


@pytest.mark.parametrize("kind", ["ws", "tcp"])
def test_only_the_first_sends_of_a_turn_are_written_at_once(program: Program, kind: str) -> None:
    ran = program(f"""{CLIENTS}
def main(me):
    client = Client(me, {kind!r})
    for _ in range(100):
        client.socket.send(Text("a"))
    log.append(len(client.writes))
    yield from until(me, lambda: not client.connection.unsent)
    log.append((len(client.writes), b"".join(client.writes).count(b"a")))
""")
    assert ran.log == [32, (33, 100)]


def test_other_processes_run_between_the_writes(program: Program) -> None:
    ran = program(f"""{CLIENTS}
def main(me):
    clients = [Client(me) for _ in range(10)]
    real, batch.monotonic = batch.monotonic, lambda: sum(len(each.writes) for each in clients)
    try:
        group.publish(ROOM, Text("a"))
        while not clients[0].writes:
            yield me.yield_turn()
        log.append(len(clients[-1].writes))
        yield from until(me, lambda: clients[-1].writes)
    finally:
        batch.monotonic = real
    log.append("complete")
""")
    assert ran.log == [0, "complete"]


@pytest.mark.parametrize(("count", "is_whole"), [(5, True), (30, False)])
def test_batch_waits_a_few_turns_for_a_preempted_publisher(
    program: Program, count: int, is_whole: bool
) -> None:
    ran = program(f"""{CLIENTS}
def main(me):
    client = Client(me)
    for _ in range({count}):
        group.publish(ROOM, Text("a"))
        preemption.preempt(me)
    yield from until(me, lambda: not client.connection.unsent)
    log.append(len(client.writes) == 1)
""")
    assert ran.log == [is_whole]


@pytest.mark.parametrize("send", [PUBLISH, BROADCAST])
def test_publisher_is_preempted_after_its_time_slice(program: Program, send: str) -> None:
    ran = program(f"""{CLIENTS}
from meshrt.process.core.spawning import spawn
from meshrt.web.websocket import connection

# A process can only be parked in generated code.
__mesh__ = True

def slow_frame(message):
    # These calls represent the timer signals during a long publication.
    for _ in range(20):
        preemption._process_to_preempt(None)
    return b"frame"

def other(me):
    yield from me.receive()
    log.append("other")

def main(me):
    Client(me)
    pid, text = spawn(other), "a"
    yield from until(me, lambda: pid.waiting)
    real, connection._message_frame = connection._message_frame, slow_frame
    try:
        pid.send("run")
        {send}
    finally:
        connection._message_frame = real
    log.append("publisher")
""")
    assert ran.log == ["other", "publisher"]


@pytest.mark.parametrize(
    ("kind", "data"), [("ws", FRAMES + b"\x88\x02\x03\xe8"), ("tcp", b"a\nb\nc\n")]
)
def test_direct_send_and_close_keep_their_place(program: Program, kind: str, data: bytes) -> None:
    ran = program(f"""{CLIENTS}
def main(me):
    client = Client(me, {kind!r})
    group.publish(ROOM, Text("a"))
    client.socket.send(Text("b"))
    group.publish(ROOM, Text("c"))
    client.socket.send(Close(""))
    group.publish(ROOM, Text("late"))
    yield from until(me, lambda: not client.connection.unsent)
    log.append(b"".join(client.writes))
""")
    assert ran.log == [data]


def test_immediate_close_writes_the_batched_output(program: Program) -> None:
    ran = program(f"""{CLIENTS}
def main(me):
    client = Client(me)
    group.publish(ROOM, Text("a"))
    client.connection.close()
    log.extend(client.writes)
""")
    assert ran.log == [b"\x81\x01a"]


@pytest.mark.parametrize(
    ("kind", "send"), [("ws", PUBLISH), ("ws", BROADCAST), ("ws", LOOP), ("tcp", PUBLISH)]
)
def test_slow_clients_share_a_large_message(program: Program, kind: str, send: str) -> None:
    ran = program(f"""{CLIENTS}
def main(me):
    clients = [Client(me, {kind!r}, room=100) for _ in range(3)]
    text = "x" * 500_000
    {send}
    yield from until(me, lambda: all(client.connection.behind for client in clients))
    log.append(all(client.connection.due < float("inf") for client in clients))
    for client in clients:
        client.socket.send(Text("y"))
        client.room = 400_000 - 100
    yield from until(me, lambda: not any(client.room for client in clients))
    log.append(len(set().union(*(client.sources for client in clients))))
    clients[0].room = 1 << 30
    yield from until(me, lambda: not clients[0].connection.unsent)
    data = b"".join(clients[0].writes)
    log.append((data.count(b"x"), b"y" in data[-2:]))
""")
    assert ran.log == [True, 1, (500_000, True)]


def test_batched_output_does_not_count_against_a_fast_client(program: Program) -> None:
    ran = program(f"""{CLIENTS}
def main(me):
    client = Client(me, "tcp")
    for size in (17 << 20, 1):
        group.publish(ROOM, Binary(bytes(size)))
    log.append(len(client.writes))
    log.append((yield from tcp.flush(me, client.socket)))
    log.append(sum(map(len, client.writes)))
""")
    assert ran.log == [1, True, (17 << 20) + 1]


def test_publications_do_not_postpone_the_heartbeat(program: Program) -> None:
    ran = program(f"""{CLIENTS}
def main(me):
    client = Client(me)
    due = client.connection.due
    group.publish(ROOM, Text("a"))
    yield from until(me, lambda: client.writes)
    log.append(client.connection.due == due)
""")
    assert ran.log == [True]


def test_crowd_of_runnable_processes_writes_with_a_batch(program: Program) -> None:
    ran = program(f"""{CLIENTS}
def main(me):
    client = Client(me)
    for _ in range(300):
        scheduler.post(lambda: None)
    client.socket.send(Text("a"))
    log.append(len(client.writes))
    yield from until(me, lambda: client.writes)
""")
    assert ran.log == [0]


def test_other_processes_run_between_the_watchers_of_a_feed(program: Program) -> None:
    ran = program(f"""{CLIENTS}
from types import SimpleNamespace
from meshrt.cluster.watches import feeds

def main(me):
    woken = []
    feeds._wake([SimpleNamespace(wake=lambda: woken.append(None))] * 1000)
    yield me.yield_turn()
    log.append(len(woken) < 1000)
    yield from until(me, lambda: len(woken) == 1000)
""")
    assert ran.log == [True]
