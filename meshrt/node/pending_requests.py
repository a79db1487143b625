"""What processes of this node ask of the cluster, and wait for: that a peer is connected, a name
registered, a process started, a function or a service called.

Each request has a key, under which the cluster tells the outcome when it is known. One that carries
values of the program waits for room in the connection first, as a message does; that counts towards
its time limit.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Generator
from itertools import count
from math import inf
from typing import TYPE_CHECKING, Any, Protocol

import trio

from meshrt.node.state.calls import TIMEOUT
from meshrt.node.wire.messages import CallReply
from meshrt.process.behaviours.service import timeout_message
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.values import Panic

if TYPE_CHECKING:
    from meshrt.node.remote_pid import RemotePid
    from meshrt.node.state.cluster import Cluster
    from meshrt.node.state.effects import Resolve
    from meshrt.node.wire.connection import Connection
    from meshrt.node.wire.messages import PidTriple


class Host(Protocol):
    """The node, as far as requests need it."""

    cluster: Cluster

    def attend(self, number: int) -> bool:
        """Whether the local process lives; if so, the cluster will hear when it ends."""

    def flush(self) -> None:
        """Carry out what the cluster wants done."""

    def wait_for_room(self, connection: Connection, patience: float = inf) -> bool:
        """Park the running process while the connection is full, for `patience` seconds at most;
        whether it is not full any more."""


class Requests:
    """The requests under way."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self._waiting: dict[int, tuple[Process, object]] = {}
        self._keys = count(1)

    def call(
        self, me: Process, begin: Callable[[int], object], patience: float | None = None
    ) -> Generator[Any, Any, Any]:
        """The value with which the key given to `begin` is resolved; None after `patience`
        seconds. To be iterated by `me`."""
        key = next(self._keys)
        token = me.awaiting = object()
        self._waiting[key] = (me, token)
        scheduler.operations += 1
        timer = None
        if patience is not None:
            due = time.monotonic() + patience
            timer = scheduler.timers.start(due, lambda _timer: me.answer(token, None))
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

    def _carry_out(self, request: int | None, withdraw: Callable[[int], None]) -> None:
        """Send a request, or take it back if its values cannot be sent."""
        try:
            self._host.flush()
        except Panic:
            if request is not None:
                withdraw(request)
            raise

    def spawn(
        self,
        me: Process,
        node: str,
        linked: bool,
        function: tuple[str, int, str],
        args: tuple[Any, ...],
    ) -> Generator[Any, Any, PidTriple | None]:
        """Start a process on another node."""
        cluster = self._host.cluster
        self._host.attend(me.number)
        session = cluster.sessions.find(node)
        if session is not None:
            self._host.wait_for_room(session.connection)

        def begin(key: int) -> None:
            now = trio.current_time()
            request = cluster.spawn(key, node, me.number, linked, function, args, now)
            self._carry_out(request, cluster.withdraw_spawn)

        child: PidTriple | None = yield from self.call(me, begin)
        return child

    def call_function(
        self,
        me: Process,
        node: str,
        function: tuple[str, int, str, str],
        args: tuple[Any, ...],
        patience: float,
    ) -> Generator[Any, Any, CallReply]:
        """Call a function on another node, or here. `patience` in seconds."""
        cluster = self._host.cluster
        end = trio.current_time() + patience
        session = cluster.sessions.find(node)
        if session is not None and not self._host.wait_for_room(session.connection, patience):
            return CallReply(0, False, None, TIMEOUT)

        def begin(key: int) -> None:
            now = trio.current_time()
            request = cluster.call(key, node, me.number, function, args, end - now, now)
            self._carry_out(request, cluster.withdraw_call)

        reply: CallReply = yield from self.call(me, begin)
        return reply

    def ask(
        self,
        me: Process,
        pid: RemotePid,
        handler: tuple[str, str, str],
        args: tuple[Any, ...],
        ms: int | None,
    ) -> Generator[Any, Any, tuple[Any, str | None]]:
        """Call a service on another node: the reply, or None and why there is none."""
        cluster = self._host.cluster
        patience = inf if ms is None else max(ms, 0) / 1000
        end = trio.current_time() + patience
        session = cluster.session_with(pid.triple)
        if session is not None and not self._host.wait_for_room(session.connection, patience):
            return None, timeout_message(handler, ms or 0)

        def begin(key: int) -> None:
            now = trio.current_time()
            request = cluster.ask(key, pid.triple, me.number, handler, args, end - now, now)
            self._carry_out(request, cluster.withdraw_call)

        reply: CallReply = yield from self.call(me, begin)
        if reply.ok:
            return reply.value, None
        # That of a peer has the number of the request.
        timeout = reply.request == 0 and reply.text == TIMEOUT
        return None, timeout_message(handler, ms or 0) if timeout else reply.text

    def resolve(self, effect: Resolve) -> None:
        """Give the outcome to the process that waits for it, if it still does."""
        waiting = self._waiting.pop(effect.key, None)
        if waiting is not None:
            process, token = waiting
            process.answer(token, effect.value)
