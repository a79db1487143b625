"""The comparison and storage of timestamps in SQLite.

SQLite stores a timestamp as text in one of several forms (https://sqlite.org/lang_datefunc.html).
`2026-01-01 23:00:00`, which `CURRENT_TIMESTAMP` writes, sorts before `2026-01-01T01:00:00.000Z`.
A statement is therefore rewritten in two ways:

* A stored timestamp gets the form of its column, so that ORDER BY and UNIQUE can use the text.
  A sorted value that combines columns of both forms gets one of them.
* Compared timestamps of different forms become *keys*: the time in UTC, in one form. An added
  condition on the text of a column lets SQLite use the column's index.

The conversion is SQL, because a Python function would wait for the GIL in every row.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import pairwise
from typing import Final, NamedTuple

from meshrt.sql.fragment import identifier
from meshrt.sql.sqlite import operands
from meshrt.sql.sqlite.numbers import Uses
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
from meshrt.sql.sqlite.time_columns import (
    ISO,
    NATIVE,
    NUMBER,
    UNKNOWN,
    Column,
    Form,
    form_of,
    form_of_call,
)
from meshrt.sql.sqlite.writes import Write, write_of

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
_KEY_TO_ISO: Final = "replace({} || 'Z', '000Z', 'Z')"
_ISO_TO_NATIVE: Final = " replace(rtrim(replace({}, '.000Z', ''), 'Z'), 'T', ' ') "

_DATE: Final = "0000-00-00"
_NOW: Final = "current_timestamp"
_COMPOUNDS: Final = ("union", "except", "intersect")
_SORTS: Final = frozenset((*_COMPOUNDS, "order", "group", "distinct", "min", "max"))
_AFTER_UNNAMED: Final = (*_COMPOUNDS, ",", ";", "from", "where", "order", "limit")
_CHOICES: Final = ("min", "max", "nullif")
_UPPER_LIMITS: Final = ("<", "<=", "=", "==")
_LOWER_LIMITS: Final = (">", ">=", "=", "==")


class Times(NamedTuple):
    """The timestamps that one execution of a statement can meet.

    Attributes:
        instants: The placeholder of each DateTime, such as `?2`, and whether SQLite has its year.
        parameters: The placeholder and the form of each String that is a timestamp.
        columns: Each timestamp column, with its form.
        is_canonical: Whether Mesh wrote all columns, so that they have a `T` and no offset.
    """

    instants: tuple[tuple[str, bool], ...]
    parameters: tuple[tuple[str, Form], ...]
    columns: tuple[tuple[Column, Form], ...]
    is_canonical: bool


def rewrite_times(sql: str, uses: Uses, times: Times) -> tuple[str, list[Column]]:
    """Return the statement to execute, and the columns that it fills first or converts for.

    Raises:
        ParameterTypeError: SQLite cannot compare or cast a DateTime.
    """
    tokens = numbered_tokens(sql)
    sequences = operands.parse(tokens)
    rewriter = _Rewriter(tokens, Sources(sequences, uses.column_storages), uses, times)
    # An operand is copied after the comparisons inside it have been rewritten.
    for nodes in reversed(sequences):
        rewriter.rewrite_sorted_values(nodes)
        rewriter.rewrite_calls(nodes)
        for keyword, part in operands.split(nodes, "conflict", "do"):
            # The target of ON CONFLICT must have the text of its partial index.
            if keyword != "conflict" or [node.word for node in part[:2]] != ["(", "where"]:
                rewriter.rewrite_comparisons(part)
        # The values of an INSERT get the forms of their columns instead.
        if uses.names.keys() & _SORTS and all(node.word != "into" for node in nodes):
            rewriter.rewrite_merged_values(nodes)
    write = write_of(sequences[0])
    chosen = rewriter.rewrite_write(write) if write else {}
    return sql if rewriter.output == tokens else "".join(rewriter.output), [*chosen]


class _Rewriter:
    def __init__(self, tokens: list[str], sources: Sources, uses: Uses, times: Times) -> None:
        self.tokens = tokens
        self.output = tokens.copy()
        self.sources = sources
        self.uses = uses
        self.instants = dict(times.instants)
        self.parameters = dict(times.parameters) | {
            name: ISO for name, fits in times.instants if fits
        }
        self.columns = dict(times.columns)
        self.is_canonical = times.is_canonical
        words = (
            token.lower().strip('"`[]') for token in tokens if token.lower() not in (" ", "as")
        )
        # These include each table with its alias.
        self.neighbours = set(pairwise(words))

    def rewrite_write(self, write: Write) -> dict[Column, Form]:
        """Convert the stored values and defaults that would add a second form to their column."""
        chosen: dict[Column, Form] = {}
        columns = {
            column.name.lower(): column
            for column in reversed(self.columns)
            if column.table.lower() == write.table
            and write.database in ("", column.database.lower())
        }

        def stored(column: Column, text: str, forms: list[Form]) -> str:
            for form in filter(_separator, forms):
                target = self.columns[column] or chosen.setdefault(column, form)
                if _separator(target) not in ("", _separator(form)):
                    chosen[column] = target
                    return self._converted(text, _separator(target))
            return text

        # An UPDATE of all rows can change the form of a column.
        is_total = not write.source and all(n.word not in ("where", "limit") for n in write.nodes)
        for name, value in write.values(self.uses.tables.get(write.table, ())):
            if name in columns and value and not (is_total and form_of_call(self._original(value))):
                column, forms = columns[name], self._forms(value)
                is_computed = not forms and (value[1:] or value[0].children or column_name(value))
                forms = (
                    [ISO, NATIVE]
                    if is_computed and self.columns[column] and not is_total
                    else forms
                )
                if (text := stored(column, self._text(value), forms)) != self._text(value):
                    self._replace(value, text)
        has_no_values = [node.word for node in write.source[:1]] == ["default"]
        listed = [*map(column_name, write.listed)]
        defaults = {
            identifier(column.name): text
            for name, column in columns.items()
            if (listed or has_no_values) and name not in listed
            if (text := stored(column, column.default, [form_of_call(column.default)]))
            != column.default
        }
        names, values = ", ".join(defaults), ", ".join(defaults.values())
        if defaults and has_no_values:
            self._replace(write.source[:2], f"({names}) VALUES ({values})")
        elif defaults and write.listed[-1]:
            self.output[write.listed[-1][-1].stop - 1] += f", {names}"
            for last in write.row_ends():
                self.output[last.stop - 1] += f", {values}"
        return chosen

    def rewrite_merged_values(self, nodes: list[Node]) -> None:
        """Convert the values that combine two forms, such as a `coalesce` or a UNION, to one."""
        rows = result_rows([Node("(", 0, 0, nodes)])
        following = {node.stop: after.word for node, after in pairwise([*nodes, Node(";", 0, 0)])}
        groups = [[*filter(None, column)] for column in zip(*rows, strict=False)]
        for values in (g for g in groups if g and (g[1:] or not column_name(g[0]))):
            for value in values if self._are_mixed(values) else ():
                self._convert(value, "T")
                if following.get(value[-1].stop) in _AFTER_UNNAMED:
                    name = self._original(value[-1:] if column_name(value) else value)
                    alias = name if column_name(value) else identifier(name)
                    self.output[value[0].start] += f"AS {alias} "

    def rewrite_sorted_values(self, nodes: list[Node]) -> None:
        for value in filter(None, operands.orderings(nodes)):
            if value[0].word in ("min", "max") and len(items(value[1:])) == 1:
                value = [n for n in value[1].children if n.word not in ("distinct", "all")]
            is_call = bool(value) and value[0].word in _CHOICES
            if not (is_call or column_name(value)) and self._are_mixed([value]):
                self._convert(value, "T")

    def _are_mixed(self, values: list[Operand]) -> bool:
        return {_separator(form) for value in values for form in self._forms(value)} >= {"T", " "}

    def _convert(self, value: Operand, separator: str) -> None:
        self._replace(value, self._converted(self._text(value), separator))

    def _converted(self, text: str, separator: str) -> str:
        iso = text if text in self.instants else _KEY_TO_ISO.format(_key(text))
        converted = iso if separator == "T" else _ISO_TO_NATIVE.format(iso)
        other = f"substr({text}, 11, 1) = '{' ' if separator == 'T' else 'T'}'"
        return f" coalesce(CASE WHEN {other} THEN {converted} END, {text}) "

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
            if len(arguments) > 1 and all(arguments) and (convert := self._conversion(arguments)):
                texts = [*map(self._text, arguments)]
                keys = [*map(convert, texts)]
                if self._are_mixed(arguments):
                    texts = [self._converted(text, "T") for text in texts]
                arms = (f"WHEN {key} THEN {text}" for key, text in zip(keys, texts, strict=True))
                choice = f" CASE {name.word}({','.join(keys)}) {' '.join(arms)} END "
                self._replace([name, parentheses], choice)

    def rewrite_comparisons(self, nodes: list[Node]) -> None:
        by_left: dict[int, list[Comparison]] = {}
        for each in filter(_compares_values, operands.comparisons(nodes)):
            by_left.setdefault(each.left[0].start, []).append(each)
        searches: list[tuple[Sequence[Node], str, str]] = []
        for group in by_left.values():
            left = group[0].left
            convert = self._conversion([left, *(each.right for each in group)])
            # The text of a date sorts before both forms of all its times.
            is_date = group[0].operator in ("<", ">=") and self._forms(group[0].right) == [_DATE]
            if convert is None or (is_date and all(map(_separator, self._forms(left)))):
                continue
            for each in group:
                searches += ((each.extent, *search) for search in self._searches(each))
                right = self._text(each.right)
                if each.operator == "in" and not (each.is_item or each.is_part):
                    key = convert("v")
                    right = f"(WITH mesh_rows (v) AS {right} SELECT {key} FROM mesh_rows)"
                else:
                    right = convert(right)
                self._replace(each.right, right)
            self._replace(left, convert(self._text(left)))
        for extent, before, after in searches:
            self.output[extent[0].start] = f" ({before} AND {self.output[extent[0].start]}"
            self.output[extent[-1].stop - 1] += f" AND {after}) "

    def _conversion(self, compared: list[Operand]) -> Callable[[str], str] | None:
        """Return the function that converts each operand, or None if SQLite can compare them."""
        if any(map(self._is_instant, compared)):
            # A literal, as in `coalesce(at, 0)`, is meant to be before or after all times.
            results = (r for each in compared for r in self.sources.results(each) if r is not each)
            literals = [self._original(r) for r in results if r[0].word[0] in "'0" and not r[1:]]
            return partial(self._checked_key, literals=", ".join(literals))
        times = [*filter(None, map(self._forms, compared))]
        forms = {form for each in times for form in each}
        # Beside a TEXT column or each other, Strings are text.
        is_typed = any(self._forms(operand, with_strings=False) for operand in compared)
        if (
            len(times) < max(2, sum(each[0].word != "null" for each in compared))
            or len(forms) < 2
            or not is_typed
            or (NUMBER in forms and all({NUMBER, UNKNOWN} & {*each} for each in times))
        ):
            return None
        return self._checked_key if NUMBER in forms else lambda v: f" coalesce({_key(v)}, {v}) "

    def _searches(self, comparison: Comparison) -> Iterator[tuple[str, str]]:
        """Yield the conditions on a column that follow from a comparison, in pairs.

        The first one rejects most rows before their conversion. The second one can use an index,
        and follows the comparison, which thus checks every value that SQLite reads.
        """
        for column, instant, is_upper in _limits(comparison):
            if (name := column_name(column)) in ("", _NOW) or not self._forms(instant):
                continue
            value, time = self._text(column), self._text(instant)
            narrow, wide = (f"{value} {_limit(time, is_upper, each)}" for each in (True, False))
            is_stored = name not in self.sources.aliases
            if self.is_canonical and is_stored:
                yield "1", narrow
                continue
            is_text = is_stored and self.uses.column_storages.get(name) == {Storage.TEXT}
            if not (is_upper or is_text or all(map(_separator, self._forms(column) or [UNKNOWN]))):
                # Numbers sort before all text, and the comparison must reject them.
                wide = f"({wide} OR unlikely({value} < ''))"
            yield f"({narrow} OR {value} NOT GLOB '??????????T??:??:*Z')", wide

    def _forms(self, operand: Operand, *, with_strings: bool = True) -> list[Form]:
        """Return the forms of the timestamps that an operand can be."""
        forms: list[Form] = []
        for result in self.sources.results(operand):
            words, name = [node.word for node in result], column_name(result)
            if words[1:] in ([], ["("]) and (form := form_of_call(self._original(result))):
                forms.append(form)
            elif name:
                named = [column for column in self.columns if column.name.lower() == name]
                alias = column_name(result[-3:-2])
                qualified = [
                    column
                    for column in named
                    if column.table.lower() == alias
                    or (column.table.lower(), alias) in self.neighbours
                ]
                forms += (self.columns[column] for column in qualified or named)
            elif len(words) == 1 and with_strings:
                form = self.parameters.get(words[0]) or form_of(words[0].strip("'").upper())
                forms += [form] * bool(form)
        return forms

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

    def _checked_key(self, text: str, literals: str = "") -> str:
        # Without the check, SQLite evaluates a parameter only once.
        if text in self.instants:
            return _key(text)
        kept = f"WHEN ({text}) IN ({literals}) THEN {text}" * bool(literals)
        return f" coalesce({_key(text)}, CASE {kept} WHEN ({text}) NOTNULL THEN {MISMATCH}() END) "

    def _original(self, operand: Operand) -> str:
        return "".join(self.tokens[operand[0].start : operand[-1].stop])

    def _text(self, operand: Operand) -> str:
        return "".join(self.output[operand[0].start : operand[-1].stop])

    def _replace(self, operand: Operand, text: str) -> None:
        start, stop = operand[0].start, operand[-1].stop
        self.output[start:stop] = [text, *[""] * (stop - start - 1)]


def _key(value: str) -> str:
    """Return the SQL for the key of a timestamp, which is NULL for any other value."""
    is_column = "(" not in value and "?" not in value
    return f" CASE {_USUAL_FORMS * is_column}{_ANY_FORM} END ".format(value)


def _separator(form: Form) -> str:
    return form[10:11]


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
    return f">= coalesce(strftime('%Y-%m-%d{separator}%H:%M:%S', {instant}, '-{margin}'), '')"
