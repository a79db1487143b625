"""Cron schedules across downtime and deployments."""

from types import SimpleNamespace
from typing import Any

import pytest

from meshrt.durable.entities import runtime, testing
from meshrt.durable.store.interface import NEVER
from meshrt.durable.workflows.definition import define_workflow
from meshrt.durable.workflows.entity_types import schedules
from meshrt.durable.workflows.rules.schedule import decide
from meshrt.process.api import Process
from meshrt.process.core.entity_runtime import ENTITIES
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.std import entity
from meshrt.system import wall_clock
from meshrt.system.run_mode import RUN_MODE
from meshrt.values import Panic
from tests.unit.durable.entities.driving import Steps, result_of

HOUR = 3_600_000
MIDNIGHT = 20_000 * 24 * HOUR
AT_9, AT_14, AT_9_AND_14 = "0 9 * * *", "0 14 * * *", "0 9,14 * * *"


def hours_of_runs(*requests: tuple[str, float, float]) -> list[float]:
    """Decide requests of an expression, the hour at which its node started, and the hour."""
    state = None
    hours = []
    for cron, since, now in requests:
        times = [MIDNIGHT + int(hour * HOUR) for hour in (since, now)]
        state, slot, next_slot = decide(state, cron, "UTC", *times)
        assert next_slot > times[1]
        hours += [] if slot is None else [(slot - MIDNIGHT) / HOUR]
    return hours


def test_first_deployment_runs_only_later_slots() -> None:
    assert hours_of_runs((AT_9, 9, 10)) == []
    assert hours_of_runs((AT_9, 8.9, 9.1)) == [9]


def test_slot_runs_once_even_if_a_clock_goes_back() -> None:
    requests = [(AT_9, 0, now) for now in (0, 9, 9, 8, 9, 33)]
    assert hours_of_runs(*requests) == [9, 33]


def test_slots_that_a_wrong_clock_has_skipped_run_after_its_correction() -> None:
    requests = [(AT_9, 0, now) for now in (9, 82, 105, 10, 33, 33, 57, 81, 105, 129)]
    assert hours_of_runs(*requests) == [9, 81, 105, 33, 57, 129]


def test_first_deployment_with_a_wrong_clock_runs_the_slots_after_its_correction() -> None:
    assert hours_of_runs((AT_9, 1000, 1000), (AT_9, 10, 10), (AT_9, 10, 33)) == [33]


def test_downtime_after_the_correction_of_a_clock_runs_the_latest_missed_slot() -> None:
    jump = (AT_9, 0, 9), (AT_9, 0, 1000)
    assert hours_of_runs(*jump, (AT_9, 58, 58), (AT_9, 59, 59)) == [9, 993, 57]
    assert hours_of_runs(*jump, (AT_14, 15, 15), (AT_14, 16, 16)) == [9, 993]


def test_slow_clock_runs_no_further_slot_of_a_downtime() -> None:
    assert hours_of_runs((AT_9, 0, 9), (AT_9, 81, 81), (AT_9, 80.9, 80.9)) == [9, 81]


def test_no_slot_runs_twice_however_the_clock_jumps() -> None:
    hours = hours_of_runs(*[(AT_9, 0, number * 7919 % 2000) for number in range(150)])
    assert len(hours) == len(set(hours)) > 40


def test_changed_schedule_runs_a_past_slot_only_if_the_old_one_missed_it() -> None:
    assert hours_of_runs((AT_14, 0, 0), (AT_9, 12, 12), (AT_9, 12, 33)) == [33]
    assert hours_of_runs((AT_9, 0, 0), (AT_9_AND_14, 12, 12)) == [9]


def test_two_builds_share_a_slot_during_a_rolling_upgrade() -> None:
    old, new = (AT_14, 0), (AT_9_AND_14, 1)
    assert hours_of_runs((*old, 0), (*new, 1), (*new, 9), (*old, 14), (*new, 14)) == [9, 14]


