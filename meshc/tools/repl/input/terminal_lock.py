"""Whose turn it is to read the terminal: that of the prompt, or of the input that runs.

A thread that waits in a read cannot be stopped: after Ctrl-C it would take the next line from the
prompt. So a program's read waits until there is something *and* an input runs. What a thread reads
that nobody waits for any more is kept for the next `IO.read_line()`.
"""

from __future__ import annotations

import os
import select
from threading import Event, Lock
from typing import Final


class Foreground:
    """In `with FOREGROUND:` the program reads the terminal, and else the prompt does."""

    def __init__(self) -> None:
        self._given = Event()
        self._reading = Lock()

    def __enter__(self) -> None:
        self._given.set()

    def __exit__(self, *_failure: object) -> None:
        with self._reading:
            self._given.clear()

    def read(self, size: int) -> bytes:
        """At most `size` bytes of what has been typed for the program; b"" at Ctrl-D. Called in a
        thread."""
        while True:
            select.select([0], [], [])
            self._given.wait()
            with self._reading:
                # Meanwhile the prompt may have read it, or have been given the turn again.
                if self._given.is_set() and select.select([0], [], [], 0)[0]:
                    return os.read(0, size)


FOREGROUND: Final = Foreground()
