"""Requests to the record of a run, from any process of any node.

A record is addressed by name, so the caller's build need not have the workflow. Each handler takes
the term of its `Request` as its only argument.

An executor repeats an advance or a read without a limit, until its driver stops. `Workflow.await`
is a long poll. A request to a run whose start is still a stored cast waits for that start.
"""

from collections.abc import Awaitable, Callable, Generator
from functools import partial
from math import inf
from time import monotonic
from typing import Any, Final

from meshrt.cluster.terms.stored import decode_term, encode_term
from meshrt.cluster.wire import statuses
from meshrt.cluster.wire.statuses import with_timeout
from meshrt.durable.entities.interface.runtime import (
    CALL_TIMEOUT,
    Call,
    CallFailed,
    CallFields,
    ClientOrigin,
    Driver,
    entity_failure,
)
from meshrt.durable.entities.interface.turns import Turn
from meshrt.durable.schema.source_names import handler_title
from meshrt.durable.store.interface import Message, StoreError, encode_key
from meshrt.durable.store.shards import SCHEDULES, shard_of
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.rules.lifecycle import NOT_FOUND
from meshrt.durable.workflows.rules.positional import Term
from meshrt.durable.workflows.rules.record import (
    BLOCKED,
    READY,
    SETTLED,
    TYPE_PREFIX,
    Address,
    Record,
    source_name,
)
from meshrt.durable.workflows.rules.requests import (
    AwaitCancellation,
    AwaitResult,
    ReadResult,
    ReadStatus,
    Request,
    ResumeRun,
    SignalRun,
    StartRun,
)
from meshrt.durable.workflows.rules.streams import AwaitStream
from meshrt.process.core.process import Process
from meshrt.values.structs.workflows import Run

type _Query[T] = Callable[[SqlStore], Awaitable[T]]

TIMEOUT: Final = CALL_TIMEOUT / 1000
"""The wait of a process for a start, signal, cancellation, status or list of runs.

Limit (workflows, seconds): The call panics, but a change may still take effect. The body of a
workflow waits without a limit.
"""

# The seconds after which a long poll is renewed, so that a caller that has exited is forgotten.
_POLL_TIME: Final = 60.0

_LONG_POLLS: Final = (AwaitResult.TAG, AwaitCancellation.TAG, AwaitStream.TAG)

ROUND_TRIP: Final = 1.0
"""The seconds that a short `await` still allows for one round trip."""

# The first pause before a failed request is repeated, in milliseconds.
_FIRST_PAUSE: Final = 10

_MAX_PAUSE: Final = 2000
"""The delay between a run's attempts to read or write its journal, as during an outage of the
store. It doubles from 10 ms.

Limit (workflows, milliseconds): The delay stops growing. The attempts continue until the node
stops, and use no retry of a step.
"""

# The number of stored casts among which a pending start or resumption is sought.
_CASTS: Final = 64


class Stopped(BaseException):
    """An attempt is over, or its driver has stopped. Mesh code never catches it."""


def address_of(run: Run) -> Address:
    """Return the address of a run."""
    return Address(TYPE_PREFIX + run.workflow, run.id)


def fields_of(address: Address, request: Request[object], id: bytes | None = None) -> CallFields:
    """Return the serialized form of a request."""
    return _fields(address, request.TAG, request.to_term(), id)


def _fields(address: Address, handler: str, term: Term, id: bytes | None) -> CallFields:
    # The codec writes a list like a tuple, but without a Python call.
    data = encode_term([[*term]])
    return CallFields(address.type, encode_key(address.id), handler, "", data, id)


def cast(turn: Turn, address: Address, request: Request[object]) -> None:
    """Store a request with a turn."""
    turn.cast(message_to(address, request), None)


def message_to(address: Address, request: Request[object], timer: bytes | None = None) -> Message:
    """Return the stored form of a request, without its due time and checksum."""
    fields = fields_of(address, request)
    shard = shard_of(fields.type, fields.key)
    return Message(fields.type, fields.key, shard, 0, timer, fields.handler, "", fields.data)


