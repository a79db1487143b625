"""Three CockroachDB servers with default settings, each in a network namespace of its own.

The caller must be isolated (see `tests.support.isolation`). A bridge in its namespace connects it
to the servers, and all of them exit with it.
"""

import atexit
import os
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from itertools import count
from pathlib import Path

from tests.support import isolation
from tests.support.cockroach import NO_REPORTS, program

NEEDS = (
    "CockroachDB needs Linux with permission to create namespaces, the Debian packages iproute2, "
    "tini and util-linux, and 4 GB of memory. It is installed from conda-forge."
)

_BRIDGE = "bridge0"
_GATEWAY = "10.70.0.254"
_PORT = 26257

# No interface has this hardware address, so a frame for it is lost without any error.
_NOWHERE = "02:00:00:00:00:00"

# The seconds after which a wait for the servers fails.
_PATIENCE = 300

_IS_REPLICATED = """
SELECT (SELECT count(*) FROM crdb_internal.gossip_nodes WHERE is_live) = 3 AND NOT EXISTS (
    SELECT 1 FROM crdb_internal.ranges_no_leases WHERE array_length(replicas, 1) < 3)"""

_SESSIONS = """
SELECT count(*) FROM crdb_internal.node_sessions WHERE application_name = 'mesh store'"""

_COMMITS = """
SELECT coalesce(sum({}), 0) FROM crdb_internal.node_statement_statistics
WHERE key LIKE 'INSERT INTO _mesh_store_fences%'"""

# One server holds the lease of a range, and serves all of its reads and writes.
_TAKE_LEASE = """
ALTER TABLE {database}._mesh_store_members EXPERIMENTAL_RELOCATE LEASE
SELECT store_id, 0 FROM crdb_internal.kv_store_status
WHERE node_id = (SELECT node_id FROM crdb_internal.node_build_info LIMIT 1)"""


def prepare() -> None:
    """Install CockroachDB, and run this program again in isolation. Raises `Untested`."""
    isolation.require({"nsenter": "util-linux"})
    program()
    os.environ.setdefault("TEST_SLOWDOWN", "4")
    isolation.isolate()


def _ip(command: str, prefix: tuple[str, ...] = ()) -> None:
    result = subprocess.run([*prefix, "ip", *command.split()], capture_output=True, text=True)
    if result.returncode:
        raise isolation.Untested(f"the machine denies `ip {command}` ({result.stderr.strip()})")


class Server:
    """One server, whose namespace outlives its OS process."""

    def __init__(self, folder: Path, number: int) -> None:
        self.host = f"10.70.0.{number}"
        self.is_healthy = False
        self._data = folder / str(number)
        command = ["unshare", "--net", "sh", "-c", "echo; exec sleep infinity"]
        self._holder = subprocess.Popen(command, stdout=subprocess.PIPE)
        assert self._holder.stdout is not None
        with self._holder.stdout as output:
            has_started = output.readline()
        if not has_started:
            self._holder.wait()
            raise isolation.Untested("the machine denies a nested network namespace")
        self.prefix = ("nsenter", f"--net=/proc/{self._holder.pid}/ns/net")
        _ip(f"link add veth{number} type veth peer name eth0 netns {self._holder.pid}")
        _ip(f"link set veth{number} master {_BRIDGE} up")
        for step in (f"address add {self.host}/24 dev eth0", "link set eth0 up", "link set lo up"):
            _ip(step, self.prefix)

    def start(self) -> None:
        """Start the server, without waiting for it."""
        options = [f"--store={self._data}", f"--listen-addr={self.host}:{_PORT}"]
        options.append("--join=10.70.0.1,10.70.0.2,10.70.0.3")
        self.process = subprocess.Popen(
            [*self.prefix, program(), "start", "--insecure", *options],
            env=os.environ | NO_REPORTS,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            # Ctrl-C is meant for the check, which then kills the server.
            start_new_session=True,
        )
        self.is_healthy = True

    def kill(self) -> None:
        """Kill the server with SIGKILL."""
        self.is_healthy = False
        self.process.kill()
        self.process.wait()

    def sql(self, statement: str) -> object:
        """Run a statement, and return the first value of its result. Repeat it after an error."""
        import psycopg

        deadline = time.monotonic() + _PATIENCE
        while True:
            assert self.process.poll() is None, f"the server {self.host} has exited"
            try:
                url = f"postgres://root@{self.host}:{_PORT}/defaultdb?connect_timeout=10"
                with psycopg.connect(url, autocommit=True) as connection:
                    cursor = connection.execute(statement.encode())
                    return cursor.fetchall()[0][0] if cursor.description else None
            except psycopg.Error as error:
                assert time.monotonic() < deadline, f"{self.host} fails {statement}: {error}"
                time.sleep(0.5)


