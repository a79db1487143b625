"""Cancellations and compensations of runs."""

from collections.abc import Callable
from functools import partial
from typing import Any

import pytest

from meshrt.durable.store.queries import run_index
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import TailCall
from meshrt.values import Err, Ok
from meshrt.values.structs.workflows import Run
from tests.unit.durable.workflows.program import (
    CANCELLED,
    HOUR,
    Program,
    RunHandle,
    await_run,
    panic,
    pause,
    receive,
    sleep,
    start,
    status,
)


@pytest.mark.parametrize(("result", "effects"), [(Ok(1), []), (Err(1), ["second", "first"])])
def test_only_an_error_runs_the_compensations_newest_first(
    program: Program, result: Any, effects: list[str]
) -> None:
    run = program.run(program.undo("first"), program.undo("second"), lambda: result)
    assert (run.result, program.effects) == (Ok(result), effects)


def test_tail_call_forgets_the_compensations(program: Program) -> None:
    refund = program.step("refund")

    def bill(month: int = 1) -> Any:
        api.on_failure(partial(refund, month))
        return TailCall((month + 1,)) if month < 3 else Err("declined")

    assert (program.run(bill).result, program.effects) == (Ok(Err("declined")), ["refund 3"])


def test_run_has_nothing_to_compensate_after_a_tail_call(program: Program) -> None:
    def body(is_first: bool = True) -> Any:
        if is_first:
            api.on_failure(panic)
            return TailCall((False,))
        return receive()

    assert not program.run(body).record.has_compensations


def test_failed_compensation_blocks_until_it_is_resumed(program: Program) -> None:
    run = program.run(
        program.undo("first"),
        program.undo("second", failures=1, retries=0),
        program.undo("third"),
        receive,
    )
    run.cancel()
    run.cancel()
    assert (run.state, program.effects) == ("blocked", ["third", "second"])
    run.resume()
    assert (run.result, program.effects[2:]) == (CANCELLED, ["second", "first"])


@pytest.mark.parametrize(
    "wait", [receive, partial(sleep, HOUR), partial(await_run, Run("Main.flow", "a", "()"), HOUR)]
)
def test_cancellation_ends_a_wait(program: Program, wait: Callable[[], Any]) -> None:
    run = program.run(program.undo(), wait, lambda: program.effects.append("continued"))
    run.cancel()
    assert (run.result, program.effects) == (CANCELLED, ["undo"])


@pytest.mark.parametrize("following", ["step", "call", "status", "sleep", "tail call"])
def test_running_step_finishes_and_the_next_operation_is_cancelled(
    program: Program, following: str
) -> None:
    operations = {
        "step": program.step("ship"),
        "call": program.counter(),
        "status": partial(status, Run("Main.flow", "a", "()")),
        "sleep": partial(sleep, 0),
        "tail call": lambda: TailCall(()),
    }
    pay = program.step("pay", is_slow=True)
    # The retry of the compensation replays the cancellation.
    run = program.run(pay, program.undo(failures=1), operations[following])
    run.cancel()
    pay.finish()
    program.advance(1000)
    assert (run.result, program.effects) == (CANCELLED, ["pay", "undo", "undo"])
    assert [entry.outcome for entry in run.entries] == ["returned", "cancelled", "returned"]


def test_step_that_has_begun_is_retried_despite_a_cancellation(program: Program) -> None:
    run = program.run(program.step("pay", failures=1), program.undo(), receive)
    run.cancel()
    assert program.effects == ["pay"]
    program.advance(1000)
    assert (run.result, program.effects) == (CANCELLED, ["pay", "pay", "undo"])


def test_cancellation_kills_an_interruptible_step(program: Program) -> None:
    think = program.step("think", is_slow=True, interruptible=True, retries=0)
    run = program.run(program.undo(), think)
    assert think.running
    run.cancel()
    assert (run.result, program.effects, think.running) == (CANCELLED, ["think", "undo"], [])


