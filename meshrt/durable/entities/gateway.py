"""The entity operations that a node performs for its clients.

The node makes each call like one of its own, but under the client's identity. The arguments and the
reply stay serialized, so the node's build need not have their types.
"""

import time
from collections.abc import Generator, Iterator, Mapping, Sequence
from typing import Any, Final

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
from meshrt.cluster.terms.stored import encode_term
from meshrt.cluster.wire.statuses import INCOMPATIBLE, MATCH_BUILDS
from meshrt.durable.entities.driver import Driver
from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.caller import Call, ClientOrigin
from meshrt.durable.entities.rules.protocol import CallFields
from meshrt.durable.entities.runtime import TYPES, current_driver
from meshrt.durable.schema.source_names import SOURCE_NAMES
from meshrt.durable.store.interface import INTERNAL_PREFIX, Member, Store, StoreUnavailable
from meshrt.durable.store.shards import shard_name
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.process import Process
from meshrt.values.collections.list import List
from meshrt.values.panic import Panic
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.cluster.wire.messages import ClientRequest, Incarnation
lazy from meshrt.durable.entities.client_check import check_call, recorded_fields

__mesh_preload__ = ("meshrt.durable.entities.client_check", "meshrt.durable.schema.comparison")

Steps = Generator[Any, Any, Any]

# The characters of a handler and its signature. A full batch of requests must fit into a message.
_MAX_SIGNATURE: Final = 16_384


def _definitions() -> Iterator[Definition]:
    actions: dict[str, dict[str, Action]] = {}
    for (type_, handler), name in SOURCE_NAMES.items():
        if type_ in TYPES and not type_.startswith(INTERNAL_PREFIX):
            members = actions.setdefault(type_, {"keys": Action("keys", type_, "")})
            if handler:
                members[name] = handler_action("entity", type_, handler)
    for type_, members in actions.items():
        yield Definition(SOURCE_NAMES[type_, ""], members)


CATALOGUES.append(_definitions)


def authorize_stored(
    me: Process, connection: Connection, action: Action, value: Value, text: str = ""
) -> Steps:
    """Call `authorize` for a value that may have the optional fields of any recorded build."""

    def read_fields() -> Steps:
        return recorded_fields(me, _driver())

    return authorize(me, connection, action, value, text=text, read_fields=read_fields)


@operation("entity.call", for_tokens=True)
def _call(me: Process, connection: Connection, request: ClientRequest) -> Steps:
    """Take the `CallFields`, and return the serialized reply."""
    known = request.args[: len(CallFields._fields)]
    match known:
        case (str(type_), bytes(), str(name), str(types), bytes(), bytes() | None, int() | None):
            fields = CallFields._make(known)
        case _:
            raise malformed(request)
    if fields.delay.__class__ is bool or protocol.is_too_large(fields):
        raise malformed(request)
    # The handlers of the runtime's own entity types trust their arguments.
    if type_.startswith(INTERNAL_PREFIX) or len(name) + len(types) > _MAX_SIGNATURE:
        raise malformed(request)
    deadline = time.monotonic() + timeout_of(request)
    if (claims := connection.peer.claims) is not None:
        action = Action("entity", type_, name)
        yield from authorize_stored(me, connection, action, Value(fields.data, types))
        if not _is_text(fields.key):
            raise needs_cookie(claims, "use a key that is not valid Unicode")
    driver = yield from checked_driver(me, request, type_, deadline)
    call = Call(fields, None, deadline, me)
    call.set_origin(origin_of(request, driver.membership.members))
    yield from driver.call(me, call)
    assert call.status is not None
    if call.status != protocol.OK:
        raise RequestFailed(call.status, call.value)
    return call.data


def _is_text(key: bytes) -> bool:
    """Return False for a key with a lone surrogate, which the callers of `keys` cannot encode."""
    return not key.startswith(b"s") or key.decode(errors="ignore").encode() == key


@operation("entity.keys", for_tokens=True)
def _keys(me: Process, connection: Connection, request: ClientRequest) -> Steps:
    """Take the arguments of `stored_keys`, and return the serialized list of keys."""
    match request.args:
        case (str(type_), bytes(after), int(limit), *_) if limit >= 0 and limit.__class__ is int:
            deadline = time.monotonic() + timeout_of(request)
        case _:
            raise malformed(request)
    yield from authorize(me, connection, Action("keys", type_, ""))
    driver = yield from checked_driver(me, request, type_, deadline)
    try:
        seconds = deadline - time.monotonic()
        keys = yield from stored_keys(me, driver, type_, after, limit, seconds)
    except StoreUnavailable as error:
        raise RequestFailed(protocol.UNAVAILABLE, str(error)) from None
    return encode_term(List.adopt([*keys]))


def stored_keys(
    me: Process, driver: Driver, type_: str, after: bytes, limit: int, timeout: float
) -> Generator[Any, Any, Sequence[bytes]]:
    """Return at most `limit` encoded keys in order. Raises `StoreUnavailable` after `timeout`."""

    async def read_keys(store: Store) -> Sequence[bytes]:
        return await store.keys(type_, after, limit, driver.host.membership.me.id)

    return driver.query(me, read_keys, timeout)


def checked_driver(
    me: Process, request: ClientRequest, type_: str, deadline: float
) -> Generator[Any, Any, Driver]:
    """Return the driver. Raises `RequestFailed` if the cluster's builds cannot serve `request`."""
    driver = _driver()
    if type_ not in TYPES:
        yield from _check_type(me, driver, type_, deadline)
    yield from check_call(me, driver, type_, request, deadline)
    return driver


def _driver() -> Driver:
    try:
        return current_driver()
    except Panic as failure:
        raise RequestFailed(protocol.REFUSED, failure.message) from None


def _check_type(me: Process, driver: Driver, type_: str, deadline: float) -> Steps:
    """Raise `RequestFailed` unless another node hosts an entity type, or has hosted it.

    An invented name would stay in the caches of the placement and in the labels of metrics.
    """
    membership = driver.host.membership

    def is_hosted() -> bool:
        return any(type_ in member.types for member in membership.members.values())

    def is_decided() -> bool:
        # Only a member reads the claims.
        return is_hosted() or membership.me.id in membership.members

    if not is_decided():
        seconds = max(deadline - time.monotonic(), 0)
        if not (yield from me.trio(driver.until, is_decided, seconds)):
            text = driver.writer.error or "the store did not answer in time"
            raise RequestFailed(protocol.UNAVAILABLE, text)
    if not (is_hosted() or shard_name(type_, 0) in membership.claims):
        text = f"no node of the cluster has this entity type or workflow. {MATCH_BUILDS}"
        raise RequestFailed(INCOMPATIBLE, text)


def origin_of(request: ClientRequest, members: Mapping[int, Member]) -> ClientOrigin:
    """Return the identity and the history of a client's request, given the members by id."""
    if not request.client:
        raise malformed(request)
    doubt_since = None if request.age_ms is None else time.monotonic() - request.age_ms / 1000
    silent = tuple({_member_id(node, members): None for node in request.lost_nodes})
    return ClientOrigin(request.client, request.request, request.floor, doubt_since, silent)


def _member_id(node: Incarnation, members: Mapping[int, Member]) -> int:
    """Return the member id of a node. If it has failed, return an id that no member has."""
    cluster = CURRENT_NODE.value.cluster  # type: ignore[union-attr]
    running = cluster if node.name == cluster.name else cluster.sessions.find(node.name)
    if running is None or running.creation == node.creation:
        for member in members.values():
            if member.node == node.name:
                return member.id
    return -node.creation
