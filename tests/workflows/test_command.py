"""`meshc workflows`, on a store that `builds/old.mpl` has filled."""

import json
import os
import shlex
import shutil
import subprocess
import time
from collections.abc import Iterator
from contextlib import aclosing, contextmanager
from functools import partial
from pathlib import Path
from typing import Any

import pytest
import trio

from meshc.cli import main
from meshc.cli.commands.observe import overview_lines
from meshc.cli.output import terminal
from meshc.cli.output.text import failure
from meshc.tools.dashboard.observe_client import decode
from meshc.tools.dashboard.replies import Overview
from meshc.tools.values.json_values import UnknownType, value_of
from meshc.tools.values.term_text import term_text
from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.store.opening import existing_store
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.admin import queues, replay, requests, runs
from meshrt.durable.workflows.registry import WORKFLOWS, Workflow
from meshrt.durable.workflows.rules.requests import SignalRun, StartRun
from meshrt.values.json.decode import JsonMismatch
from tests.support import forking

OLD, NEW = (Path(__file__).with_name("builds") / name for name in ("old.mpl", "new.mpl"))
HOSTILE = "b\x1b[2J"
STORES = ["sqlite", pytest.param("postgres", marks=pytest.mark.external)]


def meshc(setting: str, directory: Path, *arguments: object) -> subprocess.CompletedProcess[str]:
    """Run a command that loads a program, which must not register its types in this process."""
    return forking.meshc(list(map(str, arguments)), directory, os.environ | {"MESH_STORE": setting})


class Operator:
    """The commands for one store."""

    def __init__(self, setting: str, capsys: pytest.CaptureFixture[str]) -> None:
        self.setting, self._capsys = setting, capsys

    def run(self, line: str, command: str = "workflows") -> tuple[int, str]:
        status = main([command, *shlex.split(line)])
        output = self._capsys.readouterr()
        return status, output.out + output.err

    def report(self, line: str, command: str = "workflows") -> Any:
        return json.loads(self.run(f"{line} --json", command)[1])

    def error(self, line: str) -> str:
        status, text = self.run(line)
        assert status == 1, text
        return text

    def ids(self, filters: str) -> list[str]:
        return sorted(run["id"] for run in self.report(f"list {filters}")["runs"])

    def fork(self, *arguments: object) -> subprocess.CompletedProcess[str]:
        return meshc(self.setting, Path.cwd(), *arguments)

    def use(self, function: Any) -> Any:
        async def run() -> Any:
            async with aclosing(await existing_store(self.setting, read_only=False)) as store:
                return await function(store)

        return trio.run(run)

    def rows(self, sql: str) -> Any:
        return self.use(lambda store: store.select(sql))

    def write(self, sql: str) -> None:
        self.use(lambda store: store.write(f"{sql} AND {{guard}}"))

    def casts(self) -> list[str]:
        sql = "SELECT handler FROM _mesh_store_messages WHERE due = 0 ORDER BY id"
        return [handler for (handler,) in self.rows(sql)]


