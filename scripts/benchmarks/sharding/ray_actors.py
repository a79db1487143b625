"""Ray actors in `bench sharding`. The driver reads commands as the Mesh nodes do. TLS is off.

    python -m scripts.benchmarks.sharding.ray_actors ACTORS

`calls CALLERS COUNT` prints the duration, and the CPU time of the driver and the actors together.
`memory` prints the private memory of each actor's OS process in bytes.
"""

import asyncio
import json
import os
import random
import sys
from secrets import token_hex
from time import monotonic, process_time
from typing import Any

import ray


class Account:
    """The counterpart of the services in `node.mpl`."""

    def __init__(self, owner: str) -> None:
        self.owner = owner
        self.balance = self.deposits = 0

    def deposit(self, amount: int) -> int:
        self.balance += amount
        self.deposits += 1
        return self.balance

    def cpu_time(self) -> float:
        return process_time()

    def memory(self) -> int:
        # Ray includes psutil. Resident memory would count the shared libraries for each actor.
        import psutil

        return int(psutil.Process().memory_full_info().uss)


Plan = list[tuple[Any, int]]


async def call_concurrently(plans: list[Plan]) -> None:
    """Run one task for each plan, which waits for one result at a time."""

    async def caller(plan: Plan) -> None:
        for actor, amount in plan:
            await actor.deposit.remote(amount)

    await asyncio.gather(*map(caller, plans))


def time_calls(actors: list[Any], callers: int, calls: int) -> list[float]:
    """Return the duration and the CPU time of calls to random actors, in seconds."""

    def cpu_time() -> float:
        return float(sum(ray.get([actor.cpu_time.remote() for actor in actors])) + process_time())

    plans = [
        [(random.choice(actors), random.randrange(1, 100_000)) for _ in range(calls // callers)]
        for _ in range(callers)
    ]
    used = cpu_time()
    started = monotonic()
    if callers == 1:
        # A blocking call is faster than an awaited one.
        for actor, amount in plans[0]:
            ray.get(actor.deposit.remote(amount))
    else:
        asyncio.run(call_concurrently(plans))
    return [monotonic() - started, cpu_time() - used]


def serve(count: int) -> None:
    """Start `count` actors, and run commands until the input closes."""
    actors = [ray.remote(Account).remote(token_hex(9)) for _ in range(count)]
    for line in sys.stdin:
        command, *numbers = line.split()
        if command == "memory":
            result = ray.get([actor.memory.remote() for actor in actors])
        else:
            result = time_calls(actors, *map(int, numbers))
        print(json.dumps(result), flush=True)


if __name__ == "__main__":
    os.environ["RAY_USAGE_STATS_ENABLED"] = "0"
    ray.init(
        address="local",
        num_cpus=1,
        include_dashboard=False,
        log_to_driver=False,
        object_store_memory=2**27,
    )
    try:
        serve(int(sys.argv[1]))
    finally:
        ray.shutdown()
