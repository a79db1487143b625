"""The numbers by which programs know WebSocket connections: never used twice, valid in all
processes of the node."""

from __future__ import annotations

from itertools import count

from meshrt.process.core.run_state import per_run
from meshrt.values import Panic

TYPE_CHECKING = False
if TYPE_CHECKING:
    from meshrt.web.websocket.backpressure import Peer

AHEAD = 1 << 20
"""How many bytes may wait to be read before whoever says more has to wait."""

PEERS: dict[int, Peer] = per_run({})
"""The connections that are open."""

_numbers = count(1)


def enter(peer: Peer) -> int:
    """The number of a new connection."""
    number = next(_numbers)
    PEERS[number] = peer
    return number


def encode(text: str) -> bytes:
    """Return the UTF-8 of a message. Panics if `text` contains a lone surrogate."""
    try:
        return text.encode()
    except UnicodeEncodeError:
        raise Panic("a WebSocket text message must be valid Unicode; use Ws.send_bytes") from None


def send(number: int, message: str | bytes) -> int:
    """Send a text or binary message, waiting while the peer is behind.

    Returns 0, or -1 if the connection is closed."""
    peer = PEERS.get(number)
    if peer is None:
        return -1
    if peer.behind > AHEAD:
        from meshrt.web.websocket.backpressure import wait

        wait(peer)
    return 0 if peer.say(message) else -1
