"""Network cost of joining a cluster and registering a name, by cluster size.

The counts of messages and bytes exclude heartbeats, which a node sends regardless of activity. They
also exclude the four messages of each handshake, and TLS and TCP overhead.
"""

from dataclasses import dataclass

from meshrt.cluster.state.settings import Settings
from tests.cluster_model.simulated_cluster import SimulatedCluster

SIZES = (10, 30, 100)
_NAMES = 100
# Use a long tick time, so that heartbeats cannot affect the counts. No node fails here.
_SETTINGS = Settings(ticktime=600.0)


@dataclass(frozen=True, slots=True)
class Cost:
    """The cluster-wide cost of three operations.

    Attributes:
        nodes: The cluster size.
        join: Messages and bytes for the last node to join.
        register: Messages and bytes to register one name.
        unregister: Messages and bytes to unregister one name.
        times: The duration, in round trips, of joining (until the node is connected to all others)
            and of registering.
    """

    nodes: int
    join: tuple[int, int]
    register: tuple[int, int]
    unregister: tuple[int, int]
    times: tuple[float, float]


def measure(nodes: int) -> Cost:
    """Measure adding the last node to a cluster with 100 names, and registering another name."""
    cluster = SimulatedCluster(1, 0.01, _SETTINGS)
    cluster.network.loss = 0.0
    first, *others = cluster.start(*(f"node{i:03}@10.0.0.{i}:9000" for i in range(nodes - 1)))
    for node in others:
        node.connect(first.name)
    cluster.settle_until(cluster.complete, 60.0)
    for i in range(_NAMES):
        node = (first, *others)[i % (nodes - 1)]
        _done(cluster, lambda then, i=i, node=node: node.register(f"s{i:02}", node.pid(1), then))  # type: ignore[misc]

    begin, since = cluster.network.clock.now, _traffic(cluster)
    (last,) = cluster.start(f"node{nodes - 1:03}@10.0.0.{nodes - 1}:9000")
    last.connect(first.name)
    while not cluster.complete():
        cluster.run(0.001)
    joining = cluster.network.clock.now - begin
    # Nodes continue to exchange peer lists briefly after the last session is established.
    cluster.run(1.0)
    join = _since(cluster, since)

    begin, since = cluster.network.clock.now, _traffic(cluster)
    _done(cluster, lambda then: last.register("new", last.pid(1), then))
    registering = cluster.network.clock.now - begin
    cluster.run(1.0)
    register = _since(cluster, since)

    since = _traffic(cluster)
    _done(cluster, lambda then: last.unregister("new", then))
    cluster.run(1.0)
    trip = 2 * cluster.network.latency
    times = (joining / trip, registering / trip)
    return Cost(nodes, join, register, _since(cluster, since), times)


def table(sizes: tuple[int, ...]) -> str:
    """Return the costs as a Markdown table for the documentation."""
    lines = [
        "| nodes | join: messages | bytes | round trips | register: messages | bytes "
        "| round trips | unregister: messages | bytes |",
        "|---:" * 9 + "|",
    ]
    for nodes in sizes:
        cost = measure(nodes)
        cells = [
            nodes,
            *cost.join,
            f"{cost.times[0]:.0f}",
            *cost.register,
            f"{cost.times[1]:.0f}",
            *cost.unregister,
        ]
        shown = [f"{cell:,}" if isinstance(cell, int) else cell for cell in cells]
        lines.append("| " + " | ".join(shown) + " |")
    return "\n".join(lines)


def _done(cluster: SimulatedCluster, begin) -> None:  # type: ignore[no-untyped-def]
    """Start an operation, run the simulation until it completes, and check that it returns 0."""
    codes: list[int] = []
    begin(codes.append)
    while not codes:
        cluster.run(0.001)
    if codes != [0]:
        raise AssertionError(f"expected [0], got {codes}")


def _traffic(cluster: SimulatedCluster) -> tuple[int, int]:
    return cluster.network.messages, cluster.network.bytes


def _since(cluster: SimulatedCluster, before: tuple[int, int]) -> tuple[int, int]:
    messages, size = _traffic(cluster)
    return messages - before[0], size - before[1]
