"""Long acceptance run of durable entities: real nodes at full size, with the default timings.

Usage: ./scripts/check entities [--store NAME] [--only NAME,NAME] [--rounds N] [--scale X]

A violated guarantee fails the run, which then prints the path of a folder with its history and the
logs of its nodes. A delay above its limit is only marked, because the limits apply to an idle
machine.
"""

import sys
from collections.abc import Callable
from functools import partial

from tests.cluster.acceptance import beside_limit, run_command, running, say
from tests.entities import (
    faults,
    large_state,
    message_faults,
    rolling_update,
    scenarios,
    store_faults,
    view_upgrade,
)
from tests.entities.cluster import Cluster
from tests.entities.large_state import Archive
from tests.entities.view_upgrade import Warehouse
from tests.support.postgres.replication import replicated_pair
from tests.support.postgres.server import temporary_server

# Each fault, with limits in seconds for the longest call and for the time without a lease holder.
_FAULTS: dict[str, tuple[faults.Fault, float | None, float | None]] = {
    "kill": (faults.kill, 2, 7),
    "pause": (faults.pause, 6, None),
    "cut-store": (faults.cut_store, 6, None),
    "cut-peers": (faults.cut_peers, None, None),
    "crash-store": (Cluster.crash_store, None, None),
    "join": (faults.join, 1, None),
    "terminate": (faults.terminate, 1, 1),
    "die-after-commit": (faults.die_after_commit, 2, 7),
    "drop-commit-answer": (faults.drop_commit_answer, None, None),
    "upgrade": (faults.upgrade, None, None),
    "silent-store": (store_faults.silence_store, 8, None),
    "locked-row": (store_faults.lock_row, 2, None),
    "rejected-commit": (store_faults.reject_commits, 1, None),
    "slow-turns": (message_faults.join_during_slow_turns, None, None),
    "poison-cast": (message_faults.poison_cast, None, None),
    "poison-call": (message_faults.poison_call, None, None),
    "stray-node": (faults.stray_node, 1, None),
    "isolate": (faults.isolate, None, None),
    "wrong-clocks": (faults.wrong_clocks, 1, None),
}

# The rolling updates, each with its number of servers and their value of `--nodes`.
_ROLLING = {"rolling": (3, 0), "rolling-launchers": (2, 2)}

# SQLite locks no single rows and has neither a replica nor a vacuum of one table.
_NEED_POSTGRES = ("locked-row", "failover", "large")

# These use a proxy, a constraint or the session settings of PostgreSQL.
_NOT_ON_COCKROACH = ("silent-store", "rejected-commit", "views")


def _fault(name: str, cluster: Cluster, _scale: float) -> str:
    return _check(cluster, *_FAULTS[name])


def _check(
    cluster: Cluster,
    fault: faults.Fault,
    call_limit: float | None = None,
    lease_limit: float | None = None,
    *,
    strict: bool = True,
) -> str:
    cluster.grow(3)
    cluster.settle()
    report = faults.check(cluster, fault, warm_up=2, strict=strict)
    repeats = f"; repeated {report.repeats} × after an eviction" if report.repeats else ""
    return (
        f"{report.calls:,} calls, longest {beside_limit(report.longest, call_limit)}; "
        f"no lease holder for {beside_limit(report.lease_gap, lease_limit)}{repeats}"
    )


def _failover(cluster: Cluster, _scale: float) -> str:
    return _check(cluster, store_faults.fail_over, strict=False)


def _backlog(cluster: Cluster, scale: float) -> str:
    return _check(cluster, partial(message_faults.backlog, casts=round(100_000 * scale)))


def _restart(cluster: Cluster, _scale: float) -> str:
    scenarios.restart_all(cluster)
    return "all answered writes and request ids survived"


def _keys(cluster: Cluster, scale: float) -> str:
    keys = round(1_000_000 * scale)
    growth = scenarios.many_keys(cluster, keys, lambda text: say(f"    {text}"))
    return f"{keys:,} keys, {growth:.3f} memory blocks kept for each"


def _timers(cluster: Cluster, scale: float) -> str:
    timers = round(10_000 * scale)
    late = scenarios.many_timers(cluster, timers, early=5, late=30)
    return f"{timers:,} timers, at most {beside_limit(late / 1000, 0.5)} late at rest"


