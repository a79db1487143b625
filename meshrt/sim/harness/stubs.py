"""The fakes of `Test.stub`, which apply to all machines until the end of the run.

They are kept in serialized form, outside of all isolates, and each call of a step unpacks its fake.
Those that the test has set before `Sim.run` arrive with the request.
"""

import sys
from collections.abc import Callable
from typing import TYPE_CHECKING, Final

from meshrt.sim import patches
from meshrt.sim.code.copying import pack_stub
from meshrt.sim.code.isolates import IMPORTER
from meshrt.sim.code.linking import Copy
from meshrt.sim.kernel import Incarnation, mesh_position, sim
from meshrt.sim.results import Position
from meshrt.values import Panic

if TYPE_CHECKING:
    from meshrt.durable.workflows.registry import Step

COPIES: Final[dict[str, Copy]] = {}
"""The serialized fakes, by the name of the step."""

# The fakes that cannot be copied, each with its incarnation, the reason and its position.
_local: Final[dict[str, tuple[Incarnation, Callable[..., object], str, Position | None]]] = {}


class _SharedFakes:
    """The `Fakes` of all machines."""

    def add(self, step: Step, fake: Callable[..., object]) -> None:
        _local.pop(step.name, None)
        try:
            COPIES[step.name] = Copy(pack_stub(step.name, fake), IMPORTER.active)
        except Panic as failure:
            _local[step.name] = sim.running, fake, failure.message, mesh_position(sys._getframe())

    def find(self, step: Step) -> Callable[..., object] | None:
        if step.name not in _local:
            if step.name not in COPIES:
                return None
            COPIES[step.name].check_step(step)
            copy: Callable[..., object] = COPIES[step.name].load()
            return copy
        incarnation, fake, obstacle, position = _local[step.name]
        if incarnation is not sim.running:
            sim.fail("panic", f"panic on {sim.running.name}: {obstacle}", position=position)
        return fake


@patches.each_copy("meshrt.durable.workflows.engine.steps")
def _share_fakes(_module: object) -> None:
    from meshrt.durable.workflows.engine.steps import share_fakes

    share_fakes(_SharedFakes())
