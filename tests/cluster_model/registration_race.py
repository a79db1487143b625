"""Registration race scenario: many processes compete for global names in a healthy cluster.

These invariants must hold for any message delays:

- When a registration succeeds, all nodes know about it.
- No other process owns the name at that time.
- One of the contenders gets a name that is free.
"""

from meshrt.cluster.state.settings import Settings
from meshrt.cluster.terms.primitives import PidTriple
from tests.cluster_model.simulated_cluster import SETTINGS, SimulatedCluster
from tests.cluster_model.simulated_node import NORMAL, SimulatedNode
from tests.cluster_model.simulated_process import Violation

NAMES = ("alpha", "beta")


class Race:
    """A registration race, checked against the test's own record of each name's owner.

    `play` raises `Violation` if two contenders get the same name, or if no registration succeeds.
    """

    def __init__(
        self, seed: int, min_nodes: int = 2, max_nodes: int = 7, settings: Settings = SETTINGS
    ) -> None:
        self.seed = seed
        self.cluster = SimulatedCluster(seed, settings=settings)
        self.rng = rng = self.cluster.rng
        self.cluster.network.latency = rng.choice((0.001, 0.02, 0.1))
        names = [f"n{i}@h" for i in range(rng.randint(min_nodes, max_nodes))]
        self.nodes = self.cluster.start(*names)
        for node in self.nodes[1:]:
            node.connect(names[0])
        self.cluster.settle(60.0)
        self.disturbed: dict[str, float] = {}
        self.owners: dict[str, tuple[PidTriple, float]] = {}
        self.resumed: dict[SimulatedNode, float] = {}
        self.successes = 0

    def play(self) -> None:
        """Run the race, and check the outcome."""
        clock = self.cluster.network.clock
        for _ in range(self.rng.randint(2, 40)):
            clock.after(self.rng.random() * self.rng.choice((0.0, 0.1, 3.0)), self._ask)
        if self.rng.random() < 0.7:
            for _ in range(10):
                clock.after(self.rng.random() * 3.0, self._disturb)
        self.cluster.run(20.0)
        if not self.successes:
            raise Violation(f"seed {self.seed}: no registration succeeded")
        self.cluster.audit()

    def _ask(self) -> None:
        node = self._random_node()
        home = self.rng.choice(self.nodes) if self.rng.random() < 0.2 else node
        pid = home.pid(home.spawn(trap=True).number)
        name = self.rng.choice(NAMES)
        asked = self.cluster.network.clock.now

        def answered(code: int) -> None:
            if code == 0:
                self.successes += 1
                self._check(name, pid, asked)

        node.register(name, pid, answered)

    def _check(self, name: str, pid: PidTriple, asked: float) -> None:
        other, since = self.owners.get(name, (pid, -1.0))
        self.owners[name] = (pid, asked)
        # Results may arrive in a different order than the registrations were started.
        if self.disturbed.get(name, -1.0) < min(asked, since):
            raise Violation(f"seed {self.seed}: {name} was granted to {pid}, but {other} owns it")
        if self.disturbed.get(name, -1.0) >= asked:
            return
        views = {str(node): node.cluster.whereis(name) for node in self._informed()}
        if set(views.values()) - {pid}:
            raise Violation(f"seed {self.seed}: {name} was granted to {pid}, but nodes see {views}")

    def _disturb(self) -> None:
        """Unregister a random name, or have its owner exit."""
        name = self.rng.choice(NAMES)
        owner = self._random_node().cluster.whereis(name)
        if owner is None or self.cluster.nodes[owner.node].paused:
            return
        self.disturbed[name] = self.cluster.network.clock.now
        if self.rng.random() < 0.5:
            self._random_node().unregister(name, lambda code: self._noted(name))
        elif self.cluster.alive(owner):
            self.cluster.nodes[owner.node].exit(owner.number, NORMAL)

    def _noted(self, name: str) -> None:
        self.disturbed[name] = self.cluster.network.clock.now

    def _random_node(self) -> SimulatedNode:
        return self.rng.choice(self._awake())

    def _informed(self) -> list[SimulatedNode]:
        """Return the nodes that must know all registrations. A just-resumed node may lag."""
        now = self.cluster.network.clock.now
        return [node for node in self._awake() if self.resumed.get(node, 0.0) < now - 1.0]

    def _awake(self) -> list[SimulatedNode]:
        return [node for node in self.nodes if not node.paused]
