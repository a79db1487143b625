"""The dispatcher: backlogs, fairness, shutdown and the lifetime of the program."""

from functools import partial

import pytest
import trio

from meshrt.durable.entities import runtime
from meshrt.durable.entities.rules.inbox import Inbox
from meshrt.durable.store import opening
from meshrt.durable.store.queries import run_index
from meshrt.durable.workflows.registry import StepPolicy, clustered_work
from meshrt.durable.workflows.scheduling import dispatcher
from meshrt.process.core.quiescence import begin_work, end_work
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.std import entity
from meshrt.system.run_mode import RUN_MODE
from meshrt.values import Ok
from tests.unit.durable.workflows.program import (
    HOUR,
    Program,
    RunHandle,
    now,
    pause,
    receive,
    sleep,
)


@pytest.fixture(autouse=True)
def one_slot(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_SLOTS", "1")
    monkeypatch.setenv("MESH_WORKFLOW_DRAIN_MS", "2000")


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


@pytest.mark.parametrize(
    "policy", [StepPolicy(), clustered_work(str, is_repeatable=True, delays_shutdown=True)]
)
def test_stop_finishes_the_running_step_and_begins_no_other(
    program: Program, policy: StepPolicy
) -> None:
    pay = program.step("pay", is_slow=True, policy=policy)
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
    assert program.effects == ["pay", "pay", "ship", "ship"]


def test_stop_hands_back_a_step_that_outlasts_the_timeout(
    program: Program, capfd: pytest.CaptureFixture[str]
) -> None:
    pay = program.step("pay", is_slow=True, retries=0, concurrency=1)
    run = program.run(pay)
    program.call(begin_work, pay.processes[0])
    stopped = program.leave()
    program.wait(2100)
    assert (stopped, pay.running, run.state) == ([None], [], "queued")
    program.restart()
    assert pay.running == []
    program.do(end_work, pay.processes[0])
    program.advance(1000)
    pay.finish()
    assert run.entries[0].attempts == 2
    assert run.result == Ok(None)
    log = capfd.readouterr().err
    assert "waiting up to 2 s for running steps (1)" in log
    assert "outlasted MESH_WORKFLOW_DRAIN_MS (1)" in log
    assert "will run again" not in log


def test_stop_does_not_wait_for_a_step_that_stops_at_shutdown(
    program: Program, capfd: pytest.CaptureFixture[str]
) -> None:
    policy = clustered_work(str, is_repeatable=True, delays_shutdown=False)
    run = program.run(program.step("serve", is_slow=True, policy=policy))
    assert program.leave()
    assert run.state == "ready"
    assert "steps" not in capfd.readouterr().err


@pytest.mark.parametrize(("ms", "journal"), [(1500, ["step pay returned"]), (HOUR, [])])
def test_termination_records_the_end_of_the_running_step(
    program: Program, ms: int, journal: list[str]
) -> None:
    run = program.run(program.step("pay", partial(pause, ms)), program.step("ship"))
    program.after("release", lambda _call: pause(100))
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


def test_run_that_returns_to_the_front_of_a_long_backlog_is_found(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(run_index, "PAGE_SIZE", 2)
    pay = program.step("pay", is_slow=True)
    flow = program.workflow(pay)
    with program.without_slots():
        runs = [program.start(flow, id_) for id_ in "abc"]
    runs[0].request("lose", program.member, False)
    pay.is_slow = False
    pay.finish()
    assert [run.state for run in runs] == ["completed"] * 3


def unnoticed_run(program: Program, state: str = "ready") -> RunHandle:
    """Return a run that waits for a slot, as if another member had written its row."""
    flow = program.workflow(int)
    with program.without_slots():
        run = program.start(flow)
        program.add_peer(7)
        program.sql("UPDATE _mesh_store_members SET pins = '[1]' WHERE id = 7")
        program.sql("UPDATE _mesh_store_runs SET state = 'waiting'")
        program.call(dispatcher.current_dispatcher)._lanes.waiting.clear()
    program.wait_with_peers(500)
    program.sql("UPDATE _mesh_store_runs SET state = ?", state)
    return run


@pytest.mark.parametrize("reason", ["member", "pin", "shard", "time"])
def test_survey_needs_a_reason_and_finds_the_runs_of_an_earlier_owner(
    program: Program, reason: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(dispatcher, "_SURVEY_LEASES", 0.4 if reason == "time" else 6)
    run = unnoticed_run(program)
    program.sql("UPDATE _mesh_store SET claims_version = claims_version + 1")
    program.wait_with_peers(500)
    assert run.state == "ready"
    if reason == "member":
        program.sql("UPDATE _mesh_store_members SET leaving = 1 WHERE id = 7")
    elif reason == "pin":
        program.sql("UPDATE _mesh_store_members SET pins = '[]'")
    elif reason == "shard":
        program.counter()
    program.wait_with_peers(1500)
    assert run.state == "completed"


def test_run_that_another_member_offers_is_taken(program: Program) -> None:
    run = unnoticed_run(program, "offered")
    program.wait_with_peers(1500)
    assert run.state == "completed"


def test_offer_is_tried_only_once(program: Program) -> None:
    run = program.run(receive)
    program.add_peer(7, program.workflow(now))
    run.signal()
    program.requests.clear()
    program.wait_with_peers(2000)
    assert (run.state, program.requests) == ("offered", ["claim"])


@pytest.mark.parametrize("state", ["ready", "offered", "running"])
def test_run_of_an_unknown_workflow_is_left_alone(program: Program, state: str) -> None:
    program.run(int)
    program.sql("UPDATE _mesh_store_runs SET type = '@workflow Gone', state = ?, member = 7", state)
    program.requests.clear()
    program.restart()
    program.wait(5000 if state == "running" else 0)
    assert program.requests == []


def test_no_run_begins_before_the_globals_are_initialized(program: Program) -> None:
    flow = program.workflow(int)
    program.restart()
    with program.initializing():
        run = program.start(flow)
        assert run.state == "ready"
    program.wait(600)
    assert run.state == "completed"


def test_no_run_begins_during_a_stop(program: Program, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_SLOTS", "2")
    other = program.workflow(int, name="other")
    program.run(program.step("pay", is_slow=True))
    program.leave()
    assert program.start(other).state == "ready"


def test_stop_gives_up_on_an_attempt_whose_advance_hangs(program: Program) -> None:
    program.after("begin", lambda _call: pause(HOUR))
    program.run(program.step("pay"))
    stopped = program.leave()
    program.wait(11_000)
    assert not stopped
    program.wait(1500)
    assert stopped


def test_termination_lets_a_step_outlast_the_timeout_of_requests(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_DRAIN_MS", "30000")
    run = program.run(program.step("pay", partial(pause, 11_000)))
    program.terminate()
    assert run.state == "completed"


def test_exit_does_not_block_a_running_run(program: Program) -> None:
    run = program.run(program.step("pay", is_slow=True))
    program.call(scheduler.hooks.stop, SystemExit(0))
    program.join()
    assert (run.state, program.requests) == ("running", ["start", "begin"])


def test_program_exits_despite_a_retry_if_the_store_is_unavailable(program: Program) -> None:
    run = program.run(program.step("pay", failures=1))
    program.disconnect_store()
    program.return_from_main()
    assert run.state == "retrying"


def test_program_waits_for_a_retry(program: Program, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(dispatcher, "_JOIN_LEASES", 0)
    run = program.run(program.step("pay", failures=1))
    program.advance_later(1000)
    next_survey = program.seconds + 29
    program.return_from_main()
    assert run.state == "completed"
    assert program.seconds < next_survey


def test_mesh_test_does_not_wait_for_a_retry(program: Program) -> None:
    run = program.run(program.step("pay", failures=1))
    program.join()
    assert run.state == "retrying"


@pytest.mark.parametrize(
    ("is_standalone", "has_store"), [(True, True), (True, False), (False, True)]
)
def test_main_without_requests_starts_the_runtime_only_for_an_existing_store(
    program: Program, is_standalone: bool, has_store: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(RUN_MODE, "is_standalone", is_standalone)
    monkeypatch.setattr(opening, "may_exist", lambda: has_store)
    monkeypatch.setattr(dispatcher, "start_hosting", partial(program.effects.append, "start"))
    program.workflow(int)
    program.wait(1)
    assert program.effects == []
    program.join()
    assert program.effects == ["start"] * (is_standalone and has_store)


def test_advance_of_a_test_waits_for_the_backlog_but_not_for_clustered_work(
    program: Program,
) -> None:
    policy = clustered_work(str, is_repeatable=True, delays_shutdown=False)
    serve = program.step("serve", is_slow=True, policy=policy)
    flow = program.workflow(program.step("pay", partial(pause, 200)))
    program.run(serve, name="work", is_limited=False)
    runs = [program.start(flow, id_) for id_ in "abc"]
    program.call(Suspending(entity.advance), 0)
    assert [run.state for run in runs] == ["completed"] * 3


def test_program_exits_if_it_cannot_join_the_store(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    program.workflow(int)
    program.call(runtime.current_driver)
    monkeypatch.setattr(program.store, "join", lambda _member: trio.sleep(60))
    answer = program.seconds + 60
    # The scheduler checks the lifetime only when an event wakes it.
    program.advance_later(11_000)
    program.return_from_main()
    assert program.seconds < answer


def test_program_waits_for_a_due_timer_that_it_has_not_read_yet(program: Program) -> None:
    run = program.run(partial(sleep, 1))
    program.restart()
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Inbox, "can_fetch", False)
        program.advance(1)
        assert run.state == "waiting"
        scheduler.timers.start(program.seconds + 1, lambda _timer: patch.undo())
        program.return_from_main()
    assert run.state == "completed"
