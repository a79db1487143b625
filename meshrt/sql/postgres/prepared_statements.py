"""Which statements a server has prepared for a connection.

A text is prepared when it has been used a few times: from then on the server neither reads nor
plans it anew. When a table changes, the server makes a new plan but keeps the old types of the
parameters, and tells nobody: `01234` would be stored as `1234` in what is a column of texts by now.
So only queries use plans, and only those whose parameters are read exactly or refused. What is
refused is asked again without the plan, which is why transactions use none: they do not survive an
error.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable
from typing import Final

# At which use a text is prepared, how many are at most, and how many others are counted.
_USES: Final = 5
_MOST: Final = 100
_COUNTED: Final = 1_000

# Begin the command tags of what may change the columns of a query.
_CHANGES: Final = (b"CREATE", b"ALTER", b"DROP", b"DISCARD", b"DEALLOCATE")

# Not WITH, which may write.
_QUERY: Final = re.compile(r"\s*select\b", re.IGNORECASE)

# boolean, bigint, smallint, integer, uuid. A date would drop the time, a real digits, and a text
# would compare as one with a column of citext.
_EXACT: Final = frozenset((16, 20, 21, 23, 2950))

DOUBTFUL: Final = (b"0A", b"22", b"26", b"42")
"""The classes of errors that an old plan may be to blame for: it would give other columns, a value
is not of the old type, the plan is not known (a pooler may lend several connections of a server by
turns), there is no operator for the old type."""


class Plans:
    """`names` has the names of those that are prepared, None for a plan that is not to be used.
    With `discarded` the server still has some that are not in it."""

    __slots__ = ("_uses", "discarded", "names")

    def __init__(self) -> None:
        self.names: dict[str, bytes | None] = {}
        self.discarded = False
        self._uses: dict[str, int] = {}

    def due(self, sql: str) -> bool:
        """Count a use of a text without a plan: whether it is time to prepare it."""
        if sql in self.names or not _QUERY.match(sql):
            return False
        uses = self._uses.get(sql, 0) + 1
        if uses < _USES:
            if len(self._uses) >= _COUNTED:
                self._uses.clear()
            self._uses[sql] = uses
            return False
        if len(self.names) >= _MOST:
            self.forget()
        return True

    def new_name(self) -> bytes:
        """Return a random name. Behind a pooler that goes undetected, a counter would name the
        statements of other clients."""
        return b"mesh_" + os.urandom(16).hex().encode()

    def prepared(self, sql: str, name: bytes, types: Iterable[int]) -> None:
        """The server has the text under that name, with parameters of these types."""
        self._uses.pop(sql, None)
        self.names[sql] = name if _EXACT.issuperset(types) else None

    def forget(self) -> None:
        """Use none of those that are prepared."""
        if self.names:
            self.names.clear()
            self.discarded = True

    def done(self, tag: bytes) -> None:
        """A statement with that command tag has run that gives no rows."""
        if self.names and tag.startswith(_CHANGES):
            self.forget()
