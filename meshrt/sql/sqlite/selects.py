"""The clauses and result columns of a SELECT in SQLite."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final, NamedTuple

from meshrt.sql.sqlite.operands import Node, Operand, aliases, column_name, split
from meshrt.sql.sqlite.schema import Tables

COMPOUNDS: Final = frozenset(("union", "except", "intersect"))

_KEYWORDS: Final = COMPOUNDS | {
    *("select", "from", "where", "group", "having", "order", "limit", "offset", "returning", ";")
}

Clauses = dict[str, list[Node]]
"""The nodes after each keyword. A compound query has the clauses of its first SELECT."""


class Column(NamedTuple):
    """A result column. `value` is empty if it comes from a `*`, which `table` then qualifies."""

    name: str
    value: Operand
    table: str = ""


def clauses_of(nodes: list[Node]) -> Clauses:
    """Divide a query into its clauses."""
    clauses: Clauses = {}
    current: list[Node] = []
    words = ["", *(node.word for node in nodes), ""]
    for before, node, after in zip(words, nodes, words[2:], strict=False):
        is_name = node.word == "offset" and "limit" not in clauses
        is_keyword = node.word in _KEYWORDS and before != "distinct" and not is_name
        if is_keyword or (node.word, after) == ("on", "conflict"):
            clauses.setdefault(node.word, current := [])
        elif before == "select" and node.word in ("distinct", "all"):
            clauses[node.word] = []
        elif node.word != "by":
            current.append(node)
    return clauses


def result_columns(clauses: Clauses, tables: Tables) -> Iterator[Column | None]:
    """Yield the result columns, with None for those of a `*` that are unknown."""
    for _, item in split(clauses.get("select", []), ","):
        if item and item[-1].word == "*":
            yield from _expand(column_name(item[:-2]), clauses.get("from", []), tables)
        elif name := next((name for name, value in aliases(item) if name and value), ""):
            yield Column(name, item[: -2 if item[-2].word == "as" else -1])
        elif item:
            yield Column(column_name(item), item)


def _expand(qualifier: str, sources: list[Node], tables: Tables) -> Iterator[Column | None]:
    # These joins omit the shared columns of all tables but the first.
    is_merged = not qualifier and any(node.word in ("using", "natural") for node in sources)
    ends = ("on", "using", "natural", "left", "right", "full", "inner", "cross", "indexed", "not")
    for keyword, part in split(sources, ",", "join"):
        source = split(split(part, *ends)[0][1], ".")[-1][1]
        table, alias = column_name(source[:1]), column_name(source[-1:])
        if qualifier in ("", alias):
            is_known = alias and table in tables and not (is_merged and keyword)
            yield from [Column(name, [], alias) for name in tables[table]] if is_known else [None]
