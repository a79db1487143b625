"""A cluster of real nodes that run `bank/main.mpl` on one store."""

import json
import sqlite3
from collections.abc import Callable
from contextlib import ExitStack, closing
from pathlib import Path

from tests.cluster.mesh_programs import (
    TIMEOUT,
    describe_all,
)
from tests.cluster.store_cluster import Application, Node, Store, StoreCluster, wait_until
from tests.entities.history import Account, Export, History, export_violations, has_row

ACCOUNTS = [f"k{number}" for number in range(24)]

_LAST_FIELD = "  writes :: Map<String, Int>\n"

# The versions of the program, each as replacements in its source code.
_BUILDS: dict[str, dict[str, str]] = {
    "old": {},
    "old without the view": {"  fn view(book) = balance_of(book)\n": ""},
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


class RecordingCluster(StoreCluster):
    """Nodes whose clients record a history."""

    def __init__(
        self,
        resources: ExitStack,
        folder: Path,
        store: Store,
        lease: float,
        environment: dict[str, str],
    ) -> None:
        super().__init__(resources, folder, store, lease, environment)
        self._loads: dict[Node, Callable[[], str]] = {}
        self._history = History()
        self._history.has_replica = self.pair is not None
        self._history_file = resources.enter_context((folder / "history").open("w+"))
        self._environment["HISTORY"] = str(folder / "history")

    @property
    def history(self) -> History:
        """The events that the nodes have recorded so far."""
        self._history.extend(self._history_file.read())
        return self._history

    def _has_joined(self, node: Node) -> bool:
        return node.client in self.history.members

    def joins(self) -> int:
        """Return the number of times that a node has joined. It grows after each eviction."""
        return sum(map(len, self.history.members.values()))

    def start_load(self, node: Node, *arguments: object) -> None:
        """Start the clients of `node`."""
        node.set_flag("load")
        self._loads[node] = node.send("load", *arguments)

    def stop_load(self) -> None:
        """Stop all clients, and wait until their calls have returned."""
        loads = {node: finished for node, finished in self._loads.items() if node.is_running}
        self._loads.clear()
        for node in loads:
            node.set_flag("load", False)
        for finished in loads.values():
            finished()


class Cluster(RecordingCluster):
    """The nodes of the bank, whose clients read, write and query random accounts.

    Attributes:
        max_entities: The value of `MESH_ENTITIES_MAX`.
    """

    APPLICATION = Application(Path(__file__).with_name("bank"), _BUILDS)

    def __init__(
        self,
        resources: ExitStack,
        folder: Path,
        store: Store,
        lease: float,
        environment: dict[str, str],
    ) -> None:
        super().__init__(resources, folder, store, lease, environment)
        self.max_entities = int(environment.get("MESH_ENTITIES_MAX", 100_000))
        exports = folder / "exports.db"
        self._exports = resources.enter_context(closing(sqlite3.connect(exports, timeout=TIMEOUT)))
        self._exports.executescript(_EXPORTS_SCHEMA)
        self._environment["EXPORTS"] = str(exports)

    def exports(self) -> list[Export]:
        """Return the accepted writes of the lease holders, oldest first."""
        rows = self._exports.execute("SELECT client, token FROM exports ORDER BY rowid")
        return [Export(*row) for row in rows]

    def homes(self) -> dict[str, Node]:
        """Return the running node on which each account belongs."""
        return {key: self.successors("Main.Account", key)[0] for key in ACCOUNTS}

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
        # A call that failed with `Timeout` can still run, so read until nothing changes.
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
        history = self.history
        return [
            *history.violations(accounts),
            *history.lease_violations(self.lease / 3),
            *export_violations(self.exports()),
            *self._view_violations(accounts),
            *self.crashes(),
        ]

    def _view_violations(self, accounts: dict[str, Account]) -> list[str]:
        is_complete = "SELECT 1 FROM _mesh_store_views WHERE complete = 1"
        wait_until(lambda: bool(self.rows(is_complete)), "the view is complete")
        rows = set(self.rows("SELECT key, cents, count FROM balance"))
        expected = {
            (key, str(account.cents), str(account.count))
            for key, account in accounts.items()
            if has_row(account.count)
        }
        return [f"the view and the state differ in {row}" for row in sorted(rows ^ expected)]
