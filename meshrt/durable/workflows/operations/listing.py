"""The lists and counts of runs that programs request, on a node or through one.

A search is a series of short reads in the order of the ids, so it never delays a node's commits for
long. An id never changes, so a run that keeps matching appears exactly once. The node of a client
performs one read for each request.

Each tag has an index in that order, and so has the state together with the flag `failed`. A read
examines a fixed number of candidates from the index that skips the most ids. A search thus costs as
much as its rarest condition, and is slow only if two conditions each match many runs, and few runs
match both.
"""

import time
from collections.abc import Generator
from functools import partial
from typing import Any, Final, NamedTuple

from meshrt.cluster.clients.client.current import current_client
from meshrt.cluster.clients.client.requests import Delivery, Request
from meshrt.cluster.clients.gateway.operations import malformed, timeout_of
from meshrt.cluster.clients.gateway.permissions import authorize
from meshrt.cluster.terms.stored import decode_term, encode_term
from meshrt.durable.entities.interface.runtime import (
    MAX_NAME,
    Driver,
    checked_driver,
    current_driver,
    encode_name,
)
from meshrt.durable.store.interface import encode_key
from meshrt.durable.store.queries import run_lists
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows import client
from meshrt.durable.workflows.admin import runs as stored_runs
from meshrt.durable.workflows.admin.runs import STATUSES, Filter, StoredRun
from meshrt.durable.workflows.engine import outcomes
from meshrt.durable.workflows.operations import gateway
from meshrt.durable.workflows.registry import Workflow
from meshrt.durable.workflows.rules.record import COMPLETED, FAILED, TYPE_PREFIX
from meshrt.library.run_options import tags_problem
from meshrt.process.core.process import Process
from meshrt.values import Variant, workflow_state
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.panic import Panic
from meshrt.values.structs.workflows import RunStatus
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.cluster.wire.messages import ClientRequest

PAGE_SIZE: Final = 100
"""The number of runs that one read returns at most."""

# The number of candidates that one read of a count examines.
_COUNT_SIZE: Final = 1000

Listed = tuple[str, RunStatus, int]
"""The id of a run, its status, and the time of its start in milliseconds since the Unix epoch."""


class _Read(NamedTuple):
    """One read of a search. A `limit` of 0 counts the runs, and a `status` of "" matches all."""

    type: str
    tags: tuple[tuple[str, str], ...]
    status: str
    failed: bool | None
    after: bytes
    limit: int

    @property
    def function(self) -> str:
        """The function of `Workflow` that an error names."""
        return "runs" if self.limit else "count"


def find(
    me: Process, workflow: Workflow, limit: int, after_id: str | None = None, **filters: Any
) -> Generator[Any, Any, list[Listed]]:
    """Return the first `limit` runs after `after_id` that match the options of `Workflow.runs`."""
    if limit < 0:
        raise Panic(f"the limit of `Workflow.runs` must not be negative, but it is {limit}")
    read = _first_read(workflow, **filters)
    after: bytes | None = b""
    if after_id is not None:
        encode_name(after_id, "id of the run")
        after = encode_key(after_id)
    found: list[Listed] = []
    while after is not None and (size := min(limit - len(found), PAGE_SIZE)):
        page, after, *_ = yield from _send(me, read._replace(after=after, limit=size))
        found += [run[:3] for run in page]
    return found


def runs(me: Process, workflow: Workflow, limit: int, **options: Any) -> Generator[Any, Any, List]:
    """Implement `Workflow.runs`."""
    found = yield from find(me, workflow, limit, **options)
    return List.adopt([(id_, status) for id_, status, _ in found])


def count(me: Process, workflow: Workflow, **filters: Any) -> Generator[Any, Any, int]:
    """Implement `Workflow.count`."""
    read = _first_read(workflow, **filters)
    after: bytes | None = b""
    total = 0
    while after is not None:
        number, after, *_ = yield from _send(me, read._replace(after=after))
        total += number
    return total


def _first_read(
    workflow: Workflow,
    tags: Map | None = None,
    state: Variant | None = None,
    failed: bool | None = None,
) -> _Read:
    pairs = () if tags is None else tuple(tags.pairs())
    if problem := tags_problem(pairs):
        raise Panic(problem)
    status = "" if state is None else state.mesh_name.lower()
    return _Read(workflow.type, pairs, status, failed, b"", 0)


def _send(me: Process, read: _Read) -> Generator[Any, Any, Any]:
    """Return the result of `_perform`. Raises `CallFailed`."""
    if (cluster := current_client()) is None:
        return (yield from _query(me, current_driver(), read, client.TIMEOUT))
    request = Request("workflow.list", tuple(read), client.TIMEOUT, Delivery.REPEATABLE)
    return decode_term((yield from gateway.ask(me, cluster, request, read.type, read.function)))


def _query(me: Process, driver: Driver, read: _Read, seconds: float) -> Generator[Any, Any, Any]:
    return client.try_query(me, driver, partial(_perform, read), read.type, read.function, seconds)


async def _perform(read: _Read, store: SqlStore) -> tuple[tuple[Listed, ...] | int, bytes | None]:
    """Return some runs or their number, and the next read's `after`, which is None at the end."""
    # For programs, a failed run is a completed one with the flag `failed`.
    selected = [
        status
        for status in STATUSES
        if read.status in ("", COMPLETED if status == FAILED else status)
        and read.failed in (None, status == FAILED)
    ]
    if not selected:
        return () if read.limit else 0, None
    name = read.type.removeprefix(TYPE_PREFIX)
    criteria = Filter(name, () if len(selected) == len(STATUSES) else selected, tags=read.tags)
    if read.limit:
        page, end = await stored_runs.next_runs(store, criteria, read.after, read.limit)
        return tuple(map(_listed, page)), end
    keys, end = await run_lists.matching_keys(store, criteria.for_index(), read.after, _COUNT_SIZE)
    return len(keys), end


def _listed(run: StoredRun) -> Listed:
    if run.record is None:
        # A damaged record must not hide the other runs.
        state = outcomes.STATES.get(run.status, workflow_state.Blocked)
        return run.id, RunStatus(state, "", run.error, 0), run.since
    return run.id, outcomes.status_of(run.record)._0, run.record.start.time


@gateway.operation("workflow.list")
def _list(me: Process, connection: Connection, request: ClientRequest) -> Generator[Any, Any, Any]:
    match request.args[: len(_Read._fields)]:
        case (str(type_), tags, str(status), bool() | None as failed, bytes(after), int(limit)) if (
            type_.startswith(TYPE_PREFIX)
            and gateway.are_tags(tags)
            and not tags_problem(tags)
            and status in ("", *outcomes.STATES)
            and len(after) <= 2 * MAX_NAME
            and 0 <= limit <= PAGE_SIZE
        ):
            read = _Read(type_, tags, status, failed, after, limit)
        case _:
            raise malformed(request)
    deadline = time.monotonic() + timeout_of(request)
    yield from authorize(me, connection, gateway.action(type_, "runs"))
    driver = yield from checked_driver(me, request, type_, deadline)
    return encode_term((yield from _query(me, driver, read, deadline - time.monotonic())))
