"""Fake connection pools: one that records statements, and one backed by SQLite."""

from collections import deque
from collections.abc import Generator, Iterable
from contextlib import ExitStack, closing
from typing import Any

from meshrt.sql.handle import Handle
from meshrt.sql.rows import table_of
from meshrt.sql.sqlite.database import Database
from meshrt.values import List, Map, Ok

DATABASES = ExitStack()
"""The results of `memory_database` that are still open."""


def memory_database(strict: bool = False) -> Database:
    """Return an empty database, which conftest.py closes after the last test of the module."""
    return DATABASES.enter_context(closing(Database(":memory:", strict)))


def finished(running: Generator[Any, Any, Any]) -> Any:
    """Return the result of a generator that must finish without suspending."""
    try:
        next(running)
    except StopIteration as end:
        return end.value
    raise AssertionError("the generator suspended unexpectedly")


def row(**columns: str) -> Map:
    return Map.from_pairs(columns.items())


class RecordingPool:
    """A pool that records each statement with its parameters and returns canned results.

    It also acts as its own session.
    """

    is_aborted = False

    def __init__(self, *results: Any, dialect: str = "postgresql") -> None:
        self.results = deque(results)
        self.dialect = dialect
        self.recorded: list[tuple[str, list[str]]] = []

    def query(self, _me: Any, sql: str, parameters: Iterable[str]) -> Generator[Any, Any, Any]:
        self.recorded.append((sql, [*parameters]))
        return self.results.popleft() if self.results else Ok(List.of())
        yield

    def execute(self, _me: Any, sql: str, parameters: Iterable[str]) -> Generator[Any, Any, Any]:
        self.recorded.append((sql, [*parameters]))
        return self.results.popleft() if self.results else Ok(0)
        yield

    def checkout(self, _me: Any) -> Generator[Any, Any, Any]:
        self.recorded.append(("checkout", []))
        return Ok(Handle(self, "PgConn"))
        yield

    def checkin(self, _me: Any, _connection: Any) -> Generator[Any, Any]:
        self.recorded.append(("checkin", []))
        return
        yield

    def end(self) -> None:
        """Do nothing, since there is no connection to close."""


class SqlitePool(RecordingPool):
    """A pool with the same interface that runs statements on an in-memory SQLite database."""

    def __init__(self, *statements: str) -> None:
        super().__init__(dialect="sqlite")
        self.database = memory_database(strict=True)
        for statement in statements:
            assert self.database.execute(statement, ()).__class__ is Ok

    def query(self, _me: Any, sql: str, parameters: Iterable[str]) -> Generator[Any, Any, Any]:
        found = self.database.select(sql, [*parameters])
        return Ok(table_of(*found)) if isinstance(found, tuple) else found
        yield

    def execute(self, _me: Any, sql: str, parameters: Iterable[str]) -> Generator[Any, Any, Any]:
        return self.database.execute(sql, [*parameters])
        yield
