"""Blocking requests of local processes: connect, register, spawn, function call and service call.

Each request has a key, which the cluster resolves with the outcome. Requests that carry user values
are subject to backpressure, like messages. The time spent waiting for buffer space counts towards
the timeout.

Calls are frequent, so they are sent directly, like messages. They execute no effects, and move the
node's alarm only if they are due before it.
"""

import time
from collections.abc import Callable, Generator
from dataclasses import replace
from functools import partial
from itertools import count
from math import inf
from typing import Any, Final
from weakref import WeakKeyDictionary

import trio

from meshrt.cluster.remote import responsiveness
from meshrt.cluster.remote.failures import failure_in
from meshrt.cluster.remote.host import Host
from meshrt.cluster.remote.instrument import INSTRUMENTS
from meshrt.cluster.remote.sending import unsendable_message
from meshrt.cluster.state.calls import DISCONNECTED, TIMED_OUT
from meshrt.cluster.state.effects import NOCONNECTION
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import (
    CALL_OK,
    Call,
    CallReply,
    CallStatus,
    CancelCall,
    Request,
    WireReason,
)
from meshrt.process.behaviours.service import record_timeout
from meshrt.process.core.process import Process
from meshrt.process.core.reason import ExitSignal
from meshrt.process.core.scheduler import scheduler
from meshrt.values import Panic
from meshrt.values.failure import NO_CONNECTION, NO_PROCESS, Failure
lazy from meshrt.cluster.remote.remote_pid import RemotePid
lazy from meshrt.cluster.state.session import Session
lazy from meshrt.cluster.wire.connection import Connection

# The outcome of a call that has timed out before the connection had room for it.
_NOT_SENT: Final = replace(TIMED_OUT)


class _Replies(dict[object, Any]):
    """The replies to `expected_count` requests, by key. The last one wakes `process`."""

    def __init__(self, process: Process, expected_count: int) -> None:
        self._process, self._expected_count = process, expected_count

    def resume(self, key: object, reply: object) -> None:
        """Record a reply."""
        self[key] = reply
        if len(self) == self._expected_count and self._process.awaiting is not None:
            self._process.resume(self._process.awaiting, None)


