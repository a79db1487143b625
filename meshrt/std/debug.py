"""`Debug`: stopping a program to look around."""

from __future__ import annotations

import os
import sys

from meshrt.library import mesh


@mesh("Debug.break", "() -> ()", parks=True)
def break_() -> None:
    """Stops here, in the debugger that is connected, or else in Python's pdb on the terminal. The
    other actors go on meanwhile, and no call takes too long. With `PYTHONBREAKPOINT=0` in the
    environment nothing happens.

    Example: (if 1 > 2 do Debug.break() else () end) == ()
    """
    hooked = sys.breakpointhook is not sys.__breakpointhook__ or "PYTHONBREAKPOINT" in os.environ
    if hooked and "meshrt.debugger" not in sys.modules:
        sys.breakpointhook()
        return
    from meshrt.debugger import Debugger, await_turn

    await_turn()
    if hooked:
        sys.breakpointhook()
    else:
        Debugger().set_trace(sys._getframe(1))
