"""Clustered routes: HTTP handlers that may run on any node of the cluster.

Middleware runs on the node that received the request. So does the handler if no other node takes
part.
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from itertools import count as numbers
from typing import TYPE_CHECKING, Any, Final

from meshrt.continuity.driver import ContinuityDriver, current_driver
from meshrt.continuity.http_codec import named, request_to_wire, response_of
from meshrt.continuity.record import COMPLETED
from meshrt.process.core.suspending import Suspending, call
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.response import Response

if TYPE_CHECKING:
    from meshrt.process.core.process import Process
    from meshrt.web.http.request_parser import Request

_numbers: Final = numbers(1)


def clustered(name: str, count: int, handler: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap `handler` as a clustered route that tries at most `count` nodes.

    Other nodes identify the handler by `name`.
    """

    @preemptible_in_callback
    def answer(me: Process, request: Request) -> Generator[Any, Any, Any]:
        driver = current_driver()
        if driver is not None and not driver.alone:
            return (yield from _ask(me, driver, name, count, request))
        return (yield from call(me, handler, request))

    answer.clustered_name = name  # type: ignore[attr-defined]
    return Suspending(answer)


def _ask(
    me: Process, driver: ContinuityDriver, name: str, count: int, request: Request
) -> Generator[Any, Any, Response]:
    """Run the handler on the node chosen for the request. Respond with 503 if that fails."""
    work_state = driver.work_state
    key = f"http-route::{name}::{next(_numbers)}"
    asked = work_state.request(key, name, request_to_wire(request), count)
    reason = "timeout"
    try:
        answer = yield from driver.outcome(me, asked)
    finally:
        work_state.give_up(asked[0], key)
    if answer is not None and answer.record is not None:
        if answer.record.phase == COMPLETED:
            return response_of(answer.result, key)
        # The panic message is for operators and must not reach the client.
        reason = answer.record.error.partition(":")[0]
    return Response(503, f'{{"error":"{reason}"}}', (named(key),))
