"""A store that an earlier release has written, restored from a dump."""

from __future__ import annotations

import re
import sqlite3
from contextlib import closing
from pathlib import Path
from typing import Any

import trio

from meshrt.store.opening import existing_store
from meshrt.store.postgres.store import PostgresStore
from meshrt.store.sqlite.store import SqliteStore
from meshrt.store.tables import SqlStore
from tests.support.postgres import databases

FIXTURES = Path(__file__).parent
DUMPS = {
    1: FIXTURES / "schema_1" / "store.sql",
    2: FIXTURES / "schema_2" / "store.sql",
    4: FIXTURES.parents[1] / "upgrade" / "in_flight" / "store.sql",
}

# The columns of schema 1 that hold an application's data.
CONTENTS = {
    "": "identifier",
    "_states": "type, key, shard, state_type, state, replies, checksum, life, age",
    "_messages": "id, type, key, shard, due, timer, handler, signature, arguments, attempts, "
    "checksum, error",
    "_requests": "type, key, id, digest, reply, expiry, checksum",
    "_claims": "name, epoch, released",
}

# The migration gives old messages its own time as the default of `sent`. No insertion uses it.
SQLITE_SCHEMA = """
SELECT entry.name, cid, info.name, info.type, "notnull", iif(info.name = 'sent', 0, dflt_value), pk
FROM sqlite_master AS entry, pragma_table_info(entry.name) AS info UNION ALL
SELECT name, 0, sql, '', 0, '', 0 FROM sqlite_master WHERE type = 'index' ORDER BY 1, 2"""
POSTGRES_SCHEMA = """
SELECT concat_ws(' ', relname, reloptions, attnum, attname, atttypid, attnotnull, attidentity,
    to_jsonb(field) ->> 'attcompression',
    CASE WHEN attname <> 'sent' THEN pg_get_expr(adbin, adrelid) END)
FROM pg_class JOIN pg_attribute AS field ON attrelid = pg_class.oid
LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum) WHERE relname ~ '^_mesh_store'
UNION ALL SELECT indexdef FROM pg_indexes WHERE tablename ~ '^_mesh_store'
UNION ALL SELECT conname || pg_get_constraintdef(oid) FROM pg_constraint
WHERE conname ~ '^_mesh_store' ORDER BY 1"""


class OldStore:
    """A store with the contents of a dump. `setting` is its `MESH_STORE`."""

    def __init__(self, setting: str, version: int) -> None:
        self.setting = setting
        self.first_version = version
        self.is_sqlite = setting.startswith("sqlite:")
        self.path = setting.removeprefix("sqlite:")
        self.stores: list[SqlStore] = []
        dump = DUMPS[version].read_text()
        self.execute(dump if self.is_sqlite else _for_postgres(dump))

    def execute(self, script: str) -> None:
        if self.is_sqlite:
            with closing(sqlite3.connect(self.path)) as connection:
                connection.executescript(f"PRAGMA synchronous = OFF; {script}")
        else:
            connection = databases.connect(self.setting)
            databases.run(connection, script)
            connection.finish()

    def connect(self, kind: Any = SqliteStore) -> SqlStore:
        self.stores.append(kind(self.path) if self.is_sqlite else PostgresStore(self.setting))
        self.stores[-1].timeout = 60
        return self.stores[-1]

    def read(self, *queries: str) -> list[Any]:
        """Run queries as `meshc entities` does, without migrating the store."""

        async def main() -> list[Any]:
            store = await existing_store(self.setting, read_only=True)
            self.stores.append(store)
            return [await store.select(query) for query in queries]

        return trio.run(main)

    def version(self) -> int:
        return int(self.read("SELECT schema_version FROM _mesh_store")[0][0][0])

    def schema(self) -> list[Any]:
        return self.read(SQLITE_SCHEMA if self.is_sqlite else POSTGRES_SCHEMA)

    def contents(self) -> list[Any]:
        select = "SELECT {1} FROM _mesh_store{0} ORDER BY {1}"
        return self.read(*(select.format(*each) for each in CONTENTS.items()))


def _for_postgres(dump: str) -> str:
    """Translate a dump. Apart from storage options, the databases differ in two column types."""
    dump = dump.replace(
        "integer PRIMARY KEY AUTOINCREMENT", "bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY"
    )
    dump = re.sub(r'(_messages" VALUES\()\d+', r"\1DEFAULT", dump)
    return dump.replace(" blob", " bytea").replace("X'", r"'\x")
