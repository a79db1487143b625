"""Which processes use the processor, found out while somebody asks for it.

A timer of processor time (`ITIMER_PROF`) says every ten milliseconds who runs, so that a program
which waits, or which nobody looks at, pays nothing. Such signals reach Python's main thread only,
and there are none on Windows.
"""

from __future__ import annotations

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
"""Seconds that a share is of."""

_TICK: Final = 0.01

# Seconds after the last question for which the signals go on.
_PATIENCE: Final = 10.0

# When it was, who ran, and how much processor time had passed since the one before.
_samples: Final[deque[tuple[float, Process, float]]] = deque()
_asked = _begun = _spent = 0.0


def shares() -> dict[Process, float] | None:
    """The part of a processor that each process has used in the last second, if any. None at the
    first question, which begins the measurement, and where it cannot be measured."""
    global _asked, _begun, _spent
    now = monotonic()
    if not _begun:
        if not _possible():
            return None
        signal.signal(signal.SIGPROF, _on_tick)
        atexit.register(_stop)
        _begun, _spent = now, process_time()
        signal.setitimer(signal.ITIMER_PROF, _TICK, _TICK)
    _asked = now
    if now - _begun < WINDOW / 2:
        return None
    found: dict[Process, float] = {}
    for at, process, spent in list(_samples):
        if at > now - WINDOW:
            found[process] = found.get(process, 0.0) + spent / WINDOW
    return found


def _possible() -> bool:
    """Whether there is such a timer, and nobody else has it."""
    return (
        hasattr(signal, "setitimer")
        and threading.current_thread() is threading.main_thread()
        and signal.getsignal(signal.SIGPROF) in (signal.SIG_DFL, _on_tick)
    )


def _on_tick(_number: int, _frame: FrameType | None) -> None:
    global _spent
    now, before = monotonic(), _spent
    _spent = process_time()
    process = scheduler.running
    if process.__class__ is Process:
        _samples.append((now, process, _spent - before))
    while _samples and _samples[0][0] < now - WINDOW:
        _samples.popleft()
    if now - _asked > _PATIENCE:
        _stop()


def _stop() -> None:
    """No more signals. The handler stays: the last one may be on its way, and would end the
    program."""
    global _begun
    if _begun:
        _begun = 0.0
        signal.setitimer(signal.ITIMER_PROF, 0)
        _samples.clear()
        atexit.unregister(_stop)
