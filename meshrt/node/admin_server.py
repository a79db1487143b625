"""Connections of operators' tools: each asks one thing, is answered, and ends.

A tool has proved the cookie like a node, but is none: it has no session, is in no list, and
nothing is sent to it but the answer.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Any, Final, Protocol

import trio

from meshrt.node.wire.messages import (
    Call,
    CallReply,
    Message,
    NameStatus,
    SessionStatus,
    StatusReply,
    StatusRequest,
)
from meshrt.process.core.process import PROCESSES
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import QUEUE, scheduler

if TYPE_CHECKING:
    from meshrt.node.state.cluster import Cluster
    from meshrt.node.state.session import Session
    from meshrt.node.wire.connection import Connection
    from meshrt.node.wire.transport import TlsConnection

DEADLINE: Final = 10.0
"""Seconds that a tool may stay."""

MOST_NAMES: Final = 1000
_MOST_SESSIONS: Final = 1024


INQUIRIES: Final[dict[str, Callable[[str, int], str]]] = per_run({})
"""What other parts of the runtime tell of themselves, as JSON: asked by one of the names in
`SUBJECTS`, for a key (empty: for all) and a number of entries."""


async def _overview(_tool: str, arguments: tuple[Any, ...]) -> str:
    from meshrt.process.observe.overview import overview

    return await overview(*arguments)


CONVERSATIONS: Final[dict[str, Callable[[str, tuple[Any, ...]], Awaitable[Any]]]] = {
    "processes": _overview
}
"""What may take its time, or answers with more than a text: called with the name of the tool, and
what it has sent. A ValueError is an answer, too."""

_NOT_ALLOWED = "this node does not allow that: it has to be started with MESH_REPL=allow"

SUBJECTS: Final = frozenset({"continuity", "diagnostics"})

_CONVERSATIONS: Final = frozenset({"repl", "messages", *CONVERSATIONS})


class Host(Protocol):
    """The node, as far as tools are concerned."""

    cluster: Cluster
    started_at: float

    @property
    def strangers(self) -> int:
        """How many connections have not proved themselves yet."""

    def flush(self) -> None:
        """Carry out what the cluster wants done."""


class AdminServer:
    """Serves tools; the owner of their connections."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self._connections: set[TlsConnection] = set()
        self._asked: set[Connection] = set()

    async def serve(self, connection: TlsConnection) -> None:
        """Serve one tool until it, or its time, is gone."""
        self._connections.add(connection)
        with trio.move_on_after(DEADLINE):
            await connection.run(self)
        self._connections.discard(connection)

    def close(self) -> None:
        """The node stops."""
        for connection in self._connections:
            connection.abort("the node stops")

    def tell(self, connection: Connection, request: int) -> None:
        """Answer a request for the status, and end the connection."""
        if connection in self._connections:
            connection.send(self._status(request))
            connection.close("answered")

    def _status(self, request: int) -> StatusReply:
        now = trio.current_time()
        cluster = self._host.cluster
        sessions = cluster.sessions.all()[:_MOST_SESSIONS]
        names, names_total = cluster.some_names(MOST_NAMES)
        return StatusReply(
            request,
            cluster.name,
            cluster.creation,
            _milliseconds(now - self._host.started_at),
            _milliseconds(cluster.settings.ticktime),
            tuple(self._session(session, now) for session in sessions),
            tuple(cluster.sessions.connecting()[:_MOST_SESSIONS]),
            tuple(NameStatus(name, pid) for name, pid in names),
            names_total,
            len(PROCESSES),
            len(QUEUE) + len(scheduler.background),
            self._host.strangers,
        )

    def _session(self, session: Session, now: float) -> SessionStatus:
        connection = session.connection
        round_trip = session.round_trip
        return SessionStatus(
            session.name,
            session.creation,
            self._host.cluster.sessions.state(session.name).value,
            connection.peer.dialled,
            _milliseconds(now - session.opened_at),
            _milliseconds(now - connection.last_received),
            connection.received_bytes,
            connection.sent_bytes,
            connection.queued_bytes,
            None if round_trip is None else max(0, round(round_trip * 1e6)),
        )

    # ----------------------------------------------------------- from the connections

    def messages_received(self, connection: Connection, messages: list[Message]) -> None:
        """A tool asks."""
        message = messages[0]
        asks = len(messages) == 1 and connection not in self._asked
        if asks and isinstance(message, StatusRequest):
            self._asked.add(connection)
            self._host.cluster.request_status(connection, message.request, trio.current_time())
            self._host.flush()
        elif asks and isinstance(message, Call) and message.name in SUBJECTS:
            self._asked.add(connection)
            connection.send(_inquire(message))
            connection.close("answered")
        elif asks and isinstance(message, Call) and message.name in _CONVERSATIONS:
            self._asked.add(connection)
            scheduler.nursery.start_soon(_converse, connection, message)
        else:
            connection.abort("not a question of a tool")

    def message_dropped(self, connection: Connection, message: Message, name: str) -> None:
        """Tools send no values."""
        connection.abort("not a question of a tool")

    def connection_lost(self, connection: Connection, reason: str) -> None:
        """A tool has gone."""
        self._asked.discard(connection)


async def _converse(connection: Connection, call: Call) -> None:
    conversation = CONVERSATIONS.get(call.name)
    try:
        if conversation is None:
            raise ValueError(_NOT_ALLOWED)
        answer = await conversation(connection.peer.name, call.args)
        connection.send(CallReply(call.request, True, answer, ""))
    except ValueError as error:
        connection.send(CallReply(call.request, False, None, str(error)))
    connection.close("answered")


def _inquire(call: Call) -> CallReply:
    """Answer a question about a part of the runtime. A tool calls no functions of the program."""
    answer = INQUIRIES.get(call.name)
    match call.args:
        case (str(key), int(limit)) if answer is not None:
            return CallReply(call.request, True, answer(key, limit), "")
    return CallReply(call.request, False, None, "this program has no clustered work")


def _milliseconds(seconds: float) -> int:
    return max(0, round(seconds * 1000))
