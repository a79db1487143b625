"""Async code for `tests/python/test_awaitables.py`."""

import asyncio
import threading
from collections.abc import AsyncIterator, Generator
from contextlib import asynccontextmanager
from typing import Any

import trio

notes: list[object] = []
started = threading.Event()
cancelled = threading.Event()


async def note(value: Any) -> Any:
    await asyncio.sleep(0)
    notes.append(value)
    return value


async def twice(value: int) -> Any:
    return note(value)


async def fail() -> None:
    raise ValueError("no")


async def on_trio() -> None:
    await trio.sleep(1)


async def hang() -> None:
    started.set()
    try:
        await asyncio.Event().wait()
    finally:
        cancelled.set()


class Pool:
    def __await__(self) -> Generator[Any, None, Any]:
        return note(self).__await__()


async def numbers() -> AsyncIterator[int]:
    task = asyncio.current_task()
    for number in range(3):
        yield await note(number)
        assert asyncio.current_task() is task


@asynccontextmanager
async def session(*_loop: object) -> AsyncIterator[int]:
    task = asyncio.current_task()
    try:
        yield 7
    finally:
        await note(asyncio.current_task() is task)
