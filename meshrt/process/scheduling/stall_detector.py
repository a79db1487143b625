"""Python code that a declaration calls `:here`, and that holds up all processes.

The handler of the timer signal asks (`preemption`) when it has found a process where it cannot be
left. If that is in Python code, and has been for a tenth of a second, a line on standard error says
so, once for each declaration. C code that does not let the handler run in between is known by the
time since the last signal.

This module does not allow pre-emption.
"""

from __future__ import annotations

from time import monotonic
from types import CodeType, FrameType

from meshrt.system.stdio import write_error
from meshrt.values.preemption_marks import FOREIGN, PREEMPTIBLE_IN_CALLBACK

# Seconds.
_LONGEST = 0.1

# How far down the frames are looked at.
_DEPTH = 200

# When the last two signals came.
_before = _last = 0.0
_held: tuple[FrameType, float] | None = None
_told: set[CodeType] = set()


def note_signal() -> None:
    """The signal has come."""
    global _before, _last
    _before, _last = _last, monotonic()


def note_python_code(frame: FrameType | None, since: float) -> bool:
    """Whether the process is in Python code that was called in place; reports that if it lasts.
    `frame`: where the signal has found it; None if it can be left there. `since`: when signals
    began."""
    global _held
    call = _call_in_place(frame)
    if call is None:
        _held = None
        return False
    if _held is None or _held[0] is not call:
        _held = (call, max(_before, since))
    if _last - _held[1] > _LONGEST and call.f_code not in _told:
        _told.add(call.f_code)
        caller = call.f_back or call
        write_error(
            f"Mesh: {caller.f_code.co_filename}:{caller.f_lineno}: `{call.f_code.co_name}` "
            "holds up all processes; declared without `:here` it is called in a thread\n",
            report=True,
        )
    return True


def _call_in_place(frame: FrameType | None) -> FrameType | None:
    """The frame of the declaration whose Python code runs."""
    passed = False
    for _ in range(_DEPTH):
        if frame is None:
            return None
        if frame.f_code in FOREIGN and not passed:
            return frame
        passed = frame.f_code in PREEMPTIBLE_IN_CALLBACK
        frame = frame.f_back
    return None
