"""The transport layer, tested over real loopback TLS with both nodes in this process."""

import socket
import ssl
from collections.abc import Awaitable, Callable
from dataclasses import replace
from typing import Any

import pytest
import trio
import trio.testing

from meshrt.cluster.state.name_table import MAX_NAME_LENGTH
from meshrt.cluster.terms.codec import Unsendable
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.admission import MAX_PENDING_HANDSHAKES
from meshrt.cluster.wire.connection import PeerInfo
from meshrt.cluster.wire.dialling import DialFailed, bind, dial
from meshrt.cluster.wire.handshake import Rejection
from meshrt.cluster.wire.messages import (
    MAX_MESSAGE,
    PROTOCOL_VERSION,
    CallReply,
    CallStatus,
    Entry,
    Ping,
    Pong,
    RegistrySync,
    Send,
    TooLarge,
)
from meshrt.cluster.wire.names import NodeName, parse
from meshrt.cluster.wire.self_signed import client_context, make_credentials
from meshrt.cluster.wire.transport import (
    HIGH_WATER,
    LOW_WATER,
    PIPELINE_DEPTH,
    RECEIVED_BURST,
    TlsConnection,
)
from meshrt.process.core.scheduler import scheduler
from meshrt.values import Some
from tests.cluster.connected_nodes import (
    TWO,
    Node,
    assert_still_accepts,
    connect,
    nodes,
    raw_tcp,
    read_to_end,
    run,
    run_with_mock_clock,
)


def test_handshake_exchanges_peer_info() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            dialled = await connect(a, b, nursery)
            assert dialled.peer == PeerInfo(b.name.text, 7, 5, dialled=True)
            dialled.send(Ping(1))
            await b.owner.until(lambda: bool(b.owner.messages))
            assert b.connections[0].peer == PeerInfo(a.name.text, 7, 5, dialled=False)
            assert b.asked == [b.connections[0].peer]
            assert b.listener.unauthenticated_count == 0

    run(test)


def test_burst_of_replies_is_written_before_the_writer_runs() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            connection.send(Ping(0))
            await b.owner.until(lambda: bool(b.owner.messages))
            await trio.testing.wait_all_tasks_blocked()
            replies = [
                CallReply(n, CallStatus.OK, "x" * 100, "") for n in range(3 * PIPELINE_DEPTH)
            ]
            before = connection.sent_bytes
            for reply in replies:
                connection.send(reply, 1)
            assert connection.sent_bytes - before > 100 * PIPELINE_DEPTH
            await b.owner.until(lambda: len(b.owner.messages) > len(replies))
            assert b.owner.messages[1:] == replies

    run(test)


@pytest.mark.parametrize("size", [1, 100_000])
def test_responses_to_a_received_burst_are_written_after_it_is_handled(size: int) -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            connection.send(Ping(0))
            await b.owner.until(lambda: bool(b.owner.messages))
            await trio.testing.wait_all_tasks_blocked()
            replies = [CallReply(n, CallStatus.OK, "x" * size, "") for n in range(RECEIVED_BURST)]
            written_early = []

            def respond(server: TlsConnection, _messages: object) -> None:
                before = server.sent_bytes
                for reply in replies:
                    server.send(reply, 1)
                written_early.append(server.sent_bytes - before)

            b.owner.on_messages = respond
            # Queue the burst without waking the writer, so that it leaves in one write.
            for number in range(RECEIVED_BURST):
                connection._writer.put(Ping(number))
            connection.push()
            await a.owner.until(lambda: len(a.owner.messages) == len(replies))
            assert a.owner.messages == replies
            assert written_early == [0]
            b.connections[0].send(Ping(9))
            await a.owner.until(lambda: a.owner.messages[-1] == Ping(9))

    run(test)


