"""Comparisons that mean the same in both dialects.

SQLite takes parameters as texts. A column turns them into what it holds, but `count(*) > '5'` is
false of any count, since there a text is larger than every number.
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
"""The names of operators in `Query.where_op`."""


def compared(value: str) -> Text:
    """A parameter that is compared with what is no column: with numbers if it is one."""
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
    """The pattern of GLOB that matches what a pattern of LIKE does."""
    parts: list[str] = []
    characters = iter(pattern)
    for character in characters:
        if character == "\\":
            parts.append(next(characters, "\\").translate(_GLOB_CHARACTERS))
        else:
            wild = {"%": "*", "_": "?"}.get(character)
            parts.append(wild or character.translate(_GLOB_CHARACTERS))
    return "".join(parts)
