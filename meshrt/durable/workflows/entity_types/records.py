"""The entity types that store runs. They apply `rules.lifecycle` to turns.

Each workflow has a type of its own, which only the builds with that workflow host.
"""

import secrets
from collections.abc import Callable, Generator, Sequence
from dataclasses import replace
from functools import partial
from typing import Any, Final

from meshrt.cluster.terms.stored import TOO_LARGE_REMEDY, UnreadableState, decode_term
from meshrt.durable.entities.interface.runtime import EntityType, current_driver
from meshrt.durable.entities.interface.turns import (
    Incompatible,
    Refusal,
    current_turn,
    defer_effect,
)
from meshrt.durable.schema.source_names import SOURCE_NAMES
from meshrt.durable.store.interface import JournalRange, StoreError
from meshrt.durable.store.shards import shard_of
from meshrt.durable.workflows import client
from meshrt.durable.workflows.engine import logs
from meshrt.durable.workflows.engine.attempt import Assignment
from meshrt.durable.workflows.engine.instrument import INSTRUMENTS
from meshrt.durable.workflows.entity_types.expiry import current_expiry
from meshrt.durable.workflows.monitoring import census
from meshrt.durable.workflows.registry import WORKFLOWS, Workflow
from meshrt.durable.workflows.rules import lifecycle, limits, requests
from meshrt.durable.workflows.rules.commands import (
    STOPPED,
    Advance,
    AdvanceReply,
    Emit,
    Fail,
)
from meshrt.durable.workflows.rules.journal import STEP
from meshrt.durable.workflows.rules.lifecycle import NOT_FOUND, Lifecycle
from meshrt.durable.workflows.rules.options import without_options
from meshrt.durable.workflows.rules.positional import Term, decode_parts
from meshrt.durable.workflows.rules.record import (
    BLOCKED,
    FINISHED,
    FORCED,
    RUNNING,
    SETTLED,
    STATE_TYPE,
    WAITING,
    Address,
    Failures,
    LaneState,
    Record,
    SignalCount,
    has_state,
    short_name,
    uid_of,
)
from meshrt.durable.workflows.rules.remedies import remedies
from meshrt.durable.workflows.rules.slots import Lane, Slot
from meshrt.durable.workflows.rules.streams import AwaitStream, ReadStream
from meshrt.durable.workflows.scheduling.dispatcher import current_dispatcher
from meshrt.durable.workflows.storage import journals, reader
from meshrt.process.core.process import Process
from meshrt.process.observe.providers import PROVIDERS
from meshrt.process.observe.runtime_metrics import (
    WORKFLOW_RUNS,
    WORKFLOW_STEPS,
    WORKFLOW_UNREAD_SIGNALS,
)
from meshrt.system.redaction import abbreviate
from meshrt.system.settings import WORKFLOW_RETENTION_MS
from meshrt.system.tracing_switch import is_tracing
from meshrt.values.preemption_marks import preemptible_passthrough
lazy from meshrt.durable.workflows.admin import dashboard

if is_tracing():
    from meshrt.durable.workflows.monitoring import spans

    spans.install()

__mesh_preload__ = ("meshrt.durable.workflows.admin.dashboard",)

_TIMER: Final = "wake"

_MAX_EARLY_ATTEMPTS: Final = 7
"""The attempts to deliver a stored request, such as a signal from an entity's handler, to a run
that does not exist. They take about a minute.

Limit (workflows, attempts): The request is set aside, and `meshc entities failed` lists it.

A stored request may overtake the start of its run. Any later run with that id is unrelated.

A stored start that conflicts with an existing run is set aside after one attempt.
"""

# The characters of the list of unread signals in a line of the log.
_MAX_LISTING: Final = 500


@preemptible_passthrough
def check_values(workflow: Workflow, data: bytes, types: tuple[str, str] | None) -> None:
    """Raise `Incompatible` unless `data` is readable, and any `types` are those of `workflow`."""
    if types not in (None, (workflow.parameters, workflow.result_type)):
        raise Incompatible("the workflow has another signature in the owner's build")
    try:
        decode_term(data)
    except UnreadableState as error:
        raise Incompatible(f"the owner cannot read the arguments: {error}") from None


