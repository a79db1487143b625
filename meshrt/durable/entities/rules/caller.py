"""The calling side: routing, retries and timeouts.

A call is sent again when its receiver redirects it, is no longer a member, or loses its connection.
Only the reply to the latest attempt counts. The owner's kept replies make a repetition harmless.

A call may itself be the reason why its receiver crashed. The calls that a failed member has left
unanswered are therefore sent again one at a time at first, and a call that a second member has left
unanswered fails. So one call cannot crash a whole cluster, and seldom makes another call fail.

A long poll is exempt from all of this. It has no effect, and is open whenever its owner fails. Only
the poll of a subscription fails when it loses its route, so that its feed can tell the watchers.
"""

from collections import deque
from collections.abc import Callable
from math import inf
from typing import Any, Final, NamedTuple

from meshrt.durable.entities.rules.membership import Membership
from meshrt.durable.entities.rules.protocol import (
    INCOMPATIBLE,
    INIT_PANICKED,
    LARGE_REQUEST,
    OK,
    OVERLOADED,
    REDIRECTED,
    RETRY_WINDOW,
    SITE_SEPARATOR,
    UNAVAILABLE,
    UNKNOWN,
    CallFields,
    Request,
)
from meshrt.durable.entities.rules.window import Route, Windows
from meshrt.durable.store.interface import Address
from meshrt.durable.store.shards import shard_of

MAX_LOST_OWNERS: Final = 2
"""The crashes of nodes while they handle the same call to an entity.

Limit (entities, nodes): At the last of them, the call fails with `Timeout` and is not resent,
because it may be the cause.
"""

# The seconds after which twice as many calls are sent again at once, because they may be slow.
_DOUBLING_TIME: Final = 0.2


class ClientOrigin(NamedTuple):
    """The identity and the history of a call that a member makes for a client.

    Attributes:
        client, number, floor: As in `Request`.
        doubt_since, silent_members: As in `Call`, for the client's attempts through other nodes.
    """

    client: int
    number: int
    floor: int
    doubt_since: float | None
    silent_members: tuple[int, ...]


class Call:
    """A call that a local process waits for.

    Attributes:
        arguments: The arguments as values, or None if only `fields` has them.
        origin: The client for which the process calls, or None.
        is_repeatable: Whether making the call again is harmless, as it is with an `id:`.
        is_read_only, is_retained, holder: As in `Request`.
        is_long_poll: Whether its handler has a guard, so that it may stay open for a long time.
        is_watch: Whether it is the long poll of a watch.
        is_nested: Whether the caller is a handler, or one of its jobs.
        default_timeout: Its timeout in seconds if the caller has not chosen one, and otherwise 0.
        route: The route of the attempt in flight, or None.
        doubt_since: The time of the first attempt that will never be answered, or None.
        silent_owners: The ids of the members that have received such attempts.
        has_crashed_owners: Whether the call has failed because of `MAX_LOST_OWNERS`.
        status: The outcome as a `protocol` status, or None while the call is open.
        data: The serialized reply, or None if `value` is the reply or the text of the failure.
        waiter: The driver's record of the caller.
    """

    __slots__ = (
        *("address", "arguments", "attempt", "data", "deadline", "doubt_since", "fields", "number"),
        *("has_crashed_owners", "is_read_only", "route", "sent_at", "silent_owners", "status"),
        *("default_timeout", "is_long_poll", "is_repeatable", "is_retained", "value", "waiter"),
        *("holder", "is_nested", "is_watch", "origin", "crash_site"),
    )

    def __init__(
        self,
        fields: CallFields,
        arguments: tuple[object, ...] | None,
        deadline: float,
        waiter: Any,
    ) -> None:
        self.fields = fields
        self.address: Address = (fields.type, fields.key)
        self.arguments = arguments
        self.deadline = deadline
        self.waiter = waiter
        self.number = self.attempt = 0
        self.route: Route | None = None
        self.sent_at = self.default_timeout = 0.0
        self.doubt_since: float | None = None
        self.silent_owners: tuple[int, ...] = ()
        self.is_repeatable = self.is_read_only = self.has_crashed_owners = False
        self.is_long_poll = self.is_watch = self.is_nested = self.is_retained = False
        self.holder = self.crash_site = ""
        self.status: int | None = None
        self.data: bytes | None = None
        self.value: Any = None
        self.origin: ClientOrigin | None = None

    @property
    def is_subscription(self) -> bool:
        """Whether this is the poll of a feed, which repeats it and reports a key that is silent."""
        return self.is_watch and self.deadline == inf

    def set_origin(self, origin: ClientOrigin) -> None:
        """Make this a call for a client, before it is started."""
        self.origin = origin
        self.doubt_since = origin.doubt_since
        self.silent_owners = origin.silent_members


