"""Calls, casts and messages for a target that may be a global name, with confirmed delivery.

A gateway makes these requests for its clients, and a Python host for `Stock.named(…)`. Unlike an
ordinary cast, a delivery returns only when the message is in the receiver's mailbox. The sender's
next request thus cannot overtake it, even through another gateway, and a flood meets backpressure.

An attempt is repeated only after `NoProcess` or, for a cast, `Overloaded`, because neither has run
the handler. A call that has timed out stays in the mailbox of a service that hangs. After such a
call to another node, the sender asks that node for room before each call, until the service answers
again.
"""

from collections.abc import Callable, Generator
from math import ceil, inf
from time import monotonic
from typing import Any, Final

from meshrt.cluster.remote.failures import failure_reply
from meshrt.cluster.remote.remote_pid import RemotePid
from meshrt.cluster.wire.messages import CallReply, CallStatus, Request, TracedRequest
from meshrt.process.behaviours.ask import ASK, refusal_of
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.service import (
    CALL_TIMEOUT,
    STOP,
    DeferredRequest,
    accept,
    record_timeout,
    timeout_failure,
)
from meshrt.process.behaviours.token_backlog import label_of, token_refusal
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.message_types import portable, with_type
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NULL_PID, Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.system.tracing_switch import is_tracing
from meshrt.values.failure import MAILBOX_FULL, NO_PROCESS, Cause, Failure
from meshrt.values.structs.typed_names import global_name
lazy from meshrt.cluster.wire.connection import Connection

_IS_TRACING = is_tracing()
if _IS_TRACING:
    from meshrt.process.observe.tracing.spans import CURRENT

HandlerName = tuple[str, str, str]
"""A `Handler.full_name`."""

_Attempt = Generator[Any, Any, tuple[Any, Failure | None]]

DELIVERY: Final = ("Process", "deliver", "")
"""The handler in a request that asks the receiver's node to confirm a delivery."""

MAX_BACKLOG: Final = 10_000
"""The mailbox of a service that receives a request from a client, or from Python's `named`.

Limit (clients, messages): A cast or a message waits for room until its timeout. A call fails with
`Overloaded`.

It also limits the mailbox of a client's process that has joined a group. Further messages stay in
the subscription.
"""

NAME_GRACE: Final = 2.0
"""The wait of a client's request for a global name that is not registered.

Limit (clients, seconds): The request raises `CallUnavailable`.

The service may be restarting.
"""

_ABSENT: Final = (Cause.NO_PROCESS, Cause.NO_SERVICE)
_MALFORMED: Final = Failure(Cause.INCOMPATIBLE, "malformed delivery")

# The first and the longest pause between two attempts, in milliseconds.
_FIRST_PAUSE: Final = 2
_MAX_PAUSE: Final = 100

# A token's request pauses at least a millisecond for this many bytes, because it is sent again.
_BYTES_PER_MS: Final = 128 << 10

# The remote services whose last call was given up, oldest first, and the limit of their number.
_unanswered: Final[dict[Pid, None]] = per_run({})
_MAX_UNANSWERED: Final = 1000


def call(
    me: Process, target: Pid | str, handler: HandlerName, arguments: tuple[Any, ...], timeout: float
) -> Generator[Any, Any, Any]:
    """Call a service and return its reply. Raises `CallFailed`, at the latest after `timeout` s."""
    end = monotonic() + timeout

    def attempt(pid: Pid) -> _Attempt:
        if isinstance(pid, Process):
            return _call_local(me, pid, handler, arguments, end)
        return _call_remote(me, pid, handler, arguments, end)

    try:
        steps = _repeat(me, target, handler[0], attempt, end, arguments, waits_for_room=False)
        return (yield from steps)
    except CallFailed as failure:
        if failure.cause is not Cause.TIMEOUT:
            raise
    # The attempt knows only the time that was left for it.
    raise CallFailed(timeout_failure(handler, round(timeout * 1000)))


def deliver(
    me: Process,
    target: Pid | str,
    handler: HandlerName | None,
    arguments: tuple[Any, ...],
    timeout: float,
) -> Generator[Any, Any]:
    """Put a cast into a mailbox, or the message `arguments[0]` if `handler` is None.

    The descriptor of a message's type may follow it in `arguments`. Waits up to `timeout` seconds
    while the mailbox is full. Raises `CallFailed`.
    """
    end = monotonic() + timeout

    def attempt(pid: Pid) -> _Attempt:
        if isinstance(pid, Process):
            return None, _enqueue(pid, handler, arguments, _context_of(me))
        omits_type = handler is None and not isinstance(pid, RemotePid | KeyPid)
        fields = handler, arguments[:1] if omits_type else arguments
        return (yield from pid.call(me, DELIVERY, fields, _ms_until(end)))

    service = handler[0] if handler else ""
    yield from _repeat(me, target, service, attempt, end, arguments, waits_for_room=True)


