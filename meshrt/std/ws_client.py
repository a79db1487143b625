"""`Ws`: the WebSocket client."""

lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
lazy from meshrt.process.api import Process
lazy from meshrt.values import Variant
lazy from meshrt.web.websocket.client import OutboundConnection, start
lazy from meshrt.web.websocket.installation import missing_package
lazy from meshrt.web.websocket.options import DEFAULTS, Options


@mesh(
    "Ws.connect",
    "(String, (Frame) -> M) -> Result<Pid<Frame>, String>",
    suspends=True,
    options=("options",),
)
def connect(
    me: Process, url: str, wrap: Callable[..., Any], options: Options | None = None
) -> Generator[Any, Any, Variant]:
    """Connect to a `ws://` or `wss://` URL, and return the socket. The calling process owns it.

    The owner receives `wrap(frame)` as for `Ws.upgrade`, and its exit closes the socket. It keeps
    running after `Close`, so it can own many sockets. The call is allowed where `receive` is, and
    in a service that has a `receive`. `options:` takes subprotocols and a size limit.

    An open socket keeps the program alive. Errors have the same prefixes as those of `Http.send`.
    The function needs the extra `websocket`, and returns an `Err` without it.

    Example: let socket = Ws.connect("wss://example.com/live", Socket)?
             send(socket, Text("hello"))
             receive do event -> event end  # => Socket(Text("hello"))
    """
    try:
        # The first use of the name imports the package.
        connection = OutboundConnection(me, wrap, options or DEFAULTS)
    except ImportError as error:
        return missing_package("Ws.connect", error)
    return (yield from start(me, url, connection))
