"""A PostgreSQL server that runs until a given process exits.

    python -m tests.support.postgres.server PID

The first line on stdout is the server's URL, or `missing: ` followed by the reason that it could
not start. All server files are in a temporary folder, which is removed on exit.
"""

import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from tests.support.certificates import TestAuthority
from tests.support.conda_forge import Missing
from tests.support.free_ports import free_ports
from tests.support.postgres.programs import find

_DEVNULL = subprocess.DEVNULL

# The interval in seconds between checks that the owning process is alive.
_POLL_INTERVAL = 0.2

# Tests do not need durability.
_SETTINGS = {
    "listen_addresses": "127.0.0.1",
    "max_connections": "200",
    "ssl": "on",
    "fsync": "off",
    "synchronous_commit": "off",
    "full_page_writes": "off",
    "log_min_messages": "fatal",
}


# Members of these roles must authenticate with a password.
_ACCESS = """
local all all trust
host replication all 127.0.0.1/32 trust
host all from_file 127.0.0.1/32 scram-sha-256
host all +with_scram 127.0.0.1/32 scram-sha-256
host all +with_md5 127.0.0.1/32 md5
host all +with_password 127.0.0.1/32 password
host all all 127.0.0.1/32 trust
"""


def _user() -> str | None:
    """Return the user to run the server as. PostgreSQL does not run as root."""
    return "nobody" if os.getuid() == 0 else None


class Server:
    """A server with its files under `folder`. It runs while it is used as a context manager.

    Args:
        folder: An empty folder that other users can reach.
        primary: The URL of a server of which this one is a streaming replica, or None.
        settings: Values of server parameters, which replace the defaults for tests.

    Raises `Missing` if PostgreSQL cannot be installed or initialized.
    """

    def __init__(self, folder: Path, primary: str | None = None, /, **settings: str) -> None:
        user = _user()
        programs = find(user, folder)
        if user is not None:
            shutil.chown(folder, user)
        data = folder / "data"
        if primary is None:
            command = [programs / "initdb", "-U", "mesh", "-A", "trust", "-E", "UTF8", "--locale=C"]
        else:
            command = [programs / "pg_basebackup", "-d", primary, "--write-recovery-conf"]
            command += ["--checkpoint=fast", "--no-manifest"]
        command += ["-D", data, "--no-sync"]
        made = subprocess.run(command, user=user, cwd=folder, capture_output=True, text=True)
        if made.returncode != 0:
            raise Missing(f"{command[0]} failed: {made.stderr}")
        (data / "pg_hba.conf").write_text(_ACCESS)
        port = settings.pop("port", None) or free_ports(1)[0]
        certificate, key = TestAuthority(folder / "certificates").files("localhost")
        if user is not None:
            shutil.chown(key, user)
        options = [f"--{name}={value}" for name, value in (_SETTINGS | settings).items()]
        options.append(f"--unix_socket_directories={folder}")
        options += [f"--ssl_cert_file={certificate}", f"--ssl_key_file={key}"]
        self._command = [programs / "postgres", "-D", data, "-p", str(port), *options]
        self._folder = folder
        self.url = f"postgres://mesh@127.0.0.1:{port}/postgres?sslmode=disable"

    def start(self) -> None:
        """Start the server, without waiting until it accepts connections."""
        self.process = subprocess.Popen(
            self._command, user=_user(), cwd=self._folder, stdout=_DEVNULL, stderr=_DEVNULL
        )

    def crash(self) -> None:
        """Stop the server without a checkpoint, as `pg_ctl stop -m immediate` does."""
        # A background job inherits an ignored SIGQUIT, until the server has installed its handler.
        while self.process.poll() is None:
            self.process.send_signal(signal.SIGQUIT)
            with suppress(subprocess.TimeoutExpired):
                self.process.wait(1)

    def __enter__(self) -> Server:
        self.start()
        return self

    def __exit__(self, *_exception: object) -> None:
        self.crash()


@contextmanager
def temporary_server(primary: str | None = None, /, **settings: str) -> Iterator[Server]:
    """Run a `Server` in a temporary folder, and remove the folder afterwards."""
    folder = Path(tempfile.mkdtemp(prefix="mesh-postgres-"))
    folder.chmod(0o755)
    try:
        with Server(folder, primary, **settings) as server:
            yield server
    finally:
        shutil.rmtree(folder, ignore_errors=True)


def _alive(process: int) -> bool:
    try:
        os.kill(process, 0)
    except ProcessLookupError:
        return False
    return True


def main(process: int) -> None:
    # Ctrl-C is meant for the test run. This process stops when the test run exits.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    try:
        with temporary_server() as server:
            print(server.url, flush=True)
            while _alive(process):
                time.sleep(_POLL_INTERVAL)
    except Missing as missing:
        print(f"missing: {missing}", flush=True)


if __name__ == "__main__":
    main(int(sys.argv[1]))
