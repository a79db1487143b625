"""The wire protocol between a program and its workers: length-prefixed `marshal` data.

Messages:
    setup: `(program arguments, code by module, top-level lets)`. The fork server replies with True
        when it is ready.
    request: `(key, function, calls)`. `function` is None if the worker has cached it. `calls` has
        the arguments of each call.
    reply: `(seconds, outcomes)`. `outcomes` is None if the function cannot run in the worker.

`function`, `calls` and `outcomes` are bytes from `serialization.encode`. An outcome is `(value,)`,
or, after a panic, the arguments for `meshrt.crash.report.WorkerPanic`.
"""

from __future__ import annotations

import marshal
from typing import Any, Final

HEADER: Final = 8
"""The size of the little-endian length prefix, in bytes."""

FUNCTION_CACHE_SIZE: Final = 16
"""The capacity of a worker's function cache, which evicts the oldest entry first."""


class WorkerExited(Exception):
    """The exit of a worker or the fork server."""

    def __init__(self, *, is_intentional: bool = False) -> None:
        super().__init__()
        self.is_intentional = is_intentional


def frame(message: Any) -> bytes:
    """Encode a message with its length prefix."""
    data = marshal.dumps(message)
    return len(data).to_bytes(HEADER, "little") + data
