"""Non-blocking writes to a shared file descriptor.

Setting O_NONBLOCK would affect every program that shares the descriptor. The technique therefore
depends on the file type:

    file, /dev/null  An ordinary write, which never waits.
    pipe, terminal   Reopen the file in non-blocking mode if possible. This is the fastest.
    socket, pipe     Use RWF_NOWAIT if the kernel supports it. Otherwise use poll(2), after which
                     a pipe has room for PIPE_BUF bytes (pipe(7)). For a terminal, poll guarantees
                     room for only one byte.
"""

import errno
import os
import select
import stat
import sys
from typing import Final
lazy from collections.abc import Callable

type Data = bytes | memoryview

# The errors that indicate that a descriptor does not support RWF_NOWAIT.
_UNSUPPORTED: Final = {errno.EOPNOTSUPP, errno.EINVAL, errno.ENOSYS, errno.ESPIPE}

_NOWAIT: Final[int] = getattr(os, "RWF_NOWAIT", 0) if sys.platform == "linux" else 0


class Sink:
    """A non-blocking writer for a file descriptor.

    Attributes:
        send: Writes as much of its argument as fits and returns the number of bytes, which may be
            0. Raises OSError.
        descriptor: The descriptor to wait on. It differs from the original if the file was
            reopened.
    """

    __slots__ = ("_owns_descriptor", "_poll", "descriptor", "send")

    send: Callable[[Data], int]

    def __init__(self, descriptor: int) -> None:
        self.descriptor = descriptor
        self._owns_descriptor = False
        self._poll: Callable[[float], object] | None = None
        kind = os.fstat(descriptor).st_mode
        terminal = stat.S_ISCHR(kind) and os.isatty(descriptor)
        pipe = stat.S_ISFIFO(kind)
        if (terminal or pipe) and (reopened := _reopen(descriptor)) is not None:
            self.descriptor = reopened
            self._owns_descriptor = True
            self.send = self._send_nonblocking
        elif not (terminal or pipe or stat.S_ISSOCK(kind)):
            self.send = self._send_all
        elif _NOWAIT and not terminal:
            self.send = self._send_nowait
        else:
            self._use_polling()

    def close(self) -> None:
        """Close the descriptor if this object opened it."""
        if self._owns_descriptor:
            os.close(self.descriptor)
            self._owns_descriptor = False

    def _send_all(self, data: Data) -> int:
        sent = os.write(self.descriptor, data)
        while sent < len(data):
            # A signal interrupted the write.
            sent += os.write(self.descriptor, memoryview(data)[sent:])
        return sent

    def _send_nonblocking(self, data: Data) -> int:
        try:
            return os.write(self.descriptor, data)
        except BlockingIOError:
            return 0

    def _send_nowait(self, data: Data) -> int:
        try:
            # Offset -1 means the current position.
            return os.pwritev(self.descriptor, (data,), -1, _NOWAIT)
        except BlockingIOError:
            return 0
        except OSError as error:
            if error.errno not in _UNSUPPORTED:
                raise
            self._use_polling()
            return self.send(data)

    def _use_polling(self) -> None:
        if hasattr(select, "poll"):
            poll = select.poll()
            poll.register(self.descriptor, select.POLLOUT)
            self._poll = poll.poll
            self.send = self._send_polled
        else:
            self.send = self._send_all

    def _send_polled(self, data: Data) -> int:
        assert self._poll is not None
        sent = 0
        while sent < len(data) and self._poll(0):
            try:
                sent += os.write(self.descriptor, memoryview(data)[sent : sent + select.PIPE_BUF])
            except BlockingIOError:
                # Another program has made the shared descriptor non-blocking.
                break
        return sent


def _reopen(descriptor: int) -> int | None:
    """Reopen a pipe or terminal in non-blocking mode and return the new descriptor.

    Returns None if /proc is not available, another user owns the file, or the pipe has no reader.
    """
    if sys.platform != "linux":
        # On other systems, a descriptor from /dev/fd shares its flags with the original.
        return None
    try:
        reopened = os.open(f"/proc/self/fd/{descriptor}", os.O_WRONLY | os.O_NOCTTY | os.O_NONBLOCK)
    except OSError:
        return None
    if os.path.sameopenfile(reopened, descriptor):
        return reopened
    os.close(reopened)
    return None
