"""Statements for PostgreSQL tables with daily partitions, named `TABLE_YYYYMMDD`."""

from meshrt.sql.fragment import Text, identifier, parameter


def create(table: str, offset: int) -> str:
    """Return SQL that creates the partition `offset` days after the server's date, if missing."""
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
    """Return a query for the names of the partitions that are more than `days` days old."""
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
    """Return an SQL string literal that is independent of `standard_conforming_strings`."""
    return "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'"
