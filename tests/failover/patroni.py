"""Three PostgreSQL servers under Patroni, with etcd. Start them only after `isolate`."""

import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any, Final, NamedTuple
from urllib.request import Request

import psycopg
import yaml

from tests.cluster.store_cluster import wait_until
from tests.support import conda_forge
from tests.support.conda_forge import INSTALL_DIR, Missing
from tests.support.isolation import is_isolated
from tests.support.postgres.programs import find
from tests.support.urls import read_url

CONFIGURATION: Final = Path(__file__).parents[2] / "samples" / "patroni" / "patroni.yml"

VERSION: Final = "4.1.6"
"""The version of Patroni."""

PATIENCE: Final = 180.0
"""The seconds after which a wait for the servers fails."""

_PASSWORD: Final = "secret"

# PostgreSQL does not run as root, and another user may be unable to read this Python. A user
# namespace gives the servers another id, and no capabilities.
_AS_USER: Final = ["unshare", "--map-user=65534", "--map-group=65534"] if os.geteuid() == 0 else []


class Programs(NamedTuple):
    """The executables of Patroni and etcd, and the folder with those of PostgreSQL."""

    patroni: Path
    etcd: Path
    postgres: Path

    @classmethod
    def install(cls) -> Programs:
        """Install the missing programs in `.programs`. Raises `Missing`."""
        etcd = conda_forge.programs(["etcd"], INSTALL_DIR / "etcd") / "etcd"
        return cls(_install_patroni(), etcd, find(None, INSTALL_DIR))

    def versions(self) -> str:
        """Return the names and versions of the programs."""
        lines = (
            subprocess.check_output([program, "--version"], text=True).partition("\n")[0]
            for program in (self.patroni, self.etcd, self.postgres / "postgres")
        )
        return ", ".join(lines)


def _install_patroni() -> Path:
    # Debian's version accepts timeouts that current ones reject.
    prefix = INSTALL_DIR / f"patroni-{VERSION}"
    if not (prefix / ".complete").exists():
        print(f"installing Patroni for tests in {prefix} ...", file=sys.stderr)
        for command in (
            [sys.executable, "-m", "venv", "--clear", prefix],
            [prefix / "bin" / "pip", "install", f"patroni[etcd3,psycopg3]=={VERSION}"],
        ):
            result = subprocess.run(command, capture_output=True, text=True, check=False)
            if result.returncode:
                reason = (result.stderr or result.stdout).strip().rpartition("\n")[2]
                raise Missing(f"cannot install Patroni from PyPI: {reason}")
        (prefix / ".complete").touch()
    return prefix / "bin" / "patroni"


def url_of(*machines: Machine) -> str:
    """Return the URL that lists the servers of `machines`."""
    hosts = ",".join(machine.address for machine in machines)
    return f"postgres://postgres:{_PASSWORD}@{hosts}/postgres"


