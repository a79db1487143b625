"""The requests of a client to runs, with a function call in place of the connection."""

from functools import partial
from typing import Any

import pytest

from meshrt.cluster.clients.client.requests import Delivery, Request
from meshrt.cluster.terms.stored import encode_term
from meshrt.cluster.wire import statuses
from meshrt.durable.entities import runtime
from meshrt.durable.workflows import client
from meshrt.durable.workflows.operations import api, gateway, schedule_api, streams
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.suspending import Suspending
from meshrt.values import Ok, Some, workflow_state
from tests.unit.durable.workflows.fake_gateway import Gateway
from tests.unit.durable.workflows.program import (
    CANCELLED,
    GO,
    HOUR,
    NOT_FOUND,
    TIMEOUT,
    Program,
    await_run,
    pause,
    receive,
    signal,
    status,
    try_signal,
)
from tests.unit.durable.workflows.stream_helpers import emit, items, offsets, plain, read


@pytest.fixture(autouse=True)
def node(empty_program: None, monkeypatch: pytest.MonkeyPatch) -> Gateway:
    node = Gateway()
    monkeypatch.setattr(f"{gateway.checked_driver.__module__}.TYPES", runtime.TYPES)
    monkeypatch.setattr(api, "current_client", lambda: node)
    monkeypatch.setattr(streams, "current_client", lambda: node)
    monkeypatch.setattr(gateway, "exchange", node.exchange)
    monkeypatch.setattr(gateway, "call_schema_text", lambda *parts: " ".join(parts))
    monkeypatch.setattr(schedule_api, "current_client", lambda: node)
    monkeypatch.setattr(schedule_api, "call_schema_text", lambda *parts: " ".join(parts))
    return node


def test_client_follows_a_stream_and_resumes_it(program: Program, node: Gateway) -> None:
    run = program.run(emit("a"), receive, emit("b"))
    results = program.in_background(items, run, 0, HOUR)
    program.wait(100_000)
    run.signal()
    assert plain(results[0]) == ["a", "b"]
    assert read(program, run, offsets(program, run)[0]) == ["b"]
    assert node.requests[-1].schema == "stream Main.flow out String"


def test_client_starts_signals_reads_and_cancels_a_run(program: Program, node: Gateway) -> None:
    run = program.run(receive, receive)
    run.signal()
    assert program.call(status, run.run)._0.state == workflow_state.Waiting
    run.cancel()
    assert run.result == CANCELLED
    assert [(request.delivery, request.schema) for request in node.requests] == [
        (Delivery.EXACTLY_ONCE, "workflow Main.flow"),
        (Delivery.EXACTLY_ONCE, "signal Main.flow go Int"),
        (Delivery.REPEATABLE, ""),
        (Delivery.EXACTLY_ONCE, ""),
        (Delivery.REPEATABLE, ""),
    ]


def test_signal_that_arrives_twice_is_stored_once(program: Program, node: Gateway) -> None:
    run = program.run(receive, receive)
    node.copies = 2
    run.signal(1)
    run.signal(2)
    assert run.result == Ok(Some(2))


def test_signals_with_one_id_are_stored_once(program: Program) -> None:
    run = program.run(receive, receive)
    for _ in range(2):
        program.do(signal, run.run, GO, 1, "once")
    assert run.result == TIMEOUT


def test_client_learns_that_a_run_does_not_exist(program: Program) -> None:
    run = program.handle(program.workflow(int))
    assert (run.result, program.call(status, run.run)) == (NOT_FOUND, NOT_FOUND)
    with pytest.raises(CallFailed, match="does not exist"):
        run.signal()


