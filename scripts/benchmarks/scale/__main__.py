"""Benchmark of cluster size: ./scripts/bench scale [--quick] [--rounds N] [--nodes N ...]

Real nodes with default settings share one durable PostgreSQL store, all on this machine. The load
is the same for each size, so it shows the cost of more nodes and not the gain from more machines.

A transaction is any statement, including reads. PostgreSQL counts them up to a second late. A
commit is a node's write, including heartbeats. Failover is the time from `kill -9` until another
node has written to each shard of the killed one. Measuring CPU time needs Linux.
"""

import os
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from itertools import count
from pathlib import Path
from statistics import median

import psycopg

from meshrt.durable.entities.rules.placement import homes_of
from meshrt.durable.store.interface import encode_key
from meshrt.durable.store.shards import SHARDING, shard_of, shards_of
from scripts.benchmarks.entities.__main__ import DURABLE
from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.sides import Failed
from tests.cluster.mesh_programs import Program
from tests.cluster.store_cluster import wait_until
from tests.support.conda_forge import Missing
from tests.support.cpu_time import cpu_seconds
from tests.support.postgres import databases
from tests.support.postgres.server import Server, temporary_server

PROGRAM = Path(__file__).with_name("scale.mpl")
ENTITY = "Main.Counter"
SECONDS, CALLERS, KEYS, TIMEOUT = 10.0, 240, 10_000, 120.0

# The helpers of the tests report a timeout as an `AssertionError`.
FAILURES = (Failed, AssertionError, Missing, databases.Unavailable, psycopg.Error, OSError)

_OWNERS = "SELECT name, node FROM _mesh_store_claims JOIN _mesh_store_members ON owner = id"
_TYPES = "SELECT DISTINCT json_array_elements_text(types::json) FROM _mesh_store_members"
_STATISTICS = "SELECT xact_commit, numbackends - 1 FROM pg_stat_database WHERE datname = 'postgres'"


class Cluster:
    """Nodes on the store of `server`. Unlike in the tests, no proxy slows their connections.

    Each node runs `program` with the variables in `environment`, and prints `ready` and its name.
    """

    def __init__(
        self, resources: ExitStack, server: Server, program: Path = PROGRAM, **environment: str
    ) -> None:
        databases.connect(server.url).finish()
        self.store = resources.enter_context(closing(psycopg.connect(server.url, autocommit=True)))
        self.nodes: dict[str, Program] = {}
        self.results: dict[str, str] = {}
        self._resources, self._server, self._numbers = resources, server, count(1)
        self._program = program
        self._environment = {"MESH_STORE": server.url, "MESH_CORES": "1", **environment}

    def grow(self, size: int) -> None:
        """Start nodes until `size` are running, and wait until all shards are placed."""
        while len(self.nodes) < size:
            name = f"n{next(self._numbers)}@127.0.0.1:0"
            node = Program(self._program, name, **self._environment)
            self._resources.callback(node.kill)
            self.nodes[node.match("ready (.+)", TIMEOUT)[1]] = node
        wait_until(self._is_placed, "all shards are placed", TIMEOUT, pause=0.2)

    def _is_placed(self) -> bool:
        owners = self._owners()
        if not owners:
            return False
        nodes = tuple(sorted(self.nodes))
        homes: dict[str, str] = {}
        for (name,) in self.store.execute(_TYPES):
            homes.update(zip(shards_of(name), homes_of(name, nodes), strict=True))
        return owners == homes

    def _owners(self) -> dict[str, str]:
        for name, node in self.nodes.items():
            if any("too many clients" in line for line in node.errors):
                raise Failed("PostgreSQL has reached max_connections. Raise --max-connections")
            if (status := node.process.poll()) is not None:
                raise Failed("\n".join([f"{name} exited with status {status}", *node.errors[-9:]]))
        try:
            return dict(self.store.execute(_OWNERS).fetchall())
        except psycopg.errors.UndefinedTable:
            return {}

    def _sample(self) -> tuple[dict[int, int], list[float]]:
        """Return each member's commits, and the time, transactions, and CPU seconds so far."""
        commits = dict(self.store.execute("SELECT id, seq FROM _mesh_store_members").fetchall())
        ((transactions, connections),) = self.store.execute(_STATISTICS)
        self.results["database connections"] = str(connections)
        nodes = cpu_seconds(*(node.process.pid for node in self.nodes.values()))
        store = cpu_seconds(self._server.process.pid)
        return commits, [time.monotonic(), transactions, 100 * nodes, 100 * store]

    @contextmanager
    def measuring(self, phase: str) -> Iterator[None]:
        """Record the rates during the block in `results`, and report the limits that it reaches."""
        members, before = self._sample()
        yield
        commits, after = self._sample()
        seconds, *totals = (new - old for old, new in zip(before, after, strict=True))
        totals.insert(0, sum(seq - members.get(member, 0) for member, seq in commits.items()))
        titles = "commits/s", "transactions/s", "CPU % of all nodes", "CPU % of PostgreSQL"
        for title, total in zip(titles, totals, strict=True):
            self.results[f"{phase}: {title}"] = f"{total / seconds:,.0f}"
        if evicted := len(members.keys() - commits.keys()):
            print(f"  Limit: {evicted} running nodes were evicted. Their commits are not counted.")
        if sum(totals[2:]) / seconds > 85 * len(os.sched_getaffinity(0)):
            print("  Limit: this machine's CPUs are saturated.")

    def load(self, seconds: float) -> None:
        """Call random keys from all nodes, and record the rate in `results`."""
        start, nodes = time.monotonic(), self.nodes.values()
        for index, node in enumerate(nodes):
            node.write(f"load {(CALLERS + index) // len(nodes)} {KEYS} {round(seconds * 1000)}")
        counts = [node.match(r"calls (\d+) (\d+)", TIMEOUT) for node in nodes]
        answered, failed = (sum(int(found[column]) for found in counts) for column in (1, 2))
        self.results["load: calls/s"] = f"{answered / (time.monotonic() - start):,.0f}"
        self.results["load: failed calls"] = f"{failed:,}"

    def failover(self) -> float:
        """Kill the oldest node that owns a shard, and return the failover time in seconds."""
        owners = self._owners()
        victim = next(name for name in self.nodes if name in owners.values())
        keys = {shard_of(ENTITY, encode_key(f"k{n}")): f"k{n}" for n in range(KEYS)}
        lost = [keys[shard] for shard, owner in owners.items() if owner == victim]
        start = time.monotonic()
        self.nodes.pop(victim).kill()
        caller = next(iter(self.nodes.values()))
        caller.write(" ".join(["reach", *lost]))
        caller.expect("reached", TIMEOUT)
        return time.monotonic() - start


