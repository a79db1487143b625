"""A cluster of real nodes that run an application on one store."""

import atexit
import json
import os
import shutil
import signal
import sqlite3
import tempfile
import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from functools import cache
from itertools import count
from pathlib import Path
from typing import Any, ClassVar, Self
from urllib.parse import urlsplit

from meshrt.durable.entities.rules.placement import homes_of
from meshrt.durable.store.interface import encode_key
from meshrt.durable.store.shards import shard_of, shards_of
from tests.cluster.mesh_programs import SLOWDOWN, TIMEOUT, Program, describe_all, killing_programs
from tests.cockroach.servers import Servers
from tests.support.free_ports import reserved_ports
from tests.support.postgres import databases
from tests.support.postgres.replication import ReplicatedPair
from tests.support.postgres.server import Server
from tests.support.proxy import Proxy

Store = Server | ReplicatedPair | Servers | str | None


@dataclass(frozen=True, eq=False)
class Application:
    """A project with the files `main.mpl` and `probes.py`.

    Attributes:
        builds: Its versions, each as replacements in `main.mpl`. Nodes start with `old`.
    """

    folder: Path
    builds: Mapping[str, Mapping[str, str]]


_compiled: set[tuple[Application, str]] = set()


def wait_until[T](
    condition: Callable[[], T], description: str, timeout: float = TIMEOUT, pause: float = 0.03
) -> T:
    """Poll `condition` every `pause` seconds until its result is true, and return the result."""
    deadline = time.monotonic() + timeout
    while not (result := condition()):
        assert time.monotonic() < deadline, f"timed out until {description}\n{describe_all()}"
        time.sleep(pause * SLOWDOWN)
    return result


@cache
def _project(application: Application, build: str) -> Path:
    """Return the directory of a version of the program. All clusters share its compiled code."""
    if not application.builds[build]:
        return application.folder
    project = Path(tempfile.mkdtemp(prefix=f"mesh-{application.folder.name}-"))
    atexit.register(shutil.rmtree, project)
    shutil.copy(application.folder / "probes.py", project)
    source = (application.folder / "main.mpl").read_text()
    for old, new in application.builds[build].items():
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    (project / "main.mpl").write_text(source)
    return project


class Node(Program):
    """One run of an application, which takes commands of the form `TAG VERB ARGUMENT…` on stdin.

    It answers with `TAG ok RESULT` or `TAG failed REASON`. The harness uses the commands
    `report NAME` and `flag NAME on|off`.

    Attributes:
        client: The name of this run in reports.
        name: The node name, or "" for a program that is not a node.
    """

    def __init__(self, project: Path, client: str, environment: dict[str, str]) -> None:
        super().__init__(project, CLIENT=client, **{"MESH_CORES": "1"} | environment)
        self.client = client
        self.name = environment["NODE"]
        self._tags = count()

    def send(self, *words: object, timeout: float = TIMEOUT) -> Callable[[], str]:
        """Start a command. Return a function that waits `timeout` seconds for its result."""
        tag = next(self._tags)
        self.write(" ".join(map(str, (tag, *words))))

        def result() -> str:
            status, text = self.match(rf"{tag} (ok|failed) (.*)", timeout).groups()
            assert status == "ok", f"{words} failed on {self.client}: {text}\n{describe_all()}"
            return text

        return result

    def ask(self, *words: object, timeout: float = TIMEOUT) -> str:
        """Run a command and return its result."""
        return self.send(*words, timeout=timeout)()

    def set_flag(self, name: str, value: bool = True) -> None:
        """Switch a load or a fault on or off."""
        self.ask("flag", name, "on" if value else "off")

    def wait_for_log(self, text: str) -> None:
        """Wait until the node has logged `text`, now or earlier."""
        wait_until(lambda: text in "".join(self.errors), f"{self.client} logs `{text}`")

    def drain(self) -> None:
        """Stop the node with SIGTERM, and assert that it exits because of that."""
        assert self.end(signal.SIGTERM)[0] == 128 + signal.SIGTERM, describe_all()

    @property
    def is_running(self) -> bool:
        return self.process.poll() is None


