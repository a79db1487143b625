"""A SQLite statement together with the views and triggers that it runs."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from meshrt.sql.fragment import identifier
from meshrt.sql.sqlite.numbers import Uses
from meshrt.sql.sqlite.operands import SORTS, Node, column_name, parse, split
from meshrt.sql.sqlite.parameter_types import ParameterTypeError
from meshrt.sql.sqlite.schema import Definition, Schema
from meshrt.sql.sqlite.statement_scanner import numbered_tokens
from meshrt.sql.sqlite.time_rules import Link, linked_group
from meshrt.sql.sqlite.writes import target_of, write_of

_VERBS: Final = ("with", "select", "values", "insert", "replace", "update", "delete")
_EVENTS: Final = {"insert": "into", "update": "update", "delete": "delete"}


class Scope:
    """The analysis of a statement that depends only on the schema.

    Attributes:
        tokens: The statement, with a common table expression for each view.
        sequences: The result of `parse` for the tokens.
        triggers: Those that it may run, also through other triggers.
        links: All links of the schema, unless the statement needs none.
        columns: The timestamp columns that all this SQL may use.
    """

    def __init__(
        self, schema: Schema, links: Callable[[], list[Link]], sql: str, uses: Uses
    ) -> None:
        self.sql, self.uses, self.schema = sql, uses, schema
        self.tokens = [*numbered_tokens(sql), " "]
        self.sequences = parse(self.tokens)
        self._local_names = {name for nodes in self.sequences for name in _local_tables(nodes)}
        self._inlined = slice(0, 0)
        self._views = schema.views(name for name in uses.names if name not in self._local_names)
        if self._views:
            self._inline_views()
        self.write = write_of(self.sequences[0])
        self.triggers: list[Definition] = []
        self._add_triggers(self.sequences[0])
        names, write = self.uses.names, self.write
        is_insert = bool(write and write.source)
        has_no_list = is_insert and not (write and write.listed)
        has_star = "*" in names and names.keys() & {*SORTS, "with", "into"}
        uses_all = has_no_list or has_star or "natural" in names
        self.columns = [
            column
            for name in names
            for column in schema.time_columns.get(name, ())
            if uses_all or column.name.lower() in names or (is_insert and column.default)
        ]
        self.links = links() if self.columns or self.triggers else []
        compared = (c for link in self.links if link.rule in self.triggers for c in link.columns)
        self.columns = linked_group(dict.fromkeys([*self.columns, *compared]), self.links).columns

    def text(self, output: list[str]) -> str:
        """Join the rewritten `tokens`. Raises `ParameterTypeError` if a view cannot be inlined."""
        inlined = self._inlined
        if output == self.tokens:
            return self.sql
        if output[inlined] == self.tokens[inlined]:
            return "".join(output[: inlined.start] + output[inlined.stop :])
        shadowed = self.schema.ambiguous | (self._local_names & self.schema.tables.keys())
        for view in self._views.values():
            if hidden := shadowed.intersection(view.words):
                raise ParameterTypeError(
                    f"cannot compare the timestamps in the view {view.name}, because several "
                    f"tables have the name {min(hidden)}: rename one"
                )
        for nodes in self.sequences:
            for before, database, dot, name in zip(*(nodes[n:] for n in range(4)), strict=False):
                is_table = before.word in ("from", "join") or database.word in ("main", "temp")
                if is_table and dot.word == "." and column_name([name]) in self._views:
                    output[database.start] = output[dot.start] = ""
        return "".join(output)

    def _inline_views(self) -> None:
        nodes = self.sequences[0]
        tables = ", ".join(map(_table_expression, self._views.values()))
        first = next((node for node in nodes if node.word in _VERBS), nodes[0])
        start, text = first.start, f"WITH {tables} "
        if first.word == "with":
            start = next((node for node in nodes if node.word == "recursive"), first).stop
            text = f" {tables}, "
        self.tokens[start:start] = added = numbered_tokens(text)
        self._inlined = slice(start, start + len(added))
        self.sequences = parse(self.tokens)
        self.uses = Uses(self.schema.tables, "".join(self.tokens))

    def _add_triggers(self, nodes: list[Node]) -> None:
        words, write = {node.word for node in nodes}, write_of(nodes)
        for trigger in self.schema.definitions.get(column_name(target_of(nodes)), ()):
            if trigger.kind != "trigger" or trigger in self.triggers:
                continue
            (_, head), *steps = split(parse(numbered_tokens(trigger.sql))[0], "begin", ";")
            for event, listed in split(head, *_EVENTS, "on")[1:2]:
                # The list is that of UPDATE OF.
                watched = {column_name([node]) for node in listed}
                if _EVENTS.get(event) in words and (
                    not watched or (write and watched & write.assigned())
                ):
                    self.triggers.append(trigger)
                    for _, step in steps:
                        self._add_triggers(step)


def _local_tables(nodes: list[Node]) -> list[str]:
    """Return the names that the WITH clauses among `nodes` define."""
    clauses = (part for word, part in split(nodes, *_VERBS) if word == "with")
    return [column_name(each[:1]) for part in clauses for _, each in split(part, ",", "recursive")]


def _table_expression(view: Definition) -> str:
    tokens = numbered_tokens(view.sql)
    (_, head), (_, body), *_ = split(parse(tokens)[0], "as")
    columns = "".join(tokens[head[-1].start : head[-1].stop]) if head[-1].children else ""
    query = "".join(tokens[body[0].start :])
    return f"{identifier(view.name)}{columns} AS NOT MATERIALIZED ({query})"
