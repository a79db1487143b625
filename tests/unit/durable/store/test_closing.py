"""A store closes its SQLite connection, also if its caller cannot."""

import gc
import sqlite3
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

import pytest
import trio

from meshrt.durable.store.opening import MemoryStore, existing_store
from meshrt.durable.store.sqlite.store import SqliteStore


def assert_closed(connection: sqlite3.Connection | None) -> None:
    assert connection is not None
    with pytest.raises(sqlite3.ProgrammingError, match="closed database"):
        connection.execute("SELECT 1")


def test_memory_store_is_closed_when_any_thread_frees_it() -> None:
    store = MemoryStore()
    with ThreadPoolExecutor(1) as pool:
        pool.submit(trio.run, store.open).result()
    connection = store.connection()
    del store
    gc.collect()
    assert_closed(connection)


def test_interrupted_opening_closes_the_store(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    path = tmp_path / "store.db"
    created = SqliteStore(str(path))
    trio.run(created.open)
    trio.run(created.aclose)
    open_store, connections = SqliteStore.open, []

    async def interrupted(store: SqliteStore) -> None:
        await open_store(store)
        connections.append(store._database.connection)
        raise KeyboardInterrupt

    monkeypatch.setattr(SqliteStore, "open", interrupted)
    with pytest.raises(KeyboardInterrupt):
        trio.run(partial(existing_store, f"sqlite:{path}", read_only=True))
    assert_closed(*connections)
