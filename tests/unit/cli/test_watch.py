"""The file watcher, and `meshc run --watch`."""

import json
import os
import py_compile
import re
import signal
from pathlib import Path

import pytest

from meshc.cli import main
from meshc.cli.file_watcher import FileWatcher, polling_interval
from tests.support.free_ports import consecutive_ports
from tests.support.project_files import write_files
from tests.unit.cli.commands import meshc
from tests.unit.cli.watching import read_until, save, watching

MANIFEST = '[package]\nname = "app"\nversion = "1"\n'
KEPT = "The previous program keeps running."

# Each file `go` starts a run, whose step imports `prices` and `rates` only then.
SERVER = """\
@python("prices.price", :process)
fn price() -> Int

@step(retries: 0)
fn quote() -> Int = price()

@workflow
fn order() -> Int = quote()

fn serve() do
  if File.exists("go") do
    let _ = File.delete("go")
    println("price ${Workflow.await(Workflow.start(Crypto.uuid4(), order), 60000)}")
  end
  Timer.sleep(20)
  serve()
end

fn main() do
  println("ready")
  serve()
end
"""
PRICES = "def price():\n    import rates\n    return rates.RATE\n"

SLEEPER = """\
@python("helper.greet")
fn greet() -> String

fn main() do
  println("${greet()} ${Env.args()}")
  Timer.sleep(600000)
end
"""
HELPER = 'def greet():\n    return "hello"\n'


def watched(path: Path, root: Path) -> list[str]:
    sources = FileWatcher(str(path), print).python_sources()
    return sorted(os.path.relpath(source, root) for source in sources)


def test_watcher_skips_environments_and_unrelated_directories(tmp_path: Path) -> None:
    ignored = "app/env/pyvenv.cfg app/env/a.py app/node_modules/a.py other/__init__.py lone.py"
    expected = ["app/tools/a.py", "far/b.py", "shop/__init__.py", "shop/deep/c.py", "tax.py"]
    files = dict.fromkeys([*ignored.split(), *expected], "") | {
        "app/mesh.toml": MANIFEST + '[python]\npath = [".."]\n',
        "app/main.mpl": '@python("shop.f")',
        "shop/deep/c.py": "import tax, link.b",
    }
    write_files(tmp_path, files)
    (tmp_path / "app/link").symlink_to(tmp_path / "far")
    (tmp_path / "far/link").symlink_to(tmp_path)
    assert watched(tmp_path / "app", tmp_path) == expected
    assert watched(tmp_path / "app/main.mpl", tmp_path) == expected[1:]


@pytest.mark.parametrize(
    ("scan", "interval"), [(0, 0.03), (0.002, 0.1), (0.02, 0.3), (1, 5)], ids=str
)
def test_polling_slows_down_with_the_cost_of_a_scan(scan: float, interval: float) -> None:
    assert polling_interval(scan) == pytest.approx(interval)


def test_burst_of_edits_is_one_change_and_drops_stale_bytecode(tmp_path: Path) -> None:
    write_files(tmp_path, dict.fromkeys(["edited.py", "gone.mpl", "same.py"], "A = 1"))
    edited = tmp_path / "edited.py"
    bytecode = py_compile.compile(str(edited))
    watcher = FileWatcher(str(tmp_path), print)
    status = edited.stat()
    save(edited, "A = 2")
    os.utime(edited, ns=(status.st_atime_ns, status.st_mtime_ns))
    save(tmp_path / "same.py", "A = 1")
    edits = [(tmp_path / "gone.mpl").unlink, (tmp_path / "new.py").touch, int]
    changed = watcher.wait(lambda _seconds: edits.pop(0)())
    assert sorted(map(os.path.basename, changed)) == ["edited.py", "gone.mpl", "new.py"]
    assert not os.path.exists(bytecode)


@pytest.mark.parametrize("option", ["--json", "--pdb", "--debug=1", "--profile=out"])
def test_incompatible_option_is_rejected(option: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["run", "--watch", option, "nowhere"]) == 2
    assert "cannot be used with --watch" in capsys.readouterr().err


def test_program_is_replaced_only_by_one_without_errors(tmp_path: Path) -> None:
    write_files(tmp_path, {"main.mpl": "fn main() = nonsense\n", "helper.py": HELPER})
    with watching(tmp_path, "run", {}, "main.mpl", "--", "-x") as running:
        assert "[E0004]" in read_until(running)
        save(tmp_path / "main.mpl", SLEEPER)
        assert "-x" in read_until(running, "hello")
        save(tmp_path / "helper.py", HELPER + "1 / 0\n")
        out = read_until(running)
        assert "Changed: helper.py\n" in out
        assert "line 3, in <module>" in out
        assert KEPT in out
        save(tmp_path / "helper.py", HELPER.replace("hello", "salut"))
        assert "Restarting.\nsalut" in read_until(running, "salut")
        running.kill()
        # The output has no EOF while the program is alive.
        running.communicate(timeout=60)


