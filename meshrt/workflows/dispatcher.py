"""The dispatcher: the choice of the runs that this node executes.

A run that becomes ready takes a slot in the same turn, if there is one. Any other run waits in the
store, where the dispatcher finds it through the index of runs:

* It reads a page of a lane when there is room, and only if it knows that the lane has runs. It
  learns that from its own commits, and from a *survey* when it has acquired shards.
* A survey also finds the runs whose executors were evicted. Such a run gets a new attempt when its
  step has been killed (`meshrt.entities.rules.standing`).
* A survey makes the limiters of this node look for the runs of absent workflows.
* In a cluster, it looks for the runs that other builds cannot replay once a second.

The cost of all this is independent of the number of runs that wait for anything else.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Generator, Iterable
from contextlib import suppress
from functools import partial
from math import inf
from time import monotonic
from typing import Any, Final

import trio

from meshrt import log
from meshrt.entities.interface.runtime import Driver, current_driver, start_hosting
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.store import opening
from meshrt.store.interface import decode_key
from meshrt.store.queries import run_index
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import CLUSTER_DRAIN_MS, WORKFLOW_SLOTS
from meshrt.workflows import client, hosts, queries
from meshrt.workflows.attempt import WATCH_DELAY, Assignment
from meshrt.workflows.client import Stopped
from meshrt.workflows.executor import Executor
from meshrt.workflows.metrics import RunTally
from meshrt.workflows.registry import WORKFLOWS, Step
from meshrt.workflows.revisits import Revisits
from meshrt.workflows.rules import limits
from meshrt.workflows.rules.record import LANES, READY, Address, is_clustered_work
from meshrt.workflows.rules.requests import Claim, Lose, NoteOutage, Request, Revisit
from meshrt.workflows.rules.slots import Lane, Slot, Slots

# The leases between two surveys without a reason, and the heartbeats between searches for offers.
_SURVEY_LEASES: Final = 6
_OFFER_HEARTBEATS: Final = 4

# The leases for which a program whose `main` has returned tries to join the store.
_JOIN_LEASES: Final = 2

# The seconds for which a shutdown waits until the store knows how each attempt has ended.
_REPORT_TIMEOUT: Final = 10.0

# The seconds after which a shutdown logs that it waits for steps.
_LOG_DELAY: Final = 1.0


class _Backlog:
    """The runs that wait in one lane.

    Attributes:
        ids: The next runs, in order.
        cursor: The `since` and the key after which the store may have further runs, or None.
    """

    def __init__(self) -> None:
        self.ids: dict[str, None] = {}
        self.cursor: tuple[int, bytes] | None = None

    def rewind(self, cursor: tuple[int, bytes]) -> None:
        self.cursor = cursor if self.cursor is None else min(self.cursor, cursor)


class Dispatcher:
    """The executors of `driver`, and the runs that wait for them."""

    def __init__(self, driver: Driver) -> None:
        self.driver = driver
        self._drain_time = CLUSTER_DRAIN_MS.seconds()
        self._backlogs: dict[Lane, _Backlog] = {}
        self._slots = Slots(
            WORKFLOW_SLOTS.get(), WORKFLOWS, self._backlogs, self._on_release, _is_limited
        )
        self._executors: dict[Address, Executor] = {}
        self._process: Process | None = None
        self._survey_at = self._offers_at = self._watch_at = 0.0
        # The inputs of the last survey, and the version of the claims that they have.
        self._members: list[tuple[int, bool, int]] = []
        self._shards: dict[str, int] = {}
        self._pins: frozenset[int] = frozenset()
        self._version: object = None
        # For each evicted member that still has runs, the time at which this node first saw it,
        # and the number of its runs at that time.
        self._evicted: dict[int, tuple[float, int]] = {}
        # The offers that this node has already tried.
        self._offers: set[run_index.IndexedRun] = set()
        # Whether a run continues by itself, or None if that is unknown. See `is_busy`.
        self._has_active_runs: bool | None = None
        self._wants_census = False
        self._stop_at = inf
        self._progress = trio.Event()
        self.revisits = Revisits(driver)
        driver.on_snapshot.append(self._on_view)
        driver.on_snapshot.append(self._watch_executors)
        driver.idle_checks.append(self._is_idle)
        driver.add_census(RunTally(self._slots))
        driver.before_leave.append(self._finish_steps)
        scheduler.before_shutdown(self._finish_steps)

    def pause(self, types: Iterable[str]) -> None:
        """Let the runs of the workflows with these entity types wait until `unpause`."""
        self._slots.paused.update(types)

    def unpause(self) -> None:
        """Undo `pause`."""
        self._slots.paused.clear()
        self._wake()

    # Runs that become ready.

    def admit(self, lane: Lane) -> Slot | None:
        """Return a slot for a run that has just become ready, or None if the run must wait."""
        return self._slots.take(lane) if self.driver.is_open and self._slots.admits(lane) else None

    def assign(self, address: Address, assignment: Assignment) -> None:
        """Execute an attempt. Its turn may be uncommitted, because its first advance is fenced."""
        executor = self._executors.get(address)
        if executor is None:
            forget = partial(self._executors.pop, address)
            executor = self._executors[address] = Executor(self.driver, address, forget)
        executor.assign(assignment)

    def claim(self, address: Address, slot: Slot) -> None:
        """Execute a run if its record assigns it to `slot`, once its journal is committed."""
        spawn(self._claim, address, slot)

    def _claim(self, me: Process, address: Address, slot: Slot) -> Generator[Any, Any, None]:
        member = self.driver.membership.me
        record = None
        try:
            with suppress(Stopped):
                claim = Claim(member.id, member.node, slot.attempt)
                record = yield from client.deliver(me, self.driver, address, claim)
        finally:
            if record is not None:
                self.assign(address, Assignment(record, slot))
            else:
                slot.release()

    def on_indexed(self, type: str, state: str, since: int) -> None:
        """Record that the change of a run's state has been committed."""
        self._has_active_runs = None
        if state in LANES:
            self._backlog(Lane(type, state)).rewind((since, b""))
            self._wake()

    def _backlog(self, lane: Lane) -> _Backlog:
        if lane not in self._backlogs:
            self._backlogs[lane] = _Backlog()
        return self._backlogs[lane]

    def _watch_executors(self) -> None:
        # A timer for each attempt would slow down the short ones.
        if monotonic() >= self._watch_at:
            self._watch_at = monotonic() + WATCH_DELAY / 2
            for address, executor in self._executors.items():
                if not is_clustered_work(address.type):
                    executor.watch()

    # The search for runs.

    def is_absent(self, type: str) -> bool:
        """Return whether a workflow is absent. If it soon may be, plan a survey for that time."""
        due = hosts.absent_from(self.driver, type)
        if due <= monotonic():
            return True
        self._survey_at = min(self._survey_at, due)
        return False

    def _on_view(self) -> None:
        hosts.forget_hosted(self.driver)
        membership = self.driver.membership
        members = [
            (member.id, member.leaving, len(WORKFLOWS.keys() & member.types))
            for member in membership.members.values()
        ]
        if members != self._members:
            self._members = members
            self._offers = set()
            self._survey_now()
        if membership.version != self._version:
            shards = self._shards
            self._shards = dict(self.driver.epochs)
            self._version = membership.version
            if self._shards.items() - shards.items():
                self._survey_now()
        if self._pins - membership.pins:
            # The previous owner of a shard has committed the last turn of a run.
            self._survey_now()
        self._pins = membership.pins
        self._wake()

    def _survey_now(self) -> None:
        self._survey_at = 0.0
        self.revisits.restart()

    def _on_release(self) -> None:
        if self._backlogs:
            self._wake()
        if not self._slots.used or TEST_MODE.is_active:
            self.driver.notify()
        self._progress.set()

    def _has_work(self) -> bool:
        is_due = monotonic() >= min(self._survey_at, self._offers_at, self.revisits.due)
        return self.driver.is_open and bool(is_due or self._wants_census or self._slots.next_lane())

    def _wake(self) -> None:
        if self._process is None and self._has_work():
            self._process = spawn(self._dispatch)

    def _dispatch(self, me: Process) -> Generator[Any, Any, None]:
        try:
            with suppress(Stopped):
                while self._has_work():
                    if monotonic() >= self._survey_at:
                        yield from self._survey(me)
                    elif monotonic() >= self._offers_at:
                        yield from self._find_offers(me)
                    elif monotonic() >= self.revisits.due:
                        for run in (yield from self.revisits.next_page(me)):
                            request = Revisit(WORKFLOWS[run.type].version.digest)
                            spawn(self._tell, Address(run.type, _id_of(run)), request)
                    elif (lane := self._slots.next_lane()) is not None:
                        yield from self._take_next(me, lane)
                    else:
                        yield from self._count_active_runs(me)
        finally:
            self._process = None
            self.driver.notify()

    def _take_next(self, me: Process, lane: Lane) -> Generator[Any, Any, None]:
        backlog = self._backlogs[lane]
        if backlog.ids:
            del backlog.ids[id_ := next(iter(backlog.ids))]
            self.claim(Address(lane.type, id_), self._slots.take(lane))
        elif (after := backlog.cursor) is not None:
            backlog.cursor = None
            member = self.driver.membership.me.id
            find = partial(run_index.waiting_runs, member=member, lane=lane, after=after)
            runs = yield from client.query(me, self.driver, find)
            backlog.ids.update(dict.fromkeys(map(_id_of, runs)))
            if len(runs) == run_index.PAGE_SIZE:
                backlog.rewind((runs[-1].since, runs[-1].key))
        if not backlog.ids and backlog.cursor is None:
            del self._backlogs[lane]

    def _survey(self, me: Process) -> Generator[Any, Any, None]:
        driver = self.driver
        lease = self.driver.settings.lease
        self._survey_at = monotonic() + _SURVEY_LEASES * lease
        self._offers_at = 0.0
        self._has_active_runs = None
        for lane in (yield from client.query(me, driver, queries.waiting_lanes)):
            if lane.type in WORKFLOWS:
                self._backlog(lane).rewind((-1, b""))
        for key in (yield from client.query(me, driver, queries.limiter_keys)):
            if driver.serves((limits.TYPE, key)):
                spawn(self._tell, Address(limits.TYPE, str(decode_key(key))), limits.Tick())
        runs = yield from client.query(me, driver, queries.lost_runs)
        # Until a snapshot shows the eviction, this node tells the member to continue its steps.
        runs = [run for run in runs if run.member not in driver.membership.members]
        # An eviction follows the last commit by at least `disconnected_lease`.
        now = monotonic()
        grace = lease - driver.settings.disconnected_lease
        self._evicted = {
            member: self._evicted.get(member, (now, count))
            for member, count in Counter(run.member for run in runs).items()
        }
        for run in runs:
            since, count = self._evicted[run.member]
            address = Address(run.type, _id_of(run))
            if (due := since + grace) > now:
                self._survey_at = min(self._survey_at, due)
                if driver.had_outage(since) and hosts.hosts_of(driver, run.type):
                    # Each witness reports this, because the run's owner may have started later.
                    spawn(self._tell, address, NoteOutage(run.member))
            elif driver.serves((run.type, run.key)):
                spawn(self._tell, address, Lose(run.member, count == 1))

    def _tell(
        self, me: Process, address: Address, request: Request[None]
    ) -> Generator[Any, Any, None]:
        with suppress(Stopped):
            yield from client.deliver(me, self.driver, address, request)

    def _find_offers(self, me: Process) -> Generator[Any, Any, None]:
        find = partial(queries.offered_runs, types=[*WORKFLOWS])
        runs = yield from client.query(me, self.driver, find)
        tried = self._offers
        self._offers = set(runs)
        for run in runs:
            if run not in tried and run.type in WORKFLOWS:
                self._backlog(Lane(run.type, READY)).ids[_id_of(run)] = None
        pause = self.driver.settings.heartbeat * (1 if runs else _OFFER_HEARTBEATS)
        self._offers_at = monotonic() + pause if runs or self.driver.membership.others() else inf

    # The lifetime of the program.

    def is_busy(self) -> bool:
        """Return whether the program must not exit yet. A sleep or a `receive` does not count."""
        driver = self.driver
        if driver.store_error or driver.is_stopped or TEST_MODE.is_active:
            return False
        if (since := driver.joining_since) is not None:
            # The member is still joining, so it does not know the runs of earlier programs yet.
            is_patient = monotonic() < since + _JOIN_LEASES * driver.settings.lease
            return is_patient and not scheduler.draining
        if not driver.is_open:
            return False
        if driver.is_delivering or self.revisits.due < inf:
            return True
        if self._has_active_runs is None and not self._wants_census:
            self._wants_census = True
            # The scheduler sleeps after this check, unless a task wakes it.
            scheduler.nursery.start_soon(self._wake_later)
        return self._has_active_runs is not False or self._wants_census

    async def _wake_later(self) -> None:
        self._wake()

    def _count_active_runs(self, me: Process) -> Generator[Any, Any, None]:
        # A commit during the query makes the result unknown again.
        self._has_active_runs = False
        find = partial(queries.has_active_runs, member=self.driver.membership.me.id)
        if (yield from client.query(me, self.driver, find)) and self._has_active_runs is False:
            self._has_active_runs = True
        self._wants_census = False

    def _is_idle(self) -> bool:
        if self._count_slots_except(lambda step: step.failover is not None):
            return False
        return not self.driver.is_open or not (self._process or self._has_work())

    def _count_slots_except(self, is_ignored: Callable[[Step], bool]) -> int:
        steps = [executor.step for executor in self._executors.values()]
        return self._slots.used - sum([step is not None and is_ignored(step) for step in steps])

    async def _finish_steps(self) -> None:
        """Wait for the running steps, and until the store knows how each attempt has ended.

        The waits are shielded, because they may take longer than a shutdown allows for requests.
        """
        for executor in self._executors.values():
            executor.dismiss()
        if scheduler.exiting or self.driver.is_stopped:
            return
        is_first = self._stop_at == inf
        self._stop_at = min(self._stop_at, monotonic() + self._drain_time)
        running = partial(self._count_slots_except, lambda step: not step.delays_shutdown)
        log_at = min(monotonic() + _LOG_DELAY, self._stop_at)
        if not await self._drained(running, log_at) and is_first:
            self._log(f"waiting up to {self._drain_time:g} s for running steps ({running()})")
        if not await self._drained(running, self._stop_at) and (
            count := sum([executor.stop_step() for executor in self._executors.values()])
        ):
            self._log(
                f"stopped the steps that outlasted {CLUSTER_DRAIN_MS} ({count}). They run again"
            )
        if not self.driver.store_error:
            deadline = min(monotonic(), self._stop_at) + _REPORT_TIMEOUT
            await self._drained(lambda: self._slots.used, deadline)

    async def _drained(self, count: Callable[[], int], deadline: float) -> bool:
        with trio.move_on_after(max(deadline - monotonic(), 0), shield=True):
            while count() and not self.driver.is_stopped:
                if self._progress.is_set():
                    self._progress = trio.Event()
                await self._progress.wait()
        return not count()

    @staticmethod
    def _log(text: str) -> None:
        log.write("warning", f"workflows: {text}", logger="mesh.workflows")


def _is_limited(type: str) -> bool:
    return WORKFLOWS[type].is_limited


def _id_of(run: run_index.IndexedRun) -> str:
    return str(decode_key(run.key))


_dispatcher: Final[RunLocal[Dispatcher]] = RunLocal()


def current_dispatcher() -> Dispatcher:
    """Return the dispatcher of the current driver, and start both if necessary."""
    driver = current_driver()
    if _dispatcher.value is None or _dispatcher.value.driver is not driver:
        _dispatcher.value = Dispatcher(driver)
    return _dispatcher.value


def _is_busy() -> bool:
    if _dispatcher.value is None and WORKFLOWS and _has_returned() and opening.may_exist():
        # A short `main` has not started the runtime, but earlier programs may have left runs.
        start_hosting()
    return _dispatcher.value is not None and _dispatcher.value.is_busy()


def _has_returned() -> bool:
    main = scheduler.main
    return (
        RUN_MODE.is_standalone and main is not None and not (main.maybe_alive or scheduler.draining)
    )


scheduler.add_wait_check(_is_busy)
