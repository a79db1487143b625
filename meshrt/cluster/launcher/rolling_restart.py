"""The order of a rolling restart, which replaces the nodes one at a time. It performs no I/O.

A node that stops gracefully moves the keys of its sharded services to its peers. The next node may
therefore stop as soon as every node of the new build is ready, as in a rolling update of
Kubernetes. A new node must also listen on the ports of the node that it replaces.

If a new node fails, the restart stops and leaves that node running, because it may hold the only
copy of some states. The next restart replaces it first, so that no other node hands keys to it.
"""

import math
from collections.abc import Sequence
from typing import Final

from meshrt.cluster.launcher.node import Node
from meshrt.cluster.launcher.run import Run
from meshrt.process.sockets.sharing import Port, SharedPorts

READY_SECONDS: Final = 300.0
"""The time for a new node to become ready in a rolling restart.

Limit (local clusters, seconds): The launcher replaces no further node.
"""

CANARY_SECONDS: Final = 10.0
"""The time for which the first new node of a rolling restart must run without failing.

Limit (local clusters, seconds): The launcher replaces the second node, once the first is ready.
"""


class OldPorts:
    """The ports on which each node listens, at a time when all nodes have the same build."""

    def __init__(self, nodes: Sequence[Node], shared: SharedPorts) -> None:
        self._owed = {node: shared.used_by(node.channel) for node in nodes}
        self._had = {node: set(ports) for node, ports in self._owed.items()}

    def record_listen(self, node: Node, port: Port) -> None:
        """Note that `node` listens on `port`. If it did not before, the server has moved there."""
        if port not in self._had[node]:
            # The server of a singleton, for example, does not return to its node.
            for ports in self._owed.values():
                ports.pop(port, None)

    def missing(self, node: Node, run: Run) -> list[int]:
        """Return the numbers of the old ports of `node` on which its `run` has never listened."""
        return sorted(number for port, number in self._owed[node].items() if port not in run.ports)


class RollingRestart:
    """A rolling restart of `nodes`, whose current runs have the old build.

    Attributes:
        outdated: The runs of the old build.
    """

    def __init__(self, nodes: Sequence[Node], old_ports: OldPorts) -> None:
        self.nodes = nodes
        self._old_ports = old_ports
        self.outdated: list[Run] = [node.run for node in nodes if node.run]

    def obstacle(self, node: Node) -> str:
        """Return a clause that says why the restart waits for `node`, or "" if it does not."""
        run = node.run
        if run is None:
            return "it has not started" if node.due < math.inf else ""
        if run.is_replaced:
            return "it is stopping"
        if run in self.outdated:
            return ""
        return run.obstacle or self._port_obstacle(node, run)

    def _port_obstacle(self, node: Node, run: Run) -> str:
        ports = " or ".join(f"port {number}" for number in self._old_ports.missing(node, run))
        return ports and f"it does not listen on {ports}, as the old build did"

    def awaited(self) -> list[Node]:
        """Return the nodes that are being replaced, or have the new build but are not ready."""
        return [node for node in self.nodes if self.obstacle(node)]

    def is_on_trial(self, now: float) -> bool:
        """Return whether the new build has started, but has not yet run for `CANARY_SECONDS`.

        A build that crashes soon after it is ready would otherwise replace all nodes.
        """
        runs = [node.run for node in self.nodes if node.run and node.run not in self.outdated]
        return bool(runs) and all(now < run.started_at + CANARY_SECONDS for run in runs)

    def failed(self, now: float) -> Node | None:
        """Return a node of the new build that cannot become ready, or has not done so in time."""
        for node in self.awaited():
            run = node.run
            if run is None or run in self.outdated:
                continue
            if run.health.is_final or now >= run.started_at + READY_SECONDS:
                return node
        return None

    def next_node(self, now: float) -> Node | None:
        """Return the node to replace next, or None if no node has the old build.

        A node that has failed comes first, and then one that is not ready, because they may be
        unable to take over keys or connections.
        """

        def fitness(node: Node) -> tuple[bool, bool, bool]:
            run = node.run
            assert run is not None
            has_failed = run.health.is_final or bool(self._old_ports.missing(node, run))
            return not has_failed, run.health.not_ready is None, node.health(now).status == "ready"

        candidates = [node for node in self.nodes if node.run in self.outdated]
        return min(candidates, key=fitness, default=None)
