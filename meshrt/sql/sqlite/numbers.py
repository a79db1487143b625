"""Exact storage of numeric parameters in SQLite.

Parameters are strings, which SQLite converts when they meet a column of numeric affinity
(https://sqlite.org/datatype3.html). That conversion can change a value without an error:

* It is not correctly rounded. `0.390514` becomes a float adjacent to the correct value.
* It rounds a Decimal that has more digits than a float.

Binding every number as a float would damage those that go into text columns, and SQLite does not
report which column a parameter belongs to. So for the few parameters that the conversion would
change, this module searches the statement for the column.
"""

from __future__ import annotations

import re
import sqlite3
from collections.abc import Sequence
from decimal import Decimal
from math import isinf
from typing import Any, Final

from meshrt.sql.sqlite.statement_scanner import tokens
from meshrt.values.number import parse_int

_NUMBER: Final = re.compile(
    r"[+-]?(?:(?:[0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:[eE][+-]?[0-9]{1,9})?|[iI]nf)"
)

# The tokens that may appear between a column and a parameter in an assignment or comparison.
_LINKS: Final = frozenset(("=", "<", ">", "!", "is", "not", "in", "between"))

# A parameter that is a whole item of a list.
_BARE_PARAMETER: Final = [[before, "?", after] for before in "(," for after in ",)"]


class InexactNumber(Exception):
    """A column would round a parameter."""


def as_number(value: object) -> int | float | None:
    """Return the number that a parameter spells, or None."""
    if type(value) is not str or not _NUMBER.fullmatch(value):
        return None
    integer = parse_int(value)
    return float(value) if integer is None else integer


def exact_numbers(connection: sqlite3.Connection, sql: str, values: list[Any]) -> None:
    """Replace each string in `values` that SQLite would convert inexactly with the correct float.

    Raises `InexactNumber` if the statement would store a number in a NUMERIC or INTEGER column that
    neither a float nor a 64-bit integer can hold. Costs a query for each parameter with a fraction.
    """
    uses = None
    for index, text in enumerate(values):
        if not isinstance(number := as_number(text), float):
            continue
        fits = _fits(text, number)
        if fits and _cast_to_real(connection, text) == number:
            continue
        uses = uses or _Uses(connection, sql)
        column_uses = uses.of(index + 1)
        for column, affinity, stored in column_uses:
            if (
                stored
                and not fits
                and (affinity == "NUMERIC" or (affinity == "REAL" and isinf(number)))
            ):
                raise InexactNumber(
                    f"SQLite would round the value for column {column}, which holds 15 to 17 "
                    "digits: round it first, or declare the column as TEXT"
                )
        if column_uses and all(affinity != "TEXT" for _, affinity, _ in column_uses):
            values[index] = number


def _fits(text: str, number: float) -> bool:
    """Return whether a NUMERIC column that holds `number` reads as the value of `text`."""
    # The column turns a whole float into an integer, which may show other digits.
    is_integer = number.is_integer() and abs(number) < 2**63
    return Decimal(int(number) if is_integer else repr(number)) == Decimal(text)


def _cast_to_real(connection: sqlite3.Connection, text: str) -> Any:
    return connection.execute("SELECT CAST(? AS REAL)", (text,)).fetchall()[0][0]


def _affinity(declared: str) -> str:
    """Return the affinity of a declared type. REAL and NUMERIC convert strings, and TEXT does
    not.
    """
    declared = declared.upper()
    if "INT" in declared:
        return "NUMERIC"
    if declared in ("", "ANY") or re.search("CHAR|CLOB|TEXT|BLOB", declared):
        return "TEXT"
    return "REAL" if re.search("REAL|FLOA|DOUB", declared) else "NUMERIC"