class Requests:
    """The pending requests of local processes."""

    def __init__(self, host: Host) -> None:
        self._host = host
        # The time at which each peer last started a process for this node.
        self._spawned_at: WeakKeyDictionary[Connection, float] = WeakKeyDictionary()
        self._waiting: dict[int, tuple[Process | _Replies, object]] = {}
        # For each function that still runs after its timeout: the caller and its exit callback.
        self._timed_out: dict[int, tuple[Process, Callable[[Process], None]]] = {}
        self._keys = count(1)
        self.new_number = self._keys.__next__
        self._now = trio.lowlevel.current_clock().current_time

    def call(
        self, me: Process, begin: Callable[[int], object], timeout: float | None = None
    ) -> Generator[Any, Any, Any]:
        """Call `begin(key)` with a new key, and suspend `me` until the key is resolved.

        Returns the resolved value, or None after `timeout` seconds.
        """
        key = next(self._keys)
        token = me.awaiting = object()
        self._waiting[key] = (me, token)
        scheduler.operations += 1
        timer = None
        if timeout is not None:
            due = time.monotonic() + timeout
            timer = scheduler.timers.start(due, lambda _timer: me.resume(token, None))
        try:
            begin(key)
            self._host.flush()
            return (yield)
        finally:
            scheduler.operations -= 1
            if timer is not None:
                scheduler.timers.cancel(timer)
            self._waiting.pop(key, None)
            if me.awaiting is token:
                me.awaiting = None

    def spawn(
        self,
        me: Process,
        node: str,
        linked: bool,
        function: tuple[str, int, str],
        args: tuple[Any, ...],
    ) -> Generator[Any, Any, PidTriple | WireReason]:
        """Spawn a process on another node. Return its triple, or the reason for the failure.

        The timeout restarts whenever that node starts a process. See `state.timeouts`.
        """
        cluster = self._host.cluster
        self._host.watch_exit(me.number)
        session = cluster.sessions.find(node)
        seconds, since = cluster.settings.spawn_time, trio.current_time()
        while session is not None:
            left = since + seconds - trio.current_time()
            has_room = self._host.wait_for_room(session.connection, left)
            before, since = since, max(since, self._spawned_at.get(session.connection, since))
            if has_room:
                break
            if since == before:
                self._host.report(f"spawn on {node} failed: timed out after {seconds:g} s")
                return NOCONNECTION

        def begin(key: int) -> None:
            request = cluster.spawns.start(key, node, me.number, linked, function, args, since)
            try:
                self._host.flush()
            except Panic:
                # The arguments cannot be serialized.
                if request is not None:
                    cluster.spawns.withdraw(request)
                raise

        child: PidTriple | WireReason = yield from self.call(me, begin)
        if session is not None and isinstance(child, PidTriple):
            self._spawned_at[session.connection] = trio.current_time()
        return child

    def call_function(
        self,
        me: Process,
        session: Session | None,
        function: tuple[str, int, str, str],
        args: tuple[Any, ...],
        timeout: float,
    ) -> Generator[Any, Any, CallReply]:
        """Call a function on a peer, or on this node if `session` is None."""
        name, arity, signature, result = function
        call = Call(next(self._keys), me.number, name, arity, signature, result, args)
        steps = self._exchange(me, session, call, timeout)
        for instrument in INSTRUMENTS:
            steps = instrument.function_called(session, call, steps)
        return steps

    def request(
        self,
        me: Process,
        pid: RemotePid,
        handler: tuple[str, str, str],
        args: tuple[Any, ...],
        ms: int | None,
    ) -> Generator[Any, Any, tuple[Any, Failure | None]]:
        """Call a remote service. Return `(reply, None)` or `(None, failure)`."""
        cluster = self._host.cluster
        timeout = inf if ms is None else ms / 1000 if ms > 0 else 0.0
        triple = pid.triple
        session = cluster.session_with(triple)
        if session is None:
            failure = NO_PROCESS if triple.node == cluster.name else NO_CONNECTION
            for instrument in INSTRUMENTS:
                instrument.call_failed(pid, handler, args, str(failure))
            return None, failure
        service, name, types = handler
        request = Request(
            next(self._keys), me.number, triple.number, triple.creation, service, name, types, args
        )
        reply = yield from self._exchange(me, session, request, timeout)
        if reply.status is CALL_OK:
            return reply.value, None
        timed_out = reply.status is CallStatus.TIMEOUT
        if timed_out and reply is not _NOT_SENT:
            session.connection.send(CancelCall(request.request), me.number)
        failure = record_timeout(handler, ms or 0) if timed_out else failure_in(reply)
        for instrument in INSTRUMENTS:
            instrument.call_failed(pid, handler, args, str(failure))
        return None, failure

    def request_all(
        self,
        me: Process,
        sessions: list[Session],
        request: Callable[[Session, int], Request],
        end: float,
        is_awaited: Callable[[Session], bool] = lambda _session: True,
    ) -> Generator[Any, Any, dict[Session, CallReply | None]]:
        """Send `request(session, key)` on each session, and return the reply on each one.

        It is None if it has not arrived by the time `end`, or when `is_awaited` returned False.
        """
        calls = self._host.cluster.calls
        sessions_by_key = {next(self._keys): session for session in sessions}
        replies = _Replies(me, len(sessions_by_key))
        try:
            for key, session in sessions_by_key.items():
                try:
                    session.connection.send(request(session, key))
                except Exception as error:
                    raise Panic(unsendable_message(error)) from None
                calls.expect(key, session, inf)
                self._waiting[key] = (replies, key)
            while self._now() < end and any(
                key not in replies and is_awaited(session)
                for key, session in sessions_by_key.items()
            ):
                yield from me.sleep(round(responsiveness.CHECK_INTERVAL * 1000))
        finally:
            for key, session in sessions_by_key.items():
                calls.finish(session, key)
                self._waiting.pop(key, None)
        return {session: replies.get(key) for key, session in sessions_by_key.items()}

    def _exchange(
        self, me: Process, session: Session | None, message: Call | Request, timeout: float
    ) -> Generator[Any, Any, CallReply]:
        """Send a call, and suspend `me` until it is answered, fails or `timeout` seconds pass.

        `session` is None for a function call to this node. Panics if the call cannot be serialized.
        """
        host, key = self._host, message.request
        end = self._now() + timeout
        if session is not None:
            connection = session.connection
            if connection.full:
                if not host.wait_for_room(connection, timeout):
                    return _NOT_SENT
                if host.cluster.sessions.of(connection) is None:
                    return DISCONNECTED
            try:
                connection.send(message)
            except Exception as error:
                raise Panic(unsendable_message(error)) from None
        calls, is_function = host.cluster.calls, isinstance(message, Call)
        calls.expect(key, session, end, is_function)
        me.awaiting = key
        self._waiting[key] = (me, key)
        scheduler.operations += 1
        try:
            if session is None:
                assert isinstance(message, Call)
                host.start_call(None, message)
            if end < host.alarm_at:
                host.flush()
            reply: CallReply = yield
        except ExitSignal, Panic:
            self._cancel(session, key, me)
            raise
        finally:
            scheduler.operations -= 1
            self._waiting.pop(key, None)
        if reply is TIMED_OUT and calls.is_pending(key):
            on_exit = partial(self._cancel, session, key)
            self._timed_out[key] = (me, on_exit)
            me.at_exit(on_exit)
        return reply

    def _cancel(self, session: Session | None, key: int, caller: Process) -> None:
        """Cancel the call `key` if it is pending, because its caller is exiting."""
        self._timed_out.pop(key, None)
        if self._host.cluster.calls.finish(session, key):
            if session is None:
                self._host.cancel_call(None, key)
            else:
                session.connection.send(CancelCall(key), caller.number)

    def resolve(self, key: int, value: object) -> None:
        """Resume the process that waits for `key` with `value`, if it is still waiting."""
        waiting = self._waiting.get(key)
        if waiting is not None:
            process, token = waiting
            process.resume(token, value)
        elif key in self._timed_out:
            caller, on_exit = self._timed_out.pop(key)
            if caller.alive:
                caller.cancel_at_exit(on_exit)
