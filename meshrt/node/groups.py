"""Process groups across nodes: publications and queries.

Both are addressed to the process number 0, which no process has. A publication is therefore an
ordinary `Send`, which is batched and stays in order with the publisher's other messages.
"""

from __future__ import annotations

from collections.abc import Generator
from typing import TYPE_CHECKING, Any, Final, Protocol

from meshrt.node import responsiveness
from meshrt.node.sending import unsendable_message
from meshrt.node.wire.messages import CallReply, PidTriple, Request, Send
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.groups import MEMBERS, Key, deliver
from meshrt.values import List, Panic

if TYPE_CHECKING:
    from meshrt.node.pending_requests import Requests
    from meshrt.node.state.cluster import Cluster
    from meshrt.node.state.session import Session
    from meshrt.node.wire.codec import MessageCodec
    from meshrt.node.wire.connection import Connection

SERVICE: Final = "Group"
"""The service name in a query."""

_MAX_CREATION: Final = 2**32 - 1


class Host(Protocol):
    """The part of the node that groups use."""

    cluster: Cluster
    responsiveness: responsiveness.Responsiveness

    @property
    def codec(self) -> MessageCodec:
        """The message codec of the started node."""

    def report(self, text: str, /) -> None:
        """Write a line to the node's log."""


def _key(value: object) -> Key | None:
    """Validate a key from a peer."""
    match value:
        case str():
            return value
        case tuple((str(text), str(type_))):
            return text, type_
    return None


def receive_publication(term: object) -> None:
    """Deliver a peer's publication to the local members. Ignore it if it is malformed."""
    if isinstance(term, tuple) and len(term) == 2 and (key := _key(term[0])) is not None:
        deliver(key, term[1])


class Groups:
    """The part of a node that exchanges the messages of groups with its peers."""

    def __init__(self, host: Host, requests: Requests) -> None:
        self._host = host
        self._requests = requests

    def _sessions(self) -> list[Session]:
        return sorted(self._host.cluster.sessions.all(), key=lambda session: session.name)

    def check(self, key: Key, message: object) -> None:
        """Panic if the node has a peer and cannot send it the publication."""
        if self._sessions():
            try:
                self._host.codec.encode(Send(0, _MAX_CREATION, (key, message)))
            except Exception as error:
                raise Panic(unsendable_message(error)) from None

    def forward(self, key: Key, message: object) -> None:
        """Queue a publication for every peer without waiting. Panics if it cannot be serialized."""
        running = scheduler.running
        sender = running.number if running.__class__ is Process else None
        for session in self._sessions():
            try:
                session.connection.send(Send(0, session.creation, (key, message)), sender)
            except Exception as error:
                raise Panic(unsendable_message(error)) from None
            responsiveness.enforce_hard_limit(session.connection)

    def publish(self, key: Key, message: object) -> None:
        """Send a message to the members on all nodes, with backpressure from the peers."""
        self.forward(key, message)
        deliver(key, message)
        self.pace()

    def pace(self) -> None:
        """Park the running process while the send buffer of a responsive peer is full."""
        if scheduler.running.__class__ is Process:
            for session in self._sessions():
                self._host.responsiveness.pace(session.connection)

    def members(self, me: Process, key: Key) -> Generator[Any, Any, list[PidTriple]]:
        """Return the members of a group on the responsive peers."""
        return [
            PidTriple(session.name, session.creation, number)
            for session, numbers in (yield from self._query_peers(me, "members", key))
            if numbers.__class__ is List
            for number in numbers
            if number.__class__ is int and number > 0
        ]

    def backlogs(self, me: Process, key: Key) -> Generator[Any, Any, list[int]]:
        """Return the backlog in bytes of each responsive peer that has clients in a room."""
        replies = yield from self._query_peers(me, "backlog", key)
        return [size for _, size in replies if size.__class__ is int]

    def _query_peers(
        self, me: Process, query: str, key: Key
    ) -> Generator[Any, Any, list[tuple[Session, Any]]]:
        is_responsive = self._host.responsiveness.is_responsive
        return self._requests.request_all(
            me,
            self._sessions(),
            lambda to, id_: Request(id_, me.number, 0, to.creation, SERVICE, query, "", (key,)),
            lambda session: is_responsive(session.connection),
        )

    def serve(self, connection: Connection, request: Request) -> None:
        """Answer a peer's query."""
        key = _key(request.args[0]) if request.args else None
        members = [] if key is None else [*MEMBERS.get(key, ())]
        value: object = None
        if request.handler == "members":
            value = List.adopt([member.number for member in members if isinstance(member, Process)])
        elif members and not isinstance(members[0], Process):
            value = members[0].backlog()
        try:
            connection.send(CallReply(request.request, True, value, ""), 0)
        except Exception as error:
            self._host.report(f"members of a group not sent: {unsendable_message(error)}")
        # A peer may send queries and never read the replies.
        responsiveness.enforce_hard_limit(connection)
