"""The events of runs, in the style of `trio.abc.Instrument`. A replay causes none.

An instrument keeps a string in each record, its `trace`, because a run outlives any one node.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Final, Protocol

from meshrt.process.core.process import Process
from meshrt.workflows.client import Address
from meshrt.workflows.registry import Step
from meshrt.workflows.rules.journal import Entry
from meshrt.workflows.rules.record import Record

Launch = Callable[[], Process | None]
"""A function that starts the process of a step, unless the node may not run steps any more."""


class WorkflowInstrument(Protocol):
    """A listener, such as tracing."""

    # The events of a record's turn.

    def run_started(self, address: Address) -> str:
        """Return the `trace` of a new run."""

    def run_restarted(self, address: Address, record: Record) -> str:
        """Return the `trace` with which a run continues after a tail call."""

    def run_settled(self, address: Address, record: Record) -> None:
        """Handle a run that has completed, or was cancelled or blocked. The turn is committed."""

    # The events of an executor, whose process is `me`.

    def trace_received(self, me: Process, trace: str) -> None:
        """Handle the `trace` of the run that `me` now executes."""

    def step_started(self, me: Process, step: Step, attempt: int, launch: Launch) -> Process | None:
        """Return `launch()` for the attempt with this number, which counts from 1."""

    def step_finished(self, me: Process, outcome: str, error: str) -> None:
        """Handle the end of an attempt. `outcome` is the label of `mesh_workflow_steps_total`."""

    def wait_finished(self, me: Process, entry: Entry) -> None:
        """Handle the outcome of a wait, which may have begun on another node."""


INSTRUMENTS: Final[list[WorkflowInstrument]] = []
