"""Runs that start in the transactions of Django and SQLAlchemy, among killed callers and nodes."""

import os
import random
import subprocess
import sys
from collections import Counter
from contextlib import ExitStack
from pathlib import Path

from meshrt.durable.store.interface import decode_key
from tests.cluster.mesh_programs import COOKIE
from tests.cluster.store_cluster import Application, Node, Store, StoreCluster, wait_until

PROJECT = Path(__file__).with_name("postings")

TABLES = "CREATE TABLE orders (id text); CREATE TABLE postings (id text)"

# The seconds after which the wait for all runs fails.
_PATIENCE = 300.0


class Postings(StoreCluster):
    """The nodes that run `postings/main.mpl`. The store's database is also the application's."""

    APPLICATION = Application(PROJECT, {"old": {}})

    def __init__(
        self,
        resources: ExitStack,
        folder: Path,
        store: Store,
        lease: float,
        environment: dict[str, str],
    ) -> None:
        (folder / "history").touch()
        super().__init__(resources, folder, store, lease, environment)
        self._environment |= {"DATABASE_URL": self.url, "MESH_WORKFLOW_SLOTS": "8"}
        self.rows(TABLES)

    def _has_joined(self, node: Node) -> bool:
        return node.ask("report") == "Err(NotFound)"

    def client_environment(self) -> dict[str, str]:
        """Return the environment of a client of the nodes that are running now."""
        addresses = ",".join(node.name.partition("@")[2] for node in self.nodes)
        settings = {"MESH_CONNECT": addresses, "MESH_CLUSTER_COOKIE": COOKIE}
        return os.environ | settings | {"DATABASE_URL": self.url}

    def start_caller(self, library: str) -> Caller:
        """Start `postings/caller.py`, which is killed with the cluster."""
        process = subprocess.Popen(
            [sys.executable, PROJECT / "caller.py", library],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            env=self.client_environment(),
        )
        self._resources.enter_context(process)
        self._resources.callback(process.kill)
        return Caller(process, library)

    def ids(self, table: str) -> Counter[str]:
        """Return the rows of `orders` or `postings`."""
        return Counter(str(id) for (id,) in self.rows(f"SELECT id FROM {table}"))

    def runs(self) -> dict[str, str]:
        """Return the stored state of each run."""
        rows = self.rows("SELECT encode(key, 'hex'), state FROM _mesh_store_runs")
        return {str(decode_key(bytes.fromhex(str(key)))): str(s) for key, s in rows}

    def wait_for_orders(self) -> None:
        """Wait until each committed order has a completed run."""

        def is_done() -> bool:
            runs = self.runs()
            return all(runs.get(id) == "completed" for id in self.ids("orders"))

        wait_until(is_done, "each order has a completed run", _PATIENCE, pause=0.2)


class Caller:
    """A running `postings/caller.py`."""

    def __init__(self, process: subprocess.Popen[str], library: str) -> None:
        assert process.stdin is not None and process.stdout is not None
        self.process, self.library = process, library
        self.input, self._output = process.stdin, process.stdout

    def send(self, endings: dict[str, str]) -> None:
        """Begin a transaction for each id."""
        self.input.write("".join(f"{id} {ending}\n" for id, ending in endings.items()))
        self.input.flush()

    def wait(self, event: str, count: int) -> None:
        """Wait until `count` more transactions are `open` or `closed`. None may fail."""
        while count:
            line = self._output.readline()
            assert line.startswith("open") or line.endswith(" ok\n"), f"{self.library}: {line!r}"
            count -= line.startswith(event)


def out_of_order(cluster: Postings, count: int, rounds: int = 10) -> str:
    """Run `count` transactions, and assert that the runs and their effects are the committed rows.

    Each round kills a node and a caller. The last one runs while all nodes are dead. One
    transaction is open from the first round to the last.
    """
    size = min(rounds, 3)
    cluster.grow(size)
    holder = cluster.start_caller("session")
    holder.send({"held": "hold"})
    holder.wait("open", 1)
    callers = [cluster.start_caller(library) for library in ("django", "session")]
    expected: dict[str, str] = {}
    share = count // (2 * rounds)
    for number in range(rounds):
        if is_last := number == rounds - 1:
            cluster.kill_all()
        random.shuffle(callers)
        victim, survivor = callers
        for caller in callers:
            ids = (f"{caller.library}-{number}-{n}" for n in range(share))
            endings = {id: random.choice(("commit", "commit", "rollback")) for id in ids}
            caller.send(endings)
            expected |= {id: e for id, e in endings.items() if caller is survivor or e != "commit"}
        victim.wait("open", share)
        victim.process.kill()
        if not is_last:
            process = random.choice(cluster.nodes).process
            process.kill()
            process.wait()
        survivor.wait("closed", share)
        cluster.grow(size)
        if not is_last:
            callers = [survivor, cluster.start_caller(victim.library)]

    cluster.wait_for_orders()
    assert "held" not in cluster.runs()
    holder.input.close()
    holder.wait("closed", 1)
    cluster.wait_for_orders()

    orders = cluster.ids("orders")
    assert "held" in orders
    assert all((id in orders) == (ending == "commit") for id, ending in expected.items())
    assert cluster.rows("SELECT error FROM _mesh_store_messages WHERE handler = 'start'") == []
    assert Counter(cluster.runs().keys()) == orders
    assert cluster.ids("postings") == orders, cluster.ids("postings") - orders
    assert not cluster.crashes(), cluster.crashes()
    total = 2 * share * rounds + 1
    rolled_back = Counter(expected.values())["rollback"]
    return (
        f"{total} transactions: {len(orders)} committed, {rolled_back} rolled back and "
        f"{total - len(orders) - rolled_back} killed; as many runs and postings as commits"
    )
