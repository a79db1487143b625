"""The router, which sends the operations of local processes to the owners of their keys.

A call or a cast is an ordinary `Request` for the process number 0, with the key as its first
argument. Any other operation is a `ShardOperation`. Both may move with their key, so the reply can
come from any node.

The reply address of a call is on the caller's node, so it does not depend on the key's node. Its
number follows from that of the request, and the router creates it only when it is first used.

A local call or message, or a publication, needs no entry if `Region.receptive` returns the key. A
call also requires that the key is waiting, so that its request never has to move.
"""

from collections.abc import Callable, Generator
from functools import partial
from math import inf
from time import monotonic
from typing import Any

from meshrt.cluster.remote.failures import failure_in, failure_reply
from meshrt.cluster.remote.sending import require_sendable, unsendable_message
from meshrt.cluster.sharding.operation_codec import encode_operation
from meshrt.cluster.sharding.protocol.entries import Cancel, Entry, HandlerName, Invoke, Operation
from meshrt.cluster.sharding.protocol.ownership import Key, shard_of
from meshrt.cluster.sharding.protocol.region import Region
from meshrt.cluster.wire.messages import (
    CALL_OK,
    CallReply,
    CallStatus,
    Message,
    Request,
    ShardOperation,
    ShardQuery,
    TracedRequest,
)
from meshrt.process.behaviours.call_failure import CallFailed, exit_failure
from meshrt.process.behaviours.service import record_timeout
from meshrt.process.core.held_effects import HELD, RELEASING, release
from meshrt.process.core.process import CALL_ADDRESS, Process
from meshrt.process.core.reason import NOCONNECTION, Reason
from meshrt.process.core.reply_address import ReplyAddress
from meshrt.process.core.scheduler import scheduler
from meshrt.values import Panic
from meshrt.values.failure import CALLS_ITSELF, Cause, Failure
lazy from meshrt.cluster.node.driver import Node
lazy from meshrt.cluster.sharding.protocol.agreement import Agreement
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.process.core.timers import Timer


class PendingCall:
    """A request that awaits its reply. `on_reply` takes the call and the reply.

    Attributes:
        caller: The process that waits, or None for a request of the runtime.
        nodes: The nodes that may have the request, in the order in which it may have reached them.
            This node is "".
    """

    __slots__ = ("caller", "nodes", "number", "on_reply", "timer")

    def __init__(
        self, node: str, on_reply: Callable[[Any, CallReply], None], caller: Process | None
    ) -> None:
        self.nodes: tuple[str, ...] = (node,)
        self.on_reply = on_reply
        self.caller = caller
        self.number = 0
        self.timer: Timer | None = None

    @property
    def current_owner(self) -> str:
        """The node that should have the request by now."""
        return self.nodes[0]

    def close(self, *, is_answered: bool = False) -> None:
        """Tell the receiver that the call is over, although it has not sent a `CallReply`."""


class KeyCall(PendingCall):
    """A request for the key `key` in `shard`. It is also the `Waiter` of its reply address."""

    __slots__ = ("address", "key", "router", "service", "shard")

    def __init__(
        self,
        router: Router,
        service: str,
        key: Key,
        shard: int,
        node: str,
        on_reply: Callable[[Any, CallReply], None],
        caller: Process | None,
    ) -> None:
        # `PendingCall.__init__` is inlined here for speed.
        self.nodes = (node,)
        self.on_reply = on_reply
        self.caller = caller
        self.number = 0
        self.timer = None
        self.router = router
        self.service = service
        self.key = key
        self.shard = shard
        self.address: ReplyAddress | None = None

    @property
    def current_owner(self) -> str:
        owner = self.router.regions[self.service].table.owners[self.shard]
        return owner if owner in self.router.connections else ""

    def close(self, *, is_answered: bool = False) -> None:
        sender = self.caller.number if self.caller else 0
        cancel = Cancel(self.number, is_answered)
        self.router.post(self.service, self.key, self.shard, cancel, sender)

    def answer(self, value: object) -> None:
        """Finish the call with a later reply."""
        self.router.finish(self, CallReply(self.number, CALL_OK, value, ""))

    def on_exit(self, reason: Reason) -> None:
        """Fail the call, because its reply address has got an exit signal."""
        self.router.finish(self, failure_reply(self.number, exit_failure(reason)))


