"""Streams: the values of a watch as serialized events, for a client or for a Python thread.

The first event is the whole value. The sender then collects the changes until the receiver asks for
them, so a receiver that does not read costs no traffic. If the changes outgrow the value, the
sender drops them, and the next event is the whole value again.

    bytes             the serialized value
    tuple of bytes    the serialized changes of each version since the previous event
    str               the reason why the stream waits for another build
    ""                the key is unreachable, until the next event
    ()                the key is reachable again, and the value is unchanged

The sender also drops the changes when it has collected more than `MAX_ARRAY` versions.
"""

from collections.abc import Callable, Generator
from time import monotonic
from typing import Any, Final

from meshrt.cluster.clients.client.event_buffer import EventBuffer, Gap
from meshrt.cluster.terms.codec import MAX_ARRAY, Unsendable
from meshrt.cluster.terms.stored import UnreadableState, decode_term, encode_term, serialize
from meshrt.cluster.watches.definition import Watch
from meshrt.cluster.watches.feeds import RESUMED, WAITING, Update, Watcher, WatchFailed
from meshrt.cluster.watches.polls import MAX_VALUE
from meshrt.cluster.wire.peer_log import printable
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.process import Process
from meshrt.process.core.reason import error
from meshrt.process.core.scheduler import scheduler
from meshrt.system import log
from meshrt.values.changes import InapplicableChange, apply, diff
from meshrt.values.collections.list import List
from meshrt.values.failure import Cause, Failure
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback

Event = bytes | tuple[bytes, ...] | str

UNREACHABLE: Final = ""
"""The event with which a stream begins to wait for its key."""

# The bytes of changes that a sender may always keep.
_FEW_BYTES: Final = 4 << 10

# The seconds between two checks for room.
_PAUSE: Final = 0.05


class Sender:
    """The side of a stream that subscribes, in the scheduler's thread.

    Args:
        emit: A function that takes each event.
        has_room: A function that returns whether an event may be sent now.
        on_size: A function that takes the serialized value at first, and whenever its size may have
            doubled. An exception from it ends the stream.
    """

    def __init__(
        self,
        emit: Callable[[Event], None],
        has_room: Callable[[], bool] = lambda: True,
        on_size: Callable[[bytes], None] = lambda _data: None,
    ) -> None:
        self._emit, self._has_room, self._on_size = emit, has_room, on_size
        # These two are None unless `run` has a value.
        self._process: Process | None = None
        self._latest: Update | None = None
        # The unsent changes and their bytes. None means that the whole value is due.
        self._steps: list[bytes] | None = None
        self._step_bytes = 0
        # The bytes of the value when it was last measured, and those of all later changes.
        self._size = self._growth = 0
        self._is_wanted, self._is_paused = True, False

    @preemptible_in_callback
    def run(self, me: Process, watch: Watch) -> Generator[Any, Any]:
        """Subscribe until `me` exits. Raises `Panic`, or `CallFailed` if the watch panics."""
        watcher = Watcher(me, watch)
        watcher.wants_notices = True
        self._process = me
        try:
            while True:
                if (update := (yield from watcher.take(me))) in (WAITING, RESUMED):
                    self._emit(UNREACHABLE if update is WAITING else ())
                else:
                    self._add(update)
                    self._flush()
        except WatchFailed as failure:
            raise CallFailed(Failure(Cause.PANICKED, failure.message, failure.crash_site)) from None
        finally:
            self._process = self._latest = None

    def ask(self, wants_whole: bool) -> None:
        """Send the next event as soon as there is one, or with `wants_whole` the present value."""
        self._is_wanted = True
        if wants_whole:
            self._steps = None
        self._flush()

    def _add(self, update: Update) -> None:
        self._latest, step = update, update.shared(_serialize_changes)
        limit = max(self._size, _FEW_BYTES)
        if step is None:
            self._steps = None
        elif self._steps is not None:
            self._steps.append(step)
            self._step_bytes += len(step)
            is_behind = self._step_bytes > limit or len(self._steps) > MAX_ARRAY
            if is_behind and len(self._steps) > 1:
                self._steps = None
        self._growth += len(step or b"")
        if step is None or self._growth > limit:
            data = update.shared(_serialize_value)
            self._size, self._growth = len(data), 0
            self._on_size(data)

    def _flush(self) -> None:
        if self._latest is None or not self._is_wanted or self._steps == [] or self._is_paused:
            return
        if not self._has_room():
            self._is_paused = True
            scheduler.timers.start(monotonic() + _PAUSE, self._resume)
            return
        steps, self._steps, self._step_bytes, self._is_wanted = self._steps, [], 0, False
        try:
            self._emit(self._latest.shared(_serialize_value) if steps is None else tuple(steps))
        except Panic as failure:
            assert self._process is not None
            self._process.interrupt(error(failure.message))

    def _resume(self, _timer: object) -> None:
        self._is_paused = False
        self._flush()


