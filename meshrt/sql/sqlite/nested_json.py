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

# The functions that embed values, with the range of those arguments.
_EMBEDDED: Final = {
    **dict.fromkeys(("json_array", "json_group_array", "json_quote"), slice(None)),
    **dict.fromkeys(("json_object", "json_group_object"), slice(1, None, 2)),
    **dict.fromkeys(("json_insert", "json_replace", "json_set"), slice(2, None, 2)),
}
_RETURN_JSON: Final = (*_EMBEDDED, "json", "json_patch", "json_remove")
_TABLES: Final = ("json_each", "json_tree")


def keep_nested_json(editor: TimeEditor, sequences: list[list[Node]]) -> None:
    """Restore the JSON that a call takes from a sort. Call this before any other rewriting."""
    for nodes in sequences:
        embedded = [*_embedded(nodes)]
        for at, value in enumerate((*embedded, *_stored_values(nodes))):
            subquery = _definition(editor, value, sequences) if at < len(embedded) else value
            rows = operands.result_rows(subquery)
            if not (rows and len(rows[0]) == 1 and _sorts_times(editor, subquery[0].children)):
                continue
            are_json = [*map(_is_json, Sources([], ()).results(subquery))]
            # Inside `coalesce`, a JSON null differs from NULL.
            is_exact = not any(are_json) or any(value in operands.items([n]) for n in nodes)
            if all(are_json):
                _surround(editor, " json(", value, ") ")
            elif is_exact and subquery in embedded and _can_quote(editor, subquery):
                _surround(editor, " nullif(json_quote(", rows[0][0], "), 'null') ")
                _surround(editor, " json(", value, ") ")
        if any(node.word in _TABLES for node in nodes) and _sorts_times(editor, nodes):
            for _, select in operands.split(nodes, "select")[1:]:
                _keep_items(editor, select)


def _definition(editor: TimeEditor, value: Operand, sequences: list[list[Node]]) -> Operand:
    """Return the value of an unambiguous alias of another query, or else `value` itself."""
    name, uses = column_name(value), editor.uses
    values = editor.sources.aliases.get(name, [])
    if len(values) != 1 or uses.names.keys() & {*operands.COMPOUNDS, *_TABLES}:
        return value
    query = next((nodes for nodes in sequences if values[0][0] in nodes), value)
    is_column = any(name in uses.tables.get(table, ()) for table in editor.tables)
    return value if is_column or query[0].start <= value[0].start < query[-1].stop else values[0]


def _can_quote(editor: TimeEditor, subquery: Operand) -> bool:
    """Return whether a simple subquery may select JSON, and no clause refers to that column."""
    nodes, text = subquery[0].children, editor.original(subquery)
    (column,), *other_rows = operands.result_rows(subquery)
    if other_rows or not operands.is_whole(column) or not MENTIONS_JSON.search(text):
        return False
    terms = (editor.original(term).lstrip("( +") for _, term in operands.sort_terms(nodes))
    names = (name for name, value in operands.aliases(nodes) if value == column)
    return not (
        any(term[:1].isdigit() for term in terms)
        or any(tokens(text)[0].count(name) > (f"'{name}'" not in text.lower()) for name in names)
    )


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
    return any(editor.origins([term]) for _, term in operands.sort_terms(query))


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
