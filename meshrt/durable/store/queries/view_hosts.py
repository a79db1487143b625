"""The records of the view that each member writes for each of its entity types.

A member without a view has records too, because its commits would make any view stale. Deleting the
member deletes them. Every function raises `StoreError`.
"""

from collections.abc import Sequence
from typing import Any, Final

from meshrt.durable.store.tables import SqlStore

_REGISTER: Final = """
INSERT INTO _mesh_store_view_hosts SELECT id, column1, column2, column3
FROM _mesh_store_members, (VALUES {rows}) AS hosted WHERE id = $1 AND {{guard}}
ON CONFLICT (member, type) DO UPDATE SET view_id = excluded.view_id, name = excluded.name
RETURNING 1"""


async def register(store: SqlStore, member: int, types: Sequence[tuple[str, int, str]]) -> bool:
    """Record the member's types, each with the id and the name of its view, or with 0 and "".

    Returns false if the member does not exist.
    """
    parameters: list[Any] = [value for row in types for value in row]
    rows = ", ".join(f"(${n}, ${n + 1}, ${n + 2})" for n in range(2, len(parameters) + 2, 3))
    return bool(await store.write(_REGISTER.format(rows=rows), member, *parameters))


async def has_views(store: SqlStore) -> bool:
    """Return whether the catalogue has any view."""
    return bool(await store.select("SELECT 1 FROM _mesh_store_views LIMIT 1"))
