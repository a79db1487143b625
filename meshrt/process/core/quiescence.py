"""Quiescence: the state of a process that has exited, and whose work has finished as well.

A killed process exits at once, but a thread cannot be interrupted, and a job, an asyncio task or a
database server needs time to stop. Code that starts such work reports it with `begin_work` and
`end_work`, at the latest when the process abandons it. Code that grants exclusive access waits for
quiescence instead of the exit.

A process without jobs and threads never reaches this module.
"""

from collections.abc import Callable, Generator
from contextlib import suppress
from functools import partial
from threading import get_ident
from time import monotonic
from typing import Any, Final

from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
lazy from meshrt.process.core.process import Process

# The keys are the numbers of processes, because `Process.__hash__` would slow down every job.
_unfinished: Final[dict[int, int]] = per_run({})
_callbacks: Final[dict[int, list[Callable[[Process], object]]]] = per_run({})


def begin_work(process: Process) -> None:
    """Delay the quiescence of `process` until a matching call of `end_work`."""
    number = process.number
    _unfinished[number] = _unfinished.get(number, 0) + 1


def end_work(process: Process) -> None:
    """Undo one `begin_work`. Call this in the scheduler's thread."""
    number = process.number
    count = _unfinished.pop(number, 0)
    if count > 1:
        _unfinished[number] = count - 1
    elif _callbacks:
        for callback in _callbacks.pop(number, ()):
            # A direct call would recurse once for each level of nested jobs.
            scheduler.post(partial(callback, process))


def begin_thread_work(process: Process) -> Callable[[], None]:
    """Call `begin_work`, and return a function that calls `end_work` from any thread."""
    token, thread = scheduler.token, scheduler.thread
    begin_work(process)

    def end() -> None:
        if get_ident() == thread:
            end_work(process)
        elif token is not None:
            # This is Trio's `RunFinishedError`, because the thread may outlive the program.
            with suppress(RuntimeError):
                token.run_sync_soon(end_work, process)

    return end


def is_quiescent(process: Process) -> bool:
    """Return whether `process` has exited, and all its work and that of its jobs has finished."""
    return process.number not in _unfinished and not process.alive


def when_quiescent(process: Process, callback: Callable[[Process], object]) -> None:
    """Call `callback(process)` in the scheduler's thread as soon as `process` is quiescent.

    Without unfinished work, this is the same as `process.at_exit(callback)`. If a thread never
    returns, the callback is never called. A pending callback does not keep the program alive.
    """

    def on_exit(process: Process) -> None:
        if process.number in _unfinished:
            _callbacks.setdefault(process.number, []).append(callback)
        else:
            callback(process)

    process.at_exit(on_exit)


def await_quiescence(
    me: Process, process: Process, seconds: float | None = None
) -> Generator[Any, Any]:
    """Suspend `me` until `process` is quiescent, or for at most `seconds` if that is not None."""
    if is_quiescent(process):
        return
    token = me.awaiting = object()
    when_quiescent(process, lambda _process: me.resume(token, None))
    timer = None
    if seconds is not None:
        timer = scheduler.timers.start(monotonic() + seconds, lambda _timer: me.resume(token, None))
    scheduler.operations += 1
    try:
        yield
    finally:
        scheduler.operations -= 1
        if timer is not None:
            scheduler.timers.cancel(timer)
