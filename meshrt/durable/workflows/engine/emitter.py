"""The buffer for the values that an attempt emits to the streams of its run.

The values of a body are committed with its next advance. Those of a step are committed by a process
of their own, so the step waits only while the buffer is full.
"""

from collections.abc import Callable, Generator
from contextlib import suppress
from os import getpid
from threading import Lock
from time import monotonic
from typing import Any, Final

import msgpack

from meshrt.cluster.terms.stored import serialize
from meshrt.durable.entities.interface.runtime import Driver, encode_name
from meshrt.durable.workflows import client
from meshrt.durable.workflows.client import Stopped
from meshrt.durable.workflows.rules.commands import Chunk, Emit
from meshrt.durable.workflows.rules.journal import MAX_SMALL_VALUE
from meshrt.durable.workflows.rules.record import Address, Record
from meshrt.durable.workflows.rules.streams import MAX_NAMES_SIZE, name_size
from meshrt.process.core.process import Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.values.panic import Panic
from meshrt.values.structs.workflows import Stream

BUFFER_SIZE: Final = 256 * 1024
"""A step's emitted values that wait for the next commit.

Limit (streams, bytes): `Workflow.emit` waits for the store, at most until the step's timeout.
"""

INTERVAL: Final = 0.1
"""The interval between the commits of a step's values. The first value is committed at once.

Limit (streams, seconds): Readers receive the values in batches. A full buffer is committed earlier.

A commit and the reads that follow it cost as much as hundreds of buffered values.
"""

# `Emitter.offer` runs in Python threads. The lock is never held across a wait.
_LOCK: Final = Lock()

_array_header: Final = msgpack.Packer().pack_array_header


def check_name(stream: Stream) -> None:
    """Panic unless a record can store the text of a stream."""
    encode_name(stream.text, "name of the stream")
    serialize(stream.text, "the name of the stream", MAX_SMALL_VALUE)


def serialize_event(value: object) -> bytes:
    """Serialize a value of a stream. Panics if it is too large."""
    return serialize(value, "the emitted value", MAX_SMALL_VALUE)


class _Values:
    """The serialized values of one stream. The last `recent` ones were added at `position`."""

    def __init__(self) -> None:
        self.items: list[bytes] = []
        self.position = self.recent = 0
        self.is_replacement = False


class Emitter:
    """The values of the attempt with this `record` that are not committed yet.

    Attributes:
        batch: The `Streams.batches` that the next commit expects.
        values: The buffer, by the text of the stream.
        is_used_by_step: Whether a step has emitted a value since the last `flush`.
    """

    def __init__(self, driver: Driver, address: Address, record: Record) -> None:
        self._driver = driver
        self._address = address
        self._record = record
        self.batch = record.streams.batches if record.streams else 0
        self._types = {stream.text: stream.type for stream in record.stream_counts}
        self.values: dict[str, _Values] = {}
        self._size = 0
        self.is_used_by_step = False
        self._request: Emit | None = None
        self._sender: Process | None = None
        self._waiting: list[Process] = []
        self._pid = 0

    def add(
        self, stream: Stream, data: bytes, position: int = 0, *, is_replacement: bool = False
    ) -> None:
        """Buffer a serialized value, which precedes the journal's entry at `position`."""
        if self._types.get(stream.text) != stream.type:
            self._open(stream)
        if (values := self.values.get(stream.text)) is None:
            values = self.values[stream.text] = _Values()
        values.items.append(data)
        values.recent = values.recent + 1 if values.position == position else 1
        values.position = position
        values.is_replacement |= is_replacement
        self._size += len(data)

    def _open(self, stream: Stream) -> None:
        if (type_ := self._types.get(stream.text)) is not None:
            raise Panic(
                f"the stream `{stream.text}` of this run has the type {type_}, so it cannot take a "
                f"value of type {stream.type}. Use another text for this stream"
            )
        check_name(stream)
        types = self._types | {stream.text: stream.type}
        if sum([name_size(*name) for name in types.items()]) > MAX_NAMES_SIZE:
            raise Panic(
                f"the run has no room for a further stream, because their names may take only "
                f"{MAX_NAMES_SIZE} bytes. Use fewer streams, and put the key into the values"
            )
        self._types = types

    def take(self, position: int = 0) -> tuple[Chunk, ...]:
        """Empty the buffer for the next batch. `position` is that of the journal's next entry."""
        chunks = []
        for text, values in self.discard().items():
            count = len(values.items)
            data = _array_header(count) + b"".join(values.items)
            recent = values.recent if values.position == position else 0
            chunks.append(
                Chunk(text, self._types[text], count, data, recent, values.is_replacement)
            )
        if chunks:
            self.batch += 1
        return tuple(chunks)

    def discard(self) -> dict[str, _Values]:
        """Empty the buffer, and return its contents."""
        with _LOCK:
            values = self.values
            self.values = {}
            self._size = 0
        for process in self._waiting:
            process.resume(self, None)
        self._waiting = []
        return values

    # Steps.

    def emit(self, me: Process, stream: Stream, data: bytes) -> Generator[Any, Any]:
        """Buffer a value of the running step, as soon as there is room."""
        while True:
            with _LOCK:
                if self._has_room(data):
                    self.add(stream, data)
                    break
            assert self._sender is not None
            self._sender.resume(self, None)
            self._waiting.append(me)
            me.awaiting = self
            yield
        if self._sender is None:
            self.is_used_by_step = True
            self._pid = getpid()
            self._sender = spawn(self._send_periodically)

    def _has_room(self, data: bytes) -> bool:
        return not self._size or self._size + len(data) <= BUFFER_SIZE

    def offer(self, stream: Stream, data: bytes, is_over: Callable[[], bool]) -> bool:
        """Buffer a value of a step from any thread, or return False if that needs `emit`.

        Waking the scheduler would cost more than all other work for a value.
        """
        if self._pid != getpid():
            # A forked child would fill its own copy of the buffer.
            return False
        with _LOCK:
            is_open = self._sender is not None and self._types.get(stream.text) == stream.type
            if not is_open or is_over() or not self._has_room(data):
                return False
            self.add(stream, data)
            return True

    def flush(self, me: Process) -> Generator[Any, Any]:
        """Commit the remaining values of a step that has exited. Raises `Stopped`."""
        if self._sender is not None:
            self._sender.interrupt(KILLED)
            with _LOCK:
                self._sender = None
        while self._request or self.values:
            yield from self._send(me)
        self.is_used_by_step = False

    def _send_periodically(self, me: Process) -> Generator[Any, Any]:
        with suppress(Stopped):
            while self._keeps_sender():
                due = monotonic() + INTERVAL
                yield from self._send(me)
                if not self._waiting:
                    timer = scheduler.timers.start(
                        due, lambda _timer: me.resume(self, None), awaited=True
                    )
                    me.awaiting = self
                    try:
                        yield
                    finally:
                        scheduler.timers.cancel(timer)

    def _keeps_sender(self) -> bool:
        with _LOCK:
            if not self.values:
                self._sender = None
            return self._sender is not None

    def _send(self, me: Process) -> Generator[Any, Any]:
        if self._request is None:
            fence = self._record.fence
            assert fence is not None
            self._request = Emit(fence.member, fence.attempt, self.batch, self.take())
        yield from client.deliver(me, self._driver, self._address, self._request)
        self._request = None
