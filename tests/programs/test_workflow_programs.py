"""End-to-end tests of workflows that need `Test.stub` or several starts of a program."""

import os
from pathlib import Path

import pytest

from tests.support import forking

pytestmark = pytest.mark.slow

TESTS = """\
@step fn small() -> Int = 1
@step fn ping(n :: Int) -> Int = if n == 0 do 0 else pong(n - 1) end
@step fn grow(counts :: Map<Int, Int>) -> Map<Int, Int> = counts.put(counts.size(), 0)
@step fn count(n :: Int) -> Int = if n == 0 do 0 else count(n - 1) end

fn pong(n :: Int) -> Int = ping(n)

@workflow fn sum() -> Int = small() + 1

test("the result of a step can be any value of its type") do
  Test.stub(small, fn -> 9223372036854775807 end)
  assert_eq(Workflow.await(Workflow.start("a", sum), 60000), Ok(-9223372036854775807 - 1))
end

test("neither a tail call nor a callback bypasses a step") do
  ping |> Test.stub(fn n -> n + 100 end)
  assert_eq((pong(1), [2].map(ping)), (101, [102]))
end

test("a step does not change its argument") do
  let counts = %{0 => 0}
  assert_eq((grow(counts).size(), counts.size()), (2, 1))
end

test("a tail call of a step to itself is a loop") do
  assert_eq(count(200000), 0)
end
"""


def test_optimizer_treats_a_step_as_unknown_code(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() = ()")
    (tmp_path / "steps.test.mpl").write_text(TESTS)
    done = forking.meshc(["test", "."], tmp_path, dict(os.environ), late_preemption=True)
    assert (done.returncode, "4 passed" in done.stdout) == (0, True), done.stdout + done.stderr


RESTARTED = """\
@step fn crash_once() do
  if not File.exists("crashed") do
    File.write("crashed", "").unwrap()
    crash(3)
  end
end

@python("os._exit", :here) fn crash(status :: Int)

@workflow fn job() do
  crash_once()
  println("recovered")
end

fn main() do
  if Env.args().contains("start") do
    Workflow.start("a", job)
    ()
  end
end
"""


def test_program_whose_main_returns_at_once_finishes_earlier_runs(tmp_path: Path) -> None:
    def run(*arguments: str) -> tuple[int, str]:
        environment = {**os.environ, "MESH_LEASE_MS": "500"}
        done = forking.meshc(["run", ".", "--", *arguments], tmp_path, environment)
        return done.returncode, done.stdout

    (tmp_path / "main.mpl").write_text(RESTARTED)
    assert (run(), (tmp_path / ".mesh" / "store.db").exists()) == ((0, ""), False)
    assert [run("start"), run()] == [(3, ""), (0, "recovered\n")]
