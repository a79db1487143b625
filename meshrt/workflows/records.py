"""The entity types that store runs. They apply `rules.lifecycle` to turns.

Each workflow has a type of its own, which only the builds with that workflow host.
"""

from __future__ import annotations

import secrets
from collections.abc import Callable, Generator, Sequence
from dataclasses import replace
from functools import partial
from typing import Any, Final

from meshrt.entities.definition import EntityType
from meshrt.entities.rules.serialization import UnreadableState, decode_term
from meshrt.entities.rules.turn import Incompatible, Refusal, current_turn, defer_effect
from meshrt.observe.providers import PROVIDERS
from meshrt.observe.runtime_metrics import WORKFLOW_RUNS
from meshrt.process.core.process import Process
from meshrt.system.settings import WORKFLOW_RETENTION_MS
from meshrt.system.tracing_switch import is_tracing
from meshrt.workflows import client, logs
from meshrt.workflows.attempt import Assignment
from meshrt.workflows.client import Address
from meshrt.workflows.dispatcher import current_dispatcher
from meshrt.workflows.instrument import INSTRUMENTS
from meshrt.workflows.pages import read_page
from meshrt.workflows.registry import WORKFLOWS, Workflow
from meshrt.workflows.rules import lifecycle, limits
from meshrt.workflows.rules.lifecycle import NOT_FOUND, Lifecycle, Progress
from meshrt.workflows.rules.record import (
    BLOCKED,
    RUNNING,
    SETTLED,
    STATE_TYPE,
    Record,
    State,
    short_name,
)
from meshrt.workflows.rules.slots import Slot

if is_tracing():
    from meshrt.workflows import spans

    spans.install()

__mesh_preload__ = ("meshrt.workflows.admin.dashboard",)

_TIMER: Final = "wake"

# A stored request may overtake the start of its run, so it is retried for about a minute. Any later
# run with that id is unrelated.
_MAX_EARLY_ATTEMPTS: Final = 7


