"""The node's side of client connections.

A client has no session, so the cluster's state machine never learns of it. Each request runs in a
process of its own (`operations`). Nothing on the node ever waits for a client: one that is silent,
or that does not read its replies, is disconnected.

A node that is stopping or cut off sends its clients `Goodbye`, and rejects new ones. When a token
expires or is revoked, its clients get `Goodbye` too, and their connections close a second later.
"""

from collections import defaultdict
from collections.abc import Callable, Generator
from dataclasses import replace
from functools import partial
from hashlib import sha256
from sys import getsizeof
from typing import Any, Final, NamedTuple

import trio

from meshrt.cluster.clients.gateway.budget import BUDGET, Budget, charge_for
from meshrt.cluster.clients.gateway.operations import (
    FOR_TOKENS,
    OPERATIONS,
    RequestFailed,
    operation,
)
from meshrt.cluster.clients.gateway.permissions import Denied, needs_cookie
from meshrt.cluster.clients.gateway.token_status import TokenStatus
from meshrt.cluster.clients.gateway.window import TICK
from meshrt.cluster.remote.remote_pid import text_to_wire
from meshrt.cluster.wire.messages import (
    ClientAcknowledgement,
    ClientCancel,
    ClientReply,
    ClientRequest,
    Goodbye,
    Message,
    Ping,
    Pong,
    TooLarge,
)
from meshrt.cluster.wire.peer_log import PREFIX
from meshrt.cluster.wire.statuses import INCOMPATIBLE, NO_REPLY, OK, OVERLOADED, REDIRECTED
from meshrt.cluster.wire.transport import HIGH_WATER
from meshrt.process.core.entity_runtime import ENTITIES
from meshrt.process.core.process import Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.system import log
from meshrt.system.descriptors import connection_limit
from meshrt.system.tracing_switch import is_tracing
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.cluster.wire.tokens import Claims
lazy from meshrt.cluster.wire.transport import TlsConnection

__mesh_preload__ = ("meshrt.cluster.terms.type_check",)

_IS_TRACING: Final = is_tracing()

if _IS_TRACING:
    from meshrt.cluster.remote.spans import traced_operation

MAX_REQUESTS: Final = 10_000
"""The open requests of one client, including its subscriptions.

Limit (clients, requests): Further requests fail with `Overloaded`, which is `CallUnavailable` in
Python.
"""

MAX_TOKEN_CONNECTIONS: Final = 1000
"""The connections of one token name to a node. They may also use at most half of the node's file
descriptors.

Limit (clients, connections): The node rejects further connections with that name.

Their buffers are not charged to the token's budget.
"""

MAX_TOKEN_SCHEMA: Final = 256 << 10
"""The size of the type definitions that a client with a token sends to describe one call.

Limit (clients, bytes): The call raises `PermissionDenied`.

The comparison of this call schema blocks the node.
"""

SILENCE_TIMEOUT: Final = 60.0
"""The time for which a node receives nothing from a client, because the client is silent or has
reached its limit of memory on the node.

Limit (clients, seconds): The node closes the connection.

This also limits the time for which a request can be on its way, so it must stay well below the time
for which an entity keeps a client's replies.
"""

READ_TIMEOUT: Final = 10.0
"""The time for which a client with over 1 MiB of unread replies reads nothing.

Limit (clients, seconds): The node closes the connection.
"""

# The acknowledgements of a client that count between two checks. Each one goes to all members.
_MAX_ACKNOWLEDGEMENTS: Final = 5

_DRAIN_TIMEOUT: Final = 5.0
"""The wait of a stopping node for its clients to move to other nodes.

Limit (clients, seconds): The node closes their connections.
"""

# The seconds between two checks of the clients.
_CHECK_INTERVAL: Final = 1.0

# The further charge for a token's message until the scheduler has reached it. A flood would
# otherwise fill the run queue, and delay all other processes.
_QUEUED_CHARGE: Final = BUDGET // 256

# The operations whose requests pass the client's window, and those that are subscriptions.
_WINDOWED: Final = ("entity.call", "watch.get")
_SUBSCRIPTIONS: Final = ("subscribe", "watch.subscribe")

