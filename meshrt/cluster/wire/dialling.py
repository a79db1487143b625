"""Connection setup: dialling, listening, and running the handshake over TLS.

On both sides, one deadline covers the TCP connection, TLS and the cookie proof. A listener runs its
handshakes concurrently, within the limits of `admission`.
"""

import errno
import os
import socket
import ssl
from collections.abc import Awaitable, Callable
from contextlib import ExitStack
from dataclasses import dataclass, field, replace
from itertools import count
from typing import Final

import trio

from meshrt.cluster.terms.codec import PlainCodec
from meshrt.cluster.wire.admission import Admission
from meshrt.cluster.wire.ca_certificates import Contexts
from meshrt.cluster.wire.codec import MessageCodec
from meshrt.cluster.wire.connection import TOOL, PeerInfo
from meshrt.cluster.wire.cookie_watcher import CookieWatcher
from meshrt.cluster.wire.cookies import weakness
from meshrt.cluster.wire.handshake import (
    Acceptor,
    CookieRejected,
    Established,
    HandshakeFailed,
    Hello,
    Identity,
    Initiator,
    Inspect,
    Refused,
    RejectedPeer,
    Rejection,
    SelfConnection,
)
from meshrt.cluster.wire.messages import MAX_TOKEN_MESSAGE
from meshrt.cluster.wire.names import NodeName, is_loopback, port_advice
from meshrt.cluster.wire.peer_log import Reporter
from meshrt.cluster.wire.self_signed import Credentials, client_context
from meshrt.cluster.wire.tls import StreamBroken, TlsStream
from meshrt.cluster.wire.transport import TlsConnection
from meshrt.process.sockets.renewal import Renewable
from meshrt.system.descriptors import is_exhausted, real_cause
from meshrt.system.forking import close_on_fork
from meshrt.system.tracebacks import drop_tracebacks

HANDSHAKE_DEADLINE: Final = 10.0
"""The time for the handshake of a connection to a node. Between two nodes, it is four times as long
once the peer has answered.

Limit (clusters, seconds): The connection is closed.
"""
EXTENSION: Final = 3
"""The additional time, in deadlines, that a node allows another node that has answered.

Such a peer is alive. If it is short of CPU time, starting again would only add to its work.
"""

_BACKLOG: Final = 1024
# Connections accepted in one turn of Trio's loop. With a single one, a flood would overflow the
# backlog of a busy node. With many, a connection could be evicted before its task has run.
_ACCEPT_BATCH: Final = 8
_TLS_HANDSHAKE_RECORD: Final = b"\x16"  # RFC 8446, section 5.1
# Not every platform defines the second code.
_UNKNOWN_HOST: Final = (socket.EAI_NONAME, getattr(socket, "EAI_NODATA", socket.EAI_NONAME))
_MATCH_VERSIONS = (
    "Install the same version of Mesh on all nodes and clients. Mesh 0.6.0 has protocol version 5"
)
_PORT_ATTEMPTS: Final = 20
_PAUSE_AFTER_FAILED_PROOF: Final = 0.2
_PAUSE_WITHOUT_DESCRIPTORS: Final = 0.1


@dataclass(eq=False)
class DialFailed(Exception):
    """A failed attempt to connect to a node.

    Attributes:
        reason: The error without the peer's name, for messages that already include it.
        tcp: Whether the attempt failed before TLS began.
        is_lookup_failure: Whether the DNS lookup of the peer's host failed temporarily.
        rejection: The peer's rejection code, if it sent one.
        own_name: Whether the peer has this node's name.
        rejected_locally: Whether this side rejected the peer.
        is_cookie_rejected: Whether the peer closed the connection in response to the proof.
        cut_off: Whether the peer closed the connection without a reason after the TLS handshake.
    """

    text: str
    reason: str = ""
    tcp: bool = False
    rejection: int | None = None
    own_name: bool = False
    rejected_locally: bool = False
    is_cookie_rejected: bool = False
    cut_off: bool = False
    is_lookup_failure: bool = False

    def __post_init__(self) -> None:
        super().__init__(self.text)
        self.reason = self.reason or self.text

    @property
    def may_be_certificate(self) -> bool:
        """Whether a certificate may be the cause.

        In TLS 1.3, the client finishes its handshake before the server checks its certificate, so a
        rejection looks like a closed connection.
        """
        return self.cut_off or "CERTIFICATE" in str(self)


