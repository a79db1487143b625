"""The catalogue of views, with their creation, publication and removal.

Each change is a compare-and-swap on the view's *generation*. docs/internals/views.md explains why a
complete view then equals the states. Every function that takes a store raises `StoreError`.
"""

import hashlib
import json
import secrets
from collections.abc import Sequence
from typing import Any, Final, NamedTuple

from meshrt.durable.store.interface import Column, Index, ViewDefinition, ViewLayout
from meshrt.durable.store.tables import SqlStore, storable
from meshrt.durable.store.view_tables import (
    PREFIX,
    column_name,
    decode_layout,
    indexes_of,
    own_layout,
    table_name,
)

PAGE: Final = 2000
"""The number of rows that one statement reads or deletes."""

FOREIGN: Final = 0
"""The `Entry.relation` for an object that does not belong to the store."""

NAME_TAKEN: Final = "the store's database already has a table or another object of that name"
NAME_TAKEN_ADVICE: Final = "rename that object, or the view's struct"

# With the limits of the compiler, a row of this many columns fits in a page of PostgreSQL.
_MAX_COLUMNS: Final = 252

_READ: Final = """
SELECT id, type, name, key_type, version, complete, generation, {now} - used, problem,
    {has_table}, {relation}, table_id, layout
FROM _mesh_store_views AS entry ORDER BY used, id"""

_HOSTS: Final = """
SELECT member, node, type, view_id, name FROM _mesh_store_view_hosts, _mesh_store_members
WHERE id = member ORDER BY node, type"""

_HAS_HOST: Final = (
    "EXISTS (SELECT 1 FROM _mesh_store_view_hosts WHERE view_id = _mesh_store_views.id)"
)

# With `type = $1`, PostgreSQL would sort all states of a type that its statistics lack.
_FOLLOWING: Final = """
SELECT type, key, deleted, view_id FROM _mesh_store_states WHERE (type, key) >= ($1, $2)"""
_STATES: Final = """
SELECT key, key AS address, deleted = 0 AND view_id NOT IN ({marks}) AS is_stale, deleted
FROM ({rows}) AS following WHERE type = $1"""

_WITHOUT_STATE: Final = """
SELECT key, address, coalesce(of_state, 1) = 1 AS is_stale FROM ({rows}) AS stored"""

_STALE: Final = """
SELECT key, address, is_stale, number FROM (
    SELECT *, row_number() OVER (ORDER BY key) AS number FROM ({rows}) AS page
) AS numbered WHERE is_stale OR number = {page} ORDER BY number"""

# PostgreSQL has no `max` of bytes, so the last row has the totals.
_COUNT: Final = """
SELECT count(*) OVER (), count(CASE WHEN deleted = 0 THEN 1 END) OVER (),
    count(CASE WHEN is_stale THEN 1 END) OVER (), key
FROM ({rows}) AS page ORDER BY key DESC LIMIT 1"""

_FAILURES: Final = "SELECT key AS address, error FROM _mesh_store_view_failures WHERE view_id = $2"


class Entry(NamedTuple):
    """A version of the view `name` of the entity type `type`.

    Attributes:
        id: A random number that marks the states. It is never used again.
        key_type: As in `ViewDefinition`.
        version: The result of `version_of`, or None once the view is *retired*. A retired view is
            never published again.
        generation: The number of times that the view has been published or withdrawn.
        age: The milliseconds since the view was last known to be in use.
        problem: The reason why its last publication or change of indexes has failed, or "".
        has_table: Whether the table exists, which a user may have dropped.
        relation: The id of the view that the relation `name` shows, `FOREIGN`, or None if the
            database has no object of that name.
        table: The id in the name of its table.
        layout: Its columns.
        marks: Its id, and those of the versions that *cover* it: they have all its columns in the
            same table, so their commits keep it current.
        is_served: Whether it is complete, and the relation shows a complete version that covers it.
    """

    id: int
    type: str
    name: str
    key_type: str | None
    version: str | None
    is_complete: int
    generation: int
    age: int
    problem: str
    has_table: int
    relation: int | None
    table: int
    layout: ViewLayout
    marks: tuple[int, ...] = ()
    is_served: bool = False

    @property
    def indexes(self) -> list[Index]:
        """The indexes that the version declares."""
        return indexes_of(self.layout)