def test_push_that_drains_the_queue_wakes_blocked_senders() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection: Any = await connect(a, b, nursery)
            await trio.testing.wait_all_tasks_blocked()
            # Queue the data without waking the writer, so that only `push` writes it.
            for _ in range(LOW_WATER // 10_000 + 1):
                connection._writer.put(Send(1, 7, "x" * 10_000))
            async with trio.open_nursery() as senders:
                senders.start_soon(connection.wait_drained)
                await trio.testing.wait_all_tasks_blocked()
                connection.push()

    run(test)


@pytest.mark.slow
def test_ten_thousand_messages_each_way_arrive_in_order() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            messages = [Send(i, 7, (7, i, "order:42")) for i in range(10_000)]

            async def send_all(sender: Callable[[], TlsConnection]) -> None:
                for at, message in enumerate(messages):
                    sender().send(message)
                    if at % 97 == 0:
                        await trio.lowlevel.checkpoint()

            connection.send(Ping(0))
            await b.owner.until(lambda: b.owner.messages == [Ping(0)])
            b.owner.messages.clear()
            nursery.start_soon(send_all, lambda: connection)
            nursery.start_soon(send_all, lambda: b.connections[0])
            await b.owner.until(lambda: len(b.owner.messages) == 10_000)
            await a.owner.until(lambda: len(a.owner.messages) == 10_000)
            assert a.owner.messages == b.owner.messages == messages
            assert connection.queued_bytes == 0

    run(test)


def test_first_message_is_written_immediately_and_a_burst_is_batched() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            # Wait until the writer task is idle.
            await trio.testing.wait_all_tasks_blocked()
            writes: list[int] = []
            stream: Any = connection._stream
            send_some, send_now = stream.send_some, stream.send_now
            stream.send_some = lambda data: (writes.append(len(data)), send_some(data))[1]
            stream.send_now = lambda data: (writes.append(len(data)), send_now(data))[1]
            before = connection.sent_bytes
            for number in range(1000):
                connection.send(Send(number, 7, "x"))
                if number == 0:
                    assert connection.sent_bytes > before
                    assert connection.queued_bytes == 0
            await b.owner.until(lambda: len(b.owner.messages) == 1000)
            assert [m.number for m in b.owner.messages] == list(range(1000))  # type: ignore[attr-defined]
            assert len(writes) == 2

    run(test)


def test_first_message_of_a_scheduler_turn_does_not_wake_the_writer() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            await trio.testing.wait_all_tasks_blocked()
            for number in range(3):
                scheduler.turn += 1
                before = connection.sent_bytes
                connection.send(Send(number, 7, "x"))
                assert connection.sent_bytes > before
                assert connection.queued_bytes == 0
                assert connection._writer_parked
            connection.send(Send(3, 7, "not alone"))
            assert connection.queued_bytes > 0
            assert not connection._writer_parked
            # Next, send a message that is too large for a single immediate write.
            await b.owner.until(lambda: len(b.owner.messages) == 4)
            await trio.testing.wait_all_tasks_blocked()
            scheduler.turn += 1
            connection.send(Send(4, 7, "x" * 100_000))
            connection.send(Send(5, 7, "x"))
            await b.owner.until(lambda: len(b.owner.messages) == 6)
            assert [m.number for m in b.owner.messages] == list(range(6))  # type: ignore[attr-defined]
            assert connection.queued_bytes == 0

    run(test)


def test_push_writes_queued_messages_immediately() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await dial(a.wire, b.name)
            connection.send(Send(0, 7, "before it runs"))
            connection.push()
            assert connection.sent_bytes == 0
            nursery.start_soon(connection.run, a.owner)
            await b.owner.until(lambda: len(b.owner.messages) == 1)
            await trio.testing.wait_all_tasks_blocked()
            scheduler.turn += 1
            for number in range(1, 4):
                connection.send(Send(number, 7, "x"))
            before = connection.sent_bytes
            assert connection.queued_bytes > 0
            connection.push()
            assert connection.queued_bytes == 0
            assert connection.sent_bytes > before
            # The socket accepts no data. The order must be preserved once it accepts data again.
            stream: Any = connection._stream
            send_now, stream.send_now = stream.send_now, lambda data: 0
            for number in range(4, 7):
                connection.send(Send(number, 7, "x"))
                connection.push()
            assert connection.queued_bytes > 0
            stream.send_now = send_now
            connection.send(Send(7, 7, "x"))
            connection.push()
            await b.owner.until(lambda: len(b.owner.messages) == 8)
            assert [m.number for m in b.owner.messages] == list(range(8))  # type: ignore[attr-defined]
            await trio.testing.wait_all_tasks_blocked()
            assert connection.queued_bytes == 0
            connection.close()
            connection.push()

    run(test)


def test_order_is_preserved_when_an_immediate_write_would_block() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            await trio.testing.wait_all_tasks_blocked()
            stream: Any = connection._stream
            stream.send_now = lambda data: 0
            for number in range(3):
                connection.send(Send(number, 7, "x"))
                assert connection.queued_bytes > 0
            await b.owner.until(lambda: len(b.owner.messages) == 3)
            assert [m.number for m in b.owner.messages] == [0, 1, 2]  # type: ignore[attr-defined]
            assert connection.queued_bytes == 0

    run(test)


def test_ping_is_sent_between_the_fragments_of_a_large_message() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            text = "x" * (5 * 1024 * 1024)
            connection.send(Send(1, 7, text))
            connection.send(Send(2, 7, "after it"))
            await trio.lowlevel.checkpoint()
            connection.send(Ping(9))
            await b.owner.until(lambda: len(b.owner.messages) == 3)
            assert b.owner.messages == [Ping(9), Send(1, 7, text), Send(2, 7, "after it")]

    run(test)


def test_other_senders_interleave_with_the_fragments_of_a_large_message() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            text = "x" * (5 * 1024 * 1024)
            connection.send(Send(1, 7, text), 1)
            connection.send(Send(1, 7, "after it"), 1)
            connection.send(Send(2, 7, "of another"), 2)
            await b.owner.until(lambda: len(b.owner.messages) == 3)
            assert b.owner.messages == [
                Send(2, 7, "of another"),
                Send(1, 7, text),
                Send(1, 7, "after it"),
            ]

    run(test)


@pytest.mark.slow
def test_oversized_or_unsendable_message_does_not_affect_the_connection() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            with pytest.raises(TooLarge):
                connection.send(Send(1, 7, "x" * MAX_MESSAGE))
            with pytest.raises(Unsendable, match="cannot send a function to another node"):
                connection.send(Send(1, 7, (1, Some(print))))
            assert connection.queued_bytes == 0
            connection.send(Send(1, 7, "fine"))
            await b.owner.until(lambda: b.owner.messages == [Send(1, 7, "fine")])

    run(test)


def test_unknown_type_drops_only_that_message() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)

            class Elsewhere:
                pass

            b_lines = b.lines
            codec = a.wire.codec
            codec.terms.register_encoder(Elsewhere, lambda value: {-1: "Other.Thing", "size": 1})
            for value in (1, Elsewhere(), 2, (3, Elsewhere()), 4):
                connection.send(Send(1, 7, value))
            await b.owner.until(lambda: len(b.owner.messages) == 3)
            assert [m.message for m in b.owner.messages if isinstance(m, Send)] == [1, 2, 4]
            assert b.owner.dropped == ["Other.Thing", "Other.Thing"]
            assert b_lines == [
                f"mesh node: message from {a.name} dropped: unknown type Other.Thing\n"
            ]

    run(test)


