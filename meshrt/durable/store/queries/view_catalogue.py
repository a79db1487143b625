"""The catalogue of views, with their creation, publication and removal.

Each change is a compare-and-swap on the view's *generation*. docs/internals/entities.md explains
why a complete view then lacks no value. Every function that takes a store raises `StoreError`.
"""

import hashlib
import json
import secrets
from collections.abc import Collection, Sequence
from typing import Any, Final, NamedTuple

from meshrt.durable.store.interface import Column, Index, ViewDefinition, ViewLayout
from meshrt.durable.store.tables import SqlStore, storable
from meshrt.durable.store.view_tables import (
    PREFIX,
    added_by_others,
    decode_layout,
    encode_layout,
    indexes_of,
    own_layout,
    shared_layout,
    stored_columns,
    table_name,
)

PAGE: Final = 2000
"""The number of rows that one statement reads or deletes."""

FOREIGN: Final = 0
"""The `Entry.relation` for an object that does not belong to the store."""

NAME_TAKEN: Final = "the store's database already has a table or another object of that name"
NAME_TAKEN_ADVICE: Final = "rename that object, or the view's struct"

_MAX_COLUMNS: Final = 252
"""The columns of the table behind a view. It has two internal columns, and keeps those that earlier
builds have removed or replaced.

Limit (views, columns): A build that adds a column gets a new table, and all queries of the view
fail until it is filled.

With the limits of the compiler, a row of this many columns fits in a page of PostgreSQL.
"""

# The start of the digest of a common version.
_COMMON: Final = "common to "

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
SELECT key, key AS address, deleted = 0 AND view_id NOT IN ({marks}) AS is_stale, deleted,
    view_id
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
    count(CASE WHEN is_stale THEN 1 END) OVER (),
    count(CASE WHEN deleted = 0 AND view_id NOT IN (0, {marks}) THEN 1 END) OVER (), key
FROM ({rows}) AS page ORDER BY key DESC LIMIT 1"""

_FAILURES: Final = "SELECT key AS address, error FROM _mesh_store_view_failures WHERE view_id = $2"


class Entry(NamedTuple):
    """A version of the view `name` of the entity type `type`.

    Attributes:
        id: A random number that marks the states. It is never used again.
        key_type: As in `ViewDefinition`.
        version: The result of `version_of`, or None once the view is *retired*. A retired view is
            never published again.
        is_complete: Whether every row has all its columns, as any build may have computed them.
        generation: A number that rises whenever the view is published, withdrawn or mixed.
        age: The milliseconds since the view was last known to be in use.
        problem: The reason why its last publication or change of indexes has failed, or "".
        has_table: Whether the table exists, which a user may have dropped.
        relation: The id of the view that the relation `name` shows, `FOREIGN`, or None if the
            database has no object of that name.
        table: The id in the name of its table.
        layout: Its columns.
        is_mixed: Whether other code than its own may have computed some of its rows.
        marks: Its id, and those of the versions that *cover* it: they have all its columns in the
            same table, so their commits keep it complete.
        exact_marks: Those of `marks` whose versions also compute its columns with the same code.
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
    is_mixed: bool = False
    marks: tuple[int, ...] = ()
    exact_marks: tuple[int, ...] = ()
    is_served: bool = False

    @property
    def indexes(self) -> list[Index]:
        """The indexes that the version declares."""
        return indexes_of(self.layout)

    @property
    def names(self) -> frozenset[str]:
        """The names that its columns have in the table."""
        return frozenset(self.layout.names)

    @property
    def is_common(self) -> bool:
        """Whether it is the result of `create_common`, and so belongs to no build."""
        return self.layout.definition.digest.startswith(_COMMON)

    @property
    def is_final(self) -> bool:
        """Whether all rows equal this version of the view, so that it needs no fill."""
        return bool(self.is_complete) and not self.is_mixed


class Writing(NamedTuple):
    """A member that hosts `type`, and the view that it writes. Without one, these are 0 and ""."""

    member: int
    node: str
    type: str
    view_id: int
    name: str

    def opposes(self, view: Entry) -> bool:
        """Return whether the member omits a column of `view`, or needs its name for another one."""
        return self.view_id not in view.marks and (self.type == view.type or self.name == view.name)

    def differs_from(self, view: Entry) -> bool:
        """Return whether the member opposes `view`, or computes its rows with other code."""
        return self.opposes(view) or (
            self.type == view.type and self.view_id not in view.exact_marks
        )


