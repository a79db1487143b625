"""Direct waiting, tested with a socket pair and explicit times."""

from __future__ import annotations

import socket
import sys
from collections.abc import Awaitable, Callable

import pytest
import trio
from trio.testing import wait_all_tasks_blocked

from meshrt.node.wire.direct_wait import QUIET_TIME, TRIO_INTERVAL, DirectWait
from meshrt.process.core.scheduler import scheduler

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="direct waiting needs epoll")

NOW = 100.0


@pytest.fixture(autouse=True)
def sleeping_dispatcher(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(scheduler, "parked", object())
    monkeypatch.setattr(scheduler, "turn", 0)


def run(test: Callable[[DirectWait, socket.socket, trio.Nursery], Awaitable[None]]) -> None:
    """Run `test` with a readable socket, for which a direct wait at `NOW` succeeds."""

    async def main() -> None:
        own, peer = socket.socketpair()
        with own, peer:
            peer.send(b"x")
            await wait_all_tasks_blocked()
            direct = DirectWait(own.fileno())
            assert not direct.wait(NOW)
            assert direct.wait(NOW)
            async with trio.open_nursery() as nursery:
                await test(direct, own, nursery)

    trio.run(main)


def test_wait_fails_without_data() -> None:
    async def test(direct: DirectWait, own: socket.socket, _nursery: trio.Nursery) -> None:
        own.recv(1)
        assert not direct.wait(NOW)

    run(test)


def test_reader_returns_to_trio_once_per_interval() -> None:
    async def test(direct: DirectWait, _own: socket.socket, _nursery: trio.Nursery) -> None:
        assert direct.wait(NOW + 0.9 * TRIO_INTERVAL)
        assert not direct.wait(NOW + 1.1 * TRIO_INTERVAL)
        assert direct.wait(NOW + 1.2 * TRIO_INTERVAL)

    run(test)


def test_another_ready_socket_interrupts_the_wait() -> None:
    async def test(direct: DirectWait, _own: socket.socket, nursery: trio.Nursery) -> None:
        other, peer = socket.socketpair()
        with other, peer:
            nursery.start_soon(trio.lowlevel.wait_readable, other)
            await wait_all_tasks_blocked()
            assert direct.wait(NOW)
            peer.send(b"x")
            assert not direct.wait(NOW)
            await wait_all_tasks_blocked()

    run(test)


@pytest.mark.parametrize("work", ["task", "turn", "dispatcher"])
def test_other_work_suspends_direct_waiting(work: str) -> None:
    async def test(direct: DirectWait, _own: socket.socket, nursery: trio.Nursery) -> None:
        scheduler.turn += 1
        direct.own_turns += 1
        assert direct.wait(NOW)
        if work == "task":
            nursery.start_soon(trio.lowlevel.checkpoint)
        elif work == "turn":
            scheduler.turn += 1
        else:
            scheduler.parked = None
        assert not direct.wait(NOW)
        scheduler.parked = object()
        await wait_all_tasks_blocked()
        assert [direct.wait(NOW + 0.9 * QUIET_TIME) for _ in range(2)] == [False, False]
        assert [direct.wait(NOW + 1.1 * QUIET_TIME) for _ in range(2)] == [False, True]

    run(test)