@dataclass(frozen=True, slots=True)
class TransportConfig:
    """The configuration that all connections of a node share.

    `credentials` is None for a client that never listens. `report_unauthenticated` logs events that
    unauthenticated peers can trigger. It has its own rate limit, so that they cannot suppress other
    log lines. If `certificates` or `cookie_watcher` is set, it supplies the TLS contexts or the
    cookies for each new connection. `token_codec` replaces `codec` for a peer with a token, and
    `tool_codec` does for any other peer that is not a node.
    """

    identity: Identity
    credentials: Credentials | None
    codec: MessageCodec
    report: Reporter
    deadline: float = HANDSHAKE_DEADLINE
    write_timeout: float = 60.0
    report_unauthenticated: Reporter | None = None
    client_context: ssl.SSLContext | None = None
    certificates: Renewable[Contexts] | None = None
    cookie_watcher: CookieWatcher | None = None
    tool_codec: MessageCodec | None = None
    token_codec: MessageCodec = field(
        default_factory=lambda: MessageCodec(PlainCodec(), max_received=MAX_TOKEN_MESSAGE)
    )

    def with_current_secrets(self) -> TransportConfig:
        """Return the configuration for one handshake, with the secrets that are now on disk."""
        wire = self
        if self.certificates is not None:
            credentials, context = self.certificates.current()
            wire = replace(wire, credentials=credentials, client_context=context)
        if self.cookie_watcher is not None:
            first, second = self.cookie_watcher.files.read()
            wire = replace(
                wire, identity=replace(self.identity, cookie=first, second_cookie=second)
            )
        return wire


async def dial(
    wire: TransportConfig,
    name: NodeName,
    *,
    check_name: bool = True,
    inspect: Inspect | None = None,
) -> TlsConnection:
    """Connect to the node `name` and authenticate in both directions. Raises `DialFailed`.

    With `check_name=False`, `name` only provides the address, and any node that `inspect` approves
    is accepted. The connection transfers no messages until its `run` is called.
    """
    connected, started_at = False, trio.current_time()
    with trio.move_on_at(started_at + wire.deadline) as scope:
        try:
            sock = await _connect(*name.address)
        except (OSError, UnicodeError) as error:
            text = _os_text(error) + port_advice(name.text)
            drop_tracebacks(error)
            raise DialFailed(
                f"cannot connect to {name}: {text}",
                reason=text,
                tcp=True,
                is_lookup_failure=isinstance(error, socket.gaierror) and not is_unknown_host(error),
            ) from None
        connected = True
        expected = name.text if check_name else None
        return await _initiate(wire, sock, name, expected, inspect, scope)
    limit = f"within {round(scope.deadline - started_at, 2):g} s{port_advice(name.text)}"
    raise DialFailed(
        f"no response from {name} {limit}", reason=f"no response {limit}", tcp=not connected
    )


def is_unknown_host(error: OSError) -> bool:
    """Return whether a lookup failed because the name has no address, and not temporarily."""
    return isinstance(error, socket.gaierror) and error.errno in _UNKNOWN_HOST


async def _connect(host: str, port: int) -> socket.socket:
    """Open a TCP connection. Raises OSError or UnicodeError. A simulation replaces this."""
    tcp = await trio.open_tcp_stream(host, port)
    # Trio has found a reachable address. `TlsStream` needs the underlying standard socket.
    return socket.socket(fileno=tcp.socket.detach())


