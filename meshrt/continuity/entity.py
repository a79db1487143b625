"""The entity types of clustered work.

Each key has an entity that stores its record. Each `@cluster` function also has a stateless entity
type, which only the builds with that function host. A waiting record casts to that type, so
placement selects a node that can run the work.

A record's state is the tuple of its fields, or `()` if the key is unknown. All handlers are
idempotent, so a caller may repeat a call whose outcome it does not know.
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from functools import partial
from math import inf
from time import monotonic, time
from typing import TYPE_CHECKING, Any, Final

from meshrt import log
from meshrt.continuity import record as rules
from meshrt.continuity.event_log import log_event
from meshrt.continuity.record import LOST, NO_CONNECTION, WAITING, Record
from meshrt.entities.definition import EntityType
from meshrt.entities.errors import EntityCallFailed
from meshrt.entities.rules.placement import shard_of
from meshrt.entities.rules.serialization import encode_term
from meshrt.entities.rules.turn import current_turn, defer_effect
from meshrt.entities.runtime import current_driver
from meshrt.entities.store.interface import Message
from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.run_state import per_run
from meshrt.system.settings import CLUSTER_RETENTION_MS
from meshrt.values import entity_error

if TYPE_CHECKING:
    from meshrt.entities.driver import Driver
    from meshrt.process.core.process import Process

CHECK_INTERVAL: Final = 2500
"""The longest time between two checks of an unfinished record, in milliseconds."""

# The time before the first check, and before a failed call is repeated, in milliseconds.
_PAUSE: Final = 250

_RECORDS: Final = "@cluster"
_TRANSITIONS: Final = ("submitted", "started", "lost", "rejected", "completed")

# For each recent member, the monotonic time at which this node saw that it is gone, or `inf`.
_gone_at: Final[dict[int, float]] = per_run({})

State = tuple[Any, ...]

Reply = tuple[str, Record | None, str]
"""The outcome of a submission or "", the record or None, and the node that owns the record."""


class Records:
    """The client for the records. Creating it makes this node host `types`.

    `offer(key, attempt)` is called to ask this node to run an attempt, possibly more than once.
    """

    def __init__(self, driver: Driver, offer: Callable[[Any, str], None]) -> None:
        def run(_me: object, state: State, attempt: str) -> State:
            offer(current_turn("run").key, attempt)
            return state

        self.driver = driver
        self.types = [
            EntityType(name, lambda _me, _key: (), key_type="String", state_type="ClusterRecord")
            for name in (_RECORDS, *map(_runner, DECLARED.works))
        ]
        records, *runners = self.types
        records.is_idempotent = True
        self.keys = records.keys
        self._clients = {
            name: records.call(name, handler, inline=True) for name, handler in _HANDLERS.items()
        }
        records.cast("check", _check, inline=True)
        for runner in runners:
            runner.cast("run", run, inline=True)
        driver.host.on_view.append(self._note_departures)
        driver.synchronize()

    def _note_departures(self) -> None:
        host, now = self.driver.host, monotonic()
        for member, since in list(_gone_at.items()):
            _gone_at[member] = min(since, now)
            if now - since > 2 * host.settings.lease:
                del _gone_at[member]
        _gone_at.update(dict.fromkeys(host.membership.members, inf))

    def call(
        self, me: Process, seconds: float, handler: str, key: str, *arguments: Any
    ) -> Generator[Any, Any, Reply]:
        """Call a handler of the record `key`, and retry for `seconds`. Raises `EntityCallFailed`.

        A call without a timeout also outlasts failures that need an operator, such as a full
        disk. It returns no record if the node stops first.
        """
        deadline = monotonic() + seconds
        while not self.driver.is_stopped:
            timeout = None if seconds == inf else (deadline - monotonic()) * 1000
            try:
                reply = yield from self._clients[handler](me, key, *arguments, timeout=timeout)
                return reply[0], _record(reply[1]), reply[2]
            except EntityCallFailed as failure:
                is_final = isinstance(failure.error, entity_error.Panicked | entity_error.Refused)
                if (is_final and seconds < inf) or monotonic() + _PAUSE / 1000 >= deadline:
                    raise
            yield from me.sleep(_PAUSE)
        return "", None, ""


def _runner(work: str) -> str:
    return f"{_RECORDS} {work}"


def _record(state: State) -> Record | None:
    return Record(*state) if state else None


def _is_hosted(work: str) -> bool:
    membership = current_driver().host.membership
    return any(_runner(work) in member.types for member in (membership.me, *membership.others()))


# Handlers.


def _submit(_me: object, state: State, fields: State, is_startup: bool) -> tuple[State, State]:
    driver = current_driver()
    new = Record(*fields)._replace(life=is_startup * driver.writer.life, since=_now())
    record, outcome = rules.submit(_record(state), new)
    if record is new and new.work and not _is_hosted(new.work):
        return _reply(state, "undefined")
    return _reply(_store(state, record), outcome)


def _status(_me: object, state: State) -> tuple[State, State]:
    return _reply(state)


def _begin(_me: object, state: State, attempt: str, member: int, node: str) -> tuple[State, State]:
    state = _apply(state, rules.begin, attempt, member, node, current_driver().writer.life)
    return _reply(state, with_payload=True)


def _finish(_me: object, state: State, attempt: str, error: str) -> tuple[State, State]:
    return _reply(_apply(state, rules.finish, attempt, error))


def _complete(me: object, state: State, attempt: str) -> tuple[State, State]:
    # Only the executor may report the result of a function.
    return _reply(state) if state and Record(*state).work else _finish(me, state, attempt, "")


def _release(_me: object, state: State, attempt: str, has_run: bool) -> tuple[State, State]:
    return _reply(_apply(state, rules.release, attempt, has_run, _now()))


_HANDLERS: Final[dict[str, Callable[..., tuple[State, State]]]] = {
    "submit": _submit,
    "status": _status,
    "begin": _begin,
    "finish": _finish,
    "complete": _complete,
    "release": _release,
}


def _check(_me: object, state: State) -> State:
    """Handle the record's timer."""
    record = _record(state)
    if record is None or record.is_finished:
        current_turn("check").delete()
        return state
    members = current_driver().host.membership.members
    checked = rules.check(
        record, members, _is_hosted(record.work), _now(), CLUSTER_RETENTION_MS.get()
    )
    if checked is record:
        _schedule(record)
    return _store(state, checked)


