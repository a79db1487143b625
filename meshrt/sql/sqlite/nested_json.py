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
from meshrt.sql.sqlite.time_editor import TimeEditor
from meshrt.sql.sqlite.writes import write_of

MENTIONS_JSON: Final = re.compile(r"(?i)\bjson(?:_\w+)?\s*\(|->(?!>)")

# The functions that embed values, with the range of those arguments.
_EMBEDDED: Final = {
    **dict.fromkeys(("json_array", "json_group_array", "json_quote"), slice(None)),
    **dict.fromkeys(("json_object", "json_group_object"), slice(1, None, 2)),
    **dict.fromkeys(("json_insert", "json_replace", "json_set"), slice(2, None, 2)),
}
_RETURN_JSON: Final = (*_EMBEDDED, "json", "json_patch", "json_remove")
_AFTER_COLUMNS: Final = ("where", "group", "order", *operands.COMPOUNDS)
_TABLES: Final = ("json_each", "json_tree")


def keep_nested_json(editor: TimeEditor, sequences: list[list[Node]]) -> list[Operand]:
    """Restore the JSON that a call takes from a sort. Call this before any other rewriting.

    Returns the subqueries that need `select_quoted` after their rewriting.
    """
    optional = []
    for nodes in sequences:
        embedded = [*_embedded(nodes)]
        for at, value in enumerate((*embedded, *_stored_values(nodes))):
            subquery = _definition(editor, value, sequences) if at < len(embedded) else value
            rows = operands.result_rows(subquery)
            if not (rows and len(rows[0]) == 1 and _sorts_times(editor, subquery[0].children)):
                continue
            if all(map(_is_json, Sources([], ()).results(subquery))):
                _surround(editor, " json(", value, ") ")
            elif subquery in embedded and MENTIONS_JSON.search(editor.original(subquery)):
                optional.append(subquery)
        if any(node.word in _TABLES for node in nodes) and _sorts_times(editor, nodes):
            for _, select in operands.split(nodes, "select")[1:]:
                _keep_items(editor, select)
    return optional


def select_quoted(editor: TimeEditor, subquery: Operand) -> None:
    """Pass a value that may be JSON through a sort, in a copy that no clause refers to."""
    clauses = operands.split(subquery[0].children, "select", "from", *_AFTER_COLUMNS)
    lists = [nodes for word, nodes in clauses if word == "select"]
    columns = [column for row in operands.result_rows(subquery) for column in row]
    if len(lists) == len(columns) and all(lists) and all(map(operands.is_whole, columns)):
        for nodes, text in zip(lists, map(editor.text, columns), strict=True):
            quoted = f"CASE WHEN ({text}) NOTNULL THEN json_quote({text}) END"
            _surround(editor, "", nodes, f", {quoted} AS mesh_json ")
        _surround(editor, " json((SELECT mesh_json FROM ", subquery, ")) ")


def _definition(editor: TimeEditor, value: Operand, sequences: list[list[Node]]) -> Operand:
    """Return the value of an unambiguous alias of another query, or else `value` itself."""
    name, uses = column_name(value), editor.uses
    values = editor.sources.aliases.get(name, [])
    if len(values) != 1 or uses.names.keys() & {*operands.COMPOUNDS, *_TABLES}:
        return value
    query = next((nodes for nodes in sequences if values[0][0] in nodes), value)
    is_column = any(name in uses.tables.get(table, ()) for table in editor.tables)
    return value if is_column or query[0].start <= value[0].start < query[-1].stop else values[0]


def _keep_items(editor: TimeEditor, select: list[Node]) -> None:
    """Rewrite the embedded `value` of a `json_each` or `json_tree` in the FROM clause."""
    words = [column_name([node]) for node in select if node.word not in ("as", "(")]
    tables = {name for pair in pairwise(words) if pair[0] in _TABLES for name in pair if name}
    if tables and "atom" not in editor.sources.aliases and {"using", "natural"}.isdisjoint(words):
        tables.add("")
    for nodes in (sequences := [select]):
        sequences += (n.children for n in nodes if n.children and not operands.result_rows([n]))
        for value in _embedded(nodes):
            if column_name(value) == "value" and column_name(value[:-2]) in tables:
                table = editor.original(value[:-1]) if value[1:] else ""
                _surround(editor, f" coalesce({table}atom, json(", value, ")) ")


def _sorts_times(editor: TimeEditor, query: list[Node]) -> bool:
    """Return whether a query has a sort whose index can depend on a timestamp column."""
    terms = [term for _, term in operands.sort_terms(query)]
    compared = (side for each in operands.comparisons(query) for side in (each.left, each.right))
    return bool(terms and editor.origins([*terms, *compared]))


def _embedded(nodes: list[Node]) -> Iterator[Operand]:
    """Yield the operands that the JSON calls among `nodes` embed."""
    for name, call in pairwise(nodes):
        span = _EMBEDDED.get(name.word.replace("jsonb", "json"))
        for value in (values := operands.items([call])[span] if span else []):
            if operands.result_rows(value) or (parts := operands.alternatives(value)) is None:
                yield value
            elif value[0].word not in ("min", "max", "nullif"):
                values += parts


def _stored_values(nodes: list[Node]) -> list[Operand]:
    """Return the values of an INSERT or UPDATE, which a trigger or an upsert can embed."""
    write = write_of(nodes)
    inserted = (value for row in (write.rows() if write else ()) for value in row)
    return [*inserted, *(value for _, value in operands.assignments(nodes))]


def _is_json(result: Operand) -> bool:
    """Return whether a value is always JSON or NULL."""
    words = [node.word for node in result]
    is_call = words[0] in _RETURN_JSON and words[1:2] == ["("] and operands.is_one_term(words)
    is_path = words[-2:-1] == ["->"] and operands.NUMBER_WORDS.isdisjoint(words)
    return operands.is_whole(result) and (is_call or is_path or words == ["null"])


def _surround(editor: TimeEditor, before: str, value: Operand, after: str) -> None:
    editor.output[value[0].start] = before + editor.output[value[0].start]
    editor.output[value[-1].stop - 1] += after
