"""Sending to remote processes, with backpressure.

A connection is full when more than `HIGH_WATER` bytes are queued. A process that sends to it is
parked until the connection drains or is lost. The same applies to remote spawns, function calls
and their results, and service calls. Other processes continue.

A process that serves several peers must not be parked, or one hung peer would stop the others. The
replies of services are therefore not subject to backpressure.

Control messages, such as exit signals and name updates, never block and are queued without limit. A
connection's reader never waits for buffer space either. Two nodes whose processes are all blocked
on sending to each other therefore continue to read, and cannot deadlock.
"""

from math import inf
from time import monotonic
from typing import Any

from meshrt.cluster.remote.host import Host
from meshrt.cluster.wire.messages import MAX_MESSAGE, Message, Request, Send, TooLarge, TypedSend
from meshrt.process.core.held_effects import RELEASING
from meshrt.process.core.message_types import TypedMessage, portable, without_type
from meshrt.process.core.pid import RejectedMessage, SendStatus
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.values import Panic
lazy from meshrt.cluster.remote.remote_pid import RemotePid
lazy from meshrt.cluster.terms.codec import Unsendable
lazy from meshrt.cluster.wire.connection import Connection


class Sender:
    """The send path for messages from local processes."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self._stalled: dict[Connection, list[tuple[Process, object]]] = {}

    def send(self, pid: RemotePid, message: object) -> None:
        """Send a message from the running process, which is parked while the connection is full."""
        triple = pid.triple
        fields = triple.number, triple.creation, without_type(message)
        if isinstance(message, TypedMessage):
            self._send(pid, TypedSend(*fields, portable(message.type)))
        else:
            self._send(pid, Send(*fields))

    def check(self, pid: RemotePid, message: object) -> None:
        """Panic if `message` cannot be serialized."""
        session = self._host.cluster.session_with(pid.triple)
        if session is None:
            return
        try:
            session.connection.outbox.pack(without_type(message))
        except Exception as error:
            self.fail(unsendable_message(error))

    def admit(self, pid: RemotePid, message: object) -> bool:
        """Prepare a held send, as `Pid.admit` describes."""
        session = self._host.cluster.session_with(pid.triple)
        if session is not None:
            require_sendable(self._host, message)
            self.wait_for_room(session.connection)
        return session is not None

    def cast(self, pid: RemotePid, handler: tuple[str, str, str], args: tuple[Any, ...]) -> None:
        """Like `send`, but send a cast to the service handler `handler`."""
        triple = pid.triple
        running = scheduler.running
        sender = running.number if running.__class__ is Process else 0
        self._send(pid, Request(0, sender, triple.number, triple.creation, *handler, args))

    def _send(self, pid: RemotePid, message: Message) -> None:
        triple = pid.triple
        find = self._host.cluster.session_with
        session = find(triple)
        while session is not None and session.connection.full:
            sender = scheduler.running
            if sender.__class__ is not Process or session.connection.closed or RELEASING:
                break
            self._park(sender, session.connection)
            session = find(triple)
        if session is None:
            pid.record_drop()
            return
        try:
            running = scheduler.running
            number = running.number if running.__class__ is Process else None
            connection = session.connection
            connection.send(message, number)
            pid.outbox = connection.outbox
        except Exception as error:
            self.fail(unsendable_message(error))

    def wait_for_room(self, connection: Connection, timeout: float = inf) -> bool:
        """Park the running process while the connection is full.

        Returns False if it is still full after `timeout` seconds.
        """
        sender = scheduler.running
        end = monotonic() + timeout
        while connection.full and not connection.closed and sender.__class__ is Process:
            if monotonic() >= end:
                return False
            self._park(sender, connection, end)
        return True

    def fail(self, text: str) -> None:
        """Panic with `text` in the running process, because a value cannot be sent."""
        if scheduler.running.__class__ is Process:
            raise Panic(text) from None
        # The sender is a timer, so there is no process to crash.
        self._host.report(text)

    def _park(self, sender: Process, connection: Connection, end: float = inf) -> None:
        waiting = self._stalled.get(connection)
        if waiting is None:
            waiting = self._stalled[connection] = []
            self._host.nursery.start_soon(self._unpark_when_drained, connection)
        token = sender.awaiting = object()
        waiting.append((sender, token))
        timer = None
        if end < inf:
            timer = scheduler.timers.start(end, lambda _timer: sender.resume(token, None))
        scheduler.operations += 1
        try:
            sender.block()
        finally:
            scheduler.operations -= 1
            if timer is not None:
                scheduler.timers.cancel(timer)

    async def _unpark_when_drained(self, connection: Connection) -> None:
        await connection.wait_drained()
        for sender, token in self._stalled.pop(connection):
            sender.resume(token, None)


def require_sendable(host: Host, message: object) -> None:
    """Panic if `message` cannot be serialized, or is too large for another node."""
    try:
        host.codec.encode(Send(0, 0, without_type(message)))
    except Exception as error:
        raise rejection(error) from None


def rejection(error: Exception) -> RejectedMessage:
    """Return the panic for a serialization error. Re-raise any other exception."""
    status = SendStatus.TOO_LARGE if isinstance(error, TooLarge) else SendStatus.UNSENDABLE
    return RejectedMessage(unsendable_message(error), status)


def unsendable_message(error: Exception) -> str:
    """Return the panic message for a serialization error. Re-raise any other exception."""
    if isinstance(error, TooLarge):
        size, limit = error.size, MAX_MESSAGE
        return f"cannot send {size} bytes to another node in one message: the limit is {limit}"
    if isinstance(error, Unsendable):
        return str(error)
    raise error
