"""The driver, which runs a `Host` on Trio and the scheduler.

It has one Trio task, which steps the writer. All other events come from processes, connections and
timers. Each is handled synchronously and ends with `_drive`, so the state needs no locks.
"""

import secrets
import time
from collections.abc import Awaitable, Callable, Generator, Mapping, Sequence
from functools import partial
from math import inf
from typing import Any, Final

import outcome
import trio

from meshrt.cluster.formation.bootstrap import is_configured
from meshrt.cluster.wire.messages import Send
from meshrt.durable.entities.admission import Admission, Step
from meshrt.durable.entities.backlog import Census, MessageTally, SnapshotTally, Tally
from meshrt.durable.entities.query_batches import BatchFunction, QueryBatch, Shared
from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.caller import MAX_LOST_OWNERS, Call
from meshrt.durable.entities.rules.host import Host
from meshrt.durable.entities.rules.instrument import INSTRUMENTS, Steps
from meshrt.durable.entities.rules.settings import Settings
from meshrt.durable.entities.rules.turn import RUNNING, Behaviour, Turn, enclosing_turn
from meshrt.durable.entities.views.hosting import ViewHosting
from meshrt.durable.entities.writer import Clock, Writer
from meshrt.durable.store.interface import Address, StoreUnavailable
from meshrt.durable.store.tables import SqlStore
from meshrt.process.behaviours.event_counts import CALL_TIMEOUTS
from meshrt.process.behaviours.job import NEEDS_IDS
from meshrt.process.behaviours.running_step import step_of
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.entity_runtime import ENTITY_RECEIVER
from meshrt.process.core.held_effects import HELD, discard, release_taken
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.quiescence import is_quiescent, when_quiescent
from meshrt.process.core.reason import KILLED, PROGRAM_END, Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.process.core.timers import Timer
from meshrt.process.observe.runtime_metrics import ENTITY_TURN_TIMEOUTS
from meshrt.process.scheduling.gc_pacer import pacer
from meshrt.system import log
from meshrt.system.crash.report import report
from meshrt.system.loading.loader import EVALUATING_LETS
from meshrt.system.wall_clock import wall_clock

# The number of turns that start before other processes get the CPU.
_TURNS: Final = 256

# A turn in a process counts as this many more, because the size of its result is known only later.
_SPAWN_SURCHARGE: Final = 3

# The seconds between two checks of timeouts, and between two dials, which have no limit.
_EXPIRY_INTERVAL: Final = 0.01
_DIAL_INTERVAL: Final = 1.0

_LOG_INTERVAL: Final = 60.0
"""The interval between two identical warnings of the logger `mesh.entities`.

Limit (entities, seconds): The node logs the warning again if its cause persists. Repetitions in
between are dropped.
"""

_HOOKS_TIMEOUT: Final = 3.0
"""The wait of a stopping node for the bodies of its leases to stop, with their Python calls and SQL
statements.

Limit (entities, seconds): The shutdown continues.

This and `_DRAIN_TIMEOUT` fit into the time that a shutdown allows for finishing requests.
"""

# The seconds for a handover, including the wait for the running turns.
_DRAIN_TIMEOUT: Final = 6.0

_EXIT_TIMEOUT: Final = 3.0
"""The wait of a stopping node for the replies to its own calls of entities. A program that exits by
itself also hands over its entities within this time.

Limit (entities, seconds): The node stops without the replies. The calls may still take effect.
"""

_TURN_GRACE: Final = 5.0
"""The time for which a stopping node waits for its running turns.

Limit (entities, seconds): The node abandons them, and their requests run again on the next owner.
"""

# The part of that time over which it may spread the shards of large entities.
_SPREAD_TIME: Final = 3.0

# The seconds that a turn gets besides its timeout, for each MiB of a state that it must decode.
_DECODING_TIME: Final = 1.0

# A high estimate of the bytes of memory for each stored byte of a large state.
_MEMORY_FACTOR: Final = 8