def measure(size: int, seconds: float, rounds: int, max_connections: int) -> dict[str, str]:
    """Measure a new cluster of `size` nodes. Return the formatted results by title."""
    with ExitStack() as resources:
        limits = {"max_connections": str(max_connections), "superuser_reserved_connections": "0"}
        server = temporary_server(**DURABLE, **limits)
        cluster = Cluster(resources, resources.enter_context(server))
        print(f"{size} nodes: starting")
        cluster.grow(size)
        print(f"{size} nodes: idle")
        time.sleep(2)  # PostgreSQL has not yet counted the transactions of the start.
        with cluster.measuring("idle"):
            time.sleep(seconds)
        print(f"{size} nodes: load")
        cluster.load(seconds / 2)
        with cluster.measuring("load"):
            cluster.load(seconds)
        times = []
        for number in range(1, rounds + 1):
            cluster.grow(size)
            times.append(cluster.failover())
            print(f"{size} nodes: failover {number} of {rounds} took {times[-1]:.2f} s")
        failover = f"{median(times):.2f} ({min(times):.2f}–{max(times):.2f})"
        return cluster.results | {"failover: seconds": failover}


def main(arguments: list[str]) -> int:
    """Run the benchmark. If a size fails, print the results of the earlier ones and return 1."""
    parser = Parser(
        "scale",
        "Measure clusters on one PostgreSQL store. Each round kills one node.",
        "a fifth of the time",
    )
    add = parser.add_argument
    add("--nodes", type=int, nargs="+", default=[3, 10, 30], metavar="N", help="default: 3 10 30")
    add("--max-connections", type=int, default=100, metavar="N", help="default: 100")
    options = parser.options(arguments)
    if not all(2 <= size <= CALLERS for size in options.nodes):
        parser.error(f"--nodes must be from 2 to {CALLERS}")
    if options.max_connections < 2:
        parser.error("--max-connections must be at least 2")
    # Start each node as a user would, and not from the fork server of the tests.
    os.environ["MESH_TEST_FORK"] = "0"
    print(setting(options.rounds))
    print(f"{CALLERS} callers in total, {KEYS:,} keys, {SHARDING.count} shards")
    seconds, columns, status = SECONDS / (5 if options.quick else 1), {}, 0
    try:
        for size in options.nodes:
            columns[str(size)] = measure(size, seconds, options.rounds, options.max_connections)
    except KeyboardInterrupt:
        status = 130
    except FAILURES as error:
        print(f"bench: {size} nodes: {error}", file=sys.stderr)
        status = 1
    if columns:
        titles = next(iter(columns.values()))
        rows = [[title, *(column[title] for column in columns.values())] for title in titles]
        print(f"\n{(markdown if options.markdown else text)([['nodes', *columns], *rows])}")
    return status


if __name__ == "__main__":
    sys.stdout.reconfigure(line_buffering=True)  # type: ignore[union-attr]
    sys.exit(main(sys.argv[1:]))
