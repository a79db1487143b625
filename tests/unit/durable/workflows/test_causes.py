"""The status, the error and the next steps of a run, which all interfaces must agree on."""

import json
import subprocess
from functools import partial

import pytest

from meshc.cli.options.workflows import add_options
from meshc.cli.output.reports import as_text
from meshc.cli.parser import Parser
from meshc.cli.workflows import control, inspection
from meshrt.durable.workflows.admin import dashboard
from meshrt.durable.workflows.operations import api, listing
from meshrt.durable.workflows.rules.lifecycle import Lifecycle
from meshrt.process.core.suspending import Suspending
from meshrt.values import Err, Ok, workflow_state
from meshrt.values.panic import Panic
from tests.unit.durable.workflows.operating import in_trio
from tests.unit.durable.workflows.program import (
    CANCELLED,
    HOUR,
    await_run,
    receive,
    start,
    status,
)

DECLINED = 'the workflow returned Err("declined")'
OVER = "The run cannot be resumed. To try again, start one with a new id"
ACTIONS = {
    "list": inspection.list_runs,
    "show": inspection.show,
    "resume": control.resume,
    "cancel": control.cancel,
}


def meshc(program, *arguments):
    add_options(parser := Parser())
    options = parser.parse_args(arguments)
    return program.do(in_trio, ACTIONS[options.action], program.store, options)


def ask(program, subject, **fields):
    return program.do(in_trio, dashboard.reply_to, program.store, subject, json.dumps(fields), 10)


def ids(program, *filters):
    return [run["id"] for run in meshc(program, "list", *filters)["runs"]]


def outcome(program, workflow="flow"):
    """Return the status, the error and the next commands of the only run of a workflow."""
    shown = meshc(program, "show", workflow, "a", "--json")
    name = f"Main.{workflow}"
    page = ask(program, "run", workflow=name, id="a", values="show")["run"]
    (row,) = meshc(program, "list", workflow, "--status", shown["status"])["runs"]
    (line,) = ask(program, "runs", workflow=name, status=shown["status"], values="show")["runs"]
    ((state, error),) = {(run["status"], run["error"] or "") for run in (shown, page, row, line)}
    counts = meshc(program, "list", "--count")["counts"]
    assert counts == ask(program, "runs")["counts"]
    assert {"workflow": name, "status": state, "runs": 1} in counts
    assert shown["next_steps"] == page["next_steps"]
    return state, error, [step["command"] or step["text"] for step in shown["next_steps"]]


def after_retry(program, *parts):
    """Start a run whose first step succeeds at its second attempt."""
    run = program.run(program.step("flaky", failures=1), *parts)
    assert outcome(program) == ("waiting", "busy", ["The run tries again by itself"])
    program.advance(2000)
    assert ids(program, "--error", "busy") == []
    return run


def panic():
    raise Panic("a bug")


def decline():
    return Err("declined")


def test_failed_run_shows_its_err_instead_of_an_overcome_error(program):
    run = after_retry(program, program.undo(), decline)
    assert outcome(program) == ("failed", DECLINED, [OVER])
    assert ids(program, "--error", 'Err("declined') == ids(program, "--failed") == ["a"]
    assert ids(program, "--status", "completed") == []
    assert meshc(program, "show", "flow", "a", "--json")["journal"][0]["error"] == "busy"
    seen = program.call(status, run.run)._0
    assert (seen.state, seen.failed, seen.error) == (workflow_state.Completed, True, DECLINED)


def test_run_that_has_overcome_its_error_shows_none(program):
    run = after_retry(program, receive)
    assert outcome(program) == ("waiting", "", [])
    run.signal()
    assert outcome(program) == ("completed", "", [])
    assert program.call(status, run.run)._0.error == "busy"


def test_cancelled_run_shows_no_overcome_error(program):
    after_retry(program, receive).cancel()
    assert outcome(program) == ("cancelled", "", [OVER])


def test_cancelled_retry_keeps_its_error_in_the_journal(program):
    run = program.run(program.step("flaky", failures=1))
    run.force_cancel()
    assert [(entry.outcome, entry.error) for entry in run.entries] == [("cancelled", "busy")]


def test_panic_is_the_cause_also_after_the_operator_gives_up(program):
    run = after_retry(program, panic)
    state, error, commands = outcome(program)
    assert (state, "a bug" in error) == ("blocked", True)
    assert commands == ["meshc workflows resume flow a", "meshc workflows cancel flow a"]
    run.cancel()
    assert outcome(program) == ("cancelled", error, [OVER])


def test_timeout_is_the_cause(program):
    after_retry(program, program.step("slow", is_slow=True, timeout=5000, retries=0))
    program.wait(6000)
    assert "did not finish within 5000 ms" in outcome(program)[1]


