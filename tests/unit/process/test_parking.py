"""Rules for where a process can be parked while it waits for I/O."""

from collections.abc import Callable, Iterator
from importlib import import_module
from pathlib import Path
from types import FunctionType
from typing import Any

import pytest

import meshrt.std
from meshrt.library.functions import LIBRARY, PARKS, mesh
from meshrt.process.scheduling.parking import parkable
from meshrt.system.stdio import write_error, write_out

Program = Callable[..., Any]

# A hypothetical new standard library module that does not allow preemption.
ELSEWHERE = """
def helper():
    return parkable()

def says_so():
    return helper()

def does_not():
    return helper()
"""

MAIN = """
def main(me):
    log.append(says_so() is me)
    log.append(does_not() is me)
"""


@pytest.fixture
def elsewhere() -> Iterator[dict[str, Any]]:
    """Yield the functions of a standard library module that the scheduler has no entry for."""
    names: dict[str, Any] = {"__name__": "meshrt.std.elsewhere", "parkable": parkable}
    exec(ELSEWHERE, names)
    mesh("Elsewhere.says_so", "() -> ()", parks=True)(names["says_so"])
    mesh("Elsewhere.does_not", "() -> ()")(names["does_not"])
    yield {name: names[name] for name in ("says_so", "does_not")}
    del LIBRARY["Elsewhere.says_so"], LIBRARY["Elsewhere.does_not"]


def test_function_declared_with_parks_can_park_in_any_module(
    program: Program, elsewhere: dict[str, Any]
) -> None:
    assert program(MAIN, **elsewhere).log == [True, False]


def test_every_function_that_prints_is_declared_with_parks() -> None:
    """Otherwise a slow reader would block the whole node, not just the process that prints."""
    writing = {write_out.__name__, write_error.__name__}
    writers = []
    for file in Path(meshrt.std.__file__).parent.glob("*.py"):
        for value in vars(import_module(f"meshrt.std.{file.stem}")).values():
            if isinstance(value, FunctionType) and not writing.isdisjoint(value.__code__.co_names):
                writers.append(value)
    assert writers
    assert [writer for writer in writers if writer.__code__ not in PARKS] == []
