"""An on-demand sampling profiler that measures the CPU usage of each process.

A CPU-time timer (`ITIMER_PROF`) samples the running process every 10 ms. There is no overhead while
the program is idle or is not being observed. Sampling needs Python's main thread, which receives
the signals, and is not available on Windows.
"""

import atexit
import signal
import threading
from collections import deque
from time import monotonic, process_time
from types import FrameType
from typing import Final

from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler

WINDOW: Final = 1.0
"""The period over which CPU usage is averaged, in seconds."""

_TICK: Final = 0.01

# Sampling stops this many seconds after the last query.
_IDLE_TIMEOUT: Final = 10.0

# Each sample is (time, running process, CPU time since the previous sample).
_samples: Final[deque[tuple[float, Process, float]]] = deque()
_queried_at = _started_at = _cpu_time = 0.0


def shares() -> dict[Process, float] | None:
    """Return the fraction of a CPU core that each active process used in the last second.

    The first call starts sampling. Returns None until there are enough samples, or if sampling is
    not available.
    """
    global _queried_at, _started_at, _cpu_time
    now = monotonic()
    if not _started_at:
        if not _is_timer_available():
            return None
        signal.signal(signal.SIGPROF, _on_tick)
        atexit.register(_stop)
        _started_at, _cpu_time = now, process_time()
        signal.setitimer(signal.ITIMER_PROF, _TICK, _TICK)
    _queried_at = now
    if now - _started_at < WINDOW / 2:
        return None
    cpu_shares: dict[Process, float] = {}
    for at, process, spent in list(_samples):
        if at > now - WINDOW:
            cpu_shares[process] = cpu_shares.get(process, 0.0) + spent / WINDOW
    return cpu_shares


def _is_timer_available() -> bool:
    """Return whether the profiling timer is available and no other profiler is using it."""
    return (
        hasattr(signal, "setitimer")
        and threading.current_thread() is threading.main_thread()
        and signal.getsignal(signal.SIGPROF) in (signal.SIG_DFL, _on_tick)
    )


def _on_tick(_number: int, _frame: FrameType | None) -> None:
    global _cpu_time
    now, before = monotonic(), _cpu_time
    _cpu_time = process_time()
    process = scheduler.running
    if process.__class__ is Process:
        _samples.append((now, process, _cpu_time - before))
    while _samples and _samples[0][0] < now - WINDOW:
        _samples.popleft()
    if now - _queried_at > _IDLE_TIMEOUT:
        _stop()


def _stop() -> None:
    """Stop sampling.

    The handler stays installed, because an unhandled pending signal would terminate the program.
    """
    global _started_at
    if _started_at:
        _started_at = 0.0
        signal.setitimer(signal.ITIMER_PROF, 0)
        _samples.clear()
        atexit.unregister(_stop)
