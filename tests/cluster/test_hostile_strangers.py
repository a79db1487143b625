"""Denial-of-service attacks by unauthenticated peers: slow handshakes and connection floods."""

import errno
import os
import socket
import threading
from collections import deque
from typing import Any

import pytest
import trio
import trio.testing

from meshrt.cluster.wire import admission, dialling
from meshrt.cluster.wire.admission import MAX_PENDING_HANDSHAKES
from meshrt.cluster.wire.dialling import Listener
from meshrt.cluster.wire.handshake import Identity, Initiator
from meshrt.cluster.wire.self_signed import client_context
from tests.cluster.connected_nodes import (
    TWO,
    assert_still_accepts,
    nodes,
    raw_tcp,
    read_to_end,
    run,
    run_with_mock_clock,
)

CONNECTIONS = 5


def hello() -> bytes:
    stranger = Initiator(Identity("s@h", 1, "guess"), b"", None)
    stranger.start()
    return stranger.data_to_send()


@pytest.mark.slow
def test_members_can_connect_during_a_connection_flood() -> None:
    """A thread opens thousands of connections per second, exceeding the handshake limit."""
    stop = threading.Event()

    def flood(port: int) -> None:
        opened: deque[socket.socket] = deque()
        while not stop.is_set():
            sock = socket.socket()
            sock.setblocking(False)
            sock.connect_ex(("127.0.0.1", port))
            opened.append(sock)
            if len(opened) > 3 * MAX_PENDING_HANDSHAKES:
                opened.popleft().close()
            # Without a pause, the accept queue overflows and members wait for retransmissions.
            stop.wait(0.0002)
        for sock in opened:
            sock.close()

    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            thread = threading.Thread(target=flood, args=(b.name.port,))
            thread.start()
            try:
                while b.listener.unauthenticated_count < MAX_PENDING_HANDSHAKES // 2:
                    await trio.sleep(0.001)
                for _ in range(CONNECTIONS):
                    await assert_still_accepts(b, a, nursery)
                    assert b.listener.unauthenticated_count <= MAX_PENDING_HANDSHAKES
            finally:
                stop.set()
                await trio.to_thread.run_sync(thread.join)
            assert b.lines == []

    run(test)


def test_slow_handshake_survives_a_flood_of_idle_connections() -> None:
    async def test() -> None:
        async with nodes(*TWO, deadline=3600.0) as ((_a, b), _nursery):
            member = trio.SSLStream(await raw_tcp(b), client_context(), server_hostname="x")
            await member.do_handshake()
            flood = [await raw_tcp(b) for _ in range(MAX_PENDING_HANDSHAKES + 1)]
            assert await read_to_end(flood[1]) == b""
            await member.send_all(hello())
            assert await member.receive_some(4096)
            for stream in (member.transport_stream, *flood):
                await stream.aclose()

    run(test)


