"""A store for tests, which is given by its value of `MESH_STORE`."""

import json
import os
import sqlite3
import subprocess
from collections.abc import Awaitable, Callable
from contextlib import aclosing, closing
from pathlib import Path
from typing import Any

import trio

from meshrt.durable.store.conformance.nodes import Node
from meshrt.durable.store.interface import Member
from meshrt.durable.store.opening import command_store, postgres_url
from meshrt.durable.store.tables import SqlStore
from tests.support import forking


class Store:
    """The store `setting`."""

    def __init__(self, setting: str | Path) -> None:
        self.is_sqlite = isinstance(setting, Path)
        self.path = Path(setting)
        self.setting = f"sqlite:{setting}" if self.is_sqlite else str(setting)
        self.environment = os.environ | {"MESH_STORE": self.setting}

    def sql(self, statement: str) -> list[tuple[Any, ...]]:
        """Run a statement, and return its rows. `~` abbreviates the prefix of the tables."""
        statement = statement.replace("~", "_mesh_store_")
        if self.is_sqlite:
            with closing(sqlite3.connect(self.path)) as database, database:
                return database.execute(statement).fetchall()
        import psycopg

        with psycopg.connect(str(postgres_url(self.setting))) as connection:
            cursor = connection.execute(statement.encode())
            return cursor.fetchall() if cursor.description else []

    def exists(self) -> bool:
        """Return whether there is a file or a table."""
        if self.is_sqlite:
            return any(self.path.parent.glob(f"{self.path.name}*"))
        return bool(self.sql("SELECT 1 FROM pg_class WHERE relname LIKE '_mesh_store%'"))

    def contents(self) -> object:
        """Return the bytes of an SQLite store's files, or the rows of each table on a server."""
        if self.is_sqlite:
            return {file: file.read_bytes() for file in self.path.parent.glob(f"{self.path.name}*")}
        tables = self.sql("SELECT tablename FROM pg_tables WHERE tablename LIKE '_mesh_store%'")
        return {name: sorted(map(repr, self.sql(f"TABLE {name}"))) for (name,) in tables}

    def meshc(self, *arguments: object) -> subprocess.CompletedProcess[str]:
        """Run a command in another OS process, as one that loads a program needs."""
        return forking.meshc(list(map(str, arguments)), Path.cwd(), self.environment)

    def verify(self, project: Path) -> dict[str, Any]:
        """Return the report of `meshc store verify`."""
        result = self.meshc("store", "verify", project, "--json")
        assert result.stdout, result.stderr
        report: dict[str, Any] = json.loads(result.stdout)
        assert result.returncode == bool(report["findings"])
        return report


def using(store: Store, action: Callable[[SqlStore], Awaitable[Any]]) -> Any:
    """Open or create a store as a node does, and run an action on it."""

    async def run() -> Any:
        async with aclosing(command_store(store.setting, read_only=False)) as opened:
            opened.may_create, opened.package = True, "shop"
            await opened.open()
            return await action(opened)

    return trio.run(run)


async def joined(store: SqlStore, id: int = 1) -> Node:
    member = Member(id, f"node-{id}", ())
    await store.join(member)
    return Node(store, member)
