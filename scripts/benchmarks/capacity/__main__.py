"""Benchmark of capacity: ./scripts/bench capacity [--quick] [--nodes N ...] [--table NAME]

It measures the work of the database for each operation. Real nodes share one PostgreSQL store on
this machine. Operations share commits, so their cost depends on the load. The first table therefore
has a fixed rate with random arrivals, and the second has one node whose callers never pause. The
third has the costs of a run that appear only in an old store.

Each operation takes a random order of 1 to 8 items, and a call stores it in one of 1,000 loaded
entities. A job is a run with one step that has `concurrency: 64`. A stream has one reader and 100
short values, 20 ms apart, so the cost of a value includes a hundredth of its run.

At the fixed rate, the cost of an operation excludes the work of the idle cluster. Each statement is
a transaction, and a commit is a transaction that writes. Storage is the growth of the tables and
their indexes between two vacuums. Neither a vacuum nor a checkpoint runs during a measurement.
Measuring CPU time needs Linux.
"""

import os
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from math import floor, log10
from pathlib import Path
from statistics import median
from typing import NamedTuple

from scripts.benchmarks.entities.__main__ import DURABLE
from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.sides import Failed
from scripts.benchmarks.scale.__main__ import FAILURES, TIMEOUT, Cluster
from tests.cluster.mesh_programs import Program
from tests.cluster.store_cluster import wait_until
from tests.support.cpu_time import cpu_seconds
from tests.support.postgres.server import temporary_server

PROGRAM = Path(__file__).with_name("capacity.mpl")
SECONDS, CALLERS, OLD_RUNS = 10.0, 200, 100_000
TABLES = ("fixed", "saturated", "old")

_SERVER = DURABLE | {
    "shared_preload_libraries": "pg_stat_statements",
    "autovacuum": "off",
    "checkpoint_timeout": "1d",
    "max_wal_size": "100GB",
}

# A busy machine must not cause an eviction. The heartbeat is the same as with the default lease.
_LEASE_MS = "30000"
_TICKTIME_MS = "60000"

# The comment keeps a statement of the benchmark out of the count.
_OWN = "/* benchmark */"
_COUNTERS = f"""
SELECT {_OWN} (SELECT sum(calls) FROM pg_stat_statements WHERE strpos(query, '{_OWN}') = 0),
    pg_snapshot_xmax(pg_current_snapshot())::text, pg_current_wal_insert_lsn() - '0/0'"""
_DATA_TABLES = [f"_mesh_store_{name}" for name in ("states", "requests", "journal", "runs")]
# The maps of free space and of visibility are left out, because they grow in large steps.
_SIZE = """
SELECT sum(pg_total_relation_size(name) - pg_relation_size(name, 'fsm')
    - pg_relation_size(name, 'vm')) FROM unnest(%s::regclass[]) AS name"""
_MESSAGES = f"SELECT {_OWN} FROM _mesh_store_messages WHERE type = 'Main.Customer' LIMIT 1"
_RUNS = f"SELECT {_OWN} FROM _mesh_store_runs LIMIT 1"

# The copies get random ids and uids. No node reads them, so their checksums do not matter.
_COPY_RUNS = """
CREATE TEMPORARY TABLE copies AS
SELECT * FROM {table}, generate_series(1, {copies}) AS n WHERE type = '@workflow Main.checkout';
UPDATE copies SET key = overlay(key PLACING left(md5(key || int4send(n)), 8)::bytea FROM 2);
{change};
ALTER TABLE copies DROP n;
INSERT INTO {table} SELECT * FROM copies;
DROP TABLE copies"""
_NEW_UIDS = "UPDATE copies SET stream = md5(stream || n) WHERE length(stream) = 32"


class Workload(NamedTuple):
    """An operation of `capacity.mpl`.

    Attributes:
        rate: The operations per second of the whole cluster, at the fixed rate.
        units: The number of things in an operation by which its cost is divided.
    """

    title: str
    operation: str
    rate: int
    units: int = 1


RUN = Workload("Five-step run", "run", 25)
WORKLOADS = (
    Workload("Call", "call", 100),
    Workload("Call with `id:`", "id", 100),
    Workload("Call on a new key", "create", 100),
    Workload("Call and its cast", "cast", 100),
    Workload("Call and its timer", "timer", 100),
    RUN,
    Workload("Job", "job", 25),
    Workload("Stream value", "stream", 4, units=100),
)
IDLE = "Idle node, per second"


class Cost(NamedTuple):
    """Amounts of work, in total or for one unit. WAL and storage are in bytes."""

    statements: float
    commits: float
    wal: float
    storage: float
    database_ms: float
    nodes_ms: float

    def minus(self, other: Cost, times: float = 1.0) -> Cost:
        """Subtract a multiple of `other`."""
        return Cost(*(own - times * part for own, part in zip(self, other, strict=True)))

    def per(self, units: float) -> Cost:
        """Divide each amount by `units`."""
        return Cost(*(amount / units for amount in self))


_TITLES = ["Statements", "Commits", "WAL bytes", "Stored bytes", "Database CPU ms", "Node CPU ms"]


