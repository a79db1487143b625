"""Regions: the keys of one sharded service on one node.

An entry normally goes directly to the instance of its key, and a request starts the key if
necessary. An entry waits in the key's slot while the shard is closed, the instance is exiting, or a
peer has announced that it will send the key.

When a round is agreed, the region asks each instance in another node's shard to exit after its
current handler. The slot with its snapshot leaves once all peers have finished a later round. The
markers of that round follow everything that the old process has sent, so no message of the new
process can overtake it. The region keeps a slot that it has sent until its arrival is confirmed.

A stopped key whose request ids the host still has gets a slot too, which the ids accompany.
"""

from collections import deque
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import chain
from typing import Final, Literal, Protocol

from meshrt.cluster.sharding.protocol.agreement import Agreement, ShardTable
from meshrt.cluster.sharding.protocol.entries import Down, Entry, Notification, Publication
from meshrt.cluster.sharding.protocol.ownership import SHARDS, Key, shard_of
from meshrt.cluster.sharding.protocol.slots import Lost, Rank, Saved, Slot, Snapshot, Stopped
from meshrt.values.failure import MAILBOX_FULL, NO_CONNECTION, Cause, Failure

MAX_WAITING: Final = 100_000
"""The messages that wait on a node for the moving keys of one service, or for one key that is
blocked by an unreadable state.

Limit (sharded services, messages): Calls to moving keys fail with `Overloaded`, and a key with this
many misses the messages of groups. A blocked key drops casts and messages, at its `Process.limit`
if it has one.

The count is that of one slot, or that of all closed shards.
"""

Loss = Literal["conflict", "incompatible", "no_host", "timeout", "unsendable"]
"""The reason why a key has lost its state, other than its own stop or the loss of its host."""

# Smaller states leave first, so that they do not wait for the larger ones.
_LARGE_STATE: Final = 65_536
# The number of requests that a key gets at first after a stop. If each request makes it stop,
# passing the whole backlog to every process would take quadratic time.
_RESTART_BATCH: Final = 32


class Instance(Protocol):
    """A key on this node, with or without a process.

    Attributes:
        id, born, has_changed, moves, is_fallback: As in its `Snapshot`.
        side: The region's side when a peer's process or a move was first expected, or None.
        is_closing: Whether the instance is going to exit, and must get no further entry.
    """

    key: Key
    shard: int
    id: int
    born: int
    has_changed: bool
    moves: int
    is_fallback: bool
    side: int | None
    is_closing: bool

    def move(self) -> None:
        """Exit with a snapshot of the state, now or after the current handler."""

    def discard(self) -> None:
        """Exit without running `terminate`."""


class Host(Protocol):
    """The instances of a region. The host calls `Region.on_exit` after each one has exited."""

    def start(self, key: Key, shard: int) -> Instance:
        """Start a key from `init`, with a new ID."""

    def restore(self, key: Key, shard: int, saved: Saved) -> Instance | None:
        """Continue a key. Return None if it must wait until another node can take it."""

    def stopped_keys(self) -> Mapping[int, Iterable[Key]]:
        """Return the keys whose request ids have outlived them on this node, by shard."""

    def accept(self, instance: Instance | None, entry: Entry) -> None:
        """Perform an entry. `instance` is None if the key is not running."""

    def refusal_to_wait(self, entry: Entry) -> Failure | None:
        """Return the reason why an entry that expects a reply must not wait in a slot, or None."""

    def resume_later(self, key: Key) -> None:
        """Call `Region.resume` soon, unless the instance of `key` has exited by then."""

    def refuse(self, entry: Entry, failure: Failure) -> None:
        """Fail a call, or report that a cast or a message is dropped."""

    def on_conflict(self, key: Key, loser: Rank, winner: Rank) -> None:
        """Handle the loss of a copy of `key`, because the key has a better one."""


