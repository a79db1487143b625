"""The fakes of `Test.stub`, which apply to all machines until the end of the run."""

from __future__ import annotations

import sys
from collections.abc import Callable
from typing import Any, Final

from meshrt.sim import patches
from meshrt.sim.code.copying import pack_stub
from meshrt.sim.code.isolates import IMPORTER
from meshrt.sim.code.linking import Copy
from meshrt.sim.kernel import Incarnation, mesh_position, sim
from meshrt.sim.results import Position
from meshrt.values import Panic

COPIES: Final[dict[str, Copy]] = {}
"""The serialized fakes, by the name of the step."""

# The fakes that cannot be copied, each with its incarnation, the reason and its position.
_local: Final[dict[str, tuple[Incarnation, Callable[..., Any], str, Position | None]]] = {}


@patches.each_copy("meshrt.workflows.steps")
def _share_stubs(module: Any) -> None:
    def stub(step: Any, fake: Callable[..., Any]) -> None:
        _local.pop(step.name, None)
        try:
            COPIES[step.name] = Copy(pack_stub(step.name, fake), IMPORTER.active)
        except Panic as failure:
            _local[step.name] = sim.running, fake, failure.message, mesh_position(sys._getframe())

    def fake_of(step: Any) -> Any:
        if step.name not in _local:
            if step.name not in COPIES:
                return None
            COPIES[step.name].check_step(step)
            return COPIES[step.name].load()
        incarnation, fake, obstacle, position = _local[step.name]
        if incarnation is not sim.running:
            sim.fail("panic", f"panic on {sim.running.name}: {obstacle}", position=position)
        return fake

    patches.replace(module, "stub", stub)
    patches.replace(module, "_fake_of", fake_of)
