"""`WsClient`: a WebSocket client that a process polls with `recv`. Prefer `Ws.connect`.

Options and connections are Int handles. Each setter modifies the options and returns their handle.
"""

lazy from collections.abc import Generator
lazy from secrets import randbelow
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import Err, Ok
lazy from meshrt.process.api import Process
lazy from meshrt.values import Variant
lazy from meshrt.web.client.errors import out_of_range
lazy from meshrt.web.websocket.client import start
lazy from meshrt.web.websocket.installation import missing_package
lazy from meshrt.web.websocket.polled import CONNECTIONS, PolledConnection
lazy from meshrt.web.websocket.polled_options import UNUSED, PolledOptions, create_options

_UNKNOWN = "closed or unknown WebSocket handle"
_MILLION = 1_000_000


@mesh("WsClient.options", "() -> Int", process=True)
def options() -> int:
    """Create the default options for one call of `WsClient.connect`, and return their handle.

    A node keeps only the last 65536 options that have not been used.

    Example: let settings = WsClient.options() |> WsClient.queue_capacity(1000)
    """
    return create_options()


def _builder(handle: int) -> PolledOptions:
    """Return a handle's options, or throwaway ones. Only `connect` reports an invalid handle."""
    return UNUSED.get(handle) or PolledOptions()


@mesh("WsClient.connect_timeout", "(Int, Int) -> Int", process=True)
def connect_timeout(options: int, ms: int) -> int:
    """Limit the time to connect, with all handshakes, to 1 to 120000 ms. The default is 10000.

    Example: WsClient.options() |> WsClient.connect_timeout(2000)
    """
    _builder(options).connect_timeout = ms
    return options


@mesh("WsClient.heartbeat_timeout", "(Int, Int) -> Int", process=True)
def heartbeat_timeout(options: int, ms: int) -> int:
    """Set the time for which the server may be silent, from 1000 to 300000 ms.

    The default is 30000. The client sends a ping after half of it. If nothing arrives in the other
    half, the connection fails with an error that starts with `TIMEOUT: `.

    Example: WsClient.options() |> WsClient.heartbeat_timeout(5000)
    """
    _builder(options).heartbeat_timeout = ms
    return options


@mesh("WsClient.max_message_bytes", "(Int, Int) -> Int", process=True)
def max_message_bytes(options: int, size: int) -> int:
    """Limit the messages in both directions to `size` bytes, up to 16 MiB. The default is 1 MiB.

    Sending a larger message is an `Err`. If the server sends one, the connection fails.

    Example: WsClient.options() |> WsClient.max_message_bytes(65536)
    """
    _builder(options).max_message_bytes = size
    return options


@mesh("WsClient.queue_capacity", "(Int, Int) -> Int", process=True)
def queue_capacity(options: int, count: int) -> int:
    """Limit the unread messages to 1 to 65536. The default is 256.

    If one more arrives, the client disconnects with code 1008. `WsClient.recv` returns the queued
    messages, and then an error that starts with `BACKPRESSURE`.

    Example: WsClient.options() |> WsClient.queue_capacity(1000)
    """
    _builder(options).queue_capacity = count
    return options


@mesh("WsClient.connect", "(String, Int) -> Result<Int, String>", suspends=True)
def connect(me: Process, url: str, options: int) -> Generator[Any, Any, Variant]:
    """Connect to a `ws://` or `wss://` URL, and return a handle for any process of this node.

    The call uses up the options, and returns `Err` if one is invalid. Its other errors are those of
    `Ws.connect`, which delivers messages to the mailbox instead, and slows down a fast server.

    The connection does not keep the program alive. It closes with code 1001 when the program exits,
    or 60 seconds after all processes that have used it have exited.

    Example: let connection = WsClient.connect("wss://example.com/live", WsClient.options())?
    """
    limits = UNUSED.pop(options, None)
    if limits is None:
        return Err("used or unknown WebSocket options handle")
    if problem := limits.problem():
        return Err(problem)
    try:
        # The first use of the name imports the package.
        connection = PolledConnection(me, limits)
    except ImportError as error:
        return missing_package("WsClient.connect", error)
    return (yield from start(me, url, connection))


