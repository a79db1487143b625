"""Counts, lists and selections of runs.

The index of runs selects the candidates, and only their records are read. A run may change between
those two reads, so its record decides whether it matches.
"""

from __future__ import annotations

import re
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections import Counter
from collections.abc import AsyncGenerator, Sequence
from contextlib import suppress
from typing import Final, NamedTuple

from meshrt.entities.admin.pace import BATCH, PAGE
from meshrt.entities.rules.checksums import MISMATCH, is_intact
from meshrt.entities.rules.serialization import UnreadableState, decode_term
from meshrt.store.interface import Address, StateRow, encode_key
from meshrt.store.statements import Parameters
from meshrt.store.tables import SqlStore
from meshrt.workflows.rules.record import FINISHED, PUBLIC_STATES, TYPE_PREFIX, Record

STATUSES: Final = ("queued", "running", "waiting", "blocked", "completed", "cancelled")
"""The values of `PUBLIC_STATES`, in the order in which a run passes them."""

UNFINISHED: Final = tuple(status for status in STATUSES if status not in FINISHED)

# The first schema that has runs. A command also reads the earlier ones.
_FIRST_SCHEMA: Final = 3

_SELECT: Final = "SELECT since, type, key, state FROM _mesh_store_runs AS run"


class Count(NamedTuple):
    """The number of runs of a workflow, such as `Main.checkout`, that have one of `STATUSES`."""

    workflow: str
    status: str
    runs: int


class Cursor(NamedTuple):
    """The position of a run in a list, with the fields of `RunRow`."""

    since: int
    type: str
    key: bytes

    @property
    def text(self) -> str:
        """The form for a shell or a URL, which an id with any characters survives."""
        data = f"{self.since} {self.type.removeprefix(TYPE_PREFIX)}\0".encode() + self.key
        return urlsafe_b64encode(data).decode()

    @staticmethod
    def parse(text: str) -> Cursor:
        """Invert `text`. Raises ValueError."""
        with suppress(ValueError):
            data = urlsafe_b64decode(text)
            if parts := re.fullmatch(rb"(-?\d{1,18}) ([^\0]*)\0(.*)", data, re.S):
                return Cursor(int(parts[1]), TYPE_PREFIX + parts[2].decode(), parts[3])
        raise ValueError("invalid cursor")


class StoredRun(NamedTuple):
    """A run.

    Attributes:
        since, type, key: As in `RunRow`.
        state: The stored state, which is a key of `PUBLIC_STATES`.
        record: The record, or None if it cannot be read.
        error: The run's last error, or the reason why its record cannot be read.
    """

    since: int
    type: str
    key: bytes
    state: str
    record: Record | None
    error: str

    @property
    def workflow(self) -> str:
        """The stored name of the workflow, such as `Main.checkout`."""
        return self.type.removeprefix(TYPE_PREFIX)

    @property
    def id(self) -> str:
        """The id of the run."""
        return id_of(self.key)

    @property
    def status(self) -> str:
        """The one of `STATUSES` that the run has."""
        return PUBLIC_STATES.get(self.state, self.state)

    @property
    def address(self) -> Address:
        """The entity that is the run's record."""
        return self.type, self.key

    @property
    def cursor(self) -> Cursor:
        """The position of the run in a list."""
        return Cursor(*self[:3])


class Filter(NamedTuple):
    """The conditions that a run must all meet. An empty field matches every run.

    Attributes:
        workflow: The stored name of the workflow.
        statuses: Some of `STATUSES`.
        prefix: The start of the id.
        before, after: Bounds of the time at which the run has entered its state, in milliseconds
            since the Unix epoch. Only `after` is inclusive.
        error: A part of the last error.
    """

    workflow: str = ""
    statuses: Sequence[str] = ()
    prefix: str = ""
    before: int | None = None
    after: int | None = None
    error: str = ""

    def condition(self, store: SqlStore, parameters: Parameters) -> str:
        """Return the SQL condition for the candidates, and add its values to `parameters`."""
        add, parts = parameters.add, ["true"]
        if self.workflow:
            parts.append(f"type = {add(TYPE_PREFIX + self.workflow)}")
        if self.statuses:
            states = [state for state, status in PUBLIC_STATES.items() if status in self.statuses]
            parts.append(f"state IN ({', '.join(map(repr, states))})")
        if self.prefix:
            # The byte 255 does not occur in UTF-8.
            start = encode_key(self.prefix)
            parts.append(f"key >= {add(start)} AND key < {add(start + bytes([255]))}")
        if self.before is not None:
            parts.append(f"since < {add(self.before)}")
        if self.after is not None:
            parts.append(f"since >= {add(self.after)}")
        if self.error:
            has_text = store.CONTAINS.format(data="entity.state", part=add(self.error.encode()))
            parts.append(
                f"""(SELECT {has_text} FROM _mesh_store_states AS entity
                WHERE entity.type = run.type AND entity.key = run.key)"""
            )
        return " AND ".join(parts)

    def accepts(self, run: StoredRun) -> bool:
        """Return whether a candidate matches, now that its record has been read."""
        return self.error in run.error and (not self.statuses or run.status in self.statuses)


class _IndexRow(NamedTuple):
    since: int
    type: str
    key: bytes
    state: str


def id_of(key: bytes) -> str:
    """Return the id of the run with this key, even if the key is damaged."""
    return key[1:].decode(errors="backslashreplace")


def address_of(workflow: str, id: str) -> Address:
    """Return the entity that is the record of a run."""
    return TYPE_PREFIX + workflow, encode_key(id)