@pytest.fixture
def at_midnight(empty_program: None, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(wall_clock, "time", SimpleNamespace(time=lambda: MIDNIGHT / 1000))


@pytest.mark.usefixtures("at_midnight")
def test_schedule_follows_the_running_build() -> None:
    def record(_me: Process, due: int) -> None:
        hours.append((due - MIDNIGHT) // HOUR)

    def run_build(me: Process, cron: str, start: int, end: int) -> Steps:
        """Run a build with this schedule between two hours."""
        runtime.sandbox()
        wall_clock.wall_clock.advance_to(MIDNIGHT + start * HOUR)
        runtime.TYPES.clear()
        define_workflow("Main.report", record, "(DateTime)", "()", cron=cron)
        yield from entity.advance(me, (end - start) * HOUR)
        yield from entity.restart(me)

    def body(me: Process) -> Steps:
        yield from run_build(me, AT_9, 10, 34)
        yield from run_build(me, AT_9, 82, 83)
        yield from run_build(me, AT_14, 88, 111)
        yield from run_build(me, "", 112, 400)
        return (yield from me.trio(runtime.sandbox().store.due_queues, NEVER))

    hours: list[int] = []
    assert result_of(body) == []
    assert hours == [33, 81, 110]


@pytest.mark.usefixtures("at_midnight")
def test_schedule_continues_and_warns_after_its_clock_is_set_back(
    capfd: pytest.CaptureFixture[str],
) -> None:
    def body(me: Process) -> Steps:
        yield from entity.advance(me, 10 * HOUR)
        for hour in (82, 11):
            wall_clock.wall_clock._last_reading = MIDNIGHT + hour * HOUR
            runtime.current_driver().notify()
            yield from entity.advance(me, 0)
        yield from entity.advance(me, 95 * HOUR)

    slots: list[int] = []
    define_workflow(
        "Main.report", lambda _me, due: slots.append(due), "(DateTime)", "()", cron=AT_9
    )
    result_of(body)
    assert [(slot - MIDNIGHT) // HOUR for slot in slots] == [9, 81, 33, 57, 105]
    assert "schedule of report starts no run before 2024-10-08T09:00" in capfd.readouterr().err


@pytest.mark.usefixtures("at_midnight")
def test_advance_names_the_schedule_at_which_it_gives_up(monkeypatch: pytest.MonkeyPatch) -> None:
    def body(me: Process) -> Steps:
        with pytest.raises(Panic, match=r"The schedule of `Jobs\.poll` was due \d+ times"):
            yield from entity.advance(me, 24 * HOUR)
        ENTITIES.runtime.reset_test()

    monkeypatch.setattr(testing, "MAX_ROUNDS", 8)
    for name, cron in ("Jobs.report", "1 0 * * *"), ("Jobs.poll", "* * * * *"):
        define_workflow(name, lambda _me, _due: None, "(DateTime)", "()", cron=cron)
    result_of(body)


@pytest.mark.usefixtures("at_midnight")
def test_failed_request_is_repeated(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    def fail_once(*_arguments: Any, **_options: Any) -> None:
        monkeypatch.setattr(schedules.schedule, "decide", decide)
        raise schedules.CronError("zone", "unknown time zone")

    slots: list[int] = []
    monkeypatch.setattr(schedules.schedule, "decide", fail_once)
    define_workflow(
        "Main.report", lambda _me, due: slots.append(due), "(DateTime)", "()", cron=AT_9
    )
    result_of(lambda me: entity.advance(me, 10 * HOUR))
    assert slots == [MIDNIGHT + 9 * HOUR]
    assert "cannot start the scheduled workflow report" in capfd.readouterr().err


@pytest.mark.usefixtures("at_midnight")
def test_exit_of_a_program_with_schedules_is_logged(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(TEST_MODE, "is_active", False)
    monkeypatch.setattr(RUN_MODE, "is_standalone", True)
    define_workflow("Main.report", lambda _me, _due: None, "(DateTime)", "()", cron=AT_9)
    # The runtime must not start, because it would create a store.
    runtime.TYPES.clear()
    result_of(lambda me: me.sleep(0))
    assert capfd.readouterr().err.count("the schedules of report will not run") == 1


def test_changed_schedule_repeats_no_slot_after_the_clock_was_set_back() -> None:
    requests = (AT_9, 0, 9), (AT_9, 0, 33), (AT_14, 15, 15), (AT_9, 16, 33)
    assert hours_of_runs(*requests) == [9, 33]


def test_changed_time_zone_runs_no_past_slot() -> None:
    state = decide(None, AT_9, "UTC", MIDNIGHT, MIDNIGHT + 9 * HOUR).state
    evening = MIDNIGHT + 20 * HOUR
    assert decide(state, AT_9, "America/New_York", evening, evening).slot is None


def test_long_gap_outlasts_many_short_ones() -> None:
    outages = [(AT_9, 0, 9 + 48 * number) for number in range(20)]
    assert hours_of_runs(*outages, (AT_9, 0, 5000), (AT_9, 0, 969))[-1] == 969
