"""The declared types of the columns of a SQLite database."""

from __future__ import annotations

import re
import sqlite3
from dataclasses import dataclass, field
from enum import Enum, auto
from functools import cached_property

from meshrt.sql.fragment import identifier
from meshrt.sql.sqlite.column_search import Column
from meshrt.sql.sqlite.statement_scanner import tokens
from meshrt.sql.sqlite.time_columns import MICROSECOND_INDEX, form_of_call


class Storage(Enum):
    """A column's affinity (https://sqlite.org/datatype3.html), refined by its declared type.

    All but `ANY` and `TEXT` convert text that spells a number. `KEY` is an integer primary key.
    `OTHER` is a type that SQLite does not know, such as DATE or UUID, which usually holds text.
    """

    TEXT = auto()
    ANY = auto()
    REAL = auto()
    NUMERIC = auto()
    KEY = auto()
    BOOLEAN = auto()
    OTHER = auto()

    @property
    def type_(self) -> str:
        """The type of the column's values: "number", "text" or "unknown"."""
        if self in (Storage.ANY, Storage.OTHER):
            return "unknown"
        return "text" if self is Storage.TEXT else "number"


# SQLite applies the first four rules in this order.
_DECLARATIONS = (
    ("INT", Storage.NUMERIC),
    ("CHAR|CLOB|TEXT", Storage.TEXT),
    ("BLOB|^$|^ANY$", Storage.ANY),
    ("REAL|FLOA|DOUB", Storage.REAL),
    ("BOOL", Storage.BOOLEAN),
    ("NUM|DEC|SERIAL", Storage.NUMERIC),
)

Tables = dict[str, dict[str, Storage]]
"""The columns of each table and view in the order of an INSERT, with all names in lower case."""


def storage_of(declared: str) -> Storage:
    """Return the storage of a declared type."""
    matches = (storage for words, storage in _DECLARATIONS if re.search(words, declared.upper()))
    return next(matches, Storage.OTHER)


@dataclass
class Definition:
    """The CREATE statement of an object. `kind` is "table", "view", "index" or "trigger"."""

    kind: str
    name: str
    table: str
    sql: str

    @cached_property
    def words(self) -> list[str]:
        """The tokens, in lower case and without quotes."""
        return tokens(self.sql)[0]


@dataclass(eq=False)
class Schema:
    """The objects of all attached databases, by the lower-case name of their table or view.

    Attributes:
        time_columns: The columns with the type of a timestamp, or the current time as default.
        ambiguous: The names that several databases have.
    """

    tables: Tables = field(default_factory=dict)
    time_columns: dict[str, list[Column]] = field(default_factory=dict)
    definitions: dict[str, list[Definition]] = field(default_factory=dict)
    ambiguous: set[str] = field(default_factory=set)


def read_schema(connection: sqlite3.Connection) -> Schema:
    """Return the current schema. Raises `sqlite3.Error`."""
    schema, indexes = Schema(), set()
    names = [("main", "json_each", "view"), ("main", "json_tree", "view")]
    for _, database, _ in connection.execute("PRAGMA database_list").fetchall():
        listing = f"SELECT type, name, tbl_name, sql FROM {identifier(database)}.sqlite_master"
        for row in connection.execute(f"{listing} WHERE sql NOTNULL").fetchall():
            definition = Definition(*row)
            schema.definitions.setdefault(definition.table.lower(), []).append(definition)
            if definition.kind == "index":
                indexes.add(definition.name)
            elif definition.kind != "trigger":
                names.append((database, definition.name, definition.kind))
    tables = schema.tables
    # A name without a database refers to the temporary table, or else to the first one.
    for database, name, kind in sorted(names, key=lambda each: each[0] != "temp"):
        try:
            pragma = f"PRAGMA {identifier(database)}.table_xinfo({identifier(name)})"
            rows = connection.execute(pragma).fetchall()
        except sqlite3.OperationalError as error:
            # A view of a table that has been dropped must not fail other statements.
            if error.sqlite_errorcode != sqlite3.SQLITE_ERROR:
                raise
            continue
        for _, column, declared, _, default, *_ in rows:
            is_in_store = MICROSECOND_INDEX.format(name, column) in indexes
            is_declared = re.search("DATETIME|TIMESTAMP", declared.upper())
            if kind == "table" and (is_declared or is_in_store or form_of_call(default or "")):
                found = _column(connection, (database, name, column), default or "", is_in_store)
                schema.time_columns.setdefault(name.lower(), []).append(found)
        if name.lower() in tables:
            schema.ambiguous.add(name.lower())
            continue
        # An INSERT without a list of columns has no values for the generated ones.
        rows.sort(key=lambda row: row[6] > 0)
        has_one_key = sum(row[5] > 0 for row in rows) == 1
        tables[name.lower()] = {
            column.lower(): (
                Storage.KEY
                if is_key and has_one_key and "INT" in declared.upper()
                else storage_of(declared)
            )
            for _, column, declared, _, _, is_key, hidden in rows
            if hidden != 1
        }
    return schema


def _column(
    connection: sqlite3.Connection, place: tuple[str, str, str], default: str, is_in_store: bool
) -> Column:
    """Describe the column at `place`, which is its database, its table and its name."""
    database, table, name = place
    keys, has_rowid, leads_index = [], True, False
    indexes = connection.execute("SELECT * FROM pragma_index_list(?, ?)", [table, database])
    for _, index, is_unique, origin, is_partial in indexes.fetchall():
        listing = "SELECT cid, name, key FROM pragma_index_xinfo(?, ?)"
        parts = connection.execute(listing, [index, database]).fetchall()
        names = [part for _, part, is_key in parts if is_key]
        has_rowid &= origin != "pk" or any(number == -1 for number, _, _ in parts)
        leads_index |= names[0] == name and not is_partial
        if is_unique and name in names:
            keys.append(tuple(other.lower() for other in names if other not in (None, name)))
    return Column(*place, default, tuple(keys), has_rowid, leads_index, is_in_store)
