"""The comparison of timestamps in SQLite.

SQLite stores a timestamp as text in one of several forms (https://sqlite.org/lang_datefunc.html).
`2026-01-01 23:00:00`, which `CURRENT_TIMESTAMP` writes, sorts before `2026-01-01T01:00:00.000Z`.
If one operand is a DateTime or the current time, the rewritten statement therefore converts both
to microseconds. An added condition on the text of a column lets it use the column's index.

The conversion is SQL, because a Python function would wait for the GIL in every row.
"""

from __future__ import annotations

import re
from collections.abc import Container, Sequence
from typing import Final

from meshrt.sql.sqlite import operands
from meshrt.sql.sqlite.operands import Comparison, Operand, column_name, items, result_rows
from meshrt.sql.sqlite.parameter_types import MISMATCH
from meshrt.sql.sqlite.statement_scanner import numbered_tokens

CURRENT_TIME: Final = re.compile("current_timestamp|'now'", re.IGNORECASE)
"""A pattern that occurs in every statement which compares a value with the current time."""

# `julianday` rounds to milliseconds, so the fraction of the second comes from the text.
_FRACTION: Final = "CAST('0' || substr({0}, 20, 7) AS REAL)"
_MICROSECONDS: Final = (
    f" (CAST(round(julianday({{0}}) * 86400 - {_FRACTION}) AS INTEGER) * 1000000"
    f" + CAST(round({_FRACTION} * 1000000) AS INTEGER)) "
)
_CHECKED: Final = (
    f" CASE WHEN ({{0}}) GLOB '????-*' AND julianday({{0}}) THEN {_MICROSECONDS}"
    f" WHEN ({{0}}) NOTNULL THEN {MISMATCH}() END "
)

_UPPER_LIMITS: Final = ("<", "<=", "=", "==")
_LOWER_LIMITS: Final = (">", ">=", "=", "==")


def compare_instants(sql: str, instants: Container[str], is_canonical: bool) -> str:
    """Return a statement that compares timestamps by their instants.

    Args:
        sql: A query, INSERT, UPDATE or DELETE.
        instants: The placeholders of the DateTimes, such as `?2`.
        is_canonical: Whether Mesh wrote all columns, so that they have a `T` and no offset.
    """
    tokens = numbered_tokens(sql)
    output = tokens.copy()
    sequences = operands.parse(tokens)
    aliases = {name for nodes in sequences for name, _ in operands.aliases(nodes)}
    # An operand is copied after the comparisons inside it have been rewritten.
    for nodes in reversed(sequences):
        by_left: dict[int, list[Comparison]] = {}
        for each in filter(_compares_values, operands.comparisons(nodes)):
            by_left.setdefault(each.left[0].start, []).append(each)
        searches: list[tuple[Sequence[operands.Node], str]] = []
        for group in by_left.values():
            left = group[0].left
            if not any(_is_instant(side, instants) for side in (left, *(c.right for c in group))):
                continue
            for each in group:
                for column, instant, is_upper in _limits(each):
                    if (name := column_name(column)) and _is_instant(instant, instants):
                        is_exact = is_canonical and name not in aliases
                        limit = _limit(_text(output, instant), is_upper, is_exact)
                        searches.append((each.extent, f"{_text(output, column)} {limit}"))
                is_listing = each.operator == "in" and not (each.is_item or each.is_part)
                _convert(output, each.right, instants, is_listing)
            _convert(output, left, instants, False)
        for extent, search in searches:
            output[extent[0].start] = f" ({search} AND {output[extent[0].start]}"
            output[extent[-1].stop - 1] += ") "
    return sql if output == tokens else "".join(output)


def _compares_values(comparison: Comparison) -> bool:
    """Return whether the result is a truth value, and the left operand is not one itself."""
    operator, left, right, *_ = comparison
    is_chained = any(node.word in operands.COMPARISONS for node in left)
    is_empty = operator == "in" and items(right) == [[]]
    return bool(left and right) and operator != "nullif" and not (is_chained or is_empty)


def _is_instant(operand: Operand, instants: Container[str]) -> bool:
    match [node.word for node in operand]:
        case ["coalesce" | "ifnull" | "min" | "max", "("] | ["("]:
            return any(_is_instant(item, instants) for item in items(operand[-1:]))
        case ["datetime", "("]:
            return any(n.word == "'now'" or n.word in instants for n in operand[1].children[:1])
        case [word]:
            return word == "current_timestamp" or word in instants
    return False


def _text(output: list[str], operand: Operand) -> str:
    return "".join(output[operand[0].start : operand[-1].stop])


def _convert(
    output: list[str], operand: Operand, instants: Container[str], is_listing: bool
) -> None:
    """Replace an operand, or each row of the subquery after IN, with its microseconds."""
    text, start, stop = _text(output, operand), operand[0].start, operand[-1].stop
    if is_listing:
        text = f"(WITH mesh_rows (v) AS {text} SELECT {_CHECKED.format('v')} FROM mesh_rows)"
    else:
        # Without the check, SQLite evaluates a parameter only once.
        text = (_MICROSECONDS if text in instants else _CHECKED).format(text)
    output[start:stop] = [text, *[""] * (stop - start - 1)]


def _limits(comparison: Comparison) -> list[tuple[Operand, Operand, bool]]:
    """Return the inequalities that a comparison implies, as (value, limit, is the upper limit)."""
    operator, left, right, _, is_part, extent = comparison
    words = [node.word for node in extent]
    is_first = not is_part or left == (items([extent[0]]) or [left])[0]
    if "not" in words or not is_first or any(result_rows([node]) for node in extent):
        return []
    if operator == "between" and "and" in words:
        operator = ">=" if right[0].start < extent[words.index("and")].start else "<="
    sides = [True] * (operator in _UPPER_LIMITS) + [False] * (operator in _LOWER_LIMITS)
    return [each for side in sides for each in ((left, right, side), (right, left, not side))]


def _limit(instant: str, is_upper: bool, is_canonical: bool) -> str:
    """Return a comparison that holds for every text that is not beyond `instant`."""
    # SQLite accepts offsets below 15 hours, and returns NULL outside the years 0 to 9999.
    margin, separator = ("2 seconds", "T") if is_canonical else ("15 hours", " ")
    if is_upper:
        return f"< coalesce(strftime('%Y-%m-%dT%H:%M:%S', {instant}, '+{margin}'), '~')"
    return f"> coalesce(strftime('%Y-%m-%d{separator}%H:%M:%S', {instant}, '-{margin}'), '')"
