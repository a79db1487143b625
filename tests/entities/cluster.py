"""A cluster of real nodes that run `bank/main.mpl` on one store."""

from __future__ import annotations

import atexit
import json
import shutil
import sqlite3
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from functools import cache
from itertools import count
from pathlib import Path
from typing import TypeVar
from urllib.parse import urlsplit

from meshrt.entities.rules.placement import shard_of
from meshrt.entities.store.interface import encode_key
from meshrt.node.placement import rank_nodes
from tests.cluster.mesh_programs import (
    TIMEOUT,
    Program,
    describe_all,
    killing_programs,
)
from tests.entities.history import Account, Export, History, export_violations
from tests.support.free_ports import reserved_ports
from tests.support.postgres import databases
from tests.support.postgres.replication import ReplicatedPair
from tests.support.postgres.server import Server
from tests.support.proxy import Proxy

T = TypeVar("T")

Store = Server | ReplicatedPair | str | None

ACCOUNTS = [f"k{number}" for number in range(24)]

_BANK = Path(__file__).with_name("bank")
_LAST_FIELD = "  writes :: Map<String, Int>\n"

# The versions of the program, each as replacements in its source code.
_BUILDS: dict[str, dict[str, str]] = {
    "old": {},
    "new": {
        _LAST_FIELD: f'{_LAST_FIELD}  label :: String = "none"\n',
        '(_book :: Book) = "unsupported"': "(book :: Book) = book.label",
        "_label :: String) = book": "label :: String) = %{book | label: label}",
    },
    "incompatible": {
        _LAST_FIELD: f"{_LAST_FIELD}  currency :: String\n",
        "    cents: 1000,\n": '    cents: 1000,\n    currency: "EUR",\n',
    },
}

# The lease holders write to this table. It has its own file, so faults of the store spare it.
_EXPORTS_SCHEMA = """
PRAGMA journal_mode = WAL;
CREATE TABLE exports (client TEXT, token BIGINT);
CREATE INDEX exports_by_token ON exports (token);
"""

_compiled: set[str] = set()


def wait_until(condition: Callable[[], T], description: str, timeout: float = TIMEOUT) -> T:
    """Poll `condition` until its result is true, and return the result."""
    deadline = time.monotonic() + timeout
    while not (result := condition()):
        assert time.monotonic() < deadline, f"timed out until {description}\n{describe_all()}"
        time.sleep(0.03)
    return result


@cache
def _project(build: str) -> Path:
    """Return the directory of a version of the program. All clusters share its compiled code."""
    if not _BUILDS[build]:
        return _BANK
    project = Path(tempfile.mkdtemp(prefix="mesh-bank-"))
    atexit.register(shutil.rmtree, project)
    shutil.copy(_BANK / "probes.py", project)
    source = (_BANK / "main.mpl").read_text()
    for old, new in _BUILDS[build].items():
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    (project / "main.mpl").write_text(source)
    return project


class Node(Program):
    """One run of the bank program.

    Attributes:
        client: The name of this run in the history.
        name: The node name, or "" for a program that is not a node.
    """

    def __init__(self, build: str, client: str, environment: dict[str, str]) -> None:
        super().__init__(_project(build), CLIENT=client, MESH_CORES="1", **environment)
        self.client = client
        self.name = environment["NODE"]
        self._tags = count()

    def send(self, *words: object) -> Callable[[], str]:
        """Start a command. Return a function that waits for its result."""
        tag = next(self._tags)
        self.write(" ".join(map(str, (tag, *words))))

        def result() -> str:
            status, text = self.match(rf"{tag} (ok|failed) (.*)").groups()
            assert status == "ok", f"{words} failed on {self.client}: {text}\n{describe_all()}"
            return text

        return result

    def ask(self, *words: object) -> str:
        """Run a command and return its result."""
        return self.send(*words)()

    def set_flag(self, name: str, value: bool = True) -> None:
        """Switch a load or a fault on or off. `bank/probes.py` lists the faults."""
        self.ask("flag", name, "on" if value else "off")

    def wait_for_log(self, text: str) -> None:
        """Wait until the node has logged `text`, now or earlier."""
        wait_until(lambda: text in "".join(self.errors), f"{self.client} logs `{text}`")

    @property
    def is_running(self) -> bool:
        return self.process.poll() is None


