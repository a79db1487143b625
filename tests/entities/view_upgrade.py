"""Rolling upgrades of `warehouse` that add and change a view, under load and with faults.

1. A rolling upgrade adds a view. A node is killed during the fill, and PostgreSQL fails over.
2. One node is rolled back, changes and deletes entities, and is upgraded again.
3. A rolling upgrade changes which states have a row, and adds columns. No query may fail.

Throughout, a plain SQL client reads the states and the relation in one snapshot, and computes the
expected rows itself. Its query must either fail or find those rows.
"""

import time
from contextlib import ExitStack, closing
from pathlib import Path
from typing import NamedTuple

from tests.cluster.mesh_programs import TIMEOUT
from tests.cluster.store_cluster import Application, Node, Store, wait_until
from tests.entities import store_faults
from tests.entities.cluster import RecordingCluster
from tests.entities.history import Call
from tests.entities.view_readers import FAILED, Reader, open_transaction, slow_query
from tests.store import stores

_SIZE = 3
_BATCH = 500

_LAST_HANDLER = "    (stock, None)\n  end\n"
_FIRST_VIEW = {
    "has_view = false": "has_view = true",
    _LAST_HANDLER: f"{_LAST_HANDLER}\n  @index(units)\n  fn view(stock) = row_of(stock)\n",
}
_SECOND_VIEW = _FIRST_VIEW | {
    "@index(units)": "@index(cents)",
    "  number :: Int\n": "  number :: Int\n  moves :: Int = 7\n",
    "stock.units + 1}": "stock.units + 1, shelf: %{stock.shelf | moves: stock.shelf.moves + 1}}",
    "Stocked do\n  units :: Int\n": "Stocked do\n  moves :: Int\n  cents :: Int\n  units :: Int\n",
    "units % 4": "units % 5",
    "{ units: stock.units }": (
        "{ moves: stock.shelf.moves, cents: 25 * stock.units, units: stock.units }"
    ),
}


class Warehouse(RecordingCluster):
    """The nodes of the warehouse. Its history has the errors of the clients, but no counts."""

    APPLICATION = Application(
        Path(__file__).with_name("warehouse"),
        {"old": {}, "first view": _FIRST_VIEW, "second view": _SECOND_VIEW},
    )

    def __init__(
        self,
        resources: ExitStack,
        folder: Path,
        store: Store,
        lease: float,
        environment: dict[str, str],
    ) -> None:
        super().__init__(resources, folder, store, lease, environment)
        self.items = 0

    def create(self, items: int) -> None:
        """Start the nodes, write `items` entities and start the load."""
        self.items, nodes = items, self.grow(_SIZE)
        for first in range(0, items, _BATCH):
            nodes[0].ask("create", first, min(first + _BATCH, items))
        for node in nodes:
            self.start_load(node, self.started.index(node), items)

    def replace(self, node: Node, build: str, **environment: str) -> Node:
        """Stop `node` if it is running, and start a node with `build` and with clients."""
        if node.is_running:
            node.drain()
        self.build = build
        (successor,) = self.grow(_SIZE, **environment)
        self.start_load(successor, self.started.index(successor), self.items)
        return successor

    def wait_for_writes(self, node: Node) -> None:
        """Wait until `node` owns shards, and the clients have made 30 more writes."""
        wait_until(
            lambda: any(owner == node.name for owner, _ in self.shards().values()),
            f"{node.client} owns a shard",
        )
        count = len(self.calls("write")) + 30
        wait_until(lambda: len(self.calls("write")) >= count, "the clients write")

    def calls(self, kind: str) -> list[Call]:
        """Return the writes or the queries of the clients that have returned."""
        return [call for call in self.history.calls.values() if call.kind == kind and call.ended]

    def filled(self) -> int:
        """Return the number of states that have been written with a view."""
        ((count,),) = self.rows("SELECT count(*) FROM _mesh_store_states WHERE view_id <> 0")
        return int(str(count))


class Report(NamedTuple):
    """The outcome of `check`.

    Attributes:
        longest: The seconds of the longest write after the faults, during the change of the view.
        fill: The seconds from the start of the last node until the changed view was filled.
        snapshots: The number of external queries that equalled the states.
        refusals: The number of external queries that failed because the view was incomplete.
    """

    writes: int
    queries: int
    longest: float
    fill: float
    snapshots: int
    refusals: int


