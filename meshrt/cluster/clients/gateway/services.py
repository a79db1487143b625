"""The operations on services, names and groups that a node performs for its clients.

The key of a sharded service is a target like a pid or a name. The gateway passes its requests to
the router (`meshrt.cluster.sharding.definition.KeyTarget`), but only for a handler that its own
build has with the same signature, which excludes the stop handler. A cast travels as `ClientCast`,
which moves with its key, and is answered once it is in the mailbox. The gateway does not retry if
no node hosts the service.

A subscription is a request that never ends. Its process joins the group, and sends each message as
an event. When the connection is full or the process falls behind, it leaves the group and drops its
mailbox. It reports the gap only when it has joined again, so a subscriber that then reloads its
state misses nothing. Nodes do not repeat publications, and a new node accepts clients before it has
connected to all peers. A node therefore reports a gap whenever a peer connects or disconnects.

The request names the versions of the types in the group's messages. The gateway compares them only
with its own build, because it must decode every message that it forwards.
"""

from collections.abc import Generator, Iterator
from functools import partial
from typing import Any, Final

from meshrt.cluster.clients.gateway.budget import decoded_size
from meshrt.cluster.clients.gateway.operations import (
    RequestFailed,
    malformed,
    operation,
    timeout_of,
)
from meshrt.cluster.clients.gateway.permissions import (
    CATALOGUES,
    Action,
    Definition,
    Value,
    authorize,
    handler_action,
    needs_cookie,
)
from meshrt.cluster.remote import service_requests
from meshrt.cluster.remote.sending import unsendable_message
from meshrt.cluster.remote.sharding_interface import KEYS_OF, Keys
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.terms.size import count_elements
from meshrt.cluster.wire.messages import ClientEvent, ClientRequest
from meshrt.cluster.wire.statuses import INCOMPATIBLE, MATCH_BUILDS, NO_REPLY
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.group_relay import relay
from meshrt.process.behaviours.service import CALL_TIMEOUT, HANDLER_NAMES
from meshrt.process.behaviours.token_backlog import Label
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.values import Panic
lazy from meshrt.cluster.terms.codec import UnknownType
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.cluster.wire.tokens import Claims
lazy from meshrt.cluster.wire.type_versions import difference

Steps = Generator[Any, Any, Any]

MAX_UNREAD_EVENTS: Final = 8 << 20
"""The unsent data on a node's connection to a client that subscribes to groups.

Limit (clients, bytes): The node drops further messages of these groups, and reports a gap.
"""

_SUBSCRIBE: Final = Action("group", "", "subscribe")
_PUBLISH: Final = Action("group", "", "publish")


def _definitions() -> Iterator[Definition]:
    services: dict[str, dict[str, Action]] = {}
    for (stored_name, handler, _), (name, source_name) in HANDLER_NAMES.items():
        # The runtime's own services are in no module.
        if "." in name:
            services.setdefault(name, {})[source_name] = handler_action(
                "service", stored_name, handler
            )
    for stored_name, sharded in KEYS_OF.items():
        services.setdefault(sharded.name, {})["keys"] = Action("service keys", stored_name, "")
    yield from map(Definition._make, services.items())
    yield Definition("Group", {"subscribe": _SUBSCRIBE, "publish": _PUBLISH})


CATALOGUES.append(_definitions)


@operation("service.call", for_tokens=True)
def _call(me: Process, connection: Connection, request: ClientRequest) -> Steps:
    """Take a target, a handler and the arguments, and return the reply."""
    target, handler, arguments = yield from _service_request(me, connection, request)
    if handler is None:
        raise malformed(request)
    steps = service_requests.call(me, target, handler, arguments, timeout_of(request))
    return _encode((yield from reporting(steps)))


@operation("service.cast", for_tokens=True)
def _cast(me: Process, connection: Connection, request: ClientRequest) -> Steps:
    """Take a target, a handler or None, and the arguments or the message in a tuple."""
    target, handler, arguments = yield from _service_request(me, connection, request)
    steps = service_requests.deliver(me, target, handler, arguments, timeout_of(request))
    yield from reporting(steps)


@operation("service.keys", for_tokens=True)
def _keys(me: Process, connection: Connection, request: ClientRequest) -> Steps:
    """Take the stored name of a sharded service, and return its running keys."""
    match request.args:
        case (str(service), *_):
            yield from authorize(me, connection, Action("service keys", service, ""))
            steps = _sharded(service).keys(me, request.timeout_ms or CALL_TIMEOUT)
            return _encode((yield from reporting(steps)))
    raise malformed(request)


def _sharded(service: str) -> Keys:
    if service not in KEYS_OF:
        raise _incompatible(f"the node has no sharded service {service}")
    return KEYS_OF[service]


def _incompatible(text: str) -> RequestFailed:
    return RequestFailed(INCOMPATIBLE, service_requests.incompatible(text).text)


