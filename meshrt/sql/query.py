"""The `Query` type: an immutable builder for SELECT statements."""

lazy from typing import Any, Literal

from meshrt.sql.fragment import EVERYTHING, ByDialect, SqlValue, Text, join, quote_table_name

type Clause = Literal[
    "columns", "joins", "conditions", "groups", "group_conditions", "fragments", "orders"
]


class Query(SqlValue):
    """A SELECT statement.

    Each clause is a tuple of fragments in the order in which they were added. `limit` and `offset`
    are None if they are not set. `subquery_error` is the first `error` of a subquery, or "".
    """

    __slots__ = (
        "columns",
        "conditions",
        "fragments",
        "group_conditions",
        "groups",
        "joins",
        "limit",
        "offset",
        "orders",
        "source",
        "subquery_error",
    )

    def __init__(self, source: str) -> None:
        self.source = source
        self.columns: tuple[Text, ...] = ()
        self.joins: tuple[Text, ...] = ()
        self.conditions: tuple[Text, ...] = ()
        self.groups: tuple[Text, ...] = ()
        self.group_conditions: tuple[Text, ...] = ()
        self.fragments: tuple[Text, ...] = ()
        self.orders: tuple[Text, ...] = ()
        self.limit: int | None = None
        self.offset: int | None = None
        self.subquery_error = ""

    @property
    def error(self) -> str:
        """The reason why the query must not run, or ""."""
        return bounds_error(self.limit, self.offset) or self.subquery_error

    def with_changes(self, **changes: Any) -> Query:
        """Return a copy with the given attributes replaced."""
        new_query = self._copy()
        for name, value in changes.items():
            setattr(new_query, name, value)
        return new_query

    def adding(self, clause: Clause, *pieces: Any) -> Query:
        """Return a copy with a fragment appended to `clause`."""
        new_query = self._copy()
        setattr(new_query, clause, (*getattr(self, clause), pieces))
        return new_query

    def _copy(self) -> Query:
        # A loop over the slots takes ten times as long.
        copy = object.__new__(Query)
        copy.source, copy.columns, copy.joins = self.source, self.columns, self.joins
        copy.conditions, copy.groups = self.conditions, self.groups
        copy.group_conditions, copy.fragments = self.group_conditions, self.fragments
        copy.orders, copy.limit, copy.offset = self.orders, self.limit, self.offset
        copy.subquery_error = self.subquery_error
        return copy

    def text(self) -> Text:
        columns = join(", ", self.columns) or EVERYTHING
        orders = _clause(" ORDER BY ", ", ", self.orders)
        return ("SELECT ", *columns, *self.body(), *orders, *self._bounds())

    def body(self) -> Text:
        """Return the clauses between the select list and ORDER BY."""
        return (
            *self.source_clauses(),
            *_clause(" GROUP BY ", ", ", self.groups),
            *_clause(" HAVING ", " AND ", self.group_conditions),
            *_clause(" ", " ", self.fragments),
        )

    def source_clauses(self) -> Text:
        """Return the FROM, JOIN and WHERE clauses."""
        return (
            " FROM ",
            quote_table_name(self.source),
            *_clause(" ", " ", self.joins),
            *self.where(),
        )

    def where(self) -> Text:
        """Return the WHERE clause with a leading space, or nothing if there are no conditions."""
        return _clause(" WHERE ", " AND ", self.conditions)

    def _bounds(self) -> Text:
        limit: Text = () if self.limit is None else (f" LIMIT {self.limit}",)
        if self.offset is None:
            return limit
        # SQLite accepts OFFSET only after LIMIT.
        return (*(limit or (ByDialect((), (" LIMIT -1",)),)), f" OFFSET {self.offset}")


def bounds_error(limit: int | None, offset: int | None) -> str:
    """Describe a negative limit or offset, which SQLite would ignore, or return ""."""
    if limit is not None and limit < 0:
        return f"the limit must not be negative, but is {limit}"
    if offset is not None and offset < 0:
        return f"the offset must not be negative, but is {offset}"
    return ""


def _clause(keyword: str, separator: str, texts: tuple[Text, ...]) -> Text:
    if not texts:
        return ()
    return (keyword, *(texts[0] if len(texts) == 1 else join(separator, texts)))