class _Turn:
    """The `lifecycle.Context` of the running turn, whose entity has the state `state`.

    Attributes:
        record: The run, or None if it does not exist.
        is_cause_logged: Whether the log has an error for the failure that blocks the run.
    """

    def __init__(self, state: Term) -> None:
        self.is_cause_logged = False
        self._state = state
        self._turn = turn = current_turn("Workflow")
        self._dispatcher = current_dispatcher()
        self._slot: Slot | None = None
        driver = self._dispatcher.driver
        self.record = Record.from_term(state) if state else None
        self._indexed = self.record and _place_of(self.record)
        self._expiry = self.record.result.expiry if self.record and self.record.result else 0
        self._was_waiting = has_state((WAITING,), state)
        type_, _ = turn.address
        self.address = Address(type_, str(turn.key))
        self.now = driver.clock.wall()
        self.arrival = min(turn.message.sent, self.now) if turn.message else self.now
        self.member = driver.membership.me.id
        self.node = driver.membership.me.node
        self.new_ticket = self._dispatcher.tickets.__next__
        self.append = turn.append
        self.trim = turn.trim
        self.delete = turn.delete
        self.release_request = turn.release_request

    @property
    def retention(self) -> int:
        return WORKFLOW_RETENTION_MS.get()

    @property
    def may_compensate(self) -> bool:
        return WORKFLOWS[self.address.type].may_compensate

    @property
    def is_paused(self) -> bool:
        return self._dispatcher.is_paused(self.address.type)

    @property
    def obstacle(self) -> str:
        """The reason why the run waits until an operator acts, or ""."""
        return self._dispatcher.obstacle(self.address.type, self.existing)

    @property
    def existing(self) -> Record:
        """The run. Raises `Refusal` if it does not exist."""
        if self.record is None:
            raise Refusal(NOT_FOUND, max_attempts=_MAX_EARLY_ATTEMPTS)
        return self.record

    @property
    def rules(self) -> Lifecycle:
        """The transitions of the run. Raises `Refusal` if it does not exist."""
        return Lifecycle(self.existing, self)

    @preemptible_passthrough
    def check_value(self, data: bytes, types: tuple[str, str] | None = None) -> None:
        """Raise `Refusal` for a value that is too large for the store, or would block the run.

        A member's value of another type is stored, because a node with its build can read it.
        """
        if len(data) > (limit := self._dispatcher.driver.settings.max_value):
            text = f"the value has {len(data)} bytes, but the limit of this store is {limit}"
            raise Refusal(f"{text}. {TOO_LARGE_REMEDY}", max_attempts=1)
        if self._turn.is_for_client:
            check_values(WORKFLOWS[self.address.type], data, types)

    def hosts(self) -> Sequence[int]:
        membership = self._dispatcher.driver.membership
        members = (membership.me, *membership.others())
        return [
            member.id
            for member in members
            if self.address.type in member.types and not member.leaving
        ]

    def new_uid(self) -> str:
        return secrets.token_hex(16)

    def admit(self, lane: LaneState, role: str) -> int:
        self._slot = self._dispatcher.admit(
            Lane(self.address.type, lane, role), is_new=not self._state
        )
        return 0 if self._slot is None else self._slot.attempt

    def cast(self, address: Address, request: requests.Request[object]) -> None:
        client.cast(self._turn, address, request)

    def set_timer(self, ms: int | None) -> None:
        if ms is None:
            self._turn.cancel(_TIMER)
        else:
            message = client.message_to(self.address, requests.Wake(), _TIMER.encode())
            self._turn.cast(message, ms)

    def warn(self, text: str) -> None:
        address = self.address
        line = f"{logs.title(address)} {text}"
        defer_effect(partial(logs.write_failure, "warning", "likely mistakes", address, line))

    def report_unread(self, signals: Sequence[SignalCount], *, is_late: bool) -> None:
        address = self.address
        name = short_name(address.type)
        listing = ", ".join(f"{signal.unread} of `{signal.name}`" for signal in signals)
        event = (
            "had finished when a signal arrived" if is_late else "has finished with unread signals"
        )
        line = (
            f"{logs.title(address)} {event}: {abbreviate(listing, _MAX_LISTING)}. "
            f"`meshc workflows show {name} ID` prints the values"
        )
        defer_effect(partial(logs.write_failure, "warning", "unread signals", address, line))
        count = sum(signal.unread for signal in signals)
        defer_effect(partial(WORKFLOW_UNREAD_SIGNALS.add, (name,), count))

    def execute_new_run(self, arguments: bytes) -> None:
        """Start the executor of a new run now, so that its first advance shares this commit."""
        slot = self._slot
        self._slot = None
        if slot is not None:
            record = self.existing
            entry = lifecycle.input_entry(record, arguments, self.now)
            self._dispatcher.assign(self.address, Assignment(replace(record), slot, entry))

    def finish(self) -> Term:
        """Return the new state. Index it, and start the attempt that the turn has begun."""
        record = self.record
        if self._slot is not None:
            self._dispatcher.claim(self.address, self._slot)
        if record is None:
            return self._state
        if (is_waiting := record.state == WAITING) != self._was_waiting:
            change = 1 if is_waiting else -1
            defer_effect(partial(census.note_wait, self._turn.address, change))
        if record.result and record.result.expiry != self._expiry:
            self._turn.index(*record.indexed)
            shard = shard_of(*self._turn.address)
            defer_effect(partial(current_expiry().expect, shard, record.result.expiry))
        if _place_of(record) != self._indexed:
            self._turn.index(*record.indexed)
            defer_effect(partial(self._on_committed, record))
            if record.state in SETTLED and (on_settled := WORKFLOWS[self.address.type].on_settled):
                on_settled(record)
                self.delete()
        state = record.to_term()
        return self._state if state == self._state else state

    def _on_committed(self, record: Record) -> None:
        self._dispatcher.on_indexed(self.address, record)
        if record.is_stranded and set(self.hosts()).difference(record.refused):
            # A host has joined during the commit.
            self._dispatcher.revisits.restart()
        name = short_name(self.address.type)
        address = self.address
        if not self._state:
            WORKFLOW_RUNS.add((name, "started"))
        if record.state in SETTLED:
            WORKFLOW_RUNS.add((name, record.state))
            if record.is_failed:
                WORKFLOW_RUNS.add((name, "failed"))
            for instrument in INSTRUMENTS:
                instrument.run_settled(address, record)
        if WORKFLOWS[address.type].on_settled is not None:
            return
        if record.is_failed:
            text = f"{logs.title(address)} has failed: {record.error}"
            logs.write_failure("warning", "failed runs", address, text)
        elif record.state == BLOCKED:
            advice = map(str, remedies(address, record))
            text = ". ".join([f"{logs.title(address)} is blocked: {record.error}", *advice])
            # An error tracker should get one event for one failure.
            level = "warning" if self.is_cause_logged else "error"
            logs.write_failure(level, "blocked runs", address, text)