@pytest.mark.slow
def test_kept_program_survives_broken_python_and_manifest(tmp_path: Path) -> None:
    files = {"mesh.toml": MANIFEST, "main.mpl": SERVER, "prices.py": PRICES, "rates.py": "RATE = 1"}
    with watching(write_files(tmp_path, files), "run", {}, ".") as running:

        def price() -> str:
            (tmp_path / "go").touch()
            return read_until(running, "price ").splitlines()[-1]

        read_until(running, "ready")
        assert price() == "price Ok(1)"
        save(tmp_path / "rates.py", "RATE = (")
        assert "rates.py: SyntaxError" in read_until(running, KEPT)
        save(tmp_path / "mesh.toml", "nonsense")
        assert "[CFG0002]" in read_until(running, KEPT)
        save(tmp_path / "prices.py", "import missing_package")
        save(tmp_path / "rates.py", "RATE = int('x')")
        save(tmp_path / "mesh.toml", MANIFEST)
        read_until(running, "no Python package `missing_package`")
        save(tmp_path / "prices.py", PRICES)
        read_until(running, "ready")
        assert "Blocked" in price()
        running.terminate()
        assert running.wait(60) == 143
    runs = meshc("workflows", "list", "--status", "blocked", "--json", cwd=tmp_path).stdout
    shown = meshc("workflows", "show", "order", json.loads(runs)["runs"][0]["id"], cwd=tmp_path)
    assert re.findall(r'File ".*/(.*)"', shown.stdout) == ["prices.py", "rates.py"]


@pytest.mark.slow
def test_nodes_restart_and_continue_from_the_store(tmp_path: Path) -> None:
    source = """\
@entity service Counter do
  fn init(key :: String) -> Int = 0

  call Bump() :: Int do |state|
    (state + 1, 1)
  end
end

@workflow
fn slow() -> Int do
  let _ = Workflow.receive(go(), 600000)
  7
end

fn go() -> Signal<Int> = Signal.of("go")

fn main() do
  let _ = Node.start_from_env()
  let run = Workflow.start("a", slow)
  println("first ${Counter.bump("a")}")
end
"""
    write_files(tmp_path, {"main.mpl": source})
    environment = {"MESH_CLUSTER_PORT": str(consecutive_ports(2)[0])}
    with watching(tmp_path, "run", environment, "--nodes", "2", ".") as running:
        for _ in range(2):
            read_until(running, "first 1")
        finish = 'Workflow.signal(run, go(), 1)\n  println("then ${Workflow.await(run, 60000)}'
        save(tmp_path / "main.mpl", source.replace('println("first', finish))
        for _ in range(2):
            assert "then Ok(7)" in read_until(running, "then ")
        running.kill()
        running.communicate(timeout=60)


@pytest.mark.slow
def test_stuck_program_is_killed_at_the_deadline(tmp_path: Path) -> None:
    helper = "import os\ngreet = lambda: f'pid {os.getpid()}'\n"
    write_files(tmp_path, {"main.mpl": SLEEPER, "helper.py": helper})
    timeouts = {"MESH_WORKFLOW_DRAIN_MS": "0", "MESH_SHUTDOWN_TIMEOUT_MS": "1"}
    with watching(tmp_path, "run", timeouts, ".") as running:
        os.kill(int(read_until(running, "pid").split()[1]), signal.SIGSTOP)
        save(tmp_path / "main.mpl", "fn main() = exit(3)\n")
        out = read_until(running)
        assert "The shutdown timed out" in out
        assert "The program exited with status 3." in out


@pytest.mark.slow
def test_tests_run_the_edited_python_code(tmp_path: Path) -> None:
    test = SLEEPER.partition("fn main")[0] + 'test("a") do\n  println(greet())\nend\n'
    write_files(tmp_path, {"mesh.toml": MANIFEST, "a.test.mpl": test, "helper.py": HELPER})
    with watching(tmp_path, "test", {}) as running:
        assert "hello" in read_until(running)
        save(tmp_path / "helper.py", HELPER.replace("hello", "salut"))
        out = read_until(running)
        assert "Changed: helper.py\n" in out
        assert "salut" in out


@pytest.mark.slow
def test_port_that_an_import_binds_does_not_prevent_a_restart(tmp_path: Path) -> None:
    address = "127.0.0.1", consecutive_ports(1)[0]
    helper = f"import socket\nserver = socket.create_server({address})\ngreet = lambda: 'hello'\n"
    write_files(tmp_path, {"main.mpl": SLEEPER, "helper.py": helper})
    with watching(tmp_path, "run", {}, ".") as running:
        read_until(running, "hello")
        save(tmp_path / "helper.py", helper.replace("hello", "salut"))
        read_until(running, "salut")