def _apply(state: State, rule: Callable[..., Record], *arguments: Any) -> State:
    return _store(state, rule(Record(*state), *arguments)) if state else state


def _reply(state: State, outcome: str = "", *, with_payload: bool = False) -> tuple[State, State]:
    reply_state = state if with_payload or not state else tuple(Record(*state)._replace(payload=""))
    return state, (outcome, reply_state, current_driver().host.membership.me.node)


def _store(state: State, record: Record) -> State:
    """Return the state for `record`. If it has changed, schedule its next step and log it."""
    if record == state:
        return state
    _schedule(record)
    before = _record(state)
    if before is None or (before.attempt_id, before.phase) != (record.attempt_id, record.phase):
        defer_effect(partial(_log, str(current_turn("log").key), record))
    return tuple(record)


def _log(key: str, record: Record) -> None:
    attempt, error = record.attempt_id, record.error
    log_event(_TRANSITIONS[record.phase], key, attempt_id=attempt, node=record.node, error=error)
    # No process has crashed in these cases, so there is no other report.
    if error in (NO_CONNECTION, rules.undefined_work_error(record.work)):
        log.write(
            "error",
            f"the clustered work `{key}` was rejected: {error}",
            logger="mesh.node",
        )


def _schedule(record: Record) -> None:
    """Set the record's timer, and offer a waiting attempt to a node."""
    lease = round(current_driver().host.settings.lease * 1000)
    delay = min(lease // 2, CHECK_INTERVAL)
    if record.is_finished and record.life:
        current_turn("check").cancel("check")
        return
    if record.is_finished:
        delay = CLUSTER_RETENTION_MS.get()
    elif record.phase == LOST:
        # The wait began with the eviction, which is usually earlier than this check.
        waited = max(monotonic() - _gone_at.get(record.member, inf), 0)
        delay = max(lease - int(waited * 1000), 0)
    elif record.phase == WAITING:
        # Back off, because an offer is ignored only by a node that is leaving or not yet ready.
        delay = min(delay, max(_now() - record.since, _PAUSE))
        if _is_hosted(record.work):
            _cast(_runner(record.work), "run", (record.attempt_id,))
    _cast(_RECORDS, "check", (), b"check", delay)


def _cast(
    type_name: str,
    handler: str,
    arguments: State,
    timer: bytes | None = None,
    delay: int | None = None,
) -> None:
    """Cast to the entity of a type with the current key. This build need not have the type."""
    turn = current_turn(handler)
    key, data = turn.request.key, encode_term(arguments)
    turn.cast(Message(type_name, key, shard_of(type_name, key), 0, timer, handler, "", data), delay)


def _now() -> int:
    return int(time() * 1000)
