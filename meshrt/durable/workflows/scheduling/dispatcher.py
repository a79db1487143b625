"""The dispatcher: the choice of the runs that this node executes.

A run that becomes ready takes a slot in the same turn, if there is one. Any other run waits in the
store, where the dispatcher finds it through the index of runs:

* It keeps the first runs of each lane in a backlog. It learns of them from its own commits, from a
  *survey* when it has acquired shards, and from the nodes that have no room (`rules.lanes`).
* A survey also finds the runs whose executors were evicted. Such a run gets a new attempt when its
  step has been killed (`meshrt.durable.entities.rules.standing`).
* A survey makes the limiters of this node look for the runs of absent workflows.
* In a cluster, it looks for the runs that other builds cannot replay once a second.

The cost of all this is independent of the number of runs that wait for anything else.
"""

import itertools
from collections import Counter
from collections.abc import Callable, Generator, Iterable, Mapping
from contextlib import suppress
from functools import partial
from math import inf
from time import monotonic
from typing import Any, Final

import trio

from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.entities.interface.runtime import Driver, current_driver, start_hosting
from meshrt.durable.store import opening
from meshrt.durable.store.interface import decode_key
from meshrt.durable.store.queries import run_index
from meshrt.durable.workflows import client, hosts
from meshrt.durable.workflows.client import Stopped
from meshrt.durable.workflows.deployment.revisits import Revisits
from meshrt.durable.workflows.engine.attempt import WATCH_DELAY, Assignment
from meshrt.durable.workflows.engine.executor import Executor
from meshrt.durable.workflows.monitoring.metrics import RunTally
from meshrt.durable.workflows.registry import STEPS_BY_VALUE, WORKFLOWS, Step
from meshrt.durable.workflows.rules import limits
from meshrt.durable.workflows.rules.backlog import Waiter, waiter_of
from meshrt.durable.workflows.rules.controls import PAUSE, control_name, split_control_name
from meshrt.durable.workflows.rules.lanes import Demand, Lanes, Supply, parse_hint
from meshrt.durable.workflows.rules.record import (
    LANES,
    QUEUED,
    READY,
    TYPE_PREFIX,
    Address,
    Record,
    is_clustered_work,
    short_name,
)
from meshrt.durable.workflows.rules.requests import Claim, Lose, NoteOutage, Request, Revisit
from meshrt.durable.workflows.rules.slots import Lane, Slot, Slots
from meshrt.durable.workflows.scheduling.roles import Roles
from meshrt.durable.workflows.storage import queries
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.system import log
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import WORKFLOW_DRAIN_MS, WORKFLOW_SLOTS

# The leases between two surveys without a reason, and the heartbeats between searches for offers.
_SURVEY_LEASES: Final = 6
_OFFER_HEARTBEATS: Final = 4

# The leases for which a program whose `main` has returned tries to join the store.
_JOIN_LEASES: Final = 2

_REPORT_TIMEOUT: Final = 10.0
"""The further wait of a shutdown for the store to record the outcomes of its last steps.

Limit (workflows, seconds): The shutdown continues, and a step without a recorded outcome runs
again.
"""

# The seconds after which a shutdown logs that it waits for steps.
_LOG_DELAY: Final = 1.0


