"""The dispatcher: backlogs, fairness, shutdown and the lifetime of the program."""

from __future__ import annotations

from functools import partial

import pytest

from meshrt.entities import runtime
from meshrt.process.core.quiescence import begin_work
from meshrt.store.queries import run_index
from meshrt.values import Ok
from meshrt.workflows.registry import Failover
from tests.unit.workflows.program import (
    HOUR,
    Program,
    pause,
    sleep,
)


@pytest.fixture(autouse=True)
def one_slot(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_SLOTS", "1")
    monkeypatch.setenv("MESH_CLUSTER_DRAIN_MS", "2000")


def test_backlog_of_several_pages_runs_in_order(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(run_index, "PAGE_SIZE", 2)
    pay = program.step("pay", is_slow=True)
    flow = program.workflow(pay)
    for id_ in "fedcba":
        program.start(flow, id_, id_)
        program.advance(1)
    pay.finish()
    # The dispatcher has already read this run.
    program.handle(flow, "d").cancel()
    program.start(flow, "g", "g")
    for _ in range(5):
        assert len(pay.running) == 1
        pay.finish()
    assert program.effects == [f"pay {id_}" for id_ in "fecbag"]


def test_workflows_take_turns_with_one_slot(program: Program) -> None:
    pay = program.step("pay", is_slow=True)
    ship = program.step("ship")
    program.run(pay, program.step("mail"))
    program.run(ship, ship, name="other")
    pay.finish()
    assert program.effects == ["pay", "ship", "mail", "ship"]


def test_unlimited_workflow_needs_and_takes_no_slot(program: Program) -> None:
    pay = program.step("pay", is_slow=True)
    work = program.workflow(pay, name="work", is_limited=False)
    program.start(work, "a")
    program.run(pay)
    program.start(work, "b")
    assert len(pay.running) == 3


def test_stop_finishes_the_running_step_and_begins_no_other(program: Program) -> None:
    pay = program.step("pay", is_slow=True)
    flow = program.workflow(pay, program.step("ship"))
    runs = [program.start(flow, id_) for id_ in "ab"]
    stopped = program.leave()
    program.wait(1500)
    assert not stopped
    pay.finish()
    assert stopped
    assert (program.effects, [run.state for run in runs]) == (["pay"], ["ready", "ready"])
    pay.is_slow = False
    program.restart()
    assert program.effects == ["pay", "ship", "pay", "ship"]


def test_stop_hands_back_a_step_that_outlasts_the_timeout(
    program: Program, capfd: pytest.CaptureFixture[str]
) -> None:
    pay = program.step("pay", is_slow=True, retries=0, concurrency=1)
    run = program.run(pay)
    program.call(begin_work, pay.processes[0])
    stopped = program.leave()
    program.wait(2100)
    assert (stopped, pay.running, run.state) == ([None], [], "ready")
    program.restart()
    pay.finish()
    assert run.result == Ok(None)
    log = capfd.readouterr().err
    assert "waiting up to 2 s for running steps (1)" in log
    assert "outlasted MESH_CLUSTER_DRAIN_MS (1)" in log
    assert "within its lease" not in log


def test_stop_does_not_wait_for_a_step_that_stops_at_shutdown(
    program: Program, capfd: pytest.CaptureFixture[str]
) -> None:
    run = program.run(program.step("serve", is_slow=True, failover=Failover(str, True, True)))
    assert program.leave()
    assert run.state == "ready"
    assert "steps" not in capfd.readouterr().err


@pytest.mark.parametrize(("ms", "journal"), [(1500, ["step pay returned"]), (HOUR, [])])
def test_termination_records_the_end_of_the_running_step(
    program: Program, ms: int, journal: list[str]
) -> None:
    run = program.run(program.step("pay", partial(pause, ms)), program.step("ship"))
    program.terminate()
    assert (run.state, run.journal, program.effects) == ("ready", journal, ["pay"])


def test_stopped_runtime_leaves_no_process(program: Program) -> None:
    program.run(program.step("pay", is_slow=True, interruptible=True))
    program.do(program.driver.stop)
    assert program.processes == []


def test_program_exits_after_its_backlog_but_before_a_sleep_is_over(program: Program) -> None:
    flow = program.workflow(program.step("pay", partial(pause, 200)), partial(sleep, HOUR))
    runs = [program.start(flow, id_) for id_ in "abc"]
    program.return_from_main()
    assert [run.state for run in runs] == ["waiting"] * 3


def test_program_waits_for_a_retry(program: Program) -> None:
    run = program.run(program.step("pay", failures=1))
    program.advance_later(1000)
    program.return_from_main()
    assert run.state == "completed"


@pytest.mark.parametrize("is_timer", [False, True])
def test_short_program_continues_the_runs_of_an_earlier_one(
    program: Program, is_timer: bool
) -> None:
    pay = program.step("pay", partial(pause, 100))
    run = program.run(partial(sleep, 1) if is_timer else pay, pay)
    program.leave()
    program.advance(1)
    assert run.state != "completed"
    program.call(runtime.current_driver)
    program.return_from_main()
    assert run.state == "completed"
