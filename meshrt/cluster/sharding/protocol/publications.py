"""The log of publications, which fills the gap in which a key is between two nodes.

Every node gets every publication, in order with the publisher's markers. The node that has a key
treats a publication like any other entry. Suppose that node A sends the key's slot to B in round S.

* A has finished round S, so the slot has all publications of the earlier rounds. A removes those
  of round S and later, of which it has only some.
* B has logged the publications of round S and later, and adds them when the slot arrives. It
  delivers all further ones itself.

A node that is not in the view, such as one that is still joining, sends no markers. For such a
publisher, the key takes along a *floor*: the serial number of the last publication that A has
received. B passes on only those above it, and only if they have arrived in round S or later. That
excludes all publications of a node that has left the view.

A slot that leaves early, in an unfinished round, also has a floor for each publisher whose marker A
lacks. B passes on all publications above that floor.

A node logs while a round is unfinished or while it expects keys. It drops the publications of a
round when a later round has opened.
"""

from collections import deque
from collections.abc import Container, Iterator, Mapping
from dataclasses import dataclass
from typing import Final, NamedTuple

from meshrt.cluster.sharding.protocol.entries import Entry, Publication
from meshrt.cluster.wire.messages import Incarnation, ShardView

Group = tuple[str, str]
"""The text and the message type of a group."""

Floors = Mapping[Incarnation | None, int]
"""The serial number up to which a key has got the publications of each node outside the view."""

TRIM_LENGTH: Final = 10_000
"""The length of the log at which the node starts a round, which makes its entries obsolete."""

MAX_LENGTH: Final = 100_000
"""The messages published to groups that a node keeps for the keys that are moving to it.

Limit (sharded services, messages): Those keys can miss the oldest ones, and the node logs that.
Only a stalled move reaches this limit.
"""


@dataclass(slots=True)
class Published:
    """A publication. `sender`, `round` and `serial` are as in `Entry`."""

    group: Group
    message: object
    sender: Incarnation | None
    round: int
    serial: int

    def entry(self, id_: int) -> Entry:
        """Return the entry for the key with the ID `id_`."""
        return Entry(Publication(id_, self.message), self.sender, None, self.round, self.serial)


class Handover(NamedTuple):
    """The round in which a slot changes its node, and the names of the nodes in that view."""

    round: int
    nodes: Container[str]

    @classmethod
    def at(cls, marker: ShardView) -> Handover:
        """Return the handover of the slots that follow `marker` on a connection."""
        return cls(marker.round, {member.name for member in marker.members})

    def has_markers(self, sender: Incarnation | None) -> bool:
        """Return whether the rounds of the publications of `sender` are known."""
        return sender is None or sender.name in self.nodes

    def is_left_out(self, entry: Entry) -> bool:
        """Return whether the old node must remove a waiting entry, because the new one adds it."""
        is_late = entry.round >= self.round and self.has_markers(entry.sender)
        return is_late and isinstance(entry.operation, Publication)


class PublicationLog:
    """The publications that a key on its way to this node may still need."""

    def __init__(self) -> None:
        # Each publication with the last round in which a slot can need it.
        self._items: deque[tuple[int, Published]] = deque()
        # Each publication with the round of this node in which it has arrived.
        self._by_group: dict[Group, deque[tuple[int, Published]]] = {}
        # The last round of which a publication was dropped for lack of room.
        self._incomplete_round = 0

    def __len__(self) -> int:
        return len(self._items)

    def add(self, published: Published, own_round: int) -> None:
        """Log a publication that has arrived while this node is in the round `own_round`."""
        if len(self._items) >= MAX_LENGTH:
            self._incomplete_round = max(self._incomplete_round, self._drop_oldest())
        self._items.append((max(published.round, own_round), published))
        self._by_group.setdefault(published.group, deque()).append((own_round, published))

    def trim(self, opened_round: int) -> None:
        """Drop what only the slots of the rounds before `opened_round` needed. All have arrived."""
        while self._items and self._items[0][0] < opened_round:
            self._drop_oldest()

    def _drop_oldest(self) -> int:
        last_round, published = self._items.popleft()
        self._by_group[published.group].popleft()
        if not self._by_group[published.group]:
            del self._by_group[published.group]
        return last_round

    def clear(self) -> None:
        """Drop all publications, because no key is on its way."""
        self._items.clear()
        self._by_group.clear()

    def is_complete(self, handover: Handover) -> bool:
        """Return whether the log has all publications for the slots of `handover`."""
        return handover.round > self._incomplete_round

    def missed(self, group: Group, handover: Handover, floors: Floors) -> Iterator[Published]:
        """Yield the publications to `group` that the slot of an arriving member lacks."""
        for own_round, published in self._by_group.get(group, ()):
            sender = published.sender
            if handover.has_markers(sender):
                is_late = published.round >= handover.round or sender in floors
            else:
                is_late = own_round >= handover.round
            if is_late and published.serial > floors.get(sender, 0):
                yield published
