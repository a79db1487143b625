"""Standard output and standard error with backpressure.

A blocking write to a full pipe would stall the whole node. While processes run, each write
therefore sends only as much as the descriptor accepts immediately, and queues the rest. The
printing process is parked in its greenlet, and a Trio task continues when the descriptor is
writable. Later writes join the same queue, so output is never interleaved or reordered.

* If a waiting process is killed, its write is dropped. A partial write is always completed.
* A process cannot be parked in a critical section, such as a user-defined `hash` during a map
  update. It continues, and its write stays queued. Once such writes exceed `MAX_UNATTENDED` bytes,
  the node blocks.
* No process waits for a log line or a runtime report. They count towards the same limit.
* At shutdown, queued output is written until the flush timeout expires. After SIGINT or SIGTERM,
  `meshrt.system.stalled_output` also limits the writes that block.

A server must not wait for its reader, so `server_output` diverts its writes. Before that, the first
`STARTUP_BYTES` of a program that can become a server neither wait nor fail.

Code in this module is not preemptible.
"""

import io
import select
import sys
import threading
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from typing import Any, Final, Protocol

import trio
from trio.lowlevel import notify_closing, wait_writable

from meshrt.process.core.process import Process
from meshrt.process.core.reason import ExitSignal
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.scheduling.parking import parkable
from meshrt.system.nonblocking_write import Sink
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.stalled_output import DISCARDED
from meshrt.system.stdio import ERROR, OUTPUT, STARTUP_BYTES, exit_on_write_error, write_now
from meshrt.system.terminal import ERASE_TO_END_OF_LINE
lazy from meshrt.system.stdio import StdStream

MAX_UNATTENDED: Final = 1 << 20
"""The log lines and crash reports of a command-line program that wait for a slow reader.

Limit (processes, bytes): All processes block until the reader catches up.

All queued writes that no process is waiting for count.
"""

# The number of writes between two Trio checkpoints.
_TURN: Final = 16


class Diversion(Protocol):
    """A destination for all output that never makes a process wait."""

    def write(self, descriptor: int, data: bytes) -> None:
        """Write, buffer or drop `data`."""

    def count_dropped(self, size: int) -> None:
        """Count `size` bytes that could not be written."""

    async def wait_drained(self) -> None:
        """Wait until the buffered output has been written."""

    def close(self) -> None:
        """Drop the buffered output, because the run is over."""


class PendingWrite:
    """A queued write. `at` is the offset of the unwritten data, and `process` waits for it, if
    set.
    """

    __slots__ = ("at", "data", "process")

    def __init__(self, data: bytes, at: int, process: Process | None) -> None:
        self.data = data
        self.at = at
        self.process = process


