"""The workloads of `workflows.mpl` in Python, for the other systems.

Each system is a program that reads lines of the form `MODE STEPS CALLERS MILLISECONDS`. Each caller
then starts a run and awaits it, until the time is over. The program replies with the number of
runs and the microseconds that they took. MODE is `direct`, or `queue` for one step with a limit.
With `threads`, each caller has a thread of its own, and may block it.
"""

import asyncio
import sys
import time
import uuid
from collections.abc import Awaitable, Callable, Coroutine
from concurrent.futures import ThreadPoolExecutor
from typing import Any

Order = dict[str, Any]
Receipt = dict[str, Any]

Run = Callable[[str, int, Order], Awaitable[int]]
"""A function of the mode, the number of steps and the input. It returns the result of the run."""

CONCURRENCY = 8
"""The limit of the mode `queue`."""

# The seconds that a server may take to start.
_START_TIMEOUT = 60.0


def new_order(n: int) -> Order:
    """Return an order with a new id, whose items depend on `n`."""
    items = [
        {"sku": f"sku-{(n * 31 + line) % 9973}", "quantity": 1 + line, "cents": 100 + n % 5000}
        for line in range(1 + n % 8)
    ]
    return {"id": str(uuid.uuid4()), "customer": f"customer-{n % 1009}@example.com", "items": items}


def total(order: Order) -> int:
    """Return the price of an order in cents."""
    return sum(item["quantity"] * item["cents"] for item in order["items"])


def receipt(order: Order, stage: int) -> Receipt:
    """Return the result of a step."""
    return {"reference": f"{order['id']}/{stage}", "cents": total(order)}


async def when_ready(request: Callable[[], Awaitable[Any]], error: type[Exception]) -> Any:
    """Return the result of a request to a starting server. Repeat it while it raises `error`."""
    deadline = time.monotonic() + _START_TIMEOUT
    while True:
        try:
            return await request()
        except error:
            if time.monotonic() > deadline:
                raise
        await asyncio.sleep(0.2)


async def _repeat(run: Run, mode: str, steps: int, until: float, n: int) -> int:
    runs = 0
    while not runs or time.monotonic() < until:
        order = new_order(n + 7 * runs)
        if await run(mode, steps, order) != steps * total(order):
            raise RuntimeError(f"the run {order['id']} has a wrong result")
        runs += 1
    return runs


def _in_thread(caller: Coroutine[Any, Any, int]) -> Awaitable[int]:
    pool = ThreadPoolExecutor(1)
    future = pool.submit(asyncio.run, caller)
    pool.shutdown(wait=False)
    return asyncio.wrap_future(future)


async def serve(run: Run) -> None:
    """Make a measurement for each line of stdin."""
    while line := await asyncio.to_thread(sys.stdin.readline):
        mode, *numbers = line.split()
        steps, callers, ms = map(int, numbers)
        start = time.monotonic()
        loops = (_repeat(run, mode, steps, start + ms / 1000, n * 131) for n in range(callers))
        counts = await asyncio.gather(*(map(_in_thread, loops) if mode == "threads" else loops))
        print(sum(counts), round((time.monotonic() - start) * 1e6), flush=True)
