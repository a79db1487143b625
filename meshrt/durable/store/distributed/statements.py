"""Parts of plain SQL statements, which need no arrays, lateral joins or recursion."""

import re
from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from meshrt.durable.store.distributed.schema import bucket_of
from meshrt.durable.store.statements import Parameters, Row, Statement

NOW: Final = """(extract(epoch FROM date_trunc('second', now()))::bigint * 1000
    + floor(extract(microseconds FROM now())::bigint % 1000000 / 1000.0)::bigint)"""
"""The store's clock. In CockroachDB 19.2, `epoch` has no fraction and `microseconds` no seconds."""

PLACEHOLDER: Final = re.compile(r"\$([0-9]+)")

# The protocol allows 65,535 parameters in a query.
_ROWS_PER_QUERY: Final = 4096


def tuples(parameters: Parameters, rows: Iterable[Row]) -> str:
    """Add at least one row to `parameters`, and return the list for `VALUES` or `IN`."""
    return ", ".join(f"({parameters.add(*row)})" for row in rows)


def with_buckets(rows: Iterable[Row], key_column: int = 1) -> list[Row]:
    """Prefix each row with the bucket of the key or the name that it has at `key_column`."""
    return [(bucket_of(row[key_column]), *row) for row in rows]


def with_rows(sql: str, rows: Iterable[Row], *values: object) -> list[Statement]:
    """Return `sql` with `rows` in place of `{rows}`, or no statement if there are no rows.

    `values` are its parameters `$1`, `$2`, ….
    """
    parameters = Parameters(values)
    listed = tuples(parameters, rows)
    return [(sql.replace("{rows}", listed), parameters)] if listed else []


def in_parts(sql: str, rows: Sequence[Row], *values: object) -> Iterator[Statement]:
    """Apply `with_rows` to a query, and divide any number of rows among several of them."""
    for start in range(0, len(rows), _ROWS_PER_QUERY):
        yield from with_rows(sql, rows[start : start + _ROWS_PER_QUERY], *values)


def with_keyed_rows(
    sqls: Iterable[str], rows: Sequence[Row], key_length: int, *values: object
) -> list[Statement]:
    """Apply `with_rows` to statements, which also have the rows' primary keys as `{keys}`.

    Those are the bucket and the first columns, which are a claim's name or start with an address.
    """
    parameters = Parameters(values)
    marks = [[parameters.add(value) for value in row] for row in rows]
    listed = ", ".join(f"({', '.join(row)})" for row in marks)
    key_column = 0 if key_length == 1 else 1
    keys = ", ".join(
        f"({bucket_of(row[key_column])}, {', '.join(each[:key_length])})"
        for row, each in zip(rows, marks, strict=True)
    )
    filled = (sql.replace("{rows}", listed).replace("{keys}", keys) for sql in sqls)
    return [(sql, parameters) for sql in filled] if marks else []


def for_each(sql: str, executions: Iterable[Row]) -> tuple[str, Parameters]:
    """Return a query that has the rows of `sql` for each of at least one row of parameters."""
    parameters = Parameters()
    parts = []
    for values in executions:
        # A parameter that no statement uses would have no type.
        added: dict[str, str] = {}
        for number in PLACEHOLDER.findall(sql):
            if number not in added:
                added[number] = parameters.add(values[int(number) - 1])
        parts.append(f"({PLACEHOLDER.sub(lambda match: added[match[1]], sql)})")  # noqa: B023
    return " UNION ALL ".join(parts), parameters


def required(write: Statement, count: int = 1) -> Statement:
    """Return a statement that aborts its transaction unless `write` returns `count` rows.

    A division by zero is the only portable way to raise an error.
    """
    sql, parameters = write
    return f"WITH done AS ({sql}) SELECT 1 / (count(*) >= {count})::int FROM done", parameters
