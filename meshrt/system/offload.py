"""The hook for slow or blocking C calls that release the GIL.

In a program without processes, such calls run directly. While processes run,
`meshrt.process.scheduling.thread_offload` replaces the hook and runs them in a thread, so that only
the calling process waits.
"""

lazy from collections.abc import Callable
lazy from typing import Any


def make(function: Callable[..., Any], *arguments: Any) -> Any:
    """Call `function(*arguments)` directly."""
    return function(*arguments)


class Offload:
    """The current strategy for slow calls.

    Use `call(function, *arguments)` for CPU-bound work, and `wait(function, *arguments)` for
    blocking I/O.
    """

    __slots__ = ("call", "wait")

    call: Callable[..., Any]
    wait: Callable[..., Any]

    def __init__(self) -> None:
        self.call = self.wait = make


OFFLOAD = Offload()
