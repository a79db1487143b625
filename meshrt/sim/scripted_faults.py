"""Faults that a test aims itself: `Sim.at`, and the statements of a suggested regression test."""

from __future__ import annotations

import sys
from collections.abc import Generator, Sequence
from math import inf
from typing import TYPE_CHECKING, Any, Final

from meshrt.sim import boundaries
from meshrt.sim.kernel import Incarnation, Waiter, mesh_position, sim
from meshrt.sim.results import TEST, Statement, with_machine
from meshrt.values import List, Panic
from meshrt.values.preemption_marks import preemptible_in_callback

if TYPE_CHECKING:
    from meshrt.process import Process

# The seconds for which a machine stays at its event once the test's function has begun.
_HOLD: Final = 0.001

# The seconds for which it waits for that function to begin, in case its process has been killed.
_MAX_HOLD: Final = 1.0


def at(event: str, count: int, seconds: float, action: Any) -> None:
    """Call `action(name)` in a new process when a machine reaches an event. See `Sim.at`."""
    from meshrt.process import spawn
    from meshrt.process.core.suspending import call

    if sim.running.name != TEST:
        raise Panic(f'Sim.at was called on the machine "{sim.running.name}". Call it in `Sim.run`')
    target, deadline = boundaries.COUNTS[event] + count, sim.now + seconds
    position = mesh_position(sys._getframe())
    sim.coverage.anchors.setdefault((event, count), (False, position))
    held: Incarnation | None = None
    release_at = inf

    def on_boundary(incarnation: Incarnation, reached: str) -> None:
        nonlocal held, release_at
        if held or reached != event or boundaries.COUNTS[event] < target or sim.now >= deadline:
            return
        held, release_at = incarnation, sim.now + _MAX_HOLD
        sim.coverage.anchors[event, count] = True, position
        waiter.wake()
        while sim.now < release_at:
            incarnation.suspend(min(release_at, sim.now + _HOLD))

    @preemptible_in_callback
    def run(me: Process) -> Generator[Any, Any, None]:
        nonlocal release_at
        try:
            if held is None:
                yield from waiter.wait(deadline - sim.now)
        finally:
            boundaries.LISTENERS.remove(on_boundary)
        if held is not None:
            release_at = sim.now + _HOLD
            yield from call(me, action, held.name)

    waiter = Waiter(spawn(run))
    boundaries.LISTENERS.append(on_boundary)


def perform(
    me: Process, statements: Sequence[Statement], machine: str
) -> Generator[Any, Any, None]:
    """Run statements exactly as their Mesh source would. `machine` replaces `MACHINE` in them."""
    from meshrt.process.core.suspending import Suspending
    from meshrt.std import sim as library

    for function, template, body in statements:
        arguments: list[Any] = [
            List.adopt([*value]) if isinstance(value, tuple) else value
            for value in with_machine(template, machine)
        ]
        if function == "sleep":
            yield from me.sleep(*arguments)
        elif function == "stop":
            yield from library.stop(me, *arguments)
        elif function == "at":
            action = Suspending(lambda process, name, body=body: perform(process, body, name))
            event, count, ms = arguments
            library.at_within(event, count, ms, action)
        elif function == "reset" and len(arguments) == 1:
            library.reset_all(*arguments)
        else:
            getattr(library, function)(*arguments)
