"""`Query`, the values of type Query: the clauses of a SELECT."""

from __future__ import annotations

from typing import TYPE_CHECKING

from meshrt.sql.fragment import EVERYTHING, ByDialect, SqlValue, Text, join, qualified

if TYPE_CHECKING:
    from typing import Any, Literal

    Clause = Literal[
        "columns", "joins", "conditions", "groups", "group_conditions", "fragments", "orders"
    ]


class Query(SqlValue):
    """Each clause is a tuple of texts, in order of the calls that added them. `limit` and `offset`
    are negative where there is none."""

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
        self.limit = -1
        self.offset = -1

    def changed(self, **changes: Any) -> Query:
        """The query with other values of some attributes."""
        made = Query(self.source)
        for name in self.__slots__:
            setattr(made, name, changes[name] if name in changes else getattr(self, name))
        return made

    def adding(self, clause: Clause, *pieces: Any) -> Query:
        """The query with one more text in a clause."""
        return self.changed(**{clause: (*getattr(self, clause), pieces)})

    def text(self) -> Text:
        return self.selecting(join(", ", self.columns) or EVERYTHING)

    def selecting(self, columns: Text) -> Text:
        """The statement, with other columns."""
        return (
            "SELECT ",
            *columns,
            *self.body(),
            *_clause(" ORDER BY ", ", ", self.orders),
            *self._bounds(),
        )

    def body(self) -> Text:
        """What stands between the columns and the order."""
        return (
            *self.filtered(),
            *_clause(" GROUP BY ", ", ", self.groups),
            *_clause(" HAVING ", " AND ", self.group_conditions),
            *_clause(" ", " ", self.fragments),
        )

    def filtered(self) -> Text:
        """The source with its joins and conditions."""
        return (" FROM ", qualified(self.source), *_clause(" ", " ", self.joins), *self.where())

    def where(self) -> Text:
        """The WHERE clause with a blank before it; empty without conditions."""
        return _clause(" WHERE ", " AND ", self.conditions)

    def _bounds(self) -> Text:
        limit: Text = (f" LIMIT {self.limit}",) if self.limit >= 0 else ()
        if self.offset < 0:
            return limit
        # SQLite takes an offset behind a limit only.
        return (*(limit or (ByDialect((), (" LIMIT -1",)),)), f" OFFSET {self.offset}")


def _clause(keyword: str, separator: str, texts: tuple[Text, ...]) -> Text:
    return (keyword, *join(separator, texts)) if texts else ()
