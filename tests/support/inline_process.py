"""A stand-in for a process, to call library functions without a scheduler."""

from collections.abc import Callable, Generator
from typing import Any

import pytest


class Inline:
    """A stand-in for a process, which runs the work of a thread directly."""

    def trio(
        self, _run_sync: object, function: Callable[..., Any], *arguments: Any
    ) -> Generator[Any, Any, Any]:
        yield from ()
        return function(*arguments)


ME: Any = Inline()


def in_place(me: Inline, function: Callable[..., Any], *arguments: Any) -> Generator[Any, Any, Any]:
    """Replace `thread_offload.in_pool`, and run the call directly."""
    return me.trio(None, function, *arguments)


def result_of(steps: Generator[Any, Any, Any]) -> Any:
    with pytest.raises(StopIteration) as stop:
        next(steps)
    return stop.value.value