@pytest.mark.parametrize("end", [TlsConnection.close, TlsConnection.abort])
def test_outbox_is_closed_with_its_connection(end: Callable[[TlsConnection], None]) -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            for number in range(4):
                connection.send(Send(1, 7, number))
            assert connection.outbox.room
            before = connection.queued_bytes
            connection.send(Send(1, 7, "abc"))
            assert connection.queued_bytes == before + 4
            end(connection)
            assert not connection.outbox.room
            connection.send(Send(1, 7, "too late"))
            await b.owner.until(lambda: bool(b.owner.lost))
            assert Send(1, 7, "too late") not in b.owner.messages

    run(test)


def test_close_flushes_and_notifies_both_owners_once() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            for i in range(5000):
                connection.send(Send(i, 7, "x" * 500))
            connection.close("enough")
            connection.send(Send(9, 7, "too late"))
            assert connection.closed
            await b.owner.until(lambda: bool(b.owner.lost))
            await a.owner.until(lambda: bool(a.owner.lost))
            assert len(b.owner.messages) == 5000
            assert a.owner.lost == ["enough"]
            assert b.owner.lost == ["closed by the peer"]

    run(test)


def test_messages_sent_before_close_arrive_while_the_peer_is_still_sending() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)

            async def flood() -> None:
                while not b.owner.lost:
                    if b.connections[0].full:
                        await b.connections[0].wait_drained()
                    b.connections[0].send(Send(1, 7, "y" * 500_000))
                    await trio.lowlevel.checkpoint()

            connection.send(Ping(0))
            await b.owner.until(lambda: b.owner.messages == [Ping(0)])
            nursery.start_soon(flood)
            await a.owner.until(lambda: len(a.owner.messages) > 10)
            for i in range(5000):
                connection.send(Send(i, 7, "x" * 500))
            connection.close()
            await b.owner.until(lambda: bool(b.owner.lost))
            assert len(b.owner.messages) == 5001

    run(test)