class Writing(NamedTuple):
    """A member that hosts `type`, and the view that it writes. Without one, these are 0 and ""."""

    member: int
    node: str
    type: str
    view_id: int
    name: str

    def opposes(self, view: Entry) -> bool:
        """Return whether the member would make `view` stale, or needs its name for another one."""
        return self.view_id not in view.marks and (self.type == view.type or self.name == view.name)


class Cursor(NamedTuple):
    """A position in the search for stale rows, which reads the states and then the view's table.

    Attributes:
        key: The first key of a state, or the last key of the table that has been read, or None.
    """

    is_in_table: bool = False
    key: Any = b""


class Count(NamedTuple):
    """The states before the key `start`, which is None at the end, and those that are stale."""

    total: int = 0
    stale: int = 0
    start: bytes | None = b""


class Failure(NamedTuple):
    """An entity whose row the fill cannot write."""

    key: bytes
    error: str


def version_of(definition: ViewDefinition) -> str:
    """Return the text that identifies a version of a view among those of its entity type."""
    return hashlib.sha256(json.dumps(definition).encode()).hexdigest()[:32]


async def read(store: SqlStore) -> list[Entry]:
    """Return all views, the least recently used first."""
    dialect = store.view_dialect()
    sql = _READ.format(
        now=store.NOW,
        has_table=dialect.HAS_TABLE.format(table=f"'{PREFIX}' || CAST(entry.table_id AS text)"),
        relation=dialect.RELATION.format(name="entry.name"),
    )
    rows = [
        (*row, decode_layout(text, store.corrupt), (), False)
        for *row, text in await store.introspect(sql)
    ]
    entries = store.records(Entry, rows)
    return [_with_marks(entry, entries) for entry in entries]


def _with_marks(view: Entry, entries: Sequence[Entry]) -> Entry:
    covering = [e for e in entries if e.table == view.table and _columns(e) >= _columns(view)]
    is_shown = any(other.is_complete and other.id == view.relation for other in covering)
    marks = tuple(sorted(other.id for other in covering))
    return view._replace(marks=marks, is_served=bool(view.is_complete) and is_shown)


def _columns(view: Entry) -> set[Column]:
    return set(view.layout.definition.columns)


def _marks(view: Entry) -> str:
    return ", ".join(map(str, view.marks))


async def read_hosts(store: SqlStore, member: int = 0) -> list[Writing]:
    """Return the records of all members. With the id of a `member`, the result is durable."""
    return store.records(Writing, await store.select_durably(member, _HOSTS))


def shares_tables(store: SqlStore) -> bool:
    """Return whether the versions of a view that have the same rows can share a table."""
    return store.view_dialect().IS_TRANSACTIONAL


async def is_foreign(store: SqlStore, name: str) -> bool:
    """Return whether an object that does not belong to the store has the name of a relation."""
    dialect = store.view_dialect()
    sql = f"SELECT {dialect.RELATION.format(name=dialect.literal(name))}"
    return await store.introspect(sql) == [(FOREIGN,)]


async def create(
    store: SqlStore, type: str, definition: ViewDefinition, *, may_share: bool = True
) -> None:
    """Create an incomplete version, unless it exists or the type's versions change meanwhile.

    With `may_share`, it uses the table of a version that it covers or that covers it.
    """
    dialect = store.view_dialect()
    entries = [entry for entry in await read(store) if entry.type == type and entry.version]
    id = secrets.randbits(47) + 1
    layout = own_layout(id, definition)
    statements = dialect.creation(layout)
    may_share = may_share and shares_tables(store)
    if may_share and (shared := _shared_layout(definition, entries)) is not None:
        names = await store.select(dialect.COLUMNS, table_name(shared.table))
        prefixes = {name.partition("_")[0] for (name,) in names}
        added = [
            column
            for column in definition.columns
            if column_name(shared, column).partition("_")[0] not in prefixes
        ]
        if names and len(names) + len(added) <= _MAX_COLUMNS:
            layout = shared
            statements = dialect.extension(shared, added)
    texts = type, definition.name, definition.key_type, version_of(definition)
    values = ", ".join("NULL" if text is None else dialect.literal(text) for text in texts)
    # Builds that start together must find each other's table, and none that is being dropped.
    insertion = f"""{dialect.EXCLUSION}
        INSERT INTO _mesh_store_views SELECT {id}, {values}, 0, 0, {store.NOW}, '',
            {dialect.literal(json.dumps(layout))}, {layout.table}
        WHERE {sum(entry.id for entry in entries)} = (
            SELECT coalesce(sum(id), 0) FROM _mesh_store_views
            WHERE type = {dialect.literal(type)} AND version IS NOT NULL)
        ON CONFLICT DO NOTHING"""
    statements += dialect.filter_creation(id, definition.name)
    await store.change_schema_if(insertion, statements)


