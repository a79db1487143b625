"""Queues, pauses and changed limits as an operator sees them, and the dashboard's changes."""

from __future__ import annotations

import json
from functools import partial
from typing import Any

import pytest

from meshrt.process.core.suspending import Suspending
from meshrt.values import Err, Ok
from meshrt.values.collections.map import Map
from meshrt.workflows import api
from meshrt.workflows.admin import dashboard, requests
from tests.unit.workflows.operating import in_trio
from tests.unit.workflows.program import CANCELLED, Program, receive


def ask(program: Program, subject: str, **fields: str) -> Any:
    return program.do(in_trio, dashboard.reply_to, program.store, subject, json.dumps(fields), 10)


def change(program: Program, action: str, id: str = "a") -> Any:
    return ask(program, "control", action=action, workflow="Main.flow", id=id)


def test_dashboard_resumes_a_blocked_run_and_logs_that(
    program: Program, caplog: pytest.LogCaptureFixture
) -> None:
    run = program.run(program.step("pay", failures=1, retries=0))
    assert change(program, "resume") == {"outcome": "applied"}
    assert run.result == Ok(None)
    assert "a dashboard has asked to resume the run `a` of flow" in caplog.text


def test_dashboard_cancels_a_run_and_explains_a_refusal(program: Program) -> None:
    run = program.run(program.undo(), receive)
    assert change(program, "resume")["reason"] == "the run is not blocked, but waiting"
    assert change(program, "cancel", "b")["reason"] == "the run does not exist"
    with pytest.raises(ValueError, match="invalid query"):
        change(program, "delete")
    with program.holding_casts():
        assert change(program, "cancel") == {"outcome": "stored"}
    program.wait(2000)
    assert (run.result, program.effects) == (CANCELLED, ["undo"])
    assert change(program, "cancel")["reason"] == "the run is already cancelled"


def test_dashboard_reports_a_commit_that_overtakes_its_cancellation(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    run = program.run(Suspending(api.commit), receive)
    assert "has passed `Workflow.commit()`" in change(program, "cancel")["reason"]
    monkeypatch.setattr(requests, "objection", lambda *_: "")
    assert "has passed `Workflow.commit()`" in change(program, "cancel")["reason"]
    assert run.state == "waiting"


def test_dashboard_pauses_no_unknown_name(program: Program) -> None:
    program.run(receive)
    assert ask(program, "control", action="pause", name="Main.flwo")["outcome"] == "refused"
    assert ask(program, "runs")["queues"] == []


def test_dashboard_sets_failed_runs_apart_and_finds_tags(program: Program) -> None:
    def ids(**fields: str) -> list[str]:
        return [run["id"] for run in ask(program, "runs", **fields)["runs"]]

    flow = program.workflow(lambda is_good: Ok(1) if is_good else Err("bad"))
    program.start(flow, "good", True)
    tagged = Suspending(partial(api.start, tags=Map.from_transient({"tenant": "ann"})))
    program.do(tagged, "bad", flow, False)
    counts = [(count["status"], count["runs"]) for count in ask(program, "runs")["counts"]]
    assert counts == [("completed", 1), ("failed", 1)]
    assert (ids(status="completed"), ids(status="failed")) == (["good"], ["bad"])
    assert (ids(tag="tenant", value="ann"), ids(tag="tenant", value="an")) == (["bad"], [])
    with pytest.raises(ValueError, match="NUL"):
        ids(tag="tenant", value="\0")
