"""The connection interface: an ordered stream of messages between two nodes.

`transport` implements it over TLS, and the simulated network over queues. Messages arrive in order
and at most once. No message arrives after `closed`.
"""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Protocol

from meshrt.cluster.wire.messages import Message
from meshrt.cluster.wire.outbox import Outbox

# A dataclass would resolve a lazy import, even in quotes.
if TYPE_CHECKING:
    from meshrt.cluster.wire.tokens import Claims

TOOL = 1
"""The handshake flag of an admin tool, which sends one query and does not join the cluster."""

CLIENT = 4
"""The handshake flag of a client, which also sets `TOOL` because it does not join the cluster."""

TRACING = "tracing"
"""The feature of a node that accepts `TracedCall` and `TracedRequest`."""


@dataclass(frozen=True, slots=True)
class PeerInfo:
    """The identity of a peer, as established by the handshake.

    Attributes:
        flags: The bits that tell an admin tool and a client from a node.
        features: The names of the optional parts of the protocol that the peer accepts. They may
            include names that this release does not know.
        dialled: Whether this side opened the connection.
        claims: The claims of the token that the peer has proved, or None if it knows the cookie.
    """

    name: str
    creation: int
    flags: int = 0
    features: frozenset[str] = frozenset()
    dialled: bool = False
    claims: "Claims | None" = None

    @property
    def is_tool(self) -> bool:
        """Whether the peer is an admin tool or a client rather than a node."""
        return bool(self.flags & TOOL)

    @property
    def is_client(self) -> bool:
        """Whether the peer is a client."""
        return self.is_tool and bool(self.flags & CLIENT)


class Connection(Protocol):
    """An authenticated, ordered, two-way stream of messages to one node."""

    @property
    def peer(self) -> PeerInfo:
        """The peer's identity."""

    @property
    def closed(self) -> bool:
        """Whether sending has stopped. Messages that were already received may still be
        delivered.
        """

    @property
    def has_old_cookie(self) -> bool:
        """Whether the peer has missed a rotation, and knows only this node's second cookie."""

    @property
    def queued_bytes(self) -> int:
        """Bytes accepted by `send` and not yet handed to the operating system."""

    @property
    def received_bytes(self) -> int:
        """Bytes received since the handshake."""

    @property
    def sent_bytes(self) -> int:
        """Bytes handed to the operating system since the handshake."""

    @property
    def full(self) -> bool:
        """Whether the queue is above the high-water mark, so that senders must wait for
        `wait_drained`.
        """

    @property
    def outbox(self) -> Outbox:
        """The buffer for small messages to processes, which senders may append to while it is
        open.
        """

    @property
    def last_received(self) -> float:
        """The time of the last received byte, in seconds on the connection's (Trio's) clock."""

    @property
    def last_sent(self) -> float:
        """The time of the last sent byte, on the same clock."""

    def send(self, message: Message, /, sender: int | None = None) -> None:
        """Serialize and queue a message without blocking. A closed connection drops it.

        `sender` is the number of the sending process, if any. Messages from one sender are never
        reordered.

        Raises `Unsendable` or `TooLarge`, in which case nothing is queued.
        """

    def push(self) -> None:
        """Write queued data now, as far as the socket accepts it."""

    async def wait_drained(self) -> None:
        """Wait until the queue is below the low-water mark, or the connection is closed."""

    def close(self, reason: str = "", /) -> None:
        """Close the connection after flushing its queue, subject to the write timeout.

        The owner is notified with `connection_lost(connection, reason)`.
        """

    def abort(self, reason: str = "", /) -> None:
        """Close the connection immediately and discard queued data."""


class ConnectionOwner(Protocol):
    """The receiver of connection events. The connection's tasks call it synchronously."""

    def messages_received(self, connection: Connection, messages: list[Message], /) -> None:
        """Handle one or more received messages, in order."""

    def message_dropped(self, connection: Connection, message: Message, name: str, /) -> None:
        """Handle a message that was dropped because it contains the unknown type `name`.

        In `message`, None replaces the unknown values. The drop has already been logged. If the
        message is a request, such as a `Spawn`, the owner should reply with an error.
        """

    def connection_lost(self, connection: Connection, reason: str, /) -> None:
        """Handle the closed connection. `reason` is human-readable.

        This is called exactly once, after the last `messages_received`.
        """
