"""The transfer of slots between nodes: their messages, and the flow control of a move.

A slot is one `ShardSlot`, after as many `ShardEntries` and `ShardGroups` as it needs. The state and
each entry are serialized separately, so that a bad value affects only itself. Slots that have only
a small state share a `ShardStates`. The start of a very large image precedes its message as
`ShardPart` messages.

A node queues only a little of a move on a connection at a time. Otherwise the requests for other
keys, and the markers of the next round, would wait behind all of it.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from itertools import batched
from typing import Final

from meshrt.cluster.sharding.images import MAX_IMAGE
from meshrt.cluster.sharding.instances import Instances
from meshrt.cluster.sharding.moves import SentMoves
from meshrt.cluster.sharding.operation_codec import decode_operation, encode_operation
from meshrt.cluster.sharding.protocol.entries import Entry, Operation, Undecoded
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.cluster.sharding.protocol.publications import Floors, Group, Handover, PublicationLog
from meshrt.cluster.sharding.protocol.slots import Lost, Saved, Slot, Snapshot, Stopped
from meshrt.cluster.sharding.samples import take_samples
from meshrt.cluster.terms.codec import MAX_ARRAY, UnknownType, Unsendable
from meshrt.cluster.terms.primitives import ProtocolError, describe_unknown
from meshrt.cluster.wire import messages as wire
from meshrt.process.core.dead_letters import DEAD_LETTERS
from meshrt.process.observe.runtime_metrics import SHARDED_MOVES
from meshrt.values.failure import Cause, Failure
lazy from meshrt.cluster.node.driver import Node
lazy from meshrt.cluster.wire.connection import Connection

# The bytes of slots that may be queued on a connection, and the limit of one `ShardEntries`. Only a
# single state or entry exceeds them.
_WINDOW: Final = 262_144
# An upper bound for the bytes that a message adds to the fields of an entry.
_ENVELOPE: Final = 65_536
# The largest state that shares a message with others.
_SMALL_STATE: Final = 16_384
# The most bytes of an image in one message.
_PART: Final = 16 << 20
# The approximate bytes that a slot takes besides its state and its entries.
_SLOT_BYTES: Final = 64

_KINDS: Final[dict[type[Snapshot], str]] = {Saved: "saved", Lost: "lost", Stopped: "stopped"}


@dataclass(slots=True)
class _Parts:
    """The parts of a slot that have arrived before its last message."""

    mailbox: list[Entry] = field(default_factory=list)
    waiting: list[Entry] = field(default_factory=list)
    groups: list[Group] = field(default_factory=list)


class SlotSender:
    """The slots on their way to the peer at the other end of `connection`."""

    def __init__(self, node: Node, connection: Connection, moves: SentMoves) -> None:
        self._node = node
        self._connection = connection
        self._moves = moves
        # The bytes that may still be queued, until `sent_bytes` reaches `_refill_at`.
        self._credit = self._refill_at = 0

    def announce(self, host: Instances, keys: list[Key], *, is_early: bool = False) -> None:
        """Tell the peer to expect the slots of `keys`."""
        groups: dict[bool, list[Key]] = {False: [], True: []}
        for key in keys:
            groups[host.region.is_stopped(key)].append(key)
        service = host.sharded.service.stored_name
        for is_stopped, group in groups.items():
            for batch in batched(group, MAX_ARRAY, strict=False):
                self._connection.send(wire.ShardKeys(service, batch, is_early, is_stopped))

    def send(self, host: Instances, handover: Handover, floors: Floors) -> None:
        """Send as many slots of a region as the window allows.

        `floors` has the last publication that this node has of each node outside the view.
        """
        connection = self._connection
        if connection.sent_bytes >= self._refill_at:
            self._credit = _WINDOW
        if self._credit > 0:
            slots = host.region.leaving_slots(connection.peer.name)
            within_window = iter(lambda: next(slots, None) if self._credit > 0 else None, None)
            self._send_all(host, within_window, handover, floors)
            self._refill_at = connection.sent_bytes + connection.queued_bytes

    def send_early(
        self, host: Instances, keys: list[Key], handover: Handover, floors: Floors
    ) -> None:
        """Announce and send the slots of `keys` at once, although the round is unfinished."""
        self.announce(host, keys, is_early=True)
        self._send_all(host, map(host.region.take_slot, keys), handover, floors)

    def _send_all(
        self, host: Instances, slots: Iterable[tuple[Key, Slot]], handover: Handover, floors: Floors
    ) -> None:
        states = dict[Key, Saved]()
        for key, slot in slots:
            saved = slot.snapshot
            if isinstance(saved, Saved) and _is_plain(host, key, slot, saved):
                states[key] = saved
                self._credit -= _SLOT_BYTES + len(saved.data)
                if len(states) == MAX_ARRAY:
                    self._send_states(host, states, handover)
            else:
                self._send_slot(host, key, slot, handover, floors)
        if states:
            self._send_states(host, states, handover)

    def _send_states(self, host: Instances, states: dict[Key, Saved], handover: Handover) -> None:
        rows = [
            (key, item.id, item.born, item.side, item.data, item.has_changed, item.moves)
            for key, item in states.items()
        ]
        keys, ids, births, sides, data, have_changed, moves = zip(*rows, strict=True)
        number = self._moves.add(self._connection.peer.name, host, keys, handover.round)
        service = host.sharded.service.stored_name
        self._connection.send(
            wire.ShardStates(service, keys, ids, births, sides, data, have_changed, moves, number)
        )
        states.clear()

    def _send_slot(
        self, host: Instances, key: Key, slot: Slot, handover: Handover, floors: Floors
    ) -> None:
        service, snapshot = host.sharded.service.stored_name, slot.snapshot
        mailbox = snapshot.mailbox if snapshot else []
        for is_mailbox, entries in ((True, mailbox), (False, slot.waiting)):
            for batch in self._batches(host, entries, handover):
                self._connection.send(wire.ShardEntries(service, key, is_mailbox, tuple(batch)))
        record = None
        if isinstance(snapshot, Saved):
            record = self._hand_over(host, key, snapshot, floors)
            self._credit -= len(snapshot.data)
        elif snapshot is not None:
            kind = _KINDS[snapshot.__class__]
            record = wire.WireSnapshot(kind, snapshot.id, snapshot.born, snapshot.side)
        number = self._moves.add(self._connection.peer.name, host, (key,), handover.round)
        ids = host.stopped_ids.pack(key)
        self._connection.send(wire.ShardSlot(service, key, record, number, ids))
        self._credit -= _SLOT_BYTES + (0 if ids is None else len(ids.data))

    def send_samples(self, host: Instances) -> None:
        """Send copies of some keys, with which a new node tests its build."""
        service = host.sharded.service.stored_name
        for key, data in take_samples(host):
            rest = self._send_parts(service, key, data)
            self._connection.send(wire.ShardSample(service, key, rest))

    def _send_parts(self, service: str, key: Key, image: bytes) -> bytes:
        """Send all but the last part of an image, and return that part for the next message."""
        last = max(len(image) - 1, 0) // _PART * _PART
        for at in range(0, last, _PART):
            self._connection.send(wire.ShardPart(service, key, image[at : at + _PART]))
        return image[last:]

    def _hand_over(
        self, host: Instances, key: Key, saved: Saved, floors: Floors
    ) -> wire.WireSnapshot:
        """Send the groups of a key, and return its snapshot with the floors that it needs."""
        highest: dict[wire.Incarnation | None, int] = {}
        if member := host.memberships.of(host.pid_of(key, saved.id)):
            service = host.sharded.service.stored_name
            names = [wire.GroupName(*group) for group in member.groups]
            for at in range(0, len(names), MAX_ARRAY):
                self._connection.send(
                    wire.ShardGroups(service, key, (*names[at : at + MAX_ARRAY],))
                )
            highest = {
                sender: max(serial, member.floors.get(sender, 0))
                for sender, serial in floors.items()
            }
        data = self._send_parts(host.sharded.service.stored_name, key, saved.data)
        return wire.WireSnapshot(
            *(_KINDS[Saved], saved.id, saved.born, saved.side),
            *(data, saved.is_blocked, saved.is_failing),
            tuple(wire.PublicationFloor(node, serial) for node, serial in highest.items() if node),
            *(saved.has_changed, saved.moves, saved.is_fallback),
        )

    def _batches(
        self, host: Instances, entries: list[Entry], handover: Handover
    ) -> Iterator[list[wire.WaitingEntry]]:
        """Yield the entries to send. Remove those that fail, so that they cannot come back."""
        own_node = wire.Incarnation(self._node.cluster.name, self._node.cluster.creation)
        batch: list[wire.WaitingEntry] = []
        size = 0
        candidates, entries[:] = [*entries], []
        for entry in candidates:
            entries.append(entry)
            if handover.is_left_out(entry):
                continue
            try:
                kind, data = self._encode(entry.operation)
                if len(data) > wire.MAX_MESSAGE - _ENVELOPE:
                    raise Unsendable(f"{len(data)} bytes")
            except Unsendable as error:
                host.refuse(entries.pop(), Failure(Cause.REFUSED, str(error)))
                continue
            if batch and (size + len(data) > _WINDOW or len(batch) == MAX_ARRAY):
                yield batch
                batch, size = [], 0
            sender = entry.sender or own_node
            batch.append(
                wire.WaitingEntry(
                    sender, entry.request, entry.round, entry.serial, entry.context, kind, data
                )
            )
            size += len(data)
            self._credit -= len(data)
        if batch:
            yield batch

    def _encode(self, operation: Operation) -> tuple[str, bytes]:
        """Return the kind and the serialized fields of an operation. Raises `Unsendable`."""
        if isinstance(operation, Undecoded):
            return operation.kind, operation.fields
        kind, fields = encode_operation(operation)
        return kind, self._node.terms.pack(fields)


def _is_plain(host: Instances, key: Key, slot: Slot, saved: Saved) -> bool:
    """Return whether a slot has nothing but a small, ordinary state."""
    if slot.waiting or saved.mailbox or saved.is_blocked or saved.is_failing or saved.is_fallback:
        return False
    has_groups = host.memberships and host.memberships.of(host.pid_of(key, saved.id))
    return len(saved.data) <= _SMALL_STATE and not has_groups and key not in host.stopped_ids


class SlotReceiver:
    """The slots on their way from the peer `name`. `log` has this node's recent publications."""

    def __init__(self, node: Node, name: str, log: PublicationLog) -> None:
        self._node = node
        self._name = name
        self._log = log
        self._parts: dict[tuple[str, Key], _Parts] = {}
        # The start of each large image whose `ShardSlot` or `ShardSample` has yet to arrive.
        self._images: dict[tuple[str, Key], bytearray] = {}

    def receive(self, host: Instances, message: wire.ShardTransfer, marker: wire.ShardView) -> None:
        """Handle a message that follows the peer's `marker`. Raises `ProtocolError`."""
        if isinstance(message, wire.ShardStates):
            self._on_states(host, message)
            return
        self._check(host, message.key)
        parts = self._parts.setdefault((message.service, message.key), _Parts())
        match message:
            case wire.ShardEntries():
                entries = parts.mailbox if message.is_mailbox else parts.waiting
                entries += map(self._entry_of, message.entries)
            case wire.ShardGroups():
                parts.groups += [(group.text, group.type) for group in message.groups]
            case wire.ShardSlot():
                del self._parts[message.service, message.key]
                self._on_slot(host, message, parts, marker)

    def on_part(self, message: wire.ShardPart) -> None:
        """Keep a part of the image of a valid key. Raises `ProtocolError`."""
        # A peer finishes one large image before it starts the next.
        if sum(map(len, self._images.values())) + len(message.data) > MAX_IMAGE:
            raise ProtocolError("oversized image of a key")
        self._images.setdefault((message.service, message.key), bytearray()).extend(message.data)

    def whole_image(self, message: wire.ShardSlot | wire.ShardSample, last: bytes) -> bytes:
        """Return the image whose `last` part has arrived in `message`."""
        start = self._images.pop((message.service, message.key), None)
        return last if start is None else b"".join((start, last))

    def _check(self, host: Instances, key: Key) -> None:
        if not host.sharded.is_key(key) or not host.region.expects(self._name, key):
            raise ProtocolError("slot of a key that was not announced")

    def _on_states(self, host: Instances, message: wire.ShardStates) -> None:
        columns = (
            *(message.keys, message.ids, message.births, message.sides, message.states),
            *(message.have_changed, message.moves),
        )
        if len({*map(len, columns)}) != 1 or not all(message.ids):
            raise ProtocolError("malformed ShardStates")
        for key, id_, born, side, data, has_changed, moves in zip(*columns, strict=True):
            self._check(host, key)
            saved = Saved(id_, born, side, [], data, has_changed=has_changed, moves=moves)
            host.region.on_slot(self._name, key, [], saved)
        SHARDED_MOVES.add((host.sharded.service.name, "in"), len(message.keys))

    def _entry_of(self, item: wire.WaitingEntry) -> Entry:
        cluster = self._node.cluster
        is_local = (item.sender.name, item.sender.creation) == (cluster.name, cluster.creation)
        sender = None if is_local else item.sender
        entry = Entry(Operation(), sender, item.request, item.round, item.serial, item.context)
        try:
            entry.operation = decode_operation(item.kind, self._node.terms.decode(item.fields))
        except UnknownType as error:
            entry.operation = Undecoded(item.kind, item.fields, describe_unknown(error.name))
        return entry

    def _on_slot(
        self, host: Instances, message: wire.ShardSlot, parts: _Parts, marker: wire.ShardView
    ) -> None:
        record = message.snapshot
        snapshot = None if record is None else _snapshot_of(record, parts.mailbox)
        if message.ids is not None:
            host.stopped_ids.on_arrival(message.key, message.ids)
        if record is not None and isinstance(snapshot, Saved):
            snapshot.data = self.whole_image(message, record.data)
            SHARDED_MOVES.add((host.sharded.service.name, "in"))
            if parts.groups:
                floors: Floors = {floor.publisher: floor.serial for floor in record.floors}
                host.memberships.arrive(host.pid_of(message.key, record.id), parts.groups, floors)
                self._add_publications(host, record.id, parts, Handover.at(marker), floors)
        host.region.on_slot(self._name, message.key, parts.waiting, snapshot)

    def _add_publications(
        self, host: Instances, id_: int, parts: _Parts, handover: Handover, floors: Floors
    ) -> None:
        for group in dict.fromkeys(parts.groups):
            parts.waiting += [item.entry(id_) for item in self._log.missed(group, handover, floors)]
        if not self._log.is_complete(handover):
            DEAD_LETTERS["key_refused"] += 1
            host.report(f"{host.sharded.name}: keys may miss publications, because a move stalled")


def _snapshot_of(record: wire.WireSnapshot, mailbox: list[Entry]) -> Snapshot:
    fields = record.id, record.born, record.side, mailbox
    if record.id and record.kind == _KINDS[Saved]:
        saved = Saved(*fields, record.data, record.is_blocked, record.is_failing)
        saved.has_changed, saved.moves = record.has_changed, record.moves
        saved.is_fallback = record.is_fallback
        return saved
    for cls in (Lost, Stopped):
        if record.kind == _KINDS[cls]:
            return cls(*fields)
    raise ProtocolError("malformed snapshot")
