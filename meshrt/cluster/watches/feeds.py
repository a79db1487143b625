"""Feeds: the value that all equal watches on this node share, and the poll that keeps it current.

A feed has one open poll, which names the version that the feed has. The key parks the poll until
the value differs, and replies with the changes. A poll is an ordinary call, so it follows a key
that moves, and an entity answers it only after a commit. A feed that is slow skips values.

A new watcher never gets the cached value at once, because it may have seen a newer one elsewhere.
It waits for a poll that has started after it, and that the key does not park.

A feed is *stalled* while the key leaves such a poll, or the repetitions of a failed one, unanswered
for longer than a move takes.
"""

from collections.abc import Callable, Generator
from math import inf
from time import monotonic
from typing import Any, Final

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.cluster.watches import rosters
from meshrt.cluster.watches.definition import Watch
from meshrt.cluster.watches.polls import (
    NO_VERSION,
    Delta,
    Panicked,
    Poll,
    Stamp,
    UnknownRoster,
    Unreadable,
    Whole,
)
from meshrt.cluster.wire.peer_log import Reporter
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.process import Process
from meshrt.process.core.reason import NORMAL, PROGRAM_END
from meshrt.process.core.run_state import RunLocal, per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn_unowned
from meshrt.values.changes import Change, InapplicableChange, apply, diff
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.process.core.timers import Timer

STALL_TIME: Final = 2.0
"""The wait for a key to answer a new subscriber, or to answer after a failure.

Limit (watches, seconds): Pages and clients learn that they are waiting. The subscription continues.

The feed is then stalled.
"""

# The delays after failed polls, in milliseconds: the first, and the first that is logged.
_FIRST_DELAY: Final = 10
_LOGGED_DELAY: Final = 1000

_MAX_DELAY: Final = 5000
"""The delay between a subscription's attempts to reach its key, which doubles from 10 ms.

Limit (watches, milliseconds): The delay stops growing, and the attempts continue. The node logs a
warning once the delay reaches a second.
"""

# The number of watchers that enter the run queue together.
_WOKEN_AT_ONCE: Final = 300

_reporter: Final[RunLocal[Reporter]] = RunLocal()


def warn(text: str) -> None:
    """Log a warning about a subscription, subject to a rate limit."""
    if _reporter.value is None:
        _reporter.value = Reporter()
    _reporter.value(text)


class WatchFailed(Panic):
    """The panic of a subscriber whose watch has panicked."""

    def __init__(self, watch: Watch, cause: Panicked) -> None:
        super().__init__(f"the watch {watch.definition.title} has failed: {cause.text}")
        self.crash_site = cause.crash_site


class Update:
    """A new value, for the watchers that had the same previous one.

    Attributes:
        changes: The difference from the previous value, or None if there was none.
    """

    __slots__ = ("_encoded", "changes", "value")

    def __init__(self, value: Any, changes: list[Change] | None) -> None:
        self.value = value
        self.changes = changes
        self._encoded: dict[object, Any] = {}

    @preemptible_in_callback
    def shared[T](self, encode: Callable[[Update], T]) -> T:
        """Return `encode(self)`, which is computed only once for each `encode`."""
        if encode not in self._encoded:
            self._encoded[encode] = encode(self)
        result: T = self._encoded[encode]
        return result


WAITING: Final = Update(None, [])
"""The notice that the key is unreachable. It holds until the next value or `RESUMED`."""

RESUMED: Final = Update(None, [])
"""The notice that the key is reachable again, and that the last value is still current."""


