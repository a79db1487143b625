"""The rejection of keys on the test's machine, which is not a node of the simulated cluster."""

import sys
from typing import NoReturn

from meshrt.sim.kernel import sim
from meshrt.sim.results import TEST


def reject_outside_machines(subject: str) -> NoReturn:
    """Fail the run, because the test's machine has used a sharded service or a key's pid."""
    # An assertion would otherwise read a new or a dead key of the test's own, and might pass.
    message = f"not simulated: {subject} outside the machines. Use it through `Sim.on`"
    sim.fail("not simulated", message)


class _TestRouter:
    """The `KeyRouter` of the test's machine, which holds the pids of keys but is not a node."""

    def process_of(self, _pid: object) -> None:
        return None

    def without_process(self) -> tuple[()]:
        return ()

    def prepare_to_terminate(self) -> None:
        pass

    def check(self, _message: object) -> None:
        pass

    def _reject(self, *_arguments: object) -> NoReturn:
        reject_outside_machines("the pid of a key")

    node_of = status_of = send = exit = monitor = demonitor = down = call = _reject


def guard_key_pids() -> None:
    """Fail the run if the test's machine later uses the pid of a key that a machine has sent it."""
    module = sys.modules.get("meshrt.process.core.key_pid")
    if sim.running.name == TEST and module is not None and module.KEY_ROUTER.value is None:
        module.KEY_ROUTER.value = _TestRouter()
