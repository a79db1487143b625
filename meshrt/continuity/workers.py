"""Worker processes that run clustered work on this node."""

from __future__ import annotations

from collections.abc import Generator
from types import GeneratorType
from typing import TYPE_CHECKING, Any, Final, Protocol

import trio

from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.process import Process
from meshrt.process.core.reason import PROGRAM_END
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import FUNCTIONS, spawn
from meshrt.values import Err
from meshrt.values.preemption_marks import preemptible_in_callback

if TYPE_CHECKING:
    from meshrt.continuity.record import Record
    from meshrt.continuity.state_machine import Effects, WorkState


class Host(Protocol):
    """The part of the driver that workers use."""

    work_state: WorkState

    def apply_effects(self, effects: Effects, /) -> None:
        """Execute the state machine's effects."""


def start_work(host: Host, record: Record) -> None:
    """Spawn a process that runs the work of `record`."""
    task = _Task(host, record)
    process = spawn(_work, task)
    process.at_exit(task.ended)
    if record.home:
        _answering.add(process)
        process.at_exit(_answering.discard)
        if _finish_requests not in scheduler.last_hooks:
            scheduler.before_shutdown(_finish_requests)


# The processes that are handling requests to clustered routes.
_answering: Final[set[Process]] = per_run(set())


async def _finish_requests() -> None:
    """Wait for in-flight requests during graceful shutdown, as the HTTP server does."""
    for process in list(_answering):
        await _ended(process)


async def _ended(process: Process) -> None:
    ended = trio.Event()
    process.at_exit(lambda _process: ended.set())
    await ended.wait()


class _Task:
    """One attempt that runs on this node."""

    def __init__(self, host: Host, record: Record) -> None:
        self.host = host
        self.record = record
        self._over = False

    def call(self, me: Process) -> Any:
        """Call the function. Return its result, or a generator if it may suspend."""
        record = self.record
        if record.home:
            from meshrt.continuity.http_codec import answer

            return answer(me, FUNCTIONS[record.work, 1][0], record.payload)
        arity, _ = DECLARED.works[record.work]
        arguments = (record.payload,) if arity else ()
        return FUNCTIONS[record.work, arity][0](me, *arguments)

    def returned(self, value: Any) -> None:
        """Report that the function returned `value`."""
        result: Any = ()
        if self.record.home:
            from meshrt.continuity.http_codec import response_to_wire

            result = response_to_wire(value)
        self.host.apply_effects(self.host.work_state.finished(self.record, "", result))
        self._over = True

    def ended(self, process: Process) -> None:
        """Report a failure if the process exited before the function returned.

        An exit during program shutdown is not a failure. The other nodes will detect the loss of
        this node and retry the work.
        """
        reason = process.exit_reason
        if not self._over and reason is not None and reason is not PROGRAM_END:
            error = f"{'panic' if reason.kind == 'error' else 'exit'}: {reason.text}"
            self.host.apply_effects(self.host.work_state.finished(self.record, error))


@preemptible_in_callback
def _work(me: Process, task: _Task) -> Generator[Any, Any, Any]:
    value = task.call(me)
    if value.__class__ is GeneratorType:
        value = yield from value
    if value.__class__ is Err:
        # Returning the `Err` crashes the process.
        return value
    task.returned(value)
    return None
