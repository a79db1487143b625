"""The open requests of a client: numbering, repetition and timeouts. It performs no I/O.

A request that can change an entity is identified by the client's random id and its number. The
entity stores the reply under that identity, so any node can take a repetition
(`meshrt.durable.entities.rules.replies`).

The client's acknowledgements pass through its gateway to all members. A client that closes with no
attempt unanswered lets an entity drop its whole entry.
"""

from collections.abc import Callable, Hashable
from dataclasses import KW_ONLY, dataclass
from enum import Enum, auto
from math import ceil, inf
from typing import Any, Final, NamedTuple

from meshrt.cluster.terms.codec import Unsendable
from meshrt.cluster.wire.messages import (
    FINAL_FLOOR,
    ClientAcknowledgement,
    ClientCancel,
    ClientEvent,
    ClientReply,
    ClientRequest,
    Incarnation,
    Message,
    TooLarge,
)
from meshrt.cluster.wire.statuses import (
    NO_CONNECTION,
    NO_REPLY,
    OK,
    REDIRECTED,
    REFUSED,
    TIMED_OUT,
    UNAVAILABLE,
    UNKNOWN,
)

_REPLY_GRACE: Final = 0.25
"""The time for which a client awaits its node's reply after the timeout of a request.

Limit (clients, seconds): The request raises `CallInDoubt`.

The node's reply says whether the request can have taken effect, which the client cannot know.
"""

# A longer timeout, in seconds, would not fit into a message.
_MAX_TIMEOUT: Final = 2.0**52

# The bytes from which a request is large.
_LARGE_REQUEST: Final = 32 << 10

_LARGE_WINDOW: Final = 16 << 20
"""The total size of a client's unanswered requests of 32 KiB or more.

Limit (clients, bytes): Further large requests wait in the client, and small ones pass them.
"""


class Delivery(Enum):
    """The treatment of a request whose connection is lost before its reply."""

    EXACTLY_ONCE = auto()
    """It is sent again, and its entity recognizes the repetition."""

    AT_MOST_ONCE = auto()
    """It fails with `NO_CONNECTION`, because its receiver would handle a repetition."""

    REPEATABLE = auto()
    """It is sent again, because it has no effect."""


class Outcome(NamedTuple):
    """The result of a request. `value` is the reply, or the reason if the status is not `OK`."""

    status: int
    value: Any


class Time(NamedTuple):
    """A reading of both clocks, in seconds. The monotonic one stops while a machine sleeps."""

    monotonic: float
    wall: float

    def since(self, earlier: Time) -> float:
        """Return the seconds since `earlier`, by the faster clock."""
        return max(self.monotonic - earlier.monotonic, self.wall - earlier.wall)


@dataclass(eq=False, repr=False, slots=True)
class Request:
    """A request to the cluster.

    Args:
        operation: The name of the node's handler in `meshrt.cluster.clients.gateway.operations`.
        arguments: Strings, numbers, bytes and tuples of them. Values of the program must be
            serialized already, because another thread may send the request.
        timeout: The seconds until the request fails, or `inf`.
        address: For `EXACTLY_ONCE`, the identity of the entity.
        schema: The result of `call_schema_text`, which the node checks against the cluster.
        on_event: For a stream, a function that takes each event, in the driver's thread. A stream
            starts again on each connection.
        on_unconnected: A function that is called in that thread whenever the request begins to wait
            for a connection.

    Attributes:
        is_in_flight: Whether the present connection has carried it.
        doubt_since: The time of the first attempt that will never be answered, or None.
        lost_nodes: The nodes whose connections were lost with such attempts.
        trace: The caller's trace context, or "".
        waiter: The driver's record of the caller.
    """

    operation: str
    arguments: tuple[Any, ...]
    timeout: float
    delivery: Delivery
    _: KW_ONLY
    address: Hashable = None
    schema: str = ""
    on_event: Callable[[Any], None] | None = None
    on_unconnected: Callable[[], None] | None = None
    trace: str = ""
    number: int = 0
    deadline: float = inf
    is_in_flight: bool = False
    sent_at: Time = Time(0.0, 0.0)  # noqa: RUF009
    doubt_since: Time | None = None
    lost_nodes: tuple[Incarnation, ...] = ()
    waiter: Any = None

    def __post_init__(self) -> None:
        self.timeout = self.timeout if self.timeout < _MAX_TIMEOUT else inf

    @property
    def due(self) -> float:
        """The monotonic time at which the client gives up."""
        return self.deadline + _REPLY_GRACE if self.is_in_flight else self.deadline

    @property
    def is_in_doubt(self) -> bool:
        """Whether the request may have taken effect."""
        has_effect = self.delivery is not Delivery.REPEATABLE
        return has_effect and (self.is_in_flight or self.doubt_since is not None)