def test_abort_closes_the_connection_immediately() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            connection.abort("had enough")
            await a.owner.until(lambda: a.owner.lost == ["had enough"])
            await b.owner.until(lambda: len(b.owner.lost) == 1)

    run(test)


def test_peer_that_stops_reading_causes_a_write_timeout() -> None:
    async def test() -> None:
        async with nodes("a@127.0.0.1:0", write_timeout=0.02) as ((a,), nursery):

            async def never_read(connection: TlsConnection) -> None:
                try:
                    await trio.sleep_forever()
                finally:
                    connection.abort()

            b = Node("b@127.0.0.1:0")
            nursery.start_soon(b.listener.serve, b.wire, b.decide, never_read)
            connection = await connect(a, b, nursery)
            # Loop, because the size of the socket buffers depends on the OS.
            while not connection.closed:
                while not connection.full:
                    connection.send(Send(1, 7, "x" * 100_000))
                assert connection.queued_bytes > HIGH_WATER
                await connection.wait_drained()
            await a.owner.until(lambda: a.owner.lost == ["write timeout"])
            assert connection.closed

    run(test)


def test_drained_returns_at_the_low_water_mark() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            while not connection.full:
                connection.send(Send(1, 7, "x" * 1000))
            await connection.wait_drained()
            assert not connection.closed
            assert connection.queued_bytes <= LOW_WATER + 65536
            await connection.wait_drained()

    run(test)


@pytest.mark.slow
def test_large_registry_sync_does_not_close_the_connection() -> None:
    pid = PidTriple("a@h:1", 7, 1)
    entry = Entry("n" * MAX_NAME_LENGTH, pid, "a@h:1", "a@h:1", 1, 1)
    piece = RegistrySync((entry,) * 1024, False)

    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            for _ in range(20):
                connection.send(piece)
            connection.send(RegistrySync((), True))
            assert connection.full
            assert connection.queued_bytes > 64 * 2**20
            await b.owner.until(lambda: b.owner.messages[-1:] == [RegistrySync((), True)])
            assert len(b.owner.messages) == 21
            assert a.owner.lost == b.owner.lost == []

    run(test)


def test_last_sent_and_last_received_are_updated() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            b.owner.on_messages = lambda connection, messages: connection.send(Pong(1))
            connection = await connect(a, b, nursery)
            sent, received = connection.last_sent, connection.last_received
            connection.send(Ping(1))
            await a.owner.until(lambda: a.owner.messages == [Pong(1)])
            assert connection.last_sent > sent
            assert connection.last_received > received
            assert connection.last_received >= connection.last_sent

    run(test)


# ------------------------------------------------------------------------- dialling


def failure(a: Node, name: NodeName, **options: Any) -> Callable[[], Awaitable[DialFailed]]:
    async def attempt() -> DialFailed:
        with pytest.raises(DialFailed) as caught:
            await dial(a.wire, name, **options)
        return caught.value

    return attempt


def test_wrong_cookie_fails_on_both_sides() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), _nursery):
            a.wire = replace(a.wire, identity=replace(a.wire.identity, cookie="wrong"))
            error = await failure(a, b.name)()
            assert not error.tcp
            assert error.rejection is None
            assert not b.connections
            assert b.lines == [f"mesh node: handshake with {a.name} failed: cookie mismatch\n"]

    run(test)


def test_dial_fails_if_the_port_is_closed() -> None:
    async def test() -> None:
        async with nodes("a@127.0.0.1:0") as ((a,), _nursery):
            with socket.socket() as unused:
                unused.bind(("127.0.0.1", 0))
                port = unused.getsockname()[1]
                error = await failure(a, parse(f"b@127.0.0.1:{port}"))()
            assert error.tcp
            assert "refused" in str(error)

    run(test)


def test_dial_fails_if_the_peer_has_a_different_name() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), _nursery):
            name = parse(f"c@127.0.0.1:{b.name.port}")
            error = await failure(a, name)()
            assert str(error) == f"handshake with {name} failed: the node at {name} is {b.name}"
            connection = await dial(a.wire, name, check_name=False)
            assert connection.peer.name == b.name.text
            connection.abort()

    run(test)


def test_dial_reports_a_rejection_by_the_listener() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), _nursery):
            b.rejection = (Rejection.ALREADY_CONNECTING, b.name.text)
            error = await failure(a, b.name)()
            assert error.rejection == Rejection.ALREADY_CONNECTING
            assert str(error) == f"{b.name} refused: {b.name}"
            assert not b.connections

    run(test)


