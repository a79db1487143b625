"""A CockroachDB server for tests. It has no route to the outside, and serves a Unix socket."""

import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count
from pathlib import Path
from typing import Any
from urllib.parse import quote

from tests.support import conda_forge
from tests.support.isolation import Untested, isolating_prefix
from tests.support.postgres import databases

NO_REPORTS = {"COCKROACH_SKIP_ENABLING_DIAGNOSTIC_REPORTING": "true", "COCKROACH_CRASH_REPORTS": ""}
"""The environment variables that disable the server's diagnostics."""

_numbers = count(1)


def program() -> str:
    """Return the path of `cockroach`, which is installed if necessary. Raises `Untested`."""
    try:
        return shutil.which("cockroach") or str(
            conda_forge.programs(["go-cockroach"], conda_forge.INSTALL_DIR / "cockroach")
            / "cockroach"
        )
    except conda_forge.Missing as reason:
        raise Untested(str(reason)) from None


@contextmanager
def temporary_server() -> Iterator[tuple[Any, str]]:
    """Run one server in memory. Yield a libpq connection, and its `postgres://` URL."""
    with tempfile.TemporaryDirectory(prefix="cockroach-") as folder:
        command = ["setpriv", "--pdeathsig=KILL", *isolating_prefix(), program()]
        command += ["start-single-node", "--insecure", "--store=type=mem,size=2GiB"]
        command += ["--listen-addr=127.0.0.1", f"--socket={folder}/.s.PGSQL.26257"]
        with (
            Path(folder, "log").open("w") as log,
            subprocess.Popen(
                command,
                cwd=folder,
                env=os.environ | NO_REPORTS | {"TMPDIR": folder},
                stdout=log,
                stderr=log,
            ) as server,
        ):
            try:
                url = f"postgres://root@{quote(folder, safe='')}:26257/defaultdb"
                yield databases.connect(url), url
            finally:
                server.kill()


@contextmanager
def database(connection: Any, url: str) -> Iterator[str]:
    """Create a database on the server, and yield its value for `MESH_STORE`.

    It is not dropped, which would take longer than most tests.
    """
    name = f"mesh_test_{next(_numbers)}"
    databases.run(connection, f"CREATE DATABASE {name}")
    yield distributed(f"{url.rpartition('/')[0]}/{name}")


def distributed(url: str) -> str:
    """Return the value of `MESH_STORE` that selects distributed SQL for a `postgres://` URL."""
    return f"cockroachdb:{url.partition(':')[2]}"
