"""HTTP, WebSocket and TCP servers on the in-memory network.

The listener and the reactor are the real ones. The reactor uses its backend with one task for each
socket, and scans for timeouts only while it has a connection.
"""

import sys
from types import SimpleNamespace
from typing import Any, cast

import trio

from meshrt.sim import addresses, patches
from meshrt.sim.world import network
from meshrt.sim.world.http_messages import HttpSocket, route_of


@patches.each_copy("meshrt.process.sockets.listener")
def _listen_in_memory(module: Any) -> None:
    def listen(port: int, address: str = "") -> network.Listener:
        if not 0 <= port <= 65535:
            raise OverflowError("bind(): port must be 0-65535.")
        return network.listen(address or addresses.ANY_ADDRESS, port)

    def announce(kind: str, *arguments: Any, **options: Any) -> Any:
        listener = real_announce(kind, *arguments, **options)
        # The in-memory listener accepts sockets, and not their numbers.
        listener._socket = lambda sock: sock
        scheme = "http" if listener._tls is None else "https"
        listener._stream.scheme = kind if kind == "admin" else scheme
        return listener

    patches.replace(module, "listen", listen)
    real_announce = patches.replace(module, "announce", announce)
    # The real limit depends on the shell that started the test.
    patches.replace(module, "connection_limit", lambda: sys.maxsize)


@patches.each_copy("meshrt.process.sockets.tls")
def _load_no_certificate(module: Any) -> None:
    context = SimpleNamespace(current=lambda: network.NoTls, watch=trio.lowlevel.checkpoint)
    patches.replace(module, "context", lambda _certificate, _key, **_options: context)
    # A class, because a WebSocket server passes it to `isinstance`.
    plain = type("EncryptedSocket", (), {"__new__": lambda _class, sock: sock})
    patches.replace(module, "EncryptedSocket", plain)


@patches.each_copy("meshrt.process.sockets.reactor")
def _wait_in_tasks(module: Any) -> None:
    def sweep_later(reactor: Any) -> None:
        # Listeners have no deadlines. Sweeping them would hide deadlocks and slow down long waits.
        if any(isinstance(n.descriptor, network.Socket) for n in reactor.descriptors()):
            real(reactor)

    patches.replace(module, "_Epoll", module._Tasks)
    real = patches.replace(module.Reactor, "_sweep_later", sweep_later)


@patches.each_copy("meshrt.process.sockets.connection")
def _observe_responses(_module: object) -> None:
    from meshrt.process.sockets.connection import BEFORE_SEND, Connection

    # The socket itself would not see the response to a client that has disconnected.
    def observe(connection: Connection, data: bytes) -> None:
        sock: object = connection.socket
        if isinstance(sock, HttpSocket):
            sock.before_response(data)

    BEFORE_SEND.append(observe)


@patches.each_copy("meshrt.process.sockets.connection")
def _ask_no_kernel(module: Any) -> None:
    patches.replace(module, "is_sending", lambda sock: bool(sock.in_flight))


@patches.each_copy("meshrt.web.http.connection")
def _observe_routes(_module: object) -> None:
    from meshrt.process.sockets.connection import Connection
    from meshrt.web.http.connection import ON_HEAD
    from meshrt.web.http.request_parser import Head

    def observe(connection: Connection, head: Head) -> None:
        cast(HttpSocket, connection.socket).route = route_of(head)

    ON_HEAD.append(observe)


@patches.each_copy("meshrt.process.observe.prometheus")
def _omit_process_metrics(module: Any) -> None:
    """Export only Mesh's metrics. The default registry describes the simulator's OS process."""
    patches.replace(module, "REGISTRY", type(module.REGISTRY)())
