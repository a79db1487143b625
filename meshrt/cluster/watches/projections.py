"""Projections: the value of a watch for one key and one list of arguments, on the key's node.

The polls of all nodes share a projection, so the body runs once for each state. A projection keeps
its recent changes, and a poll gets those that follow its version.

Projections are a cache of this node, and do not move with their key. A poll with an unknown version
gets the whole value. A projection that an earlier visit of the key has left is harmless, because
each poll brings it up to date with the state.

A passivated entity's projections lose their state and value at the next sweep, because even a range
of a list shares the state's buffer. Watchers therefore cannot fill the memory that other entities
need. The presence goes with the last projection of its key. `Watch.get` uses an existing
projection, but leaves no new one behind.
"""

from collections import deque
from functools import partial
from itertools import islice
from time import monotonic, perf_counter
from typing import Final

from meshrt.cluster.terms.codec import INT_MAX, Unsendable
from meshrt.cluster.terms.stored import UnreadableState, decode_term, encode_term, serialize
from meshrt.cluster.watches.definition import Definition, Key
from meshrt.cluster.watches.polls import (
    MAX_VALUE,
    Delta,
    Panicked,
    Poll,
    Reply,
    Stamp,
    UnknownRoster,
    Unreadable,
    Version,
    Whole,
)
from meshrt.cluster.watches.presence import Presence
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import RunLocal, per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.timers import Timer
from meshrt.process.core.unique_ids import new_id
from meshrt.system.crash.report import crash_site, report
from meshrt.values.changes import diff
from meshrt.values.collections.list import List
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback, preemptible_passthrough
from meshrt.values.sizes import exceeds, seems_to_exceed

SWEEP_INTERVAL: Final = 15.0
"""The seconds without a poll after which a projection may be freed."""

# The most versions whose changes a projection keeps, and the bytes that it may always keep.
_MAX_STEPS: Final = 256
_FEW_BYTES: Final = 1024

# The number of keys that a sweep visits before other processes run.
_SWEEP_BATCH: Final = 2000

# Each subscriber that reconnects changes the presence. A failure therefore outlasts such changes
# for this multiple of its own duration.
_FAILURE_FACTOR: Final = 50

_MAX_FAILURE_TIME: Final = 10.0
"""The time after a panic of a watch's body in which a change of the presence does not run it again.
It is 50 times the duration of the failed run, up to this limit.

Limit (watches, seconds): The next change of the presence runs the body again. A new state does so
at once.
"""

_REMEDY: Final = "Let the watch return a part of the state, such as the last items or one page"

# The state and the value of a projection that has none.
_NEVER = sentinel("_NEVER")


