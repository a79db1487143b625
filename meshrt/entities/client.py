"""The calling side: routing, retries and timeouts.

A call is sent again when its shard changes owner or epoch, when the connection is lost, and when
the receiver redirects it. Only the reply to the latest attempt counts. The owner's kept replies
make a repetition harmless.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

from meshrt.entities.membership import Membership
from meshrt.entities.placement import shard_of
from meshrt.entities.protocol import (
    OK,
    OVERLOADED,
    REDIRECTED,
    SITE_SEPARATOR,
    UNAVAILABLE,
    UNKNOWN,
    Request,
)
from meshrt.entities.store.interface import Address
from meshrt.process.behaviours.call_failure import with_crash_site

RETRY_WINDOW: Final = 300.0
"""The seconds after an unanswered attempt during which the call may be sent again.

The kept replies of a deleted entity last at least twice as long.
"""

Route = tuple[str | None, int, float]
"""The owner's node or None for this member, the shard's epoch, and the connection's start time."""


class Call:
    """A call that a local process waits for.

    Attributes:
        fields: The fields of its `Request` up to `delay`.
        route: The route of the attempt in flight, or None.
        doubt_since: The time of the first attempt that will never be answered, or None.
        status: The outcome as a `protocol` status, or None while the call is open.
        data: The serialized reply, or None if `value` is the reply or the text of the failure.
        waiter: The driver's record of the caller.
    """

    __slots__ = (
        *("address", "arguments", "attempt", "data", "deadline", "doubt_since", "fields", "number"),
        *("route", "sent_at", "status", "value", "waiter"),
    )

    def __init__(
        self, fields: tuple[Any, ...], arguments: tuple[Any, ...], deadline: float, waiter: Any
    ) -> None:
        self.fields = fields
        self.address: Address = fields[:2]
        self.arguments = arguments
        self.deadline = deadline
        self.waiter = waiter
        self.number = self.attempt = 0
        self.route: Route | None = None
        self.sent_at = 0.0
        self.doubt_since: float | None = None
        self.status: int | None = None
        self.data: bytes | None = None
        self.value: Any = None


class Client:
    """The open calls of one member. `send(node, request, call, now)` transmits an attempt.

    Attributes:
        calls: The open calls by number.
        done: The calls that have an outcome, which the driver must deliver.
        is_waiting: Whether a call has no route, so that the claims should be read again soon.
        is_paused: Whether new calls wait for `reroute`, because the store is unusable. If it stays
            so, they fail without any doubt about their effect.
    """

    def __init__(
        self, membership: Membership, send: Callable[[str | None, Request, Call, float], None]
    ) -> None:
        self._membership = membership
        self._send = send
        self._count = 0
        self._by_address: dict[Address, dict[int, None]] = {}
        self.calls: dict[int, Call] = {}
        self.done: list[Call] = []
        self.is_waiting = self.is_paused = False

    def start(self, call: Call, now: float) -> None:
        """Open a call, and send it if its owner is known and connected."""
        call.number = self._count = self._count + 1
        self.calls[call.number] = call
        self._by_address.setdefault(call.address, {})[call.number] = None
        self._attempt(call, None if self.is_paused else self._route(call), now)

    def _route(self, call: Call) -> Route | None:
        membership = self._membership
        claim = membership.claims.get(shard_of(*call.address))
        if claim is None or claim.owner is None or not membership.me.id:
            return None
        if claim.owner == membership.me.id:
            return None, claim.epoch, 0.0
        owner = membership.members.get(claim.owner)
        if owner is None or owner.node not in membership.connections:
            return None
        return owner.node, claim.epoch, membership.connections[owner.node]

    def _attempt(self, call: Call, route: Route | None, now: float) -> None:
        call.route = route
        if route is None:
            self.is_waiting = True
            return
        call.attempt += 1
        call.sent_at = now
        floor = next(iter(self._by_address[call.address]))
        rest = (call.number, call.attempt, floor, route[1], call.deadline - now)
        request = tuple.__new__(Request, (*call.fields, self._membership.me.id, *rest))
        self._send(route[0], request, call, now)

    def reroute(self, now: float) -> None:
        """Send the calls again that have no route or whose route has changed."""
        self.is_waiting = False
        for call in list(self.calls.values()):
            # This member answers each of its own attempts, even after it has released the shard.
            if call.route is not None and call.route[0] is None:
                continue
            route = self._route(call)
            if call.route is not None:
                if route == call.route:
                    continue
                if call.doubt_since is None:
                    call.doubt_since = call.sent_at
            if call.doubt_since is not None and now - call.doubt_since > RETRY_WINDOW:
                self.fail(call, UNKNOWN, "the owner did not reply")
            else:
                self._attempt(call, route, now)

    def answered(
        self, number: int, attempt: int, status: int, data: bytes | None, value: Any = None
    ) -> None:
        """Handle a reply. If `data` is None, `value` is the reply as a value."""
        call = self.calls.get(number)
        if call is None or call.attempt != attempt or call.route is None:
            return
        if status == OK:
            call.data, call.value = data, value
            self._complete(call, OK)
        elif status == REDIRECTED:
            call.route = None
            self.is_waiting = True
        elif REDIRECTED < status <= OVERLOADED:
            call.route = None
            text, _, site = (data or b"").partition(SITE_SEPARATOR)
            reason = with_crash_site(text.decode(errors="replace"), site.decode(errors="replace"))
            self.fail(call, status, reason)

    def expire(self, now: float, cause: str) -> list[Call]:
        """Fail and return the overdue calls. `cause` is the store's current error, or ""."""
        overdue = [call for call in self.calls.values() if now >= call.deadline]
        for call in overdue:
            text = "no owner could be reached in time" if call.route is None else "it timed out"
            self.fail(call, UNAVAILABLE, f"{text} ({cause})" if cause else text)
        return overdue

    def fail(self, call: Call, status: int, text: str) -> None:
        """Fail a call. The status becomes `UNKNOWN` if any attempt is unanswered."""
        call.value = text
        self._complete(call, UNKNOWN if self.is_in_doubt(call) else status)

    @staticmethod
    def is_in_doubt(call: Call) -> bool:
        """Return whether the call may have taken effect."""
        return call.route is not None or call.doubt_since is not None

    def _complete(self, call: Call, status: int) -> None:
        call.status = status
        self.close(call)
        self.done.append(call)

    def close(self, call: Call) -> None:
        """Stop waiting for a call. It may still take effect, at most once."""
        if self.calls.pop(call.number, None) is not None:
            numbers = self._by_address[call.address]
            del numbers[call.number]
            if not numbers:
                del self._by_address[call.address]
