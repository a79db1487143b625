"""Start timers, cancel half of them, and await the others. The Python version uses asyncio."""

import asyncio


async def work(n: int) -> str:
    loop, inbox = asyncio.get_running_loop(), asyncio.Queue[int]()
    for i in range(n):
        timer = loop.call_later(0.001 if i % 2 == 0 else 60, inbox.put_nowait, i)
        if i % 2 == 1:
            timer.cancel()
    return str(sum([await inbox.get() for _ in range(n // 2)]))


def run(n: int) -> str:
    return asyncio.run(work(n))
