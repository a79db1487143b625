"""The admin protocol's server. Each connection carries one query and one reply.

An admin tool authenticates with the cookie like a node, but does not join the cluster. It has no
session, appears in no node list, and receives only the reply.

A tool that can reach only one port asks that node to relay its queries. The node then acts as a
tool itself, so the peer authenticates the connection and applies its own `MESH_REPL` as usual.
"""

from collections.abc import Awaitable, Callable
from typing import Any, Final, Protocol

import trio

from meshrt.cluster.wire.messages import (
    Call,
    CallReply,
    CallStatus,
    Message,
    NameStatus,
    SessionStatus,
    StatusReply,
    StatusRequest,
)
from meshrt.process.core.process import PROCESSES
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import QUEUE, scheduler
lazy from meshrt.cluster.admin.admin_client import AdminRequestError, send_query
lazy from meshrt.cluster.admin.observe_queries import handle_query
lazy from meshrt.cluster.clients.gateway.server import ClientServer
lazy from meshrt.cluster.state.cluster import Cluster
lazy from meshrt.cluster.state.session import Session
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.cluster.wire.transport import TlsConnection

DEADLINE: Final = 10.0
"""The time in which a node must answer one query of `meshc cluster` or `meshc observe`.

Limit (operating, seconds): The node closes the connection, and the query fails.
"""

MAX_NAMES: Final = 1000
"""The global names that `meshc cluster status` lists.

Limit (clusters, names): The others are only counted.
"""

_MAX_SESSIONS: Final = 1024
"""The peers of a node that `meshc cluster status` lists.

Limit (clusters, nodes): The others are left out.
"""


QUERY_HANDLERS: Final[dict[str, Callable[[str, int], Awaitable[str]]]] = per_run({})
"""The query handlers of clustered work, keyed by the names in `SUBJECTS`.

A handler takes a key (empty for all) and a maximum number of entries, and returns JSON. A
ValueError becomes an error reply.
"""


SESSION_HANDLERS: Final[dict[str, Callable[[str, tuple[Any, ...]], Awaitable[Any]]]] = {}
"""The handlers that `MESH_REPL=allow` adds, which may return any serializable value.

A handler takes the tool's name and the query's arguments. A ValueError becomes an error reply.
"""

_NOT_ALLOWED = "permission denied: the node must be started with MESH_REPL=allow"

SUBJECTS: Final = frozenset({"continuity", "diagnostics"})

_OBSERVE_SUBJECTS: Final = frozenset(
    {"processes", "process", "keys", "state", "snapshot", "clients", "runs", "run", "control"}
)

_ALL_SUBJECTS: Final = frozenset({"repl", "messages", *_OBSERVE_SUBJECTS, *SUBJECTS})


class Host(Protocol):
    """The part of the node that the admin server uses."""

    cluster: "Cluster"
    clients: "ClientServer"
    started_at: float

    @property
    def unauthenticated_count(self) -> int:
        """The number of connections that have not authenticated yet."""

    @property
    def cookie(self) -> str:
        """The current cookie of the started node."""

    def flush(self) -> None:
        """Execute the cluster's pending effects."""


