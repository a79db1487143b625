"""The implementation of the `Workflow` functions for named schedules, also for clients.

A change takes the same paths as a request to a run. See `api`.
"""

from collections.abc import Generator
from functools import partial
from time import monotonic
from typing import Any, Final

from meshrt.cluster.clients.client.current import current_client
from meshrt.cluster.clients.client.requests import Delivery, Request
from meshrt.cluster.clients.gateway.operations import malformed, timeout_of
from meshrt.cluster.clients.gateway.permissions import Action, Value, authorize, needs_cookie
from meshrt.cluster.terms.stored import decode_term, encode_term, serialize
from meshrt.cluster.wire import statuses
from meshrt.durable.entities.interface.runtime import (
    Driver,
    authorize_stored,
    checked_driver,
    current_driver,
    is_too_large,
    origin_of,
)
from meshrt.durable.entities.interface.turns import turn_of
from meshrt.durable.schema.registry import call_schema_text
from meshrt.durable.workflows import client
from meshrt.durable.workflows.engine.execution import EXECUTIONS
from meshrt.durable.workflows.operations import gateway
from meshrt.durable.workflows.registry import Workflow
from meshrt.durable.workflows.rules.journal import MAX_SMALL_VALUE
from meshrt.durable.workflows.rules.named_schedule import (
    TYPE,
    RemoveSchedule,
    SetSchedule,
    name_problem,
    timing_problem,
)
from meshrt.durable.workflows.rules.options import set_options
from meshrt.durable.workflows.rules.record import TYPE_PREFIX, Address, is_clustered_work
from meshrt.durable.workflows.rules.requests import StartRun
from meshrt.durable.workflows.storage.schedule_list import read_page
from meshrt.process.core.process import Process
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.structs.workflows import ScheduleInfo
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.cluster.wire.messages import ClientRequest

Later = Generator[Any, Any, Any]

_MAX_LIMIT: Final = 500
"""The schedules that one call of `Workflow.schedules` can request.

Limit (queues, schedules): The call panics.

A reply with this many schedules fits into a message.
"""

_LIST: Final = "schedules"


def schedule(
    me: Process,
    name: str,
    workflow: Workflow,
    *arguments: Any,
    cron: str,
    zone: str = "UTC",
    priority: int | None = None,
    tags: Map | None = None,
) -> Later:
    """Implement `Workflow.schedule`."""
    _refuse(SetSchedule.TAG, name_problem(name) or timing_problem(cron, zone))
    data = serialize(arguments, "the arguments", MAX_SMALL_VALUE)
    start = StartRun(workflow.parameters, workflow.result_type, data)
    set_options(start, priority, 0, () if tags is None else tags.pairs())
    yield from _change(me, name, SetSchedule(workflow.name, cron, zone, start.to_term()))


def unschedule(me: Process, name: str, workflow: Workflow | None = None) -> Later:
    """Implement `Workflow.unschedule`. A schedule of another `workflow` is an error."""
    _refuse(RemoveSchedule.TAG, name_problem(name))
    yield from _change(me, name, RemoveSchedule(workflow.name if workflow else ""))


def _refuse(function: str, problem: str) -> None:
    # The values often come from a user, so `Service.attempt` must be able to catch the error.
    if problem:
        raise client.call_failure(TYPE, function, statuses.REFUSED, problem)


def _change(me: Process, name: str, request: SetSchedule | RemoveSchedule) -> Later:
    address = Address(TYPE, name)
    if (execution := EXECUTIONS.get(me)) is not None:
        yield from execution.change_schedule(me, address, request)
    elif (cluster := current_client()) is not None:
        is_typed = isinstance(request, SetSchedule)
        message = Request(
            "schedule.change",
            (name, request.TAG, encode_term(request.to_term())),
            client.TIMEOUT,
            Delivery.EXACTLY_ONCE,
            address=address,
            schema=call_schema_text("workflow", request.workflow) if is_typed else "",
        )
        yield from gateway.ask(me, cluster, message, TYPE, request.TAG)
    elif (turn := turn_of(me)) is not None:
        client.cast(turn, address, request)
    else:
        yield from client.send(me, current_driver(), address, request)