async def _initiate(
    wire: TransportConfig,
    sock: socket.socket,
    name: NodeName,
    expected: str | None,
    inspect: Inspect | None,
    scope: trio.CancelScope,
) -> TlsConnection:
    agreed = False
    with ExitStack() as on_failure:
        on_failure.callback(sock.close)
        try:
            wire = wire.with_current_secrets()
            context = wire.client_context or client_context()
            stream = TlsStream(sock, context, server_side=False)
            on_failure.callback(stream.close)
            await stream.handshake()
            agreed = True
            if not wire.identity.flags & TOOL:
                scope.deadline += EXTENSION * wire.deadline
            certificate = stream.peer_certificate_hash
            machine = Initiator(wire.identity, certificate, expected, inspect=inspect)
            machine.start()
            while True:
                await stream.send(machine.data_to_send())
                for event in machine.receive(await stream.receive()):
                    if isinstance(event, Established):
                        on_failure.pop_all()
                        return _connection(wire, stream, event)
                    if isinstance(event, Refused):
                        text = f"refused: {event.text}"
                        if event.reason == Rejection.BAD_VERSION:
                            text += f". {_MATCH_VERSIONS}"
                        raise DialFailed(f"{name} {text}", reason=text, rejection=event.reason)
        except (StreamBroken, HandshakeFailed) as failure:
            raise DialFailed(
                f"handshake with {name} failed: {failure}",
                own_name=isinstance(failure, SelfConnection),
                rejected_locally=isinstance(failure, RejectedPeer),
                is_cookie_rejected=isinstance(failure, CookieRejected),
                cut_off=agreed and isinstance(failure, StreamBroken),
            ) from None
        except OSError as error:
            raise DialFailed(f"handshake with {name} failed: {_os_text(error)}") from None


def _connection(wire: TransportConfig, stream: TlsStream, event: Established) -> TlsConnection:
    codec = wire.tool_codec if wire.tool_codec and event.peer.is_tool else wire.codec
    connection = TlsConnection(
        stream,
        event.peer,
        event.reauthentication,
        codec if event.peer.claims is None else wire.token_codec,
        wire.report if event.peer.claims is None else wire.report_unauthenticated or wire.report,
        trailing=event.trailing,
        write_timeout=wire.write_timeout,
    )
    if wire.cookie_watcher is not None:
        wire.cookie_watcher.add(connection)
    return connection


Decide = Callable[[PeerInfo], tuple[Rejection, str] | None]
"""A callback that approves a peer when it claims a name or has authenticated.

It returns None to continue the handshake, or a rejection.
"""

Welcome = Callable[[TlsConnection], Awaitable[None]]
"""A callback that receives each authenticated connection in a new task and must run or abort it."""


@dataclass(frozen=True, slots=True)
class _ListenConfig:
    """The arguments of `Listener.serve`."""

    wire: TransportConfig
    decide: Decide
    welcome: Welcome
    confirm: Decide | None


