"""The implementation of `Continuity`, of startup functions, and of `meshc cluster continuity`."""

import json
import secrets
from collections.abc import Callable, Generator
from hashlib import sha256
from math import inf
from typing import Any, Final, NamedTuple

from meshrt.cluster.admin.admin_server import QUERY_HANDLERS
from meshrt.cluster.node.api import self_name
from meshrt.durable.continuity.entity import Records
from meshrt.durable.continuity.event_log import events_as_json
from meshrt.durable.continuity.held_keys import HeldKeys
from meshrt.durable.continuity.record import LOST, REJECTED, RUNNING, Record, undefined_work_error
from meshrt.durable.continuity.runs import Runs, await_main
from meshrt.durable.entities.interface.runtime import (
    CALL_TIMEOUT,
    MAX_NAME,
    CallFailed,
    current_driver,
)
from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.reason import KILLED
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.process.core.trio_call import exit_of
from meshrt.system.settings import InvalidSetting
from meshrt.system.tracing_switch import is_tracing
from meshrt.values import NONE, Err, Ok, Panic, Some
from meshrt.values.structs.continuity import (
    ContinuityAuthorityStatus,
    ContinuityRecord,
    ContinuitySubmitDecision,
)
lazy from meshrt.process.core.process import Process

_IS_TRACING = is_tracing()
if _IS_TRACING:
    from meshrt.process.observe.tracing.spans import CURRENT

Later = Generator[Any, Any, Any]

MAX_PAYLOAD: Final = 1_000_000
"""The size of the payload or the hash of keyed work, in UTF-8.

Limit (compatibility, bytes): The submission returns `Err`, as it does for a key that is too long
for an entity.

The limit leaves room in the state for the other fields.
"""

_NO_NODE: Final = Err("the node is not started")
_STALE: Final = Err("stale attempt")

_TIMEOUT: Final = CALL_TIMEOUT / 1000
"""The wait of a function of `Continuity`.

Limit (compatibility, seconds): It returns `Err("timeout")`. A submission may still have been
accepted, so repeat it with the same key.
"""

# The number of keys that one query of the store returns.
_PAGE: Final = 10_000


class _Node(NamedTuple):
    """This node's part in clustered work, from `Node.start` until it stops."""

    records: Records
    held: HeldKeys
    runs: Runs


_node: Final[RunLocal[_Node]] = RunLocal()


def start(from_environment: bool) -> None:
    """Take part in clustered work. Call this when the node has started.

    A node that was started from the environment also submits the startup functions. Panics if a
    setting is invalid.
    """
    try:
        records = Records(current_driver())
        node = _node.value = _Node(records, HeldKeys(records), Runs(records))
    except InvalidSetting as error:
        raise Panic(str(error)) from None
    waiting = [node.runs.gate, *([spawn(_start_up, node)] if from_environment else [])]

    def server_listens() -> None:
        for process in waiting:
            process.send(None)

    DECLARED.begin = server_listens
    QUERY_HANDLERS.update(continuity=_records_as_json, diagnostics=events_as_json)


def _current() -> _Node | None:
    """Return this node's part, or None if the node is not running."""
    node = _node.value
    if node is not None and not node.records.driver.is_stopped:
        return node
    # A REPL may define the first clustered work late, and each test has its own store.
    if (node is None or TEST_MODE.is_active) and self_name():
        start(from_environment=False)
        return _node.value
    return None


def _start_up(me: Process, node: _Node) -> Later:
    """Submit the functions without parameters when `main` exits or a server listens."""
    yield from await_main(me, None)
    for name, (arity, limit) in DECLARED.works.items():
        if not arity:
            new = _submission("", name, "", limit)
            yield from node.records.submit(me, inf, f"startup::{name}", new, True)


def _submission(digest: str, work: str, payload: str, limit: int) -> Record:
    return Record(digest, work, payload, limit, limit, secrets.token_hex(8), self_name())


def submit(me: Process, key: str, digest: str) -> Later:
    """Claim `key` for the process `me`. Returns `Ok(ContinuitySubmitDecision)` or `Err`."""
    if (node := _current()) is None:
        return _NO_NODE
    if error := _size_error(key, "hash", digest):
        return error
    membership = node.records.driver.membership
    # Only a member can hold a key. A call waits until this node is one, or reports why it is not.
    while not membership.me.id:
        if isinstance(reply := (yield from _call(me, "status", key)), Err):
            return reply
    new = _submission(digest, "", "", 1)
    new = new._replace(phase=RUNNING, left=0, member=membership.me.id, node=new.ingress)
    node.held.hold(me, key, new.attempt_id)
    result = yield from _decide(me, key, new)
    if isinstance(result, Err):
        # The submission may have been accepted, but the caller will not do the work.
        node.held.forget(me, new.attempt_id, "timeout")
    elif result._0.outcome != "accepted":
        node.held.forget(me, new.attempt_id)
    return result


def submit_work(me: Process, work: str, key: str, payload: str) -> Later:
    """Ask the cluster to run `work`. Returns `Ok(ContinuitySubmitDecision)` or `Err`."""
    if (node := _current()) is None:
        return _NO_NODE
    if error := _size_error(key, "payload", payload):
        return error
    if not work or len(work) > MAX_NAME:
        return Err(undefined_work_error(work))
    node.runs.gate.send(None)
    _, limit = DECLARED.works.get(work, (0, 2))
    digest = sha256(f"{work}\0{payload}".encode("utf-8", "replace")).hexdigest()
    new = _submission(digest, work, payload, limit)
    if _IS_TRACING and (span := CURRENT.get(me)):
        new = new._replace(origin=f"{new.origin}.{span.context.partition(' ')[0]}")
    return (yield from _decide(me, key, new))


