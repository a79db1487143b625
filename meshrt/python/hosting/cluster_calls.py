"""Calls from Python to entities, workflows and services.

In a client, the calling thread or task drives the Mesh client function itself, so neither a process
nor the scheduler is needed. In any other program, the call runs in a process.
"""

from collections.abc import Callable, Generator
from concurrent.futures import Future
from contextlib import closing
from typing import Any

from meshrt.cluster.clients.client.current import is_client
from meshrt.process.core.suspending import call
from meshrt.python.exception_mapping import to_python_exception
from meshrt.python.hosting.embedding import check_can_wait
from meshrt.python.hosting.inbound_calls import await_future, in_process, in_process_async


def in_cluster[R](convert: Callable[[Any], R], function: Callable[..., Any], *arguments: Any) -> R:
    """Block the thread until it can return `convert(function(*arguments))`.

    In a client, `function` gets None as its process, and may wait only with `exchange`.
    """
    if not is_client():
        return in_process(convert, function, *arguments)
    check_can_wait()
    with closing(_steps(convert, function, arguments)) as steps:
        try:
            while True:
                next(steps).result()
        except StopIteration as end:
            result: R = end.value
            return result


async def in_cluster_async[R](
    convert: Callable[[Any], R], function: Callable[..., Any], *arguments: Any
) -> R:
    """Like `in_cluster`, but wait in asyncio or Trio."""
    if not is_client():
        return await in_process_async(convert, function, *arguments)
    with closing(_steps(convert, function, arguments)) as steps:
        try:
            while True:
                await await_future(next(steps))
        except StopIteration as end:
            result: R = end.value
            return result


def _steps[R](
    convert: Callable[[Any], R], function: Callable[..., Any], arguments: tuple[Any, ...]
) -> Generator[Future[Any], None, R]:
    no_process: Any = None
    try:
        return convert((yield from call(no_process, function, *arguments)))
    except Exception as failure:
        error = to_python_exception(failure)
    raise error
