"""Pending remote calls of functions and services.

As with Erlang's `erpc`, a function runs in its own process on the remote node. The caller receives
the return value or one of these errors:

    panic: TEXT      The function panicked.
    exit: TEXT       An exit signal terminated its process.
    refused: TEXT    The remote node has no such function, or cannot send the result.
    noconnection     The node is unreachable or was lost. The function may have run.
    timeout          No reply arrived in time. The function may still be running.

A call fails when its session closes, and late replies are dropped. Remote service calls use the
same reply message and follow the same rules.
"""

from __future__ import annotations

from dataclasses import dataclass
from heapq import heapify, heappop, heappush
from math import inf
from typing import Any

from meshrt.node.state.effects import NOCONNECTION, Emit, Resolve, StartCall, Transmit
from meshrt.node.state.session import Session
from meshrt.node.wire.messages import Call, CallReply, PidTriple, Request

TIMEOUT = "timeout"

# A deadline heap of up to this size is not rebuilt to remove finished calls.
_SMALL_HEAP = 64


@dataclass(slots=True)
class Waiting:
    """A pending call, which resolves `key`. `session` is None for a call to this node."""

    key: int
    session: Session | None


class CallRequests:
    """The pending calls of this node."""

    def __init__(self, emit: Emit) -> None:
        self._emit = emit
        self._calls: dict[int, Waiting] = {}
        # A heap of (deadline, request number). Finished calls are removed lazily.
        self._deadlines: list[tuple[float, int]] = []
        self._count = 0

    def start(
        self,
        key: int,
        session: Session | None,
        requester: int,
        function: tuple[str, int, str, str],
        args: tuple[Any, ...],
        deadline: float,
    ) -> int:
        """Call `function` (name, arity, signature, result type) for the local process `requester`.

        Returns the request number. `key` is later resolved with a `CallReply`.
        """
        request = self._expect(key, session, deadline)
        name, arity, signature, result = function
        call = Call(request, requester, name, arity, signature, result, args)
        if session is None:
            self._emit(StartCall(None, call))
        else:
            self._emit(Transmit(session.connection, call))
        return request

    def ask(
        self,
        key: int,
        session: Session,
        requester: int,
        service: PidTriple,
        handler: tuple[str, str, str],
        args: tuple[Any, ...],
        deadline: float,
    ) -> int:
        """Call `handler` of the remote service `service` for the local process `requester`.

        `handler` is (service name, handler name, signature). Returns the request number. `key` is
        later resolved with a `CallReply`.
        """
        request = self._expect(key, session, deadline)
        message = Request(request, requester, service.number, service.creation, *handler, args)
        self._emit(Transmit(session.connection, message))
        return request

    def _expect(self, key: int, session: Session | None, deadline: float) -> int:
        self._count += 1
        self._calls[self._count] = Waiting(key, session)
        deadlines = self._deadlines
        if deadline < inf:
            heappush(deadlines, (deadline, self._count))
        if len(deadlines) > _SMALL_HEAP and len(deadlines) > 2 * len(self._calls):
            deadlines[:] = [entry for entry in deadlines if entry[1] in self._calls]
            heapify(deadlines)
        return self._count

    def withdraw(self, request: int) -> None:
        """Discard a request that could not be sent."""
        self._calls.pop(request, None)

    def answered(self, session: Session | None, reply: CallReply) -> None:
        """Resolve the call that `reply` belongs to, if it is still pending."""
        waiting = self._calls.get(reply.request)
        if waiting is not None and waiting.session is session:
            del self._calls[reply.request]
            self._emit(Resolve(waiting.key, reply))

    def fail(self, key: int, text: str) -> None:
        """Resolve `key` with the error `text`."""
        self._emit(Resolve(key, CallReply(0, False, None, text)))

    def session_closed(self, session: Session | None) -> None:
        """Fail all calls on `session` with `noconnection`. None selects the calls to this node."""
        for request, waiting in list(self._calls.items()):
            if waiting.session is session:
                del self._calls[request]
                self.fail(waiting.key, NOCONNECTION.text)

    def tick(self, now: float) -> None:
        """Fail the calls that have timed out."""
        while (due := self.next_deadline()) is not None and due <= now:
            _, request = heappop(self._deadlines)
            self.fail(self._calls.pop(request).key, TIMEOUT)

    def next_deadline(self) -> float | None:
        """Return the time at which `tick` must next run, or None."""
        deadlines = self._deadlines
        while deadlines and deadlines[0][1] not in self._calls:
            heappop(deadlines)
        return deadlines[0][0] if deadlines else None
