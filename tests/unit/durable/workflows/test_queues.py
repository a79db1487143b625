"""Queues in the real runtime: limits by value, priorities, delays, roles and pauses."""

from functools import partial
from typing import Any

import pytest

from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.workflows import client
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import STEP_ROLES, Workflow
from meshrt.durable.workflows.rules.backlog import Waiter
from meshrt.durable.workflows.rules.lanes import Supply
from meshrt.durable.workflows.rules.requests import StartRun
from meshrt.durable.workflows.rules.slots import Lane
from meshrt.durable.workflows.scheduling.dispatcher import current_dispatcher
from meshrt.process.core.quiescence import begin_work, end_work
from meshrt.process.core.suspending import Suspending
from meshrt.values import Ok
from tests.unit.durable.workflows.deploying import control
from tests.unit.durable.workflows.program import (
    CANCELLED,
    HOUR,
    Program,
    RunHandle,
    now,
    start,
    status,
)


def start_with(program: Program, workflow: Workflow, id: str, **options: Any) -> RunHandle:
    run = program.handle(workflow, id)
    request = StartRun("()", "()", encode_term((id,)), **options)
    program.do(Suspending(client.send), program.driver, run.address, request)
    return run


def error_of(program: Program, run: RunHandle) -> str:
    return program.call(status, run.run)._0.error


def limiters(program: Program) -> list[bytes]:
    return program.sql("SELECT key FROM _mesh_store_states WHERE type = '@step' AND deleted = 0")


def test_each_value_has_its_own_limit_and_leaves_nothing_behind(program: Program) -> None:
    pay = program.step("pay", is_slow=True, concurrency=2, per=0)
    flow = program.workflow(pay)
    for id_, tenant in enumerate(["ann"] * 5 + ["bob"]):
        program.start(flow, str(id_), tenant)
    assert program.effects == ["pay ann", "pay ann", "pay bob"]
    while pay.running:
        assert len(pay.running) <= 3
        pay.finish()
    assert (len(program.effects), limiters(program)) == (6, [])
    assert not program.sql("SELECT 1 FROM _mesh_store_messages WHERE type = '@step'")


