"""A test or a test run that has checked nothing does not pass."""

import json
from pathlib import Path

import pytest

from meshc.build.module_store import ModuleStore
from meshc.discovery import InputFile
from meshc.source_directories import canonical
from meshc.tools.testing import results
from meshc.tools.testing.last_failed import load_failed, save_failed
from meshc.tools.testing.sometimes_calls import unreached_error
from meshc.tools.testing.targets import project_modules
from meshc.tools.testing.watch import depending
from meshrt.testing.snapshots import take_snapshot
from meshrt.values import Panic
from meshrt.values.collections.iter import Iter
from tests.support.project_files import write_files
from tests.unit.cli.commands import meshc_test, output_of
from tests.unit.diagnostics.examples import reported

MAIN = {"main.mpl": "fn main() = ()\n"}
SOMETIMES = 'pub fn pay(n :: Int) do\n  Sim.sometimes("${n} (cents)", n > 0)\nend\n'

# The name of each test is a part of its failure message, or starts with `passes`.
TESTS = """
service Till do
  fn init() = 0
  cast Wreck() do |_|
    panic("in a cast")
  end
  call Fail() :: Int do |_|
    panic("in a call")
  end
end
@entity service Account do
  fn init(_key :: Int) = 0
  call Pay() :: Int do |n|
    Account.credit(2)
    (n, n)
  end
  cast Credit() do |_|
    panic("in a stored cast")
  end
end
test("in a stored cast") do
  Account.pay(1)
end
test("is `false`") do
  1 > 2
end
test("with 0") do
  Test.property(fn -> Test.any_int(0..5) > 9 end)
end
test("is an iterator") do
  Iter.from([1]).map(fn n -> assert(n > 2) end)
end
test("is a function") do
  fn -> assert(false) end
end
test("assert failed: 1 > 3") do
  Job.async(fn -> assert(1 > 3) end)
end
test("crashed unnoticed: before the assertion") do
  spawn(fn -> assert(panic("before the assertion")) end)
end
test("crashed unnoticed: in a cast") do
  Till.wreck(Till.start())
end
@python("object()") fn pin() -> Python
@python("decimal.getcontext().prec") fn set_variable() -> Int
test("crashed unnoticed: after Python calls") do
  let me = self()
  spawn(fn -> (set_variable(), pin(), send(me, :done), panic("after Python calls")) end)
  assert_receive :done, 60000
end
test("assert failed: 1 > 4") do
  let me = self()
  spawn(fn -> (assert(1 > 4), send(me, :done)) end)
  assert_raises(fn ->
    assert_receive :done, 60000
    panic("expected")
  end)
end
test("passes if a caller sees the crash") do
  assert_raises(fn -> Till.fail(Till.start()) end)
end
test("passes if a monitor sees the crash") do
  Process.monitor(spawn(fn -> panic("expected") end))
  assert_receive (:down, _, _, "expected"), 60000
end
for n in 0..0 do
  test("the loop around it is empty") do
    assert(n > 0)
  end
end
"""


def test_check_that_had_no_effect_fails_its_test(tmp_path: Path) -> None:
    (tmp_path / "x.test.mpl").write_text(TESTS)
    events = [json.loads(line) for line in meshc_test(tmp_path, "--json").stdout.splitlines()]
    outcomes = [event for event in events if "test" in event and event["action"] != "run"]
    assert len(outcomes) == TESTS.count("test("), events[-1]
    for outcome in outcomes:
        messages = [failure["message"] for failure in outcome.get("failures", ())]
        expected = [] if outcome["test"].startswith("passes") else [True]
        assert [outcome["test"] in message for message in messages] == expected, outcome


@pytest.mark.parametrize(
    "text",
    [
        'test("x") do\n  assert false\nend\n',
        'assert(false)\ntest("x") do\nend\n',
        'test("x") do\n  1 == 2\n  ()\nend\n',
        'test("x") do\n  for n in [1] do\n    n > 1\n  end\nend\n',
        'describe("x") do\n  teardown do\n  end\n  teardown do\n  end\nend\ntest("y") do\nend\n',
        'test("x") do\n  let id = 1\n  assert_receive id\nend\n',
    ],
)
def test_check_without_an_effect_is_a_compile_error(text: str) -> None:
    errors = [each.code for each in reported({"x.test.mpl": text}) if each.severity == "error"]
    assert errors == ["E0091"]


def test_filter_that_selects_no_test_is_an_error(tmp_path: Path) -> None:
    out = output_of(tmp_path, 'test("tea") do\nend\n', "-k", "tee")
    assert out == "x.test.mpl\nstatus 1\nerror: No test has `tee` in its name.\n"


def test_directory_without_test_files_is_an_error(tmp_path: Path) -> None:
    assert meshc_test(tmp_path).returncode == 1


def test_failed_test_that_no_longer_exists_is_forgotten(tmp_path: Path) -> None:
    root, file = str(tmp_path), str(tmp_path / "x.test.mpl")
    failure = results.FileResult(file, tests=[results.TestResult("old", 0, ["no"])])
    save_failed(root, [failure], is_partial=False)
    save_failed(root, [results.FileResult(file)], is_partial=True)
    assert load_failed(root) == {file: ["old"]}
    save_failed(root, [results.FileResult(file)], is_partial=False)
    assert load_failed(root) == {}


@pytest.mark.parametrize(("name", "is_reached"), [("7 (cents)", True), ("7 cents", False)])
def test_sometimes_with_a_computed_name_is_matched(name: str, is_reached: bool) -> None:
    result = results.FileResult("", tests=[results.TestResult("", 0, [], sometimes_names=[name])])
    error = unreached_error(InputFile("a.mpl", "a.mpl", SOMETIMES.encode()), [result])
    assert error is None if is_reached else str(error).endswith("the Sim.sometimes on line 2")


@pytest.mark.slow
def test_sometimes_must_be_reached_if_all_its_tests_have_run(tmp_path: Path) -> None:
    empty = 'test("x") do\nend\n'
    write_files(tmp_path, MAIN | {"till.mpl": SOMETIMES, "a.test.mpl": empty, "b.test.mpl": empty})
    done = meshc_test(tmp_path)
    assert (done.returncode, "NEVER REACHED: till.mpl\n" in done.stdout) == (1, True)
    for options in ["a.test.mpl"], ["-k", "x"], ["--sim-seeds", "1"], ["--sim-seed", "1"]:
        assert meshc_test(tmp_path, *options).returncode == 0
    (tmp_path / "a.test.mpl").write_text(SOMETIMES + empty)
    assert "NEVER REACHED: a.test.mpl\n" in meshc_test(tmp_path, "a.test.mpl").stdout
    reaching = 'import Till\ntest("x") do\n  Sim.run(1, fn -> Till.pay(1) end)\nend\n'
    (tmp_path / "a.test.mpl").write_text(reaching)
    assert meshc_test(tmp_path).returncode == 0


@pytest.mark.parametrize(
    ("text", "changed"), [("import Gone\n", "gone.mpl"), ('let new = Sim.build(".")\n', "main.mpl")]
)
def test_watch_reruns_a_test_whose_program_has_changed(
    tmp_path: Path, text: str, changed: str
) -> None:
    write_files(tmp_path, MAIN | {"x.test.mpl": text})
    depends = depending(
        project_modules(str(tmp_path)), {canonical(str(tmp_path / changed))}, ModuleStore()
    )
    assert depends(str(tmp_path / "x.test.mpl"))


def test_snapshot_of_an_iterator_is_an_error() -> None:
    with pytest.raises(Panic, match="cannot record an iterator"):
        take_snapshot((1, Iter(iter([1]))))
