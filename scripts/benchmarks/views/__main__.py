"""Benchmark of views: ./scripts/bench views [--quick] [--rounds N] [--store NAME] [--scale X]

A build without a view stores 50,000 orders, and finds the open ones over $100 through `keys` and
calls. A build with the view then fills it. The same query runs on the view and on a plain table
with the same rows and index, from Mesh and from the database's shell. Mesh reads the table through
`Pool.open`. The times of a shell exclude its start.

The cost of a commit is measured on 1,000 orders, with calls that change the view's indexed column.
The CPU time is that of all OS processes, including the store's. Measuring it needs Linux.
"""

import os
import re
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, closing, contextmanager
from pathlib import Path
from statistics import median
from typing import Any, NamedTuple

from scripts.benchmarks.command import ROOT
from scripts.benchmarks.entities.__main__ import STORES, Store, read_line, store_factory
from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.mesh import main as run_program
from scripts.benchmarks.remote.sides import Failed
from tests.support.conda_forge import Missing
from tests.support.cpu_time import cpu_seconds
from tests.support.postgres import databases

PROGRAM = Path(__file__).with_name("orders.mpl")
ORDERS = 50_000
CALLED_ORDERS = 1000
CALLERS = (1, 64)

# The seconds for one measurement of the calls, and of a query.
CALL_SECONDS = 1.5
QUERY_SECONDS = 0.3

ALL = "SELECT key, customer, cents, placed FROM {} WHERE cents > $1 ORDER BY placed DESC"
QUERIES = {"newest 50": f"{ALL} LIMIT 50", "all": ALL}
VIEW, TABLE = "open_order", "plain_order"

Table = list[list[str]]


class Measurement(NamedTuple):
    """The number of operations or rows, their seconds, and the seconds of CPU time."""

    number: int
    seconds: float
    cpu: float


class Node:
    """A running `orders.mpl`.

    Attributes:
        per_commit: The round trips and the statements of a commit, once the program has exited.
    """

    def __init__(self, process: subprocess.Popen[str], store: Store) -> None:
        self._process = process
        self._pids = process.pid, *store.pids
        self.per_commit = 0.0, 0.0

    def measure(self, line: str = "") -> Measurement:
        """Run the program's workload once. Raises `Failed`."""
        before = cpu_seconds(*self._pids)
        print(line, file=self._process.stdin)
        number, microseconds = map(int, read_line(self._process).split())
        return Measurement(number, microseconds / 1e6, cpu_seconds(*self._pids) - before)


@contextmanager
def _node(
    store: Store, has_view: bool, mode: str, orders: int = 0, callers: int = 0, seconds: float = 0
) -> Iterator[Node]:
    """Run a mode of `orders.mpl`, and let it leave the store afterwards."""
    command = [sys.executable, "-m", "scripts.benchmarks.views", "--one", str(int(has_view)), mode]
    command += map(str, (orders, callers, round(seconds * 1000)))
    settings = {"MESH_STORE": store.url, "MESH_CORES": "1", "MESH_QUERY_TIMEOUT_MS": "600000"}
    pipes: dict[str, Any] = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
    with subprocess.Popen(
        command, cwd=ROOT, env=os.environ | settings, text=True, bufsize=1, **pipes
    ) as process:
        try:
            read_line(process)
            yield (node := Node(process, store))
            output, errors = process.communicate(timeout=60)
            if process.returncode:
                raise Failed(f"the Mesh program failed: {errors.strip()}")
            trips, statements = map(float, output.split())
            node.per_commit = trips, statements
        finally:
            process.kill()


