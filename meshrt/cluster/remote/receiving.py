"""Dispatch of incoming messages: directly to local processes, or to the cluster state machine.

The real node, the simulation and the tests all use this module.
"""

from collections.abc import Callable
from typing import Any, Protocol

from meshrt.cluster.remote.groups import receive_publication
from meshrt.cluster.remote.instrument import INSTRUMENTS
from meshrt.cluster.remote.sharding_interface import ON_STORED_TYPES, SHARDING
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.wire.messages import (
    Call,
    CallReply,
    CancelCall,
    GroupMessage,
    Message,
    Request,
    Send,
    SendMany,
    ShardMessage,
    ShardView,
    StoredTypes,
    TracedRequest,
    TypedSend,
)
from meshrt.process.core.entity_runtime import ENTITIES, ENTITY_RECEIVER
from meshrt.process.core.message_types import portable, with_type
from meshrt.process.core.process import Process, find_address
lazy from meshrt.cluster.state.cluster import Cluster
lazy from meshrt.cluster.wire.connection import Connection


class Receiver(Protocol):
    """A process that can receive messages."""

    def send(self, message: Any, /) -> None:
        """Append a message to the mailbox."""

    def send_all(self, messages: tuple[Any, ...], /) -> None:
        """Append several messages to the mailbox, in order."""


class Host(Protocol):
    """The part of the node that message dispatch uses."""

    cluster: "Cluster"

    @property
    def now(self) -> float:
        """The current time in seconds, on the connections' clock."""

    def find(self, number: int, /) -> Receiver | None:
        """Return the live local process with this number, or None."""

    def flush(self) -> None:
        """Execute the cluster's pending effects."""

    def serve(self, connection: Connection, request: Request) -> None:
        """Deliver a call or cast. Its target may be dead or may not be a service."""

    def receive_group_message(self, connection: Connection, message: GroupMessage, /) -> None:
        """Handle a message of a subscription to a group."""

    def start_call(self, connection: Connection, call: Call, /) -> None:
        """Run a function for the peer, and reply when it returns."""

    def cancel_call(self, connection: Connection, request: int, /) -> None:
        """Note that the peer no longer awaits the reply to a call."""

    def resolve(self, key: int, value: object, /) -> None:
        """Resume the process that waits for `key` with `value`."""

    def push(self) -> None:
        """Write the queued control messages now."""


def receive(host: Host, connection: Connection, messages: list[Message]) -> None:
    """Dispatch a batch of messages from `connection`, in order."""
    cluster = host.cluster
    session = cluster.sessions.of(connection)
    if session is None:
        return
    creation = cluster.creation
    find = host.find
    others = False
    for message in messages:
        # Fast path: sends, calls and replies cause no effects and set no deadlines.
        if message.__class__ is SendMany:
            if message.creation == creation:
                _deliver_many(connection, message, find)
        elif message.__class__ is Send:
            if message.creation == creation:
                process = find(message.number)
                if process is not None:
                    process.send(message.message)
                elif (address := find_address(message.number)) is not None:
                    address.send(message.message)
                elif not message.number:
                    receive_publication(connection, message.message)
                elif message.number == ENTITY_RECEIVER and ENTITIES.runtime is not None:
                    ENTITIES.runtime.received(message.message)
        elif message.__class__ is Request:
            host.serve(connection, message)
        elif message.__class__ is CallReply:
            if cluster.calls.finish(session, message.request):
                host.resolve(message.request, message)
            elif SHARDING.value is not None:
                SHARDING.value.on_reply(message)
        elif isinstance(message, Call):
            host.start_call(connection, message)
        elif message.__class__ is TracedRequest:
            host.serve(connection, message)
        elif message.__class__ is TypedSend:
            process = find(message.number) or find_address(message.number)
            if isinstance(process, Process) and message.creation == creation:
                process.send(with_type(process, message.message, portable(message.type)))
        elif message.__class__ is CancelCall:
            host.cancel_call(connection, message.request)
        elif isinstance(message, GroupMessage):
            host.receive_group_message(connection, message)
        elif message.__class__ is StoredTypes:
            for check in ON_STORED_TYPES:
                check(host, session.name, message)
        elif isinstance(message, ShardMessage):
            if isinstance(message, ShardView) and ENTITIES.runtime is not None:
                ENTITIES.runtime.peer_hosts_sharded(session.name, _services(message, session.name))
            try:
                if SHARDING.value is not None:
                    SHARDING.value.receive(session, message)
                elif isinstance(message, ShardView):
                    session.shard_view = message
            except ProtocolError as error:
                cluster.connection_lost(connection, f"protocol error: {error}", host.now)
                host.flush()
                break
        else:
            others = True
            cluster.receive(connection, message, host.now)
            host.flush()
            if cluster.sessions.of(connection) is None:
                break
    if others:
        # Write the replies before any process resumes. Otherwise a process could announce, for
        # example, that it is connected before the peer knows.
        host.push()


def receive_instrumented(host: Host, connection: Connection, messages: list[Message]) -> None:
    """Call `receive`, and notify the instruments before and after it."""
    for instrument in INSTRUMENTS:
        instrument.batch_received(host.cluster, connection, messages)
    receive(host, connection, messages)
    for instrument in INSTRUMENTS:
        instrument.batch_delivered()


def _services(marker: ShardView, node: str) -> set[str]:
    """Return the stored names of the services that `node` hosts."""
    return {identity.partition("(")[0] for identity in marker.services_of(node)}


def _deliver_many(
    connection: Connection, message: SendMany, find: Callable[[int], Receiver | None]
) -> None:
    """Deliver each run of messages in a batch to its receiver."""
    receivers, messages = message.receivers, message.messages
    at = 0
    for number, many in zip(receivers[::2], receivers[1::2], strict=True):
        process = find(number)
        if process is not None:
            if many == 1:
                process.send(messages[at])
            else:
                process.send_all(messages[at : at + many])
        elif (address := find_address(number)) is not None:
            address.send_all(messages[at : at + many])
        elif not number:
            for term in messages[at : at + many]:
                receive_publication(connection, term)
        elif number == ENTITY_RECEIVER and ENTITIES.runtime is not None:
            for term in messages[at : at + many]:
                ENTITIES.runtime.received(term)
        at += many
