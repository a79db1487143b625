"""The servers of the board, and the measurement of edits and of idle watchers. Needs Linux."""

import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path
from statistics import median
from time import monotonic
from typing import NamedTuple

from scripts.benchmarks.command import ROOT
from scripts.benchmarks.watches.browsers import Board, Crowd
from scripts.benchmarks.web.__main__ import wait_for_port
from scripts.benchmarks.workflows.systems import System, peer_command, temporary_store
from tests.support.cpu_time import cpu_seconds
from tests.support.free_ports import free_ports
from tests.support.os_processes import descendants

PROGRAM = Path(__file__).with_name("board.mpl")

SHARDED = System("sharded", "Mesh, @sharded", "")
ENTITY = System("entity", "Mesh, @entity", "postgres")
FASTAPI = System(
    "fastapi", "FastAPI, Redis", "redis", ("fastapi", "redis", "uvicorn", "uvloop", "httptools")
)

IDLE_CARDS = 20
"""The number of cards on a board with idle watchers."""


class Server(NamedTuple):
    """A running system. `pids` are its server and its store, without their descendants."""

    system: System
    port: int
    pids: tuple[int, ...]


class EditCost(NamedTuple):
    """An edit's CPU milliseconds, and the medians of its latency in ms and of a watcher's bytes."""

    cpu: float
    latency: float
    size: float


class WriteCost(NamedTuple):
    """The CPU milliseconds of an edit by one of several writers, and the edits per second."""

    cpu: float
    rate: float


class IdleCost(NamedTuple):
    """The percentage of a core, and the megabytes that the boards and their watchers have added."""

    cpu: float
    memory: float


@contextmanager
def serving(system: System) -> Iterator[Server]:
    """Start a system on an empty store, and kill it afterwards. Raises `Failed`."""
    (port,) = free_ports(1)
    environment = os.environ | {"PORT": str(port), "MESH_CORES": "1", "MESH_LOG": "error"}
    with ExitStack() as stack:
        store = stack.enter_context(temporary_store(system.store))
        if system.packages:
            command = [*peer_command(__package__, system, store.location), str(port)]
        else:
            program = Path(stack.enter_context(tempfile.TemporaryDirectory()), PROGRAM.name)
            program.write_text(PROGRAM.read_text().replace("@sharded", f"@{system.name}"))
            command = [sys.executable, "-m", "meshc", "run", str(program)]
            if system.store:
                environment["MESH_STORE"] = store.location
        process = subprocess.Popen(command, cwd=ROOT, env=environment, stdin=subprocess.DEVNULL)
        stack.enter_context(process)
        stack.callback(process.kill)
        wait_for_port(port, process)
        yield Server(system, port, (process.pid, *store.pids))


def edit_cost(server: Server, board: Board, count: int, seed: int) -> EditCost:
    """Make `count` edits of a board with watchers. Raises `Failed` or `OSError`."""
    before = cpu_seconds(*server.pids)
    edits = board.edit(count, seed)
    cpu = cpu_seconds(*server.pids) - before
    board.check()
    latency = median(edit.latency for edit in edits)
    return EditCost(1000 * cpu / count, 1000 * latency, median(edit.size for edit in edits))


def write_cost(server: Server, board: Board, writers: int, count: int, seed: int) -> WriteCost:
    """Let each writer edit a board without watchers `count` times. Raises `Failed` or `OSError`."""
    start, before = monotonic(), cpu_seconds(*server.pids)
    board.edit_together(writers, count, seed)
    cpu, elapsed = cpu_seconds(*server.pids) - before, monotonic() - start
    # A new watcher checks that the server has all edits.
    board.join(1)
    return WriteCost(1000 * cpu / (writers * count), writers * count / elapsed)


def _private_megabytes(server: Server) -> float:
    """Return the resident memory without files and shared memory, which PostgreSQL maps often."""
    kilobytes = 0
    for pid in {*server.pids, *descendants(*server.pids)}:
        with suppress(FileNotFoundError, ProcessLookupError):
            lines = Path(f"/proc/{pid}/status").read_text().splitlines()
            kilobytes += sum(int(line.split()[1]) for line in lines if line.startswith("RssAnon:"))
    return kilobytes * 1024 / 1e6


def idle_cost(server: Server, boards: int, watchers: int, seconds: float) -> IdleCost:
    """Leave `boards` boards with `watchers` watchers each alone. Raises `Failed` or `OSError`."""
    with ExitStack() as stack:
        # The first board makes the server load its modules and connect to its store.
        stack.enter_context(closing(Board(server.port, "first", IDLE_CARDS))).join(1)
        memory = _private_megabytes(server)
        crowd = stack.enter_context(closing(Crowd()))
        filled = [Board(server.port, f"room-{n}", IDLE_CARDS) for n in range(boards)]
        for board in filled:
            stack.enter_context(closing(board)).join(watchers)
            crowd.add(board.watchers)
        start, before = monotonic(), cpu_seconds(*server.pids)
        crowd.idle(seconds)
        share = (cpu_seconds(*server.pids) - before) / (monotonic() - start)
        cost = IdleCost(100 * share, _private_megabytes(server) - memory)
        # A server that has forgotten its watchers would be cheap.
        for board in filled[:: max(1, boards // 100)]:
            board.edit(1, 0)
            board.check()
        return cost
