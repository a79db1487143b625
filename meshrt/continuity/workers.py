"""The processes that do this node's part of clustered work, from `Node.start` until it stops."""

from __future__ import annotations

from collections.abc import Generator, Iterable
from functools import partial
from math import inf
from time import monotonic
from types import GeneratorType
from typing import TYPE_CHECKING, Any, Final

import trio

from meshrt import log
from meshrt.continuity.entity import Records
from meshrt.continuity.record import RUNNING, Record
from meshrt.crash.report import check_end
from meshrt.entities.lease_driver import run_while_member
from meshrt.entities.runtime import TYPES
from meshrt.node.remote_pid import text_to_wire
from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.quiescence import when_quiescent
from meshrt.process.core.reason import SHUTDOWN, Reason
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import FUNCTIONS, spawn
from meshrt.process.core.suspending import Suspending
from meshrt.process.core.trio_call import exit_of
from meshrt.system.settings import CLUSTER_DRAIN_MS, CLUSTER_RETENTION_MS
from meshrt.system.tracing_switch import is_tracing
from meshrt.values import Ok
from meshrt.values.preemption_marks import preemptible_in_callback

if TYPE_CHECKING:
    from meshrt.entities.driver import Driver
    from meshrt.process.core.process import Process

_IS_TRACING = is_tracing()
if _IS_TRACING:
    from meshrt.observe.tracing.spans import CONSUMER, Span, parse_context, run_in

START_DELAY: Final = 5000
"""The milliseconds after which a node runs work even if its `main` shows no sign of being ready."""

# The seconds for which a shutdown waits until the ends of all attempts are stored.
_REPORT_TIMEOUT: Final = 10.0

# The keys whose work is not quiescent yet. A thread can outlive a membership and its `Workers`.
_running: Final[set[str]] = per_run(set())


