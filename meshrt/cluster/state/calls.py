"""Pending remote calls of functions and services.

As with Erlang's `erpc`, a function runs in its own process on the remote node. The caller receives
the return value or one of these errors:

    panic: TEXT      The function panicked.
    exit: TEXT       An exit signal terminated its process.
    refused: TEXT    The remote node is stopping, has no such function, or cannot send the result.
    noconnection     The node is unreachable or was lost. The function may have run.
    timeout          No reply arrived in time. The function may still be running.

These strings are for programs. The runtime decides by the `CallStatus` of the reply.

A call fails when its session closes, and late replies are dropped. Remote service calls use the
same reply message and follow the same rules.

Like messages for processes, requests and replies do not travel as effects. The caller sends its
request and records it with `expect`, and `meshrt.cluster.remote.receiving` passes each reply to
`finish`. The key of a call is also its request number on the wire.
"""

from heapq import heapify, heappop, heappush
from math import inf
from typing import Final

from meshrt.cluster.state.effects import NOCONNECTION, Emit, Resolve
from meshrt.cluster.state.session import Session
from meshrt.cluster.wire.messages import CallReply, CallStatus

# The outcomes that the caller's node reports in place of a reply.
TIMED_OUT: Final = CallReply(0, CallStatus.TIMEOUT, None, "timeout")
DISCONNECTED: Final = CallReply(0, CallStatus.NO_CONNECTION, None, NOCONNECTION.text)

# The deadline heap is rebuilt when finished calls outnumber pending ones by more than this.
_SMALL_HEAP = 64


def refused_while_stopping(request: int) -> CallReply:
    """Return the reply to a function call that has not begun, because its node is stopping."""
    return CallReply(request, CallStatus.STOPPING, None, "refused: the node is stopping")


class CallRequests:
    """The pending calls of this node."""

    def __init__(self, emit: Emit) -> None:
        self._emit = emit
        # The session of each pending call, by key. It is None for a call to this node.
        self._calls: dict[int, Session | None] = {}
        # A heap of (deadline, key, outlives_timeout). Finished calls are removed lazily.
        self._deadlines: list[tuple[float, int, bool]] = []

    def expect(
        self, key: int, session: Session | None, deadline: float, outlives_timeout: bool = False
    ) -> None:
        """Record a call on the open `session`, or on this node if that is None.

        `key` is positive and is never reused. Unless `finish` accepts a reply first, `key` is
        resolved with a failed `CallReply` at `deadline`, which may be infinite, or when the session
        closes. With `outlives_timeout`, the call stays pending at `deadline` and is resolved again.
        """
        calls, deadlines = self._calls, self._deadlines
        calls[key] = session
        if deadline < inf:
            heappush(deadlines, (deadline, key, outlives_timeout))
            if len(deadlines) > _SMALL_HEAP + 2 * len(calls):
                deadlines[:] = [entry for entry in deadlines if entry[1] in calls]
                heapify(deadlines)

    def is_pending(self, key: int) -> bool:
        """Return whether a caller still waits for the reply to the call `key`."""
        return key in self._calls

    def finish(self, session: Session | None, key: int) -> bool:
        """Remove the call `key`, whose reply has arrived on `session`.

        Returns False if no such call is pending on that session. The reply must then be dropped.
        """
        if self._calls.get(key, self) is not session:
            return False
        del self._calls[key]
        return True

    def session_closed(self, session: Session | None) -> None:
        """Fail all calls on `session` with `noconnection`. None selects the calls to this node."""
        for key in [key for key, used in self._calls.items() if used is session]:
            del self._calls[key]
            self._emit(Resolve(key, DISCONNECTED))

    def tick(self, now: float) -> None:
        """Fail the calls that have timed out."""
        while (due := self.next_deadline()) is not None and due <= now:
            _, key, outlives_timeout = heappop(self._deadlines)
            if not outlives_timeout:
                del self._calls[key]
            self._emit(Resolve(key, TIMED_OUT))

    def next_deadline(self) -> float | None:
        """Return the time at which `tick` must next run, or None."""
        deadlines = self._deadlines
        while deadlines and deadlines[0][1] not in self._calls:
            heappop(deadlines)
        return deadlines[0][0] if deadlines else None