def test_dial_times_out_on_an_unresponsive_server() -> None:
    async def test(clock: trio.testing.MockClock) -> None:
        async def expire_during_handshake(silent: trio.SocketListener) -> None:
            async with await silent.accept() as stream:
                await stream.receive_some(1)
                clock.jump(0.2)
                await trio.sleep_forever()

        async with nodes("a@127.0.0.1:0", deadline=0.2) as ((a,), nursery):
            (silent,) = await trio.open_tcp_listeners(0, host="127.0.0.1")
            async with silent:
                nursery.start_soon(expire_during_handshake, silent)
                port = silent.socket.getsockname()[1]
                error = await failure(a, parse(f"b@127.0.0.1:{port}"))()
            assert clock.current_time() == 0.2
            assert not error.tcp
            assert "within 0.2 s" in str(error)

    run_with_mock_clock(test)


def test_binding_a_port_in_use_fails() -> None:
    first = bind(parse("a@127.0.0.1:0", allow_port_zero=True))
    try:
        with pytest.raises(OSError, match="in use"):
            bind(parse(f"a@127.0.0.1:{first.port}"))
    finally:
        for sock in first._sockets:
            sock.close()


def test_node_can_be_reached_at_localhost() -> None:
    async def test() -> None:
        async with nodes("a@localhost:0", "b@localhost:0") as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            connection.send(Ping(3))
            await b.owner.until(lambda: b.owner.messages == [Ping(3)])

    run(test)


# ------------------------------------------------------------ unauthenticated peers


@pytest.mark.parametrize(
    "garbage",
    [
        b"GET / HTTP/1.1\r\n\r\n",
        b"\x16\x03\x01\xff\xff" + b"\xff" * 70_000,
        b"\x00" * 100,
        b"\xff\xff\xff\xff",
    ],
)
def test_garbage_instead_of_tls_is_dropped(garbage: bytes) -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            stream = await raw_tcp(b)
            try:
                await stream.send_all(garbage)
                await stream.send_eof()
            except trio.BrokenResourceError:
                pass
            await read_to_end(stream)
            await assert_still_accepts(b, a, nursery)
            assert b.lines == []

    run(test)


@pytest.mark.parametrize(
    "garbage",
    [
        b"\xff\xff\xff\xff" + b"x" * 10,
        b"\x00\x00\x10\x01" + b"\x01" * 4097,
        b"\x00\x00\x00\x00",
        b"\x00\x00\x00\x05hello",
        b"\x00\x00\x00\x0f\x01MESHDIST\xff\xff\x00\x00\x00\x00",
    ],
)
def test_garbage_inside_tls_is_dropped(garbage: bytes) -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            stream = trio.SSLStream(await raw_tcp(b), client_context(), server_hostname="x")
            await stream.send_all(garbage)
            answer = await read_to_end(stream)
            assert answer == b"" or answer[4] == 4  # REFUSE: wrong protocol version
            await assert_still_accepts(b, a, nursery)
            assert not any("Traceback" in line for line in b.lines)
            assert len(b.lines) <= 1

    run(test)


def test_node_reports_that_it_refuses_the_previous_protocol_version() -> None:
    previous = PROTOCOL_VERSION - 1
    text = (
        f"the versions of Mesh differ: the connecting side has protocol version {previous}, "
        f"and the listening node has version {PROTOCOL_VERSION}"
    )

    async def test() -> None:
        async with nodes(*TWO) as ((_, b), _):
            stream = trio.SSLStream(await raw_tcp(b), client_context(), server_hostname="x")
            await stream.send_all(b"\x00\x00\x00\x0f\x01MESHDIST" + previous.to_bytes(2) + bytes(4))
            assert (await read_to_end(stream))[4:] == b"\x04\x01" + text.encode()
            (line,) = b.lines
            assert f"from 127.0.0.1 refused: {text}. Install the same version of Mesh" in line

    run(test)


def test_idle_clients_are_dropped_at_the_handshake_deadline() -> None:
    async def test(clock: trio.testing.MockClock) -> None:
        async with nodes(*TWO, deadline=0.2) as ((a, b), nursery):
            silent = await raw_tcp(b)
            halfway = trio.SSLStream(await raw_tcp(b), client_context(), server_hostname="x")
            await halfway.do_handshake()
            assert b.listener.unauthenticated_count == 2
            clock.jump(0.2)
            assert await read_to_end(silent) == b""
            assert await read_to_end(halfway) == b""
            assert clock.current_time() == 0.2
            assert b.listener.unauthenticated_count == 0
            await assert_still_accepts(b, a, nursery)

    run_with_mock_clock(test)


