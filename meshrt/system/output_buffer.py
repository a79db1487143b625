"""Bounded output buffers, which keep a closed or unread standard stream from stopping a server.

A write goes directly to the descriptor if it can, and otherwise to the buffer. Output is dropped
while writes fail, and from the time that the buffer overflows until it is empty. The owner of a
buffer calls `flush` when the descriptor is writable.
"""

import os
import select
import threading
from collections.abc import Callable
from time import monotonic
from typing import Final

from meshrt.system.nonblocking_write import Sink
from meshrt.system.stalled_output import DISCARDED
from meshrt.system.stdio import ERROR

CAPACITY: Final = 1 << 20
"""The output that a server, a node or a launcher buffers for a slow reader.

Limit (processes, bytes): Further output is dropped, and counted in
`mesh_output_dropped_bytes_total`.

The last write may exceed it.
"""

PATIENCE: Final = 0.5
"""The seconds for which a write waits for the reader to take half of a full buffer.

Without this wait, a burst of output would be dropped even though its reader is healthy.
"""

# The maximum number of bytes in one system call.
_CHUNK: Final = 65536


class OutputBuffer:
    """The buffer of one file. Any thread may use it.

    Attributes:
        descriptor: The descriptor to wait on while `pending` is not empty.
        pending: The output that the file has not accepted yet.
        failure: The error of the last write, if it failed.
    """

    def __init__(
        self,
        descriptor: int,
        count_dropped: Callable[[int], None],
        warn: Callable[[OutputBuffer, str], None],
    ) -> None:
        self.descriptor = descriptor
        self.pending = bytearray()
        self.failure: OSError | None = None
        self._name = "standard error" if descriptor == 2 else "standard output"
        self._sink = Sink(descriptor)
        self._count_dropped = count_dropped
        self._warn = warn
        # A signal handler or a finalizer can print in the middle of a write.
        self._lock = threading.RLock()
        self._is_flushing = False
        # The number of bytes that have been dropped since the file last accepted all output.
        self._gap = 0
        self._is_mid_line = False

    def write(self, data: bytes, *, may_drop: bool = True) -> None:
        """Write, buffer or drop `data`. Without `may_drop`, the buffer has no size limit."""
        with self._lock:
            if self.pending:
                self.flush()
            if may_drop and self.pending and (self._gap or not self._make_room()):
                self._drop(len(data), "it is not being read")
            elif data:
                if self.failure is not None:
                    # The write that failed may have left an incomplete line.
                    self.pending += b"\n"
                self.pending += data
                self._is_mid_line = not data.endswith(b"\n")
                self.flush()

    def flush(self) -> None:
        """Write as much of the buffer as the file accepts without waiting."""
        with self._lock:
            if self._is_flushing or not self.pending:
                return
            if self.descriptor in DISCARDED:
                self.discard()
                return
            self._is_flushing = True
            try:
                while self.pending and (sent := self._sink.send(bytes(self.pending[:_CHUNK]))):
                    del self.pending[:sent]
                    self.failure = None
            except OSError as failure:
                # The newline that `write` adds after a failure is not the program's output.
                size = len(self.pending) if self.failure is None else len(self.pending) - 1
                self.pending.clear()
                self.failure = failure
                self._drop(size, failure.strerror or "the write failed")
                return
            finally:
                self._is_flushing = False
            if self._gap and not self.pending:
                size, self._gap = self._gap, 0
                if self._is_mid_line:
                    self.write(b"\n")
                self._warn(self, f"{self._name} has resumed after {size} bytes were dropped")

    def discard(self) -> None:
        """Drop the buffered output, because the OS process is about to exit."""
        with self._lock:
            if size := len(self.pending):
                self.pending.clear()
                self._drop(size, "it is not being read")

    def close(self) -> None:
        """Release the buffer's resources. The descriptor stays open."""
        self._sink.close()

    def _make_room(self) -> bool:
        """Return whether the buffer has room, after waiting for at most `PATIENCE`."""
        if len(self.pending) < CAPACITY:
            return True
        deadline = monotonic() + PATIENCE
        while len(self.pending) > CAPACITY // 2:
            if (seconds := deadline - monotonic()) <= 0:
                return False
            select.select([], [self.descriptor], [], seconds)
            self.flush()
        return True

    def _drop(self, size: int, reason: str) -> None:
        is_first = not self._gap
        self._gap += size
        self._count_dropped(size)
        if is_first and size:
            self._warn(self, f"dropping output, because {self._name} cannot be written: {reason}")

    @property
    def is_dropping(self) -> bool:
        """Whether output has been dropped since the file last accepted all of it."""
        return self._gap > 0


class StandardBuffers:
    """The buffers of standard output and standard error, which report their gaps on the latter.

    Two streams that are the same file share a buffer, so that their lines are not mixed.
    `count_dropped` receives each number of dropped bytes. Gaps are reported while `may_warn()`.

    Attributes:
        all: Each buffer that `of` has returned, once.
    """

    def __init__(
        self, count_dropped: Callable[[int], None], may_warn: Callable[[], bool] = lambda: True
    ) -> None:
        self._count_dropped = count_dropped
        self._may_warn = may_warn
        self._buffers: dict[int, OutputBuffer] = {}
        self.all: list[OutputBuffer] = []

    def of(self, descriptor: int) -> OutputBuffer:
        """Return the buffer of a descriptor. Raises OSError if the descriptor is not open."""
        if (buffer := self._buffers.get(descriptor)) is None:
            buffer = next((other for other in self.all if _is_same(other, descriptor)), None)
            if buffer is None:
                buffer = OutputBuffer(descriptor, self._count_dropped, self._warn)
                self.all.append(buffer)
            self._buffers[descriptor] = buffer
        return buffer

    def _warn(self, source: OutputBuffer, text: str) -> None:
        errors = self._buffers.get(2)
        if errors is None or not self._may_warn():
            return
        # A stream cannot report its own gap before the gap is over.
        if not (errors is source and errors.is_dropping):
            errors.write(f"{ERROR.format(f'Mesh: {text}')}\n".encode())


def _is_same(buffer: OutputBuffer, descriptor: int) -> bool:
    # Two descriptors of a regular file can have different offsets, but they never need a buffer.
    return not os.path.isfile(descriptor) and os.path.sameopenfile(buffer.descriptor, descriptor)
