"""Start jobs and await their results, then watch workers until they exit."""

import asyncio
from functools import partial


async def score(id: int) -> int:
    return sum(id * k % 7 for k in range(20))


def report(exits: asyncio.Queue[int], id: int, _task: asyncio.Task[int]) -> None:
    exits.put_nowait(id)


async def work(n: int) -> str:
    jobs = [asyncio.create_task(score(id)) for id in range(n)]
    scores = [await job for job in jobs]
    exits = asyncio.Queue[int]()
    workers = [asyncio.create_task(score(id)) for id in range(n)]
    for id, worker in enumerate(workers):
        worker.add_done_callback(partial(report, exits, id))
    exited = [await exits.get() for _ in range(n)]
    return f"{sum(scores)} {sum(exited)}"


def run(n: int) -> str:
    return asyncio.run(work(n))
