"""INSERT, UPDATE and DELETE. All give back the rows that they have changed."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from meshrt.sql.fragment import Text, identifier, identifiers, join, parameter, qualified

# The columns of a row with what is to stand in them.
Fields = Sequence[tuple[str, Text]]

RETURNING = " RETURNING *"


def by_column(column: str, value: str) -> Text:
    """The WHERE clause for the rows that have the value in a column."""
    return (f" WHERE {identifier(column)} = ", *parameter(value))


def insert(table: str, fields: Fields) -> Text:
    """An INSERT of one row, without RETURNING."""
    names = identifiers(name for name, _ in fields)
    values = join(", ", (value for _, value in fields))
    return (f"INSERT INTO {qualified(table)} ({names}) VALUES (", *values, ")")


def insert_or_update(table: str, fields: Fields, targets: Iterable[str], changes: Fields) -> Text:
    """An INSERT that changes the row which has the same values in the columns `targets`."""
    conflict = f" ON CONFLICT ({identifiers(targets)}) DO UPDATE SET "
    return (*insert(table, fields), conflict, *_settings(changes), RETURNING)


def update(table: str, fields: Fields, where: Text) -> Text:
    """An UPDATE of the rows for which `where` holds."""
    return (f"UPDATE {qualified(table)} SET ", *_settings(fields), *where, RETURNING)


def delete(table: str, where: Text) -> Text:
    """A DELETE of the rows for which `where` holds, without RETURNING."""
    return (f"DELETE FROM {qualified(table)}", *where)


def _settings(fields: Fields) -> Text:
    return join(", ", ((f"{identifier(name)} = ", *value) for name, value in fields))
