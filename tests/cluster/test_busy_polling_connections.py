"""Busy polling on connections, tested over real loopback TLS."""

from typing import Any

import pytest
import trio
import trio.testing

from meshrt.cluster.wire.messages import Ping, Pong
from meshrt.cluster.wire.transport import TlsConnection
from meshrt.process.sockets.busy_polling import Polling
from tests.cluster.connected_nodes import TWO, connect, nodes, run


class PollSpy:
    """A spy that counts a connection's polls and records the size of each successful read."""

    def __init__(self, connection: TlsConnection) -> None:
        self.times = 0
        self.found: list[int] = []
        stream: Any = connection._stream
        self._receive_now = stream.receive_now
        stream.receive_now = self._poll

    def _poll(self) -> bytes | None:
        self.times += 1
        data: bytes | None = self._receive_now()
        if data is not None:
            self.found.append(len(data))
        return data


class Always(Polling):
    """A policy that keeps polling until data arrives."""

    def end(self, now: float) -> float:
        return now + 60


class Slow(Polling):
    """A policy that behaves as if the peer took a minute to send each message."""

    def slept(self, seconds: float) -> None:
        super().slept(seconds + 60)


def recorded(kind: type[Polling], log: list[str]) -> Polling:
    """Return a policy of the given class that logs each outcome and never backs off."""

    class Recorded(kind):  # type: ignore[misc, valid-type]
        def slept(self, seconds: float) -> None:
            super().slept(0.0)

        def record_hit(self) -> None:
            log.append("hit")

        def record_miss(self, now: float) -> None:
            log.append("miss")

    polling: Polling = Recorded()
    polling.slept(0.0)
    return polling


def test_reader_polls_after_a_message_and_then_sleeps() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            await trio.testing.wait_all_tasks_blocked()
            polls = PollSpy(b.connections[0])
            b.connections[0]._polling = recorded(Polling, [])
            connection.send(Ping(1))
            await b.owner.until(lambda: b.owner.messages == [Ping(1)])
            # Polling has stopped once no task is runnable.
            await trio.testing.wait_all_tasks_blocked()
            count = polls.times
            assert count > 0
            for _ in range(3):
                await trio.testing.wait_all_tasks_blocked(0.001)
            assert polls.times == count
            connection.send(Ping(2))
            await b.owner.until(lambda: b.owner.messages == [Ping(1), Ping(2)])

    run(test)


def test_reader_does_not_poll_for_a_slow_peer() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            await trio.testing.wait_all_tasks_blocked()
            b.connections[0]._polling = Slow()
            polls = PollSpy(b.connections[0])
            connection.send(Ping(1))
            await b.owner.until(lambda: b.owner.messages == [Ping(1)])
            await trio.testing.wait_all_tasks_blocked()
            assert polls.times == 0

    run(test)


def test_polling_outcome_is_reported_to_the_policy() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            await trio.testing.wait_all_tasks_blocked()
            log: list[str] = []
            for kind, expected in ((Polling, "miss"), (Always, "hit")):
                b.connections[0]._polling = recorded(kind, log)
                b.owner.messages.clear()
                for number in range(3):
                    connection.send(Ping(number))
                    await b.owner.until(lambda sent=number: len(b.owner.messages) > sent)  # type: ignore[misc]
                    if kind is Polling:
                        await trio.testing.wait_all_tasks_blocked()
                # With `Always`, the reader is asleep when the first message arrives.
                assert log == [expected] * (3 if kind is Polling else 2)
                log.clear()

    run(test)


def test_ping_pong_is_received_by_polling_without_starving_other_tasks() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            connection.send(Ping(0))
            await b.owner.until(lambda: bool(b.owner.messages))
            ends = [connection, b.connections[0]]
            for end in ends:
                end._polling = Always()
            polls = [PollSpy(end) for end in ends]
            b.owner.on_messages = lambda c, m: [c.send(Pong(p.token)) for p in m]
            a.owner.on_messages = lambda c, m: [c.send(Ping(p.token + 1)) for p in m]
            turns = 0
            with trio.fail_after(60):
                connection.send(Ping(1))
                while len(polls[0].found) < 200:
                    turns += 1
                    await trio.lowlevel.checkpoint()
            # The first message woke a sleeping reader, so polling did not receive it.
            assert len(polls[1].found) >= 199
            assert turns > 200
            for node in (a, b):
                node.owner.on_messages = lambda c, m: None

    run(test)


@pytest.mark.parametrize(
    ("bytes_sent", "reason"),
    [
        (b"\x09\x00\x00\x00\x01x", "protocol error: unknown kind of frame"),
        (b"\x00\x00\x00\x00\x01\xc1", "protocol error: "),
        (b"", "closed by the peer"),
    ],
)
def test_invalid_data_or_eof_during_polling_closes_the_connection(
    bytes_sent: bytes, reason: str
) -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            connection.send(Ping(0))
            await b.owner.until(lambda: bool(b.owner.messages))
            b.connections[0]._polling = Always()
            polls = PollSpy(b.connections[0])
            connection.send(Ping(1))
            await b.owner.until(lambda: len(b.owner.messages) == 2)
            polls.found.clear()
            if bytes_sent:
                connection._stream.send_now(bytes_sent)
            else:
                connection._stream.end_sending()
            await b.owner.until(lambda: bool(b.owner.lost))
            assert polls.found == [len(bytes_sent)]
            assert b.owner.lost[0].startswith(reason)
            assert len(b.owner.messages) == 2

    run(test)


def test_abort_stops_polling() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            connection = await connect(a, b, nursery)
            connection.send(Ping(0))
            await b.owner.until(lambda: bool(b.owner.messages))
            b.connections[0]._polling = Always()
            connection.send(Ping(1))
            await b.owner.until(lambda: len(b.owner.messages) == 2)
            b.connections[0].abort("enough")
            await b.owner.until(lambda: b.owner.lost == ["enough"])

    run(test)
