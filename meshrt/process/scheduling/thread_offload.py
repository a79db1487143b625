"""Thread offloading: long C calls run in a worker thread while the calling process is parked.

If the process cannot be parked (see `parking`), the call runs inline. A process that is killed
during the call does not wait for the thread, but is not quiescent until the thread has returned.
"""

from collections import OrderedDict, defaultdict
from collections.abc import Callable, Generator, Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from typing import Any, ClassVar, Final

from trio import RunFinishedError

from meshrt.process.core.held_effects import HELD, release
from meshrt.process.core.process import Process
from meshrt.process.core.quiescence import when_quiescent
from meshrt.process.core.reason import ExitSignal
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import QUEUE, scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.process.scheduling.parking import parkable
from meshrt.process.scheduling.thread_pool import Site, has_used_its_share, start_now, take_worker
from meshrt.system.offload import OFFLOAD, make


class _Limit:
    """The running calls of one kind. Processes that wait for a place proceed in order."""

    size: ClassVar[int]

    def __init__(self) -> None:
        self.clear()

    def clear(self) -> None:
        """Forget the calls that outlive the run."""
        self.running = 0
        self._waiting: OrderedDict[object, Process] = OrderedDict()

    def wait(self, me: Process) -> Generator[Any, Any]:
        """Suspend `me` until `release` passes a place to it."""
        ticket = me.awaiting = object()
        self._waiting[ticket] = me
        scheduler.operations += 1
        try:
            yield
        except BaseException:
            if self._waiting.pop(ticket, None) is None:
                # The process got its place just before the exit signal.
                self.release()
            raise
        finally:
            scheduler.operations -= 1

    def release(self) -> None:
        """Pass a place to the first waiting process, or free it."""
        if self._waiting:
            ticket, process = self._waiting.popitem(last=False)
            process.resume(ticket, None)
        else:
            self.running -= 1

    def release_from_thread(self) -> Callable[[], None]:
        """Return a function that calls `release` from a thread, unless the run is over."""
        token = scheduler.token
        assert token is not None

        def release_soon() -> None:
            with suppress(RunFinishedError):
                token.run_sync_soon(self.release)

        return release_soon


class _CpuLimit(_Limit):
    size = 8
    """The concurrent library calls that compute in a thread, such as password hashing and
    compression.

    Limit (processes, calls): Further callers wait in order.

    These calls compete with the node for cores.
    """


class _IoLimit(_Limit):
    size = 1000
    """The concurrent library calls that wait for a file or for input.

    Limit (processes, calls): Further callers wait in order.

    With a low limit, the readers of idle pipes would block all other calls. Python calls have no
    limit. The call of a killed process keeps its place until it returns.
    """


_CPU_CALLS: Final = per_run(_CpuLimit())
_IO_CALLS: Final = per_run(_IoLimit())

# The sites by the name of their function.
_sites: Final[defaultdict[str, Site]] = per_run(defaultdict(Site))


def call(function: Callable[..., Any], *arguments: Any) -> Any:
    """Run the CPU-bound call `function(*arguments)` in a thread and return its result.

    Raises any exit signal that arrives during the call.
    """
    if parkable() is None:
        return function(*arguments)
    return _parked(_CPU_CALLS, function, arguments)


def wait(function: Callable[..., Any], *arguments: Any) -> Any:
    """Like `call`, but for a function that blocks on I/O."""
    if parkable() is None:
        return function(*arguments)
    # An iterator over lines waits outside of the library function that has created it.
    if HELD:
        release()
    return _parked(_IO_CALLS, function, arguments)


def in_pool(me: Process, function: Callable[..., Any], *arguments: Any) -> Generator[Any, Any, Any]:
    """Like `wait`, for suspending code. The process `me` must delegate to this generator."""
    steps: Generator[Any, Any, Any] = _parked.generator(me, _IO_CALLS, function, arguments)
    return steps


def compute_in_pool(
    me: Process, function: Callable[..., Any], *arguments: Any
) -> Generator[Any, Any, Any]:
    """Like `in_pool`, for a CPU-bound call."""
    steps: Generator[Any, Any, Any] = _parked.generator(me, _CPU_CALLS, function, arguments)
    return steps


@contextmanager
def thread_resources(me: Process) -> Iterator[ExitStack]:
    """Provide a stack for the files that the calls of `me` open and use, and close it afterwards.

    After an exit signal, a thread may still use them. The stack then closes when `me` is quiescent.
    """
    opened = ExitStack()
    try:
        yield opened
    except ExitSignal:
        when_quiescent(me, lambda _process: opened.close())
        raise
    except BaseException:
        opened.close()
        raise
    opened.close()


def _steps(
    me: Process, limit: _Limit, function: Callable[..., Any], arguments: tuple[Any, ...]
) -> Generator[Any, Any, Any]:
    if QUEUE and has_used_its_share(me):
        yield me.yield_turn()
    if limit.running < limit.size:
        limit.running += 1
    else:
        yield from limit.wait(me)
    try:
        worker = take_worker(start_now)
    except BaseException:
        limit.release()
        raise
    try:
        site = _sites[getattr(function, "__qualname__", "")]
        return (yield from worker.run(me, site, partial(function, *arguments)))
    finally:
        if worker.abandoned:
            # The call keeps its place for as long as its thread runs.
            worker.calls.put(limit.release_from_thread())
        else:
            limit.release()
        worker.leave()


_parked: Final = Suspending(_steps)


def install() -> None:
    """Route offloadable calls to worker threads."""
    OFFLOAD.call = call
    OFFLOAD.wait = wait


def remove() -> None:
    """Undo `install`, so that offloadable calls run inline."""
    OFFLOAD.call = OFFLOAD.wait = make
