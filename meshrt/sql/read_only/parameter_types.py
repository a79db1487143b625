"""Comparison of parameters with computed values in SQLite.

Parameters are strings. PostgreSQL gives each the type of the value that it is compared with, but
SQLite does so only for a column (https://sqlite.org/datatype3.html, "Affinity Of Expressions").
`sum(cents) > '5'` is therefore never true. Binding a number would break `lower(code) = '5'`, and
SQLite reports no type for an expression. So the rewritten query chooses when it runs:

    sum(cents) > CASE WHEN typeof(sum(cents)) IN ('integer', 'real') THEN ?2 ELSE ?1 END

Here `?2` is `?1` as a number. Comparisons with columns stay unchanged, so they still use indexes.

A boolean is the number 1 or 0, and not even a column converts `'true'` to it. So a parameter that
spells a boolean gets the same choice beside any value.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any, Final

from meshrt.sql.sqlite.numbers import as_number
from meshrt.sql.sqlite.statement_scanner import MAX_CACHED_LENGTH, numbered_tokens

_COMPARISONS: Final = frozenset(
    ("=", "==", "<", "<=", ">", ">=", "<>", "!=", "is", "in", "between")
)

# The tokens that join the terms of an operand.
_OPERATORS: Final = frozenset((*"+-*/%&|~.", "<<", ">>", "collate", "filter", "over"))

# The tokens that precede an operand without being a part of it.
_SEPARATORS: Final = frozenset(
    (
        *(",", "select", "distinct", "all", "from", "on", "where", "by", "having"),
        *("and", "or", "when", "then", "else"),
    )
)

_BOOLEANS: Final = {"true": 1, "false": 0}

_NAME: Final = re.compile(r'[^\W\d]|["`\[]')


@dataclass(slots=True)
class _Node:
    """The tokens from `start` to `stop`: a single one, a pair of parentheses, or `CASE … END`."""

    word: str
    start: int
    stop: int
    children: list[_Node] = field(default_factory=list)


_Operand = list[_Node]


def with_typed_comparisons(sql: str, values: list[Any]) -> str:
    """Return the query to run instead of `sql`, and append its further parameters to `values`."""
    numbers = {
        position: number
        for position, value in enumerate(values, 1)
        if (number := as_number(value)) is not None
    }
    booleans = {
        position: _BOOLEANS[value]
        for position, value in enumerate(values, 1)
        if type(value) is str and value in _BOOLEANS
    }
    numbers |= booleans
    if not numbers:
        return sql
    rewrite = _rewrite if len(sql) > MAX_CACHED_LENGTH else _rewrite_cached
    sql, positions = rewrite(sql, tuple(numbers), tuple(booleans), len(values))
    values += [numbers[position] for position in positions]
    return sql


def _rewrite(
    sql: str, numeric: tuple[int, ...], boolean: tuple[int, ...], count: int
) -> tuple[str, list[int]]:
    """Rewrite the comparisons of the `numeric` parameters, and return those that need a number.

    The `boolean` parameters are among the `numeric` ones.
    """
    tokens = numbered_tokens(sql)
    sequences = _parse(tokens)
    computed, placeholders = _computed_names(sequences), {f"?{position}" for position in numeric}
    output, added = tokens.copy(), dict[int, int]()
    # Inner comparisons come first, because they decide whether the copy of an operand is NULL.
    for nodes in reversed(sequences):
        # A parameter before IN or BETWEEN has a branch for each value, because some may be NULL.
        branches: dict[int, list[str]] = {}
        conditions: list[tuple[int, int, str]] = []
        for first, second, has_affinity in _comparisons(nodes):
            for parameter, other in ((first, second), (second, first)):
                if len(parameter) != 1 or parameter[0].word not in placeholders or not other:
                    continue
                name, text = _column_name(other), parameter[0].word
                is_column = name and name not in computed and (has_affinity or other is first)
                if is_column and int(text[1:]) not in boolean:
                    continue
                number = added.setdefault(int(text[1:]), count + len(added) + 1)
                value = "".join(output[other[0].start : other[-1].stop])
                branch = f"WHEN typeof({value}) IN ('integer', 'real') THEN ?{number}"
                branches.setdefault(parameter[0].start, []).append(branch)
                if is_column and "".join(tokens[first[-1].stop : second[0].start]).strip() == "=":
                    # An index cannot search for a value that depends on the row.
                    condition = f"{value} IN ({text}, ?{number})"
                    conditions.append((first[0].start, second[-1].stop - 1, condition))
        for at, choices in branches.items():
            output[at] = f" CASE {' '.join(choices)} ELSE {tokens[at]} END "
        for start, last, condition in conditions:
            output[start] = f" ({condition} AND {output[start]}"
            output[last] += ") "
    return "".join(output) if added else sql, list(added)


_rewrite_cached: Final = lru_cache(500)(_rewrite)


def _parse(tokens: list[str]) -> list[list[_Node]]:
    """Return the nodes of the statement, and the children of each node that has some."""
    stack = [_Node("", 0, 0)]
    sequences = [stack[0].children]
    for at, token in enumerate(tokens):
        word, siblings = token.lower(), stack[-1].children
        last = siblings[-1] if siblings else _Node("", 0, 0)
        if (stack[-1].word, word) in (("(", ")"), ("case", "end")):
            stack.pop().stop = at + 1
        elif last.stop == at and _is_one_token(last.word, word):
            last.word, last.stop = last.word + word, at + 1
        elif word != " ":
            siblings.append(node := _Node(word, at, at + 1))
            if word in ("(", "case"):
                stack.append(node)
                sequences.append(node.children)
    return sequences


def _is_one_token(first: str, second: str) -> bool:
    """Return whether two adjacent tokens of the scanner form one operator or literal."""
    if second[0] == "'":
        return first == "x" or first.endswith("'")
    return first + second in ("==", "<=", ">=", "<>", "!=", "<<", ">>", "->", "->>")


def _comparisons(nodes: list[_Node]) -> Iterator[tuple[_Operand, _Operand, bool]]:
    """Yield the operands of each comparison, and whether a column on the right has its affinity."""
    for at, node in enumerate(nodes):
        if node.word == "when" and (subject := _operand_at(nodes, 0)):
            yield subject, _operand_at(nodes, at + 1), True
        if node.word not in _COMPARISONS:
            continue
        left = _operand_before(nodes, at - (at > 0 and nodes[at - 1].word == "not"))
        start = at + 1
        while start < len(nodes) and nodes[start].word in ("not", "distinct", "from"):
            start += 1
        rights = [right := _operand_at(nodes, start)]
        items = _items(right) if node.word == "in" else None
        if node.word == "between":
            rights.append(_operand_at(nodes, start + len(right) + 1))
        elif node.word == "in" and [part.word for part in right] != ["("]:
            continue
        for right in rights if items is None else items:
            firsts, seconds = _items(left) or [left], _items(right) or [right]
            if len(firsts) == len(seconds):
                for first, second in zip(firsts, seconds, strict=True):
                    yield first, second, items is None


def _operand_before(nodes: list[_Node], stop: int) -> _Operand:
    start = stop
    while start > 0 and nodes[start - 1].word not in _SEPARATORS:
        start -= 1
    while start < stop and nodes[start].word == "not":
        start += 1
    return nodes[start:stop]


def _operand_at(nodes: list[_Node], start: int) -> _Operand:
    stop, needs_term = start, True
    while stop < len(nodes) and (word := nodes[stop].word) not in _SEPARATORS:
        # A column can have the name `filter` or `over`.
        is_name = needs_term and word.isalpha()
        is_operator = not is_name and (word in _OPERATORS or word.startswith("->"))
        if not (needs_term or is_operator or word == "("):
            break
        stop, needs_term = stop + 1, is_operator
    return nodes[start:stop]


def _items(operand: _Operand) -> list[_Operand] | None:
    """Return the items of a list in parentheses, or None for any other operand."""
    if len(operand) != 1 or operand[0].word != "(":
        return None
    items: list[_Operand] = [[]]
    for node in operand[0].children:
        if node.word in ("select", "values"):
            return None
        if node.word == ",":
            items.append([])
        else:
            items[-1].append(node)
    return items


def _column_name(operand: _Operand) -> str:
    """Return the last part of `name` or `table.name`, or "" for any other operand."""
    if not operand or any(node.word != "." for node in operand[1::2]):
        return ""
    word = operand[-1].word
    return word.strip('"`[]') if _NAME.match(word) and word != "case" else ""


def _computed_names(sequences: list[list[_Node]]) -> set[str]:
    """Return the names that the query may define for anything but a column of a table."""
    # Each alias, with the column that it renames or "".
    aliases: set[tuple[str, str]] = set()
    for nodes in sequences:
        words = [node.word for node in nodes]
        for at, node in enumerate(nodes):
            if node.word == "(" and words[at + 1 : at + 2] == ["as"]:
                # This may be the list of columns in `WITH name (…) AS`.
                if words[at + 2 : at + 3] in (["("], ["not"], ["materialized"]):
                    aliases |= {(_column_name(item), "") for item in _items([node]) or ()}
            elif words[at + 1 : at + 2] in ([","], ["from"], ["union"], []) and at > 0:
                before = words[at - 1]
                if not any(before in group for group in (_SEPARATORS, _OPERATORS, _COMPARISONS)):
                    value = _operand_before(nodes, stop := at - (before == "as"))
                    is_condition = words[stop - len(value) - 1] in ("and", "or", "not")
                    aliases.add((_column_name([node]), "" if is_condition else _column_name(value)))
    names = {""}
    while more := {alias for alias, column in aliases if column in names} - names:
        names |= more
    return names