class Workers:
    """The attempts that this node runs, and the keys that its processes hold.

    Attributes:
        gate: A process that exits when the node is ready for work. Any message makes it exit.
        takeovers: The number of interrupted attempts that this node has restarted.
    """

    def __init__(self, driver: Driver) -> None:
        self._retention = CLUSTER_RETENTION_MS.seconds()
        self._drain_time = CLUSTER_DRAIN_MS.get()
        self.records = Records(driver, self._offer)
        self.gate = spawn(await_main, START_DELAY)
        self.takeovers = 0
        self._driver = driver
        self._is_draining = False
        # The process that supervises each attempt.
        self._attempts: dict[str, Process] = {}
        # For each supervisor of work that a shutdown waits for, the key and the work's process.
        self._spared: dict[Process, tuple[str, list[Process]]] = {}
        # For each process, the attempts that it holds, each with its key and its expiry.
        self._held: dict[object, dict[str, tuple[str, float]]] = {}
        DECLARED.handler_panicked = lambda: self._fail(scheduler.running, "panic: HTTP handler")
        DECLARED.handler_returned = lambda: self._held.get(scheduler.running, {}).clear()
        driver.before_drain.append(self._drain)
        driver.before_leave.append(self._finish_attempts)
        scheduler.before_shutdown(self._finish_attempts)
        scheduler.nursery.start_soon(self._host)

    async def _host(self) -> None:
        """Host the entity types until the node stops, because only a node may run work."""
        try:
            await self._driver.until(lambda: False)
        finally:
            for entity_type in self.records.types:
                if TYPES.get(entity_type.name) is entity_type:
                    del TYPES[entity_type.name]

    async def _drain(self) -> None:
        """Wait until the attempts, which stop like the bodies of leases, have been handed back."""
        self._is_draining = True
        self.gate.interrupt(SHUTDOWN)
        await _exits(attempt for attempt in self._attempts.values() if attempt not in self._spared)

    async def _finish_attempts(self) -> None:
        """Wait for the spared work, and until the store knows how each attempt has ended.

        An attempt without a report would count as lost. The waits are shielded, because they may
        take longer than the shutdown allows for requests.
        """
        self._is_draining = True
        if scheduler.exiting:
            return
        with trio.move_on_after(self._drain_time / 1000, shield=True):
            await _exits(self._spared)
        for key, started in list(self._spared.values()):
            if started and started[0].exit_reason is None:
                started[0].interrupt(SHUTDOWN)
                text = f"the clustered work `{key}` was rejected: it did not finish within "
                log.write(
                    "error",
                    f"{text}{self._drain_time} ms (MESH_CLUSTER_DRAIN_MS)",
                    logger="mesh.node",
                )
        if not self._driver.writer.error:
            with trio.move_on_after(_REPORT_TIMEOUT, shield=True):
                await _exits(self._attempts.values())

    # Functions.

    def _offer(self, key: str, attempt: str) -> None:
        # The record repeats an offer that is ignored.
        if attempt not in self._attempts and key not in _running and not self._is_draining:
            process = self._attempts[attempt] = spawn(self._supervise, key, attempt)
            process.at_exit(lambda _process: self._attempts.pop(attempt))

    def _supervise(self, me: Process, key: str, attempt: str) -> Generator[Any, Any, None]:
        """Claim an attempt, run it, and report how it ended."""
        me.watch(self.gate)
        yield from me.receive()
        member = self._driver.host.membership.me
        if self._is_draining or not member.id:
            return
        call = partial(self.records.call, me, inf)
        _, record, _ = yield from call("begin", key, attempt, member.id, member.node)
        claim = (attempt, RUNNING, member.id)
        if record is None or (record.attempt_id, record.phase, record.member) != claim:
            return
        self.takeovers += record.attempt > 1
        started: list[Process] = []
        outcome = None
        if not self._is_draining:
            # No other node may repeat this work. A startup function may never return, and the next
            # node that starts submits it again.
            if is_spared := record.limit == 1 and not record.life:
                self._spared[me] = key, started
                me.at_exit(self._spared.pop)
            title = f"the clustered work `{key}`"
            work = Suspending(_work), record, started
            _running.add(key)
            try:
                outcome = yield from run_while_member(
                    me, member.id, *work, is_spared=is_spared, title=title
                )
            finally:
                _running.discard(key)
        if outcome is None or not started:
            yield from call("release", key, attempt, bool(started))
        else:
            error = "" if outcome.__class__ is Ok else _error(started[0].exit_reason)
            yield from call("finish", key, attempt, error)

    # Work that the submitter does itself.

    def hold(self, process: Process, key: str, attempt: str) -> None:
        """Fail the attempt if `process` crashes before it is passed to `forget`."""
        if process not in self._held:
            self._held[process] = {}
            when_quiescent(process, self._on_exit)
        held, now = self._held[process], monotonic()
        held[attempt] = key, now + self._retention
        # This process never learns that another has completed one of its attempts.
        while held[oldest := next(iter(held))][1] < now:
            del held[oldest]

    def forget(self, process: Process, attempt: str, error: str = "") -> None:
        """Undo `hold`. With an `error`, fail the attempt first."""
        held = self._held.get(process, {}).pop(attempt, None)
        if held is not None and error:
            spawn(self.records.call, inf, "finish", held[0], attempt, error)

    def _on_exit(self, process: Process) -> None:
        assert process.exit_reason is not None
        if process.exit_reason.kind != "normal":
            self._fail(process, _error(process.exit_reason))
        del self._held[process]

    def _fail(self, process: Any, error: str) -> None:
        for attempt in list(self._held.get(process, ())):
            self.forget(process, attempt, error)


async def _exits(processes: Iterable[Process]) -> None:
    for process in list(processes):
        await exit_of(process)


def await_main(me: Process, ms: int) -> Generator[Any, Any, None]:
    """Wait until `main` exits or a message arrives, for at most `ms` if that is not negative."""
    if scheduler.main is not None:
        me.watch(scheduler.main)
    me.start_timer(ms)
    yield from me.receive()


@preemptible_in_callback
def _work(me: Process, record: Record, started: list[Process]) -> Generator[Any, Any, None]:
    started.append(me)
    arity, _ = DECLARED.works[record.work]
    function = FUNCTIONS[record.work, arity][0]
    if _IS_TRACING and (parent := parse_context(record.origin.partition(".")[2])):
        value = run_in(
            Span(parent, record.work, CONSUMER), function, me, *(record.payload,)[:arity]
        )
    else:
        value = function(me, *(record.payload,)[:arity])
    if value.__class__ is GeneratorType:
        value = yield from value
    check_end(value, function.__code__, of_main=False)


def _error(reason: Reason | None) -> str:
    assert reason is not None
    return text_to_wire(f"{'panic' if reason.kind == 'error' else 'exit'}: {reason.text}")
