"""Global names while members of the cluster hang: they are stopped, or the network between them
is, and they go on before anybody counts as lost.

Two never have the same name, nobody who gets one loses it when the others go on, and a name that
nobody else wants is registered without waiting for those that hang, as long as most members answer.
"""

from __future__ import annotations

from dataclasses import replace

from tests.simulation.registration_race import NAMES, Race
from tests.simulation.simulated_cluster import SETTINGS
from tests.simulation.simulated_node import SimulatedNode
from tests.simulation.simulated_process import Violation

SECONDS = 30.0
SOON = 4.0
"""Seconds within which a name is registered while others hang: most of them pass until it is clear
that they do."""
_SETTINGS = replace(SETTINGS, ticktime=60.0, register_time=5.0)


class HangingMembers(Race):
    """A race in which members hang, now and then and several at a time. `play` raises `Violation`
    also if a registration without rivals takes long, although most members answer."""

    def __init__(self, seed: int, fewest: int = 2, most: int = 7) -> None:
        super().__init__(seed, fewest, most, _SETTINGS)
        self._parts: tuple[set[SimulatedNode], ...] = ()
        self._lonely = 0
        self._changed_at = 0.0

    def play(self) -> None:
        """Let them race, hang and go on, and judge the outcome."""
        clock, rng = self.cluster.network.clock, self.rng
        for _ in range(rng.randint(1, 5)):
            clock.after(rng.random() * SECONDS, rng.choice((self._hang, self._cut)))
        for act, most in ((self._ask, 60), (self._disturb, 20), (self._ask_alone, 20)):
            for _ in range(rng.randint(1, most)):
                clock.after(rng.random() * SECONDS, act)
        self.cluster.run(SECONDS)
        self._heal()
        for node in self.nodes:
            self._go_on(node)
        self.cluster.run(15.0)
        self._ask_alone()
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
        able = self._awake()
        if len(able) > 1:
            node = self.rng.choice(able)
            self.cluster.note(f"{node} hangs")
            node.pause()
            self._changed_at = self.cluster.network.clock.now
            seconds = self.rng.random() * self.rng.choice((1.0, 5.0, 20.0))
            self.cluster.network.clock.after(seconds, lambda: self._go_on(node))

    def _go_on(self, node: SimulatedNode) -> None:
        if node.paused:
            self.cluster.note(f"{node} goes on")
            self._changed_at = self.resumed[node] = self.cluster.network.clock.now
            node.resume()

    def _cut(self) -> None:
        """Let nothing through between two parts of the cluster, for a while."""
        if not self._parts:
            some = set(self.rng.sample(self.nodes, self.rng.randint(1, len(self.nodes) - 1)))
            self._parts = (some, set(self.nodes) - some)
            self.cluster.partition(*([node.name for node in part] for part in self._parts))
            self.cluster.note(f"cut off: {sorted(node.name for node in some)}")
            self._changed_at = self.cluster.network.clock.now
            self.cluster.network.clock.after(self.rng.random() * 20.0, self._heal)

    def _heal(self) -> None:
        if self._parts:
            self.cluster.note("the network goes on")
            self._parts = ()
            self._changed_at = self.cluster.network.clock.now
            self.resumed = dict.fromkeys(self.nodes, self._changed_at)
            self.cluster.network.heal()

    def _informed(self) -> list[SimulatedNode]:
        return [] if self._parts else super()._informed()

    def _ask_alone(self) -> None:
        """Register a name that nobody else wants."""
        self._lonely += 1
        name = f"lonely {self._lonely}"
        node = self.rng.choice(self._awake())
        asked = self.cluster.network.clock.now
        codes: list[int] = []

        def judge() -> None:
            if self._changed_at < asked and self._most_answer(node) and codes != [0]:
                raise Violation(f"seed {self.seed}: {name} at {node} gives {codes}")

        node.register(name, node.pid(1), codes.append)
        self.cluster.network.clock.after(SOON, judge)

    def _most_answer(self, node: SimulatedNode) -> bool:
        """Whether more than half are there for `node`, or half of them with the first."""
        there = set(self._awake())
        for part in self._parts:
            if node in part:
                there &= part
        return 2 * len(there) + (self.nodes[0] in there) > len(self.nodes)
