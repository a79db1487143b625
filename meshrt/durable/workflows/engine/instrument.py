"""The events of runs, in the style of `trio.abc.Instrument`. A replay causes none.

Tracing keeps a string in each record, its `trace`, because a run outlives any one node.
"""

from collections.abc import Callable, Generator
from typing import Any, Final

from meshrt.durable.workflows.engine.step_context import StepContext
from meshrt.durable.workflows.registry import Step
from meshrt.durable.workflows.rules.journal import Entry
from meshrt.durable.workflows.rules.record import Address, Record
from meshrt.process.core.process import Process

Launch = Callable[[], Process | None]
"""A function that starts the process of a step, unless the node may not run steps any more."""

Arguments = tuple[object, ...]

StepCall = Generator[Any, Any, object]
"""A call of a step that has not started yet. It returns the step's result."""


class WorkflowInstrument:
    """A listener, such as tracing or the simulator. It overrides only the events that it needs."""

    # The events of a record's turn.

    def run_started(self, address: Address, trace: str) -> str:
        """Return the `trace` of a new run, given that of the previous instruments."""
        return trace

    def run_restarted(self, address: Address, record: Record) -> str:
        """Return the `trace` with which a run continues after a tail call."""
        return record.trace

    def run_settled(self, address: Address, record: Record) -> None:
        """Handle a run that has completed, or was cancelled or blocked. The turn is committed."""

    # The events of an executor, whose process is `me`.

    def run_assigned(self, address: Address) -> None:
        """Handle a run that this node begins or continues to execute."""

    def trace_received(self, me: Process, trace: str) -> None:
        """Handle the `trace` of the run that `me` now executes."""

    def step_started(self, me: Process, step: Step, attempt: int, launch: Launch) -> Process | None:
        """Return `launch()` for the attempt with this number, which counts from 1."""
        return launch()

    def step_finished(self, me: Process, outcome: str, error: str) -> None:
        """Handle the end of an attempt. `outcome` is the label of `mesh_workflow_steps_total`."""

    def keeps_result(self, step: Step, context: StepContext, arguments: Arguments) -> bool:
        """Return False to discard the result of an attempt and release the run, as a fault."""
        return True

    def wait_finished(self, me: Process, entry: Entry) -> None:
        """Handle the outcome of a wait, which may have begun on another node."""

    # The event of the process that runs a step, also outside of a run.

    def step_called(
        self, me: Process, step: Step, context: StepContext, arguments: Arguments, call: StepCall
    ) -> StepCall:
        """Return `call`, or a `preemptible_passthrough` generator that delegates to it."""
        return call


INSTRUMENTS: Final[list[WorkflowInstrument]] = []