@pytest.mark.parametrize("is_cancelled", [False, True])
def test_resumed_run_loses_the_error_of_its_compensation(program, is_cancelled):
    refund = program.step("refund", partial(next, iter([Err("down"), Ok(None)])))
    run = after_retry(program, partial(api.on_failure, refund), receive, decline)
    (run.cancel if is_cancelled else run.signal)()
    commands = ["meshc workflows resume flow a", "meshc workflows cancel --force flow a"]
    assert outcome(program) == ("blocked", 'a compensation returned Err("down")', commands)
    report = meshc(program, "resume", "flow", "a")
    expected = ("cancelled", "") if is_cancelled else ("failed", DECLINED)
    assert outcome(program)[:2] == (report["status"], report.get("error", "")) == expected


def test_forced_cancellation_says_that_effects_remain(program):
    program.run(program.undo(), receive).force_cancel()
    assert "undo its remaining effects" in outcome(program)[2][1]


def test_parent_and_child_refer_to_each_other(program):
    child = program.workflow(program.step("pay", failures=1, retries=0), decline, name="child")

    def body():
        result = await_run(start("a", child), HOUR)
        return result._0 if result.__class__ is Ok else panic()

    parent = program.run(body)
    assert outcome(program)[2][0] == "meshc workflows show child a"
    program.handle(child).resume()
    parent.resume()
    assert outcome(program, "child") == ("failed", DECLINED, [OVER, "meshc workflows show flow a"])
    assert outcome(program) == ("failed", DECLINED, [OVER])


def test_failed_run_of_an_earlier_release_shows_its_result(program, monkeypatch):
    def finish_as_before(self, result, *, is_failed=False):
        self._record.failures.error = "busy"
        return finish(self, result, is_failed=is_failed)

    finish = Lifecycle._finish
    monkeypatch.setattr(Lifecycle, "_finish", finish_as_before)
    run = after_retry(program, decline)
    assert outcome(program) == ("failed", DECLINED, [OVER])
    assert program.call(status, run.run)._0.error == "the workflow returned Err(…)"


@pytest.mark.parametrize(("size", "shown"), [(1, "String"), (400, "…"), (9000, "…")])
def test_dashboard_hides_the_value_of_an_err_by_default(program, size, shown):
    program.run(lambda: Err("secret" * size))
    replies = ask(program, "runs"), ask(program, "run", workflow="Main.flow", id="a")
    assert replies[0]["runs"][0]["error"] == f"the workflow returned Err({shown})"
    assert "secret" not in json.dumps(replies)


def test_statuses_combine_in_filters(program):
    endings = {"good": lambda: Ok(1), "bad": decline, "open": receive}
    flow = program.workflow(lambda id_: endings[id_]())
    for id_ in endings:
        program.start(flow, id_, id_)
        program.advance(1000)
    filters = "--status", "failed", "--status", "waiting"
    first = meshc(program, "list", *filters, "--limit", "1")
    assert first["runs"][0]["id"] == "open"
    assert ids(program, *filters, "--after", first["next"]) == ["bad"]
    counts = meshc(program, "list", "--count", *filters)["counts"]
    assert [(count["status"], count["runs"]) for count in counts] == [("failed", 1), ("waiting", 1)]

    def count(**options):
        return program.call(Suspending(partial(listing.count, **options)), flow)

    assert count(state=workflow_state.Completed) == count(failed=False) == 2
    assert (count(failed=True), count(state=workflow_state.Waiting, failed=True)) == (1, 0)


@pytest.mark.parametrize(
    "id_", ["", "--", "-h", "a  b", "it's $(echo x) `y` *;", "a\n'\\1\x1b[2J", "é\u202e7"]
)
def test_printed_commands_work_in_a_shell(program, id_):
    run = program.start(program.workflow(program.step("pay", failures=9, retries=0)), id_)
    text = as_text(meshc(program, "show", "--", "flow", id_))
    resume, cancel = [line for line in text.splitlines() if line.startswith("    meshc ")]

    def arguments(line):
        script = f"meshc() {{ shift; printf '%s\\0' \"$@\"; }}\n{line}"
        done = subprocess.run(["bash", "-c", script], capture_output=True, check=True)
        return done.stdout.decode().split("\0")[:-1]

    assert meshc(program, *arguments(resume.replace("resume", "resume --dry-run")))["id"] == id_
    meshc(program, *arguments(cancel))
    assert run.result == CANCELLED


def test_id_that_no_shell_can_pass_gets_no_command(program):
    id_ = "a\0b"
    program.start(program.workflow(program.step("pay", failures=9, retries=0)), id_)
    (step,) = ask(program, "run", workflow="Main.flow", id=id_)["run"]["next_steps"]
    assert (step["command"], "A shell cannot pass" in step["text"]) == ("", True)
