"""Start, call and stop supervised children, which are asyncio tasks with a restart loop."""

import asyncio


async def room(id: int, inbox: asyncio.Queue[asyncio.Future[int]]) -> None:
    while True:
        try:
            (await inbox.get()).set_result(id)
        except Exception:
            continue


async def work(n: int) -> str:
    inboxes = [asyncio.Queue[asyncio.Future[int]]() for _ in range(n)]
    tasks = [asyncio.create_task(room(i, inbox)) for i, inbox in enumerate(inboxes)]
    total = 0
    for inbox, task in zip(inboxes, tasks, strict=True):
        reply = asyncio.get_running_loop().create_future()
        inbox.put_nowait(reply)
        total += await reply
        task.cancel()
        await asyncio.wait([task])
    return str(total)


def run(n: int) -> str:
    return asyncio.run(work(n))
