"""The operations on runs that a node performs for its clients, and the clients' requests."""

import time
from collections.abc import Callable, Generator, Iterator
from dataclasses import replace
from functools import partial
from typing import Any, Final, TypeGuard

from meshrt.cluster.clients.client.current import Client, exchange
from meshrt.cluster.clients.client.requests import Delivery, Request
from meshrt.cluster.clients.gateway import operations
from meshrt.cluster.clients.gateway.operations import (
    Operation,
    RequestFailed,
    malformed,
    timeout_of,
)
from meshrt.cluster.clients.gateway.permissions import (
    CATALOGUES,
    Action,
    Definition,
    Denied,
    Value,
    authorize,
)
from meshrt.cluster.terms.codec import CodecPool, PlainCodec
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.terms.stored import decode_term, encode_term
from meshrt.cluster.wire import statuses
from meshrt.cluster.wire.statuses import TIMED_OUT
from meshrt.durable.entities.interface.runtime import (
    CallFailed,
    CallFields,
    Driver,
    authorize_stored,
    checked_driver,
    current_driver,
    entity_failure,
    is_too_large,
    origin_of,
)
from meshrt.durable.schema.registry import call_schema_text, current_schema
from meshrt.durable.schema.source_names import SOURCE_NAMES
from meshrt.durable.store.caller_transaction import identity
from meshrt.durable.store.interface import StoreError, encode_key
from meshrt.durable.workflows import client
from meshrt.durable.workflows.registry import WORKFLOWS
from meshrt.durable.workflows.rules.options import set_options
from meshrt.durable.workflows.rules.record import (
    TYPE_PREFIX,
    Address,
    Record,
    is_clustered_work,
    split_signal_name,
)
from meshrt.durable.workflows.rules.requests import (
    CancelRun,
    Change,
    ReadStatus,
    ResumeRun,
    SignalRun,
    StartRun,
)
from meshrt.durable.workflows.rules.streams import MAX_NAMES_SIZE
from meshrt.durable.workflows.storage import reader
from meshrt.durable.workflows.storage.results import with_result
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.process import Process
from meshrt.system.terminal import safe_line
from meshrt.values.panic import Panic
from meshrt.values.structs.workflows import Stream
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.cluster.wire.messages import ClientRequest

Steps = Generator[Any, Any, Any]

_PLAIN: Final = CodecPool(PlainCodec)


# The client.


def ask(me: Process, cluster: Client, request: Request, type: str, function: str) -> Steps:
    """Return a node's reply, or raise the `client.call_failure` of `type` and `function`."""
    status, reply = yield from exchange(me, cluster, request)
    if status != statuses.OK:
        raise client.call_failure(type, function, status, reply)
    return reply


def change_run(
    me: Process, cluster: Client, address: Address, change: Change, id: bytes | None, seconds: float
) -> Generator[Any, Any, object]:
    """Change a run through a node, and return the reply. Raises `CallFailed`."""
    fields = (*address, change.TAG, encode_term(change.to_term()), id)
    name = address.type.removeprefix(TYPE_PREFIX)
    schema = ""
    if isinstance(change, StartRun):
        schema = call_schema_text("workflow", name)
    elif isinstance(change, SignalRun):
        schema = call_schema_text("signal", name, *split_signal_name(change.name))
    request = Request(
        "workflow.change",
        fields,
        seconds,
        Delivery.EXACTLY_ONCE,
        address=address,
        schema=schema,
    )
    return (yield from ask(me, cluster, request, address.type, change.TAG))


def read_run(
    me: Process, cluster: Client, address: Address, ms: int | None
) -> Generator[Any, Any, Record | None]:
    """Return the record of a run through a node, or None if it does not exist.

    Unless `ms` is None, wait for that many milliseconds until the run is settled.
    Raises `CallFailed`, with `UNAVAILABLE` after a timeout.
    """
    timeout = client.TIMEOUT if ms is None else max(ms / 1000, client.ROUND_TRIP)
    request = Request("workflow.read", (*address, ms), timeout, Delivery.REPEATABLE)
    reply = yield from ask(me, cluster, request, address.type, "status" if ms is None else "await")
    return None if reply is None else Record.from_term(decode_term(reply))


def read_stream(
    me: Process, cluster: Client, address: Address, stream: Stream, after: int, ms: int
) -> Generator[Any, Any, reader.Page]:
    """Return the result of `reader.read_page` through a node. Raises `CallFailed`."""
    name = address.type.removeprefix(TYPE_PREFIX)
    request = Request(
        "workflow.stream",
        (*address, stream.text, after, ms),
        ms / 1000 + reader.reply_time(ms / 1000),
        Delivery.REPEATABLE,
        schema=call_schema_text("stream", name, stream.text, stream.type),
    )
    reply = yield from ask(me, cluster, request, address.type, "read")
    return reader.Page(*decode_term(reply)[: len(reader.Page._fields)])


