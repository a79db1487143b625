"""Lifelines: pipes that kill a child when its parent exits, even by SIGKILL."""

import fcntl
import os
import signal
import sys
import threading


def kill_group_at_eof(lifeline: int) -> None:
    """Arrange for this process group to be killed when the pipe `lifeline` has no writer."""

    def watch() -> None:
        os.read(lifeline, 1)
        os.killpg(0, signal.SIGKILL)

    if sys.platform == "linux":
        # The kernel's signal also reaches a node that is paused or is inside a C call.
        fcntl.fcntl(lifeline, fcntl.F_SETOWN, -os.getpid())
        fcntl.fcntl(lifeline, fcntl.F_SETSIG, signal.SIGKILL)
        fcntl.fcntl(lifeline, fcntl.F_SETFL, os.O_ASYNC)
    else:
        threading.Thread(target=watch, daemon=True).start()
