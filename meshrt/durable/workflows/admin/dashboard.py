"""The replies of a node to the dashboard's queries about runs, and the changes that it requests.

Each query has a connection of its own. A list sorts many rows, and on the writer's connection that
would delay the node's commits and its heartbeat.
"""

import json
from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import asdict
from typing import Any, Final

import trio

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.durable.schema.registry import current_schema
from meshrt.durable.store.interface import StoreError
from meshrt.durable.store.opening import configured_store
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.admin import details, queues, requests, runs
from meshrt.durable.workflows.admin.runs import Cursor, StoredRun
from meshrt.durable.workflows.engine import logs
from meshrt.durable.workflows.rules import journal
from meshrt.durable.workflows.rules.controls import PAUSE
from meshrt.durable.workflows.rules.journal import Entry, Operation
from meshrt.durable.workflows.rules.record import (
    COMPLETED,
    RETRYING,
    RETURNED,
    TYPE_PREFIX,
    UNDESCRIBED,
    WAITING,
    Address,
    Record,
    Result,
    short_name,
)
from meshrt.durable.workflows.rules.remedies import remedies
from meshrt.durable.workflows.rules.requests import CancelRun, ResumeRun
from meshrt.library.run_options import tags_problem
from meshrt.process.core.run_state import RunLocal
from meshrt.process.observe.crash_context import Previews
from meshrt.process.observe.value_preview import message_name
from meshrt.system import log
from meshrt.system.crash.python_traceback import positions_only

MAX_ROWS: Final = 500
"""The largest number of runs or entries in a reply."""

_MAX_VALUE: Final = 16_384
"""The stored size of an argument or a result in the dashboard's timeline of a run.

Limit (operating, bytes): The timeline shows only its size.

Deserializing a large value would stall the node.
"""

# The same for the `Err` of a failed run, of which a list has hundreds.
_MAX_ERR: Final = 1024

_MAX_SIGNALS: Final = 20
"""The unread signals of a run whose values the dashboard shows.

Limit (operating, signals): The others are only counted.
"""

_MAX_KEYS: Final = 5
"""The `per:` values of one step that the dashboard lists.

Limit (operating, values): The others are left out.
"""

_MAX_TRACEBACKS: Final = 100_000
"""The total length of the tracebacks on one page of the dashboard's timeline of a run.

Limit (operating, characters): The earliest ones are omitted. `meshc workflows show` prints them.
"""

# The seconds that a query may take, including its wait for the earlier ones.
_TIMEOUT: Final = 30.0

_CHANGE_TIMEOUT: Final = 8.0
"""The wait for the store when the dashboard resumes or cancels a run, or pauses a queue.

Limit (operating, seconds): The dashboard reports an error, but the change may have been stored.

This is less than the lifetime of an admin connection.
"""

# The seconds of that time for which a change waits for the run's owner.
_OUTCOME_TIMEOUT: Final = 3.0

_lock: Final[RunLocal[trio.Lock]] = RunLocal()

Reply = dict[str, Any]
_Show = Callable[[Any], str]


async def handle_query(subject: str, request: str, limit: int) -> Reply:
    """Return `reply_to` a query from the program's store. Raises ValueError with the reason."""
    if _lock.value is None:
        _lock.value = trio.Lock()
    # A change must not wait for the slow lists of other pages.
    is_change = subject == "control"
    timeout = _CHANGE_TIMEOUT if is_change else _TIMEOUT
    with trio.move_on_after(timeout):
        async with nullcontext() if is_change else _lock.value:
            store = configured_store()
            store.may_create = False
            try:
                await store.open()
                return await reply_to(store, subject, request, limit)
            except StoreError as error:
                raise ValueError(str(error)) from None
            finally:
                with trio.CancelScope(shield=True):
                    await store.aclose()
    raise ValueError(f"the store has not replied within {timeout:g} s")


