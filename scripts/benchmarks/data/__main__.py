"""Benchmark of database query throughput: ./scripts/bench data [--quick] [--rounds N]

Each query selects one of 1,000 rows by primary key. The Mesh program (`data.mpl`) uses strings for
parameters and values, a map per row and a pool of ten connections. The baselines (`by_hand.py`) do
the same with Python types. PostgreSQL is the test suite's server, on the same machine.
"""

import os
import sqlite3
import statistics
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from importlib.util import find_spec
from pathlib import Path

from scripts.benchmarks.data.by_hand import SQL
from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.mesh import main as run_program
from scripts.benchmarks.remote.sides import Failed, run_for_json
from tests.support.postgres import databases

PROGRAM = Path(__file__).with_name("data.mpl")
SIZE = 20_000

_TABLE = "CREATE TABLE item (id integer PRIMARY KEY, name text, price double precision)"
_ROWS = "INSERT INTO item VALUES " + ", ".join(f"({n}, 'name{n}', {n}.5)" for n in range(1, 1001))


@dataclass(frozen=True, slots=True)
class Task:
    """A query workload.

    Attributes:
        sql: The query that Mesh runs.
        peers: The Python drivers to compare with. The ratio uses the first that is installed.
    """

    title: str
    database: str
    actors: int
    sql: str
    peers: tuple[str, ...]


TASKS = (
    Task("PostgreSQL, 1 actor", "postgres", 1, f"{SQL}$1", ("asyncpg", "psycopg")),
    Task("PostgreSQL, 100 actors", "postgres", 100, f"{SQL}$1", ("asyncpg", "psycopg")),
    Task("SQLite, inline", "sqlite", 1, f"{SQL}$1", ("sqlite3",)),
    # A SQL function may be slow, so this query runs in the connection's thread.
    Task("SQLite, in a thread", "sqlite", 1, f"{SQL}abs($1)", ("sqlite3",)),
    Task("SQLite, 100 actors", "sqlite", 100, f"{SQL}$1", ("sqlite3",)),
)


@contextmanager
def prepared() -> Iterator[dict[str, str]]:
    """Create and populate the table in both databases, and yield their URLs."""
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "items"
        connection = sqlite3.connect(path)
        connection.execute(_TABLE)
        connection.execute(_ROWS)
        connection.commit()
        connection.close()
        server = databases.server(Path(folder), os.getpid())
        control = databases.connect(server)
        with databases.database(control, server) as url:
            inside = databases.connect(url)
            databases.run(inside, f"{_TABLE}; {_ROWS}")
            inside.finish()
            yield {"sqlite": f"sqlite:{path}", "postgres": url}


def measure(side: str, task: Task, url: str, size: int) -> float:
    """Return the queries per second of Mesh or of a Python driver."""
    if side == "Mesh":
        command = [sys.executable, "-m", "scripts.benchmarks.data", "--one", str(size)]
        command += [str(task.actors), url, task.sql]
    else:
        command = [sys.executable, "-m", "scripts.benchmarks.data.by_hand", side, str(size)]
        command += [str(task.actors), url]
    count, seconds = run_for_json(command).strip("[]").split(",")
    return float(count) / float(seconds)


def table(results: dict[Task, list[dict[str, float]]]) -> list[list[str]]:
    """Return a header and one row of medians per task."""
    lines = [["queries/s", "Mesh", "Python", "Mesh / Python"]]
    for task, rounds in results.items():
        peers = [name for name in task.peers if name in rounds[0]]
        by_hand = [f"{name} {statistics.median(r[name] for r in rounds):,.0f}" for name in peers]
        ratio = statistics.median(r["Mesh"] / r[peers[0]] for r in rounds) if peers else None
        lines.append(
            [
                task.title,
                f"{statistics.median(r['Mesh'] for r in rounds):,.0f}",
                ", ".join(by_hand),
                "" if ratio is None else f"{ratio:.2f}",
            ]
        )
    return lines


def main(arguments: list[str]) -> int:
    """Run the benchmark. With `--one`, run only the Mesh program, in this process."""
    if arguments[:1] == ["--one"]:
        return run_program(arguments[1:], PROGRAM)
    parser = Parser(
        "data",
        "Compare the query throughput of Mesh and Python drivers. Results are medians "
        "over the rounds.",
        "a tenth of the queries",
    )
    options = parser.options(arguments)
    rounds = options.rounds
    size = SIZE // (10 if options.quick else 1)
    results: dict[Task, list[dict[str, float]]] = {task: [] for task in TASKS}
    try:
        with prepared() as urls:
            for _ in range(rounds):
                for task in TASKS:
                    sides = ["Mesh", *(name for name in task.peers if find_spec(name))]
                    url = urls[task.database]
                    results[task].append({s: measure(s, task, url, size) for s in sides})
    except (Failed, databases.Unavailable) as failure:
        print(f"bench: {failure}", file=sys.stderr)
        return 1
    print(f"{setting(rounds)}\n")
    print((markdown if options.markdown else text)(table(results)))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