class Servers:
    """A running cluster.

    Attributes:
        url: The value of `MESH_STORE` for the current database, which names all servers.
    """

    def __init__(self) -> None:
        assert isolation.is_isolated() and not isolation.has_route_to_outside()
        folder = Path(tempfile.mkdtemp(prefix="mesh-cockroach-"))
        atexit.register(shutil.rmtree, folder, ignore_errors=True)
        _ip(f"link add {_BRIDGE} type bridge")
        _ip(f"address add {_GATEWAY}/24 dev {_BRIDGE}")
        _ip(f"link set {_BRIDGE} up")
        self.all = [Server(folder, number) for number in (1, 2, 3)]
        self.url = self._database = ""
        self._numbers = count(1)
        for server in self.all:
            server.start()
            atexit.register(server.kill)
        command = [program(), "init", "--insecure", f"--host={self.all[0].host}"]
        deadline = time.monotonic() + _PATIENCE
        while (run := subprocess.run(command, capture_output=True, text=True)).returncode:
            assert time.monotonic() < deadline, f"`cockroach init` fails: {run.stderr}"
            time.sleep(0.5)
        self.wait_for_replication()

    @property
    def direct_url(self) -> str:
        """The URL for libpq of the current database, on a server without a fault."""
        server = next(server for server in reversed(self.all) if server.is_healthy)
        return f"postgres://root@{server.host}:{_PORT}/{self._database}?connect_timeout=20"

    @contextmanager
    def database(self) -> Iterator[Servers]:
        """Make a new database the current one."""
        self._database = f"mesh{next(self._numbers)}"
        self.all[0].sql(f"CREATE DATABASE IF NOT EXISTS {self._database}")
        hosts = ",".join(f"{server.host}:{_PORT}" for server in self.all)
        self.url = f"cockroachdb://root@{hosts}/{self._database}"
        yield self

    def wait_for_replication(self) -> None:
        """Wait until each server sees the others as live, and three replicas of every range."""
        deadline = time.monotonic() + _PATIENCE
        while not all(server.sql(_IS_REPLICATED) for server in self.all):
            assert time.monotonic() < deadline, "timed out until all ranges are replicated"
            time.sleep(1)

    def choose_victim(self) -> Server:
        """Return the server with the most connections of nodes, and make all commits need it."""
        victim = max(self.all, key=lambda server: int(str(server.sql(_SESSIONS))))
        victim.sql(_TAKE_LEASE.format(database=self._database))
        return victim

    def repetitions(self) -> tuple[int, int]:
        """Return how many attempts to commit were repetitions within a server, and their total.

        A client does not see these conflicts. A server counts from its start, for up to an hour.
        """
        first, total = (
            sum(int(str(server.sql(_COMMITS.format(column)))) for server in self.all)
            for column in ("first_attempt_count", "count")
        )
        return total - first, total

    def crash(self, seconds: float) -> None:
        """Kill all servers, and start them after `seconds`."""
        for server in self.all:
            server.kill()
        time.sleep(seconds)
        for server in self.all:
            server.start()
        self.wait_for_replication()

    # Each fault is repaired at the end of its context.

    @contextmanager
    def killed(self, victim: Server) -> Iterator[None]:
        """Kill a server."""
        victim.kill()
        yield
        victim.start()

    @contextmanager
    def cut_off(self, victim: Server, *, from_clients: bool) -> Iterator[None]:
        """Drop all packets between a server and the others, and maybe those of its clients."""
        peers = [(each.prefix, each.host, "eth0") for each in self.all if each is not victim]
        peers += [((), _GATEWAY, _BRIDGE)] * from_clients
        routes = [(victim.prefix, host, "eth0") for _, host, _ in peers]
        routes += [(prefix, victim.host, device) for prefix, _, device in peers]
        victim.is_healthy = False
        for prefix, host, device in routes:
            _ip(f"neighbour replace {host} dev {device} lladdr {_NOWHERE}", prefix)
        yield
        for prefix, host, device in routes:
            _ip(f"neighbour delete {host} dev {device}", prefix)
        victim.is_healthy = True


@cache
def shared() -> Servers:
    """Return the servers of this OS process, which start on the first call."""
    return Servers()
