"""The interface of the node for this package, which is a lower layer."""

from typing import Protocol

lazy import trio

lazy from meshrt.cluster.state.cluster import Cluster
lazy from meshrt.cluster.terms.primitives import PidTriple
lazy from meshrt.cluster.wire.codec import MessageCodec
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.cluster.wire.messages import Call
lazy from meshrt.process.core.pid import Pid


class Host(Protocol):
    """The node. `nursery` runs its tasks, and `alarm_at` is the time of the cluster's next tick."""

    cluster: "Cluster"
    nursery: "trio.Nursery"
    alarm_at: float

    @property
    def codec(self) -> MessageCodec:
        """The message codec of the started node."""

    @property
    def now(self) -> float:
        """The current time in seconds, on the connections' clock."""

    def pid(self, triple: PidTriple, /) -> Pid:
        """Convert a triple to a pid."""

    def start_call(self, connection: None, call: Call, /) -> None:
        """Run a function for a local caller."""

    def cancel_call(self, connection: None, request: int, /) -> None:
        """Stop the function that a local caller has called."""

    def watch_exit(self, number: int) -> bool:
        """Arrange to notify the cluster when a local process exits. Return False if it has."""

    def flush(self) -> None:
        """Execute the cluster's pending effects."""

    def report(self, text: str, /) -> None:
        """Write a line to the node's log."""

    def wait_for_room(self, connection: Connection, timeout: float = ...) -> bool:
        """Park the running process while the connection is full.

        Returns False if it is still full after `timeout` seconds.
        """
