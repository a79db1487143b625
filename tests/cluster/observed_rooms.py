"""Real nodes of `programs/observed_rooms.mpl`."""

import signal
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from meshc.tools.dashboard.observe_client import query_snapshot
from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Program, killing_programs
from tests.cluster.store_cluster import wait_until
from tests.support.free_ports import reserved_ports
from tests.support.trace_collector import PARENT

ROOMS = 32
"""The number of keys that a command addresses by default. Some of them move to any new host."""


class RoomNode(Program):
    """The node `name`, which connects to `peers`."""

    def __init__(self, name: str, *peers: RoomNode | str, **environment: str) -> None:
        path = Path(__file__).parent / "programs" / "observed_rooms.mpl"
        # A stalled round must last until the test has seen it.
        environment |= {"MESH_NET_TICKTIME_MS": "600000", "MESH_SHUTDOWN_TIMEOUT_MS": "600000"}
        names = (peer if isinstance(peer, str) else peer.name for peer in peers)
        super().__init__(path, name, COOKIE, *names, **environment)
        self.name = name
        self.expect("ready")

    def perform(self, command: str, argument: object = "", trace_id: int = 0) -> None:
        """Run a command, inside the trace `trace_id` unless that is 0."""
        context = f"00-{trace_id:032x}-{PARENT}-01" if trace_id else ""
        self.write(f"{command}|{argument}|{context}")
        self.expect("ok")

    def metrics(self) -> dict[str, float]:
        """Return each value under its short name and its label values, such as `keys Main.Room`."""
        return {
            " ".join([metric.name.removeprefix("mesh_sharded_"), *each.labels.values()]): (
                each.value
            )
            for metric in query_snapshot(self.name, COOKIE, TIMEOUT).metrics
            for each in metric.series
            if each.value is not None
        }

    def wait_for_keys_from(self, peer: RoomNode) -> None:
        """Wait until this node has joined, and expects rooms from `peer`."""

        def is_expecting() -> bool:
            values = self.metrics()
            in_transit = values.get(f"keys_in_transit Main.Room {peer.name}")
            return bool(in_transit and values["settled"] and values["level_ratio"] == 1)

        wait_until(is_expecting, "the rooms are in transit")


def older_node(name: str, cookie: str = COOKIE) -> Program:
    """Start a node whose `ROOMS` rooms have a state that the other builds cannot read."""
    node = Program(Path(__file__).parent / "programs" / "older_rooms.mpl", name, cookie)
    node.expect("ready")
    return node


def block_rooms(older: Program, name: str, cookie: str = COOKIE) -> None:
    """Stop the `older_node` once the node `name` has rejected its rooms, which blocks them."""

    def has_rejected() -> bool:
        return "cannot read" in (query_snapshot(name, cookie, TIMEOUT).not_ready or "")

    wait_until(has_rejected, "the new node has failed to read a state")
    older.end(signal.SIGTERM)


@contextmanager
def node_names() -> Iterator[list[str]]:
    """Yield names for the nodes `a`, `b` and `c`, and kill the nodes afterwards."""
    with reserved_ports(3) as ports, killing_programs():
        yield [f"{letter}@127.0.0.1:{port}" for letter, port in zip("abc", ports, strict=True)]
