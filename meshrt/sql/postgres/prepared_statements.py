"""The prepared-statement cache of a PostgreSQL connection.

A statement is prepared after a few uses, which saves the server from parsing and planning it again.
When a table changes, the server replans the statement but silently retains the old parameter types:
`01234` would be stored as `1234` in a column that has become a text column.

Therefore only SELECT queries use prepared statements, and only if their parameter types either
parse a value exactly or reject it. A rejected query is retried unprepared. An error aborts a
transaction, so prepared statements are not used inside transactions.
"""

import os
import re
from collections.abc import Iterable
from typing import Final

# The number of uses at which a statement is prepared, the maximum number of prepared statements,
# and the maximum number of other statements whose uses are counted.
_USES: Final = 5
_MAX_PREPARED: Final = 100
_COUNTED: Final = 1_000

# Prefixes of the command tags of statements that may invalidate prepared statements.
_CHANGES: Final = (b"CREATE", b"ALTER", b"DROP", b"DISCARD", b"DEALLOCATE")

# WITH is excluded because it may write.
_QUERY: Final = re.compile(r"\s*select\b", re.IGNORECASE)

# The OIDs of boolean, bigint, smallint, integer and uuid. A date would drop the time, a real would
# drop digits, and a text would be compared case-sensitively with a citext column.
_EXACT: Final = frozenset((16, 20, 21, 23, 2950))

STALE_PLAN_ERRORS: Final = (b"0A", b"22", b"26", b"42")
"""The SQLSTATE classes that a stale prepared statement can cause.

In order: the result columns have changed, a value does not fit the old type, the statement is
unknown (a pooler may switch server connections), and no operator exists for the old type.
"""


class Plans:
    """The prepared statements of one connection.

    Attributes:
        names: The server-side name for each prepared SQL string, or None if it is unsafe to use.
        discarded: Whether the server still has statements that were removed from `names`.
    """

    __slots__ = ("_uses", "discarded", "names")

    def __init__(self) -> None:
        self.names: dict[str, bytes | None] = {}
        self.discarded = False
        self._uses: dict[str, int] = {}

    def due(self, sql: str) -> bool:
        """Count an unprepared use of `sql`, and return whether it should now be prepared."""
        if sql in self.names or not _QUERY.match(sql):
            return False
        uses = self._uses.get(sql, 0) + 1
        if uses < _USES:
            if len(self._uses) >= _COUNTED:
                self._uses.clear()
            self._uses[sql] = uses
            return False
        if len(self.names) >= _MAX_PREPARED:
            self.forget()
        return True

    def new_name(self) -> bytes:
        """Return a random statement name.

        With an undetected pooler, sequential names would collide with those of other clients.
        """
        return b"mesh_" + os.urandom(16).hex().encode()

    def record_prepared(self, sql: str, name: bytes, types: Iterable[int]) -> None:
        """Record that the server has prepared `sql` as `name`, with these parameter types."""
        self._uses.pop(sql, None)
        self.names[sql] = name if _EXACT.issuperset(types) else None

    def forget(self) -> None:
        """Invalidate all prepared statements."""
        if self.names:
            self.names.clear()
            self.discarded = True

    def on_command_complete(self, tag: bytes) -> None:
        """Invalidate the cache if the command tag of a completed statement requires it."""
        if self.names and tag.startswith(_CHANGES):
            self.forget()
