"""The entity type that stores the record of each key, and starts the runs of its work.

A record's state is the tuple of its fields, or `()` if the key is unknown. A caller may repeat a
call whose outcome it does not know. A repeated `begin` counts as a further attempt.

The turn that accepts a submission casts the start of a run. One named timer deletes a finished
record, and rejects work whose function no node has after the retention time. For a held key, it
checks that the node of the submitter is still a member. The schemas before 3 stored all work
without a run, so the same check starts a run for such a record, one lease time after the eviction
of the node of its last attempt.
"""

from collections.abc import Callable, Generator
from functools import partial
from math import inf
from time import monotonic, time
from typing import Any, Final, NamedTuple

from meshrt.cluster.terms.stored import encode_term
from meshrt.cluster.wire.statuses import UNAVAILABLE
from meshrt.durable.continuity import record as rules
from meshrt.durable.continuity.event_log import log_event
from meshrt.durable.continuity.record import LOST, NO_CONNECTION, RUNNING, Record
from meshrt.durable.entities.interface.runtime import (
    CallFailed,
    EntityType,
    current_driver,
    entity_failure,
    is_registered,
)
from meshrt.durable.entities.interface.turns import current_turn, defer_effect
from meshrt.durable.store.interface import Message
from meshrt.durable.store.shards import shard_of
from meshrt.durable.workflows import client
from meshrt.durable.workflows.rules.positional import Term, decode_part, encode_part
from meshrt.durable.workflows.rules.record import TYPE_PREFIX, Address, Parent
from meshrt.durable.workflows.rules.requests import ForgetCrashes, Request, StartRun
from meshrt.process.core.run_state import per_run
from meshrt.system import log
lazy from meshrt.durable.entities.interface.runtime import Driver
lazy from meshrt.process.core.process import Process

RETENTION: Final = 86_400_000
"""The retention time of clustered work, for which a finished or claimed key stays taken.

Limit (compatibility, milliseconds): The key is free again, so a further submission is accepted.
"""

CHECK_INTERVAL: Final = 2500
"""The longest time between two checks of a held key, in milliseconds."""

RUN_TYPES: Final = ("(String, String)", "String")
"""The signature of a run. It takes the key and `Record.run_uid`, and returns the error or ""."""

# The time before a failed call is repeated, in milliseconds.
_PAUSE: Final = 250

# The characters of a key that the id of its run repeats for operators. An id has a limit in bytes.
_KEY_IN_ID: Final = 100

_RECORDS: Final = "@cluster"
_TRANSITIONS: Final = ("submitted", "started", "lost", "rejected", "completed")

# For each recent member, the monotonic time at which this node saw that it is gone, or `inf`.
_gone_at: Final[dict[int, float]] = per_run({})


class Reply(NamedTuple):
    """The outcome of the request or "", the record or None, and the node that owns the record."""

    outcome: str
    record: Record | None
    node: str


class Settle(Request[None], tag="settle"):
    """Record the outcome of the run with this `Record.run_uid`. `error` is "" for a success."""

    run_uid: str
    error: str


class Records:
    """The client for the records. Creating it makes this node host their entity type `type`."""

    def __init__(self, driver: Driver) -> None:
        self.driver = driver
        self.type = records = EntityType(
            _RECORDS, lambda _me, _key: (), key_type="String", state_type="ClusterRecord"
        )
        records.is_idempotent = True
        self._clients = {
            name: records.call(name, handler, inline=True) for name, handler in _HANDLERS.items()
        }
        records.cast(Settle.TAG, _settle, inline=True)
        records.cast("check", _check, inline=True)
        driver.on_snapshot.append(self._note_departures)

    def _note_departures(self) -> None:
        now = monotonic()
        for member, since in list(_gone_at.items()):
            _gone_at[member] = min(since, now)
            if now - since > 2 * self.driver.settings.lease:
                del _gone_at[member]
        _gone_at.update(dict.fromkeys(self.driver.membership.members, inf))

    def call(
        self, me: Process, seconds: float, handler: str, key: str, *arguments: Any
    ) -> Generator[Any, Any, Reply]:
        """Call a handler of the record `key`, and retry for `seconds`. Raises `CallFailed`.

        A call without a timeout also outlasts failures that need an operator, such as a full
        disk. It returns no record if the node stops first.
        """
        deadline = monotonic() + seconds
        while not self.driver.is_stopped:
            timeout = None if seconds == inf else (deadline - monotonic()) * 1000
            try:
                reply = yield from self._clients[handler](me, key, *arguments, timeout=timeout)
                outcome, state, node, *_ = reply
                return Reply(outcome, _record(state), node)
            except CallFailed as failure:
                is_final = not failure.is_transient and seconds < inf
                if is_final or monotonic() + _PAUSE / 1000 >= deadline:
                    raise
            yield from me.sleep(_PAUSE)
        return Reply("", None, "")

    def submit(
        self, me: Process, seconds: float, key: str, new: Record, is_startup: bool
    ) -> Generator[Any, Any, Reply]:
        """Submit the record `new` with `call`. Work that this node has is never "undefined"."""
        deadline, type_ = monotonic() + seconds, TYPE_PREFIX + workflow_name(new.work, is_startup)
        while True:
            reply = yield from self.call(me, seconds, "submit", key, encode_part(new), is_startup)
            if reply.outcome != "undefined" or not is_registered(type_):
                return reply
            # The owner's view is older than this node's admission.
            if (seconds := deadline - monotonic() - _PAUSE / 1000) <= 0:
                raise entity_failure("Continuity.submit", UNAVAILABLE, "it timed out")
            yield from me.sleep(_PAUSE)


