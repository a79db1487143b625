"""Cron schedules in Mesh programs."""

import json
import os
from pathlib import Path

import pytest

from tests.simulator.running import outcomes
from tests.support.forking import meshc
from tests.support.project_files import write_files

pytestmark = pytest.mark.slow

_PROGRAM = str(Path(__file__).with_name("schedules") / "cron.test.mpl")
_IMPORTS = str(Path(__file__).with_name("imported_schedules") / "imports.test.mpl")


def test_schedule_runs_in_a_test_and_in_a_simulated_cluster() -> None:
    assert [outcome.failure for outcome in outcomes(_PROGRAM, "-j", "1").values()] == ["", ""]


def test_named_schedules_run_in_a_test_and_in_a_simulated_cluster() -> None:
    results = outcomes(str(Path(_PROGRAM).with_name("named.test.mpl")), "-j", "1")
    assert [outcome.failure for outcome in results.values()] == [""] * 5


_TENANTS = """
@workflow fn sync(tenant :: String) = println("${tenant} at ${Workflow.id()}")

fn main() do
  Workflow.schedule("sync/ann", sync, "ann", cron: "0 0 29 2 *", zone: "Asia/Tokyo")
  Workflow.schedule("sync/bob", sync, "bob", cron: "* * * * * *")
  let due = Workflow.schedules("", 9).get(1).due
  while due.is_after(DateTime.utc_now()) do
    Timer.sleep(10)
  end
  Workflow.schedule("sync/bob", sync, "bob", cron: "0 0 29 2 *")
end
"""


@pytest.mark.parametrize("store", ["sqlite", pytest.param("postgres", marks=pytest.mark.external)])
def test_operator_lists_checks_and_removes_named_schedules(
    store: str, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    setting = "sqlite:store.db" if store == "sqlite" else request.getfixturevalue("postgres")

    def run(*arguments: str) -> str:
        done = meshc([*arguments], tmp_path, {**os.environ, "MESH_STORE": setting})
        return done.stdout + done.stderr

    def names(*arguments: str) -> list[str]:
        report = json.loads(run("workflows", "schedules", "--json", *arguments))
        return [row["name"] + row["arguments"] for row in report["schedules"]]

    idle = '\nfn main() = Workflow.schedules("", 0)\n'
    builds = {
        "old/main.mpl": _TENANTS,
        "same/main.mpl": "@workflow fn sync(_tenant :: String) = ()" + idle,
        "changed/main.mpl": "@workflow fn sync(_tenant :: Int) = ()" + idle,
        "removed/main.mpl": "@workflow fn other() = 1" + idle,
    }
    write_files(tmp_path, builds)
    assert run("run", "old/main.mpl").startswith("bob at sync/bob/20")
    assert names() == ['sync/ann("ann")', 'sync/bob("bob")']
    assert names("sync", "--limit", "1", "--after", "sync/ann") == ['sync/bob("bob")']
    assert 'affects at least the schedule "sync/ann"' in run("run", "changed/main.mpl")
    assert 'affects at least the schedule "sync/ann"' in run("compat", "removed/main.mpl")
    assert "sync/ann/…" in run("workflows", "check", "removed/main.mpl")
    assert "no schedule `ann`" in run("workflows", "unschedule", "ann")
    assert "stored" in run("workflows", "unschedule", "sync/ann")
    assert run("run", "same/main.mpl") == ""
    assert names() == ['sync/bob("bob")']


def test_only_imported_schedules_run_in_a_test() -> None:
    results = outcomes(_IMPORTS, "-j", "1", "-k", "a test runs")
    assert [outcome.failure for outcome in results.values()] == [""]


def test_simulated_machine_runs_every_schedule() -> None:
    results = outcomes(_IMPORTS, "-j", "1", "-k", "a simulat")
    assert [outcome.failure for outcome in results.values()] == ["", ""]


def test_program_that_is_no_node_exits_with_one_warning(tmp_path: Path) -> None:
    source = '@workflow(cron: "0 14 * * *") fn report(_due :: DateTime) = ()\nfn main() = ()\n'
    write_files(tmp_path, {"main.mpl": source})
    done = meshc(["run", "main.mpl"], tmp_path, {**os.environ, "MESH_LOG": "info"})
    (line,) = done.stderr.splitlines()
    assert done.returncode == 0
    assert "the schedules of report will not run" in line