def with_room(
    me: Process, request: Callable[[], Generator[Any, Any, Any]], timeout: float
) -> Generator[Any, Any, Any]:
    """Return the result of `request()`. Repeat it for `timeout` s while its token has no room."""

    def attempt(_pid: Pid) -> _Attempt:
        try:
            return (yield from request()), None
        except CallFailed as failure:
            if failure.cause is not Cause.NO_ROOM:
                raise
            return None, failure.failure

    end = monotonic() + timeout
    return (yield from _repeat(me, NULL_PID, "", attempt, end, (), waits_for_room=False))


def serve_delivery(process: Process, connection: Connection, request: Request) -> None:
    """Perform a peer's request for `DELIVERY` or `ASK`, and reply."""
    context = request.context if request.__class__ is TracedRequest else ""
    accept_fields = accept_ask if request.handler == ASK[1] else accept_delivery
    failure = accept_fields(process, request.args, context)
    if failure is None:
        connection.send(CallReply(request.request, CallStatus.OK, None, ""), 0)
    else:
        connection.send(failure_reply(request.request, failure), 0)


def accept_ask(process: Process, fields: tuple[Any, ...], context: str) -> Failure | None:
    """Deliver the message of an `ASK`, which its type may follow. Return None or a refusal."""
    if not fields:
        return _MALFORMED
    return _enqueue(process, None, fields, context, limits_backlog=False)


def accept_delivery(process: Process, fields: tuple[Any, ...], context: str) -> Failure | None:
    """Perform a `DELIVERY`, or check for room if it has no message. Return None or a refusal."""
    match fields:
        case ((str(service), str(name), str(types), *_), tuple(arguments), *_):
            return _enqueue(process, (service, name, types), arguments, context)
        case (None, (_, *_) as arguments, *_):
            return _enqueue(process, None, tuple(arguments), context)
        case () if not process.alive:
            return NO_PROCESS
        case ():
            return MAILBOX_FULL if process.unread >= MAX_BACKLOG else None
    return _MALFORMED


def is_alive(me: Process, pid: Pid) -> Generator[Any, Any, bool]:
    """Ask the node of a process whether it is alive. In a client, this can raise `CallFailed`."""
    try:
        _, failure = yield from pid.call(me, DELIVERY, (), CALL_TIMEOUT)
    except CallFailed as panic:
        if panic.cause not in (*_ABSENT, Cause.OVERLOADED):
            raise
        failure = panic.failure
    return failure is None or failure.cause not in (*_ABSENT, Cause.NO_CONNECTION)


def whereis(name: str) -> Pid:
    """Return the process with a global name, or the null pid."""
    node = CURRENT_NODE.value
    if node is None or (triple := node.cluster.whereis(name)) is None:
        return NULL_PID
    pid: Pid = node.pid(triple)
    return pid


