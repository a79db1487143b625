"""The rows of runs, as sources for the check of a build against a store.

A run needs the types in its record, its journal, its streams and its unread signals, and in the
stored casts that start or signal it. A finished run is never replayed, so only its result and
its streams count. A named schedule counts like the start of its next run.
"""

import re
from collections.abc import Sequence
from functools import partial
from typing import Final

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.durable.entities.interface.schemas import SOURCES, Contents, Fact, Source
from meshrt.durable.schema.evidence import AWAITED, READABLE, RUN, SIGNAL, STEP, STREAM, VALUE_KINDS
from meshrt.durable.schema.model import Schema
from meshrt.durable.store.interface import (
    BODY_ID_PREFIX,
    NEVER,
    RUN_KEY_SUFFIX,
    STEP_UID,
    TAG_PREFIX,
    JournalRow,
    Message,
    RequestRow,
    StateRow,
)
from meshrt.durable.store.queries import row_pages, run_index
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.rules import journal
from meshrt.durable.workflows.rules.journal import Entry, Operation
from meshrt.durable.workflows.rules.named_schedule import SetSchedule, decode_request, decode_state
from meshrt.durable.workflows.rules.record import FINISHED, TYPE_PREFIX, Record, split_signal_name
from meshrt.durable.workflows.rules.requests import SignalRun, StartRun, decode_change


def _read_cast(row: Message) -> Contents:
    match decode_change(row.handler, row.arguments):
        case StartRun() as start:
            return [_run(start.parameters, start.result_type)], [start.arguments]
        case SignalRun() as signal:
            return [_signal(signal.name)], [signal.data]
    return [], []


def _schedule_of(row: StateRow | Message) -> SetSchedule | None:
    if isinstance(row, Message):
        return decode_request(row.arguments)
    state = decode_state(row.state or b"")
    return state.request if state else None


def _scheduled_type(row: StateRow | Message) -> str:
    schedule = _schedule_of(row)
    return TYPE_PREFIX + schedule.workflow if schedule else ""


def _read_schedule(row: StateRow | Message) -> Contents:
    schedule = _schedule_of(row)
    assert schedule is not None
    start = StartRun.from_term(schedule.start)
    return [_run(start.parameters, start.result_type)], [start.arguments]


def _record_of(row: StateRow) -> Record | None:
    try:
        return Record.from_stored(decode_term(row.state or b""))
    except UnreadableState:
        return None


def _read_record(row: StateRow) -> Contents:
    if (record := _record_of(row)) is None:
        return [], []
    facts = [_run(record.start.parameters, record.start.result_type)]
    facts += _facts_of(record.binding_operation)
    facts += [(STREAM, stream.text, stream.type) for stream in record.stream_counts]
    return facts + [_signal(name) for name, _ in record.signal_counts], []


def _read_journal(row: JournalRow) -> Contents:
    # See `Record.signal_stream` and `streams.rows_of`.
    if " " in row.stream and not row.stream.startswith(TAG_PREFIX):
        return [], [row.data]
    try:
        entry = Entry.decode(row.data)
    except UnreadableState:
        return [], []
    return _facts_of(entry.operation), [entry.data]


def _read_result(row: StateRow | JournalRow) -> Contents:
    if isinstance(row, JournalRow):
        return [], [row.data]
    record = _record_of(row)
    return [], [record.result.data] if record and record.result else []


async def _continuing(
    store: SqlStore, build: Schema, uids: set[str]
) -> list[run_index.JournalSpan]:
    """Return the journals of those of some runs that `build` would continue."""
    spans = await run_index.journal_spans(store, sorted(uids)) if uids else []
    return [
        span
        for span in spans
        if span.state not in FINISHED and span.type.removeprefix(TYPE_PREFIX) in build.workflows
    ]


async def _awaited_results(
    store: SqlStore, build: Schema, rows: Sequence[StateRow | JournalRow]
) -> list[StateRow | JournalRow]:
    """Return the results of the runs that the current journal of an unfinished run has started."""
    parents = {}
    for row in rows:
        # A page has only a few large results, so each can load its record.
        states = [row] if isinstance(row, StateRow) else (await store.load([row[:2]], [])).states
        record = _record_of(states[0]) if states else None
        if record and (parent := record.start.parent or record.start.starter):
            parents[row] = parent.uid, parent.base
    spans = await _continuing(store, build, {uid for uid, _ in parents.values()})
    journals = {(span.stream, span.base) for span in spans}
    return [row for row, parent in parents.items() if parent in journals]


async def _awaited_replies(
    store: SqlStore, build: Schema, rows: Sequence[RequestRow]
) -> list[RequestRow]:
    """Return the replies that are held or retained for a pending operation."""
    texts = {row: row.holder or row.id.decode(errors="replace") for row in rows}
    uids = {row: uid[0] for row, text in texts.items() if (uid := re.search(STEP_UID, text))}
    spans = await _continuing(store, build, {*uids.values()})
    keys = {span.stream: f"{span.stream}-{span.stop}" for span in spans}
    pending = [
        row
        for row, uid in uids.items()
        if uid in keys and (keys[uid] in texts[row] or uid + RUN_KEY_SUFFIX in texts[row])
    ]
    # An `id:` that a body has chosen does not name its run.
    return pending + [
        row for row in rows if row.expiry == NEVER and not row.id.startswith(BODY_ID_PREFIX)
    ]


def _run(parameters: str, result_type: str) -> Fact:
    return RUN, "", f"{parameters} -> {result_type}"


def _signal(name: str) -> Fact:
    return SIGNAL, *split_signal_name(name)


def _facts_of(operation: Operation | None) -> list[Fact]:
    if operation is None:
        return []
    if operation.kind == journal.RECEIVE:
        return [(SIGNAL, operation.name, operation.types)]
    if operation.kind in (journal.STEP, journal.CALL, journal.SCHEDULE):
        return [(STEP, operation.name, operation.types)]
    return [(STEP, operation.target.workflow, operation.types)] if operation.target else []


_RECORDS, _JOURNALS = row_pages.runs_except(FINISHED)
_RESULTS: Final = row_pages.states(), row_pages.result_rows()
_source: Final = partial(Source, has_runs=True)
_SOURCES: Final = (
    *(
        _source(rows, VALUE_KINDS | {RUN}, _read_schedule, schedule_owner=_scheduled_type)
        for rows in (*row_pages.messages_of(SetSchedule.TAG), row_pages.states())
    ),
    *(
        _source(rows, VALUE_KINDS | {RUN, SIGNAL}, _read_cast)
        for rows in row_pages.messages_of("start", "signal")
    ),
    _source(_RECORDS, frozenset({RUN, STEP, SIGNAL, STREAM}), _read_record),
    _source(_JOURNALS, VALUE_KINDS | {STEP, SIGNAL}, _read_journal),
    *(_source(rows, VALUE_KINDS, _read_result, scopes=(READABLE,)) for rows in _RESULTS),
    _source(row_pages.stream_rows(), VALUE_KINDS, _read_journal, scopes=(READABLE,)),
    *(
        _source(rows, VALUE_KINDS, _read_result, scopes=(AWAITED,), select=_awaited_results)
        for rows in _RESULTS
    ),
    Source(
        row_pages.request_rows(with_expired=True),
        VALUE_KINDS,
        lambda row: ([], [row.reply]),
        scopes=(AWAITED, READABLE),
        select=_awaited_replies,
    ),
)


def add_sources() -> None:
    """Let the search read the rows of runs. A repetition has no effect."""
    SOURCES.extend([source for source in _SOURCES if source not in SOURCES])