def _shared_layout(definition: ViewDefinition, entries: Sequence[Entry]) -> ViewLayout | None:
    if not all(column.digest for column in definition.columns):
        return None
    columns = set(definition.columns)
    for entry in sorted(entries, key=lambda e: (not e.has_table, not e.is_complete, e.age)):
        if columns <= _columns(entry) or columns >= _columns(entry):
            return entry.layout._replace(definition=definition)
    return None


def _is_current(store: SqlStore, view: Entry) -> str:
    is_current = f"id = {view.id} AND generation = {view.generation}"
    if not store.view_dialect().IS_TRANSACTIONAL:
        return is_current
    # Another version can take over the relation without a change of this one's generation.
    relation = store.view_dialect().RELATION.format(name="_mesh_store_views.name")
    shown = "IS NULL" if view.relation is None else f"= {view.relation}"
    return f"{is_current} AND {relation} {shown}"


def _swap(store: SqlStore, view: Entry, changes: str) -> str:
    return f"""
        UPDATE _mesh_store_views SET generation = generation + 1, {changes}
        WHERE {_is_current(store, view)}"""


async def withdraw(store: SqlStore, view: Entry, *, retires: bool = False) -> bool:
    """Make a view incomplete, and prevent any publication that is being prepared.

    With `retires`, also retire it, unless a member writes its table. Returns false if nothing has
    changed, as when `view` is outdated. This waits for no query.
    """
    used = f"CASE WHEN complete = 1 OR {_HAS_HOST} THEN {store.NOW} ELSE used END"
    sql = _swap(store, view, f"complete = 0, used = {used}{', version = NULL' if retires else ''}")
    if retires and view.has_table:
        sql += f" AND NOT {_HAS_HOST}"
    statements = store.view_dialect().withdrawal(view.name) if view.relation == view.id else []
    return await store.write_if((f"{sql} RETURNING 1", ()), *[(ddl, ()) for ddl in statements])


async def record_use(store: SqlStore, id: int) -> None:
    """Make a view the most recently used one, even within the same millisecond."""
    sql = f"""
        UPDATE _mesh_store_views SET used = (
            SELECT CASE WHEN max(used) < {store.NOW} THEN {store.NOW} ELSE max(used) + 1 END
            FROM _mesh_store_views)
        WHERE id = $1 AND {{guard}} RETURNING 1"""
    await store.write(sql, id)


async def inherit(store: SqlStore, view: Entry) -> None:
    """Make a view complete if a complete version covers it, unless `view` is outdated.

    Since it read `view`, the caller must have found that no member opposes it.
    """
    sql = f"""{_swap(store, view, f"complete = 1, used = {store.NOW}")} AND EXISTS (
        SELECT 1 FROM _mesh_store_views WHERE complete = 1 AND id IN ({_marks(view)}))"""
    await store.write_if((f"{sql} RETURNING 1", ()))


async def publish(store: SqlStore, view: Entry, is_patient: bool = False) -> None:
    """Make a view complete and point the relation at it, unless `view` is outdated.

    Either the view is complete, or the caller has made two checks since it read `view`: no member
    opposes the view, and after that, it has no stale row. The relation must not be `FOREIGN`.
    With `is_patient`, this waits for short queries of the relation.
    """
    dialect = store.view_dialect()
    statements = [f"DELETE FROM _mesh_store_view_failures WHERE view_id = {view.id}"]
    if view.relation != view.id:
        statements += dialect.PATIENCE if is_patient else ()
        statements += await dialect.publication(
            store.introspect, view.id, view.layout, view.relation
        )
    swap = _swap(store, view, f"complete = 1, used = {store.NOW}, problem = ''")
    await store.change_schema_if(swap, statements)


async def change_indexes(store: SqlStore, view: Entry, wanted: set[Index]) -> bool:
    """Apply `SqlStore.change_indexes` to the table of a view."""
    return await store.change_indexes(table_name(view.table), wanted)


async def record_problem(store: SqlStore, view: Entry, problem: str) -> None:
    """Set `Entry.problem`."""
    sql = "UPDATE _mesh_store_views SET problem = $1 WHERE id = $2 AND generation = $3 AND {guard}"
    await store.write(f"{sql} RETURNING 1", storable(problem), view.id, view.generation)


