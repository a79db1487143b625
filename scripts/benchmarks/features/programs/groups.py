"""Publish messages to a group of 50 members. The Python version uses asyncio queues."""

import asyncio


async def member(inbox: asyncio.Queue[int], n: int) -> int:
    return sum([await inbox.get() for _ in range(n)])


async def work(n: int) -> str:
    inboxes = [asyncio.Queue[int]() for _ in range(50)]
    tasks = [asyncio.create_task(member(inbox, n)) for inbox in inboxes]
    for i in range(n):
        for inbox in inboxes:
            inbox.put_nowait(i)
    return str(sum(await asyncio.gather(*tasks)))


def run(n: int) -> str:
    return asyncio.run(work(n))