class Cursor(NamedTuple):
    """A position in the search for stale rows, which reads the states and then the view's table.

    Attributes:
        key: The first key of a state, or the last key of the table that has been read, or None.
    """

    is_in_table: bool = False
    key: Any = b""


class Count(NamedTuple):
    """The states before the key `start`, which is None at the end.

    Attributes:
        unfilled: Those for which no version that covers the view has been written.
        other: Those that were last written with a view whose code or columns differ.
    """

    total: int = 0
    unfilled: int = 0
    other: int = 0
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
        (*row, *decode_layout(text, store.corrupt), (), (), False)
        for *row, text in await store.introspect(sql)
    ]
    entries = store.records(Entry, rows)
    return [_with_marks(entry, entries) for entry in entries]


def _with_marks(view: Entry, entries: Sequence[Entry]) -> Entry:
    covering = [e for e in entries if e.table == view.table and e.names >= view.names]
    columns = set(view.layout.definition.columns)
    exact = [other for other in covering if columns.issubset(other.layout.definition.columns)]
    is_shown = any(other.is_complete and other.id == view.relation for other in covering)
    return view._replace(
        marks=tuple(sorted(other.id for other in covering)),
        exact_marks=tuple(sorted(other.id for other in exact)),
        is_served=bool(view.is_complete) and is_shown,
    )


def _wanted_marks(view: Entry) -> tuple[int, ...]:
    """Return the marks that the next fill accepts. Queries do not wait for the exact ones."""
    return view.exact_marks if view.is_complete else view.marks


def _listed(marks: Sequence[int]) -> str:
    return ", ".join(map(str, marks))


async def read_hosts(store: SqlStore, member: int = 0) -> list[Writing]:
    """Return the records of all members. With the id of a `member`, the result is durable."""
    return store.records(Writing, await store.select_durably(member, _HOSTS))


async def other_columns(store: SqlStore, layout: ViewLayout) -> tuple[str, ...]:
    """Return `ViewChanges.others` for a version."""
    dialect = store.view_dialect()
    if not dialect.UPDATES_ROWS:
        return ()
    rows = await store.introspect(dialect.COLUMNS.format(table=table_name(layout.table)))
    return added_by_others(layout, [name for (name,) in rows])


async def is_foreign(store: SqlStore, name: str) -> bool:
    """Return whether an object that does not belong to the store has the name of a relation."""
    dialect = store.view_dialect()
    sql = f"SELECT {dialect.RELATION.format(name=dialect.literal(name))}"
    return await store.introspect(sql) == [(FOREIGN,)]


async def create(store: SqlStore, type: str, definition: ViewDefinition) -> None:
    """Create an incomplete version, unless it exists or the type's versions change meanwhile.

    It uses the table of the other versions if it can, and adds the columns that the table lacks.
    """
    dialect = store.view_dialect()
    entries = await read(store)
    id = _new_id()
    layout = own_layout(id, definition)
    statements = dialect.creation(layout)
    if (extension := await _extension(store, type, definition, entries)) is not None:
        layout, added = extension
        statements = dialect.extension(layout.table, added)
    await _insert(store, id, type, layout, entries, statements)


async def without_new_columns(
    store: SqlStore, type: str, definition: ViewDefinition
) -> ViewDefinition:
    """Return the part of a view that `create` can add without a lock on an existing table."""
    _, added = await _extension(store, type, definition, await read(store)) or (None, {})
    new = {column.name for column in added.values()}
    return definition._replace(
        columns=tuple(column for column in definition.columns if column.name not in new),
        indexes=tuple(index for index in definition.indexes if new.isdisjoint(index)),
    )


async def _extension(
    store: SqlStore, type: str, definition: ViewDefinition, entries: Sequence[Entry]
) -> tuple[ViewLayout, dict[str, Column]] | None:
    """Return a version's layout in an existing table and the columns to add, if one has room."""
    if not (others := _layouts_to_share(type, definition, entries)):
        return None
    layout = shared_layout(definition, others)
    names = await store.introspect(
        store.view_dialect().COLUMNS.format(table=table_name(layout.table))
    )
    prefixes = {name.partition("_")[0] for (name,) in names}
    added = {
        name: column
        for name, column in stored_columns(layout).items()
        if name.partition("_")[0] not in prefixes
    }
    return None if added and len(names) + len(added) > _MAX_COLUMNS else (layout, added)