def _find(handle: int) -> PolledConnection | None:
    try:
        return CONNECTIONS.get(handle)
    except ImportError:
        # Without `websockets`, no handle is valid.
        return None


@mesh("WsClient.send_text", "(Int, String) -> Result<(), String>", suspends=True)
def send_text(me: Process, connection: int, text: str) -> Generator[Any, Any, Variant]:
    """Send a text message. Returns `Err` if it is too large, or if the connection is closed.

    The call waits while over 1 MiB is unsent. A server that reads nothing for 10 seconds is
    disconnected.

    Example: WsClient.send_text(connection, "hello")  # => Ok(())
    """
    return (yield from _send(me, connection, text))


@mesh("WsClient.send_bytes", "(Int, Bytes) -> Result<(), String>", suspends=True)
def send_bytes(me: Process, connection: int, data: bytes) -> Generator[Any, Any, Variant]:
    """Send a binary message, like `WsClient.send_text`.

    Example: WsClient.send_bytes(connection, image)  # => Ok(())
    """
    return (yield from _send(me, connection, data))


def _send(me: Process, connection: int, message: str | bytes) -> Generator[Any, Any, Variant]:
    link = _find(connection)
    return Err(_UNKNOWN) if link is None else (yield from link.send(me, message))


@mesh("WsClient.recv", "(Int, Int) -> Result<WsMessage, String>", suspends=True)
def recv(me: Process, connection: int, ms: int) -> Generator[Any, Any, Variant]:
    """Return the next message, or `Err("TIMEOUT: WebSocket receive")` after `ms` milliseconds.

    With 0, the call does not wait. The `kind` of a message is `"text"`, `"binary"` or `"close"`,
    and only the last has a `close_code` and a `close_reason`. A connection that fails without the
    server's close frame is an `Err`, after its queued messages. It is also an `Err` to call this
    while another process is waiting in it.

    Example: WsClient.send_text(connection, "hello")?
             WsClient.recv(connection, 5000)?.data.to_string()  # => Ok("hello")
    """
    link = _find(connection)
    return Err(_UNKNOWN) if link is None else (yield from link.receive(me, ms))


@mesh("WsClient.close", "(Int, Int, String) -> Result<(), String>", process=True)
def close(connection: int, code: int, reason: str) -> Variant:
    """Close the connection after the messages that were sent, and discard the unread ones.

    `code` is 1000 to 1003, 1007 to 1014, or 3000 to 4999, and `reason` has at most 123 bytes.
    Otherwise the call returns `Err`, and the connection stays open.

    Example: WsClient.close(connection, 1000, "done")  # => Ok(())
    """
    link = _find(connection)
    return Err(_UNKNOWN) if link is None else link.close(code, reason)


@mesh("WsClient.reconnect_delay", "(Int, Int, Int, Int) -> Result<Int, String>")
def reconnect_delay(attempt: int, base_ms: int, max_ms: int, jitter_ppm: int) -> Variant:
    """Return the milliseconds to wait before a reconnection: `base_ms` times 2^`attempt`.

    The delay is capped at `max_ms`, moved up or down at random by at most `jitter_ppm` millionths
    of itself, and capped again. Returns `Err` unless `attempt` is from 0 to 62, `base_ms` from 1
    to `max_ms`, and `jitter_ppm` from 0 to 1000000.

    Example: WsClient.reconnect_delay(3, 100, 5000, 0)  # => Ok(800)
    """
    if problem := (
        out_of_range("WsClient.reconnect_delay: attempt", attempt, 0, 62)
        or out_of_range("WsClient.reconnect_delay: base_ms", base_ms, 1, max_ms)
        or out_of_range("WsClient.reconnect_delay: jitter_ppm", jitter_ppm, 0, _MILLION)
    ):
        return Err(problem)
    delay = min(base_ms << attempt, max_ms)
    spread = delay * jitter_ppm // _MILLION
    return Ok(min(delay - spread + randbelow(2 * spread + 1), max_ms))
