"""The reading of a result that is too large for the record of its run."""

from collections.abc import Generator, Sequence
from dataclasses import replace
from typing import Any

from meshrt.cluster.terms.stored import UnreadableState
from meshrt.cluster.wire import statuses
from meshrt.durable.entities.interface.runtime import Driver
from meshrt.durable.store.interface import JournalRange, JournalRow, StoreError, encode_key
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows import client
from meshrt.durable.workflows.rules.record import Address, Record
from meshrt.durable.workflows.rules.requests import ReadStatus
from meshrt.durable.workflows.storage import journals
from meshrt.process.core.process import Process


async def _read(store: SqlStore, ranges: Sequence[JournalRange]) -> Sequence[Sequence[JournalRow]]:
    # Each function has its own queue, so the readers of results delay no replay.
    return await store.read_journals(ranges)


def with_result(
    me: Process, driver: Driver, address: Address, record: Record | None
) -> Generator[Any, Any, Record | None]:
    """Return `record` with all of `Result.data`, or None if the run no longer exists.

    The data comes from the store, and does not pass through the record's owner. Raises
    `CallFailed`.
    """
    if record is None or record.result is None or not record.result.row_size:
        return record
    wanted = JournalRange(address.type, encode_key(address.id), record.result_stream, 0, 1)
    try:
        if rows := (yield from driver.query_batch(me, _read, wanted, client.TIMEOUT)):
            return replace(record, result=replace(record.result, data=journals.data_of(rows[0])))
        latest = yield from client.read_record(me, driver, address, ReadStatus())
        if latest is None or latest.uid != record.uid:
            return None
        raise UnreadableState("it is missing")
    except StoreError as error:
        raise client.call_failure(address.type, "await", statuses.UNAVAILABLE, str(error)) from None
    except UnreadableState as error:
        text = f"the result of the run `{address.id}` cannot be read: {error}"
        raise client.call_failure(address.type, "await", statuses.REFUSED, text) from None