def _layouts_to_share(
    type: str, definition: ViewDefinition, entries: Sequence[Entry]
) -> list[ViewLayout]:
    """Return the layouts in the best table for a new version. The complete ones come first."""
    candidates = [
        entry
        for entry in sorted(entries, key=lambda entry: (not entry.is_complete, entry.age))
        if (entry.type, entry.key_type) == (type, definition.key_type)
        and entry.version
        and entry.has_table
    ]
    return [entry.layout for entry in candidates if entry.table == candidates[0].table]


async def create_common(
    store: SqlStore, view: Entry, names: Collection[str], entries: Sequence[Entry]
) -> None:
    """Create a *common* version, which no build writes, with the columns `names` of `view`.

    This has no effect if the type's versions differ from those in `entries`.
    """
    kept = {name: c for name, c in stored_columns(view.layout).items() if name in names}
    columns = tuple(column._replace(digest="") for column in kept.values())
    digest = f"{_COMMON}{view.table} {' '.join(kept)}"
    definition = ViewDefinition(view.name, view.key_type, columns, (), digest)
    layout = view.layout._replace(definition=definition, names=tuple(kept))
    await _insert(store, _new_id(), view.type, layout, entries, [])


def _new_id() -> int:
    return secrets.randbits(47) + 1


async def _insert(
    store: SqlStore,
    id: int,
    type: str,
    layout: ViewLayout,
    entries: Sequence[Entry],
    statements: Sequence[str],
) -> None:
    dialect = store.view_dialect()
    definition = layout.definition
    texts = type, definition.name, definition.key_type, version_of(definition)
    values = ", ".join("NULL" if text is None else dialect.literal(text) for text in texts)
    # The members that write an existing table do not know the new version, and cannot mix it.
    encoded = dialect.literal(encode_layout(layout, is_mixed=layout.table != id))
    # Builds that start together must find each other's table, and none that is being dropped.
    insertion = f"""{dialect.EXCLUSION}
        INSERT INTO _mesh_store_views SELECT {id}, {values}, 0, 0, {store.NOW}, '',
            {encoded}, {layout.table}
        WHERE {sum(entry.id for entry in entries if entry.type == type and entry.version)} = (
            SELECT coalesce(sum(id), 0) FROM _mesh_store_views
            WHERE type = {dialect.literal(type)} AND version IS NOT NULL)
        ON CONFLICT DO NOTHING"""
    filter = dialect.filter_creation(id, definition.name)
    await store.change_schema_if(insertion, [*statements, *filter])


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


def _mixing(store: SqlStore, view: Entry, *, is_mixed: bool) -> str:
    return f"layout = {store.view_dialect().literal(encode_layout(view.layout, is_mixed=is_mixed))}"


async def mix(store: SqlStore, view: Entry) -> None:
    """Set `Entry.is_mixed`, and prevent any `unmix` that is being prepared."""
    sql = f"""
        UPDATE _mesh_store_views SET generation = generation + 1,
            {_mixing(store, view, is_mixed=True)}
        WHERE id = $1 AND {{guard}} RETURNING 1"""
    await store.write(sql, view.id)


async def unmix(store: SqlStore, view: Entry) -> None:
    """Clear `Entry.is_mixed` of a complete view, unless `view` is outdated.

    The caller has made two checks since it read `view`: no member differs from the view, and after
    that, it has no stale row.
    """
    swap = _swap(store, view, _mixing(store, view, is_mixed=False))
    await store.write_if((f"{swap} RETURNING 1", ()), (_failure_deletion(view), ()))


def _failure_deletion(view: Entry) -> str:
    return f"DELETE FROM _mesh_store_view_failures WHERE view_id = {view.id}"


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