def _run_one(has_view: bool, arguments: list[str]) -> int:
    """Run the Mesh program in this process, and then print the counts of `Node.per_commit`."""
    from meshrt.durable.store.postgres.store import PostgresStore
    from meshrt.durable.store.sqlite.store import SqliteProcessStore
    from meshrt.durable.store.tables import SqlStore

    # The traffic of the running commit, and the totals of the commits that have written a state.
    current: Counter[str] = Counter()
    totals: Counter[str] = Counter()
    commit, run, transact = SqlStore.commit, PostgresStore._run, SqliteProcessStore._transact

    async def counted_commit(store: Any, changes: Any) -> Any:
        current.clear()
        receipt = await commit(store, changes)
        if changes.states:
            totals.update(current, commits=1)
        return receipt

    def counted_run(store: Any, *parameters: Any, **options: Any) -> Any:
        current.update(trips=1, statements=1)
        return run(store, *parameters, **options)

    def counted_transact(store: Any, request: Any, allowance: float) -> Any:
        current.update(trips=1, statements=len(request[1]))
        return transact(store, request, allowance)

    SqlStore.commit, PostgresStore._run = counted_commit, counted_run
    SqliteProcessStore._transact = counted_transact
    source = PROGRAM.read_text()
    if not has_view:
        source, removals = re.subn(r"(?ms)^  @index.*?^  end\n", "", source)
        assert removals == 1
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, PROGRAM.name)
        path.write_text(source)
        status = run_program(["0", *arguments], path)
    print(*(totals[name] / max(1, totals["commits"]) for name in ("trips", "statements")))
    return status


def _copy_to_table(store: Store) -> None:
    """Create the plain table with the rows and the indexes of the view."""
    is_sqlite = store.url.startswith("sqlite:")
    script = f"""
        CREATE TABLE {TABLE} (
            key text PRIMARY KEY, customer text, cents bigint,
            placed {"text" if is_sqlite else "timestamptz"});
        INSERT INTO {TABLE} SELECT key, customer, cents, placed FROM {VIEW};
        CREATE INDEX {TABLE}_placed ON {TABLE} (placed)"""
    if is_sqlite:
        with closing(sqlite3.connect(store.url.removeprefix("sqlite:"))) as connection:
            connection.executescript(script)
        return
    server = databases.connect(store.url)
    databases.run(server, script)
    # Otherwise autovacuum would change the plans in the middle of the measurement.
    databases.run(server, "VACUUM ANALYZE")
    server.finish()


def _shell_seconds(command: list[str], sql: str, seconds: float) -> float:
    """Repeat a query in a shell for at least `seconds`, and return the seconds for each."""

    def run(count: int) -> float:
        script = f"{sql.replace('$1', '10000')};\n" * count
        start = time.monotonic()
        done = subprocess.run(
            command, input=script, text=True, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE
        )
        if done.returncode or done.stderr:
            raise Failed(f"{command[0]} failed: {done.stderr.strip()}")
        return time.monotonic() - start

    # The repetitions must also take much longer than the start, whose time varies.
    start_time, repetitions = min(run(1), run(1)), 8
    while (taken := run(1 + repetitions) - start_time) < max(seconds, 4 * start_time):
        repetitions *= 4
    return taken / repetitions


def _query_table(store: Store, rounds: int, seconds: float) -> Table:
    """Return the medians of each query and client. Each ratio is taken within a round."""
    if store.url.startswith("sqlite:"):
        shell = ["sqlite3", "-readonly", store.url.removeprefix("sqlite:")]
    else:
        shell = ["psql", "--no-psqlrc", "--no-align", store.url]
    times: dict[tuple[str, str], list[list[float]]] = {}
    with _node(store, True, "query", seconds=seconds) as node:
        for title, sql in QUERIES.items():
            queries = sql.format(VIEW), sql.format(TABLE)
            # This opens the connections and fills the caches.
            for query in queries:
                node.measure(query)
            for _ in range(rounds):
                results = [node.measure(query) for query in queries]
                in_mesh = [result.seconds / result.number for result in results]
                times.setdefault((title, "Mesh"), []).append(in_mesh)
                if shutil.which(shell[0]):
                    in_shell = [_shell_seconds(shell, query, seconds) for query in queries]
                    times.setdefault((title, shell[0]), []).append(in_shell)
    lines = [["query", "client", "view ms", "table ms", "÷ table", "goal"]]
    for labels, pairs in times.items():
        columns = [f"{median(column) * 1000:,.3f}" for column in zip(*pairs, strict=True)]
        ratio = median(view / table for view, table in pairs)
        lines.append([*labels, *columns, f"{ratio:.2f}", "2"])
    return lines


