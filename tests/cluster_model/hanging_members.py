"""Global name scenario with unresponsive members.

Nodes are suspended or partitioned, and recover before the heartbeat timeout. The invariants are:

- A name never has two owners.
- A process does not lose its name when the unresponsive nodes recover.
- Registering an uncontended name does not wait for unresponsive nodes if a majority responds.
"""

from dataclasses import replace

from tests.cluster_model.registration_race import NAMES, Race
from tests.cluster_model.simulated_cluster import SETTINGS
from tests.cluster_model.simulated_node import SimulatedNode
from tests.cluster_model.simulated_process import Violation

SECONDS = 30.0
REGISTER_DEADLINE = 4.0
"""The deadline, in seconds, for a registration while some nodes are unresponsive.

Most of this time is spent detecting that they are unresponsive.
"""
_SETTINGS = replace(SETTINGS, ticktime=60.0, register_time=5.0)


class HangingMembers(Race):
    """A registration race during which members hang at random, sometimes several at once.

    `play` also raises `Violation` if an uncontended registration is slow although a majority
    responds.
    """

    def __init__(self, seed: int, min_nodes: int = 2, max_nodes: int = 7) -> None:
        super().__init__(seed, min_nodes, max_nodes, _SETTINGS)
        self._parts: tuple[set[SimulatedNode], ...] = ()
        self._uncontended = 0
        self._changed_at = 0.0

    def play(self) -> None:
        """Run the race with random suspensions and partitions, and check the outcome."""
        clock, rng = self.cluster.network.clock, self.rng
        for _ in range(rng.randint(1, 5)):
            clock.after(rng.random() * SECONDS, rng.choice((self._hang, self._cut)))
        for act, limit in ((self._ask, 60), (self._disturb, 20), (self._register_uncontended, 20)):
            for _ in range(rng.randint(1, limit)):
                clock.after(rng.random() * SECONDS, act)
        self.cluster.run(SECONDS)
        self._heal()
        for node in self.nodes:
            self._resume(node)
        self.cluster.run(15.0)
        self._register_uncontended()
        self.cluster.run(15.0)
        self.cluster.audit()
        for node in self.nodes:
            if any(
                ("global_conflict", name) in p.mailbox
                for p in node.processes.values()
                for name in NAMES
            ):
                raise Violation(f"seed {self.seed}: a process of {node} has lost its name")

    def _hang(self) -> None:
        runnable = self._awake()
        if len(runnable) > 1:
            node = self.rng.choice(runnable)
            self.cluster.note(f"{node} hangs")
            node.pause()
            self._changed_at = self.cluster.network.clock.now
            seconds = self.rng.random() * self.rng.choice((1.0, 5.0, 20.0))
            self.cluster.network.clock.after(seconds, lambda: self._resume(node))

    def _resume(self, node: SimulatedNode) -> None:
        if node.paused:
            self.cluster.note(f"{node} resumes")
            self._changed_at = self.resumed[node] = self.cluster.network.clock.now
            node.resume()

    def _cut(self) -> None:
        """Partition the cluster into two sides for a random duration."""
        if not self._parts:
            some = set(self.rng.sample(self.nodes, self.rng.randint(1, len(self.nodes) - 1)))
            self._parts = (some, set(self.nodes) - some)
            self.cluster.partition(*([node.name for node in part] for part in self._parts))
            self.cluster.note(f"cut off: {sorted(node.name for node in some)}")
            self._changed_at = self.cluster.network.clock.now
            self.cluster.network.clock.after(self.rng.random() * 20.0, self._heal)

    def _heal(self) -> None:
        if self._parts:
            self.cluster.note("the partition heals")
            self._parts = ()
            self._changed_at = self.cluster.network.clock.now
            self.resumed = dict.fromkeys(self.nodes, self._changed_at)
            self.cluster.network.heal()

    def _informed(self) -> list[SimulatedNode]:
        return [] if self._parts else super()._informed()

    def _register_uncontended(self) -> None:
        """Register an uncontended name, and check that it succeeds in time."""
        self._uncontended += 1
        name = f"lonely {self._uncontended}"
        node = self.rng.choice(self._awake())
        asked = self.cluster.network.clock.now
        codes: list[int] = []

        def judge() -> None:
            if self._changed_at < asked and self._reaches_majority(node) and codes != [0]:
                raise Violation(f"seed {self.seed}: registering {name} at {node} returned {codes}")

        node.register(name, node.pid(1), codes.append)
        self.cluster.network.clock.after(REGISTER_DEADLINE, judge)

    def _reaches_majority(self, node: SimulatedNode) -> bool:
        """Return whether `node` can reach a majority. The first node breaks a tie."""
        there = set(self._awake())
        for part in self._parts:
            if node in part:
                there &= part
        return 2 * len(there) + (self.nodes[0] in there) > len(self.nodes)
