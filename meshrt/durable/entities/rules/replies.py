"""Deduplication of retries: the replies that an entity stores with its state.

For each caller, the entity keeps a floor and the replies of changing turns from the floor up. The
caller raises the floor once it no longer awaits a reply, so no clock is needed. This is the scheme
of RIFL (Lee et al., "Implementing Linearizability at Large Scale and Low Latency", 2015).

A caller is a member or a client. The entry of a member lasts as long as its membership. A client
has no row in the store, so its entry lasts for `REPLY_LIFETIME` of the cluster's age after its
last reply. The age starts again in each life of the cluster, which can only prolong an entry.
"""

from dataclasses import dataclass
from operator import attrgetter
from typing import Final

import msgpack

from meshrt.cluster.terms.stored import UnreadableState
from meshrt.cluster.wire.messages import FINAL_FLOOR
from meshrt.durable.entities.rules.membership import Membership
from meshrt.durable.entities.rules.protocol import REPLY_LIFETIME, Request

# `msgpack.packb` would allocate a large buffer for each row.
_pack: Final = msgpack.Packer().pack

MAX_RETAINED_BYTES: Final = 16 << 20
"""The replies that an entity keeps for one calling node or client, in case it resends a call. They
are dropped once the caller has confirmed them.

Limit (entities, bytes): A further call from that node or client fails with `Overloaded`.
"""

MAX_CLIENT_BYTES: Final = 4 << 20
"""The size of the replies that one entity keeps for the automatic retries of all clients together.

Limit (entities, bytes): The oldest replies are dropped. A retry of such a call fails, and does not
run again.
"""

MAX_CALLERS: Final = 50_000
"""The clients that have changed one entity within ten minutes.

Limit (entities, clients): A change by a further client fails with `Overloaded`.

The entries of members count too.
"""

DROPPED: Final = b""
"""The substitute for a client's reply that had no room. A serialized reply is never empty."""

# The age of a client's entry that `encode` has not seen yet.
_NEW: Final = 2**62


@dataclass(slots=True, eq=False, repr=False)
class _Entry:
    """The replies of one caller by number.

    Attributes:
        age: For a client, the cluster's age in seconds at its last reply.
        unknown_fields: The values that a later release has appended.
    """

    floor: int
    replies: dict[int, bytes]
    age: int = _NEW
    unknown_fields: tuple[object, ...] = ()


class Replies:
    """The kept replies of one entity, read from the result of `encode`.

    Raises `UnreadableState` if `data` is corrupt.

    Attributes:
        callers: The entries by the id of a member, or by the negated id of a client.
    """

    __slots__ = ("_pruned_at", "_size", "callers")

    def __init__(self, data: bytes = b"") -> None:
        self.callers: dict[int, _Entry] = _decode(data) if data else {}
        self._size = len(data)
        self._pruned_at = -1

    def is_obsolete(self, request: Request) -> bool:
        """Raise the caller's floor, and return whether `request` is below it."""
        caller = self.callers.get(-request.client or request.member)
        if caller is None:
            return False
        caller.floor = max(caller.floor, request.floor)
        return (request.client_number or request.number) < caller.floor

    def find(self, request: Request) -> bytes | None:
        """Return the reply or `DROPPED` if an earlier attempt of `request` has taken effect."""
        caller = self.callers.get(-request.client or request.member)
        return caller.replies.get(request.client_number or request.number) if caller else None

    def is_full(self, request: Request) -> bool:
        """Return whether the caller must receive some replies before more are kept for it."""
        key = -request.client or request.member
        if self._size < MAX_RETAINED_BYTES or key not in self.callers:
            return False
        caller = self.callers[key]
        sizes = [len(reply) for n, reply in caller.replies.items() if n >= caller.floor]
        return sum(sizes) >= MAX_RETAINED_BYTES

    def admits(self, client: int, membership: Membership) -> bool:
        """Return whether a client has an entry, or there is room for one."""
        if len(self.callers) < MAX_CALLERS or -client in self.callers:
            return True
        # Entries expire with a write, but all writers may be waiting for room.
        if self._pruned_at != int(membership.age):
            self._prune(membership)
        return len(self.callers) < MAX_CALLERS

    def add(self, request: Request, reply: bytes) -> None:
        """Keep the reply of a turn that has taken effect."""
        key = -request.client or request.member
        if (caller := self.callers.get(key)) is None:
            caller = self.callers[key] = _Entry(request.floor, {})
        caller.replies[request.client_number or request.number] = reply
        if request.client:
            caller.age = _NEW

    def remove(self, request: Request) -> None:
        """Undo `add` for a turn that is rolled back."""
        # A commit that failed has dropped the replies of former members.
        if (caller := self.callers.get(-request.client or request.member)) is not None:
            caller.replies.pop(request.client_number or request.number, None)

    def encode(self, membership: Membership) -> bytes:
        """Drop the replies below the floors and those of former callers, and serialize the rest."""
        if not self.callers:
            return b""
        self._prune(membership)
        sizes = [len(reply) for each in self.callers.values() for reply in each.replies.values()]
        if sum(sizes) > MAX_CLIENT_BYTES:
            self._drop_oldest_replies()
        data = _encode(self.callers)
        self._size = len(data)
        return data

    def _drop_oldest_replies(self) -> None:
        """Limit the replies of all clients together, because a killed one acknowledges nothing."""
        clients = [caller for key, caller in self.callers.items() if key < 0]
        size = 0
        for client in sorted(clients, key=attrgetter("age"))[::-1]:
            if size >= MAX_CLIENT_BYTES:
                client.replies = dict.fromkeys(client.replies, DROPPED)
            size += sum(map(len, client.replies.values()))

    def _prune(self, membership: Membership) -> None:
        age = int(membership.age)
        callers = {}
        lifetime = REPLY_LIFETIME + membership.settings.lease
        for key, caller in self.callers.items():
            if key < 0:
                caller.floor = max(caller.floor, membership.client_floors.get(-key))
                caller.age = min(caller.age, age)
                if caller.floor == FINAL_FLOOR or age - caller.age > lifetime:
                    continue
            elif key not in membership.members:
                continue
            caller.replies = {n: reply for n, reply in caller.replies.items() if n >= caller.floor}
            callers[key] = caller
        self.callers = callers
        self._pruned_at = age


def _encode(callers: dict[int, _Entry]) -> bytes:
    terms = {}
    for key, caller in callers.items():
        age = (caller.age,) if key < 0 else ()
        terms[key] = [caller.floor, caller.replies, *age, *caller.unknown_fields]
    data: bytes = _pack(terms)
    return data


def _decode(data: bytes) -> dict[int, _Entry]:
    try:
        callers = {}
        for key, (floor, replies, *rest) in msgpack.unpackb(data, strict_map_key=False).items():
            age = rest.pop(0) if key < 0 else _NEW
            callers[key] = _Entry(floor, replies, age, tuple(rest))
        if all(
            (type(caller.floor), type(caller.age)) == (int, int)
            and all((type(n), type(r)) == (int, bytes) for n, r in caller.replies.items())
            for caller in callers.values()
        ):
            return callers
    except ValueError, TypeError, AttributeError, IndexError, msgpack.UnpackException:
        pass
    raise UnreadableState("its kept replies are corrupt")
