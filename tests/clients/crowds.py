"""Scenarios with hundreds of clients on one node. Measuring its memory and CPU time needs Linux."""

import select
import subprocess
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from typing import Final, NamedTuple

from meshrt.cluster.wire.admission import MAX_PENDING_HANDSHAKES
from tests.clients.journal_cluster import CALL_TIMEOUT, JournalCluster
from tests.cluster.store_cluster import Node, wait_until
from tests.support.cpu_time import cpu_seconds

# The seconds between two calls of a client.
_PAUSE: Final = 0.5


class Crowd:
    """A running `crowd_program`, whose clients connect to `port`."""

    def __init__(self, resources: ExitStack, cluster: JournalCluster, port: int) -> None:
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
        module = "tests.clients.crowd_program"
        self.process = cluster.start_client(resources, "crowd", port, module, **pipes)
        self._wait()

    def send(self, *words: object) -> Callable[[], None]:
        """Start a command. Return a function that waits until it has finished."""
        print(*words, file=self.process.stdin, flush=True)
        return self._wait

    def _wait(self) -> None:
        output = self.process.stdout
        assert output is not None
        assert select.select([output], [], [], 2 * CALL_TIMEOUT / 1000)[0], "the clients hang"
        assert output.readline(), "the clients have exited"


def _megabytes(node: Node, field: str = "VmRSS") -> float:
    status = Path(f"/proc/{node.process.pid}/status").read_text()
    return int(status.partition(f"{field}:")[2].split()[0]) * 1024 / 1e6


def _only_node(cluster: JournalCluster) -> Node:
    cluster.grow(1)
    (node,) = cluster.nodes
    return node


class Phase(NamedTuple):
    """The sorted seconds of the calls, and the node's resident megabytes at ten even intervals."""

    durations: list[float]
    memory: list[float]


class Flood(NamedTuple):
    """The phases without and with the client that never reads.

    Attributes:
        peak: The most megabytes that the node has ever used.
    """

    quiet: Phase
    flooded: Phase
    peak: float


def flood(cluster: JournalCluster, clients: int, seconds: float, burst: int, limit: int) -> Flood:
    """Assert that a client that never reads harms neither the other clients nor the node.

    That client requests `burst` replies of 1 MiB five times per second, and reconnects at once.
    It may raise the node's peak memory by `limit` megabytes.
    """
    node = _only_node(cluster)

    def measure() -> Phase:
        start, memory = time.monotonic(), []
        finished = crowd.send("load", seconds, _PAUSE)
        for _ in range(10):
            time.sleep(seconds / 10)
            memory.append(_megabytes(node))
        finished()
        return Phase(sorted(call.seconds for call in cluster.calls_since(start)), memory)

    with ExitStack() as resources:
        crowd, deaf = (Crowd(resources, cluster, cluster.ports[node]) for _ in range(2))
        crowd.send("grow", clients - 1)()
        cluster.settle()
        placement, quiet = cluster.placement(), measure()
        node.ask("publish")
        deaf.send("flood", burst)()
        flooded = measure()
        node.wait_for_log("disconnected")
    wait_until(lambda: node.ask("uncommitted") == "0", "the remaining turns have run")
    peak = _megabytes(node, "VmHWM")
    drops = [line for line in node.errors if "disconnected" in line]
    assert all(f".{deaf.process.pid}@" in line for line in drops), drops
    assert peak < max(quiet.memory) + limit, f"the node grew to {peak:.0f} MB"
    assert cluster.placement() == placement, "a shard has moved, or the members have changed"
    cluster.assert_correct()
    return Flood(quiet, flooded, peak)


def idle_cost(
    cluster: JournalCluster, counts: list[int], seconds: float
) -> list[tuple[float, float]]:
    """Return the node's resident megabytes and its percentage of a core for each client count."""
    node, costs = _only_node(cluster), []
    with ExitStack() as resources:
        crowd = Crowd(resources, cluster, cluster.ports[node])
        for count in counts:
            for step in [*range(0, count, MAX_PENDING_HANDSHAKES), count]:
                crowd.send("grow", step)()
            # The clients acknowledge their replies within this time.
            time.sleep(2)
            before = cpu_seconds(node.process.pid)
            time.sleep(seconds)
            used = cpu_seconds(node.process.pid) - before
            costs.append((_megabytes(node), 100 * used / seconds))
    cluster.assert_correct()
    return costs


def storm(cluster: JournalCluster, clients: int) -> tuple[float, float]:
    """Connect clients at once from one address, and restart their node while each has a call open.

    Return the seconds until all have a reply, after their start and after the new node is ready.
    """
    node = _only_node(cluster)
    with ExitStack() as resources:
        crowd = Crowd(resources, cluster, cluster.ports[node])
        start = time.monotonic()
        crowd.send("grow", clients)()
        first = time.monotonic() - start
        node.kill()
        finished = crowd.send("call")
        cluster.grow(1, MESH_NODE_BIND=f"127.0.0.1:{cluster.ports[node]}")
        start = time.monotonic()
        finished()
        again = time.monotonic() - start
    cluster.assert_correct()
    return first, again
