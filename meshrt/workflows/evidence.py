"""The rows of unfinished runs, as sources for the check of a build against a store.

A run needs the types in its record, its journal and its unread signals, and in the stored casts
that start or signal it. A finished run is never replayed, so its rows are ignored.
"""

from __future__ import annotations

from functools import partial
from typing import Final

from meshrt.entities.interface.schemas import SOURCES, Contents, Fact, Source
from meshrt.schema.evidence import RUN, SIGNAL, STEP, VALUE_KINDS
from meshrt.store.interface import JournalRow, Message, StateRow
from meshrt.store.queries import row_pages
from meshrt.terms.stored import UnreadableState, decode_term
from meshrt.workflows.rules import journal
from meshrt.workflows.rules.journal import Entry, Operation
from meshrt.workflows.rules.record import FINISHED, Record, split_signal_name
from meshrt.workflows.rules.requests import SignalRun, StartRun, decode_change


def _read_cast(row: Message) -> Contents:
    match decode_change(row.handler, row.arguments):
        case StartRun() as start:
            return [_run(start.parameters, start.result_type)], [start.arguments]
        case SignalRun() as signal:
            return [_signal(signal.name)], [signal.data]
    return [], []


def _read_record(row: StateRow) -> Contents:
    try:
        record = Record.from_stored(decode_term(row.state or b""))
    except UnreadableState:
        return [], []
    facts = [_run(record.parameters, record.result_type), *_facts_of(record.operation)]
    return facts + [_signal(name) for name, _ in record.signals], []


def _read_journal(row: JournalRow) -> Contents:
    # See `Record.signal_stream`.
    if " " in row.stream:
        return [], [row.data]
    try:
        entry = Entry.decode(row.data)
    except UnreadableState:
        return [], []
    return _facts_of(entry.operation), [entry.data]


def _run(parameters: str, result_type: str) -> Fact:
    return RUN, "", f"{parameters} -> {result_type}"


def _signal(name: str) -> Fact:
    return SIGNAL, *split_signal_name(name)


def _facts_of(operation: Operation | None) -> list[Fact]:
    if operation is None:
        return []
    if operation.kind == journal.RECEIVE:
        return [(SIGNAL, operation.name, operation.types)]
    if operation.kind in (journal.STEP, journal.CALL):
        return [(STEP, operation.name, operation.types)]
    return [(STEP, operation.target.workflow, operation.types)] if operation.target else []


_RECORDS, _JOURNALS = row_pages.runs_except(FINISHED)
_source: Final = partial(Source, has_runs=True)
_SOURCES: Final = (
    *(
        _source(rows, VALUE_KINDS | {RUN, SIGNAL}, _read_cast)
        for rows in row_pages.messages_of("start", "signal")
    ),
    _source(_RECORDS, frozenset({RUN, STEP, SIGNAL}), _read_record),
    _source(_JOURNALS, VALUE_KINDS | {STEP, SIGNAL}, _read_journal),
)


def add_sources() -> None:
    """Let the search read the rows of runs. A repetition has no effect."""
    SOURCES.extend([source for source in _SOURCES if source not in SOURCES])
