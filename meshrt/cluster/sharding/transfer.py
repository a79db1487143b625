"""The transfer of slots between nodes: their messages, and the flow control of a move.

A slot is one `ShardSlot`, after as many `ShardRequests` as its entries need. The state and the
arguments of each request are serialized separately, so that a bad value affects only itself.

A node queues only a little of a move on a connection at a time. Otherwise the requests for other
keys, and the markers of the next round, would wait behind all of it.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Final

from meshrt.cluster.sharding.instances import Instances
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.cluster.sharding.protocol.slots import Entry, Slot, Snapshot
from meshrt.cluster.terms.codec import MAX_ARRAY, UnknownType, Unsendable
from meshrt.cluster.terms.primitives import ProtocolError, describe_unknown
from meshrt.cluster.wire.messages import MAX_MESSAGE, ShardRequests, ShardSlot, WaitingRequest
from meshrt.process.behaviours.call_failure import Refusal
from meshrt.process.observe.runtime_metrics import SHARDED_MOVES

if TYPE_CHECKING:
    from meshrt.cluster.node.driver import Node
    from meshrt.cluster.wire.connection import Connection

# The bytes of slots that may be queued on a connection, and the limit of one `ShardRequests`. Only
# a single state or request exceeds them.
_WINDOW: Final = 262_144
# An upper bound for the bytes that a message adds to the arguments of a request.
_ENVELOPE: Final = 65_536


class Transfer:
    """The slots on their way to and from the peer at the other end of `connection`."""

    def __init__(self, node: Node, connection: Connection) -> None:
        self._node = node
        self._connection = connection
        # The bytes that may still be queued, until `sent_bytes` reaches `_refill_at`.
        self._credit = self._refill_at = 0
        # The entries of the slots whose last message is yet to come, by service and key.
        self._partial: dict[tuple[str, Key], list[Entry]] = {}

    def send(self, host: Instances) -> bool:
        """Send as many slots of a region as the window allows. Return whether it sent any."""
        connection = self._connection
        if connection.sent_bytes >= self._refill_at:
            self._credit = _WINDOW
        credit = self._credit
        while self._credit > 0 and (taken := host.region.take_slot(connection.peer.name)):
            self._send_slot(host, *taken)
        if self._credit == credit:
            return False
        self._refill_at = connection.sent_bytes + connection.queued_bytes
        return True

    def _send_slot(self, host: Instances, key: Key, slot: Slot) -> None:
        service, snapshot = host.sharded.service.stored_name, slot.snapshot
        if slot.requests or (snapshot is not None and snapshot.mailbox):
            for requests in self._batches(host, slot):
                self._connection.send(ShardRequests(service, key, tuple(requests)))
        if snapshot is None:
            message = ShardSlot(service, key, 0, 0, 0, None)
        else:
            message = ShardSlot(
                service, key, snapshot.id, snapshot.born, snapshot.side, snapshot.data
            )
        self._connection.send(message)
        if message.data:
            SHARDED_MOVES.add((host.sharded.service.name, "out"))
        self._credit -= 64 + len(message.data or b"")

    def _batches(self, host: Instances, slot: Slot) -> Iterator[list[WaitingRequest]]:
        own_node = self._node.cluster.name, self._node.cluster.creation
        batch: list[WaitingRequest] = []
        size = 0
        for entry in slot.entries():
            try:
                data = self._node.terms.pack(entry.arguments)
                if len(data) > MAX_MESSAGE - _ENVELOPE:
                    raise Unsendable(f"{len(data)} bytes")
            except Unsendable as error:
                host.refuse(entry, f"refused: {error}")
                continue
            if batch and (size + len(data) > _WINDOW or len(batch) == MAX_ARRAY):
                yield batch
                batch, size = [], 0
            sender = (entry.node, entry.creation) if entry.node else own_node
            _, handler, types = entry.handler
            batch.append(
                WaitingRequest(
                    entry.round, *sender, entry.request, handler, types, data, entry.context
                )
            )
            size += len(data)
            self._credit -= len(data)
        yield batch

    def on_requests(self, host: Instances, key: Key, message: ShardRequests) -> None:
        """Keep the entries of a slot until its last message. Raises `ProtocolError`."""
        cluster = self._node.cluster
        entries = self._partial.setdefault((message.service, key), [])
        for item in message.requests:
            is_local = (item.node, item.creation) == (cluster.name, cluster.creation)
            node, name = "" if is_local else item.node, (message.service, item.handler, item.types)
            entry = Entry(item.round, node, item.creation, item.request, name, (), item.context)
            try:
                entry.arguments = self._node.terms.decode(item.arguments)
            except UnknownType as error:
                host.refuse(
                    entry, Refusal(f"refused: {describe_unknown(error.name)} in an argument")
                )
                continue
            if entry.arguments.__class__ is not tuple or not item.node:
                raise ProtocolError("malformed WaitingRequest")
            entries.append(entry)

    def on_slot(self, key: Key, message: ShardSlot) -> Slot:
        """Return the slot that `message` completes."""
        entries = self._partial.pop((message.service, key), [])
        if not message.id:
            return Slot(entries)
        mailbox = [entry for entry in entries if not entry.round]
        snapshot = Snapshot(message.id, message.born, message.side, message.data, mailbox)
        return Slot([entry for entry in entries if entry.round], snapshot)
