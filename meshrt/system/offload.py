"""Calls of C code that may take long, or wait for the world outside, and let go of the interpreter
meanwhile.

A program without processes makes them here and now. While processes run,
`meshrt.process.scheduling.thread_offload` takes this over: a thread makes the call, and only the
calling process waits.
"""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any


def make(function: Callable[..., Any], *arguments: Any) -> Any:
    """What `function(*arguments)` gives."""
    return function(*arguments)


class Offload:
    """How such calls are made at present: `call(function, *arguments)` if they compute, and
    `wait(function, *arguments)` if they wait, for a file or for input."""

    __slots__ = ("call", "wait")

    call: Callable[..., Any]
    wait: Callable[..., Any]

    def __init__(self) -> None:
        self.call = self.wait = make


OFFLOAD = Offload()