def test_slow_handshake_between_nodes_outlasts_the_first_deadline() -> None:
    async def test(clock: trio.testing.MockClock) -> None:
        async with nodes(*TWO, deadline=1.0) as ((a, b), _nursery):
            wire = replace(a.wire, identity=replace(a.wire.identity, flags=0))
            connection = await dial(wire, b.name, inspect=lambda _peer: clock.jump(3.0))
            connection.abort()
            with pytest.raises(DialFailed):
                await dial(wire, b.name, inspect=lambda _peer: clock.jump(5.0))

    run_with_mock_clock(test)


def test_oldest_pending_handshake_is_evicted_at_the_limit() -> None:
    async def test() -> None:
        async with nodes(*TWO, deadline=3600.0) as ((a, b), nursery):
            strangers = []
            for count in range(1, MAX_PENDING_HANDSHAKES + 1):
                strangers.append(await raw_tcp(b))
                while b.listener.unauthenticated_count < count:
                    await trio.lowlevel.checkpoint()
            await assert_still_accepts(b, a, nursery)
            assert await read_to_end(strangers[0]) == b""
            assert b.listener.unauthenticated_count == MAX_PENDING_HANDSHAKES - 1
            with trio.move_on_after(0.05) as scope:
                await read_to_end(strangers[1])
            assert scope.cancelled_caught

    run(test)


@pytest.mark.parametrize(
    ("hostile", "reason"),
    [
        (b"\x00\xff\xff\xff\xff", "frame of 4294967295 bytes"),
        (b"\x09\x00\x00\x00\x01\x00", "unknown kind of frame"),
        (b"\x00\x00\x00\x00\x01\x07", "not a message"),
        (b"\x00\x00\x00\x00\x02\x91\x0f", "unknown kind of message"),
        (b"\x01\x00\x00\x00\x05\xdd\xff\xff\xff\xff", "malformed data"),
    ],
)
def test_protocol_violation_disconnects_the_member(hostile: bytes, reason: str) -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            await connection._stream.send(hostile)
            await b.owner.until(lambda: bool(b.owner.lost))
            assert b.owner.lost[0].startswith(f"protocol error: {reason}")
            await a.owner.until(lambda: bool(a.owner.lost))
            await assert_still_accepts(b, a, nursery)

    run(test)


def test_man_in_the_middle_relay_is_rejected() -> None:
    async def test() -> None:
        async with nodes(*TWO, deadline=3600.0) as ((a, b), nursery):
            relay = await trio.open_tcp_listeners(0, host="127.0.0.1")
            port = relay[0].socket.getsockname()[1]
            middle = make_credentials()

            async def pump(source: Any, sink: Any, seen: list[bytes]) -> None:
                try:
                    while data := await source.receive_some(65536):
                        seen.append(data)
                        await sink.send_all(data)
                    await sink.aclose()
                except trio.BrokenResourceError, trio.ClosedResourceError:
                    await sink.aclose()

            seen: list[bytes] = []

            async def relay_one(victim: trio.SocketStream) -> None:
                front = trio.SSLStream(victim, middle.server_context, server_side=True)
                back = trio.SSLStream(await raw_tcp(b), client_context(), server_hostname="x")
                async with trio.open_nursery() as inner:
                    inner.start_soon(pump, front, back, seen)
                    inner.start_soon(pump, back, front, seen)

            nursery.start_soon(trio.serve_listeners, relay_one, relay)
            # The victim mistakes the relay's address for that of `b`.
            name = replace(b.name, port=port)
            error = await failure(a, name)()
            assert error.rejection is None
            assert len(seen) >= 3  # HELLO, CHALLENGE and the first proof were relayed
            assert not b.connections
            assert [line for line in b.lines if "cookie mismatch" in line]

    run(test)


def test_tls_1_2_is_rejected() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((_a, b), _nursery):
            context = client_context()
            context.minimum_version = ssl.TLSVersion.TLSv1_2
            context.maximum_version = ssl.TLSVersion.TLSv1_2
            stream = trio.SSLStream(await raw_tcp(b), context, server_hostname="x")
            with pytest.raises(trio.BrokenResourceError):
                await stream.do_handshake()

    run(test)