class _Uses:
    """The columns that the parameters of a statement meet.

    It recognizes `INSERT … VALUES (?)`, `column = ?` and other comparisons, `column IN (?, ?)`,
    `column BETWEEN ? AND ?` and `CAST(? AS type)`.
    """

    def __init__(self, connection: sqlite3.Connection, sql: str) -> None:
        self._connection = connection
        self._words, self._places = tokens(sql)
        self._tables: dict[str, dict[str, str]] = {}
        self._inserted = self._insert_targets()
        self._assignments = self._assigned_places()
        self._list_starts: dict[int, int] = {}
        for at in range(2, len(self._words)):
            if self._words[at - 2 : at] == ["?", ","]:
                self._list_starts[at] = self._list_starts.get(at - 2, at - 2)
        pairs = zip(self._words, self._words[1:], strict=False)
        sources = ("from", "join", "update", "into", ",", ".")
        self._names = {name for before, name in pairs if before in sources and name != "?"}

    def of(self, number: int) -> list[tuple[str, str, bool]]:
        """Return the column, its affinity and whether it stores the value, for each use of a
        parameter. An unrecognized use counts as TEXT."""
        return [self._use(at) for at in self._places.get(number, ())]

    def _use(self, at: int) -> tuple[str, str, bool]:
        words = self._words
        if at in self._inserted:
            return (*self._inserted[at], True)
        if words[at - 2 : at] == ["cast", "("] and words[at + 1 : at + 2] == ["as"]:
            return "", _affinity("".join(words[at + 2 : at + 3])), False
        name = "" if words[at + 1 : at + 2] == ["|"] else self._column_before(at)
        affinities = {self._columns(table).get(name) for table in self._names} - {None}
        if not affinities or "TEXT" in affinities:
            return name, "TEXT", False
        return name, "REAL" if "REAL" in affinities else "NUMERIC", at in self._assignments

    def _column_before(self, at: int) -> str:
        """Return the name on the left of the operator whose right operand is at `at`."""
        words = self._words
        if words[at - 3 : at] == ["between", "?", "and"]:
            at -= 2
        at = self._list_starts.get(at, at)
        if words[at - 2 : at] == ["in", "("]:
            at -= 1
        start = at
        while at > 0 and words[at - 1] in _LINKS:
            at -= 1
        return words[at - 1] if 0 < at < start else ""

    def _assigned_places(self) -> set[int]:
        """Return the positions of the right sides in SET clauses."""
        positions, setting = set(), False
        for at, word in enumerate(self._words):
            if word in ("set", "where", "returning"):
                setting = word == "set"
            if setting and word in ("set", ",") and self._words[at + 2 : at + 3] == ["="]:
                positions.add(at + 3)
        return positions

    def _insert_targets(self) -> dict[int, tuple[str, str]]:
        """Return the column and its affinity for the position of each lone parameter in VALUES."""
        words = self._words
        if "into" not in words or "values" not in words[words.index("into") :]:
            return {}
        start = words.index("into") + 1
        stop = words.index("values", start)
        head = words[start:stop]
        if not head or "select" in head:
            return {}
        columns = self._columns(head[2] if head[1:2] == ["."] and head[2:] else head[0])
        names = head[head.index("(") + 1 :: 2] if "(" in head else list(columns)
        targets, depth, position = {}, 0, 0
        for at in range(stop + 1, len(words)):
            word = words[at]
            depth += (word == "(") - (word == ")")
            if depth == 0:
                if word not in (",", ")"):
                    break
                position = 0
            elif depth == 1 and word == ",":
                position += 1
            elif depth == 1 and position < len(names) and words[at - 1 : at + 2] in _BARE_PARAMETER:
                targets[at] = names[position], columns.get(names[position], "TEXT")
        return targets

    def _columns(self, table: str) -> dict[str, str]:
        """Return the affinities of a table's columns, or nothing if there is no such table."""
        if table not in self._tables:
            rows: Sequence[Any] = self._connection.execute(
                "SELECT name, type FROM pragma_table_info(?)", (table,)
            ).fetchall()
            self._tables[table] = {name.lower(): _affinity(type_) for name, type_ in rows}
        return self._tables[table]
