"""Queues, pauses and changed limits as an operator sees them, and the dashboard's changes."""

import json
from argparse import Namespace
from functools import partial
from typing import Any

import pytest

from meshc.cli.options.workflows import add_options
from meshc.cli.parser import Parser
from meshc.cli.workflows import inspection
from meshc.cli.workflows.queues import limit
from meshrt.durable.workflows.admin import dashboard, queues, requests
from meshrt.durable.workflows.operations import api
from meshrt.process.core.suspending import Suspending
from meshrt.process.observe.collection import collect
from meshrt.values import Err, Ok
from meshrt.values.collections.map import Map
from tests.unit.durable.workflows.operating import in_trio
from tests.unit.durable.workflows.program import CANCELLED, Program, receive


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


def test_limit_changes_its_options_in_one_write(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def deployed_names(_store: object) -> dict[str, str]:
        return {"Main.pay": "step"}

    monkeypatch.setattr(queues, "deployed_names", deployed_names)
    program.run(receive)
    values = dict.fromkeys(queues.LIMITS) | {"concurrency": 2, "rate": 3}
    options = Namespace(name="pay", reset=False, json=True, **values)
    report = program.do(in_trio, limit, program.store, options)
    assert report["changed_limits"] == {"concurrency": 2, "rate": 3}
    assert program.sql("SELECT controls_version FROM _mesh_store") == [1]


def test_dashboard_pauses_no_unknown_name(program: Program) -> None:
    program.run(receive)
    assert ask(program, "control", action="pause", name="Main.flwo")["outcome"] == "refused"
    assert ask(program, "runs")["queues"] == []


def test_dashboard_sets_failed_runs_apart_and_finds_tags(program: Program) -> None:
    def ids(**fields: str) -> list[str]:
        return [run["id"] for run in ask(program, "runs", **fields)["runs"]]

    flow = program.workflow(lambda is_good: Ok(1) if is_good else Err("bad"))
    program.start(flow, "good", True)
    tagged = Suspending(partial(api.start, tags=Map({"tenant": "ann"})))
    program.do(tagged, "bad", flow, False)
    counts = [(count["status"], count["runs"]) for count in ask(program, "runs")["counts"]]
    assert counts == [("completed", 1), ("failed", 1)]
    assert (ids(status="completed"), ids(status="failed")) == (["good"], ["bad"])
    assert (ids(tag="tenant", value="ann"), ids(tag="tenant", value="an")) == (["bad"], [])
    with pytest.raises(ValueError, match="NUL"):
        ids(tag="tenant", value="\0")


def scrape(program: Program, name: str) -> dict[tuple[str, ...], float]:
    (family,) = (f for f in program.call(in_trio, collect) if f["name"] == f"mesh_workflow_{name}")
    return {tuple(labels): value for labels, value in family["series"]}


def parse(*arguments: str) -> Any:
    add_options(parser := Parser())
    return parser.parse_args(arguments)


def test_keys_of_a_step_are_listed_but_share_one_series(program: Program) -> None:
    pay = program.step("pay", is_slow=True, concurrency=1, per=0)
    flow = program.workflow(pay)
    for id_, tenant in enumerate(["ann"] * 2 + ["b b"] * 3):
        program.start(flow, str(id_), tenant)
    program.advance(5000)
    (queue,) = ask(program, "runs")["queues"]
    assert (queue["kind"], queue["name"], queue["runs"]) == ("step", "Main.pay", 3)
    assert [(key["key"], key["runs"]) for key in queue["deepest"]] == [("b b", 2), ("ann", 1)]
    assert scrape(program, "queue_depth") == {("step", "pay"): 3}
    assert scrape(program, "queue_wait_seconds") == {("step", "pay"): 5}
    while pay.running:
        pay.finish()
    program.wait(10_000)
    assert scrape(program, "queue_depth") == {("step", "pay"): 0}


@pytest.mark.parametrize(("kind", "name"), [("workflow", "flow"), ("step", "pay")])
def test_listings_and_metrics_name_a_pause(program: Program, kind: str, name: str) -> None:
    flow = program.workflow(program.step("pay"))
    program.restart()
    program.call(in_trio, queues.write_controls, program.store, f"Main.{name}", {"pause": 1})
    program.wait(2000)
    run = program.start(flow)
    options = parse("show", "flow", "a")
    reason = f"{name} to be unpaused"
    assert program.call(in_trio, inspection.show, program.store, options)["waits_for"] == reason
    listing = program.call(in_trio, inspection.list_runs, program.store, parse("list"))
    assert listing["runs"][0]["waits_for"] == ask(program, "runs")["runs"][0]["waits_for"] == reason
    assert scrape(program, "paused") == {(name,): 1}
    assert scrape(program, "queue_depth") == {(kind, name): 1}
    assert ask(program, "control", action="unpause", name=f"Main.{name}") == {"outcome": "applied"}
    program.wait(2000)
    assert run.result == Ok(None)


def test_run_that_needs_a_role_is_in_its_queue(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_NODE_ROLES", "web")
    program.run(program.step("embed", on="gpu"))
    reply = ask(program, "runs")
    assert [(queue["kind"], queue["name"]) for queue in reply["queues"]] == [("role", "gpu")]
    assert reply["runs"][0]["waits_for"] == "a node with the role gpu"
    assert scrape(program, "queue_depth") == {("role", "gpu"): 1}
