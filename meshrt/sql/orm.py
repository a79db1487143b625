"""Statements from lists of names, in which the placeholders wait for their values (`Orm`)."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import count

from meshrt.sql.fragment import identifier, identifiers


def select(
    table: str,
    columns: Sequence[str],
    wheres: Iterable[str],
    orders: Iterable[str],
    limit: int,
    offset: int,
) -> str:
    """A SELECT; a negative `limit` or `offset` is left out."""
    sql = f"SELECT {identifiers(columns) or '*'} FROM {identifier(table)}{_where(wheres, 1)}"
    if listing := ", ".join(map(_order, orders)):
        sql += f" ORDER BY {listing}"
    if limit >= 0:
        sql += f" LIMIT {limit}"
    return f"{sql} OFFSET {offset}" if offset >= 0 else sql


def insert(table: str, columns: Sequence[str], returning: Sequence[str]) -> str:
    """An INSERT of one row."""
    values = ", ".join(f"${n}" for n in range(1, len(columns) + 1))
    into = f"INSERT INTO {identifier(table)} ({identifiers(columns)}) VALUES ({values})"
    return into + _returning(returning)


def update(
    table: str, columns: Sequence[str], wheres: Iterable[str], returning: Sequence[str]
) -> str:
    """An UPDATE, whose new values come before those of the conditions."""
    changes = ", ".join(f"{identifier(name)} = ${n}" for n, name in enumerate(columns, 1))
    where = _where(wheres, len(columns) + 1)
    return f"UPDATE {identifier(table)} SET {changes}{where}{_returning(returning)}"


def delete(table: str, wheres: Iterable[str], returning: Sequence[str]) -> str:
    """A DELETE."""
    return f"DELETE FROM {identifier(table)}{_where(wheres, 1)}{_returning(returning)}"


def _where(entries: Iterable[str], first: int) -> str:
    """Of entries such as `age >=`, `name` and `sold IS NULL`, the WHERE clause with a blank before
    it. The first placeholder has the number `first`."""
    numbers = count(first)
    conditions: list[str] = []
    for entry in entries:
        name, _, operator = entry.strip().partition(" ")
        operator = operator.strip() or "="
        condition = f"{identifier(name)} {operator}"
        if operator.upper() not in ("IS NULL", "IS NOT NULL"):
            condition += f" ${next(numbers)}"
        conditions.append(condition)
    return f" WHERE {' AND '.join(conditions)}" if conditions else ""


def _order(entry: str) -> str:
    name, _, direction = entry.strip().rpartition(" ")
    return f"{identifier(name.strip())} {direction.upper()}" if name else f"{identifier(entry)} ASC"


def _returning(columns: Sequence[str]) -> str:
    listing = ", ".join(name if name == "*" else identifier(name) for name in columns)
    return f" RETURNING {listing}" if listing else ""
