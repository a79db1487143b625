"""The systems of the workflow benchmark: finding, starting and measuring them."""

import os
import select
import shutil
import signal
import sqlite3
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from scripts.benchmarks.command import ROOT
from scripts.benchmarks.entities.__main__ import DURABLE
from scripts.benchmarks.remote.sides import Failed
from tests.support.conda_forge import INSTALL_DIR, programs
from tests.support.cpu_time import cpu_seconds
from tests.support.free_ports import free_ports
from tests.support.postgres import databases
from tests.support.postgres.server import temporary_server

PROGRAM = Path(__file__).with_name("workflows.mpl")

# The prefix of a command that can reach only its own loopback interface. Restate's server attempts
# an outbound request even with telemetry off.
_ISOLATED = [
    "unshare",
    "--net",
    "--map-root-user",
    "sh",
    "-c",
    'ip link set lo up && exec "$@"',
    "-",
]

# The seconds that a measurement may take, including the start of its system.
_TIMEOUT = 300.0


class Task(NamedTuple):
    """A workload. `workload.py` describes the fields after the title."""

    title: str
    mode: str
    steps: int
    callers: int


class Result(NamedTuple):
    """The elapsed milliseconds, CPU milliseconds and commits, divided by the number of runs."""

    time: float
    cpu: float
    commits: float | None


@dataclass(frozen=True, slots=True)
class Measure:
    """A running system. Calling it runs a task for about the given seconds, or raises `Failed`.

    Attributes:
        request: The function that runs a task, and returns the numbers of the system's reply.
        pids: The OS processes of the system and its store, without their descendants.
        commits: The function that counts the store's commits, or None.
    """

    request: Callable[[Task, float], list[int]]
    pids: tuple[int, ...]
    commits: Callable[[], int] | None

    def __call__(self, task: Task, seconds: float) -> Result:
        commits = self.commits() if self.commits else 0
        cpu = cpu_seconds(*self.pids)
        runs, microseconds = self.request(task, seconds)
        cpu = cpu_seconds(*self.pids) - cpu
        commits_per_run = (self.commits() - commits) / runs if self.commits else None
        return Result(microseconds / 1000 / runs, cpu * 1000 / runs, commits_per_run)


@dataclass(frozen=True, slots=True)
class System:
    """A system to measure.

    Attributes:
        name: Its name for `--system`. For a system other than Mesh, `a-b` runs the module `a_side`
            with the option `b`.
        store: "postgres", "sqlite", "redis", or the name of the system's own server program.
        packages: The Python packages that a system other than Mesh needs, with its own first.
    """

    name: str
    title: str
    store: str
    packages: tuple[str, ...] = ()

    @property
    def has_server(self) -> bool:
        """Whether it has a server of its own, which must be isolated."""
        return self.store not in ("postgres", "sqlite", "redis")

    def versions(self) -> list[str]:
        """Return its package's and server's versions. Raises `LookupError` if it cannot run."""
        code = "import sys, importlib.metadata as m; print(*map(m.version, sys.argv[1:]))"
        versions = _output([_peer_python(), "-c", code, *self.packages])
        if versions is None:
            raise LookupError(f"{_peer_python()} needs the packages: {' '.join(self.packages)}")
        if self.has_server and shutil.which(self.store) is None:
            raise LookupError(f"`{self.store}` is not on the PATH")
        if self.has_server and _output([*_ISOLATED, "true"]) is None:
            raise LookupError("`unshare` and `ip` cannot create a network namespace")
        server = _output([self.store, "--version"]) if self.has_server else None
        return [f"{self.packages[0]} {versions.split()[0]}", *(server or "").splitlines()[:1]]


def available(candidates: Iterable[System]) -> tuple[list[System], list[str]]:
    """Return the installed systems and their versions. Report the others."""
    systems, versions = [], []
    for system in candidates:
        try:
            versions += system.versions() if system.packages else []
            systems.append(system)
        except LookupError as reason:
            print(f"bench: skipping {system.title}: {reason}", file=sys.stderr)
    return systems, list(dict.fromkeys(versions))


SYSTEMS = {
    system.name: system
    for system in (
        System("postgres", "Mesh, PostgreSQL", "postgres"),
        System("sqlite", "Mesh, SQLite", "sqlite"),
        System("dbos", "DBOS", "postgres", ("dbos",)),
        System("client", "Mesh client, PostgreSQL", "postgres"),
        System("restate", "Restate", "restate-server", ("restate-sdk", "aiohttp", "granian")),
        System("temporal", "Temporal", "temporal", ("temporalio",)),
        System("temporal-local", "Temporal, local activities", "temporal", ("temporalio",)),
    )
}


def _peer_python() -> str:
    return os.environ.get("MESH_BENCH_WORKFLOWS_PYTHON", sys.executable)


