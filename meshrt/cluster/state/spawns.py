"""Pending remote spawns.

A request fails when its session closes. If the reply arrives after the timeout, the new process is
killed. If the requester of a linked spawn exits while it waits, the process receives the signal
that the link would have delivered. An unlinked process continues to run if the reply is lost.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from meshrt.cluster.state.effects import (
    NOCONNECTION,
    AddLink,
    Emit,
    Report,
    Resolve,
    Transmit,
)
from meshrt.cluster.state.session import Session, Sessions
from meshrt.cluster.state.timeouts import Timeouts
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import Exit, Spawn, SpawnReply, WireReason


@dataclass(slots=True)
class Request:
    """A pending spawn.

    `key` is None if the requester is no longer waiting. `reason` is then its exit reason, or None
    if the request has timed out.
    """

    key: int | None
    session: Session
    spawn: Spawn
    reason: WireReason | None = None


class SpawnRequests:
    """The pending spawns. `timeout` is the maximum gap between a peer's replies, in seconds."""

    def __init__(
        self, emit: Emit, sessions: Sessions, own_pid: Callable[[int], PidTriple], timeout: float
    ) -> None:
        self._emit = emit
        self._sessions = sessions
        self._own_pid = own_pid
        self._timeouts = Timeouts(timeout)
        self._requests: dict[int, Request] = {}
        self._of_requester: dict[int, dict[int, Request]] = {}
        self._count = 0

    def start(
        self,
        key: int,
        node: str,
        requester: int,
        linked: bool,
        function: tuple[str, int, str],
        args: tuple[Any, ...],
        now: float,
    ) -> int | None:
        """Spawn `function` (name, arity, signature) on `node` for the local process `requester`.

        `key` is resolved with a `PidTriple`, or with the `WireReason` of the failure. Returns the
        request number for `withdraw`, or None if the node is not connected.
        """
        session = self._sessions.find(node)
        if session is None:
            self._emit(Report(f"spawn on {node} failed: not connected"))
            self._emit(Resolve(key, NOCONNECTION))
            return None
        self._count += 1
        name, arity, signature = function
        spawn = Spawn(self._count, self._own_pid(requester), linked, name, arity, signature, args)
        request = self._requests[self._count] = Request(key, session, spawn)
        self._of_requester.setdefault(requester, {})[self._count] = request
        self._timeouts.begin(session, self._count, now)
        self._emit(Transmit(session.connection, spawn))
        return self._count

    def withdraw(self, request: int) -> None:
        """Discard a request that could not be sent."""
        withdrawn = self._requests.pop(request, None)
        if withdrawn is not None:
            self._release(request, withdrawn)

    def _release(self, number: int, request: Request, now: float | None = None) -> None:
        """Stop waiting for a request. `now` is the time of the reply, if one arrived."""
        self._timeouts.end(request.session, number, now)
        requester = request.spawn.requester.number
        waiting = self._of_requester.get(requester)
        if waiting is not None and waiting.pop(number, None) is not None and not waiting:
            del self._of_requester[requester]

    def on_reply(self, session: Session, reply: SpawnReply, now: float) -> None:
        """Handle the peer's reply to a spawn request."""
        request = self._requests.get(reply.request)
        if request is None or request.session is not session:
            return
        del self._requests[reply.request]
        self._release(reply.request, request, now)
        spawn = request.spawn
        if not reply.ok:
            if request.key is not None:
                self._emit(Report(f"spawn on {session.name} failed: {reply.text}"))
                self._emit(Resolve(request.key, WireReason("error", f"refused: {reply.text}")))
            return
        child = session.triple(reply.number)
        if request.key is None:
            if request.reason is None:
                signal = Exit(spawn.requester, child, WireReason("killed", "killed"), False)
                self._emit(Transmit(session.connection, signal))
            elif spawn.linked:
                signal = Exit(spawn.requester, child, request.reason, True)
                self._emit(Transmit(session.connection, signal))
            return
        if spawn.linked:
            session.links.add_link(spawn.requester.number, reply.number)
            self._emit(AddLink(spawn.requester.number, child))
        self._emit(Resolve(request.key, child))

    def session_closed(self, session: Session) -> None:
        """Fail all requests on a closed session."""
        for number, request in list(self._requests.items()):
            if request.session is not session:
                continue
            del self._requests[number]
            self._release(number, request)
            if request.key is None:
                continue
            self._emit(Report(f"spawn on {session.name} failed: the connection was lost"))
            self._emit(Resolve(request.key, NOCONNECTION))

    def process_exited(self, number: int, reason: WireReason) -> None:
        """Abandon the pending requests of the local process `number`, which has exited."""
        for request in self._of_requester.pop(number, {}).values():
            request.key, request.reason = None, reason

    def tick(self, now: float) -> None:
        """Fail the requests that have timed out."""
        for number in self._timeouts.overdue(now):
            request = self._requests[number]
            self._release(number, request)
            if request.key is not None:
                text = f"timed out after {self._timeouts.seconds:g} s"
                self._emit(Report(f"spawn on {request.session.name} failed: {text}"))
                self._emit(Resolve(request.key, NOCONNECTION))
                request.key = None

    def next_deadline(self) -> float | None:
        """Return the time at which `tick` must next run, or None."""
        return self._timeouts.next_deadline()
