"""The classification of statements by their first keywords.

The database itself rejects a query that writes. These rules reject the other statements, some of
which it would accept although they take locks, create files or change settings.
"""

import re
from enum import Enum, auto
from functools import lru_cache
from typing import Final
lazy from collections.abc import Iterator

lazy from meshrt.sql.database import Dialect

_QUERIES: Final = frozenset(("select", "with", "values", "table", "show", "("))

# The words that can stand between EXPLAIN and its statement, apart from a list of options.
_EXPLAIN: Final = frozenset(("explain", "query", "plan", "analyze", "analyse", "verbose"))

_BEGIN: Final = re.compile(
    r"(begin|start)( (deferred|transaction|work|read only|isolation level repeatable read|,))*( ;)*"
)
_END: Final = re.compile(r"(commit|end|rollback|abort)( (transaction|work))?( ;)*")
_SAVEPOINT: Final = re.compile(r"(savepoint|release|rollback( (transaction|work))? to) .+")

# Only PostgreSQL ends a line comment at a carriage return, and lets block comments nest.
_TOKEN: Final = {
    "postgresql": re.compile(r"\s*(--[^\n\r]*|/\*|\w+|\S)"),
    "sqlite": re.compile(r"\s*(--[^\n]*|/\*|\w+|\S)"),
}
_COMMENT_MARK: Final = {"postgresql": re.compile(r"/\*|\*/"), "sqlite": re.compile(r"\*/")}


class Kind(Enum):
    """The kind of a statement. `END` is a COMMIT or a ROLLBACK."""

    QUERY = auto()
    BEGIN = auto()
    END = auto()
    SAVEPOINT = auto()
    OTHER = auto()


@lru_cache(maxsize=256)
def kind_of(sql: str, dialect: Dialect) -> Kind:
    """Return the kind of the statement `sql`."""
    tokens = _tokens(sql, dialect)
    first = next(tokens, "")
    if first == "explain":
        # SQLite executes a PRAGMA even when it only explains it.
        first = next((token for token in tokens if token not in _EXPLAIN), "")
    if first in _QUERIES:
        return Kind.QUERY
    text = " ".join([first, *tokens])
    for pattern, kind in ((_BEGIN, Kind.BEGIN), (_END, Kind.END), (_SAVEPOINT, Kind.SAVEPOINT)):
        if pattern.fullmatch(text):
            return kind
    return Kind.OTHER


def _tokens(sql: str, dialect: Dialect) -> Iterator[str]:
    """Yield the words in lower case and the other characters, without comments."""
    position = 0
    while match := _TOKEN[dialect].match(sql, position):
        position, token = match.end(), match[1]
        if token == "/*":
            depth = 1
            while depth and (mark := _COMMENT_MARK[dialect].search(sql, position)):
                position, depth = mark.end(), depth + (1 if mark[0] == "/*" else -1)
            if depth:
                return
        elif not token.startswith("--"):
            yield token.lower()
