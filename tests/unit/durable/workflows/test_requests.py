"""The requests of a body to entities and to other runs, and the requests of callers to runs."""

from collections.abc import Callable
from functools import partial
from typing import Any

import pytest

from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.entities.definition import EntityType
from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.caller import Call, ClientOrigin
from meshrt.durable.store.interface import NEVER
from meshrt.durable.workflows import client
from meshrt.durable.workflows.definition import define_workflow
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.rules import requests
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.suspending import Suspending
from meshrt.values import NONE, Ok, Some, workflow_state
from meshrt.values.structs.workflows import Run
from tests.unit.durable.workflows.program import (
    CANCELLED,
    GO,
    HOUR,
    NOT_FOUND,
    TIMEOUT,
    WEEK,
    Program,
    await_run,
    cancel,
    panic,
    receive,
    signal,
    sleep,
    start,
    status,
)

RETAINED = f"SELECT count(*) FROM _mesh_store_requests WHERE expiry = {NEVER}"


def test_each_entity_call_takes_effect_once(program: Program) -> None:
    add = program.counter()
    flow = program.workflow(lambda: (add(), add(), receive(), add()))
    runs = [program.start(flow, id_) for id_ in "ab"]
    runs[0].signal()
    assert runs[0].result == Ok((1, 2, Some(0), 5))


def test_explicit_id_deduplicates_the_calls_of_two_runs(program: Program) -> None:
    flow = program.workflow(partial(program.counter(), id="once"))
    assert [program.start(flow, id_).result for id_ in "ab"] == [Ok(1), Ok(1)]


def test_lost_reply_is_retained_until_the_journal_has_it(program: Program) -> None:
    program.fail("add", protocol.UNKNOWN, is_applied=True)
    run = program.run(program.counter())
    assert (run.state, program.sql(RETAINED)) == ("retrying", [1])
    program.advance(WEEK)
    assert (run.result, program.effects, program.sql(RETAINED)) == (Ok(1), ["add"], [0])


@pytest.mark.parametrize(
    ("failure", "state"),
    [
        (protocol.UNAVAILABLE, "retrying"),
        (protocol.OVERLOADED, "retrying"),
        (protocol.PANICKED, "blocked"),
        (protocol.INIT_PANICKED, "blocked"),
        (protocol.REFUSED, "blocked"),
    ],
)
def test_only_a_transient_failure_of_a_call_is_retried(
    program: Program, failure: int, state: str
) -> None:
    program.fail("add", failure)
    run = program.run(program.counter())
    assert (run.state, run.journal) == (state, [])
    assert "a fault" in run.record.error


def test_call_that_has_crashed_its_owners_is_not_retried(program: Program) -> None:
    program.fail("add", protocol.UNKNOWN, has_crashed_owners=True)
    assert program.run(program.counter()).state == "blocked"


def test_journal_has_room_for_the_largest_reply(program: Program) -> None:
    reply = "x" * (protocol.MAX_REPLY - 10)
    assert program.run(program.counter(lambda _count: reply)).result == Ok(reply)


def test_delayed_cast_of_a_body_keeps_its_delay(program: Program) -> None:
    bells = EntityType("Main.Bell", lambda _me, _key: 0, key_type="Int", state_type="Int")
    ring = bells.cast("ring", lambda _me, _state: program.effects.append("ring"))
    run = program.run(Suspending(lambda me: ring(me, 0, after=HOUR)))
    assert (run.result, program.effects) == (Ok(None), [])
    program.advance(HOUR)
    assert program.effects == ["ring"]


def test_signals_arrive_once_and_in_order(program: Program) -> None:
    run = program.run(
        partial(sleep, HOUR), lambda: (receive(), sleep(0), receive(), receive(), receive(1))
    )
    for value, id_ in (1, None), (2, "two"), (2, "two"), (3, None):
        program.do(signal, run.run, GO, value, id_)
    program.advance(HOUR)
    program.advance(1)
    assert run.result == Ok((Some(1), None, Some(2), Some(3), NONE))


@pytest.mark.parametrize(
    "damage", ["DELETE FROM _mesh_store_journal", "UPDATE _mesh_store_journal SET checksum = 1"]
)
def test_damaged_signal_blocks_its_run(program: Program, damage: str) -> None:
    run = program.run(partial(sleep, 1), receive)
    run.signal()
    program.sql(f"{damage} WHERE stream LIKE '% go %'")
    program.advance(1)
    assert "the signal `go :: Int` cannot be read" in run.result._0._0


