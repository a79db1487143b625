"""The requests that a node makes for its cron schedules."""

import pytest

from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.entities import runtime
from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.caller import Call
from meshrt.durable.workflows.entity_types import schedules
from meshrt.process.api import Process
from meshrt.process.core.suspending import Suspending
from meshrt.std import entity
from meshrt.system.wall_clock import wall_clock
from tests.unit.durable.workflows.program import (
    HOUR,
    WEEK,
    Program,
)


def schedule(program: Program) -> None:
    """Define an hourly workflow with the effect `report`, and start the runtime at half past."""
    program.workflow(lambda _due: program.effects.append("report"), cron="0 * * * *")
    program.call(runtime.sandbox)
    wall_clock.advance_to(wall_clock.now() // HOUR * HOUR + HOUR * 3 // 2)
    program.do(runtime.current_driver)


def test_each_slot_costs_one_request(program: Program, capfd: pytest.CaptureFixture[str]) -> None:
    schedule(program)
    program.do(runtime.start_hosting)
    for _ in range(4):
        program.advance(HOUR // 2)
    assert (program.effects, program.requests.count("fire")) == (["report"] * 2, 3)
    assert capfd.readouterr().err == ""


def test_transient_failure_is_repeated_quietly_with_a_backoff(
    program: Program, capfd: pytest.CaptureFixture[str]
) -> None:
    for _ in range(3):
        program.fail("fire", protocol.UNAVAILABLE)
    schedule(program)
    for ms, count in (100, 2), (199, 2), (1, 3):
        program.advance(ms)
        assert program.requests.count("fire") == count
    program.advance(HOUR)
    assert (program.effects, capfd.readouterr().err) == (["report"], "")


def test_wrong_clock_of_the_owner_does_not_postpone_the_next_request(program: Program) -> None:
    def reply_late(call: Call) -> None:
        call.data = encode_term(WEEK)

    program.after("fire", reply_late)
    schedule(program)
    program.advance(HOUR)
    assert program.effects == ["report"]


def test_replaced_workflow_loses_its_schedule(program: Program) -> None:
    schedule(program)
    program.workflow(lambda _due: program.effects.append("unscheduled"))
    program.call(Suspending(entity.advance), HOUR)
    assert program.effects == []


@pytest.mark.parametrize("cause", ["stop", "outage"])
def test_node_that_cannot_start_runs_makes_no_request(program: Program, cause: str) -> None:
    schedule(program)
    if cause == "stop":
        program.do(Suspending(Process.trio), program.driver.drain)
    else:
        program.disconnect_store()
    program.advance(HOUR)
    assert program.requests == ["fire"]


def test_slot_waits_until_the_globals_are_initialized(program: Program) -> None:
    schedule(program)
    with program.initializing():
        program.advance(HOUR)
        assert program.requests == ["fire"]
    program.wait(600)
    assert program.effects == ["report"]


def test_schedule_of_an_untested_module_does_not_run(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(schedules, "untested_modules", lambda: [Program.__module__])
    schedule(program)
    program.advance(HOUR)
    assert program.requests == []


@pytest.mark.parametrize("error", [HOUR, WEEK])
def test_node_that_has_started_with_a_fast_clock_runs_the_slots_after_its_correction(
    program: Program, error: int
) -> None:
    schedule(program)
    wall_clock._last_reading -= error
    program.advance(0)
    program.advance(HOUR)
    assert program.effects == ["report"]
