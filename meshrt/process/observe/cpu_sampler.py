"""An on-demand sampling profiler that measures the CPU usage of each process and key.

A CPU-time timer (`ITIMER_PROF`) samples the running process every 10 ms. There is no overhead while
the program is idle or is not being observed. Sampling needs Python's main thread, which receives
the signals, and is not available on Windows.

Sampling starts with the first query of `meshc observe`, and stops 10 seconds after the last. A
sample counts for the running process, and for the key for which the code works. A short handler has
no process of its own, so its key is found in the running turn or in the variables of the
interrupted frames. A turn therefore costs nothing more on a node that is not observed.
"""

import atexit
import signal
import threading
from collections import deque
from collections.abc import Callable, Hashable, Sequence
from time import monotonic, process_time
from types import FrameType
from typing import Final

from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler

WINDOW: Final = 1.0
"""The period over which CPU usage is averaged, in seconds."""

_TICK: Final = 0.01

IDLE_TIMEOUT: Final = 10.0
"""The seconds after the last query at which sampling stops."""

type AccountOf = Callable[[Process | None, FrameType | None], Hashable]
"""A function of the running process and frame. It returns an account to charge, or None."""

# Each sample is (time, account, CPU time since the previous tick).
_samples: Final[deque[tuple[float, Hashable, float]]] = deque()
_accounts_of: Sequence[AccountOf] = ()
_queried_at = _started_at = _cpu_time = 0.0


def shares(accounts_of: Sequence[AccountOf]) -> dict[Hashable, float] | None:
    """Return the fraction of a CPU core that each active account used in the last second.

    Later samples count for the running process, and for the results of `accounts_of`. The first
    call starts sampling. Returns None until there are enough samples, or if sampling is not
    available.
    """
    global _accounts_of, _queried_at, _started_at, _cpu_time
    now = monotonic()
    if not _started_at:
        if not _is_timer_available():
            return None
        signal.signal(signal.SIGPROF, _on_tick)
        atexit.register(_stop)
        _started_at, _cpu_time = now, process_time()
        signal.setitimer(signal.ITIMER_PROF, _TICK, _TICK)
    _queried_at, _accounts_of = now, accounts_of
    if now - _started_at < WINDOW / 2:
        return None
    cpu_shares: dict[Hashable, float] = {}
    for at, account, spent in list(_samples):
        if at > now - WINDOW:
            cpu_shares[account] = cpu_shares.get(account, 0.0) + spent / WINDOW
    return cpu_shares


def _is_timer_available() -> bool:
    """Return whether the profiling timer is available and no other profiler is using it."""
    return (
        hasattr(signal, "setitimer")
        and threading.current_thread() is threading.main_thread()
        and signal.getsignal(signal.SIGPROF) in (signal.SIG_DFL, _on_tick)
    )


def _on_tick(_number: int, frame: FrameType | None) -> None:
    global _cpu_time
    now, before = monotonic(), _cpu_time
    _cpu_time = process_time()
    process = scheduler.running if scheduler.running.__class__ is Process else None
    accounts = [process, *(account_of(process, frame) for account_of in _accounts_of)]
    for account in dict.fromkeys(accounts):
        if account is not None:
            _samples.append((now, account, _cpu_time - before))
    while _samples and _samples[0][0] < now - WINDOW:
        _samples.popleft()
    if now - _queried_at > IDLE_TIMEOUT:
        _stop()


def _stop() -> None:
    """Stop sampling.

    The handler stays installed, because an unhandled pending signal would terminate the program.
    """
    global _accounts_of, _started_at
    if _started_at:
        _started_at, _accounts_of = 0.0, ()
        signal.setitimer(signal.ITIMER_PROF, 0)
        _samples.clear()
        atexit.unregister(_stop)
