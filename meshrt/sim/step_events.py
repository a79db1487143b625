"""Trace events and boundaries for the steps of workflows."""

from __future__ import annotations

from collections.abc import Generator
from typing import Any

from meshrt.sim import patches
from meshrt.sim.boundaries import reach
from meshrt.sim.kernel import sim
from meshrt.values.preemption_marks import preemptible_passthrough


@patches.each_copy("meshrt.workflows.steps")
def _trace_steps(module: Any) -> None:
    @preemptible_passthrough
    def invoke(me: Any, step: Any, context: Any, arguments: Any) -> Generator[Any, Any, Any]:
        name = step.name.removeprefix("Main.")
        reach(f"before step {name}")
        sim.record(sim.running.name, "step", f"step {name}")
        result = yield from real(me, step, context, arguments)
        reach(f"after step {name}")
        return result

    real = patches.replace(module, "_invoke", invoke)