def _repeat(
    me: Process,
    target: Pid | str,
    service: str,
    attempt: Callable[[Pid], _Attempt],
    end: float,
    arguments: tuple[Any, ...],
    *,
    waits_for_room: bool,
) -> Generator[Any, Any, Any]:
    """Resolve `target` and make an attempt. Repeat only attempts that cannot have had an effect."""
    name_end = min(end, monotonic() + NAME_GRACE) if isinstance(target, str) else -inf
    pause = _FIRST_PAUSE
    while True:
        reply, failure = yield from attempt(_resolve(target, service))
        if failure is None:
            return reply
        is_missing = failure.cause is Cause.NO_PROCESS
        is_full = failure.cause is Cause.NO_ROOM or (
            waits_for_room and failure.cause is Cause.OVERLOADED
        )
        limit = name_end if is_missing else end if is_full else -inf
        if is_full and (label := label_of(arguments)):
            pause = max(pause, label.size // _BYTES_PER_MS)
        # The last attempt needs time for its reply, or its failure would look like a timeout.
        if monotonic() + 2 * pause / 1000 >= limit:
            is_named = is_missing and isinstance(target, str)
            raise failure_for(_missing(str(target)) if is_named else failure)
        yield from me.sleep(pause)
        pause = min(2 * pause, _MAX_PAUSE)


def _resolve(target: Pid | str, service: str) -> Pid:
    if not isinstance(target, str):
        return target
    pid = whereis(global_name(target, service))
    return whereis(target) if pid is NULL_PID else pid


def _missing(name: str) -> Failure:
    node = CURRENT_NODE.value
    text = f"no process has the global name `{name}`"
    if node is not None and node.cluster.is_started:
        text += (
            ". A name disappears with its process or node. To register it again, see "
            '"Keeping a named service available" in docs/topics/clients.md'
        )
    else:
        text += " in this program, which is not connected to a cluster"
    return Failure(Cause.NO_SERVICE, text)


def failure_for(failure: Failure) -> CallFailed:
    """Return the panic for a failed request, as a client must classify it."""
    if failure.cause is Cause.BLOCKED:
        # The caller is not at fault, and the same call succeeds once the nodes have been repaired.
        return CallFailed(failure._replace(cause=Cause.UNAVAILABLE))
    if failure.cause is Cause.INCOMPATIBLE:
        return incompatible(failure.text)
    return CallFailed(failure)


def incompatible(text: str) -> CallFailed:
    """Return the panic for a request that was refused because of the difference `text`."""
    advice = "Build the caller and the service from the same source"
    return CallFailed(Failure(Cause.INCOMPATIBLE, f"{text}. {advice}"))


def cast_refusal(arguments: tuple[Any, ...], *, must_wait: bool) -> Failure | None:
    """Return the `token_refusal` for a client's cast, or None if the client has no token."""
    label = label_of(arguments)
    return None if label is None else token_refusal(label.token, must_wait=must_wait)


def _enqueue(
    process: Process,
    handler: HandlerName | None,
    arguments: tuple[Any, ...],
    context: str,
    *,
    limits_backlog: bool = True,
) -> Failure | None:
    """Deliver a cast or a message. Return None, or the reason why it was not delivered."""
    if (refusal := refusal_of(process, MAX_BACKLOG if limits_backlog else inf)) is not None:
        return refusal
    if handler is not None:
        refusal = cast_refusal(arguments, must_wait=process.unread > 0)
        return refusal or accept(process, handler, arguments, None, context)
    message, *type_ = arguments
    process.send(with_type(process, message, portable(type_[0])) if type_ else message)
    return None


class _Caller:
    """A local process that waits for the reply to a request that `accept` has taken."""

    def __init__(self, process: Process) -> None:
        self._process = process
        self.tracked: DeferredRequest | None = None

    def track(self, request: DeferredRequest | None, /) -> None:
        self.tracked = request

    def reply(self, value: Any, /) -> None:
        self._process.resume(self, (value, None))

    def fail(self, failure: Failure, /) -> None:
        self._process.resume(self, (None, failure))


def _call_local(
    me: Process, process: Process, handler: HandlerName, arguments: tuple[Any, ...], end: float
) -> _Attempt:
    if not process.alive:
        return None, NO_PROCESS
    if handler == DELIVERY and not arguments:
        return None, None
    # Calls that have timed out stay in the mailbox of a service that hangs.
    if process.unread >= MAX_BACKLOG and handler != STOP:
        return None, MAILBOX_FULL
    caller = _Caller(me)
    if (failure := accept(process, handler, arguments, caller, _context_of(me))) is not None:
        return None, failure
    timer = None
    if end < inf:
        timer = scheduler.timers.start(
            end, lambda _timer: caller.fail(record_timeout(handler, 0)), awaited=True
        )
    me.awaiting = caller
    try:
        outcome: tuple[Any, Failure | None] = yield
        return outcome
    finally:
        if caller.tracked is not None:
            caller.tracked.abandon()
        if timer is not None:
            scheduler.timers.cancel(timer)


def _call_remote(
    me: Process, pid: Pid, handler: HandlerName, arguments: tuple[Any, ...], end: float
) -> _Attempt:
    # The other node does not limit calls. Only a service that may hang costs a further round trip.
    if pid in _unanswered and handler != STOP:
        _, failure = yield from pid.call(me, DELIVERY, (), _ms_until(end))
        if failure is not None:
            return None, failure
    is_answered = False
    try:
        reply, failure = yield from pid.call(me, handler, arguments, _ms_until(end))
        is_answered = failure is None or failure.cause is not Cause.TIMEOUT
        return reply, failure
    finally:
        _unanswered.pop(pid, None)
        if not is_answered:
            _unanswered[pid] = None
            if len(_unanswered) > _MAX_UNANSWERED:
                del _unanswered[next(iter(_unanswered))]


def _context_of(me: Process) -> str:
    span = CURRENT.get(me) if _IS_TRACING else None
    return "" if span is None else span.context


def _ms_until(end: float) -> int | None:
    return None if end == inf else ceil((end - monotonic()) * 1000)
