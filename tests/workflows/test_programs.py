"""The behaviour of runs on one node, as Mesh tests with the test clock."""

from pathlib import Path

import pytest

from tests.simulator.running import outcomes
from tests.unit.cli.commands import meshc

_PROGRAMS = Path(__file__).with_name("programs")


@pytest.mark.parametrize("name", [pytest.param("runs", marks=pytest.mark.slow), "streams"])
def test_runs_behave_as_documented(name: str) -> None:
    results = outcomes(str(_PROGRAMS / f"{name}.test.mpl"), "-j", "1")
    assert {name: result.failure for name, result in results.items() if result.failure} == {}
    assert results


@pytest.mark.slow
def test_resumed_parent_awaits_its_repaired_child_again(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(
        """
@step(retries: 0) fn read() -> Int = if Env.args() == ["down"] do Workflow.retry("down") else 1 end
@workflow fn page() -> Int = read()
@workflow fn book() -> Int = Workflow.await(Workflow.start("p", page), :infinity).unwrap()

fn main() do
  let run = case Env.args() do
    ["page"] -> Workflow.handle("p", page)
    _ -> Workflow.start("b", book)
  end
  while Env.args() != ["down"] and Workflow.status(run).unwrap().state == Blocked do
    Timer.sleep(10)
  end
  println("${Workflow.await(run, 60000)}")
end
"""
    )
    assert meshc("run", "main.mpl", "--", "down", cwd=tmp_path).stdout.startswith("Err(Blocked")
    # If both were resumed at once, the parent could find its child still blocked.
    for workflow, id_ in [("page", "p"), ("book", "b")]:
        assert meshc("workflows", "resume", workflow, id_, cwd=tmp_path).returncode == 0
        assert meshc("run", "main.mpl", "--", workflow, cwd=tmp_path).stdout == "Ok(1)\n"


@pytest.mark.slow
def test_queued_runs_are_cancelled_like_running_ones() -> None:
    results = outcomes(str(_PROGRAMS / "backlog.test.mpl"), "-j", "1", MESH_WORKFLOW_SLOTS="1")
    assert [result.failure for result in results.values()] == ["", ""]