class Region:
    """The instances and slots of one service.

    Attributes:
        running: The instances by key.
        by_shard: The same instances for each shard.
        outgoing: For each node, the keys whose slots can be sent to it in the current round.
        sent: The slots that have left, and whose arrival is not confirmed.
        expected: For each node, the keys that it has announced and has not sent yet.
    """

    def __init__(self, agreement: Agreement, table: ShardTable, host: Host) -> None:
        self.table = table
        self.running: dict[Key, Instance] = {}
        self.by_shard: list[dict[Key, Instance]] = [{} for _ in range(SHARDS)]
        self.slots: dict[Key, Slot] = {}
        self.outgoing: dict[str, deque[Key]] = {}
        self.sent: dict[Key, Slot] = {}
        self.expected: dict[str, set[Key]] = {}
        self._agreement = agreement
        self._host = host
        # The announcements of each node since its last `ShardDone`.
        self._announced: dict[str, set[Key]] = {}
        # The entries that have met a closed shard since shards last opened.
        self._closed_entries = 0
        # The latest round in which an instance has exited in order to leave.
        self._exit_round = 0

    def keys(self) -> Iterator[Key]:
        """Yield the keys that run here or are moving with their state. A key may occur twice."""
        yield from self.running
        for slots in (self.slots, self.sent):
            yield from (key for key, slot in slots.items() if isinstance(slot.snapshot, Saved))

    def listed_keys(self) -> list[Key]:
        """Return `keys` and the expected keys, which no node has while they are on the network."""
        coming = (key for keys in self.expected.values() for key in sorted(keys))
        slots = self.slots
        return [*self.keys(), *(key for key in coming if key not in slots or slots[key].is_listed)]

    def is_stopped(self, key: Key) -> bool:
        """Return whether this node has neither an instance nor a state of `key`."""
        if key in self.running:
            return False
        slots = self.slots.get(key), self.sent.get(key)
        return not any(slot and isinstance(slot.snapshot, Saved | Lost) for slot in slots)

    @property
    def in_transit(self) -> int:
        """The number of slots that are ready to leave this node, or that it expects."""
        return sum(map(len, self.outgoing.values())) + sum(map(len, self.expected.values()))

    @property
    def needs_round(self) -> bool:
        """Whether a slot can leave only in the next round."""
        return self._exit_round == self._agreement.round

    @property
    def has_unread_state(self) -> bool:
        """Whether a state in one of this node's shards still waits in its slot."""
        owners, name = self.table.owners, self._agreement.member.name
        return any(
            isinstance(slot.snapshot, Saved) and owners[shard_of(key)] == name
            for key, slot in self.slots.items()
        )

    # --------------------------------------------------------------------------------- entries

    def receptive(self, key: Key) -> Instance | None:
        """Return the instance of `key` if it would get an entry at once, and otherwise None."""
        instance = self.running.get(key)
        if instance is None or instance.is_closing or key in self.slots:
            return None
        return instance if instance.shard in self.table.open else None

    def deliver(self, key: Key, shard: int, entry: Entry) -> None:
        """Pass an entry to the instance of `key`, or let it wait."""
        is_open = shard in self.table.open
        instance = self.running.get(key)
        if is_open and key not in self.slots and (instance is None or not instance.is_closing):
            self._accept(key, shard, instance, entry)
            return
        if key in self.sent and isinstance(entry.operation, Publication):
            # The next node delivers it, unless the slot comes back.
            if len(self.sent[key].waiting) < MAX_WAITING:
                self.sent[key].waiting.append(entry)
            return
        if not self.table.owners.hosts and self._agreement.is_settled:
            self._host.refuse(entry, self.no_host)
            return
        self._agreement.is_new = False
        if entry.request is not None and (reason := self._host.refusal_to_wait(entry)):
            self._host.refuse(entry, reason)
            return
        waiting = self.slots[key].count_waiting() if key in self.slots else 0
        if entry.request is not None and not entry.operation.is_control:
            is_refused = max(waiting, 0 if is_open else self._closed_entries) >= MAX_WAITING
        else:
            is_refused = waiting >= MAX_WAITING and isinstance(entry.operation, Publication)
        if not is_open and not isinstance(entry.operation, Publication):
            self._closed_entries += 1
        if is_refused:
            self._host.refuse(entry, MAILBOX_FULL)
        else:
            self._slot(key).waiting.append(entry)

    def _accept(self, key: Key, shard: int, instance: Instance | None, entry: Entry) -> None:
        if instance is None and entry.operation.starts_key:
            instance = self.add(self._host.start(key, shard))
        self._host.accept(instance, entry)

    def add(self, instance: Instance) -> Instance:
        """Make `instance` that of its key, in place of any other one, and return it."""
        self._agreement.is_new = False
        self.running[instance.key] = self.by_shard[instance.shard][instance.key] = instance
        return instance

    def _slot(self, key: Key) -> Slot:
        return self.slots.get(key) or self.slots.setdefault(key, Slot())

    def _is_expected(self, key: Key) -> bool:
        for keys in self.expected.values():  # noqa: SIM110 - a generator takes three times as long
            if key in keys:
                return True
        return False

    def on_exit(self, key: Key, snapshot: Snapshot) -> None:
        """Handle the exit of the instance of `key`. The region sets the rank of `snapshot`."""
        instance = self.running.pop(key)
        del self.by_shard[instance.shard][key]
        if isinstance(snapshot, Stopped) and not snapshot.mailbox and key not in self.slots:
            return
        slot = self._slot(key)
        snapshot.side, snapshot.has_changed = self._side(instance), instance.has_changed
        snapshot.moves, snapshot.is_fallback = instance.moves, instance.is_fallback
        self._merge(key, slot, snapshot)
        slot.exit_round = self._agreement.round
        if self.table.owners[instance.shard] == self._agreement.member.name:
            self.resume(key)
        else:
            self._exit_round = slot.exit_round

    def resume(self, key: Key) -> None:
        """Empty the slot of `key` into its instance, unless the key must wait."""
        shard, slot = shard_of(key), self.slots[key]
        instance, snapshot = self.running.get(key), slot.snapshot
        if shard not in self.table.open or (instance is not None and instance.is_closing):
            return
        if self._is_expected(key) or slot.early_round >= self._agreement.finished_round:
            return
        if instance is not None and snapshot is not None:
            if snapshot.rank.beats(rank := self._rank(instance)):
                self._host.on_conflict(key, rank, snapshot.rank)
                instance.is_closing = True
                instance.discard()
                return
            self._discard(key, snapshot, rank)
            snapshot = slot.snapshot = None
        if instance is not None:
            instance.side = None
        elif isinstance(snapshot, Saved):
            if (instance := self._host.restore(key, shard, snapshot)) is None:
                return
            self.add(instance)
        elif snapshot is not None and not isinstance(snapshot, Stopped):
            self.add(self._host.start(key, shard))
        del self.slots[key]
        if slot.waiting or slot.backlog or (snapshot is not None and snapshot.mailbox):
            self._replay(key, shard, slot)

    def _replay(self, key: Key, shard: int, slot: Slot) -> None:
        entries = slot.take_entries()
        limit = _RESTART_BATCH if isinstance(slot.snapshot, Stopped) else len(entries)
        while entries:
            instance = self.running.get(key)
            if instance is not None and (limit <= 0 or instance.is_closing):
                slot = self._slot(key)
                entries += slot.backlog or ()
                slot.backlog = entries
                self._host.resume_later(key)
                return
            limit -= 1
            self._accept(key, shard, instance, entries.popleft())

    # ------------------------------------------------------------------------------- conflicts

    def _side(self, instance: Instance) -> int:
        side = self.table.side
        return side if instance.side is None else min(instance.side, side)

    def _rank(self, instance: Instance) -> Rank:
        return Rank(
            *(True, instance.has_changed, self._side(instance), -instance.born, instance.id),
            *(instance.moves, instance.is_fallback),
        )

    def _merge(self, key: Key, slot: Slot, snapshot: Snapshot) -> None:
        """Put `snapshot` into the slot of `key`, unless that has one with a higher rank."""
        other = slot.snapshot
        if other is None:
            slot.snapshot = snapshot
        elif snapshot.rank.beats(other.rank):
            slot.snapshot = snapshot
            self._discard(key, other, snapshot.rank)
        else:
            self._discard(key, snapshot, other.rank)

    def _discard(self, key: Key, loser: Snapshot, winner: Rank) -> None:
        if isinstance(loser, Saved):
            self._host.on_conflict(key, loser.rank, winner)
        # The winner may already have handled later requests of the same senders.
        for entry in loser.mailbox:
            self._host.refuse(entry, NO_CONNECTION)

    # ---------------------------------------------------------------------------------- rounds

    def release_keys(self) -> None:
        """Ask the instances in the shards of other nodes to exit with their states.

        The stopped keys in those shards get slots, so that their requests wait for their ids.
        """
        owners, name = self.table.owners, self._agreement.member.name
        for shard, keys in self._host.stopped_keys().items():
            for key in keys if owners[shard] not in (name, "") else ():
                if key not in self.sent:
                    self._slot(key)
        for shard, instances in enumerate(self.by_shard):
            if instances and owners[shard] not in (name, ""):
                for instance in [*instances.values()]:
                    self._slot(instance.key)
                    instance.side = self._side(instance)
                    if not instance.is_closing:
                        instance.is_closing = True
                        instance.move()

    def on_agreed(self) -> dict[str, list[Key]]:
        """Begin to move the keys that other nodes own, and return them by owner."""
        owners, name = self.table.owners, self._agreement.member.name
        self.release_keys()
        announced: dict[str, list[Key]] = {}
        large: list[tuple[str, Key]] = []
        self.outgoing = {}
        for key, slot in self.slots.items():
            if (owner := owners[shard_of(key)]) in (name, ""):
                continue
            announced.setdefault(owner, []).append(key)
            if slot.exit_round == self._agreement.round:
                self._exit_round = self._agreement.round
            elif key in self.running:
                continue
            elif isinstance(slot.snapshot, Saved) and len(slot.snapshot.data) > _LARGE_STATE:
                large.append((owner, key))
            else:
                self.outgoing.setdefault(owner, deque()).append(key)
        for owner, key in large:
            self.outgoing.setdefault(owner, deque()).append(key)
        return announced

    def leaving_slots(self, owner: str) -> Iterator[tuple[Key, Slot]]:
        """Yield the slots that can go to `owner` now. Each counts as sent once it is yielded."""
        queue = self.outgoing.get(owner)
        while queue and self._agreement.is_finished:
            yield self.take_slot(queue.popleft())

    def early_keys(self, nodes: Sequence[str]) -> dict[str, list[Key]]:
        """Assign each slot that waits for a round to its owner, or else to the first of `nodes`.

        The caller must send the slots and start a new round, because this one does not list them.
        """
        owners, name = self.table.owners, self._agreement.member.name
        self.outgoing = {}
        keys: dict[str, list[Key]] = {}
        for key in self.slots:
            owner = owners[shard_of(key)]
            if owner not in (name, "") and key not in self.running and key not in self.sent:
                keys.setdefault(owner if owner in nodes else nodes[0], []).append(key)
        return keys

    def take_slot(self, key: Key) -> tuple[Key, Slot]:
        """Return `key` with its slot, which counts as sent."""
        slot = self.sent[key] = self.slots.pop(key)
        slot.merge_backlog()
        return key, slot

    def on_doubt(self, key: Key) -> None:
        """Announce a sent key in the next rounds, so that no other node starts it from `init`."""
        self._slot(key)

    def take_back(self, key: Key) -> None:
        """Undo the move of a slot that has not arrived."""
        sent, slot = self.sent.pop(key), self._slot(key)
        slot.waiting[:0] = sent.waiting
        if sent.snapshot is not None:
            self._merge(key, slot, sent.snapshot)

    def give_up(self, key: Key) -> None:
        """Undo the move of a slot that may have arrived. Its entries fail, as they may have run."""
        sent = self.sent[key]
        entries, sent.waiting = sent.entries(), []
        # The image counts the events of its monitors and subscriptions as delivered.
        kept = [entry for entry in entries if isinstance(entry.operation, Notification | Down)]
        if sent.snapshot is not None:
            sent.snapshot.mailbox, sent.snapshot.is_fallback = kept, True
        self.take_back(key)
        for entry in entries:
            if not isinstance(entry.operation, Notification | Down):
                self._host.refuse(entry, NO_CONNECTION)

    def on_announced(
        self, node: str, keys: Iterable[Key], early_round: int = 0, *, is_stopped: bool = False
    ) -> None:
        """Let `keys` wait until `node` has sent their slots. `early_round` is as in `Slot`."""
        self._agreement.is_new = False
        announced = self._announced.setdefault(node, set())
        expected = self.expected.setdefault(node, set())
        for key in keys:
            slot = self._slot(key)
            slot.is_listed |= not is_stopped
            if early_round:
                slot.early_round = early_round
            else:
                announced.add(key)
            expected.add(key)
            if (instance := self.running.get(key)) is not None:
                instance.side = self._side(instance)

    def on_done(self, node: str) -> None:
        """Expect only the keys that `node` has announced in its latest round."""
        self.expected.pop(node, None)
        if node in self._announced:
            self.expected[node] = self._announced.pop(node)

    def expects(self, node: str, key: Key) -> bool:
        """Return whether `node` has announced `key`, and has not sent its slot yet."""
        return key in self.expected.get(node, ())

    def on_slot(self, node: str, key: Key, waiting: list[Entry], snapshot: Snapshot | None) -> None:
        """Merge the parts of the slot that `node` has announced and sent."""
        self.expected[node].remove(key)
        slot = self._slot(key)
        slot.waiting += waiting
        if snapshot is not None:
            snapshot.moves += not snapshot.is_fallback
            self._merge(key, slot, snapshot)
        self.resume(key)

    def on_opened(self) -> None:
        """Resume the keys whose shards are open, and fail those that have no host."""
        self._closed_entries = 0
        peers = self._agreement.peers
        self.expected = {node: keys for node, keys in self.expected.items() if node in peers}
        if not self.table.owners.hosts:
            self.fail_waiting(self.no_host)
        for key in [*self.slots]:
            if key in self.slots and not self._is_expected(key):
                self.resume(key)

    @property
    def no_host(self) -> Failure:
        """The failure of a call while no connected node hosts the service."""
        service = self.table.service.removeprefix("Main.")
        return Failure(Cause.UNAVAILABLE, f"no connected node hosts {service}")

    def fail_waiting(self, failure: Failure) -> None:
        """Fail all waiting entries."""
        for key, slot in [*self.slots.items()]:
            entries, slot.waiting, slot.backlog = slot.entries(), [], None
            if slot.snapshot is not None:
                slot.snapshot.mailbox = []
            elif not self._is_expected(key):
                del self.slots[key]
            for entry in entries:
                self._host.refuse(entry, failure)
        self.outgoing = {}

    def on_lost(self, node: str, has_stopped: bool) -> None:
        """Handle the loss of a peer, after the agreement has.

        Its keys stay expected until shards next open, because it may reconnect before that.
        """
        self._announced.pop(node, None)
        hosts = len(self.table.owners.hosts)
        for slot in chain(self.slots.values(), self.sent.values()):
            if slot.snapshot is not None:
                slot.snapshot.side = min(slot.snapshot.side, hosts)
            if not has_stopped:
                # The peer's later requests may reach the key first, on the other side.
                slot.merge_backlog()
                slot.waiting = [
                    entry
                    for entry in slot.waiting
                    if entry.sender is None or entry.sender.name != node
                ]
