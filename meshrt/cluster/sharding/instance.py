"""The parts that all instances of keys share, and the two kinds that have no process.

A *dormant* key has arrived while it was idle. It gets its process at its first entry or timer. A
*blocked* key has a state that this build cannot read, and keeps the bytes with its mailbox.

Both kinds keep the key's ID and its monitors, and move like any other key. A key can be dormant if
its service has no `resume`, and its image has only a state, its own timers, delayed casts, finished
ids and settings. The node decodes the image at once, which checks it. Dormancy makes the move of an
idle key cheap.
"""

from collections.abc import Iterator
from itertools import islice
from typing import Protocol

from meshrt.cluster.sharding.callers import OpenMonitor
from meshrt.cluster.sharding.finished_ids import REPLY_BYTES, KnownIds
from meshrt.cluster.sharding.images import (
    DelayedCast,
    Image,
    KeyTimer,
    MailboxLimit,
    OwnTimer,
    Resource,
    TrapExit,
    read_header,
)
from meshrt.cluster.sharding.memberships import Memberships
from meshrt.cluster.sharding.protocol.agreement import Agreement
from meshrt.cluster.sharding.protocol.entries import Down, Entry, Notification, PidOperation
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.cluster.sharding.protocol.region import MAX_WAITING, Instance, Region
from meshrt.cluster.sharding.protocol.slots import Saved, Snapshot, Stopped
from meshrt.cluster.sharding.router import Router
from meshrt.cluster.sharding.services import Sharded
from meshrt.cluster.sharding.stopped_ids import StoppedIds
from meshrt.cluster.sharding.trial import Trial
from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.reason import Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.values.failure import Failure
lazy from meshrt.cluster.node.driver import Node

CONFLICT = Reason("custom", "conflict")
"""The exit reason of a key that has lost its state after a partition."""

MOVED = Reason("custom", "moved")
"""The exit reason of the process of a key that moves. A monitor sees it if the state is lost."""

_DORMANT_RESOURCES = OwnTimer | DelayedCast | TrapExit | MailboxLimit


class KeyInstance(Instance, Protocol):
    """An `Instance` as its host sees it.

    Attributes:
        is_used: Whether the key was busy at the last search for idle keys, or was used since.
        monitors: The open monitors on the key, or None if it has never had any.
    """

    is_used: bool
    monitors: dict[OpenMonitor, None] | None


class KeyHost(Protocol):
    """The host of a region, as its instances see it."""

    node: "Node"
    agreement: Agreement
    router: Router
    trial: Trial
    sharded: Sharded
    region: Region
    memberships: Memberships
    stopped_ids: StoppedIds

    def pid_of(self, key: Key, id_: int) -> KeyPid:
        """Return the pid of the key `key` with the ID `id_`."""

    def refuse(self, entry: Entry, failure: Failure) -> None:
        """Fail a call, or report that a cast or a message is dropped."""

    def save(self, instance: KeyInstance, image: Image) -> Snapshot:
        """Return the snapshot of a key that moves. It is `Lost` if `image` cannot be sent."""

    def wake(self, dormant: Dormant) -> KeyInstance:
        """Create the process of a dormant key."""

    def on_exit(self, instance: KeyInstance, snapshot: Snapshot, reason: Reason) -> None:
        """Remove an instance. `reason` is for its monitors, unless the snapshot is `Saved`."""

    def report(self, text: str, /) -> None:
        """Log a warning, subject to a rate limit."""


def stopped(instance: Instance, mailbox: list[Entry]) -> Stopped:
    """Return the snapshot of an instance that has stopped."""
    return Stopped(instance.id, instance.born, 0, mailbox)


class _Passive:
    """An instance without a process, which continues the key that `saved` describes.

    Each subclass is a `PassiveKey`.
    """

    __slots__ = (
        *("born", "has_changed", "id", "is_fallback", "moves", "side"),
        *("host", "is_closing", "is_used", "key", "monitors", "shard"),
    )

    def __init__(self, host: KeyHost, key: Key, shard: int, saved: Saved) -> None:
        self.host = host
        self.key = key
        self.shard = shard
        self.id = saved.id
        self.born = saved.born
        self.has_changed = saved.has_changed
        self.moves = saved.moves
        self.is_fallback = saved.is_fallback
        self.side: int | None = None
        self.is_closing = False
        self.is_used = True
        self.monitors: dict[OpenMonitor, None] | None = None

    @property
    def pid(self) -> KeyPid:
        return KeyPid(self.host.sharded.service.stored_name, self.key, self.id)

    @property
    def definition(self) -> str:
        return self.host.sharded.service.name

    @property
    def title(self) -> str:
        return self.host.sharded.title(self.key)


