"""Partial partition scenario: with some connections broken, nodes must form disjoint groups."""

from itertools import combinations

from tests.cluster_model.simulated_cluster import SimulatedCluster

SECONDS = 100.0


class Breakage:
    """A run that starts with a fully connected cluster and breaks random connections.

    `play` raises `Violation` if the nodes disagree about membership, either during the partition or
    after it heals.
    """

    def __init__(self, seed: int, min_nodes: int = 3, max_nodes: int = 8) -> None:
        self.cluster = SimulatedCluster(seed)
        self.rng = rng = self.cluster.rng
        self.names = [f"n{i}@h" for i in range(rng.randint(min_nodes, max_nodes))]

    def play(self) -> None:
        """Break the connections, check the groups, heal the network and audit the cluster."""
        cluster, rng = self.cluster, self.rng
        first, *others = cluster.start(*self.names)
        for node in others:
            node.connect(first.name)
        cluster.settle(60.0)
        pairs = list(combinations(self.names, 2))
        for pair in rng.sample(pairs, rng.randint(1, max(1, len(pairs) // 3))):
            network = cluster.network
            # Blocking one direction is enough to break a connection.
            breaking = network.cut if rng.random() < 0.7 else network.block
            when = rng.random() * rng.choice((0.0, 10.0))
            network.clock.after(when, lambda b=breaking, p=pair: self._break(b, *p))  # type: ignore[misc]
        cluster.run(SECONDS)
        cluster.lasting_groups(10.0)
        cluster.network.heal()
        cluster.settle()
        cluster.audit()

    def _break(self, breaking, one: str, other: str) -> None:  # type: ignore[no-untyped-def]
        self.cluster.note(f"{breaking.__name__} {one} {other}")
        breaking(one, other)
