"""The sample `ledger`: its size, and an audit during transfers and cancellations."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.docs.code_blocks import ROOT
from tests.simulator.running import outcomes

_LEDGER = ROOT / "samples/ledger"

_FILES = ("schema.sql", "accounts.mpl", "main.mpl")

# Each customer cancels every other transfer at once. The audits run concurrently.
_AUDIT = """
import os, random, sys
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path
import psycopg, meshc.importer
from meshrt.python import MeshError, RunCancelled

meshc.importer.install(sys.argv[1])
from ledger.accounts import Leg, transfer

def move(number, source, target, cents):
    run = transfer.start(str(number), [Leg(source, -cents), Leg(target, cents)])
    if number % 2:
        run.cancel()
    try:
        return run.result(60_000) is None
    except (MeshError, RunCancelled):
        return False

with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
    db.execute(Path(sys.argv[1], "schema.sql").read_text())
    db.execute("INSERT INTO accounts VALUES ('a', 30), ('b', 30), ('c', 30), ('world', -90)")
    db.execute("INSERT INTO accounts VALUES ('z', 0, true)")
    assert not move(-2, "a", "z", 1) and not move(-4, "a", "b", 31) and move(-6, "world", "a", 0)
    with ThreadPoolExecutor(8) as pool:
        jobs = [pool.submit(move, n, *random.sample("abc", 2), 10) for n in range(60)]
        while wait(jobs, 0.01).not_done:
            assert db.execute("SELECT sum(cents) FROM accounts").fetchone() == (0,)
    posted = db.execute("SELECT transfer::int FROM entries WHERE cents > 0 ORDER BY 1").fetchall()
    assert posted == [(n,) for n, job in enumerate(jobs) if job.result()] != []
    statements = "SELECT account, 30 + sum(cents) FROM entries WHERE cents <> 0 GROUP BY 1"
    assert {*db.execute(statements)} <= {*db.execute("SELECT name, cents FROM accounts")}
"""


def test_ledger_has_at_most_35_lines() -> None:
    """The schema counts. Blank lines, comments and the test do not."""
    lines = [line.strip() for name in _FILES for line in (_LEDGER / name).read_text().splitlines()]
    assert len([line for line in lines if line and not line.startswith("#")]) <= 35


@pytest.mark.slow
def test_simulated_transfers_are_posted_once() -> None:
    options = "--sim-seeds", "2", "--sim-no-shrink", "-j", "1"
    results = outcomes(str(_LEDGER / "accounts.test.mpl"), *options)
    assert [result.failure for result in results.values()] == [""]


@pytest.mark.external
def test_money_is_conserved_during_transfers_and_cancellations(
    tmp_path: Path, postgres: str
) -> None:
    settings = {"DATABASE_URL": postgres, "MESH_STORE": f"sqlite:{tmp_path}/store.db"}
    command = [sys.executable, "-c", _AUDIT, str(_LEDGER)]
    done = subprocess.run(
        command, env=os.environ | settings, capture_output=True, text=True, timeout=300
    )
    assert done.returncode == 0, done.stderr
