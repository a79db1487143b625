"""Scenarios that measure the cost of waiting runs and of long runs, on a single node.

Each function takes a cluster without nodes, and returns a line for the report. They need Linux.
"""

import os
import time
from pathlib import Path

from meshrt.system.settings import WORKFLOW_SLOTS
from tests.cluster.store_cluster import wait_until
from tests.support.cpu_time import cpu_seconds
from tests.workflows.cluster import PATIENCE, Shop

_BATCH = 500
_MAX_GROWTH_MB = 50

# The growth of the idle CPU time that counts as measurable, in percent of a core.
_MAX_IDLE_GROWTH = 1.0

# The factor by which a step of a long run may cost more than one of a run with a tenth of its
# length. Quadratic time would make it 10.
_MAX_SLOWDOWN = 2.0

_STATES = {"sleep": "waiting", "stall-alone": "queued", "stall": "ready"}


def _cpu(shop: Shop) -> float:
    """Return the CPU seconds that the nodes and the store have used."""
    processes = [node.process for node in shop.nodes]
    processes += [shop.server.process] if shop.server else []
    return cpu_seconds(*(process.pid for process in processes))


def _idle_cpu(shop: Shop, seconds: float) -> float:
    """Return the CPU usage during the next `seconds`, in percent of a core."""
    before = _cpu(shop)
    time.sleep(seconds)
    return 100 * (_cpu(shop) - before) / seconds


def _resident_mb(shop: Shop) -> float:
    pages = Path(f"/proc/{shop.nodes[0].process.pid}/statm").read_text().split()[1]
    return int(pages) * os.sysconf("SC_PAGE_SIZE") / 1e6


def waiting_runs(shop: Shop, kind: str, runs: int, seconds: float) -> str:
    """Measure the memory and the idle CPU time that jobs of a `kind` in `_STATES` add.

    Each of the two measurements of the CPU time takes `seconds`.
    """
    shop.grow(1)
    shop.settle()
    shop.gather("start plain", ["warm-up"])
    shop.gather("await", ["warm-up"])
    idle_before, memory_before = _idle_cpu(shop, seconds), _resident_mb(shop)
    for first in range(0, runs, _BATCH):
        shop.gather(f"start {kind}", [f"job{n}" for n in range(first, min(first + _BATCH, runs))])
    casts = "SELECT 1 FROM _mesh_store_messages WHERE due <= 0 LIMIT 1"
    wait_until(
        lambda: (
            not shop.rows(casts) and shop.count_runs(_STATES[kind]) >= runs - WORKFLOW_SLOTS.default
        ),
        "the runs wait",
        5 * PATIENCE,
        pause=2,
    )
    if shop.is_postgres:
        # Autovacuum would otherwise do this once during the measurement.
        shop.rows("VACUUM ANALYZE")
    idle, growth = _idle_cpu(shop, seconds), _resident_mb(shop) - memory_before
    text = (
        f"{shop.count_runs(_STATES[kind]):,} runs add {growth:.1f} MB; the node and the store "
        f"idle at {idle:.2f} % of a core, and at {idle_before:.2f} % without them"
    )
    assert growth <= _MAX_GROWTH_MB and idle - idle_before < _MAX_IDLE_GROWTH, text
    return text


def long_run(shop: Shop, pause: str, steps: int) -> str:
    """Compare the CPU time of a run of `steps`, and of its recovery, with a tenth of the length."""
    shop.grow(1)
    costs, recoveries, sizes = [], [], (steps // 10, steps)
    for size in (10, *sizes):
        before = _cpu(shop)
        shop.nodes[0].ask("marathon", size, pause, size, timeout=5 * PATIENCE)
        costs.append(1000 * (_cpu(shop) - before) / size)
    shop.kill_all()
    (node,) = shop.grow(1)
    for size in (10, *sizes):
        before = _cpu(shop)
        assert node.ask("finish", size, timeout=PATIENCE) == f"Ok({size})"
        recoveries.append(_cpu(shop) - before)
    text = (
        f"CPU time of {sizes[0]:,} and {steps:,} steps: {costs[1]:.2f} and {costs[2]:.2f} ms each, "
        f"recovery in {recoveries[1]:.2f} and {recoveries[2]:.2f} s"
    )
    # The kernel counts CPU time in ticks of 10 ms.
    assert costs[2] <= _MAX_SLOWDOWN * (costs[1] + 20 / sizes[0]), text
    assert recoveries[2] <= 10 * _MAX_SLOWDOWN * (recoveries[1] + 0.02), text
    return text
