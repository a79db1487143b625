"""Schedules that programs create at run time."""

from functools import partial
from typing import Any

import pytest

from meshrt.cluster.wire import statuses
from meshrt.durable.entities import runtime
from meshrt.durable.entities.definition import EntityType
from meshrt.durable.workflows.operations import api, schedule_api
from meshrt.durable.workflows.registry import WORKFLOWS, Workflow
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.suspending import Suspending
from meshrt.system.wall_clock import wall_clock
from meshrt.values import Ok, Panic
from meshrt.values.collections.map import Map
from tests.unit.durable.workflows.operating import problems
from tests.unit.durable.workflows.program import HOUR, Program, panic, receive

HOURLY = "0 * * * *"
MIDNIGHT = 30_000 * 24 * HOUR

unschedule = Suspending(schedule_api.unschedule)
schedules = Suspending(schedule_api.schedules)


def schedule(name: str, flow: Workflow, *arguments: Any, cron: str = HOURLY, **options: Any) -> Any:
    function = partial(schedule_api.schedule, cron=cron, **options)
    return Suspending(function)(name, flow, *arguments)


@pytest.fixture
def sync(program: Program) -> Workflow:
    """Return a workflow whose effect has its arguments and the hour of its id, at 00:30."""
    step = program.step("sync")
    flow = program.workflow(lambda *values: step(*values, api.run_id()[-13:-11]), name="sync")
    program.do(schedules, "", 0)
    program.advance(MIDNIGHT + HOUR // 2 - wall_clock.now())
    return flow


def pass_hours(program: Program, count: int) -> None:
    for _ in range(count):
        program.advance(HOUR)


def set_clock_back(ms: int) -> None:
    wall_clock._last_reading -= ms


def test_each_slot_gets_one_run_with_the_arguments_and_options(
    program: Program, sync: Workflow
) -> None:
    tags = Map.of_list([("tenant", "ann")])
    program.do(partial(schedule, priority=1, tags=tags), "sync/ann", sync, "ann")
    pass_hours(program, 2)
    assert program.effects == ["sync ann 01", "sync ann 02"]
    record = program.handle(sync, "sync/ann/2052-02-20T01:00:00.000Z").record
    assert record.start.priority == 1


def test_zone_applies(program: Program, sync: Workflow) -> None:
    program.do(partial(schedule, cron="0 11 * * *", zone="Asia/Tokyo"), "a", sync)
    pass_hours(program, 3)
    assert program.effects == ["sync 02"]


def test_downtime_runs_only_the_latest_missed_slot(program: Program, sync: Workflow) -> None:
    program.do(schedule, "a", sync)
    program.leave()
    program.advance(5 * HOUR)
    program.restart()
    program.wait(1000)
    pass_hours(program, 1)
    assert program.effects == ["sync 05", "sync 06"]


def test_replacement_repeats_no_slot_and_runs_none_of_the_past(
    program: Program, sync: Workflow
) -> None:
    program.do(schedule, "a", sync, "old")
    pass_hours(program, 1)
    program.do(schedule, "a", sync, "old")
    program.do(partial(schedule, cron="15 * * * *"), "a", sync, "new")
    program.do(partial(schedule, cron="15 * * * *"), "a", sync, "newer")
    pass_hours(program, 1)
    assert program.effects == ["sync old 01", "sync newer 02"]


def test_replacement_keeps_a_slot_whose_timer_is_late(program: Program, sync: Workflow) -> None:
    program.do(schedule, "a", sync, "old")
    with program.holding_casts():
        pass_hours(program, 1)
        program.do(partial(schedule, cron="45 * * * *"), "a", sync, "new")
    program.wait(1000)
    assert program.effects == ["sync old 01"]


def test_unschedule_leaves_nothing_and_may_be_repeated(program: Program, sync: Workflow) -> None:
    program.do(schedule, "a", sync)
    program.do(unschedule, "a")
    program.do(unschedule, "a")
    pass_hours(program, 1)
    assert program.sql("SELECT id FROM _mesh_store_messages") == []
    program.do(schedule, "a", sync)
    assert program.effects == []


def test_name_of_another_workflow_is_refused(program: Program, sync: Workflow) -> None:
    other = program.workflow(panic)
    program.do(schedule, "ann", sync)
    for change, advice in (schedule, "Choose another name"), (unschedule, "Unschedule it through"):
        with pytest.raises(CallFailed, match=f"`ann` belongs to the workflow sync. {advice}"):
            program.do(change, "ann", other)


@pytest.mark.parametrize(
    ("name", "options", "text"),
    [
        ("a", {"cron": "0 25 * * *"}, "invalid cron expression `0 25 \\* \\* \\*`: bad hour"),
        ("a", {"cron": "² * * * *"}, "invalid cron expression"),
        ("a", {"cron": "0," * 300}, "at most 512 characters"),
        ("a", {"zone": "../Mars"}, "unknown time zone"),
        ("", {}, "1 to 487 bytes"),
        ("a" * 488, {}, "1 to 487 bytes"),
        ("\udc80", {}, "not valid Unicode"),
    ],
    ids=range(7),
)
def test_invalid_schedule_fails_at_the_call(
    program: Program, sync: Workflow, name: str, options: dict[str, str], text: str
) -> None:
    with pytest.raises(CallFailed, match=f"Workflow.schedule was refused: .*{text}"):
        program.do(partial(schedule, **options), name, sync)
    assert "schedule" not in program.requests


def test_longest_name_gets_its_run(program: Program, sync: Workflow) -> None:
    program.do(schedule, "a" * 487, sync)
    pass_hours(program, 1)
    assert program.handle(sync, "a" * 487 + "/2052-02-20T01:00:00.000Z").result == Ok(None)


def test_body_changes_a_schedule_once(program: Program, sync: Workflow) -> None:
    program.fail("schedule", statuses.UNKNOWN, is_applied=True)
    run = program.run(partial(schedule, "a", sync), receive, partial(unschedule, "b"))
    program.do(unschedule, "a")
    program.do(schedule, "b", sync)
    program.advance(1000)
    run.signal()
    assert run.journal == ["schedule sync returned", "receive go returned", "unschedule returned"]
    assert [*program.do(schedules, "", 10)] == []


def test_replay_compares_the_schedule(program: Program, sync: Workflow) -> None:
    program.run(partial(schedule, "a", sync), receive)
    program.workflow(partial(schedule, "a", sync, priority=1), receive)
    assert problems(program) == []
    program.workflow(partial(schedule, "a", sync, cron="5 * * * *"), receive)
    assert "`schedule sync`, but this build passes other arguments" in problems(program)[0]


def test_handler_schedules_with_its_turn_and_from_that_time(
    program: Program, sync: Workflow
) -> None:
    def enrol(_me: object, state: int, fails: bool) -> tuple[int, None]:
        schedule(str(fails), sync, fails)
        return state, panic() if fails else None

    tenants = EntityType("Main.Tenant", lambda _me, _key: 0, key_type="Int", state_type="Int")
    call = Suspending(tenants.call("enrol", enrol))
    with program.holding_casts():
        with pytest.raises(Panic):
            program.do(call, 0, True)
        program.do(call, 0, False)
        pass_hours(program, 1)
    program.wait(1000)
    assert program.effects == ["sync False 01"]


def test_absent_workflow_counts_as_downtime_and_is_reported(
    program: Program, sync: Workflow, capfd: pytest.CaptureFixture[str]
) -> None:
    program.do(partial(schedule, cron="0 1,2,3 * * *"), "a", sync)
    program.leave()
    definition = runtime.TYPES.pop(sync.type), WORKFLOWS.pop(sync.type)
    program.restart()
    pass_hours(program, 3)
    assert program.sql("SELECT handler FROM _mesh_store_messages") == ["tick"]
    assert "no running program has that workflow" in capfd.readouterr().err
    assert problems(program) == ["this build has no workflow Main.sync"]
    runtime.TYPES[sync.type], WORKFLOWS[sync.type] = definition
    program.restart()
    pass_hours(program, 1)
    assert program.effects == ["sync 03"]


@pytest.mark.parametrize("restarts", [False, True])
def test_schedule_continues_after_a_clock_that_was_ahead(
    program: Program, sync: Workflow, restarts: bool
) -> None:
    program.do(schedule, "a", sync)
    program.wait(31_000)
    program.advance(3 * HOUR)
    if restarts:
        program.leave()
    set_clock_back(3 * HOUR)
    if restarts:
        program.restart()
    program.wait(31_000)
    pass_hours(program, 4)
    assert program.effects == ["sync 03", "sync 01", "sync 02", "sync 04"]


@pytest.mark.slow
def test_schedules_that_are_not_due_use_no_memory_and_no_turns(
    program: Program, sync: Workflow
) -> None:
    for number in range(20):
        program.do(schedule, str(number), sync)
    program.requests.clear()
    rounds = program.store.rounds
    program.wait(31_000)
    assert (program.requests, program.store.rounds) == ([], rounds)
    assert not program.driver.host.owner.cache.entities


def test_list_has_pages_in_the_order_of_the_names(program: Program, sync: Workflow) -> None:
    other = program.workflow(panic)
    # A page of the store has 256 KiB.
    for name, flow in ("c", sync), ("a", sync), ("b", other), ("d", sync):
        program.do(schedule, name, flow, "x" * 200_000)

    def names(*arguments: Any) -> str:
        return "".join(info.name for info in program.do(schedules, *arguments))

    assert [names("", 3), names("c", 3), names("", 9, sync)] == ["abc", "d", "acd"]
    (info,) = program.do(schedules, "", 1)
    assert (info.workflow, info.cron, info.due) == ("Main.sync", HOURLY, MIDNIGHT + HOUR)
    with pytest.raises(CallFailed, match="from 0 to 500"):
        names("", 501)
