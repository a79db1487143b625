"""The operations on watches that a node performs for its clients.

A subscription is an ordinary watcher of the gateway, so it shares a feed with the others there.

Its presence ends with the connection. A new watcher waits for a fresh poll, so a request that the
client repeats on another gateway yields no older value. If this build lacks the watch, the request
sends the reason as an event, and stays open until a deployment closes the connection.
"""

from collections.abc import Generator
from functools import partial
from typing import Any, Final

from meshrt.cluster.clients.gateway.operations import RequestFailed, malformed, operation
from meshrt.cluster.clients.gateway.permissions import Action, Value, authorize
from meshrt.cluster.clients.gateway.services import MAX_UNREAD_EVENTS, reporting
from meshrt.cluster.remote.service_requests import failure_for
from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.cluster.watches.allowance import Allowance
from meshrt.cluster.watches.definition import DEFINITIONS, MAX_ARGUMENTS, Watch
from meshrt.cluster.watches.rosters import MAX_PRESENCE
from meshrt.cluster.watches.streams import Event, Sender
from meshrt.cluster.wire.messages import ClientEvent, ClientRequest
from meshrt.cluster.wire.statuses import INCOMPATIBLE, MATCH_BUILDS, REFUSED
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.system.terminal import safe_line
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.cluster.wire.connection import Connection

Steps = Generator[Any, Any, Any]

# The characters of a client's text that a message quotes.
_QUOTED: Final = 200

# The open streams, by their connection and the number of their request.
_senders: Final[dict[tuple[Connection, int], Sender]] = per_run({})

# The allowance of each token name.
_allowances: Final[dict[str, Allowance]] = per_run({})


@operation("watch.get", for_tokens=True)
def _get(me: Process, connection: Connection, request: ClientRequest) -> Steps:
    """Take the full name of a watch, a key and the arguments, and return the serialized value."""
    watch = yield from _requested_watch(me, connection, request, (*request.args[:3], None))
    return (yield from reporting(_fetch(me, watch, request.timeout_ms)))


def _fetch(me: Process, watch: Watch, timeout: int | None) -> Steps:
    try:
        return (yield from watch.fetch(me, timeout))
    except CallFailed as failure:
        raise failure_for(failure.failure) from None


@operation("watch.subscribe", for_tokens=True)
@preemptible_in_callback
def _subscribe(me: Process, connection: Connection, request: ClientRequest) -> Steps:
    """Take the fields of `watch.get` and the presence or None, and send events. Never return."""
    node: Any = CURRENT_NODE.value

    def emit(event: Event) -> None:
        node.clients.send(connection, ClientEvent(request.request, event))

    def has_room() -> bool:
        return connection.queued_bytes < MAX_UNREAD_EVENTS

    try:
        watch = yield from _requested_watch(me, connection, request, request.args)
    except _OtherBuild as difference:
        # The client repeats the request when a deployment replaces this node.
        emit(difference.text)
        while True:
            yield from me.receive()
    sender = Sender(emit, has_room)
    if (claims := connection.peer.claims) is not None:
        allowance = _allowances.setdefault(claims.name, Allowance(claims.name))
        yield from reporting(allowance.admit(me, watch))
        sender = Sender(emit, has_room, partial(allowance.measure, watch))
    name = connection, request.request
    _senders[name], me.label = sender, f"client's subscription to {watch.definition.title}"
    try:
        yield from reporting(sender.run(me, watch))
    finally:
        # A hostile client may have reused the number before this process has exited.
        if _senders.get(name) is sender:
            del _senders[name]


@operation("watch.next", for_tokens=True)
def _next(_me: Process, connection: Connection, request: ClientRequest) -> Steps:
    """Take the number of a subscription on this connection, and the argument of `Sender.ask`."""
    yield from ()
    match request.args:
        case (int(number), bool(wants_whole), *_):
            # A subscription that is still starting sends its first event anyway.
            if (sender := _senders.get((connection, number))) is not None:
                sender.ask(wants_whole)
        case _:
            raise malformed(request)


class _OtherBuild(RequestFailed):
    """This build lacks a client's watch, or a type of its values."""

    def __init__(self, text: str) -> None:
        super().__init__(INCOMPATIBLE, text)


def _requested_watch(
    me: Process, connection: Connection, request: ClientRequest, fields: tuple[Any, ...]
) -> Generator[Any, Any, Watch]:
    """Check the `fields` of a request, and return its watch. Raises `RequestFailed`."""
    match fields:
        case (
            (str(service), str(handler), str(signature), *_),
            str() | int() | None as key,
            bytes(data),
            bytes() | None as presence,
            *_,
        ) if len(data) <= MAX_ARGUMENTS and len(presence or b"") <= MAX_PRESENCE:
            definition = DEFINITIONS.get((service, handler, signature))
        case _:
            raise malformed(request)
    if definition is None:
        name = safe_line(f"{handler}{signature} in {service.removeprefix('Main.')}", _QUOTED)
        raise _OtherBuild(f"the node's build has no {name}. {MATCH_BUILDS}")
    if presence is not None and not definition.presence:
        raise malformed(request)
    action = Action("watch", service, handler)
    try:
        yield from authorize(me, connection, action, Value(data, definition.types))
        if presence is not None:
            value = Value(presence, definition.presence, is_signature=False)
            yield from authorize(me, connection, action, value)
        arguments = decode_term(data)
        values = () if presence is None else (decode_term(presence),)
    except RequestFailed as failure:
        raise _OtherBuild(failure.text) if failure.status == INCOMPATIBLE else failure from None
    except UnreadableState as error:
        text = f"the node cannot read a request for {definition.title}: {error}"
        raise _OtherBuild(f"{text}. {MATCH_BUILDS}") from None
    if arguments.__class__ is not tuple:
        raise malformed(request)
    try:
        definition.prepare(key)
    except Panic as failure:
        text = failure.text if isinstance(failure, CallFailed) else failure.message
        raise RequestFailed(REFUSED, text) from None
    claims = connection.peer.claims
    return Watch(definition, key, arguments, values, "" if claims is None else claims.name)
