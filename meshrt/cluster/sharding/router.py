"""The router, which sends the requests of local processes to the owners of their keys.

A request is an ordinary `Request` for the process number 0, with the key as its first argument. It
may move with its key, so the reply can come from any node.
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from functools import partial
from math import inf
from time import monotonic
from typing import TYPE_CHECKING, Any

from meshrt.cluster.remote.failures import failure_reason
from meshrt.cluster.remote.sending import unsendable_message
from meshrt.cluster.sharding.protocol.ownership import Key, shard_of
from meshrt.cluster.sharding.protocol.region import Region
from meshrt.cluster.sharding.protocol.slots import KEYS, Entry, HandlerName
from meshrt.cluster.wire.messages import CallReply, CallStatus, CancelCall, Request, TracedRequest
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.service import record_timeout
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.values import Panic

if TYPE_CHECKING:
    from meshrt.cluster.node.driver import Node
    from meshrt.cluster.sharding.protocol.agreement import Agreement
    from meshrt.cluster.wire.connection import Connection
    from meshrt.process.core.timers import Timer


class PendingCall:
    """A request for a key in `shard`, which was sent to the node `owner`, or "" for this node.

    `shard` is None for a query that has no key. `on_reply` takes the call and its reply.
    """

    __slots__ = ("nodes", "number", "on_reply", "owner", "region", "shard", "timer")

    def __init__(
        self,
        region: Region,
        shard: int | None,
        owner: str,
        on_reply: Callable[[Any, CallReply], None],
    ) -> None:
        self.region = region
        self.shard = shard
        self.owner = owner
        # All nodes to which the request may have moved.
        self.nodes: tuple[str, ...] = (owner,)
        self.on_reply = on_reply
        self.number = 0
        self.timer: Timer | None = None

    @property
    def current_owner(self) -> str:
        """The node that should have the request by now."""
        return self.owner if self.shard is None else self.region.table.owners[self.shard]


class Router:
    """The outgoing requests of this node.

    Attributes:
        regions: The region of each service, by stored name.
        connections: The connection to each node that has got this node's marker.
    """

    is_traced = False

    def __init__(self, node: Node, agreement: Agreement) -> None:
        self.regions: dict[str, Region] = {}
        self.connections: dict[str, Connection] = {}
        self._node = node
        self._agreement = agreement
        self._calls: dict[int, PendingCall] = {}

    def call(
        self,
        me: Process,
        key: Key,
        name: HandlerName,
        arguments: tuple[Any, ...],
        ms: int | None,
        node: str = "",
    ) -> Generator[Any, Any, Any]:
        """Call a handler of `key` with a timeout of `ms` milliseconds, and return the reply.

        `node` is the receiver of a query that has no key. Raises `CallFailed`, or `Panic` if an
        argument cannot be sent.
        """
        region, shard = self.regions[name[0]], checked_shard(key)
        role: object = me.role
        if role is not None and region.running[shard].get(key) is role and not node:
            raise CallFailed("calling itself")
        due = inf if ms is None else monotonic() + ms / 1000
        owner = node or self._route(region, shard, due)
        if owner is None:
            raise CallFailed(record_timeout(name, ms or 0))
        call = me.awaiting = PendingCall(region, None if node else shard, owner, me.resume)
        try:
            self.begin(call, key, name, arguments, me.number)
            if ms is not None:
                time_out = partial(_time_out, call, name, ms)
                call.timer = scheduler.timers.start(due, time_out, awaited=True)
            reply: CallReply = yield
        finally:
            me.awaiting = None
            if call.timer is not None:
                scheduler.timers.cancel(call.timer)
            if call.number in self._calls:
                self.cancel(call)
        if reply.status is not CallStatus.OK:
            raise CallFailed(failure_reason(reply))
        return reply.value

    def cast(self, key: Key, name: HandlerName, arguments: tuple[Any, ...]) -> None:
        """Send a cast to `key`. The running process waits while the connection is full."""
        region, shard = self.regions[name[0]], checked_shard(key)
        owner = self._route(region, shard, inf) or ""
        running = scheduler.running
        sender = running.number if running.__class__ is Process else 0
        self._send(region, shard, owner, key, name, arguments, 0, sender)

    def keys(self, me: Process, service: str, ms: int) -> Generator[Any, Any, set[Key]]:
        """Return the keys of a service on this node and on its hosts. Each has `ms` to answer."""
        region, agreement = self.regions[service], self._agreement
        keys: set[Key] = set()
        # A moving key can be missing in the answers of both nodes, so ask again after a move.
        for _ in range(2):
            settled_round = agreement.round if agreement.is_settled else 0
            keys.update(region.keys())
            for host in region.table.owners.hosts:
                if host.name in agreement.peers:
                    query = self.call(me, 0, (service, KEYS, ""), (), ms, host.name)
                    try:
                        keys.update((yield from query))
                    except CallFailed as failure:
                        if failure.kind != "noconnection":
                            raise
            if agreement.round == settled_round:
                break
        return keys

    def owner(self, region: Region, shard: int) -> str:
        """Return the peer to which a request must be sent now, or "" if it stays on this node."""
        owner = region.table.owners[shard]
        return owner if owner in self.connections else ""

    def _route(self, region: Region, shard: int, due: float) -> str | None:
        """Return the `owner` once its connection has room, or None at the time `due`."""
        while True:
            # The view may change during a wait, and no wait may separate routing from sending.
            owner = region.table.owners[shard]
            connection = self.connections.get(owner)
            if connection is None:
                return ""
            if not connection.full or connection.closed:
                return owner
            if scheduler.running.__class__ is not Process:
                return owner
            if not self._node.wait_for_room(connection, due - monotonic()):
                return None

    def begin(
        self, call: PendingCall, key: Key, name: HandlerName, args: tuple[Any, ...], sender: int
    ) -> None:
        """Send the request of `call` for the process number `sender`, without waiting."""
        number = call.number = self._node.new_request_number()
        self._calls[number] = call
        self._send(call.region, call.shard or 0, call.owner, key, name, args, number, sender)

    def _send(
        self,
        region: Region,
        shard: int,
        owner: str,
        key: Key,
        name: HandlerName,
        arguments: tuple[Any, ...],
        number: int,
        sender: int,
    ) -> None:
        agreement = self._agreement
        agreement.is_new = False
        context = self._context(owner) if self.is_traced else ""
        if not owner:
            entry = Entry(agreement.round, "", 0, number, name, arguments, context)
            region.deliver(key, shard, entry)
            return
        service, handler, types = name
        try:
            request = Request(number, sender, 0, 0, service, handler, types, (key, *arguments))
            if context:
                request = TracedRequest(number, sender, 0, 0, *name, request.args, context)
            self.connections[owner].send(request)
        except Exception as error:
            self._calls.pop(number, None)
            raise Panic(unsendable_message(error)) from None

    def _context(self, owner: str) -> str:
        """Return the trace context of the running process for a request to `owner`, or ""."""
        return ""

    def cancel(self, call: PendingCall) -> None:
        """Stop waiting for the reply to `call`, and end its reply address if it has one."""
        del self._calls[call.number]
        for node in call.nodes:
            if node in self.connections:
                self.connections[node].send(CancelCall(call.number))
            else:
                self._node.cancel_call(None, call.number)

    def on_reply(self, reply: CallReply) -> None:
        """Finish the call that `reply` answers, if it is pending."""
        if (call := self._calls.pop(reply.request, None)) is not None:
            call.on_reply(call, reply)

    def on_new_view(self) -> None:
        """Record the nodes to which the pending calls may move."""
        for call in self._calls.values():
            if (owner := call.current_owner) not in call.nodes:
                call.nodes += (owner,)

    def lost_calls(self, node: str, has_stopped: bool) -> list[int]:
        """Return the numbers of the calls that a lost node may have held, by the current view.

        A node that has stopped gracefully has answered or forwarded the calls for its old shards.
        """
        return [
            number
            for number, call in self._calls.items()
            if node == call.current_owner or (node in call.nodes and not has_stopped)
        ]


def _time_out(call: PendingCall, name: HandlerName, ms: int, _timer: Timer) -> None:
    if scheduler.at_breakpoint:
        time_out = partial(_time_out, call, name, ms)
        call.timer = scheduler.timers.start(monotonic() + 1, time_out, awaited=True)
    else:
        call.on_reply(call, CallReply(0, CallStatus.TIMEOUT, None, record_timeout(name, ms)))


def checked_shard(key: Key) -> int:
    """Return the shard of a program's key. Raises `CallFailed` if the key is invalid."""
    try:
        return shard_of(key)
    except ValueError as error:
        raise CallFailed(f"noproc: invalid key of a sharded service: {error}") from None
