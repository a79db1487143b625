"""Execution of a program's code by a command, which has no scheduler. Use only the main thread."""

import signal
from collections.abc import Iterator
from contextlib import contextmanager

from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler


class CpuTimeout(BaseException):
    """Code has used up its CPU time. Mesh code never catches it."""


@contextmanager
def as_process() -> Iterator[Process]:
    """Yield a process that counts as running, although the scheduler does not know it."""
    outer, scheduler.running = scheduler.running, (me := Process(1, None))
    try:
        yield me
    finally:
        scheduler.running = outer


@contextmanager
def cpu_limit(seconds: float) -> Iterator[None]:
    """Raise `CpuTimeout` in the running code after this CPU time, so that load does not matter."""

    def expire(_number: int, _frame: object) -> None:
        raise CpuTimeout(f"it took more than {seconds:g} s of CPU time")

    previous = signal.signal(signal.SIGPROF, expire)
    try:
        signal.setitimer(signal.ITIMER_PROF, seconds)
        yield
    finally:
        signal.setitimer(signal.ITIMER_PROF, 0)
        signal.signal(signal.SIGPROF, previous)