def test_body_signals_and_cancels_another_run(program: Program) -> None:
    note = program.step("note")
    other = program.run(
        program.undo(), lambda: [note(receive()._0) for _ in range(3)], name="other"
    )
    send = partial(signal, other.run, GO, 7, "once")
    run = program.run(send, send, receive, partial(cancel, other.run))
    run.signal()
    assert (other.result, program.effects) == (CANCELLED, ["note 7", "undo"])


def test_status_is_retried_and_recorded(program: Program) -> None:
    other = program.run(receive, name="other")
    program.fail("status", protocol.UNAVAILABLE)
    run = program.run(lambda: (status(other.run)._0.state, receive()))
    assert run.state == "retrying"
    program.advance(1000)
    other.signal()
    run.signal()
    assert run.result == Ok((workflow_state.Waiting, Some(0)))


def test_await_continues_when_the_run_finishes_although_a_read_fails(program: Program) -> None:
    other = program.run(receive, name="other")
    run = program.run(partial(await_run, other.run, HOUR))
    program.fail("result", protocol.UNAVAILABLE)
    other.signal(7)
    assert run.result == Ok(Ok(Some(7)))


def test_await_keeps_its_deadline_after_a_stale_notification(program: Program) -> None:
    other = program.run(receive, name="other")
    run = program.run(partial(await_run, other.run, HOUR))
    program.advance(HOUR - 1)
    run.request("notify")
    assert run.state == "waiting"
    program.advance(1)
    assert run.result == Ok(TIMEOUT)


def test_await_of_an_unknown_run_returns_although_a_read_fails(program: Program) -> None:
    program.fail("result", protocol.UNAVAILABLE)
    assert program.run(partial(await_run, Run("Main.flow", "b", "()"), HOUR)).result == Ok(
        NOT_FOUND
    )


def test_await_of_another_result_type_blocks(program: Program) -> None:
    program.run(lambda: 1, name="other")
    run = program.run(partial(await_run, Run("Main.other", "a", "Int"), HOUR))
    assert "has the type () instead of Int" in run.result._0._0


@pytest.mark.parametrize(
    ("body", "id_", "entries"),
    [(int, "a", 1), (int, "unknown", 1), (panic, "a", 0), (receive, "a", 0)],
)
def test_panic_after_an_await_keeps_only_a_final_result(
    program: Program, body: Callable[[], Any], id_: str, entries: int
) -> None:
    program.run(body, name="other")
    run = program.run(partial(await_run, Run("Main.other", id_, "()"), 0), panic)
    assert (run.state, len(run.journal)) == ("blocked", entries)


def test_await_returns_when_the_run_blocks(program: Program) -> None:
    other = program.run(receive, panic, name="other")
    run = program.run(partial(await_run, other.run, HOUR))
    results = program.in_background(await_run, other.run, HOUR)
    other.signal()
    assert results == [run.result._0] == [other.result]


def test_caller_awaits_with_one_long_poll_after_a_transient_failure(program: Program) -> None:
    run = program.run(receive)
    program.fail("await", protocol.UNAVAILABLE)
    results = program.in_background(await_run, run.run, HOUR)
    assert program.requests.count("await") == 1
    program.wait(500)
    run.signal()
    assert (results, program.requests.count("await")) == ([Ok(Some(0))], 2)


def test_await_of_a_caller_times_out_or_is_refused(program: Program) -> None:
    run = program.run(receive)
    assert program.call(await_run, run.run, 100) == TIMEOUT
    program.fail("await", protocol.REFUSED)
    with pytest.raises(CallFailed, match="await of flow was refused"):
        program.call(await_run, run.run, HOUR)


def test_unknown_run_is_not_found(program: Program) -> None:
    run = program.handle(program.workflow(receive))
    assert program.call(await_run, run.run, HOUR) == program.call(status, run.run) == NOT_FOUND
    for request in run.signal, run.cancel, run.resume:
        with pytest.raises(CallFailed, match="the run does not exist"):
            request()