async def inherit(store: SqlStore, view: Entry, source: Entry, *, is_mixed: bool) -> None:
    """Make a view complete with the rows of `source`, unless either entry is outdated.

    `source` is complete and covers the view. Since it read `view`, the caller must have found that
    no member opposes it, and without `is_mixed`, that none differs from it.
    """
    changes = f"complete = 1, used = {store.NOW}, {_mixing(store, view, is_mixed=is_mixed)}"
    sql = f"""{_swap(store, view, changes)} AND EXISTS (
        SELECT 1 FROM _mesh_store_views
        WHERE id = {source.id} AND generation = {source.generation})"""
    await store.write_if((f"{sql} RETURNING 1", ()))


def publishes_atomically(store: SqlStore) -> bool:
    """Return whether `publish` replaces a relation without a moment in which it is missing."""
    return store.view_dialect().IS_TRANSACTIONAL


async def publish(store: SqlStore, view: Entry, is_patient: bool = False) -> None:
    """Make a view complete and point the relation at it, unless `view` is outdated.

    Either the view is complete, or the caller has made two checks since it read `view`: no member
    opposes the view, and after that, it has no stale row. The relation must not be `FOREIGN`.
    With `is_patient`, this waits for short queries of the relation. Without transactional DDL, a
    replacement takes several calls.
    """
    dialect = store.view_dialect()
    statements = [] if view.is_complete else [_failure_deletion(view)]
    # A relation that answers must not give way to one that is still incomplete.
    may_replace = dialect.IS_TRANSACTIONAL or view.is_complete or view.relation is None
    if view.relation != view.id and may_replace:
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
    others = [e for e in await read(store) if e.table == view.table and e.id != view.id]
    is_shared = any(other.version is not None or other.relation == other.id for other in others)
    if dialect.DROPS_IN_PAGES and view.has_table and not is_shared:
        page = f"SELECT key FROM {table} LIMIT {PAGE}"
        sql = f"DELETE FROM {table} WHERE {{guard}} AND key IN ({page}) RETURNING 1"
        if len(await store.write(sql)) == PAGE:
            return
    statements = [
        *(dialect.unpublication(view.id, view.name) if view.relation == view.id else []),
        *dialect.filter_destruction(view.id),
        _failure_deletion(view),
    ]
    if not is_shared:
        # The objects of the other retired versions can depend on the table.
        statements += [sql for other in others for sql in dialect.filter_destruction(other.id)]
        statements += dialect.destruction(view.table)
    deletion = f"DELETE FROM _mesh_store_views WHERE {_is_current(store, view)} AND NOT {_HAS_HOST}"
    await store.change_schema_if(deletion, statements)


def _page_of_states(store: SqlStore, marks: Sequence[int]) -> str:
    rows = store.first_rows(_FOLLOWING, "type, key", PAGE)
    return _STATES.format(marks=_listed(marks), rows=rows)


def _with_state(store: SqlStore, rows: str, value: str) -> str:
    template = store.view_dialect().WITH_STATE
    return template.format(rows=rows, value=value, in_bucket=store.in_bucket_of("address"))


async def find_stale(
    store: SqlStore, view: Entry, cursor: Cursor, member: int
) -> tuple[list[bytes], Cursor | None]:
    """Return the keys of the stale rows in a page, and the next position or None at the end.

    A state is stale without one of the view's marks, which must be an exact one if the view is
    complete. A row is stale if it has no state. The result shows only durable writes. `member` is
    the caller's id.
    """
    if not cursor.is_in_table:
        rows = _page_of_states(store, _wanted_marks(view))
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
    sql = _COUNT.format(rows=_page_of_states(store, view.marks), marks=_listed(view.exact_marks))
    page = await store.select(sql, view.type, count.start)
    ((rows, total, unfilled, other, last),) = page or [(0,) * 5]
    # A state can have the mark of a version that has been removed since, and the flags remember it.
    return Count(
        count.total + total,
        0 if view.is_complete else count.unfilled + unfilled,
        0 if view.is_final else count.other + other,
        last + b"\0" if rows == PAGE else None,
    )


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
    is_stale = f"deleted = 0 AND view_id NOT IN ({_listed(_wanted_marks(view))})"
    rows = _with_state(store, _FAILURES, is_stale)
    sql = f"SELECT address, error FROM ({rows}) AS failure WHERE of_state ORDER BY 1 LIMIT $3"
    return store.records(Failure, await store.select(sql, view.type, view.id, limit))