_STOPPED: Final = "the entity runtime has stopped"
_CANDIDATE: Final = "this build is still being checked against the store"
_STILL_RUNNING: Final = "a Python call, file access or SQL statement of its last attempt still runs"


class SystemClock:
    """The program's clocks."""

    def now(self) -> float:
        """Return the monotonic time in seconds."""
        return time.monotonic()

    def wall(self) -> int:
        """Return the milliseconds since the Unix epoch."""
        return wall_clock.now()


class Driver:
    """The running entity runtime of a program. It starts to join the store at once.

    `steps` and `revision` are the arguments of its `Admission`. The protocol
    `interface.runtime.Driver` describes the attributes and methods that higher layers use.

    Attributes:
        views: The admission and the upkeep of the views.
        censuses: The counts of rows that a reader of the metrics refreshes.
        started_at: The monotonic time at which the driver was created.
        before_drain: Functions that are awaited when a shutdown or `Node.stop` begins, while the
            member still owns its shards. They share a timeout of 3 seconds.
        on_refused: Functions that are called with the reason if the build is refused. The driver
            then stops.
    """

    def __init__(
        self,
        types: Mapping[str, Behaviour],
        settings: Settings,
        store: SqlStore,
        clock: Clock,
        steps: Sequence[Step],
        revision: Callable[[], int],
    ) -> None:
        self.clock = clock
        self.host = Host(types, settings, self.warn)
        self.settings = settings
        self.membership = self.host.membership
        self.on_snapshot = self.host.on_snapshot
        self.on_hint = self.host.on_hint
        self.admission = Admission(self.host, steps, revision)
        self.writer = Writer(
            self.host, store, clock, lambda: secrets.randbits(63) or 1, self.admission
        )
        self.writer.announce_pause = self._announce_pause
        self.views = ViewHosting(self.host, self.writer, store, clock)
        self.censuses: list[Census] = []
        self.add_census(SnapshotTally(clock))
        self.add_census(MessageTally(self.membership, clock))
        self.started_at = time.monotonic()
        self.before_drain: list[Callable[[], Awaitable[object]]] = []
        self.before_leave: list[Callable[[], Awaitable[object]]] = []
        self.after_step: list[Callable[[], None]] = []
        self.on_refused: list[Callable[[str], None]] = []
        self.idle_checks: list[Callable[[], bool]] = []
        self.due_times: list[tuple[str, Callable[[], float]]] = []
        self.is_stopped = self.is_draining = self._is_posted = False
        # The turns that may still start before the next `_continue`.
        self._budget = _TURNS
        self._store = store
        # The store of a test outlives its drivers.
        self._closes_store = not TEST_MODE.is_active
        self._processes: dict[Turn, Process] = {}
        # The ids of the stored messages whose turns have exited but are not quiescent.
        self._lingering: set[int] = set()
        self._is_node = not TEST_MODE.is_active and is_configured()
        self._sessions: dict[str, object] = {}
        self._logged: dict[str, float] = {}
        self._turn_timers: dict[Turn, Timer] = {}
        self._expiry: Timer | None = None
        # The time at breakpoints by which the deadlines of the calls have been extended.
        self._stopped_seconds = scheduler.breakpoint_seconds
        self._dialled_at = -inf
        self._scope = trio.CancelScope()
        self._sleep: trio.CancelScope | None = None
        self._wake_at = inf
        self._batches: dict[BatchFunction[Any, Any], QueryBatch] = {}
        self._stepped = trio.lowlevel.ParkingLot()
        pacer.announce = self._announce_pause
        pacer.known = self._large_memory
        self.synchronize()
        scheduler.nursery.start_soon(self._run, name="entities")

    # The state of the member, for higher layers.

    @property
    def is_open(self) -> bool:
        is_stopping = self.is_draining or self.is_stopped or scheduler.draining
        return bool(self.membership.me.id) and not (is_stopping or self.host.inbox.is_paused)

    @property
    def joining_since(self) -> float | None:
        if self.host.held or self.membership.me.node or self.writer.is_refused:
            return None
        return max(self.started_at, self.admission.completed_at)

    @property
    def store_id(self) -> str:
        return self.host.store_id

    @property
    def life(self) -> int:
        return self.writer.life

    @property
    def epochs(self) -> Mapping[str, int]:
        return self.host.owner.epochs

    @property
    def acquired(self) -> Sequence[str]:
        return self.host.acquired

    @property
    def is_delivering(self) -> bool:
        return not self.host.inbox.is_idle

    @property
    def store_error(self) -> str:
        return self.writer.error

    @property
    def store_conflict(self) -> str:
        return self.host.store_conflict

    def had_outage(self, evicted_at: float) -> bool:
        return self.host.had_outage(evicted_at)

    def serves(self, address: Address) -> bool:
        return self.host.owner.serves(address)

    def hint(self, node: str, data: bytes) -> None:
        self.host.hint(node, data)
        if not self._is_posted:
            self._is_posted = True
            scheduler.post(self._continue)

    def add_census(self, tally: Tally) -> None:
        self.censuses.append(Census(tally, self.membership, self.writer, self.clock))

    def warn(self, text: str) -> None:
        now = time.monotonic()
        self._logged = {line: at for line, at in self._logged.items() if now - at < _LOG_INTERVAL}
        if text not in self._logged:
            self._logged[text] = now
            log.write("warning", f"entities: {text}", logger="mesh.entities")

    # The writer's task.

    async def _run(self) -> None:
        host = self.host
        writer = self.writer
        task = trio.lowlevel.current_task()
        try:
            with self._scope:
                while not (writer.has_left or (host.is_closed and not host.membership.me.id)):
                    self._wake_at = writer.next_due()
                    if (delay := self._wake_at - time.monotonic()) > 0:
                        await self._rest(delay)
                        continue
                    # Trio clears this if the task suspends. An in-process store never does.
                    task.custom_sleep_data = True
                    await self._step()
                    scheduler.hooks.in_turn(self._after_step)
                    if task.custom_sleep_data or scheduler.parked is None:
                        await trio.lowlevel.checkpoint()
                    else:
                        # All callers have run, so the next commit has nothing to wait for.
                        await trio.lowlevel.checkpoint_if_cancelled()
        finally:
            self.stop()
            if self._closes_store:
                with trio.move_on_after(1, shield=True):
                    await self._store.aclose()

    async def _rest(self, seconds: float) -> None:
        if (shortcuts := self.writer.shortcuts) is not None:
            if (left := shortcuts.wait(seconds)) is None:
                return
            seconds = left
        with trio.move_on_after(seconds) as self._sleep:
            await trio.sleep_forever()
        self._sleep = None

    async def _step(self) -> None:
        try:
            await self.writer.step()
        except Exception as failure:
            # Only a bug or a damaged row gets here. The store is intact, but memory may not be.
            report(failure)
            self.writer.discard("the entity runtime has restarted")
            await trio.sleep(self.host.settings.heartbeat)

    def _after_step(self) -> None:
        if refusal := self.writer.refusal:
            for handler in self.on_refused:
                handler(refusal)
            self.host.fail_calls(protocol.REFUSED, refusal)
            self.stop()
        for listener in self.after_step:
            listener()
        self.synchronize()
        self.notify()

    def notify(self) -> None:
        """Make `until` evaluate its conditions again, as it does after each store operation."""
        self._stepped.unpark_all()

    async def until(self, condition: Callable[[], object], timeout: float = inf) -> bool:
        """Wait until `condition()` holds, for at most `timeout` seconds.

        It is evaluated after each store operation and each `notify`. Returns whether it holds. The
        wait also ends when the driver stops.
        """
        self.wake()
        with trio.move_on_after(timeout):
            while not (condition() or self.is_stopped):
                await self._stepped.park()
        return bool(condition())

    def wake(self) -> None:
        """Wake the writer if it now has something to do. Call this after changing the host."""
        if self._sleep is not None and self.writer.next_due() < self._wake_at:
            self._sleep.cancel()
            self._sleep = None

    # Events.

    def call(self, me: Process, call: Call) -> Steps:
        """Make a call, and suspend `me` until it has a status."""
        steps = self._call(me, call)
        for instrument in INSTRUMENTS:
            steps = instrument.call_started(me, call, steps)
        return steps

    def _call(self, me: Process, call: Call) -> Steps:
        host = self.host
        if call.fields.id is not None and (step := step_of(me)) is not None:
            call.holder = step.holder
        if me in NEEDS_IDS:
            call.is_read_only = not call.is_repeatable
        if (turn := enclosing_turn(me)) is not None:
            call.is_read_only = not call.is_repeatable
            call.is_nested = True
            if not (yield from self._await_earlier_turns(me, turn, call.deadline)):
                call.status = protocol.UNAVAILABLE
                call.value = "the caller's earlier turns were not committed in time"
                if not (self.is_stopped or call.is_long_poll):
                    CALL_TIMEOUTS[call.fields.type] += 1
                return
        if self._expiry is None or call.deadline < self._expiry.due:
            self._expire_at(call.deadline)
        me.awaiting = call
        try:
            host.call(call, time.monotonic())
            self._drive()
            yield
        finally:
            if call.status is None:
                host.abandon(call)
        if call.has_crashed_owners and turn is not None and turn.message is not None:
            # Each retry of the message would otherwise crash more nodes.
            turn.crashes = turn.message.crashes + MAX_LOST_OWNERS

    def _await_earlier_turns(
        self, me: Process, turn: Turn, deadline: float
    ) -> Generator[Any, Any, bool]:
        """Wait until the entity's turns before `turn` are committed. Return False at `deadline`.

        The callee of a handler must not act on a state that may never be committed.
        """
        entity = self.host.owner.running.get(turn)

        def is_committed() -> bool:
            if entity is None or entity.running is not turn:
                return False
            return entity.pending <= 1 + len(entity.queue or ())

        timeout = max(deadline - time.monotonic(), 0)
        return is_committed() or (yield from me.trio(self.until, is_committed, timeout))

    def query[T](
        self, me: Process, function: Callable[[SqlStore], Awaitable[T]], timeout: float
    ) -> Generator[Any, Any, T]:
        """Run `await function(store)` between the writer's other operations, and return its result.

        The callers that wait with the same function share one result. See `query_batch`.
        """
        return self.query_batch(me, Shared(function), None, timeout)

    def query_batch[Item, T](
        self, me: Process, function: BatchFunction[Item, T], item: Item, timeout: float
    ) -> Generator[Any, Any, T]:
        """Return the result for `item` of one `await function(store, items)` for all its callers.

        Callers resume in the order of their queries. The function must only read, because it is
        called again after a `StoreError`. Its other exceptions are raised in the callers. Raises
        `StoreUnavailable` after `timeout` seconds, and when the driver stops.
        """
        result: outcome.Outcome[T] | None = None
        if not self.is_stopped:
            if (batch := self._batches.get(function)) is None:
                batch = self._batches[function] = QueryBatch(function, self._store)
            me.awaiting = token = object()
            due = time.monotonic() + timeout
            timer = scheduler.timers.start(due, lambda _: me.resume(token, None), awaited=True)
            batch.waiting[token] = me, item
            self.writer.queries[batch] = None
            try:
                self.wake()
                result = yield
            finally:
                scheduler.timers.cancel(timer)
                batch.waiting.pop(token, None)
                if not batch.waiting and self._batches.get(function) is batch:
                    del self._batches[function]
                    self.writer.queries.pop(batch, None)
        if result is not None:
            try:
                return result.unwrap()
            finally:
                # The traceback of an error refers to this frame.
                del result
        text = self.writer.error or "the store did not answer in time"
        raise StoreUnavailable(_STOPPED if self.is_stopped else text)

    def _expire_at(self, due: float) -> None:
        if self._expiry is not None:
            scheduler.timers.cancel(self._expiry)
        self._expiry = None if due == inf else scheduler.timers.start(due, self._expire)

    def _expire(self, _timer: Timer) -> None:
        client = self.host.caller
        now = time.monotonic()
        if (stopped := scheduler.time_at_breakpoints()) > self._stopped_seconds:
            for call in client.calls.values():
                call.deadline += stopped - self._stopped_seconds
            self._stopped_seconds = stopped
        is_candidate = self.host.membership.me.id and not self.admission.is_complete()
        cause = self.writer.error or (_CANDIDATE if is_candidate else "")
        for call in () if scheduler.at_breakpoint else client.expire(now, cause):
            if not call.is_long_poll:
                CALL_TIMEOUTS[call.fields.type] += 1
        due = min((call.deadline for call in client.calls.values()), default=inf)
        self._expire_at(max(due, now + _EXPIRY_INTERVAL))
        self._drive()

    def receive(self, batch: object) -> None:
        """Handle a message from another node."""
        self.host.receive(batch, time.monotonic())
        self._drive()

    def retry_parked(self, address: Address) -> None:
        """Run the parked requests of an entity again, although its state has not changed."""
        self.host.owner.retry_parked(address, time.monotonic())
        self._drive()

    def _announce_pause(self, seconds: float) -> bool:
        is_announced = self.host.announce_pause(seconds)
        self._flush()
        return is_announced

    def _large_memory(self) -> int:
        """Estimate the memory of the large entities, so that an activation causes no full pause.

        The new objects would double the memory, and so cause a full collection that finds nothing.
        """
        return _MEMORY_FACTOR * sum([entity.size for entity in self.host.owner.cache.large])

    def synchronize(self) -> None:
        """Take over the node's name and its connections, and dial the members."""
        host = self.host
        membership = self.host.membership
        now = time.monotonic()
        # A `let` may have started the runtime. The store of a test has no earlier messages.
        if host.inbox.is_paused and not EVALUATING_LETS:
            # A check of the build's code may need the values of the `let`s.
            self.admission.repeat()
        host.inbox.is_paused = bool(EVALUATING_LETS) and not TEST_MODE.is_active
        node = CURRENT_NODE.value
        name = node.cluster.name if node is not None and node.cluster.is_started else ""
        if membership.me.node and not name:
            # A call during `Node.stop` started this driver.
            self.stop()
            return
        if host.awaits_node != (self._is_node and not name):
            host.awaits_node = not host.awaits_node
            self.writer.restart_join()
        if name != membership.me.node:
            membership.me = membership.me._replace(node=name)
            host.wants_snapshot = True
        if node is not None and name:
            sessions = {session.name: session for session in node.cluster.sessions.all()}
            old_sessions = self._sessions
            self._sessions = sessions
            connections = {
                peer: membership.connections[peer] if old_sessions.get(peer) is session else now
                for peer, session in sessions.items()
            }
            if connections != membership.connections:
                host.set_connections(connections, now)
            self._dial(node, now)
        self._drive()

    def _dial(self, node: Any, now: float) -> None:
        membership = self.host.membership
        missing = [
            member.node
            for member in membership.others()
            if member.node not in membership.connections and member.node != membership.me.node
        ]
        if missing and now - self._dialled_at >= _DIAL_INTERVAL:
            self._dialled_at = now
            for name in missing:
                node.cluster.introduce(name, node.now)
            node.flush()

    # Effects.

    def _drive(self) -> None:
        """Run the turns that are ready, resume the callers, and wake the writer."""
        host = self.host
        owner = host.owner
        while owner.abandoned:
            if (process := self._processes.get(owner.abandoned.pop())) is not None:
                process.interrupt(KILLED)
        while owner.releasable or (owner.ready and self._budget > 0 and owner.has_room()):
            if owner.releasable:
                release_taken(owner.releasable.popleft())
                continue
            self._budget -= 1
            turn = owner.ready.popleft()
            if turn not in owner.running:
                continue
            if turn.message is not None and turn.message.id in self._lingering:
                turn.fail(_STILL_RUNNING, protocol.REFUSED)
                owner.finish(turn, time.monotonic())
            elif turn.is_inline:
                _run_inline(turn)
                owner.finish(turn, time.monotonic())
            else:
                self._budget -= _SPAWN_SURCHARGE
                self._spawn(turn)
        if host.caller.done:
            done = host.caller.done
            host.caller.done = []
            for call in done:
                call.waiter.resume(call, None)
        if not self._is_posted and (host.outbox or (owner.ready and owner.has_room())):
            # The processes that are runnable now add their requests to the same batch.
            self._is_posted = True
            scheduler.post(self._continue)
        if self._sleep is not None and (not self._is_posted or owner.ready):
            # Otherwise `_continue` does this once for the whole batch.
            self.wake()

    def _continue(self) -> None:
        self._is_posted = False
        self._budget = _TURNS
        self._flush()
        self._drive()

    def _flush(self) -> None:
        host = self.host
        node = CURRENT_NODE.value
        outbox = host.outbox
        host.outbox = {}
        if node is None or not host.store_id:
            return
        for name, items in outbox.items():
            if (session := node.cluster.sessions.find(name)) is not None:
                for batch in protocol.batches(host.store_id, host.membership.me.node, items):
                    session.connection.send(Send(ENTITY_RECEIVER, session.creation, batch))

    def _spawn(self, turn: Turn) -> None:
        run: Callable[[Pid], Steps] = turn.run
        for instrument in INSTRUMENTS:
            run = instrument.turn_started(turn, run)
        process = self._processes[turn] = spawn(run)
        if turn.message is None:
            # During shutdown a new process exits at once, but a terminate clause may be the caller.
            process.pending_exit = None
        RUNNING[process] = turn
        deadline = time.monotonic() + self.host.settings.turn_timeout
        if turn.before.stored is not None:
            # A timeout that suits the handlers must not keep a large state from ever loading.
            deadline += (self.host.owner.running[turn].size >> 20) * _DECODING_TIME
        time_out = partial(self._time_out, turn)
        self._turn_timers[turn] = scheduler.start_timeout(deadline, time_out, awaited=False)
        process.at_exit(partial(self._on_exit, turn))

    def _time_out(self, turn: Turn) -> None:
        """Kill a turn that has timed out."""
        request = turn.request
        limit = round(self.host.settings.turn_timeout * 1000)
        text = f"the turn did not finish within {limit} ms (MESH_TURN_TIMEOUT_MS)"
        ENTITY_TURN_TIMEOUTS.add((request.type,))
        if turn.message is None:
            # The caller may have stopped waiting. A stored message is logged with its retry.
            address = request.type, request.key
            self.host.failures.write(address, f"{turn.label}: {text}", time.monotonic())
        self._processes[turn].interrupt(Reason("killed", text))

    def _on_exit(self, turn: Turn, process: Process) -> None:
        del RUNNING[process], self._processes[turn]
        if HELD:
            discard(process.number)
        scheduler.timers.cancel(self._turn_timers.pop(turn))
        if (message := turn.message) is not None and not is_quiescent(process):
            self._lingering.add(message.id)
            when_quiescent(process, lambda _process: self._lingering.discard(message.id))
        reason = process.exit_reason
        assert reason is not None
        if not turn.has_value and turn.status == protocol.OK:
            if reason is PROGRAM_END or (reason is KILLED and scheduler.exiting):
                turn.fail("", protocol.REDIRECTED)
            else:
                turn.fail(reason.text)
        self.host.owner.finish(turn, time.monotonic())
        self._drive()

    # Shutdown.

    @property
    def is_busy(self) -> bool:
        """Whether the program must not exit yet.

        Timers and the parked polls of watches do not count, nor casts and other polls in an outage.
        """
        host = self.host
        calls = host.caller.calls.values()
        if not all(call.is_watch and call.deadline == inf for call in calls):
            return True
        if len(calls) > host.owner.long_polls.count and not self.writer.error:
            return True
        is_candidate = bool(host.membership.me.id) and not self.admission.is_complete()
        has_work = is_candidate or host.inbox.has_casts or self.views.delays_exit
        return has_work and not (self.writer.error or host.membership.me.leaving)

    async def drain(self) -> None:
        """Hand over the shards that other members can take. Calls continue to work."""
        host = self.host
        membership = self.host.membership
        if not self.is_draining:
            self.is_draining = True
            with trio.move_on_after(_HOOKS_TIMEOUT):
                async with trio.open_nursery() as nursery:
                    for hook in self.before_drain:
                        nursery.start_soon(hook)
        membership.me = membership.me._replace(leaving=True)
        spread_until = time.monotonic() + (0.0 if scheduler.exiting else _SPREAD_TIME)
        host.handover.deadline = min(host.handover.deadline, spread_until)
        if membership.me.id:
            host.rebalance(time.monotonic())
            self._drive()
        await self._hand_over(lambda: not any(host.placement.shards_to_release(time.monotonic())))

    async def _hand_over(self, is_done: Callable[[], bool]) -> None:
        """Wait until `is_done()`, and for the turns in closed shards. Abandon the slow ones."""

        def has_finished() -> object:
            return self.writer.error or (is_done() and not self.host.owner.departing)

        if not await self.until(has_finished, _TURN_GRACE):
            self.host.owner.abandon_departing(time.monotonic())
            self._drive()
            await self.until(has_finished, _DRAIN_TIMEOUT - _TURN_GRACE)

    async def leave(self) -> None:
        """Drain, let the open calls finish, commit all turns, delete the member's row and stop."""
        host = self.host
        writer = self.writer
        with trio.move_on_after(_EXIT_TIMEOUT if scheduler.exiting else inf):
            await self.drain()
            for hook in self.before_leave:
                await hook()
            await self.until(lambda: writer.error or host.caller.has_only_long_polls, _EXIT_TIMEOUT)
            host.is_closed = True
            host.rebalance(time.monotonic())
            await self._hand_over(lambda: not host.membership.me.id)
        self.stop()

    def stop(self) -> None:
        """Stop at once. Uncommitted turns are lost, and open calls fail."""
        if self.is_stopped:
            return
        self.is_stopped = True
        self._scope.cancel()
        if not self.writer.has_left:
            self.host.announce_stop()
        self._flush()
        self.writer.discard(_STOPPED)
        self.host.fail_calls(protocol.UNAVAILABLE, _STOPPED)
        for batch in self._batches.values():
            for token, (process, _) in batch.waiting.items():
                process.resume(token, None)
        self._expire_at(inf)
        self._drive()
        self.notify()


def _run_inline(turn: Turn) -> None:
    run: Callable[[], None] = turn.run_inline
    for instrument in INSTRUMENTS:
        run = instrument.inline_turn_started(turn, run)
    # Without a running process, nothing that the handler calls can park the stack or preempt it.
    running = scheduler.running
    scheduler.running = None
    RUNNING[None] = turn
    try:
        run()
    except Exception as failure:
        turn.fail(report(failure))
    except (SystemExit, KeyboardInterrupt) as request:
        turn.fail_by_exit()
        scheduler.hooks.stop(request)
    finally:
        del RUNNING[None]
        if HELD:
            discard(0)
        scheduler.running = running
