"""Request ids: the `id:` values of a key's open calls, and the table of its finished requests.

The ordinary reply address of a call is on the caller's node, and exits when the caller gives up.
The key would never see a later reply to it. A handler that replies later to a call with an id
therefore gets an address of the key itself: a `KeyPid` with an ID of its own. The key records the
reply, and passes it on to the address of each caller.

Such an address outlives its callers, so that a repetition can still get the reply. Only a process
on the key's node can link to it, and a move removes the link.
"""

from collections.abc import Callable, Container, Iterator
from typing import Final

from meshrt.cluster.sharding.finished_ids import MAX_IDS, FinishedIds, KnownIds
from meshrt.cluster.sharding.images import OpenId, Resource
from meshrt.cluster.terms.codec import TermCodec, Unsendable
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NULL_PID, Process
from meshrt.process.core.reason import NORMAL, SHUTDOWN, Reason
from meshrt.process.core.reply_address import ReplyAddress

_MAX_CALLERS: Final = 100
"""The calls with the same `id:` that await one later reply.

Limit (sharded services, calls): The oldest call fails.

Most of the earlier callers have timed out by then.
"""

_REPLACED: Final = Reason("custom", "too many later calls have repeated its id")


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
        finished: The ids of the finished requests.
        open: The calls that await a later reply, by id.
        addresses: The same calls by the IDs of their addresses.
        on_closed: A function that takes the ID and the exit reason of an address, or None.
    """

    __slots__ = ("_terms", "addresses", "finished", "on_closed", "open")

    def __init__(self, terms: TermCodec, finished: FinishedIds | None = None) -> None:
        self._terms = terms
        self.finished = FinishedIds() if finished is None else finished
        self.open: dict[str, OpenRequest] = {}
        self.addresses: dict[int, OpenRequest] = {}
        self.on_closed: Callable[[int, Reason], None] | None = None

    @property
    def size(self) -> int:
        """The approximate size in an image, in bytes."""
        return self.finished.id_bytes + self.finished.reply_bytes

    def digest_of(self, id_: str) -> bytes | None:
        """Return the digest of the request with an id, or None if the id is unknown."""
        return self.open[id_].digest if id_ in self.open else self.finished.digest_of(id_)

    def serialize(self, reply: object) -> bytes | None:
        """Return a reply in the form for `FinishedIds.add`, or None if it has none."""
        try:
            return self._terms.pack(reply)
        except Unsendable:
            return None

    def forget(self, id_: str) -> None:
        """Remove an id with its reply or its address, if it is known."""
        if id_ in self.open:
            self.finish(self.open[id_], None, SHUTDOWN)
        self.finished.forget(id_)

    def begin(self, record: OpenId) -> None:
        """Create the address that takes the later reply of a call."""
        self.open[record.id] = self.addresses[record.number] = OpenRequest(self, record)

    def finish(self, request: OpenRequest, reply: bytes | None, reason: Reason) -> None:
        """Record an open call as finished, and let its address exit with `reason`."""
        del self.open[request.id], self.addresses[request.number]
        self.finished.add(request.id, request.digest, reply)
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
        if self.finished:
            yield self.finished.capture()
        for request in self.open.values():
            yield OpenId(request.id, request.digest, request.number, tuple(request.callers))

    def restore(self, record: KnownIds | OpenId) -> None:
        """Add ids from the key's image, except for those that a faulty peer has sent twice."""
        if isinstance(record, KnownIds):
            if not (self.finished or self.open):
                self.finished = FinishedIds(record)
        elif self.digest_of(record.id) is None and record.number not in self.addresses:
            self.begin(record)
