"""Metrics collection: scrapes, and the switch for measurements that cost time.

Rare events are always counted, and collectors read most other figures only during a scrape. HTTP
timing and scheduler lag have a running cost, so they are measured only while timing is on.
"""

from __future__ import annotations

from math import inf
from time import thread_time
from typing import Any, Final

from meshrt.observe import runtime_metrics as metrics
from meshrt.observe.metrics import REGISTRY
from meshrt.process.core.scheduler import QUEUE, scheduler

# The interval between two measurements of the scheduler lag, in seconds.
_PROBE_INTERVAL: Final = 0.1

# The period over which the utilization is averaged, in seconds.
_UTILIZATION_WINDOW: Final = 1.0


async def collect() -> list[dict[str, Any]]:
    """Run the collectors and return every metric, in the format of `Metric.snapshot`.

    Await this in the scheduler's thread. It lets processes run in between.
    """
    metrics.RUNNABLE.set((), len(QUEUE) + len(scheduler.background))
    metrics.TIMERS.set((), len(scheduler.timers))
    metrics.SCHEDULER_CPU.set((), thread_time())
    return [metric.snapshot() for metric in REGISTRY.values()]


def enable_timing(seconds: float = inf) -> None:
    """Measure HTTP requests and scheduler lag for at least `seconds`, or until the run ends."""
