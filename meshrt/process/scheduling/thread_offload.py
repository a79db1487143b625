"""Thread offloading: long C calls run in a worker thread while the calling process is parked.

If the process cannot be parked (see `parking`), the call runs inline. A process that is killed
during the call does not wait for the thread, but is not quiescent until the thread has returned.
"""

from collections.abc import Callable, Generator
from typing import Any, Final

from outcome import capture
from trio import CapacityLimiter, to_thread
from trio.lowlevel import RunVar

from meshrt.process.core.held_effects import release
from meshrt.process.core.process import Process
from meshrt.process.core.quiescence import begin_work, end_work
from meshrt.process.core.suspending import Suspending
from meshrt.process.scheduling.parking import parkable
from meshrt.system.offload import OFFLOAD, make

# The maximum number of concurrent CPU-bound calls. They compete with the node for cores.
_MAX_CPU_CALLS: Final = 8

# The maximum number of concurrent I/O-bound calls. With Trio's default limit, 40 readers of idle
# pipes would block all other calls.
_MAX_IO_CALLS: Final = 1000

_limiters: Final[RunVar[dict[int, CapacityLimiter] | None]] = RunVar("thread_offload", None)


def call(function: Callable[..., Any], *arguments: Any) -> Any:
    """Run the CPU-bound call `function(*arguments)` in a thread and return its result.

    Raises any exit signal that arrives during the call.
    """
    if parkable() is None:
        return function(*arguments)
    return _parked(_MAX_CPU_CALLS, function, *arguments)


def wait(function: Callable[..., Any], *arguments: Any) -> Any:
    """Like `call`, but for a function that blocks on I/O."""
    if parkable() is None:
        return function(*arguments)
    # An iterator over lines waits outside of the library function that has created it.
    release()
    return _parked(_MAX_IO_CALLS, function, *arguments)


def _steps(me: Process, *arguments: Any) -> Generator[Any, Any, Any]:
    return me.trio(_work, me, *arguments)


_parked: Final = Suspending(_steps)


class _ProcessLimiter:
    """A limiter for `to_thread.run_sync` that counts the thread as work of `process`.

    Trio holds a limiter for exactly as long as the thread runs, even if the call is abandoned.
    """

    def __init__(self, process: Process, limiter: CapacityLimiter) -> None:
        self._process = process
        self._limiter = limiter

    async def acquire_on_behalf_of(self, borrower: object) -> None:
        await self._limiter.acquire_on_behalf_of(borrower)
        begin_work(self._process)

    def release_on_behalf_of(self, borrower: object) -> None:
        self._limiter.release_on_behalf_of(borrower)
        end_work(self._process)


async def _work(me: Process, limit: int, function: Callable[..., Any], *arguments: Any) -> Any:
    limiters = _limiters.get()
    if limiters is None:
        limiters = {number: CapacityLimiter(number) for number in (_MAX_CPU_CALLS, _MAX_IO_CALLS)}
        _limiters.set(limiters)
    limiter: Any = _ProcessLimiter(me, limiters[limit])
    # Trio would store an exception in a frame of its traceback, and that cycle keeps `arguments`.
    outcomes = await to_thread.run_sync(
        lambda: [capture(function, *arguments)], abandon_on_cancel=True, limiter=limiter
    )
    return outcomes.pop().unwrap()


def install() -> None:
    """Route offloadable calls to worker threads."""
    OFFLOAD.call = call
    OFFLOAD.wait = wait


def remove() -> None:
    """Undo `install`, so that offloadable calls run inline."""
    OFFLOAD.call = OFFLOAD.wait = make