class Router:
    """The outgoing operations of this node.

    Attributes:
        regions: The region of each service, by stored name.
        connections: The connection to each node that has got this node's marker.
        serial: The serial number of this node's last publication.
        has_shortcuts: Whether an idle key on this node may get a call without an entry.
    """

    is_traced = False
    has_shortcuts = True

    def __init__(self, node: Node, agreement: Agreement) -> None:
        self.regions: dict[str, Region] = {}
        self.connections: dict[str, Connection] = {}
        self.serial = 0
        self._node = node
        self._agreement = agreement
        self._calls: dict[int, PendingCall] = {}

    # ---------------------------------------------------------------------------------- sending

    def call(
        self,
        me: Process,
        service: str,
        key: Key,
        operation: Operation,
        name: HandlerName,
        ms: int | None,
    ) -> Generator[Any, Any, Any]:
        """Perform an operation with a timeout of `ms` milliseconds, and return the reply.

        `name` is the handler that the error of a timeout names. Raises `CallFailed`, or `Panic` if
        an argument cannot be sent.
        """
        if HELD:
            release()
        region, shard = self.regions[service], checked_shard(key)
        role: object = me.role
        if role is not None and region.running.get(key) is role:
            raise CallFailed(CALLS_ITSELF)
        due = inf if ms is None else monotonic() + ms / 1000
        if (owner := self._route(region, shard, due)) is None:
            raise CallFailed(record_timeout(name, ms or 0))
        call = me.awaiting = KeyCall(self, service, key, shard, owner, me.resume, me)
        try:
            self.begin(call, operation, me.number)
            if ms is not None:
                call.timer = scheduler.start_timeout(due, partial(self._time_out, call, name, ms))
            reply: CallReply = yield
        finally:
            self._stop_waiting(me, call)
            if call.address is not None:
                call.address.expire()
        if reply.status is not CALL_OK:
            raise CallFailed(failure_in(reply))
        return reply.value

    def _stop_waiting(self, me: Process, call: PendingCall) -> None:
        me.awaiting = None
        if call.timer is not None:
            scheduler.timers.cancel(call.timer)
        if call.number in self._calls:
            self.cancel(call)

    def cast(self, service: str, key: Key, shard: int, operation: Operation) -> None:
        """Send an operation without a reply. The running process waits for a full connection."""
        owner = self._route(self.regions[service], shard, inf) or ""
        running = scheduler.running
        sender = running.number if running.__class__ is Process else 0
        self._send(service, key, shard, owner, operation, None, sender)

    def admit(self, service: str, shard: int, value: object) -> None:
        """Prepare a `cast` that a key holds and that contains `value`, as `Pid.admit` describes."""
        if self._route(self.regions[service], shard, inf):
            require_sendable(self._node, value)

    def post(self, service: str, key: Key, shard: int, operation: Operation, sender: int) -> None:
        """Send an operation without a reply for the process number `sender`, and never wait."""
        self._send(service, key, shard, self.owner(service, shard), operation, None, sender)

    def begin(self, call: KeyCall, operation: Operation, sender: int) -> None:
        """Send the request of `call` for the process number `sender`, without waiting."""
        number = call.number = self._node.new_request_number()
        self._calls[number] = call
        self._send(call.service, call.key, call.shard, call.nodes[0], operation, number, sender)

    def owner(self, service: str, shard: int) -> str:
        """Return the peer to which an entry must be sent now, or "" if it stays on this node."""
        owner = self.regions[service].table.owners[shard]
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
            if scheduler.running.__class__ is not Process or RELEASING:
                return owner
            if not self._node.wait_for_room(connection, due - monotonic()):
                return None

    def _send(
        self,
        service: str,
        key: Key,
        shard: int,
        owner: str,
        operation: Operation,
        number: int | None,
        sender: int,
    ) -> None:
        agreement = self._agreement
        agreement.is_new = False
        context = self._context(owner) if self.is_traced else ""
        if not owner:
            entry = Entry(operation, None, number, agreement.round, self.serial, context)
            self.regions[service].deliver(key, shard, entry)
            return
        message: Message
        if type(operation) is not Invoke:
            kind, fields = encode_operation(operation)
            message = ShardOperation(number, sender, service, key, kind, fields, context)
        elif context:
            arguments = (key, *operation.arguments)
            message = TracedRequest(
                number or 0, sender, 0, 0, *operation.handler, arguments, context
            )
        else:
            arguments = (key, *operation.arguments)
            message = Request(number or 0, sender, 0, 0, *operation.handler, arguments)
        try:
            self.connections[owner].send(message)
        except Exception as error:
            if number is not None:
                del self._calls[number]
            if scheduler.running.__class__ is Process:
                raise Panic(unsendable_message(error)) from None
            # The sender is a timer, so there is no process to crash.
            self._node.report(unsendable_message(error))

    def _context(self, owner: str) -> str:
        """Return the trace context of the running process for a request to `owner`, or ""."""
        return ""

    # ---------------------------------------------------------------------------------- queries

    def keys(self, me: Process, service: str, ms: int) -> Generator[Any, Any, set[Key]]:
        """Return the keys of a service on this node and on its hosts. Each has `ms` to answer."""
        release()
        region, agreement = self.regions[service], self._agreement
        keys: set[Key] = set()
        # A moving key can be missing in the answers of both nodes, so ask again after a move.
        for _ in range(2):
            settled_round = agreement.round if agreement.is_settled else None
            keys.update(region.listed_keys())
            for host in region.table.owners.hosts:
                if host.name in agreement.peers:
                    reply = yield from self._query(me, host.name, service, ms)
                    if reply.ok:
                        keys.update(reply.value)
                    elif reply.status is not CallStatus.NO_CONNECTION:
                        raise CallFailed(failure_in(reply))
            if agreement.round == settled_round:
                break
        return keys

    def _query(
        self, me: Process, node: str, service: str, ms: int
    ) -> Generator[Any, Any, CallReply]:
        call = me.awaiting = PendingCall(node, me.resume, me)
        call.number = self._node.new_request_number()
        self._calls[call.number] = call
        name = service, "keys", ""
        time_out = partial(self._time_out, call, name, ms)
        call.timer = scheduler.start_timeout(monotonic() + ms / 1000, time_out)
        try:
            self.connections[node].send(ShardQuery(call.number, service))
            reply: CallReply = yield
        finally:
            self._stop_waiting(me, call)
        return reply

    # ---------------------------------------------------------------------------------- replies

    def on_reply(self, reply: CallReply) -> None:
        """Finish the call that its receiver has answered with `reply`, if it is pending."""
        if (call := self._calls.pop(reply.request, None)) is not None:
            call.on_reply(call, reply)

    def finish(self, call: PendingCall, reply: CallReply) -> None:
        """Finish a call with a `reply` of which its receiver does not know, if it is pending."""
        if call.number in self._calls:
            self.on_reply(reply)
            call.close(is_answered=reply.status is CALL_OK)

    def cancel(self, call: PendingCall) -> None:
        """Stop waiting for the reply to a pending call."""
        del self._calls[call.number]
        call.close()

    def _time_out(self, call: PendingCall, name: HandlerName, ms: int) -> None:
        if call.number in self._calls:
            text = record_timeout(name, ms).text
            self.finish(call, CallReply(call.number, CallStatus.TIMEOUT, None, text))

    def open_address(self, number: int) -> Process | None:
        """Return the reply address of the call `number`, or None if that is not pending."""
        call = self._calls.get(number)
        if not isinstance(call, KeyCall) or call.caller is None or call.address is not None:
            return None
        call.address = ReplyAddress(call, CALL_ADDRESS + number)
        return call.address

    # ------------------------------------------------------------------------------------ moves

    def on_new_view(self) -> None:
        """Record the nodes to which the pending calls may move."""
        for call in self._calls.values():
            if (owner := call.current_owner) != call.nodes[-1]:
                call.nodes += (owner,)

    def on_call_moved(self, number: int, node: str) -> None:
        """Note that the open call `number` has reached `node`, so the earlier nodes lack it."""
        call = self._calls.get(number)
        if call is not None and node in call.nodes:
            call.nodes = call.nodes[call.nodes.index(node) :]

    def lost_calls(self, node: str, has_stopped: bool) -> list[PendingCall]:
        """Return the calls that a lost node may have held, by the current view.

        A node that has stopped gracefully has answered or forwarded the calls for its old shards.
        """
        return [
            call
            for call in self._calls.values()
            if node == call.nodes[-1] or (node in call.nodes and not has_stopped)
        ]

    def fail_lost(self, call: PendingCall) -> None:
        """Fail one of the `lost_calls`."""
        self.finish(call, CallReply(call.number, CallStatus.NO_CONNECTION, None, NOCONNECTION.text))


def checked_shard(key: Key) -> int:
    """Return the shard of a program's key. Raises `CallFailed` if the key is invalid."""
    try:
        return shard_of(key)
    except ValueError as error:
        text = f"invalid key of a sharded service: {error}"
        raise CallFailed(Failure(Cause.REFUSED, text)) from None