def test_repeated_start_needs_the_same_arguments(program: Program) -> None:
    flow = program.workflow(program.step("pay"))
    program.start(flow, "a", 1)
    program.start(flow, "a", 1)
    with pytest.raises(CallFailed, match="other arguments"):
        program.start(flow, "a", 2)
    for other in flow._replace(parameters="(Int)"), flow._replace(result_type="Int"):
        with pytest.raises(CallFailed, match="other types"):
            program.start(other, "a", 1)
    assert program.effects == ["pay 1"]


@pytest.mark.parametrize("is_body", [False, True])
@pytest.mark.parametrize(
    ("send", "result"), [(cancel, CANCELLED), (lambda run: signal(run, GO, 7), Ok(Some(7)))]
)
def test_request_waits_for_a_start_that_is_still_a_stored_cast(
    program: Program, is_body: bool, send: Callable[[Run], None], result: Any
) -> None:
    flow = program.workflow(receive, name="other")
    other = program.handle(flow)
    launch = program.counter(lambda _count: start("a", flow))
    with program.holding_casts():
        program.do(launch)
        (program.run if is_body else program.in_background)(partial(send, other.run))
        program.wait(100)
    program.wait(600)
    assert other.result == result


def test_request_gives_up_on_a_start_that_no_node_handles(program: Program) -> None:
    flow = program.workflow(receive)
    with program.holding_casts():
        run = program.do(program.counter(lambda _count: start("a", flow)))
        with pytest.raises(CallFailed, match="no node has handled the start"):
            program.call(Suspending(api.cancel), run)


@pytest.mark.parametrize(("part", "field"), [("writer", "error"), ("host", "store_conflict")])
def test_refusal_is_retried_if_the_store_is_its_cause(
    program: Program, part: str, field: str
) -> None:
    program.restart()
    failure = client.call_failure("Main.Counter", "add", protocol.REFUSED, "the disk is full")
    assert not client.is_transient(failure, program.driver)
    setattr(getattr(program.driver, part), field, "the disk is full")
    assert client.is_transient(failure, program.driver)


def test_only_a_signal_without_an_id_must_not_be_sent_again(program: Program) -> None:
    calls: list[Call] = []
    for request in "start", "add", "signal", "signal":
        program.after(request, calls.append)
    run = program.run(program.counter())
    program.do(signal, run.run, GO, 0, "once")
    run.signal()
    assert [call.is_repeatable for call in calls] == [True, True, True, False]


def test_only_waits_are_long_polls_and_only_an_advance_has_no_deadline(program: Program) -> None:
    calls: dict[str, Call] = {}
    for request in "begin", "await", "await_cancellation", "cancel":
        program.after(request, partial(calls.setdefault, request))
    run = program.run(program.step("think", is_slow=True, interruptible=True))
    program.in_background(await_run, run.run, HOUR)
    run.cancel()
    assert {name for name in calls if calls[name].is_long_poll} == {"await", "await_cancellation"}
    assert {name for name in calls if calls[name].deadline > program.seconds + 60} == {"begin"}


def test_serialized_reply_of_another_node_is_decoded(program: Program) -> None:
    def serialize(call: Call) -> None:
        call.data = call.data or encode_term(call.value)
        call.value = None

    program.after("begin", serialize)
    program.after("add", serialize)
    assert program.run(program.counter()).result == Ok(1)


def test_client_cannot_store_a_value_with_which_the_run_would_block(program: Program) -> None:
    run = program.handle(program.workflow(receive))

    def send(number: int, request: requests.Request[None]) -> None:
        origin = ClientOrigin(1, number, 0, None, ())
        program.do(
            Suspending(partial(client.send, origin=origin)), program.driver, run.address, request
        )

    with pytest.raises(CallFailed, match="another signature"):
        send(1, requests.StartRun("()", "Int", encode_term(())))
    send(2, requests.StartRun("()", "()", encode_term(())))
    with pytest.raises(CallFailed, match="cannot read the arguments"):
        send(3, requests.SignalRun("go :: Int", b"\xc1"))
    send(4, requests.SignalRun("go :: Int", encode_term(7)))
    # A repeated start only finds its run, so the owner's build does not matter.
    define_workflow("Main.flow", panic, "()", "Int")
    send(5, requests.StartRun("()", "()", encode_term(())))
    assert run.result == Ok(Some(7))


def test_start_from_a_member_with_another_build_is_stored(program: Program) -> None:
    assert program.start(program.workflow(int)._replace(parameters="(Int)")).state == "blocked"
