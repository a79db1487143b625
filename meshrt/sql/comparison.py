"""Comparisons with the same semantics in PostgreSQL and SQLite."""

from meshrt.sql.fragment import ByDialect, Text, parameter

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
