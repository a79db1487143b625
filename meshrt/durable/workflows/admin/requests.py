"""An operator's requests to runs: `signal`, `cancel` and `resume`.

A request is a stored cast, so the run's owner applies it between two turns. It also reaches a
program that is not a node, or that starts later.
"""

from collections import defaultdict
from collections.abc import Sequence
from typing import Final, NamedTuple

import trio

from meshrt.durable.entities.interface import admin as messages
from meshrt.durable.store.checksums import with_checksum
from meshrt.durable.store.interface import Address, encode_key
from meshrt.durable.store.pace import BATCH, POLL_INTERVAL, Progress, yield_lock
from meshrt.durable.store.queries import message_table
from meshrt.durable.store.queries.message_table import MessageFilter
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows import client
from meshrt.durable.workflows.admin.runs import StoredRun, address_of, find_runs, id_of
from meshrt.durable.workflows.rules.journal import AWAIT
from meshrt.durable.workflows.rules.record import BLOCKED, FINISHED, LANES, OFFERED, RUNNING
from meshrt.durable.workflows.rules.record import Address as RunAddress
from meshrt.durable.workflows.rules.requests import CancelRun, Request, ResumeRun

FORCE: Final = "`meshc workflows cancel --force` skips the compensations"
COMMITTED: Final = (
    "has passed `Workflow.commit()`, so it must finish. If it is blocked, fix the cause and resume "
    "it. `meshc workflows cancel --force` abandons it, and undoes nothing"
)

# The states that a run leaves without any outside event or timer.
_ACTIVE: Final = (RUNNING, *LANES, OFFERED)


class Outcomes(NamedTuple):
    """The outcomes of some requests.

    Attributes:
        applied: The runs that have handled their requests.
        stored: The runs whose requests remain in the store.
        errors: The reason for each request that has failed. It was removed from the store.
    """

    applied: list[Address]
    stored: list[Address]
    errors: dict[Address, str]


class ChildrenFirst:
    """A topological sort that puts each run after its children and after the run that it awaits."""

    def __init__(self) -> None:
        self._runs: list[Address] = []
        self._earlier: defaultdict[Address, list[Address]] = defaultdict(list)

    def add(self, run: StoredRun) -> None:
        """Add a run whose record is readable."""
        assert run.record is not None
        self._runs.append(run.address)
        operation = run.record.operation
        parent = run.record.start.parent
        awaited = None
        if operation and operation.kind == AWAIT and operation.target:
            awaited = address_of(*operation.target)
            self._earlier[run.address].append(awaited)
        if parent and (address := (parent.type, encode_key(parent.id))) != awaited:
            self._earlier[address].append(run.address)

    def sorted(self) -> list[Address]:
        """Return each run once. The runs of a cycle have an arbitrary order."""
        order = []
        unvisited = set(self._runs)
        stack = [(run, False) for run in reversed(self._runs)]
        while stack:
            run, is_ready = stack.pop()
            if is_ready:
                order.append(run)
            elif run in unvisited:
                unvisited.remove(run)
                stack += [(run, True), *((other, False) for other in self._earlier[run])]
        return order


def objection(request: CancelRun | ResumeRun, run: StoredRun) -> str:
    """Return the reason why a run would ignore a request, such as "is already completed", or ""."""
    if (record := run.record) is None:
        return f"is damaged: {run.error}"
    if isinstance(request, ResumeRun):
        return "" if run.state == BLOCKED else f"is not blocked, but {run.status}"
    if run.state in FINISHED:
        return f"is already {run.status}"
    if request.is_forced or record.awaited_child:
        return ""
    if record.is_committed:
        return COMMITTED
    if not record.is_compensating:
        return ""
    if run.state == BLOCKED:
        return f"is blocked in a compensation. Fix the cause and resume it, or else {FORCE}"
    return f"is already running its compensations. {FORCE}"


async def send(
    store: SqlStore, addresses: Sequence[Address], request: Request[object]
) -> dict[int, Address]:
    """Store a request for each of at most `BATCH` runs at once. Return the runs by message id."""
    if not addresses:
        return {}
    casts = [
        with_checksum(client.message_to(RunAddress(type_, id_of(key)), request))
        for type_, key in addresses
    ]
    requests = await message_table.insert_casts(store, casts)
    await yield_lock()
    return requests


async def await_outcomes(
    store: SqlStore, requests: dict[int, Address], timeout: float, progress: Progress
) -> Outcomes:
    """Wait until the owners have handled `requests`, or none of them for `timeout` seconds.

    A request for a workflow that no member has is not awaited.
    """
    outcomes = Outcomes([], [], {})
    hosted = await store.hosted_types()
    ids = sorted(requests)
    due = trio.current_time() + timeout
    for start in range(0, len(ids), BATCH):
        left = ids[start : start + BATCH]
        while True:
            pending = await messages.read(store, left)
            errors = {message.id: message.error for message in pending if message.attempts}
            # A request that is retried could take effect at a time that surprises the operator.
            removed = await messages.discard(store, list(errors), MessageFilter())
            outcomes.errors.update((requests[id_], errors[id_]) for id_ in sorted(removed))
            waiting = {message.id for message in pending if not message.attempts}
            done = [id_ for id_ in left if id_ not in waiting]
            outcomes.applied.extend(requests[id_] for id_ in done if id_ not in removed)
            left = sorted(waiting)
            progress(len(outcomes.applied))
            if done:
                due = trio.current_time() + timeout
            if trio.current_time() > due or not any(requests[id_][0] in hosted for id_ in left):
                break
            await trio.sleep(POLL_INTERVAL)
        outcomes.stored.extend(requests[id_] for id_ in left)
    return outcomes


async def await_rest(
    store: SqlStore, addresses: Sequence[Address], deadline: float
) -> list[StoredRun]:
    """Return at most `BATCH` runs as soon as none of them executes, or else at `deadline`.

    `deadline` is a time of Trio's clock.
    """
    while True:
        runs = await find_runs(store, addresses)
        if trio.current_time() > deadline or not any(run.state in _ACTIVE for run in runs):
            return runs
        await trio.sleep(POLL_INTERVAL)
