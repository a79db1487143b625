"""Steps: idempotency keys, retries, timeouts and limits."""

from functools import partial
from typing import Any

import pytest

from meshrt.cluster.terms.size import MAX_VALUE_BYTES
from meshrt.durable.workflows.definition import define_step
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import TailCall, clustered_work
from meshrt.durable.workflows.rules import limits
from meshrt.process.behaviours import job
from meshrt.process.core.process import current
from meshrt.process.core.quiescence import begin_work, end_work
from meshrt.process.core.suspending import Suspending
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.values import Err, Ok, Panic, Some
from tests.unit.durable.workflows.program import (
    WEEK,
    Program,
    attempt,
    now,
    panic,
    receive,
    sleep,
)


def test_each_call_of_a_step_has_its_own_key(program: Program) -> None:
    pay = program.step("pay")
    flow = program.workflow(lambda again: [pay(), pay(), TailCall((False,)) if again else None][-1])
    program.start(flow, "a", True)
    program.start(flow, "b", False)
    program.advance(WEEK)
    program.start(flow, "a", False)
    assert len(set(pay.keys)) == 8


def test_job_of_a_step_has_its_key(program: Program) -> None:
    pay = program.step(
        "pay", lambda: Suspending(job.wait)(job.start(current(), api.idempotency_key))
    )
    assert program.run(pay).result == Ok(Ok(pay.keys[0]))


def test_step_outside_of_a_run_has_a_new_key_for_the_call(program: Program) -> None:
    pay = program.step("pay")
    program.call(pay)
    program.call(pay)
    assert len(set(pay.keys)) == 2
    with pytest.raises(Panic, match="only in a step"):
        program.call(api.idempotency_key)
    with pytest.raises(Panic, match="only in a workflow"):
        program.call(program.step("identify", api.run_id))
    with pytest.raises(Panic, match="only in the body"):
        program.call(sleep, 1)


def test_step_is_committed_before_the_next_one_begins(program: Program) -> None:
    run = program.run(program.step("pay"), program.step("ship", is_slow=True))
    assert run.journal == ["step pay returned"]
    assert program.requests == ["start", "begin", "begin"]


def test_backoff_doubles_up_to_ten_minutes(program: Program) -> None:
    pay = program.step("pay", failures=12, retries=12)
    run = program.run(pay, program.step("ship"))
    for limit in [*(1000 << failures for failures in range(10)), 600_000, 600_000]:
        record = run.record
        assert limit // 2 <= record.due - record.since <= limit
        program.advance(limit)
    assert pay.keys == pay.keys[:1] * 13
    assert [(entry.attempts, entry.error) for entry in run.entries] == [(13, "busy"), (1, "")]
    assert [entry.finished - entry.started for entry in run.entries] == [2_223_000, 0]


def test_step_without_retries_left_blocks_and_gets_all_again_after_resume(program: Program) -> None:
    run = program.run(program.undo(), program.step("pay", failures=3, retries=1))
    program.advance(1000)
    assert "`step pay` failed after 2 attempts: busy" in run.result._0._0
    assert (run.journal, program.crashes) == ([], [])
    run.resume()
    program.advance(1000)
    assert (run.result, program.effects) == (Ok(None), ["pay"] * 4)


def test_handled_failure_is_replayed(program: Program) -> None:
    pay = program.step("pay", failures=1, retries=0)
    run = program.run(lambda: (attempt(pay), receive()))
    run.signal()
    assert (run.result, program.effects) == (Ok((Err("busy"), Some(0))), ["pay"])


def test_panic_keeps_the_steps_after_a_handled_failure(program: Program) -> None:
    run = program.run(
        partial(attempt, program.step("pay", panic, retries=0)), program.step("ship"), panic
    )
    assert run.journal == ["step pay failed", "step ship returned"]


def test_reading_the_time_does_not_handle_a_failure(program: Program) -> None:
    run = program.run(partial(attempt, program.step("pay", failures=1, retries=0)), now, panic)
    assert (run.state, run.journal) == ("blocked", [])


def test_step_is_killed_at_its_timeout(program: Program) -> None:
    pay = program.step("pay", is_slow=True, timeout=200, retries=0)
    run = program.run(partial(attempt, pay))
    assert pay.running
    program.wait(200)
    assert (pay.running, run.result) == ([], Ok(Err("it did not finish within 200 ms")))


