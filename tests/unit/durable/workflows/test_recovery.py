"""Runs whose executors lose a reply, their process or their membership."""

from collections.abc import Callable
from functools import partial
from math import inf
from typing import Any

import pytest

from meshrt.durable.entities.rules import protocol
from meshrt.durable.workflows.registry import clustered_work
from meshrt.process.core.reason import KILLED
from meshrt.values import Err, Ok, Some
from tests.unit.durable.workflows.program import (
    Program,
    RunHandle,
    attempt,
    pause,
    receive,
)


@pytest.mark.parametrize("is_applied", [False, True])
def test_failed_advance_repeats_no_step(program: Program, is_applied: bool) -> None:
    pay = program.step("pay", is_slow=True)
    run = program.run(pay, program.step("ship"))
    program.fail("begin", protocol.UNKNOWN, is_applied=is_applied)
    pay.finish()
    assert (run.result, program.effects, len(run.journal)) == (Ok(None), ["pay", "ship"], 2)


def test_advance_is_repeated_with_a_backoff(program: Program) -> None:
    for _ in range(10):
        program.fail("begin", protocol.REFUSED)
    run = program.run(program.step("pay"))
    # The pauses are 10, 20, ... 1280, 2000 and 2000 ms.
    program.wait(6400)
    assert program.effects == []
    program.wait(200)
    assert run.result == Ok(None)


def test_evicted_member_begins_no_operation(program: Program) -> None:
    def evict(_call: object) -> None:
        program.evict()
        pause(600)

    add = program.counter()
    program.after("begin", evict)
    run = program.run(add)
    program.wait(1000)
    assert program.requests[:3] == ["start", "begin", "release"]
    assert (run.result, program.effects) == (Ok(1), ["add"])


def test_step_does_not_start_while_the_membership_is_in_doubt(program: Program) -> None:
    program.after("begin", lambda _call: setattr(program.driver.writer, "confirmed_at", -inf))
    run = program.run(program.step("pay", retries=0))
    assert program.requests[:3] == ["start", "begin", "release"]
    assert (run.result, program.effects) == (Ok(None), ["pay"])


def test_eviction_kills_a_step_which_keeps_its_key_and_its_place(program: Program) -> None:
    pay = program.step("pay", is_slow=True, retries=0, concurrency=1)
    flow = program.workflow(pay)
    run = program.start(flow, "a")
    program.start(flow, "b")
    program.evict()
    program.wait(1000)
    assert (pay.keys, pay.running) == (pay.keys[:1] * 2, pay.processes[1:])
    pay.finish()
    assert (run.result, len(pay.running), run.entries[0].attempts) == (Ok(None), 1, 2)


def test_step_that_is_not_repeatable_fails_after_an_eviction(
    program: Program, capfd: pytest.CaptureFixture[str]
) -> None:
    policy = clustered_work(
        lambda reason: f"it was {reason.text}", is_repeatable=False, delays_shutdown=True
    )
    run = program.run(partial(attempt, program.step("pay", is_slow=True, retries=0, policy=policy)))
    program.evict()
    program.wait(1000)
    assert (run.result, program.effects) == (Ok(Err("it was lost")), ["pay"])
    assert "will run again" not in capfd.readouterr().err


def test_superseded_attempt_stops_before_the_next_one_begins(program: Program) -> None:
    pay = program.step("pay", lambda: len(pay.keys), is_slow=True)
    ship = program.step("ship")
    run = program.run(lambda: ship(pay()))
    run.request("lose", program.member, False)
    pay.finish()
    pay.finish()
    assert (program.effects, run.entries[0].attempts) == (["pay", "pay", "ship 2"], 2)


def test_killed_body_blocks_its_run(program: Program) -> None:
    pay = program.step("pay", is_slow=True)
    run = program.run(pay)
    (body,) = set(program.processes) - set(pay.running)
    program.do(body.interrupt, KILLED)
    assert (run.result._0._0, program.processes) == ("the process of its body was killed", [])


def runs_of_a_peer(
    program: Program, ids: str, *parts: Callable[[], Any], **options: Any
) -> list[RunHandle]:
    """Start runs that the member 7 executes."""
    flow = program.workflow(*parts, **options)
    with program.without_slots():
        runs = [program.start(flow, id_) for id_ in ids]
        program.add_peer(7, flow)
        for run in runs:
            assert run.request("claim", 7, "peer", 1)
    return runs


def test_run_of_a_crashed_node_continues_only_after_its_lease(program: Program) -> None:
    (run,) = runs_of_a_peer(program, "a", program.step("pay"))
    program.wait(4500)
    assert program.effects == []
    program.wait(1500)
    assert (run.result, program.effects) == (Ok(None), ["pay"])


@pytest.mark.parametrize(("ids", "state"), [("a", "blocked"), ("ab", "completed")])
def test_low_limit_of_crashes_blocks_only_a_run_that_was_alone(
    program: Program, ids: str, state: str
) -> None:
    runs = runs_of_a_peer(program, ids, int, max_crashes=1)
    program.wait(6000)
    assert {run.state for run in runs} == {state}


def test_isolated_run_admits_the_next_suspect_after_its_operation(program: Program) -> None:
    pay = program.step("pay", is_slow=True)
    flow = program.workflow(pay, program.step("ship", is_slow=True))
    with program.without_slots():
        for id_ in "ab":
            run = program.start(flow, id_)
            for _ in range(3):
                run.request("claim", 7, "peer", 1)
                run.request("lose", 7, False)
    assert program.effects == ["pay"]
    pay.finish()
    assert sorted(program.effects) == ["pay", "pay", "ship"]
    run.request("forget_crashes")
    assert run.record.crashes == 0


def test_attempt_that_waits_behind_a_killed_executor_still_runs(program: Program) -> None:
    program.after("wait", lambda _call: pause(100))
    run = program.run(receive)
    (body,) = program.processes
    run.signal()
    program.do(body.interrupt, KILLED)
    assert run.result == Ok(Some(0))


def test_index_names_the_member_that_has_taken_over_a_run(program: Program) -> None:
    (run,) = runs_of_a_peer(program, "a", program.step("pay", is_slow=True))
    run.request("lose", 7, False)
    assert program.sql("SELECT member FROM _mesh_store_runs") == [program.member]
    assert run.record.attempts == 2
