"""Counts, lists and selections of runs.

The index of runs selects the candidates, and only their records are read. A run may change between
those two reads, so its record decides whether it matches.
"""

import re
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections import Counter
from collections.abc import AsyncGenerator, Sequence
from contextlib import suppress
from typing import Final, NamedTuple

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.durable.store.checksums import MISMATCH, is_intact
from meshrt.durable.store.interface import Address, StateRow, encode_key
from meshrt.durable.store.pace import BATCH, PAGE
from meshrt.durable.store.queries import header, run_lists
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.rules.record import (
    COMPLETED,
    FAILED,
    FINISHED,
    PUBLIC_STATES,
    TYPE_PREFIX,
    Record,
)

STATUSES: Final = ("queued", "running", "waiting", "blocked", "completed", "failed", "cancelled")
"""The values of `Record.status`, in the order in which a run passes them."""

UNFINISHED: Final = tuple(status for status in STATUSES if status not in (*FINISHED, FAILED))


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
        error: The `Record.cause`, or the reason why its record cannot be read.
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
        return self.record.status if self.record else PUBLIC_STATES.get(self.state, self.state)

    @property
    def is_failed(self) -> bool:
        """Whether the run has completed with `Err`."""
        return self.record is not None and self.record.is_failed

    @property
    def address(self) -> Address:
        """The entity that is the run's record."""
        return self.type, self.key

    @property
    def cursor(self) -> Cursor:
        """The position of the run in a list."""
        return Cursor(self.since, self.type, self.key)


class Filter(NamedTuple):
    """The conditions that a run must all meet. An empty field matches every run.

    Attributes:
        workflow: The stored name of the workflow.
        statuses: Some of `STATUSES`.
        prefix: The start of the id.
        before, after: Bounds of the time at which the run has entered its state, in milliseconds
            since the Unix epoch. Only `after` is inclusive.
        error: A part of `StoredRun.error`.
        tags: The names and values of some of its tags, without a `run_options.tags_problem`.
    """

    workflow: str = ""
    statuses: Sequence[str] = ()
    prefix: str = ""
    before: int | None = None
    after: int | None = None
    error: str = ""
    tags: Sequence[tuple[str, str]] = ()

    def for_index(self) -> run_lists.RunFilter:
        """Return the conditions that select the candidates."""
        statuses = [COMPLETED if status == FAILED else status for status in self.statuses]
        states = [state for state, status in PUBLIC_STATES.items() if status in statuses]
        flags = {status == FAILED for status in self.statuses}
        return run_lists.RunFilter(
            type=TYPE_PREFIX + self.workflow if self.workflow else "",
            states=states if statuses else None,
            prefix=encode_key(self.prefix) if self.prefix else b"",
            before=self.before,
            after=self.after,
            content=self.error,
            tags=self.tags,
            failed=(True in flags) if len(flags) == 1 and COMPLETED in statuses else None,
        )

    def split(self) -> list[Filter]:
        """Return a filter for the failed runs and one for the others, if this one has both.

        A single query of the index cannot select failed and blocked runs without completed ones.
        """
        others = [status for status in self.statuses if status != FAILED]
        if FAILED not in self.statuses or not others:
            return [self]
        return [self._replace(statuses=[FAILED]), self._replace(statuses=others)]

    def accepts(self, run: StoredRun) -> bool:
        """Return whether a candidate matches, now that its record has been read."""
        # For a damaged record, the index has decided.
        has_status = not self.statuses or run.record is None or run.status in self.statuses
        return has_status and self.error in run.error


def id_of(key: bytes) -> str:
    """Return the id of the run with this key, even if the key is damaged."""
    return key[1:].decode(errors="backslashreplace")


def address_of(workflow: str, id: str) -> Address:
    """Return the entity that is the record of a run."""
    return TYPE_PREFIX + workflow, encode_key(id)


async def workflow_names(store: SqlStore) -> list[str]:
    """Return the workflows that a program has hosted, or that have a run or a stored request."""
    types = {name.partition(":")[2].rpartition(":")[0] for name in await header.claim_names(store)}
    types.update(queue.type for queue in await store.due_queues(0))
    types.update(await run_lists.run_types(store))
    names = sorted(types)
    return [name.removeprefix(TYPE_PREFIX) for name in names if name.startswith(TYPE_PREFIX)]