def _serialize_value(update: Update) -> bytes:
    return serialize(update.value, "the value of the watch", MAX_VALUE)


def _serialize_changes(update: Update) -> bytes | None:
    try:
        return None if update.changes is None else encode_term(List.adopt([*update.changes]))
    except Unsendable:
        return None


class Receiver:
    """The side of a stream that rebuilds the value. Only one thread at a time may call `poll`.

    The source must not run the program's code, so it only fills `buffer`, through `on_event`.

    Attributes:
        ask: A function that calls `Sender.ask`. The source sets it.
        is_waiting: Whether the last event that `poll` has read was a reason to wait.
    """

    ask: Callable[[bool], None]

    def __init__(self, watch: Watch) -> None:
        self.buffer = EventBuffer()
        self._title = watch.definition.title
        # The value that was returned last, and the one to which the next changes apply. Each is
        # empty if it is missing.
        self._returned: tuple[Any, ...] = ()
        self._base: tuple[Any, ...] = ()
        self._has_asked, self._needs_whole = True, False
        self._problem = ""
        self.is_waiting = False

    def on_event(self, event: Event) -> None:
        """Take an event of the sender, in any thread."""
        self.buffer.put(event, sum(map(len, event)) if isinstance(event, tuple) else len(event))

    @preemptible_in_callback
    def poll(self) -> Update | None:
        """Return the latest value if it is new. Otherwise the caller must await `buffer.readable`.

        Raises the `Panic` with which the source has ended, after its last value.
        """
        # An event can arrive between the last `take` and the end.
        is_ended, failure = self.buffer.is_ended, self.buffer.failure
        is_changed = False
        while True:
            try:
                event = self.buffer.take()
            except IndexError:
                break
            self.is_waiting = isinstance(event, str)
            if event not in (UNREACHABLE, ()):
                self._has_asked, is_changed = False, True
                self._accept(event)
        if is_changed and self._base:
            self._problem = ""
            changes = diff(*self._returned, *self._base) if self._returned else None
            self._returned = self._base
            if changes != []:
                return Update(self._base[0], changes)
        if failure is not None:
            raise failure
        if not (self._has_asked or is_ended):
            self._has_asked = True
            self.ask(self._needs_whole)
        return None

    @preemptible_in_callback
    def _accept(self, event: Event | Gap) -> None:
        base, self._base = self._base, ()
        # If the changes do not fit, the sender's build may have a field that this one lacks.
        self._needs_whole = not isinstance(event, bytes | str)
        try:
            if isinstance(event, str):
                self._warn(printable(event))
            elif isinstance(event, bytes):
                self._base = (decode_term(event),)
            elif base and not isinstance(event, Gap):
                changes = [decode_term(step) for step in event]
                value = base[0]
                for step in changes:
                    value = apply(value, [*step])
                self._base, self._needs_whole = (value,), False
        except (UnreadableState, InapplicableChange) as problem:
            if not self._needs_whole:
                self._warn(f"this build cannot read the value: {problem}")

    def _warn(self, problem: str) -> None:
        if problem != self._problem:
            self._problem = problem
            text = f"client: the subscription to {self._title} is waiting: {problem}"
            log.write("warning", text, logger="mesh.client")
