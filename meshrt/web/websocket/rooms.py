"""Rooms: process groups whose members are WebSocket connections.

On each node, a `Room` is the only member of its group. A sender is paced by the fastest client in
the cluster, and a client that falls too far behind is dropped, so a slow client cannot delay the
others.
"""

import sys
from collections import deque
from collections.abc import Generator, Iterator
from time import monotonic
from typing import Any, Final, cast

from meshrt.process.core.held_effects import held_effects, perform
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending
from meshrt.process.groups import MEMBERS
from meshrt.process.scheduling.parking import parkable, preempt_after_overrun
from meshrt.web.websocket import backpressure
from meshrt.web.websocket.connection_ids import HIGH_WATER_MARK, PEERS, encode
lazy from meshrt.cluster.remote.groups import Groups
lazy from meshrt.process.core.process import Process

# The longest interval in seconds at which a waiting sender checks the backlog of a room.
_CHECK_INTERVAL: Final = 0.05

_MAX_INBOX: Final = 256 << 20
"""The messages of `Ws.broadcast` from other nodes that wait for the slow clients of one room.

Limit (web, bytes): The room stops waiting, and disconnects the clients that fall too far behind.
"""

# The maximum number of rooms in `_unpaced`, which also counts rooms without local members.
_MAX_COUNTED: Final = 4096

_rooms_of: Final[dict[int, dict[str, None]]] = per_run({})
# The number of characters that were broadcast to each room since its backlog was last checked.
_unpaced: Final[dict[str, int]] = per_run({})


class Room:
    """The connections of this node that are in one room.

    A relay process copies the broadcasts of other nodes. It waits for the fastest
    client, because a node that was stalled receives many broadcasts at once.
    """

    def __init__(self) -> None:
        self.numbers: dict[int, None] = {}
        self._inbox: deque[str] = deque()
        self._inbox_size = 0
        self._relay: Process | None = None

    def send(self, message: object) -> None:
        """Accept a broadcast from another node."""
        if not isinstance(message, str):
            return
        self._inbox.append(message)
        self._inbox_size += sys.getsizeof(message)
        if self._relay is None or not self._relay.alive:
            self._relay = spawn(self._run_relay)

    def _run_relay(self, me: Process) -> Generator[Any, Any]:
        def is_ready(allowed: int) -> bool:
            behind = (self.backlog() or 0) - self._inbox_size
            return behind <= allowed or self._inbox_size > _MAX_INBOX

        while self._inbox:
            message = self._inbox.popleft()
            self._inbox_size -= sys.getsizeof(message)
            self.copy(message, 0)
            preempt_after_overrun(me)
            # Senders normally wait before this limit, and they know the clients of all nodes.
            if not is_ready(backpressure.UNSENT // 2):
                for ms in _intervals():
                    yield from me.sleep(ms)
                    if is_ready(0):
                        break
        self._relay = None

    def backlog(self, exclude: int = 0) -> int | None:
        """Return the bytes that are buffered for the fastest client except `exclude`, if any."""
        least = min((PEERS[n].unsent for n in self.numbers if n != exclude), default=None)
        return None if least is None else least + self._inbox_size

    def copy(self, message: str, exclude: int) -> int:
        """Send a message to each client except `exclude`. Return the number that did not get it."""
        failed = 0
        scheduler.publishing = True
        try:
            for peer in [PEERS[number] for number in self.numbers if number != exclude]:
                if peer.unsent:
                    backpressure.drop_if_full(peer)
                if not peer.send_message(message):
                    failed += 1
        finally:
            scheduler.publishing = False
        return failed


def _intervals() -> Iterator[int]:
    """Yield growing intervals in milliseconds between checks of a backlog, for `PEER_TIMEOUT`."""
    end, ms = monotonic() + backpressure.PEER_TIMEOUT, 1
    while monotonic() < end:
        yield ms
        ms = min(2 * ms, round(_CHECK_INTERVAL * 1000))


def _room(name: str) -> Room:
    """Return the room with this name. It is new and empty if it has no members on this node."""
    return cast(Room, next(iter(MEMBERS[name]))) if name in MEMBERS else Room()


def _peers() -> Groups | None:
    api = sys.modules.get("meshrt.cluster.node.api")
    return api.program_node().groups if api is not None and api.self_name() else None


def join(number: int, name: str) -> int:
    """Add a connection to a room. Return 0, or -1 if the connection does not exist.

    After this returns, the connection receives the room's broadcasts from every node.
    """
    if number not in PEERS:
        return -1
    perform(_join, number, name)
    return 0


def _join(number: int, name: str) -> None:
    if number in PEERS:
        room = _room(name)
        room.numbers[number] = None
        MEMBERS[name] = {room: None}
        _rooms_of.setdefault(number, {})[name] = None


def leave(number: int, name: str) -> int:
    """Remove a connection from a room. Return 0, or -1 if the connection does not exist."""
    if number not in PEERS:
        return -1
    perform(_leave, number, name)
    return 0


def _leave(number: int, name: str) -> None:
    if name in _rooms_of.get(number, ()):
        del _rooms_of[number][name]
        _take_out(number, name)


def leave_all(number: int) -> None:
    """Remove a closed connection from all of its rooms."""
    for name in _rooms_of.pop(number, ()):
        _take_out(number, name)


def _take_out(number: int, name: str) -> None:
    numbers = _room(name).numbers
    del numbers[number]
    if not numbers:
        del MEMBERS[name]


def broadcast(name: str, message: str, *, exclude: int = 0) -> int:
    """Send a text message to the members of a room on all nodes, except to `exclude`.

    Returns the number of this node's members that did not get it, or 0 if a key holds it.
    """
    # Waiting comes first. Otherwise concurrent senders could together overflow every client.
    if _unpaced.get(name, 0) > HIGH_WATER_MARK and parkable() is not None:
        _pace(name, exclude)
        _unpaced.pop(name, None)
    if len(_unpaced) > _MAX_COUNTED:
        _unpaced.clear()
    _unpaced[name] = _unpaced.get(name, 0) + len(message)
    peers, failed = _peers(), 0
    if (held := held_effects()) is None:
        failed = _deliver(peers, name, message, exclude)
    else:
        encode(message)
        if peers is not None:
            peers.check(name, message)
        held.add(_deliver, peers, name, message, exclude)
    if scheduler.overrun is not None:
        preempt_after_overrun(parkable())
    if peers is not None:
        peers.pace()
    return failed


def _deliver(peers: Groups | None, name: str, message: str, exclude: int) -> int:
    if peers is not None:
        peers.forward(name, message)
    return _room(name).copy(message, exclude)


@Suspending
def _pace(me: Process, name: str, exclude: int) -> Generator[Any, Any]:
    """If all clients of a room are behind, wait until one catches up, or for `PEER_TIMEOUT`."""
    allowed = HIGH_WATER_MARK
    for ms in _intervals():
        # The first sleep lets the sockets of slower clients be written.
        yield from me.sleep(ms)
        peers = _peers()
        remote = [] if peers is None else (yield from peers.backlogs(me, name))
        local_backlog = _room(name).backlog(exclude)
        if min(remote if local_backlog is None else [local_backlog, *remote], default=0) <= allowed:
            return
        allowed = 0
