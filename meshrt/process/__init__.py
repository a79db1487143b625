"""Processes: actors, their messages, links, monitors, names and timers, on Trio.

docs/architecture.md, "Emitted code" and "The process core", is the contract. Importing this
package does not import Trio; running a program does.

    process, pid                an actor: its state, what others may ask of it
    receiver, mailbox           its messages
    links, monitors, reason     who is to hear of its end, and why it ended
    exit_signals                telling them
    scheduler, dispatcher       whose turn it is, and how long it lasts
    seat, operation             Trio tasks, in which actors run and wait for the world outside
    preemption, parking         actors that compute without end; plain code that has to wait
    held_up, switching          Python code that nobody can leave; a stack that is too full to be
                                left
    printing, sink, aside       output and long calls that hold up nobody
    spawning, names, timers     what starts, what it is called, what comes later
    declared_work               what a program can do for the whole cluster
    service, patience           calls and casts; calls that take too long
    listening                   services that take other messages too
    beginning                   services that make their first state in their own process
    job, errand                 functions with a result, for this or another node
    supervisor, restart_rules   starts children; decides which are started again
    program                     the life of a program, up to its exit status
    inspection, instruments     what operators see
    overview, shares, records   what they see while they look: all processes, their time, their
                                messages
    sendable, suspending        messages and function values that need a second look
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from meshrt.process.core.pid import Pid
from meshrt.process.core.process import (
    NULL_PID,
    PROCESSES,
    TIMEOUT,
    Process,
    current,
    local,
)
from meshrt.process.core.reason import ExitSignal, Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import (
    FUNCTIONS,
    register_functions,
    spawn,
    spawn_link,
    spawn_value,
    spawn_value_link,
    terminating,
)
from meshrt.process.core.suspending import Suspending

__all__ = [
    "FUNCTIONS",
    "NULL_PID",
    "PROCESSES",
    "TIMEOUT",
    "ExitSignal",
    "Pid",
    "Process",
    "Reason",
    "Suspending",
    "current",
    "local",
    "register_functions",
    "run",
    "scheduler",
    "spawn",
    "spawn_link",
    "spawn_value",
    "spawn_value_link",
    "terminating",
]


def run(main: Callable[..., Any], *, halt: bool = False) -> int:
    """Run `main(process)` as process 1, and all that it starts: the exit status.

    See `meshrt.process.lifecycle.run`."""
    from meshrt.process import lifecycle

    return lifecycle.run(main, halt=halt)