def _output(command: list[str]) -> str | None:
    try:
        return subprocess.check_output(command, stderr=subprocess.DEVNULL, text=True, timeout=60)
    except OSError, subprocess.SubprocessError:
        return None


class Store(NamedTuple):
    """A URL or a folder, a count of its commits if there is one, and its server's process."""

    location: str
    commits: Callable[[], int] | None = None
    pids: tuple[int, ...] = ()


@contextmanager
def _redis(folder: str) -> Iterator[Store]:
    program = programs(["redis-server"], INSTALL_DIR / "redis") / "redis-server"
    (port,) = free_ports(1)
    options = f"--bind 127.0.0.1 --port {port} --appendonly yes --appendfsync always".split()
    with subprocess.Popen([program, *options], cwd=folder, stdout=subprocess.DEVNULL) as server:
        try:
            yield Store(f"redis://127.0.0.1:{port}", pids=(server.pid,))
        finally:
            server.kill()


@contextmanager
def temporary_store(kind: str) -> Iterator[Store]:
    """Run an empty store of the `kind` in `System.store`, which flushes each commit to disk."""
    if kind == "postgres":
        # A server for each system keeps their CPU times and their transactions apart.
        with temporary_server(**DURABLE) as server:
            control = databases.connect(server.url)

            def transactions() -> int:
                # Only a transaction that writes gets an id.
                result = control.exec_(b"SELECT pg_snapshot_xmax(pg_current_snapshot())")
                return int(result.get_value(0, 0))

            yield Store(server.url, transactions, (server.process.pid,))
        return
    with tempfile.TemporaryDirectory() as folder:
        if kind == "redis":
            with _redis(folder) as store:
                yield store
            return

        def commits() -> int:
            with closing(sqlite3.connect(f"{folder}/store.db")) as database:
                return database.execute("SELECT seq FROM _mesh_store_members").fetchone()[0]

        yield Store(f"sqlite:{folder}/store.db", commits) if kind == "sqlite" else Store(folder)


def peer_command(package: str, system: System, location: str) -> list[str]:
    """Return the command that runs the module of `package` for a system other than Mesh."""
    module, *options = system.name.split("-")
    command = [_peer_python(), "-m", f"{package}.{module}_side", location, *options]
    return [*_ISOLATED, *command] if system.has_server else command


def _command(system: System, location: str) -> list[str]:
    if system.packages:
        return peer_command(__package__, system, location)
    if system.name == "client":
        return [sys.executable, "-m", f"{__package__}.mesh_side"]
    return [sys.executable, "-m", "meshc", "run", str(PROGRAM)]


def _kill(process: subprocess.Popen[str]) -> None:
    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)


@contextmanager
def running(
    system: System, command: Callable[[System, str], list[str]] = _command
) -> Iterator[Measure]:
    """Start a system on an empty store, and kill its processes afterwards. Raises `Failed`.

    `command` takes the system and the location of its store, and returns the program to run.
    """
    with ExitStack() as stack:
        store = stack.enter_context(temporary_store(system.store))
        errors = stack.enter_context(tempfile.TemporaryFile("w+"))
        process = subprocess.Popen(
            command(system, store.location),
            cwd=ROOT,
            env=os.environ | {"MESH_STORE": store.location, "MESH_CORES": "1", "COOKIE": ""},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=errors,
            text=True,
            start_new_session=True,
        )
        stack.enter_context(process)
        stack.callback(_kill, process)

        def request(task: Task, seconds: float) -> list[int]:
            assert process.stdin is not None and process.stdout is not None
            line = f"{task.mode} {task.steps} {task.callers} {round(seconds * 1000)}\n"
            with suppress(BrokenPipeError):
                os.write(process.stdin.fileno(), line.encode())
            has_output, _, _ = select.select([process.stdout], [], [], _TIMEOUT)
            if has_output and (reply := process.stdout.readline()):
                return list(map(int, reply.split()))
            errors.seek(0)
            problem = "exited" if has_output else "timed out"
            raise Failed(f"{system.title} {problem}: {errors.read().strip()}")

        # The first run waits until the system has started and has created its tables.
        request(Task("", "direct", 1, 1), 0)
        yield Measure(request, (process.pid, *store.pids), store.commits)


def take_turns(
    measures: dict[System, Measure], task: Task, rounds: int, seconds: float
) -> dict[System, list[Result]]:
    """Return the result of each round of a task for each system. Raises `Failed`."""
    results: dict[System, list[Result]] = {system: [] for system in measures}
    # The warm-up fills connection pools and caches of statements.
    for measure in measures.values():
        measure(task, seconds / 3)
    for number in range(rounds):
        # The order alternates, because a system's deferred work can slow down the next.
        for system in list(measures)[:: -1 if number % 2 else 1]:
            results[system].append(measures[system](task, seconds))
    return results
