"""Long acceptance run of durable entities: real nodes at full size, with the default timings.

Usage: ./scripts/check-entities [--store NAME] [--only NAME,NAME] [--rounds N] [--scale X]

A violated guarantee fails the run, which then prints the path of a folder with its history and the
logs of its nodes. A delay above its limit is only marked, because the limits apply to an idle
machine.
"""

from __future__ import annotations

import argparse
import io
import sys
import tempfile
import traceback
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, redirect_stdout
from functools import partial
from pathlib import Path

from tests.entities import faults, message_faults, scenarios, store_faults
from tests.entities.cluster import Cluster, Store, running_cluster
from tests.support.conda_forge import Missing
from tests.support.postgres.replication import replicated_pair
from tests.support.postgres.server import temporary_server

_LEASE = 5.0

# Each fault, with limits in seconds for the longest call and for the time without a lease holder.
_FAULTS: dict[str, tuple[faults.Fault, float | None, float | None]] = {
    "kill": (faults.kill, 2, 7),
    "pause": (faults.pause, 6, None),
    "cut-store": (faults.cut_store, 6, None),
    "cut-peers": (faults.cut_peers, None, None),
    "crash-store": (faults.crash_store, None, None),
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

# SQLite locks no single rows and has no replica.
_NEED_POSTGRES = ("locked-row", "failover")


def _say(line: str) -> None:
    # stdout is redirected while a cluster runs.
    print(line, file=sys.__stdout__, flush=True)


def beside_limit(seconds: float, limit: float | None) -> str:
    """Format a duration with its limit, and mark it if it exceeds the limit."""
    if limit is None:
        return f"{seconds:.2f} s"
    return f"{seconds:.2f} s ({'ABOVE ' if seconds > limit else ''}limit {limit:g} s)"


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
    growth = scenarios.many_keys(cluster, keys, lambda text: _say(f"    {text}"))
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


@contextmanager
def _cluster(store: str, scale: float, is_replicated: bool) -> Iterator[Cluster]:
    with ExitStack() as resources:
        # The harness prints the output of all nodes when it kills them.
        resources.enter_context(redirect_stdout(io.StringIO()))
        folder = Path(resources.enter_context(tempfile.TemporaryDirectory()))
        server: Store = None
        if store == "postgres":
            server = resources.enter_context(
                replicated_pair() if is_replicated else temporary_server()
            )
        active = str(max(100, round(10_000 * scale)))
        yield resources.enter_context(
            running_cluster(folder, server, _LEASE, MESH_ENTITIES_MAX=active)
        )


def _run(store: str, names: list[str], scale: float) -> None:
    _say(store)
    names = [name for name in names if store == "postgres" or name not in _NEED_POSTGRES]
    if shared := [name for name in names if name != "failover"]:
        _run_in_one_cluster(store, shared, scale)
    # A failover uses up its replica, so each has a cluster of its own.
    for _ in range(names.count("failover")):
        _run_in_one_cluster(store, ["failover"], scale)


def _run_in_one_cluster(store: str, names: list[str], scale: float) -> None:
    with _cluster(store, scale, "failover" in names) as cluster:
        for name in names:
            cluster.grow(3)
            _say(f"  {name:20}{_SCENARIOS[name](cluster, scale)}")
        calls = cluster.history.calls.values()
        answered = sum(call.count is not None for call in calls)
        _say(f"  no violation in {answered:,} answered calls and {len(calls) - answered} others")


def main(arguments: list[str]) -> int:
    """Run the scenarios. Return the exit status: 0 if no guarantee was violated."""
    parser = argparse.ArgumentParser(
        prog="check-entities",
        description="Check entities on three real nodes, under faults and at full size.",
    )
    parser.add_argument("--store", choices=("sqlite", "postgres"), help="use only this store")
    parser.add_argument(
        "--only", metavar="NAME,NAME", help=f"run only these scenarios: {', '.join(_SCENARIOS)}"
    )
    parser.add_argument(
        "--rounds", type=int, default=1, metavar="N", help="runs on each store (default: 1)"
    )
    parser.add_argument(
        "--scale",
        type=float,
        default=1.0,
        metavar="X",
        help="factor from 0.01 to 1 for the sizes and the overload's duration (default: 1)",
    )
    options = parser.parse_args(arguments)
    names = options.only.split(",") if options.only else list(_SCENARIOS)
    if unknown := [name for name in names if name not in _SCENARIOS]:
        parser.error(f"unknown scenario {unknown[0]}: choose from {', '.join(_SCENARIOS)}")
    if options.store == "sqlite" and set(names) <= set(_NEED_POSTGRES):
        parser.error(f"the scenario {names[0]} needs PostgreSQL")
    if options.rounds < 1 or not 0.01 <= options.scale <= 1:
        parser.error("--rounds must be at least 1, and --scale from 0.01 to 1")
    try:
        for store in (
            [options.store] if options.store else ["sqlite", "postgres"]
        ) * options.rounds:
            _run(store, names, options.scale)
    except Missing as missing:
        print(f"check-entities: no PostgreSQL: {missing}. Pass --store sqlite", file=sys.stderr)
        return 2
    except AssertionError:
        print(f"FAILED\n{traceback.format_exc()}")
        return 1
    except KeyboardInterrupt:
        print("interrupted", file=sys.stderr)
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