class WriteQueue:
    """The queued writes for one file descriptor. `fail` is called if a write fails."""

    def __init__(self, descriptor: int, fail: Callable[[OSError], object]) -> None:
        self.sink = Sink(descriptor)
        self._descriptor = descriptor
        self.texts: deque[PendingWrite] = deque()
        self._fail = fail
        # The size of the writes that no process is waiting for.
        self._unattended = 0
        self._drained = trio.Event()
        self._drained.set()

    def join(self, data: bytes, sent: int, report: bool) -> None:
        """Queue `data`, of which `sent` bytes have already been written.

        The running process waits until the write completes, unless `report` is set.
        """
        text = PendingWrite(data, sent, None)
        if threading.get_ident() != scheduler.thread:
            # User Python code in another thread can block without stalling the node.
            self._write_waiting(text)
            return
        process = None if report else parkable()
        if process is None and self._unattended + len(data) > MAX_UNATTENDED and not sent:
            while self.texts:
                self._write_waiting(self.texts[0])
                self._take()
        text.process = process
        self.texts.append(text)
        if self._drained.is_set():
            self._drained = trio.Event()
            scheduler.nursery.start_soon(self._drain, name="output")
        if process is None:
            self._unattended += len(data)
        else:
            self._wait(process, text)

    async def wait_drained(self) -> None:
        """Wait until the queue is empty."""
        await self._drained.wait()

    @property
    def backlog(self) -> int:
        """The number of queued bytes."""
        return sum(len(text.data) - text.at for text in self.texts)

    def hand_over(self, diversion: Diversion) -> None:
        """Move the queued writes to `diversion`, and wake their processes."""
        if self.texts:
            notify_closing(self.sink.descriptor)
            data = b"".join(text.data[text.at :] for text in self.texts)
            while self.texts:
                self.texts[0].at = len(self.texts[0].data)
                self._take()
            diversion.write(self._descriptor, data)

    def _wait(self, process: Process, text: PendingWrite) -> None:
        process.awaiting = text
        scheduler.operations += 1
        try:
            process.block()
        except ExitSignal:
            if not text.at:
                self.texts.remove(text)
            elif text.at < len(text.data):
                text.process = None
                self._unattended += len(text.data)
            raise
        finally:
            scheduler.operations -= 1

    async def _drain(self) -> None:
        try:
            while self.texts:
                await wait_writable(self.sink.descriptor)
                self._write()
        except trio.ClosedResourceError:
            # `hand_over` has emptied the queue.
            pass
        except OSError as failure:
            # epoll rejects the `/dev/null` that replaces a stalled stream.
            if self._descriptor not in DISCARDED:
                self._fail(failure)
            while self.texts:
                self._take()
        finally:
            self._drained.set()

    def _write(self) -> None:
        for _ in range(_TURN):
            if not self.texts:
                return
            text = self.texts[0]
            self._send(text)
            if text.at < len(text.data):
                return
            self._take()

    def _write_waiting(self, text: PendingWrite) -> None:
        while text.at < len(text.data):
            # Unlike the sink's own descriptor, this one becomes writable when it is discarded.
            select.select([], [self._descriptor], [])
            self._send(text)

    def _send(self, text: PendingWrite) -> None:
        if self._descriptor in DISCARDED:
            text.at = len(text.data)
        else:
            text.at += self.sink.send(memoryview(text.data)[text.at :])

    def _take(self) -> None:
        """Remove the first write, which has completed or failed, and wake its process."""
        text = self.texts.popleft()
        if text.process is not None:
            text.process.resume(text, None)
        else:
            self._unattended -= len(text.data)


class AsyncStream:
    """A non-blocking writer for a standard stream. `fail` receives errors of queued writes.

    Attributes:
        startup_failure: The error of a write within `STARTUP_BYTES`, if one has failed.
        has_startup_backlog: Whether such a write has left a backlog.
    """

    def __init__(self, standard: StdStream, fail: Callable[[OSError], object]) -> None:
        self._standard = standard
        self._fail = fail
        # `_queue` belongs to `_stream`, and is None if that stream has no file descriptor. A
        # program can replace `sys.stdout`, so `_queues` has a queue for every stream used so far.
        self._stream: Any = self
        self._queue: WriteQueue | None = None
        self._queues: list[WriteQueue] = []
        self.diversion: Diversion | None = None
        self.startup_failure: OSError | None = None
        self.has_startup_backlog = False
        self._startup_bytes = STARTUP_BYTES if RUN_MODE.can_serve and RUN_MODE.is_standalone else 0
        standard.write = self.write

    def write(self, stream: Any, text: str, report: bool) -> None:
        """Write `text` to the stream, and park the running process if the stream is full.

        With `report`, the process never waits. Raises OSError, ValueError, or an exit signal that
        arrives during the wait.
        """
        if _status:
            show_status("")
        if self.diversion is not None:
            self._write_diverted(self.diversion, stream, text)
            return
        if self._startup_bytes > 0 and not report and self._write_at_startup(stream, text):
            return
        if stream is not self._stream:
            self._switch_stream(stream)
        queue = self._queue
        if queue is None:
            write_now(stream, text)
            return
        data = text.encode("utf-8", "backslashreplace")
        sent = 0 if queue.texts else queue.sink.send(data)
        if sent < len(data):
            queue.join(data, sent, report)

    async def wait_drained(self) -> None:
        """Wait until all queues are empty."""
        for queue in self._queues:
            await queue.wait_drained()

    @property
    def backlog(self) -> int:
        """The number of queued bytes."""
        return sum(queue.backlog for queue in self._queues)

    def divert(self, diversion: Diversion) -> None:
        """Pass the queued writes and all later ones to `diversion`."""
        self.diversion = diversion
        for queue in self._queues:
            queue.hand_over(diversion)

    def close(self) -> None:
        """Restore blocking writes."""
        self._standard.write = write_now
        for queue in self._queues:
            queue.sink.close()

    def _write_at_startup(self, stream: Any, text: str) -> bool:
        """Write without waiting or failing. Return False if `text` exceeds the allowance."""
        self._startup_bytes -= len(text)
        if self._startup_bytes < 0:
            return False
        try:
            self.write(stream, text, True)
        except OSError as failure:
            self.startup_failure = failure
        self.has_startup_backlog = self.backlog > 0
        return True

    def _write_diverted(self, diversion: Diversion, stream: Any, text: str) -> None:
        data = text.encode("utf-8", "backslashreplace")
        try:
            file = file_of(stream)
            # The program may have replaced the stream with a file of its own.
            if file is None or (descriptor := file.fileno()) not in (1, 2):
                write_now(stream, text)
                return
            if stream is not self._stream:
                # Output that Python code has buffered must be written first.
                self._stream = stream
                stream.flush()
            diversion.write(descriptor, data)
        except OSError, ValueError:
            diversion.count_dropped(len(data))

    def _switch_stream(self, stream: Any) -> None:
        self._queue = None
        if (file := file_of(stream)) is not None:
            # Output that Python code has buffered must be written first.
            stream.flush()
            self._queue = WriteQueue(file.fileno(), self._fail)
            self._queues.append(self._queue)
        self._stream = stream


