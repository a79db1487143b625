"""Spans and their contexts, without the OpenTelemetry SDK."""

import subprocess
import sys
from collections.abc import Generator
from contextlib import suppress
from typing import Any

import httpx2
import pytest
import trio

from meshrt.process.behaviours import job
from meshrt.process.behaviours.ask import start_ask
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.service import CALLER_LEFT, Service, call_within, requester
from meshrt.process.core.reason import SHUTDOWN
from meshrt.process.core.run_state import clear_run_state
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending
from meshrt.process.observe.runtime_metrics import SPANS_DROPPED
from meshrt.process.observe.tracing import services, spans
from meshrt.process.observe.tracing.spans import (
    CURRENT,
    FINISHED,
    SERVER,
    Span,
    parse_context,
    run_in,
)
from meshrt.program.startup import run
from meshrt.sql import spans as sql_spans
from meshrt.sql.sqlite.session import connect
from meshrt.web.client import spans as client_spans
from meshrt.web.client.pool import Pool
from meshrt.web.client.progress import Progress
from meshrt.web.client.requests import Request

VALID = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"


@pytest.fixture(autouse=True)
def _clean_state() -> Generator[None]:
    clear_run_state()
    yield
    clear_run_state()


@pytest.fixture
def service(monkeypatch: pytest.MonkeyPatch) -> Service:
    """Return a service whose handlers are defined before the run installs the listener."""
    monkeypatch.setattr("meshrt.process.behaviours.service.is_tracing", lambda: True)
    return Service("Main.Till")


def new_span(context: str = VALID) -> Span:
    parent = parse_context(context)
    assert parent is not None
    return Span(parent, "test")


@pytest.mark.parametrize(
    "text",
    [
        *("", VALID[:-1], VALID.upper(), f"{VALID}\n", f"{VALID}-more", f"{VALID}, {VALID}"),
        *(f"ff{VALID[2:]}", VALID.replace("4", "٤"), VALID.replace("f9", "_9"), "\udc80" * 55),
        *(f"00-{'0' * 32}{VALID[35:]}", f"{VALID[:36]}{'0' * 16}-01"),
    ],
    ids=ascii,
)
def test_invalid_traceparent_is_ignored(text: str) -> None:
    assert spans.parse_headers(text, "") is None


@pytest.mark.parametrize(
    ("traceparent", "tracestate", "context"),
    [
        (VALID, "a=1, b=2", f"{VALID} a=1, b=2"),
        (VALID, "a=1\r\nHost: b", VALID),
        (VALID, "a" * 513, VALID),
        (f"01{VALID[2:]}-more", "", VALID),
        (f"{VALID[:-2]}fe", "", f"{VALID[:-2]}00"),
    ],
    ids=["state", "line break", "long state", "later version", "unknown flags"],
)
def test_only_valid_parts_are_propagated(traceparent: str, tracestate: str, context: str) -> None:
    parent = spans.parse_headers(traceparent, tracestate)
    assert parent is not None
    assert parent.context == context


