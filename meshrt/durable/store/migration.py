"""The migration of a store from the previous schema, which cannot be reversed.

Each change of the tables or of the formats of their rows needs a new `SCHEMA_VERSION`:

1. Change the statements that create a store, also in `distributed/schema.py`.
2. Let a program migrate the previous schema in `SqlStore.open`, in one transaction. Commands must
   not migrate. First check the build against the old store, and wait until the old members have
   stopped committing.
3. Delete the rows of the members in that transaction, which fences a paused one. Add a column
   without a default to their table, which keeps the old version from joining again.
4. If an exported table changes, raise the version of the export format, and convert the previous
   one.
5. Test with the dumps in `tests/upgrade/stores`. The migrated tables must equal new ones, and a
   migration that is killed at any statement must leave the store unchanged.

Schema 6 lacks the senders of casts, and must have no pages, which its programs would overlook in
their search for evidence. Its migration rewrites no row, because a checksum covers the sender only
if there is one.

CockroachDB cannot mix DDL and writes, so the distributed store migrates in repeatable steps, and
raises the version last. The next program finishes an interrupted migration. The tests run these
steps only on PostgreSQL.

Only a member and an import write pages, and neither can do so in schema 6. A join fails there,
because it names a column that the migration adds, and an import refuses such a store.
"""

from collections.abc import Awaitable, Callable
from typing import Final

import trio

from meshrt.durable.store.interface import StoreUnavailable
from meshrt.durable.store.statements import Row
from meshrt.durable.store.tables import SqlStore

SILENCE: Final = 1.5
"""The time for which no node of the previous version of Mesh may have committed, before a new
version migrates the store.

Limit (store, seconds): The migration begins. Until then, the new program waits without a limit.

A live member commits every 0.25 s.
"""


class Migration:
    """The `SqlStore.migrate` of a program.

    Args:
        check: A function that reads the old store, and raises an exception if the program could
            not use it. The earlier release can then continue.
        announce: A function that is called when this program has migrated the store.
    """

    def __init__(
        self, store: SqlStore, check: Callable[[], Awaitable[None]], announce: Callable[[], None]
    ) -> None:
        self._store = store
        self._check = check
        self._announce = announce
        # The members before the last successful check.
        self._checked: list[Row] | None = None

    async def __call__(self) -> None:
        """Migrate the store. Raises `StoreUnavailable` while an earlier release uses it.

        The check runs at once, so that a bad build fails while the old programs still serve. It is
        repeated when they have stopped, if they have committed since it began.
        """
        members = await self._members()
        if self._checked is None:
            await self._check()
            self._checked = members
        if members:
            await trio.sleep(SILENCE)
        if members == await self._members() and members != self._checked:
            await self._check()
            self._checked = members
        if members != await self._members():
            raise StoreUnavailable(
                f"{self._store.name} needs a migration, which waits until no program of the older "
                "version of Mesh uses it. Stop all of them"
            )
        if await self._store.migrate_tables():
            self._announce()

    async def _members(self) -> list[Row]:
        return await self._store.select("SELECT id, seq FROM _mesh_store_members ORDER BY id")
