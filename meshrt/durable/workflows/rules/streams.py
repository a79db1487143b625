"""The streams of a run: append-only logs of values and resets.

Each value and each reset is an *event*, and the events of a stream are numbered from 1. A row has
the serialized tuple of consecutive values, or the count of a reset. Its position is the number of
its last event, so the row of any event is the first one from that number on.

Only the values since the journal's last entry can be produced again. The record counts them. Those
of a step are reset when the step begins again, and those of the body are skipped by its replay.

A replay by another version resets the body's values instead, because it may emit others. So does a
replay before an untried operation. The turn that lets a step begin again appends its resets, so
they do not depend on the next attempt. Each batch has a number, and the record ignores a
repetition.
"""

import zlib
from collections.abc import Callable, Iterable
from typing import Final

from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.workflows.rules.commands import Chunk, Progress
from meshrt.durable.workflows.rules.positional import Positional, Term
from meshrt.durable.workflows.rules.record import Failures, Record, StreamCount, Streams
from meshrt.durable.workflows.rules.requests import Request

MAX_NAMES_SIZE: Final = 4000
"""The streams of one run. Each counts the size of its name and its type, plus 40 bytes, so about 60
fit.

Limit (streams, bytes): `Workflow.emit` panics for a further stream.

The record must have room for them beside the largest result. See `name_size`.
"""

Append = Callable[[str, int, bytes], None]
"""The function `lifecycle.Context.append`."""

_UID, _STATE, _FAILURES, _STREAMS = map(
    Record._NAMES.index, ("uid", "state", "failures", "streams")
)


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
        failures = Failures.from_term(state[_FAILURES] if len(state) > _FAILURES else ())
        streams = Streams.from_term(state[_STREAMS] if len(state) > _STREAMS else ())
        stream = _find(streams, self.text, "")
        uid = str(state[_UID])
        run_state = str(state[_STATE])
        return StreamStatus(uid, run_state, failures.error, stream.type, stream.length)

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


class StreamWriter:
    """The changes of one turn to the streams of `record`, which gets its `Streams` if necessary."""

    def __init__(self, record: Record, append: Append) -> None:
        record.streams = self._streams = record.streams or Streams()
        self._uid = record.uid
        self._append = append

    def write_step(self, batch: int, chunks: Iterable[Chunk]) -> None:
        """Append values of the pending step, unless the batch is a repetition."""
        if batch == self._streams.batches:
            self._streams.batches += 1
            for chunk in chunks:
                stream = self._extend(chunk)
                self._update(stream._replace(from_step=stream.from_step + chunk.values))

    def write_body(self, progress: Progress) -> None:
        """Append the values of an advance, unless it is a repetition."""
        streams = self._streams
        chunks = progress.chunks if progress.batch == streams.batches else ()
        if chunks:
            streams.batches += 1
        for chunk in chunks:
            if chunk.is_replacement and (old := _find(streams, chunk.text, chunk.type)).from_body:
                self._reset(old._replace(from_body=0), old.from_body)
        if progress.entries:
            self.settle()
        for chunk in chunks:
            stream = self._extend(chunk)
            self._update(stream._replace(from_body=stream.from_body + chunk.after_entries))

    def settle(self) -> None:
        """Make all values final, because the journal has passed the code that has emitted them."""
        streams = self._streams
        streams.counts = tuple([s._replace(from_body=0, from_step=0) for s in streams.counts])

    def reset_step(self) -> None:
        """Reset the values of the pending step's previous attempt."""
        for stream in self._streams.counts:
            if stream.from_step:
                self._reset(stream._replace(from_step=0), stream.from_step)

    def _extend(self, chunk: Chunk) -> StreamCount:
        stream = _find(self._streams, chunk.text, chunk.type)
        length = stream.length + chunk.values
        self._append(rows_of(self._uid, chunk.text), length, chunk.data)
        return stream._replace(length=length)

    def _reset(self, stream: StreamCount, count: int) -> None:
        self._append(rows_of(self._uid, stream.text), stream.length + 1, encode_term(count))
        self._update(stream._replace(length=stream.length + 1))

    def _update(self, stream: StreamCount) -> None:
        counts = {other.text: other for other in self._streams.counts} | {stream.text: stream}
        self._streams.counts = tuple(counts.values())


def _find(streams: Streams, text: str, type_: str) -> StreamCount:
    """Return the stream `text`, or an empty one with this type."""
    matches = (stream for stream in streams.counts if stream.text == text)
    return next(matches, None) or StreamCount(text, type_)
