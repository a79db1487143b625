"""Long acceptance run of `meshc store`: a move from SQLite to PostgreSQL and back, at full size.

Usage: ./scripts/check store [--scale X]

The store has a million entities, each with a pending timer, and 10,000 unfinished runs. The run
needs 4 GB of space in the temporary directory.
"""

import argparse
import filecmp
import subprocess
import sys
import tempfile
import time
import traceback
from pathlib import Path

from tests.cluster.acceptance import say
from tests.store.seeding import PROGRAM, seed
from tests.store.stores import Store
from tests.support.conda_forge import Missing
from tests.support.postgres.databases import connect
from tests.support.postgres.server import temporary_server

MEMORY_LIMIT = 200
"""The peak resident memory of a command, in MB."""

_TIMEOUT = 1800

# On Linux, a child starts with the peak of its parent, so a small process must be in between.
_MEASURE = """\
import os, sys
_, status, usage = os.wait4(os.posix_spawn(sys.argv[1], sys.argv[1:], os.environ), 0)
print(usage.ru_maxrss * (1 if sys.platform == "darwin" else 1024))
sys.exit(os.waitstatus_to_exitcode(status) != 0)
"""


def peak_memory(store: Store, *arguments: object) -> float:
    """Run `meshc ARGUMENTS`, which must succeed, and return its peak resident memory in MB."""
    command = [sys.executable, "-S", "-c", _MEASURE, sys.executable, "-m", "meshc"]
    # The runs that were executing continue one lease time after the start.
    environment = store.environment | {"MESH_LEASE_MS": "1000"}
    result = subprocess.run(
        [*command, *map(str, arguments)],
        env=environment,
        capture_output=True,
        text=True,
        timeout=_TIMEOUT,
    )
    assert result.returncode == 0, result.stdout[-5000:] + result.stderr[-5000:]
    return int(result.stdout.split()[-1]) / 1e6


def _measure(title: str, store: Store, *arguments: object) -> None:
    start = time.monotonic()
    memory = peak_memory(store, "store", *arguments)
    say(f"  {title:26}{time.monotonic() - start:7.1f} s{memory:6.0f} MB (limit {MEMORY_LIMIT} MB)")
    assert memory < MEMORY_LIMIT, f"{title} took {memory:.0f} MB"


def _finish(name: str, store: Store, runs: int, timers: int) -> None:
    start = time.monotonic()
    peak_memory(store, "run", PROGRAM, "--", runs + timers)
    assert store.sql("SELECT state, count(*) FROM ~runs GROUP BY state") == [("completed", runs)]
    tally = store.meshc("entities", "show", "Main.Tally").stdout
    assert f"state: {runs + timers}\n" in tally, tally
    say(f"  {f'run on {name}':26}{time.monotonic() - start:7.1f} s: all runs and due timers, once")


def check(folder: Path, url: str, scale: float) -> None:
    """Move a store to the empty database `url` and back. Raises `AssertionError`."""
    entities, runs = round(1_000_000 * scale), max(round(10_000 * scale), 3)
    say(f"{entities:,} entities with timers, of which {runs:,} are due, and {runs:,} runs")
    first, postgres, last = Store(folder / "first.db"), Store(url), Store(folder / "last.db")
    seed(first.path, entities, runs, runs)
    original, copy = folder / "original.jsonl", folder / "copy.jsonl"
    _measure("export from SQLite", first, "export", original)
    targets = ("PostgreSQL", postgres, original), ("SQLite", last, copy)
    for name, store, source in targets:
        _measure(f"import into {name}", store, "import", source)
        _measure(f"export from {name}", store, "export", copy, "--force")
        assert filecmp.cmp(original, copy, shallow=False), f"the export from {name} differs"
        _measure(f"verify {name}", store, "verify", PROGRAM)
    say(f"  the three exports are equal ({original.stat().st_size / 1e6:,.0f} MB)")
    for name, store, _ in targets:
        _finish(name, store, runs, runs)


def main(arguments: list[str]) -> int:
    """Run the check. Return the exit status: 0 if no guarantee was violated."""
    parser = argparse.ArgumentParser(
        prog="./scripts/check store",
        description="Move a large store from SQLite to PostgreSQL and back.",
    )
    parser.add_argument(
        "--scale",
        type=float,
        default=1.0,
        metavar="X",
        help="factor from 0.001 to 10 for the numbers of entities and runs (default: 1)",
    )
    scale = parser.parse_args(arguments).scale
    if not 0.001 <= scale <= 10:
        parser.error("--scale must be from 0.001 to 10")
    try:
        with tempfile.TemporaryDirectory() as folder, temporary_server() as server:
            connect(server.url).finish()
            check(Path(folder), server.url, scale)
    except Missing as missing:
        print(f"{parser.prog}: no PostgreSQL: {missing}", file=sys.stderr)
        return 2
    except AssertionError, subprocess.TimeoutExpired:
        print(f"FAILED\n{traceback.format_exc()}")
        return 1
    except KeyboardInterrupt:
        print("interrupted", file=sys.stderr)
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
