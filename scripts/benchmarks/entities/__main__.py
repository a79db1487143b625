"""Benchmark of durable calls: ./scripts/bench entities [--quick] [--rounds N] [--store NAME]

Each call changes a state of about 70 bytes, and returns once the change is on disk. The baseline
makes one transaction per call, with the same numbers of callers and keys: a plain `UPDATE` through
asyncpg on PostgreSQL, and a Mesh service on SQLite. The store's own commit shows the upper bound.
Each measurement has a new store in the temporary directory (`TMPDIR`), which must be on a real
disk. PostgreSQL runs on the same machine with its default durability.

The CPU time is that of all OS processes, including the store's. Measuring it needs Linux.
"""

import asyncio
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from statistics import median
from typing import NamedTuple

import trio

from meshrt.durable.store.interface import Commit, Member, StateRow, StoreError, encode_key
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.sqlite.store import SqliteStore
from scripts.benchmarks.command import ROOT
from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.mesh import main as run_program
from scripts.benchmarks.remote.sides import Failed
from tests.support.conda_forge import Missing
from tests.support.cpu_time import cpu_seconds
from tests.support.postgres import databases
from tests.support.postgres.server import temporary_server

PROGRAM = Path(__file__).with_name("entities.mpl")
SECONDS = 2.0
STORES = {"sqlite": "SQLite", "postgres": "PostgreSQL"}

DURABLE = {"fsync": "on", "synchronous_commit": "on", "full_page_writes": "on"}


@dataclass(frozen=True, slots=True)
class Task:
    """A workload.

    Attributes:
        mode: A mode of `entities.mpl`, or "store" for commits without Mesh. On PostgreSQL, asyncpg
            runs the mode "transaction".
        callers: The number of concurrent callers, or of rows in a commit.
        goal: The goal on PostgreSQL for the ratio of its rate to that of its `baseline`.
    """

    title: str
    mode: str
    keys: int
    callers: int
    goal: float | None = None

    @property
    def baseline(self) -> Task | None:
        """The same workload with one transaction per call, if this one calls entities."""
        if self.mode not in ("local", "remote"):
            return None
        return Task("one transaction per call", "transaction", self.keys, self.callers)


TASKS = (
    Task("store alone, 1 row per commit", "store", 1000, 1),
    Task("store alone, 256 rows per commit", "store", 1000, 256),
    Task("1 caller, 1,000 entities", "local", 1000, 1, goal=0.6),
    Task("64 callers, 1,000 entities", "local", 1000, 64, goal=1.8),
    Task("256 callers, 1,000 entities", "local", 1000, 256),
    Task("256 callers, 1,000 entities on another node", "remote", 1000, 256),
    Task("256 callers, 1 entity", "local", 1, 256),
)
MEMORY = Task("idle entities", "memory", 90_000, 256)

# The number of connections of the baseline on PostgreSQL.
CONNECTIONS = 16


class Store(NamedTuple):
    """An empty store. `pids` has the process of its server, if there is one."""

    url: str
    pids: tuple[int, ...] = ()


class Result(NamedTuple):
    """Calls per second, and the microseconds of CPU time for each."""

    rate: float
    cpu: float


@contextmanager
def _sqlite_store() -> Iterator[Store]:
    with tempfile.TemporaryDirectory() as folder:
        yield Store(f"sqlite:{folder}/store.db")


@contextmanager
def store_factory(kind: str) -> Iterator[Callable[[], AbstractContextManager[Store]]]:
    """Yield a function that provides an empty store for one measurement."""
    if kind == "sqlite":
        yield _sqlite_store
        return
    with temporary_server(**DURABLE) as server:
        control = databases.connect(server.url)

        @contextmanager
        def postgres_store() -> Iterator[Store]:
            with databases.database(control, server.url) as url:
                yield Store(url, (server.process.pid,))

        yield postgres_store


async def _commit_rows(task: Task, place: Store, seconds: float) -> Result:
    is_sqlite = place.url.startswith("sqlite:")
    store = (
        SqliteStore(place.url.removeprefix("sqlite:")) if is_sqlite else PostgresStore(place.url)
    )
    keys = [encode_key(f"k{number}") for number in range(task.keys)]
    await store.open()
    await store.join(Member(1, "", ()))
    seq, start, cpu = 0, time.monotonic(), time.process_time() + cpu_seconds(*place.pids)
    while not seq or time.monotonic() < start + seconds:
        seq += 1
        numbers = range(seq * task.callers, (seq + 1) * task.callers)
        state = b"%70d" % seq
        rows = [StateRow("T", keys[n % task.keys], "shard", "T", state, b"") for n in numbers]
        if not await store.commit(Commit(Member(1, "", (), seq=seq), states=rows)):
            raise Failed("the store rejected a commit")
    taken = time.monotonic() - start
    cpu = time.process_time() + cpu_seconds(*place.pids) - cpu
    await store.aclose()
    return Result(seq * task.callers / taken, cpu * 1e6 / (seq * task.callers))


