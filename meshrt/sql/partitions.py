"""Statements for tables of PostgreSQL that have a partition for each day, `TABLE_YYYYMMDD`."""

from __future__ import annotations

from meshrt.sql.fragment import Text, identifier, parameter


def create(table: str, offset: int) -> str:
    """Make the partition for the day that is `offset` days ahead, unless there is one. The server
    knows what day it is."""
    body = f"""
DECLARE
  day date := current_date + {offset};
BEGIN
  EXECUTE format(
    'CREATE TABLE IF NOT EXISTS %I PARTITION OF %I FOR VALUES FROM (%L) TO (%L)',
    {_literal(table)} || to_char(day, '_YYYYMMDD'), {_literal(table)}, day, day + 1
  );
END"""
    return f"DO {_literal(body)}"


def older_than(table: str, days: int) -> Text:
    """A query for the names of the partitions of days that are more than `days` ago."""
    day = "right(child.relname, 8)"
    return (
        "SELECT child.relname AS name FROM pg_inherits"
        " JOIN pg_class child ON child.oid = pg_inherits.inhrelid"
        " WHERE pg_inherits.inhparent = to_regclass(",
        *parameter(identifier(table)),
        ") AND child.relname = ",
        *parameter(table),
        f"::text || '_' || {day} AND {day} ~ '^[0-9]{{8}}$'"
        f" AND {day} < to_char(current_date - {days}, 'YYYYMMDD') ORDER BY child.relname",
    )


def _literal(text: str) -> str:
    """A string of SQL, whatever the server is told to think of backslashes."""
    return "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'"
