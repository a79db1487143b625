"""The parts of bodies that emit values, and a reader, for the fixture `program`."""

from collections.abc import Callable
from typing import Any

from meshrt.durable.workflows.operations import streams
from meshrt.process.core.suspending import Suspending
from meshrt.values import Ok
from meshrt.values.stream_event import Emitted
from meshrt.values.structs.workflows import Stream
from tests.unit.durable.workflows.program import (
    Program,
    RunHandle,
)

OUT = Stream("out", "String")


def emit(*values: Any, stream: Stream = OUT) -> Callable[..., None]:
    """Return a part of a body or a step that emits the values."""

    def part(*_arguments: Any) -> None:
        for value in values:
            Suspending(streams.emit)(stream, value)

    return part


def items(run: RunHandle, after: int = 0, ms: int = 0, stream: Stream = OUT) -> list[Any]:
    return [*streams.read(run.run, stream, after, ms)]


def plain(results: list[Any]) -> list[Any]:
    """Leave out the offsets and `Emitted`."""
    events = [result._0[1] if result.__class__ is Ok else result for result in results]
    return [event._0 if event.__class__ is Emitted else event for event in events]


def read(program: Program, run: RunHandle, after: int = 0, stream: Stream = OUT) -> list[Any]:
    return plain(program.call(items, run, after, 0, stream))


def offsets(program: Program, run: RunHandle) -> list[int]:
    return [result._0[0] for result in program.call(items, run) if result.__class__ is Ok]