class _Turn:
    """The `lifecycle.Context` of the running turn, whose entity has the state `state`.

    Attributes:
        record: The run, or None if it does not exist.
    """

    def __init__(self, state: State) -> None:
        self._state = state
        self._turn = turn = current_turn("Workflow")
        self._dispatcher = current_dispatcher()
        self._slot: Slot | None = None
        driver = self._dispatcher.driver
        self.record = Record(*state) if state else None
        self._indexed = self.record and (self.record.state, self.record.member)
        self.type, self.id = turn.request.type, str(turn.key)
        self.now = driver.clock.wall()
        self.member, self.node = driver.host.membership.me[:2]
        self.append, self.trim, self.delete = turn.append, turn.trim, turn.delete
        self.release_request = turn.release_request

    @property
    def retention(self) -> int:
        return WORKFLOW_RETENTION_MS.get()

    @property
    def may_compensate(self) -> bool:
        return WORKFLOWS[self.type].may_compensate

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

    def check_client(self, data: bytes, types: tuple[str, str] | None = None) -> None:
        """Raise `Incompatible` for a client's value or start with which the run would block.

        A member's request is stored anyway, because a node with its build can continue the run.
        """
        if not self._turn.request.client:
            return
        workflow = WORKFLOWS[self.type]
        if types not in (None, (workflow.parameters, workflow.result_type)):
            raise Incompatible("the workflow has another signature in the owner's build")
        try:
            decode_term(data)
        except UnreadableState as error:
            raise Incompatible(f"the owner cannot read the arguments: {error}") from None

    def hosts(self) -> Sequence[int]:
        membership = self._dispatcher.driver.host.membership
        members = (membership.me, *membership.others())
        return [member.id for member in members if self.type in member.types and not member.leaving]

    def new_uid(self) -> str:
        return secrets.token_hex(16)

    def admit(self, lane: str) -> int:
        self._slot = self._dispatcher.admit((self.type, lane))
        return 0 if self._slot is None else self._slot.attempt

    def cast(self, type: str, id: str, handler: str, *arguments: Any) -> None:
        client.cast(self._turn, (type, id), handler, arguments)

    def set_timer(self, ms: int | None) -> None:
        if ms is None:
            self._turn.cancel(_TIMER)
        else:
            message = client.message_to((self.type, self.id), "wake", (), _TIMER.encode())
            self._turn.cast(message, ms)

    def warn(self, text: str) -> None:
        address = self.type, self.id
        line = f"{logs.title(address)} {text}"
        defer_effect(partial(logs.write_failure, "warning", "likely mistakes", address, line))

    def execute_new_run(self, arguments: bytes) -> None:
        """Start the executor of a new run now, so that its first advance shares this commit."""
        slot, self._slot = self._slot, None
        if slot is not None:
            record = self.existing
            entry = lifecycle.input_entry(record, arguments, self.now)
            self._dispatcher.assign((self.type, self.id), Assignment(replace(record), slot, entry))

    def finish(self) -> State:
        """Return the new state. Index it, and start the attempt that the turn has begun."""
        record = self.record
        if self._slot is not None:
            self._dispatcher.claim((self.type, self.id), self._slot)
        if record is None:
            return self._state
        if (record.state, record.member) != self._indexed:
            self._turn.index(*record.indexed)
            defer_effect(partial(self._on_committed, record))
            if record.state in SETTLED and (on_settled := WORKFLOWS[self.type].on_settled):
                on_settled(record)
                self.delete()
        state = record.to_state()
        return self._state if state == self._state else state

    def _on_committed(self, record: Record) -> None:
        self._dispatcher.on_indexed(self.type, record.state, record.since)
        name, address = short_name(self.type), (self.type, self.id)
        if not self._state:
            WORKFLOW_RUNS.add((name, "started"))
        if record.state in SETTLED:
            WORKFLOW_RUNS.add((name, record.state))
            for instrument in INSTRUMENTS:
                instrument.run_settled(address, record)
        if record.state == BLOCKED and WORKFLOWS[self.type].on_settled is None:
            text = (
                f"{logs.title(address)} is blocked: {record.error}. Fix the cause and run "
                f"`meshc workflows resume {name} ID`, or run `meshc workflows cancel {name} ID`"
            )
            logs.write_failure("error", "blocked runs", address, text)


# Requests of programs and operators.


def _start(turn: _Turn, parameters: str, result: str, data: bytes, parent: tuple[Any, ...]) -> None:
    trace = ""
    if turn.record is None:
        turn.check_client(data, (parameters, result))
        for instrument in INSTRUMENTS:
            trace = instrument.run_started((turn.type, turn.id), trace)
    turn.record = lifecycle.start(turn, turn.record, parameters, result, data, parent, trace)
    turn.execute_new_run(data)


def _signal(turn: _Turn, name: str, data: bytes) -> None:
    turn.check_client(data)
    turn.rules.signal(name, data)


def _cancel(turn: _Turn, is_forced: bool, parent: str) -> None:
    # A child may have expired before its parent's request arrives.
    if turn.record is not None or not parent:
        turn.rules.cancel(is_forced, parent)


def _resume(turn: _Turn) -> None:
    turn.rules.resume()


def _status(turn: _Turn) -> State:
    return replace(turn.existing, result=b"").to_state()


def _result(turn: _Turn) -> State:
    return turn.existing.to_state()


def _is_settled(state: State | None, _arguments: object) -> bool:
    return not state or Record(*state).state in SETTLED


# Requests of executors.


def _claim(turn: _Turn, member: int, node: str, attempt: int) -> State:
    is_current = turn.record is not None and turn.rules.claim(member, node, attempt)
    return turn.existing.to_state() if is_current else ()


def _lose(turn: _Turn, member: int, is_alone: bool) -> None:
    if turn.record is not None:
        turn.rules.lose(member, WORKFLOWS[turn.type].max_crashes, is_alone)


