"""Ownership: the shards of a member, their active entities, and the order of turns.

The owner runs no handler. It puts turns into `ready`, and the driver runs each of them and then
calls `finish`. A turn is answered only after `collect` has put it into a batch and the store has
confirmed that the member is not fenced.
"""

from __future__ import annotations

from collections import OrderedDict, deque
from collections.abc import Callable, Iterable, Sequence
from itertools import islice
from typing import Final

from meshrt.entities.activation import Activation, IdRecord
from meshrt.entities.batch import Batch
from meshrt.entities.checksums import is_intact
from meshrt.entities.membership import Membership
from meshrt.entities.placement import shard_of
from meshrt.entities.protocol import OK, OVERLOADED, REDIRECTED
from meshrt.entities.store.interface import Address, RequestRow, StateRow
from meshrt.entities.turn import Turn
from meshrt.values.panic import Panic

MAX_QUEUE: Final = 1000
"""The number of waiting requests at which an entity is overloaded."""

MAX_UNCOMMITTED: Final = 16 << 20
"""The bytes of uncommitted data at which a member is overloaded.

One entity's waiting requests may take half of them, so that it cannot overload the other entities.
"""

HANDOVER_TIMEOUT: Final = 5.0
"""The seconds after which a running turn in a closed shard is abandoned."""

_IDLE_TIME: Final = 120.0
_EXPIRY_INTERVAL: Final = 0.25
_LOADS: Final = 512

Load = tuple[Activation, bytes | None]
"""An entity and the `id:` to look up, or None to load its state."""