def send[T](
    me: Process,
    driver: Driver,
    address: Address,
    request: Request[T],
    seconds: float = TIMEOUT,
    id: bytes | None = None,
    origin: ClientOrigin | None = None,
) -> Generator[Any, Any, T]:
    """Send one request, also for a client, and return the reply. Raises `CallFailed`."""
    term = request.to_term()
    call = Call(_fields(address, request.TAG, term, id), (term,), monotonic() + seconds, me)
    if origin is not None:
        call.set_origin(origin)
    elif seconds == TIMEOUT:
        call.default_timeout = TIMEOUT
    call.is_repeatable = request.TAG != SignalRun.TAG or id is not None
    call.is_long_poll = request.TAG in _LONG_POLLS
    yield from driver.call(me, call)
    if call.status != statuses.OK:
        assert call.status is not None
        is_overdue = call.default_timeout and monotonic() >= call.deadline
        text = with_timeout(call.status, call.value, seconds) if is_overdue else call.value
        raise call_failure(address.type, request.TAG, call.status, text, call.crash_site)
    return request.decode_reply(call.value if call.data is None else decode_term(call.data))


def call_failure(type: str, handler: str, status: int, text: str, site: str = "") -> CallFailed:
    """Return the panic for a failed request to an entity or a run."""
    if type == SCHEDULES:
        return entity_failure(f"Workflow.{handler}", status, text, site)
    if type.startswith(TYPE_PREFIX):
        return entity_failure(f"Workflow.{handler} of {source_name(type)}", status, text, site)
    return entity_failure(handler_title(type, handler), status, text, site)


def persistently[T](
    me: Process, driver: Driver, operation: Callable[[], Generator[Any, Any, T]]
) -> Generator[Any, Any, T]:
    """Repeat a request or a query with a backoff until it succeeds. Raises `Stopped`.

    It outlasts failures that need an operator, such as a full disk, which the writer logs.
    """
    pause = _FIRST_PAUSE
    while not driver.is_stopped:
        try:
            return (yield from operation())
        except CallFailed, StoreError:
            if not driver.is_stopped:
                yield from me.sleep(pause)
        pause = min(2 * pause, _MAX_PAUSE)
    raise Stopped


def deliver[T](
    me: Process, driver: Driver, address: Address, request: Request[T]
) -> Generator[Any, Any, T]:
    """Send an idempotent request until it has a reply, and return that. Raises `Stopped`."""
    seconds = _POLL_TIME if request.TAG in _LONG_POLLS else inf
    return persistently(me, driver, partial(send, me, driver, address, request, seconds))


def query[T](me: Process, driver: Driver, function: _Query[T]) -> Generator[Any, Any, T]:
    """Run a query until it succeeds, and return its result. Raises `Stopped`."""
    return persistently(me, driver, partial(driver.query, me, function, TIMEOUT))


def try_query[T](
    me: Process, driver: Driver, query: _Query[T], type: str, handler: str, seconds: float = TIMEOUT
) -> Generator[Any, Any, T]:
    """Run a query once. Raises the `call_failure` of `type` and `handler`."""
    try:
        return (yield from driver.query(me, query, seconds))
    except StoreError as error:
        raise call_failure(type, handler, statuses.UNAVAILABLE, str(error)) from None


def to_existing[T](
    me: Process,
    driver: Driver,
    address: Address,
    send: Callable[[], Generator[Any, Any, T]],
    seconds: float = TIMEOUT,
) -> Generator[Any, Any, T]:
    """Make a request, and repeat it if the run is not found because its start is on its way.

    An entity's handler can return a run whose start is still a stored cast. Raises
    `CallFailed`, and waits for such a start for at most `seconds`.
    """
    deadline = monotonic() + seconds
    pause = _FIRST_PAUSE
    may_exist = True
    while True:
        try:
            return (yield from send())
        except CallFailed as failure:
            if not (may_exist and is_not_found(failure)):
                raise
        # If there is no such cast, it may have been handled since the request.
        has_start = partial(_has_cast, address, StartRun.TAG)
        may_exist = yield from try_query(me, driver, has_start, address.type, "status")
        if may_exist:
            if monotonic() >= deadline:
                text = "no node has handled the start of the run"
                raise call_failure(address.type, "status", statuses.UNAVAILABLE, text)
            yield from me.sleep(pause)
            pause = min(2 * pause, _MAX_PAUSE)


