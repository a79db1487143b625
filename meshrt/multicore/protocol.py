"""What a program and its workers say to each other, in frames of a length and marshalled data.

    first     (arguments of the program, code by module, top-level `let`s); True when the worker is
              ready
    request   (key, function or None, calls): the function is sent the first time; `calls` are the
              arguments of each call
    reply     (seconds, outcomes): None for outcomes if the function cannot be run there

`function`, `calls` and `outcomes` are bytes that `serialization` writes. An outcome is `(value,)`,
or of a call that failed what `meshrt.crash_report.WorkerPanic` takes.
"""

from __future__ import annotations

import marshal
from typing import Any, Final

HEADER: Final = 8
"""Bytes before a message, which say how long it is (little-endian)."""

FUNCTIONS_KEPT: Final = 16
"""How many functions a worker keeps: those that it was sent last."""


class WorkerExited(Exception):
    """The other process has ended; `wanted`: it was to."""

    def __init__(self, *, wanted: bool = False) -> None:
        super().__init__()
        self.wanted = wanted


def frame(message: Any) -> bytes:
    """The bytes of a message, with its header."""
    data = marshal.dumps(message)
    return len(data).to_bytes(HEADER, "little") + data
