"""`Ws`: the WebSocket client. Its connections work with the same functions as a server's."""

from __future__ import annotations

from meshrt.library.functions import mesh
from meshrt.values import Err

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Generator
    from typing import Any

    from meshrt.process.api import Process
    from meshrt.values import Variant
    from meshrt.web.websocket.options import Options

_NOT_INSTALLED = "Ws.connect needs websockets 17.4 or later: pip install 'mesh-lang-py[websocket]'"


@mesh(
    "Ws.connect",
    "(String, (Int, String) -> B, L) -> Result<Int, String> "
    "where L: (Int) -> D or (Int, Int, String) -> D",
    suspends=True,
)
def connect(
    me: Process, url: str, on_message: Callable[..., Any], on_close: Callable[..., Any]
) -> Generator[Any, Any, Variant]:
    """Connect to a `ws://` or `wss://` URL, and return a connection for `Ws.send`, `Ws.join` and
    `Ws.close`.

    A new process calls `on_message` with each text message, and finally `on_close`, which may also
    take a code and a reason. The open connection keeps the program alive. Errors have the same
    prefixes as those of `Http.send`. The function needs the extra `websocket`, and returns an `Err`
    without it.

    Example: Ws.connect("file.txt", fn conn, text -> 1 end, fn conn -> 1 end)
        == Err("invalid URL: file.txt")
    """
    from meshrt.web.websocket.options import DEFAULTS

    return (yield from connect_with(me, url, on_message, on_close, DEFAULTS))


@mesh(
    "Ws.connect/4",
    "(String, (Int, String) -> B, L, WsOptions) -> Result<Int, String> "
    "where L: (Int) -> D or (Int, Int, String) -> D",
    suspends=True,
)
def connect_with(
    me: Process,
    url: str,
    on_message: Callable[..., Any],
    on_close: Callable[..., Any],
    options: Options,
) -> Generator[Any, Any, Variant]:
    """Connect like `Ws.connect`, with options from `Ws.options`.

    Allowed origins have no effect on a client.

    Example: Ws.connect("file.txt", fn conn, text -> 1 end, fn conn -> 1 end, Ws.options())
        == Err("invalid URL: file.txt")
    """
    try:
        from meshrt.web.websocket.client import start
    except ImportError as error:
        if (error.name or "").partition(".")[0] != "websockets":
            raise
        return Err(_NOT_INSTALLED)
    return (yield from start(me, url, on_message, on_close, options))
