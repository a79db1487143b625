"""Where a process may be parked: the plain code of the library that may have to wait.

What parks a process lets others run while it is in the middle of a call, as pre-emption does, so
the same code allows it. A function of the library that says `parks=True` answers for itself and for
what it calls: what counts is from where it is called. Whatever waits without one is not parked.

This module does not allow pre-emption.
"""

from __future__ import annotations

import sys
import threading
from typing import TYPE_CHECKING

from greenlet import getcurrent

from meshrt.library import PARKS
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.scheduling.preemption import is_safepoint

if TYPE_CHECKING:
    from types import FrameType


def parkable() -> Process | None:
    """The running process, if it is called in its thread and is in a place where it can be
    parked."""
    process = scheduler.running
    if (
        process.__class__ is not Process
        or process.waiting
        or process.awaiting is not None
        or threading.get_ident() != scheduler.thread
        or getcurrent() is not scheduler.worker
    ):
        return None
    frame: FrameType | None = sys._getframe(1)
    while frame is not None and frame.f_code not in PARKS:
        frame = frame.f_back
    return process if frame is not None and is_safepoint(frame.f_back) else None