class Machine:
    """A Patroni and its PostgreSQL server. `settings` replace those of the published `dcs`."""

    def __init__(
        self, programs: Programs, parent: Path, number: int, settings: Mapping[str, object]
    ) -> None:
        self.name = f"db{number}"
        self.address = f"127.0.0.{10 + number}"
        self._folder = folder = parent.resolve() / self.name
        self._log = parent / f"{self.name}.log"
        # Patroni merges the files of a folder in the order of their names.
        files = folder / "configuration"
        files.mkdir(parents=True)
        shutil.copy(CONFIGURATION, files / "1.yml")
        local = {
            # A watchdog would reset the machine that runs the check.
            "watchdog": {"mode": "off"},
            "postgresql": {"parameters": {"unix_socket_directories": ""}},
            "bootstrap": {"dcs": dict(settings)},
        }
        (files / "2.yml").write_text(yaml.safe_dump(local))
        self._command = [*_AS_USER, programs.patroni, files]
        self._environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(folder),
            "LC_ALL": "C.UTF-8",
            "PATRONI_NAME": self.name,
            "PATRONI_ETCD3_HOSTS": "127.0.0.1:2379",
            "PATRONI_RESTAPI_LISTEN": f"{self.address}:8008",
            "PATRONI_RESTAPI_CONNECT_ADDRESS": f"{self.address}:8008",
            "PATRONI_POSTGRESQL_LISTEN": f"{self.address}:5432",
            "PATRONI_POSTGRESQL_CONNECT_ADDRESS": f"{self.address}:5432",
            "PATRONI_POSTGRESQL_DATA_DIR": str(folder / "data"),
            "PATRONI_POSTGRESQL_BIN_DIR": str(programs.postgres),
            "PATRONI_SUPERUSER_PASSWORD": _PASSWORD,
            "PATRONI_REPLICATION_PASSWORD": _PASSWORD,
        }

    def start(self) -> None:
        """Start Patroni, without waiting for its server."""
        with self._log.open("a") as log:
            self._patroni = subprocess.Popen(
                self._command,
                cwd=self._folder,
                env=self._environment,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def send_signal(self, number: signal.Signals, title: str = "") -> None:
        """Signal each process of this machine whose command line contains `title`."""
        signalled: set[int] = set()
        # A process can fork before it gets the signal.
        while pids := set(self._processes(title)) - signalled:
            for pid in sorted(pids):
                with suppress(ProcessLookupError):
                    os.kill(pid, number)
            signalled |= pids

    def _processes(self, title: str) -> Iterator[int]:
        # Each process of PostgreSQL has its own session, but all keep their working directory.
        for process in Path("/proc").glob("[0-9]*"):
            with suppress(OSError):
                is_mine = (process / "cwd").readlink().is_relative_to(self._folder)
                if is_mine and title in (process / "cmdline").read_text():
                    yield int(process.name)

    def kill(self) -> None:
        """Kill Patroni and the server."""
        self.send_signal(signal.SIGSTOP)
        self.send_signal(signal.SIGKILL)
        self._patroni.wait()

    def request(self, path: str, body: object = None) -> bytes:
        """Send a request to Patroni's REST API, and return the response. Raises `OSError`."""
        data = None if body is None else json.dumps(body).encode()
        request = Request(f"http://{self.address}:8008{path}", data)
        return read_url(request, 2 if body is None else PATIENCE)

    def status(self) -> dict[str, Any]:
        """Return Patroni's description of the server, which is empty if it does not answer."""
        try:
            return dict(json.loads(self.request("/patroni")))
        except OSError:
            return {}


class Roles(NamedTuple):
    """The machines of a healthy cluster. `replica` is the synchronous one, if there is any."""

    primary: Machine
    replica: Machine
    spare: Machine


class Patroni:
    """The machines, and a plain client of each that tries to commit ten times per second.

    Attributes:
        commits: The monotonic times at which those commits have returned.
    """

    def __init__(self, machines: list[Machine], is_synchronous: bool) -> None:
        self.machines = machines
        self.commits: list[float] = []
        self._is_synchronous = is_synchronous

    def roles(self) -> Roles:
        """Wait until both replicas follow the primary, and return the roles."""
        roles = wait_until(self._roles, "both replicas follow the primary", PATIENCE, 0.5)
        assert roles is not None
        return roles

    def _roles(self) -> Roles | None:
        statuses = {machine: machine.status() for machine in self.machines}
        primaries = [each for each in statuses if statuses[each].get("role") == "primary"]
        if len(primaries) != 1:
            return None
        streams = statuses[primaries[0]].get("replication", [])
        if [stream["state"] for stream in streams] != ["streaming"] * 2:
            return None
        streams.sort(key=lambda stream: stream["sync_state"] != "sync")
        by_name = {machine.name: machine for machine in self.machines}
        replica, spare = (by_name[stream["application_name"]] for stream in streams)
        # Patroni promotes only the replica that it has recorded in etcd.
        is_ready = statuses[replica].get("sync_standby") or not self._is_synchronous
        return Roles(primaries[0], replica, spare) if is_ready else None

    def wait_for_commits(self) -> None:
        """Wait until the plain clients have made several further commits."""
        count = len(self.commits) + 5
        wait_until(lambda: len(self.commits) >= count, "the database is back", PATIENCE)

    def _probe(self, machine: Machine, stopped: threading.Event) -> None:
        while not stopped.wait(0.1):
            with (
                suppress(psycopg.Error),
                psycopg.connect(url_of(machine), autocommit=True, connect_timeout=2) as connection,
            ):
                while not stopped.wait(0.1):
                    if connection.execute("SELECT pg_is_in_recovery()").fetchone() == (False,):
                        connection.execute("INSERT INTO probe DEFAULT VALUES")
                        self.commits.append(time.monotonic())

    @classmethod
    @contextmanager
    def running(cls, programs: Programs, **settings: object) -> Iterator[Patroni]:
        """Yield a healthy cluster. An exception gets a note that names a folder with its logs."""
        assert is_isolated()
        with ExitStack() as resources:
            folder = Path(resources.enter_context(tempfile.TemporaryDirectory(prefix="mesh-")))
            log = resources.enter_context((folder / "etcd.log").open("w"))
            command = [programs.etcd, "--data-dir", folder / "etcd"]
            etcd = subprocess.Popen(command, env={}, stderr=log, start_new_session=True)
            resources.enter_context(etcd)
            resources.callback(etcd.kill)
            machines = [Machine(programs, folder, number, settings) for number in (1, 2, 3)]
            for machine in machines:
                machine.start()
                resources.callback(machine.kill)
            cluster = cls(machines, bool(settings.get("synchronous_mode", True)))
            stopped = threading.Event()
            resources.callback(stopped.set)
            try:
                with psycopg.connect(url_of(cluster.roles().primary)) as connection:
                    connection.execute("CREATE TABLE probe ()")
                for machine in machines:
                    arguments = (machine, stopped)
                    threading.Thread(target=cluster._probe, args=arguments, daemon=True).start()
                cluster.wait_for_commits()
                yield cluster
            except Exception as error:
                copy = tempfile.mkdtemp(prefix="mesh-patroni-failure-")
                for path in folder.glob("*.log"):
                    shutil.copy(path, copy)
                error.add_note(f"The logs of Patroni and etcd are in {copy}")
                raise
