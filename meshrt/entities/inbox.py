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

# The number of entities with unfinished messages at which fetching pauses.
_MAX_BUSY: Final = 2000


class Inbox:
    """The stored messages that an owner has fetched and not yet committed.

    Attributes:
        fetch_at: The monotonic time of the next fetch.
        busy: The number of such messages for each entity.
    """

    def __init__(self, owner: Owner, types: Mapping[str, Behaviour]) -> None:
        self._owner = owner
        self._types = types
        self.fetch_at = 0.0
        self.busy: dict[Address, int] = {}
        self._casts = 0
        # The entities for which the store may have casts. None represents any entity.
        self._expected: dict[Address | None, None] = {}

    @property
    def has_room(self) -> bool:
        """Whether more messages may be fetched. Half of the owner's memory is left for calls."""
        return len(self.busy) < _MAX_BUSY and self._owner.uncommitted < MAX_UNCOMMITTED // 2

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
        casts = [message for message in messages if not message.due]
        timers = [message for message in messages if message.due]
        if len(casts) < FETCH_LIMIT:
            self._expected = {address: None for address in excluded if address in self._expected}
        else:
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
            if len(messages) >= FETCH_LIMIT:
                self.fetch_at = 0.0

    def done(self, message: Message) -> None:
        """Record that a message has been consumed, postponed or dropped."""
        address = (message.type, message.key)
        self._casts -= not message.due
        self.busy[address] -= 1
        if not self.busy[address]:
            del self.busy[address]
            # Earlier fetches have left out this entity.
            self.fetch_at = 0.0
