"""Ray and Dask in `bench tasks`, each with two workers on this machine and without TLS.

    python -m scripts.benchmarks.tasks.peers ray|dask WORKLOAD=COUNT …

All tasks are submitted before the first result is awaited. Prints the rates as a JSON array.
"""

import json
import os
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from scripts.benchmarks.tasks.work import TASKS, Batch

Map = Callable[[str, list[Any]], list[Any]]


@contextmanager
def ray_map() -> Iterator[Map]:
    """Start Ray, and provide a function that runs a workload's task for each item."""
    os.environ["RAY_USAGE_STATS_ENABLED"] = "0"
    import ray

    ray.init(address="local", num_cpus=2, include_dashboard=False, object_store_memory=2**31)
    tasks = {workload: ray.remote(task) for workload, task in TASKS.items()}
    try:
        yield lambda workload, items: ray.get([tasks[workload].remote(item) for item in items])
    finally:
        ray.shutdown()


@contextmanager
def dask_map() -> Iterator[Map]:
    """Like `ray_map`, for Dask, which collects no usage statistics."""
    from distributed import Client

    with Client(n_workers=2, threads_per_worker=1, dashboard_address=None) as client:

        def run(workload: str, items: list[Any]) -> list[Any]:
            # Arrays would otherwise pass through the scheduler, as a part of the graph.
            is_large = workload == "arrays"
            if is_large:
                items = client.scatter(items, direct=True, hash=False)
            futures = client.map(TASKS[workload], items, pure=False)
            return list(client.gather(futures, direct=is_large))

        yield run


def measure(run: Map, workload: str, count: int) -> float:
    """Return the tasks per second of a workload, after a warm-up with a quarter of its tasks."""
    run(workload, Batch(workload, count // 4 + 1).items)
    batch = Batch(workload, count)
    return batch.rate(run(workload, batch.items))


if __name__ == "__main__":
    sizes = [argument.split("=") for argument in sys.argv[2:]]
    with {"ray": ray_map, "dask": dask_map}[sys.argv[1]]() as mapper:
        print(json.dumps([measure(mapper, workload, int(count)) for workload, count in sizes]))