async def workflow_names(store: SqlStore) -> list[str]:
    """Return the workflows that a program has hosted, or that have a run or a stored request."""
    if store.version < _FIRST_SCHEMA:
        return []
    claims = await store.select("SELECT name FROM _mesh_store_claims")
    types = {str(name).partition(":")[2].rpartition(":")[0] for (name,) in claims}
    types.update(queue.type for queue in await store.due_queues(0))
    after = ""
    # This skips from one type to the next, instead of reading the whole index.
    sql = f"{_SELECT} WHERE type > $1 ORDER BY type, key LIMIT 1"
    while rows := await _candidates(store, sql, after):
        types.add(after := rows[0].type)
    names = sorted(types)
    return [name.removeprefix(TYPE_PREFIX) for name in names if name.startswith(TYPE_PREFIX)]


async def count_runs(store: SqlStore, criteria: Filter | None = None) -> list[Count]:
    """Return the numbers of runs by workflow and status. This reads all entries that match."""
    criteria, parameters = criteria or Filter(), Parameters()
    counts: Counter[tuple[str, str]] = Counter()
    if criteria.error:
        async for page in scan(store, criteria):
            counts.update((run.workflow, run.status) for run in page)
    elif store.version >= _FIRST_SCHEMA:
        sql = f"""
            SELECT type, state, count(*) FROM _mesh_store_runs
            WHERE {criteria.condition(store, parameters)} GROUP BY state, type"""
        for type_, state, runs in store.records(Count, await store.select(sql, *parameters)):
            counts[type_.removeprefix(TYPE_PREFIX), PUBLIC_STATES.get(state, state)] += runs
    return [Count(*group, runs) for group, runs in sorted(counts.items())]


async def list_runs(
    store: SqlStore, criteria: Filter, limit: int, after: Cursor | None = None
) -> list[StoredRun]:
    """Return the first `limit` matching runs that follow `after`, the latest change first.

    This sorts the index entries that match. With `Filter.error`, it also searches their records.
    """
    runs: list[StoredRun] = []
    # A string that many records have outside of their errors must not cause many small pages.
    size = max(limit, PAGE) if criteria.error else limit
    while len(runs) < limit:
        parameters = Parameters()
        sql = f"{_SELECT} WHERE {criteria.condition(store, parameters)}"
        if after is not None:
            sql += f" AND (since, type, key) < ({parameters.add(*after)})"
        sql += f" ORDER BY since DESC, type DESC, key DESC LIMIT {size}"
        rows = await _candidates(store, sql, *parameters)
        for start in range(0, len(rows), BATCH):
            if len(runs) < limit:
                runs += filter(criteria.accepts, await _load(store, rows[start : start + BATCH]))
        if len(rows) < size:
            break
        after = Cursor(*rows[-1][:3])
    return runs[:limit]


async def scan(store: SqlStore, criteria: Filter) -> AsyncGenerator[list[StoredRun], None]:
    """Yield the matching runs by workflow and id, in pages of 0 to `BATCH` runs.

    A run that matches during the whole scan appears exactly once, however it advances.
    """
    after: Address = ("", b"")
    size = PAGE
    while True:
        parameters = Parameters(after)
        sql = f"{_SELECT} WHERE (type, key) > ($1, $2) AND {criteria.condition(store, parameters)}"
        rows = await _candidates(store, f"{sql} ORDER BY type, key LIMIT {size}", *parameters)
        for start in range(0, len(rows), BATCH):
            yield [*filter(criteria.accepts, await _load(store, rows[start : start + BATCH]))]
        if len(rows) < size:
            return
        after = rows[-1].type, rows[-1].key


async def find_run(store: SqlStore, address: Address) -> StoredRun | None:
    """Return a run, or None if it does not exist."""
    return next(iter(await find_runs(store, [address])), None)


async def find_runs(store: SqlStore, addresses: Sequence[Address]) -> list[StoredRun]:
    """Return those of a few hundred runs that exist."""
    rows: list[_IndexRow] = []
    for type_ in dict.fromkeys(type_ for type_, _ in addresses):
        parameters = Parameters([type_])
        keys = parameters.add(*(key for other, key in addresses if other == type_))
        sql = f"{_SELECT} WHERE type = $1 AND key IN ({keys})"
        rows += await _candidates(store, sql, *parameters)
    return await _load(store, rows)


async def _candidates(store: SqlStore, sql: str, *parameters: object) -> list[_IndexRow]:
    if store.version < _FIRST_SCHEMA:
        return []
    return await store.select_records(_IndexRow, sql, *parameters)


async def _load(store: SqlStore, rows: Sequence[_IndexRow]) -> list[StoredRun]:
    """Return the runs that still exist, in the order of `rows`."""
    states: dict[Address, StateRow] = {}
    addresses = [(row.type, row.key) for row in rows]
    while addresses:
        loaded = await store.load(addresses, [])
        states.update(((state.type, state.key), state) for state in loaded.states)
        addresses = [(type_, key) for type_, key, *_ in loaded.skipped]
    pairs = [(row, states.get((row.type, row.key))) for row in rows]
    return [_run(row, state) for row, state in pairs if state and state.state is not None]


def _run(row: _IndexRow, state: StateRow) -> StoredRun:
    try:
        if not is_intact(state):
            raise UnreadableState(MISMATCH)
        record = Record.from_stored(decode_term(state.state or b""))
    except UnreadableState as error:
        return StoredRun(*row, None, f"the record cannot be read: {error}")
    return StoredRun(*row[:3], record.state, record, record.error)
