"""The RPC server: spawns, function calls and service calls on behalf of other nodes.

Each called function runs in its own process. The reply is sent when the function returns, or when
the process exits without returning. The process is killed if its caller exits or is disconnected.
Like any other message, a result is subject to backpressure.

The reply of a service is not, because the service has other callers. Each reply answers a request
from the peer, so the replies to a hung peer cannot accumulate indefinitely.
"""

from collections.abc import Callable, Generator
from types import GeneratorType
from typing import Any, Final, Protocol

import trio

from meshrt.cluster.remote.failures import failure_reply
from meshrt.cluster.remote.host import Host
from meshrt.cluster.remote.remote_pid import text_to_wire
from meshrt.cluster.state.calls import refused_while_stopping
from meshrt.cluster.state.effects import StartProcess
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import (
    CALL_OK,
    Call,
    CallReply,
    CallStatus,
    Request,
    TracedCall,
    TracedRequest,
)
from meshrt.process.behaviours.call_failure import (
    exit_failure,
    panic_failure,
)
from meshrt.process.behaviours.call_worker import CallWorker
from meshrt.process.behaviours.job import owners
from meshrt.process.behaviours.service import accept
from meshrt.process.core.function_references import find_entry
from meshrt.process.core.process import Process, local
from meshrt.process.core.reason import KILLED, PROGRAM_END, Reason
from meshrt.process.core.spawning import spawn, spawn_entry
from meshrt.process.core.trio_call import exit_of
from meshrt.system.settings import SHUTDOWN_TIMEOUT_MS
from meshrt.system.tracing_switch import is_tracing
from meshrt.values.failure import NO_PROCESS, Cause, Failure
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.process.core.pid import Pid

_IS_TRACING = is_tracing()
if _IS_TRACING:
    from meshrt.cluster.remote.spans import traced_function

DRAIN_SHARE: Final = 0.8
"""The time in which a stopping node moves its sharded keys, and waits for the processes that
they have started and for the functions of `Node.call` and `Node.map`.

Limit (clusters, of the shutdown timeout): Unfinished work is stopped, and keys that have not moved
lose their state. `MESH_SHUTDOWN_TIMEOUT_MS` sets that timeout.

The later steps of the shutdown need the rest.
"""


class OpenCall(Protocol):
    """A request that stays open for any time."""

    def abandon(self) -> None:
        """Note that the caller no longer waits, and remove the request from `OpenCalls`."""


class OpenCalls:
    """The running functions and the calls that await a later reply, by connection and number.

    The connection is None for a function or a key that a process of this node has called.
    """

    def __init__(self) -> None:
        self._calls: dict[Connection | None, dict[int, OpenCall]] = {}

    def add(self, connection: Connection | None, number: int, call: OpenCall) -> None:
        """Record a call. If the peer has used its number twice, abandon the earlier call."""
        if number in self._calls.get(connection, ()):
            self.cancel(connection, number)
        self._calls.setdefault(connection, {})[number] = call

    def remove(self, connection: Connection | None, number: int) -> None:
        """Remove a call that has an outcome."""
        calls = self._calls[connection]
        del calls[number]
        if not calls:
            del self._calls[connection]

    def find(self, connection: Connection | None, number: int) -> OpenCall | None:
        """Return a call if it is open."""
        return self._calls[connection].get(number) if connection in self._calls else None

    def cancel(self, connection: Connection | None, number: int) -> None:
        """Abandon a call, if it is open."""
        if (call := self.find(connection, number)) is not None:
            call.abandon()

    def connection_closed(self, connection: Connection | None) -> None:
        """Abandon all calls of a caller's node. Local calls of keys do not need the node."""
        for call in [*self._calls.get(connection, {}).values()]:
            if connection is not None or isinstance(call, _CallTask):
                call.abandon()

    async def drain(self, stopper: Process | None = None) -> None:
        """Wait for the functions that peers have called, and stop those that take too long.

        Each of them has replied afterwards. A function that is itself waiting for the stop, as
        `stopper` or as the owner of that job, is not awaited.
        """
        peers = [calls for connection, calls in self._calls.items() if connection is not None]
        tasks = [call for calls in peers for call in calls.values() if isinstance(call, _CallTask)]
        stoppers = {stopper, *owners(stopper)}
        # The shield extends the time that a shutdown allows for requests.
        with trio.move_on_after(SHUTDOWN_TIMEOUT_MS.seconds() * DRAIN_SHARE, shield=True):
            for task in tasks:
                if task.process.role is task and task.process not in stoppers:
                    await exit_of(task.process)
        for task in tasks:
            if task.process.role is task:
                task.fail(exit_failure(PROGRAM_END), CallStatus.INTERRUPTED)
                task.abandon(PROGRAM_END)


class RpcHost(Host, Protocol):
    """The part of the node that the RPC server uses."""

    open_calls: OpenCalls

    def find(self, number: int, /) -> Process | None:
        """Return the live local process with this number, or None."""

    def handle_call(
        self, connection: Connection | None, reply: CallReply, number: int
    ) -> str | None:
        """Send a reply to a remote or local caller. Return why it cannot be sent, or None."""


def start_process(host: RpcHost, effect: StartProcess) -> None:
    """Spawn a process for a peer. If requested, it is linked before it runs."""
    request = effect.spawn
    cluster = host.cluster
    found = find_entry(request.name, request.arity, request.signature, None, request.args)
    if isinstance(found, str):
        cluster.process_started(effect.connection, request, None, found)
        return
    process = spawn_entry(found[0], *found[1])
    if request.linked:
        process.add_link(host.pid(request.requester))
        cluster.link_before_start(effect.connection, request, process.number)
    cluster.process_started(effect.connection, request, process.number, "")


