"""Execution of SQL fragments on a pool."""

lazy from collections.abc import Generator
lazy from typing import Any

from meshrt.sql.fragment import Text, render
from meshrt.values import Err, Ok
lazy from meshrt.process.api import Process
lazy from meshrt.sql.database import Pool

type Running = Generator[Any, Any, Any]


def rows(me: Process, pool: Pool, statement: Text) -> Running:
    """Run a statement and return `Ok(rows)` or `Err`."""
    return (yield from pool.query(me, *render(statement, pool.dialect)))


def first(me: Process, pool: Pool, statement: Text, missing: str) -> Running:
    """Run a statement and return `Ok(first row)`, or `Err(missing)` if there are no rows."""
    result = yield from rows(me, pool, statement)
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
