"""Group commit: the writes of all turns that have finished since the last commit."""

from __future__ import annotations

from operator import attrgetter
from typing import Final

from meshrt.entities.rules.activation import Activation
from meshrt.entities.rules.checksums import with_checksum
from meshrt.entities.rules.protocol import OK
from meshrt.entities.rules.quarantine import MAX_CRASHES
from meshrt.entities.rules.turn import Cast, Turn
from meshrt.entities.store.interface import (
    NEVER,
    Address,
    Commit,
    Member,
    Message,
    RequestRow,
    Retry,
    StateRow,
)

# The delay before a failed message is delivered again, in milliseconds. It doubles each time.
_FIRST_BACKOFF: Final = 1000
_MAX_BACKOFF: Final = 3600 * 1000

_commit_fields: Final = attrgetter(*Commit._fields[1:])


class Batch:
    """The contents of one commit, which is built at the wall-clock time `wall`.

    Attributes:
        turns: The turns that are answered after the commit, with their entities.
        attempts: The suspects whose attempts the commit records, with their entities.
        failed: The stored messages whose turns have failed, each with its retry.

    The other attributes are the fields of `Commit`.
    """

    def __init__(self, wall: int) -> None:
        self._wall = wall
        self.turns: list[tuple[Activation, list[Turn]]] = []
        self.attempts: list[tuple[Activation, Message]] = []
        self.failed: list[tuple[Message, Retry]] = []
        self.states: list[StateRow] = []
        self.requests: list[RequestRow] = []
        self.messages: list[Message] = []
        self.consumed: list[tuple[int, int]] = []
        self.crashes: list[tuple[int, int]] = []
        self.retries: list[Retry] = []
        self.cancelled: list[tuple[str, bytes, bytes]] = []
        self.cleared: list[Address] = []
        self.claim: list[str] = []
        self.release: list[str] = []
        self.purge: int | None = None
        self.wants_ids = False

    def add(self, entity: Activation, row: StateRow | None, suspect: Message | None) -> None:
        """Move the finished turns of `entity` into the batch.

        `row` is its row if that has changed, and `suspect` is its message that is about to run.
        """
        if suspect is not None:
            self.attempts.append((entity, suspect))
            self.crashes.append((suspect.id, max(suspect.crashes, 0) + 1))
        turns, entity.finished = entity.finished, []
        self.turns.append((entity, turns))
        if row is not None:
            self.states.append(row)
        timers: dict[bytes, Cast | None] = {}
        failed: list[tuple[Message, Turn]] = []
        deletes = False
        for turn in turns:
            if turn.casts:
                self.messages += map(self._scheduled_message, turn.casts)
            if turn.deletes:
                timers, deletes = {}, True
            elif turn.timers:
                timers.update(turn.timers)
            if turn.keeps_reply and turn.request.id is not None:
                self.requests.append(entity.request_row(turn.request.id))
            if turn.message is not None:
                if turn.status == OK:
                    self.consumed.append((turn.message.id, turn.message.checksum))
                else:
                    failed.append((turn.message, turn))
        if deletes:
            self.cleared.append(entity.address)
        for name, cast in timers.items():
            self.cancelled.append((*entity.address, name))
            if cast is not None:
                self.messages.append(self._scheduled_message(cast))
        for message, turn in failed:
            if message.timer is None or not (deletes or message.timer in timers):
                self.retries.append(retry := self._retry(message, turn))
                self.failed.append((message, retry))

    def restore_crashes(self, interrupted: dict[int, Message]) -> None:
        """Undo the records of attempts that were given up, and remove them from `interrupted`."""
        # The other parts of the commit may update or delete the messages of these entities.
        busy = {entity.address for entity, _ in self.turns}
        for message in [
            candidate for candidate in interrupted.values() if candidate[:2] not in busy
        ]:
            self.crashes.append((message.id, message.crashes))
            del interrupted[message.id]

    def _scheduled_message(self, cast: Cast) -> Message:
        due = 0 if cast.delay is None else min(max(self._wall + cast.delay, 1), NEVER)
        return with_checksum(cast.message._replace(due=due, sent=self._wall))

    def _retry(self, message: Message, turn: Turn) -> Retry:
        attempts = min(max(message.attempts, 0), 2**31 - 2)
        backoff = min(_FIRST_BACKOFF << min(attempts, 32), _MAX_BACKOFF)
        due = NEVER if turn.crashes >= MAX_CRASHES else self._wall + backoff
        return Retry(message.id, due, attempts + 1, turn.data.decode(), turn.crashes)

    def commit(self, member: Member) -> Commit:
        """Return the transaction, which makes `member` the member's row."""
        return Commit(member, *_commit_fields(self))