async def drop(store: SqlStore, view: Entry) -> None:
    """Remove a retired view that no member writes, or the next page of its rows.

    The table remains while another version needs it.
    """
    dialect = store.view_dialect()
    table = table_name(view.table)
    is_shared = any(
        other.version is not None or other.relation == other.id
        for other in await read(store)
        if other.table == view.table and other.id != view.id
    )
    if dialect.DROPS_IN_PAGES and view.has_table and not is_shared:
        page = f"SELECT key FROM {table} LIMIT {PAGE}"
        sql = f"DELETE FROM {table} WHERE {{guard}} AND key IN ({page}) RETURNING 1"
        if len(await store.write(sql)) == PAGE:
            return
    statements = [
        *(dialect.unpublication(view.id, view.name) if view.relation == view.id else []),
        *([] if is_shared else dialect.destruction(view.table)),
        *dialect.filter_destruction(view.id),
        f"DELETE FROM _mesh_store_view_failures WHERE view_id = {view.id}",
    ]
    deletion = f"DELETE FROM _mesh_store_views WHERE {_is_current(store, view)} AND NOT {_HAS_HOST}"
    await store.change_schema_if(deletion, statements)


def _page_of_states(store: SqlStore, view: Entry) -> str:
    return _STATES.format(marks=_marks(view), rows=store.first_rows(_FOLLOWING, "type, key", PAGE))


def _with_state(store: SqlStore, rows: str, value: str) -> str:
    template = store.view_dialect().WITH_STATE
    return template.format(rows=rows, value=value, in_bucket=store.in_bucket_of("address"))


async def find_stale(
    store: SqlStore, view: Entry, cursor: Cursor, member: int
) -> tuple[list[bytes], Cursor | None]:
    """Return the keys of the stale rows in a page, and the next position or None at the end.

    A state is stale without one of the view's marks, and a row is stale if it has no state.
    The result shows only durable writes. `member` is the caller's id.
    """
    if not cursor.is_in_table:
        rows = _page_of_states(store, view)
        parameters = [view.type, cursor.key]
    else:
        after = "true"
        parameters = [view.type]
        if cursor.key is not None:
            after = "key > $2"
            parameters = [view.type, cursor.key]
        rows = f"SELECT key, address FROM {table_name(view.table)} WHERE {after}"
        rows = _with_state(store, store.first_rows(rows, "key", PAGE), "deleted")
        rows = _WITHOUT_STATE.format(rows=rows)
    page = await store.select_durably(member, _STALE.format(rows=rows, page=PAGE), *parameters)
    if not all(isinstance(row[1], bytes) for row in page):
        raise store.corrupt("a key has a value of the wrong type")
    keys = [address for _, address, is_stale, _ in page if is_stale]
    if not page or page[-1][-1] < PAGE:
        return keys, None if cursor.is_in_table else Cursor(True, None)
    last = page[-1][0]
    return keys, cursor._replace(key=last if cursor.is_in_table else last + b"\0")


async def count_page(store: SqlStore, view: Entry, count: Count) -> Count:
    """Add the next page of states to a count."""
    sql = _COUNT.format(rows=_page_of_states(store, view))
    ((rows, total, stale, last),) = await store.select(sql, view.type, count.start) or [(0,) * 4]
    return Count(count.total + total, count.stale + stale, last + b"\0" if rows == PAGE else None)


async def record_failures(store: SqlStore, view: Entry, failures: Sequence[Failure]) -> None:
    """Keep a few hundred failures for `read_failures`."""
    rows = ", ".join(f"(${n}, ${n + 1})" for n in range(2, 2 * len(failures) + 2, 2))
    sql = f"""
        INSERT INTO _mesh_store_view_failures SELECT id, column1, column2
        FROM _mesh_store_views, (VALUES {rows}) AS failures WHERE id = $1 AND {{guard}}
        ON CONFLICT (view_id, key) DO UPDATE SET error = excluded.error RETURNING 1"""
    await store.write(sql, view.id, *[v for key, error in failures for v in (key, storable(error))])


async def read_failures(store: SqlStore, view: Entry, limit: int) -> list[Failure]:
    """Return the first failures whose states are still stale."""
    is_stale = f"deleted = 0 AND view_id NOT IN ({_marks(view)})"
    rows = _with_state(store, _FAILURES, is_stale)
    sql = f"SELECT address, error FROM ({rows}) AS failure WHERE of_state ORDER BY 1 LIMIT $3"
    return store.records(Failure, await store.select(sql, view.type, view.id, limit))
