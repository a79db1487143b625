"""Three real nodes of `programs/observed_keys`, on one SQLite store."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from meshc.tools.dashboard.observe_client import query_snapshot
from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Program
from tests.cluster.observed_rooms import node_names
from tests.cluster.store_cluster import wait_until

HOSTILE = '<img src=x onerror=alert(1)> "a\\b" ${x} \x1b[31m\t\u202e)'
"""A key with markup, quotes, an interpolation and control characters."""


class KeyNode(Program):
    """The node `name`, which connects to `peers`."""

    def __init__(self, folder: Path, name: str, *peers: str) -> None:
        path = Path(__file__).parent / "programs" / "observed_keys"
        super().__init__(path, name, COOKIE, *peers, MESH_STORE=f"sqlite:{folder}/store.db")
        self.name = name
        self.expect("ready")

    def start(self, command: str, key: str = "") -> None:
        """Start a command in a process of its own."""
        self.write(f"{command}|{key}")

    def perform(self, command: str, key: str = "") -> None:
        """Run a command to its end."""
        self.start(command, key)
        self.expect("ok")

    def values(self, metric: str) -> list[float]:
        """Return the values of all series of a metric."""
        metrics = query_snapshot(self.name, COOKIE, TIMEOUT).metrics
        return [series.value for each in metrics if each.name == metric for series in each.series]


@contextmanager
def key_nodes(folder: Path) -> Iterator[list[KeyNode]]:
    """Yield three nodes, once each has its share of the shards."""
    with node_names() as names:
        nodes = [KeyNode(folder, name, *names[:at]) for at, name in enumerate(names)]

        def is_settled(node: KeyNode) -> bool:
            shards = node.values("mesh_entity_shards")
            has_share = len(shards) == 3 and all(84 <= count <= 86 for count in shards)
            return has_share and node.values("mesh_sharded_level_ratio") == [1]

        wait_until(lambda: all(map(is_settled, nodes)), "each node has its share")
        yield nodes
