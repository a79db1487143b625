"""Services: processes with a state that handle calls and casts one at a time.

    Till = Service("Main.Till")
    Till_peek = Till.call("peek", peek, brief=True)     # Till.peek(pid)
    Till_clear = Till.cast("clear", clear)              # Till.clear(pid)
    Till_start = …  Till.start(state)

A handler is a function of the process, the state and the arguments. That of a call gives the
new state and the reply, that of a cast the new state.

A call goes into the mailbox of the service as a `Request`, and the caller waits for the answer
to just that request: no message of its own is touched. When the service ends before it has
answered, the caller fails with the reason.

A *brief* handler does not wait, does not loop, and does not call anything that might. If the
service waits for a message (so there is none before this one), such a handler is run in the
caller's turn: the service cannot tell the difference, and two switches are saved. Its failure
is that of the service. No other handler is run so, not even one that seldom waits: it may be
pre-empted, or wait in plain code, and then its stack and that of the caller would be one stack,
of which neither process could end without the other.

A call times out after 5 seconds by default. The service continues, and its reply is dropped. An
ordinary call reads no clock and starts no timer. Instead, a sweep checks all pending calls twice a
second and fails those that it has seen ten times before. A call can therefore take up to a second
longer to time out. Time does not count while the whole program is stalled or a process is at a
breakpoint. A service without pending calls leaves the sweep until its next call.

Between nodes requests are messages of their own kind, which the node gives to `accept`: a process
that is no such service never sees one.
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from time import monotonic
from typing import Any, ClassVar, Final, Protocol

from meshrt.process.core.pid import Pid
from meshrt.process.core.process import FAST_SEND, Process
from meshrt.process.core.reason import NOPROC, Reason
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import ready, scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.timers import Timer
from meshrt.values import display
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback

CALL_TIMEOUT: Final = 5000
"""The default timeout of a call, in milliseconds."""

_SWEEP_INTERVAL: Final = 0.5
_SWEEPS: Final = 1 + int(CALL_TIMEOUT / 1000 / _SWEEP_INTERVAL)

# The servers that the next sweep checks.
_watched: Final[list[Server]] = per_run([])


class Request:
    """A call or a cast that waits in a mailbox. `caller` waits for the answer; it is None for
    a cast. `failure` says why a call was not answered. `limited`: the usual time limit holds."""

    __slots__ = ("arguments", "caller", "failure", "handler")
    limited: ClassVar[bool] = True

    failure: str | None

    def __init__(
        self, handler: Handler, arguments: tuple[Any, ...], caller: Process | None
    ) -> None:
        self.handler = handler
        self.arguments = arguments
        self.caller = caller
        self.failure = None

    def mesh_display(self) -> str:
        """The text form, in the report of a failure."""
        arguments = ", ".join(map(display, self.arguments))
        return f"{self.handler.service.name}.{self.handler.name}({arguments})"

    def answer(self, reply: object) -> None:
        """Give the caller the answer."""
        if self.caller is not None:
            self.caller.answer(self, reply)

    def fail(self, reason: str) -> None:
        """The service ended with `reason`."""
        self.failure = reason
        self.answer(None)


class TimedRequest(Request):
    """A call with a time limit of its own, or none."""

    __slots__ = ()
    limited = False


class Client(Protocol):
    """Who makes a call from another node."""

    def reply(self, value: Any, /) -> None:
        """The answer, in the turn of the service."""

    def fail(self, text: str, /) -> None:
        """There will be no answer, and why."""


class _RequestOfNode(Request):
    """A call from another node, where the time is kept as well."""

    __slots__ = ("client",)
    limited = False

    def __init__(self, handler: Handler, arguments: tuple[Any, ...], client: Client) -> None:
        super().__init__(handler, arguments, None)
        self.client = client

    def answer(self, reply: object) -> None:
        self.client.reply(reply)

    def fail(self, reason: str) -> None:
        self.client.fail(reason)


class Server:
    """What makes a process one of a service: its state, and the calls not answered so far. One of
    these that found the service idle is `handed`, which costs less than a place among the
    `requests`. `is_unwatched`: the next call must add the server to the timeout sweep."""

    __slots__ = ("handed", "is_unwatched", "requests", "service", "state")

    state: Any

    def __init__(self, service: Service, state: object) -> None:
        self.service = service
        self.state = state
        self.handed: Request | None = None
        self.requests: set[Request] = set()
        self.is_unwatched = service.limited

    def expect(self, request: Request) -> None:
        """A call is about to be sent."""
        self.requests.add(request)
        if self.is_unwatched:
            watch(self)

    def forget(self, request: Request) -> None:
        """A call is over."""
        if self.handed is request:
            self.handed = None
        else:
            self.requests.discard(request)

    @property
    def unanswered(self) -> list[Request]:
        """The calls for which somebody waits."""
        return [*self.requests] if self.handed is None else [self.handed, *self.requests]

    @property
    def is_awaited(self) -> bool:
        """Whether somebody waits for an answer who will not do so for ever."""
        return any(request.limited for request in self.unanswered)

    def exit_message(self, sender: Pid, reason: Reason, linked: bool) -> object:
        """What an exit signal becomes when the process traps exits."""
        return self.service.exit_message(sender, reason, linked)

    def ended(self, process: Process) -> None:
        """The process has ended: nobody will be answered any more."""
        reason = process.exit_reason
        assert reason is not None
        process.role = None
        requests, self.handed, self.requests = self.unanswered, None, set()
        for request in requests:
            request.fail(reason.text)


class Handler:
    """One handler of a service. `send` is the client function of a cast; `requester` makes that
    of a call. `types`: of its parameters and its result, printed."""

    __slots__ = ("function", "name", "replies", "service", "suspends", "types")

    def __init__(
        self,
        service: Service,
        name: str,
        function: Callable[..., Any],
        types: str,
        replies: bool,
        suspends: bool,
    ) -> None:
        self.service = service
        self.name = name
        self.function = function
        self.types = types
        self.replies = replies
        self.suspends = suspends

    @property
    def full_name(self) -> tuple[str, str, str]:
        """Its service, name and types, by which other nodes know it."""
        return self.service.name, self.name, self.types

    def send(self, pid: Pid, *arguments: Any) -> None:
        """Cast to the service `pid`; lost if there is no such service."""
        if pid.__class__ is not Process:
            pid.cast(self.full_name, arguments)
            return
        server = pid.role
        if server.__class__ is Server and server.service is self.service:
            pid.send(Request(self, arguments, None))


def requester(handler: Handler, brief: bool) -> Callable[..., Generator[Any, Any, Any]]:
    """The client function of a call: the reply. Panics if there is none."""
    service, function = handler.service, handler.function
    limit = CALL_TIMEOUT if service.limited else None

    def request_at_once(me: Process, pid: Pid, *arguments: Any) -> Generator[Any, Any, Any]:
        if pid.__class__ is not Process:
            return (yield from _request_of_node(me, handler, pid, arguments, limit))
        server = pid.role
        if server.__class__ is not Server or server.service is not service:
            raise _failed(_not_served(pid, service.name))
        failure = None
        if pid.waiting and FAST_SEND:
            try:
                server.state, reply = function(pid, server.state, *arguments)
            except RecursionError:
                # It may be the caller that is deep; the service has a stack of its own.
                pass
            except Exception as raised:
                failure = raised
            else:
                if me.budget:
                    me.budget -= 1
                else:
                    yield me.yield_turn()
                return reply
        elif pid is me:
            raise _failed("calling itself")
        request = _requested(me, handler, arguments)
        server.expect(request)
        pid.send(request)
        if failure is not None:
            pid.fail(failure)
            del failure
        me.awaiting = request
        return (yield from _answer(me, request))

    def request(me: Process, pid: Pid, *arguments: Any) -> Generator[Any, Any, Any]:
        if pid.__class__ is not Process:
            return (yield from _request_of_node(me, handler, pid, arguments, limit))
        server = pid.role
        if server.__class__ is not Server or server.service is not service:
            raise _failed(_not_served(pid, service.name))
        if pid is me:
            raise _failed("calling itself")
        # What follows is `_requested`, `Process.send` and `_answer`, without their calls.
        request = me.request
        if request is None:
            request = Request(handler, arguments, me)
        else:
            me.request = None
            request.handler = handler
            request.arguments = arguments
        if pid.waiting and FAST_SEND and server.handed is None and not server.is_unwatched:
            pid.waiting = False
            pid.out = server.handed = request
            ready(pid)
        else:
            server.expect(request)
            pid.send(request)
        me.awaiting = request
        reply = yield
        if request.failure is not None:
            raise _failed(request.failure)
        request.arguments = ()
        me.request = request
        return reply

    client: Any = request_at_once if brief else request
    client.handler = handler
    return client  # type: ignore[no-any-return]


def _requested(me: Process, handler: Handler, arguments: tuple[Any, ...]) -> Request:
    # A process waits for one answer at a time. A request that has been answered is in nobody
    # else's hands, so its process uses it again.
    request: Request | None = me.request
    if request is None:
        return Request(handler, arguments, me)
    me.request = None
    request.handler = handler
    request.arguments = arguments
    return request


def call_within(
    me: Process, ms: int | None, client: Any, pid: Pid, *arguments: Any
) -> Generator[Any, Any, Any]:
    """What `client`, the client function of a call, gives when it may take `ms` milliseconds; None:
    any time."""
    handler: Handler = client.handler
    if pid.__class__ is not Process:
        return (yield from _request_of_node(me, handler, pid, arguments, ms))
    server = pid.role
    if server.__class__ is not Server or server.service is not handler.service:
        raise _failed(_not_served(pid, handler.service.name))
    if pid is me:
        raise _failed("calling itself")
    request = TimedRequest(handler, arguments, me)

    def give_up(_timer: Timer) -> None:
        if scheduler.at_breakpoint:
            # Somebody looks at a breakpoint: it has its time once more.
            scheduler.timers.start(monotonic() + max(ms or 0, 100) / 1000, give_up, awaited=True)
            return
        server.forget(request)
        request.fail(timeout_message(handler.full_name, ms or 0))

    timer = None
    if ms is not None:
        timer = scheduler.timers.start(monotonic() + max(ms, 0) / 1000, give_up, awaited=True)
    server.expect(request)
    pid.send(request)
    me.awaiting = request
    try:
        reply = yield
    finally:
        if timer is not None:
            scheduler.timers.cancel(timer)
    if request.failure is not None:
        raise _failed(request.failure)
    return reply


def _request_of_node(
    me: Process, handler: Handler, pid: Pid, arguments: tuple[Any, ...], ms: int | None
) -> Generator[Any, Any, Any]:
    reply, failure = yield from pid.call(me, handler.full_name, arguments, ms)
    if failure is not None:
        raise _failed(failure)
    return reply


def _answer(me: Process, request: Request) -> Generator[Any, Any, Any]:
    reply = yield
    if request.failure is not None:
        raise _failed(request.failure)
    request.arguments = ()
    me.request = request
    return reply


class Service:
    """A service definition: `name` is qualified, `Main.Till`.

    `other(process, state, message)` is iterated for every message that is no request, and gives
    the new state; without it they are dropped."""

    __slots__ = ("handlers", "name", "other")

    # Whether calls of it have the usual time limit.
    limited: ClassVar[bool] = True

    def __init__(
        self, name: str, other: Callable[[Process, Any, object], Any] | None = None
    ) -> None:
        self.name = name
        self.other = other
        self.handlers: dict[str, Handler] = {}

    def call(
        self,
        name: str,
        function: Callable[..., Any],
        types: str = "",
        *,
        brief: bool = False,
        suspends: bool = False,
    ) -> Callable[..., Generator[Any, Any, Any]]:
        """Add the handler of a call, known to other nodes by `name` and `types`: its client
        function."""
        handler = self.handlers[name] = Handler(self, name, function, types, True, suspends)
        return requester(handler, brief)

    def cast(
        self,
        name: str,
        function: Callable[..., Any],
        types: str = "",
        *,
        brief: bool = False,
        suspends: bool = False,
    ) -> Callable[..., None]:
        """Add the handler of a cast: its client function."""
        handler = self.handlers[name] = Handler(self, name, function, types, False, suspends)
        return handler.send

    def start(self, state: object) -> Process:
        """Start a process of this service that begins with `state`."""
        server = Server(self, state)
        process = spawn(serve, server)
        process.role = server
        process.at_exit(server.ended)
        return process

    def exit_message(self, sender: Pid, reason: Reason, linked: bool) -> object:
        """What an exit signal becomes when a process of the service traps exits."""
        return None


@preemptible_in_callback
def serve(me: Process, server: Server) -> Generator[Any, Any, None]:
    """The life of a service process: one message after the other, for ever."""
    service = server.service
    other = service.other
    while True:
        if me.mailbox:
            if me.budget:
                me.budget -= 1
            else:
                yield me.yield_turn()
            message = me.mailbox.popleft()
        else:
            me.waiting = True
            message = yield
        if message.__class__ is not Request and not isinstance(message, Request):
            if other is not None:
                server.state = yield from other(me, server.state, message)
            continue
        handler = message.handler
        function = handler.function
        arguments = message.arguments
        # Unpacking costs more than the rest of the call of a small handler.
        if len(arguments) == 1:
            result = function(me, server.state, arguments[0])
        elif arguments:
            result = function(me, server.state, *arguments)
        else:
            result = function(me, server.state)
        del arguments
        if handler.suspends:
            result = yield from result
        caller = message.caller
        if caller is not None:
            server.state, reply = result
            if server.handed is message:
                server.handed = None
            else:
                server.requests.discard(message)
            if caller.awaiting is message:
                # `Process.answer`, in the dispatcher's turn.
                caller.awaiting = None
                caller.out = reply
                ready(caller)
        elif handler.replies:
            server.state, reply = result
            message.answer(reply)
            server.requests.discard(message)
        else:
            server.state = result


def _failed(reason: str) -> Panic:
    return Panic(f"service call failed: {reason}")


def _not_served(process: Process, service: str) -> str:
    """Why that process does not answer for the service of that name."""
    return f"the process is no {_shown(service)}" if process.alive else NOPROC.text


def _shown(service: str) -> str:
    """Return the name of a service as it is written in the program."""
    return service.removeprefix("Main.")


# ---------------------------------------------------------------- call timeouts


def watch(server: Server) -> None:
    """Add a server to the timeout sweep."""
    server.is_unwatched = False
    if not _watched:
        _schedule_sweep()
    _watched.append(server)


class _Aged(tuple[Any, ...]):
    """The arguments of a call, with the number of sweeps that have seen it. A process reuses its
    request for the next call, so the count is kept on the arguments."""

    times = 1


def _schedule_sweep() -> None:
    scheduler.timers.start(monotonic() + _SWEEP_INTERVAL, _sweep)


def _sweep(_timer: Timer) -> None:
    if scheduler.at_breakpoint:
        _schedule_sweep()
        return
    servers = _watched.copy()
    _watched.clear()
    for server in servers:
        for request in [one for one in server.unanswered if one.limited and _is_late(one)]:
            server.forget(request)
            request.fail(timeout_message(request.handler.full_name, CALL_TIMEOUT))
        if server.unanswered:
            _watched.append(server)
        else:
            server.is_unwatched = True
    if _watched:
        _schedule_sweep()


def _is_late(request: Request) -> bool:
    arguments = request.arguments
    if arguments.__class__ is not _Aged:
        request.arguments = _Aged(arguments)
        return False
    assert isinstance(arguments, _Aged)
    arguments.times += 1
    return arguments.times >= _SWEEPS


def _has_timed_calls() -> bool:
    """Return whether a caller waits for a reply with the default timeout."""
    return any(server.is_awaited for server in _watched)


scheduler.add_wait_check(_has_timed_calls)


def timeout_message(handler: tuple[str, str, str], ms: int) -> str:
    """Return the error of a call that timed out. `handler` is a `Handler.full_name`."""
    service, name, _ = handler
    return f"{_shown(service)}.{name} has not answered in {ms} ms"


# ---------------------------------------------------------------- other nodes


def accept(
    process: Process, name: tuple[str, str, str], arguments: tuple[Any, ...], client: Client | None
) -> str | None:
    """A cast, or the call of `client`, has come from another node for the handler of that name and
    types. Why it cannot be handled; None if it will be."""
    service, what, types = name
    server = process.role
    if not isinstance(server, Server) or server.service.name != service:
        return _not_served(process, service)
    handler = server.service.handlers.get(what)
    if handler is None or handler.replies is not (client is not None):
        return f"refused: there is no {'cast' if client is None else 'call'} {what}{types}"
    # The process and the state come first.
    if handler.types != types or handler.function.__code__.co_argcount != len(arguments) + 2:
        return f"refused: {what}{types} was asked for, but here it is {what}{handler.types}"
    if client is None:
        process.send(Request(handler, arguments, None))
    else:
        request = _RequestOfNode(handler, arguments, client)
        server.expect(request)
        process.send(request)
    return None
