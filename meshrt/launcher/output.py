"""The output of the nodes: whole lines, each marked with the name of its node."""

from __future__ import annotations

import json
import os
import select
from collections import deque
from contextlib import suppress

from meshrt.system.settings import is_json

# A longer line is split, so that output without newlines cannot exhaust the launcher's memory.
_MAX_LINE = 1 << 24


def label_line(line: bytes, name: str) -> bytes:
    """Prefix `line` with the node's short name. With JSON logs, an object gets a field instead."""
    if is_json() and line.startswith(b"{"):
        with suppress(ValueError, RecursionError):
            if "node" in (members := json.loads(line)):
                return line + b"\n"
            field = b'"node":' + json.dumps(name).encode()
            return line.rstrip()[:-1] + (b"," if members else b"") + field + b"}\n"
    return b"[%s] %s\n" % (name.partition("@")[0].encode(), line)


class Output(deque[tuple[int, memoryview]]):
    """A queue of descriptors and their data. A slow reader therefore cannot delay a restart."""

    def add(self, target: int, data: bytes) -> None:
        """Queue `data` for the descriptor `target`."""
        if data:
            self.append((target, memoryview(data)))

    def write(self) -> OSError | None:
        """Write to the first descriptor, which must be ready. Return the error if stdout fails."""
        target, data = self.popleft()
        try:
            data = data[os.write(target, data[: select.PIPE_BUF]) :]
        except BlockingIOError:
            pass
        except OSError as error:
            return error if target == 1 else None
        if data:
            self.appendleft((target, data))
        return None


class Pipe:
    """A pipe from the node `name` to the launcher's descriptor `target`."""

    def __init__(self, name: str, target: int, output: Output) -> None:
        self.reader, self.writer = os.pipe()
        os.set_blocking(self.reader, False)
        self.target = target
        self._name = name
        self._output = output
        self._partial = bytearray()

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
        self._output.add(self.target, b"".join(label_line(line, self._name) for line in lines))
