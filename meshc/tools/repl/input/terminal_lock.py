"""Arbitration of terminal input between the prompt and the running evaluation.

A thread that is blocked in a read cannot be cancelled, so after Ctrl-C it would steal the next line
from the prompt. The program therefore reads only when data is available *and* an input is running.
Data from an abandoned read is buffered for the next `IO.read_line()`.
"""

import os
import select
from threading import Event, Lock
from typing import Final


class Foreground:
    """The terminal lock. The program owns the terminal inside `with FOREGROUND:`, and the prompt
    owns it otherwise.
    """

    def __init__(self) -> None:
        self._program_has_lock = Event()
        self._reading = Lock()

    def __enter__(self) -> None:
        self._program_has_lock.set()

    def __exit__(self, *_failure: object) -> None:
        with self._reading:
            self._program_has_lock.clear()

    def read(self, size: int) -> bytes:
        """Read up to `size` bytes for the program, or b"" at Ctrl-D. This runs in a worker
        thread.
        """
        while True:
            select.select([0], [], [])
            self._program_has_lock.wait()
            with self._reading:
                # Check again: the prompt may have consumed the data or regained the terminal.
                if self._program_has_lock.is_set() and select.select([0], [], [], 0)[0]:
                    return os.read(0, size)


FOREGROUND: Final = Foreground()