def _needs_no_process(resource: Resource) -> bool:
    if isinstance(resource, KnownIds):
        # Only a running key drops its old ids and replies.
        return len(resource.data) <= REPLY_BYTES
    return isinstance(resource, _DORMANT_RESOURCES)


class Dormant(_Passive):
    """A key that has its decoded `image`, but no process yet."""

    __slots__ = ("_timer", "image")

    status = "receiving"

    def __init__(self, host: KeyHost, key: Key, shard: int, saved: Saved, image: Image) -> None:
        _Passive.__init__(self, host, key, shard, saved)
        self.image = image
        self._timer = None
        if times := [
            item.due for item in image.resources if isinstance(item, OwnTimer | DelayedCast)
        ]:
            self._timer = scheduler.timers.start(min(times), self._on_timer)

    def _on_timer(self, _timer: object) -> None:
        self.host.wake(self)

    @staticmethod
    def suits(image: Image) -> bool:
        """Return whether a key with `image` needs no process until its next entry or timer."""
        return image.upgrade is None and (
            not image.resources or all(map(_needs_no_process, image.resources))
        )

    @property
    def is_idle(self) -> bool:
        """Whether no delayed cast waits in the key."""
        return not any(isinstance(item, DelayedCast) for item in self.image.resources)

    @property
    def id_bytes(self) -> int:
        """The approximate size of the key's request ids and their replies."""
        return sum(len(item.data) for item in self.image.resources if isinstance(item, KnownIds))

    @property
    def is_unchanged(self) -> bool:
        """Whether this build's `init` would reproduce the key, and its pid is not exposed."""
        digest = self.image.init_digest
        return not self.has_changed and digest != "" and digest == self.host.sharded.init_digest

    @property
    def has_timers(self) -> bool:
        """Whether `timers` may yield anything."""
        return self._timer is not None

    def timers(self, limit: int) -> Iterator[KeyTimer]:
        """Yield up to `limit` of the key's timers and delayed casts."""
        return islice((item for item in self.image.resources if isinstance(item, KeyTimer)), limit)

    def count_resources(self) -> int:
        """Return the number of things that move with the state."""
        return len(self.image.resources) + len(self.monitors or ())

    def release(self) -> Image:
        """Cancel the timer that would wake the key, and return the image."""
        if self._timer is not None:
            scheduler.timers.cancel(self._timer)
        return self.image

    def move(self) -> None:
        """Exit with a snapshot of the state."""
        self.host.on_exit(self, self.host.save(self, self.release()), MOVED)

    def discard(self) -> None:
        """Exit without running `terminate`."""
        self.stop(CONFLICT)

    def stop(self, reason: Reason) -> None:
        """Exit with `reason`, without running `terminate`."""
        self.release()
        self.host.on_exit(self, stopped(self, []), reason)


class Blocked(_Passive):
    """A key whose serialized state `data` this build cannot read, for the reason `problem`.

    `mailbox` has its casts and messages, in the order in which a later build gets them.
    """

    __slots__ = ("_limit", "data", "is_failing", "mailbox", "problem")

    status = "blocked"

    def __init__(self, host: KeyHost, key: Key, shard: int, saved: Saved, problem: str) -> None:
        super().__init__(host, key, shard, saved)
        self.data = saved.data
        self.is_failing = saved.is_failing
        self.problem = problem
        self.mailbox: list[Entry] = []
        # The region delivers the old mailbox next, which the key has accepted already.
        arriving = sum(entry.request is None for entry in saved.mailbox)
        self._limit = max(read_header(saved.data).mailbox_limit or MAX_WAITING, arriving)

    def keep(self, entry: Entry) -> bool:
        """Add an entry that expects no reply to the mailbox. Return False if that is full."""
        is_system = isinstance(entry.operation, Down | Notification)
        if has_room := is_system or len(self.mailbox) < self._limit:
            self.mailbox.append(entry)
        return has_room

    def count_resources(self) -> int:
        """Return the number of things that move with `data`."""
        return len(self.mailbox) + len(self.monitors or ())

    def move(self) -> None:
        """Exit with the unchanged state."""
        saved = Saved(self.id, self.born, 0, self.mailbox, self.data, True, self.is_failing)
        self.host.on_exit(self, saved, MOVED)

    def discard(self) -> None:
        """Exit, and drop the state."""
        self.stop(CONFLICT)

    def stop(self, reason: Reason) -> None:
        """Exit with `reason`. As after any stop, the key's next process gets the casts."""
        casts = [entry for entry in self.mailbox if not isinstance(entry.operation, PidOperation)]
        self.host.on_exit(self, stopped(self, casts), reason)
