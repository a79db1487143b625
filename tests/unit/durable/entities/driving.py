"""Helpers for tests that call entities from processes written in Python."""

from collections.abc import Callable, Generator
from typing import Any

import pytest

from meshrt.process.api import Process
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.program.startup import run

Steps = Generator[Any, Any, Any]


def increment(_me: Process, count: int) -> tuple[int, int]:
    return count + 1, count + 1


def result_of(body: Callable[[Process], Steps]) -> Any:
    results = []

    def main(me: Process) -> Steps:
        results.append((yield from body(me)))

    assert run(main) == 0
    return results[0]


def failure_of(call: Steps) -> Steps:
    with pytest.raises(CallFailed) as caught:
        yield from call
    return caught.value
