"""The readers of streams. A long poll of the record announces the events, and a query reads them.

A reader's only state is its offset, so it can continue through any node.
"""

from collections.abc import Generator
from dataclasses import replace
from functools import partial
from time import monotonic
from typing import Any, Final, NamedTuple

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.cluster.wire import statuses
from meshrt.durable.entities.interface.runtime import CallFailed, Driver
from meshrt.durable.store.interface import JournalRange, StoreError, encode_key
from meshrt.durable.workflows import client
from meshrt.durable.workflows.rules.record import BLOCKED, READY, SETTLED, Address
from meshrt.durable.workflows.rules.streams import (
    AwaitStream,
    ReadStream,
    StreamStatus,
    origin_of,
    rows_of,
)
from meshrt.durable.workflows.storage import journals
from meshrt.process.core.process import Process
from meshrt.values import Variant
from meshrt.values.stream_event import Emitted, Reset

MISSING: Final = "missing"
"""The `Page.state` if the run does not exist, or if its stream does not have the offset."""

# The rows of one read. The reads of many readers share a statement, whose rows are limited.
_MAX_ROWS: Final = 64

# The milliseconds before a request is repeated.
_PAUSE: Final = 100


class Page(NamedTuple):
    """The rows that follow an offset.

    Attributes:
        state: The state of the run if the rows reach the end of the stream. Otherwise "".
        error, type: As in `StreamStatus`.
        rows: The offset of the last event of each row, and the row's data.
        offset: The offset that precedes the first new event. It is not 0 if there are rows.
    """

    state: str
    error: str = ""
    type: str = ""
    rows: tuple[tuple[int, bytes], ...] = ()
    offset: int = 0

    def events(self) -> list[tuple[int, Variant]]:
        """Return the new events with their offsets. Raises `UnreadableState`."""
        events: list[tuple[int, Variant]] = []
        offset = self.offset
        for last, data, *_ in self.rows:
            term = decode_term(data)
            if not isinstance(term, int | tuple):
                raise UnreadableState("a row is corrupt")
            items = [Reset(term)] if isinstance(term, int) else [*map(Emitted, term)]
            if not 0 < last - offset <= len(items):
                raise UnreadableState("a row is missing")
            events += enumerate(items[offset - last :], offset + 1)
            offset = last
        return events


def read_page(
    me: Process, driver: Driver, address: Address, text: str, after: int, ms: int
) -> Generator[Any, Any, Page]:
    """Return the rows after an offset, or none if they take more than `ms` milliseconds.

    Raises `CallFailed`, also if the run cannot be reached.
    """
    seconds = ms / 1000
    request = ReadStream(text, after)
    status = yield from _await_status(me, driver, address, request, seconds)
    if status is None or (count := request.events_read(status)) is None:
        return Page(MISSING)
    if status.state == BLOCKED and (yield from client.is_resuming(me, driver, address)):
        yield from me.sleep(min(ms, _PAUSE))
        status = replace(status, state=READY)
    if count == status.length:
        return Page(status.state, status.error, status.type)
    limit = min(status.length - count, _MAX_ROWS)
    key = encode_key(address.id)
    wanted = JournalRange(address.type, key, rows_of(status.uid, text), count + 1, limit)
    origin = origin_of(status.uid, text)
    fail = partial(client.call_failure, address.type, "read")
    try:
        rows = yield from journals.try_read(me, driver, wanted)
        if not rows:
            latest = yield from client.read_record(me, driver, address, request, client.TIMEOUT)
            if latest is None or latest.uid != status.uid:
                return Page(MISSING)
            raise UnreadableState("a row is missing")
        found = tuple([(origin + row.position, journals.data_of(row)) for row in rows])
    except StoreError as error:
        raise fail(statuses.UNAVAILABLE, str(error)) from None
    except UnreadableState as error:
        raise fail(statuses.REFUSED, f"the stream `{text}` cannot be read: {error}") from None
    state = status.state if rows[-1].position == status.length else ""
    return Page(state, status.error, status.type, found, origin + count)


def _await_status(
    me: Process, driver: Driver, address: Address, request: ReadStream, seconds: float
) -> Generator[Any, Any, StreamStatus | None]:
    deadline = monotonic() + seconds
    poll = AwaitStream(request.text, request.after)
    while (left := deadline - monotonic()) > 0 and not driver.is_stopped:
        try:
            return (yield from client.read_record(me, driver, address, poll, left))
        except CallFailed as failure:
            if not failure.is_transient:
                raise
        yield from me.sleep(int(min(max(deadline - monotonic(), 0) * 1000, _PAUSE)))
    # A long poll times out in the same way whether the run is silent or cannot be reached.
    return (yield from client.read_record(me, driver, address, request, reply_time(seconds)))


def reply_time(seconds: float) -> float:
    """Return the seconds for which a read that has waited for `seconds` tries to reach the run."""
    return min(max(seconds, client.ROUND_TRIP), client.TIMEOUT)


def has_news(state: Any, term: Any) -> bool:
    """Return whether `AwaitStream` must reply. This is its guard."""
    if not state:
        return True
    request = ReadStream.from_term(term)
    status = request.status(state)
    return status.state in SETTLED or request.events_read(status) != status.length
