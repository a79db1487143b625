"""PgBouncer in front of a test's PostgreSQL server."""

import os
import shutil
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from tests.support.free_ports import free_ports


@contextmanager
def pgbouncer(url: str, mode: str, options: str = "") -> Iterator[str]:
    """Run PgBouncer in a pool mode, and yield its URL for the database at `url`.

    `options` are further lines of its configuration.

    Skips the test if PgBouncer is not installed. conda-forge has no package for it.
    """
    program = shutil.which("pgbouncer", path=f"{os.environ['PATH']}{os.pathsep}/usr/sbin")
    if program is None:
        pytest.skip("pgbouncer is not installed")
    server = urlsplit(url)
    (port,) = free_ports(1)
    with tempfile.TemporaryDirectory() as folder:
        Path(folder).chmod(0o755)
        settings = Path(folder, "pgbouncer.ini")
        settings.write_text(
            f"[databases]\n* = host={server.hostname} port={server.port} user={server.username}\n"
            f"[pgbouncer]\nlisten_addr=127.0.0.1\nlisten_port={port}\nunix_socket_dir=\n"
            f"auth_type=any\npool_mode={mode}\ndefault_pool_size=2\nserver_round_robin=1\n"
            f"{options}\n"
        )
        settings.chmod(0o644)
        # PgBouncer does not run as root.
        user = "nobody" if os.getuid() == 0 else None
        with subprocess.Popen([program, "--quiet", settings], user=user, cwd=folder) as process:
            try:
                _wait_until_listening(process, port)
                yield url.replace(f":{server.port}/", f":{port}/")
            finally:
                process.kill()


def _wait_until_listening(process: subprocess.Popen[bytes], port: int) -> None:
    while process.poll() is None:
        with suppress(ConnectionRefusedError), socket.create_connection(("127.0.0.1", port)):
            return
        time.sleep(0.01)
    pytest.fail("pgbouncer did not start")
