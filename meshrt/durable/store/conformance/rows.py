"""Sample rows for the checks."""

from collections.abc import Iterable

from meshrt.durable.store.interface import (
    PAGES,
    Column,
    JournalRow,
    Message,
    Queue,
    RequestRow,
    RunRow,
    StateRow,
    ViewChanges,
    ViewDefinition,
)
from meshrt.durable.store.queries import view_catalogue
from meshrt.durable.store.tables import SqlStore

SHARD = "shard:Cart:1"
OTHER_SHARD = "shard:Cart:2"
SHARDS = ("shard:Cart:0", SHARD)

CASTS = Queue("Cart", is_timers=False)
TIMERS = Queue("Cart", is_timers=True)

CENTS = ViewDefinition("order", "String", (Column("cents", "Int", False),), (), "1")


def state(key: bytes, data: bytes | None = b"state", shard: str = SHARD) -> StateRow:
    return StateRow("Cart", key, shard, "Int", data, b"")


def tombstone(key: bytes, shard: str = SHARD) -> StateRow:
    return state(key, None, shard)._replace(replies=b"replies")


def message(
    arguments: bytes, due: int = 0, timer: bytes | None = None, key: bytes = b"k"
) -> Message:
    return Message("Cart", key, SHARD, due, timer, "add", "(Int)", arguments, checksum=7)


def request(id: bytes, reply: bytes = b"\0reply") -> RequestRow:
    return RequestRow("Cart", b"k", id, b"digest", reply)


def entry(position: int, data: bytes = b"", key: bytes = b"k", stream: str = "steps") -> JournalRow:
    return JournalRow("Cart", key, stream, position, data, 2**32 - 1)


def page(id: int, data: bytes = b"page", key: bytes = b"k") -> JournalRow:
    return entry(id, data, key, PAGES)


def run_row(key: bytes = b"k", state: str = "running") -> RunRow:
    return RunRow("Cart", key, SHARD, state, 2**40, 2**62, "Café 1")


async def published_view(store: SqlStore, type: str, definition: ViewDefinition) -> ViewChanges:
    """Create and publish a view, and return its changes without rows."""
    await view_catalogue.create(store, type, definition)
    wanted = type, view_catalogue.version_of(definition)
    (entry,) = [e for e in await view_catalogue.read(store) if (e.type, e.version) == wanted]
    await view_catalogue.publish(store, entry)
    return ViewChanges(entry.id, type, entry.layout, ())


def references(messages: Iterable[Message]) -> list[tuple[int, int]]:
    """Return the messages in the form of `Commit.consumed`."""
    return [(each.id, each.checksum) for each in messages]


def arguments(messages: list[Message]) -> list[bytes]:
    return [each.arguments for each in messages]


async def expire(store: SqlStore, *ids: bytes) -> None:
    for id in ids:
        await store.write(
            "UPDATE _mesh_store_requests SET expiry = 1 WHERE id = $1 AND {guard}", id
        )


async def expiries(store: SqlStore) -> dict[bytes, int]:
    return dict(await store.select("SELECT id, expiry FROM _mesh_store_requests"))
