"""The tables and columns of a store that hold its data, and the values that they accept.

SQLite accepts any value in any column. A value that PostgreSQL would reject is *damaged*. It is
read as it is, and text that is not UTF-8 has surrogate escapes.
"""

import re
from enum import Enum
from typing import Final, NamedTuple

from meshrt.durable.store.statements import Row

_NOT_TEXT: Final = re.compile("[\0\ud800-\udfff]")


class Kind(Enum):
    """The kind of a column. A key and a name are bytes that usually have a readable form."""

    TEXT = "text"
    INTEGER = "integer"
    BYTES = "bytes"
    KEY = "key"
    NAME = "name"


class Column(NamedTuple):
    """A column, whose values are instances of `type`."""

    name: str
    kind: Kind
    type: type
    is_nullable: bool

    def accepts(self, value: object) -> bool:
        """Return whether both databases can store `value` in this column."""
        if value.__class__ is not self.type:
            return value is None and self.is_nullable
        return not isinstance(value, str) or is_text(value)


class Table(NamedTuple):
    """Some columns of the table `_mesh_store_NAME`. The first `key_length` identify a row."""

    name: str
    columns: tuple[Column, ...]
    key_length: int

    @property
    def sql_name(self) -> str:
        """The name of the table in the database."""
        return f"_mesh_store_{self.name}"

    @property
    def sql_columns(self) -> str:
        """The quoted names of the columns, separated by commas."""
        return ", ".join(f'"{column.name}"' for column in self.columns)

    def extended(self, **kinds: Kind) -> Table:
        """Return the table with further columns, which are not nullable."""
        return self._replace(columns=self.columns + table("", 0, **kinds).columns)

    def is_undamaged(self, row: Row) -> bool:
        """Return whether each column accepts its value in `row`."""
        return all(map(Column.accepts, self.columns, row, strict=False))


def is_text(value: str) -> bool:
    """Return whether a string is valid Unicode without NUL."""
    return "\0" not in value if value.isascii() else not _NOT_TEXT.search(value)


def table(name: str, key_length: int, nullable: str = "", /, **kinds: Kind) -> Table:
    """Return a table with a column for each keyword. `nullable` names those that accept NULL."""
    types = {Kind.TEXT: str, Kind.INTEGER: int}
    columns = [
        Column(column, kind, types.get(kind, bytes), column in nullable.split())
        for column, kind in kinds.items()
    ]
    return Table(name, tuple(columns), key_length)


_TEXT, _INTEGER, _BYTES, _KEY, _NAME = Kind

# fmt: off
SCHEMAS: Final = table(
    "schemas", 1,
    digest=_TEXT, schema=_TEXT, used=_INTEGER, absent=_TEXT, checksum=_INTEGER,
)
CLAIMS: Final = table("claims", 1, name=_TEXT, epoch=_INTEGER, released=_INTEGER)
STATES: Final = table(
    "states", 2, "state",
    type=_TEXT, key=_KEY, shard=_TEXT, state_type=_TEXT, state=_BYTES, replies=_BYTES,
    checksum=_INTEGER,
)
MESSAGES: Final = table(
    "messages", 1, "timer sender",
    id=_INTEGER, type=_TEXT, key=_KEY, shard=_TEXT, due=_INTEGER, timer=_NAME, handler=_TEXT,
    signature=_TEXT, arguments=_BYTES, attempts=_INTEGER, checksum=_INTEGER, sent=_INTEGER,
    crashes=_INTEGER, trace=_TEXT, error=_TEXT, sender=_NAME,
)
REQUESTS: Final = table(
    "requests", 3,
    type=_TEXT, key=_KEY, id=_NAME, digest=_BYTES, reply=_BYTES, checksum=_INTEGER,
    expiry=_INTEGER, holder=_TEXT,
)
RUNS: Final = table(
    "runs", 2,
    type=_TEXT, key=_KEY, shard=_TEXT, state=_TEXT, since=_INTEGER, member=_INTEGER, parent=_TEXT,
    cohort=_TEXT, queue=_TEXT, priority=_INTEGER, failed=_INTEGER, expiry=_INTEGER,
    ticket=_INTEGER,
)
JOURNAL: Final = table(
    "journal", 4,
    type=_TEXT, key=_KEY, stream=_TEXT, position=_INTEGER, data=_BYTES, checksum=_INTEGER,
)
CONTROLS: Final = table("controls", 1, name=_TEXT, value=_INTEGER)
# fmt: on

TABLES: Final = (SCHEMAS, CLAIMS, STATES, MESSAGES, REQUESTS, RUNS, JOURNAL, CONTROLS)
"""The exported tables, in the order of an export. Any change needs a new version of its format.

`DERIVED` in tests/store/test_transfer.py lists the columns that an export leaves out, and why.
"""


PREVIOUS_MESSAGES: Final = MESSAGES._replace(columns=MESSAGES.columns[:-1])
"""The messages of schema 6 and of the exports before version 4, which have no sender."""

STORED_STATES: Final = STATES.extended(life=_INTEGER, age=_INTEGER, deleted=_INTEGER)
"""The table of states with the columns that `with_derived_columns` adds."""


def with_derived_columns(state: Row) -> Row:
    """Convert a row of `STATES` to one of `STORED_STATES`.

    No cluster has the life 0, so an imported tombstone is purged like one from an earlier life.
    """
    return *state, 0, 0, int(state[4] is None)
