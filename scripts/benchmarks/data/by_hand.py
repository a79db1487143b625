"""Python baselines for `data.mpl`. The arguments are `DRIVER SIZE TASKS URL`.

asyncpg uses its own pool, configured not to reset released connections. psycopg uses a minimal
queue of connections. Both run on uvloop. `sqlite3` is synchronous and needs no tasks.
"""

import asyncio
import json
import sqlite3
import sys
from collections.abc import Awaitable, Callable
from time import perf_counter
from typing import Any

SQL = "SELECT id, name, price FROM item WHERE id = "
CONNECTIONS = 10

Query = Callable[[int], Awaitable[dict[str, Any]]]


async def asyncpg_queries(url: str) -> Query:
    import asyncpg

    async def leave(_connection: object) -> None:
        """Skip the reset, since the queries do not change session state."""

    pool = await asyncpg.create_pool(url, min_size=CONNECTIONS, max_size=CONNECTIONS, reset=leave)

    async def query(number: int) -> dict[str, Any]:
        async with pool.acquire() as connection:
            return dict((await connection.fetch(f"{SQL}$1", number))[0])

    return query


async def psycopg_queries(url: str) -> Query:
    import psycopg
    from psycopg.rows import dict_row

    idle: asyncio.Queue[psycopg.AsyncConnection[dict[str, Any]]] = asyncio.Queue()
    for _ in range(CONNECTIONS):
        idle.put_nowait(
            await psycopg.AsyncConnection.connect(url, autocommit=True, row_factory=dict_row)
        )

    async def query(number: int) -> dict[str, Any]:
        connection = await idle.get()
        try:
            cursor = await connection.execute(f"{SQL}%s", (number,))
            return (await cursor.fetchall())[0]
        finally:
            idle.put_nowait(connection)

    return query


async def sqlite3_queries(url: str) -> Query:
    connection = sqlite3.connect(url.removeprefix("sqlite:"))
    connection.row_factory = sqlite3.Row

    async def query(number: int) -> dict[str, Any]:
        return dict(connection.execute(f"{SQL}?", (number,)).fetchall()[0])

    return query


SIDES = {"asyncpg": asyncpg_queries, "psycopg": psycopg_queries, "sqlite3": sqlite3_queries}


async def measure(side: str, size: int, tasks: int, url: str) -> None:
    """Run the queries, and print their count and the elapsed seconds as JSON."""
    query = await SIDES[side](url)

    async def work(count: int) -> None:
        for left in range(count, 0, -1):
            row = await query(left % 1000 + 1)
            assert row["id"] == left % 1000 + 1

    await work(100)
    each = max(size // tasks, 1)
    began = perf_counter()
    await asyncio.gather(*(work(each) for _ in range(tasks)))
    print(json.dumps([each * tasks, perf_counter() - began]), flush=True)


if __name__ == "__main__":
    import uvloop

    uvloop.run(measure(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), sys.argv[4]))
