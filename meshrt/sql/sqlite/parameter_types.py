"""The types of String parameters in the comparisons of SQLite.

PostgreSQL casts a String parameter to the type of the value it is compared with, but SQLite does
so only for a column with a type (https://sqlite.org/datatype3.html, "Affinity Of Expressions").
`sum(cents) > '5'` is therefore never true. Binding a number would break `lower(code) = '5'`, and
SQLite reports no type for an expression. So the rewritten statement chooses when it runs:

    sum(cents) > CASE WHEN typeof(sum(cents)) IN ('integer', 'real') THEN ?2 ELSE ?1 END

Here `?2` is `?1` as a number. Comparisons with columns stay unchanged, so they still use indexes.

A boolean is the number 1 or 0, and not even a column converts `'true'` to it. So a parameter that
spells a boolean gets the same choice beside any value that may be a boolean.

A parameter can also be one of several results, as in `coalesce(cents, ?) < 5`. The others are NULL
or unused when it counts, so the choice depends on their declared types. If those do not decide,
the statement is rejected.
"""

import re
from collections.abc import Sequence
from enum import IntEnum, auto
from typing import Final

from meshrt.sql.sqlite import operands
from meshrt.sql.sqlite.numbers import as_number
from meshrt.sql.sqlite.operands import Comparison, Node, Operand, column_name, result_rows
from meshrt.sql.sqlite.schema import Storage, storage_of
from meshrt.sql.sqlite.statement_scanner import numbered_tokens

BOOLEANS: Final = {"true": 1, "false": 0}

MISMATCH: Final = "mesh_type_mismatch"
"""The SQL function that fails a statement when it compares text with a number."""

# A String that starts with a letter is text, unless it starts like one of the special words.
_SPECIAL_STARTS: Final = frozenset(("tru", "fal", "inf", "Inf", "NaN"))

_ORDERINGS: Final = frozenset(("<", "<=", ">", ">=", "between"))

_NUMBER_FUNCTIONS: Final = re.compile(
    "abs|avg|ceil(ing)?|count|exists|floor|instr|julianday|length|mod|pow(er)?|random|round|sign"
    "|sqrt|sum|total|unixepoch|(dense_)?rank|row_number"
)
_TEXT_FUNCTIONS: Final = re.compile(
    "(group_)?concat|date|(date|strf)?time|format|hex|lower|printf|replace|substr(ing)?|[lr]?trim"
    "|typeof|upper"
)


class Kind(IntEnum):
    """The kind of a parameter. The first four are Strings, and are named for what they spell.

    `INTEGER` is the form in which SQLite writes an integer, which `007` and `+7` are not.
    """

    INTEGER = auto()
    NUMERAL = auto()
    BOOLEAN = auto()
    TEXT = auto()
    NUMBER = auto()
    OTHER = auto()


_CONVERTIBLE: Final = (Kind.INTEGER, Kind.NUMERAL, Kind.BOOLEAN)


class ParameterTypeError(Exception):
    """The type of a String parameter would be a guess."""


def kind_of(value: object) -> Kind:
    """Return the kind of a value that is ready for `sqlite3`."""
    if not isinstance(value, str):
        return Kind.NUMBER if isinstance(value, int | float) else Kind.OTHER
    if value >= ":" and value[:3] not in _SPECIAL_STARTS:
        return Kind.TEXT
    if value.isdigit() and value.isascii() and len(value) < 19 and value[0] != "0":
        return Kind.INTEGER
    if value in BOOLEANS:
        return Kind.BOOLEAN
    number = as_number(value)
    if number is None:
        # NaN is stored as text, and sorts after all numbers as it does in PostgreSQL.
        return Kind.OTHER if value == "NaN" else Kind.TEXT
    return Kind.INTEGER if isinstance(number, int) and str(number) == value else Kind.NUMERAL


