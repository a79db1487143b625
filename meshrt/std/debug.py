"""`Debug`: breakpoints."""

import sys

from meshrt.library.functions import mesh
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import PYTHONBREAKPOINT
lazy from meshrt.program.debugger import Debugger, await_turn


@mesh("Debug.break", "() -> ()", parks=True)
def break_() -> None:
    """Stop at a breakpoint in the attached debugger, or otherwise in Python's pdb.

    Other actors continue to run, and calls do not time out during the pause. Does nothing if the
    environment variable `PYTHONBREAKPOINT` is `0`. A program that uses this function is compiled
    without the optimizer.

    In pdb, `p name` prints a value, `w` prints the call stack, `n` steps to the next line, `s`
    steps into a call, `b main.mpl:10` sets a breakpoint, and `c` continues.

    Example: Debug.break()
    """
    hooked = sys.breakpointhook is not sys.__breakpointhook__ or PYTHONBREAKPOINT.is_set()
    if hooked and PYTHONBREAKPOINT.get() != "0":
        # A remote debugger blocks the scheduler's thread, also while it steps after this call.
        RUN_MODE.disable_watchdog()
    if hooked and "meshrt.program.debugger" not in sys.modules:
        sys.breakpointhook()
        return
    await_turn()
    if hooked:
        sys.breakpointhook()
    else:
        Debugger().set_trace(sys._getframe(1))