async def reply_to(store: SqlStore, subject: str, request: str, limit: int) -> Reply:
    """Return the reply to `runs`, `run` or `control`. See the cluster protocol reference.

    `request` is a JSON object with strings. Raises ValueError and `StoreError`.
    """
    fields = json.loads(request)
    if not isinstance(fields, dict) or not all(isinstance(v, str) for v in fields.values()):
        raise ValueError("invalid query from meshc observe")
    limit = min(limit, MAX_ROWS)
    shows_values = fields.get("values") == "show"
    if subject == "runs":
        return await _list_runs(store, fields, limit, shows_values)
    if subject == "control":
        return await _control(store, fields)
    address = runs.address_of(fields.get("workflow", ""), fields.get("id", ""))
    first = max(int(fields["first"]), 1) if "first" in fields else None
    stored = await details.read_details(store, address, limit, first)
    if stored is None:
        return {"run": None}
    if stored.run.record is None:
        raise ValueError(stored.run.error)
    show = _show_of(shows_values)
    run = _summary(stored.run, shows_values) | _describe(stored, stored.run.record, show)
    room = _MAX_TRACEBACKS
    for row in filter(None, [run["pending"], *reversed(run["entries"])]):
        if text := row.get("traceback"):
            text = text if shows_values else positions_only(text)
            room -= len(text)
            row["traceback"] = text if room >= 0 else "(omitted; see `meshc workflows show`)"
    reason = queues.waits_for(
        stored.run.workflow, stored.run.record, await queues.paused_names(store)
    )
    return {"run": run | {"shows_values": shows_values, "waits_for": reason}}


async def _control(store: SqlStore, fields: dict[str, str]) -> Reply:
    match fields:
        case {"action": "resume" | "cancel" as action, "workflow": workflow, "id": id_}:
            return await _change_run(
                store, action, await runs.find_run(store, runs.address_of(workflow, id_))
            )
        case {"action": "pause" | "unpause" as action, "name": name}:
            is_paused = name in await queues.paused_names(store)
            if not is_paused and name not in await queues.deployed_names(store):
                return _refusal("no deployed build has this name")
            _log_change(action, short_name(name))
            await queues.write_controls(store, name, {PAUSE: 1 if action == "pause" else None})
            return {"outcome": "applied"}
    raise ValueError("invalid query from meshc observe")


async def _change_run(store: SqlStore, action: str, run: StoredRun | None) -> Reply:
    if run is None:
        return _refusal("the run does not exist")
    request = ResumeRun() if action == "resume" else CancelRun()
    if objection := requests.objection(request, run):
        return _refusal(f"the run {objection}")
    _log_change(action, logs.title(Address(run.type, run.id)))
    ids = await requests.send(store, [run.address], request)
    outcomes = await requests.await_outcomes(store, ids, _OUTCOME_TIMEOUT, lambda _: None)
    if outcomes.errors:
        return _refusal(outcomes.errors[run.address])
    # A stored request has no reply, and the run may have committed since it was read.
    latest = await runs.find_run(store, run.address)
    if action == "cancel" and latest and latest.record and latest.record.is_committed:
        return _refusal(f"the run {requests.COMMITTED}")
    return {"outcome": "applied" if outcomes.applied else "stored"}


def _refusal(reason: str) -> Reply:
    return {"outcome": "refused", "reason": reason}


def _log_change(action: str, subject: str) -> None:
    log.write("warning", f"a dashboard has asked to {action} {subject}", logger="mesh.workflows")


async def _list_runs(
    store: SqlStore, fields: dict[str, str], limit: int, shows_values: bool
) -> Reply:
    if (status := fields.get("status")) not in (None, *runs.STATUSES):
        raise ValueError(f"the status must be one of {', '.join(runs.STATUSES)}")
    tags = [(fields["tag"], fields.get("value", ""))] if "tag" in fields else []
    if problem := tags_problem(tags):
        raise ValueError(problem)
    criteria = runs.Filter(
        fields.get("workflow", ""),
        (status,) if status else (),
        prefix=fields.get("prefix", ""),
        tags=tags,
    )
    after = Cursor.parse(fields["after"]) if "after" in fields else None
    page = await runs.list_runs(store, criteria, limit + 1, after)
    # Unlike the recorded schemas, that of this build need not be parsed for each query.
    found = await queues.list_queues(
        store, dict.fromkeys(current_schema().steps, "step"), _MAX_KEYS
    )
    paused = [queue.name for queue in found if queue.is_paused]
    return {
        "counts": [count._asdict() for count in await runs.count_runs(store)],
        "queues": [
            asdict(queue) | {"deepest": [key._asdict() for key in queue.deepest]} for queue in found
        ],
        "runs": [
            _summary(run, shows_values)
            | {"waits_for": queues.waits_for(run.workflow, run.record, paused)}
            for run in page[:limit]
        ],
        "next": page[-2].cursor.text if len(page) > limit else None,
    }


