"""The workflows that run `@cluster` functions.

Each function is a workflow with one step, which only the builds with that function host. The run's
parent is the record of the key. The step tells it of each attempt, and takes the payload from it.
The last turn of the run casts the outcome to it, and deletes the run.

The dispatcher of workflows thus provides the placement, the slots, the failover and the isolation
of work that crashes its node. A function without parameters has a second workflow for its startup,
whose runs are exempt from the slots. Both kinds are paused until the node is ready.

The record refuses an attempt of a run that it has given up, and a second attempt of `@cluster(1)`.
The executor reports the end of the step only when its process is quiescent. A drain spares only
keyed work that runs at most once. A run is blocked when `slots.is_culprit` blames it for a crash.
"""

from collections.abc import Generator
from functools import partial
from math import inf
from types import GeneratorType
from typing import Any, Final

from meshrt.cluster.remote.remote_pid import text_to_wire
from meshrt.cluster.terms.stored import decode_term
from meshrt.durable.continuity.entity import RUN_TYPES, Records, Settle, workflow_name
from meshrt.durable.continuity.record import NO_CONNECTION
from meshrt.durable.entities.interface.leases import LOST
from meshrt.durable.entities.interface.runtime import unregister
from meshrt.durable.entities.interface.turns import current_turn
from meshrt.durable.workflows import client
from meshrt.durable.workflows.engine.attempt import SHUTDOWN_TIMEOUT
from meshrt.durable.workflows.engine.execution import EXECUTIONS, StepFailed
from meshrt.durable.workflows.entity_types.records import host
from meshrt.durable.workflows.registry import Step, Workflow, clustered_work
from meshrt.durable.workflows.rules.record import CANCELLED, COMPLETED
from meshrt.durable.workflows.rules.record import Record as RunRecord
from meshrt.durable.workflows.scheduling.dispatcher import current_dispatcher
from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.process import Process
from meshrt.process.core.quiescence import await_quiescence, is_quiescent, when_quiescent
from meshrt.process.core.reason import SHUTDOWN, Reason
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import FUNCTIONS, spawn
from meshrt.system import log
from meshrt.system.crash.report import check_end
from meshrt.system.settings import WORKFLOW_DRAIN_MS
from meshrt.system.tracing_switch import is_tracing
from meshrt.values.preemption_marks import preemptible_in_callback

_IS_TRACING = is_tracing()
if _IS_TRACING:
    from meshrt.process.observe.tracing.spans import CONSUMER, Span, parse_context, run_in

START_DELAY: Final = 5000
"""The time for which a new node delays clustered work until its program is ready.

Limit (compatibility, milliseconds): The node runs work, even if `main` has not returned and no
server listens.
"""

# The process of each key whose work is not quiescent yet. A thread can outlive a run and a driver.
_running: Final[dict[str, Process]] = per_run({})


