"""The events of processes, in the style of `trio.abc.Instrument`."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final, Protocol

from meshrt.process.core.pid import Pid
from meshrt.process.core.run_state import per_run

Work = tuple[Callable[..., Any], tuple[Any, ...]]
"""A function and its arguments."""


class ProcessInstrument(Protocol):
    """A listener in a higher layer. Each event returns `work`, or a wrapper to run instead."""

    def job_started(self, owner: Pid, work: Work) -> Work:
        """Handle the start of a job, whose function is a function value of Mesh."""

    def trio_call_started(self, process: Pid, work: Work) -> Work:
        """Handle the start of `Process.trio`, whose function is asynchronous."""


INSTRUMENTS: Final[list[ProcessInstrument]] = per_run([])
"""The listeners of this run."""
