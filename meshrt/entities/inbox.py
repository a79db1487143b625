"""Delivery of stored messages: casts between entities, and timers.

The sender's commit inserts a message, and the commit of the turn that handles it deletes it. This
is the transactional outbox pattern. An entity receives no further messages until the previous ones
are committed, so no message is queued twice and their order is kept.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from math import inf
from typing import Final

from meshrt.entities.owner import MAX_UNCOMMITTED, Owner
from meshrt.entities.placement import shard_of
from meshrt.entities.protocol import Request
from meshrt.entities.store.interface import Address, Message
from meshrt.entities.turn import Behaviour, Turn

FETCH_LIMIT: Final = 256
"""The number of casts, and of timers, that one fetch returns at most."""

# The bytes of casts, and of timers, after which the rest of a fetch stays in the store.
_FETCH_BYTES: Final = 1 << 20

# The number of entities with unfinished messages at which fetching pauses.
_MAX_BUSY: Final = 2000


class Inbox:
    """The stored messages that an owner has fetched and not yet committed.

    Attributes:
        fetch_at: The monotonic time of the next fetch.
        is_paused: Whether the program is not ready for messages yet.
        busy: The number of such messages for each entity.
        limit: The limit of the next fetch. It shrinks while the messages are large.
    """

    def __init__(self, owner: Owner, types: Mapping[str, Behaviour]) -> None:
        self._owner = owner
        self._types = types
        self.fetch_at = 0.0
        self.limit = FETCH_LIMIT
        self.is_paused = False
        self.busy: dict[Address, int] = {}
        self._casts = 0
        # The entities for which the store may have casts. None represents any entity.
        self._expected: dict[Address | None, None] = {}

    @property
    def has_room(self) -> bool:
        """Whether more messages may be fetched.

        One entity's queue cannot take all of this room, and a further fetch leaves room for calls.
        """
        return len(self.busy) < _MAX_BUSY and self._owner.uncommitted < MAX_UNCOMMITTED * 5 // 8

    @property
    def has_casts(self) -> bool:
        """Whether any cast without a delay may still have to run."""
        return bool(self._casts or self._expected)

    def expect(self, address: Address | None = None) -> None:
        """Fetch at once, because the store may have casts for this entity or for any."""
        self._expected[address] = None
        self.fetch_at = 0.0

    def deliver(self, messages: Sequence[Message], excluded: Sequence[Address], now: float) -> None:
        """Queue the result of a fetch that left out the entities `excluded`."""
        owner = self._owner
        casts, more_casts = self._first([message for message in messages if not message.due])
        timers, more_timers = self._first([message for message in messages if message.due])
        has_more = more_casts or more_timers
        self.limit = min(2 * len(casts + timers), FETCH_LIMIT) if has_more else FETCH_LIMIT
        if not more_casts:
            expected = self._expected
            self._expected = {
                each: None for each in excluded if each in expected or None in expected
            }
        else:
            self._expected = {None: None}
            # A timer must not overtake the older casts that are still in the store.
            timers = [timer for timer in timers if timer.id < casts[-1].id]
        for message in casts + timers:
            address = (message.type, message.key)
            behaviour = self._types.get(message.type)
            if behaviour is None or shard_of(*address) not in owner.epochs:
                continue
            entity = owner.entities.get(address)
            if entity is not None and any(turn.cancels(message.timer) for turn in entity.finished):
                continue
            self.busy[address] = self.busy.get(address, 0) + 1
            self._casts += not message.due
            request = Request(*address, message.handler, message.signature, message.arguments)
            owner.enqueue(Turn(behaviour, request, inf, message=message), now)
            if has_more:
                self.fetch_at = 0.0

    def _first(self, fetched: list[Message]) -> tuple[list[Message], bool]:
        """Return the messages of one kind that fit, and whether the store may have more."""
        size = 0
        for count, message in enumerate(fetched):
            if size >= _FETCH_BYTES:
                return fetched[:count], True
            size += len(message.arguments)
        return fetched, len(fetched) >= self.limit

    def done(self, message: Message) -> None:
        """Record that a message has been consumed, postponed or dropped."""
        address = (message.type, message.key)
        self._casts -= not message.due
        self.busy[address] -= 1
        if not self.busy[address]:
            del self.busy[address]
            # Earlier fetches have left out this entity.
            self.fetch_at = 0.0