class AdminServer:
    """The server for admin tools, and the `ConnectionOwner` of their connections."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self._connections: dict[TlsConnection, None] = {}
        self._queried: set[Connection] = set()

    async def serve(self, connection: TlsConnection) -> None:
        """Serve one connection until it closes or `DEADLINE` expires."""
        self._connections[connection] = None
        with trio.move_on_after(DEADLINE):
            await connection.run(self)
        self._connections.pop(connection, None)

    def close(self) -> None:
        """Abort all admin connections, because the node is stopping."""
        for connection in self._connections:
            connection.abort("the node is stopping")

    def send_status(self, connection: Connection, request: int) -> None:
        """Reply to a status request and close the connection."""
        if connection in self._connections:
            connection.send(self._status(request))
            connection.close("answered")

    def _status(self, request: int) -> StatusReply:
        now = trio.current_time()
        cluster = self._host.cluster
        sessions = cluster.sessions.all()[:_MAX_SESSIONS]
        return StatusReply(
            request,
            cluster.name,
            cluster.creation,
            _milliseconds(now - self._host.started_at),
            _milliseconds(cluster.settings.ticktime),
            tuple(self._session(session, now) for session in sessions),
            tuple(cluster.sessions.connecting()[:_MAX_SESSIONS]),
            tuple(NameStatus(name, pid) for name, pid in cluster.names.table.some(MAX_NAMES)),
            len(cluster.names.table),
            len(PROCESSES),
            len(QUEUE) + len(scheduler.background),
            self._host.unauthenticated_count,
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

    # ----------------------------------------------------------- connection callbacks

    def messages_received(self, connection: Connection, messages: list[Message]) -> None:
        """Handle the connection's single query. Abort the connection on any other message."""
        message, node = messages[0], self._host.cluster.name
        match message:
            case Call(request, name="relay", args=(str(node), "status", tuple(), *_)):
                message = StatusRequest(request)
            case Call(request, name="relay", args=(str(node), str(subject), tuple(arguments), *_)):
                message = Call(request, 0, subject, len(arguments), "", "", arguments)
        is_first_query = len(messages) == 1 and connection not in self._queried
        is_local = node == self._host.cluster.name
        if is_first_query and is_local and isinstance(message, StatusRequest):
            self._queried.add(connection)
            self._host.cluster.request_status(connection, message.request, trio.current_time())
            self._host.flush()
        elif is_first_query and (
            isinstance(message, StatusRequest)
            or (isinstance(message, Call) and message.name in _ALL_SUBJECTS)
        ):
            self._queried.add(connection)
            scheduler.nursery.start_soon(_handle_query, self._host, connection, node, message)
        else:
            connection.abort("invalid admin query")

    def message_dropped(self, connection: Connection, message: Message, name: str) -> None:
        """Abort the connection, because admin queries contain no user-defined types."""
        connection.abort("invalid admin query")

    def connection_lost(self, connection: Connection, reason: str) -> None:
        """Discard the state of a closed connection."""
        self._queried.discard(connection)


async def _handle_query(
    host: Host, connection: Connection, node: str, call: StatusRequest | Call
) -> None:
    try:
        if isinstance(call, Call) and node == host.cluster.name:
            reply_value = await _handle_call(host, connection, call)
            connection.send(CallReply(call.request, CallStatus.OK, reply_value, ""))
        else:
            connection.send(await _relay(host, node, call))
    except ValueError as error:
        connection.send(CallReply(call.request, CallStatus.FAILED, None, str(error)))
    except Exception as error:
        # An exception in this task would stop the node, which no query may do.
        connection.send(
            CallReply(call.request, CallStatus.FAILED, None, f"internal error: {error!r}")
        )
    connection.close("answered")


async def _relay(host: Host, node: str, query: StatusRequest | Call) -> Message:
    # A tool must not make this node dial an arbitrary address.
    if host.cluster.sessions.find(node) is None:
        raise ValueError(f"{host.cluster.name} has no peer with the full name {node}")
    try:
        # The tool must get a timeout's error before its own connection closes.
        return await send_query(node, host.cookie, DEADLINE - 1, query)
    except AdminRequestError as error:
        raise ValueError(f"{host.cluster.name} cannot relay the query: {error}") from None


async def _handle_call(host: Host, connection: Connection, call: Call) -> Any:
    if call.name in _OBSERVE_SUBJECTS:
        shows_values = "messages" in SESSION_HANDLERS
        return await handle_query(host.cluster, host.clients, call.name, call.args, shows_values)
    if call.name in SUBJECTS:
        match call.args:
            case (str(key), int(limit), *_) if call.name in QUERY_HANDLERS:
                return await QUERY_HANDLERS[call.name](key, limit)
        raise ValueError("this program has no clustered work")
    if call.name not in SESSION_HANDLERS:
        raise ValueError(_NOT_ALLOWED)
    return await SESSION_HANDLERS[call.name](connection.peer.name, call.args)


def _milliseconds(seconds: float) -> int:
    return max(0, round(seconds * 1000))