_STOPPING: Final = "the node is stopping"
_CUT_OFF: Final = "the node cannot reach the store or its peers"


class ClientStatus(NamedTuple):
    """A connected client. `name` is the client's own claim, and `requests` counts all so far."""

    name: str
    address: str
    connected_seconds: float
    requests: int
    open_requests: int
    subscriptions: int
    queued_bytes: int


class _Client:
    """The state of one connection.

    Attributes:
        open: The process and the request for each number. A held request has no process yet.
        charges: For each open request, the function that releases its charge to `budget`.
        claimed_id, id: For a client with a token, the id that it uses, and its id in the cluster.
    """

    def __init__(self, connection: TlsConnection, budget: Budget) -> None:
        self.connection = connection
        self.budget = budget
        self.charges: dict[int, Callable[[], None]] = {}
        self.connected_at = trio.current_time()
        self.open: dict[int, tuple[Process | None, ClientRequest]] = {}
        self.schemas = [""]
        self.request_count = self.schema_bytes = self.acknowledgements = 0
        self.is_dismissed = False
        self.claimed_id = self.id = 0

    def id_for(self, claimed_id: int) -> int | None:
        """Return the id under which entities know the client, or None if it has changed its id.

        With a chosen id, a client could read or cancel the replies of another. With many ids, it
        could fill an entity's table of replies.
        """
        if (claims := self.connection.peer.claims) is None:
            return claimed_id
        if not self.id:
            self.claimed_id, self.id = claimed_id, _scoped_id(claims.name, claimed_id)
        return self.id if claimed_id == self.claimed_id else None


def _scoped_id(name: str, claimed_id: int) -> int:
    """Return an id above those of clients with the cookie. A renewed token keeps it."""
    digest = sha256(f"{name} {claimed_id}".encode()).digest()
    return 1 << 62 | int.from_bytes(digest[:8]) >> 2


