"""The memory budget for everything that the clients of one token name have in progress.

A request is charged on arrival with the most memory that it can need, and a reply until it has been
sent. Without room, the node does not read from these clients, so further requests wait in their
sockets. A client with the cookie has a budget of its own.

For example, a client sends 60 lists of 1 MB. Each could have a million elements, so each is charged
with about 70 MB. The gateway reads two of them, and the next when it has answered one. Small
requests on other connections pass them, because large messages may use only half of the budget. The
gateway sends a `Pong` each second, so that a waiting client stays connected.

The record of a run has the size of a large result, so the gateway can reserve room before it reads
the result. The size of other replies is unknown until they exist, so `window` limits the calls that
start at once. A call schema is charged until its connection closes.
"""

from collections import defaultdict
from collections.abc import Callable, Generator
from sys import getsizeof
from time import monotonic
from typing import Any, Final

import trio

from meshrt.cluster.clients.gateway.operations import timeout_of
from meshrt.cluster.clients.gateway.window import Window
from meshrt.cluster.terms.size import MAX_ELEMENTS, count_elements
from meshrt.process.core.scheduler import scheduler
lazy from meshrt.cluster.wire.messages import ClientRequest
lazy from meshrt.cluster.wire.transport import TlsConnection
lazy from meshrt.process.core.process import Process

BUDGET: Final = 256 << 20
"""A node's memory for the open requests and unsent replies of one token name, or of one client with
the cookie.

Limit (clients, bytes): Further requests wait. If unread replies take a quarter of this size, or
those of all clients take all of it, the node disconnects the client that has the most.

The largest request takes a little over half of it.
"""

# The bytes of a request's process, and of a decoded element.
_REQUEST_SIZE: Final = 12 << 10
_ELEMENT_SIZE: Final = 64

# A message is large once this many of its bytes have arrived. Only a few may arrive at once.
_LARGE_MESSAGE: Final = 32 << 10
_MAX_RECEIVING: Final = 4

# The most bytes and seconds of the charge for a cancelled request. An owner limits large ones.
_MAX_CANCELLED_SIZE: Final = 32 << 10
_MAX_CANCELLED_TIME: Final = 60.0

# The operations that can stay open for long. Only for those a lower charge is worth a count.
_LONG_LIVED: Final = ("service.call", "watch.subscribe")

# The seconds between two checks for room. A socket does not report its progress.
_POLL_INTERVAL: Final = 0.005


class Budget:
    """The bytes that `connections` take.

    Attributes:
        held: The charges for open requests and for call schemas.
        unread: The bytes that were queued at the last count, plus those queued since.
    """

    def __init__(self) -> None:
        self.connections: dict[TlsConnection, None] = {}
        self.held = self.unread = self._reserved = 0
        self.window = Window()
        self._receiving: list[TlsConnection] = []
        self._queues: defaultdict[str, trio.Lock] = defaultdict(trio.Lock)

    @property
    def is_congested(self) -> bool:
        """Whether anything waits for room."""
        return any(queue.locked() for queue in self._queues.values())

    def charge(self, size: int) -> Callable[..., None]:
        """Take `size` bytes, and return a function that releases them."""

        def release(*_: object) -> None:
            self.held -= size

        self.held += size
        return release

    def charge_cancelled(self, request: ClientRequest) -> None:
        """Charge for the part of a cancelled request that stays with the owner of its entity."""
        size = min(charge_for(request) // 3, _MAX_CANCELLED_SIZE)
        due = monotonic() + min(timeout_of(request), _MAX_CANCELLED_TIME)
        scheduler.timers.start(due, self.charge(size))

    def exceeds(self, limit: int, other: int = 0) -> bool:
        """Return whether the unread replies and `other` bytes exceed `limit`."""
        if other + self.unread > limit:
            self.unread = sum(each.retained_bytes for each in self.connections)
        return other + self.unread > limit

    def has_enough_replies(self) -> bool:
        """Return whether further replies that may be large must wait."""
        return self.exceeds(BUDGET // 8, self._reserved)

    async def pace(self, connection: TlsConnection) -> None:
        """Wait until the next bytes from a connection may be handled."""
        if connection.partial_bytes < _LARGE_MESSAGE:
            if connection in self._receiving:
                self._receiving.remove(connection)
            await self._wait("small", lambda: self.exceeds(BUDGET, self.held))
            return
        # Unfinished messages could otherwise fill the budget, and none of them would ever finish.
        if connection not in self._receiving:
            await self._wait("receiving", self._receives_enough)
            self._receiving.append(connection)
        await self._wait("large", lambda: self.exceeds(BUDGET // 2, self.held))

    def _receives_enough(self) -> bool:
        self._receiving = [each for each in self._receiving if each.partial_bytes >= _LARGE_MESSAGE]
        return len(self._receiving) >= _MAX_RECEIVING

    def reserve(self, me: Process, size: int) -> Generator[Any, Any]:
        """Wait until a reply of `size` bytes may be produced, and charge it until `me` exits.

        A reply waits only for other replies, because it is what makes room for requests.
        """

        def release(_me: Process) -> None:
            self._reserved -= size

        async def take() -> None:
            await self._wait("reply", self.has_enough_replies)
            self._reserved += size
            me.at_exit(release)

        yield from me.trio(take)

    async def _wait(self, name: str, is_full: Callable[[], bool]) -> None:
        if (queue := self._queues[name]).locked() or is_full():
            async with queue:
                while is_full():
                    await trio.sleep(_POLL_INTERVAL)


def decoded_size(data: bytes, elements: int) -> int:
    """Return the most bytes that a value takes once it is decoded. A character can take four."""
    return 4 * len(data) + _ELEMENT_SIZE * min(elements, MAX_ELEMENTS)


def charge_for(request: ClientRequest) -> int:
    """Return the most bytes that a request takes until its reply."""
    size = _REQUEST_SIZE
    terms = [request.operation, request.trace, *request.args]
    terms += [node.name for node in request.lost_nodes]
    for term in terms:
        size += getsizeof(term)
        if term.__class__ is tuple:
            terms += term
        elif term.__class__ is bytes:
            elements = count_elements(term) if request.operation in _LONG_LIVED else len(term)
            size += decoded_size(term, elements)
    return size
