"""The check of the records of runs against their journals, signals and index rows."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import partial
from itertools import groupby
from operator import attrgetter

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.durable.entities.interface.verification import (
    Finding,
    StoredEntity,
    Verifier,
    term_problem,
)
from meshrt.durable.store.bulk.contents import JOURNAL, MESSAGES, RUNS, STATES
from meshrt.durable.store.interface import TAG_PREFIX, Address, JournalRow, Message
from meshrt.durable.workflows.rules import limits
from meshrt.durable.workflows.rules.journal import Entry
from meshrt.durable.workflows.rules.record import (
    COMPLETED,
    FINISHED,
    PUBLIC_STATES,
    TYPE_PREFIX,
    Record,
    split_signal_name,
)
from meshrt.durable.workflows.rules.requests import SignalRun, StartRun, decode_change
from meshrt.durable.workflows.rules.streams import events_in, rows_of


class RunVerifier(Verifier):
    """A `Verifier` that also knows the rows of runs and limiters.

    It decodes the values that the build may still read, but replays no body.
    """

    def arguments_problem(self, message: Message) -> str:
        if message.type.startswith(TYPE_PREFIX):
            match decode_change(message.handler, message.arguments):
                case StartRun(arguments=data):
                    return term_problem(data, "the arguments of the run")
                case SignalRun(data=data):
                    return term_problem(data, "the signal")
        return ""

    def check_journal(self, entity: StoredEntity) -> Iterator[Finding]:
        type_, _ = entity.address
        if entity.state is None or not (type_ == limits.TYPE or type_.startswith(TYPE_PREFIX)):
            yield from super().check_journal(entity)
            return
        try:
            state = decode_term(entity.state)
            if type_ == limits.TYPE:
                _check_limiter(state)
            elif state == ():
                # A request for a missing run has stored a cast.
                yield from super().check_journal(entity)
            else:
                yield from self._check_run(entity, Record.from_stored(state))
        except UnreadableState as error:
            yield Finding(STATES.name, entity.address, "", f"it cannot be read: {error}")

    def _check_run(self, entity: StoredEntity, record: Record) -> Iterator[Finding]:
        address = entity.address
        type_, _ = address
        is_hosted = type_ in self.types
        if record.state not in PUBLIC_STATES:
            raise UnreadableState("the run has an unknown status")
        if (row := entity.run) is None:
            yield Finding(RUNS.name, address, "", "the row is missing, so no node finds the run")
        elif (indexed := row[3:]) != record.indexed:
            reason = f"it has {indexed}, but the record of the run has {record.indexed}"
            yield Finding(RUNS.name, address, "", reason)
        if record.needs_timer and self.lacks_timer(address):
            reason = "the timer is missing, so the run does not continue at its deadline"
            yield Finding(MESSAGES.name, address, "", reason)
        result = record.result if is_hosted and record.state == COMPLETED else None
        if result and not result.row_size and (reason := term_problem(result.data, "the result")):
            yield Finding(STATES.name, address, "", reason)
        yield from _check_streams(entity, record, is_hosted)


def _check_limiter(state: object) -> None:
    try:
        limits.LimiterState.from_term(state)
    except TypeError:
        raise UnreadableState("it is not the state of a limiter") from None


def _check_streams(entity: StoredEntity, record: Record, is_hosted: bool) -> Iterator[Finding]:
    """Check the streams of a run. `is_hosted` includes the values that the build may read."""
    address = entity.address
    decodes = is_hosted and record.state not in FINISHED
    results = range(1 if record.result and record.result.row_size else 0)
    positions = range(record.base, record.position)
    signals = {record.signal_stream(name): (name, count) for name, count in record.signal_counts}
    logs = {rows_of(record.uid, log.text): log for log in record.stream_counts}
    has_journal = has_pages = has_result = False
    tag_count = 0
    for stream, rows in groupby(entity.journal, attrgetter("stream")):
        if stream == record.uid:
            has_journal = True
            problem = partial(_entry_problem, decodes=decodes)
            yield from _check_positions(address, stream, positions, rows, problem)
        elif stream == record.watcher_stream:
            has_pages = True
            yield from _check_positions(address, stream, record.stored_pages, rows)
        elif stream == record.result_stream:
            has_result = True
            check = _result_problem if is_hosted else None
            yield from _check_positions(address, stream, results, rows, check)
        elif stream.startswith(TAG_PREFIX):
            tag_count += 1
            yield from _check_positions(address, stream, range(1), rows)
        elif stream in logs:
            yield from _check_events(address, stream, logs.pop(stream).length, rows, decodes)
        elif stream in signals:
            yield from _check_signals(address, stream, *signals.pop(stream), rows, decodes)
        elif not (record.state in FINISHED and stream.startswith(record.signal_stream(""))):
            # A finished run may have no room for the names of all unread signals.
            yield _finding(address, stream, "the record of the run does not have this stream")
    if tag_count != (expected := record.start.tag_count):
        reason = f"it has {tag_count} tags, but the record of the run has {expected}"
        yield Finding(JOURNAL.name, address, "", reason)
    if not has_journal:
        yield from _check_positions(address, record.uid, positions, ())
    if not has_pages:
        yield from _check_positions(address, record.watcher_stream, record.stored_pages, ())
    if not has_result:
        yield from _check_positions(address, record.result_stream, results, ())
    for stream, log in logs.items():
        yield from _check_events(address, stream, log.length, (), decodes)
    for stream, (name, count) in signals.items():
        yield from _check_signals(address, stream, name, count, (), decodes)


def _check_positions(
    address: Address,
    stream: str,
    positions: range,
    rows: Iterable[JournalRow],
    problem: Callable[[JournalRow], str] | None = None,
) -> Iterator[Finding]:
    """Check that a stream has exactly `positions`, and that no row has a `problem`."""

    def missing(stop: int) -> Finding:
        reason = (
            "it is missing" if stop == expected + 1 else f"the rows up to {stop - 1} are missing"
        )
        return _finding(address, stream, reason, expected)

    expected = positions.start
    for row in rows:
        if row.stream != stream or row.position not in positions:
            yield _finding(address, row.stream, "the state does not have this row", row.position)
            continue
        if row.position > expected:
            yield missing(row.position)
        expected = row.position + 1
        if row.data and problem and (reason := problem(row)):
            yield _finding(address, stream, reason, row.position)
    if expected < positions.stop:
        yield missing(positions.stop)


def _result_problem(row: JournalRow) -> str:
    return term_problem(row.data, "the result")


def _entry_problem(row: JournalRow, decodes: bool) -> str:
    try:
        entry = Entry.decode(row.data)
    except UnreadableState as error:
        return str(error)
    return term_problem(entry.data, f"the value of `{entry.operation}`") if decodes else ""


def _check_signals(
    address: Address, stream: str, name: str, count: int, rows: Iterable[JournalRow], decodes: bool
) -> Iterator[Finding]:
    text, _ = split_signal_name(name)
    subject = f"signal `{text}`"
    stored = 0
    for row in rows:
        stored += 1
        if decodes and row.data and (reason := term_problem(row.data, f"the unread {subject}")):
            yield _finding(address, stream, reason, row.position)
    if stored != count:
        reason = f"it has {stored} values of the {subject}, but the record of the run has {count}"
        yield _finding(address, stream, reason)


def _check_events(
    address: Address, stream: str, length: int, rows: Iterable[JournalRow], decodes: bool
) -> Iterator[Finding]:
    """Check that the rows of a `Stream` have exactly the events up to `length`."""
    last = 0
    for row in rows:
        # A row whose checksum is wrong has no data, and has been reported.
        if row.data and (count := events_in(row.data)) != row.position - last:
            reason = f"it has {count} events, but the previous row ends at event {last}"
            yield _finding(address, stream, reason, row.position)
        elif decodes and row.data and (reason := term_problem(row.data, "an emitted value")):
            yield _finding(address, stream, reason, row.position)
        last = row.position
    if last != length:
        reason = f"it has {last} events, but the record of the run has {length}"
        yield _finding(address, stream, reason)


def _finding(address: Address, stream: str, reason: str, position: int | None = None) -> Finding:
    row = f"stream {stream}" + ("" if position is None else f", position {position}")
    return Finding(JOURNAL.name, address, row, reason)