def test_oversized_result_of_a_step_blocks_without_a_retry(program: Program) -> None:
    run = program.run(
        program.undo(), partial(attempt, program.step("read", lambda: "x" * MAX_VALUE_BYTES))
    )
    assert "the result of `step read`" in run.result._0._0
    assert program.effects == ["read"]


@pytest.mark.parametrize("is_tail_call", [False, True])
def test_large_result_follows_a_large_entry(program: Program, is_tail_call: bool) -> None:
    text = "x" * (MAX_VALUE_BYTES * 2 // 3)
    read = program.step("read", lambda: text)
    run = program.run(lambda done="": done or (TailCall((read(),)) if is_tail_call else read()))
    assert (run.result == Ok(text), program.effects) == (True, ["read"])
    assert program.requests.count("note") == 1


def test_long_error_is_truncated(program: Program) -> None:
    run = program.run(
        partial(attempt, program.step("pay", lambda: api.retry("no " * 2000), retries=0))
    )
    assert len(run.result._0._0) < 2100


def test_concurrency_holds_in_order_and_skips_a_cancelled_run(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(limits, "FRONT_SIZE", 2)
    pay = program.step("pay", is_slow=True, concurrency=1)
    flow = program.workflow(pay)
    runs = [program.start(flow, id_, id_) for id_ in "abcdefg"]
    runs[1].cancel()
    runs[2].request("expire", runs[2].record.uid)
    for _ in range(5):
        assert len(pay.running) == 1
        pay.finish()
    assert program.effects == ["pay a", "pay d", "pay e", "pay f", "pay g"]
    assert not program.sql("SELECT 1 FROM _mesh_store_messages WHERE type = '@step'")


def test_rate_holds(program: Program) -> None:
    flow = program.workflow(program.step("pay", rate=2))
    for id_ in "abcde":
        program.start(flow, id_)
    for ms, count in (999, 2), (1, 4), (1000, 5):
        program.advance(ms)
        assert len(program.effects) == count


@pytest.mark.parametrize("retries", [0, 1])
def test_failed_step_gives_up_its_permit(program: Program, retries: int) -> None:
    flow = program.workflow(program.step("pay", concurrency=1, failures=1, retries=retries))
    program.start(flow, "a")
    assert program.start(flow, "b").result == Ok(None)


@pytest.mark.parametrize(
    ("options", "state"),
    [
        ({}, "blocked"),
        ({"concurrency": 1}, "running"),
        ({"per": 0, "rate": 9, "total_concurrency": 1}, "running"),
        ({"policy": clustered_work(str, is_repeatable=True, delays_shutdown=True)}, "running"),
    ],
)
def test_only_an_exclusive_step_waits_for_its_threads(
    program: Program, options: dict[str, Any], state: str
) -> None:
    pay = program.step("pay", is_slow=True, timeout=100, retries=0, **options)
    run = program.start(program.workflow(pay), "a", "ann")
    program.call(begin_work, pay.processes[0])
    program.wait(1500)
    assert (pay.running, run.state) == ([], state)
    program.do(end_work, pay.processes[0])
    assert run.state == "blocked"


def test_stub_replaces_a_step_only_in_a_test(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    pay = define_step("Main.pay", lambda _me: "real", "()", "String")
    program.call(api.stub, pay, lambda: "fake")
    assert program.run(Suspending(pay)).result == Ok("fake")
    monkeypatch.setattr(TEST_MODE, "is_active", False)
    with pytest.raises(Panic, match="only in a test"):
        api.stub(pay, str)


def test_permit_of_a_deleted_holder_is_granted_again_after_two_minutes(program: Program) -> None:
    pay = program.step("pay", is_slow=True, concurrency=1)
    flow = program.workflow(pay)
    holder = program.start(flow, "a")
    program.start(flow, "b")
    holder.request("expire", holder.record.uid)
    pay.finish()
    program.advance(60_000)
    assert not pay.running
    program.advance(60_000)
    assert pay.running


def test_thread_that_never_returns_does_not_keep_the_permit(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.durable.workflows.engine.attempt._THREAD_GRACE", 0.5)
    pay = program.step("pay", is_slow=True, timeout=100, retries=0, concurrency=1)
    run = program.run(pay)
    program.call(begin_work, pay.processes[0])
    program.wait(1700)
    assert run.state == "blocked"