class Owner:
    """The entities of one member. `answer(turn)` is called once with the outcome of each request.

    Attributes:
        epochs: The epoch of each shard that accepts requests.
        closing: The shards to release, each with the time at which its turns are abandoned.
        entities: The active entities, least recently used first.
        ready: The turns that the driver must run.
        abandoned: The turns that the driver must stop. Their results are ignored.
        running: The entity of each turn that is ready or running.
        uncommitted: The bytes that the unanswered turns take.
        loads: The rows that turns are waiting for.
        changed: The entities with finished turns that are not in a batch yet.
    """

    def __init__(self, membership: Membership, answer: Callable[[Turn], None]) -> None:
        self._membership = membership
        self._answer = answer
        self.epochs: dict[str, int] = {}
        self.closing: dict[str, float] = {}
        self.entities: OrderedDict[Address, Activation] = OrderedDict()
        self.ready: deque[Turn] = deque()
        self.abandoned: list[Turn] = []
        self.running: dict[Turn, Activation] = {}
        self.uncommitted = 0
        self.loads: dict[Load, None] = {}
        self.changed: dict[Activation, None] = {}
        self._expire_at = 0.0

    # Requests.

    def admit(self, turn: Turn, now: float) -> None:
        """Queue a call, or reject it at once."""
        request = turn.request
        entity = self.entities.get((request.type, request.key))
        shard = shard_of(request.type, request.key) if entity is None else entity.shard
        if self.epochs.get(shard) != request.epoch:
            turn.fail("", REDIRECTED)
        elif self.uncommitted >= MAX_UNCOMMITTED:
            turn.fail(f"its node has {MAX_UNCOMMITTED >> 20} MiB of uncommitted data", OVERLOADED)
        elif entity is not None and entity.queue and len(entity.queue) >= MAX_QUEUE:
            turn.fail(f"{MAX_QUEUE} requests are waiting for the entity", OVERLOADED)
        elif self.uncommitted >= (half := MAX_UNCOMMITTED // 2) and _queued_bytes(entity) >= half:
            turn.fail(f"{half >> 20} MiB of requests are waiting for the entity", OVERLOADED)
        else:
            self.enqueue(turn, now)
            return
        self._answer(turn)

    def enqueue(self, turn: Turn, now: float) -> None:
        """Queue a turn in an open shard, and activate its entity if necessary."""
        request = turn.request
        entity = self.entities.get((request.type, request.key))
        if entity is not None and entity.behaviour is not turn.behaviour and not entity.unanswered:
            # The code has been reloaded, and the new version must decode the stored state itself.
            self._deactivate(entity)
            entity = None
        if entity is None:
            entity = Activation(turn.behaviour, request.key)
            self.entities[entity.address] = entity
            self.loads[entity, None] = None
        else:
            self.entities.move_to_end(entity.address)
        entity.used_at = now
        entity.unanswered += 1
        self.uncommitted += turn.size
        if request.id is not None:
            if entity.ids is None:
                entity.ids = {}
            if request.id not in entity.ids:
                entity.ids[request.id] = IdRecord()
                self.loads[entity, request.id] = None
            entity.ids[request.id].users += 1
        if entity.queue is None:
            entity.queue = deque()
        entity.queue.append(turn)
        self._advance(entity, now)

    def _advance(self, entity: Activation, now: float) -> None:
        """Start the entity's next turn, if it can."""
        queue = entity.queue
        while queue and entity.running is None:
            turn = queue[0]
            request = turn.request
            # The replies of a former member are forgotten, so its retries must not run.
            is_unknown = turn.origin is not None and request.member not in self._membership.members
            if is_unknown or now >= turn.deadline or entity.shard not in self.epochs:
                self._redirect(entity, queue.popleft())
            elif entity.state is None or (
                request.id is not None and entity.ids and not entity.ids[request.id].is_loaded
            ):
                break
            elif entity.finished and self.uncommitted >= 2 * MAX_UNCOMMITTED:
                # Small requests can produce large replies and casts. `committed` continues.
                break
            elif entity.prepare(queue.popleft()):
                entity.running = turn
                self.running[turn] = entity
                self.ready.append(turn)
            else:
                self.defer_reply(entity, turn)
        if not queue:
            entity.queue = None

    def finish(self, turn: Turn, now: float) -> None:
        """Take the result of a turn from `ready` that has run or failed."""
        entity = self.running.pop(turn, None)
        if entity is None:
            return
        entity.running = None
        if turn.status == OK:
            entity.apply(turn)
        size = len(turn.data) + (entity.size if turn.changes_row and not entity.finished else 0)
        size += turn.cast_bytes
        turn.size += size
        self.uncommitted += size
        is_interrupted = turn.status == REDIRECTED
        if entity.queue and (turn.timers or turn.deletes or is_interrupted):
            # No stored message may overtake one that must run again.
            self._drop(
                entity,
                lambda later: (
                    later.message is not None
                    and (is_interrupted or turn.cancels(later.message.timer))
                ),
            )
        if is_interrupted:
            self._redirect(entity, turn)
        else:
            self.defer_reply(entity, turn)
        if entity.queue is not None:
            self._advance(entity, now)

    def defer_reply(self, entity: Activation, turn: Turn) -> None:
        """Keep the outcome of a turn until the next commit.

        This applies to reads and failures as well. They may have seen uncommitted turns, or a state
        that another member has changed since this one was evicted.
        """
        entity.finished.append(turn)
        self.changed[entity] = None

    def reply(self, entity: Activation, turn: Turn) -> None:
        """Deliver the outcome of a turn, and release its resources."""
        self._forget(entity, turn)
        for effect in turn.effects or ():
            effect()
        self._answer(turn)

    def _redirect(self, entity: Activation, turn: Turn) -> None:
        """Drop a turn that has had no effect. A stored message stays in the store."""
        turn.fail("", REDIRECTED)
        self.reply(entity, turn)

    def _drop(self, entity: Activation, condition: Callable[[Turn], bool]) -> None:
        """Redirect the entity's queued turns that meet `condition`."""
        queued, entity.queue = entity.queue, deque()
        for turn in queued or ():
            if condition(turn):
                self._redirect(entity, turn)
            else:
                entity.queue.append(turn)

    def drop_expired(self, now: float) -> None:
        """If room is short, drop the expired requests behind running turns, which may never end."""
        if self.uncommitted >= MAX_UNCOMMITTED // 2 and now >= self._expire_at:
            self._expire_at = now + _EXPIRY_INTERVAL
            for entity in self.running.values():
                self._drop(entity, lambda turn: now >= turn.deadline)

    def _forget(self, entity: Activation, turn: Turn) -> None:
        entity.unanswered -= 1
        self.uncommitted -= turn.size
        if (id_ := turn.request.id) is not None:
            assert entity.ids is not None
            record = entity.ids[id_]
            record.users -= 1
            if not record.users:
                del entity.ids[id_]
                self.loads.pop((entity, id_), None)

    def _abandon(self, entity: Activation) -> list[Turn]:
        """Stop the entity's running turn, and return it if there is one."""
        turn, entity.running = entity.running, None
        if turn is None:
            return []
        del self.running[turn]
        self.abandoned.append(turn)
        return [turn]

    def _requeue(self, entity: Activation, turns: list[Turn], now: float) -> None:
        again = [turn.restarted() for turn in turns]
        self.uncommitted += sum(t.size for t in again) - sum(t.size for t in turns)
        entity.queue = deque([*again, *(entity.queue or ())])
        self._advance(entity, now)

    # The store.

    def next_loads(self) -> list[tuple[Load, IdRecord | None]]:
        """Return the rows to read next, each with the record that waits for it."""
        return [
            ((entity, id_), None if id_ is None or entity.ids is None else entity.ids[id_])
            for entity, id_ in islice(self.loads, _LOADS)
        ]

    def loaded(
        self,
        loads: Sequence[tuple[Load, IdRecord | None]],
        states: Iterable[StateRow],
        requests: Iterable[RequestRow],
        now: float,
        wall: int,
    ) -> None:
        """Take the rows that the store has returned for the result of `next_loads`."""
        by_address = {(row.type, row.key): row for row in states}
        by_id = {(row.type, row.key, row.id): row for row in requests if row.expiry >= wall}
        for (entity, id_), record in loads:
            if id_ is None:
                entity.load(by_address.get(entity.address))
            elif record is not None and record.users:
                row = by_id.get((*entity.address, id_))
                record.is_loaded, record.outcome = True, row and (row.digest, row.reply)
                record.is_corrupt = row is not None and not is_intact(row)
            else:
                continue
            self.loads.pop((entity, id_), None)
        for (entity, _), _ in loads:
            self._advance(entity, now)

    def collect(self, now: float, wall: int) -> Batch:
        """Return a batch of finished turns, with the shards that can be released after them."""
        if self.closing:
            for entity in list(self.running.values()):
                if now >= self.closing.get(entity.shard, now + 1):
                    self._requeue(entity, self._abandon(entity), now)
        batch = Batch(wall)
        members = self._membership.members
        size = 0
        for entity in list(self.changed):
            # Small requests can produce large states, and a database limits a statement's size.
            if size >= MAX_UNCOMMITTED:
                break
            try:
                row = entity.row(members)
            except Panic:
                later = entity.roll_back() + self._abandon(entity)
                row = entity.row(members)
                entity.checks_each_state = True
                self._requeue(entity, later, now)
            is_full = self.uncommitted >= MAX_UNCOMMITTED
            turns = sum(turn.size for turn in entity.finished) if is_full else 0
            size += max(turns, 0 if row is None else entity.size)
            batch.add(entity, row)
            del self.changed[entity]
        batch.release += self.releasable()
        return batch

    def committed(self, batch: Batch, now: float) -> None:
        """Answer the turns of a batch that the store has confirmed."""
        for entity, turns in batch.turns:
            for turn in turns:
                self.reply(entity, turn)
        for entity, _ in batch.turns:
            if entity.queue:
                self._advance(entity, now)
        released = {shard for shard in batch.release if self.closing.pop(shard, None) is not None}
        if released:
            for entity in [each for each in self.entities.values() if each.shard in released]:
                self._advance(entity, now)
                self._deactivate(entity)

    def passivate(self, now: float, limit: int) -> None:
        """Remove the idle entities that are unused for too long, or are in excess of `limit`."""
        excess = len(self.entities) - limit
        idle: list[Activation] = []
        for entity in self.entities.values():
            if len(idle) >= excess and now - entity.used_at < _IDLE_TIME:
                break
            if not entity.unanswered:
                idle.append(entity)
        for entity in idle:
            self._deactivate(entity)

    def _deactivate(self, entity: Activation) -> None:
        del self.entities[entity.address]
        self.loads.pop((entity, None), None)

    # Shards.

    def close(self, shards: Iterable[str], now: float) -> None:
        """Stop accepting requests for `shards`, and release them when their turns have finished."""
        for shard in shards:
            if self.epochs.pop(shard, None) is not None:
                self.closing[shard] = now + HANDOVER_TIMEOUT

    def releasable(self) -> list[str]:
        """Return the closed shards in which no turn is running or waiting for a batch."""
        if not self.closing:
            return []
        busy = {entity.shard for entity in (*self.running.values(), *self.changed)}
        return [shard for shard in self.closing if shard not in busy]


def _queued_bytes(entity: Activation | None) -> int:
    return 0 if entity is None else sum(turn.size for turn in entity.queue or ())
