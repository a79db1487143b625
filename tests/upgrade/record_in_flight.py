"""The script that records the files of `in_flight` with release 0.3.0.

    python -m tests.upgrade.record_in_flight CHECKOUT_OF_THE_RELEASE

It kills the program when all runs have reached their states. The program's clock is ten years
behind and its ids are marked as expired, as after a very long downtime.
"""

from __future__ import annotations

import os
import sqlite3
import subprocess
import sys
import time
from contextlib import closing
from pathlib import Path
from tempfile import TemporaryDirectory

FOLDER = Path(__file__).resolve().parent / "in_flight"
STATES = {"blocked": 1, "queued": 1, "retrying": 1, "running": 5, "waiting": 3}
EFFECTS = 8

MESHC = """
import runpy, time
real = time.time_ns
time.time_ns = lambda: real() - 10 * 365 * 86400 * 10**9
time.time = lambda: time.time_ns() / 10**9
runpy.run_module("meshc", run_name="__main__")
"""

TRIM = """
UPDATE _mesh_store_requests SET expiry = 1;
DELETE FROM _mesh_store_claims WHERE name NOT IN (SELECT shard FROM _mesh_store_states)"""


def record(release: Path, path: Path) -> None:
    """Write `effects.txt`, `store.sql` and `export.jsonl`, with a store at `path`."""
    os.environ.update(PYTHONPATH=str(release), MESH_STORE=f"sqlite:{path}", OLD="1")
    meshc = [sys.executable, "-BPuc", MESHC]
    assert subprocess.check_output([*meshc, "--version"], text=True) == "meshc 0.3.0\n"
    # An absolute path would be stored with the error of the blocked run.
    command = [*meshc, "run", "main.mpl"]
    node = subprocess.Popen(command, cwd=FOLDER, stdout=subprocess.PIPE, text=True)
    assert node.stdout is not None
    effects: set[str] = set()
    while len(effects) < EFFECTS:
        if (line := next(node.stdout)).startswith("effect"):
            effects.add(line)
    with closing(sqlite3.connect(path)) as store:
        count = "SELECT state, count(*) FROM _mesh_store_runs GROUP BY state"
        while dict(store.execute(count)) != STATES:
            time.sleep(0.01)
        node.kill()
        node.wait()
        store.executescript(TRIM)
        assert dict(store.execute(count)) == STATES, "a retry has just begun; try again"
        dump = [line for line in store.iterdump() if "sqlite_sequence" not in line]
    # PostgreSQL needs a table before the ones that refer to it.
    statements = sorted(dump[1:-1], key=lambda line: "_mesh_store_members" not in line[:40])
    (FOLDER / "store.sql").write_text("\n".join(["BEGIN;", *statements, "COMMIT;\n"]))
    (FOLDER / "effects.txt").write_text("".join(sorted(effects)))
    (FOLDER / "export.jsonl").write_bytes(subprocess.check_output([*meshc, "store", "export", "-"]))


if __name__ == "__main__":
    with TemporaryDirectory() as directory:
        record(Path(sys.argv[1]).resolve(), Path(directory) / "store.db")
