"""The target of an INSERT or UPDATE in SQLite, and the values that it stores."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise, takewhile
from typing import NamedTuple

from meshrt.sql.sqlite.operands import (
    Node,
    Operand,
    assignments,
    column_name,
    has_star,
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

    def assigned(self) -> set[str]:
        """Return the columns of the SET clauses."""
        targets = ([left] for left, node in pairwise(self.nodes) if node.word == ":=")
        return {column_name(each) for target in targets for each in items(target) or [target]}

    def assignments(self) -> Iterator[tuple[str, Operand]]:
        """Yield each column of a SET clause with its value."""
        yield from assignments(self.nodes)
        for left, node, right in zip(self.nodes, self.nodes[1:], self.nodes[2:], strict=False):
            if node.word == ":=":
                for row in result_rows([right]) or [items([right])]:
                    names = map(column_name, items([left]))
                    yield from zip(names, takewhile(lambda v: not has_star([v]), row), strict=False)

    @property
    def is_total(self) -> bool:
        """Whether it is an UPDATE of all rows."""
        return not self.source and all(node.word not in ("where", "limit") for node in self.nodes)


def target_of(nodes: list[Node]) -> Operand:
    """Return the table that a statement changes, with its qualifier. A query has none."""
    for keyword, rest in split(nodes, "into", "update", "delete")[1:]:
        start = 2 if rest and rest[0].word == "or" else int(keyword == "delete")
        is_qualified = [node.word for node in rest[start + 1 : start + 2]] == ["."]
        return rest[start : start + (3 if is_qualified else 1)]
    return []


def write_of(nodes: list[Node]) -> Write | None:
    """Return the parts of a statement, or None unless it is an INSERT or UPDATE."""
    for keyword, rest in split(nodes, "into", "update")[1:]:
        head = split(rest, "set", "values", "select", "with", "default")[0][1]
        target = target_of(nodes)
        database = column_name(target[:-2])
        source = split(rest[len(head) :], "returning", ";")[0][1] * (keyword == "into")
        pairs = [*pairwise(node.word for node in source)]
        if ("on", "conflict") in pairs:
            del source[pairs.index(("on", "conflict")) :]
        return Write(database, column_name(target[-1:]), items(head[-1:]), source, nodes)
    return None
