"""The implementation of `Workflow.emit` and `Workflow.read`, whose docstrings describe them."""

from collections.abc import Generator, Iterator
from time import monotonic
from typing import Any, Final

from meshrt.cluster.clients.client.current import current_client
from meshrt.cluster.terms.stored import UnreadableState
from meshrt.cluster.wire import statuses
from meshrt.durable.entities.interface.runtime import CallFailed, current_driver
from meshrt.durable.workflows import client
from meshrt.durable.workflows.engine import outcomes
from meshrt.durable.workflows.engine.emitter import check_name
from meshrt.durable.workflows.engine.execution import EXECUTIONS
from meshrt.durable.workflows.engine.step_context import MISPLACED_EMIT
from meshrt.durable.workflows.operations import api, gateway
from meshrt.durable.workflows.rules.record import BLOCKED, CANCELLED, COMPLETED, NEVER, Address
from meshrt.durable.workflows.storage import reader
from meshrt.process.behaviours.running_step import step_of
from meshrt.process.core.process import Process
from meshrt.process.core.suspending import Suspending
from meshrt.values import Err, Ok, workflow_error
from meshrt.values.collections.iter import Iter
from meshrt.values.panic import Panic
from meshrt.values.structs.workflows import Run, Stream

Events = tuple[tuple[tuple[int, Any], ...], Any]
"""Some offsets with their `StreamEvent`s, and the `Result` that ends the reading, or None."""

_POLL_TIME: Final = 30_000
"""The time without an event after which the reader of a stream checks that it can reach the run,
and the timeout of that check.

Limit (streams, milliseconds): If the check fails, the read times out, even if its own timeout is
longer.
"""

_ENDS: Final = {
    COMPLETED: Ok(None),
    CANCELLED: Err(workflow_error.Cancelled),
    reader.MISSING: Err(workflow_error.NotFound),
}


def emit(me: Process, stream: Stream, value: object) -> Generator[Any, Any]:
    """Implement `Workflow.emit`."""
    if (writer := EXECUTIONS.get(me) or step_of(me)) is None:
        raise Panic(MISPLACED_EMIT)
    return writer.emit(me, stream, value)


def read(run: Run, stream: Stream, after: int, ms: int) -> Iter:
    """Implement `Workflow.read`."""

    def follow(offset: int) -> Iterator[Any]:
        end = None
        while end is None:
            events, end = Suspending(next_events)(run, stream, offset, ms, api.timed_out)
            yield from map(Ok, events)
            offset = events[-1][0] if events else offset
        if end.__class__ is Err:
            yield end

    return Iter(follow(after))


def next_events(
    me: Process, run: Run, stream: Stream, after: int, ms: int, on_timeout: api.OnTimeout
) -> Generator[Any, Any, Events]:
    """Wait up to `ms` milliseconds for the events after an offset. Raises `CallFailed`."""
    address = api.readable_address(me, run)
    check_name(stream)
    if not 0 <= after < NEVER:
        # A browser may send any number, and a request has room for only 64 bits.
        return (), _ENDS[reader.MISSING]
    deadline = monotonic() + ms / 1000
    while True:
        wait = round(min(max(deadline - monotonic(), 0) * 1000, _POLL_TIME))
        try:
            if (cluster := current_client()) is not None:
                page = yield from gateway.read_stream(me, cluster, address, stream, after, wait)
            else:
                driver = current_driver()
                page = yield from reader.read_page(me, driver, address, stream.text, after, wait)
        except CallFailed as failure:
            if not failure.is_transient:
                raise
            return (), on_timeout(failure)
        events = _decode(address, stream, page)
        is_blocked = page.state == BLOCKED
        end = Err(workflow_error.Blocked(page.error)) if is_blocked else _ENDS.get(page.state)
        if events or end is not None:
            return events, end
        if monotonic() >= deadline or not wait:
            return (), outcomes.TIMED_OUT


def _decode(address: Address, stream: Stream, page: reader.Page) -> tuple[tuple[int, Any], ...]:
    try:
        if page.type not in ("", stream.type):
            raise UnreadableState(f"it has the type {page.type} instead of {stream.type}")
        return tuple(page.events())
    except UnreadableState as error:
        text = f"the stream `{stream.text}` cannot be read: {error}"
        raise client.call_failure(address.type, "read", statuses.REFUSED, text) from None
