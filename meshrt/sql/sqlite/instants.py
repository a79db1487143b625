"""The comparison of timestamps in SQLite.

SQLite stores a timestamp as text in one of several forms (https://sqlite.org/lang_datefunc.html).
`2026-01-01 23:00:00`, which `CURRENT_TIMESTAMP` writes, sorts before `2026-01-01T01:00:00.000Z`.
If one operand is a DateTime or the current time, the rewritten statement therefore converts both
to microseconds. An added condition on the text of a column lets it use the column's index.

The conversion is SQL, because a Python function would wait for the GIL in every row.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Final

from meshrt.sql.sqlite import operands
from meshrt.sql.sqlite.operands import (
    Comparison,
    Node,
    Operand,
    Sources,
    column_name,
    items,
    result_rows,
)
from meshrt.sql.sqlite.parameter_types import MISMATCH, ParameterTypeError
from meshrt.sql.sqlite.schema import Storage, storage_of
from meshrt.sql.sqlite.statement_scanner import numbered_tokens

CURRENT_TIME: Final = re.compile("current_timestamp|'now'", re.IGNORECASE)
"""A pattern that occurs in every statement which compares a value with the current time."""

# The date functions round to milliseconds, so the fraction of the second is converted separately.
_MICROSECONDS: Final = (
    " (strftime('%s', substr({0}, 1, 19) || ltrim(substr({0}, 20), '.0123456789')) * 1000000"
    " + CAST(round(('0' || substr({0}, 20, 7)) * 1000000) AS INTEGER)) "
)
_CHECKED: Final = (
    f" coalesce(CASE WHEN ({{0}}) GLOB '????-*' THEN {_MICROSECONDS} END,"
    f" CASE WHEN ({{0}}) NOTNULL THEN {MISMATCH}() END) "
)

_NOW: Final = "current_timestamp"
_CHOICES: Final = ("min", "max", "nullif")
_UPPER_LIMITS: Final = ("<", "<=", "=", "==")
_LOWER_LIMITS: Final = (">", ">=", "=", "==")


def compare_instants(sql: str, instants: tuple[tuple[str, bool], ...], is_canonical: bool) -> str:
    """Return a statement that compares timestamps by their instants.

    Args:
        sql: A query, INSERT, UPDATE or DELETE.
        instants: The placeholder of each DateTime, such as `?2`, and whether its year is one that
            SQLite supports.
        is_canonical: Whether Mesh wrote all columns, so that they have a `T` and no offset.

    Raises:
        ParameterTypeError: SQLite cannot compare or cast a DateTime.
    """
    tokens = numbered_tokens(sql)
    sequences = operands.parse(tokens)
    rewriter = _Rewriter(tokens.copy(), Sources(sequences, ()), dict(instants), is_canonical)
    # An operand is copied after the comparisons inside it have been rewritten.
    for nodes in reversed(sequences):
        rewriter.rewrite_calls(nodes)
        rewriter.rewrite_comparisons(nodes)
    return sql if rewriter.output == tokens else "".join(rewriter.output)


@dataclass(slots=True)
class _Rewriter:
    output: list[str]
    sources: Sources
    instants: dict[str, bool]
    is_canonical: bool

    def rewrite_calls(self, nodes: list[Node]) -> None:
        for name, parentheses in pairwise(nodes):
            if name.word == "cast":
                parts = [part for _, part in operands.split(parentheses.children, "::")]
                storage = storage_of(self._text(parts[-1])) if parts[-1] else Storage.TEXT
                if storage is Storage.OTHER and self._is_instant(parts[0]):
                    raise ParameterTypeError(
                        "SQLite would cast a time to its year: remove the CAST"
                    )
            arguments = items([parentheses]) if name.word in _CHOICES else []
            if len(arguments) > 1 and all(arguments) and any(map(self._is_instant, arguments)):
                texts = [*map(self._text, arguments)]
                keys = [*map(self._microseconds, texts)]
                arms = (f"WHEN {key} THEN {text}" for key, text in zip(keys, texts, strict=True))
                choice = f" CASE {name.word}({','.join(keys)}) {' '.join(arms)} END "
                self._replace([name, parentheses], choice)

    def rewrite_comparisons(self, nodes: list[Node]) -> None:
        by_left: dict[int, list[Comparison]] = {}
        for each in filter(_compares_values, operands.comparisons(nodes)):
            by_left.setdefault(each.left[0].start, []).append(each)
        searches: list[tuple[Sequence[Node], str]] = []
        for group in by_left.values():
            left = group[0].left
            if not any(map(self._is_instant, (left, *(each.right for each in group)))):
                continue
            for each in group:
                searches += ((each.extent, search) for search in self._searches(each))
                right = self._text(each.right)
                if each.operator == "in" and not (each.is_item or each.is_part):
                    key = self._microseconds("v")
                    right = f"(WITH mesh_rows (v) AS {right} SELECT {key} FROM mesh_rows)"
                else:
                    right = self._microseconds(right)
                self._replace(each.right, right)
            self._replace(left, self._microseconds(self._text(left)))
        for extent, search in searches:
            self.output[extent[0].start] = f" ({search} AND {self.output[extent[0].start]}"
            self.output[extent[-1].stop - 1] += ") "

    def _searches(self, comparison: Comparison) -> Iterator[str]:
        """Yield the conditions on a column that follow from a comparison, and can use an index."""
        for column, instant, is_upper in _limits(comparison):
            if (name := column_name(column)) not in ("", _NOW) and self._is_instant(instant):
                value, time = self._text(column), self._text(instant)
                narrow = f"{value} {_limit(time, is_upper, True)}"
                if self.is_canonical and name not in self.sources.aliases:
                    yield narrow
                else:
                    # This rejects most rows in the wide range before their conversion.
                    yield f"({narrow} OR {value} NOT GLOB '??????????T??:??:*Z')"
                    yield f"{value} {_limit(time, is_upper, False)}"

    def _is_instant(self, operand: Operand) -> bool:
        for result in self.sources.results(operand):
            words = [node.word for node in result]
            if words == ["datetime", "("]:
                words = [n.word.replace("'now'", _NOW) for n in result[1].children[:1]]
            if len(words) == 1 and (words[0] == _NOW or words[0] in self.instants):
                if not self.instants.get(words[0], True):
                    raise ParameterTypeError("SQLite compares only times in the years 1 to 9999")
                return True
        return False

    def _microseconds(self, text: str) -> str:
        # Without the check, SQLite evaluates a parameter only once.
        return (_MICROSECONDS if text in self.instants else _CHECKED).format(text)

    def _text(self, operand: Operand) -> str:
        return "".join(self.output[operand[0].start : operand[-1].stop])

    def _replace(self, operand: Operand, text: str) -> None:
        start, stop = operand[0].start, operand[-1].stop
        self.output[start:stop] = [text, *[""] * (stop - start - 1)]


def _compares_values(comparison: Comparison) -> bool:
    """Return whether the result is a truth value, and the left operand is not one itself."""
    operator, left, right, *_ = comparison
    is_chained = any(node.word in operands.COMPARISONS for node in left)
    is_empty = operator == "in" and items(right) == [[]]
    return bool(left and right) and operator != "nullif" and not (is_chained or is_empty)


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
