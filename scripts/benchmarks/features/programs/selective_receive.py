"""Handle urgent messages before the routine ones that arrived among them."""

import asyncio


async def work(n: int) -> str:
    inbox = asyncio.PriorityQueue[tuple[int, int]]()
    for id in range(n):
        inbox.put_nowait((0 if id % 10 == 0 else 1, id))
    digest = 0
    for _ in range(n):
        _, id = await inbox.get()
        digest = (digest * 31 + id) % 1000003
    return str(digest)


def run(n: int) -> str:
    return asyncio.run(work(n))