def check(cluster: Warehouse, items: int) -> Report:
    """Add a view to at least 2,000 `items`, roll it back on one node, and then change it.

    Each query must fail or equal the states. No call may fail, and no query during the change. A
    node is killed during the first fill, and a replicated store fails over.
    """
    timeout = TIMEOUT + items / 200
    cluster.create(items)
    with closing(Reader(cluster.url)) as reader:
        _add_view(cluster, reader)
        reader.wait_for("first view", timeout)
        recovered_at = time.monotonic()
        with open_transaction(cluster.url), slow_query(cluster.url):
            _roll_back(cluster, reader)
            reader.wait_for("first view", timeout)
            changed_at, first_outcome = time.monotonic(), len(reader.outcomes)
            reader.may_see_both_views = True
            for node in cluster.nodes:
                cluster.replace(node, "second view")
            upgraded_at = time.monotonic()
            _wait_for_second_fill(cluster, reader, timeout)
            fill = time.monotonic() - upgraded_at
        reader.wait_for("second view", timeout)
        cluster.wait_for_writes(cluster.nodes[-1])
        cluster.stop_load()
        reader.wait_for("second view")
    _assert_no_failure(cluster)
    assert FAILED not in reader.outcomes[first_outcome:]
    assert not [c for c in cluster.calls("query") if c.error and c.started > changed_at]
    store = stores.Store(cluster.url if cluster.is_postgres else cluster.folder / "store.db")
    assert store.verify(cluster.nodes[0].path)["findings"] == []
    writes, refusals = cluster.calls("write"), reader.outcomes.count(FAILED)
    return Report(
        len(writes),
        sum(not call.error for call in cluster.calls("query")),
        max(c.ended - c.started for c in writes if c.ended and c.started > recovered_at),
        fill,
        len(reader.outcomes) - refusals,
        refusals,
    )


def _add_view(cluster: Warehouse, reader: Reader) -> None:
    """Upgrade all nodes, and inject the faults after the first batches of the fill."""
    for node in cluster.nodes:
        cluster.replace(node, "first view", HOLD_FILL="yes")
    victim, *survivors = cluster.nodes
    # The writes of the clients mark states too.
    written = len({call.key for call in cluster.calls("write")})
    wait_until(lambda: cluster.filled() > written + 60, "the fill has begun")
    filled = cluster.filled()
    victim.set_flag("hold-fill", False)
    wait_until(lambda: cluster.filled() > filled + 30, "the fill continues", pause=0.005)
    victim.kill()
    reader.wait_for(FAILED)
    survivors.append(cluster.replace(victim, "first view", HOLD_FILL="yes"))
    if cluster.pair is not None:
        # The primary then has commits of the fill that the replica lacks.
        cluster.pair.cut()
    for node in survivors:
        node.set_flag("hold-fill", False)
    if cluster.pair is not None:
        reader.may_disconnect = True
        store_faults.fail_over(cluster)
        reader.wait_for("first view", TIMEOUT + cluster.items / 200)
        reader.may_disconnect = False


def _roll_back(cluster: Warehouse, reader: Reader) -> None:
    """Let a node without the view change and delete entities, and upgrade it again."""
    node = cluster.replace(cluster.nodes[0], "old")
    cluster.settle()
    # No client writes these keys again, so only the fill can repair their rows.
    node.ask("create", 100, 150)
    node.ask("remove", 150, 200)
    reader.wait_for(FAILED)
    cluster.replace(node, "first view")


def _wait_for_second_fill(cluster: Warehouse, reader: Reader, timeout: float) -> None:
    if not cluster.is_postgres:
        reader.wait_for("second view", timeout)
        return
    # The open transactions delay only the new columns.
    reader.wait_for("second view without its new columns", timeout)
    cluster.wait_for_writes(cluster.nodes[-1])


def _assert_no_failure(cluster: Warehouse) -> None:
    history = cluster.history
    for call in cluster.calls("write"):
        # On a busy machine, a node can stall for long enough to be evicted.
        is_evicted = call.client in history.evictions or len(history.members[call.client]) > 1
        assert not call.error or (call.error == "Timeout" and is_evicted), call
    queries = cluster.calls("query")
    for call in queries:
        assert call.error in (None, "Incomplete"), call
    assert any(call.count for call in queries), "no client has found its row"
    assert not cluster.crashes()
