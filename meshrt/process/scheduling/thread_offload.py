"""Long calls of C code, made by a thread while the calling process is parked.

A process that cannot be parked (`parking`) makes the call itself. One that is killed meanwhile
does not wait for the thread.
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from typing import Any, Final

from trio import CapacityLimiter, to_thread
from trio.lowlevel import RunVar

from meshrt.process.core.process import Process
from meshrt.process.core.suspending import Suspending
from meshrt.process.scheduling.parking import parkable
from meshrt.system.offload import OFFLOAD, make

# How many calls that compute are under way at once: they take processors, of which the node needs
# one.
_MOST: Final = 8

# Of those that wait. Trio's own limit of 40 would let as many readers of pipes that nobody writes
# hold up everyone else.
_MOST_WAITING: Final = 1000

_limiters: Final[RunVar[dict[int, CapacityLimiter] | None]] = RunVar("thread_offload", None)


def call(function: Callable[..., Any], *arguments: Any) -> Any:
    """What `function(*arguments)` gives, from another thread. Raises an exit signal that comes
    meanwhile."""
    return function(*arguments) if parkable() is None else _parked(_MOST, function, *arguments)


def wait(function: Callable[..., Any], *arguments: Any) -> Any:
    """As `call`, for a function that waits for the world outside."""
    if parkable() is None:
        return function(*arguments)
    return _parked(_MOST_WAITING, function, *arguments)


def _steps(me: Process, *arguments: Any) -> Generator[Any, Any, Any]:
    return me.trio(_work, *arguments)


_parked: Final = Suspending(_steps)


async def _work(most: int, function: Callable[..., Any], *arguments: Any) -> Any:
    limiters = _limiters.get()
    if limiters is None:
        limiters = {number: CapacityLimiter(number) for number in (_MOST, _MOST_WAITING)}
        _limiters.set(limiters)
    limiter = limiters[most]
    return await to_thread.run_sync(function, *arguments, abandon_on_cancel=True, limiter=limiter)


def install() -> None:
    """Make such calls so that others go on."""
    OFFLOAD.call = call
    OFFLOAD.wait = wait


def remove() -> None:
    """As if `install` had not been called."""
    OFFLOAD.call = OFFLOAD.wait = make
