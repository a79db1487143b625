"""Rooms: groups of WebSocket connections that receive the same broadcasts.

A room exists while it has members. Each node tracks its own members and runs a listener process for
broadcasts from other nodes. The listener is in the global registry under a name that includes the
node's name. For backpressure, a busy sender periodically waits until each listener acknowledges
that its members have caught up. It does not wait for a hung node, whose messages stay queued.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Generator
from itertools import count
from time import monotonic
from typing import TYPE_CHECKING, Any, Final

from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.reason import SHUTDOWN
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.web.websocket.backpressure import (
    Backlog,
    catching_up,
    checkpoint,
    let_others_run,
    wait_for_all,
)
from meshrt.web.websocket.connection_ids import HIGH_WATER_MARK, PEERS

if TYPE_CHECKING:
    from meshrt.process.core.timers import Timer
    from meshrt.web.websocket.backpressure import Peer

# Each member gets its own copy of a message. After this many bytes, other processes may run.
_COPIED_AT_ONCE: Final = 4 << 20

# The interval in seconds at which a waiting sender checks that the other nodes are responsive.
_CHECK_INTERVAL: Final = 0.25


class _PendingAck:
    """A pending request for another node to acknowledge that its room members have caught up."""

    behind = 0

    def __init__(self, node: str) -> None:
        self.node = node
        self.backlog = Backlog()
        self.backlog.since = monotonic()

    def give_up(self) -> None:
        """Stop waiting for a node that is slow or disconnected."""
        self.backlog.clear()


class _Relay:
    """The state of forwarding between this node and the others.

    Attributes:
        listener: The process that receives broadcasts from other nodes.
        known_as: The name of this node when the listener was started.
        sent: The number of characters sent to other nodes since the last backpressure request.
        waiting: The processes that wait until the listener is registered, or None once it is.
    """

    def __init__(self) -> None:
        self.clear()

    def clear(self) -> None:
        """Return to the state of a program that is not a node."""
        self.listener: Process | None = None
        self.known_as = ""
        self.sent = 0
        self.waiting: list[Process] | None = None


_relay: Final = per_run(_Relay())
_rooms: Final[dict[str, dict[int, None]]] = per_run({})
_rooms_of: Final[dict[int, set[str]]] = per_run({})

# The backpressure requests that other nodes have not acknowledged yet.
_pending_acks: Final[dict[int, _PendingAck]] = per_run({})
_numbers: Final = count()


def join(me: Process, number: int, room: str) -> Generator[Any, Any, int]:
    """Add a connection to a room. Return 0, or -1 if the connection does not exist.

    After this returns, the connection receives the room's broadcasts from every node.
    """
    if number not in PEERS:
        return -1
    _rooms.setdefault(room, {})[number] = None
    _rooms_of.setdefault(number, set()).add(room)
    _listen()
    if _relay.waiting is not None:
        _relay.waiting.append(me)
        me.awaiting = _relay.waiting
        yield
    return 0


def leave(number: int, room: str) -> int:
    """Remove a connection from a room. Return 0, or -1 if the connection does not exist."""
    if number not in PEERS:
        return -1
    if room in _rooms_of.get(number, ()):
        _rooms_of[number].discard(room)
        _take_out(number, room)
    return 0


def leave_all(number: int) -> None:
    """Remove a closed connection from all of its rooms."""
    for room in _rooms_of.pop(number, ()):
        _take_out(number, room)


def _take_out(number: int, room: str) -> None:
    members = _rooms[room]
    del members[number]
    if not members:
        del _rooms[room]


def broadcast(room: str, message: str | bytes, *, but: int = 0) -> int:
    """Send a text or binary message to the members of a room on all nodes, except to `but`.

    Returns the number of this node's members that did not get it.
    """
    _listen()
    if _relay.known_as:
        api = sys.modules["meshrt.node.api"]
        for node in api.nodes():
            api.post(_name_at(node), (room, message))
        _relay.sent += len(message)
        if _relay.sent > HIGH_WATER_MARK:
            _relay.sent = 0
            _wait_for_others(room)
    return _broadcast_here(room, message, but, let_others_run)


def _wait_for_others(room: str) -> None:
    """Wait until the members of `room` on all responsive nodes have caught up."""
    asked = {}
    hung = []
    api = sys.modules["meshrt.node.api"]
    for node in api.nodes():
        number = next(_numbers)
        if not api.is_responsive(node):
            hung.append(node)
        # A node without a listener has no rooms and would never reply.
        elif api.post(_name_at(node), (room, _relay.listener, number)):
            asked[number] = _pending_acks[number] = _PendingAck(node)

    timer: Timer

    def check(_timer: Timer) -> None:
        nonlocal timer
        timer = scheduler.timers.start(monotonic() + _CHECK_INTERVAL, check)
        for ack in asked.values():
            if ack.backlog.since and not api.is_responsive(ack.node):
                ack.give_up()

    timer = scheduler.timers.start(monotonic() + _CHECK_INTERVAL, check)
    try:
        wait_for_all([*asked.values()])
    finally:
        scheduler.timers.cancel(timer)
        for number in asked:
            del _pending_acks[number]
    for node in hung:
        api.limit_backlog(node)


def _answer(me: Process, room: str, asking: Pid, number: int) -> Generator[Any, Any, None]:
    """Reply once the room has caught up. Runs in its own process, so other rooms do not wait."""
    yield from catching_up(me, _behind(room))
    asking.send(number)


def _behind(room: str, but: int = 0) -> list[Peer]:
    return [peer for peer in _members(room, but) if peer.unsent and peer.behind > HIGH_WATER_MARK]


def _broadcast_here(room: str, message: str | bytes, but: int, pause: Callable[[], None]) -> int:
    behind = _behind(room, but)
    if behind:
        wait_for_all(behind)
    failed = copied = 0
    for peer in _members(room, but):
        if copied > _COPIED_AT_ONCE:
            copied = 0
            pause()
        failed += not peer.send_message(message)
        copied += len(message)
    return failed


def _members(room: str, but: int) -> list[Peer]:
    return [PEERS[number] for number in _rooms.get(room, ()) if number != but]


def _name_at(node: str) -> str:
    return f"Ws.rooms {node}"


def _listen() -> None:
    """Start, restart or stop the listener to match the current name of this node."""
    api = sys.modules.get("meshrt.node.api")
    name = "" if api is None else api.self_name()
    if name == _relay.known_as and (
        not name or (_relay.listener is not None and _relay.listener.alive)
    ):
        return
    if _relay.listener is not None and _relay.listener.alive:
        _relay.listener.interrupt(SHUTDOWN)
    _resume_waiters()
    _relay.known_as = name
    _relay.listener = None
    if name:
        _relay.waiting = []
        _relay.listener = spawn(_run_listener, name)


def _resume_waiters() -> None:
    """Resume the processes that wait for the listener to be registered."""
    waiting, _relay.waiting = _relay.waiting, None
    for process in waiting or ():
        process.answer(waiting, None)


def _run_listener(me: Process, node: str) -> Generator[Any, Any, None]:
    """Register the listener of this node, and handle the messages of other nodes."""
    register = sys.modules["meshrt.node.api"].register
    undecided = 2
    code = yield from register(me, _name_at(node), me)
    _resume_waiters()
    while code == undecided:
        code = yield from register(me, _name_at(node), me)
    while True:
        match (yield from me.receive()):
            case (str(room), str() | bytes() as message):
                _broadcast_here(room, message, 0, checkpoint)
            case (str(room), Pid() as asking, int(number)):
                spawn(_answer, room, asking, number)
            case int(number) if number in _pending_acks:
                _pending_acks[number].backlog.clear()
