"""The shutdown deadline of a program that has no launcher to kill it.

Each step of a shutdown has its own timeout, but only while the scheduler runs. A blocked `:here`
call stops all of them, and Python then waits without a limit for threads and `atexit` functions.
A thread therefore exits the program once the shutdown timeout has passed and the scheduler is
silent. A shutdown that still makes progress is left to its own timeouts.
"""

import _thread
import faulthandler
import os
import sys
import threading
import time
import traceback
from contextlib import suppress
from itertools import islice
from typing import Final

import trio

from meshrt.system import log
from meshrt.system.settings import SHUTDOWN_TIMEOUT_MS

# The seconds for which the scheduler must have been silent.
_PATIENCE: Final = 3.0

# The seconds for which the report may delay the exit.
_LOG_SECONDS: Final = 2.0

# The maximum number of frames in the report of a thread.
_FRAMES: Final = 100


class ShutdownDeadline:
    """The deadline of one run. Only the main thread may call the methods."""

    def __init__(self) -> None:
        self._due = 0.0
        # The descriptor of `/dev/null`, while the deadline is in effect.
        self._null: int | None = None
        # Identifies the current thread, because a cancelled one may still be sleeping.
        self._watcher: object = None

    def start(self, status: int) -> None:
        """Exit with `status` when the deadline passes. A signal handler may call this."""
        self._due = self._due or time.monotonic() + SHUTDOWN_TIMEOUT_MS.seconds()
        # The OS may refuse another descriptor or thread.
        with suppress(OSError, RuntimeError):
            self._null = os.open(os.devnull, os.O_WRONLY)
            self._postpone()
            self._watcher = object()
            # `threading` takes locks that the interrupted code may hold.
            _thread.start_new_thread(self._watch, (self._watcher, status))

    async def postpone_while_running(self) -> None:
        """Keep the deadline from passing for as long as this Trio task runs."""
        while self._null is not None:
            await trio.sleep(_PATIENCE / 4)
            with suppress(RuntimeError):
                self._postpone()

    def cancel(self) -> None:
        """Undo `start`, because the caller of the run may continue."""
        if self._null is not None:
            faulthandler.cancel_dump_traceback_later()
            os.close(self._null)
            self._null = self._watcher = None

    def start_at_exit(self, status: int) -> None:
        """Call `start` when Python begins to exit. A deadline that has run before continues."""
        # Unlike an `atexit` function, this hook runs before Python waits for the other threads.
        with suppress(RuntimeError):
            threading._register_atexit(self.start, status)  # type: ignore[attr-defined]

    def _postpone(self) -> None:
        assert self._null is not None
        now = time.monotonic()
        self._due = max(self._due, now + _PATIENCE)
        # This timer is C code, so it also expires while a call holds the GIL or the log is blocked.
        seconds = self._due - now + _LOG_SECONDS
        faulthandler.dump_traceback_later(seconds, file=self._null, exit=True)

    def _watch(self, watcher: object, status: int) -> None:
        while (seconds := self._due - time.monotonic()) > 0:
            time.sleep(seconds)
        if self._watcher is watcher:
            try:
                _report()
            finally:
                os._exit(status)


def _report() -> None:
    stack = []
    for thread, top in sys._current_frames().items():
        if thread != _thread.get_ident():
            stack.append(f"Thread {thread:#x} (most recent call first):")
            for frame, line in islice(traceback.walk_stack(top), _FRAMES):
                code = frame.f_code
                stack.append(f'  File "{code.co_filename}", line {line} in {code.co_name}')
    text = (
        f"the program has not stopped within {SHUTDOWN_TIMEOUT_MS.seconds():g} s "
        f"({SHUTDOWN_TIMEOUT_MS}), because a Python call or thread is blocked; exiting"
    )
    log.report("error", "mesh.crash", text, prefix="Mesh: ", details=stack, fields={"stack": stack})
