"""Group commit: the writes of all turns that have finished since the last commit."""

from __future__ import annotations

from operator import attrgetter
from typing import Final

from meshrt.entities.activation import Activation
from meshrt.entities.checksums import with_checksum
from meshrt.entities.protocol import OK
from meshrt.entities.store.interface import (
    Address,
    Commit,
    Member,
    Message,
    Purge,
    RequestRow,
    Retry,
    StateRow,
)
from meshrt.entities.turn import Cast, Turn

# The delay before a failed message is delivered again, in milliseconds. It doubles each time.
_FIRST_BACKOFF: Final = 1000
_MAX_BACKOFF: Final = 3600 * 1000

_END_OF_TIME: Final = 2**63 - 1

_commit_fields: Final = attrgetter(*Commit._fields[1:])


class Batch:
    """The contents of one commit, which is built at the wall-clock time `wall`.

    Attributes:
        turns: The turns that are answered after the commit, with their entities.

    The other attributes are the fields of `Commit`.
    """

    def __init__(self, wall: int) -> None:
        self._wall = wall
        self.turns: list[tuple[Activation, list[Turn]]] = []
        self.states: list[StateRow] = []
        self.requests: list[RequestRow] = []
        self.messages: list[Message] = []
        self.consumed: list[int] = []
        self.retries: list[Retry] = []
        self.cancelled: list[tuple[str, bytes, bytes]] = []
        self.cleared: list[Address] = []
        self.claim: list[str] = []
        self.release: list[str] = []
        self.purge: Purge | None = None

    def add(self, entity: Activation, row: StateRow | None) -> None:
        """Move the finished turns of `entity` into the batch, with its row if that has changed."""
        turns, entity.finished = entity.finished, []
        self.turns.append((entity, turns))
        if row is not None:
            self.states.append(row)
        timers: dict[bytes, Cast | None] = {}
        failed: list[tuple[Message, Turn]] = []
        deletes = False
        for turn in turns:
            if turn.casts:
                self.messages += map(self._scheduled, turn.casts)
            if turn.deletes:
                timers, deletes = {}, True
            elif turn.timers:
                timers.update(turn.timers)
            if turn.keeps_reply and turn.request.id is not None:
                self.requests.append(entity.request_row(turn.request.id, self._wall))
            if turn.message is not None:
                if turn.status == OK:
                    self.consumed.append(turn.message.id)
                else:
                    failed.append((turn.message, turn))
        if deletes:
            self.cleared.append(entity.address)
        for name, cast in timers.items():
            self.cancelled.append((*entity.address, name))
            if cast is not None:
                self.messages.append(self._scheduled(cast))
        for message, turn in failed:
            if message.timer is None or not (deletes or message.timer in timers):
                self.retries.append(self._retry(message, turn.data.decode()))

    def _scheduled(self, cast: Cast) -> Message:
        message = with_checksum(cast.message)
        if cast.delay is None:
            return message
        return message._replace(due=min(max(self._wall + cast.delay, 1), _END_OF_TIME))

    def _retry(self, message: Message, error: str) -> Retry:
        attempts = min(max(message.attempts, 0), 2**31 - 2)
        backoff = min(_FIRST_BACKOFF << min(attempts, 32), _MAX_BACKOFF)
        return Retry(message.id, self._wall + backoff, attempts + 1, error)

    def commit(self, member: Member) -> Commit:
        """Return the transaction, which makes `member` the member's row."""
        return Commit(member, *_commit_fields(self))
