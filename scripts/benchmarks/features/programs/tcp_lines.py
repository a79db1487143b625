"""Send lines to a TCP server in the same program, and wait for each reply."""

import asyncio


async def add_up(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    total = 0
    async for line in reader:
        total += int(line)
        writer.write(f"total {total}\n".encode())
    writer.close()


async def work(n: int) -> str:
    async with await asyncio.start_server(add_up, "127.0.0.1", 0) as server:
        reader, writer = await asyncio.open_connection(*server.sockets[0].getsockname())
        replies = []
        for i in range(n):
            writer.write(f"{i}\n".encode())
            replies.append((await reader.readline()).decode().rstrip())
        writer.close()
    return replies[-1]


def run(n: int) -> str:
    return asyncio.run(work(n))
