"""The standard streams of a server, which drop output instead of blocking or exiting.

A program becomes a server when it listens on a port or starts a node. For the rest of the run, its
output passes through `meshrt.system.output_buffer`, and a Trio task flushes each backlog.

In a standalone program, this includes the output of Python code. The `write` method of the file
object beneath `sys.stdout` is replaced, and not `sys.stdout` itself, because libraries keep
references to the stream.

Code in this module is not preemptible.

A pipe with a relay thread would cover C code too. However, it would lose the last lines before a
crash, and deadlock with C code that prints while it holds the GIL.
"""

import io
import os
import sys
from contextlib import suppress
from functools import partial
from typing import Any

import trio
from trio.lowlevel import current_trio_token, spawn_system_task, wait_writable

from meshrt.process.scheduling import async_stdio
from meshrt.system.output_buffer import OutputBuffer, StandardBuffers
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.stdio import DROPPED_BYTES


def become_server() -> None:
    """Drop output instead of blocking or exiting, until the run is over. Call this under Trio."""
    if async_stdio.has_backpressure():
        RUN_MODE.report_serving()
        async_stdio.divert(_ServerOutput())


class _ServerOutput:
    """The buffers of one run. It implements `async_stdio.Diversion`."""

    def __init__(self) -> None:
        self._buffers = StandardBuffers(self.count_dropped)
        self._token = current_trio_token()
        self._pid = os.getpid()
        self._files: list[io.FileIO] = []
        # The buffers that a task is flushing, each with the event that the task sets at its end.
        self._flushing: dict[OutputBuffer, trio.Event] = {}
        for stream in (sys.stdout, sys.stderr):
            file = async_stdio.file_of(stream)
            if file is not None and file.fileno() in (1, 2):
                with suppress(OSError):
                    self._buffers.of(file.fileno())
                    if RUN_MODE.is_standalone:
                        vars(file)["write"] = partial(self._write_for_python, file)
                        self._files.append(file)

    def count_dropped(self, size: int) -> None:
        DROPPED_BYTES[0][0] += size

    def write(self, descriptor: int, data: bytes) -> None:
        self._buffers.of(descriptor).write(data)
        self._flush_later()

    def _write_for_python(self, file: io.FileIO, data: Any) -> int:
        if os.getpid() != self._pid:
            # A forked child has no Trio loop, and must not write its parent's backlog again.
            return io.FileIO.write(file, data)
        content = bytes(data)
        self.write(file.fileno(), content)
        return len(content)

    def _flush_later(self) -> None:
        # A warning about one stream can leave a backlog in the other.
        for buffer in self._buffers.all:
            if buffer.pending and buffer not in self._flushing:
                event = trio.Event()
                # Another thread may be doing the same.
                if self._flushing.setdefault(buffer, event) is event:
                    with suppress(trio.RunFinishedError):
                        self._token.run_sync_soon(self._start_flush, buffer)

    def _start_flush(self, buffer: OutputBuffer) -> None:
        # Trio refuses new tasks at the very end of a run. `close` then flushes the buffer.
        with suppress(RuntimeError):
            spawn_system_task(self._flush, buffer)

    async def _flush(self, buffer: OutputBuffer) -> None:
        try:
            while buffer.pending:
                await wait_writable(buffer.descriptor)
                buffer.flush()
        except OSError, trio.ClosedResourceError, trio.BusyResourceError:
            # epoll rejects the `/dev/null` that replaces a stalled stream.
            buffer.discard()
        finally:
            self._flushing.pop(buffer).set()
        self._flush_later()

    async def wait_drained(self) -> None:
        self._flush_python()
        while flushing := list(self._flushing.values()):
            await flushing[0].wait()

    def _flush_python(self) -> None:
        for stream in (sys.stdout, sys.stderr) if self._files else ():
            # The program may have closed the stream, or set it to None.
            with suppress(OSError, ValueError, AttributeError):
                stream.flush()

    def close(self) -> None:
        self._flush_python()
        for buffer in self._buffers.all:
            buffer.flush()
            buffer.discard()
        for file in self._files:
            del vars(file)["write"]
            if not file.closed and self._buffers.of(file.fileno()).is_dropping:
                # Later output, such as that of `atexit` functions, must not block the exit.
                with suppress(OSError), open(os.devnull, "wb") as null:
                    os.dup2(null.fileno(), file.fileno())
        for buffer in self._buffers.all:
            buffer.close()
