"""WebSocket connection IDs. An ID is never reused, and is valid in every process of the node."""

from meshrt.process.core.run_state import per_run
from meshrt.process.core.unique_ids import new_id
from meshrt.values import Panic
lazy from meshrt.process.core.held_effects import held_effects
lazy from meshrt.web.websocket.backpressure import Peer, wait

HIGH_WATER_MARK = 1 << 20
"""The output that waits for the peer of a connection of `Ws.serve` or `WsClient`.

Limit (web, bytes): The sender blocks until the peer catches up. `Ws.broadcast` waits only if all
clients of the room are that far behind.
"""

PEERS: dict[int, Peer] = per_run({})
"""The open connections, by ID."""


def enter(peer: Peer) -> int:
    """Register a new connection and return its ID."""
    number = new_id()
    PEERS[number] = peer
    return number


def encode(text: str) -> bytes:
    """Return the UTF-8 of a message. Panics if `text` contains a lone surrogate."""
    try:
        return text.encode()
    except UnicodeEncodeError:
        raise Panic("a WebSocket text message must be valid Unicode; use `Binary`") from None


def send(number: int, message: str | bytes) -> int:
    """Send a text or binary message, waiting while the peer's output buffer is full.

    Returns 0, or -1 if the connection is closed.
    """
    peer = PEERS.get(number)
    if peer is None:
        return -1
    if peer.unsent > HIGH_WATER_MARK:
        wait(peer)
    if (held := held_effects()) is not None:
        if isinstance(message, str):
            encode(message)
        held.add(send, number, message)
        return 0
    return 0 if peer.send_message(message) else -1
