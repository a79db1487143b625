"""The step of a workflow that a process executes, for the layers below `meshrt.workflows`."""

from __future__ import annotations

from typing import Final

from meshrt.process.behaviours.job import owners
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run


class RunningStep:
    """A call of a step. `meshrt.workflows.step_context` extends it."""


RUNNING_STEPS: Final[dict[Process, RunningStep]] = per_run({})
"""The innermost step of each process that executes one."""


def step_of(process: Process) -> RunningStep | None:
    """Return the step that `process` executes, or that has started it as a job."""
    if not RUNNING_STEPS:
        return None
    return next((RUNNING_STEPS[p] for p in (process, *owners(process)) if p in RUNNING_STEPS), None)