def _size_error(key: str, description: str, text: str) -> Any:
    for name, value, limit in (("key", key, MAX_NAME), (description, text, MAX_PAYLOAD)):
        if (size := len(value.encode("utf-8", "surrogatepass"))) > limit:
            return Err(f"the {name} has {size} bytes, but the limit is {limit}")
    return None


def _decide(me: Process, key: str, new: Record) -> Later:
    reply = yield from _request(lambda records: records.submit(me, _TIMEOUT, key, new, False))
    if isinstance(reply, Err):
        return reply
    outcome, record, owner = reply
    if outcome == "undefined":
        return Err(undefined_work_error(new.work))
    return Ok(ContinuitySubmitDecision(outcome, _public(key, record, owner)))


def status(me: Process, key: str) -> Later:
    """Look up the record of `key`. Returns `Ok(ContinuityRecord)` or `Err`."""
    return _record_result(key, (yield from _call(me, "status", key)), lambda _record: True)


def mark_completed(me: Process, key: str, attempt: str) -> Later:
    """Mark an attempt as completed. Returns `Ok(ContinuityRecord)` or `Err`."""
    reply = yield from _call(me, "finish", key, attempt, "")
    if not isinstance(reply, Err) and _node.value is not None:
        _node.value.held.forget(me, attempt)
    return _record_result(
        key, reply, lambda it: it.attempt_id == attempt and not it.work and it.phase != REJECTED
    )


def acknowledge_replica(me: Process, key: str, attempt: str) -> Later:
    """Return `Ok(ContinuityRecord)` if the attempt is current, or `Err`."""
    reply = yield from _call(me, "status", key)
    return _record_result(key, reply, lambda record: record.attempt_id == attempt)


def authority_status() -> Any:
    """Return `Ok(ContinuityAuthorityStatus)`, or `Err` if the node is not started."""
    if (node := _current()) is None:
        return _NO_NODE
    return Ok(ContinuityAuthorityStatus("primary", node.runs.takeovers, _health()))


def _call(me: Process, handler: str, key: str, *arguments: Any) -> Later:
    """Call a handler of the record `key` for the program. Returns an `entity.Reply` or `Err`."""
    return _request(lambda records: records.call(me, _TIMEOUT, handler, key, *arguments))


def _request(send: Callable[[Records], Later]) -> Later:
    if (node := _current()) is None:
        return _NO_NODE
    try:
        reply = yield from send(node.records)
    except CallFailed as failure:
        return Err(_text(failure))
    return reply if reply.node else _NO_NODE


def _text(failure: CallFailed) -> str:
    return "timeout" if failure.is_transient else failure.text


def _record_result(key: str, reply: Any, is_current: Callable[[Record], bool]) -> Any:
    if isinstance(reply, Err):
        return reply
    _, record, owner = reply
    if record is None:
        return Err("unknown key")
    return Ok(_public(key, record, owner)) if is_current(record) else _STALE


def _health() -> str:
    assert _node.value is not None
    others = _node.value.records.driver.membership.others()
    records = _node.value.records.type.name
    return "healthy" if any(records in member.types for member in others) else "local_only"


def _public(key: str, record: Record, owner: str) -> ContinuityRecord:
    """Convert a record that the node `owner` manages to the form that programs see."""
    phases = ("submitted", "pending")
    if record.is_finished:
        phases = ("rejected", "rejected") if record.error else ("completed", "succeeded")
    assert _node.value is not None
    members = _node.value.records.driver.membership.members
    phase = LOST if record.phase == RUNNING and record.member not in members else record.phase
    stored = {LOST: "owner_lost", REJECTED: "rejected"}.get(phase, "mirrored")
    return ContinuityRecord(
        *(key, record.digest, record.attempt_id, *phases, record.ingress, owner, ""),
        *(record.limit, stored, "primary" if owner == self_name() else "standby"),
        *(record.attempt - 1, _health(), record.node, record.work),
        record.node not in ("", record.ingress),
        *(record.attempt > 1 and record.node == record.ingress, record.error),
    )


async def _records_as_json(key: str, limit: int) -> str:
    """Return the first `limit` records as JSON, or only that of `key` if it is not empty."""
    outcome: list[Any] = ["the node has stopped"]

    def query(me: Process) -> Later:
        try:
            outcome[0] = yield from (_show(me, key) if key else _list(me, max(limit, 0)))
        except CallFailed as failure:
            outcome[0] = _text(failure)

    process = spawn(query)
    scheduler.wake()
    try:
        await exit_of(process)
    finally:
        process.interrupt(KILLED)
    if isinstance(outcome[0], str):
        raise ValueError(outcome[0])
    return json.dumps(outcome[0])


def _show(me: Process, key: str) -> Later:
    assert _node.value is not None
    records = _node.value.records
    _, record, owner = yield from records.call(me, _TIMEOUT, "status", key)
    if record is None:
        return {"record": None}
    public = _public(key, record, owner)
    return {"record": {name: getattr(public, name) for name in public.__slots__}}


def _list(me: Process, limit: int) -> Later:
    assert _node.value is not None
    keys: list[str] = []
    after: Any = NONE
    total = 0
    while page := list((yield from _node.value.records.type.keys(me, after, _PAGE))):
        keys += page[: limit - len(keys)]
        total, after = total + len(page), Some(page[-1])
    records = []
    for key in keys:
        # A record may have expired since it was listed.
        if (record := (yield from _show(me, key))["record"]) is not None:
            records.append(record)
    return {"total_records": total, "truncated": total > len(keys), "records": records}
