"""Detection of Python code that runs on behalf of Mesh code.

A Python application may be both a client of a cluster and a library of its nodes. The statements
that make it a client, such as those in Django's settings, must have no effect on a node.
"""

import sys
from traceback import walk_stack

from meshrt.system.run_mode import RUN_MODE

# The modules that import or call Python code without a frame of Mesh code on the stack.
_CALLERS = (
    "meshrt.python.imports.name_lookup",
    "meshrt.python.calls.thread",
    "meshrt.python.calls.event_loop",
)


def is_guest_code() -> bool:
    """Return whether the caller is in a Mesh program, or Mesh code has imported or called it."""
    return RUN_MODE.is_standalone or any(
        "__mesh__" in frame.f_globals or frame.f_globals.get("__name__") in _CALLERS
        for frame, _ in walk_stack(sys._getframe())
    )
