"""Delivery of stored messages: casts between entities, and timers.

The sender's commit inserts a message, and the commit of the turn that handles it deletes it. This
is the transactional outbox pattern. An entity receives no further messages until the previous ones
are committed, so no message is queued twice and their order is kept.

Scheduling is fair on two levels. Each type has its own room, and the types take turns. Within a
type, the entities take turns. A fetch names its entities, so it never reads past a backlog.
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from itertools import islice
from math import inf
from typing import Final, NamedTuple

from meshrt.durable.entities.rules.holds import Release, Sweep, channel_of
from meshrt.durable.entities.rules.owner import Owner
from meshrt.durable.entities.rules.protocol import OK, REDIRECTED, Request
from meshrt.durable.entities.rules.scanner import Scanner
from meshrt.durable.entities.rules.turn import Behaviour, Turn
from meshrt.durable.store.interface import (
    HELD,
    Address,
    Channel,
    Fetched,
    Message,
    Queue,
    StalledCast,
)
from meshrt.durable.store.shards import shard_of

FETCH_LIMIT: Final = 256
"""The maximum number of entities in a fetch, and of the casts and the timers of each."""

MAX_BUSY: Final = 2000
"""The number of entities of one type that can have unfinished messages."""

MAX_BYTES: Final = 32 << 20
"""The bytes of unfinished messages of one type at which fetching pauses for that type."""

# The number of messages that a fetch divides among the entities of a type that are busy after it.
_SHARED_MESSAGES: Final = 1024

# The number of entities of one type that can wait for a fetch. Scans may add as many again, so
# that entities which the member hears of cannot crowd out those that only a scan finds.
_MAX_WAITING: Final = 1024


class Fetch(NamedTuple):
    """The arguments of `Store.fetch`, except for the time."""

    type: str
    entities: list[tuple[str, bytes]]
    limit: int


class Inbox:
    """The entities of `owner` that have stored messages.

    Attributes:
        scanner: The search for such entities.
        sweep: The search for the entities whose held casts may run.
        is_paused: Whether the program is not ready for messages yet.
        busy: The number of fetched and uncommitted messages of each entity that has any.
    """

    def __init__(self, owner: Owner, types: Mapping[str, Behaviour]) -> None:
        self._owner = owner
        self._types = types
        self.scanner = Scanner()
        self.sweep = Sweep()
        self.is_paused = False
        self.busy: dict[Address, int] = {}
        self._busy_entities: Counter[str] = Counter()
        self._busy_bytes: Counter[str] = Counter()
        self._casts = 0
        self._fetch_limit = FETCH_LIMIT
        # The entities that may have due messages: the idle ones by type, those in the running
        # fetch, and the busy ones. Each value tells whether the messages may include a cast.
        self._waiting: dict[str, dict[bytes, bool]] = {}
        self._fetching: dict[bytes, bool] = {}
        self._deferred: dict[Address, bool] = {}
        # The channels of those entities whose first stalled cast may be ready to run.
        self._released: dict[Address, set[Channel]] = {}

    @property
    def is_open(self) -> bool:
        """Whether the member accepts stored messages."""
        owner = self._owner
        return bool(owner.epochs) and not (self.is_paused or owner.membership.me.leaving)

    @property
    def has_casts(self) -> bool:
        """Whether any cast without a delay may still have to run."""
        if not self._owner.epochs:
            # Without shards, no scan or fetch clears the other records.
            return bool(self._casts)
        if self._casts or self.scanner.may_find_casts or self.sweep.is_stale:
            return True
        idle = (self._fetching, *self._waiting.values())
        return any(self._deferred.values()) or any(any(keys.values()) for keys in idle)

    @property
    def is_idle(self) -> bool:
        """Whether every message that is known to be due has been handled."""
        return self.scanner.is_idle and not (self.busy or self._waiting or self._fetching)

    # Discovery.

    def expect(self, address: Address, is_cast: bool, limit: float = _MAX_WAITING) -> None:
        """Record that the store may have a due cast or timer for an entity."""
        name, key = address
        if name not in self._types or not self._owner.serves(address):
            self._released.pop(address, None)
            return
        if address in self.busy:
            self._deferred[address] = is_cast or self._deferred.get(address, False)
            return
        waiting = self._waiting.setdefault(name, {})
        if key in waiting or len(waiting) < limit or address in self._released:
            waiting[key] = is_cast or waiting.get(key, False)
        else:
            self.scanner.rescan(Queue(name, not is_cast))

    def restart(self) -> None:
        """Search for all stored messages, because more entities can receive them now."""
        self.scanner.restart()
        self.sweep.restart()

    def _expect_channel(self, channel: Channel) -> None:
        address = channel.type, channel.key
        self._released.setdefault(address, set()).add(channel)
        self.expect(address, True)

    def on_swept(self, page: Sequence[StalledCast], rows: int, now: float) -> None:
        """Take the result of `Store.scan_stalled`."""
        own = [cast for cast in page if cast.shard in self._owner.epochs]
        for cast in own:
            if cast.due == HELD:
                self._expect_channel(cast.channel)
        self.sweep.on_scanned(page, rows, bool(own), now)

    @property
    def can_sweep(self) -> bool:
        """Whether more channels may wait for a fetch."""
        return len(self._released) < _MAX_WAITING

    def can_scan(self, name: str) -> bool:
        """Return whether more entities of a type may wait for a fetch."""
        return len(self._waiting.get(name, ())) < 2 * _MAX_WAITING

    def has_backlog(self, name: str) -> bool:
        """Return whether the known entities of a type with messages would fill a fetch."""
        return len(self._waiting.get(name, ())) + self._busy_entities[name] >= FETCH_LIMIT

    def on_keys_found(self, queue: Queue, keys: Iterable[bytes]) -> None:
        """Take the keys that a scan has returned."""
        for key in keys:
            self.expect((queue.type, key), not queue.is_timers, inf)

    def prefer(self, name: str, keys: Sequence[bytes]) -> None:
        """Fetch these entities with casts first, so that a burst does not delay a later cast."""
        self.on_keys_found(Queue(name, False), keys)
        if keys and (waiting := self._waiting.get(name)):
            self._waiting[name] = {key: True for key in keys if key in waiting} | waiting

    # Fetches.

    def _has_room(self, name: str) -> bool:
        return self._busy_entities[name] < MAX_BUSY and self._busy_bytes[name] < MAX_BYTES

    @property
    def can_fetch(self) -> bool:
        """Whether an entity waits for a fetch, and its type has room."""
        return any(map(self._has_room, self._waiting))

    def begin_fetch(self) -> Fetch:
        """Return the next fetch. `can_fetch` must be true."""
        name = next(filter(self._has_room, self._waiting))
        waiting = self._waiting.pop(name)
        busy = self._busy_entities[name]
        keys = list(islice(waiting, min(self._fetch_limit, MAX_BUSY - busy)))
        self._fetching = {key: waiting.pop(key) for key in keys}
        if waiting:
            self._waiting[name] = waiting
        limit = min(max(_SHARED_MESSAGES // (busy + len(keys)), 1), FETCH_LIMIT)
        return Fetch(name, [(shard_of(name, key), key) for key in keys], limit)

    def fetch_failed(self, fetch: Fetch, is_permanent: bool) -> None:
        """Try the entities of a fetch again, and isolate one whose messages cannot be read."""
        fetching = self._fetching
        self._fetching = {}
        if is_permanent:
            self._fetch_limit = len(fetching) // 2 or FETCH_LIMIT
            if len(fetching) == 1:
                # The next scan finds it again.
                self._released.pop((fetch.type, next(iter(fetching))), None)
                return
        for key, is_cast in fetching.items():
            self.expect((fetch.type, key), is_cast, inf)

    def channels_to_read(
        self, fetch: Fetch, casts: Fetched, timers: Fetched
    ) -> tuple[list[Channel], int]:
        """Return the channels whose stalled casts a fetch also needs, and the share of each."""
        channels: set[Channel] = set()
        if casts.has_stalled or timers.has_stalled:
            channels.update(filter(None, map(channel_of, (*casts.messages, *timers.messages))))
        for _, key in fetch.entities if self._released else ():
            channels.update(self._released.get((fetch.type, key), ()))
        return sorted(channels), min(max(_SHARED_MESSAGES // (len(channels) or 1), 1), fetch.limit)

    def on_fetched(
        self,
        fetch: Fetch,
        casts: Fetched,
        timers: Fetched,
        release: Release,
        released: Sequence[Message],
        now: float,
    ) -> None:
        """Queue the result of a fetch. `released` has the messages of `release.ids`."""
        self._fetching = {}
        self._fetch_limit = min(2 * self._fetch_limit, FETCH_LIMIT)
        casts_by_key = _by_key(casts.messages)
        timers_by_key = _by_key(timers.messages)
        released_by_key = _by_key(released)
        skipped_casts = set(casts.skipped)
        skipped_timers = set(timers.skipped)
        for _, key in fetch.entities:
            address = fetch.type, key
            self._released.pop(address, None)
            if not self._owner.serves(address):
                continue
            messages = casts_by_key.get(key, [])
            due = timers_by_key.get(key, [])
            has_more_casts = len(messages) >= fetch.limit or key in skipped_casts
            has_more_timers = len(due) >= fetch.limit or key in skipped_timers
            stalled = released_by_key.get(key, [])
            postponed = []
            if has_more_casts:
                # A timer must not overtake the older casts that are still in the store.
                due = [timer for timer in due if messages and timer.id < messages[-1].id]
                postponed = [cast for cast in stalled if not messages or cast.id > messages[-1].id]
            if due and (entity := self._owner.entities.get(address)) is not None:
                finished = entity.finished
                due = [timer for timer in due if not any(t.cancels(timer.timer) for t in finished)]
                # Until the cancellation is committed, each fetch would return the same timers.
                has_more_timers = has_more_timers and bool(due)
            if stalled:
                # A retry is also among the timers, but belongs before the casts that follow it.
                ids = {cast.id for cast in stalled}
                due = [timer for timer in due if timer.id not in ids]
                by_id = {cast.id: cast for cast in messages + stalled}
                ready = by_id.keys() - {cast.id for cast in postponed}
                messages = [by_id[id_] for id_ in sorted(ready)]
            for message in messages + due:
                if release.barriers and (channel := channel_of(message)) in release.barriers:
                    if message.id == release.barriers[channel]:
                        # This retry is due, but has found no room.
                        continue
                    self._owner.hold_after(message, release.barriers[channel])
                self._owner.quarantine.inspect(message, now)
                self._deliver(message, now)
            if has_more_casts or has_more_timers:
                self.expect(address, has_more_casts)
            for channel in filter(None, map(channel_of, postponed)):
                self._expect_channel(channel)
        for channel in release.postponed:
            self._expect_channel(channel)

    def on_stored(self, casts: Iterable[Message], now: float) -> None:
        """Take the casts that this member has just committed for its own entities.

        A cast with an id is its entity's oldest, and runs without a fetch if it is that one's turn.
        """
        receivers: set[Address] = set()
        for message in casts:
            name = message.type
            address = message.type, message.key
            if address in receivers or (
                message.id
                and self.is_open
                and self._has_room(name)
                and name not in self._waiting
                and address not in self.busy
                and self._owner.serves(address)
            ):
                receivers.add(address)
                self._deliver(message, now)
            else:
                self.expect(address, True)

    def _deliver(self, message: Message, now: float) -> None:
        name = message.type
        key = message.key
        address = name, key
        if address not in self.busy:
            self.busy[address] = 0
            self._busy_entities[name] += 1
            if key in (waiting := self._waiting.get(name, {})):
                # A hint has arrived during the fetch.
                self._deferred[address] = waiting.pop(key)
                if not waiting:
                    del self._waiting[name]
        self.busy[address] += 1
        self._busy_bytes[name] += len(message.arguments)
        if message.due <= 0 or message.due == HELD:
            self._casts += 1
        request = Request(name, key, message.handler, message.signature, message.arguments)
        self._owner.enqueue(Turn(self._types[name], request, inf, message=message), now)

    def on_message_done(self, message: Message, status: int) -> None:
        """Record that a message has been consumed, postponed or dropped."""
        name = message.type
        address = message.type, message.key
        if status == REDIRECTED:
            self.expect(address, message.due <= 0)
        if message.due > 0 and status in (OK, REDIRECTED) and (channel := channel_of(message)):
            self._expect_channel(channel)
        if message.due <= 0 or message.due == HELD:
            self._casts -= 1
        self._busy_bytes[name] -= len(message.arguments)
        self.busy[address] -= 1
        if not self.busy[address]:
            del self.busy[address]
            self._owner.barriers.pop(address, None)
            self._busy_entities[name] -= 1
            if (is_cast := self._deferred.pop(address, None)) is not None:
                self.expect(address, is_cast)


def _by_key(messages: Iterable[Message]) -> dict[bytes, list[Message]]:
    groups: dict[bytes, list[Message]] = {}
    for message in messages:
        groups.setdefault(message.key, []).append(message)
    return groups
