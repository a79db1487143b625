"""`Ws`: connections to WebSocket servers. Their numbers serve where those of a server's clients
do."""

from __future__ import annotations

from meshrt.library import mesh

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Generator
    from typing import Any

    from meshrt.process import Process
    from meshrt.values import Variant


@mesh(
    "Ws.connect",
    "(String, (Int, String) -> B, L) -> Result<Int, String> "
    "where L: (Int) -> D or (Int, Int, String) -> D",
    suspends=True,
)
def connect(
    me: Process, url: str, on_message: Callable[..., Any], on_close: Callable[..., Any]
) -> Generator[Any, Any, Variant]:
    """Connects to a server, by a URL that begins with `ws://` or `wss://`: a number for `Ws.send`,
    `Ws.join` and `Ws.close`. A process of its own calls `on_message` with the number and each text
    in order, and at last `on_close` with the number (and a code and a reason; 1006 if the
    connection was lost). The program stays alive meanwhile. Errors begin as those of `Http.send`
    do.

    Example: Ws.connect("file.txt", fn conn, text -> 1 end, fn conn -> 1 end)
        == Err("invalid URL: file.txt")
    """
    from meshrt.web.websocket.client import start

    return (yield from start(me, url, on_message, on_close))