def test_interruptible_step_leaves_no_process_behind(program: Program) -> None:
    assert program.run(program.step("think", interruptible=True)).result == Ok(None)
    assert program.processes == []


@pytest.mark.parametrize("is_step", [False, True])
def test_cancellation_of_a_blocked_run_replaces_its_failure(
    program: Program, is_step: bool
) -> None:
    run = program.run(
        program.undo(failures=1),
        program.step("pay", panic, retries=0) if is_step else lambda: 1 // 0,
    )
    program.effects.clear()
    run.cancel()
    program.advance(1000)
    assert (run.result, program.effects, len(program.crashes)) == (CANCELLED, ["undo", "undo"], 1)
    program.crashes.clear()


@pytest.mark.parametrize("place", ["step", "compensation", "body"])
def test_forced_cancellation_stops_hung_work_and_frees_its_slot_and_permit(
    program: Program, place: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_SLOTS", "1")
    hang = program.step("hang", is_slow=True, timeout=None, concurrency=1)
    parts = {
        "step": hang,
        "compensation": partial(api.on_failure, hang),
        "body": partial(pause, HOUR),
    }
    flow = program.workflow(program.undo(), parts[place], lambda: Err(1))
    first, second = (program.start(flow, id_) for id_ in "ab")
    first.cancel()
    program.wait(2000)
    assert first.state == "running"
    first.force_cancel()
    assert (first.result, second.state) == (CANCELLED, "running")
    second.force_cancel()
    program.wait(2000)
    assert (second.result, program.processes) == (CANCELLED, [])
    assert "undo" not in program.effects


@pytest.mark.parametrize(("ms", "polls"), [(900, 0), (2000, 1)])
def test_only_long_steps_watch_for_a_forced_cancellation(
    program: Program, ms: int, polls: int
) -> None:
    run = program.run(*[program.step("work", partial(pause, ms))] * 3)
    program.wait(4 * ms)
    assert (run.result, program.processes) == (Ok(None), [])
    assert program.requests.count("await_cancellation") == polls


def test_forced_cancellation_lets_a_step_finish_and_compensates_nothing(program: Program) -> None:
    pay = program.step("pay", is_slow=True)
    run = program.run(program.undo(), pay, program.step("ship"))
    run.force_cancel()
    pay.finish()
    assert (run.result, program.effects, run.journal) == (CANCELLED, ["pay"], ["step pay returned"])


@pytest.mark.parametrize("stop", [RunHandle.cancel, RunHandle.force_cancel])
def test_cancellation_reaches_all_children_and_no_other_run(
    program: Program, stop: Callable[[RunHandle], None], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(run_index, "PAGE_SIZE", 2)
    child = program.workflow(receive, name="child")
    program.start(child, "d")
    run = program.run(lambda: [start(id_, child) for id_ in "abcd"], program.step("pay"), receive)
    stop(run)
    assert run.result == CANCELLED
    assert [program.handle(child, id_).state for id_ in "abcd"] == [*["cancelled"] * 3, "waiting"]


def test_error_does_not_cancel_the_children(program: Program) -> None:
    child = program.workflow(receive, name="child")
    program.run(partial(start, "a", child), lambda: Err(1))
    assert program.handle(child).state == "waiting"


def test_replay_does_not_cancel_the_child_of_a_compensation(program: Program) -> None:
    child = program.workflow(receive, name="child")
    run = program.run(lambda: api.on_failure(lambda: [await_run(start("a", child), HOUR)]), receive)
    run.cancel()
    program.advance(HOUR)
    assert (run.result, program.handle(child).state) == (CANCELLED, "waiting")


@pytest.mark.parametrize("may_compensate", [False, True])
def test_run_that_has_not_begun_needs_a_slot_only_if_it_may_compensate(
    program: Program, may_compensate: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_SLOTS", "1")
    flow = program.workflow(program.step("pay", is_slow=True), may_compensate=may_compensate)
    program.start(flow, "a")
    run = program.start(flow, "b")
    run.cancel()
    assert run.state == ("ready" if may_compensate else "cancelled")
