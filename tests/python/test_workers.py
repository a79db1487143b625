"""End-to-end tests of the worker processes that run the Python calls of steps."""

import os
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from time import monotonic, sleep

import pytest

from meshrt.process.core.test_mode import TEST_MODE
from meshrt.python.workers.calls import uses_workers
from meshrt.system.os_processes import read_text
from meshrt.system.run_mode import RUN_MODE
from tests.support import forking

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="the tests read /proc")

PRELUDE = """
@python("tasks.run") fn python(name :: String) -> String ! String
@python("tasks.run", :process) fn exclusive(name :: String) -> String ! String

fn text(result :: Result<String, String>) -> String do
  case result do
    Ok(value) -> value
    Err(error) -> "Err ${error}"
  end
end

@step(retries: 0) fn plain(name :: String) -> String = text(python(name))
@step(retries: 0, timeout: 500) fn timed(name :: String) -> String = text(python(name))
@step(retries: 0, timeout: 500) fn own(name :: String) -> String = text(exclusive(name))
@step(retries: 0) fn in_job(name :: String) -> String do
  text(Job.await(Job.async(fn -> text(python(name)) end)))
end

@workflow fn flow(step :: String, name :: String) -> String do
  case step do
    "timed" -> timed(name)
    "own" -> own(name)
    "in_job" -> in_job(name)
    _ -> plain(name)
  end
end

fn start(step :: String, name :: String) = Workflow.start("${step} ${name}", flow, step, name)

fn show(run :: Run<String>) do
  case Workflow.await(run, 100000) do
    Ok(value) -> println(value)
    Err(error) -> println("${error}")
  end
end
"""