def file_of(stream: Any) -> io.FileIO | None:
    """Return the open file to which a Python stream writes directly, or None.

    Windows can wait only for sockets, so there the result is None, and every write blocks.
    """
    if sys.platform == "win32":
        return None
    binary = getattr(stream, "buffer", None)
    raw = getattr(binary, "raw", binary)
    return raw if isinstance(raw, io.FileIO) and not raw.closed else None


_streams: list[AsyncStream] = []

# The characters that `show_status` has left on the terminal.
_status: Final[list[str]] = per_run([])


def can_show_status() -> bool:
    """Return whether standard error is a terminal."""
    return not RUN_MODE.is_simulated and (file := file_of(sys.stderr)) is not None and file.isatty()


def show_status(text: str) -> None:
    """Show `text` after the terminal's cursor, until the next output or status erases it."""
    if text or _status:
        _status.clear()
        with suppress(OSError, ValueError):
            # Without wrapping (DECAWM), and with the cursor restored, one erasure removes it all.
            sequence = f"{ERASE_TO_END_OF_LINE}\x1b7\x1b[?7l{text}\x1b[?7h\x1b8"
            ERROR.write(sys.stderr, sequence, True)
        _status.extend(text)


def install() -> None:
    """Make writes to standard output and standard error block only the printing process."""
    _streams[:] = [
        AsyncStream(OUTPUT, exit_on_write_error),
        AsyncStream(ERROR, lambda _failure: None),
    ]


def has_backpressure() -> bool:
    """Return whether `install` is in effect, and the output has not been diverted."""
    return bool(_streams) and _streams[0].diversion is None


def divert(diversion: Diversion) -> None:
    """Pass all output to `diversion` until `remove`. Requires `has_backpressure()`."""
    for async_stream in _streams:
        async_stream.divert(diversion)


def backlog() -> int:
    """Return the number of queued bytes. Diverted output does not count."""
    return sum(async_stream.backlog for async_stream in _streams)


def has_startup_backlog() -> bool:
    """Return whether output is queued that a program without a server would have waited for."""
    return any(stream.has_startup_backlog and stream.backlog for stream in _streams)


def startup_failure() -> OSError | None:
    """Return the error that standard output has deferred, unless the program is a server now."""
    return _streams[0].startup_failure if has_backpressure() else None


def remove() -> None:
    """Undo `install` and discard queued output."""
    if _streams and (diversion := _streams[0].diversion) is not None:
        diversion.close()
    for async_stream in _streams:
        async_stream.close()
    _streams.clear()


async def wait_drained() -> None:
    """Wait until all printed output has been written."""
    for async_stream in _streams:
        await async_stream.wait_drained()
    if _streams and (diversion := _streams[0].diversion) is not None:
        await diversion.wait_drained()
