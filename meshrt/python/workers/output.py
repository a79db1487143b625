"""The output and the log of a worker, which its node writes.

Lines travel on the same socket as results, so they stay whole and in order, and survive a crash.
C code and child processes write to the inherited descriptors instead.
"""

import atexit
import io
import logging
import os
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from threading import get_ident
from typing import Any, Final

from meshrt.python.workers import protocol
from meshrt.system.log.handler import HANDLER, configure
from meshrt.system.settings import is_json
from meshrt.system.stdio import ERROR, OUTPUT

# The characters of an incomplete line that a thread can hold back.
_MAX_PENDING: Final = 1 << 16


class _Stream(io.TextIOWrapper):
    """A standard stream with a line buffer for each thread."""

    mode = "w"

    def __init__(self, descriptor: int, send: Callable[..., None]) -> None:
        file = io.FileIO(descriptor, "w", closefd=False)
        super().__init__(file, "utf-8", "backslashreplace", line_buffering=True)
        self._descriptor = descriptor
        self._send = send
        self._pid = os.getpid()
        self._pending: dict[int, str] = {}
        atexit.register(lambda: [*map(self.flush_thread, [*self._pending])])

    def write(self, text: str) -> int:
        # A forked child has no connection to the node.
        if os.getpid() != self._pid:
            return super().write(text)
        thread = get_ident()
        pending = self._pending[thread] = self._pending.get(thread, "") + text
        if text.endswith("\n") or len(pending) - len(text) > _MAX_PENDING:
            self.flush_thread(thread)
        return len(text)

    def flush(self) -> None:
        self.flush_thread(get_ident())
        super().flush()

    def flush_thread(self, thread: int) -> None:
        if (text := self._pending.pop(thread, "")) and os.getpid() == self._pid:
            self._send(protocol.OUTPUT, self._descriptor, str.__str__(text))


def redirect_output(send: Callable[..., None]) -> Callable[[], None]:
    """Replace the standard streams. Return a function that flushes them for the calling thread."""
    streams = sys.stdout, sys.stderr = _Stream(1, send), _Stream(2, send)
    OUTPUT.write = ERROR.write = _write

    def flush() -> None:
        for stream in streams:
            stream.flush_thread(get_ident())
        # Scripts wrap `sys.stdout.buffer` to choose an encoding, and such a wrapper buffers blocks.
        for current in sys.stdout, sys.stderr:
            if type(current) is io.TextIOWrapper:
                with suppress(OSError, ValueError):
                    current.flush()

    return flush


def _write(stream: Any, text: str, _report: bool) -> None:
    stream.write(text)


@contextmanager
def configure_logging() -> Iterator[None]:
    """Configure `logging` after the block's imports, as a node does after all its imports."""
    if not is_json():
        # The `basicConfig` of an import has no effect if the root logger has a handler.
        logging.lastResort = HANDLER
        logging.root.removeHandler(HANDLER)
    try:
        yield
    finally:
        configure.cache_clear()
        configure()


def write_in_node(descriptor: int, text: str) -> None:
    """Write a worker's output without waiting. It is lost if the stream is closed."""
    standard, stream = (OUTPUT, sys.stdout) if descriptor == 1 else (ERROR, sys.stderr)
    with suppress(OSError, ValueError):
        standard.write(stream, text, True)