class Listener:
    """The listening sockets of a node, created by `bind`. `port` is the port actually bound."""

    def __init__(self, sockets: list[socket.socket]) -> None:
        self.port: int = sockets[0].getsockname()[1]
        self._sockets = sockets
        self._admission: Admission[trio.CancelScope] = Admission()
        self._warned = False

    def _bound_addresses(self) -> list[str]:
        return [sock.getsockname()[0] for sock in self._sockets if sock.fileno() != -1]

    def cookie_warning(self, cookie: str) -> str | None:
        """Return a warning if `cookie` is weak and other machines can connect here."""
        exposed = [address for address in self._bound_addresses() if not is_loopback(address)]
        if not exposed or (reason := weakness(cookie)) is None:
            return None
        return (
            f"listening on {exposed[0]} with a cookie that {reason}. An attacker who guesses it "
            "controls the cluster. Generate a cookie with `openssl rand -hex 32`"
        )

    def loopback_warning(self, *hosts: str) -> str | None:
        """Return a warning, at most once, if a node on one of `hosts` could not connect here."""
        remote = [host for host in hosts if host and not is_loopback(host)]
        if self._warned or not remote:
            return None
        addresses = self._bound_addresses()
        if not addresses or not all(map(is_loopback, addresses)):
            return None
        self._warned = True
        return (
            f"listening only on the loopback address {addresses[0]}, which other machines cannot "
            "reach. Use a reachable host in the node name (MESH_NODE_HOST), or set "
            "MESH_NODE_BIND=0.0.0.0"
        )

    @property
    def unauthenticated_count(self) -> int:
        """The number of connections that have not authenticated yet."""
        return len(self._admission)

    async def serve(
        self, wire: TransportConfig, decide: Decide, welcome: Welcome, confirm: Decide | None = None
    ) -> None:
        """Accept connections until cancelled or closed, then wait for `welcome` calls to return.

        `decide` is called with each peer's claimed name. It may reject the peer, but must not close
        an existing session, because the claim is unauthenticated. `confirm` is called after
        authentication, and may still reject the peer if the state has changed. Only the last
        handshake message is sent between `confirm` and `welcome`.
        """
        try:
            async with trio.open_nursery() as nursery:
                for sock in self._sockets:
                    listen_config = _ListenConfig(wire, decide, welcome, confirm)
                    nursery.start_soon(self._accept_all, nursery, sock, listen_config)
        finally:
            self.close()

    def close(self) -> None:
        """Stop listening. Established connections stay open."""
        for sock in self._sockets:
            if sock.fileno() != -1:
                trio.lowlevel.notify_closing(sock)
                sock.close()

    async def _accept_all(
        self,
        nursery: trio.Nursery,
        listening: socket.socket,
        listen_config: _ListenConfig,
    ) -> None:
        for attempt in count():
            if attempt % _ACCEPT_BATCH == 0:
                await trio.lowlevel.checkpoint()
            try:
                sock, (address, *_) = listening.accept()
            except BlockingIOError:
                try:
                    await trio.lowlevel.wait_readable(listening)
                except trio.ClosedResourceError:
                    return
                continue
            except OSError as error:
                if listening.fileno() == -1:
                    return
                if is_exhausted(error):
                    await trio.sleep(_PAUSE_WITHOUT_DESCRIPTORS)
                continue
            close_on_fork(sock)
            now = trio.current_time()
            scope = trio.CancelScope(deadline=now + listen_config.wire.deadline)
            evicted = self._admission.add(scope, address, now)
            if evicted is not None:
                evicted.cancel()
            nursery.start_soon(self._authenticate, scope, sock, address, listen_config)

    async def _authenticate(
        self,
        scope: trio.CancelScope,
        sock: socket.socket,
        address: str,
        listen_config: _ListenConfig,
    ) -> None:
        connection = None
        try:
            with scope:
                connection = await self._handshake(scope, sock, address, listen_config)
        finally:
            self._admission.remove(scope, authenticated=connection is not None)
        if connection is not None:
            await listen_config.welcome(connection)

    async def _handshake(
        self,
        scope: trio.CancelScope,
        sock: socket.socket,
        address: str,
        listen_config: _ListenConfig,
    ) -> TlsConnection | None:
        """Authenticate an accepted socket. Close it and return None if that fails."""
        wire = listen_config.wire
        report = wire.report_unauthenticated or wire.report
        with ExitStack() as on_failure:
            on_failure.callback(sock.close)
            try:
                if not await _starts_tls(sock) or scope.cancel_called:
                    return None
                if not self._admission.start_tls(scope, trio.current_time()):
                    report(f"connection from {address} closed: too many failed handshakes")
                    return None
                wire = wire.with_current_secrets()
                credentials = wire.credentials
                assert credentials is not None
                stream = TlsStream(sock, credentials.server_context, server_side=True)
                on_failure.callback(stream.close)
                await stream.handshake()
                self._admission.finish_tls(scope)
                event = await _accept(
                    stream, listen_config, wire.identity, credentials.certificate_hash, scope
                )
            except HandshakeFailed as failure:
                peer_suffix = f" with {failure.peer}" if failure.peer else ""
                report(f"handshake{peer_suffix} failed: {failure}")
                await trio.sleep(_PAUSE_AFTER_FAILED_PROOF)
                return None
            except StreamBroken, OSError:
                # Do not log port scanners, health checks and clients of other protocols.
                return None
            if isinstance(event, Refused) and event.reason == Rejection.BAD_VERSION:
                report(f"connection from {address} refused: {event.text}. {_MATCH_VERSIONS}")
            if not isinstance(event, Established):
                return None
            on_failure.pop_all()
            return _connection(wire, stream, event)