class StoreCluster(ABC):
    """Nodes that reach each other, and a single PostgreSQL server, only through proxies.

    Attributes:
        url: The value of `MESH_STORE`.
        server: The PostgreSQL server, if the cluster may crash it.
        pair: The PostgreSQL primary and its replica, if the store is replicated.
        cockroach: The CockroachDB servers, if they have the store.
        lease: The value of `MESH_LEASE_MS`, in seconds.
        build: The version of the program that new nodes run.
        peer_proxies: The proxy in front of each node, by client name.
        store_proxies: The proxy between each node and PostgreSQL, by client name.
    """

    APPLICATION: ClassVar[Application]

    def __init__(
        self,
        resources: ExitStack,
        folder: Path,
        store: Store,
        lease: float,
        environment: dict[str, str],
    ) -> None:
        self.server = store if isinstance(store, Server) else None
        self.pair = store if isinstance(store, ReplicatedPair) else None
        self.cockroach = store if isinstance(store, Servers) else None
        store = store or f"sqlite:{folder}/store.db"
        self.url = store if isinstance(store, str) else store.url
        self.folder = folder
        self.lease = lease
        self.build = "old"
        self.peer_proxies: dict[str, Proxy] = {}
        self.store_proxies: dict[str, Proxy] = {}
        self._resources = resources
        self._started: list[Node] = []
        self._environment = environment | {"MESH_LEASE_MS": str(round(lease * 1000))}

    @classmethod
    @contextmanager
    def running(
        cls, folder: Path, store: Store, lease: float, **environment: str
    ) -> Iterator[Self]:
        """Yield a cluster without nodes, and kill its nodes afterwards.

        An exception gets a note from `keep_files`.

        Args:
            folder: An empty directory for the cluster's files.
            store: The database servers, which the cluster may crash, the URL of an empty
                PostgreSQL database, or None for SQLite.
            lease: The seconds without a commit after which a node is evicted.
            environment: Further environment variables of the nodes.
        """
        with ExitStack() as resources, killing_programs():
            cluster = cls(resources, folder, store, lease, environment)
            try:
                yield cluster
            except Exception as error:
                error.add_note(cluster.keep_files())
                raise

    @property
    def is_sqlite(self) -> bool:
        return self.url.startswith("sqlite:")

    @property
    def is_postgres(self) -> bool:
        return self.url.startswith("postgres")

    @property
    def nodes(self) -> list[Node]:
        """The nodes that have not exited, oldest first."""
        return [node for node in self._started if node.is_running]

    @property
    def started(self) -> list[Node]:
        """All nodes that have been started, oldest first."""
        return list(self._started)

    def others(self, node: Node) -> list[Node]:
        """Return the running nodes except `node`."""
        return [other for other in self.nodes if other is not node]

    def start(self, **environment: str) -> Node:
        """Start a node, without waiting for it. `environment` replaces its default settings."""
        client = f"n{len(self._started) + 1}"
        (port,) = self._resources.enter_context(reserved_ports(1))
        front = self.peer_proxies[client] = self._proxy(port)
        url = self.url
        if self.is_postgres and self.pair is None:
            direct = urlsplit(url).port or 5432
            self.store_proxies[client] = self._proxy(direct)
            url = url.replace(f":{direct}/", f":{self.store_proxies[client].port}/")
        defaults = {
            "NODE": f"{client}@127.0.0.1:{front.port}",
            "MESH_NODE_BIND": f"127.0.0.1:{port}",
            "MESH_STORE": url,
        }
        node = Node(
            _project(self.APPLICATION, self.build),
            client,
            self._environment | defaults | environment,
        )
        self._started.append(node)
        return node

    def _proxy(self, target: int) -> Proxy:
        return self._resources.enter_context(closing(Proxy(target)))

    def grow(self, size: int, **environment: str) -> list[Node]:
        """Start nodes with `environment` until `size` are running. Wait until each is a member."""
        started = []
        for _ in range(size - len(self.nodes)):
            started.append(self.start(**environment))
            if (self.APPLICATION, self.build) not in _compiled:
                # The other nodes then find the compiled code in the cache.
                started[0].ask("report", "flags")
                _compiled.add((self.APPLICATION, self.build))
        wait_until(lambda: all(map(self._has_joined, self.nodes)), "all nodes have joined")
        assert all(node.is_running for node in started), f"a node exited\n{describe_all()}"
        names = {node.name for node in self.nodes}
        wait_until(lambda: names <= self.members(), "no node is still evicted")
        return started

    @abstractmethod
    def _has_joined(self, node: Node) -> bool:
        """Return whether a node has ever been a member. The store may not exist yet."""

    def replace_dead(self, size: int) -> None:
        """Start nodes until `size` are running, as a supervisor does. They may die again."""
        for _ in range(size - len(self.nodes)):
            self.start()

    def members(self) -> set[str | None]:
        """Return the node names of the store's members."""
        return {name for (name,) in self.rows("SELECT node FROM _mesh_store_members")}

    def kill_all(self) -> None:
        """Kill all nodes with SIGKILL."""
        nodes = self.nodes
        for node in nodes:
            node.process.kill()
        for node in nodes:
            node.process.wait()

    def crash_store(self) -> None:
        """Crash the database for longer than a lease, or kill the SQLite process of each node."""
        if self.cockroach is not None:
            self.cockroach.crash(1.2 * self.lease)
        elif self.server is None:
            for node in self.nodes:
                os.kill(int(node.ask("report", "child")), signal.SIGKILL)
        else:
            self.server.crash()
            time.sleep(1.2 * self.lease)
            self.server.start()

    def crashes(self) -> list[str]:
        """Return a violation for each internal error that a node has logged."""
        return [
            f"crash: {node.client} logged {line}"
            for node in self._started
            for line in node.errors
            if "Traceback" in line or "internal error" in line
        ]

    def keep_files(self) -> str:
        """Copy the history and each node's output to a new folder. Return a line that names it."""
        copy = Path(tempfile.mkdtemp(prefix=f"mesh-{self.APPLICATION.folder.name}-failure-"))
        shutil.copy(self.folder / "history", copy)
        for node in self._started:
            for suffix, lines in (("out", node.output), ("log", node.errors)):
                (copy / f"{node.client}.{suffix}").write_text("".join(f"{s}\n" for s in lines))
        return f"The history and the logs of the nodes are in {copy}"

    def rows(self, query: str) -> list[tuple[str | None, ...]]:
        """Run a query directly on the store. Return its rows, with each value as a string."""
        if self.is_sqlite:
            path = self.url.removeprefix("sqlite:")
            with closing(sqlite3.connect(path, timeout=TIMEOUT)) as database:
                rows = database.execute(query).fetchall()
            return [tuple(None if value is None else str(value) for value in row) for row in rows]
        connection = databases.connect(self.cockroach.direct_url if self.cockroach else self.url)
        try:

            def attempt() -> Any:
                result = connection.exec_(query.encode())
                return b"restart transaction" not in result.error_message and result

            result = wait_until(attempt, "CockroachDB runs the query without a conflict")
            assert not result.error_message, result.error_message.decode()
            columns = range(result.nfields)
            rows = [[result.get_value(n, at) for at in columns] for n in range(result.ntuples)]
        finally:
            connection.finish()
        return [tuple(None if value is None else value.decode() for value in row) for row in rows]

    def shards(self) -> dict[str, tuple[str | None, str]]:
        """Return the node name of each shard's owner, and the shard's epoch."""
        rows = self.rows(
            "SELECT name, node, epoch FROM _mesh_store_claims "
            "LEFT JOIN _mesh_store_members ON owner = id WHERE name LIKE 'shard:%'"
        )
        return {str(name): (node, str(epoch)) for name, node, epoch in rows}

    def successors(self, type_name: str, key: str) -> list[Node]:
        """Return the running nodes in the order in which they would own an entity."""
        nodes = {node.name: node for node in self.nodes}
        number, order = shards_of(type_name).index(shard_of(type_name, encode_key(key))), []
        while nodes:
            order.append(nodes.pop(homes_of(type_name, tuple(sorted(nodes)))[number]))
        return order

    def settle(self) -> dict[str, tuple[str | None, str]]:
        """Wait until every shard is on the node where it belongs. Return `shards()`."""

        def settled() -> dict[str, tuple[str | None, str]]:
            shards, names = self.shards(), tuple(sorted(node.name for node in self.nodes))
            lists = self.rows("SELECT types FROM _mesh_store_members")
            types = {name for (text,) in lists for name in json.loads(str(text))}
            expected = {
                shard: node
                for name in types
                for shard, node in zip(shards_of(name), homes_of(name, names), strict=True)
            }
            return shards if {name: node for name, (node, _) in shards.items()} == expected else {}

        return wait_until(settled, "all shards are placed")
