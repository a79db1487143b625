"""The preservation of nested JSON in a SQLite query that sorts or groups timestamps.

A JSON function embeds a value as JSON only if it comes directly from another JSON function
(https://sqlite.org/json1.html#value_arguments). A sort without an index turns it into a string.
The stored forms decide whether there is such a sort, so these rules do not depend on them.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import pairwise
from typing import Final

from meshrt.sql.sqlite import operands
from meshrt.sql.sqlite.operands import Node, Operand, Sources, column_name
from meshrt.sql.sqlite.statement_scanner import tokens
from meshrt.sql.sqlite.time_editor import TimeEditor
from meshrt.sql.sqlite.writes import write_of

MENTIONS_JSON: Final = re.compile(r"(?i)\bjson(?:_\w+)?\s*\(|->(?!>)")

_EMBEDS: Final = re.compile(r"jsonb?_(?:(?:group_)?(?:array|object)|quote|insert|replace|set)")
_RETURNS_JSON: Final = re.compile(rf"json(?:_patch|_remove)?|(?!jsonb){_EMBEDS.pattern}")
_TABLES: Final = frozenset(("json_each", "json_tree"))


def keep_nested_json(editor: TimeEditor, sequences: list[list[Node]]) -> None:
    """Restore the JSON that a call takes from a sort. Call this before any other rewriting."""
    for nodes in sequences:
        embedded = [*_embedded(nodes)]
        for value in (*embedded, *_stored_values(nodes)):
            subquery = _definition(editor, value) if value in embedded else value
            rows = operands.result_rows(subquery)
            if not (rows and len(rows[0]) == 1 and _sorts_times(editor, subquery[0].children)):
                continue
            results = [r for r in Sources([], ()).results(subquery) if r[0].word != "null"]
            if all(map(_is_json, results)):
                _surround(editor, " json(", value, ") ")
            elif subquery in embedded:
                _keep_optional_json(editor, subquery, results)
        if any(node.word in _TABLES for node in nodes) and _sorts_times(editor, nodes):
            _keep_items(editor, nodes)


def _definition(editor: TimeEditor, value: Operand) -> Operand:
    """Return the value of an unambiguous alias, or else `value` itself."""
    name, uses = column_name(value), editor.uses
    values = editor.sources.aliases.get(name, [])
    is_ambiguous = name in _columns(editor) or uses.names.keys() & {*operands.COMPOUNDS, *_TABLES}
    return values[0] if len(values) == 1 and not is_ambiguous else value


def _keep_optional_json(editor: TimeEditor, subquery: Operand, results: list[Operand]) -> None:
    has_json = any(MENTIONS_JSON.search(editor.original(r)) or _is_item(editor, r) for r in results)
    if has_json and (column := _unreferenced_column(editor, subquery)):
        # This rounds a float, but so does the call that embeds it.
        _surround(editor, " json_quote(", column, ") ")
        _surround(editor, " json_extract(", subquery, ", '$') ")


def _unreferenced_column(editor: TimeEditor, subquery: Operand) -> Operand | None:
    """Return the result column of a simple subquery, unless one of its clauses refers to it."""
    nodes, words = subquery[0].children, tokens(editor.original(subquery))[0]
    (column,), *other_rows = operands.result_rows(subquery)
    is_used = any(term[0].word.isdigit() for _, term in operands.sort_terms(nodes)) or any(
        value == column and words.count(name) > 1 for name, value in operands.aliases(nodes)
    )
    return None if other_rows or is_used or not operands.is_whole(column) else column


def _keep_items(editor: TimeEditor, query: list[Node]) -> None:
    for nodes in (sequences := [query]):
        sequences += (n.children for n in nodes if n.children and not operands.result_rows([n]))
        for value in (value for value in _embedded(nodes) if _is_item(editor, value)):
            table = editor.original(value[:-1]) if value[1:] else ""
            _surround(editor, f" coalesce({table}atom, json(", value, ")) ")


def _sorts_times(editor: TimeEditor, query: list[Node]) -> bool:
    return any(editor.origins([term]) for _, term in operands.sort_terms(query))


def _embedded(nodes: list[Node]) -> Iterator[Operand]:
    """Yield the operands that can be arguments of the JSON calls among `nodes`."""
    for name, call in pairwise(nodes):
        for value in (values := operands.items([call]) if _EMBEDS.fullmatch(name.word) else []):
            if operands.result_rows(value) or (parts := operands.alternatives(value)) is None:
                yield value
            else:
                values += parts


def _stored_values(nodes: list[Node]) -> list[Operand]:
    """Return the values of an INSERT or UPDATE, which a trigger or an upsert can embed."""
    write = write_of(nodes)
    inserted = (value for row in (write.rows() if write else ()) for value in row)
    return [*inserted, *(value for _, value in operands.assignments(nodes))]


def _is_json(result: Operand) -> bool:
    words = [node.word for node in result]
    is_call = words[1:2] == ["("] and operands.is_one_term(words)
    is_path = words[-2:-1] == ["->"] and operands.NUMBER_WORDS.isdisjoint(words)
    return is_path or bool(is_call and _RETURNS_JSON.fullmatch(words[0]))


def _is_item(editor: TimeEditor, result: Operand) -> bool:
    """Return whether an operand is the column `value` of `json_each` or `json_tree`."""
    is_value = column_name(result) == "value" and not _TABLES.isdisjoint(editor.uses.names)
    names = {*_columns(editor), *editor.sources.aliases}
    return is_value and names.isdisjoint(("value", "atom"))


def _columns(editor: TimeEditor) -> set[str]:
    """Return the columns of the statement's tables, without those of views and functions."""
    return {name for table in editor.tables for name in editor.uses.tables.get(table, ())}


def _surround(editor: TimeEditor, before: str, value: Operand, after: str) -> None:
    editor.output[value[0].start] = before + editor.output[value[0].start]
    editor.output[value[-1].stop - 1] += after