async def _starts_tls(sock: socket.socket) -> bool:
    """Wait for the peer's first byte, without consuming it, and return whether it begins TLS."""
    sock.setblocking(False)
    while True:
        await trio.lowlevel.wait_readable(sock)
        try:
            return sock.recv(1, socket.MSG_PEEK) == _TLS_HANDSHAKE_RECORD
        except BlockingIOError:
            continue


async def _accept(
    stream: TlsStream,
    listen_config: _ListenConfig,
    identity: Identity,
    certificate_hash: bytes,
    scope: trio.CancelScope,
) -> Established | Refused | None:
    machine = Acceptor(identity, certificate_hash, confirm=listen_config.confirm)
    # A peer closes the connection if it has only probed this node, or has another connection.
    while data := await stream.receive():
        for event in machine.receive(data):
            if isinstance(event, Hello):
                rejection = listen_config.decide(event.peer)
                if rejection is None:
                    if not event.peer.is_tool:
                        scope.deadline += EXTENSION * listen_config.wire.deadline
                    machine.accept()
                    continue
                event = machine.refuse(*rejection)
            await stream.send(machine.data_to_send())
            if isinstance(event, Established):
                return event
            stream.end_sending()
            return event
        await stream.send(machine.data_to_send())
    return None


def bind(name: NodeName) -> Listener:
    """Listen on the address in `name`, whose port may be 0. Raises OSError.

    If the host name resolves to several addresses, all of them are bound with the same port.
    The host `::` includes all IPv4 addresses.
    """
    addresses = _addresses(name.host)
    if name.host == "::":
        addresses += _addresses("0.0.0.0")
    for attempt in range(_PORT_ATTEMPTS):
        try:
            return Listener(_bind_all(addresses, name.port))
        except OSError as error:
            # With port 0, the port assigned for the first address may be in use on the second.
            if name.port or error.errno != errno.EADDRINUSE or attempt == _PORT_ATTEMPTS - 1:
                raise
    raise OSError(errno.EADDRINUSE, "no free port")


def _addresses(host: str) -> list[tuple[int, tuple[object, ...]]]:
    try:
        address_infos = socket.getaddrinfo(
            host, 0, type=socket.SOCK_STREAM, flags=socket.AI_PASSIVE
        )
    except UnicodeError:
        raise OSError(errno.EINVAL, f"not a host name: {host}") from None
    return list({(family, address): None for family, _, _, _, address in address_infos})


def _bind_all(addresses: list[tuple[int, tuple[object, ...]]], port: int) -> list[socket.socket]:
    sockets: list[socket.socket] = []
    failure: OSError | None = None
    for family, address in addresses:
        try:
            sock = _bind_one(family, (address[0], port, *address[2:]))
        except OSError as error:
            failure = error
            if error.errno == errno.EADDRINUSE:
                break
            # For example, the host has no IPv6 support but its name resolves to an IPv6 address.
            continue
        sockets.append(sock)
        port = sock.getsockname()[1]
    if failure is not None and (not sockets or failure.errno == errno.EADDRINUSE):
        for sock in sockets:
            sock.close()
        raise failure
    return sockets


def _bind_one(family: int, address: tuple[object, ...]) -> socket.socket:
    sock = socket.socket(family, socket.SOCK_STREAM)
    close_on_fork(sock)
    try:
        sock.setblocking(False)
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        if family == socket.AF_INET6:
            sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
        sock.bind(address)
        sock.listen(_BACKLOG)
    except BaseException:
        sock.close()
        raise
    return sock


def _os_text(error: Exception) -> str:
    while isinstance(error, OSError) and error.strerror is None and error.__cause__ is not None:
        cause = error.__cause__
        if isinstance(cause, BaseExceptionGroup):
            cause = cause.exceptions[0]
        if not isinstance(cause, Exception):
            break
        error = cause
    if isinstance(error, socket.gaierror):
        error = real_cause(error)
    if isinstance(error, OSError) and error.strerror:
        if error.errno and not isinstance(error, ssl.SSLError | socket.gaierror):
            # Trio's message would repeat the address.
            return os.strerror(error.errno)
        return error.strerror
    return str(error) or type(error).__name__