def measure_queries(store: Store, orders: int, rounds: int, seconds: float) -> tuple[Table, str]:
    """Return the table of the queries, and a summary of the scan and the fill. Raises `Failed`."""
    with _node(store, False, "place", orders) as node:
        node.measure()
    with _node(store, False, "scan") as node:
        scan = node.measure()
    with _node(store, True, "fill") as node:
        fill = node.measure(ALL.format(VIEW))
    if scan.number != fill.number:
        raise Failed(f"the calls found {scan.number} orders, but the view has {fill.number}")
    _copy_to_table(store)
    summary = (
        f"{scan.number:,} of {orders:,} orders match. Finding them through `keys` and calls takes "
        f"{scan.seconds:.2f} s ({scan.cpu:.2f} s of CPU time).\n"
        f"Filling the view takes {fill.seconds:.2f} s ({fill.cpu:.2f} s of CPU time)."
    )
    return _query_table(store, rounds, seconds), summary


def measure_calls(
    empty_store: Callable[[], AbstractContextManager[Store]],
    orders: int,
    rounds: int,
    seconds: float,
) -> Table:
    """Return the medians of the calls with and without the view. Raises `Failed`."""
    lines = [["calls", "calls/s", "CPU µs/call", "round trips/commit", "statements/commit"]]
    for callers in CALLERS:
        for has_view in (False, True):
            with (
                empty_store() as store,
                _node(store, has_view, "calls", orders, callers, seconds) as node,
            ):
                results = [node.measure() for _ in range(rounds)]
            rate = median(result.number / result.seconds for result in results)
            cpu = median(result.cpu * 1e6 / result.number for result in results)
            title = f"{callers} caller{'s' * (callers > 1)}, {'a' if has_view else 'no'} view"
            counts = [f"{count:.1f}" for count in node.per_commit]
            lines.append([title, f"{rate:,.0f}", f"{cpu:,.0f}", *counts])
    return lines


def main(arguments: list[str]) -> int:
    """Run the benchmark. With `--one`, run only the Mesh program, in this process."""
    if arguments[:1] == ["--one"]:
        return _run_one(arguments[1] == "1", arguments[2:])
    parser = Parser(
        "views",
        "Compare a query on a view with the same query on a plain table, and measure what the view "
        "adds to a call. Results are medians over the rounds.",
        "a scale of 0.1",
        rounds=3,
    )
    parser.add_argument("--store", choices=STORES, help="measure only this store")
    parser.add_argument(
        "--scale", type=float, metavar="X", help=f"use X times {ORDERS:,} orders (default: 1)"
    )
    options = parser.options(arguments)
    scale = (0.1 if options.quick else 1.0) if options.scale is None else options.scale
    if not 0.001 <= scale <= 1000:
        parser.error("--scale must be between 0.001 and 1000")
    orders, duration = round(ORDERS * scale), min(1.0, max(scale, 0.1))
    show = markdown if options.markdown else text
    print(setting(options.rounds), flush=True)
    try:
        for kind in [options.store] if options.store else STORES:
            with store_factory(kind) as empty_store:
                with empty_store() as store:
                    queries, summary = measure_queries(
                        store, orders, options.rounds, QUERY_SECONDS * duration
                    )
                print(f"\n{STORES[kind]}\n\n{show(queries)}\n\n{summary}", flush=True)
                calls = measure_calls(
                    empty_store, min(orders, CALLED_ORDERS), options.rounds, CALL_SECONDS * duration
                )
                print(f"\n{show(calls)}", flush=True)
    except (Failed, Missing, databases.Unavailable) as failure:
        print(f"bench: {failure}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
