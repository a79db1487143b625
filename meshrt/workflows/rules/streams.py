"""The streams of a run: append-only logs of values and resets.

Each value and each reset is an *event*, and the events of a stream are numbered from 1. A row has
the serialized tuple of consecutive values, or the count of a reset. Its position is the number of
its last event, so the row of any event is the first one from that number on.

Only the values since the journal's last entry can be produced again. The record counts them. Those
of a step are reset when the step begins again, and those of the body are skipped by its replay.
"""

from __future__ import annotations

import zlib
from collections.abc import Callable, Iterable
from typing import Final

import msgpack

from meshrt.terms.stored import encode_term
from meshrt.workflows.rules.commands import Chunk, Progress
from meshrt.workflows.rules.positional import Positional, Term, decode_parts
from meshrt.workflows.rules.record import Record, StreamCount
from meshrt.workflows.rules.requests import Request

MAX_NAMES_SIZE: Final = 4000
"""The bytes that the `name_size` of a run's streams may add up to, beside the largest result."""

Append = Callable[[str, int, bytes], None]
"""The function `lifecycle.Context.append`."""

_UID, _STATE, _ERROR, _STREAMS = map(Record._NAMES.index, ("uid", "state", "error", "streams"))


def name_size(text: str, type_: str) -> int:
    """Return the bytes that a stream takes in the record."""
    return len(text.encode()) + len(type_.encode()) + 40


def rows_of(uid: str, text: str) -> str:
    """Return the `JournalRow.stream` of a stream of the run with this `uid`."""
    # PostgreSQL's `text` does not accept NUL. The space tells `evidence` that each row is a term.
    return f"{uid}/stream {text.encode('unicode_escape').decode()}"


def origin_of(uid: str, text: str) -> int:
    """Return the number that turns the number of an event into its offset.

    It is random, so the offset of another stream, or of an earlier run with the same id, is
    recognized. Offsets stay below 2 ** 53, which JavaScript represents exactly.
    """
    return int(uid[:13], 16) + zlib.crc32(text.encode())


def events_in(data: bytes) -> int:
    """Return the number of events in a row, without decoding its values."""
    unpacker = msgpack.Unpacker()
    unpacker.feed(data[:5])
    try:
        count: int = unpacker.read_array_header()
    except (ValueError, msgpack.UnpackException):
        return 1
    return count


class StreamStatus(Positional):
    """The part of a record that a reader needs. `type` is "" while the stream is empty."""

    uid: str
    state: str
    error: str
    type: str
    length: int


class ReadStream(Request[StreamStatus], tag="read_stream"):
    """Read the status of a stream, for a reader that has reached the offset `after`."""

    text: str
    after: int

    def status(self, state: Term) -> StreamStatus:
        """Return the reply for an encoded record, without decoding all of it."""
        terms: Iterable[Term] = state[_STREAMS] if len(state) > _STREAMS else ()  # type: ignore[assignment]
        streams = (s for s in decode_parts(StreamCount, terms) if s.text == self.text)
        stream = next(streams, None) or StreamCount(self.text, "")
        uid, run_state, error = (str(state[field]) for field in (_UID, _STATE, _ERROR))
        return StreamStatus(uid, run_state, error, stream.type, stream.length)

    def events_read(self, status: StreamStatus) -> int | None:
        """Return the number of events up to `after`, or None if the stream has no such offset."""
        if not self.after:
            return 0
        number = self.after - origin_of(status.uid, self.text)
        return number if 0 < number <= status.length else None

    def decode_reply(self, term: object) -> StreamStatus:
        return StreamStatus.from_term(term)


class AwaitStream(ReadStream, tag="await_stream"):
    """Reply as soon as the stream has further events, or the run is settled."""

    text: str
    after: int


def write_step(record: Record, append: Append, batch: int, chunks: Iterable[Chunk]) -> None:
    """Append values of the pending step, unless the batch is a repetition."""
    if batch == record.batches:
        record.batches += 1
        for chunk in chunks:
            stream = _extend(record, append, chunk)
            _update(record, stream._replace(from_step=stream.from_step + chunk.values))


def write_body(record: Record, append: Append, progress: Progress) -> None:
    """Append the values of an advance, unless it is a repetition."""
    chunks = progress.chunks if progress.batch == record.batches else ()
    record.batches += bool(chunks)
    for chunk in chunks:
        if chunk.is_replacement and (stream := _find(record, chunk)).from_body:
            _reset(record, append, stream._replace(from_body=0), stream.from_body)
    if progress.entries:
        settle(record)
    for chunk in chunks:
        stream = _extend(record, append, chunk)
        _update(record, stream._replace(from_body=stream.from_body + chunk.after_entries))


def settle(record: Record) -> None:
    """Make all values final, because the journal has passed the code that has emitted them."""
    record.streams = tuple([s._replace(from_body=0, from_step=0) for s in record.streams])


def reset_step(record: Record, append: Append) -> None:
    """Reset the values of the pending step's previous attempt."""
    for stream in record.streams:
        if stream.from_step:
            _reset(record, append, stream._replace(from_step=0), stream.from_step)


def _find(record: Record, chunk: Chunk) -> StreamCount:
    streams = (stream for stream in record.streams if stream.text == chunk.text)
    return next(streams, None) or StreamCount(chunk.text, chunk.type)


def _extend(record: Record, append: Append, chunk: Chunk) -> StreamCount:
    stream = _find(record, chunk)
    length = stream.length + chunk.values
    append(rows_of(record.uid, chunk.text), length, chunk.data)
    return stream._replace(length=length)


def _reset(record: Record, append: Append, stream: StreamCount, count: int) -> None:
    append(rows_of(record.uid, stream.text), stream.length + 1, encode_term(count))
    _update(record, stream._replace(length=stream.length + 1))


def _update(record: Record, stream: StreamCount) -> None:
    streams = {other.text: other for other in record.streams} | {stream.text: stream}
    record.streams = tuple(streams.values())
