"""Long acceptance run on three CockroachDB servers, with the default settings of Mesh.

Usage: ./scripts/check cockroach [--only NAME,NAME] [--rounds N] [--scale X]

A violated guarantee fails the run, which then prints the path of a folder with the logs of the
nodes. The scenarios share the servers, and each has a database of its own.
"""

import sys
from collections import Counter
from collections.abc import Callable
from functools import partial

import trio

from meshrt.durable.store.bulk.contents import STATES
from meshrt.durable.store.opening import existing_store
from meshrt.durable.store.transfer import snapshot_of
from tests.cluster.acceptance import run_command, running, say
from tests.cockroach import depot, outages, servers
from tests.entities import faults
from tests.entities.cluster import Cluster
from tests.store.stores import Store
from tests.support import forking
from tests.support.postgres.server import temporary_server
from tests.workflows import faults as workflow_faults
from tests.workflows.cluster import Shop

_STORE = "cockroach"


def _history(scale: float) -> str:
    """Check the bank's history across each outage. A call may fail, but must not be wrong."""

    def strike(name: str, cluster: Cluster) -> faults.Harm:
        with record.outage(name, cluster):
            # The other two servers must take over before the repair.
            faults.write_all(cluster.nodes)
        return faults.Harm(cluster.nodes)

    with (
        outages.recording() as record,
        running(Cluster, _STORE, temporary_server, **record.environment) as cluster,
    ):
        for name in [*outages.KINDS] * max(1, round(3 * scale)):
            faults.check(cluster, partial(strike, name), warm_up=2)
        calls = cluster.history.calls.values()
        errors = Counter(f"{call.kind} {call.error}" for call in calls if call.error)
        longest = max(call.ended - call.started for call in calls if call.ended)
        return (
            f"no violation in {len(calls):,} calls and queries, of which {errors.total()} failed "
            f"{dict(errors)}; the longest took {longest:.1f} s; {record.summary()}"
        )


def _sagas(scale: float) -> str:
    def strike(name: str, shop: Shop) -> None:
        with record.outage(name, shop, partial(workflow_faults.answer_some, shop)):
            pass

    with (
        outages.recording() as record,
        running(Shop, _STORE, temporary_server, **record.environment) as shop,
    ):
        strikes = [partial(strike, name) for name in outages.KINDS]
        text = workflow_faults.sagas(shop, max(round(1000 * scale), 70), database_faults=strikes)
        shop.assert_no_crashes()
        return f"{text}; {record.summary()}"


def _snapshots(scale: float) -> str:
    """Export and verify the bank under load. A snapshot must not see later commits."""
    rounds = max(2, round(10 * scale))

    def read(cluster: Cluster) -> None:
        store = Store(cluster.url)
        for _ in range(rounds):
            exported = store.meshc("store", "export")
            assert not exported.returncode, exported.stderr
            assert store.verify(cluster.APPLICATION.folder)["findings"] == []
            opened = trio.run(partial(existing_store, store.setting, read_only=True))
            trio.run(opened.aclose)
            with snapshot_of(opened) as snapshot:
                states = list(snapshot.rows(STATES))
                faults.write_all(cluster.nodes)
                assert states and list(snapshot.rows(STATES)) == states

    with running(Cluster, _STORE, temporary_server) as cluster:
        cluster.grow(3)
        cluster.settle()
        report = faults.check(cluster, read, strict=False)
    return (
        f"{rounds} exports and verifications during {report.calls:,} calls, of which the longest "
        f"took {report.longest:.1f} s"
    )


def _features(_scale: float) -> str:
    with running(depot.Depot, _STORE, temporary_server) as cluster:
        depot.finish(cluster, depot.begin(cluster))
    return "timers, leases, queues, streams, views and the repair commands work"


def _move(_scale: float) -> str:
    with running(depot.Depot, _STORE, temporary_server) as new:
        with running(depot.Depot, "postgres", temporary_server) as old:
            token = depot.begin(old)
            text = depot.move(old, new)
        depot.finish(new, token)
    return f"{text} from PostgreSQL, the exports are identical, and all runs have finished"


def _conformance(_scale: float) -> str:
    with servers.shared().database() as database:
        command = [*forking.MESHC, "store", "check", database.url]
        result = forking.run(command, capture_output=True, text=True, timeout=1800)
    assert not result.returncode, result.stdout + result.stderr
    return result.stdout.splitlines()[-1]


_SCENARIOS: dict[str, Callable[[float], str]] = {
    "conformance": _conformance,
    "features": _features,
    "move": _move,
    "snapshots": _snapshots,
    "history": _history,
    "sagas": _sagas,
}


def _run(_store: str, names: list[str], scale: float) -> None:
    say("  starting three servers, and waiting for their replication")
    servers.shared()
    for name in names:
        say(f"  {name}")
        say(f"    {_SCENARIOS[name](scale)}")


def main(arguments: list[str]) -> int:
    """Run the scenarios. Return the exit status: 0 if no guarantee was violated."""
    return run_command("cockroach", [*_SCENARIOS], (), _run, arguments, stores=[_STORE])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
