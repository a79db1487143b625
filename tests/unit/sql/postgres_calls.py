"""Helpers that use PostgreSQL connections from a process in this OS process."""

from collections.abc import Callable, Generator
from typing import Any

from meshrt.sql.handle import Handle
from meshrt.sql.postgres.lazy_open import open_session
from meshrt.values import Err, Ok, display

InProcess = Callable[[Callable[..., Any]], Any]


def opened(me: Any, url: str) -> Generator[Any, Any, Handle]:
    result: Any = yield from open_session(me, url)
    assert result.__class__ is Ok, display(result)
    return Handle(result._0, "PgConn")


def outcome(me: Any, url: str) -> Generator[Any, Any, str]:
    """Connect, and return whether the connection uses TLS, or the error, as a displayed result."""
    result: Any = yield from open_session(me, url)
    if result.__class__ is Err:
        return display(result)
    db = Handle(result._0, "PgConn")
    sql = "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
    return display((yield from db.query(me, sql, [])))
