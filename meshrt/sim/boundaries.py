"""Boundaries: the events of a program at which a fault does the most harm.

A crash matters only if it falls between two effects, such as a payment and its commit. That window
is microseconds long, so a random time almost never hits it. The machines therefore announce each
such point, and `Sim.chaos` and `Sim.at` strike there.

The name of an event, such as `before commit Order.pay`, has no data and no line number. A
regression test refers to it, so it must survive edits of the program.
"""

from collections import Counter
from collections.abc import Callable, Generator
from typing import Any, Final

from meshrt.sim.fault_window import mark_fault
from meshrt.sim.kernel import Incarnation, sim
from meshrt.sim.results import TEST

PROCESS_EVENT: Final = "before process "
"""The prefix of the event that announces the turn of a process. Only stalls aim at it."""

COUNTS: Final[Counter[str]] = sim.coverage.events
"""The number of times that any machine has reached each event."""

LISTENERS: Final[list[Callable[[Incarnation, str], object]]] = []
"""The functions that are called with the running incarnation and its event. They may suspend it."""

_waiting_at: Final[dict[Incarnation, str]] = {}


def reach(event: str) -> None:
    """Announce that the running machine is at `event`.

    This returns late if the machine is paused there, and never if it crashes.
    """
    incarnation = sim.current
    if incarnation is None or incarnation.name == TEST:
        return
    COUNTS[event] += 1
    _waiting_at[incarnation] = event
    for listener in [*LISTENERS]:
        listener(incarnation, event)
    del _waiting_at[incarnation]


def reach_operation(event: str) -> float:
    """Announce an event like `reach`, and return the seconds by which to delay its operation."""
    reach(event)
    delays = sim.running.machine.delays
    if not delays:
        return 0.0
    sim.coverage.struck["delay"] += 1
    mark_fault(object(), delays[0] / 1000)
    return delays.pop(0) / 1000


def reach_in_process(me: Any, event: str) -> Generator[Any, Any]:
    """Announce an event like `reach_operation`, and let the process `me` wait for the delay."""
    if seconds := reach_operation(event):
        yield from me.sleep(round(seconds * 1000))


def current_event(name: str) -> str:
    """Return the event that the machine `name` has just reached, or "" if there is none."""
    incarnation = sim.machines[name].incarnation
    is_up = incarnation.alive and not incarnation.paused
    return _waiting_at.get(incarnation, "") if is_up else ""