class Dispatcher:
    """The executors of `driver`, and the runs that wait for them.

    Attributes:
        tickets: The values of `Record.sequence`.
    """

    def __init__(self, driver: Driver) -> None:
        self.driver = driver
        self._drain_time = WORKFLOW_DRAIN_MS.seconds()
        self.tickets = itertools.count(1)
        self._roles = Roles()
        self._lanes = Lanes(self._send)
        self._slots = Slots(
            WORKFLOW_SLOTS.get(),
            WORKFLOWS,
            self._lanes.waiting,
            self._on_release,
            _is_limited,
            self._serves,
        )
        self._held_back: set[str] = set()
        self._controls: Mapping[str, int] = {}
        # The steps whose values' limiters must apply changed limits.
        self._changed_steps: dict[str, None] = {}
        self._executors: dict[Address, Executor] = {}
        self._process: Process | None = None
        self._survey_at = self._offers_at = self._watch_at = 0.0
        # The members at the last survey.
        self._members: list[tuple[int, bool, int]] = []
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
        driver.on_hint.append(self._on_hint)
        driver.idle_checks.append(self._is_idle)
        driver.add_census(RunTally(self._slots))
        driver.before_leave.append(self._finish_steps)
        scheduler.before_shutdown(self._finish_steps)

    def pause(self, types: Iterable[str]) -> None:
        """Let the runs of the workflows with these entity types wait until `unpause`."""
        self._held_back.update(types)

    def unpause(self) -> None:
        """Undo `pause`."""
        self._held_back.clear()
        self._wake()

    def is_paused(self, type: str) -> bool:
        """Return whether an operator has paused the workflow or step with this type or name."""
        controls = self.driver.membership.controls
        return bool(controls) and control_name(PAUSE, type.removeprefix(TYPE_PREFIX)) in controls

    def obstacle(self, type: str, record: Record) -> str:
        """Return the reason why a run waits until an operator acts, or ""."""
        if record.state != QUEUED and record.state not in LANES:
            return ""
        step_limits = record.permits.limits if record.permits else ()
        for name in (type, *[limit.limiter for limit in step_limits]):
            if self.is_paused(name):
                name = short_name(name)
                return f"`{name}` is paused. Run `meshc workflows unpause {name}`"
        return self._roles.problem(record.needed_role) if _is_limited(type) else ""

    def _is_held(self, type: str) -> bool:
        return type in self._held_back or self.is_paused(type)

    def _serves(self, lane: Lane) -> bool:
        # Clustered work has a placement of its own.
        has_role = self._roles.serves(lane.role) or not _is_limited(lane.type)
        return has_role and not self._is_held(lane.type)

    # Runs that become ready.

    def admit(self, lane: Lane, *, is_new: bool) -> Slot | None:
        """Return a slot for a run that has just become ready, or None if the run must wait."""
        if not self.driver.is_open:
            return None
        if self._slots.admits(lane):
            return self._slots.take(lane)
        # Only its body knows a run's tenant. In the lane, a burst of one would delay all others.
        is_brief = is_new and STEPS_BY_VALUE and _is_limited(lane.type)
        return self._slots.take_brief() if is_brief and not self.is_paused(lane.type) else None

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

    def _claim(self, me: Process, address: Address, slot: Slot) -> Generator[Any, Any]:
        member = self.driver.membership.me
        record = None
        try:
            with suppress(Stopped):
                claim = Claim(member.id, member.node, slot.attempt, slot.state)
                record = yield from client.deliver(me, self.driver, address, claim)
        finally:
            if record is not None:
                self.assign(address, Assignment(record, slot))
            else:
                slot.release()

    def on_indexed(self, address: Address, record: Record) -> None:
        """Record that the change of a run's state has been committed."""
        self._has_active_runs = None
        if record.state in LANES:
            lane = Lane(address.type, record.state, record.queue)
            self._lanes.add(lane, waiter_of(address, record))
            self._wake()

    def _watch_executors(self) -> None:
        # A timer for each attempt would slow down the short ones.
        if monotonic() >= self._watch_at:
            self._watch_at = monotonic() + WATCH_DELAY / 2
            for address, executor in self._executors.items():
                if not is_clustered_work(address.type):
                    executor.watch()

    # Other nodes.

    def _is_surplus(self, lane: Lane) -> bool:
        """Return whether other nodes should take runs of a lane."""
        is_movable = _is_limited(lane.type) and not self.is_paused(lane.type)
        if not is_movable or self._slots.has_room(lane):
            return False
        if problem := self._roles.problem(lane.role):
            self.driver.warn(f"runs of {short_name(lane.type)} are queued, because {problem}")
        return True

    def _send(self, node: str | None, message: Supply | Demand) -> None:
        for member in self.driver.membership.others():
            if node in (None, member.node) and message.lane.type in member.types:
                self.driver.hint(member.node, encode_term((message.TAG, message.to_term())))

    def _on_hint(self, node: str, data: bytes) -> None:
        message = parse_hint(data)
        if message is None or message.lane.type not in WORKFLOWS:
            return
        if isinstance(message, Demand):
            self._lanes.on_demand(node, message)
        elif message.runs or (self._serves(message.lane) and self._roles.has(message.lane.role)):
            self._lanes.on_supply(node, message, monotonic())
        self._wake()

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
            self._survey_now()
        if self.driver.acquired:
            self._survey_now()
        if membership.controls != self._controls:
            for control, _ in sorted(membership.controls.items() ^ self._controls.items()):
                _, step = split_control_name(control)
                self._changed_steps[step] = None
            self._controls = membership.controls
            self._survey_at = 0.0
        self._lanes.expire(monotonic())
        self._wake()

    def _survey_now(self) -> None:
        self._survey_at = 0.0
        self.revisits.restart()

    def _on_release(self) -> None:
        if self._lanes.waiting:
            self._wake()
        if not self._slots.used or TEST_MODE.is_active:
            self.driver.notify()
        self._progress.set()

    def _has_work(self) -> bool:
        is_due = monotonic() >= min(self._survey_at, self._offers_at, self.revisits.due)
        return self.driver.is_open and bool(is_due or self._wants_census or self._next_lane())

    def _next_lane(self) -> Lane | None:
        """Return a lane that must be read, or else one of whose runs should get a slot."""
        return next(self._lanes.unread(), None) or self._slots.next_lane(self._lanes.ready())

    def _wake(self) -> None:
        if self._process is None and self._has_work():
            self._process = spawn(self._dispatch)
        elif self.driver.is_open:
            self._lanes.advertise(self._is_surplus, monotonic())

    def _dispatch(self, me: Process) -> Generator[Any, Any]:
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
                    elif (lane := self._next_lane()) is not None:
                        yield from self._take_next(me, lane)
                    else:
                        yield from self._count_active_runs(me)
                    self._wake()
        finally:
            self._process = None
            self.driver.notify()

    def _take_next(self, me: Process, lane: Lane) -> Generator[Any, Any]:
        backlog = self._lanes.backlog(lane)
        if backlog.cursor and not backlog.head:
            member = self.driver.membership.me.id
            read = partial(queries.read_lane, member=member, lane=lane, backlog=backlog)
            yield from client.query(me, self.driver, read)
            self._lanes.settle(lane)
        elif waiter := self._lanes.take(lane, self._slots.room(lane), monotonic()):
            self.claim(waiter.address, self._slots.take(lane))

    def _tick_limiters(self, me: Process, after: str, before: str) -> Generator[Any, Any]:
        """Send a tick to each limiter of this node whose key is between the two."""
        while True:
            find = partial(queries.limiter_keys, after=after, before=before)
            keys = yield from client.query(me, self.driver, find)
            for key in keys:
                after = str(decode_key(key))
                if self.driver.serves((limits.TYPE, key)):
                    spawn(self._tell, Address(limits.TYPE, after), limits.Tick())
            if len(keys) < run_index.PAGE_SIZE:
                return

    def _survey(self, me: Process) -> Generator[Any, Any]:
        driver = self.driver
        lease = self.driver.settings.lease
        self._survey_at = monotonic() + _SURVEY_LEASES * lease
        self._offers_at = 0.0
        self._has_active_runs = None
        self._offers = set()
        for stale in [*itertools.filterfalse(self._serves, self._lanes.waiting)]:
            # No claim of this node removes the runs that have left such a lane.
            del self._lanes.waiting[stale]
        lane = None
        while lane := (yield from client.query(me, driver, partial(queries.next_lane, after=lane))):
            if lane.type in WORKFLOWS:
                self._lanes.rewind(lane)
        yield from self._tick_limiters(me, "", limits.VALUE_PREFIX)
        while self._changed_steps:
            prefix = limits.VALUE_PREFIX + self._changed_steps.popitem()[0]
            yield from self._tick_limiters(me, prefix, f"{prefix}!")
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

    def _tell(self, me: Process, address: Address, request: Request[None]) -> Generator[Any, Any]:
        with suppress(Stopped):
            yield from client.deliver(me, self.driver, address, request)

    def _find_offers(self, me: Process) -> Generator[Any, Any]:
        follows_survey = not self._offers_at
        find = partial(queries.offered_runs, types=[*WORKFLOWS])
        runs = yield from client.query(me, self.driver, find)
        tried = self._offers
        self._offers = set(runs)
        for run in runs:
            lane = Lane(run.type, READY, run.queue)
            waiter = Waiter(run.priority, run.since, 0, run.key, run.type)
            if run in tried or self._is_held(run.type):
                continue
            if self._serves(lane):
                self._lanes.backlog(lane).insert([waiter])
            elif follows_survey and (slot := self._slots.take_brief()):
                # A run blocks only when all hosts have refused it, also those without its role. If
                # the replay succeeds, the run is offered again, so this must not happen often.
                self.claim(waiter.address, slot)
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

    def _count_active_runs(self, me: Process) -> Generator[Any, Any]:
        # A commit during the query makes the result unknown again.
        self._has_active_runs = False
        find = partial(queries.has_active_runs, member=self.driver.membership.me.id)
        if (yield from client.query(me, self.driver, find)) and self._has_active_runs is False:
            self._has_active_runs = True
        self._wants_census = False

    def _is_idle(self) -> bool:
        if self._count_slots_except(lambda step: step.policy.may_run_forever):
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
        running = partial(self._count_slots_except, lambda step: not step.policy.delays_shutdown)
        log_at = min(monotonic() + _LOG_DELAY, self._stop_at)
        if not await self._drained(running, log_at) and is_first:
            self._log(
                f"waiting up to {self._drain_time:g} s for running steps ({running()})", "info"
            )
        if not await self._drained(running, self._stop_at) and (
            count := sum([executor.stop_step() for executor in self._executors.values()])
        ):
            self._log(
                f"stopped the steps that outlasted {WORKFLOW_DRAIN_MS} ({count}). They run again"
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
    def _log(text: str, level: str = "warning") -> None:
        log.write(level, f"workflows: {text}", logger="mesh.workflows")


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