def test_listener_rejects_an_address_over_its_handshake_rate_limit(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(admission, "HANDSHAKES_PER_SECOND", 1)

    async def test(clock: trio.testing.MockClock) -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            for _ in range(admission.BURST_SECONDS + 1):
                assert b.lines == []
                async with await raw_tcp(b) as stream:
                    await stream.send_all(b"\x16 is how TLS starts")
                    await read_to_end(stream)
            assert "127.0.0.1 closed: too many failed handshakes" in b.lines[0]
            clock.jump(1)
            for _ in range(3):
                await assert_still_accepts(b, a, nursery)

    run_with_mock_clock(test)


@pytest.mark.parametrize("in_tls", [False, True])
def test_sending_one_byte_at_a_time_does_not_extend_the_handshake_deadline(in_tls: bool) -> None:
    async def test(clock: trio.testing.MockClock) -> None:
        async with nodes(*TWO, deadline=0.3) as ((a, b), nursery):
            plain = await raw_tcp(b)
            stream: trio.abc.Stream = plain
            data = b"\x16\x03\x01\x02\x00" + b"\x01" * 300
            if in_tls:
                stream = trio.SSLStream(plain, client_context(), server_hostname="x")
                await stream.do_handshake()
                data = hello() * 10
            sent = 0
            try:
                for byte in data:
                    await stream.send_all(bytes([byte]))
                    sent += 1
                    # Let the node run, then advance the clock towards the deadline.
                    await trio.testing.wait_all_tasks_blocked()
                    clock.jump(0.01)
            except trio.BrokenResourceError:
                pass
            assert 0 < sent < len(data)
            await stream.aclose()
            await assert_still_accepts(b, a, nursery)

    run_with_mock_clock(test)


def test_half_closed_connection_is_dropped() -> None:
    """The node closes the connection if the client sends EOF during the handshake."""

    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            stream = await raw_tcp(b)
            await stream.send_all(b"\x16\x03\x01")
            await stream.send_eof()
            # The node sends either nothing or a TLS alert.
            assert await read_to_end(stream) in (b"", b"\x15\x03\x03\x00\x02\x022")
            while b.listener.unauthenticated_count:
                await trio.sleep(0.001)
            await assert_still_accepts(b, a, nursery)
            assert b.lines == []

    run(test)


def test_wrong_proof_holds_its_handshake_slot_for_a_delay(monkeypatch: pytest.MonkeyPatch) -> None:
    """This limits cookie guessing to one attempt per slot per delay."""
    monkeypatch.setattr(dialling, "_PAUSE_AFTER_FAILED_PROOF", 1000.0)

    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            stream = trio.SSLStream(await raw_tcp(b), client_context(), server_hostname="x")
            stranger = Initiator(Identity("s@h", 1, "guess"), b"", None)
            stranger.start()
            await stream.send_all(stranger.data_to_send())
            stranger.receive(await stream.receive_some(4096))
            await stream.send_all(stranger.data_to_send())
            while not b.lines:
                await trio.sleep(0.001)
            assert "cookie mismatch" in b.lines[0]
            assert b.listener.unauthenticated_count == 1
            await assert_still_accepts(b, a, nursery)
            assert b.listener.unauthenticated_count == 1

    run(test)


@pytest.mark.parametrize("proof", [b"\x03" + bytes(32), b"\x03" + bytes(31), b"\x01", b"\xff" * 9])
def test_all_invalid_proofs_close_the_connection_without_a_response(proof: bytes) -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((_a, b), _nursery):
            stream = trio.SSLStream(await raw_tcp(b), client_context(), server_hostname="x")
            await stream.send_all(hello())
            challenge = await stream.receive_some(4096)
            assert challenge[4] == 2
            assert b.wire.identity.cookie.encode() not in challenge
            await stream.send_all(len(proof).to_bytes(4) + proof)
            assert await read_to_end(stream) == b""

    run(test)


@pytest.mark.parametrize("number", [errno.EMFILE, errno.ENFILE, errno.ENOBUFS])
def test_listener_backs_off_when_accept_fails(number: int) -> None:
    tries = 0

    class Broken:
        """A listening socket whose `accept` always fails because the system is out of resources."""

        def getsockname(self) -> tuple[str, int]:
            return "127.0.0.1", 1

        def accept(self) -> None:
            nonlocal tries
            tries += 1
            raise OSError(number, os.strerror(number))

        def fileno(self) -> int:
            return -1 if tries >= 20 else 1000

    async def test() -> None:
        broken: Any = Broken()
        wire: Any = None
        began = trio.current_time()
        await Listener([broken]).serve(wire, lambda peer: None, welcome)
        # The mock clock advances only while all tasks sleep.
        assert trio.current_time() - began >= 1.0

    async def welcome(_connection: object) -> None:
        raise AssertionError("no connection should be accepted")

    trio.run(test, clock=trio.testing.MockClock(autojump_threshold=0))
    # The listener stops once the socket is closed.
    assert tries == 20