class Feed:
    """The latest value of `watch` on this node.

    Attributes:
        watchers: The watchers that may take the value.
        joining: The watchers that wait for a poll first.
        serial: The number of values that the feed has had.
        updates: The updates that lead to the latest value, by the serial of the previous one.
        rosters: The stamps of the rosters in the latest value.
        failure: The reason why the feed has stopped for good, or None.
        is_stalled: Whether a reply has been overdue for `STALL_TIME`.
    """

    def __init__(self, watch: Watch) -> None:
        self.watch = watch
        self.watchers: dict[Watcher, None] = {}
        self.joining: dict[Watcher, None] = {}
        self.value: Any = None
        self.serial = 0
        self.updates: dict[int, Update] = {}
        self.failure: Panicked | None = None
        self._version = NO_VERSION
        self.rosters: tuple[Stamp, ...] = ()
        # Whether the next poll may be parked, and whether the open one may be.
        self._may_wait = self._is_waiting = False
        self.is_stalled = False
        self._stall_timer: Timer | None = None
        self._start()

    def _start(self) -> None:
        self._poller: Process | None = spawn_unowned(self._follow)
        self._poller.label = f"poller of {self.watch.definition.title}"
        self._poller.at_exit(self._on_exit)

    def _stop(self) -> None:
        poller, self._poller = self._poller, None
        self._is_waiting = False
        if poller is not None:
            poller.interrupt(NORMAL)

    def _on_exit(self, poller: Process) -> None:
        reason = poller.exit_reason
        assert reason is not None
        if poller is self._poller and reason is not PROGRAM_END:
            self._fail(Panicked(reason.text, reason.crash_site))

    def _fail(self, failure: Panicked) -> None:
        self.failure = failure
        # The report of the panic is on the key's node.
        warn(f"the subscribers of {self.watch.definition.title} crash: {failure.text}")
        self._close()
        for watcher in [*self.watchers, *self.joining]:
            watcher.on_failure()

    def _close(self) -> None:
        if FEEDS.get(self.watch.identity) is self:
            del FEEDS[self.watch.identity]
            self._stop()
            self._expect_reply(False)

    def _expect_reply(self, is_expected: bool) -> None:
        """Start the timeout for a stall unless it runs, or else cancel it and end a stall."""
        if is_expected and self._stall_timer is None:
            due = monotonic() + STALL_TIME
            self._stall_timer = scheduler.timers.start(due, lambda _: self._set_stalled(True))
        elif not is_expected and self._stall_timer is not None:
            scheduler.timers.cancel(self._stall_timer)
            self._stall_timer = None
            self._set_stalled(False)

    def _set_stalled(self, is_stalled: bool) -> None:
        if is_stalled != self.is_stalled:
            self.is_stalled = is_stalled
            _wake([each for each in (*self.watchers, *self.joining) if each.wants_notices])

    def add(self, watcher: Watcher) -> None:
        """Add a watcher, which gets its first value after the next poll."""
        self.joining[watcher] = None
        self.refresh()

    def remove(self, watcher: Watcher) -> None:
        """Remove a watcher, and close the feed if it was the last."""
        self.watchers.pop(watcher, None)
        self.joining.pop(watcher, None)
        if not (self.watchers or self.joining):
            self._close()

    def refresh(self) -> None:
        """Send a poll that the key answers at once, in place of a parked one."""
        self._may_wait = False
        if self._is_waiting:
            self._stop()
            self._start()

    @preemptible_in_callback
    def _follow(self, me: Process) -> Generator[Any, Any]:
        delay = _FIRST_DELAY
        while self._poller is me:
            if (problem := (yield from self._poll(me))) is None:
                delay = _FIRST_DELAY
                continue
            self._may_wait = False
            if delay >= _LOGGED_DELAY:
                warn(f"the subscribers of {self.watch.definition.title} are waiting: {problem}")
            # A key that has stopped starts again at once. Later attempts must not keep the program
            # alive, because they have no limit.
            me.start_timer(delay, awaited=delay == _FIRST_DELAY)
            yield from me.receive()
            me.stop_timer()
            delay = min(2 * delay, _MAX_DELAY)

    @preemptible_in_callback
    def _poll(self, me: Process) -> Generator[Any, Any, str | None]:
        """Send one poll and handle its reply. Return the problem if it must be repeated later."""
        watch, joining = self.watch, [*self.joining]
        roster = rosters.ROSTERS.get((watch.definition, watch.key))
        stamp, presence = (roster.stamp, roster.announce()) if roster else (None, None)
        announcements = roster.announcements if roster else 0
        waits = self._is_waiting = self._may_wait and not joining and presence is None
        self._may_wait = True
        self._expect_reply(not waits)
        # The key reads the stamps only in a poll whose version it does not know.
        inherited = [each for watcher in joining for each in watcher.inherited]
        version, stamps = NO_VERSION if inherited else self._version, (*self.rosters, *inherited)
        poll = Poll(watch.encoded_arguments, True, version, waits, stamp, presence, stamps)
        # A token can abandon any number of first polls. Its backlog must not delay other watchers.
        is_own = not self.watchers and all(each.watch.token == watch.token for each in joining)
        token = watch.token if is_own else ""
        try:
            reply = yield from watch.definition.send(me, watch.key, poll, inf, token)
        except CallFailed as failure:
            return failure.message
        finally:
            if self._poller is me:
                self._is_waiting = False
        match reply:
            case Panicked():
                self._fail(reply)
            case Unreadable(text):
                return text
            case UnknownRoster():
                assert roster is not None
                roster.on_unknown(announcements)
            case _:
                return self._accept(reply, joining)
        return None

    @preemptible_in_callback
    def _accept(self, reply: Whole | Delta, joining: list[Watcher]) -> str | None:
        """Take over a reply, and wake the watchers. Return the problem if it is unreadable."""
        try:
            value, changes = self._decode(reply)
        except UnreadableState as error:
            return f"this build cannot read the value: {error}"
        except InapplicableChange:
            # The key's build has a field that this one lacks, so ask for the whole value.
            self._version = NO_VERSION
            return None
        self._version, self.rosters = reply.version, reply.rosters
        woken = joining = [watcher for watcher in joining if watcher in self.joining]
        for watcher in joining:
            self.watchers[watcher] = self.joining.pop(watcher)
        if changes != []:
            self.updates = {self.serial: Update(value, changes)}
            self.value = value
            self.serial += 1
            woken = [*self.watchers]
        self._expect_reply(False)
        _wake(woken)
        return None

    @preemptible_in_callback
    def _decode(self, reply: Whole | Delta) -> tuple[Any, list[Change] | None]:
        """Return the new value with its changes, which are None for the first value."""
        if isinstance(reply, Whole):
            value = decode_term(reply.data)
            return value, diff(self.value, value) if self.serial else None
        changes = [change for step in reply.steps for change in decode_term(step)]
        value = apply(self.value, changes)
        # A later step may undo an earlier one, whose state may never have been committed.
        return value, diff(self.value, value) if len(reply.steps) > 1 else changes


