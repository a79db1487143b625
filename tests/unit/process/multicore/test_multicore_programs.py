"""End-to-end tests of multicore jobs.

Results must be the same as on one core, even if workers crash or cannot start.
"""

import os
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from time import monotonic, sleep

import pytest

from tests.support import forking
from tests.support.tiers import slow

ROOT = Path(__file__).parents[4]
PROGRAMS = ROOT / "tests/programs/actors/cores"

# `place()` returns the ID of the OS process in which it is called.
PRELUDE = """
fn work(n) when n < 2 = n
fn work(n) = work(n - 1) + work(n - 2)

fn forever(n :: Int) -> Int = forever(n + 1)

fn place() -> String do
  File.read("/proc/self/stat").unwrap().split(" ").head()
end

fn places(count :: Int) -> List<String> do
  Job.map(List.repeat(21, count), fn n -> (work(n), place()) end)
    |> List.map(fn found -> Tuple.second(found.unwrap()) end)
    |> List.uniq()
end

# The workers, when both are at work.
fn workers() -> List<String> do
  let found = places(20).filter(fn each -> each != place() end)
  if found.length() == 2 do found else workers() end
end
"""

NEEDS_PROC = pytest.mark.skipif(not Path("/proc/self/stat").exists(), reason="programs read /proc")
pytestmark = [pytest.mark.slow, NEEDS_PROC]

Start = Callable[..., subprocess.Popen[str]]


@pytest.fixture
def start(tmp_path: Path) -> Iterator[Start]:
    """Return a function that starts a program, on two cores by default. Kill it at teardown."""
    started: list[subprocess.Popen[str]] = []

    def start(
        source: str,
        cores: int = 2,
        command: tuple[str, ...] = (),
        constants: dict[str, object] | None = None,
    ) -> subprocess.Popen[str]:
        file = tmp_path / "program.mpl"
        file.write_text(PRELUDE + source)
        run = command or (*forking.meshc_with(constants or {}), "run", str(file))
        process = forking.Popen(
            run,
            cwd=ROOT,
            env={**os.environ, "MESH_CORES": str(cores)},
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )
        started.append(process)
        return process

    yield start
    for process in started:
        process.kill()
        process.communicate()


def printed(process: subprocess.Popen[str]) -> list[str]:
    """Return the program's output lines, asserting that it exits with 0 and stderr is empty."""
    output, errors = process.communicate(timeout=60)
    assert errors == ""
    assert process.returncode == 0
    return output.splitlines()


@pytest.mark.parametrize(
    "program",
    [PROGRAMS / "modules", *slow(*sorted(PROGRAMS.glob("*.mpl")))],
    ids=lambda path: path.stem,
)
def test_output_is_independent_of_core_count(program: Path) -> None:
    seen = []
    for cores in ("1", "2", "5"):
        done = forking.run(
            [sys.executable, "-m", "meshc", "run", program.name],
            cwd=program.parent,
            env={**os.environ, "MESH_CORES": cores},
            capture_output=True,
            text=True,
            timeout=60,
        )
        seen.append((done.returncode, done.stdout, sorted(done.stderr.splitlines())))
    assert seen[0] == seen[1] == seen[2]


def test_jobs_run_in_worker_processes(start: Start) -> None:
    source = """
fn main() do
  println("${workers().contains(place())}")
  let jobs = (0..50).to_list().map(fn n -> Job.async(fn -> (work(20 + n % 2), place()) end) end)
  let found = jobs.map(fn job -> Tuple.second(Job.await(job).unwrap()) end).uniq()
  println("${workers().filter(fn each -> found.contains(each) end).length()}")
end
"""
    assert printed(start(source)) == ["false", "2"]


def test_single_core_starts_no_workers(start: Start) -> None:
    source = 'fn main() do println("${places(40) == [place()]}") end'
    assert printed(start(source, cores=1)) == ["true"]


def test_jobs_with_side_effects_run_locally(start: Start) -> None:
    source = """
fn main() do
  workers()
  let boss = self()
  let found = Job.map(List.repeat(20, 20), fn n -> tell(boss, work(n)) end)
  println("${found.uniq() == [Ok(place())]}")
end
fn tell(boss, n) do
  send(boss, n)
  place()
end
"""
    assert printed(start(source)) == ["true"]


def test_built_executable_uses_workers(start: Start, tmp_path: Path) -> None:
    source = 'fn main() do println("${workers().length()}") end'
    start(source).communicate()
    forking.run(
        [sys.executable, "-m", "meshc", "build", str(tmp_path / "program.mpl")],
        cwd=ROOT,
        check=True,
        capture_output=True,
    )
    assert printed(start(source, command=(str(tmp_path / "program"),))) == ["2"]


def test_idle_workers_exit(start: Start) -> None:
    source = """
fn wait_for_end(pid :: String) do
  case File.read("/proc/${pid}/stat") do
    Ok(_) ->
      Timer.sleep(5)
      wait_for_end(pid)
    Err(_) -> ()
  end
end
fn main() do
  let before = workers()
  before.map(wait_for_end)
  println("${workers().filter(fn each -> before.contains(each) end)}")
end
"""
    constants = {"meshrt.process.multicore.driver._IDLE": 0.05}
    assert printed(start(source, constants=constants)) == ["[]"]


