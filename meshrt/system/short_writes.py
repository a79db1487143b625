"""Completion of short writes to Python's unbuffered standard streams.

With `PYTHONUNBUFFERED` or `-u`, `print` makes one system call and ignores how much it has written.
A signal, such as that of preemption, interrupts a write to a full pipe, and the rest is then lost.
"""

import io
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any


@contextmanager
def completing_writes() -> Iterator[None]:
    """Make each write to an unbuffered standard stream continue after a signal."""
    buffers = [getattr(stream, "buffer", None) for stream in (sys.stdout, sys.stderr)]
    writers = {file: partial(_write_all, file) for file in buffers if type(file) is io.FileIO}
    for file, write in writers.items():
        vars(file).setdefault("write", write)
    try:
        yield
    finally:
        for file, write in writers.items():
            # A server replaces the function with its own.
            if vars(file).get("write") is write:
                del vars(file)["write"]


def _write_all(file: io.FileIO, data: Any) -> int | None:
    content = memoryview(bytes(data))
    written = 0
    while written < len(content):
        count = io.FileIO.write(file, content[written:])
        if count is None:
            # The descriptor is non-blocking and full.
            return written or None
        written += count
    return written
