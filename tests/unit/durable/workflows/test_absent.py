"""Runs whose workflow no running program has, for example after a rollback."""

from collections.abc import Callable
from functools import partial

import pytest

from meshrt.durable.entities import runtime
from meshrt.durable.store.queries import run_index
from meshrt.durable.workflows.entity_types import records
from meshrt.durable.workflows.registry import WORKFLOWS, Workflow
from meshrt.durable.workflows.rules import limits
from meshrt.values import Ok
from tests.unit.durable.workflows.program import (
    GO,
    HOUR,
    Program,
    await_run,
    receive,
    signal,
    status,
)


@pytest.fixture(autouse=True)
def small_pages_and_short_drain(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(limits, "FRONT_SIZE", 2)
    monkeypatch.setenv("MESH_WORKFLOW_DRAIN_MS", "100")


def roll_back(program: Program, workflow: Workflow) -> None:
    program.leave()
    program.wait(2000)
    del WORKFLOWS[workflow.type], runtime.TYPES[workflow.type]
    program.restart()
    program.effects.clear()


def restore(program: Program, workflow: Workflow) -> None:
    program.do(records.host, workflow)
    program.do(runtime.start_hosting)
    program.wait(2000)


@pytest.mark.parametrize("limit", ["concurrency", "rate"])
def test_limiter_passes_over_absent_runs_until_they_return(program: Program, limit: str) -> None:
    send = program.step("send", is_slow=True, **{limit: 1})
    old, new = (program.workflow(send, name=name) for name in ("old", "new"))
    runs = [program.start(new, id_, id_) for id_ in "abcdefg"]
    runs.append(program.start(old, "a", "old"))
    roll_back(program, new)
    program.advance(1000)
    program.wait(6000)
    assert program.effects == ["send old"]
    restore(program, new)
    for count in range(1, 9):
        assert len(program.effects) == count
        send.finish()
        program.advance(1000)
    assert [run.result for run in runs] == [Ok(None)] * 8


def test_permit_stays_with_a_leaving_host_until_its_steps_have_stopped(program: Program) -> None:
    send = program.step("send", is_slow=True, concurrency=1)
    old, new = (program.workflow(send, name=name) for name in ("old", "new"))
    program.start(new)
    roll_back(program, new)
    program.start(old)
    program.add_peer(7, new, is_leaving=True)
    program.wait_with_peers(6000)
    program.wait(3000)
    assert program.effects == []
    program.wait(4000)
    assert program.effects == ["send"]


def test_absent_runs_keep_their_order_if_no_other_workflow_waits(program: Program) -> None:
    send = program.step("send", is_slow=True, concurrency=1)
    _, new = (program.workflow(send, name=name) for name in ("old", "new"))
    for id_ in "fedcba":
        program.start(new, id_, id_)
    roll_back(program, new)
    program.wait(6000)
    send.is_slow = False
    restore(program, new)
    assert program.effects == [f"send {id_}" for id_ in "fedcba"]


def test_absent_offers_do_not_hide_other_offers(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(run_index, "PAGE_SIZE", 1)
    old, new = (program.workflow(receive, name=name) for name in ("old", "new"))
    program.start(old)
    program.start(new)
    program.sql("UPDATE _mesh_store_runs SET state = 'offered'")
    roll_back(program, new)
    assert "claim" in program.requests


@pytest.mark.slow
@pytest.mark.parametrize(
    "operation", [lambda run: await_run(run, HOUR), lambda run: signal(run, GO, 1), status]
)
def test_body_waits_for_an_absent_run_without_a_slot(
    program: Program, operation: Callable[..., object]
) -> None:
    new = program.workflow(int, name="new")
    old = program.workflow(partial(operation, program.start(new).run))
    roll_back(program, new)
    program.start(old, "first")
    program.wait(5000)
    run = program.start(old)
    assert run.state in ("waiting", "retrying")
    restore(program, new)
    program.advance(1000)
    assert run.state == "completed"