def _service_request(
    me: Process, connection: Connection, request: ClientRequest
) -> Generator[Any, Any, tuple[Pid | str, service_requests.HandlerName | None, tuple[Any, ...]]]:
    match request.args:
        case (bytes(target), (str(), str(), str(), *_) | None as named, bytes(data), *_):
            is_pid = not _is_name(target)
        case (str() | int() as target, (str(), str(), str(), *_) as named, bytes(data), *options):
            if len(options) == 1:
                raise malformed(request)
            is_pid = False
        case _:
            raise malformed(request)
    handler = None if named is None else (named[0], named[1], named[2])
    if (claims := connection.peer.claims) is not None:
        if handler is None or is_pid:
            raise needs_cookie(claims, "send to a pid, or send a message without a handler")
        service, name, signature = handler
        yield from authorize(
            me, connection, Action("service", service, name), Value(data, signature)
        )
    if isinstance(target, bytes):
        receiver = _decode(request, target)
    else:
        assert handler is not None
        try:
            receiver = _sharded(handler[0]).target(target, handler, *options[:2] or (None, None))
        except ValueError as error:
            raise _incompatible(str(error)) from None
    arguments = _decode(request, data)
    if not isinstance(receiver, Pid | str) or arguments.__class__ is not tuple:
        raise malformed(request)
    if handler is None and not arguments:
        raise malformed(request)
    if claims is not None:
        arguments += (_label(claims, data).as_argument(),)
    return receiver, handler, arguments


def _label(claims: Claims, data: bytes) -> Label:
    return Label(claims.name, decoded_size(data, count_elements(data)))


def _is_name(target: bytes) -> bool:
    """Return whether a serialized target is a string in msgpack's format."""
    return b"\xa0" <= target[:1] <= b"\xbf" or b"\xd9" <= target[:1] <= b"\xdb"


def reporting(steps: Steps) -> Steps:
    """Run `steps`, and pass a failure on to the client."""
    try:
        return (yield from steps)
    except CallFailed as failure:
        raise RequestFailed(failure.cause.value, failure.text) from None
    except Panic as failure:
        raise RequestFailed(NO_REPLY, failure.message) from None


@operation("name.whereis")
def _whereis(_me: Process, _connection: Connection, request: ClientRequest) -> Steps:
    """Take a global name, and return its pid."""
    yield from ()
    match request.args:
        case (str(name), *_):
            return _encode(service_requests.whereis(name))
    raise malformed(request)


@operation("group.publish", for_tokens=True)
def _publish(me: Process, connection: Connection, request: ClientRequest) -> Steps:
    """Take the text and the type of a group, and a message."""
    match request.args:
        case (str(text), str(type_), bytes(data), *_):
            message = Value(data, type_, is_signature=False)
            yield from authorize(me, connection, _PUBLISH, message, text=text)
        case _:
            raise malformed(request)
    label = None
    if (claims := connection.peer.claims) is not None:
        check = partial(_node().groups.check_room, me, claims.name)
        yield from reporting(service_requests.with_room(me, check, timeout_of(request)))
        label = _label(claims, data)
    _node().groups.publish((text, type_), _decode(request, data), label)


@operation("group.members")
def _members(me: Process, _connection: Connection, request: ClientRequest) -> Steps:
    """Take the text and the type of a group, and return its members on all nodes."""
    return _encode((yield from reporting(_node().groups.members(me, _group_key(request)))))


@operation("subscribe", for_tokens=True)
def _subscribe(me: Process, connection: Connection, request: ClientRequest) -> Steps:
    """Take the text and the type of a group and its `versions_in`, and send events. Never return.

    The first event is None. Each later one is a serialized message, or the reason for a gap.
    """
    node, key = _node(), _checked_group(request)
    yield from authorize(me, connection, _SUBSCRIBE, text=key[0])

    def emit(event: bytes | str | None) -> None:
        node.clients.send(connection, ClientEvent(request.request, event))

    def forward(message: object) -> None:
        try:
            emit(node.client_terms.pack(message))
        except Exception as error:
            emit(unsendable_message(error))

    def has_room() -> bool:
        return connection.queued_bytes < MAX_UNREAD_EVENTS

    yield from relay(me, key, forward, emit, has_room)


def _checked_group(request: ClientRequest) -> tuple[str, str]:
    """Return the group of a subscription. Raises `RequestFailed` if its type differs here."""
    match request.args:
        case (str(text), str(type_), tuple(versions), *_):
            pass
        case _:
            raise malformed(request)
    for version in versions:
        if version.__class__ is not tuple or {part.__class__ for part in version} != {str}:
            raise malformed(request)
        if (reason := difference(version)) is not None:
            subject = f"cannot subscribe to the group `{text}`"
            raise RequestFailed(INCOMPATIBLE, f"{subject}: {reason}. {MATCH_BUILDS}")
    return text, type_


def _group_key(request: ClientRequest) -> tuple[str, str]:
    match request.args:
        case (str(text), str(type_), *_):
            return text, type_
    raise malformed(request)


def _node() -> Any:
    return CURRENT_NODE.value


def _decode(request: ClientRequest, data: bytes) -> Any:
    try:
        return _node().client_terms.decode(data)
    except UnknownType as error:
        raise _incompatible(f"the node does not know the type {error.name}") from None
    except ProtocolError:
        raise malformed(request) from None


def _encode(value: object) -> bytes:
    try:
        data: bytes = _node().client_terms.pack(value)
    except Exception as error:
        raise RequestFailed(NO_REPLY, unsendable_message(error)) from None
    return data
