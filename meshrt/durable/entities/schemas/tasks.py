"""Tasks: operations of many statements, which run one statement at a time.

A task is a generator that yields its requests. The writer can therefore commit between any two of
them, and a request that fails is repeated without losing the progress of its task.
"""

from collections.abc import Awaitable, Callable, Generator
from typing import Any

import trio

Request = Callable[[], Awaitable[Any]] | float
"""A store operation, whose result the task receives, or the seconds for which the task pauses."""

type Task[T] = Generator[Request, Any, T]


class Rounds[T]:
    """An `admission.Round` that runs `task`. After the last round, `result` is its result."""

    result: T

    def __init__(self, task: Task[T]) -> None:
        self._task = task
        self._request: Request = 0.0

    async def __call__(self) -> float | None:
        request = self._request
        reply = await request() if callable(request) else None
        try:
            request = self._request = self._task.send(reply)
        except StopIteration as end:
            self.result = end.value
            return None
        return 0.0 if callable(request) else request


async def complete[T](task: Task[T]) -> T:
    """Run a task, and return its result. Raises `StoreError`."""
    rounds = Rounds(task)
    while (delay := await rounds()) is not None:
        await trio.sleep(delay)
    return rounds.result