def test_jobs_run_locally_if_workers_cannot_start(start: Start) -> None:
    source = """
fn main() do
  println("${places(200) == [place()]}")
  println("${(0..200).to_list().map(fn n -> Job.async(fn -> work(20) + n end) end).map(fn job -> \
Job.await(job) end).last()}")
end
"""
    constants = {"meshrt.process.multicore.fork_server._COMMAND": "raise SystemExit"}
    assert printed(start(source, constants=constants)) == ["true", "Ok(6964)"]


def test_jobs_of_killed_workers_are_retried(start: Start) -> None:
    source = """
fn main() do
  let before = workers()
  let jobs = (0..8).to_list().map(fn n -> Job.async(fn -> work(25) + n end) end)
  Timer.sleep(20)
  Command.run("kill", ["-9"] ++ before).unwrap()
  println("${jobs.map(fn job -> Job.await(job).unwrap() - work(25) end)}")
  println("${workers().filter(fn each -> before.contains(each) end)}")
end
"""
    assert printed(start(source)) == ["[0, 1, 2, 3, 4, 5, 6, 7]", "[]"]


def test_killing_a_job_stops_its_worker(start: Start) -> None:
    source = """
fn main() do
  workers()
  let jobs = (0..3).to_list().map(fn n -> Job.async(fn -> forever(n) end) end)
  println("${Job.await_timeout(jobs.last(), 100)}")
  jobs.map(fn job -> Process.exit(job, "kill") end)
  println("${jobs.map(fn job -> Job.await(job) end)}")
  println("${workers().length()}")
end
"""
    assert printed(start(source)) == [
        "Err(timeout)",
        "[Err(killed), Err(killed), Err(killed)]",
        "2",
    ]


def test_jobs_exit_with_their_owner(start: Start) -> None:
    source = """
actor owner(boss) do
  let _ = Job.map((0..10).to_list(), forever)
  send(boss, :never)
end
fn main() do
  workers()
  let pid = spawn(owner, self())
  Timer.sleep(100)
  Process.exit(pid, "kill")
  println("${workers().length()}")
end
"""
    assert printed(start(source)) == ["2"]


def test_pool_survives_random_kills_of_jobs_and_workers(start: Start) -> None:
    source = """
actor owner(endless) do
  let _ = Job.map((0..30).to_list(), fn n ->
    if n == endless do forever(n) else work(12 + n % 12) end
  end)
  ()
end

fn round(here :: String) do
  let found = places(Random.int(5..60))
  let killed = spawn(owner, Random.int(0..60))
  let jobs = (0..Random.int(1..30)).to_list().map(fn n -> Job.async(fn -> work(10 + n % 13) end) \
end)
  let endless = (0..Random.int(0..4)).to_list().map(fn n -> Job.async(fn -> forever(n) end) end)
  Timer.sleep(Random.int(0..30))
  let others = found.filter(fn each -> each != here end)
  if Random.int(0..3) == 0 and !others.is_empty() do
    Command.run("kill", ["-9", others.head()]).unwrap()
  end
  for job in endless ++ jobs.filter(fn _ -> Random.int(0..10) == 0 end) do
    Process.exit(job, "kill")
  end
  Process.exit(killed, "kill")
  for outcome in jobs.map(fn job -> Job.await(job) end) do
    case outcome do
      Ok(_) -> ()
      Err(reason) -> if reason != "killed" do println(reason) end
    end
  end
end

fn main() do
  for _ in 0..20 do round(place()) end
  println("${workers().length()}")
end
"""
    assert printed(start(source)) == ["2"]


def test_infinite_jobs_do_not_starve_short_jobs(start: Start) -> None:
    source = """
fn main() do
  workers()
  let endless = (0..6).to_list().map(fn n -> Job.async(fn -> forever(n) end) end)
  Timer.sleep(50)
  println("${Job.map([22, 23], work)} ${Job.await(Job.async(fn -> work(22) end))}")
end
"""
    assert printed(start(source)) == ["[Ok(17711), Ok(28657)] Ok(17711)"]


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM, signal.SIGKILL])
def test_workers_exit_when_the_program_is_killed(start: Start, number: signal.Signals) -> None:
    source = """
fn main() do
  println(String.join(workers(), " "))
  Job.map((0..10).to_list(), forever)
end
"""
    process = start(source)
    assert process.stdout is not None
    workers = process.stdout.readline().split()
    assert len(workers) == 2
    process.send_signal(number)
    _, errors = process.communicate(timeout=30)
    assert errors == ""
    due = monotonic() + 60
    while any(_is_running(pid) for pid in workers):
        assert monotonic() < due, "a worker is still running"
        sleep(0.005)


def _is_running(pid: str) -> bool:
    try:
        return Path(f"/proc/{pid}/stat").read_text().split()[2] != "Z"
    except FileNotFoundError, ProcessLookupError:
        return False
