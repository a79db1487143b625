"""A watchdog that keeps an unread standard stream from blocking a shutdown.

Any thread can block in a write to a full pipe: in Python's `print`, in a `logging` handler, or in
the last flush. A handled signal does not help, because Python retries the write (PEP 475). The
watchdog therefore replaces the stream with `/dev/null` and interrupts all threads, so that the
retry succeeds.
"""

import _thread
import os
import select
import signal
import stat
import sys
import time
from contextlib import suppress
from typing import Final

TIMEOUT: Final = 5.0
"""The time for which standard output or error may accept no data after SIGTERM or Ctrl-C.

Limit (processes, seconds): The remaining output of that stream is discarded.
"""

INTERRUPT: Final = getattr(signal, "SIGURG", 0)
"""The signal that interrupts a blocked write. Its default action is to do nothing."""

DISCARDED: Final[set[int]] = set()
"""The descriptors that the watchdog has replaced."""

# The seconds between two checks of a stream that accepts data.
_INTERVAL: Final = 0.1


def discard_when_stalled() -> None:
    """From now on, discard standard output or standard error once it stalls for `TIMEOUT`.

    This cannot be undone, so call it only in an OS process that is about to exit. The caller must
    be the main thread, and may be a signal handler. Windows cannot interrupt a write, so there
    only the shutdown deadline limits it.
    """
    if sys.platform == "win32":
        return
    for descriptor in (1, 2):
        # The descriptor may be closed, and the OS may refuse another thread.
        with suppress(OSError, RuntimeError):
            if not stat.S_ISREG(os.fstat(descriptor).st_mode):
                signal.signal(INTERRUPT, lambda _number, _frame: None)
                # `threading` takes locks that the interrupted code may hold.
                _thread.start_new_thread(_watch, (descriptor,))


def _watch(descriptor: int) -> None:
    with suppress(OSError):
        # Open it now, because no descriptor may be left later.
        null = os.open(os.devnull, os.O_WRONLY)
        while select.select([], [descriptor], [], TIMEOUT)[1]:
            time.sleep(_INTERVAL)
        DISCARDED.add(descriptor)
        os.dup2(null, descriptor)
        for thread in sys._current_frames():
            with suppress(OSError):
                signal.pthread_kill(thread, INTERRUPT)
