"""Stall detection for Python functions that are declared `:here` and block the scheduler.

The signal handler in `preemption` calls this module when it cannot preempt a process. If the
process has been in such a function for 0.1 seconds, a warning is written to standard error, once
per declaration. C code that delays the signal handler is detected from the time since the previous
signal.

Code in this module is not preemptible.
"""

from time import monotonic
from types import CodeType, FrameType

from meshrt.system import log
from meshrt.values.preemption_marks import FOREIGN, PREEMPTIBLE_IN_CALLBACK

# The duration in seconds after which a call counts as a stall.
_STALL_THRESHOLD = 0.1

# The maximum number of frames to inspect.
_DEPTH = 200

# The flag of the same name in `inspect`, which is slow to import.
_CO_GENERATOR = 0x20

# The times of the last two signals.
_before = _last = 0.0
_held: tuple[FrameType, float] | None = None
_reported: set[CodeType] = set()


def note_signal() -> None:
    """Record the time of a timer signal."""
    global _before, _last
    _before, _last = _last, monotonic()


def note_python_code(frame: FrameType | None, since: float) -> bool:
    """Return whether the process is in a `:here` call, and warn if the call has stalled.

    Args:
        frame: The frame that the signal interrupted, or None if the process can be preempted.
        since: The time at which the timer was started.
    """
    global _held
    call = _call_in_place(frame)
    if call is None:
        _held = None
        return False
    if _held is None or _held[0] is not call:
        _held = (call, max(_before, since))
    # Any other declaration is a generator, in which only the runtime can stall.
    is_here = not call.f_code.co_flags & _CO_GENERATOR
    if is_here and _last - _held[1] > _STALL_THRESHOLD and call.f_code not in _reported:
        _reported.add(call.f_code)
        caller = call.f_back or call
        log.report(
            "warning",
            "mesh.runtime",
            f"Mesh: {caller.f_code.co_filename}:{caller.f_lineno}: `{call.f_code.co_name}` "
            "is blocking all processes; remove `:here` to run it in a thread",
        )
    return True


def _call_in_place(frame: FrameType | None) -> FrameType | None:
    """Return the frame of the `:here` declaration whose Python code is running, or None."""
    passed = False
    for _ in range(_DEPTH):
        if frame is None:
            return None
        if frame.f_code in FOREIGN and not passed:
            return frame
        passed = frame.f_code in PREEMPTIBLE_IN_CALLBACK
        frame = frame.f_back
    return None