class Project:
    """A project with `workers/tasks.py`, which runs with one shared worker."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.processes: list[subprocess.Popen[str]] = []
        shutil.copy(Path(__file__).with_name("workers") / "tasks.py", root)
        (root / "notes").touch()

    def write(self, main: str, definitions: str = "") -> None:
        (self.root / "main.mpl").write_text(f"{PRELUDE}{definitions}\nfn main() do\n{main}\nend\n")

    def start(self, *command: str, **variables: str) -> subprocess.Popen[str]:
        process = forking.Popen(
            command or (*forking.meshc_with({}), "run", "."),
            cwd=self.root,
            env={**os.environ, "MESH_CORES": "1", "MESH_STORE": "sqlite:store.db", **variables},
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )
        self.processes.append(process)
        return process

    def run(self, main: str, definitions: str = "", **variables: str) -> list[str]:
        self.write(f"{main}\nexit(0)", definitions)
        process = self.start(**variables)
        output, errors = process.communicate(timeout=120)
        assert process.returncode == 0 and "meshrt" not in errors, errors
        return output.splitlines()

    def notes(self) -> list[str]:
        return (self.root / "notes").read_text().split()

    def pids(self) -> list[int]:
        return [int(note) for note in self.notes() if note.isdecimal()]


@pytest.fixture
def project(tmp_path: Path) -> Iterator[Project]:
    project = Project(tmp_path)
    yield project
    for process in project.processes:
        process.kill()
        process.communicate()
    until(lambda: not any(map(is_running, project.pids())))


def until(condition: Callable[[], object]) -> None:
    deadline = monotonic() + 60
    while not condition():
        assert monotonic() < deadline
        sleep(0.01)


def is_running(pid: int) -> bool:
    return read_text(f"/proc/{pid}/stat").rpartition(") ")[2][:1] not in ("", "Z")


@pytest.mark.slow
def test_idle_worker_returns_its_memory_and_keeps_its_state(project: Project) -> None:
    main = """
        println(text(exclusive("thread_variables")))
        let pid = text(exclusive("fragment"))
        length("x".repeat(60000000))
        while File.read("/proc/${pid}/statm").unwrap().split(" ")[1].to_int().unwrap() > 20000 do
          Timer.sleep(20)
        end
        println(text(exclusive("kept")))
        """
    definition = '@python("len", :process) fn length(text :: String) -> Int'
    variables = {"OMP_NUM_THREADS": "", "MKL_NUM_THREADS": "3", "BLIS_NUM_THREADS": ""}
    assert project.run(main, definition, **variables) == ["1 3 1", "200"]


def test_ordinary_python_works_in_a_worker(project: Project) -> None:
    shared, again, own, *lines = project.run(
        """
        show(start("plain", "pid"))
        show(start("in_job", "pid"))
        println(text(exclusive("pid")))
        for name in ["fail", "leave", "ordinary"] do show(start("plain", name)) end
        for name in ["meet_threads", "meet_tasks", "meet_offloaded"] do
          println("${Job.map(List.repeat(name, 64), fn n -> plain(n) end).uniq()}")
        end
        println("${double("x".repeat(3000000)).length()}")
        """,
        '@step @python("text * 2") fn double(text :: String) -> String',
    )
    assert shared == again and len({int(shared), int(own), project.processes[0].pid}) == 3
    assert lines[:2] == ["Err ValueError: no", "Err SystemExit: 3"]
    assert lines[2:] == [f"7 -15 '' {sys.prefix}", *["[Ok(met)]"] * 3, "6000000"]
    assert "atexit" in project.notes() and (project.root / "unflushed").read_text() == "data"


@pytest.mark.slow
def test_call_may_close_its_loop_fork_and_replace_its_output(project: Project) -> None:
    # These share a program, because each start of the workers' fork server takes half a second.
    loops = 'println(plain("close_loop"))\nprintln(text(exclusive("close_loop")))\n' * 2
    others = 'println(plain("interrupt_child"))\nprintln(plain("wrap_output"))'
    lines = project.run(loops + others)
    assert lines[:4] == ["ran"] * 4, "a call inherits a closed event loop"
    assert lines[4] == "42", "a forked child cannot catch an interrupt"
    assert lines[5:] == ["printed", "returned"], "the new output is not flushed after the call"


@pytest.mark.slow
def test_record_of_the_root_logger_names_the_run(project: Project) -> None:
    project.write(
        'Workflow.await(Workflow.start("a", warned), 100000)\nexit(0)',
        """
        @step @python("logging.warning('careful')") fn warn()
        @workflow fn warned() = warn()
        """,
    )
    assert "careful workflow=warned workflow_run=a" in project.start().communicate(timeout=60)[1]


@pytest.mark.parametrize(
    ("step", "name", "cause"),
    [
        pytest.param(
            "plain", "segfault", "SIGSEGV (Segmentation fault) in segfault at", id="crash"
        ),
        pytest.param("in_job", "exit_beside_child", "with status 9", marks=pytest.mark.slow),
        pytest.param("timed", "backtrack", "within 500 ms", marks=pytest.mark.slow),
        pytest.param("plain", "grow", "MESH_WORKER_MAX_MB", marks=pytest.mark.slow),
    ],
)
def test_lost_worker_blocks_only_the_guilty_run(
    project: Project, step: str, name: str, cause: str
) -> None:
    good, bad = project.run(
        f"""
        let good = start("in_job", "victim")
        let _ = wait_for("victim")
        let bad = start("{step}", "{name}")
        show(good)
        show(bad)
        """,
        '@step @python("tasks.wait_for") fn wait_for(text :: String)',
        MESH_WORKER_MAX_MB="80",
    )
    assert good == "survived" and bad.startswith("Blocked") and cause in bad
    assert project.notes().count("victim") == project.notes().count(name) == 2


@pytest.mark.slow
@pytest.mark.parametrize("step", ["timed", "own"])
def test_timeout_stops_the_worker_and_its_children(project: Project, step: str) -> None:
    project.write(f'show(start("{step}", "hang"))\nTimer.sleep(600000)')
    process = project.start()
    assert process.stdout is not None and "within 500 ms" in process.stdout.readline()
    assert project.pids()
    until(lambda: not any(map(is_running, project.pids())))


@pytest.mark.slow
def test_timeout_cancels_a_task_and_excludes_the_import(project: Project) -> None:
    with (project.root / "tasks.py").open("a") as file:
        file.write("time.sleep(0.7)\n")
    first, second = project.run(
        'show(start("timed", "pid"))\nshow(start("timed", "sleep"))\nwait_for("cancelled")',
        '@step @python("tasks.wait_for") fn wait_for(text :: String)',
    )
    assert first.isdecimal() and "within 500 ms" in second


@pytest.mark.slow
def test_blocked_loop_repeats_no_step_and_is_reported(project: Project) -> None:
    project.write(
        """
        let thread = start("plain", "beside_block")
        wait_for("beside_block")
        let task = Workflow.start("task", patient_flow)
        wait_for("await_block")
        let blocker = start("plain", "block_loop")
        for run in [thread, task, blocker] do show(run) end
        exit(0)
        """,
        """
        @step @python("tasks.wait_for") fn wait_for(text :: String)
        @step(retries: 0, timeout: 3000) fn patient() -> String = text(python("await_block"))
        @workflow fn patient_flow() -> String = patient()
        """,
    )
    process = project.start()
    assert process.stderr is not None
    warning = next(line for line in process.stderr if "blocks the asyncio loop" in line)
    assert "`block_loop` at" in warning and "tasks.py:" in warning
    # The block must outlast the timeout of the other task, and the patience with a silent worker.
    sleep(5)
    with (project.root / "notes").open("a") as file:
        file.write("outside\n")
    assert process.communicate(timeout=60)[0].split() == ["threaded", "awaited", "blocked"]
    assert len(project.notes()) == len(set(project.notes()))


@pytest.mark.slow
def test_rate_grants_no_permit_while_calls_wait_for_their_import(project: Project) -> None:
    # The import takes over two periods, and then counts the attempts that have begun.
    (project.root / "cold.py").write_text(
        "import tasks, time\n"
        "time.sleep(2.5 * (tasks.count('begun') > 0))\n"
        "begun = tasks.count('begun').__int__\n"
    )
    lines = project.run(
        """
        let runs = for n in 0..6 do Workflow.start("${n}", job) end
        show(runs[0])
        """,
        """
        @python("cold.begun") fn begun() -> Int
        @step(rate: 1) fn limited() -> String do
          File.append("notes", "begun\\n").unwrap()
          "${begun()}"
        end
        @workflow fn job() -> String = limited()
        """,
    )
    assert lines == ["1"]


@pytest.mark.slow
def test_workers_and_their_children_exit_with_a_killed_node(project: Project) -> None:
    project.write('show(start("plain", "hold_gil"))')
    process = project.start()
    until(lambda: "holding" in project.notes())
    process.kill()
    until(lambda: not any(map(is_running, project.pids())))


@pytest.mark.slow
def test_step_finishes_if_all_os_processes_get_sigterm(project: Project) -> None:
    project.write('show(start("plain", "drain"))')
    process = project.start()
    until(lambda: "draining" in project.notes())
    for pid in [*project.pids(), process.pid]:
        os.kill(pid, signal.SIGTERM)
    with (project.root / "notes").open("a") as file:
        file.write("signalled\n")
    process.communicate(timeout=60)
    assert project.notes().count("drain") == project.notes().count("drained") == 1


@pytest.mark.slow
def test_exception_with_a_broken_getattr_is_reported(project: Project) -> None:
    lines = project.run('show(start("plain", "fail_without_attributes"))')
    assert lines == ["Err ResponseError: no"]


@pytest.mark.slow
def test_signal_handler_can_print_during_a_long_message(project: Project) -> None:
    assert "printed" in project.run('println(text(exclusive("print_among_signals")))')


@pytest.mark.slow
def test_forked_child_exits_when_it_leaves_the_call(project: Project) -> None:
    assert project.run('show(start("plain", "fork_children"))') == ["[3, 1, 0]"]


@pytest.mark.slow
def test_fork_server_is_replaced(project: Project) -> None:
    assert project.run('show(start("plain", "kill_fork_server"))') == ["survived"]


@pytest.mark.slow
def test_failed_setup_blocks_the_run_with_its_error(project: Project) -> None:
    manifest = '[package]\nname = "app"\nversion = "1.0.0"\n[python]\nsetup = "boot.start"\n'
    (project.root / "mesh.toml").write_text(manifest)
    # Only two calls succeed, which are those of the check at the start and of the node.
    boot = "import os\ndef start():\n    os.mkdir('second' if os.path.exists('first') else 'first')"
    (project.root / "boot.py").write_text(boot)
    [line] = project.run('show(start("plain", "pid"))')
    assert line.startswith("Blocked") and "boot.start" in line and "FileExistsError" in line


@pytest.mark.slow
@pytest.mark.parametrize("mode", ["auto", "never"])
def test_built_program_uses_workers_unless_they_are_disabled(project: Project, mode: str) -> None:
    project.write('println("${pid()}")', '@python("os.getpid", :process) fn pid() -> Int')
    (project.root / "tasks.py").write_text("run = str\n")
    project.start(*forking.meshc_with({}), "build", ".", "-o", "app").communicate(timeout=60)
    process = project.start(sys.executable, "app", MESH_WORKERS=mode)
    assert (int(process.communicate(timeout=60)[0]) == process.pid) == (mode == "never")


@pytest.mark.slow
def test_worker_starts_with_the_environment_of_its_node(project: Project) -> None:
    lines = project.run(
        "change()\nprintln(state())",
        """
        @step @python("os.getenv('DRY_RUN', '') + os.getcwd()") fn state() -> String
        @python("os.environ.update(DRY_RUN='yes') or os.chdir('/')") fn change()
        """,
    )
    assert lines == ["yes/"]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["overlap", "overlap_offloaded"])
def test_retry_waits_until_the_overdue_call_is_gone(project: Project, name: str) -> None:
    lines = project.run(
        'start("plain", "neighbour")\nshow(Workflow.start("a", retried))',
        f"""
        @step(retries: 1, timeout: 500) fn twice() -> String = text(python("{name}"))
        @workflow fn retried() -> String = twice()
        """,
    )
    assert lines == ["False"] and project.notes().count("neighbour") == 1


@pytest.mark.parametrize(("mode", "warnings"), [("auto", 1), ("never", 0)])
def test_exclusive_call_in_a_thread_warns_once(project: Project, mode: str, warnings: int) -> None:
    (project.root / "main.mpl").write_text("fn main() = ()\n")
    (project.root / "pid.test.mpl").write_text(
        '@python("os.getpid", :process) fn pid() -> Int\n'
        'test("twice") do\n  assert(pid() == pid())\nend\n'
    )
    process = project.start(*forking.meshc_with({}), "test", "pid.test.mpl", MESH_WORKERS=mode)
    output = "".join(process.communicate(timeout=60))
    assert process.returncode == 0 and output.count("`pid` has the option :process") == warnings


@pytest.mark.parametrize(
    ("flag", "mode", "expected"),
    [
        ("", "auto", True),
        ("", "never", False),
        ("test", "auto", False),
        ("test", "always", True),
        ("host", "auto", False),
        ("debugger", "auto", False),
        ("simulation", "always", False),
    ],
)
def test_only_a_standalone_program_uses_workers_by_default(
    monkeypatch: pytest.MonkeyPatch, flag: str, mode: str, expected: bool
) -> None:
    monkeypatch.setenv("MESH_WORKERS", mode)
    monkeypatch.setattr(TEST_MODE, "is_active", flag == "test")
    monkeypatch.setattr(RUN_MODE, "is_standalone", flag != "host")
    monkeypatch.setattr(RUN_MODE, "is_debugged", flag == "debugger")
    monkeypatch.setattr(RUN_MODE, "is_simulated", flag == "simulation")
    assert uses_workers() == expected
