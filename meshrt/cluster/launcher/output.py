"""The output of the nodes: whole lines, each marked with the name of its node.

At first the launcher reads a node's pipe only while its own buffer for that stream is empty. A slow
reader therefore blocks the nodes' writes, but not restarts or signals. Once a node has become a
server, the launcher always reads, and drops what it cannot write. Each node reads its count of
dropped bytes from shared memory.
"""

import json
import mmap
import os
from contextlib import suppress

from meshrt.system.output_buffer import StandardBuffers
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import is_json
from meshrt.system.stdio import DROPPED_BYTES, STARTUP_BYTES

_MAX_LINE = 1 << 24
"""The length of a line of a node's output.

Limit (local clusters, bytes): The launcher splits the line.

Output without newlines must not exhaust the launcher's memory.
"""


def label_line(line: bytes, name: str) -> bytes:
    """Prefix `line` with the node's short name. With JSON logs, an object gets a field instead."""
    if is_json() and line.startswith(b"{"):
        with suppress(ValueError, RecursionError):
            if "node" in (members := json.loads(line)):
                return line + b"\n"
            field = b'"node":' + json.dumps(name).encode()
            return line.rstrip()[:-1] + (b"," if members else b"") + field + b"}\n"
    return b"[%s] %s\n" % (name.partition("@")[0].encode(), line)


class Output:
    """The launcher's standard streams. It is true while output is buffered.

    Until a node reports that it is a server, a slow reader slows the nodes down, and a failure of
    standard output stops them. From then on, the launcher drops output as a server does.
    """

    def __init__(self) -> None:
        self._serving_flag = mmap.mmap(-1, 1)
        self._can_serve_flag = mmap.mmap(-1, 1)
        self._output_bytes = 0
        self._buffers = StandardBuffers(self._count_dropped, lambda: self._is_serving)
        # The counter of the pipe that was forwarded last.
        self._dropped = memoryview(bytearray(8)).cast("q")
        for target in (1, 2):
            self._buffers.of(target)

    def __bool__(self) -> bool:
        return bool(self.blocked_targets())

    @property
    def _is_serving(self) -> bool:
        return self._serving_flag[0] == 1

    def report_serving(self) -> None:
        """Allow the launcher to drop output. A forked node calls this."""
        self._serving_flag[0] = 1

    def report_can_serve(self) -> None:
        """Let the first `STARTUP_BYTES` of standard output fail. A forked node calls this."""
        self._can_serve_flag[0] = 1

    @property
    def has_failed(self) -> bool:
        """Whether standard output has failed, and the nodes are not servers."""
        return not self._is_serving and self._buffers.of(1).failure is not None

    @property
    def fatal_error(self) -> OSError | None:
        """The failure of standard output, unless the nodes are servers or may be about to be."""
        is_early = self._can_serve_flag[0] and self._output_bytes <= STARTUP_BYTES
        return self._buffers.of(1).failure if self.has_failed and not is_early else None

    def accepts(self, target: int) -> bool:
        """Return whether the launcher may read more output for the descriptor `target`."""
        return self._is_serving or not self._buffers.of(target).pending

    def blocked_targets(self) -> list[int]:
        """Return the descriptors that have buffered output. Call `flush` when one is writable."""
        return [buffer.descriptor for buffer in self._buffers.all if buffer.pending]

    def add(self, target: int, data: bytes, dropped: memoryview | None = None) -> None:
        """Write or buffer `data` for the descriptor `target`. `dropped[0]` counts lost bytes."""
        if dropped is not None:
            self._dropped = dropped
        if target == 1:
            self._output_bytes += len(data)
        self._buffers.of(target).write(data, may_drop=self._is_serving)

    def flush(self) -> None:
        """Write as much of the buffered output as possible without waiting."""
        for buffer in self._buffers.all:
            buffer.flush()

    def clear(self) -> None:
        """Drop the buffered output."""
        for buffer in self._buffers.all:
            buffer.discard()

    def close(self) -> None:
        """Close the descriptors that the buffers have opened."""
        for buffer in self._buffers.all:
            buffer.close()

    def _count_dropped(self, size: int) -> None:
        self._dropped[0] += size


class Pipe:
    """A pipe from the node `name` to the launcher's descriptor `target`."""

    def __init__(self, name: str, target: int, output: Output) -> None:
        self.reader, self.writer = os.pipe()
        os.set_blocking(self.reader, False)
        self.target = target
        self._name = name
        self._output = output
        self._partial = bytearray()
        self._dropped = memoryview(mmap.mmap(-1, 8)).cast("q")

    def connect(self) -> None:
        """Make the pipe a standard stream of this OS process, which is a forked node."""
        os.dup2(self.writer, self.target)
        # The node's counters start at zero, like its other metrics.
        self._dropped[0] = 0
        DROPPED_BYTES.append(self._dropped)
        RUN_MODE.report_serving = self._output.report_serving
        RUN_MODE.report_can_serve = self._output.report_can_serve

    def forward(self, *, is_last: bool = False) -> None:
        """Queue the complete lines in the pipe. With `is_last`, also queue an incomplete one."""
        lines = []
        with suppress(BlockingIOError):
            first, *rest = os.read(self.reader, 1 << 20).split(b"\n")
            self._partial += first
            if rest:
                lines = [bytes(self._partial), *rest[:-1]]
                self._partial[:] = rest[-1]
        if self._partial and (is_last or len(self._partial) > _MAX_LINE):
            lines.append(bytes(self._partial))
            self._partial.clear()
        if lines:
            data = b"".join(label_line(line, self._name) for line in lines)
            self._output.add(self.target, data, self._dropped)