def _wake(watchers: list[Watcher], start: int = 0) -> None:
    """Wake the watchers in groups, so that other processes do not queue behind all of them."""
    end = start + _WOKEN_AT_ONCE
    for watcher in watchers[start:end]:
        watcher.wake()
    if end < len(watchers):
        scheduler.post(lambda: _wake(watchers, end))


FEEDS: Final[dict[object, Feed]] = per_run({})
"""The feeds of this node, by the `identity` of their watches."""


class Watcher:
    """A subscription to `watch`, which lasts until `close` or the exit of `owner`.

    Raises `Panic` if the arguments or the presence of the watch are too large.

    Attributes:
        inherited: The `rosters` of the subscription that this one continues. Set it at once.
        wants_notices: Whether `take` also returns `WAITING` and `RESUMED`.
    """

    __slots__ = (
        *("_feed", "_is_open", "_owner", "_serial", "_value", "_waiter", "inherited", "watch"),
        *("_is_waiting", "wants_notices"),
    )

    def __init__(self, owner: Process, watch: Watch) -> None:
        size = rosters.measure(watch) if watch.presence else 0
        if (feed := FEEDS.get(watch.identity)) is None:
            feed = FEEDS[watch.identity] = Feed(watch)
        self.watch = watch
        self.inherited: tuple[Stamp, ...] = ()
        self.wants_notices = self._is_waiting = False
        self._owner = owner
        self._feed = feed
        self._is_open = True
        # The value that was taken last, and its serial in the feed.
        self._value: Any = None
        self._serial = 0
        self._waiter: Process | None = None
        feed.add(self)
        if watch.presence:
            rosters.join(self, size)
        owner.at_exit(self._leave)

    @property
    def rosters(self) -> tuple[Stamp, ...]:
        """The stamps of the rosters that the subscriber's next value must not lack."""
        return self._feed.rosters if self._serial else self.inherited

    def close(self) -> None:
        """End the subscription. Further calls do nothing."""
        if self._is_open and self._owner.alive:
            self._owner.cancel_at_exit(self._leave)
        self._leave()

    def _leave(self, _owner: object = None) -> None:
        if self._is_open:
            self._is_open = False
            self._feed.remove(self)
            if self.watch.presence:
                rosters.leave(self)

    def refresh(self) -> None:
        """Let the feed send a poll that the key answers at once."""
        self._feed.refresh()

    def wake(self) -> None:
        """Let `take` check for a new value."""
        if self._waiter is not None:
            self._waiter.resume(self, None)

    def on_failure(self) -> None:
        """End the subscription, because its feed has failed."""
        self.close()
        self.wake()

    @preemptible_in_callback
    def take(self, me: Process) -> Generator[Any, Any, Update]:
        """Wait for a value that differs from the one taken last. Raises `WatchFailed`."""
        feed = self._feed
        while feed.failure is None:
            if self._serial == feed.serial or self not in feed.watchers:
                # Without a value, only the first one ends the wait.
                is_waiting = feed.is_stalled or (self._is_waiting and not self._serial)
                if self.wants_notices and is_waiting != self._is_waiting:
                    self._is_waiting = is_waiting
                    return WAITING if is_waiting else RESUMED
                self._waiter, me.awaiting = me, self
                yield
                continue
            # The feed can get another value during the comparison.
            serial, value, updates = feed.serial, feed.value, feed.updates
            if (update := updates.get(self._serial)) is None:
                changes = diff(self._value, value) if self._serial else None
                update = updates[self._serial] = Update(value, changes)
            self._serial, self._value = serial, value
            if update.changes != []:
                self._is_waiting = False
                return update
        raise WatchFailed(self.watch, feed.failure)