class _Projection:
    """The latest value of a watch with `arguments`.

    Attributes:
        state, names: The inputs of the last evaluation.
        failure: The reply if that evaluation has failed, or None. `value` is then an earlier one.
        retry_at: The monotonic time before which only another state repeats a failed evaluation.
        data: The serialized value, or None if it has changed since it was last serialized.
        size, growth: The bytes of the value at that time, and those of all later changes.
        steps: The serialized changes that have led to each of the last versions.
        is_used: Whether a poll has arrived since the last sweep.
    """

    __slots__ = (
        *("arguments", "data", "is_used", "names", "size", "state", "step_bytes", "steps"),
        *("failure", "growth", "retry_at", "value", "version"),
    )

    def __init__(self, arguments: tuple[object, ...]) -> None:
        self.arguments = arguments
        self.state: object = _NEVER
        self.names: object = None
        self.failure: Panicked | None = None
        self.retry_at = 0.0
        self.value: object = _NEVER
        self.version: Version = (new_id(), 0)
        self.data: bytes | None = None
        self.size = self.growth = self.step_bytes = 0
        self.steps: deque[bytes] = deque()
        self.is_used = True

    def is_outdated(self, state: object, names: object) -> bool:
        """Return whether the watch must be evaluated for these inputs."""
        if self.state is not state:
            return True
        return self.names is not names and (self.failure is None or monotonic() >= self.retry_at)

    @preemptible_in_callback
    def update(self, me: Process, definition: Definition, state: object, names: object) -> None:
        """Evaluate the watch. Raises the body's exception, or `Panic` if the value is too large."""
        inputs = (state, names) if definition.presence else (state,)
        value = definition.function(me, *inputs, *self.arguments)
        if self.value is _NEVER:
            self._restart(definition, value)
        elif changes := diff(self.value, value):
            self._advance(definition, value, List.adopt(changes))
        self.value = value

    def release(self) -> None:
        """Free the state and the value, which may share the state's buffers."""
        self.state = self.value = _NEVER

    @preemptible_passthrough
    def _restart(self, definition: Definition, value: object) -> None:
        """Let all nodes get the whole value, unless it is the one from before `release`."""
        if (data := _serialize(definition, value)) == self.data:
            return
        self._set_data(data)
        self.steps.clear()
        self.step_bytes = 0
        self.value, self.version = value, (self.version[0], self.version[1] + 1)

    def _set_data(self, data: bytes) -> None:
        self.data, self.size, self.growth = data, len(data), 0

    @preemptible_passthrough
    def _advance(self, definition: Definition, value: object, changes: List) -> None:
        try:
            step = None if _is_far_too_large(changes) else encode_term(changes)
        except Unsendable:
            step = None
        if step is None:
            self._restart(definition, value)
            return
        # Serializing the value after each change would take time in proportion to its size.
        if self.size + self.growth + len(step) > MAX_VALUE:
            self._set_data(_serialize(definition, value))
        else:
            self.data, self.growth = None, self.growth + len(step)
        self.value, self.version = value, (self.version[0], self.version[1] + 1)
        self.steps.append(step)
        self.step_bytes += len(step)
        # A node that is further behind than this gets the whole value, which is smaller.
        limit = min(max(self.size, len(step), _FEW_BYTES), MAX_VALUE // 2)
        while len(self.steps) > _MAX_STEPS or self.step_bytes > limit:
            self.step_bytes -= len(self.steps.popleft())

    def reply(self, definition: Definition, known: Version, rosters: tuple[Stamp, ...]) -> Reply:
        """Return the reply that takes a node from the version `known` to the latest one."""
        missed = self.version[1] - known[1]
        if known[0] == self.version[0] and 0 <= missed <= len(self.steps):
            steps = tuple(islice(self.steps, len(self.steps) - missed, None))
            definition.cost.sent_bytes += sum(map(len, steps))
            return Delta(self.version, rosters, steps)
        data = self.data or _serialize(definition, self.value)
        self._set_data(data)
        definition.cost.sent_bytes += len(data)
        return Whole(self.version, rosters, data)


@preemptible_passthrough
def _serialize(definition: Definition, value: object) -> bytes:
    """Serialize the value of a watch. Raises `Panic`."""
    description = f"the value of {definition.title}"
    if _is_far_too_large(value):
        raise Panic(f"{description} would take more than the limit of {MAX_VALUE} bytes. {_REMEDY}")
    data = serialize(value, description, INT_MAX)
    if len(data) > MAX_VALUE:
        text = f"{description} would take {len(data)} bytes, but the limit is {MAX_VALUE}"
        raise Panic(f"{text}. {_REMEDY}")
    return data


@preemptible_in_callback
def _is_far_too_large(value: object) -> bool:
    # Serializing a whole large state would pause the node. The estimate spares other values the
    # exact check.
    return seems_to_exceed(value, 2 * MAX_VALUE) and exceeds(value, MAX_VALUE)


class WatchedKey:
    """The projections of one watch on one key by their serialized arguments, and its presence."""

    __slots__ = ("presence", "projections")

    def __init__(self, definition: Definition, key: Key) -> None:
        self.projections: dict[bytes, _Projection] = {}
        self.presence = Presence(definition.title, partial(definition.wake, key))


WATCHED: Final[dict[tuple[Definition, Key], WatchedKey]] = per_run({})
"""The keys on this node that subscribers have polled recently."""

_sweep_timer: Final[RunLocal[Timer]] = RunLocal()


@preemptible_passthrough
def answer(
    me: Process, definition: Definition, key: Key, state: object, poll: Poll
) -> Reply | None:
    """Return the reply to a poll for a key with `state`, or None if the key must park the poll.

    `me` is the process of the key or of its turn. The key must try a parked poll again after each
    change of its state, and at `Definition.wake`. A panic in the watch is reported and returned.
    """
    if (watched := WATCHED.get((definition, key))) is None:
        watched = WatchedKey(definition, key)
        if poll.is_subscribed:
            WATCHED[definition, key] = watched
            _schedule_sweep()
    presence = watched.presence
    try:
        projection = _projection_of(watched, poll)
        if poll.version[0] != projection.version[0]:
            for stamp in poll.rosters:
                presence.expect(stamp)
        is_known = poll.roster is None or presence.has(poll.roster)
        if not is_known and poll.roster is not None and poll.presence is not None:
            is_known = presence.announce(poll.roster, decode_term(poll.presence))
        if not is_known:
            return UnknownRoster()
    except UnreadableState as error:
        return Unreadable(f"the key's node cannot read a request for {definition.title}: {error}")
    try:
        # The presence can change while the body is preempted.
        while not presence.awaited and projection.is_outdated(state, presence.values):
            _evaluate(me, definition, projection, state, presence.values)
        if presence.awaited:
            return None
        if projection.failure is not None:
            return projection.failure
        if poll.waits and poll.version == projection.version:
            return None
        return projection.reply(definition, poll.version, presence.stamps)
    except Exception as failure:
        return Panicked(report(failure), crash_site(failure))


@preemptible_passthrough
def _projection_of(watched: WatchedKey, poll: Poll) -> _Projection:
    if (projection := watched.projections.get(poll.arguments)) is None:
        projection = _Projection(decode_term(poll.arguments))
        if poll.is_subscribed:
            watched.projections[poll.arguments] = projection
    projection.is_used |= poll.is_subscribed
    return projection


@preemptible_passthrough
def _evaluate(
    me: Process, definition: Definition, projection: _Projection, state: object, names: object
) -> None:
    started_at = perf_counter()
    try:
        projection.update(me, definition, state, names)
        projection.failure = None
    except Exception as failure:
        failed_after = perf_counter() - started_at
        # The body is deterministic, and each browser that reconnects would repeat the failure.
        projection.failure = Panicked(report(failure), crash_site(failure))
        projection.retry_at = monotonic() + min(_FAILURE_FACTOR * failed_after, _MAX_FAILURE_TIME)
    finally:
        definition.cost.evaluations += 1
        definition.cost.seconds += perf_counter() - started_at
    projection.state, projection.names = state, names


def _schedule_sweep() -> None:
    if _sweep_timer.value is None:
        _sweep_timer.value = scheduler.timers.start(monotonic() + SWEEP_INTERVAL, _start_sweep)


def _start_sweep(_timer: Timer) -> None:
    _sweep([*WATCHED])


def _sweep(remaining: list[tuple[Definition, Key]]) -> None:
    """Free the projections that have no parked poll, and had no poll since the last sweep.

    The others must not keep the state of an entity that has been passivated.
    """
    for _ in range(min(len(remaining), _SWEEP_BATCH)):
        definition, key = remaining.pop()
        watched = WATCHED[definition, key]
        parked = {poll.arguments for poll in definition.parked(key)}
        for arguments, projection in [*watched.projections.items()]:
            if not (projection.is_used or arguments in parked):
                del watched.projections[arguments]
            elif not definition.is_in_memory(key):
                projection.release()
            projection.is_used = False
        watched.presence.forget_departed()
        if not watched.projections:
            watched.presence.close()
            del WATCHED[definition, key]
    if remaining:
        scheduler.post(partial(_sweep, remaining))
        return
    _sweep_timer.value = None
    if WATCHED:
        _schedule_sweep()