def _place_of(record: Record) -> tuple[str, int, str]:
    """Return the fields whose change rewrites the run's row in the index."""
    return record.state, record.fence.member if record.fence else 0, record.queue


_Reply = Term | str | None

# The inline handlers by their tags. Each returns the new state and the encoded reply.
_HANDLERS: Final[dict[str, Callable[[object, Term, Term], tuple[Term, _Reply]]]] = {}


def _handles[Q: requests.Request[object]](
    cls: type[Q],
) -> Callable[[Callable[[_Turn, Q], _Reply]], None]:
    """Return a decorator that registers the handler of the requests of this class."""

    def register(function: Callable[[_Turn, Q], _Reply]) -> None:
        @preemptible_passthrough
        def handle(_me: object, state: Term, term: Term) -> tuple[Term, _Reply]:
            turn = _Turn(state)
            reply = function(turn, cls.from_term(term))
            return turn.finish(), reply

        _HANDLERS[cls.TAG] = handle

    return register


def _forward[Q: requests.Request[object]](
    cls: type[Q], transition: Callable[[Lifecycle, Q], None]
) -> None:
    """Register a handler that only applies `transition`, and ignores a run that does not exist."""

    @_handles(cls)
    def apply(turn: _Turn, request: Q) -> None:
        if turn.record is not None:
            transition(turn.rules, request)


# Requests of programs and operators.


@_handles(requests.StartRun)
@preemptible_passthrough
def _start(turn: _Turn, request: requests.StartRun) -> None:
    trace = ""
    if turn.record is None:
        turn.check_value(request.arguments, (request.parameters, request.result_type))
        for instrument in INSTRUMENTS:
            trace = instrument.run_started(turn.address, trace)
    turn.record = lifecycle.start(turn, turn.record, request, trace)
    turn.execute_new_run(request.arguments)


