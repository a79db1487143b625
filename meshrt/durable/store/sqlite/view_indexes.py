"""Changes to the indexes of a view's table in SQLite, in short transactions.

`CREATE INDEX` would hold the write lock until it has sorted the whole table. Instead, the rows are
copied in pages to a table with the new indexes, which then takes the name of the original. Triggers
keep the copy equal to the original up to the copy's last key. The database thus has all the state,
and any member can take the next step.
"""

from collections.abc import Collection, Sequence
from typing import Final

from meshrt.durable.store.interface import Index
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.store.view_tables import index_creation, quote

PAGE: Final = 2000
"""The number of rows that one transaction copies or deletes."""

_INDEXES: Final = """
SELECT list.name, info.name
FROM pragma_index_list($1) AS list, pragma_index_info(list.name) AS info
WHERE list.origin = 'c' AND instr(list.name, '_mesh_store') = 1 ORDER BY list.name, info.seqno"""

_TABLES: Final = """
SELECT name, substr(sql, instr(sql, '(')) FROM sqlite_master WHERE name IN ($1, $2, $3)"""

_EVENTS: Final = ("INSERT", "UPDATE", "DELETE")


async def advance(store: SqlStore, table: str, wanted: Collection[Index]) -> bool:
    """Implement `SqlStore.change_indexes`."""
    copy = f"{table}_copy"
    old = f"{table}_old"
    ((version,),) = await store.select("SELECT * FROM pragma_schema_version")
    columns: dict[str, str] = dict(await store.select(_TABLES, table, copy, old))
    present = await _indexes(store, table)
    if table not in columns:
        return True
    if old in columns:
        statements = [f"DELETE FROM {old} WHERE key IN (SELECT key FROM {old} LIMIT {PAGE})"]
        if await _fits_a_page(store, old):
            statements = [f"DROP TABLE {old}"]
    elif copy not in columns:
        if present == set(wanted):
            return True
        prefix = f"{table}_v{version}"
        names = await store.select(store.view_dialect().COLUMNS.format(table=table))
        statements = [
            f"CREATE TABLE {copy} {columns[table]}",
            *[index_creation(f"{prefix}_{n}", copy, i) for n, i in enumerate(sorted(wanted))],
            *_triggers(table, copy, [name for (name,) in names]),
        ]
    elif columns[copy] != columns[table] or await _indexes(store, copy) != set(wanted):
        statements = _renames(copy, (copy, old))
    else:
        # A commit can empty the copy at any time, so the statement itself finds its start.
        start = f"coalesce((SELECT max(key) FROM {copy}), (SELECT min(key) FROM {table}))"
        rest = f"{table} WHERE key >= {start}"
        insertion = f"INSERT OR IGNORE INTO {copy} SELECT * FROM {rest} ORDER BY key"
        statements = [f"{insertion} LIMIT {PAGE}"]
        if await _fits_a_page(store, rest):
            statements = [insertion, *_renames(copy, (table, old), (copy, table))]
    is_unchanged = "SELECT 1 FROM pragma_schema_version WHERE schema_version = $1"
    await store.write_if((is_unchanged, [version]), *[(sql, ()) for sql in statements])
    return False


async def _indexes(store: SqlStore, table: str) -> set[Index]:
    """Return the declared indexes of a table."""
    indexes: dict[str, Index] = {}
    for name, column in await store.select(_INDEXES, table):
        indexes[name] = (*indexes.get(name, ()), column)
    return set(indexes.values())


async def _fits_a_page(store: SqlStore, rows: str) -> bool:
    return not await store.select(f"SELECT 1 FROM {rows} LIMIT 1 OFFSET {PAGE}")


def _triggers(table: str, copy: str, columns: Sequence[str]) -> list[str]:
    values = ", ".join(f"new.{quote(column)}" for column in columns)
    statements = []
    for event in _EVENTS:
        key = "old.key" if event == "DELETE" else "new.key"
        insertion = "" if event == "DELETE" else f"INSERT INTO {copy} VALUES ({values});"
        statements.append(f"""
            CREATE TRIGGER {copy}_{event} AFTER {event} ON {table}
            WHEN {key} <= (SELECT max(key) FROM {copy})
            BEGIN DELETE FROM {copy} WHERE key = {key}; {insertion} END""")
    return statements


def _renames(copy: str, *pairs: tuple[str, str]) -> list[str]:
    """Return the statements that stop the upkeep of `copy`, and rename tables."""
    return [
        *[f"DROP TRIGGER {copy}_{event}" for event in _EVENTS],
        # The relations would otherwise follow the original to its new name.
        "PRAGMA legacy_alter_table = ON",
        *[f"ALTER TABLE {before} RENAME TO {after}" for before, after in pairs],
        "PRAGMA legacy_alter_table = OFF",
    ]