async def count_runs(store: SqlStore, criteria: Filter | None = None) -> list[Count]:
    """Return the numbers of runs by workflow and status. This reads all entries that match."""
    criteria = criteria or Filter()
    counts: Counter[tuple[str, str]] = Counter()
    if criteria.error:
        async for page in scan(store, criteria):
            counts.update((run.workflow, run.status) for run in page)
    else:
        for part in criteria._replace(statuses=criteria.statuses or STATUSES).split():
            for type_, state, runs in await run_lists.count(store, part.for_index()):
                status = FAILED if FAILED in part.statuses else PUBLIC_STATES[state]
                counts[type_.removeprefix(TYPE_PREFIX), status] += runs
    return [Count(*group, runs) for group, runs in sorted(counts.items())]


async def list_runs(
    store: SqlStore, criteria: Filter, limit: int, after: Cursor | None = None
) -> list[StoredRun]:
    """Return the first `limit` matching runs that follow `after`, the latest change first.

    This sorts the index entries that match. With `Filter.error`, it also searches their records.
    """
    runs = [run for part in criteria.split() for run in await _latest(store, part, limit, after)]
    return sorted(runs, key=lambda run: run.cursor, reverse=True)[:limit]


async def _latest(
    store: SqlStore, criteria: Filter, limit: int, after: Cursor | None
) -> list[StoredRun]:
    runs: list[StoredRun] = []
    # A string that many records have outside of their errors must not cause many small pages.
    size = max(limit, PAGE) if criteria.error else limit
    while len(runs) < limit:
        rows = await run_lists.latest_first(store, criteria.for_index(), after, size)
        for start in range(0, len(rows), BATCH):
            if len(runs) < limit:
                runs += filter(criteria.accepts, await _load(store, rows[start : start + BATCH]))
        if len(rows) < size:
            break
        after = Cursor(rows[-1].since, rows[-1].type, rows[-1].key)
    return runs[:limit]


async def scan(store: SqlStore, criteria: Filter) -> AsyncGenerator[list[StoredRun]]:
    """Yield the matching runs by workflow and id, in pages of 0 to `BATCH` runs.

    A run that matches during the whole scan appears exactly once, however it advances.
    """
    after: Address = ("", b"")
    size = PAGE
    while True:
        rows = await run_lists.by_address(store, criteria.for_index(), after, size)
        for start in range(0, len(rows), BATCH):
            yield [*filter(criteria.accepts, await _load(store, rows[start : start + BATCH]))]
        if len(rows) < size:
            return
        after = rows[-1].type, rows[-1].key


async def next_runs(
    store: SqlStore, criteria: Filter, after: bytes, limit: int
) -> tuple[list[StoredRun], bytes | None]:
    """Return 0 to `limit` matching runs of one workflow by key, at a bounded cost.

    Also return the next call's `after`, or None at the end.
    """
    index = criteria.for_index()
    keys, end = await run_lists.matching_keys(store, index, after, BATCH)
    found = await find_runs(store, [(index.type, key) for key in keys[:limit]])
    page = sorted(filter(criteria.accepts, found), key=lambda run: run.key)
    return page, keys[limit - 1] if len(keys) > limit else end


async def find_run(store: SqlStore, address: Address) -> StoredRun | None:
    """Return a run, or None if it does not exist."""
    return next(iter(await find_runs(store, [address])), None)


async def find_runs(store: SqlStore, addresses: Sequence[Address]) -> list[StoredRun]:
    """Return those of a few hundred runs that exist."""
    return await _load(store, await run_lists.find(store, addresses))


async def _load(store: SqlStore, rows: Sequence[run_lists.ListedRun]) -> list[StoredRun]:
    """Return the runs that still exist, in the order of `rows`."""
    states: dict[Address, StateRow] = {}
    addresses = [(row.type, row.key) for row in rows]
    while addresses:
        loaded = await store.load(addresses, [])
        states.update(((state.type, state.key), state) for state in loaded.states)
        addresses = [(type_, key) for type_, key, *_ in loaded.skipped]
    pairs = [(row, states.get((row.type, row.key))) for row in rows]
    return [_run(row, state) for row, state in pairs if state and state.state is not None]


def _run(row: run_lists.ListedRun, state: StateRow) -> StoredRun:
    try:
        if not is_intact(state):
            raise UnreadableState(MISMATCH)
        record = Record.from_stored(decode_term(state.state or b""))
    except UnreadableState as error:
        return StoredRun(*row, None, f"the record cannot be read: {error}")
    return StoredRun(row.since, row.type, row.key, record.state, record, record.cause)
