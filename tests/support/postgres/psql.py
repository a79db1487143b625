"""Database queries through `psql`, independent of Mesh's driver."""

import csv
import shutil
import subprocess
import tempfile
from pathlib import Path

from tests.support.postgres.programs import find


def psql(url: str, sql: str) -> list[list[str]]:
    """Run a statement and return its rows as lists of strings."""
    program = shutil.which("psql") or find(None, Path(tempfile.gettempdir())) / "psql"
    command = [program, "--no-psqlrc", "--csv", "--tuples-only", "--command", sql, url]
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return list(csv.reader(done.stdout.splitlines()))