class OpenRequests:
    """The requests of the client with the id `client`. `on_done` takes each outcome once.

    Attributes:
        requests: The open requests by number, in ascending order.
        is_leaving: Whether the client must move to a new connection, so that new requests wait.
    """

    def __init__(self, client: int, on_done: Callable[[Request, Outcome], None]) -> None:
        self._client = client
        self._on_done = on_done
        self._count = 0
        self._send: Callable[[Message], None] | None = None
        # The numbers of the `EXACTLY_ONCE` requests: all of them, and those of each entity.
        self._numbers: dict[int, None] = {}
        self._by_address: dict[Hashable, dict[int, None]] = {}
        # The sizes of the large requests, by number.
        self._large: dict[int, int] = {}
        # The numbers of the call schemas that the present connection has carried.
        self._schemas: dict[str, int] = {}
        self._has_news = False
        # Whether an attempt was left unanswered, and can still arrive at its entity.
        self._has_strays = False
        self.requests: dict[int, Request] = {}
        self.is_leaving = False

    def start(self, request: Request, now: Time) -> None:
        """Open a request, and send it if there is a connection."""
        request.number = number = self._count = self._count + 1
        request.deadline = now.monotonic + request.timeout
        self.requests[number] = request
        if self._send is None and request.on_unconnected is not None:
            request.on_unconnected()
        if request.delivery is Delivery.EXACTLY_ONCE:
            self._numbers[number] = None
            self._by_address.setdefault(request.address, {})[number] = None
        size = sum(len(argument) for argument in request.arguments if argument.__class__ is bytes)
        if size < _LARGE_REQUEST:
            self._transmit(request, now)
        else:
            self._large[number] = size
            self.send_large(now)

    def send_large(self, now: Time) -> None:
        """Send the oldest large requests that fit into their window, and at least one.

        The others wait here, because small requests could not pass them in the connection.
        """
        numbers: list[int] = []
        total = 0
        for number, size in self._large.items():
            total += size
            if numbers and total > _LARGE_WINDOW:
                break
            numbers.append(number)
        for request in [self.requests[number] for number in numbers]:
            if not request.is_in_flight and now.monotonic < request.deadline:
                self._transmit(request, now)

    def _transmit(self, request: Request, now: Time) -> None:
        if self._send is None or self.is_leaving:
            return
        left = max(request.deadline - now.monotonic, 0)
        age = None
        if (since := request.doubt_since) is not None:
            age = ceil(1000 * now.since(since))
        is_numbered = request.delivery is Delivery.EXACTLY_ONCE
        schema_number = self._schemas.get(request.schema)
        message = ClientRequest(
            request.number,
            request.operation,
            request.arguments,
            None if left == inf else ceil(left * 1000),
            self._client,
            next(iter(self._by_address[request.address])) if is_numbered else 0,
            age,
            request.lost_nodes,
            len(self._schemas) if schema_number is None else schema_number,
            request.schema if schema_number is None else "",
            request.trace,
        )
        try:
            self._send(message)
        except (TooLarge, Unsendable) as error:
            self.fail(request, REFUSED, str(error))
        else:
            request.is_in_flight, request.sent_at = True, now
            self._schemas[request.schema] = message.schema_number

    # The connection.

    def on_connected(self, send: Callable[[Message], None], now: Time) -> None:
        """Send the requests in their order. `send` may raise `TooLarge` or `Unsendable`."""
        self._send, self.is_leaving, self._schemas = send, False, {"": 0}
        for request in list(self.requests.values()):
            if now.monotonic < request.deadline and request.number not in self._large:
                self._transmit(request, now)
        self.send_large(now)

    def on_reply(self, reply: ClientReply) -> None:
        """Handle a reply. One for a request that is no longer open is ignored."""
        request = self.requests.get(reply.request)
        if request is None or not request.is_in_flight:
            return
        request.is_in_flight = False
        if reply.status == OK:
            self._complete(request, Outcome(OK, reply.value))
        elif reply.status == REDIRECTED:
            self.is_leaving = True
        else:
            self.fail(request, reply.status, reply.value)

    def on_event(self, event: ClientEvent) -> None:
        """Pass on an event of a stream."""
        request = self.requests.get(event.request)
        if request is not None and request.on_event is not None:
            request.on_event(event.value)

    @property
    def can_leave(self) -> bool:
        """Whether the connection can be closed without leaving a request in doubt."""
        return not any(
            request.is_in_flight and request.delivery is not Delivery.REPEATABLE
            for request in self.requests.values()
        )

    @property
    def has_effects(self) -> bool:
        """Whether any open request can have an effect."""
        return any(
            request.delivery is not Delivery.REPEATABLE for request in self.requests.values()
        )

    def on_lost(self, node: Incarnation, reason: str) -> None:
        """Handle the end of the connection to `node`."""
        self._send = None
        for request in self.requests.values():
            if request.on_unconnected is not None:
                request.on_unconnected()
        for request in [request for request in self.requests.values() if request.is_in_flight]:
            if request.delivery is Delivery.AT_MOST_ONCE:
                text = f"the connection to {node.name} was lost: {reason}"
                self._complete(request, Outcome(NO_CONNECTION, text))
                continue
            request.is_in_flight = False
            if request.delivery is Delivery.EXACTLY_ONCE:
                self._has_strays = True
                request.doubt_since = request.doubt_since or request.sent_at
                # A node that has asked the client to move was not crashed by the request.
                if not self.is_leaving and node not in request.lost_nodes:
                    request.lost_nodes += (node,)

    def acknowledge(self, *, is_final: bool = False) -> None:
        """Tell the cluster which replies it can forget, if there are new ones.

        With `is_final`, the client will make no further request.
        """
        if self._send is None or not (self._has_news or is_final):
            return
        self._has_news = False
        floor = next(iter(self._numbers), self._count + 1)
        if is_final and not (self._has_strays or self._numbers):
            floor = FINAL_FLOOR
        self._send(ClientAcknowledgement(self._client, floor))

    # Failures.

    def expire(self, now: float, cause: str) -> None:
        """Fail the overdue requests. `cause` is the reason why there is no connection, or ""."""
        for request in [request for request in self.requests.values() if now >= request.due]:
            is_sent = request.is_in_flight or not cause
            self.fail(request, UNAVAILABLE, TIMED_OUT if is_sent else cause)

    def fail_all(self, status: int, text: str) -> None:
        """Fail all open requests."""
        for request in list(self.requests.values()):
            self.fail(request, status, text)

    def fail(self, request: Request, status: int, text: Any) -> None:
        """Fail a request. The status becomes `UNKNOWN` if any attempt is unanswered."""
        self._complete(request, Outcome(UNKNOWN if request.is_in_doubt else status, text))

    def _complete(self, request: Request, outcome: Outcome) -> None:
        self._has_strays |= outcome.status in (UNKNOWN, NO_CONNECTION, NO_REPLY)
        self.close(request)
        self._on_done(request, outcome)

    def close(self, request: Request) -> None:
        """Stop waiting for a request. It may still take effect, at most once."""
        if self.requests.pop(request.number, None) is None:
            return
        self._large.pop(request.number, None)
        if request.is_in_flight and self._send is not None:
            self._send(ClientCancel(request.number))
        if request.delivery is Delivery.EXACTLY_ONCE:
            self._has_news = True
            self._has_strays |= request.is_in_flight
            numbers = self._by_address[request.address]
            del numbers[request.number], self._numbers[request.number]
            if not numbers:
                del self._by_address[request.address]
