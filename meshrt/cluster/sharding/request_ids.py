"""Request ids: the `id:` values that a key has handled, with their digests and replies.

Replies are kept in serialized form. Their size is then known, and a build that cannot read one can
still take the key. Beyond their limit, the oldest replies are dropped but their ids stay, so a
repetition fails instead of running again.

The ordinary reply address of a call is on the caller's node, and exits when the caller gives up.
The key would never see a later reply to it. A handler that replies later to a call with an id
therefore gets an address of the key itself: a `KeyPid` with an ID of its own. The key records the
reply, and passes it on to the address of each caller.
"""

from collections.abc import Callable, Container, Iterator
from typing import Final

from meshrt.cluster.sharding.images import KnownId, OpenId, Resource
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.cluster.terms.codec import TermCodec, Unsendable
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NULL_PID, Process
from meshrt.process.core.reason import NORMAL, SHUTDOWN, Reason
from meshrt.process.core.reply_address import ReplyAddress

MAX_IDS: Final = 1000
"""The number of ids that a key remembers."""

MAX_REPLY_BYTES: Final = 1 << 20
"""The total size of the replies that a key remembers."""

# The callers that can wait for one later reply. Most of the earlier ones have timed out.
_MAX_CALLERS: Final = 100
_REPLACED: Final = Reason("custom", "too many later calls have repeated its id")

# The total size of the ids of deleted keys that a node keeps for one service.
_MAX_DELETED_BYTES: Final = 16 << 20
# The approximate memory of an id besides its text and its reply.
_ID_OVERHEAD: Final = 400


class OpenRequest:
    """A call with an id that awaits its later reply. It is the `Waiter` of `address`.

    `address` represents the pid with the ID `number` while the key is on this node.
    """

    __slots__ = ("_ids", "address", "callers", "digest", "id", "number")

    caller: Process | None = None

    def __init__(self, ids: RequestIds, record: OpenId) -> None:
        self._ids = ids
        self.id = record.id
        self.digest = record.digest
        self.number = record.number
        self.callers = [*record.callers]
        self.address = ReplyAddress(self)

    def add_caller(self, address: Pid) -> None:
        """Let the call with the reply address `address` get the reply too."""
        self.callers.append(address)
        if len(self.callers) > _MAX_CALLERS:
            self.callers.pop(0).exit(NULL_PID, _REPLACED, linked=False)

    def answer(self, value: object) -> None:
        """Record the reply, and send it to all callers."""
        self._ids.finish(self, self._ids.serialize(value), NORMAL)
        for address in self.callers:
            address.send(value)

    def on_exit(self, reason: Reason) -> None:
        """Fail all callers. The id stays known, because its handler has run."""
        self._ids.finish(self, None, SHUTDOWN)
        for address in self.callers:
            address.exit(NULL_PID, reason, linked=False)