class Caller:
    """The open calls of one member. `send(node, request, call, now)` transmits an attempt.

    Attributes:
        calls: The open calls by number.
        done: The calls that have an outcome, which the driver must deliver.
        suspects: The calls that wait to be sent again after their owner has failed.
        is_waiting: Whether a call has no route, so that the claims should be read again soon.
        is_paused: Whether new calls wait for `reroute`, because the store is unusable. If it stays
            so, they fail without any doubt about their effect.
        may_send: Returns whether the member is admitted. Until then, calls wait for `reroute`.
    """

    def __init__(
        self, membership: Membership, send: Callable[[str | None, Request, Call, float], None]
    ) -> None:
        self._membership = membership
        self._send = send
        self._count = 0
        # The numbers of the open calls, without the long polls.
        self._by_address: dict[Address, dict[int, None]] = {}
        self.calls: dict[int, Call] = {}
        self.done: list[Call] = []
        self.suspects: deque[Call] = deque()
        self.is_waiting = self.is_paused = False
        self.may_send: Callable[[], bool] = lambda: True
        # The numbers of the suspects in flight, and the time at which the first was sent.
        self._resent: set[int] = set()
        self._resending_since: float | None = None
        self._windows = Windows()
        # The calls whose windows were full, and whether an owner has answered a large one since.
        self._waiting_for_room: dict[Call, None] = {}
        self._has_new_room = False

    @property
    def has_only_long_polls(self) -> bool:
        """Whether every open call is a long poll. This is also true if no call is open."""
        return not self._by_address

    def start(self, call: Call, now: float) -> None:
        """Open a call, and send it if its owner is known and connected."""
        call.number = self._count = self._count + 1
        self.calls[call.number] = call
        if not call.is_long_poll:
            self._by_address.setdefault(call.address, {})[call.number] = None
        if self.is_paused:
            self.is_waiting = True
        elif call.doubt_since is None:
            self._attempt(call, now)
        else:
            self._retry(call, now)
            self.send_postponed(now)

    def _route(self, member: int | None) -> Route | None:
        membership = self._membership
        if member is None or not membership.me.id:
            return None
        if member == membership.me.id:
            return None, member, 0.0
        owner = membership.members.get(member)
        if owner is None or owner.node not in membership.connections:
            return None
        return owner.node, member, membership.connections[owner.node]

    def _attempt(self, call: Call, now: float) -> None:
        if not self.may_send():
            self._wait_for_route(call)
            return
        claim = self._membership.claims.get(shard_of(*call.address))
        route = call.route = claim and self._route(claim.owner)
        if claim is None or route is None:
            self.is_waiting = True
            self._wait_for_route(call)
            return
        # A parked request would keep its room for minutes.
        is_large = len(call.fields.data) >= LARGE_REQUEST and not call.is_watch
        if is_large and not self._windows.reserve(
            (call.number, call.attempt + 1), call.fields, route, is_nested=call.is_nested
        ):
            call.route = None
            self._waiting_for_room[call] = None
            return
        call.attempt += 1
        call.sent_at = now
        timeout = call.deadline - now
        if (origin := call.origin) is None:
            floor = 0 if call.is_long_poll else next(iter(self._by_address[call.address]))
            client = 0, 0, False
        else:
            # The kept reply of another attempt must not expire while this one is in a queue.
            floor = origin.floor
            timeout = min(timeout, RETRY_WINDOW)
            client = origin.client, origin.number, origin.doubt_since is not None
        attempt = (
            self._membership.me.id,
            call.number,
            call.attempt,
            floor,
            claim.epoch,
            timeout,
            call.is_read_only,
            call.is_retained,
        )
        request = tuple.__new__(Request, call.fields + attempt + client + (call.holder,))
        node, _, _ = route
        self._send(node, request, call, now)

    def _wait_for_route(self, call: Call) -> None:
        call.route = None
        if call.is_subscription and call.attempt:
            self.fail(call, UNAVAILABLE, "its owner is unreachable")

    def fail_subscriptions(self, text: str) -> None:
        """Fail the polls of subscriptions, because their silence may no longer mean "unchanged"."""
        for call in [call for call in self.calls.values() if call.is_subscription]:
            self.fail(call, UNAVAILABLE, text)

    def reroute(self, now: float) -> None:
        """Send the calls again that have no route or whose route is gone."""
        self.is_waiting = False
        self.suspects.clear()
        self._waiting_for_room.clear()
        self._windows.release_lost(lambda route: route == self._route(route[1]))
        for call in list(self.calls.values()):
            if call.route is not None:
                # A member answers each attempt, even after it has released the shard.
                node, owner, _ = call.route
                if node is None or call.route == self._route(owner):
                    continue
                if call.is_long_poll:
                    self._attempt(call, now)
                    continue
                call.route = None
                self._resending_since = None
                self._resent.discard(call.number)
                if owner not in call.silent_owners:
                    call.silent_owners += (owner,)
                if call.doubt_since is None:
                    call.doubt_since = call.sent_at
            self._retry(call, now)
        self.send_postponed(now)

    def _retry(self, call: Call, now: float) -> None:
        """Send a call that has no route, unless its history makes it a suspect or fails it."""
        members = self._membership.members
        lost_owners = sum(owner not in members for owner in call.silent_owners)
        if call.doubt_since is not None and now - call.doubt_since > RETRY_WINDOW:
            self.fail(call, UNKNOWN, "the owner did not reply")
        elif lost_owners >= MAX_LOST_OWNERS:
            call.has_crashed_owners = True
            text = f"{lost_owners} nodes failed while they had the call, which may be the cause"
            self.fail(call, UNKNOWN, text)
        elif lost_owners:
            self.suspects.append(call)
        else:
            self._attempt(call, now)

    def send_postponed(self, now: float) -> None:
        """Send the large calls that now have room, and as many `suspects` as may be in flight."""
        if self._has_new_room:
            self._has_new_room = False
            for call in list(self._waiting_for_room):
                del self._waiting_for_room[call]
                self._retry(call, now)
        while self.suspects:
            since = now if self._resending_since is None else self._resending_since
            if len(self._resent) >= 2 ** min(int((now - since) / _DOUBLING_TIME), 32):
                self.is_waiting = True
                return
            call = self.suspects.popleft()
            if call.number in self.calls:
                self._attempt(call, now)
                if call.route is not None:
                    self._resent.add(call.number)
                    self._resending_since = since

    def on_reply(
        self, number: int, attempt: int, status: int, data: bytes | None, value: Any = None
    ) -> None:
        """Handle a reply. If `data` is None, `value` is the reply as a value."""
        if self._windows.in_flight:
            self._has_new_room |= self._windows.release((number, attempt))
        call = self.calls.get(number)
        if call is None or call.attempt != attempt or call.route is None:
            return
        if status == OK:
            call.data = data
            call.value = value
            self._complete(call, OK)
        elif status == REDIRECTED:
            call.route = None
            self._resent.discard(number)
            self.is_waiting = True
        elif REDIRECTED < status <= OVERLOADED or status in (INCOMPATIBLE, INIT_PANICKED):
            call.route = None
            text, _, site = (data or b"").partition(SITE_SEPARATOR)
            call.crash_site = site.decode(errors="replace")
            self.fail(call, status, text.decode(errors="replace"))
        elif status > UNKNOWN:
            # A later release may have further statuses.
            self.fail(call, UNKNOWN, (data or b"").decode(errors="replace"))

    def restart_default_timeouts(self, now: float) -> None:
        """Restart the timeouts of the calls that were never sent, unless a caller has chosen it."""
        for call in self.calls.values():
            if call.default_timeout and not call.attempt:
                call.deadline = now + call.default_timeout

    def expire(self, now: float, cause: str) -> list[Call]:
        """Fail and return the overdue calls. `cause` is the store's current error, or ""."""
        overdue = [call for call in self.calls.values() if now >= call.deadline]
        for call in overdue:
            text = "no owner could be reached in time" if call.route is None else "it timed out"
            if call in self._waiting_for_room:
                text = "it timed out behind other large requests to its node"
            self.fail(call, UNAVAILABLE, f"{text} ({cause})" if cause else text)
        return overdue

    def fail(self, call: Call, status: int, text: str) -> None:
        """Fail a call. The status becomes `UNKNOWN` if any attempt is unanswered."""
        call.value = text
        self._complete(call, UNKNOWN if self.is_in_doubt(call) else status)

    @staticmethod
    def is_in_doubt(call: Call) -> bool:
        """Return whether the call may have taken effect."""
        return not call.is_long_poll and (call.route is not None or call.doubt_since is not None)

    def on_membership_lost(self, text: str) -> None:
        """Fail the calls in doubt and the retained ones. The others are sent after the join."""
        self._windows = Windows()
        for call in list(self.calls.values()):
            # The owners forget this member's replies, so its calls cannot be repeated safely.
            if self.is_in_doubt(call):
                self.fail(call, UNKNOWN, text)
            elif call.is_retained:
                # Another member takes over the caller's work, and may release the reply before this
                # call arrives. It would then be retained forever.
                self.fail(call, UNAVAILABLE, text)
            else:
                call.route = None

    def _complete(self, call: Call, status: int) -> None:
        call.status = status
        self.close(call)
        self.done.append(call)

    def close(self, call: Call) -> None:
        """Stop waiting for a call. It may still take effect, at most once."""
        if self.calls.pop(call.number, None) is not None and not call.is_long_poll:
            self._resent.discard(call.number)
            self._waiting_for_room.pop(call, None)
            numbers = self._by_address[call.address]
            del numbers[call.number]
            if not numbers:
                del self._by_address[call.address]
