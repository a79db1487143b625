"""Comparisons with the same semantics in PostgreSQL and SQLite.

Parameters are bound as strings. SQLite converts a string when comparing it with a column, but not
with an expression: `count(*) > '5'` is always false, because strings sort after all numbers.
"""

from __future__ import annotations

import re

from meshrt.sql.fragment import ByDialect, Text, parameter

_NUMBER = re.compile(r"[+-]?[0-9]+(\.[0-9]+)?")
_GLOB_CHARACTERS = str.maketrans({"*": "[*]", "?": "[?]", "[": "[[]"})

OPERATORS = {
    "eq": "=",
    "neq": "!=",
    "lt": "<",
    "gt": ">",
    "lte": "<=",
    "gte": ">=",
    "like": "LIKE",
    "ilike": "ILIKE",
}
"""The SQL operator for each operator name of `Query.where_op`."""


def comparison_parameter(value: str) -> Text:
    """Return a parameter to compare with a non-column expression, cast in SQLite if numeric."""
    text = parameter(value)
    if _NUMBER.fullmatch(value) is None:
        return text
    return (ByDialect(text, ("CAST(", *text, " AS NUMERIC)")),)


def with_operator(name: str, value: str) -> Text:
    """Return the operator `OPERATORS[name]`, followed by the value.

    SQLite's `LIKE` ignores case, and has no escape character by default.
    """
    operator = OPERATORS[name]
    text: Text = (operator + " ", *parameter(value))
    if operator == "LIKE":
        return (ByDialect(text, ("GLOB ", *parameter(_glob(value)))),)
    if operator == "ILIKE":
        return (ByDialect(text, ("LIKE ", *parameter(value), " ESCAPE '\\'")),)
    return text


def _glob(pattern: str) -> str:
    """Convert a LIKE pattern to the equivalent GLOB pattern."""
    parts: list[str] = []
    characters = iter(pattern)
    for character in characters:
        if character == "\\":
            parts.append(next(characters, "\\").translate(_GLOB_CHARACTERS))
        else:
            wild = {"%": "*", "_": "?"}.get(character)
            parts.append(wild or character.translate(_GLOB_CHARACTERS))
    return "".join(parts)
