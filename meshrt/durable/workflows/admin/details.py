"""The journal, the signals and the children of one run. Damaged rows are reported, not hidden."""

from contextlib import suppress
from typing import Final, NamedTuple

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.durable.store.interface import Address, JournalRow, Message, StoreUnavailable
from meshrt.durable.store.queries import message_table, run_index, run_lists
from meshrt.durable.store.queries.message_table import Pending
from meshrt.durable.store.shards import shard_of
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.admin.runs import StoredRun, find_run
from meshrt.durable.workflows.rules.journal import FAILED, Entry
from meshrt.durable.workflows.rules.positional import Term
from meshrt.durable.workflows.rules.record import Record
from meshrt.durable.workflows.storage import journals

MAX_READS: Final = 20
"""The number of times that a run is read, if tail calls keep replacing its journal."""


class UnreadSignal(NamedTuple):
    """A signal that a run has not received.

    Attributes:
        name: The `signal_name`.
        data: The serialized value, or None if it is damaged.
    """

    name: str
    data: bytes | None


class Details(NamedTuple):
    """A run and its rows. Its record has the pending operation, the parent and the result.

    Attributes:
        input: The entry with the arguments. Like the other entries, it is None if it is damaged.
        entries: A part of the journal, by number. The first operation has the number 1.
        length: The number of operations in the whole journal.
        signals: The oldest unread signals. `Signals` counts all of them.
        children: The first unfinished runs that this one has started, by workflow and id.
        tags: The names and values of its tags.
    """

    run: StoredRun
    input: Entry | None
    entries: dict[int, Entry | None]
    length: int
    signals: list[UnreadSignal]
    children: list[run_index.IndexedRun]
    has_more_children: bool = False
    tags: tuple[tuple[str, str], ...] = ()


async def read_details(
    store: SqlStore, address: Address, limit: int, first: int | None = None
) -> Details | None:
    """Return a run with at most `limit` entries, signals and children, or None if there is none.

    The entries start at the number `first`. By default, they are the latest ones.
    """
    run = await find_run(store, address)
    for _ in range(MAX_READS):
        if run is None or (record := run.record) is None:
            return run and Details(run, None, {}, 0, [], [])
        length = record.position - record.base - 1
        start = max(length - limit + 1, 1) if first is None else first
        numbers = range(start, min(start + limit, length + 1))
        (input,) = (await _entries(store, address, record, range(1))).values()
        entries = await _entries(store, address, record, numbers)
        if input is None or None in entries.values():
            latest = await find_run(store, address)
            if not has_same_journal(run, latest):
                run = latest
                continue
        signals = await unread_signals(store, address, record, limit)
        children = await _children(store, record, limit + 1)
        has_more = len(children) > limit
        tags = await run_lists.tags_of(store, address) if record.start.tag_count else ()
        return Details(run, input, entries, length, signals, children[:limit], has_more, tags)
    raise StoreUnavailable("the run restarts faster than its journal can be read. Try again")


def has_same_journal(earlier: StoredRun, later: StoredRun | None) -> bool:
    """Return whether no tail call or deletion has removed entries between two reads of a run."""
    old = earlier.record
    new = later and later.record
    return old is not None and new is not None and (old.uid, old.base) == (new.uid, new.base)


async def unread_signals(
    store: SqlStore, address: Address, record: Record, limit: int
) -> list[UnreadSignal]:
    """Return the oldest `limit` unread signals of a run, in the order of their arrival."""
    rows: list[tuple[JournalRow, str]] = []
    for name, count in record.signal_counts:
        stream = record.signal_stream(name)
        rows += [(row, name) for row in await _rows(store, address, stream, 0, min(count, limit))]
        rows = sorted(rows, key=lambda pair: pair[0].position)[:limit]
    return [UnreadSignal(name, _data(row)) for row, name in rows]


async def result_data(store: SqlStore, address: Address, record: Record) -> bytes | None:
    """Return the serialized result of a completed run, or None if it is damaged."""
    assert record.result is not None
    if not record.result.row_size:
        return record.result.data
    rows = await _rows(store, address, record.result_stream, 0, 1)
    return _data(rows[0]) if rows else None


async def casts(store: SqlStore, address: Address, limit: int = 100) -> list[Pending]:
    """Return the first stored requests that a program or an operator has sent to a run."""
    handlers = "start", "signal", "cancel", "resume"
    return await message_table.casts_for(store, address, shard_of(*address), handlers, limit)


def error_of(entry: Entry) -> str:
    """Return the reason why the last unsuccessful attempt of an operation has failed, or ""."""
    if entry.outcome != FAILED:
        return entry.error
    with suppress(UnreadableState):
        match decode_term(entry.data):
            case str(text) | (int(), str(text), *_):
                return text
    return "the reason cannot be read"


def arguments_of(cast: Pending | Message) -> Term | None:
    """Return the term of a stored request for display, or None if it is damaged."""
    with suppress(UnreadableState):
        match decode_term(cast.arguments):
            case (tuple(arguments),):
                return arguments
    return None


async def _entries(
    store: SqlStore, address: Address, record: Record, numbers: range
) -> dict[int, Entry | None]:
    entries: dict[int, Entry | None] = dict.fromkeys(numbers)
    for row in await _rows(store, address, record.uid, record.base + numbers.start, len(numbers)):
        if (number := row.position - record.base) in numbers:
            with suppress(UnreadableState):
                entries[number] = Entry.decode(journals.data_of(row))
    return entries


async def _rows(
    store: SqlStore, address: Address, stream: str, start: int, limit: int
) -> list[JournalRow]:
    rows: list[JournalRow] = []
    while len(rows) < limit:
        if not (page := await store.read_journal(*address, stream, start, limit - len(rows))):
            break
        rows += page
        start = page[-1].position + 1
    return rows


def _data(row: JournalRow) -> bytes | None:
    try:
        return journals.data_of(row)
    except UnreadableState:
        return None


async def _children(store: SqlStore, record: Record, limit: int) -> list[run_index.IndexedRun]:
    children: list[run_index.IndexedRun] = []
    after = "", b""
    while len(children) < limit and (page := await run_index.children(store, record.uid, after)):
        children += page
        after = page[-1].type, page[-1].key
    return children[:limit]
