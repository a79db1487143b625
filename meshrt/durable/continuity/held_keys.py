"""The keys of `Continuity.submit`, which are released if the process that holds them fails."""

from math import inf
from time import monotonic
from typing import Any

from meshrt.durable.continuity.entity import RETENTION, Records
from meshrt.durable.continuity.runs import error_of
from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.process import Process
from meshrt.process.core.quiescence import when_quiescent
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn


class HeldKeys:
    """The keys that the processes of this node hold."""

    def __init__(self, records: Records) -> None:
        self._records = records
        # For each process, the attempts that it holds, each with its key and its expiry.
        self._held: dict[object, dict[str, tuple[str, float]]] = {}
        DECLARED.handler_panicked = lambda: self._fail(scheduler.running, "panic: HTTP handler")
        DECLARED.handler_returned = lambda: self._held.get(scheduler.running, {}).clear()

    def hold(self, process: Process, key: str, attempt: str) -> None:
        """Fail the attempt if `process` crashes before it is passed to `forget`."""
        if process not in self._held:
            self._held[process] = {}
            when_quiescent(process, self._on_exit)
        held, now = self._held[process], monotonic()
        held[attempt] = key, now + RETENTION / 1000
        # This process never learns that another has completed one of its attempts.
        while held[oldest := next(iter(held))][1] < now:
            del held[oldest]

    def forget(self, process: Process, attempt: str, error: str = "") -> None:
        """Undo `hold`. With an `error`, fail the attempt first."""
        held = self._held.get(process, {}).pop(attempt, None)
        if held is not None and error:
            spawn(self._records.call, inf, "finish", held[0], attempt, error)

    def _on_exit(self, process: Process) -> None:
        assert process.exit_reason is not None
        if process.exit_reason.kind != "normal":
            self._fail(process, error_of(process.exit_reason))
        del self._held[process]

    def _fail(self, process: Any, error: str) -> None:
        for attempt in list(self._held.get(process, ())):
            self.forget(process, attempt, error)