class ClientServer:
    """The server for clients, and the `ConnectionOwner` of their connections.

    `report(text)` writes a line to the node's log.

    Attributes:
        request_count: The requests of all clients so far.
        dropped_count: The clients that were disconnected because they were silent or did not read.
        tokens: The validity of tokens, and their log.
    """

    def __init__(self, report: Callable[[str], None]) -> None:
        self._report = report
        self._clients: dict[Connection, _Client] = {}
        self._is_draining = self._is_checking = self._has_hook = False
        self._emptied = trio.lowlevel.ParkingLot()
        self._budgets: defaultdict[str, Budget] = defaultdict(Budget)
        # This one counts only the unread replies, of all clients.
        self._total = Budget()
        self.request_count = self.dropped_count = 0
        self.tokens = TokenStatus()

    @property
    def refusal(self) -> str:
        """The reason why clients should use another node, or ""."""
        if self._is_draining or scheduler.draining:
            return _STOPPING
        return _CUT_OFF if ENTITIES.runtime is not None and ENTITIES.runtime.is_cut_off() else ""

    def token_overload(self, claims: Claims) -> str:
        """Return the reason why a token may open no further connection, or ""."""
        # The node needs descriptors for its peers, its store and the clients of other tokens.
        count = len(self._budgets[claims.name].connections)
        if count < min(connection_limit() // 2, MAX_TOKEN_CONNECTIONS):
            return ""
        return f"the token `{claims.name}` has {count} connections to this node"

    @property
    def connected_count(self) -> int:
        """The number of connected clients."""
        return len(self._clients)

    def reserve(self, me: Process, connection: Connection, size: int) -> Generator[Any, Any]:
        """Wait until a client has room for a reply of `size` bytes. See `Budget.reserve`."""
        return self._clients[connection].budget.reserve(me, size)

    def statuses(self) -> list[ClientStatus]:
        """Return the connected clients, oldest first."""
        now = trio.current_time()
        return [
            ClientStatus(
                client.connection.peer.name,
                client.connection.address,
                now - client.connected_at,
                client.request_count,
                len(client.open),
                sum(request.operation in _SUBSCRIPTIONS for _, request in client.open.values()),
                client.connection.queued_bytes,
            )
            for client in self._clients.values()
        ]

    async def serve(self, connection: TlsConnection) -> None:
        """Serve one connection until it closes."""
        claims = connection.peer.claims
        budget = Budget() if claims is None else self._budgets[claims.name]
        budget.connections[connection] = self._total.connections[connection] = None
        self._clients[connection] = _Client(connection, budget)
        connection.pace = budget.pace
        if claims is not None:
            text = f"client {connection.peer.name} connected from {connection.address} with the "
            text += f"token `{claims.name}`, which expires at {claims.expiry_text}"
            log.report("info", "mesh.node", text, prefix=PREFIX)
        if not self._has_hook:
            self._has_hook = True
            scheduler.before_shutdown(self.drain)
        if not self._is_checking:
            self._is_checking = True
            scheduler.nursery.start_soon(self._check_clients, name="clients")
        if refusal := self.refusal:
            connection.abort(refusal)
        await connection.run(self)

    async def drain(self) -> None:
        """Ask the clients to move, and serve their requests for a few seconds until they have."""
        self._is_draining = True
        self._dismiss(_STOPPING)
        with trio.move_on_after(_DRAIN_TIMEOUT):
            while self._clients:
                await self._emptied.park()
        self.disconnect_all(_STOPPING)

    def _dismiss(self, reason: str) -> None:
        for client in self._clients.values():
            if not client.is_dismissed:
                client.is_dismissed = True
                client.connection.send(Goodbye(reason, reason == _STOPPING))

    def reopen(self) -> None:
        """Accept clients again, because the node has been started."""
        self._is_draining = False

    def disconnect_all(self, reason: str) -> None:
        """End all requests without a reply, and close the connections."""
        for client in self._clients.values():
            self._disconnect(client, reason)

    def _disconnect(self, client: _Client, reason: str) -> None:
        client.connection.abort(reason)
        for number in [*client.open]:
            self._cancel(client, number)

    def _drop(self, client: _Client, reason: str) -> None:
        connection = client.connection
        if not connection.closed:
            self.dropped_count += 1
            self._warn(connection, f"disconnected: {reason}")
        self._disconnect(client, reason)

    def _warn(self, connection: Connection, text: str) -> None:
        text = f"client {connection.peer.name} {text}"
        if (claims := connection.peer.claims) is None:
            self._report(text)
        else:
            self.tokens.report(claims, text)

    # Limits.

    async def _check_clients(self) -> None:
        while self._clients:
            await trio.sleep(_CHECK_INTERVAL)
            self.check(trio.current_time())
        self._is_checking = False

    def check(self, now: float) -> None:
        """Enforce the limits, and ask the clients to move if other nodes can serve them better."""
        for client in self._clients.values():
            connection, client.acknowledgements = client.connection, 0
            is_congested = client.budget.is_congested
            is_stalled = now - connection.last_sent >= READ_TIMEOUT
            if (claims := connection.peer.claims) and (reason := self.tokens.refusal(claims)):
                # Its open requests get one more check to finish, so that they are not in doubt.
                if client.is_dismissed:
                    self._disconnect(client, reason)
                else:
                    self._warn(connection, f"disconnected: {reason}")
                    client.is_dismissed = True
                    connection.send(Goodbye(reason, False))
            elif now - connection.last_received >= SILENCE_TIMEOUT:
                verb = "had no room for its requests" if is_congested else "sent nothing"
                self._drop(client, f"it has {verb} for {SILENCE_TIMEOUT:g} s")
            elif is_stalled and connection.retained_bytes > HIGH_WATER:
                self._drop(client, f"it has read nothing for {READ_TIMEOUT:g} s")
            elif is_congested:
                # The client's ping may be waiting behind its requests.
                self.send(connection, Pong(0))
        if refusal := self.refusal:
            self._dismiss(refusal)

    def send(self, connection: Connection, message: Message) -> None:
        """Queue a message for a client, or disconnect it at a limit. Raises `TooLarge`."""
        client = self._clients.get(connection)
        if client is None or connection.closed:
            return
        before = client.connection.retained_bytes
        connection.send(message)
        size = client.connection.retained_bytes - before
        # The size of most replies is unknown until they exist, and then they cannot wait.
        for budget, limit in (client.budget, BUDGET // 4), (self._total, BUDGET):
            budget.unread += size
            while budget.exceeds(limit + size):
                worst = max(budget.connections, key=lambda each: each.retained_bytes)
                self._drop(self._clients[worst], f"{limit >> 20} MiB of replies are unread")

    # Requests.

    def messages_received(self, connection: Connection, messages: list[Message]) -> None:
        """Handle a client's messages."""
        scheduler.hooks.in_turn(self._receive, self._clients[connection], messages)

    def _receive(self, client: _Client, messages: list[Message]) -> None:
        connection = client.connection
        has_token = connection.peer.claims is not None
        for message in messages:
            if connection.closed:
                return
            if has_token and isinstance(message, ClientRequest | ClientAcknowledgement):
                if (id_ := client.id_for(message.client)) is None:
                    self._drop(client, "it has changed its id")
                    return
                message = replace(message, client=id_)
            if message.__class__ is ClientRequest and message.request not in client.open:
                if (request := self._with_schema(client, message)) is not None:
                    self._start(client, request)
            elif message.__class__ is ClientCancel:
                if message.request in client.open:
                    self._cancel(client, message.request)
            elif message.__class__ is ClientAcknowledgement:
                client.acknowledgements += 1
                if (
                    client.acknowledgements <= _MAX_ACKNOWLEDGEMENTS
                    and ENTITIES.runtime is not None
                ):
                    ENTITIES.runtime.client_acknowledged(message.client, message.floor)
            elif message.__class__ is Ping:
                self.send(connection, Pong(message.token))
            else:
                self._drop(client, f"unexpected message {message.__class__.__name__}")
        if has_token:
            scheduler.post(client.budget.charge(len(messages) * _QUEUED_CHARGE))

    def _with_schema(self, client: _Client, request: ClientRequest) -> ClientRequest | None:
        """Keep or restore the schema of a request. If it is invalid, disconnect and return None."""
        number, schemas = request.schema_number, client.schemas
        if not request.schema and number < len(schemas):
            return replace(request, schema=schemas[number]) if number else request
        if not request.schema or number != len(schemas):
            self._drop(client, f"unexpected schema number {number}")
            return None
        client.schema_bytes += getsizeof(request.schema)
        client.budget.held += getsizeof(request.schema)
        schemas.append(request.schema)
        return request

    def _start(self, client: _Client, request: ClientRequest) -> None:
        client.request_count += 1
        self.request_count += 1
        if len(client.open) >= MAX_REQUESTS:
            status, text = OVERLOADED, f"the client has {MAX_REQUESTS} open requests"
        elif client.is_dismissed:
            status, text = REDIRECTED, ""
        else:
            budget = client.budget
            client.charges[request.request] = budget.charge(charge_for(request))
            if request.operation not in _WINDOWED or budget.window.take(
                budget.has_enough_replies()
            ):
                self._spawn(client, request)
            else:
                self._hold(client, request)
            return
        self.send(client.connection, ClientReply(request.request, status, text))

    def _spawn(self, client: _Client, request: ClientRequest) -> None:
        process = spawn(self._perform, client, request)
        process.at_exit(partial(self._on_exit, client, request))
        client.open[request.request] = process, request

    def _hold(self, client: _Client, request: ClientRequest) -> None:
        client.open[request.request] = None, request
        window = client.budget.window
        window.waiting[client, request.request] = trio.current_time()
        if not window.is_ticking:
            window.is_ticking = True
            scheduler.nursery.start_soon(self._tick_window, client.budget, name="client window")

    async def _tick_window(self, budget: Budget) -> None:
        while budget.window.waiting:
            await trio.sleep(TICK)
            budget.window.tick(trio.current_time())
            self._release(budget)
        budget.window.is_ticking = False

    def _release(self, budget: Budget) -> None:
        """Start the waiting requests that have credit."""
        if budget.window.waiting and not budget.has_enough_replies():
            for (client, number), since in budget.window.release():
                self._spawn(client, _aged(client.open[number][1], trio.current_time() - since))

    @preemptible_in_callback
    def _perform(self, me: Process, client: _Client, request: ClientRequest) -> Generator[Any, Any]:
        try:
            function = OPERATIONS.get(request.operation, _unknown_operation)
            claims = client.connection.peer.claims
            if claims and request.operation in OPERATIONS and request.operation not in FOR_TOKENS:
                raise needs_cookie(claims, f"use the operation `{request.operation}`")
            if claims and len(request.schema) > MAX_TOKEN_SCHEMA:
                subject = f"make a call whose types take more than {MAX_TOKEN_SCHEMA >> 10} KiB"
                raise needs_cookie(claims, subject)
            if _IS_TRACING and request.trace:
                function = traced_operation(request, function)
            value = yield from function(me, client.connection, request)
            self._reply(client, request, OK, value)
        except RequestFailed as failure:
            if isinstance(failure, Denied):
                self._warn(client.connection, f"refused: {failure.text}")
            self._reply(client, request, failure.status, text_to_wire(str(failure.text)))

    def _on_exit(self, client: _Client, request: ClientRequest, process: Process) -> None:
        if scheduler.exiting:
            # The client sends the request to another node, if that is safe.
            self._disconnect(client, _STOPPING)
        elif request.request in client.open:
            assert process.exit_reason is not None
            self._reply(client, request, NO_REPLY, text_to_wire(process.exit_reason.text))

    def _reply(self, client: _Client, request: ClientRequest, status: int, value: Any) -> None:
        number = request.request
        if number in client.open and client.open[number][1] is request:
            self._close(client, number)
            try:
                self.send(client.connection, ClientReply(number, status, value))
            except TooLarge as error:
                self.send(client.connection, ClientReply(number, NO_REPLY, f"the reply: {error}"))
            if request.operation in _WINDOWED:
                client.budget.window.on_reply(len(value), trio.current_time())
                self._release(client.budget)

    def _cancel(self, client: _Client, number: int) -> None:
        process, request = self._close(client, number)
        if process is not None:
            process.interrupt(KILLED)
            if client.connection.peer.claims is not None:
                client.budget.charge_cancelled(request)
                if request.operation in _WINDOWED:
                    # Its reply may be large.
                    client.budget.window.pause(trio.current_time())

    def _close(self, client: _Client, number: int) -> tuple[Process | None, ClientRequest]:
        client.budget.window.waiting.pop((client, number), None)
        client.charges.pop(number)()
        return client.open.pop(number)

    def message_dropped(self, connection: Connection, message: Message, name: str) -> None:
        """Disconnect the client, because it must serialize the program's values separately."""
        self._drop(self._clients[connection], f"unexpected type {name}")

    def connection_lost(self, connection: Connection, reason: str) -> None:
        """End the requests of a closed connection."""
        client = self._clients.pop(connection)
        self._disconnect(client, reason)
        client.budget.held -= client.schema_bytes
        del client.budget.connections[client.connection], self._total.connections[client.connection]
        if not self._clients:
            self._emptied.unpark_all()


def _aged(request: ClientRequest, seconds: float) -> ClientRequest:
    """Return a request with the times that it has after a wait."""
    ms, timeout, age = round(seconds * 1000), request.timeout_ms, request.age_ms
    return replace(
        request,
        timeout_ms=None if timeout is None else max(timeout - ms, 0),
        age_ms=None if age is None else age + ms,
    )


def _unknown_operation(
    _me: Process, _connection: Connection, request: ClientRequest
) -> Generator[Any, Any]:
    kind = request.operation.partition(".")[0]
    raise RequestFailed(
        INCOMPATIBLE,
        f"the node's program does not serve `{kind}` requests. Check the address, and that the "
        "client and the nodes are built from the same project with the same version of Mesh",
    )


@operation("hello", for_tokens=True)
def _hello(_me: Process, connection: Connection, _request: ClientRequest) -> Generator[Any, Any]:
    """Confirm that the client is connected."""
    yield from ()
