"""The members and connections that the checks use."""

from collections.abc import Awaitable, Callable, Sequence
from math import inf
from typing import Any

import trio

from meshrt.durable.store.conformance.checking import Violation, expect_between
from meshrt.durable.store.conformance.rows import SHARD
from meshrt.durable.store.interface import (
    Claim,
    Commit,
    Member,
    Message,
    Queue,
    Receipt,
    RunRow,
    Scan,
    StateRow,
    Version,
)
from meshrt.durable.store.tables import RUN_COLUMNS, SqlStore


class Node:
    """A member with its own connection."""

    def __init__(self, store: SqlStore, member: Member) -> None:
        self.store = store
        self.member = member

    def next_commit(self, **fields: Any) -> Commit:
        return Commit(self.member._replace(seq=self.member.seq + 1), **fields)

    async def commit(self, **fields: Any) -> Receipt | None:
        commit = self.next_commit(**fields)
        receipt = await self.store.commit(commit)
        if receipt is not None:
            self.member = commit.member
        return receipt

    async def apply(self, **fields: Any) -> Receipt:
        """Commit, and raise `Violation` if the store rejects the commit."""
        if (receipt := await self.commit(**fields)) is None:
            raise Violation("the receipt of a valid commit", receipt)
        return receipt

    async def time(self) -> int:
        return (await self.store.view(None)).time

    async def scan(self, queue: Queue, shards: Sequence[str]) -> list[Scan]:
        """Return all pages of a queue."""
        pages: list[Scan] = []
        while not pages or pages[-1].cursor is not None:
            expect_between(len(pages), 0, 100)
            cursor = pages[-1].cursor if pages else None
            pages.append(await self.store.scan(self.member.id, list(shards), queue, cursor, 1000))
        return pages

    async def claims(self, *leases: str) -> list[Claim]:
        """Return the claims of all shards, and those of `leases`."""
        view = await self.store.view(Version(), leases=leases)
        return sorted([*view.claims, *(view.leases or ())])

    async def due(self, *keys: bytes, now: int = 1000, limit: int = 1000) -> list[Message]:
        """Return the casts and then the due timers of some carts in `SHARD`."""
        entities = [(SHARD, key) for key in keys or [b"k"]]
        casts, timers = await self.store.fetch("Cart", entities, now, limit)
        return [*casts.messages, *timers.messages]

    async def states(self, *keys: bytes) -> list[StateRow]:
        return sorted((await self.store.load([("Cart", key) for key in keys], [])).states)

    async def positions(self, key: bytes = b"k", stream: str = "steps") -> list[int]:
        rows = await self.store.read_journal("Cart", key, stream, 0, 1000)
        return [row.position for row in rows]

    async def runs(self) -> list[RunRow]:
        return await self.store.select_records(
            RunRow, f"SELECT {RUN_COLUMNS} FROM _mesh_store_runs ORDER BY key"
        )


class Nodes:
    """The connections of one check to an empty store. `connect` returns a new one."""

    def __init__(self, connect: Callable[[], SqlStore]) -> None:
        self._connect = connect
        self._stores: list[SqlStore] = []

    def connect(self) -> SqlStore:
        self._stores.append(self._connect())
        # The deadline of the check limits this wait.
        self._stores[-1].schema_wait = inf
        return self._stores[-1]

    async def join(self, id: int) -> Node:
        node = Node(self.connect(), Member(id, f"n{id}@host:1", ("Cart", "Café")))
        if (life := await node.store.join(node.member)) is None:
            raise Violation("the life that a new member has joined", life)
        return node

    async def join_two(self) -> tuple[Node, Node]:
        return await self.join(1), await self.join(2)

    async def aclose(self) -> None:
        with trio.move_on_after(10, shield=True):
            for store in self._stores:
                await store.aclose()


class Observer:
    """The claims of shards, as a member knows them from successive views."""

    def __init__(self, store: SqlStore) -> None:
        self._store = store
        self._version = Version()
        self._claims: dict[str, Claim] = {}

    async def claims(self) -> list[Claim]:
        view = await self._store.view(self._version)
        self._version = view.version
        if view.is_complete:
            self._claims.clear()
        self._claims |= {claim.name: claim for claim in view.claims}
        return sorted(self._claims.values())


async def together(*calls: Callable[[], Awaitable[Any]]) -> list[Any]:
    """Run the calls concurrently, and return their results."""
    results: list[Any] = [None] * len(calls)

    async def run(index: int) -> None:
        results[index] = await calls[index]()

    async with trio.open_nursery() as nursery:
        for index in range(len(calls)):
            nursery.start_soon(run, index)
    return results
