"""Writing to standard output and standard error.

Each call writes and flushes its string as a unit, in UTF-8 and without newline translation. On a
broken pipe, for example with `| head`, the program exits quietly with status 1, much as SIGPIPE
terminates a C program.

A program without processes uses blocking writes. While processes run,
`meshrt.process.scheduling.async_stdio` installs its writers in `OUTPUT` and `ERROR`, so that only
the printing process blocks. A server neither blocks nor exits: see `meshrt.system.output_buffer`.

This module is not preemptible, because writes from different actors must not interleave.
"""

import errno
import os
import sys
lazy import select
lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.system.muting import MUTED

# `(stream, text, report)`. `report` marks a runtime message, for which no process waits.
type Writer = Callable[[Any, str, bool], None]


class StdStream:
    """A standard stream, whose `write(stream, text, report)` function can be replaced.

    `format` turns a message about a failure of the streams into a line in the log's format. Such a
    message cannot go through `logging`, whose handler uses the streams.
    """

    __slots__ = ("format", "write")

    write: Writer
    format: Callable[[str], str]

    def __init__(self) -> None:
        self.write = write_now
        self.format = str


def write_out(text: str) -> None:
    """Write `text` to standard output, or exit the program if that fails."""
    if MUTED and MUTED[0]():
        return
    try:
        OUTPUT.write(sys.stdout, text, False)
    except (OSError, ValueError) as failure:
        exit_on_write_error(failure)


def is_broken_pipe(error: BaseException) -> bool:
    """Return whether a write has failed because the reader has closed the pipe."""
    if sys.platform == "win32" and isinstance(error, OSError) and error.filename is None:
        # The C library has no better number for it.
        return error.errno in (errno.EINVAL, errno.EPIPE)
    return isinstance(error, BrokenPipeError)


def exit_on_write_error(failure: OSError | ValueError) -> None:
    """Exit with status 1 after a failed write to stdout. A closed stream is not reported."""
    # A closed Python stream raises ValueError.
    if not (isinstance(failure, ValueError) or is_broken_pipe(failure)):
        try:
            line = ERROR.format(f"cannot write to standard output: {failure.strerror}")
            write_now(sys.stderr, line + "\n")
        except OSError, ValueError:
            pass
    os._exit(1)


def write_error(text: str) -> None:
    """Write the program's `text` to standard error. It is lost if the stream is closed.

    The runtime's own messages go through `meshrt.system.log` instead.
    """
    if not (MUTED and MUTED[0]()):
        _write_error(text, False)


def queue_error_line(line: str) -> None:
    """Write `line` and a newline to standard error without waiting. The caller escapes it."""
    _write_error(line + "\n", True)


def _write_error(text: str, report: bool) -> None:
    try:  # noqa: SIM105
        ERROR.write(sys.stderr, text, report)
    except OSError, ValueError:
        pass


def write_now(stream: Any, text: str, _report: bool = False) -> None:
    """Write `text` to a stream, blocking as long as necessary. Raises OSError and ValueError."""
    if stream is None:
        raise BrokenPipeError
    binary = getattr(stream, "buffer", None)
    if binary is None:
        # A replacement for the stream, such as a StringIO.
        stream.write(text)
        stream.flush()
    else:
        _write_bytes(binary, text.encode("utf-8", "backslashreplace"))


def _write_bytes(binary: Any, data: bytes) -> None:
    while True:
        try:
            if data:
                byte_count = binary.write(data)
                if byte_count == len(data):
                    data = b""
                else:
                    # An unbuffered stream may write only part of the data.
                    data = data[byte_count or 0 :]
                    continue
            binary.flush()
            return
        except BlockingIOError as busy:
            # Another program that shares the descriptor may have set it to non-blocking.
            data = data[busy.characters_written :]
            select.select([], [binary.fileno()], [])


STARTUP_BYTES = 16_384
"""The size of the first output of a program that can become a server. It may be lost or queued.

Such a program often prints before it listens. It may also be running as a command, which must
still stop when its reader does.
"""

OUTPUT = StdStream()
ERROR = StdStream()

DROPPED_BYTES: list[list[int] | memoryview] = [[0]]
"""Counters of dropped output, each with one item. The first belongs to this OS process.

In a node of the launcher, further ones count the node's output that the launcher has dropped.
"""
