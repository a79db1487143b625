"""Long acceptance run of durable workflows: real nodes at full size, with the default timings.

Usage: ./scripts/check workflows [--store NAME] [--only NAME,NAME] [--rounds N] [--scale X]

A violated guarantee fails the run, which then prints the path of a folder with the provider's log
and the logs of the nodes. Each scenario has a cluster and a store of its own.

    sagas         Each order is charged under one key, and shipped or refunded. The provider fails
                  30 % of the requests. The faults are a join, `kill -9`, SIGSTOP, a crash of the
                  database, and a rolling upgrade with a patch.
    terminate     Running steps finish after SIGTERM, and none is repeated.
    outage*       Long steps start once while PostgreSQL is down.
    poison        A step that kills its OS process blocks only its own run.
    unpatched     Old runs block without an old node, and resume after a rollback.
    concurrency, rate, large-limit
                  The limits and the order of a queue hold, also when its limiter's owner is killed.
    backlog       A new tenant's job starts within a second, despite another's backlog.
    tenants       The tenants keep their limits through three kills.
    scale-out*    12 nodes complete at least 10 times as many waiting steps as one.
    await         `Workflow.await` outlasts a join, a SIGTERM and a kill.
    sleeping, queued-for-*
                  100,000 such runs add at most 50 MB to a node, and under 1 % of a core.
    long*         A long run and its recovery take linear time.
    pipeline      Each step of the reports, which use common Python packages, starts once.
    bad-jobs      Among leaks, crashes and endless calls, only the hopeless runs block.
    transactions  The runs and their effects are exactly the rows that Django and SQLAlchemy have
                  committed, while callers and nodes are killed.
"""

import sys
from collections.abc import Callable

from tests.cluster.acceptance import run_command, running, say
from tests.support.postgres.server import temporary_server
from tests.workflows import costs, faults, large_values, pipeline, queues, transactions
from tests.workflows.cluster import Shop

Scenario = Callable[[Shop, float], str]

# An idle node looks for lost runs every 30 seconds, and a measurement must include that.
_IDLE_SECONDS = 30


def _sized(scenario: Callable[[Shop, int], str], size: int, least: int) -> Scenario:
    return lambda shop, scale: scenario(shop, max(round(size * scale), least))


def _waiting(kind: str) -> Scenario:
    return lambda shop, scale: costs.waiting_runs(
        shop, kind, round(100_000 * scale), max(_IDLE_SECONDS * scale, 5)
    )


def _long(pause: str) -> Scenario:
    return lambda shop, scale: costs.long_run(shop, pause, max(round(10_000 * scale), 200))


_SCENARIOS: dict[str, Scenario] = {
    "sagas": _sized(faults.sagas, 1000, 49),
    "terminate": _sized(faults.terminate, 200, 10),
    "outage": lambda shop, scale: faults.outage(shop, 3, scale),
    "outage-alone": lambda shop, scale: faults.outage(shop, 1, scale),
    "poison": _sized(faults.poison, 100, 10),
    "unpatched": _sized(faults.unpatched_upgrade, 300, 10),
    "concurrency": _sized(faults.concurrency, 600, 100),
    "rate": _sized(faults.rate, 300, 100),
    "backlog": _sized(queues.backlog, 100_000, 2000),
    "tenants": _sized(queues.tenants, 10_000, 100),
    "large-limit": _sized(queues.large_limit, 10_000, 1000),
    "scale-out": lambda shop, scale: queues.scale_out(shop, 0, max(30 * scale, 6)),
    "scale-out-20ms": lambda shop, scale: queues.scale_out(shop, 0.02, max(30 * scale, 6)),
    "await": _sized(faults.await_across_moves, 500, 10),
    "sleeping": _waiting("sleep"),
    "queued-for-step": _waiting("stall-alone"),
    "queued-for-slot": _waiting("stall"),
    "long": _long("none"),
    "long-sleeps": _long("sleep"),
    "long-receives": _long("receive"),
    "long-buffered": _long("buffered"),
}

_PIPELINES = {"pipeline": pipeline.good_jobs, "bad-jobs": pipeline.bad_jobs}


def _run(store: str, names: list[str], scale: float) -> None:
    for name in names:
        if name in _PIPELINES:
            with running(pipeline.Reports, store, temporary_server) as reports:
                text = _PIPELINES[name](reports, max(round(500 * scale), 30))
        elif name == "transactions":
            with running(transactions.Postings, store, temporary_server) as postings:
                rounds = max(round(10 * scale), 2)
                text = transactions.out_of_order(postings, max(round(2000 * scale), 48), rounds)
        elif name == "large-values":
            with running(large_values.Archive, store, temporary_server) as archive:
                text = large_values.through_a_kill(archive, max(round(20 * scale), 4), 10_000_000)
        else:
            with running(Shop, store, temporary_server) as shop:
                text = _SCENARIOS[name](shop, scale)
                shop.assert_no_crashes()
        say(f"  {name:17}{text}")


def main(arguments: list[str]) -> int:
    """Run the scenarios. Return the exit status: 0 if no guarantee was violated."""
    names = [*_SCENARIOS, *_PIPELINES, "transactions", "large-values"]
    need_postgres = "outage", "outage-alone", "scale-out-20ms", "transactions"
    return run_command("workflows", names, need_postgres, _run, arguments)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