def start_call(host: RpcHost, connection: Connection | None, call: Call) -> None:
    """Run a function for a peer, or for a local caller if `connection` is None."""
    if host.cluster.is_leaving and connection is not None:
        host.handle_call(connection, refused_while_stopping(call.request), 0)
        return
    found = find_entry(call.name, call.arity, call.signature, call.result, call.args)
    if isinstance(found, str):
        reject_call(host, connection, call, CallStatus.INCOMPATIBLE, found)
        return
    entry_point, arguments = found
    if _IS_TRACING and isinstance(call, TracedCall):
        entry_point = traced_function(call, entry_point)
    task = _CallTask(host, connection, call.request, 0)
    task.requester = call.requester
    process = task.process = spawn(_perform, task, entry_point, arguments)
    task.number = process.number
    process.role = task
    process.at_exit(task.on_exit)
    host.open_calls.add(connection, call.request, task)


def reject_call(
    host: RpcHost, connection: Connection | None, call: Call, status: CallStatus, text: str
) -> None:
    """Reject a call with the reason `text`."""
    if connection is not None:
        host.report(f"call from {connection.peer.name} refused: {text}")
    host.handle_call(connection, CallReply(call.request, status, None, f"refused: {text}"), 0)


def serve(host: RpcHost, connection: Connection, request: Request) -> None:
    """Deliver a peer's call or cast to the target service."""
    process = host.find(request.number) if request.creation == host.cluster.creation else None
    client = None
    if request.request:
        client = Caller(host, connection, request.request, request.number)
    if process is None:
        failure: Failure | None = NO_PROCESS
    else:
        name = (request.service, request.handler, request.types)
        context = request.context if request.__class__ is TracedRequest else ""
        failure = accept(process, name, request.args, client, context)
    if failure is None:
        return
    if client is not None:
        client.fail(failure)
    elif process is not None:
        # A cast has no reply, so log the error.
        host.report(f"cast from {connection.peer.name} dropped: {failure}")


class Caller:
    """A caller that waits for a reply from the local process `number`.

    The caller is at the other end of `connection`, or on this node if that is None.
    """

    __slots__ = ("_connection", "_host", "_request", "number")

    def __init__(
        self, host: RpcHost, connection: Connection | None, request: int, number: int
    ) -> None:
        self._host = host
        self._connection = connection
        self._request = request
        self.number = number

    def reply(self, value: Any) -> None:
        """Reply with `value`, or with an error if it cannot be sent. Runs in the replying
        process.
        """
        reply = CallReply(self._request, CALL_OK, value, "")
        reason = self._host.handle_call(self._connection, reply, self.number)
        if reason is not None:
            self.fail(Failure(Cause.NO_REPLY, reason))

    def fail(self, failure: Failure) -> None:
        """Reply with a failure."""
        self._host.handle_call(self._connection, failure_reply(self._request, failure), self.number)

    def track(self, request: OpenCall | None) -> None:
        """Record `request` for the peer's `CancelCall`, or remove it again if it is None."""
        if request is None:
            self._host.open_calls.remove(self._connection, self._request)
        else:
            self._host.open_calls.add(self._connection, self._request, request)


class _CallTask(Caller, CallWorker):
    """The role of a process that runs a function for the caller with the number `requester`.

    The role is released at the end, because a stored pid would otherwise retain the connection.
    """

    __slots__ = ("process", "requester")

    process: Process
    requester: int

    @property
    def caller(self) -> Pid:
        if self._connection is None:
            return local(self.requester)
        peer = self._connection.peer
        return self._host.pid(PidTriple(peer.name, peer.creation, self.requester))

    def finish(self, value: Any) -> None:
        """Reply with the result once the connection has room, unless the call is abandoned."""
        process = self.process
        if self._connection is not None and self._connection.full:
            self._host.wait_for_room(self._connection)
        if process.role is self:
            self.reply(value)
            self.release()
            process.cancel_at_exit(self.on_exit)

    def on_exit(self, process: Process) -> None:
        """Reply with an error, because the process exited before the function returned."""
        reason = process.exit_reason
        assert reason is not None
        if process.role is self:
            self.release()
            self.fail(panic_failure(reason) if reason.kind == "error" else exit_failure(reason))

    def fail(self, failure: Failure, status: CallStatus = CallStatus.FAILED) -> None:
        """Reply with the error that `Node.call` returns (see `meshrt.cluster.state.calls`)."""
        word = {Cause.PANICKED: "panic", Cause.EXITED: "exit"}.get(failure.cause, "refused")
        site = text_to_wire(failure.crash_site) or None
        reply = CallReply(self._request, status, site, text_to_wire(f"{word}: {failure.text}"))
        self._host.handle_call(self._connection, reply, self.number)

    def abandon(self, reason: Reason = KILLED) -> None:
        """Stop the function without a reply."""
        self.release()
        self.process.interrupt(reason)

    def release(self) -> None:
        """Remove all references to the call."""
        self.process.role = None
        self._host.open_calls.remove(self._connection, self._request)


@preemptible_in_callback
def _perform(
    me: Process, task: _CallTask, entry: Callable[..., Any], args: tuple[Any, ...]
) -> Generator[Any, Any]:
    value = entry(me, *args)
    del args
    if value.__class__ is GeneratorType:
        # The function may suspend.
        value = yield from value
    task.finish(value)
