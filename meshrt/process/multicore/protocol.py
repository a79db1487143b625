"""The wire protocol between a program and its workers: length-prefixed `marshal` data.

Messages:
    setup: `(program arguments, code by module, top-level lets)`. The fork server replies with True
        when it is ready.
    request: `(key, function, calls)`. `function` is None if the worker has cached it. `calls` has
        the arguments of each call.
    reply: `(seconds, outcomes)`. `outcomes` is None if the function cannot run in the worker.

`function`, `calls` and `outcomes` are bytes from `serialization.encode`. An outcome is `(value,)`,
or, after a panic, the arguments for `meshrt.system.crash.report.WorkerPanic`.

A worker's lifeline carries lines of text to the program: the worker's pid, the report of
`faulthandler` after a fatal signal, and `exit CODE` from the fork server.
"""

import marshal
from socket import socket
from typing import Any, Final

HEADER: Final = 8
"""The size of the little-endian length prefix, in bytes."""

FUNCTION_CACHE_SIZE: Final = 16
"""The capacity of a worker's function cache, which evicts the oldest entry first."""

_LONG_MESSAGE: Final = 1 << 16


class WorkerExited(Exception):
    """The exit of the OS process at the other end of a connection."""

    def __init__(self, *, is_intentional: bool = False) -> None:
        super().__init__()
        self.is_intentional = is_intentional


def frame(message: Any) -> bytes:
    """Encode a message with its length prefix."""
    return b"".join(frame_parts(message))


def frame_parts(message: Any) -> list[bytes]:
    """Like `frame`, but leave the prefix of a long message separate, which saves a copy."""
    data = marshal.dumps(message)
    prefix = len(data).to_bytes(HEADER, "little")
    return [prefix + data] if len(data) < _LONG_MESSAGE else [prefix, data]


def read_message(connection: socket) -> Any:
    """Return the next message from a blocking socket. Raises `WorkerExited` at EOF."""
    size = int.from_bytes(_read(connection, HEADER), "little")
    return marshal.loads(_read(connection, size))


def _read(connection: socket, count: int) -> bytearray:
    data = bytearray(count)
    view = memoryview(data)
    while view:
        try:
            received = connection.recv_into(view)
        except OSError:
            raise WorkerExited from None
        if not received:
            raise WorkerExited
        view = view[received:]
    return data