@_handles(requests.SignalRun)
@preemptible_passthrough
def _signal(turn: _Turn, request: requests.SignalRun) -> str | None:
    turn.check_value(request.data)
    turn.rules.signal(request.name, request.data)
    return turn.existing.state if turn.existing.state in FINISHED else None


@_handles(requests.CancelRun)
def _cancel(turn: _Turn, request: requests.CancelRun) -> str | None:
    # A child may have expired before its parent's request arrives.
    if turn.record is None and request.parent_uid:
        return None
    turn.rules.cancel(request.is_forced, request.parent_uid)
    return turn.existing.state if turn.existing.is_too_late_to_cancel else None


@_handles(requests.ResumeRun)
def _resume(turn: _Turn, _request: requests.ResumeRun) -> None:
    turn.rules.resume()


@_handles(requests.ReadStatus)
def _status(turn: _Turn, _request: requests.ReadStatus) -> Term:
    status = replace(turn.existing)
    if result := status.result:
        status.result = replace(result, data=b"")
    if obstacle := turn.obstacle:
        status.failures = replace(status.failures or Failures(), error=obstacle)
    return status.to_term()


@_handles(requests.ReadResult)
def _result(turn: _Turn, _request: requests.ReadResult) -> Term:
    return turn.existing.to_term()


@_handles(requests.AwaitResult)
def _await(turn: _Turn, _request: requests.AwaitResult) -> Term:
    return turn.existing.to_term()


def _is_settled(state: Term | None, _request: object) -> bool:
    return not state or has_state(SETTLED, state)


def _read_stream(_me: object, state: Term, term: Term) -> tuple[Term, Term]:
    # Each reader asks after each commit of values, so this does not decode the record.
    if not state:
        raise Refusal(NOT_FOUND)
    return state, ReadStream.from_term(term).status(state).to_term()


_HANDLERS[ReadStream.TAG] = _HANDLERS[AwaitStream.TAG] = _read_stream


# Requests of executors.

_forward(requests.NoteOutage, lambda rules, request: rules.note_outage(request.member))
_forward(requests.Excuse, lambda rules, request: rules.excuse(request.member, request.cause))
_forward(requests.Revisit, lambda rules, request: rules.revisit(request.version))
_forward(requests.ReportWait, Lifecycle.report_wait)
_forward(Emit, Lifecycle.emit)


@_handles(requests.Claim)
def _claim(turn: _Turn, request: requests.Claim) -> Term:
    attempt = request.member, request.node, request.attempt
    if turn.record is not None and turn.rules.claim(*attempt, request.lane):
        return turn.record.to_term()
    return ()


@_handles(requests.Lose)
def _lose(turn: _Turn, request: requests.Lose) -> None:
    if (record := turn.record) is None:
        return
    is_current = record.fence is not None and record.fence.member == request.member
    if is_current and record.operation and record.operation.kind == STEP:
        labels = short_name(turn.address.type), short_name(record.operation.name), "lost"
        defer_effect(partial(WORKFLOW_STEPS.add, labels))
    turn.rules.lose(request.member, WORKFLOWS[turn.address.type].max_crashes, request.is_alone)


@_handles(Advance)
def _advance(turn: _Turn, request: Advance) -> Term:
    if (record := turn.record) is None:
        return AdvanceReply(STOPPED).to_term()
    base = record.base
    turn.is_cause_logged = isinstance(request.command, Fail) and request.command.is_logged
    verdict = Lifecycle(record, turn).advance(request.progress, request.command)
    if record.base != base:
        for instrument in INSTRUMENTS:
            record.trace = instrument.run_restarted(turn.address, record)
    return AdvanceReply(
        verdict, record.reached, record.trace, record.failures, record.is_stopping_children
    ).to_term()


@_handles(requests.AwaitCancellation)
def _await_cancellation(_turn: _Turn, _request: requests.AwaitCancellation) -> None:
    """Only reply. The guard has done the waiting."""


def _is_cancelled(state: Term | None, request: Term) -> bool:
    if not state:
        return True
    record = Record.from_term(state)
    if requests.AwaitCancellation.from_term(request).is_forced:
        return record.cancellation == FORCED
    return record.must_cancel


