"""`Sim.deploy`: the replacement of a machine's program, as an orchestrator performs it."""

from __future__ import annotations

from collections.abc import Callable, Generator
from typing import TYPE_CHECKING, Any, Final

from meshrt.sim import machines
from meshrt.sim.faults import actions
from meshrt.sim.kernel import Incarnation, Machine, Waiter, sim

if TYPE_CHECKING:
    from meshrt.process.api import Process

# The virtual seconds between SIGTERM and SIGKILL.
_GRACE: Final = 60.0


class _Replacement:
    """The start of the next incarnation once `old` has exited. It is a resource of `old`."""

    def __init__(self, old: Incarnation, waiter: Waiter) -> None:
        self._old, self._waiter = old, waiter

    def close(self) -> None:
        sim.at(sim.now, self._start)

    def _start(self) -> None:
        # `Sim.chaos` or the test may have restarted the machine, which has started the new program.
        if self._old.machine.incarnation is self._old:
            machines.boot(self._old.machine)
        self._waiter.wake(True)


def deploy(me: Process, machine: Machine, function: Callable[[], Any]) -> Generator[Any, Any, None]:
    """Replace the program of `machine`, and suspend `me` until the new one has been started."""
    title = machines.install(machine, function)
    sim.record("", "fault", f"deploy {title} to {machine.name}")
    old, waiter = machine.incarnation, Waiter(me)
    replacement = _Replacement(old, waiter)
    if old.alive:
        old.resources.append(replacement)
        machines.terminate(old)
        sim.at(sim.now + _GRACE, lambda: actions.crash(machine.name) if old.alive else None)
    else:
        replacement.close()
    yield from waiter.wait(2 * _GRACE)