def _summary(run: StoredRun, shows_values: bool) -> Reply:
    record = run.record
    return {
        "workflow": run.workflow,
        "id": run.id,
        "status": run.status,
        "state": run.state,
        "since": run.since,
        "created": record and record.start.time,
        "operation": str((record and record.shown_operation) or ""),
        "error": _error(run, shows_values),
    }


def _error(run: StoredRun, shows_values: bool) -> str:
    """Return the error of a run. An `Err` is its result, so it may show only its constructor."""
    result = run.record.result if run.record and run.is_failed else None
    if result is None or (shows_values and run.error != UNDESCRIBED):
        return run.error
    if result.row_size or len(result.data) > _MAX_ERR:
        return UNDESCRIBED
    show = _show_of(shows_values)
    return RETURNED + _value(result.data, lambda error: f"Err({show(error._0)})")


def _show_of(shows_values: bool) -> _Show:
    previews = Previews()
    return (lambda value: previews.show([value])) if shows_values else message_name


def _describe(stored: details.Details, record: Record, show: _Show) -> Reply:
    pending = record.shown_operation
    parent = record.start.parent
    result = record.result if record.state == COMPLETED else None
    first_compensation = record.saga.first_compensation if record.saga else None
    address = Address(stored.run.type, stored.run.id)
    return {
        "next_steps": [remedy._asdict() for remedy in remedies(address, record)],
        "node": record.fence.node if record.fence else "",
        "tags": [{"name": name, "value": value} for name, value in stored.tags],
        "parent": _link(parent.type, parent.id) if parent else None,
        "arguments": _arguments(stored.input, show),
        "result": _result(result, show) if result else None,
        "restarted": stored.input.started if record.base and stored.input else None,
        "is_cancelled": bool(record.cancellation),
        "first_compensation": (
            None if first_compensation is None else first_compensation - record.base
        ),
        "length": stored.length,
        "entries": [_entry(number, entry, show) for number, entry in stored.entries.items()],
        "pending": pending
        and {
            **_operation(stored.length + 1, pending),
            "started": record.reached,
            "due": record.due if record.state in (WAITING, RETRYING) else None,
            "attempts": record.attempts,
            "traceback": record.traceback,
        },
        "signals": [{"name": name, "count": count} for name, count in record.signal_counts],
        "signal_count": record.unread_signals,
        "signal_values": [
            {"name": name, "value": "(damaged)" if data is None else _value(data, show)}
            for name, data in stored.signals[:_MAX_SIGNALS]
        ],
        "children": [_link(child.type, runs.id_of(child.key)) for child in stored.children],
        "has_more_children": stored.has_more_children,
    }


def _arguments(input: Entry | None, show: _Show) -> str:
    if input is None:
        return "(damaged)"
    return _value(input.data, lambda values: f"({', '.join(map(show, values))})")


def _result(result: Result, show: _Show) -> str:
    return f"({result.row_size:,} bytes)" if result.row_size else _value(result.data, show)


def _entry(number: int, entry: Entry | None, show: _Show) -> Reply:
    if entry is None:
        unknown = {"number": number, "kind": "damaged entry", "name": "", "target": None}
        return unknown | {"outcome": "damaged"}
    return _operation(number, entry.operation) | {
        "outcome": entry.outcome,
        "started": entry.started,
        "finished": entry.finished,
        "attempts": entry.attempts,
        "error": details.error_of(entry),
        "traceback": entry.traceback,
        "value": _value(entry.data, show) if entry.outcome == journal.RETURNED else None,
    }


def _operation(number: int, operation: Operation) -> Reply:
    target = operation.target
    return {
        "number": number,
        "kind": operation.kind,
        "name": operation.name,
        "target": target and _link(*target),
    }


def _link(workflow: str, id: str) -> Reply:
    return {"workflow": workflow.removeprefix(TYPE_PREFIX), "id": id}


def _value(data: bytes, show: _Show) -> str:
    if len(data) > _MAX_VALUE:
        return f"({len(data):,} bytes)"
    try:
        return show(decode_term(data))
    except UnreadableState as error:
        return f"({error})"
