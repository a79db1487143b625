"""Calls to Trio-based Python libraries, awaited in the process's own Trio task."""

from collections.abc import Awaitable, Callable, Generator
from typing import Any

import trio

from meshrt.process.core.process import Process
from meshrt.python.actors.async_actor import PROCESS
from meshrt.python.calls.callers import Caller, acting_for, caller_of
from meshrt.python.errors import exception_to_raise


def by_trio(me: Process, call: Callable[[], Awaitable[Any]]) -> Generator[Any, Any, Any]:
    """Return the result of `await call()`. An exit signal cancels the call."""
    return me.trio(_work, me, caller_of(me), call)


async def _work(me: Process, caller: Caller | None, call: Callable[[], Awaitable[Any]]) -> Any:
    before = PROCESS.set(me)
    try:
        with acting_for(caller):
            return await call()
    except Exception:
        raise
    except BaseException as failure:
        is_cancelled = isinstance(failure, trio.Cancelled) or (
            isinstance(failure, BaseExceptionGroup) and failure.subgroup(trio.Cancelled) is not None
        )
        if is_cancelled:
            raise
        raise exception_to_raise(failure, is_in_step=caller is not None) from None
    finally:
        PROCESS.reset(before)