def _overload(cluster: Cluster, scale: float) -> str:
    flood = scenarios.overload(cluster, handler_ms=5, seconds=60 * scale)
    return (
        f"{flood.answered:,} calls answered and {flood.rejected:,} rejected, "
        f"{flood.growth:.3f} memory blocks kept for each"
    )


_SCENARIOS: dict[str, Callable[[Cluster, float], str]] = {
    **{name: partial(_fault, name) for name in _FAULTS},
    "backlog": _backlog,
    "restart": _restart,
    "timers": _timers,
    "overload": _overload,
    "keys": _keys,
    "failover": _failover,
}


def _run(store: str, names: list[str], scale: float) -> None:
    if shared := [name for name in names if name not in ("failover", "views", "large", *_ROLLING)]:
        _run_in_one_cluster(store, shared, scale)
    # A failover uses up its replica, so each has a cluster of its own.
    for _ in range(names.count("failover")):
        _run_in_one_cluster(store, ["failover"], scale)
    for _ in range(names.count("views")):
        say(f"  {'views':20}{_views(store, scale)}")
    for _ in range(names.count("large")):
        _large(store, scale)
    for name in names:
        if name in _ROLLING:
            say(f"  {name:20}{_rolling(store, scale, *_ROLLING[name])}")


def _rolling(store: str, scale: float, servers: int, nodes: int) -> str:
    updates = max(1, round(10 * scale))
    with running(Cluster, store, temporary_server) as cluster:
        report = rolling_update.run(
            cluster.url, updates=updates, servers=servers, nodes=nodes, idle=1.5
        )
    text = f"{updates} updates, {report}"
    assert report.is_correct, text
    return text


def _views(store: str, scale: float) -> str:
    items = max(2000, round(50_000 * scale))
    with running(Warehouse, store, replicated_pair) as cluster:
        report = view_upgrade.check(cluster, items)
    return (
        f"{items:,} entities, filled in {report.fill:.1f} s; {report.writes:,} calls, longest "
        f"{beside_limit(report.longest, 1)}; {report.queries:,} queries after writes; "
        f"{report.snapshots:,} snapshots equal the states, {report.refusals:,} were refused"
    )


def _large(store: str, scale: float) -> None:
    items = round(large_state.ITEMS * scale)
    server = partial(temporary_server, fsync="on", synchronous_commit="on", full_page_writes="on")
    with running(Archive, store, server, ITEMS=str(items)) as cluster:
        cluster.create()
        pages, size = cluster.pages()
        say(f"  {'large':20}{items:,} items, {size / 1e6:.1f} MB in {pages:,} pages")
        # A rewrite would leave free space in the table, and so hide a growth.
        edits = round(100_000 * scale)
        sizes = ", ".join(f"{size / 1e6:.0f}" for size in large_state.churn(cluster, edits))
        say(f"    {'churn':18}{edits:,} edits; MB of the table after each tenth: {sizes}")
        for name, fault in large_state.FAULTS.items():
            say(f"    {name:18}{large_state.check(cluster, fault)}")
        seconds, pause = large_state.activate(cluster)
        say(
            f"    {'activation':18}{seconds / items * 1e6:.1f} µs of CPU time for each item; "
            f"longest pause {beside_limit(pause, 0.2)}"
        )


def _run_in_one_cluster(store: str, names: list[str], scale: float) -> None:
    server = replicated_pair if "failover" in names else temporary_server
    active = str(max(100, round(10_000 * scale)))
    with running(Cluster, store, server, MESH_ENTITIES_MAX=active) as cluster:
        for name in names:
            cluster.grow(3)
            say(f"  {name:20}{_SCENARIOS[name](cluster, scale)}")
        events = cluster.history.calls.values()
        calls = [call for call in events if call.kind != "query"]
        queries = sum(call.kind == "query" and not call.error for call in events)
        answered = sum(call.count is not None for call in calls)
        say(
            f"  no violation in {answered:,} answered calls, {len(calls) - answered} others "
            f"and {queries:,} queries"
        )


def main(arguments: list[str]) -> int:
    """Run the scenarios. Return the exit status: 0 if no guarantee was violated."""
    names = [*_SCENARIOS, "views", "large", *_ROLLING]
    return run_command(
        "entities", names, _NEED_POSTGRES, _run, arguments, not_on_cockroach=_NOT_ON_COCKROACH
    )


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
