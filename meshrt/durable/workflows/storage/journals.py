"""The reading of journals, signals and other streams. Concurrent readers share statements."""

from collections.abc import Generator, Sequence
from functools import partial
from typing import Any

from meshrt.cluster.terms.stored import UnreadableState
from meshrt.durable.entities.interface.runtime import Driver
from meshrt.durable.store.checksums import MISMATCH, is_intact
from meshrt.durable.store.interface import Address, JournalRange, JournalRow
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows import client
from meshrt.durable.workflows.rules.journal import Entry
from meshrt.durable.workflows.rules.record import Record
from meshrt.process.core.process import Process

Reading = Generator[Any, Any, Sequence[JournalRow]]


def try_read(me: Process, driver: Driver, range: JournalRange) -> Reading:
    """Return the first rows of a range. Only an empty result proves that it has none.

    Use `data_of` for their contents. Raises `StoreError` after `client.TIMEOUT`.
    """
    return driver.query_batch(me, SqlStore.read_journals, range, client.TIMEOUT)


def read(me: Process, driver: Driver, range: JournalRange) -> Reading:
    """Repeat `try_read` until it succeeds. Raises `Stopped`."""
    return client.persistently(me, driver, partial(try_read, me, driver, range))


def data_of(row: JournalRow) -> bytes:
    """Return the contents of a row. Raises `UnreadableState`."""
    if not is_intact(row):
        raise UnreadableState(MISMATCH)
    return row.data


class JournalReader:
    """The entries of a run's journal up to the position of its record, as far as they are read."""

    def __init__(self, address: Address, record: Record) -> None:
        self._address = address
        self.record = record
        self.entries: list[Entry] = []

    @property
    def rest(self) -> JournalRange:
        """The rows that are still missing. Their `limit` is 0 when the journal is complete."""
        start = self.record.base + len(self.entries)
        return JournalRange(*self._address, self.record.uid, start, self.record.position - start)

    def add(self, rows: Sequence[JournalRow]) -> None:
        """Take the result of a read of `rest`.

        Raises `UnreadableState` if an entry is damaged or missing, as it also is after a tail call.
        """
        start = self.rest.start
        if [row.position for row in rows] != [*range(start, start + max(len(rows), 1))]:
            raise UnreadableState("an entry is missing")
        self.entries += [Entry.decode(data_of(row)) for row in rows]
