"""Starting processes, and the table of functions that other nodes may start here."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from itertools import count
from typing import Any, Final

from meshrt.process.core.entry_points import call_plain
from meshrt.process.core.process import PROCESSES, Process, current
from meshrt.process.core.reason import PROGRAM_END
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import ready, scheduler
from meshrt.process.core.suspending import Suspending

# (qualified name, arity) to (entry, printed parameter types, printed result or "" of an actor).
FUNCTIONS: Final[dict[tuple[str, int], tuple[Callable[..., Any], str, str]]] = {}


# What the start function of a supervisor's child has started so far, by the supervisor: nobody
# else knows of these processes until it has returned.
STARTED: Final[dict[Process, list[Process]]] = per_run({})


_numbers = count(1)
_new = object.__new__
_initialise = Process.__init__


def restart_numbers() -> None:
    """Number from 1 again, for a new program."""
    global _numbers
    _numbers = count(1)


def register_functions(
    module: str, table: Mapping[tuple[str, int], tuple[Callable[..., Any], str, str]]
) -> None:
    """Make the actors and functions of the Mesh module `module` known: name and arity to entry,
    printed parameter types and printed result, which is empty for an actor. Those of `Main` go
    by their bare name, others by their qualified one."""
    for (name, arity), function in table.items():
        FUNCTIONS[name if module == "Main" else f"{module}.{name}", arity] = function


def terminating(entry: Callable[..., Any]) -> Callable[..., Any]:
    """Mark an actor that calls `me.begin` first: its terminate clause runs even if an exit
    signal comes before it has begun."""
    entry.mesh_terminates = True  # type: ignore[attr-defined]
    return entry


def spawn(entry: Callable[..., Any], *arguments: Any) -> Process:
    """Start a process that runs the actor `entry(process, *arguments)`. It may be sent to at
    once."""
    number = next(_numbers)
    # To call the class takes longer: C code would stand between this function and that.
    process = PROCESSES[number] = _new(Process)
    _initialise(process, number, (entry, arguments))
    if STARTED and scheduler.running in STARTED:
        STARTED[scheduler.running].append(process)
    if scheduler.ending:
        process.pending = PROGRAM_END
    process.step = scheduler.hooks.admit
    process.out = process
    ready(process)
    if scheduler.parked is not None:
        scheduler.wake()
    return process


def spawn_link(entry: Callable[..., Any], *arguments: Any) -> Process:
    """As `spawn`, linked to the running process before it begins."""
    process = spawn(entry, *arguments)
    current().link(process)
    return process


def spawn_value(function: Callable[..., Any], *arguments: Any) -> Process:
    """Start a process that calls a function value, which need not be an actor."""
    if function.__class__ is Suspending:
        return spawn(function.generator, *arguments)
    return spawn(call_plain, function, *arguments)


def spawn_value_link(function: Callable[..., Any], *arguments: Any) -> Process:
    """As `spawn_value`, linked to the running process before it begins."""
    process = spawn_value(function, *arguments)
    current().link(process)
    return process
