"""One large state on three nodes, which the clients of `archive` edit during faults."""

import json
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from tests.cluster.mesh_programs import describe_all
from tests.cluster.store_cluster import Application, Node, wait_until
from tests.entities.cluster import RecordingCluster
from tests.entities.history import OPENING_BALANCE, Account
from tests.support.cpu_time import cpu_seconds

ITEMS = 585_000
"""The number of items with which the state has 60 MB."""

_SIZE = 3
_KEY = "main"

# The seconds after which a wait for a whole state fails.
_PATIENCE = 180.0


class Stalls(NamedTuple):
    """The longest delays of a node, in seconds.

    Attributes:
        pause: The CPU time in which no process could run.
        silence: The time since the start of the last confirmed commit. A lease stops at 4 s.
    """

    pause: float
    silence: float


def stalls(node: Node) -> Stalls:
    """Return the stalls of `node` since the last call."""
    return Stalls(*json.loads(node.ask("report", "stalls")))


class Archive(RecordingCluster):
    """The nodes of the archive. The environment variable `ITEMS` sets the size of its state."""

    APPLICATION = Application(Path(__file__).with_name("archive"), {"old": {}})

    @property
    def owner(self) -> Node:
        """The running node on which the entity belongs."""
        return self.successors("Main.Archive", _KEY)[0]

    def create(self) -> None:
        """Start the nodes, and store the state."""
        self.grow(_SIZE)
        self.settle()
        self.owner.ask("rewrite", "first", timeout=_PATIENCE)

    def replace(self) -> None:
        """Start a node with clients in place of one that has exited, and wait for its shards."""
        (node,) = self.grow(_SIZE)
        # The start of a program is not a pause of its entities.
        stalls(node)
        self.start_load(node)
        self.settle()
        self.wait_for_edits()

    def wait_for_edits(self) -> None:
        """Wait until the clients of each node have made further edits."""
        first = len(self.history.calls)

        def have_edited() -> bool:
            calls = list(self.history.calls.values())[first:]
            clients = [call.client for call in calls if call.ended]
            failed = [call for call in self.history.calls.values() if call.error]
            assert not failed, f"{failed[0]}\n{describe_all()}"
            return all(clients.count(node.client) >= 10 for node in self.nodes)

        wait_until(have_edited, "the clients edit", _PATIENCE, 0.2)

    def pages(self) -> tuple[int, int]:
        """Return the number of the stored pages, and their bytes."""
        ((count, size),) = self.rows("SELECT count(*), sum(length(data)) FROM _mesh_store_journal")
        return int(str(count)), int(str(size))

    def assert_correct(self, killed: Node | None = None) -> None:
        """Check the history and every item. No node but `killed` may have been evicted."""
        is_consistent, edits, writes = json.loads(self.nodes[0].ask("audit", timeout=_PATIENCE))
        history = self.history
        violations = history.violations({_KEY: Account(OPENING_BALANCE, edits, writes)})
        violations += self.crashes()
        violations += [f"failed call: {call}" for call in history.calls.values() if call.error]
        evicted = {client for client, ids in history.members.items() if len(ids) > 1}
        evicted |= set(history.evictions) - {killed and killed.client}
        violations += [f"eviction: {client}" for client in sorted(evicted)]
        history.evictions.clear()
        if not is_consistent:
            violations.append(f"wrong items after {edits} edits")
        assert not violations, "\n".join([*violations[:20], describe_all()])


Fault = Callable[[Archive], Node | None]
"""A function that disturbs a cluster under load. It returns the node that it has killed, if any."""


class Report(NamedTuple):
    """The effects of a fault. `longest` has the seconds of the longest edit."""

    edits: int
    longest: float
    stalls: Stalls

    def __str__(self) -> str:
        return (
            f"{self.edits:,} edits, longest {self.longest:.1f} s; longest pause "
            f"{self.stalls.pause:.2f} s; no commit confirmed for {self.stalls.silence:.1f} s"
        )


def check(cluster: Archive, fault: Fault) -> Report:
    """Inject `fault` under load. Assert that no edit fails, and that none is lost or doubled."""
    first = len(cluster.history.calls)
    for node in cluster.nodes:
        stalls(node)
        cluster.start_load(node)
    cluster.wait_for_edits()
    killed = fault(cluster)
    cluster.wait_for_edits()
    cluster.stop_load()
    worst = Stalls(*map(max, zip(*map(stalls, cluster.nodes), strict=True)))
    cluster.assert_correct(killed)
    calls = list(cluster.history.calls.values())[first:]
    return Report(len(calls), max(call.ended - call.started for call in calls if call.ended), worst)


def kill_owner(cluster: Archive) -> Node:
    """Kill the owner with SIGKILL, and replace it."""
    owner = cluster.owner
    owner.process.kill()
    owner.process.wait()
    cluster.wait_for_edits()
    cluster.replace()
    return owner


def restart_each(cluster: Archive) -> None:
    """Stop each node gracefully, and replace it."""
    for node in cluster.nodes:
        # A client that the shutdown interrupts would leave an edit in doubt.
        cluster.stop_load()
        for other in cluster.others(node):
            cluster.start_load(other)
        node.drain()
        cluster.wait_for_edits()
        cluster.replace()


def rewrite(cluster: Archive) -> None:
    """Change every item in one turn, and so write all pages in one commit."""
    caller = cluster.others(cluster.owner)[0]
    caller.ask("rewrite", len(cluster.history.calls), timeout=_PATIENCE)


FAULTS: dict[str, Fault] = {"kill": kill_owner, "restart": restart_each, "rewrite": rewrite}


class Activation(NamedTuple):
    """The CPU seconds of an activation with those of the store, and of its longest pause."""

    seconds: float
    pause: float


def activate(cluster: Archive) -> Activation:
    """Stop the owner of an idle cluster, and measure the first call of the next one."""
    cluster.owner.drain()
    cluster.settle()
    owner = cluster.owner
    pids = [owner.process.pid, *([cluster.server.process.pid] if cluster.server else [])]
    stalls(owner)
    before = cpu_seconds(*pids)
    owner.ask("count")
    result = Activation(cpu_seconds(*pids) - before, stalls(owner).pause)
    cluster.assert_correct()
    cluster.grow(_SIZE)
    cluster.settle()
    return result


def churn(cluster: Archive, edits: int) -> list[int]:
    """Make `edits` edits, and return the bytes of the pages' table after each tenth of them.

    Assert that neither the pages nor their table keep growing. PostgreSQL is vacuumed during each
    tenth, because autovacuum would come only once in a run of a minute.
    """
    clients = 20
    count, size = cluster.pages()
    sizes = []
    for _ in range(10):
        done = cluster.owner.send("edit", clients, edits // (10 * clients), timeout=_PATIENCE)
        cluster.rows("VACUUM _mesh_store_journal")
        done()
        ((table,),) = cluster.rows("SELECT pg_total_relation_size('_mesh_store_journal')")
        sizes.append(int(str(table)))
    new_count, new_size = cluster.pages()
    assert new_count <= 1.1 * count and new_size <= 1.1 * size, (count, size, new_count, new_size)
    assert sizes[-1] <= 1.1 * sizes[4], sizes
    cluster.assert_correct()
    return sizes