@contextmanager
def serving(operator: Operator, **settings: str) -> Iterator[None]:
    """Keep the old build running on the operator's store."""
    command = [*forking.MESHC, "run", str(OLD), "--", "serve"]
    environment = os.environ | settings | {"MESH_STORE": operator.setting}
    options: dict[str, Any] = {"stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
    with forking.Popen(command, cwd=Path.cwd(), env=environment, **options) as program:
        try:
            assert program.stdout is not None and program.stdout.readline() == b"ready\n"
            yield
        finally:
            program.kill()


def await_status(operator: Operator, run: str, *statuses: str) -> None:
    deadline = time.monotonic() + 60
    while operator.report(f"show {run}")["status"] not in statuses:
        assert time.monotonic() < deadline
        time.sleep(0.01)


@pytest.fixture(scope="module")
def filled(tmp_path_factory: pytest.TempPathFactory) -> Path:
    directory = tmp_path_factory.mktemp("runs")
    result = meshc("sqlite:store.db", directory, "run", OLD)
    assert result.returncode == 0, result.stderr
    return directory


@pytest.fixture
def operator(
    request: pytest.FixtureRequest,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> Operator:
    if getattr(request, "param", "") == "postgres":
        setting = request.getfixturevalue("postgres")
        assert meshc(setting, tmp_path, "run", OLD).returncode == 0
    else:
        setting = "sqlite:store.db"
        shutil.copytree(request.getfixturevalue("filled"), tmp_path, dirs_exist_ok=True)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("MESH_STORE", setting)
    monkeypatch.setattr(runs, "PAGE", 4)
    monkeypatch.setattr(runs, "BATCH", 3)
    return Operator(setting, capsys)


@pytest.mark.slow
def test_tags_and_failures_select_runs_also_after_an_import(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "main.mpl").write_text(
        """
@workflow fn job(ms :: Int) -> Int ! String do
  Workflow.sleep(ms)
  Err("no")
end

fn main() do
  for (id, tenant, ms) in [("a", "x = y", 600000), ("b", "bob", 600000), ("c", "x = y", 0)] do
    Workflow.start(id, job, ms, tags: %{"tenant" => tenant, "id" => id})
  end
  let _ = Workflow.await(Workflow.handle("c", job), 60000)
end
"""
    )
    monkeypatch.chdir(tmp_path)
    for command in ("run", "main.mpl"), ("store", "export", "export"):
        assert meshc("sqlite:first.db", tmp_path, *command).returncode == 0
    monkeypatch.setenv("MESH_STORE", "sqlite:store.db")
    operator = Operator("sqlite:store.db", capsys)
    for command in ("import", "export"), ("verify", "main.mpl"):
        assert operator.fork("store", *command).returncode == 0
    assert operator.ids("--tag 'tenant=x = y'") == ["a", "c"]
    assert operator.ids("--tag 'tenant=x = y' --tag id=c") == operator.ids("--failed") == ["c"]
    assert operator.report("list --failed --count")["counts"][0]["runs"] == 1
    run = operator.report("show job c")
    assert run["failed"] and run["tags"][1] == {"name": "tenant", "value": "x = y"}
    selected = operator.report("cancel --tag 'tenant=x = y' --dry-run")["runs"]
    assert [row["id"] for row in selected] == ["a"]
    assert "one value" in operator.error("list --tag id=a --tag id=b")


@pytest.mark.slow
@pytest.mark.parametrize("operator", STORES, indirect=True)
def test_list_and_show_describe_runs_without_the_project(operator: Operator) -> None:
    everything = operator.report("list")["runs"]
    times = [run["since"] for run in everything]
    assert len(everything) == 19 and times == sorted(times, reverse=True)
    page = operator.report("list --limit 10")
    assert page["runs"] + operator.report(f"list --after {page['next']}")["runs"] == everything
    assert operator.ids("added") == operator.ids("Main.failing --status blocked") == ["a", HOSTILE]
    assert operator.ids("--prefix e --newer-than 1d") == ["e0", "e1", "e2", "e3"]
    assert operator.ids("--older-than 1d") == []
    assert operator.ids("--error 'is down'") == ["a", "a", HOSTILE]
    # Records have this text too, but not in their errors.
    assert operator.ids("--error waiting") == []
    counts = [{"workflow": "Main.failing", "status": "blocked", "runs": 2}]
    assert operator.report("list failing --count --error down")["counts"] == counts
    assert operator.report("list --count --status blocked")["counts"][:1] == counts
    text = operator.run("list")[1]
    assert "\x1b" not in text and "secret" not in text and "***@db is down" in text
    assert "Its workflows are: Main.added" in operator.error("list adder")
    assert "cursor" in operator.error("list --after x")

    run = operator.report("show same a")
    assert (run["arguments"], run["operation"]) == ("(1)", "receive go")
    step, call, now, start = run["journal"]
    assert (step["operation"], step["value"], step["attempts"]) == ("step first", "3", 1)
    assert call["operation"] == "call Stock.take" and now["value"].endswith("Z")
    assert [signal["value"] for signal in run["signals"]] == ['Main.Note { text: "hi" }', "3"]
    assert run["children"] == [{"workflow": "Main.approval", "id": "child of a"}]
    assert operator.report("show approval 'child of a'")["parent_id"] == "a"
    assert operator.report("show same a --limit 1")["journal"] == [start]
    assert operator.report("show same a --limit 1 --from 2")["journal"] == [call]
    assert "The journal has 4 operations" in operator.run("show same a --limit 1")[1]
    assert "result: 7\n" in operator.run("show done a")[1]
    assert "no run `z` of Main.done" in operator.error("show done z")

    operator.write("UPDATE _mesh_store_journal SET checksum = 0 WHERE position = 2")
    assert operator.report("show same a")["journal"][1]["outcome"] == "<damaged>"
    operator.write("UPDATE _mesh_store_states SET checksum = 0 WHERE type = '@workflow Main.done'")
    assert "checksum" in operator.error("show done a")
    assert "checksum" in operator.run("list done")[1]


@pytest.mark.slow
def test_requests_that_cannot_work_store_nothing(operator: Operator) -> None:
    for line, reason in {
        "cancel done a": "is already completed",
        "cancel stuck a": "cancel --force",
        "cancel added z": "no run `z`",
        "cancel --all": "Pass --yes",
        "resume added a": "is not blocked, but waiting",
        "signal done a go true": "receives no signals",
        "signal added a go 1": "does not have the type Bool",
        "signal added a go yes": "is not JSON",
        "signal added a go": "needs a VALUE",
        "signal added a go 1 --type Int": "with the type Bool",
        "signal added a level 1": "Pass --project",
        "signal approval 'child of a' decision 1": "Pass --project",
    }.items():
        assert reason in operator.error(line)
    for line in ("cancel", "cancel added", "resume added a --all", "cancel --prefix ''"):
        assert operator.run(line)[0] == 2
    preview = operator.report("cancel --status blocked --dry-run")
    assert (preview["selected"], preview["skipped"][0]["runs"]) == (2, 1)
    assert operator.report("cancel added a --dry-run")["request"] == "not sent"
    assert operator.casts() == []


@pytest.mark.slow
def test_early_signal_gets_its_type_from_the_project(operator: Operator) -> None:
    Path("signals.mpl").write_text(
        'fn level() -> Signal<Int> = Signal.of("level")\n'
        'fn count() -> Signal<Int> = Signal.of("either")\n'
        'fn text() -> Signal<String> = Signal.of("either")\n'
        'fn vote(name :: String) -> Signal<Bool> = Signal.of("vote of ${name}")\n'
    )

    def send(line: str) -> subprocess.CompletedProcess[str]:
        arguments = shlex.split(f"signal added a {line} --project signals.mpl")
        return operator.fork("workflows", *arguments)

    for line, reason in {
        "levle 1": "no signal `levle`. Its signals are: either, level.",
        "either 1": "pass one of the signal's types with --type: Int, String",
        "level true --type Bool": "cannot have the type Bool, only: Int\n",
        "'vote of Ada' 1.5 --type Float": "cannot have the type Float, only: Bool, Int, String",
    }.items():
        result = send(line)
        assert result.returncode == 1 and reason in result.stderr, result
    assert operator.casts() == []
    for line, type_ in {
        "level 3": "Int",
        "either '\"a\"' --type String": "String",
        "'vote of Ada' true --type Bool": "Bool",
    }.items():
        result = send(line)
        assert f"type: {type_}\n" in result.stdout, result
    assert [request["message"] for request in operator.report("show added a")["requests"]] == [
        'signal("level", 3)',
        'signal("either", "a")',
        'signal("vote of Ada", true)',
    ]


@pytest.mark.slow
def test_bulk_change_applies_only_to_the_runs_that_were_shown(
    operator: Operator, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def confirm(store: SqlStore, *_: object) -> None:
        await store.write("UPDATE _mesh_store_runs SET since = 1 WHERE since > 1 AND {guard}")

    monkeypatch.setattr(terminal, "confirm", confirm)
    operator.write("UPDATE _mesh_store_runs SET since = 1 WHERE type = '@workflow Main.added'")
    assert operator.report("cancel --older-than 1d")["stored"] == 2


@pytest.mark.slow
def test_stored_requests_take_effect_when_the_program_starts(operator: Operator) -> None:
    value = '{"tag": "Approve", "fields": [{"amount": 5}]}'
    result = operator.fork(
        "workflows", "signal", "approval", "child of a", "decision", value, "--project", OLD
    )
    assert "request: stored" in result.stdout, result.stderr
    assert "No running program has Main.added" in operator.run("signal added a go true")[1]
    assert operator.report("show added a")["requests"][0]["message"] == 'signal("go", true)'
    assert operator.report("cancel stuck a --force")["request"] == "stored"
    assert operator.report("cancel --prefix e --yes")["stored"] == 4
    with serving(operator):
        for line in ("added a", "stuck a", "approval 'child of a'"):
            await_status(operator, line, "completed", "cancelled")
        assert operator.report("show added a")["result"] == "(1, Some(true))"
        assert operator.report("show approval 'child of a'")["result"] == (
            'Some(Approve(Main.Limit { amount: 5, note: "none", until: None }))'
        )
        assert "is blocked again" in operator.error("resume failing a --timeout-ms 60000")


@pytest.mark.slow
@pytest.mark.parametrize("operator", STORES, indirect=True)
def test_running_program_applies_requests_at_once(operator: Operator) -> None:
    def report(line: str) -> Any:
        return operator.report(f"{line} --timeout-ms 60000")

    with serving(operator, REPAIRED="1"):
        assert report("signal added a go false")["request"] == "applied"
        assert report("cancel same a")["status"] == "cancelled"
        await_status(operator, "approval 'child of a'", "cancelled")
        statuses = [{"status": "completed", "runs": 2}, {"status": "failed", "runs": 1}]
        assert report("resume --all --yes")["statuses"] == statuses
        assert report("cancel endless --all --yes")["applied"] == 4
        result = operator.fork("workflows", "check", OLD)
        assert result.returncode == 0 and "no problems" in result.stdout, result


@pytest.mark.slow
@pytest.mark.parametrize("operator", STORES, indirect=True)
def test_check_names_each_run_and_line_without_any_effect(operator: Operator) -> None:
    async def store_starts(store: SqlStore) -> None:
        for name, parameters, value in (("parameters", "(Int)", 1), ("same", "(Int)", 2)):
            start = StartRun(parameters, "Option<Bool>", encode_term((value,)))
            await requests.send(store, [runs.address_of(f"Main.{name}", "z")], start)
        signal = SignalRun("go :: Int", encode_term(1))
        await requests.send(store, [runs.address_of("Main.patched", "a")], signal)

    def contents() -> list[Any]:
        tables = "_members", "_claims", "_states", "_messages", "_journal", ""
        return [operator.rows(f"SELECT * FROM _mesh_store{table}") for table in tables]

    operator.use(store_starts)
    assert "No program has handled the start" in operator.run("show same z")[1]
    before = contents()
    result = operator.fork("workflows", "check", NEW, "--json", "--timeout-ms", 50)
    assert result.returncode == 1 and "prints" not in result.stderr, result.stderr
    assert contents() == before
    lines = ["", *NEW.read_text().splitlines()]
    findings = [
        (f["workflow"][5:], lines[f["line"] or 0].partition("# ")[2], f["runs"], f["problem"])
        for f in json.loads(result.stdout)["findings"]
    ]
    expected = [
        ("added", "added", ["a", HOSTILE], "is `receive go`, but this build has `step second`"),
        ("arguments", "arguments", ["a"], "passes other arguments"),
        ("dropped", "", ["a"], "has no workflow Main.dropped"),
        ("endless", "endless", ["e0", "e1", "e2"], "may loop forever"),
        ("endless", "", ["e3"], "was skipped"),
        ("parameters", "parameters", ["z", "a"], "but this build has (String)"),
        ("patched", "", ["a"], "`go` has the type Int, but this build has Bool"),
        ("removed", "removed", ["a"], "is `step second`, but this build has `receive go`"),
        ("reordered", "reordered", ["a"], "is `step first`, but this build has `step second`"),
        ("same", "", ["a"], "`level` has the type Int, but this build has Float"),
        ("same", "", ["a"], "does not know Main.Note with different fields"),
        ("step_types", "step_types", ["a"], "(Int) -> String instead of (Int) -> Int"),
    ]
    assert [finding[:3] for finding in findings] == [finding[:3] for finding in expected]
    for finding, (*_, text) in zip(findings, expected, strict=True):
        assert text in finding[3]


RENEWAL = """
fn go() -> Signal<Bool> = Signal.of("go")

@workflow fn renewal() -> Int do
  let cents = PRICE
  let _ = Workflow.receive(go(), 86400000)
  cents
end

fn main() do
  case Env.args() do
    ["start", id] ->
      let run = Workflow.start(id, renewal)
      while Workflow.status(run).unwrap().state != Waiting do
        Timer.sleep(1)
      end
    ["finish", id] ->
      let run = Workflow.handle(id, renewal)
      Workflow.signal(run, go(), true)
      println("${Workflow.await(run, 60000)}")
    _ -> ()
  end
end
"""


@pytest.mark.slow
def test_check_says_when_each_stage_of_a_patch_can_be_removed(tmp_path: Path) -> None:
    def output(*arguments: str) -> str:
        result = meshc("sqlite:store.db", tmp_path, *arguments)
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout

    def deploy(price: str, run: str) -> None:
        (tmp_path / "main.mpl").write_text(RENEWAL.replace("PRICE", price))
        output("run", "main.mpl", "--", "start", run)

    def advice() -> str:
        line = output("workflows", "check", "main.mpl").splitlines()[0]
        return line.removeprefix('patch "price" of Main.renewal: ')

    deprecation = 'Workflow.deprecate_patch("price")'
    safe = "if all nodes run this build, it is safe to"
    deploy("1500", "old")
    deploy('if Workflow.patched("price") do 900 else 1500 end', "patched")
    assert advice() == "keep it for 1 unfinished run"
    assert output("run", "main.mpl", "--", "finish", "old") == "Ok(1500)\n"
    assert advice() == f"{safe} replace it and its old path with `{deprecation}`"
    deploy(f"900\n  {deprecation}", "deprecated")
    assert advice() == "keep it for 1 unfinished run"
    assert output("run", "main.mpl", "--", "finish", "patched") == "Ok(900)\n"
    assert advice() == f"{safe} remove `{deprecation}`"


@pytest.mark.slow
def test_check_reads_a_run_again_if_it_has_changed(
    operator: Operator, monkeypatch: pytest.MonkeyPatch
) -> None:
    def body(_me: object) -> None:
        pass

    async def problems(store: SqlStore, name: str, **earlier: Any) -> list[str]:
        run = await runs.find_run(store, runs.address_of(name, "a"))
        assert run is not None and run.record is not None
        for field, value in earlier.items():
            setattr(run.record, field, value)

        async def scan(*_: object) -> Any:
            yield [run]

        monkeypatch.setattr(runs, "scan", scan)
        workflow = Workflow(name, body, run.record.start.parameters, run.record.start.result_type)
        monkeypatch.setitem(WORKFLOWS, workflow.type, workflow)
        (verdict,) = [verdict async for verdict in replay.Checker(store, {}, 60).verdicts()]
        return [problem.text for problem in verdict.problems]

    # The first run has finished since the scan. A tail call has replaced the journal of the second.
    assert operator.use(lambda store: problems(store, "Main.done", state="running")) == []
    (text,) = operator.use(lambda store: problems(store, "Main.added", base=-1))
    assert text.endswith("this build returns before it")


@pytest.mark.parametrize(
    ("type", "text", "expected"),
    [
        ("()", "null", "()"),
        ("(Int, Float, Atom)", '[1, 2, "ok"]', "(1, 2.0, :ok)"),
        (
            "Map<String, List<Option<Decimal>>>",
            '{"a": [1.50, null]}',
            '%{"a" => [Some(1.50), None]}',
        ),
        ("Map<(Int, Bool), Range>", "[[[1, true], [0, 3]]]", "%{(1, true) => 0..3}"),
        ("Result<(), Bytes>", '{"tag": "Err", "fields": ["/w=="]}', "Err(Bytes(ff))"),
        ("(Ordering, DateTime, Json)", '["Less", "1970-01-01T00:00:01Z", 1]', '(Less, 1000, "1")'),
        ("(Set<Int>, Queue<Int>)", "[[1, 1], [2]]", "(#{1}, Queue[2])"),
        ("Run<Int>", '{"workflow": "w", "id": "a"}', 'Run { workflow: "w", id: "a", type: "Int" }'),
        ("Signal<Int>", '"go"', 'Signal { text: "go", type: "Int" }'),
        ("List<Int>", "[1, 1.5]", JsonMismatch),
        ("(Int, Int)", "[1]", JsonMismatch),
        ("Ordering", '"Lesser"', JsonMismatch),
        ("Result<Int, Int>", '{"tag": "Ok", "fields": [1, 2]}', JsonMismatch),
        ("HttpResponse", '{"status": 1, "body": "", "headers": {}, "x": 1}', JsonMismatch),
        ("Bytes", '"?"', JsonMismatch),
        ("List<Main.Note>", "[{}]", UnknownType),
        ("List<", "[]", UnknownType),
    ],
)
def test_json_becomes_a_value_of_exactly_the_type(type: str, text: str, expected: Any) -> None:
    if expected in (JsonMismatch, UnknownType):
        with pytest.raises(expected):
            value_of(text, type, {})
    else:
        assert term_text(encode_term(value_of(text, type, {}))) == expected


@pytest.mark.slow
def test_entity_commands_set_the_types_of_workflows_apart(operator: Operator) -> None:
    listing = operator.report("list", "entities")
    assert [row["type"] for row in listing["types"]] == ["Main.Stock"]
    assert "meshc workflows" in listing["note"]
    assert "added is a workflow" in operator.run("show added a", "entities")[1]
    assert operator.report("discard --all --status any --yes", "entities")["discarded"] == 0
    for action in ("delete", "discard --status any"):
        line = f"{action} --dry-run '@workflow Main.added' a"
        assert "meshc workflows cancel" in operator.report(line, "entities")["warning"]

    types = [
        {"type": name, "active": 0, "state": 0, "largest": []}
        for name in ("@workflow Main.added", "@step", "@schedule")
    ]
    overview = {"total": 0, "runnable": 0, "processes": [], "supervisors": [], "entities": types}
    lines = overview_lines(decode(Overview, overview, "a"), "a")
    names = [line.partition("  ")[0] for line in lines[-3:]]
    assert names == ["(runs of added)", "(step limits)", "(schedules)"]


@pytest.mark.slow
def test_list_and_show_warn_of_a_workflow_without_a_host(operator: Operator) -> None:
    run = operator.report("list --status waiting")["runs"][0]
    lines = ["list", "list --count", shlex.join(["show", run["workflow"], run["id"]])]
    for line in lines:
        assert "No running program has Main." in operator.run(line)[1]
    assert "warning" not in operator.report("list --status completed")
    forced = shlex.join(["cancel", run["workflow"], run["id"], "--force"])
    assert f"meshc entities delete '@workflow {run['workflow']}'" in operator.run(forced)[1]


@pytest.mark.slow
@pytest.mark.parametrize("operator", STORES, indirect=True)
def test_queues_add_up_the_runs_of_workflows_roles_and_steps(operator: Operator) -> None:
    assert operator.report("queues") == {"queues": [], "deepest_keys": [], "more": False}
    for workflow, state, queue, since in [
        ("added", "ready", "", 9000),
        ("removed", "ready", "gpu", 8000),
        ("reordered", "suspect", "gpu", 7000),
        ("arguments", "queued", "Main.second", 6000),
        ("endless", "queued", "~Main.first a b", 5000),
        ("patched", "queued", "~Main.first ", 4000),
        ("dropped", "queued", "~Main.first c", 3000),
    ]:
        changes = f"state = '{state}', queue = '{queue}', since = {since}"
        operator.write(f"UPDATE _mesh_store_runs SET {changes} WHERE type LIKE '%Main.{workflow}'")
    report = operator.report("queues --limit 2")
    columns = "kind", "name", "depth", "keys"
    assert [(*map(row.get, columns), row["since"][17:19]) for row in report["queues"]] == [
        ("step", "Main.first", 6, 3, "03"),
        ("workflow", "Main.added", 2, None, "09"),
        ("role", "gpu", 2, None, "07"),
        ("step", "Main.second", 1, None, "06"),
    ]
    assert [(row["value"], row["depth"]) for row in report["deepest_keys"]] == [
        ("a b", 4),
        ("c", 1),
    ]
    assert report["more"] and "oldest_wait" in operator.run("queues")[1]


def test_pauses_and_limits_are_stored_without_a_running_program(operator: Operator) -> None:
    def controls() -> list[Any]:
        columns = "kind", "name", "paused", "changed_limits"
        return [tuple(map(row.get, columns)) for row in operator.report("queues")["queues"]]

    for line in (
        "pause added",
        "pause second",
        "limit first --rate 3",
        "limit first --concurrency 2",
    ):
        assert operator.run(line)[0] == 0
    assert controls() == [
        ("workflow", "Main.added", True, {}),
        ("step", "Main.first", False, {"concurrency": 2, "rate": 3}),
        ("step", "Main.second", True, {}),
    ]
    assert "It was not paused. Paused are: Main.added" in operator.report("unpause done")["note"]
    for line in "unpause added", "unpause Main.second", "limit first --reset":
        assert operator.run(line)[0] == 0
    assert controls() == []


def test_misspelled_name_stores_no_control(operator: Operator) -> None:
    for line in "pause frist", "unpause frist", "limit frist --rate 1", "limit frist --reset":
        assert "Main.first" in operator.error(line)
    assert "only a step has limits" in operator.error("limit added --rate 1")
    for options in "", "--reset --rate 1", "--rate 0":
        assert operator.run(f"limit first {options}")[0] == 2
    assert operator.rows("SELECT name FROM _mesh_store_controls") == []


def test_controls_of_a_removed_step_can_be_removed(operator: Operator) -> None:
    for setting in "pause", "rate":
        operator.use(partial(queues.write_controls, name="Main.gone", values={setting: 1}))
    assert "no deployed step gone" in operator.error("limit gone --rate 2")
    assert operator.run("unpause gone")[0] == operator.run("limit gone --reset")[0] == 0
    assert operator.report("queues")["queues"] == []


def test_long_error_keeps_its_remedy(capsys: pytest.CaptureFixture[str]) -> None:
    failure("workflows", f"the run is blocked again: {'reason ' * 200}. Use --force")
    assert capsys.readouterr().err.endswith("Use --force\n")
