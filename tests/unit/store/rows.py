"""Rows and members for the tests of the stores."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable
from typing import Any

import trio

from meshrt.store.interface import (
    Claim,
    Column,
    Commit,
    JournalRow,
    Member,
    Message,
    Receipt,
    RequestRow,
    RunRow,
    StateRow,
    Version,
    ViewChanges,
    ViewDefinition,
)
from meshrt.store.queries import view_catalogue
from meshrt.store.tables import SqlStore

SHARD = "shard:Cart:1"
OTHER_SHARD = "shard:Cart:2"

CENTS = ViewDefinition("order", "String", (Column("cents", "Int", False),), (), "1")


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
            RunRow, "SELECT * FROM _mesh_store_runs ORDER BY key"
        )


async def together(*calls: Callable[[], Awaitable[Any]]) -> list[Any]:
    """Run the calls concurrently, and return their results."""
    results: list[Any] = [None] * len(calls)

    async def run(index: int) -> None:
        results[index] = await calls[index]()

    async with trio.open_nursery() as nursery:
        for index in range(len(calls)):
            nursery.start_soon(run, index)
    return results


def state(key: bytes, data: bytes | None = b"state", shard: str = SHARD) -> StateRow:
    return StateRow("Cart", key, shard, "Int", data, b"")


def message(
    arguments: bytes, due: int = 0, timer: bytes | None = None, key: bytes = b"k"
) -> Message:
    return Message("Cart", key, SHARD, due, timer, "add", "(Int)", arguments, checksum=7)


def request(id: bytes, reply: bytes = b"\0reply") -> RequestRow:
    return RequestRow("Cart", b"k", id, b"digest", reply)


def entry(position: int, data: bytes = b"", key: bytes = b"k", stream: str = "steps") -> JournalRow:
    return JournalRow("Cart", key, stream, position, data, 2**32 - 1)


def run_row(key: bytes = b"k", state: str = "running") -> RunRow:
    return RunRow("Cart", key, SHARD, state, 2**40, 2**62, "Café 1")


async def published_view(store: SqlStore, type: str, definition: ViewDefinition) -> ViewChanges:
    """Create and publish a view, and return its changes without rows."""
    await view_catalogue.create(store, type, definition)
    (entry,) = [entry for entry in await view_catalogue.read(store) if entry.type == type]
    await view_catalogue.publish(store, entry)
    assert entry.layout is not None
    return ViewChanges(entry.id, type, entry.layout, ())


def references(messages: Iterable[Message]) -> list[tuple[int, int]]:
    """Return the messages in the form of `Commit.consumed`."""
    return [(each.id, each.checksum) for each in messages]
