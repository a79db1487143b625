"""Eager loading of associations (`Repo.preload`).

Related rows are added as a new column with the name of the association: a List of rows for
`has_many`, and a single row otherwise. Each association is loaded for all rows in a batched query.
"""

from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from meshrt.sql import execute
from meshrt.sql.fragment import Membership, identifier, quote_table_name
from meshrt.sql.row_decoding import RowMismatch, unambiguous
from meshrt.values import Err, List, Map, Ok
from meshrt.values.sql_strings import EMPTY, Blob
lazy from meshrt.process.api import Process
lazy from meshrt.sql.database import Pool
lazy from meshrt.sql.execute import Running


class Association(NamedTuple):
    """An entry of `__relationship_meta__()`: `kind:name:Target:foreign_key:table:key:Owner`.

    `table` is that of the target, and `referenced` the primary key to which `foreign_key` refers.
    An entry that is written by hand may omit the last two parts.
    """

    kind: str
    name: str
    target: str
    foreign_key: str
    table: str
    referenced: str = "id"
    owner: str = ""

    @property
    def key(self) -> str:
        """The column of the owning row that matches `other_key` in the related rows."""
        return self.foreign_key if self.kind == "belongs_to" else self.referenced

    @property
    def other_key(self) -> str:
        return self.referenced if self.kind == "belongs_to" else self.foreign_key


def preload(
    me: Process, pool: Pool, rows: List, paths: Sequence[str], metadata: Sequence[str]
) -> Running:
    """Load associations by their paths, such as `posts` or `posts.comments`.

    Shorter paths are loaded first, because nested associations attach to their results.
    """
    entries = (entry.split(":") for entry in metadata)
    associations = [Association(*parts) for parts in entries if 5 <= len(parts) <= 7]
    for path in sorted(paths, key=lambda path: path.count(".")):
        parents = path.split(".")
        name = parents.pop()
        association = _find(associations, parents, name)
        if isinstance(association, Err):
            return association
        loaded = yield from _load(me, pool, association, _rows_at(rows, parents))
        if loaded.__class__ is Err:
            return loaded
        rows = _update_rows(rows, parents, loaded)
    return Ok(rows)


def _find(
    associations: Sequence[Association], parents: Sequence[str], name: str
) -> Association | Err:
    owner = ""
    for parent in parents:
        parent_association = _find_association(associations, parent, owner)
        if parent_association is None:
            return Err(f"Repo.preload: unknown parent association '{parent}' in nested path")
        owner = parent_association.target
    association = _find_association(associations, name, owner)
    if association is None:
        return Err(
            f"Repo.preload: unknown association '{name}' -- check that the relationship metadata "
            "includes this association"
        )
    return association


def _find_association(
    associations: Sequence[Association], name: str, owner: str
) -> Association | None:
    """Return the association `name` of the struct `owner`, or the first of any struct for `""`.

    Among entries without an owner, prefer the one whose foreign key is named after `owner`.
    """
    candidates = [
        a for a in associations if a.name == name and (a.owner in (owner, "") or not owner)
    ]
    preferred = [
        candidate for candidate in candidates if candidate.foreign_key == f"{owner.lower()}_id"
    ]
    return next(iter(preferred + candidates), None)


def _rows_at(rows: List, path: Sequence[str]) -> Iterator[Map]:
    """Yield the rows at the end of `path`, skipping rows that lack the association."""
    if not path:
        yield from (row for row in rows if row)
        return
    for row in rows:
        value = row.get(path[0], None)
        if isinstance(value, List | Map):
            yield from _rows_at(value if isinstance(value, List) else List.of(value), path[1:])


def _load(me: Process, pool: Pool, association: Association, rows: Iterator[Map]) -> Running:
    """Query the related rows. Return a function that attaches them to a row, or `Err`."""

    def key_of(row: Map) -> str | None:
        key: str | None = unambiguous(row, association.key, None)
        if key is None:
            raise RowMismatch(f"'{association.name}' needs the column {association.key}; select it")
        # Empty text or an empty BLOB from the database is a valid key. NULL, which equals them as a
        # String, is not.
        return key if key or key is EMPTY or isinstance(key, Blob) else None

    try:
        keys = [key for key in dict.fromkeys(map(key_of, rows)) if key is not None]
    except RowMismatch as mismatch:
        return Err(f"Repo.preload: {mismatch}")
    relatives: dict[str | None, list[Map]] = {}
    if keys:
        source = f"SELECT * FROM {quote_table_name(association.table)} WHERE "
        condition = Membership(identifier(association.other_key), tuple(keys))
        result = yield from execute.rows(me, pool, (source, condition))
        if result.__class__ is Err:
            return result
        for relative in result._0:
            relatives.setdefault(relative.get(association.other_key, ""), []).append(relative)

    def with_relatives(row: Map) -> Map:
        related_rows = relatives.get(key_of(row), [])
        if association.kind == "has_many":
            return row.put(association.name, List.adopt([*related_rows]))
        return row.put(association.name, related_rows[0] if related_rows else Map())

    return with_relatives


def _update_rows(rows: List, path: Sequence[str], change: Callable[[Map], Map]) -> List:
    return List.from_iterable(_changed_row(row, path, change) for row in rows)


def _changed_row(row: Map, path: Sequence[str], change: Callable[[Map], Map]) -> Map:
    if not path:
        return change(row) if row else row
    value = row.get(path[0], None)
    if isinstance(value, List):
        return row.put(path[0], _update_rows(value, path[1:], change))
    if isinstance(value, Map):
        return row.put(path[0], _changed_row(value, path[1:], change))
    return row