def read_store_identity(
    me: Process, cluster: Client, type_: str, seconds: float
) -> Generator[Any, Any, str]:
    """Return `caller_transaction.identity` of the cluster's store, for a start of a run.

    Raises `CallFailed`.
    """
    request = Request("workflow.store", (type_,), seconds, Delivery.REPEATABLE)
    status, reply = yield from exchange(me, cluster, request)
    if status != statuses.OK:
        raise entity_failure("Workflow.start", status, reply)
    return str(reply)


# The node.


# The operations on a workflow that a token can grant. `read` is for streams, `runs` for lists and
# counts, and `schedule` for all functions of named schedules.
_MEMBERS: Final = (
    *("start", "result", "status", "signal", "cancel", "resume", "read", "runs", "schedule"),
)


def action(type_: str, member: str) -> Action:
    """Return the action for one of `_MEMBERS` on the workflow with the entity type `type_`."""
    return Action("workflow", type_, member)


def _definitions() -> Iterator[Definition]:
    for type_ in WORKFLOWS:
        if not is_clustered_work(type_):
            yield Definition(SOURCE_NAMES[type_, ""], {m: action(type_, m) for m in _MEMBERS})


CATALOGUES.append(_definitions)


def operation(name: str) -> Callable[[Operation], Operation]:
    """Register an operation `for_tokens`, which passes a `CallFailed` to the client."""

    def register(function: Operation) -> Operation:
        def serve(me: Process, connection: Connection, request: ClientRequest) -> Steps:
            try:
                return (yield from function(me, connection, request))
            except CallFailed as failure:
                raise RequestFailed(failure.cause.value, failure.text) from None

        return operations.operation(name, for_tokens=True)(serve)

    return register


@operation("workflow.store")
def _store(me: Process, connection: Connection, request: ClientRequest) -> Steps:
    match request.args:
        case (str(type_), *_):
            yield from authorize(me, connection, action(type_, "start"))
        case _:
            raise malformed(request)
    try:
        driver = current_driver()
        seconds = timeout_of(request) / 2
        # The client then checks its build against this one, which the admission records.
        yield from me.trio(driver.until, lambda: driver.membership.me.types, seconds)
        return (yield from driver.query(me, identity, seconds))
    except StoreError as error:
        raise RequestFailed(statuses.UNAVAILABLE, str(error)) from None
    except Panic as failure:
        raise RequestFailed(statuses.REFUSED, failure.message) from None


@operation("workflow.change")
def _change(me: Process, connection: Connection, request: ClientRequest) -> Steps:
    match request.args:
        case (str(type_), str(run_id), str(handler), bytes(data), bytes() | None as id_, *_):
            address = Address(type_, run_id)
            deadline = time.monotonic() + timeout_of(request)
        case _:
            raise malformed(request)
    _check_fields(request, address, data, id_)
    arguments = decode_plain(request, data)
    # A record stores these values unchecked. Only a run or an operator may use the other forms.
    match handler, arguments:
        case StartRun.TAG, _:
            change: Change = checked_start(request, arguments)
        case SignalRun.TAG, tuple((str(name), bytes(value), *_)):
            change = SignalRun(name, value)
        case CancelRun.TAG, tuple((False, "", *_)):
            change = CancelRun()
        case ResumeRun.TAG, tuple():
            change = ResumeRun()
        case _:
            raise malformed(request)
    text = split_signal_name(change.name)[0] if isinstance(change, SignalRun) else ""
    wanted = action(type_, change.TAG)
    yield from authorize(me, connection, wanted, text=text)
    driver = yield from checked_driver(me, request, type_, deadline)
    if connection.peer.claims is not None and isinstance(change, StartRun | SignalRun):
        yield from authorize_stored(me, connection, wanted, _value_of(driver, type_, change), text)
    seconds = deadline - time.monotonic()
    origin = origin_of(request, driver.membership.members)
    send = partial(client.send, me, driver, address, change, seconds, id_, origin)
    return (yield from client.to_existing(me, driver, address, send, seconds))