def workflow_name(work: str, is_startup: bool) -> str:
    """Return the name of the workflow that runs a function as keyed work or at startup."""
    return f"{'@startup' if is_startup else _RECORDS} {work}"


def _record(state: Term) -> Record | None:
    return decode_part(Record, state) if state else None


def _run_address(key: str, record: Record) -> Address:
    name = workflow_name(record.work, bool(record.life))
    return Address(TYPE_PREFIX + name, f"{key[:_KEY_IN_ID]}/{record.run_uid}")


def _is_hosted(record: Record) -> bool:
    membership, (type_, _) = current_driver().membership, _run_address("", record)
    return any(type_ in member.types for member in (membership.me, *membership.others()))


# Handlers.


def _submit(_me: object, state: Term, fields: Term, is_startup: bool) -> tuple[Term, Term]:
    new = decode_part(Record, fields)
    life = current_driver().life if is_startup else 0
    new = new._replace(life=life, since=_now(), runs=1 if new.work else 0)
    record, outcome = rules.submit(_record(state), new)
    if record is new and new.work and not _is_hosted(new):
        return _reply(state, "undefined")
    if is_startup and outcome == "duplicate" and record.runs and not record.is_finished:
        turn = current_turn("submit")
        client.cast(turn, _run_address(str(turn.key), record), ForgetCrashes())
    return _reply(_store(state, record), outcome)


def _status(_me: object, state: Term) -> tuple[Term, Term]:
    return _reply(state)


def _begin(
    _me: object, state: Term, run: str, member: int, node: str, limit: int
) -> tuple[Term, Term]:
    begun = _apply(state, rules.begin, run, member, node, limit, current_driver().life)
    return _reply(state) if begun is state else _reply(begun, "accepted", with_payload=True)


def _finish(_me: object, state: Term, attempt: str, error: str) -> tuple[Term, Term]:
    return _reply(_apply(state, rules.finish, attempt, error))


_HANDLERS: Final[dict[str, Callable[..., tuple[Term, Term]]]] = {
    "submit": _submit,
    "status": _status,
    "begin": _begin,
    "finish": _finish,
}


def _settle(_me: object, state: Term, term: Term) -> Term:
    request = Settle.from_term(term)
    return _apply(state, rules.settle, request.run_uid, request.error)


def _check(_me: object, state: Term) -> Term:
    """Handle the record's timer."""
    record = _record(state)
    if record is None or record.is_finished:
        current_turn("check").delete()
        return state
    if record.runs:
        checked = record if _is_hosted(record) else rules.abandon(record)
    else:
        members = current_driver().membership.members
        checked = rules.check_member(record, members, _now(), RETENTION)
    _schedule(checked)
    return _store(state, checked)


def _apply(state: Term, rule: Callable[..., Record], *arguments: Any) -> Term:
    return _store(state, rule(decode_part(Record, state), *arguments)) if state else state


def _reply(state: Term, outcome: str = "", *, with_payload: bool = False) -> tuple[Term, Term]:
    record = None if with_payload else _record(state)
    reply_state = encode_part(record._replace(payload="")) if record else state
    return state, (outcome, reply_state, current_driver().membership.me.node)


def _store(state: Term, record: Record) -> Term:
    """Return the state for `record`. Start its run if that is new, and log its transition."""
    before = _record(state)
    if record == before:
        return state
    turn = current_turn("Continuity")
    key, is_new = str(turn.key), before is None or before.run_uid != record.run_uid
    if is_new and record.runs:
        data = encode_term((key, record.run_uid))
        parent = Parent(_RECORDS, key, record.run_uid, 0)
        client.cast(turn, _run_address(key, record), StartRun(*RUN_TYPES, data, parent))
    if is_new or record.is_finished:
        _schedule(record)
    if before is not None and before.phase == RUNNING and before.attempt != record.attempt:
        defer_effect(partial(_log, key, before._replace(phase=LOST)))
    if before is None or (before.attempt_id, before.phase) != (record.attempt_id, record.phase):
        defer_effect(partial(_log, key, record))
    return encode_part(record)


def _log(key: str, record: Record) -> None:
    attempt, error = record.attempt_id, record.error
    log_event(_TRANSITIONS[record.phase], key, attempt_id=attempt, node=record.node, error=error)
    # No process has crashed in these cases, so there is no other report.
    if error in (NO_CONNECTION, rules.undefined_work_error(record.work)):
        text = f"the clustered work `{key}` was rejected: {error}"
        log.write("error", text, logger="mesh.node")


def _schedule(record: Record) -> None:
    """Set the record's timer."""
    turn, lease = current_turn("check"), round(current_driver().settings.lease * 1000)
    if record.is_finished and record.life:
        turn.cancel("check")
        return
    if record.is_finished:
        delay = RETENTION
    elif record.runs:
        delay = max(RETENTION, CHECK_INTERVAL)
    elif record.phase == LOST:
        # The wait began with the eviction, which is usually earlier than this check.
        waited = max(monotonic() - _gone_at.get(record.member, inf), 0)
        delay = max(lease - int(waited * 1000), 0)
    else:
        delay = min(lease // 2, CHECK_INTERVAL)
    address = turn.address
    message = Message(*address, shard_of(*address), 0, b"check", "check", "", encode_term(()))
    turn.cast(message, delay)


def _now() -> int:
    return int(time() * 1000)