def _advance(
    turn: _Turn, progress: tuple[Any, ...], command: str, arguments: tuple[Any, ...]
) -> tuple[str, int, int, int, str, str]:
    if (record := turn.record) is None:
        return lifecycle.STOPPED, 0, 0, 0, "", ""
    base = record.base
    verdict = turn.rules.advance(Progress(*progress), command, arguments)
    if record.base != base:
        for instrument in INSTRUMENTS:
            record.trace = instrument.run_restarted((turn.type, turn.id), record)
    return verdict, record.reached, record.failures, record.crashes, record.error, record.trace


def _is_cancelled(state: State | None, _arguments: object) -> bool:
    return not state or Record(*state).must_cancel


# Stored messages of runs and limiters.


def _wake(turn: _Turn) -> None:
    if turn.record is not None:
        turn.rules.wake()


def _grant(turn: _Turn, step: str, ticket: str) -> None:
    if turn.record is None or not turn.rules.grant(ticket):
        turn.cast(limits.TYPE, step, "release", ticket)


def _subscribe(turn: _Turn, watcher: Address) -> None:
    if turn.record is None:
        turn.cast(*watcher, "notify")
    else:
        turn.rules.subscribe(watcher)


def _notify(turn: _Turn) -> None:
    if turn.record is not None:
        turn.rules.notify()


def _notify_page(me: Process, state: State, arguments: tuple[int]) -> Generator[Any, Any, State]:
    (stop,) = arguments
    record = Record(*state) if state else None
    if record is None or not record.stored_pages or record.stored_pages.start >= stop:
        return state
    position = record.stored_pages.start
    watchers = yield from read_page(me, record.watcher_stream, position, "the awaiting runs")
    turn = _Turn(state)
    turn.rules.notify_page(watchers, stop)
    return turn.finish()


def _disown(turn: _Turn, uid: str, base: int, child: Address, child_uid: str) -> None:
    if turn.record is None or not turn.rules.may_await(uid, base):
        turn.cast(*child, "expire", child_uid)


def _forget_crashes(turn: _Turn) -> None:
    if turn.record is not None:
        turn.record.crashes = 0


def _expire(turn: _Turn, uid: str) -> None:
    if turn.record is not None and turn.record.uid == uid:
        turn.delete()


_HANDLERS: Final[dict[str, Callable[..., Any]]] = {
    "start": _start,
    "signal": _signal,
    "cancel": _cancel,
    "resume": _resume,
    "status": _status,
    "result": _result,
    "await": _result,
    "claim": _claim,
    "lose": _lose,
    "advance": _advance,
    "await_cancellation": lambda _turn: None,
    "wake": _wake,
    "grant": _grant,
    "subscribe": _subscribe,
    "notify": _notify,
    "disown": _disown,
    "forget_crashes": _forget_crashes,
    "expire": _expire,
}
_GUARDS: Final = {"await": _is_settled, "await_cancellation": _is_cancelled}


def _handler(function: Callable[..., Any]) -> Callable[..., tuple[State, Any]]:
    def handle(_me: object, state: State, arguments: tuple[Any, ...]) -> tuple[State, Any]:
        turn = _Turn(state)
        reply = function(turn, *arguments)
        return turn.finish(), reply

    return handle


async def _reply_to_dashboard(*query: Any) -> dict[str, Any]:
    # Only a node is ever asked.
    from meshrt.workflows.admin import dashboard

    return await dashboard.handle_query(*query)


PROVIDERS.query_runs = _reply_to_dashboard


def host(workflow: Workflow) -> EntityType:
    """Register a workflow, make this program host its runs, and return their type."""
    WORKFLOWS[workflow.type] = workflow
    records = EntityType(
        workflow.type, lambda _me, _key: (), key_type="String", state_type=STATE_TYPE
    )
    # A run that waits must not use memory.
    records.stays_active = lambda state: bool(state) and Record(*state).state == RUNNING
    for name, function in _HANDLERS.items():
        records.call(name, _handler(function), inline=True, guard=_GUARDS.get(name))
    records.cast("notify_page", _notify_page, suspends=True)
    return records
