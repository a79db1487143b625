"""Races between the end of a program and its runs. All times are virtual."""

from functools import partial
from typing import Any

import pytest

from meshrt.durable.workflows import client
from meshrt.durable.workflows.engine.attempt import Assignment
from meshrt.durable.workflows.engine.executor import Executor
from meshrt.durable.workflows.rules.slots import Lane
from meshrt.durable.workflows.scheduling import dispatcher
from meshrt.durable.workflows.scheduling.dispatcher import current_dispatcher
from meshrt.process.api import Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.std import entity
from tests.unit.durable.entities.driving import Steps
from tests.unit.durable.workflows.program import (
    HOUR,
    Program,
    pause,
    receive,
    sleep,
)


@pytest.fixture(autouse=True)
def short_drain(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_DRAIN_MS", "100")
    monkeypatch.setattr(dispatcher, "_REPORT_TIMEOUT", 1.0)


def is_busy(program: Program) -> bool:
    """Return whether the runs would keep the program alive outside of a test."""
    check = program.call(current_dispatcher).is_busy
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(TEST_MODE, "is_active", False)
        result = program.call(check)
    program.wait(1)
    return result


def delay_queries(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make the result of each query arrive 100 ms after it was read."""
    query = client.query

    def delayed(me: Process, *arguments: Any) -> Steps:
        result = yield from query(me, *arguments)
        yield from me.sleep(100)
        return result

    monkeypatch.setattr(client, "query", delayed)


def hang_an_advance(program: Program) -> None:
    program.after("begin", lambda _call: pause(HOUR))
    program.run(program.step("hang"), name="hung")


def test_run_that_starts_after_a_census_keeps_the_program_alive(program: Program) -> None:
    flow = program.workflow(program.step("pay", failures=1))
    program.restart()
    assert [is_busy(program), is_busy(program)] == [True, False]
    program.start(flow)
    assert [is_busy(program), is_busy(program)] == [True, True]


def test_run_that_a_survey_finds_keeps_the_program_alive(program: Program) -> None:
    program.run(receive)
    assert [is_busy(program), is_busy(program)] == [True, False]
    program.sql("UPDATE _mesh_store_runs SET state = 'retrying'")
    program.add_peer(7)
    assert [is_busy(program), is_busy(program)] == [True, True]


def test_program_stays_alive_during_a_census(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    program.run(program.step("pay", failures=1))
    delay_queries(monkeypatch)
    assert [is_busy(program), is_busy(program)] == [True, True]


def test_run_that_finishes_during_a_census_lets_the_program_exit(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    pay = program.step("pay", is_slow=True)
    program.run(pay)
    delay_queries(monkeypatch)
    assert is_busy(program)
    pay.finish()
    program.wait(150)
    assert is_busy(program)
    program.wait(150)
    assert not is_busy(program)


def test_draining_node_does_not_wait_for_a_retry(program: Program) -> None:
    program.run(program.step("pay", failures=1))
    program.do(Suspending(Process.trio), program.driver.drain)
    assert not is_busy(program)


@pytest.mark.parametrize("is_stopped", [False, True])
def test_shutdown_does_not_wait_to_join_the_store(
    program: Program, is_stopped: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    program.workflow(int)
    check = program.call(current_dispatcher).is_busy
    with monkeypatch.context() as patch:
        patch.setattr(TEST_MODE, "is_active", False)
        assert program.call(check)
        if is_stopped:
            program.call(program.driver.stop)
        else:
            patch.setattr(scheduler, "draining", True)
        assert not program.call(check)
    program.restart()


def test_stop_keeps_a_timeout_that_is_shorter_than_the_delay_of_its_warning(
    program: Program,
) -> None:
    run = program.run(program.step("pay", is_slow=True))
    stopped = program.leave()
    program.wait(100)
    assert (stopped, run.state) == ([None], "ready")


def test_termination_during_a_stop_keeps_its_deadline(
    program: Program, capfd: pytest.CaptureFixture[str]
) -> None:
    hang_an_advance(program)
    deadline = program.seconds + 1.1
    program.leave()
    program.wait(500)
    program.terminate()
    assert program.seconds == pytest.approx(deadline, abs=0.05)
    log = capfd.readouterr().err
    assert (log.count("waiting up to"), log.count("outlasted")) == (1, 0)


def test_stop_does_not_wait_to_report_to_an_unavailable_store(program: Program) -> None:
    program.run(program.step("pay", is_slow=True))
    program.disconnect_store()
    (finish_steps,) = program.driver.before_leave
    finished = program.in_background(Suspending(Process.trio), finish_steps)
    program.wait(100)
    assert finished


def test_wait_for_steps_ends_when_the_runtime_stops(program: Program) -> None:
    hang_an_advance(program)
    program.run(program.step("pay", is_slow=True))
    driver = program.driver
    stopped = program.leave()
    program.do(driver.stop)
    assert stopped


def test_exit_does_not_wait_for_an_attempt(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    hang_an_advance(program)
    (finish_steps,) = program.driver.before_leave
    before = program.seconds
    with monkeypatch.context() as patch:
        patch.setattr(scheduler, "exiting", True)
        program.call(Suspending(Process.trio), finish_steps)
    assert program.seconds == before


def test_sleep_after_the_last_step_begins_during_a_stop(program: Program) -> None:
    pay = program.step("pay", is_slow=True)
    run = program.run(partial(sleep, 0), pay, partial(sleep, HOUR))
    program.leave()
    pay.finish()
    assert run.state == "waiting"


@pytest.mark.parametrize("phase", ["stopping", "exiting"])
def test_body_that_a_shutdown_kills_frees_its_slots_and_reports_nothing(
    program: Program, phase: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    pay = program.step("pay", is_slow=True)
    run = program.run(pay)
    (body,) = set(program.processes) - set(pay.running)
    # A second attempt now waits behind the first.
    run.request("lose", program.member, False)
    program.requests.clear()
    with monkeypatch.context() as patch:
        patch.setattr(scheduler, phase, True)
        program.do(body.interrupt, KILLED)
    assert (program.requests, program.effects) == ([], ["pay"])
    assert program.leave()


@pytest.mark.parametrize("is_stopping", [False, True])
def test_executor_is_stopped_before_its_first_attempt(
    program: Program, is_stopping: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    assign = Executor.assign

    def assign_and_kill(self: Executor, assignment: Assignment) -> None:
        assign(self, assignment)
        assert (self.step, self.stop_step()) == (None, False)
        self.process.interrupt(KILLED)

    flow = program.workflow(program.step("pay"))
    program.restart()
    with monkeypatch.context() as patch:
        patch.setattr(Executor, "assign", assign_and_kill)
        patch.setattr(scheduler, "stopping", is_stopping)
        program.start(flow)
    assert program.effects == ([] if is_stopping else ["pay"])
    assert program.leave()


def test_advance_of_a_test_waits_for_a_backlog_that_is_being_read(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    flow = program.workflow(int)
    with program.without_slots():
        run = program.start(flow)
        delay_queries(monkeypatch)
        program.call(dispatcher.current_dispatcher)._lanes.rewind(Lane(flow.type, "ready"))
    assert not all(is_idle() for is_idle in program.driver.idle_checks)
    program.call(Suspending(entity.advance), 0)
    assert run.state == "completed"
