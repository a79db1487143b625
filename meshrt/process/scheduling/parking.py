"""Safety check for parking a process inside non-suspending standard library code.

Like preemption, parking lets other processes run in the middle of a call, so it is allowed at the
same safepoints. A standard library function with `parks=True` declares that it and its callees are
safe, so only its call site is checked. Without such a function on the stack, the process is not
parked.

Code in this module is not preemptible.
"""

import sys
import threading
lazy from types import FrameType

from greenlet import getcurrent

from meshrt.library.functions import PARKS
from meshrt.process.core.held_effects import RELEASING
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.scheduling.preemption import is_safepoint, preempt


def parkable() -> Process | None:
    """Return the running process if the calling code may park it, or None."""
    process = scheduler.running
    if (
        process.__class__ is not Process
        or RELEASING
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


def preempt_after_overrun(process: Process | None) -> None:
    """Preempt the running, parkable `process` if its time slice has expired in a publication."""
    overrun, scheduler.overrun = scheduler.overrun, None
    if process is not None and process is overrun:
        preempt(process)