async def _has_cast(address: Address, handler: str, store: SqlStore) -> bool:
    type_ = address.type
    key = encode_key(address.id)
    casts, _ = await store.fetch(type_, [(shard_of(type_, key), key)], 0, _CASTS)
    return any(message.handler == handler for message in casts.messages)


def is_not_found(failure: CallFailed) -> bool:
    """Return whether a request was refused because the run does not exist."""
    return failure.cause == statuses.REFUSED and failure.text == NOT_FOUND


def is_transient(failure: CallFailed, driver: Driver) -> bool:
    """Return whether a request has failed for a reason other than its contents."""
    if failure.cause == statuses.REFUSED:
        return bool(driver.store_error or driver.store_conflict)
    return failure.cause not in (statuses.PANICKED, statuses.INIT_PANICKED)


def read_record[T](
    me: Process, driver: Driver, address: Address, request: Request[T], seconds: float = TIMEOUT
) -> Generator[Any, Any, T | None]:
    """Return the reply to a read of a record, or None without a run. Raises `CallFailed`."""
    read = partial(send, me, driver, address, request, seconds)
    try:
        return (yield from to_existing(me, driver, address, read, seconds))
    except CallFailed as failure:
        if is_not_found(failure):
            return None
        raise


def is_resuming(me: Process, driver: Driver, address: Address) -> Generator[Any, Any, bool]:
    """Return whether a run that was seen blocked has been resumed. Raises `CallFailed`.

    A command or a handler only stores the resumption, so a read can overtake it.
    """
    has_resumption = partial(_has_cast, address, ResumeRun.TAG)
    if (yield from try_query(me, driver, has_resumption, address.type, "status")):
        return True
    # The cast may have been handled since the first read.
    record = yield from read_record(me, driver, address, ReadStatus())
    return record is not None and record.state != BLOCKED


def read_awaited(
    me: Process, driver: Driver, address: Address
) -> Generator[Any, Any, Record | None]:
    """Read a run for a body that awaits it. Raises `CallFailed` and `Stopped`.

    A blocked run counts as queued once its resumption is stored, because the stored casts of
    different runs are handled in any order.
    """
    record = yield from read_record(me, driver, address, ReadResult())
    if record is None or record.state != BLOCKED:
        return record
    if (yield from query(me, driver, partial(_has_cast, address, ResumeRun.TAG))):
        record.state = READY
        return record
    # The cast may have been handled since the first read.
    return (yield from read_record(me, driver, address, ReadResult()))


def await_record(
    me: Process, driver: Driver, address: Address, ms: int
) -> Generator[Any, Any, Record | None]:
    """Return a run as soon as it is settled, or None if it does not exist.

    Raises `TimeoutError` after `ms` milliseconds, and `CallFailed` if a request is refused.
    """
    deadline = monotonic() + ms / 1000
    request = ReadResult() if ms / 1000 < ROUND_TRIP else AwaitResult()
    while not driver.is_stopped:
        left = min(deadline - monotonic(), _POLL_TIME)
        seconds = ROUND_TRIP if isinstance(request, ReadResult) else left
        if seconds <= 0:
            break
        try:
            record = yield from read_record(me, driver, address, request, seconds)
            if record and record.state == BLOCKED and (yield from is_resuming(me, driver, address)):
                yield from me.sleep(10 * _FIRST_PAUSE)
            elif record is None or record.state in SETTLED:
                return record
        except CallFailed as failure:
            if not failure.is_transient:
                raise
            left = deadline - monotonic()
            yield from me.sleep(int(min(max(left * 1000, 0), 10 * _FIRST_PAUSE)))
        request = AwaitResult()
    raise TimeoutError