@pytest.mark.parametrize(
    ("ms", "elapsed_ms", "result"),
    [(HOUR, 0, Ok(None)), (100, 0, TIMEOUT), (HOUR, HOUR - 100, TIMEOUT)],
)
def test_await_has_the_rest_of_its_timeout(
    program: Program,
    node: Gateway,
    ms: int,
    elapsed_ms: int,
    result: Any,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(client, "ROUND_TRIP", 0.3)
    run = program.run(program.step("pay", partial(pause, 250 if result == TIMEOUT else 400)))
    node.elapsed_ms = elapsed_ms
    assert program.call(await_run, run.run, ms) == result
    assert node.requests[-1].timeout == (3600 if ms == HOUR else 0.3)


def test_refused_read_is_not_a_timeout(program: Program) -> None:
    run = program.run(int).run
    program.fail("result", statuses.REFUSED)
    with pytest.raises(CallFailed, match=r"Workflow\.await.*a fault"):
        program.call(await_run, run, 0)
    program.fail("status", statuses.REFUSED)
    with pytest.raises(CallFailed, match=r"Workflow\.status.*a fault"):
        program.call(status, run)


def test_node_rejects_requests_that_no_client_may_send(program: Program, node: Gateway) -> None:
    program.counter()
    run = program.run(receive)
    for operation, *arguments in [
        ("read", "Main.Counter", "a", None),
        ("change", "Main.Counter", "a", "cancel", encode_term((False, "")), None),
        ("change", *run.address, "cancel", encode_term((True, "")), None),
        ("change", *run.address, "signal", encode_term(("go", 1)), None),
        ("change", *run.address, "signal", encode_term(("go", b"")), bytes(50_000)),
    ]:
        request = Request(f"workflow.{operation}", tuple(arguments), 1, Delivery.REPEATABLE)
        _, text = program.call(Suspending(node.exchange), node, request)
        assert "cannot read the request" in text


def test_unanswered_requests_end_at_their_timeout(program: Program) -> None:
    run = program.run(receive).run
    program.disconnect_store()
    deadline = program.seconds + 2 * client.TIMEOUT + 1
    assert program.call(Suspending(api.status), run) == TIMEOUT
    with pytest.raises(CallFailed):
        program.call(Suspending(api.cancel), run)
    assert program.seconds < deadline


def test_client_creates_lists_and_removes_a_schedule(program: Program, node: Gateway) -> None:
    node.copies = 2
    flow, schedules = program.workflow(receive), Suspending(schedule_api.schedules)
    program.do(Suspending(partial(schedule_api.schedule, cron="0 * * * *")), "a", flow)
    assert [info.name for info in program.do(schedules, "", 9)] == ["a"]
    program.do(Suspending(schedule_api.unschedule), "a")
    assert [*program.do(schedules, "", 9)] == []
    assert node.requests[0].schema == "workflow Main.flow"


START = "()", "()", encode_term(()), ()


@pytest.mark.parametrize(
    ("name", "handler", "term"),
    [
        ("a", "tick", ()),
        ("", "schedule", ("Main.flow", "0 * * * *", "UTC", START)),
        ("a", "schedule", ("Main.other", "0 * * * *", "UTC", START)),
        ("a", "schedule", ("Main.flow", "0 0 30 2 *", "UTC", START)),
        ("a", "schedule", ("Main.flow", 5, "UTC", START)),
        ("a", "schedule", ("Main.flow", "0 * * * *", "\0", START)),
        ("a", "schedule", ("Main.flow", "0 * * * *", "UTC", ("(Int)", *START[1:]))),
        ("a", "schedule", ("Main.flow", "0 * * * *", "UTC", ("()", "()", b"\xc1", ()))),
        ("a", "schedule", ("Main.flow", "0 * * * *", "UTC", (*START[:3], ("t", "i", "u", 0)))),
        ("a", "schedule", ("Main.flow", "0 * * * *", "UTC", (*START, (), None, 1000))),
        ("a", "unschedule", (1,)),
    ],
    ids=range(11),
)
def test_node_checks_a_schedule(
    program: Program, node: Gateway, name: str, handler: str, term: object
) -> None:
    program.workflow(receive)
    request = Request(
        "schedule.change", (name, handler, encode_term(term)), 1, Delivery.EXACTLY_ONCE
    )
    status, _ = program.do(Suspending(node.exchange), node, request)
    assert status in (statuses.INCOMPATIBLE, statuses.REFUSED)
    assert [*program.do(Suspending(schedule_api.schedules), "", 9)] == []


def test_client_learns_whether_the_run_had_finished(program: Program, node: Gateway) -> None:
    run = program.run(receive)
    node.copies = 2
    assert [program.do(try_signal, run.run, GO, 1) for _ in range(2)] == [True, False]


@pytest.mark.parametrize(
    "fields",
    [
        (("type", "id", "uid", 0),),
        ((), True),
        ((), -1),
        ((), None, None),
        ((), None, 2**62),
        ((), None, 0, "ab"),
        ((), None, 0, ("ab",)),
        ((), None, 0, (("a", 1),)),
        ((), None, 0, (("a", "b", "c"),)),
        ((), None, 0, (("a", "b"), ("a", "c"))),
        ((), None, 0, (("a", "\0"),)),
    ],
    ids=repr,
)
def test_node_checks_the_options_of_a_start(
    program: Program, node: Gateway, fields: tuple[object, ...]
) -> None:
    def start(*options: object) -> int:
        data = encode_term(("()", "()", encode_term(()), (), *options))
        arguments = *run.address, "start", data, None
        request = Request("workflow.change", arguments, 1, Delivery.EXACTLY_ONCE)
        return program.do(Suspending(node.exchange), node, request)[0]

    run = program.handle(program.workflow(receive))
    assert start(*fields) in (statuses.INCOMPATIBLE, statuses.REFUSED)
    assert run.result == NOT_FOUND
    assert start((), 1, 0, (("a", "b"),)) == statuses.OK
    assert run.record.start.priority == 1


def test_client_resumes_a_run(program: Program) -> None:
    run = program.run(program.step("pay", failures=1, retries=0))
    program.do(Suspending(api.resume), run.run)
    assert run.result == Ok(None)