class Cluster:
    """Nodes that reach each other, and a single PostgreSQL server, only through proxies.

    Attributes:
        url: The value of `MESH_STORE`.
        server: The PostgreSQL server, if the cluster may crash it.
        pair: The PostgreSQL primary and its replica, if the store is replicated.
        lease: The value of `MESH_LEASE_MS`, in seconds.
        max_entities: The value of `MESH_ENTITIES_MAX`.
        build: The version of the program that new nodes run.
        peer_proxies: The proxy in front of each node, by client name.
        store_proxies: The proxy between each node and PostgreSQL, by client name.
    """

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
        store = store or f"sqlite:{folder}/store.db"
        self.url = store if isinstance(store, str) else store.url
        self.folder = folder
        self.lease = lease
        self.max_entities = int(environment.get("MESH_ENTITIES_MAX", 100_000))
        self.build = "old"
        self.peer_proxies: dict[str, Proxy] = {}
        self.store_proxies: dict[str, Proxy] = {}
        self._resources = resources
        self._started: list[Node] = []
        self._loads: dict[Node, Callable[[], str]] = {}
        self._history = History()
        self._history_file = resources.enter_context((folder / "history").open("w+"))
        exports = folder / "exports.db"
        self._exports = resources.enter_context(closing(sqlite3.connect(exports, timeout=TIMEOUT)))
        self._exports.executescript(_EXPORTS_SCHEMA)
        self._environment = environment | {
            "EXPORTS": str(exports),
            "HISTORY": str(folder / "history"),
            "MESH_LEASE_MS": str(round(lease * 1000)),
        }

    @property
    def is_postgres(self) -> bool:
        return self.url.startswith("postgres")

    @property
    def nodes(self) -> list[Node]:
        """The nodes that have not exited, oldest first."""
        return [node for node in self._started if node.is_running]

    @property
    def history(self) -> History:
        """The events that the nodes have recorded so far."""
        self._history.extend(self._history_file.read())
        return self._history

    def exports(self) -> list[Export]:
        """Return the accepted writes of the lease holders, oldest first."""
        rows = self._exports.execute("SELECT client, token FROM exports ORDER BY rowid")
        return [Export(*row) for row in rows]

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
        node = Node(self.build, client, self._environment | defaults | environment)
        self._started.append(node)
        return node

    def _proxy(self, target: int) -> Proxy:
        return self._resources.enter_context(closing(Proxy(target)))

    def grow(self, size: int, **environment: str) -> list[Node]:
        """Start nodes with `environment` until `size` are running. Wait until each is a member."""
        started = []
        for _ in range(size - len(self.nodes)):
            started.append(self.start(**environment))
            if self.build not in _compiled:
                # The other nodes then find the compiled code in the cache.
                started[0].ask("report", "flags")
                _compiled.add(self.build)
        wait_until(
            lambda: all(node.client in self.history.members for node in self.nodes),
            "all nodes have joined",
        )
        assert all(node.is_running for node in started), f"a node exited\n{describe_all()}"
        names = {node.name for node in self.nodes}
        wait_until(lambda: names <= self.members(), "no node is still evicted")
        return started

    def replace_dead(self, size: int) -> None:
        """Start nodes until `size` are running, as a supervisor does. They may die again."""
        for _ in range(size - len(self.nodes)):
            self.start()

    def members(self) -> set[str | None]:
        """Return the node names of the store's members."""
        return {name for (name,) in self.rows("SELECT node FROM _mesh_store_members")}

    def joins(self) -> int:
        """Return the number of times that a node has joined. It grows after each eviction."""
        return sum(map(len, self.history.members.values()))

    def start_load(self, node: Node) -> None:
        """Start clients on `node` that read and write random accounts."""
        node.set_flag("load")
        self._loads[node] = node.send("load")

    def stop_load(self) -> None:
        """Stop all clients, and wait until their calls have returned."""
        loads = {node: finished for node, finished in self._loads.items() if node.is_running}
        self._loads.clear()
        for node in loads:
            node.set_flag("load", False)
        for finished in loads.values():
            finished()

    def kill_all(self) -> None:
        """Kill all nodes with SIGKILL."""
        nodes = self.nodes
        for node in nodes:
            node.process.kill()
        for node in nodes:
            node.process.wait()

    def keep_files(self) -> str:
        """Copy the history and each node's output to a new folder. Return a line that names it."""
        kept = Path(tempfile.mkdtemp(prefix="mesh-entities-failure-"))
        shutil.copy(self.folder / "history", kept)
        for node in self._started:
            for suffix, lines in (("out", node.output), ("log", node.errors)):
                (kept / f"{node.client}.{suffix}").write_text("".join(f"{s}\n" for s in lines))
        return f"The history and the logs of the nodes are in {kept}"

    def rows(self, query: str) -> list[tuple[str | None, ...]]:
        """Run a query directly on the store. Return its rows, with each value as a string."""
        if not self.is_postgres:
            path = self.url.removeprefix("sqlite:")
            with closing(sqlite3.connect(path, timeout=TIMEOUT)) as database:
                rows = database.execute(query).fetchall()
            return [tuple(None if value is None else str(value) for value in row) for row in rows]
        connection = databases.connect(self.url)
        try:
            result = connection.exec_(query.encode())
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
        return [nodes[name] for name in rank_nodes(shard_of(type_name, encode_key(key)), nodes)]

    def homes(self) -> dict[str, Node]:
        """Return the running node on which each account belongs."""
        return {key: self.successors("Main.Account", key)[0] for key in ACCOUNTS}

    def settle(self) -> dict[str, tuple[str | None, str]]:
        """Wait until every shard is on the node where it belongs. Return `shards()`."""

        def settled() -> dict[str, tuple[str | None, str]]:
            shards, names = self.shards(), [node.name for node in self.nodes]
            placed = all(node == rank_nodes(name, names)[0] for name, (node, _) in shards.items())
            return shards if placed and len(shards) == 3 * 256 else {}

        return wait_until(settled, "all shards are placed")

    def owners(self) -> dict[str, Node]:
        """Return the node that serves each account."""
        names = self.nodes[0].ask("owners").split()
        by_name = {node.name: node for node in self._started}
        return {key: by_name[name] for key, name in zip(ACCOUNTS, names, strict=True)}

    def wait_for_shards(self, node: Node) -> None:
        """Wait until `node` owns an account."""
        wait_until(lambda: node in self.owners().values(), f"{node.client} owns an account")

    def wait_for_messages(self, timeout: float = TIMEOUT) -> None:
        """Wait until all stored casts and timers have run, except those that fail on purpose."""
        is_pending = "attempts = 0 OR handler NOT IN ('explode', 'crash')"
        query = f"SELECT 1 FROM _mesh_store_messages WHERE {is_pending} LIMIT 1"
        wait_until(lambda: not self.rows(query), "all stored messages have run", timeout)

    def accounts(self) -> dict[str, Account]:
        """Return a consistent snapshot of the accounts. No client may be running."""
        # A call that failed with `Unknown` can still run, so read until nothing changes.
        previous = None
        while True:
            self.wait_for_messages()
            text = self.nodes[0].ask("audit")
            if text == previous:
                states = [Account(*json.loads(state)) for state in text.split(";")]
                return dict(zip(ACCOUNTS, states, strict=True))
            previous = text

    def assert_correct(self) -> None:
        """Assert that there are no `violations`."""
        violations = self.violations()
        assert not violations, "\n".join([*violations[:20], describe_all()])

    def violations(self) -> list[str]:
        """Check the whole history so far, and the log of each node. No client may be running."""
        accounts = self.accounts()
        crashes = [
            f"crash: {node.client} logged {line}"
            for node in self._started
            for line in node.errors
            if "Traceback" in line or "internal error" in line
        ]
        history = self.history
        return [
            *history.violations(accounts),
            *history.lease_violations(self.lease / 3),
            *export_violations(self.exports()),
            *crashes,
        ]


@contextmanager
def running_cluster(
    folder: Path, store: Store, lease: float, **environment: str
) -> Iterator[Cluster]:
    """Yield a cluster without nodes, and kill its nodes afterwards.

    An exception gets a note from `Cluster.keep_files`.

    Args:
        folder: An empty directory for the cluster's files.
        store: A PostgreSQL server or a replicated pair that the cluster may crash, the URL of an
            empty PostgreSQL database, or None for SQLite.
        lease: The seconds without a commit after which a node is evicted.
        environment: Further environment variables of the nodes.
    """
    with ExitStack() as resources, killing_programs():
        cluster = Cluster(resources, folder, store, lease, environment)
        try:
            yield cluster
        except Exception as error:
            error.add_note(cluster.keep_files())
            raise
