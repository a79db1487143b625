"""The pytest plugin, tested by running pytest in a subprocess."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.python.pytest_runs import run
from tests.support.project_files import write_files

pytestmark = pytest.mark.slow

FILES = {
    "main.mpl": """\
pub fn gross(net :: Int) -> Int = net * 119 / 100

actor adder() do
  receive do
    (who, n) -> answer(who, n)
  end
end

fn answer(who :: Pid<Int>, n :: Int) = send(who, n + 1)

pub fn far(node :: String) -> Pid<(Pid<Int>, Int)> = Node.spawn(node, adder)

fn main() = println("${gross(100)}")
""",
    "x.test.mpl": """\
describe("rounding") do
  test("goes down") do
    println("down")
    assert_eq(199 / 100, 1)
  end

  test("is exact") do
    println("exact")
    assert_eq(199 / 100, 2)
  end
end

""",
    "test_x.py": """\
from pathlib import Path

import meshc.importer

shop = meshc.importer.install(Path(__file__).parent, "shop")


def test_gross():
    assert shop.gross(100) == 119


def test_cluster(mesh, mesh_cluster):
    first, second = mesh_cluster.start(Path(__file__).parent, 2)
    assert mesh_cluster.nodes() == [first, second]
    inbox = mesh.Inbox()
    shop.far(second).send((inbox.pid, 4))
    assert inbox.get(60_000) == 5
    mesh_cluster.kill(first)
    assert mesh_cluster.nodes() == [second]
    mesh_cluster.cut(second)
    assert mesh_cluster.nodes() == []
""",
}


@pytest.fixture
def project(tmp_path: Path) -> Path:
    return write_files(tmp_path, FILES)


def test_python_tests_and_mesh_tests_run_together(project: Path) -> None:
    output = run(project, "-v", autoload=True)
    for line in (
        "test_x.py::test_gross PASSED",
        "test_x.py::test_cluster PASSED",
        "x.test.mpl::rounding > goes down PASSED",
        "x.test.mpl::rounding > is exact FAILED",
        "x.test.mpl:9: assert_eq failed\n  left:  1\n  right: 2\n",
        "1 failed, 3 passed",
    ):
        assert line in output, output


ENTITIES = {
    "main.mpl": """\
@entity service Counter do
  fn init(_key :: Int) = 0

  call Next() :: Int do |count|
    (count + 1, count + 1)
  end
end

fn main() = ()
""",
    "test_x.py": """\
from pathlib import Path

import meshc.importer
import pytest

app = meshc.importer.install(Path(__file__).parent, "app")


@pytest.mark.parametrize("repetition", range(2))
def test_alone(mesh, repetition):
    assert app.Counter.next(1) == 1


def test_cluster(mesh_cluster):
    mesh_cluster.start(Path(__file__).parent)
    assert [app.Counter.next(key) for key in range(20)] == [1] * 20
""",
}


def test_each_test_has_its_own_entity_store(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    # A stall of the machine must not get a node evicted.
    monkeypatch.setenv("MESH_LEASE_MS", "600000")
    output = run(write_files(tmp_path, ENTITIES))
    assert "3 passed" in output, output
    assert not list(tmp_path.rglob("store.db"))


def test_only_selected_tests_run(project: Path) -> None:
    output = run(project, "-s", "-k", "goes")
    assert "\ndown\n" in output
    assert "\nexact\n" not in output
    assert "1 passed, 3 deselected" in output


def test_tests_generated_by_a_loop_are_one_item(project: Path) -> None:
    (project / "cases.test.mpl").write_text(
        """for n in [1, 2, 3] do
  test("case ${n}") do
    assert(n < 2)
  end
end
test("other") do
  assert(true)
