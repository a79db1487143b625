"""The time of a start on a SQLite store with many waiting runs, for several kinds of build.

Usage: python -m tests.workflows.start_up [RUNS]

The runs are copies of 50 real ones at five positions, and the last run is alone at a sixth.
"""

import os
import sqlite3
import subprocess
import sys
import time
from contextlib import closing
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

from tests.store.seeding import multiply_runs

PROGRAM = """
@step fn mail(text :: String, cents :: Int) = "${text}: ${cents}"

@workflow fn order(items :: Int, cents :: Int) do
  for item in 0..items do
    mail(if item == 5 do "rare" else "item ${item}" end, cents)
  end
  Workflow.sleep(86400000 + cents)
end

fn main() do
  if Env.get("SEED", "") != "" do
    for n in 0..50 do
      Workflow.start("${n}", order, 1 + n % 5, 37 * n)
    end
    Workflow.start("z", order, 6, 0)
  end
  println("${Workflow.status(Workflow.handle("z", order)).is_ok()}")
end
"""
_MESHC = [sys.executable, "-P", str(Path(__file__).parents[2] / "meshc" / "__main__.py")]


def _start(folder: Path, source: str, **variables: str) -> tuple[float, str]:
    """Return the seconds until a program has its first reply or is refused, and its log."""
    (folder / "main.mpl").write_text(source)
    environment = os.environ | {"MESH_STORE": "sqlite:store.db"} | variables
    started_at = time.monotonic()
    command, pipe = [*_MESHC, "run", "main.mpl"], subprocess.PIPE
    with subprocess.Popen(
        command, cwd=folder, env=environment, text=True, stdout=pipe, stderr=pipe
    ) as program:
        program.stdout.readline()
        return time.monotonic() - started_at, program.communicate()[1]


def main(folder: Path, runs: int) -> None:
    """Print the times."""
    _start(folder, PROGRAM, SEED="1")
    with closing(sqlite3.connect(folder / "store.db")) as database, database:
        multiply_runs(database, [*map(str, range(50))], runs)
    print(f"unchanged: {median(_start(folder, PROGRAM)[0] for _ in range(9)):.2f} s")
    for name, old, new in [
        ("refactored", "86400000 + cents", "cents + 86400000"),
        ("changed for one run", '"rare"', '"other"'),
    ]:
        seconds, log = _start(folder, PROGRAM.replace(old, new))
        print(f"{name}: {seconds:.2f} s\n{log}", end="")


if __name__ == "__main__":
    with TemporaryDirectory() as directory:
        main(Path(directory), int(sys.argv[1]) if sys.argv[1:] else 100_000)
