"""The numbers by which programs know WebSocket connections: never used twice, valid in all
processes of the node."""

from __future__ import annotations

from itertools import count

from meshrt.process.core.run_state import per_run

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


def send(number: int, text: str, binary: bool = False) -> int:
    """Send a message, when the other side has read enough of what came before: 0, or -1 if there is
    no such connection."""
    peer = PEERS.get(number)
    if peer is None:
        return -1
    if peer.behind > AHEAD:
        from meshrt.web.websocket.backpressure import wait

        wait(peer)
    return 0 if peer.say(text, binary) else -1
