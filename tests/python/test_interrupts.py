"""Ctrl-C, timeouts and cancellation of calls from Python to Mesh."""

import asyncio
import signal
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from threading import Event
from typing import Any

import pytest
import trio

import meshc.importer
from meshrt.python import MeshPanic
from meshrt.python.actors import inbox
from meshrt.python.hosting import inbound_calls


@pytest.fixture(scope="module")
def busy() -> Any:
    """Import `busy.mpl` as a package."""
    return meshc.importer.install(Path(__file__).parent / "busy.mpl")


@pytest.mark.parametrize("how", ["recursion", "loop", "library", "job", "service", "sleep"])
def test_ctrl_c_kills_the_call_and_later_calls_work(
    busy: Any, mesh: Any, how: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    begun, exited = Event(), Event()

    class Interrupted(Future[Any]):
        def result(self, timeout: float | None = None) -> Any:
            assert begun.wait(60)
            raise KeyboardInterrupt

    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(inbound_calls, "Future", Interrupted)
        busy.forever(how, begun, exited)
    assert exited.wait(60)
    assert busy.quick(1) == 1


def test_asyncio_cancels_a_computation(busy: Any, mesh: Any) -> None:
    from busy import aio

    begun, exited = Event(), Event()

    async def main() -> int:
        task = asyncio.create_task(aio.forever("loop", begun, exited))
        assert await asyncio.to_thread(begun.wait, 60)
        task.cancel()
        return await aio.quick(1)

    assert asyncio.run(main()) == 1
    assert exited.wait(60)


def test_trio_cancels_a_computation(busy: Any, mesh: Any) -> None:
    from busy import aio

    begun, exited = Event(), Event()

    async def main() -> int:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(aio.forever, "recursion", begun, exited)
            assert await trio.to_thread.run_sync(begun.wait, 60)
            nursery.cancel_scope.cancel()
        return await aio.quick(1)

    assert trio.run(main) == 1
    assert exited.wait(60)


def test_stop_interrupts_a_computation(busy: Any, mesh: Any) -> None:
    begun = Event()
    with ThreadPoolExecutor() as threads:
        call = threads.submit(busy.forever, "loop", begun, Event())
        assert begun.wait(60)
        mesh.stop()
        assert isinstance(call.exception(60), MeshPanic)


def test_exception_from_a_signal_handler_propagates_unchanged(busy: Any) -> None:
    def handler(*_details: object) -> None:
        raise TimeoutError("too slow")

    previous = signal.signal(signal.SIGUSR1, handler)
    try:
        with pytest.raises(TimeoutError, match="too slow"):
            busy.signalled()
    finally:
        signal.signal(signal.SIGUSR1, previous)


@pytest.mark.parametrize("has_arrived", [False, True])
def test_an_interrupted_get_loses_no_message(
    mesh: Any, has_arrived: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    box = mesh.Inbox()

    def interrupted(requests: list[Future[Any]], _timeout: float) -> None:
        if has_arrived:
            box.pid.send("first")
            requests[0].result(60)
        raise KeyboardInterrupt

    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(inbox, "wait", interrupted)
        box.get()
    box.pid.send("second")
    assert box.get(60_000) == ("first" if has_arrived else "second")
