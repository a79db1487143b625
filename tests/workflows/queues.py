"""Scenarios for queues: many tenants, a long backlog, a large limit and many nodes.

Each function takes a cluster without nodes and a size, and returns a line for the report.
"""

import time
from collections import defaultdict

from tests.cluster.acceptance import beside_limit
from tests.cluster.store_cluster import wait_until
from tests.support.cpu_time import cpu_seconds
from tests.workflows import evidence
from tests.workflows.cluster import PATIENCE, Shop
from tests.workflows.provider import Request

# The `concurrency:` of each tenant in the step `extract`.
_TENANT_LIMIT = 2

_BATCH = 500

# The number of jobs whose requests the provider holds before a kill.
_HELD = 100

# The slots of each node, and the seconds of the step `nap`, in `scale_out`.
_SLOTS = 16
_NAP = 2.0


def _start(shop: Shop, kind: str, ids: list[str], batch: int = _BATCH) -> None:
    for first in range(0, len(ids), batch):
        shop.gather(f"start {kind}", ids[first : first + batch])


def _cpu(shop: Shop) -> float:
    processes = [node.process for node in shop.nodes]
    processes += [shop.server.process] if shop.server else []
    return cpu_seconds(*(process.pid for process in processes))


def _is_idle(shop: Shop) -> bool:
    before = _cpu(shop)
    time.sleep(2)
    return _cpu(shop) - before < 0.3


def _per_job(shop: Shop, kind: str, ids: list[str]) -> float:
    """Run jobs, and return the milliseconds of CPU time for each."""
    before = _cpu(shop)
    _start(shop, kind, ids)
    shop.gather("await", ids)
    return 1000 * (_cpu(shop) - before) / len(ids)


def backlog(shop: Shop, runs: int) -> str:
    """Time the jobs of new tenants while another tenant works through a long backlog."""
    shop.grow(3)
    shop.settle()
    provider = shop.provider
    provider.latency = 0.5
    _start(shop, "tenant", [f"big-{number}" for number in range(runs)], 4 * _BATCH)
    delays = []
    for tenant in (f"small{number}" for number in range(20)):
        began = time.monotonic()
        shop.gather("start tenant", [f"{tenant}-0"])
        shop.gather("await", [f"{tenant}-0"])
        delays.append(provider.requests(f"{tenant}-")[0].arrived - began)
    left = shop.count_runs("queued")
    assert left > runs / 2, f"the new tenants have waited for the backlog: {left} runs are left"
    return f"behind {left:,} jobs, 20 tenants each started within {beside_limit(max(delays), 1)}"


def tenants(shop: Shop, count: int, kills: int = 3) -> str:
    """Check the limits of many tenants by the provider's log, while nodes are killed."""
    shop.grow(3)
    shop.settle()
    provider = shop.provider
    provider.latency = 0.2
    ids = [f"t{tenant}-{job}" for tenant in range(count) for job in range(2 * _TENANT_LIMIT)]
    for part in (ids[n * len(ids) // kills : (n + 1) * len(ids) // kills] for n in range(kills)):
        _start(shop, "tenant", part[:-_HELD])
        provider.hold()
        _start(shop, "tenant", part[-_HELD:])
        victim = shop.nodes[1]
        wait_until(
            lambda node=victim: any(r.client == node.client for r in provider.open_requests()),
            "the node has an open request",
        )
        victim.kill()
        provider.release()
        shop.grow(3)
    wait_until(lambda: shop.count_runs("completed") == len(ids), "all have run", 5 * PATIENCE, 1)
    logs: dict[str, list[Request]] = defaultdict(list)
    for request in provider.requests():
        logs[request.subject.partition("-")[0]].append(request)
    peaks = [*map(evidence.peak_concurrency, logs.values())]
    assert {request.subject for request in provider.requests()} == set(ids)
    assert max(peaks) == _TENANT_LIMIT, f"a tenant had {max(peaks)} open requests"
    limiters = "SELECT 1 FROM _mesh_store_states WHERE type = '@step' AND deleted = 0 LIMIT 1"
    wait_until(lambda: not shop.rows(limiters), "no idle tenant has a limiter", PATIENCE)
    repeats = len(evidence.repeats(provider.requests()))
    return (
        f"{count:,} tenants had at most {max(peaks)} requests open; "
        f"{kills} kills repeated {repeats}"
    )


def large_limit(shop: Shop, holders: int) -> str:
    """Fill a limit of 10,000, and compare the cost of a job before and with that many holders."""
    shop.grow(1, MESH_WORKFLOW_SLOTS="20000")
    shop.settle()
    quick = [[f"quick{round_}-{number}" for number in range(_BATCH)] for round_ in range(3)]
    _, alone = (_per_job(shop, "wide", ids) for ids in quick[:2])
    _start(shop, "wide", [f"hold{number}" for number in range(holders - _BATCH)])
    shop.wait_for_runs("running", holders - _BATCH)
    # Each long step opens a long poll after a second, which is not a cost of the next jobs.
    wait_until(lambda: _is_idle(shop), "the node is idle", PATIENCE)
    crowded = _per_job(shop, "wide", quick[2])
    _start(shop, "wide", [f"holdmore{number}" for number in range(_BATCH + 10)])
    wait_until(
        lambda: shop.count_runs("running") == min(holders + 10, 10_000),
        "the limit is full",
        PATIENCE,
    )
    return (
        f"{shop.count_runs('running'):,} steps run at once; a job takes {alone:.2f} ms of CPU time "
        f"alone, and {crowded:.2f} ms beside {holders - _BATCH:,} holders"
    )


def scale_out(shop: Shop, latency: float, seconds: float) -> str:
    """Compare the rates of 1 and 12 nodes whose steps only wait, with a database's round trip."""
    rates = []
    for size in 1, 12:
        shop.grow(size, MESH_WORKFLOW_SLOTS=str(_SLOTS))
        shop.settle()
        for proxy in shop.store_proxies.values():
            proxy.latency = latency
        count = round(size * _SLOTS * (seconds / _NAP + 4))
        done = shop.count_runs("completed")
        _start(shop, "nap", [f"nap{size}-{number}" for number in range(count)])
        # The steps of a node finish together, so its rate is measured over whole rounds.
        marks = []
        for rounds in 1, int(seconds / _NAP) + 1:
            goal = done + rounds * size * _SLOTS
            wait_until(lambda n=goal: shop.count_runs("completed") >= n, "runs", PATIENCE, 0.1)
            marks.append((time.monotonic(), goal))
        rates.append((marks[1][1] - marks[0][1]) / (marks[1][0] - marks[0][0]))
        shop.wait_for_runs("completed", done + count)
    factor = rates[1] / rates[0]
    return (
        f"1 node completes {rates[0]:.1f} runs per second, and 12 nodes {rates[1]:.1f}: "
        f"{factor:.1f} times as many ({'BELOW ' * (factor < 10)}goal 10)"
    )
