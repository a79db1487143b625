"""The events of a node, in the style of `trio.abc.Instrument`."""

from typing import Any, Final, Protocol
lazy from collections.abc import Generator

lazy from meshrt.cluster.state.cluster import Cluster
lazy from meshrt.cluster.state.session import Session
lazy from meshrt.cluster.terms.primitives import PidTriple
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.cluster.wire.messages import Call, CallReply, Message
lazy from meshrt.process.core.pid import Pid
lazy from meshrt.process.groups import Key

type Exchange = Generator[Any, Any, CallReply]
type HandlerName = tuple[str, str, str]


class NodeInstrument(Protocol):
    """A listener, such as the simulator. It is also a `SessionInstrument`."""

    def peer_joined(self, name: str) -> None:
        """Handle a peer that is about to become visible to the program."""

    def peer_lost(self, name: str, reason: str) -> None:
        """Handle the loss of such a peer."""

    def message_sent(self, cluster: Cluster, pid: Pid, to: PidTriple, message: object) -> None:
        """Handle a queued or dropped message for the remote `pid`, whose triple is `to`."""

    def cast_sent(
        self, cluster: Cluster, pid: Pid, to: PidTriple, handler: HandlerName, args: tuple[Any, ...]
    ) -> None:
        """Do the same for a cast."""

    def publication_sent(self, sessions: list[Session], key: Key, message: object) -> None:
        """Handle a publication that has been queued for `sessions`."""

    def function_called(self, session: Session | None, call: Call, steps: Exchange) -> Exchange:
        """Return `steps`, or a generator that delegates to it. A local call has no session."""

    def call_failed(
        self, pid: Pid, handler: HandlerName, args: tuple[Any, ...], reason: str
    ) -> None:
        """Handle a failed call of a remote service."""

    def batch_received(
        self, cluster: Cluster, connection: Connection, batch: list[Message]
    ) -> None:
        """Handle incoming messages before the node does."""

    def batch_delivered(self) -> None:
        """Note that the node has handled these messages."""

    def message_dropped(self, connection: Connection, message: Message, name: str) -> None:
        """Handle an incoming message that contains the unknown type `name`."""

    def connection_lost(self, connection: Connection, reason: str) -> None:
        """Handle a closed connection before the node does."""

    def name_registered(self, name: str, pid: Pid) -> None:
        """Handle the successful registration of a global name by this node."""


INSTRUMENTS: Final[list[NodeInstrument]] = []
"""The listeners. They must be added before `remote_pid` is imported."""