class Runs:
    """The workflows of the `@cluster` functions, which this program hosts until its node stops.

    Attributes:
        gate: A process that exits when the node is ready for work. Any message makes it exit.
        takeovers: The number of interrupted attempts that this node has restarted.
    """

    def __init__(self, records: Records) -> None:
        self._records = records
        self._types = [
            host(self._workflow(work, limit, is_startup))
            for work, (arity, limit) in DECLARED.works.items()
            for is_startup in ((False,) if arity else (False, True))
        ]
        self.takeovers = 0
        self.gate = spawn(await_main, START_DELAY)
        if self._types:
            dispatcher = current_dispatcher()
            dispatcher.pause(entity_type.name for entity_type in self._types)
            self.gate.at_exit(lambda _gate: dispatcher.unpause())
        records.driver.synchronize()
        scheduler.nursery.start_soon(self._host)

    async def _host(self) -> None:
        """Host the entity types until the node stops, because only a node may run work."""
        try:
            await self._records.driver.until(lambda: False)
        finally:
            self.gate.interrupt(SHUTDOWN)
            for entity_type in (self._records.type, *self._types):
                unregister(entity_type)

    def _workflow(self, work: str, limit: int, is_startup: bool) -> Workflow:
        # A shutdown waits only for work that no other node may repeat. A startup function may never
        # return, and the next node that starts submits it again.
        is_repeatable = limit > 1
        delays_shutdown = not (is_repeatable or is_startup)
        policy = clustered_work(
            error_of, is_repeatable=is_repeatable, delays_shutdown=delays_shutdown
        )
        attempt, types = partial(self._attempt, limit), " -> ".join(RUN_TYPES)
        step = Step(work, attempt, types, retries=0, timeout=None, policy=policy)

        def body(me: Process, key: str, run: str) -> Generator[Any, Any, Any]:
            try:
                return (yield from EXECUTIONS[me].step(me, step, (key, run)))
            except StepFailed as failure:
                return failure.error

        return Workflow(
            *(workflow_name(work, is_startup), body, *RUN_TYPES),
            max_crashes=limit,
            is_limited=not is_startup,
            on_settled=_report_outcome,
        )

    @preemptible_in_callback
    def _attempt(self, limit: int, me: Process, key: str, run: str) -> Generator[Any, Any, str]:
        """Call the function if the record of `key` agrees. Return the error, or "" for success."""
        # After an eviction, a thread of a rejected submission of the key may still run.
        while (previous := _running.get(key)) is not None and not is_quiescent(previous):
            yield from await_quiescence(me, previous)
        _running[key] = me
        when_quiescent(me, lambda _process: _running.get(key) is me and _running.pop(key))
        member = self._records.driver.membership.me
        claim = run, member.id, member.node, limit
        outcome, record, _ = yield from self._records.call(me, inf, "begin", key, *claim)
        if record is None or not outcome:
            return NO_CONNECTION
        if record.attempt > 1:
            self.takeovers += 1
        me.at_exit(partial(_log_timeout, key))
        arity, _ = DECLARED.works[record.work]
        function, arguments = FUNCTIONS[record.work, arity][0], (record.payload,)[:arity]
        if _IS_TRACING and (parent := parse_context(record.origin.partition(".")[2])):
            value = run_in(Span(parent, record.work, CONSUMER), function, me, *arguments)
        else:
            value = function(me, *arguments)
        if value.__class__ is GeneratorType:
            value = yield from value
        check_end(value, function.__code__, of_main=False)
        return ""


def _report_outcome(run: RunRecord) -> None:
    if run.state == COMPLETED:
        assert run.result is not None
        error = decode_term(run.result.data)
    elif run.state == CANCELLED:
        error = "exit: cancelled"
    else:
        error = NO_CONNECTION if run.crashes else f"exit: {run.error}"
    parent = run.start.parent
    assert parent is not None
    client.cast(current_turn("Continuity"), parent.address, Settle(parent.uid, error))


def _log_timeout(key: str, process: Process) -> None:
    if process.exit_reason is SHUTDOWN_TIMEOUT:
        limit = f"{WORKFLOW_DRAIN_MS.get()} ms ({WORKFLOW_DRAIN_MS})"
        text = f"the clustered work `{key}` was rejected: it did not finish within {limit}"
        log.write("error", text, logger="mesh.node")


def error_of(reason: Reason) -> str:
    """Return the error of a record whose work has exited with `reason`."""
    if reason is LOST:
        return NO_CONNECTION
    text = "shutdown" if reason is SHUTDOWN_TIMEOUT else reason.text
    return text_to_wire(f"{'panic' if reason.kind == 'error' else 'exit'}: {text}")


def await_main(me: Process, ms: int | None) -> Generator[Any, Any]:
    """Wait until `main` exits or a message arrives, for at most `ms` if that is not None."""
    if scheduler.main is not None:
        me.watch(scheduler.main)
    if ms is not None:
        me.start_timer(ms)
    yield from me.receive()
