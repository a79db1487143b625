"""The callers of keys, as the node of a key sees them.

A caller may be on any node, and its request may have passed through others. A request that stays
open is in the node's `OpenCalls`, so that a `Cancel` or the loss of the caller's node closes it.
"""

from dataclasses import replace

from meshrt.cluster.remote.remote_pid import text_to_wire
from meshrt.cluster.remote.rpc_server import Caller
from meshrt.cluster.sharding.protocol.entries import Cancel, Entry, Operation
from meshrt.cluster.sharding.router import Router
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import ShardCallMoved
from meshrt.process.behaviours.service import DeferredRequest
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import CALL_ADDRESS, dead, local
from meshrt.process.core.reason import Reason
lazy from meshrt.cluster.node.driver import Node
lazy from meshrt.cluster.wire.connection import Connection


class KeyCaller(Caller):
    """The caller of `entry`, which can go back into a slot.

    Attributes:
        is_waiting: False if the entry expects no reply, or if its sender's node is gone.
        is_open: Whether the handler has got the reply address.
    """

    __slots__ = ("entry", "is_open", "is_waiting")

    entry: Entry
    is_waiting: bool
    is_open: bool

    def address(self) -> Pid:
        """Return the reply address, which is on the caller's node."""
        sender, request = self.entry.sender, self.entry.request
        if not self.is_waiting or request is None:
            return dead(CALL_ADDRESS)
        if sender is None:
            return local(CALL_ADDRESS + request)
        return self._host.pid(PidTriple(sender.name, sender.creation, CALL_ADDRESS + request))

    def moved(self, operation: Operation) -> Entry:
        """Return the entry with which the caller's open request continues on another node."""
        return replace(self.entry, operation=operation)


class OpenMonitor:
    """An open `Monitor`, which is in `monitors` until it has an outcome."""

    __slots__ = ("_monitors", "caller")

    def __init__(self, caller: KeyCaller, monitors: dict[OpenMonitor, None]) -> None:
        self.caller = caller
        self._monitors = monitors
        monitors[self] = None
        caller.track(self)

    def abandon(self) -> None:
        """Close the request without a reply."""
        del self._monitors[self]
        self.caller.track(None)

    def notify(self, reason: Reason) -> None:
        """Reply with the reason for which the key has stopped."""
        self.abandon()
        self.caller.reply((reason.kind, text_to_wire(reason.text)))


class Callers:
    """The way back to the senders of entries."""

    def __init__(self, node: Node, router: Router) -> None:
        self._node = node
        self._router = router

    def of(self, entry: Entry, number: int) -> KeyCaller:
        """Return the caller of `entry`, to which the process `number` or else the node replies."""
        connection = self._connection(entry)
        if entry.request is not None and (connection is not None or entry.sender is None):
            caller = KeyCaller(self._node, connection, entry.request, number)
            caller.is_waiting = True
        else:
            # No call has the number 0, so the reply goes nowhere.
            caller = KeyCaller(self._node, None, 0, 0)
            caller.is_waiting = False
        caller.entry, caller.is_open = entry, False
        return caller

    def _connection(self, entry: Entry) -> Connection | None:
        if entry.sender is None:
            return None
        connection = self._router.connections.get(entry.sender.name)
        is_same = connection is not None and connection.peer.creation == entry.sender.creation
        return connection if is_same else None

    def cancel(self, entry: Entry, cancel: Cancel) -> None:
        """Close the open request that the sender of `entry` no longer waits for."""
        connection = self._connection(entry)
        if connection is None and entry.sender is not None:
            return
        call = self._node.open_calls.find(connection, cancel.request)
        if isinstance(call, DeferredRequest) and cancel.is_answered:
            call.finish()
        elif call is not None:
            call.abandon()

    def confirm_move(self, entry: Entry) -> None:
        """Tell the sender of an open call that the call no longer depends on its earlier nodes."""
        assert entry.request is not None
        if entry.sender is None:
            self._router.on_call_moved(entry.request, "")
        elif (connection := self._connection(entry)) is not None:
            connection.send(ShardCallMoved(entry.request))
