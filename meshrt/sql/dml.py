"""Builders for INSERT, UPDATE and DELETE statements."""

from collections.abc import Iterable, Sequence

from meshrt.sql.fragment import Text, identifier, identifiers, join, parameter, quote_table_name

# Pairs of a column name and the SQL for its new value.
Fields = Sequence[tuple[str, Text]]

RETURNING = " RETURNING *"


def by_column(column: str, value: str) -> Text:
    """Return the clause `WHERE column = value`."""
    return (f" WHERE {identifier(column)} = ", *parameter(value))


def insert(table: str, fields: Fields) -> Text:
    """Return an INSERT of one row, without RETURNING."""
    names = identifiers(name for name, _ in fields)
    values = join(", ", (value for _, value in fields))
    return (f"INSERT INTO {quote_table_name(table)} ({names}) VALUES (", *values, ")")


def insert_or_update(table: str, fields: Fields, targets: Iterable[str], changes: Fields) -> Text:
    """Return an upsert that applies `changes` when the row conflicts on the columns `targets`."""
    conflict = f" ON CONFLICT ({identifiers(targets)}) DO UPDATE SET "
    return (*insert(table, fields), conflict, *_settings(changes), RETURNING)


def update(table: str, fields: Fields, where: Text) -> Text:
    """Return an UPDATE of the rows that match `where`, with RETURNING."""
    return (f"UPDATE {quote_table_name(table)} SET ", *_settings(fields), *where, RETURNING)


def delete(table: str, where: Text) -> Text:
    """Return a DELETE of the rows that match `where`, without RETURNING."""
    return (f"DELETE FROM {quote_table_name(table)}", *where)


def select_row(table: str, column: str) -> Text:
    """Return a SELECT of the first row with a value in `column`. See `execute.cached_sql`."""
    return (f"SELECT * FROM {quote_table_name(table)}", *by_column(column, ""), " LIMIT 1")


def insert_row(table: str, *columns: str) -> Text:
    """Return an INSERT with RETURNING that takes a value for each column."""
    return (*insert(table, _placeholders(columns)), RETURNING)


def update_row(table: str, *columns: str) -> Text:
    """Return an UPDATE with RETURNING that takes a value for each column, and then the `id`."""
    return update(table, _placeholders(columns), by_column("id", ""))


def delete_row(table: str) -> Text:
    """Return a DELETE with RETURNING that takes the `id`."""
    return (*delete(table, by_column("id", "")), RETURNING)


def _placeholders(columns: Iterable[str]) -> Fields:
    return [(name, parameter("")) for name in columns]


def _settings(fields: Fields) -> Text:
    return join(", ", ((f"{identifier(name)} = ", *value) for name, value in fields))