end
"""
    )
    output = run(project, "-v", "cases.test.mpl")
    assert "cases.test.mpl::case ${n} FAILED" in output
    assert "cases.test.mpl:3: assert failed: n < 2\n" * 2 in output
    assert "cases.test.mpl::other PASSED" in output


def test_file_runs_only_once_with_several_xdist_workers(project: Path) -> None:
    log = project / "log"
    (project / "x.test.mpl").write_text(
        f'let _ = File.append("{log}", "run\\n")\n'
        + "".join(f'test("{n}") do\n  assert({n} < 5)\nend\n' for n in range(6))
    )
    output = run(project, "-n2", "x.test.mpl")
    assert "1 failed, 5 passed" in output
    assert log.read_text() == "run\n"


def test_compile_errors_are_reported_without_a_traceback(project: Path) -> None:
    (project / "x.test.mpl").write_text('test("a") do\n  assert(1 +)\nend\n')
    (project / "y.test.mpl").write_text('test("a") do\n  assert(1)\nend\n')
    output = run(project, "x.test.mpl", "y.test.mpl", "--continue-on-collection-errors")
    assert "x.test.mpl:2:13" in output
    assert "COMPILE ERROR: Compilation failed due to errors above." in output
    assert "Traceback" not in output


def test_plugin_imports_the_compiler_lazily(tmp_path: Path) -> None:
    (tmp_path / "test_a.py").write_text(
        "import sys\n\n\ndef test_a():\n"
        "    loaded = {m for m in sys.modules if m.startswith(('meshrt.', 'meshc.'))}\n"
        "    assert {m for m in loaded if 'pytest' not in m} == "
        "{'meshc.sim_options', 'meshrt.system', 'meshrt.system.settings', "
        "'meshrt.system.connect_policy'}\n"
    )
    assert "1 passed" in run(tmp_path)


TIMED_OUT = {
    "main.mpl": "fn main() = ()\n",
    "x.test.mpl": """\
@python("os.kill(os.getppid(), signal.SIGUSR1)", :here) fn time_out()

test("hangs") do
  time_out()
  Timer.sleep(30000)
end
""",
    "conftest.py": """\
import os, signal, pytest

signal.signal(signal.SIGUSR1, lambda *_: pytest.fail("too slow"))

def pytest_unconfigure():
    try:
        os.waitpid(-1, os.WNOHANG)
    except ChildProcessError:
        print("no child is left")
""",
}


def test_a_timeout_kills_the_process_of_a_test_file(tmp_path: Path) -> None:
    write_files(tmp_path, TIMED_OUT)
    command = [sys.executable, "-m", "pytest", "-q"]
    done = subprocess.run(
        command, cwd=tmp_path, capture_output=True, text=True, timeout=120, check=False
    )
    assert "too slow" in done.stdout
    assert "no child is left" in done.stdout


def test_errors_outside_the_tests_of_a_file_are_failures(project: Path) -> None:
    (project / "x.test.mpl").write_text('fn main() = panic("no tea")\n')
    (project / "y.test.mpl").write_text("fn main() = ()\n")
    (project / "z.test.mpl").write_text('for n in [1, 0] do\n  test("${1 / n}") do\n  end\nend\n')
    output = run(project, "-v", "x.test.mpl", "y.test.mpl", "z.test.mpl")
    assert "y.test.mpl::main PASSED" in output
    assert "2 failed, 1 passed" in output


def test_invalid_setting_fails_only_the_tests_that_use_mesh(
    project: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (project / "test_x.py").write_text("def test_a(): pass\ndef test_b(mesh): pass\n")
    monkeypatch.setenv("MESH_NODES", "5000")
    output = run(project)
    assert "2 failed, 1 passed, 1 error" in output
    assert "MESH_NODES must be" in output


def test_failed_cast_between_entities_fails_a_python_test(tmp_path: Path) -> None:
    handlers = '    Counter.fail(0)\n    (0, 1)\n  end\n  cast Fail() do |_|\n    panic("lost")'
    main = ENTITIES["main.mpl"].replace("    (count + 1, count + 1)", handlers)
    output = run(write_files(tmp_path, ENTITIES | {"main.mpl": main}), "-k", "alone")
    assert "a stored cast or timer failed" in output and "2 errors" in output, output


@pytest.mark.parametrize("options", [[], ["-n2"]], ids=["serial", "xdist"])
def test_sometimes_that_no_file_reaches_is_a_failure(tmp_path: Path, options: list[str]) -> None:
    files = dict.fromkeys(["a.test.mpl", "b.test.mpl"], 'test("x") do\nend\n')
    files |= {"main.mpl": "fn main() = ()\n", "till.mpl": 'pub fn f() = Sim.sometimes("a", true)\n'}
    assert "till.mpl: NEVER REACHED" in run(write_files(tmp_path, files), *options)
    assert "= 1 passed =" in run(tmp_path, "a.test.mpl")
