"""The target of an INSERT or UPDATE in SQLite, and the values that it stores."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import takewhile
from typing import NamedTuple

from meshrt.sql.sqlite.operands import (
    Node,
    Operand,
    assignments,
    column_name,
    items,
    result_rows,
    split,
)


class Write(NamedTuple):
    """An INSERT or UPDATE.

    Attributes:
        database: The qualifier of `table`, or "".
        listed: The columns in parentheses after the table, if any.
        source: The VALUES, query or DEFAULT VALUES of an INSERT.
        nodes: The whole statement.
    """

    database: str
    table: str
    listed: list[Operand]
    source: list[Node]
    nodes: list[Node]

    def rows(self) -> list[list[Operand]]:
        """Return each row of VALUES, and the columns of each SELECT."""
        return result_rows([Node("(", 0, 0, self.source)])

    def row_ends(self) -> Iterator[Node]:
        """Yield the last node of each of the `rows`."""
        clauses = ("from", "where", "union", "except", "intersect", "order", "limit", "on", ";")
        for keyword, part in split(self.source, "values", "select", *clauses):
            if keyword == "values":
                yield from (node.children[-1] for node in part if node.children)
            elif keyword == "select":
                yield from part[-1:]

    def values(self, columns: Iterable[str]) -> Iterator[tuple[str, Operand]]:
        """Yield each stored value with its column. `columns` are those of the table."""
        names = [*map(column_name, self.listed)] or [*columns]
        for row in self.rows():
            # The number of columns of a `*` is unknown, so the values after it align with the end.
            for step in (1, -1) if self.listed and not all(map(_is_single, row)) else (1,):
                yield from zip(names[::step], takewhile(_is_single, row[::step]), strict=False)
        yield from assignments(self.nodes)
        for left, node, right in zip(self.nodes, self.nodes[1:], self.nodes[2:], strict=False):
            if node.word == ":=":
                yield from zip(map(column_name, items([left])), items([right]), strict=False)


def write_of(nodes: list[Node]) -> Write | None:
    """Return the parts of a statement, or None unless it is an INSERT or UPDATE."""
    for keyword, rest in split(nodes, "into", "update")[1:]:
        head = split(rest, "set", "values", "select", "with", "default")[0][1]
        target = split(head, "(", "as", "indexed", "not")[0][1]
        database = column_name(target[-3:-2]) if [n.word for n in target[-2:-1]] == ["."] else ""
        source = split(rest[len(head) :], "conflict", "returning")[0][1] * (keyword == "into")
        return Write(database, column_name(target[-1:]), items(head[-1:]), source, nodes)
    return None


def _is_single(value: Operand) -> bool:
    return bool(value) and value[-1].word != "*"
