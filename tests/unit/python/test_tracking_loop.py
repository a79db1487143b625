"""The work that an async call in a worker leaves behind."""

import asyncio
import threading
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import anyio.to_thread
import pytest

from meshrt.python.workers.tracking_loop import CallWork, TrackingLoop

Stop = Callable[[], object]


def run(main: Callable[[], Awaitable[None]]) -> None:
    with asyncio.Runner(loop_factory=TrackingLoop) as runner:
        runner.run(main())


async def in_default_executor() -> Stop:
    asyncio.get_running_loop().run_in_executor(None, (event := threading.Event()).wait, 60)
    return event.set


async def in_own_executor() -> Stop:
    pool = ThreadPoolExecutor()
    asyncio.get_running_loop().run_in_executor(pool, (event := threading.Event()).wait, 60)
    return event.set


async def in_program() -> Stop:
    return (await asyncio.create_subprocess_exec("sleep", "60")).kill


async def in_shell() -> Stop:
    return (await asyncio.create_subprocess_shell("exec sleep 60")).kill


@pytest.mark.parametrize("start", [in_default_executor, in_own_executor, in_program, in_shell])
def test_only_a_cancelled_call_waits_for_its_work(start: Callable[[], Awaitable[Stop]]) -> None:
    async def main() -> None:
        work = CallWork()
        stop = await start()
        await work.finish(lambda: False, has_failed=True)
        finishing = asyncio.create_task(work.finish(lambda: True, has_failed=True))
        await asyncio.sleep(0)
        was_waiting = not finishing.done()
        stop()
        await finishing
        assert was_waiting

    run(main)


def test_failed_call_stops_its_gathered_tasks_but_no_background_task() -> None:
    stopped = []

    async def hang(name: str) -> None:
        try:
            await asyncio.Event().wait()
        finally:
            await asyncio.sleep(0)
            stopped.append(name)

    async def client() -> None:
        await asyncio.gather(hang("background"))

    async def fail() -> None:
        await asyncio.sleep(0)
        raise ValueError

    async def nested() -> None:
        await asyncio.gather(hang("inner"), fail())

    async def main() -> None:
        work = CallWork()
        background = asyncio.create_task(client())
        with suppress(ValueError):
            await asyncio.gather(hang("outer"), nested())
        await work.finish(lambda: False, has_failed=True)
        assert sorted(stopped) == ["inner", "outer"] and not background.done()

    run(main)


def test_cancelled_call_does_not_finish_beside_a_thread_of_anyio() -> None:
    async def main() -> None:
        work = CallWork()
        loop = asyncio.get_running_loop()
        release = threading.Event()

        def cancel() -> None:
            work.task.cancel()
            # Newer releases of AnyIO raise the cancellation only when the thread has returned.
            release.set()

        def block() -> None:
            loop.call_soon_threadsafe(cancel)
            release.wait(60)

        try:
            await anyio.to_thread.run_sync(block)
        except asyncio.CancelledError as failure:
            work.note_failure(failure)
        assert work.threads

    run(main)
