"""Execution of SQL fragments on a pool."""

from functools import lru_cache
lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.sql.fragment import Text, render
from meshrt.values import Err, Ok
lazy from meshrt.process.api import Process
lazy from meshrt.sql.database import Dialect, Pool

type Running = Generator[Any, Any, Any]


@lru_cache(500)
def cached_sql(dialect: Dialect, build: Callable[..., Text], *names: str) -> str:
    """Return the SQL of `build(*names)`, whose parameters only mark the places of values."""
    return render(build(*names), dialect)[0]


def rows(me: Process, pool: Pool, statement: Text) -> Running:
    """Run a statement and return `Ok(rows)` or `Err`."""
    sql, parameters = render(statement, pool.dialect)
    return pool.query(me, sql, parameters)


def first(me: Process, pool: Pool, statement: Text, missing: str) -> Running:
    """Run a statement and return the result of `first_row`."""
    return first_row((yield from rows(me, pool, statement)), missing)


def first_row(result: Any, missing: str) -> Any:
    """Convert `Ok(rows)` to `Ok(first row)`, or to `Err(missing)` if there are no rows."""
    if result.__class__ is Err:
        return result
    return Ok(result._0[0]) if result._0 else Err(missing)


def scalar(me: Process, pool: Pool, statement: Text, missing: str) -> Running:
    """Run a statement like `first`, and return `Ok` with the first column of that row."""
    result = yield from first(me, pool, statement, missing)
    return result if result.__class__ is Err else Ok(result._0.values()[0])


def execute(me: Process, pool: Pool, statement: Text) -> Running:
    """Run a statement and return `Ok(number of affected rows)` or `Err`."""
    return (yield from pool.execute(me, *render(statement, pool.dialect)))
