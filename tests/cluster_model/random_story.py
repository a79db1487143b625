"""Randomized cluster scenario: program actions, node faults and network faults from a seed."""

from collections.abc import Callable
from dataclasses import replace

from meshrt.cluster.state.settings import Settings
from meshrt.cluster.terms.primitives import PidTriple
from tests.cluster_model.simulated_calls import Behaviour
from tests.cluster_model.simulated_cluster import TICKTIME, SimulatedCluster
from tests.cluster_model.simulated_node import CRASH, NORMAL, SimulatedNode
from tests.cluster_model.simulated_process import SimulatedProcess, Violation

SECONDS = 40.0
NAMES = ("alpha", "beta", "gamma")
MIN_NODES, MAX_NODES = 3, 100

# Pairs of (maximum size, weight). Most clusters are small, because most bugs need only three or
# four nodes, and one run with 100 nodes takes as long as a thousand small runs.
SIZES = ((4, 38.0), (6, 38.0), (10, 20.0), (20, 3.0), (40, 0.85), (MAX_NODES, 0.15))


class Story:
    """One randomized run. `play` raises `Violation` if the cluster violates an invariant.

    Args:
        min_nodes: The minimum number of nodes.
        max_nodes: The maximum number of nodes.
        calls: If false, omit remote calls, discovery, link races and duplicate nodes. This
            reproduces seeds that were recorded before these actions were added.
    """

    def __init__(
        self,
        seed: int,
        min_nodes: int = MIN_NODES,
        max_nodes: int = MAX_NODES,
        *,
        calls: bool = True,
    ) -> None:
        self.cluster = SimulatedCluster(seed)
        self.rng = rng = self.cluster.rng
        self.cluster.network.latency = rng.choice((0.001, 0.01, 0.05))
        self.names = [f"n{i}@h" for i in range(self._size(min_nodes, max_nodes))]
        if len(self.names) > 20:
            # With a short tick time, heartbeats would dominate the run in a large cluster.
            self.cluster.settings = _with_scaled_ticktime(self.cluster.settings, len(self.names))
        self.faults = rng.random() < 0.8
        self.pids: list[PidTriple] = []
        self.twins: list[SimulatedNode] = []
        program_actions: list[tuple[int, Callable[[SimulatedNode], None]]] = [
            (4, self._spawn),
            (4, self._exit),
            (6, self._register),
            (2, self._unregister),
            (5, self._link),
            (1, self._unlink),
            (5, self._monitor),
            (2, self._demonitor),
            (8, self._send),
            (3, self._spawn_there),
            (1, self._connect),
        ]
        if calls:
            program_actions += [(6, self._call), (2, self._discover), (4, self._ask)]
            program_actions.append((4, self._cross_links))
        fault_actions: list[tuple[int, Callable[[SimulatedNode], None]]] = [
            (2, self._cut),
            (1, self._block),
            (1, self._partition),
            (4, self._heal),
            (2, self._crash),
            (3, self._restart),
            (1, self._stop),
            (2, self._pause),
            (2, self._slow_down),
            (1, self._lag),
        ]
        if calls:
            fault_actions.append((2, self._start_twin))
        self._acts = program_actions + (fault_actions if self.faults else [])

    def _size(self, min_nodes: int, max_nodes: int) -> int:
        (limit,) = self.rng.choices([limit for limit, _ in SIZES], [weight for _, weight in SIZES])
        return self.rng.randint(min_nodes, min(max(limit, min_nodes), max_nodes))

    def play(self) -> None:
        """Run the scenario, repair all faults, let the cluster converge and audit it."""
        self._start_cluster()
        self._schedule()
        self.cluster.run(SECONDS)
        for twin in self.twins:
            self._end_twin(twin)
        self._heal(None)
        self.cluster.network.lag = 1.0
        for node in self.cluster.living():
            self._resume(node)
            node.slowness = 0.0
        self._introduce()
        self.cluster.settle()
        self.cluster.audit()
        if not self.faults:
            self._audit_fault_free()

    def _audit_fault_free(self) -> None:
        """Check that a fault-free run lost no node, even after simultaneous connects."""
        for node in self.cluster.living():
            lost = {name for name, events in node.node_events.items() if len(events) > 2}
            if lost:
                raise Violation(f"{node} lost {sorted(lost)} in a run without faults")

    def _start_cluster(self) -> None:
        self.cluster.start(*self.names)
        for i, name in enumerate(self.names[1:], 1):
            node = self.cluster.nodes[name]
            seed = self.names[self.rng.randrange(i)]
            node.later(
                self.rng.choice((0.0, self.rng.random())), lambda n=node, s=seed: self._join(n, s)
            )  # type: ignore[misc]
        if self.rng.random() < 0.5:
            self.cluster.settle(60.0)

    def _join(self, node: SimulatedNode, seed: str) -> None:
        """Connect `node` to `seed`. On failure, retry with random nodes, as a real program
        would.
        """

        def answered(code: int) -> None:
            if code != 0:
                others = [other.name for other in self.cluster.living() if other is not node]
                if others:
                    node.later(1.0, lambda: self._join(node, self.rng.choice(others)))

        node.connect(seed, answered)

    def _introduce(self) -> None:
        """Connect groups of nodes that have no way to discover each other.

        The only node that knew both groups may have crashed before it introduced them.
        """
        # A node that is shutting down cannot introduce others.
        living = [node for node in self.cluster.living() if node.cluster.is_started]
        if not living:
            return
        known = {living[0].name}
        strangers = [node.name for node in living[1:]]
        while strangers:
            nearby = [name for name in strangers if any(self._met(name, one) for one in known)]
            if not nearby:
                nearby = strangers[:1]
                self._join(self.cluster.nodes[strangers[0]], living[0].name)
            known.update(nearby)
            strangers = [name for name in strangers if name not in known]

    def _met(self, one: str, other: str) -> bool:
        here, there = self.cluster.nodes[one], self.cluster.nodes[other]
        return (other, there.creation) in here.met or (one, here.creation) in there.met

    def _schedule(self) -> None:
        clock = self.cluster.network.clock
        weights = [weight for weight, _ in self._acts]
        for _ in range(self.rng.randint(20, 120)):
            (act,) = self.rng.choices([act for _, act in self._acts], weights)
            clock.after(self.rng.random() * SECONDS, lambda act=act: self._do(act))  # type: ignore[misc]

    def _do(self, act: Callable[[SimulatedNode], None]) -> None:
        runnable = self._runnable()
        if runnable:
            node = self.rng.choice(runnable)
            self.cluster.note(f"{act.__name__.strip('_')} at {node}")
            act(node)

    def _runnable(self) -> list[SimulatedNode]:
        """Return the nodes that are running, not suspended, and have at least one process."""
        return [node for node in self.cluster.living() if not node.paused and node.processes]

    # ------------------------------------------------------------------- program actions

    def _process(self, node: SimulatedNode) -> SimulatedProcess:
        return self.rng.choice(list(node.processes.values()))

    def _random_pid(self) -> PidTriple:
        """Return a random pid, which is usually alive."""
        living = [node for node in self.cluster.living() if node.processes]
        if living and self.rng.random() < 0.85:
            node = self.rng.choice(living)
            return node.pid(self._process(node).number)
        return self.rng.choice(self.pids or [PidTriple("nobody@h", 1, 1)])

    def _spawn(self, node: SimulatedNode) -> None:
        self.pids.append(node.pid(node.spawn(trap=self.rng.random() < 0.5).number))

    def _exit(self, node: SimulatedNode) -> None:
        number = self._process(node).number
        if number != 1:
            node.exit(number, self.rng.choice((NORMAL, CRASH)))

    def _register(self, node: SimulatedNode) -> None:
        name = self.rng.choice(NAMES)
        runnable = self._runnable()
        for rival in self.rng.sample(runnable, k=min(2, len(runnable))):
            pid = rival.pid(self._process(rival).number)
            rival.register(name, pid, lambda code: None)
        node.register(name, self._random_pid(), lambda code: None)

    def _unregister(self, node: SimulatedNode) -> None:
        node.unregister(self.rng.choice(NAMES))

    def _link(self, node: SimulatedNode) -> None:
        process, pid = self._process(node), self._random_pid()
        if pid.node != node.name and process.number != 1:
            node.link(process.number, pid)

    def _unlink(self, node: SimulatedNode) -> None:
        process = self._process(node)
        if process.links:
            node.unlink(process.number, self.rng.choice(sorted(process.links, key=str)))

    def _cross_links(self, node: SimulatedNode) -> None:
        """Have two processes link and unlink each other while earlier signals are in flight."""
        here, pid = self._process(node), self._random_pid()
        there = self.cluster.find(pid.node)
        if there is None or there is node or 1 in (here.number, pid.number):
            return
        ends = ((node, here.number, pid), (there, pid.number, node.pid(here.number)))
        for _ in range(self.rng.randint(3, 8)):
            end, number, other = self.rng.choice(ends)
            act = self.rng.choice((end.link, end.link, end.unlink))
            end.later(
                self.rng.random() * 4 * self.cluster.network.latency,
                lambda end=end, act=act, number=number, other=other: (  # type: ignore[misc]
                    act(number, other) if number in end.processes else None
                ),
            )

    def _monitor(self, node: SimulatedNode) -> None:
        process, pid = self._process(node), self._random_pid()
        if pid.node != node.name:
            node.monitor(process.number, pid)

    def _demonitor(self, node: SimulatedNode) -> None:
        process = self._process(node)
        if process.monitors:
            node.demonitor(process.number, self.rng.choice(list(process.monitors)))

    def _send(self, node: SimulatedNode) -> None:
        number = self._process(node).number
        pid = self._random_pid()
        if pid.node != node.name:
            for _ in range(self.rng.randint(1, 30)):
                node.later(self.rng.random() * 0.05, lambda: node.send(number, pid))

    def _spawn_there(self, node: SimulatedNode) -> None:
        other = self.rng.choice(self.names)
        if other != node.name:
            requester = self._process(node).number
            node.spawn_there(other, requester, linked=self.rng.random() < 0.7)
            if requester != 1 and self.rng.random() < 0.2:
                node.exit(requester, CRASH)

    def _connect(self, node: SimulatedNode) -> None:
        other = self.rng.choice(self.names)
        node.connect(other)
        peer = self.cluster.find(other)
        if peer is not None and not peer.paused:
            peer.connect(node.name)

    def _call(self, node: SimulatedNode) -> None:
        """Start several concurrent remote calls, some of which exceed their timeout."""
        number = self._process(node).number
        at = self.rng.choice(self.names)
        timeout = self.rng.choice((0.05, 1.0, 4.0))
        for _ in range(self.rng.randint(1, 5)):
            behaviour: Behaviour = self.rng.choice(
                ("returns", "returns", "returns", "fails", "stays")
            )
            node.calls.call(number, at, behaviour, self.rng.random() * 2, timeout)
        if number != 1 and self.rng.random() < 0.1:
            node.exit(number, CRASH)

    def _ask(self, node: SimulatedNode) -> None:
        """Send small and large messages to a service, and then call it to check their arrival."""
        number, pid = self._process(node).number, self._random_pid()
        if pid.node == node.name:
            return
        for _ in range(self.rng.randint(1, 4)):
            for size in self.rng.choices((0, 500, 2000, 150_000), k=self.rng.randint(0, 3)):
                node.send(number, pid, "x" * size)
            node.services.ask(number, pid, self.rng.choice((0.05, 1.0, 4.0)))

    def _discover(self, node: SimulatedNode) -> None:
        other = self.rng.choice(self.names)
        if other != node.name:
            node.discover(other)

    # ---------------------------------------------------------------------------- faults

    def _two(self) -> list[str]:
        return self.rng.sample(self.names, 2)

    def _cut(self, node: SimulatedNode) -> None:
        self.cluster.network.cut(*self._two())

    def _block(self, node: SimulatedNode) -> None:
        self.cluster.network.block(*self._two())

    def _partition(self, node: SimulatedNode) -> None:
        names = list(self.names)
        self.rng.shuffle(names)
        cut = self.rng.randint(1, len(names) - 1)
        self.cluster.partition(names[:cut], names[cut:])

    def _heal(self, node: SimulatedNode | None) -> None:
        self.cluster.network.heal()

    def _crash(self, node: SimulatedNode) -> None:
        if len(self.cluster.living()) > 2:
            node.crash(silently=self.rng.random() < 0.3)

    def _stop(self, node: SimulatedNode) -> None:
        if len(self.cluster.living()) > 2:
            node.stop()
            node.later(0.5, lambda: node.crash(silently=False))

    def _restart(self, node: SimulatedNode) -> None:
        dead = [node for node in self.cluster.nodes.values() if not node.running]
        if dead:
            (again,) = self.cluster.start(self.rng.choice(dead).name)
            self._join(again, node.name)

    def _start_twin(self, node: SimulatedNode) -> None:
        """Start a second node with the same name, and crash it after a few seconds."""
        twin = self.cluster.start_twin(node.name)
        self.twins.append(twin)
        for other in self.rng.sample(self.names, 2):
            twin.connect(other)
        seconds = self.rng.random() * 15
        self.cluster.network.clock.after(seconds, lambda: self._end_twin(twin))

    def _end_twin(self, twin: SimulatedNode) -> None:
        if twin.running:
            twin.crash(silently=False)

    def _pause(self, node: SimulatedNode) -> None:
        node.pause()
        seconds = self.rng.random() * 3 * self.cluster.settings.ticktime
        self.cluster.network.clock.after(seconds, lambda: self._resume(node))

    def _resume(self, node: SimulatedNode) -> None:
        if node.paused:
            node.resume()

    def _slow_down(self, node: SimulatedNode) -> None:
        """Delay every event on the node for a few seconds, as under CPU or memory pressure."""
        node.slowness = self.rng.choice((0.001, 0.02, 0.1))
        seconds = self.rng.random() * 10
        self.cluster.network.clock.after(seconds, lambda: setattr(node, "slowness", 0.0))

    def _lag(self, node: SimulatedNode) -> None:
        """Increase the network latency for a few seconds."""
        network = self.cluster.network
        network.lag = self.rng.choice((5.0, 20.0))
        network.clock.after(self.rng.random() * 10, lambda: setattr(network, "lag", 1.0))


def _with_scaled_ticktime(settings: Settings, nodes: int) -> Settings:
    return replace(settings, ticktime=TICKTIME * nodes / 20)
