"""The check of the records, the journals and the index rows of runs."""

from collections.abc import Iterator

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.durable.entities.interface.verification import (
    Finding,
    StoredEntity,
    Verifier,
    term_problem,
)
from meshrt.durable.store.bulk.contents import JOURNAL, RUNS, STATES
from meshrt.durable.store.interface import JournalRow, Message
from meshrt.durable.workflows.rules import limits
from meshrt.durable.workflows.rules.journal import Entry
from meshrt.durable.workflows.rules.record import (
    COMPLETED,
    FINISHED,
    PUBLIC_STATES,
    TYPE_PREFIX,
    Record,
)
from meshrt.durable.workflows.rules.requests import SignalRun, StartRun, decode_change
from meshrt.durable.workflows.rules.streams import rows_of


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
        # The index has no checksum, so only the record shows its damage.
        if (row := entity.run) is None:
            yield Finding(RUNS.name, address, "", "the row is missing, so no node finds the run")
        elif (indexed := row[3:]) != record.indexed:
            reason = f"it has {indexed}, but the record of the run has {record.indexed}"
            yield Finding(RUNS.name, address, "", reason)
        result = record.result if is_hosted and record.state == COMPLETED else None
        if result and not result.row_size and (reason := term_problem(result.data, "the result")):
            yield Finding(STATES.name, address, "", reason)
        for entry in entity.journal:
            # A row whose checksum is wrong has no data, and has been reported.
            if entry.data and (reason := _row_problem(entry, record, is_hosted)):
                place = f"stream {entry.stream}, position {entry.position}"
                yield Finding(JOURNAL.name, address, place, reason)


def _check_limiter(state: object) -> None:
    try:
        limits.LimiterState.from_term(state)
    except TypeError:
        raise UnreadableState("it is not the state of a limiter") from None


def _row_problem(row: JournalRow, record: Record, is_hosted: bool) -> str:
    """Return the reason why a row of a run cannot be read, or ""."""
    if row.stream == record.result_stream:
        return term_problem(row.data, "the result") if is_hosted else ""
    decodes = is_hosted and record.state not in FINISHED
    if row.stream == record.uid:
        try:
            entry = Entry.decode(row.data)
        except UnreadableState as error:
            return str(error)
        return term_problem(entry.data, f"the value of `{entry.operation}`") if decodes else ""
    if decodes and row.stream.startswith(record.signal_stream("")):
        return term_problem(row.data, "the unread signal")
    if decodes and row.stream.startswith(rows_of(record.uid, "")):
        return term_problem(row.data, "an emitted value")
    return ""