def schedules(me: Process, after: str, limit: int, workflow: Workflow | None = None) -> Later:
    """Implement `Workflow.schedules`, for all workflows or for one."""
    _refuse(_LIST, _page_problem(after, limit))
    arguments = workflow.name if workflow else "", after, limit
    if (cluster := current_client()) is None:
        rows = yield from _read(me, current_driver(), *arguments, client.TIMEOUT)
    else:
        request = Request("schedule.list", arguments, client.TIMEOUT, Delivery.REPEATABLE)
        rows = decode_term((yield from gateway.ask(me, cluster, request, TYPE, _LIST)))
    return List.adopt([ScheduleInfo(*row[:5]) for row in rows])


def _page_problem(after: str, limit: int) -> str:
    if not 0 <= limit <= _MAX_LIMIT:
        return f"the limit must be from 0 to {_MAX_LIMIT}, but it is {limit}"
    return after and name_problem(after)


def _read(
    me: Process, driver: Driver, workflow: str, after: str, limit: int, seconds: float
) -> Later:
    """Return the fields of each `ScheduleInfo`. Raises `CallFailed`."""
    deadline = monotonic() + seconds
    rows: list[tuple[str, str, str, str, int]] = []
    while True:
        read = partial(read_page, workflow=workflow, after=after)
        left = deadline - monotonic()
        page, after = yield from client.try_query(me, driver, read, TYPE, _LIST, left)
        for name, state in page.items():
            request = state.request
            rows.append((name, request.workflow, request.cron, request.zone, state.due))
        if len(rows) >= limit or not after:
            return tuple(rows[:limit])


# The operations of a node for its clients.


@gateway.operation("schedule.change")
def _change_for_client(me: Process, connection: Connection, request: ClientRequest) -> Later:
    deadline = monotonic() + timeout_of(request)
    match request.args:
        case (str(name), str(handler), bytes(data), *_):
            address = Address(TYPE, name)
            change = _decode_change(request, handler, data)
        case _:
            raise malformed(request)
    if name_problem(name) or is_too_large(client.fields_of(address, change)):
        raise malformed(request)
    action = _action(connection, change.workflow)
    if isinstance(change, SetSchedule):
        type_ = action.definition
        start = StartRun.from_term(change.start)
        yield from authorize_stored(
            me, connection, action, Value(start.arguments, start.parameters)
        )
    else:
        type_ = TYPE
        yield from authorize(me, connection, action)
    driver = yield from checked_driver(me, request, type_, deadline)
    origin = origin_of(request, driver.membership.members)
    yield from client.send(me, driver, address, change, deadline - monotonic(), None, origin)


def _action(connection: Connection, workflow: str) -> Action:
    """Return the action on the schedules of a workflow. No grant covers those of all workflows."""
    if not workflow and (claims := connection.peer.claims) is not None:
        raise needs_cookie(claims, "list or remove the schedules of all workflows")
    return gateway.action(TYPE_PREFIX + workflow, "schedule")


def _decode_change(
    request: ClientRequest, handler: str, data: bytes
) -> SetSchedule | RemoveSchedule:
    """Return a request with the right types. Its handler checks the cron expression."""
    match handler, gateway.decode_plain(request, data):
        case RemoveSchedule.TAG, tuple((str(workflow), *_)):
            return RemoveSchedule(workflow)
        case SetSchedule.TAG, tuple((str(workflow), str(cron), str(zone), fields, *_)):
            start = gateway.checked_start(request, fields)
            # The runtime defines a workflow for each clustered function.
            if not (start.delay or is_clustered_work(TYPE_PREFIX + workflow)):
                return SetSchedule(workflow, cron, zone, start.to_term())
    raise malformed(request)


@gateway.operation("schedule.list")
def _list_for_client(me: Process, connection: Connection, request: ClientRequest) -> Later:
    deadline = monotonic() + timeout_of(request)
    match request.args:
        case (str(workflow), str(after), int(limit), *_) if not _page_problem(after, limit):
            if workflow and name_problem(workflow):
                raise malformed(request)
        case _:
            raise malformed(request)
    yield from authorize(me, connection, _action(connection, workflow))
    driver = yield from checked_driver(me, request, TYPE, deadline)
    rows = yield from _read(me, driver, workflow, after, limit, deadline - monotonic())
    return encode_term(rows)
