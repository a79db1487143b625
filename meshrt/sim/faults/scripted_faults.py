"""The faults that a test injects itself, and those of a suggested regression test.

`perform` runs the statements of a regression test with the functions that their Mesh source would
call through `Sim`. These are not preemption points, so both runs have the same schedule.
"""

import sys
from collections.abc import Generator, Sequence
from dataclasses import dataclass
from math import inf
from typing import TYPE_CHECKING, Any, Final

from meshrt.sim import boundaries
from meshrt.sim.code.isolates import IMPORTER
from meshrt.sim.coverage import Anchor, without_module
from meshrt.sim.faults import actions
from meshrt.sim.kernel import Incarnation, Waiter, mesh_position, sim
from meshrt.sim.results import TEST, Statement, with_machine
from meshrt.values import Panic
from meshrt.values.preemption_marks import preemptible_in_callback

if TYPE_CHECKING:
    from meshrt.process.api import Process

# The seconds for which a machine stays at its event once the test's function has begun.
_HOLD: Final = 0.001

# The seconds for which it waits for that function to begin, in case its process has been killed.
_MAX_HOLD: Final = 1.0


@dataclass(eq=False)
class _Trap:
    """A call of `Sim.at` that waits for its event.

    Attributes:
        occurrences: The number of times that the event has occurred since the call.
        machine: The machine that has reached the event, which is held there until `release_at`.
    """

    anchor: Anchor
    deadline: float
    waiter: Waiter
    occurrences: int = 0
    machine: str | None = None
    release_at: float = inf

    def count_event(self, names: tuple[str, str]) -> bool:
        """Count an event by its full and its short name, and return whether the action is due."""
        event, count, _ = self.anchor
        if self.machine is not None or sim.now >= self.deadline or event not in names:
            return False
        self.occurrences += 1
        sim.coverage.anchors[self.anchor] = max(self.occurrences, sim.coverage.anchors[self.anchor])
        return self.occurrences == count


_traps: Final[list[_Trap]] = []


def inject(function: str, *arguments: object) -> None:
    """Call the function of `faults` with this name, and let the invariants be checked."""
    if function in ("crash", "stop"):
        sim.machines[str(arguments[0])].incarnation.stays_down = True
    elif function in ("pause", "resume"):
        sim.machines[str(arguments[0])].incarnation.stays_paused = function == "pause"
    elif function == "stall":
        _require_turns()
    getattr(actions, function)(*arguments)
    # This also suspends a machine that has crashed or paused itself.
    sim.running.suspend(sim.now)


def _require_turns() -> None:
    """Start the run again without the fast paths, which run a handler on its caller's stack."""
    if sim.options.uses_fast_paths:
        sim.rerun = sim.options._replace(needs_turns=True)
        sim.finish()


def stop(me: Process, name: str) -> Generator[Any, Any]:
    """Stop a machine's program, and wait until it has exited or is paused."""
    incarnation = sim.machines[name].incarnation
    inject("stop", name)
    while incarnation.alive and not incarnation.paused:
        waiter = Waiter(me)
        incarnation.resources.append(waiter)
        yield from waiter.wait(1.0)


def _record_modules() -> None:
    modules = IMPORTER.active.build.modules
    sim.coverage.module_names.update(
        vars(sys.modules[name]).get("__mesh__", "") for name in modules
    )


def at(event: str, count: int, seconds: float, action: Any) -> None:
    """Call `action(name)` in a new process when a machine reaches an event. See `Sim.at`."""
    from meshrt.process.api import spawn
    from meshrt.process.core.suspending import call

    if sim.running.name != TEST:
        raise Panic(f'Sim.at was called on the machine "{sim.running.name}". Call it in `Sim.run`')
    if event.startswith(boundaries.PROCESS_EVENT):
        _require_turns()
    anchor = event, count, mesh_position(sys._getframe())
    sim.coverage.anchors.setdefault(anchor, 0)
    _record_modules()

    @preemptible_in_callback
    def run(me: Process) -> Generator[Any, Any]:
        try:
            if trap.machine is None:
                yield from trap.waiter.wait(trap.deadline - sim.now)
        finally:
            _traps.remove(trap)
        if trap.machine is not None:
            trap.release_at = sim.now + _HOLD
            try:
                yield from call(me, action, trap.machine)
                sim.coverage.finished_anchors.add(anchor)
            finally:
                sim.running_actions -= 1

    trap = _Trap(anchor, sim.now + seconds, Waiter(spawn(run)))
    _traps.append(trap)
    if _hold_at_traps not in boundaries.LISTENERS:
        boundaries.LISTENERS.append(_hold_at_traps)


def _hold_at_traps(incarnation: Incarnation, event: str) -> None:
    """Start all actions that wait for this event, and hold the machine while they begin.

    They start together, because the machine never continues if one of them crashes it.
    """
    if not _traps or sim.has_test_returned:
        return
    # The machine may run another build.
    _record_modules()
    names = event, without_module(event, sim.coverage.module_names)
    due = [trap for trap in _traps if trap.count_event(names)]
    for trap in due:
        trap.machine, trap.release_at = incarnation.name, sim.now + _MAX_HOLD
        sim.running_actions += 1
        trap.waiter.wake()
    for trap in due:
        while sim.now < trap.release_at:
            incarnation.suspend(min(trap.release_at, sim.now + _HOLD))


def perform(me: Process, statements: Sequence[Statement], machine: str) -> Generator[Any, Any]:
    """Run statements exactly as their Mesh source would. `machine` replaces `MACHINE` in them."""
    from meshrt.process.core.suspending import Suspending

    for function, template, body in statements:
        arguments = with_machine(template, machine)
        if function == "sleep":
            yield from me.sleep(*arguments)
        elif function == "stop":
            yield from stop(me, *arguments)
        elif function == "at":
            event, count, ms = arguments
            action = Suspending(lambda process, name, body=body: perform(process, body, name))
            at(event, count, ms / 1000, action)
        else:
            inject(function, *arguments)
