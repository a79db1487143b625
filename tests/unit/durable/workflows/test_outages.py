"""Steps during outages and stalls, and attempts that cannot be stopped."""

from functools import partial

import pytest

from meshrt.durable.workflows.engine import live_steps
from meshrt.process.behaviours.running_step import RUNNING_STEPS
from meshrt.process.core.quiescence import begin_work, end_work
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.process.observe.runtime_metrics import WORKFLOW_STEPS
from meshrt.process.scheduling import thread_pool
from meshrt.python.calls import thread
from meshrt.system.thread_queue import timeout_of
from meshrt.values import Ok
from tests.unit.durable.workflows.owner import Owner
from tests.unit.durable.workflows.program import (
    CANCELLED,
    GO,
    FakeStep,
    Program,
    RunHandle,
    receive,
    signal,
    start,
)


def stall_until_evicted(program: Program, *thread_users: FakeStep) -> None:
    for step in thread_users:
        RUNNING_STEPS[step.running[0]].note_thread()
    program.stall(6)
    program.evict()
    program.wait(2000)


def test_sole_member_continues_its_step_through_a_stall_and_an_outage(program: Program) -> None:
    pay = program.step("pay", is_slow=True)
    run = program.run(pay)
    program.stall(30)
    program.disconnect_store()
    program.wait(8000)
    pay.finish()
    program.reconnect_store()
    assert (run.result, program.effects, run.entries[0].attempts) == (Ok(None), ["pay"], 1)


def test_start_and_signal_outlast_a_failover_of_the_database(program: Program) -> None:
    workflow = program.workflow(receive)
    waiting = program.start(workflow, "waiting")
    program.disconnect_store()
    started = program.in_background(start, "new", workflow)
    signalled = program.in_background(signal, waiting.run, GO, 0)
    program.wait(27_000)
    assert not started and not signalled
    program.reconnect_store()
    assert started and signalled and waiting.state == "completed"


def test_step_stops_without_the_store_and_a_peer(
    program: Program, capfd: pytest.CaptureFixture[str]
) -> None:
    pay = program.step("pay", is_slow=True, retries=0)
    run = program.run(pay)
    program.add_peer(7)
    program.disconnect_store()
    program.wait(3000)
    assert pay.running
    program.wait(500)
    assert not pay.running
    program.reconnect_store()
    cause = "its node could reach neither the store nor all of its peers"
    assert (run.record.attempts, run.record.crashes, run.record.error) == (2, 0, cause)
    assert f"was stopped and will run again, because {cause}" in capfd.readouterr().err


def test_node_that_wakes_from_a_stall_gets_time_to_commit(program: Program) -> None:
    pay = program.step("pay", is_slow=True)
    program.run(pay)
    program.add_peer(7)
    program.stall(30)
    program.disconnect_store()
    program.reconnect_store()
    assert pay.running == pay.processes


def test_result_of_an_evicted_member_counts_while_its_attempt_is_current(program: Program) -> None:
    pay = program.step("pay", is_slow=True)
    run = program.run(pay)
    program.disconnect_store()
    pay.finish()
    program.evict()
    program.reconnect_store()
    assert (run.result, program.effects) == (Ok(None), ["pay"])


