"""The TCP server: its listener and its graceful shutdown.

`start` runs in a short-lived process for each connection.

A shutdown sends `Close` only to the owners of a server's sockets, because requests in flight and
`terminate` blocks may need a client's. The reactor waits for the output of those after all
processes have exited (`Reactor.before_close`).
"""

import ssl
from collections.abc import Callable, Generator
from typing import Any, Final

import trio

from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.scheduling.server_output import become_server
from meshrt.process.sockets.listener import announce
from meshrt.process.sockets.reactor import current_reactor
from meshrt.web.tcp.connection import TcpConnection
lazy from meshrt.process.sockets.renewal import Renewable

_HOLD: Final = "TCP server"


class Server:
    """A server that listens on `port` of `host`, or of all addresses if that is empty.

    The port closes when the server's process exits, which is how the test runner stops it. The
    constructor raises `StartupFailure` if the port cannot be opened.

    Attributes:
        port: The port, which the system has chosen if the argument was 0.
    """

    def __init__(
        self,
        wrap: Callable[..., Any],
        start: Callable[..., Any],
        host: str,
        port: int,
        tls: Renewable[ssl.SSLContext] | None,
        *,
        has_lines: bool,
    ) -> None:
        self._wrap = wrap
        self._start = start
        self._has_lines = has_lines
        # The connections whose owners are running, each with the event of its owner's exit.
        self._owned: dict[TcpConnection, trio.Event] = {}
        become_server()
        kind = "TCP" if tls is None else "TCP TLS"
        self._listener = announce(kind, "[::]", current_reactor(), port, self._accept, tls, host)
        self.port = self._listener.port
        scheduler.hold(_HOLD)
        scheduler.before_shutdown(self._drain)
        process = spawn(self._run)
        process.label = f"{kind} server on port {self.port}"
        process.at_exit(self._on_exit)

    def _run(self, me: Process) -> Generator[Any, Any]:
        me.awaiting = self
        yield

    def _on_exit(self, _process: Process) -> None:
        self._stop_accepting()
        scheduler.release(_HOLD)

    def _accept(self, stream: Any) -> None:
        connection = TcpConnection(
            stream, self._wrap, has_lines=self._has_lines, on_release=self._release
        )
        self._owned[connection] = trio.Event()
        spawn(connection.session.start, self._start)

    def _release(self, connection: TcpConnection) -> None:
        self._owned.pop(connection).set()

    def _stop_accepting(self) -> None:
        self._listener.close()
        for handshake in list(self._listener.handshakes):
            handshake.close()

    async def _drain(self) -> None:
        """Send `Close` to the owners, and wait for their exits and their output."""
        if scheduler.exiting:
            # `exit` has stopped all processes. The reactor flushes their output before it closes.
            return
        self._stop_accepting()
        owned = dict(self._owned)
        for connection in owned:
            connection.end_input("shutdown")
        for connection, owner_exit in owned.items():
            await owner_exit.wait()
            await connection.has_closed.wait()