async def _update_rows(task: Task, place: Store, seconds: float) -> Result:
    import asyncpg

    async def no_reset(_connection: object) -> None:
        """Skip the statement that the pool would run after each use of a connection."""

    async def call_repeatedly(index: int) -> int:
        sql = "UPDATE tally SET count = count + 1 WHERE key = $1 RETURNING count"
        calls = 0
        while not calls or time.monotonic() < start + seconds:
            await pool.fetchval(sql, f"k{(index * 131 + calls * 7) % task.keys}")
            calls += 1
        return calls

    size = min(task.callers, CONNECTIONS)
    async with asyncpg.create_pool(place.url, min_size=size, max_size=size, reset=no_reset) as pool:
        await pool.execute(
            f"""CREATE TABLE tally (key text PRIMARY KEY, count bigint, note text);
            INSERT INTO tally SELECT 'k' || n, 0, 'a state of about seventy bytes'
            FROM generate_series(0, {task.keys - 1}) AS n"""
        )
        start, cpu = time.monotonic(), time.process_time() + cpu_seconds(*place.pids)
        calls = sum(await asyncio.gather(*map(call_repeatedly, range(task.callers))))
        taken = time.monotonic() - start
        cpu = time.process_time() + cpu_seconds(*place.pids) - cpu
    return Result(calls / taken, cpu * 1e6 / calls)


@contextmanager
def _node(task: Task, url: str, seconds: float) -> Iterator[subprocess.Popen[str]]:
    """Start `entities.mpl`, and kill it afterwards."""
    command = [sys.executable, "-m", "scripts.benchmarks.entities", "--one", "0", task.mode]
    command += map(str, (task.keys, task.callers, round(seconds * 1000)))
    pipe, environment = subprocess.PIPE, os.environ | {"MESH_STORE": url, "MESH_CORES": "1"}
    with subprocess.Popen(
        command,
        cwd=ROOT,
        env=environment,
        stdin=pipe,
        stdout=pipe,
        stderr=pipe,
        text=True,
        bufsize=1,
    ) as node:
        try:
            read_line(node)
            yield node
        finally:
            node.kill()


def read_line(node: subprocess.Popen[str]) -> str:
    assert node.stdout is not None and node.stderr is not None
    if not (line := node.stdout.readline()):
        raise Failed(f"the Mesh program exited: {node.stderr.read().strip()}")
    return str(line)


def _run_program(task: Task, store: Store, seconds: float) -> tuple[int, int, float]:
    """Return the two numbers that the program prints, and the CPU seconds of its measurement."""
    with ExitStack() as nodes:
        pids = list(store.pids)
        if task.mode == "remote":
            pids.append(nodes.enter_context(_node(replace(task, mode="owner"), store.url, 0)).pid)
        node = nodes.enter_context(_node(task, store.url, seconds))
        before = cpu_seconds(node.pid, *pids)
        print(file=node.stdin)
        count, amount = map(int, read_line(node).split())
        return count, amount, cpu_seconds(node.pid, *pids) - before


def measure(task: Task, store: Store, seconds: float) -> Result:
    """Run a task for about `seconds`. Raises `Failed` or `StoreError`."""
    if task.mode == "store":
        return trio.run(_commit_rows, task, store, seconds)
    if task.mode == "transaction" and not store.url.startswith("sqlite:"):
        return asyncio.run(_update_rows(task, store, seconds))
    calls, microseconds, cpu = _run_program(task, store, seconds)
    return Result(calls * 1e6 / microseconds, cpu * 1e6 / calls)


def idle_bytes(entities: int) -> float:
    """Return the growth of a node's resident memory for each entity that it has written."""
    with _sqlite_store() as store:
        count, size, _ = _run_program(replace(MEMORY, keys=entities), store, 0)
    return size / count


def table(kind: str, rounds: list[dict[Task, Result]]) -> list[list[str]]:
    """Return a header and one row of medians per task. Each ratio is taken within a round."""
    lines = [[STORES[kind], "calls/s", "baseline", "÷ baseline", "goal", "CPU µs/call"]]
    for task in (task for task in TASKS if task in rounds[0]):
        base = task.baseline
        ratio = median(r[task].rate / r[base].rate for r in rounds) if base else None
        cpu = median(r[task].cpu for r in rounds)
        lines.append(
            [
                task.title,
                f"{median(r[task].rate for r in rounds):,.0f}",
                f"{median(r[base].rate for r in rounds):,.0f}" if base else "",
                "" if ratio is None else f"{ratio:.2f}",
                f"{task.goal:g}" if task.goal and kind == "postgres" else "",
                f"{cpu:,.0f}" if sys.platform == "linux" else "",
            ]
        )
    return lines


def main(arguments: list[str]) -> int:
    """Run the benchmark. With `--one`, run only the Mesh program, in this process."""
    if arguments[:1] == ["--one"]:
        return run_program(arguments[1:], PROGRAM)
    parser = Parser(
        "entities",
        "Compare durable entity calls with one transaction per call, and with the store alone. "
        "Results are medians over the rounds.",
        "a tenth of the time",
        rounds=3,
    )
    parser.add_argument("--store", choices=STORES, help="measure only this store")
    options = parser.options(arguments)
    divisor = 10 if options.quick else 1
    print(setting(options.rounds), flush=True)
    try:
        for kind in [options.store] if options.store else STORES:
            rounds: list[dict[Task, Result]] = [{} for _ in range(options.rounds)]
            with store_factory(kind) as empty_store:
                for results in rounds:
                    for task in (each for row in TASKS for each in (row.baseline, row)):
                        if task is not None and task not in results:
                            with empty_store() as store:
                                results[task] = measure(task, store, SECONDS / divisor)
            print(f"\n{(markdown if options.markdown else text)(table(kind, rounds))}", flush=True)
        size = idle_bytes(MEMORY.keys // divisor)
    except (Failed, StoreError, Missing, databases.Unavailable) as failure:
        print(f"bench: {failure}", file=sys.stderr)
        return 1
    print(f"\nAn idle entity uses {size:,.0f} bytes.")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