class Result(NamedTuple):
    """The units per second, and the cost of each."""

    rate: float
    cost: Cost


class Meter:
    """The measurements of a cluster, whose server has the OS process `server`.

    Attributes:
        idle: The cost of the idle cluster per second, which `measure_idle` sets.
    """

    def __init__(self, cluster: Cluster, server: int) -> None:
        self.store = cluster.store
        self.store.execute("CREATE EXTENSION pg_stat_statements")
        self.nodes = list(cluster.nodes.values())
        self.idle = Cost(0, 0, 0, 0, 0, 0)
        self._server = server

    def _counters(self) -> Cost:
        ((statements, commits, wal),) = self.store.execute(_COUNTERS)
        database = cpu_seconds(self._server)
        nodes = cpu_seconds(*(node.process.pid for node in self.nodes))
        return Cost(int(statements), int(commits), int(wal), 0, 1000 * database, 1000 * nodes)

    def _stored_bytes(self, vacuum: str) -> int:
        self.store.execute(f"{vacuum} {', '.join(_DATA_TABLES)}")
        ((size,),) = self.store.execute(_SIZE, [_DATA_TABLES])
        return int(size)

    def _total(self, action: Callable[[], object], vacuum: str) -> tuple[float, Cost]:
        """Return the seconds that `action` takes, and the work in that time."""
        size = self._stored_bytes(vacuum)
        before = self._counters()
        start = time.monotonic()
        action()
        seconds = time.monotonic() - start
        cost = self._counters().minus(before)
        if any("was evicted" in line for node in self.nodes for line in node.errors):
            raise Failed("a node was evicted, because the machine is too busy")
        return seconds, cost._replace(storage=self._stored_bytes(vacuum) - size)

    def _send(self, commands: dict[Program, str]) -> None:
        for node, command in commands.items():
            node.write(command)
        for node in commands:
            if node.match(r"failed (\d+)", TIMEOUT)[1] != "0":
                raise Failed("\n".join([f"`{commands[node]}` has failed", *node.errors[-9:]]))

    def _await_no_row(self, query: str) -> None:
        wait_until(
            lambda: not self.store.execute(query).rowcount, "the work is done", TIMEOUT, pause=0.2
        )

    def _perform(self, workload: Workload, callers: int, each: int, seconds: float) -> None:
        self._send(
            {
                node: f"{workload.operation} {(callers + index) // len(self.nodes)} {each} "
                f"{round(1000 * seconds)}"
                for index, node in enumerate(self.nodes)
            }
        )
        self._await_no_row(_MESSAGES)

    def warm_up(self, workloads: Sequence[Workload]) -> None:
        """Prepare the statements of each node, and load all customers."""
        for workload in workloads:
            self._perform(workload, min(workload.rate, 8) * len(self.nodes), 1, 0.5)
        self._send({self.nodes[0]: "customers"})

    def measure_idle(self, seconds: float) -> Result:
        """Return the cost of one idle node per second."""
        seconds, cost = self._total(lambda: time.sleep(seconds), "VACUUM")
        self.idle = cost._replace(storage=0).per(seconds)
        return Result(0, self.idle.per(len(self.nodes)))

    def at_fixed_rate(
        self,
        workload: Workload,
        seconds: float,
        *,
        vacuum: str = "VACUUM FULL",
        expires: bool = False,
    ) -> Result:
        """Offer the workload's rate. With `expires`, also wait for the deletion of all runs.

        After a plain vacuum, a workload would fill the free space that the previous one has left.
        """
        count = max(round(workload.rate * seconds), 1)

        def action() -> None:
            self._perform(workload, count, 1, seconds)
            if expires:
                self._await_no_row(_RUNS)

        elapsed, cost = self._total(action, vacuum)
        cost = cost.minus(self.idle, elapsed).per(count * workload.units)
        return Result(workload.rate * workload.units, cost)

    def saturated(self, workload: Workload, seconds: float) -> Result:
        """Perform ten times the operations of the fixed rate, as fast as possible."""
        each = max(round(10 * workload.rate * seconds / CALLERS), 1)
        units = CALLERS * each * workload.units
        elapsed, cost = self._total(lambda: self._perform(workload, CALLERS, each, 0), "VACUUM")
        return Result(units / elapsed, cost.per(units))

    def add_old_runs(self, count: int) -> None:
        """Copy the five-step runs until the store has about `count` more."""
        query = "SELECT count(*) FROM _mesh_store_runs WHERE type = '@workflow Main.checkout'"
        ((runs,),) = self.store.execute(query)
        for name, change in ("states", ""), ("runs", ""), ("journal", _NEW_UIDS):
            table = f"_mesh_store_{name}"
            self.store.execute(_COPY_RUNS.format(table=table, copies=count // runs, change=change))
        self.store.execute("VACUUM")


@contextmanager
def running(size: int, **environment: str) -> Iterator[Meter]:
    """Run `size` nodes on a new server. Raises one of `FAILURES`."""
    with ExitStack() as resources:
        server = resources.enter_context(temporary_server(**_SERVER))
        timeouts = {"MESH_LEASE_MS": _LEASE_MS, "MESH_NET_TICKTIME_MS": _TICKTIME_MS}
        cluster = Cluster(resources, server, PROGRAM, **timeouts, **environment)
        cluster.grow(size)
        yield Meter(cluster, server.process.pid)


Results = dict[str, Result]


def measure_fixed_rate(size: int, seconds: float) -> Results:
    """Measure each workload on a new cluster of `size` nodes."""
    with running(size) as meter:
        meter.warm_up(WORKLOADS)
        results = {IDLE: meter.measure_idle(seconds)}
        return results | {each.title: meter.at_fixed_rate(each, seconds) for each in WORKLOADS}


def measure_saturated(seconds: float) -> Results:
    """Measure each workload on a new store, with one node whose callers never pause."""
    results = {}
    for workload in WORKLOADS:
        with running(1) as meter:
            meter.warm_up([workload])
            results[workload.title] = meter.saturated(workload, seconds)
    return results


def measure_retention(seconds: float, old_runs: int) -> Results:
    """Measure the costs of a run that appear only in an old store, on one node."""
    with running(1, MESH_WORKFLOW_RETENTION_MS="2000") as meter:
        meter.warm_up([RUN])
        meter.at_fixed_rate(RUN, 0, expires=True)
        meter.measure_idle(seconds)
        results = {"Run and its expiry": meter.at_fixed_rate(RUN, seconds, expires=True)}
    with running(1) as meter:
        meter.warm_up([RUN])
        meter.at_fixed_rate(RUN, seconds)
        meter.add_old_runs(old_runs)
        meter.measure_idle(seconds)
        meter.store.execute("CHECKPOINT")
        title = f"Run after a checkpoint, among {old_runs:,} others"
        return results | {title: meter.at_fixed_rate(RUN, seconds, vacuum="VACUUM")}


def rounded(amount: float) -> str:
    """Format an amount with two significant digits."""
    if not amount:
        return "0"
    places = 1 - floor(log10(abs(float(f"{amount:.2g}"))))
    return f"{round(amount, places):,.{max(places, 0)}f}"


def table(groups: Sequence[Sequence[Results]]) -> list[list[str]]:
    """Return the medians of each group's rounds. A cell has one figure for each group."""
    lines = [["Operation", "Per second", *_TITLES]]
    for title in groups[0][0]:
        rate = median(results[title].rate for results in groups[0])
        medians = [
            map(median, zip(*(results[title].cost for results in rounds), strict=True))
            for rounds in groups
        ]
        cells = [" / ".join(map(rounded, amounts)) for amounts in zip(*medians, strict=True)]
        lines.append([title, rounded(rate) if rate else "", *cells])
    return lines


def main(arguments: list[str]) -> int:
    """Run the benchmark. If a measurement fails, return 1 after the tables before it."""
    parser = Parser(
        "capacity",
        "Measure the work of PostgreSQL for each operation. A round takes about 10 minutes.",
        "a fifth of the operations",
        rounds=1,
    )
    parser.add_argument(
        "--nodes", type=int, nargs="+", default=[1, 4, 12], metavar="N", help="default: 1 4 12"
    )
    parser.add_argument(
        "--table", choices=TABLES, action="append", help="measure only this table (repeatable)"
    )
    options = parser.options(arguments)
    if min(options.nodes) < 1:
        parser.error("--nodes must be at least 1")
    # Start each node as a user would, and not from the fork server of the tests.
    os.environ["MESH_TEST_FORK"] = "0"
    show = markdown if options.markdown else text
    divisor = 5 if options.quick else 1
    seconds = SECONDS / divisor

    def repeat(title: str, measure: Callable[..., Results], *values: float) -> list[Results]:
        rounds = []
        for number in range(1, options.rounds + 1):
            print(f"{title}: round {number}")
            rounds.append(measure(*values))
            if (load := os.getloadavg()[0]) > len(os.sched_getaffinity(0)):
                print(f"  Limit: the load average is {load:.1f}, so more operations share commits.")
        return rounds

    print(setting(options.rounds))
    tables = options.table or TABLES
    try:
        if "fixed" in tables:
            sizes = [repeat(f"Nodes: {n}", measure_fixed_rate, n, seconds) for n in options.nodes]
            print(f"Fixed rate, nodes: {' / '.join(map(str, options.nodes))}")
            print(f"\n{show(table(sizes))}\n")
        if "saturated" in tables:
            rounds = repeat(f"One node with {CALLERS} callers", measure_saturated, seconds)
            print(f"\n{show(table([rounds]))}\n")
        if "old" in tables:
            rounds = repeat("An old store", measure_retention, seconds, OLD_RUNS // divisor)
            print(f"\n{show(table([rounds]))}\n")
    except KeyboardInterrupt:
        return 130
    except FAILURES as error:
        print(f"bench: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.stdout.reconfigure(line_buffering=True)  # type: ignore[union-attr]
    sys.exit(main(sys.argv[1:]))
