"""The stages of a request, with their timeouts and metrics.

A request on a new connection passes through `resolve`, `connect`, `tls`, `send`, `first_byte` and
`body`. A pooled connection starts at `send`, and each redirect starts again. `httpcore2` reports
most of these steps through its `trace` extension, also for proxies and in a simulation.
"""

from collections.abc import Awaitable, Mapping
from contextvars import ContextVar
from math import inf
from time import monotonic
from typing import Final, Self

import httpcore2
import trio

from meshrt.web.client.errors import RequestError
from meshrt.web.client.metrics import COUNTERS
from meshrt.web.client.requests import Request

# The stage that follows each event of `httpcore2`, where "" is none.
_STAGES: Final = {
    "connect_tcp.started": "connect",
    "start_tls.started": "tls",
    "send_request_headers.started": "send",
    "receive_response_headers.started": "first_byte",
    "receive_response_headers.complete": "",
}

_TIMES: Final = {
    "resolve": "dns_micros",
    "connect": "connect_micros",
    "tls": "tls_micros",
    "send": "first_byte_micros",
    "first_byte": "first_byte_micros",
}
_FAILURES: Final = {"resolve": "dns_failures", "connect": "connect_failures", "tls": "tls_failures"}

OPENING: Final[ContextVar[Progress]] = ContextVar("progress")
"""The request that the current task is sending, for the network backend."""


class Progress:
    """One attempt to send a request. It is in flight until `finish`, or the end of its `with`."""

    def __init__(self, request: Request) -> None:
        self._timeouts = request.stage_timeouts
        self._stage = ""
        self._started_at = self._entered_at = monotonic()
        self._is_finished = False
        # The last stage that has had a timeout, and the current deadline on Trio's clock.
        self._timed_stage = ""
        self._deadline = inf
        self._scope: trio.CancelScope | None = None
        self._totals = COUNTERS.totals
        self._totals["requests"] += 1
        self._totals["in_flight"] += 1

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_exception: object) -> None:
        self.finish()

    def finish(self, *, is_cancelled: bool = False) -> None:
        """Count the request as over. Only the first call has an effect."""
        if not self._is_finished:
            self._is_finished = True
            self.enter("")
            self._totals["in_flight"] -= 1
            self._totals["cancellations"] += is_cancelled
            self._totals["total_micros"] += _micros(self._entered_at - self._started_at)

    def enter(self, stage: str) -> None:
        """Count the time of the current stage, and start `stage` with its timeout."""
        now = monotonic()
        if self._stage in _TIMES:
            self._totals[_TIMES[self._stage]] += _micros(now - self._entered_at)
        self._stage, self._entered_at = stage, now
        if self._timeouts and not (self._scope and self._scope.cancel_called):
            self._start_timeout("connect" if stage == "tls" else stage)

    def _start_timeout(self, stage: str) -> None:
        self._deadline = inf
        if stage in self._timeouts:
            self._timed_stage = stage
            self._deadline = trio.current_time() + self._timeouts[stage] / 1000
        if self._scope is not None:
            self._scope.deadline = self._deadline

    async def trace(self, event: str, details: Mapping[str, object]) -> None:
        """Handle an event of `httpcore2`, such as `http11.send_request_headers.started`."""
        stage = _STAGES.get(event.partition(".")[2])
        if stage is not None:
            self.enter(stage)
            if not self._timeouts and isinstance(
                request := details.get("request"), httpcore2.Request
            ):
                # Only timeouts need the later events, which cost 4 % of a small request.
                request.extensions.pop("trace", None)
        elif self._stage in _FAILURES and isinstance(details.get("exception"), Exception):
            self._totals[_FAILURES[self._stage]] += 1

    def timed[T](self, operation: Awaitable[T]) -> Awaitable[T]:
        """Return `operation`, which now raises RequestError if one of its stages times out."""
        return self._timed(operation) if self._timeouts else operation

    async def _timed[T](self, operation: Awaitable[T]) -> T:
        try:
            with trio.CancelScope(deadline=self._deadline) as self._scope:
                return await operation
        finally:
            self._scope = None
        self._totals["timeouts"] += 1
        stage = self._timed_stage
        raise RequestError(
            f"TIMEOUT_{stage.upper()}: the stage :{stage} took over {self._timeouts[stage]} ms"
        )


def _micros(seconds: float) -> int:
    return round(seconds * 1_000_000)