def test_default_sampler_limits_new_traces_but_follows_parents(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(spans.hooks, "sample", spans.RateLimit())
    for second in (1.0, 2.0):
        monkeypatch.setattr(spans, "monotonic", lambda second=second: second)
        assert sum(spans.start_trace(None, "", SERVER).trace[1] for _ in range(300)) == 100
    assert spans.start_trace(parse_context(VALID), "", SERVER).trace[1]


def test_memory_of_unexported_spans_is_bounded() -> None:
    new_span(f"{VALID[:-1]}0").finish()
    for _ in range(spans.MAX_QUEUED + 5):
        new_span().finish()
    assert (len(FINISHED), SPANS_DROPPED.series[()]) == (spans.MAX_QUEUED, 5)
    span = new_span()
    for number in range(200):
        span.set(str(number), "x" * 5000)
    assert [len(str(value)) for value in (span.attributes or {}).values()] == [2048] * 128


@pytest.mark.parametrize("brief", [True, False])
def test_concurrent_calls_keep_their_parents_and_leave_no_context(
    service: Service, brief: bool
) -> None:
    add = service.call("add", lambda _me, state, n: (state + n, state), inline=brief)
    parents = [new_span() for _ in range(100)]
    seen: list[Any] = []

    def main(me: Any) -> Generator[Any, Any]:
        services.install()
        till = service.start(0)
        yield from me.sleep(0)
        request = Suspending(lambda me, parent: run_in(parent, add, me, till, 1))
        yield from job.map_jobs(me, parents, request)
        seen.extend([(yield from add(me, till, 0)), dict(CURRENT)])
        seen.append(sorted(span.parent_id for span in FINISHED if span.name == "Till.add"))

    assert run(main) == 0
    assert seen == [100, {}, sorted(parent.id for parent in parents)]


def test_call_that_times_out_is_exported_once_as_an_error(service: Service) -> None:
    add = service.call("add", lambda _me, state: (state, state))
    seen: list[Any] = []

    def block(me: Any, state: Any) -> Generator[Any, Any, Any]:
        while not seen:
            yield from me.sleep(1)
        return state

    jam = service.cast("jam", block, suspends=True)

    def main(me: Any) -> Generator[Any, Any]:
        services.install()
        till = service.start(0)
        jam(till)
        with pytest.raises(CallFailed):
            yield from run_in(new_span(), call_within, me, 1, add, till)
        seen.append([span.error for span in FINISHED if span.name == "Till.add"])
        # The service now handles the abandoned call before this one.
        yield from call_within(me, None, add, till)
        seen.append([span.error for span in FINISHED if span.name == "Till.add"])

    assert run(main) == 0
    assert seen == [["Till.add timed out after 1 ms"]] * 2


def test_spans_of_a_later_reply_and_of_an_ask_end_at_the_outcome(service: Service) -> None:
    hold = service.call("hold", lambda _me, held, reply: [*held, reply], defers=True)
    seen: list[Any] = []

    def finished() -> list[tuple[str, str | None]]:
        return [(span.name, span.error) for span in FINISHED if span.name != "test"]

    def main(me: Any) -> Generator[Any, Any]:
        services.install()
        till = service.start([])
        callers = [spawn(lambda me: run_in(new_span(), hold, me, till)) for _ in range(2)]
        server: Any = till.role
        while len(server.state) < 2:
            yield from me.sleep(1)
        seen.append(finished())
        server.state[0].send(1)
        for caller in callers:
            caller.interrupt(SHUTDOWN)
        with pytest.raises(CallFailed):
            yield from run_in(new_span(), lambda: start_ask(me, spawn(lambda _me: None), id, 9000))
        seen.append(finished())

    assert run(main) == 0
    ask = "Process.ask", "service call failed: normal (the process exited without replying)"
    assert seen == [[], [("Till.hold", None), ("Till.hold", CALLER_LEFT), ask]]


def test_trace_follows_casts_jobs_trio_calls_and_sql_but_not_a_stop(
    service: Service, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.sql.instrument.INSTRUMENTS", [sql_spans._Tracer()])
    clear = service.cast("clear", lambda _me, state: state)
    stop = requester(service.handlers["Service"])
    parent = new_span()
    children: list[tuple[str, str | None]] = []

    async def awaiting_span() -> Span | None:
        return spans.AWAITING.get()

    def traced(me: Any) -> Generator[Any, Any]:
        till = service.start(0)
        clear(till)
        with suppress(CallFailed):
            yield from call_within(me, None, stop, till)
        yield from job.wait(me, job.start(me, lambda: None))
        assert (yield from me.trio(awaiting_span)) is parent
        session = (yield from connect(me, ":memory:"))._0
        yield from session.query(me, "select 1", ())
        yield from session.execute(me, "drop table missing", ())

    def main(me: Any) -> Generator[Any, Any]:
        services.install()
        yield from run_in(parent, traced, me)
        children.extend((span.name, span.error) for span in FINISHED if span.parent_id == parent.id)

    assert run(main) == 0
    failure = "the statement failed"
    assert children == [("Till.clear", None), ("Job", None), ("SELECT", None), ("DROP", failure)]


def test_http_request_is_a_span_and_carries_its_context(monkeypatch: pytest.MonkeyPatch) -> None:
    headers = {}

    async def send(_pool: Pool, _progress: Progress, request: Any) -> httpx2.Response:
        headers.update(request.headers)
        return httpx2.Response(404, request=httpx2.Request("GET", "http://host/a?b=c"))

    monkeypatch.setattr("meshrt.web.client.pool.INSTRUMENTS", [client_spans._Tracer()])
    monkeypatch.setattr(Pool, "_send", send)
    request = Request("GET", "http://host/a?b=c")
    with Progress(request) as progress:
        trio.run(spans.await_in, new_span(), Pool(1).open, request, progress)
    [span] = FINISHED
    assert (span.name, span.error, headers) == ("GET", "status 404", {"traceparent": span.context})


def test_finished_span_does_not_change() -> None:
    span = new_span()
    span.finish()
    span.set("late", 1)
    span.fail("late")
    assert (span.attributes, span.error) == (None, None)


@pytest.mark.slow
def test_nothing_is_imported_if_tracing_is_off() -> None:
    script = """
import sys, meshrt.std.trace, meshrt.durable.continuity.api
import meshrt.python.calls.thread, meshrt.sql.sqlite.session
import meshrt.web.http.server, meshrt.web.websocket.server, meshrt.web.client.streams
import meshrt.program.startup
meshrt.program.startup.run(lambda me: None)
print([name for name in sys.modules if "observe.tracing" in name or "opentelemetry" in name])
"""
    assert subprocess.check_output([sys.executable, "-c", script], text=True) == "[]\n"


def test_requeued_request_finishes_its_span_and_continues_the_trace(service: Service) -> None:
    service.cast("clear", lambda _me, state: state)
    tracer, handler = services._Tracer(), service.handlers["clear"]
    received = tracer.request_received(handler, VALID, 2**70)
    assert received is not None
    twin, span = received
    again = tracer.request_received(handler, twin.record_requeue((span,)), 2**70)
    assert again is not None and again[1].parent_id == span.id
    assert [*FINISHED] == [span]
    assert span.attributes == {"mesh.key": str(2**70), "mesh.requeued": True}