def test_burst_of_one_value_does_not_fill_the_lane(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_SLOTS", "1")
    pay = program.step("pay", is_slow=True, concurrency=1, per=0)
    flow = program.workflow(pay)
    runs = [program.start(flow, str(id_), tenant) for id_, tenant in enumerate("aaaab")]
    other = program.run(program.step("ship"), name="other")
    assert [run.state for run in (*runs, other)] == ["running", *["queued"] * 3, "ready", "ready"]
    assert program.effects == ["pay a"]


def test_values_take_turns_under_the_overall_limit(program: Program) -> None:
    pay = program.step("pay", is_slow=True, concurrency=9, per=0, total_concurrency=1)
    flow = program.workflow(pay)
    for id_, tenant in enumerate("aaaaabb"):
        program.start(flow, str(id_), tenant)
    for _ in range(7):
        assert len(pay.running) == 1
        pay.finish()
    assert "".join(effect[-1] for effect in program.effects) == "aababaa"


@pytest.mark.parametrize("queue", ["slot", "permit"])
def test_lower_priority_goes_first(
    program: Program, queue: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_SLOTS", "1" if queue == "slot" else "9")
    pay = program.step("pay", is_slow=True, concurrency=int(queue == "permit"))
    flow = program.workflow(pay)
    for id_, priority in zip("abcde", (9, 9, None, 0, 5), strict=True):
        start_with(program, flow, id_, priority=priority)
    for _ in range(5):
        pay.finish()
    assert program.effects == [f"pay {id_}" for id_ in "adceb"]


def test_runs_of_one_millisecond_keep_their_order_beyond_the_front(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.durable.workflows.rules.limits.FRONT_SIZE", 2)
    pay = program.step("pay", is_slow=True, concurrency=1)
    flow = program.workflow(pay)
    for id_ in "fedcba":
        program.start(flow, id_, id_)
    pay.is_slow = False
    pay.finish()
    assert program.effects == [f"pay {id_}" for id_ in "fedcba"]


def test_child_inherits_the_priority(program: Program) -> None:
    child = program.workflow(int, name="child")
    start_with(program, program.workflow(lambda _id: start("c", child)), "a", priority=1)
    assert program.handle(child, "c").record.start.priority == 1


def test_delay_outlasts_a_signal_a_revisit_and_a_restart(program: Program) -> None:
    run = start_with(program, program.workflow(program.step("pay")), "a", delay=HOUR)
    run.signal()
    run.request("revisit", "another version")
    program.restart()
    program.advance(HOUR - 1)
    assert (run.state, program.effects) == ("waiting", [])
    program.advance(1)
    assert run.result == Ok(None)


def test_delayed_run_is_cancelled_at_once(program: Program) -> None:
    run = start_with(program, program.workflow(program.step("pay")), "a", delay=HOUR)
    run.cancel()
    assert (run.result, program.effects) == (CANCELLED, [])


# Roles.


def test_test_has_all_roles(program: Program) -> None:
    assert program.run(program.step("embed", on="gpu")).result == Ok(None)


def test_run_waits_for_a_node_with_the_role_and_says_why(
    program: Program, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("MESH_NODE_ROLES", "web")
    run = program.run(program.step("load"), program.step("embed", on="gpu"), program.step("save"))
    assert program.run(int, name="other").state == "completed"
    reason = "no running node has the role `gpu`. Start one with MESH_NODE_ROLES=gpu"
    assert (run.state, error_of(program, run), program.effects) == ("ready", reason, ["load"])
    assert reason in capfd.readouterr().err
    monkeypatch.setenv("MESH_NODE_ROLES", "gpu")
    monkeypatch.setenv("MESH_NODE_ROLES_ONLY", "1")
    program.restart()
    assert program.effects == ["load", "embed"]
    assert "MESH_NODE_ROLES_ONLY" in error_of(program, run)
    monkeypatch.delenv("MESH_NODE_ROLES_ONLY")
    program.restart()
    assert run.result == Ok(None)


def test_compensation_does_not_wait_for_the_role_of_the_cancelled_step(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_NODE_ROLES", "web")
    run = program.run(program.undo(), program.step("embed", on="gpu"))
    run.cancel()
    assert (run.result, program.effects) == (CANCELLED, ["undo"])


def test_run_continues_when_a_build_has_removed_its_role(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_NODE_ROLES", "web")
    run = program.run(program.step("embed", on="gpu"))
    STEP_ROLES.clear()
    program.workflow(program.step("embed"))
    program.restart()
    assert run.result == Ok(None)


def test_lanes_of_one_workflow_are_served_by_priority_and_then_in_order(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_NODE_ROLES", "web")
    monkeypatch.setenv("MESH_WORKFLOW_SLOTS", "1")
    steps = {"g": program.step("embed", on="gpu"), "t": program.step("train", on="tpu")}
    steps["n"] = program.step("save")
    flow = program.workflow(lambda id_: steps[id_[0]](id_))
    for id_ in "g1", "t1", "g2", "t2":
        start_with(program, flow, id_)
    monkeypatch.setenv("MESH_NODE_ROLES_ONLY", "1")
    program.restart()
    start_with(program, flow, "n1", priority=0)
    monkeypatch.delenv("MESH_NODE_ROLES_ONLY")
    monkeypatch.setenv("MESH_NODE_ROLES", "gpu,tpu")
    program.restart()
    assert [effect[-2:] for effect in program.effects] == ["n1", "g1", "t1", "g2", "t2"]


def test_survey_forgets_a_cancelled_run_that_has_waited_for_a_role(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_NODE_ROLES", "web")
    program.run(program.step("embed", on="gpu")).cancel()
    program.add_peer(7)
    warnings: list[str] = []
    monkeypatch.setattr(program.driver, "warn", warnings.append)
    program.wait_with_peers(1500)
    assert warnings == []


@pytest.mark.parametrize(("is_changed", "state"), [(True, "blocked"), (False, "ready")])
def test_node_without_the_role_still_answers_an_offer(
    program: Program, monkeypatch: pytest.MonkeyPatch, is_changed: bool, state: str
) -> None:
    monkeypatch.setenv("MESH_NODE_ROLES", "web")
    run = program.run(now, program.step("embed", on="gpu"))
    if is_changed:
        program.workflow(program.step("train", on="gpu"))
    # The only node with the role has refused the run.
    program.sql("UPDATE _mesh_store_runs SET state = 'offered'")
    program.requests.clear()
    program.restart()
    program.wait(2000)
    assert (run.state, program.requests.count("claim"), program.effects) == (state, 1, [])


def test_run_of_another_owner_is_not_taken_for_a_role_that_this_build_lacks(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_NODE_ROLES", "web")
    flow = program.workflow(int)
    dispatcher = program.do(current_dispatcher)
    head = Waiter(5, 0, 0, b"sa", flow.type)
    for role in "old", "web":
        supply = Supply(Lane(flow.type, "ready", role), head)
        program.call(dispatcher._on_hint, "peer", encode_term((supply.TAG, supply.to_term())))
    assert [lane.role for lane in dispatcher._lanes.waiting] == ["web"]


# Controls.


@pytest.mark.parametrize("options", [{}, {"concurrency": 1}, {"concurrency": 1, "per": 0}])
@pytest.mark.parametrize("name", ["flow", "ship"])
def test_pause_holds_the_next_operation_through_a_restart(
    program: Program, name: str, options: dict[str, int]
) -> None:
    pay = program.step("pay", is_slow=True)
    flow = program.workflow(pay, program.step("ship", **options))
    runs = [program.start(flow, id_, "ann") for id_ in "ab"]
    control(program, f"pause Main.{name}", 1)
    pay.finish()
    pay.finish()
    program.restart()
    assert program.effects == ["pay ann"] * 2
    assert error_of(program, runs[0]) == f"`{name}` is paused. Run `meshc workflows unpause {name}`"
    control(program, f"pause Main.{name}", None)
    assert [run.result for run in runs] == [Ok(None)] * 2


def test_backlog_of_a_paused_workflow_stays_in_the_queue_of_its_value(program: Program) -> None:
    pay = program.step("pay", is_slow=True, concurrency=1, per=0)
    flow = program.workflow(pay)
    runs = [program.start(flow, id_, "ann") for id_ in "abcd"]
    control(program, "pause Main.flow", 1)
    pay.finish()
    program.advance(60_000)
    assert [run.state for run in runs] == ["completed", "ready", "queued", "queued"]


def test_step_that_is_paused_after_its_grant_does_not_start(program: Program) -> None:
    pay = program.step("pay", is_slow=True, concurrency=1)
    flow = program.workflow(pay)
    program.start(flow, "a")
    program.start(flow, "b")
    with program.without_slots():
        pay.finish()
        control(program, "pause Main.pay", 1)
    assert program.effects == ["pay"]


@pytest.mark.parametrize("has_permit", [False, True])
def test_paused_workflow_does_not_block_a_step_that_it_shares(
    program: Program, has_permit: bool
) -> None:
    pay = program.step("pay", is_slow=True, concurrency=1)
    flow, other = (program.workflow(pay, name=name) for name in ("flow", "other"))
    for workflow, id_ in (flow, "a"), (flow, "b"), (other, "c"):
        program.start(workflow, id_, id_)
    with program.without_slots():
        if has_permit:
            pay.finish()
        control(program, "pause Main.flow", 1)
    if has_permit:
        program.advance(60_000)
    else:
        pay.finish()
    assert program.effects == ["pay a", "pay c"]


@pytest.mark.parametrize("options", [{}, {"per": 0}])
def test_changed_limit_applies_to_the_backlog_at_once(
    program: Program, options: dict[str, int]
) -> None:
    pay = program.step("pay", is_slow=True, concurrency=1, **options)
    flow = program.workflow(pay)
    for id_ in "abcde":
        program.start(flow, id_, "ann")
    control(program, "concurrency Main.pay", 3)
    assert len(pay.running) == 3
    control(program, "concurrency Main.pay", None)
    pay.finish()
    assert len(pay.running) == 2


def test_operator_can_limit_a_step_without_limits(program: Program) -> None:
    flow = program.workflow(program.step("pay"))
    program.restart()
    control(program, "rate Main.pay", 2)
    for id_ in "abc":
        program.start(flow, id_)
    assert len(program.effects) == 2
    program.advance(1000)
    assert len(program.effects) == 3


@pytest.mark.parametrize("setting", ["concurrency", "rate"])
def test_value_collects_no_permits_during_a_pause(program: Program, setting: str) -> None:
    flow = program.workflow(program.step("pay", is_slow=True, per=0, **{setting: 9}))
    program.restart()
    control(program, "pause Main.pay", 1)
    for id_, priority in zip("abcde", (9, 9, 9, 1, 1), strict=True):
        program.do(Suspending(partial(api.start, priority=priority)), id_, flow, "ann", id_)
    control(program, f"{setting} Main.pay", 3)
    control(program, "pause Main.pay", None)
    assert sorted(program.effects) == ["pay ann a", "pay ann d", "pay ann e"]


@pytest.mark.parametrize("options", [{}, {"per": 0}])
def test_backlog_does_not_start_at_the_rate_of_the_previous_build(
    program: Program, options: dict[str, int]
) -> None:
    flow = program.workflow(program.step("pay", rate=4, **options))
    for id_ in "abcdefgh":
        program.start(flow, id_, "ann", id_)
    program.workflow(program.step("pay", rate=1, **options))
    program.restart()
    for started in "abcde", "abcdef":
        program.advance(1000)
        assert "".join(effect[-1] for effect in program.effects) == started


def test_limit_of_an_operator_waits_for_the_thread_of_a_stopped_step(program: Program) -> None:
    pay = program.step("pay", is_slow=True, timeout=100, retries=0)
    flow = program.workflow(pay)
    program.restart()
    control(program, "concurrency Main.pay", 1)
    program.start(flow, "a")
    program.call(begin_work, pay.processes[0])
    program.start(flow, "b")
    program.wait(3000)
    assert program.effects == ["pay"]
    program.do(end_work, pay.processes[0])
    assert program.effects == ["pay", "pay"]


@pytest.mark.parametrize("options", [{"rate": 3}, {}, {"rate": 3, "per": 0}])
def test_raised_rate_reaches_an_idle_backlog(program: Program, options: dict[str, int]) -> None:
    limit = {"period": 24 * HOUR} | options
    flow = program.workflow(program.step("pay", **limit | {"rate": 1}))
    for id_ in "abc":
        program.start(flow, id_, "ann")
    program.workflow(program.step("pay", **limit))
    program.restart()
    program.advance(HOUR * ("per" in options))
    assert len(program.effects) == 3