@pytest.mark.parametrize("ms", [0, 250, 500, 750])
def test_member_inquires_for_a_result_that_is_ready_early_in_an_outage(
    program: Program, ms: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    pay = program.step("pay", is_slow=True)
    program.run(pay)
    program.wait(ms)
    inquiries: list[float] = []
    monkeypatch.setattr(program.driver.host, "inquire", inquiries.append)
    # The outage starts before the step's result is ready.
    program.call(scheduler.timers.start, program.seconds + 0.01, lambda _: pay.running[0].send(0))
    program.disconnect_store()
    program.wait(2000)
    assert inquiries


def test_step_that_fails_during_an_outage_uses_no_retry(program: Program) -> None:
    pay = program.step("pay", program.counter(), is_slow=True, retries=0)
    run = program.run(pay)
    program.disconnect_store()
    pay.finish()
    program.wait(30_000)
    program.reconnect_store()
    assert (run.state, run.record.attempts, run.record.failures.failed) == ("running", 2, 0)


def test_failure_during_a_brief_error_of_the_store_uses_a_retry(program: Program) -> None:
    pay = program.step("pay", is_slow=True, failures=1, retries=0)
    run = program.run(pay)
    program.disconnect_store()
    pay.finish()
    program.reconnect_store()
    assert run.state == "blocked"


def test_timeout_after_a_stall_uses_a_retry(program: Program) -> None:
    run = program.run(program.step("parse", is_slow=True, timeout=1000, retries=0))
    program.stall(30)
    program.wait(300)
    assert run.state == "blocked"


def test_step_that_keeps_stalling_its_node_blocks_only_its_own_run(program: Program) -> None:
    parse = program.step("parse", is_slow=True)
    copy = program.step("copy", is_slow=True, retries=0)
    culprit = program.run(parse)
    other = program.run(copy, name="backup")
    for _ in range(4):
        stall_until_evicted(program, parse)
    assert (culprit.state, culprit.record.attempts, len(parse.keys)) == ("blocked", 4, 4)
    assert "stalled for 6 s" in culprit.record.error
    assert "`:process`" in culprit.record.error
    copy.finish()
    assert (other.result, other.entries[0].attempts) == (Ok(None), 5)
    culprit.resume()
    assert culprit.record.attempts == 5


def test_call_in_a_thread_is_recorded(program: Program, monkeypatch: pytest.MonkeyPatch) -> None:
    def work() -> bool:
        Suspending(thread.in_thread)(thread.CallSite(pins=False), int)
        return RUNNING_STEPS[step.processes[0]].has_used_thread

    # The virtual time must not pass while the thread runs.
    monkeypatch.setattr(thread_pool, "_BRIEF_TIMEOUT", timeout_of(60))
    step = program.step("work", work)
    assert program.run(step).result == Ok(True)


def test_step_without_a_thread_is_not_excused_forever(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(live_steps, "_MAX_EXCUSED_STALLS", 1)
    run = program.run(program.step("block", is_slow=True))
    stall_until_evicted(program)
    fetch = program.step("fetch", is_slow=True)
    program.run(fetch, name="other")
    stall_until_evicted(program, fetch)
    assert run.record.crashes == 2


def test_isolated_run_waits_for_the_thread_of_another_suspect(program: Program) -> None:
    pay = program.step("pay", is_slow=True)
    run = program.run(pay)
    stall_until_evicted(program)
    stall_until_evicted(program)
    parse = program.step("parse", is_slow=True)
    program.run(parse, name="other")
    program.call(begin_work, parse.running[0])
    stall_until_evicted(program)
    assert (pay.running, "must run alone" in run.record.error) == ([], True)
    program.do(end_work, parse.processes[0])
    program.advance(2000)
    assert pay.running


def test_isolated_attempt_and_steps_with_threads_exclude_each_other(program: Program) -> None:
    copy = program.step("copy", is_slow=True)
    parse = program.step("parse", is_slow=True)
    innocent = program.run(copy)
    stall_until_evicted(program, copy)
    stall_until_evicted(program, copy)
    culprit = program.run(parse, name="other")
    stall_until_evicted(program, copy, parse)
    program.advance(6000)
    assert (len(copy.running), parse.running) == (1, [])
    assert "must run alone" in culprit.record.error
    copy.finish()
    program.wait(1000)
    program.advance(6000)
    assert (innocent.result, len(parse.running)) == (Ok(None), 1)


def isolate(program: Program, step: FakeStep) -> RunHandle:
    flow = program.workflow(step, name="isolated")
    with program.without_slots():
        run = program.start(flow)
        for _ in range(3):
            run.request("claim", 7, "peer", 1)
            run.request("lose", 7, False)
    return run


def test_isolated_run_does_not_wait_forever_for_a_step_without_a_timeout(program: Program) -> None:
    serve = program.step("serve", is_slow=True, timeout=None)
    program.run(serve)
    RUNNING_STEPS[serve.running[0]].note_thread()
    run = isolate(program, program.step("pay"))
    assert run.state == "retrying"
    program.stall(600)
    program.advance(30_000)
    assert run.result == Ok(None)


def test_first_thread_of_an_unknown_step_waits_for_an_isolated_attempt(program: Program) -> None:
    def work() -> None:
        RUNNING_STEPS[parse.processes[-1]].note_thread()
        program.effects.append("parsed")

    isolate(program, copy := program.step("copy", is_slow=True))
    run = program.run(parse := program.step("parse", work, retries=0))
    assert run.state == "retrying" and "parsed" not in program.effects
    copy.finish()
    program.wait(1000)
    program.advance(6000)
    assert (run.result, run.entries[0].attempts) == (Ok(None), 2)


def test_isolated_step_without_a_timeout_does_not_exclude_others_forever(program: Program) -> None:
    parse = program.step("parse", lambda: RUNNING_STEPS[parse.processes[-1]].note_thread())
    flow = program.workflow(parse)
    program.start(flow, "a")
    isolate(program, program.step("serve", is_slow=True, timeout=None))
    run = program.start(flow, "b")
    assert run.state == "retrying"
    program.stall(600)
    program.advance(5000)
    assert run.result == Ok(None)


def test_node_that_was_cut_off_takes_back_its_crash(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    outcomes: list[tuple[str, ...]] = []
    monkeypatch.setattr(
        type(WORKFLOW_STEPS), "add", lambda _self, labels=(), *_: outcomes.append(labels)
    )
    run = program.run(program.step("pay", is_slow=True))
    with program.without_slots():
        run.request("lose", program.member, False)
        program.evict()
        program.wait(1000)
    assert (run.record.attempts, run.record.crashes) == (2, 0)
    assert ("flow", "pay", "lost") in outcomes


def test_node_that_stops_during_an_outage_counts_no_crash(program: Program) -> None:
    run = program.run(program.step("pay", is_slow=True, retries=0))
    for _ in range(4):
        program.disconnect_store()
        program.do(program.driver.stop)
        program.restart()
        program.reconnect_store()
        program.wait(6000)
    assert (run.state, run.record.attempts, run.record.crashes) == ("running", 5, 0)
    assert run.record.error == "its node was lost during an outage of the store"


def test_crash_long_after_an_outage_counts(program: Program) -> None:
    flow = program.workflow(program.step("pay", is_slow=True))
    with program.without_slots():
        run = program.start(flow)
        program.disconnect_store()
        program.reconnect_store()
        program.stall(20)
        run.request("claim", 7, "peer", 1)
        program.add_peer(7)
    program.wait(6000)
    assert run.record.crashes == 1


def test_step_whose_crashes_each_look_like_an_outage_is_blocked() -> None:
    owner = Owner()
    for member in range(1, 21):
        assert owner.record.state == "running"
        owner.member = member + 1
        owner.rules.note_outage(member)
        owner.rules.note_outage(member)
        owner.rules.lose(member)
    assert (owner.record.state, owner.record.attempts) == ("blocked", 20)


def test_late_excuse_unblocks_a_run_and_counts_once() -> None:
    owner = Owner()
    for _ in range(4):
        owner.rules.lose(1)
    for member in (2, 1, 1):
        owner.rules.excuse(member, "an outage")
    assert (owner.record.state, owner.record.crashes, owner.record.failures.excused) == (
        "running",
        3,
        1,
    )


def time_out_with_a_thread(program: Program, **options: object) -> tuple[FakeStep, RunHandle]:
    pay = program.step("pay", is_slow=True, timeout=100, retries=1, **options)
    run = program.run(program.undo(), pay)
    program.call(begin_work, pay.processes[0])
    pay.is_slow = False
    program.wait(1200)
    program.advance(1000)
    assert "within 100 ms, but attempt 1 still executes" in run.record.error
    return pay, run


@pytest.mark.parametrize(("concurrency", "state"), [(0, "retrying"), (1, "running")])
def test_retry_waits_for_the_thread_of_the_last_attempt(
    program: Program, concurrency: int, state: str
) -> None:
    pay, run = time_out_with_a_thread(program, concurrency=concurrency)
    program.advance(1000)
    assert (run.state, run.record.attempts, program.effects) == (state, 1, ["pay"])
    program.do(end_work, pay.processes[0])
    program.advance(1000)
    assert (run.result, run.entries[0].attempts) == (Ok(None), 2)


def test_thread_that_never_returns_blocks_its_run(program: Program) -> None:
    pay, run = time_out_with_a_thread(program)
    program.stall(600)
    for action in (partial(program.advance, 1000), run.resume):
        action()
        assert (run.state, run.record.attempts, program.effects) == ("blocked", 1, ["pay"])
    run.cancel()
    assert (run.state, program.effects) == ("blocked", ["pay"])
    program.do(end_work, pay.processes[0])
    run.resume()
    assert (run.result, run.entries[0].attempts) == (CANCELLED, 1)


def test_compensation_waits_for_the_thread_of_a_stopped_step(program: Program) -> None:
    pay, run = time_out_with_a_thread(program, interruptible=True)
    run.cancel()
    program.advance(1000)
    assert program.effects == ["pay"] and "still executes" in run.record.error
    program.do(end_work, pay.processes[0])
    program.advance(1000)
    assert (run.result, program.effects) == (CANCELLED, ["pay", "undo"])
