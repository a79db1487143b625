"""`Ws`: a WebSocket server. Connections are known by numbers, in all processes of a node."""

from __future__ import annotations

from meshrt.library import mesh
from meshrt.web.websocket.connection_ids import PEERS
from meshrt.web.websocket.connection_ids import send as say

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Generator
    from typing import Any

    from meshrt.process import Process

_CALLBACKS = (
    "where C: (Int) -> A or (Int, String, Map<String, String>) -> A, "
    "L: (Int) -> D or (Int, Int, String) -> D"
)


@mesh("Ws.serve", f"(C, (Int, String) -> B, L, Int) -> () {_CALLBACKS}", process=True)
def serve(
    on_connect: Callable[..., Any],
    on_message: Callable[..., Any],
    on_close: Callable[..., Any],
    port: int,
) -> None:
    """Listens on a port from now on, and keeps the program alive. For each connection a process
    calls `on_connect` with its number (and, if the function takes them, the request's target and
    headers; it refuses the connection by giving 0), `on_message` with the number and each text in
    order, and `on_close` with the number (and a code and a reason).

    Example: Ws.serve(fn conn -> 1 end, fn conn, text -> Ws.send(conn, text) end,
        fn conn -> 1 end, 65536) == ()
    """
    from meshrt.web.websocket.connection import Callbacks
    from meshrt.web.websocket.server import serve

    serve(Callbacks(on_connect, on_message, on_close), port)


@mesh(
    "Ws.serve_tls",
    f"(C, (Int, String) -> B, L, Int, String, String) -> () {_CALLBACKS}",
    process=True,
)
def serve_tls(
    on_connect: Callable[..., Any],
    on_message: Callable[..., Any],
    on_close: Callable[..., Any],
    port: int,
    certificate: str,
    key: str,
) -> None:
    """As `Ws.serve`, encrypted. The last two are the files of the certificate chain and of its
    private key, in PEM.

    Example: Ws.serve_tls(fn conn -> 1 end, fn conn, text -> 1 end,
        fn conn -> 1 end, 0, "none", "none") == ()
    """
    from meshrt.sockets.tls import context
    from meshrt.web.websocket.connection import Callbacks
    from meshrt.web.websocket.server import serve

    tls = context(certificate, key)
    if tls is not None:
        serve(Callbacks(on_connect, on_message, on_close), port, tls)


@mesh("Ws.send", "(Int, String) -> Int", process=True, parks=True)
def send(conn: int, text: str) -> int:
    """Sends a message to a connection: 0, or -1 if it has ended. Waits while the other side is
    behind with reading.

    Example: Ws.send(0, "anybody there?") == -1
    """
    peer = PEERS.get(conn)
    if peer is None or peer.unsent:
        return say(conn, text)
    return 0 if peer.say(text) else -1


@mesh("Ws.send_binary", "(Int, String) -> Int", process=True, parks=True)
def send_binary(conn: int, text: str) -> int:
    """As `Ws.send`, but the client gets the bytes of the text.

    Example: Ws.send_binary(0, "anybody there?") == -1
    """
    return say(conn, text, True)


@mesh("Ws.close", "(Int) -> Int", process=True)
def close(conn: int) -> int:
    """Ends a connection: 0, or -1 if it has ended before.

    Example: Ws.close(0) == -1
    """
    peer = PEERS.get(conn)
    if peer is None:
        return -1
    peer.leave(1000, "")
    return 0


@mesh("Ws.join", "(Int, String) -> Int", suspends=True)
def join(me: Process, conn: int, room: str) -> Generator[Any, Any, int]:
    """Puts a connection into a room: 0, or -1 if it has ended. It hears what is said there from
    then on, on all connected nodes.

    Example: Ws.join(0, "kitchen") == -1
    """
    from meshrt.web.websocket.rooms import join

    return (yield from join(me, conn, room))


@mesh("Ws.leave", "(Int, String) -> Int", process=True)
def leave(conn: int, room: str) -> int:
    """Takes a connection out of a room: 0, or -1 if it has ended.

    Example: Ws.leave(0, "kitchen") == -1
    """
    from meshrt.web.websocket.rooms import leave

    return leave(conn, room)


@mesh("Ws.broadcast", "(String, String) -> Int", process=True, parks=True)
def broadcast(room: str, text: str) -> int:
    """Sends a message to all connections in a room, on all connected nodes: how many of this node
    did not get it. Waits while one of them is behind with reading, but for no more than 10 seconds:
    then that connection ends.

    Example: Ws.broadcast("an empty room", "anybody there?") == 0
    """
    from meshrt.web.websocket.rooms import broadcast

    return broadcast(room, text)


@mesh("Ws.broadcast_except", "(String, String, Int) -> Int", process=True, parks=True)
def broadcast_except(room: str, text: str, conn: int) -> int:
    """As `Ws.broadcast`, but for one connection.

    Example: Ws.broadcast_except("an empty room", "anybody there?", 0) == 0
    """
    from meshrt.web.websocket.rooms import broadcast

    return broadcast(room, text, but=conn)
