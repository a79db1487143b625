"""HTTP and WebSocket servers on the in-memory network, and tracing, which exports nothing."""

from __future__ import annotations

import sys
from types import SimpleNamespace
from typing import Any

import trio

from meshrt.sim import addresses, patches
from meshrt.sim.world import network
from meshrt.sim.world.http_messages import HttpSocket, route_of


@patches.each_copy("meshrt.sockets.listener")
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


@patches.each_copy("meshrt.sockets.tls")
def _load_no_certificate(module: Any) -> None:
    context = SimpleNamespace(current=lambda: network.NoTls, watch=trio.lowlevel.checkpoint)
    patches.replace(module, "context", lambda _certificate, _key: context)
    patches.replace(module, "EncryptedSocket", lambda sock: sock)


@patches.each_copy("meshrt.sockets.reactor")
def _wait_in_tasks(module: Any) -> None:
    def sweep_later(reactor: Any) -> None:
        # Listeners have no deadlines. Sweeping them would hide deadlocks and slow down long waits.
        if any(isinstance(n.descriptor, network.Socket) for n in reactor.descriptors()):
            real(reactor)

    patches.replace(module, "_Epoll", module._Tasks)
    real = patches.replace(module.Reactor, "_sweep_later", sweep_later)


@patches.each_copy("meshrt.sockets.connection")
def _observe_responses(module: Any) -> None:
    # The socket itself would not see the response to a client that has disconnected.
    def send(connection: Any, data: bytes) -> None:
        if isinstance(connection.socket, HttpSocket):
            connection.socket.before_response(data)
        real(connection, data)

    real = patches.replace(module.Connection, "send", send)


@patches.each_copy("meshrt.web.http.connection")
def _observe_routes(module: Any) -> None:
    def request(head: Any, connection: Any, secure: bool) -> object:
        connection.socket.route = route_of(head)
        return real(head, connection, secure)

    real = patches.replace(module, "Request", request)


@patches.each_copy("meshrt.system.tracing_switch")
def _disable_tracing(module: Any) -> None:
    patches.replace(module, "is_tracing", lambda: False)


@patches.each_copy("meshrt.observe.timing")
def _measure_no_lag(module: Any) -> None:
    # The probe of the admin routes would wake each machine ten times in a virtual second.
    patches.replace(module, "_schedule_probe", lambda _since, _cpu_time: None)
