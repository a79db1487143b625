"""Regions: the keys of one sharded service on one node.

A request normally goes directly to the process of its key, and starts that process if necessary. It
waits in the key's slot while the shard is closed, the process is exiting, or a peer has announced
that it will send the key.

When a round is agreed, the region asks each process in another node's shard to exit after its
current handler. The slot with its snapshot leaves once all peers have finished a later round. The
markers of that round follow everything that the old process has sent, so no message of the new
process can overtake it.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Iterator
from typing import Final, Literal, Protocol

from meshrt.cluster.sharding.protocol.agreement import Agreement, ShardTable
from meshrt.cluster.sharding.protocol.ownership import SHARDS, Key, shard_of
from meshrt.cluster.sharding.protocol.slots import FIND, MESSAGE, Entry, Rank, Slot, Snapshot

MAX_WAITING: Final = 100_000
"""The number of waiting requests, for one key or for all closed shards, at which calls fail."""

Loss = Literal["conflict", "incompatible", "link", "no_host", "timeout", "unsendable"]
"""The reason why a key has lost its state, other than its own exit or the loss of its host."""

# Smaller states leave first, so that they do not wait for the larger ones.
_LARGE_STATE: Final = 65_536
# The number of requests that a key gets at first after a crash or a stop. If each request makes it
# exit, passing the whole backlog to every process would take quadratic time.
_RESTART_BATCH: Final = 32


class Instance(Protocol):
    """The process of a key.

    Attributes:
        id, born: As in its `Snapshot`.
        side: The region's side when a peer's process or a move was first expected, or 0.
        is_closing: Whether the process is going to exit, and must get no further request.
    """

    id: int
    born: int
    side: int
    is_closing: bool

    def move(self) -> None:
        """Exit with a snapshot of the state, after the current handler."""

    def discard(self) -> None:
        """Exit now, without running `terminate`."""


class Host(Protocol):
    """The processes of a region. The host calls `Region.on_exit` after each one has exited."""

    def start(self, key: Key, snapshot: Snapshot | None) -> Instance:
        """Start a process from `snapshot`. Without a usable one, it runs `init` with a new ID."""

    def accept(self, instance: Instance | None, entry: Entry) -> None:
        """Deliver a request or a message. `instance` is None only for `FIND`."""

    def resume_later(self, key: Key) -> None:
        """Call `Region.resume` soon, unless the process of `key` has exited by then."""

    def refuse(self, entry: Entry, reason: str) -> None:
        """Fail a call with `reason`, or report that a cast or a message is dropped."""

    def state_lost(self, key: Key, loss: Loss) -> None:
        """Report that the state of a key is discarded."""


class Region:
    """The processes and slots of one service.

    Attributes:
        running: The processes of each shard, by key.
        count: The number of processes.
        outgoing: For each node, the keys whose slots can be sent to it in the current round.
        expected: For each node, the keys that it has announced and has not sent yet.
    """

    def __init__(self, agreement: Agreement, table: ShardTable, host: Host) -> None:
        self.table = table
        self.running: list[dict[Key, Instance]] = [{} for _ in range(SHARDS)]
        self.count = 0
        self.slots: dict[Key, Slot] = {}
        self.outgoing: dict[str, deque[Key]] = {}
        self.expected: dict[str, set[Key]] = {}
        self._agreement = agreement
        self._host = host
        # The announcements of each node since its last `ShardDone`.
        self._announced: dict[str, set[Key]] = {}
        # The requests that have met a closed shard since shards last opened.
        self._closed_requests = 0
        # The latest round in which a process has exited in order to leave.
        self._exit_round = 0

    def keys(self) -> Iterator[Key]:
        """Yield the keys that run here or are moving with their state. A key may occur twice."""
        for instances in self.running:
            yield from instances
        yield from (key for key, slot in self.slots.items() if slot.snapshot and slot.snapshot.data)

    @property
    def in_transit(self) -> int:
        """The number of slots that are ready to leave this node, or that it expects."""
        return sum(map(len, self.outgoing.values())) + sum(map(len, self.expected.values()))

    @property
    def needs_round(self) -> bool:
        """Whether a slot can leave only in the next round."""
        return self._exit_round == self._agreement.round

    # -------------------------------------------------------------------------------- requests

    def deliver(self, key: Key, shard: int, entry: Entry) -> None:
        """Pass a request to the process of `key`, or let it wait."""
        is_open = shard in self.table.open
        instance = self.running[shard].get(key)
        if is_open and key not in self.slots and (instance is None or not instance.is_closing):
            self._accept(key, shard, instance, entry)
            return
        if not self.table.owners.hosts and self._agreement.is_settled:
            self._host.refuse(entry, self.no_host)
            return
        self._agreement.is_new = False
        waiting = len(self.slots[key].requests) if key in self.slots else 0
        if not is_open:
            waiting = max(waiting, self._closed_requests)
            self._closed_requests += 1
        if entry.request and waiting >= MAX_WAITING and entry.handler[1] != FIND:
            self._host.refuse(entry, "overloaded")
        else:
            self._slot(key).requests.append(entry)

    def _accept(self, key: Key, shard: int, instance: Instance | None, entry: Entry) -> None:
        if instance is None and entry.handler[1] != FIND:
            instance = self._start(key, shard, None)
        self._host.accept(instance, entry)

    def _start(self, key: Key, shard: int, snapshot: Snapshot | None) -> Instance:
        self._agreement.is_new = False
        self.count += 1
        instance = self.running[shard][key] = self._host.start(key, snapshot)
        return instance

    def _slot(self, key: Key) -> Slot:
        return self.slots.get(key) or self.slots.setdefault(key, Slot())

    def _is_expected(self, key: Key) -> bool:
        return any(key in keys for keys in self.expected.values())

    def on_exit(self, key: Key, data: bytes | None, mailbox: list[Entry]) -> None:
        """Handle the exit of the process of `key`. The other arguments are as in `Snapshot`."""
        shard = shard_of(key)
        instance = self.running[shard].pop(key)
        self.count -= 1
        if data is None and not mailbox and key not in self.slots:
            return
        slot = self._slot(key)
        self._merge(key, Snapshot(instance.id, instance.born, self._side(instance), data, mailbox))
        slot.exit_round = self._agreement.round
        if self.table.owners[shard] != self._agreement.member.name:
            self._exit_round = slot.exit_round
        self.resume(key)

    def resume(self, key: Key) -> None:
        """Empty the slot of `key` into its process, unless the key must wait."""
        shard, slot = shard_of(key), self.slots[key]
        instance, snapshot = self.running[shard].get(key), slot.snapshot
        if shard not in self.table.open or (instance is not None and instance.is_closing):
            return
        if self._is_expected(key):
            return
        if instance is not None and snapshot is not None:
            if snapshot.rank > Rank(True, self._side(instance), -instance.born, instance.id):
                self._host.state_lost(key, "conflict")
                instance.is_closing = True
                instance.discard()
                return
            self._discard(key, snapshot)
            snapshot = slot.snapshot = None
        del self.slots[key]
        if instance is not None:
            instance.side = 0
        elif snapshot is not None and snapshot.data is not None:
            instance = self._start(key, shard, snapshot)
        is_same_key = instance is not None and snapshot is not None and instance.id == snapshot.id
        if snapshot is not None and not is_same_key:
            # A message was sent to a pid, so a process with a new state does not get it.
            snapshot.mailbox = [entry for entry in snapshot.mailbox if entry.handler[1] != MESSAGE]
        entries = slot.entries()
        is_restart = snapshot is not None and snapshot.data is None
        for entry in entries[:_RESTART_BATCH] if is_restart else entries:
            self._accept(key, shard, self.running[shard].get(key), entry)
        if is_restart and len(entries) > _RESTART_BATCH:
            self.slots[key] = Slot(entries[_RESTART_BATCH:])
            self._host.resume_later(key)

    # ------------------------------------------------------------------------------- conflicts

    def _side(self, instance: Instance) -> int:
        return min(instance.side or self.table.side, self.table.side)

    def _merge(self, key: Key, snapshot: Snapshot) -> None:
        """Put `snapshot` into the slot of `key`, unless that has one with a higher rank."""
        slot = self.slots[key]
        other = slot.snapshot
        if other is None or snapshot.rank > other.rank:
            slot.snapshot = snapshot
        if other is not None:
            self._discard(key, other if slot.snapshot is snapshot else snapshot)

    def _discard(self, key: Key, loser: Snapshot) -> None:
        if loser.data:
            self._host.state_lost(key, "conflict")
        # The winner may already have handled later requests of the same senders.
        for entry in loser.mailbox:
            self._host.refuse(entry, "noconnection")

    # ---------------------------------------------------------------------------------- rounds

    def on_agreed(self) -> dict[str, list[Key]]:
        """Begin to move the keys that other nodes own, and return them by owner."""
        owners, name = self.table.owners, self._agreement.member.name
        for shard, instances in enumerate(self.running):
            if instances and owners[shard] not in (name, ""):
                for key, instance in instances.items():
                    self._slot(key)
                    instance.side = self._side(instance)
                    if not instance.is_closing:
                        instance.is_closing = True
                        instance.move()
        announced: dict[str, list[Key]] = {}
        self.outgoing = {}
        for key, slot in self.slots.items():
            shard = shard_of(key)
            if (owner := owners[shard]) in (name, ""):
                continue
            announced.setdefault(owner, []).append(key)
            if slot.exit_round == self._agreement.round:
                self._exit_round = slot.exit_round
            elif key not in self.running[shard]:
                queue = self.outgoing.setdefault(owner, deque())
                size = len(slot.snapshot.data or b"") if slot.snapshot else 0
                (queue.append if size > _LARGE_STATE else queue.appendleft)(key)
        return announced

    def take_slot(self, owner: str) -> tuple[Key, Slot] | None:
        """Remove and return the next slot to send to `owner`, if there is one."""
        queue = self.outgoing.get(owner)
        if not queue or not self._agreement.is_finished:
            return None
        key = queue.popleft()
        return key, self.slots.pop(key)

    def on_announced(self, node: str, keys: Iterable[Key]) -> None:
        """Let `keys` wait until `node` has sent their slots."""
        self._agreement.is_new = False
        for key in keys:
            self._slot(key)
            self._announced.setdefault(node, set()).add(key)
            self.expected.setdefault(node, set()).add(key)
            if (instance := self.running[shard_of(key)].get(key)) is not None:
                instance.side = self._side(instance)

    def on_done(self, node: str) -> None:
        """Expect only the keys that `node` has announced in its latest round."""
        self.expected.pop(node, None)
        if node in self._announced:
            self.expected[node] = self._announced.pop(node)

    def expects(self, node: str, key: Key) -> bool:
        """Return whether `node` has announced `key`, and has not sent its slot yet."""
        return key in self.expected.get(node, ())

    def on_slot(self, node: str, key: Key, slot: Slot) -> None:
        """Merge the slot that `node` has announced and sent."""
        self.expected[node].remove(key)
        self._slot(key).requests += slot.requests
        if slot.snapshot is not None:
            self._merge(key, slot.snapshot)
        self.resume(key)

    def on_opened(self) -> None:
        """Resume the keys whose shards are open, and fail those that have no host."""
        self._closed_requests = 0
        peers = self._agreement.peers
        self.expected = {node: keys for node, keys in self.expected.items() if node in peers}
        if not self.table.owners.hosts:
            self.fail_waiting(self.no_host)
        for key in [*self.slots]:
            self.resume(key)

    @property
    def no_host(self) -> str:
        """The reason of a call that fails because no connected node hosts the service."""
        return f"noproc: no connected node hosts {self.table.service.removeprefix('Main.')}"

    def fail_waiting(self, reason: str) -> None:
        """Fail all waiting requests with `reason`."""
        for key, slot in [*self.slots.items()]:
            entries, slot.requests = slot.entries(), []
            if slot.snapshot is not None:
                slot.snapshot.mailbox = []
            elif not self._is_expected(key):
                del self.slots[key]
            for entry in entries:
                self._host.refuse(entry, reason)
        self.outgoing = {}

    def on_lost(self, node: str, has_stopped: bool) -> None:
        """Handle the loss of a peer, after the agreement has.

        Its keys stay expected until shards next open, because it may reconnect before that.
        """
        self._announced.pop(node, None)
        hosts = len(self.table.owners.hosts)
        for slot in self.slots.values():
            if slot.snapshot is not None:
                slot.snapshot.side = min(slot.snapshot.side, hosts)
            if not has_stopped:
                # The peer's later requests may reach the key first, on the other side.
                slot.requests = [entry for entry in slot.requests if entry.node != node]
