"""Write the stores of the current version, by killing its program while work is in flight."""

import gzip
import signal
import sqlite3
import subprocess
import tempfile
from contextlib import closing
from pathlib import Path

from meshc import __version__
from tests.cluster.mesh_programs import Program, killing_programs
from tests.store.stores import Store
from tests.support.postgres.server import temporary_server
from tests.upgrade.stores import STORES

DIRECTORY = STORES / __version__.removesuffix(".dev0")


def fill(store: Store) -> None:
    with killing_programs():
        program = Program(DIRECTORY / "orders", "write", MESH_STORE=store.setting)
        for line in "holding first", "holding due", "holding a step", "written":
            program.expect(line)
        program.end(signal.SIGKILL)


def save(name: str, statements: str) -> None:
    (DIRECTORY / f"{name}.sql.gz").write_bytes(gzip.compress(statements.encode(), mtime=0))


def main() -> None:
    with tempfile.TemporaryDirectory() as directory:
        fill(store := Store(Path(directory, "store.db")))
        with closing(sqlite3.connect(store.path)) as database:
            save("sqlite", "\n".join(database.iterdump()))
    with temporary_server() as server:
        fill(Store(server.url))
        command = ["pg_dump", "--inserts", "--no-owner", "--no-privileges", server.url]
        lines = subprocess.check_output(command, text=True).splitlines()
    # These lines are commands of `psql`, or settings that other versions of the server may lack.
    save("postgres", "\n".join(line for line in lines if not line.startswith(("\\", "SET "))))


if __name__ == "__main__":
    main()
