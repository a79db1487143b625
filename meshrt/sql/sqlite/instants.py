"""The comparison of timestamps in SQLite.

SQLite stores a timestamp as text in one of several forms (https://sqlite.org/lang_datefunc.html).
`2026-01-01 23:00:00`, which `CURRENT_TIMESTAMP` writes, sorts before `2026-01-01T01:00:00.000Z`.
The rewritten statement therefore converts both operands to a *key*: the time in UTC, in one form.
An added condition on the text of a column lets it use the column's index.

The conversion is SQL, because a Python function would wait for the GIL in every row.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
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

TIMESTAMP: Final = re.compile(r"\d{4}-\d\d-\d\d(?:[T ]\d\d:[\d:.]+(?:Z|[+-]\d\d:\d\d)?)?")
"""The text of a timestamp."""

OR_NUMBER: Final = " OR unlikely({} < '')"
"""The part of a search that finds the numbers in a column, so that the comparison rejects them."""

# The date functions round to milliseconds, so the fraction of the second is converted separately.
_ANY_FORM: Final = (
    "WHEN ({0}) GLOB '????-*' THEN"
    " strftime('%Y-%m-%dT%H:%M:%S', substr({0}, 1, 19) || ltrim(substr({0}, 20), '.0123456789'))"
    " || substr(printf('%.6f', '0' || substr({0}, 20, 7)), 2)"
)
_USUAL_FORMS: Final = (
    "WHEN {0} GLOB '????-??-??T??:??:??.???Z' THEN substr({0}, 1, 23) || '000' "
    "WHEN {0} GLOB '????-??-?? ??:??:??' THEN replace({0}, ' ', 'T') || '.000000' "
)

_EQUALITIES: Final = ("=", "==", "<>", "!=", "is", "in", "when")
_NOW: Final = "current_timestamp"
_CHOICES: Final = ("min", "max", "nullif")
_UPPER_LIMITS: Final = ("<", "<=", "=", "==")
_LOWER_LIMITS: Final = (">", ">=", "=", "==")


@dataclass(frozen=True, slots=True)
class TimeParameters:
    """The placeholders of the timestamps among a statement's parameters, such as `?2`.

    Attributes:
        instants: Those of the DateTimes.
        texts: Those whose text SQLite reads as a timestamp, which excludes the years after 9999.
    """

    instants: Container[str]
    texts: Container[str]


def time_key(value: str) -> str:
    """Return the SQL for the key of a timestamp: 26 characters, or NULL for any other value."""
    is_column = "(" not in value and "?" not in value
    return f" CASE {_USUAL_FORMS * is_column}{_ANY_FORM} END ".format(value)


def sort_key(value: str) -> str:
    """Return the SQL for the key of a timestamp, which leaves any other value unchanged."""
    return f" coalesce({time_key(value)}, {value}) "


class Editor:
    """A statement whose operands can be replaced. `columns` has the storages of each name."""

    def __init__(self, sql: str, columns: Mapping[str, set[Storage]]) -> None:
        self._sql = sql
        self.columns = columns
        self.tokens = numbered_tokens(sql)
        self.output = self.tokens.copy()
        self.sequences = operands.parse(self.tokens)
        self.sources = Sources(self.sequences, columns)

    def sql(self) -> str:
        """Return the statement with all replacements."""
        return self._sql if self.output == self.tokens else "".join(self.output)

    def text(self, operand: Sequence[Node]) -> str:
        """Return the current text of an operand, which must not be empty."""
        return "".join(self.output[operand[0].start : operand[-1].stop])

    def replace(self, operand: Sequence[Node], text: str) -> None:
        """Replace an operand. Its parts have no text afterwards."""
        start, stop = operand[0].start, operand[-1].stop
        self.output[start:stop] = [text, *[""] * (stop - start - 1)]

    def enclose(self, before: str, operand: Sequence[Node], after: str) -> None:
        """Insert text around an operand."""
        self.output[operand[0].start] = before + self.output[operand[0].start]
        self.output[operand[-1].stop - 1] += after

    def is_stored_time(self, operand: Operand) -> bool:
        """Return whether an operand can be the value of a timestamp column, and has no COLLATE."""
        return all(node.word != "collate" for node in operand) and any(
            Storage.TIME in self.columns.get(column_name(result), ())
            for result in self.sources.results(operand)
        )


def compare_instants(editor: Editor, parameters: TimeParameters, is_canonical: bool) -> str:
    """Return a statement that compares timestamps by their instants.

    Args:
        editor: A query, INSERT, UPDATE or DELETE.
        parameters: Its timestamp parameters.
        is_canonical: Whether Mesh wrote all columns, so that they have a `T` and no offset.

    Raises:
        ParameterTypeError: SQLite cannot compare or cast a DateTime.
    """
    rewriter = _Rewriter(editor, parameters, is_canonical)
    # An operand is copied after the comparisons inside it have been rewritten.
    for nodes in reversed(editor.sequences):
        rewriter.rewrite_calls(nodes)
        for keyword, part in operands.split(nodes, "conflict", "do"):
            # The target of ON CONFLICT must have the text of its partial index.
            if keyword != "conflict" or [node.word for node in part[:2]] != ["(", "where"]:
                rewriter.rewrite_comparisons(part)
    return editor.sql()


@dataclass(slots=True)
class _Rewriter:
    editor: Editor
    parameters: TimeParameters
    is_canonical: bool

    def rewrite_calls(self, nodes: list[Node]) -> None:
        editor = self.editor
        for name, parentheses in pairwise(nodes):
            if name.word == "cast":
                parts = [part for _, part in operands.split(parentheses.children, "::")]
                storage = storage_of(editor.text(parts[-1])) if parts[-1] else Storage.TEXT
                if storage in (Storage.TIME, Storage.OTHER) and self._is_instant(parts[0]):
                    raise ParameterTypeError(
                        "SQLite would cast a time to its year: remove the CAST"
                    )
            arguments = items([parentheses]) if name.word in _CHOICES else []
            if len(arguments) > 1 and all(arguments) and (key := self._key_for(arguments)):
                texts = [*map(editor.text, arguments)]
                keys = [*map(key, texts)]
                arms = (f"WHEN {key} THEN {text}" for key, text in zip(keys, texts, strict=True))
                choice = f" CASE {name.word}({','.join(keys)}) {' '.join(arms)} END "
                editor.replace([name, parentheses], choice)

    def rewrite_comparisons(self, nodes: list[Node]) -> None:
        editor = self.editor
        by_left: dict[int, list[Comparison]] = {}
        for each in filter(_compares_values, operands.comparisons(nodes)):
            by_left.setdefault(each.left[0].start, []).append(each)
        searches: list[tuple[Sequence[Node], str]] = []
        for group in by_left.values():
            left = group[0].left
            key = self._key_for([left, *(each.right for each in group)])
            if key is None or (key is sort_key and any(map(self._is_join, group))):
                continue
            first = key(editor.text(left))
            if key is sort_key:
                differs = f"(({editor.text(left)}) < '') <> (({editor.text(group[0].right)}) < '')"
                first = f" CASE WHEN {differs} THEN {MISMATCH}() ELSE {first} END "
            for each in group:
                searches += ((each.extent, search) for search in self._searches(each))
                right = editor.text(each.right)
                if each.operator == "in" and not (each.is_item or each.is_part):
                    right = f"(WITH mesh_rows (v) AS {right} SELECT {key('v')} FROM mesh_rows)"
                else:
                    right = key(right)
                editor.replace(each.right, right)
            editor.replace(left, first)
        for extent, search in searches:
            # The comparison comes first, so that it checks every value that SQLite reads.
            editor.enclose(" (", extent, f" AND {search}) ")

    def _key_for(self, compared: list[Operand]) -> Callable[[str], str] | None:
        """Return the conversion for operands that are timestamps, or else None."""
        if any(map(self._is_instant, compared)):
            return self._checked_key
        # Two timestamp columns may both hold numbers.
        is_stored = any(map(self.editor.is_stored_time, compared))
        return sort_key if is_stored and sum(map(self._is_time, compared)) > 1 else None

    def _checked_key(self, value: str) -> str:
        # Without the check, SQLite evaluates a parameter only once.
        if value in self.parameters.instants:
            return time_key(value)
        return f" coalesce({time_key(value)}, CASE WHEN ({value}) NOTNULL THEN {MISMATCH}() END) "

    def _is_join(self, comparison: Comparison) -> bool:
        """Return whether a comparison matches the values of two rows, as a foreign key does."""
        sides = comparison.left, comparison.right
        tables = {side[0].word if column_name(side) and side[1:] else "" for side in sides}
        return (
            comparison.operator in _EQUALITIES
            and all(map(self.editor.is_stored_time, sides))
            and (len(tables) > 1 or any(result_rows([node]) for node in comparison.extent))
        )

    def _searches(self, comparison: Comparison) -> Iterator[str]:
        """Yield the conditions on a column that follow from a comparison, and can use an index."""
        editor = self.editor
        for column, time, is_upper in _limits(comparison):
            if (name := column_name(column)) not in ("", _NOW) and self._is_time(time):
                is_alias, value = name in editor.sources.aliases, editor.text(column)
                is_canonical = self.is_canonical and not is_alias
                is_text = is_canonical or (
                    editor.columns.get(name) == {Storage.TEXT} and not is_alias
                )
                numbers = "" if is_upper or is_text else OR_NUMBER.format(value)
                yield f"({value} {text_limit(editor.text(time), is_upper, is_canonical)}{numbers})"

    def _is_instant(self, operand: Operand) -> bool:
        """Return whether an operand can be a DateTime or the current time."""
        for result in self.editor.sources.results(operand):
            words = [node.word for node in result]
            if words == ["datetime", "("]:
                words = [n.word.replace("'now'", _NOW) for n in result[1].children[:1]]
            if len(words) == 1 and (words[0] == _NOW or words[0] in self.parameters.instants):
                if words[0] != _NOW and words[0] not in self.parameters.texts:
                    raise ParameterTypeError("SQLite compares only times in the years 1 to 9999")
                return True
        return False

    def _is_time(self, operand: Operand) -> bool:
        """Return whether an operand can be any kind of timestamp."""
        words = (result[0].word for result in self.editor.sources.results(operand))
        return self.editor.is_stored_time(operand) or any(
            word in (_NOW, "datetime")
            or word in self.parameters.texts
            or TIMESTAMP.fullmatch(word.strip("'").upper())
            for word in words
        )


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


def text_limit(instant: str, is_upper: bool, is_canonical: bool) -> str:
    """Return a comparison that holds for every text that is not beyond `instant`."""
    # SQLite accepts offsets below 15 hours, and returns NULL outside the years 0 to 9999.
    margin, separator = ("2 seconds", "T") if is_canonical else ("15 hours", " ")
    if is_upper:
        return f"< coalesce(strftime('%Y-%m-%dT%H:%M:%S', {instant}, '+{margin}'), '~')"
    return f">= coalesce(strftime('%Y-%m-%d{separator}%H:%M:%S', {instant}, '-{margin}'), '')"