def _value_of(driver: Driver, type_: str, change: StartRun | SignalRun) -> Value:
    """Return the value in a token's request. Raises `Denied` if its type rules it out already."""
    if isinstance(change, StartRun):
        value = Value(change.arguments, change.parameters)
        # The owner may be a member with another build.
        is_known = value.type == WORKFLOWS[type_].parameters or any(driver.membership.others())
    else:
        value = Value(change.data, split_signal_name(change.name)[1], is_signature=False)
        # Each invented type is another name, and too many unread names block all signals.
        is_known = any(value.type in uses for uses in current_schema().signals.values())
    if not is_known:
        subject = "such workflow with the parameters" if value.is_signature else "signal of type"
        text = f"the node has no {subject} {safe_line(value.type, 200)}"
        raise Denied(statuses.INCOMPATIBLE, f"{text}. {statuses.MATCH_BUILDS}")
    return value


def decode_plain(request: ClientRequest, data: bytes) -> Any:
    """Decode a part of a request that has only primitives and tuples. Raises `RequestFailed`."""
    try:
        return _PLAIN.decode(data)
    except ProtocolError:
        raise malformed(request) from None


def checked_start(request: ClientRequest, term: object) -> StartRun:
    """Return the start that a client has sent as `term`. Raises `RequestFailed`."""
    match term:
        case tuple((str(parameters), str(result_type), bytes(data), tuple(()), *options)):
            start = StartRun(parameters, result_type, data)
            _set_options(request, start, options[:4])
            return start
    raise malformed(request)


def _set_options(request: ClientRequest, start: StartRun, fields: list[object]) -> None:
    """Check the optional fields of a start, and assign them. Raises `RequestFailed`."""
    match *fields, *((), None, 0, ())[len(fields) :]:
        case tuple(()), int() | None as priority, int(delay), tags if are_tags(tags):
            if bool in (priority.__class__, delay.__class__):
                raise malformed(request)
        case _:
            raise malformed(request)
    try:
        set_options(start, priority, delay, tags)
    except Panic as failure:
        raise RequestFailed(statuses.REFUSED, failure.message) from None


def are_tags(term: object) -> TypeGuard[tuple[tuple[str, str], ...]]:
    """Return whether a part of a request consists of pairs of strings."""
    return type(term) is tuple and all(
        type(tag) is tuple and [*map(type, tag)] == [str, str] for tag in term
    )


@operation("workflow.read")
def _read(me: Process, connection: Connection, request: ClientRequest) -> Steps:
    match request.args:
        case (str(type_), str(run_id), int() | None as ms, *_):
            address = Address(type_, run_id)
            deadline = time.monotonic() + timeout_of(request)
        case _:
            raise malformed(request)
    _check_fields(request, address)
    yield from authorize(me, connection, action(type_, "status" if ms is None else "result"))
    driver = yield from checked_driver(me, request, type_, deadline)
    seconds = deadline - time.monotonic()
    try:
        if ms is None:
            record = yield from client.read_record(me, driver, address, ReadStatus(), seconds)
        else:
            # A repetition has only the rest of the time.
            ms = round(min(ms, seconds * 1000))
            record = yield from client.await_record(me, driver, address, ms)
            if record and record.result and (size := record.result.row_size):
                # Thousands of runs can finish at once.
                clients = CURRENT_NODE.value.clients  # type: ignore[union-attr]
                yield from clients.reserve(me, connection, size)
            record = yield from with_result(me, driver, address, record)
    except TimeoutError:
        raise RequestFailed(statuses.UNAVAILABLE, TIMED_OUT) from None
    if record is None:
        return None
    # No grant includes the arguments of a run.
    return encode_term(replace(record, input=b"").to_term())


@operation("workflow.stream")
def _stream(me: Process, connection: Connection, request: ClientRequest) -> Steps:
    match request.args:
        case (str(type_), str(run_id), str(text), int(after), int(ms), *_) if (
            len(text) <= MAX_NAMES_SIZE
        ):
            address = Address(type_, run_id)
            deadline = time.monotonic() + timeout_of(request)
        case _:
            raise malformed(request)
    _check_fields(request, address)
    yield from authorize(me, connection, action(type_, "read"))
    driver = yield from checked_driver(me, request, type_, deadline)
    # A repetition has only the rest of the time.
    ms = round(min(ms, (deadline - time.monotonic() - reader.reply_time(ms / 1000)) * 1000))
    page = yield from reader.read_page(me, driver, address, text, after, ms)
    return encode_term(tuple(page))


def _check_fields(
    request: ClientRequest, address: Address, data: bytes = b"", id: bytes | None = None
) -> None:
    """Raise `RequestFailed` unless `address` is that of a run, and nothing exceeds its limit."""
    fields = CallFields(address.type, encode_key(address.id), "", "", data, id)
    if not address.type.startswith(TYPE_PREFIX) or is_too_large(fields):
        raise malformed(request)