# Stored messages of runs and limiters.

_forward(requests.Wake, lambda rules, _request: rules.wake())
_forward(requests.Dismiss, lambda rules, request: rules.dismiss(request.limiter))
_forward(requests.Notify, lambda rules, _request: rules.notify())
_forward(requests.CheckExpiry, lambda rules, _request: rules.check_expiry())


@_handles(requests.Grant)
def _grant(turn: _Turn, request: requests.Grant) -> None:
    permit = request.permit
    if turn.record is None or not turn.rules.grant(permit, request.is_shared):
        limiter = Address(limits.TYPE, permit.limiter)
        turn.cast(limiter, limits.ReturnPermit(turn.address.type, permit.number))


@_handles(requests.CheckPermit)
def _check_permit(turn: _Turn, request: requests.CheckPermit) -> None:
    permit = request.limiter, request.number
    if turn.record is None or not turn.rules.check_permit(*permit, request.is_shared):
        turn.cast(Address(limits.TYPE, request.limiter), limits.NoteMissing(request.number))


@_handles(requests.Subscribe)
def _subscribe(turn: _Turn, request: requests.Subscribe) -> None:
    if turn.record is None:
        turn.cast(request.watcher, requests.Notify())
    elif request.parent_uid:
        turn.rules.subscribe_parent(request.watcher, request.parent_uid)
    else:
        turn.rules.subscribe(request.watcher)


def _notify_page(me: Process, state: Term, term: Term) -> Generator[Any, Any, Term]:
    stop = requests.NotifyPage.from_term(term).stop
    record = Record.from_term(state) if state else None
    if record is None or not record.stored_pages or record.stored_pages.start >= stop:
        return state
    page = record.stored_pages.start
    wanted = JournalRange(*current_turn("Workflow").address, record.watcher_stream, page, 1)
    try:
        rows = yield from journals.try_read(me, current_driver(), wanted)
        if not rows or rows[0].position != page:
            raise UnreadableState("it is missing")
        watchers = decode_parts(Address, decode_term(journals.data_of(rows[0])))
    except (StoreError, UnreadableState) as error:
        raise Refusal(f"a page of the awaiting runs cannot be read: {error}") from None
    turn = _Turn(state)
    turn.rules.notify_page(watchers, stop)
    return turn.finish()


@_handles(requests.Disown)
def _disown(turn: _Turn, request: requests.Disown) -> None:
    if turn.record is None or not turn.rules.may_await(request.uid, request.base):
        turn.cast(request.child, requests.Expire(request.child_uid))


@_handles(requests.ForgetCrashes)
def _forget_crashes(turn: _Turn, _request: requests.ForgetCrashes) -> None:
    if turn.record is not None and turn.record.failures:
        turn.record.failures.crashes = 0


@_handles(requests.Expire)
def _expire(turn: _Turn, request: requests.Expire) -> None:
    if turn.record is not None and turn.record.uid == request.uid:
        turn.delete()


_GUARDS: Final[dict[str, Callable[..., bool]]] = {
    requests.AwaitResult.TAG: _is_settled,
    requests.AwaitCancellation.TAG: _is_cancelled,
    AwaitStream.TAG: reader.has_news,
}


async def _reply_to_dashboard(*query: Any) -> dict[str, Any]:
    return await dashboard.handle_query(*query)


PROVIDERS.query_runs = _reply_to_dashboard


def host(workflow: Workflow) -> EntityType:
    """Register a workflow, make this program host its runs, and return their type."""
    WORKFLOWS[workflow.type] = workflow
    records = EntityType(
        workflow.type,
        lambda _me, _key: (),
        key_type="String",
        state_type=STATE_TYPE,
        source_name=SOURCE_NAMES.get((workflow.type, ""), ""),
    )
    # A run that waits must not use memory.
    records.stays_active = partial(has_state, (RUNNING,))
    records.incarnation_of = uid_of
    records.on_deleted = census.note_deletion
    records.compared_arguments = without_options
    for tag, handler in _HANDLERS.items():
        records.call(tag, handler, inline=True, guard=_GUARDS.get(tag))
    records.cast(requests.NotifyPage.TAG, _notify_page, suspends=True)
    return records
