"""A simulated cluster: nodes on a simulated network, and checks of the cluster's invariants.

`SimulatedCluster.audit` checks the invariants of a quiescent cluster: all nodes know each other and
agree on every global name, and no link, monitor, lock or request has leaked. The nodes themselves
check the invariants that must hold at all times (see `simulated_node`).
"""

from collections.abc import Callable, Iterable
from functools import partial
from itertools import permutations

from meshrt.cluster.state.settings import Settings
from meshrt.cluster.terms.primitives import PidTriple
from tests.cluster_model.simulated_network import Network
from tests.cluster_model.simulated_node import SimulatedNode
from tests.cluster_model.simulated_process import Violation

TICKTIME = 4.0
SETTINGS = Settings(ticktime=TICKTIME, connect_time=5.0, spawn_time=4.0, register_time=4.0)


class SimulatedCluster:
    """A set of simulated nodes. `nodes` maps each name to its latest incarnation, even if dead."""

    def __init__(self, seed: int = 0, latency: float = 0.01, settings: Settings = SETTINGS) -> None:
        self.network = Network(seed, latency)
        self.rng = self.network.rng
        self.nodes: dict[str, SimulatedNode] = {}
        self.log: list[str] = []
        self.settings = settings
        self._incarnations = 0

    # ------------------------------------------------------------------------ control

    def note(self, text: str) -> None:
        """Append a timestamped line to the event log."""
        self.log.append(f"{self.network.clock.now - 1000:9.4f} {text}")

    def start(self, *names: str) -> list[SimulatedNode]:
        """Start or restart nodes. Process 1 on each node monitors all other nodes."""
        started = []
        for name in names:
            node = self.nodes[name] = self.start_twin(name)
            started.append(node)
        for node in self.living():
            for other in self.nodes:
                if other != node.name and other not in node.node_events:
                    node.watch_node(other)
        return started

    def start_twin(self, name: str) -> SimulatedNode:
        """Start a node without adding it to `nodes`.

        If a node in `nodes` has the same name, dials to that name reach that node instead.
        """
        self._incarnations += 1
        self.note(f"start {name}#{self._incarnations}")
        return SimulatedNode(
            self.network, name, self._incarnations, self.settings, self.find, self.note
        )

    def share_store(self) -> None:
        """Have every node dial the other running nodes once a second, as it does with entities."""
        names = [node.name for node in self.living()]
        for node in self.living():
            node.later(self.rng.random(), partial(node.introduce, names))
        self.network.clock.after(1.0, self.share_store)

    def share_seed(self) -> None:
        """Have every node dial the addresses of its missing peers, as DNS discovery does."""
        for node, other in permutations(self.living(), 2):
            if node.cluster.sessions.find(other.name) is None:
                node.later(self.rng.random(), partial(node.discover, other.name))
        self.network.clock.after(5.0, self.share_seed)

    def find(self, name: str) -> SimulatedNode | None:
        """Return the running node with this name, or None."""
        node = self.nodes.get(name)
        return node if node is not None and node.running else None

    def living(self) -> list[SimulatedNode]:
        """Return the running nodes."""
        return [node for node in self.nodes.values() if node.running]

    def run(self, seconds: float) -> None:
        """Advance the virtual clock by `seconds`."""
        clock = self.network.clock
        clock.run_until(clock.now + seconds)

    def partition(self, *groups: Iterable[str]) -> None:
        """Block all traffic between nodes of different groups."""
        sides = [list(group) for group in groups]
        for i, side in enumerate(sides):
            for other in sides[i + 1 :]:
                for one in side:
                    for two in other:
                        self.network.cut(one, two)

    def settle(self, timeout: float = 300.0) -> None:
        """Run until the cluster is fully connected, and then for two more tick times."""
        self.settle_until(self.complete, timeout)
        self.run(2 * self.settings.ticktime)

    def settle_until(self, condition: Callable[[], bool], timeout: float) -> None:
        """Run until `condition` is true. Raise `Violation` on timeout."""
        clock = self.network.clock
        end = clock.now + timeout
        while not condition():
            if clock.now >= end:
                views = {str(node): node.cluster.nodes() for node in self.living()}
                raise Violation(f"did not converge within {timeout} s: {views}")
            self.run(0.5)

    def groups(self) -> list[list[str]]:
        """Return the groups of mutually connected nodes. Raise `Violation` if they overlap."""
        views = {
            node.name: tuple(sorted([node.name, *node.cluster.nodes()])) for node in self.living()
        }
        for view in views.values():
            if any(views[name] != view for name in view):
                raise Violation(f"groups overlap: {views}")
        return [list(group) for group in sorted(set(views.values()))]

    def lasting_groups(self, seconds: float) -> list[list[str]]:
        """Return `groups`. Raise `Violation` if a node joins or leaves in the next `seconds`."""
        groups = self.groups()
        before = [str(node.node_events) for node in self.living()]
        self.run(seconds)
        if before != [str(node.node_events) for node in self.living()]:
            raise Violation(f"the groups did not stay separate: {groups}")
        return groups

    def complete(self) -> bool:
        """Return whether every node is connected to all others."""
        names = sorted(node.name for node in self.living())
        return all(
            node.cluster.nodes() == [name for name in names if name != node.name]
            for node in self.living()
        )

    # --------------------------------------------------------------------- invariants

    def alive(self, pid: PidTriple) -> bool:
        """Return whether the process is alive."""
        node = self.find(pid.node)
        return node is not None and node.creation == pid.creation and pid.number in node.processes

    def audit(self) -> None:
        """Check the invariants of a quiescent cluster. Raise `Violation` if one fails."""
        self._audit_names()
        for node in self.living():
            self._audit_processes(node)
            self._audit_messages(node)
            self._audit_node_events(node)
            self._audit_leftovers(node)

    def _audit_names(self) -> None:
        views = {str(node): node.names() for node in self.living()}
        first = next(iter(views.values()), {})
        if any(view != first for view in views.values()):
            raise Violation(f"the nodes disagree about names: {views}")
        for name, pid in first.items():
            if not self.alive(pid):
                raise Violation(f"{name} is {pid}, which has exited")
            owners = [
                str(node) for node in self.living() if node.cluster.names.table.own_entry(name)
            ]
            if owners != [str(self.nodes[pid.node])]:
                raise Violation(f"{name} is {pid}, but these nodes own an entry: {owners}")

    def _audit_messages(self, node: SimulatedNode) -> None:
        for name in node.cluster.nodes():
            missing = node.find_lost_message(self.nodes[name])
            if missing is not None:
                raise Violation(f"{node}: {missing}")

    def _audit_processes(self, node: SimulatedNode) -> None:
        for process in node.processes.values():
            own = node.pid(process.number)
            for pid in process.links:
                if not self.alive(pid):
                    raise Violation(f"{own} is linked to {pid}, which has exited")
                if own not in self._process(pid).links:
                    raise Violation(f"{own} is linked to {pid}, but not vice versa")
            for ref, pid in process.monitors.items():
                if not self.alive(pid):
                    raise Violation(f"{own} monitors {pid}, which has exited")
                if (own, ref) not in self._process(pid).watchers:
                    raise Violation(f"{own} monitors {pid}, which has no record of it")
            for watcher, ref in process.watchers:
                if not self.alive(watcher):
                    raise Violation(f"{own} is monitored by {watcher}, which has exited")
                if self._process(watcher).monitors.get(ref) != own:
                    raise Violation(f"{own} is monitored by {watcher}, which has no record of it")
            heard = [message for message in process.mailbox if message[0] == "down"]
            if len(heard) != len(set(heard)):
                raise Violation(f"{own} received a DOWN message twice: {heard}")

    def _process(self, pid: PidTriple):  # type: ignore[no-untyped-def]
        return self.nodes[pid.node].processes[pid.number]

    def _audit_node_events(self, node: SimulatedNode) -> None:
        up = {name for name, events in node.node_events.items() if events[-1] == "nodeup"}
        if up != set(node.cluster.nodes()):
            raise Violation(
                f"{node} saw nodeup for {up}, but is connected to {node.cluster.nodes()}"
            )

    def _audit_leftovers(self, node: SimulatedNode) -> None:
        cluster = node.cluster
        names = cluster.names
        left = {
            "calls": node.open_calls,
            "ballots": names._ballots,
            "forwarded requests": names._forwarded._requests,
            "locks": names._locks._holders,
            "lock queue entries": names._locks._queues,
            "spawn requests": cluster.spawns._requests,
            "function calls": cluster.calls._calls,
            "broken connections": cluster._membership.partitions.breaks,
            "joins": cluster._joins._joins,
        }
        for what, items in left.items():
            if items:
                raise Violation(f"{node} leaked {what}: {items}")
        for session in cluster.sessions.all():
            links = session.links
            if links.unlinking:
                raise Violation(f"{node} has unacknowledged unlinks: {links.unlinking}")
            for number, there in links.linked:
                process = node.processes.get(number)
                if process is None or session.triple(there) not in process.links:
                    raise Violation(f"{node} leaked a link between {number} and {there}")
            numbers = {number for number, _ in links.watching.values()}
            numbers.update(links.watched.values())
            if not numbers <= node.processes.keys():
                raise Violation(f"{node} leaked monitors of {numbers - node.processes.keys()}")
