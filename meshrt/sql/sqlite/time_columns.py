"""The timestamp columns of a SQLite database, and the form of the text that each one holds."""

from __future__ import annotations

import re
import sqlite3
from collections.abc import Iterable
from typing import Final, NamedTuple

from meshrt.sql.fragment import identifier

Form = str
"""The text of a timestamp with a zero for each digit before the offset, `NUMBER` or `UNKNOWN`."""

NATIVE: Final = "0000-00-00 00:00:00"
ISO: Final = "0000-00-00T00:00:00.000Z"
NUMBER: Final = "0"
UNKNOWN: Final = ""

_TIMESTAMP: Final = re.compile(
    r"(\d{4}-\d\d-\d\d(?:[T ]\d\d(?::[0-5]\d){1,2}(?:\.\d+)?)?)(Z|[+-]\d\d:\d\d|)"
)
_ZEROS: Final = str.maketrans("123456789", "0" * 9)
_CALL: Final = re.compile(
    r"(?i)current_timestamp$|datetime\s*\(|strftime\s*\(\s*'(?:%Y-%m-%d|%F)(?:(T)| )%(?:H:%M|T)"
)
_INDEXES: Final = (
    "SELECT 1 FROM pragma_index_list(?2, ?1) AS list, pragma_index_info(list.name, ?1) AS info"
    " WHERE info.name = ?3 AND info.seqno = 0 AND NOT list.partial"
)

# The number of rows that are examined for every statement.
_SAMPLE_SIZE: Final = 100


def form_of(value: object) -> Form:
    """Return the form of a stored value or a parameter."""
    if isinstance(value, str) and (match := _TIMESTAMP.fullmatch(value)):
        return match[1].translate(_ZEROS) + match[2]
    return NUMBER if isinstance(value, int | float) else UNKNOWN


def form_of_call(sql: str) -> Form:
    """Return the form of `CURRENT_TIMESTAMP` or the call of a date function, or else `UNKNOWN`."""
    match = _CALL.match(sql)
    return UNKNOWN if match is None else ISO if match[1] else NATIVE


class Column(NamedTuple):
    """A column of a table or view. `default` is SQL, or "" if it has none."""

    database: str
    table: str
    name: str
    default: str
    is_view: bool


class TimeColumns:
    """The timestamp columns of one version of a schema. All methods raise `sqlite3.Error`."""

    def __init__(self, connection: sqlite3.Connection) -> None:
        self._connection = connection
        self._columns: dict[str, list[Column]] = {}
        self._indexed: set[Column] = set()
        # The forms that can take a scan to find: in a view, or after many rows with NULL.
        self._sparse: dict[Column, Form] = {}

    def declare(self, column: Column, type_: str) -> None:
        """Record a column if its type is a timestamp, or its default is the current time."""
        if form_of_call(column.default) or re.search("DATETIME|TIMESTAMP", type_.upper()):
            self._columns.setdefault(column.table.lower(), []).append(column)
            if self._connection.execute(_INDEXES, column[:3]).fetchall():
                self._indexed.add(column)

    def of(self, tables: Iterable[str]) -> list[Column]:
        """Return the timestamp columns of the tables with these lower-case names."""
        return [column for table in tables for column in self._columns.get(table, ())]

    def form(self, column: Column) -> Form:
        """Return the form of a column's first timestamp or number, or `UNKNOWN` if it is empty."""
        if not column.is_view and (form := self._first_form(column, _SAMPLE_SIZE)):
            return form
        if column not in self._sparse:
            self.scan([column])
        return self._sparse[column]

    def scan(self, columns: list[Column]) -> None:
        """Search all rows for the forms of these columns."""
        for column in columns:
            self._sparse[column] = self._first_form(column, -1)

    def _first_form(self, column: Column, limit: int) -> Form:
        table = f"{identifier(column.database)}.{identifier(column.table)}"
        rows = f"SELECT {identifier(column.name)} AS v FROM {table}"
        if column in self._indexed:
            # Numbers come first, so this finds any number that a search of the index would skip.
            rows += f" WHERE {identifier(column.name)} NOTNULL ORDER BY 1"
        rows += f" LIMIT {limit}" * (limit > 0)
        is_time = "v NOTNULL AND (v GLOB '????-??-???*' OR v < '')"
        first = self._connection.execute(f"SELECT v FROM ({rows}) WHERE {is_time} LIMIT 1")
        return next((form_of(value) for (value,) in first.fetchall()), UNKNOWN)