class RequestIds:
    """The ids of one key.

    Attributes:
        digests: The digest of each finished request, by id, oldest first.
        replies: The serialized reply of each id that still has one, oldest first.
        open: The calls that await a later reply, by id.
        addresses: The same calls by the IDs of their addresses.
        on_closed: A function that takes the ID and the exit reason of an address, or None.
    """

    __slots__ = ("_reply_bytes", "_terms", "addresses", "digests", "on_closed", "open", "replies")

    def __init__(self, terms: TermCodec) -> None:
        self._terms = terms
        self.digests: dict[str, bytes] = {}
        self.replies: dict[str, bytes] = {}
        self.open: dict[str, OpenRequest] = {}
        self.addresses: dict[int, OpenRequest] = {}
        self.on_closed: Callable[[int, Reason], None] | None = None
        self._reply_bytes = 0

    @property
    def size(self) -> int:
        """The approximate memory in bytes."""
        return self._reply_bytes + sum(len(id_) + _ID_OVERHEAD for id_ in self.digests)

    def digest_of(self, id_: str) -> bytes | None:
        """Return the digest of the request with an id, or None if the id is unknown."""
        return self.open[id_].digest if id_ in self.open else self.digests.get(id_)

    def add(self, id_: str, digest: bytes, reply: bytes | None) -> None:
        """Record the id of a finished request, and drop the oldest ids and replies if necessary."""
        if len(self.digests) >= MAX_IDS:
            self.forget(next(iter(self.digests)))
        self.digests[id_] = digest
        if reply is not None and len(reply) <= MAX_REPLY_BYTES:
            self.replies[id_] = reply
            self._reply_bytes += len(reply)
            while self._reply_bytes > MAX_REPLY_BYTES:
                self._reply_bytes -= len(self.replies.pop(next(iter(self.replies))))

    def serialize(self, reply: object) -> bytes | None:
        """Return a reply in the form for `add`, or None if it has none."""
        try:
            return self._terms.pack(reply)
        except Unsendable:
            return None

    def forget(self, id_: str) -> None:
        """Remove an id with its reply or its address, if it is known."""
        if id_ in self.open:
            self.finish(self.open[id_], None, SHUTDOWN)
        self.digests.pop(id_, None)
        self._reply_bytes -= len(self.replies.pop(id_, b""))

    def begin(self, record: OpenId) -> None:
        """Create the address that takes the later reply of a call."""
        self.open[record.id] = self.addresses[record.number] = OpenRequest(self, record)

    def finish(self, request: OpenRequest, reply: bytes | None, reason: Reason) -> None:
        """Record an open call as finished, and let its address exit with `reason`."""
        del self.open[request.id], self.addresses[request.number]
        self.add(request.id, request.digest, reply)
        request.address.expire(reason)
        if self.on_closed is not None:
            self.on_closed(request.number, reason)

    def drop_abandoned(self, waiting: Container[Pid]) -> None:
        """Close all but the newest open calls whose callers are not among those in `waiting`."""
        abandoned = [
            request
            for request in self.open.values()
            if not any(address in waiting for address in request.callers)
        ]
        for request in abandoned[:-MAX_IDS]:
            self.finish(request, None, SHUTDOWN)

    def release(self) -> None:
        """Drop the addresses without telling any caller or monitor, because the process exits."""
        self.on_closed = None
        for request in [*self.open.values()]:
            self.finish(request, None, SHUTDOWN)

    def capture(self) -> Iterator[Resource]:
        """Yield the ids for the key's image."""
        for id_, digest in self.digests.items():
            yield KnownId(id_, digest, self.replies.get(id_))
        for request in self.open.values():
            yield OpenId(request.id, request.digest, request.number, tuple(request.callers))

    def restore(self, record: KnownId | OpenId) -> None:
        """Add an id from the key's image, unless a faulty peer has sent it twice."""
        if self.digest_of(record.id) is not None:
            return
        if isinstance(record, KnownId):
            self.add(record.id, record.digest, record.reply)
        elif record.number not in self.addresses:
            self.begin(record)


class DeletedIds:
    """The ids of the keys that were last deleted on this node.

    A key takes them back when it starts again here, so a repetition of the request that has deleted
    it does not run. They do not move, because a deleted key has no slot.
    """

    def __init__(self) -> None:
        self._by_key: dict[Key, RequestIds] = {}
        self._size = 0

    def add(self, key: Key, ids: RequestIds) -> None:
        """Keep the ids of `key`, and drop the oldest ones beyond the limit."""
        self.take(key)
        self._by_key[key] = ids
        self._size += ids.size + _ID_OVERHEAD
        while self._size > _MAX_DELETED_BYTES:
            self.take(next(iter(self._by_key)))

    def take(self, key: Key) -> RequestIds | None:
        """Remove and return the ids of `key`, if they are still here."""
        if (ids := self._by_key.pop(key, None)) is not None:
            self._size -= ids.size + _ID_OVERHEAD
        return ids
