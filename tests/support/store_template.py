"""A fixture that copies the tables of each new store in memory from a template.

Creating them takes 5 ms, which is a fifth of a typical test of entities or workflows.
"""

import secrets
import sqlite3
from collections.abc import Iterator
from contextlib import closing

import pytest

from meshrt.durable.store.opening import MemoryStore
from meshrt.durable.store.sqlite.store import creation


@pytest.fixture(scope="module", autouse=True)
def store_template() -> Iterator[None]:
    """Make `MemoryStore` copy its tables during the tests of a module."""

    async def copy_tables(store: MemoryStore) -> bool:
        connection = store.connection()
        assert connection is not None
        template.backup(connection)
        connection.execute("UPDATE _mesh_store SET identifier = ?", [secrets.token_hex(16)])
        return True

    with (
        closing(sqlite3.connect(":memory:", check_same_thread=False)) as template,
        pytest.MonkeyPatch.context() as patch,
    ):
        template.executescript(";".join(creation()))
        patch.setattr(MemoryStore, "_create_tables", copy_tables)
        yield