class Rewriter:
    """The rewriting of one statement, for parameters of the given kinds.

    `columns` has the storage of each column name, for all tables that the statement may use.
    With `strict`, a BOOLEAN column stores `true` as 1.
    """

    def __init__(
        self, sql: str, kinds: Sequence[Kind], columns: dict[str, set[Storage]], strict: bool
    ) -> None:
        self._strict = strict
        self._sql = sql
        self._tokens = numbered_tokens(sql)
        self._output = self._tokens.copy()
        self._kinds = {f"?{position}": kind for position, kind in enumerate(kinds, 1)}
        self._columns = columns
        self._sequences = operands.parse(self._tokens)
        self._sources = operands.Sources(self._sequences, columns)
        self._numbers: dict[str, str] = {}

    def rewrite(self) -> tuple[str, list[int]]:
        """Return the new statement, and the index of each parameter to append as a number.

        Raises `ParameterTypeError`.
        """
        compared = [
            [*filter(_is_complete, operands.comparisons(nodes))] for nodes in self._sequences
        ]
        self._convert_results([each for comparisons in compared for each in comparisons])
        for nodes, comparisons in zip(self._sequences, compared, strict=True):
            self._convert_booleans(nodes, comparisons)
        # Inner comparisons come first, because they decide whether the copy of an operand is NULL.
        for comparisons in reversed(compared):
            self._convert_operands(comparisons)
        sql = "".join(self._output) if self._output != self._tokens else self._sql
        return sql, [int(placeholder[1:]) - 1 for placeholder in self._numbers]

    def _number(self, placeholder: str) -> str:
        """Return the placeholder for a parameter as a number."""
        position = len(self._kinds) + len(self._numbers) + 1
        return self._numbers.setdefault(placeholder, f"?{position}")

    def _kind(self, operand: Operand) -> Kind | None:
        """Return the kind of an operand that is a lone parameter, or None."""
        return self._kinds.get(operand[0].word) if len(operand) == 1 else None

    def _convert_booleans(self, nodes: list[Node], comparisons: list[Comparison]) -> None:
        """Convert the booleans that are a condition, or the new value of a BOOLEAN column."""
        # AND also occurs in BETWEEN, and WHEN also in `CASE value WHEN`.
        starts = {each.right[0].start for each in comparisons}
        values = [each for each in operands.conditions(nodes) if each[0].start not in starts]
        for name, value in operands.assignments(nodes) if self._strict else ():
            if self._columns.get(name) == {Storage.BOOLEAN}:
                values.append(value)
        for result in (result for value in values for result in self._sources.results(value)):
            if self._kind(result) is Kind.BOOLEAN:
                self._output[result[0].start] = self._number(result[0].word)

    # Parameters that are a whole operand.

    def _convert_operands(self, comparisons: list[Comparison]) -> None:
        output = self._output
        # A parameter before IN or BETWEEN has a branch for each value, because some may be NULL.
        branches: dict[int, list[str]] = {}
        searches: list[tuple[int, int, str]] = []
        for operator, left, right, is_item, is_part in comparisons:
            for parameter, other in ((left, right), (right, left)):
                if (kind := self._kind(parameter)) is None:
                    continue
                at, text = parameter[0].start, parameter[0].word
                if self._is_mismatch(kind, operator, other):
                    # The statement may never get here, as in `?1 = '' OR cents < ?1`.
                    value = "".join(output[other[0].start : other[-1].stop])
                    types = "'integer', 'real'" if kind is Kind.TEXT else "'text'"
                    branch = f"WHEN typeof({value}) IN ({types}) THEN {MISMATCH}()"
                    branches.setdefault(at, []).append(branch)
                converts = operator != "nullif" and (other is left or not is_item)
                if kind not in _CONVERTIBLE or (converts and self._is_converted_by(other, kind)):
                    continue
                number = self._number(text)
                if kind is Kind.INTEGER and parameter is right and is_item and not is_part:
                    # Unlike a choice for each row, a constant list needs no scan.
                    output[at] = f"{text}, {number}"
                    continue
                value = "".join(output[other[0].start : other[-1].stop])
                if operator == "in" and result_rows(other):
                    value = f"(WITH mesh_rows (v) AS {value} SELECT max(v) FROM mesh_rows)"
                branch = f"WHEN typeof({value}) IN ('integer', 'real') THEN {number}"
                branches.setdefault(at, []).append(branch)
                if operator == "=" and not is_part and "random" not in value.lower():
                    # An index cannot search for a value that depends on the row.
                    search = f"{value} IN ({text}, {number})"
                    searches.append((left[0].start, right[-1].stop - 1, search))
        for at, choices in branches.items():
            output[at] = f" CASE {' '.join(choices)} ELSE {output[at]} END "
        for start, last, search in searches:
            output[start] = f" ({search} AND {output[start]}"
            output[last] += ") "

    def _is_mismatch(self, kind: Kind, operator: str, other: Operand) -> bool:
        """Return whether text may be compared with a number, so that SQLite ignores the values."""
        if kind is Kind.TEXT:
            return operator in _ORDERINGS and self._types(other) == {"number"}
        is_computed = kind is Kind.NUMBER and not self._is_converted_by(other, kind)
        return is_computed and self._types(other) == {"text"}

    def _is_converted_by(self, other: Operand, kind: Kind, path: tuple[str, ...] = ()) -> bool:
        """Return whether `other` is a column that itself converts a parameter to the right type."""
        name = column_name(other)
        storages = self._columns.get(name, set())
        if not name or Storage.ANY in storages:
            return False
        if kind is Kind.BOOLEAN and not storages <= {Storage.TEXT, Storage.KEY}:
            return False
        values = () if name in path else self._sources.aliases.get(name, ())
        return all(self._is_converted_by(value, kind, (*path, name)) for value in values)

    # Parameters that are one of several results.

    def _convert_results(self, comparisons: list[Comparison]) -> None:
        groups: list[tuple[Operand, Operand]] = [
            (each, []) for nodes in self._sequences for each in operands.orderings(nodes)
        ]
        for _, left, right, *_ in comparisons:
            pairs = ((left, right), (right, left))
            groups += [pair for pair in pairs if self._may_hold_parameter(pair[0])]
        types: dict[int, set[str]] = {}
        for operand, other in groups:
            for result in self._sources.results(operand):
                kind = self._kind(result)
                if kind in _CONVERTIBLE and not self._is_converted_by(other, kind):
                    found = self._types(operand) | self._types(other)
                    types.setdefault(result[0].start, set()).update(found)
        for at, found in types.items():
            if "number" in found and "text" not in found:
                self._output[at] = self._number(self._tokens[at])
            elif "number" in found or found == {"unknown"}:
                raise ParameterTypeError(
                    f"SQLite cannot tell whether parameter {self._tokens[at][1:]} is text: pass an "
                    "Int, Float, Decimal or Bool, or write CAST(… AS TEXT) around its placeholder"
                )

    def _may_hold_parameter(self, operand: Operand) -> bool:
        name = column_name(operand)
        return name in self._sources.aliases if name else self._kind(operand) is None

    def _types(self, operand: Operand) -> set[str]:
        """Return "number", "text" or "unknown" for each result, except for Strings and NULL."""
        return {
            type_ for result in self._sources.results(operand) for type_ in self._own_types(result)
        }

    def _own_types(self, operand: Operand) -> set[str]:
        words = [node.word for node in operand]
        if (kind := self._kind(operand)) is not None or words == ["null"]:
            return {"number"} if kind is Kind.NUMBER else set()
        if name := column_name(operand):
            return {storage.type_ for storage in self._columns.get(name, {Storage.ANY})}
        if not operands.NUMBER_WORDS.isdisjoint(words):
            return {"number"}
        if "||" in words or (len(words) == 1 and words[0][0] == "'"):
            return {"text"}
        if words[0] == "cast":
            declared = operands.split(operand[-1].children, "::")[-1][1]
            return {storage_of(" ".join(node.word for node in declared)).type_}
        if words[0][0] in "0123456789." or _NUMBER_FUNCTIONS.fullmatch(words[0]):
            return {"number"}
        is_text = operands.is_one_term(words) and _TEXT_FUNCTIONS.fullmatch(words[0])
        return {"text" if is_text else "unknown"}


def _is_complete(comparison: Comparison) -> bool:
    return bool(comparison.left and comparison.right)
