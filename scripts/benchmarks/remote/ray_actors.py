"""Remote calls in Ray, from a driver to worker processes on this machine. TLS is off.

python -m scripts.benchmarks.remote.ray_actors WORKLOAD SIZE

A service is an actor, and a function call is a task. Concurrent callers are asyncio tasks, each of
which waits for one result at a time.
"""

import asyncio
import json
import os
import sys
from collections.abc import Awaitable, Callable
from time import perf_counter
from typing import Any

import ray


class Counter:
    """An actor that keeps a running total."""

    def __init__(self) -> None:
        self.total = 0

    def add(self, number: int) -> int:
        self.total += number
        return self.total


def twice(number: int) -> int:
    return 2 * number


async def call_concurrently(call: Callable[[int], Awaitable[Any]], callers: int, size: int) -> None:
    """Divide `size` calls among `callers` tasks, and wait for all of them."""

    async def caller(count: int) -> None:
        for number in range(count):
            await call(number)

    await asyncio.gather(*(caller((size + number) // callers) for number in range(callers)))


def measure(workload: str, size: int) -> tuple[int, float]:
    """Run a workload and return the operation count and the elapsed seconds."""
    kind, callers = workload.split("-")
    call = (ray.remote(Counter).remote().add if kind == "service" else ray.remote(twice)).remote
    # The first call waits for a worker process to start.
    ray.get(call(0))
    begin = perf_counter()
    if callers == "1":
        # A blocking call is faster than an awaited one.
        for number in range(size):
            ray.get(call(number))
    else:
        asyncio.run(call_concurrently(call, int(callers), size))
    return size, perf_counter() - begin


if __name__ == "__main__":
    os.environ["RAY_USAGE_STATS_ENABLED"] = "0"
    ray.init(address="local", num_cpus=1, include_dashboard=False, object_store_memory=2**27)
    try:
        print(json.dumps(measure(sys.argv[1], int(sys.argv[2]))))
    finally:
        ray.shutdown()
