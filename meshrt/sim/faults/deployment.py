"""`Sim.deploy`: the replacement of a machine's program, as an orchestrator performs it.

The program is replaced before SIGTERM is sent, so a restart by `chaos` in the meantime already
starts the new build.
"""

from collections.abc import Callable, Generator
from typing import TYPE_CHECKING, Any, Final

from meshrt.sim import machines
from meshrt.sim.faults import actions
from meshrt.sim.kernel import Incarnation, Machine, Waiter, sim

if TYPE_CHECKING:
    from meshrt.process.api import Process

_GRACE: Final = 60.0
"""The virtual time in which a machine must exit during `Sim.deploy` or `Sim.rolling_deploy`.

Limit (simulation, seconds): The machine is killed, and starts with the new program.
"""


class _Replacement:
    """The start of the next incarnation once `old` has exited. It is a resource of `old`."""

    def __init__(self, old: Incarnation, waiter: Waiter, downtime: float) -> None:
        self._old, self._waiter, self._downtime = old, waiter, downtime

    def close(self) -> None:
        sim.at(sim.now + self._downtime, self._start)

    def _start(self) -> None:
        # `Sim.chaos` or the test may have restarted the machine, which has started the new program.
        if self._old.machine.incarnation is self._old:
            machines.boot(self._old.machine)
        self._waiter.wake(True)


def deploy(
    me: Process, machine: Machine, function: Callable[[], Any], downtime: float = 0.0
) -> Generator[Any, Any]:
    """Replace the program of `machine`, and restart it with `restart_gracefully`."""
    title = machines.install(machine, function)
    sim.record("", "fault", f"deploy {title} to {machine.name}")
    yield from restart_gracefully(me, machine, downtime)


def restart_gracefully(me: Process, machine: Machine, downtime: float) -> Generator[Any, Any]:
    """Stop the program of `machine`, and start it `downtime` seconds after its exit.

    This suspends `me` until the start.
    """
    old, waiter = machine.incarnation, Waiter(me)
    replacement = _Replacement(old, waiter, downtime)
    if old.alive:
        old.resources.append(replacement)
        machines.terminate(old)
        sim.at(sim.now + _GRACE, lambda: actions.crash(machine.name) if old.alive else None)
    else:
        replacement.close()
    yield from waiter.wait(2 * _GRACE)
