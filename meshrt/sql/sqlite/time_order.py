"""The sorting of timestamp columns in SQLite: ORDER BY, `min` and `max`.

The *exact* statement sorts by the keys of `meshrt.sql.sqlite.instants`, which no index has. Most
columns hold a single form, whose text has the right order. The *optimistic* statement therefore
sorts the text, and fails if it finds a second form among the rows that can affect its result.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from itertools import pairwise
from typing import Final

from meshrt.sql.sqlite.instants import OR_NUMBER, Editor, sort_key, text_limit, time_key
from meshrt.sql.sqlite.operands import Node, Operand, column_name, items, operand_at, split
from meshrt.sql.sqlite.parameter_types import MISMATCH, ParameterTypeError
from meshrt.sql.sqlite.schema import Storage, Tables
from meshrt.sql.sqlite.selects import COMPOUNDS, Clauses, Column, clauses_of, result_columns

_SIMPLE: Final = frozenset(("select", "from", "where", "order", "limit", "offset", ";"))

# The separator and the offset of a timestamp.
_FORM: Final = "substr({0}, 11, 1) || ltrim(substr({0}, 17), ':.0123456789')"

_OR_NUMBER: Final = re.compile("(.+?)".join(map(re.escape, OR_NUMBER.split("{}"))))

_AFTER_TERM: Final = ("asc", "desc", "nulls", "rows", "range", "groups")


def sort_instants(editor: Editor, tables: Tables, is_canonical: bool, is_optimistic: bool) -> str:
    """Return the exact or the optimistic statement. See `compare_instants` for `is_canonical`.

    Raises:
        ParameterTypeError: The column that a number in ORDER BY refers to is unknown.
    """
    sorter = _Sorter(editor, tables, is_canonical)
    for nodes in reversed(editor.sequences):
        sorter.rewrite(nodes, is_optimistic)
    return editor.sql()


@dataclass(slots=True)
class _Sorter:
    editor: Editor
    tables: Tables
    is_canonical: bool

    def rewrite(self, nodes: list[Node], is_optimistic: bool) -> None:
        editor, clauses = self.editor, clauses_of(nodes)
        columns = [*result_columns(clauses, self.tables)]
        is_simple = {"select", "from"} <= clauses.keys() <= _SIMPLE and all(
            part for keyword, part in clauses.items() if keyword != ";"
        )
        query = nodes[next((at for at, n in enumerate(nodes) if n.word == "select"), 0) :]
        query = split(query, ";", "returning")[0][1]
        extremes = [
            [name, argument]
            for name, argument in pairwise(nodes)
            if name.word in ("min", "max")
            and len(items([argument])) == 1
            and editor.is_stored_time(argument.children)
        ]
        if is_optimistic and is_simple and [c and c.value for c in columns] == extremes[:1]:
            name, argument = extremes[0]
            order = "DESC" if name.word == "max" else "ASC"
            self._check(query, clauses, editor.text([argument])[1:-1], f"{order} NULLS LAST", "1")
            return
        for name, argument in extremes:
            self._rewrite_extreme(nodes[nodes.index(name) :], argument.children)
        terms = [term for _, term in split(clauses.get("order", []), ",") if term]
        if COMPOUNDS.isdisjoint(clauses):
            for term in reversed(terms):
                operand = _operand_of(term)
                if not self._is_time(column := self._column(operand, columns)):
                    continue
                value, order = self._value(column), " ".join(n.word for n in term[len(operand) :])
                if is_optimistic and is_simple and term is terms[0] and "(" not in value:
                    self._check(query, clauses, value, order.upper(), self._row_count(clauses))
                    continue
                editor.replace(operand, sort_key(value))
                if is_simple and "desc" in order and len(terms) == 1 and "(" not in value:
                    # Equal times keep the order in which SQLite reads an index backwards.
                    editor.enclose("", term, f", row_number() OVER (ORDER BY {value} DESC) ")
        else:
            self._sort_compound(split(query, "order")[0][1], terms, columns)
        for unnamed in (column for column in columns if column and not column.name):
            if editor.text(unnamed.value) != self._name(unnamed):
                editor.enclose("", unnamed.value, f" AS {_quoted(self._name(unnamed))} ")

    def _rewrite_extreme(self, nodes: list[Node], argument: Operand) -> None:
        """Apply the `min` or `max` at the start of `nodes` to each key followed by its value."""
        editor, length = self.editor, 2
        while nodes[length + 1 :] and nodes[length].word in ("filter", "over"):
            length += 2
        value = editor.text(argument[argument[0].word == "distinct" :])
        editor.replace(argument, f"coalesce({time_key(value)} || char(1) || {value}, {value})")
        call = editor.text(nodes[:length])
        result = (
            f" CASE substr({call}, 27, 1) WHEN char(1) THEN substr({call}, 28) ELSE {call} END "
        )
        editor.replace(nodes[:length], result)

    def _sort_compound(
        self, body: list[Node], terms: list[Operand], columns: list[Column | None]
    ) -> None:
        """Move ORDER BY to an outer query, because that of a compound allows no expression."""
        editor, operands = self.editor, [*map(_operand_of, terms)]
        sorted_columns = [self._column(operand, columns) for operand in operands]
        is_recursive = any(node.word == "recursive" for node in editor.sequences[0])
        # In a recursive table, ORDER BY selects the next row to expand.
        if is_recursive and body[0] not in editor.sequences[0]:
            return
        if any(map(self._is_time, sorted_columns)):
            for operand, column in zip(operands, sorted_columns, strict=True):
                name = _quoted(self._name(column))
                if all(node.word != "collate" for node in operand):
                    editor.replace(operand, sort_key(name) if self._is_time(column) else name)
            editor.enclose("SELECT * FROM (", body, ") ")

    def _column(self, term: Operand, columns: list[Column | None]) -> Column:
        """Resolve a term of ORDER BY, which may be the number or the name of a result column."""
        name = column_name(term)
        if len(term) == 1 and term[0].word.isdecimal():
            number = int(term[0].word)
            if None in columns[:number]:
                raise ParameterTypeError(
                    f"cannot determine whether column {number} is a timestamp: "
                    "write its name in ORDER BY"
                )
            return next(filter(None, columns[number - 1 : number]), Column("", term))
        named = (c for c in columns if c and name and len(term) == 1 and c.name == name)
        # An alias takes priority over a column of a table.
        return min(named, key=lambda c: column_name(c.value) == name, default=Column(name, term))

    def _is_time(self, column: Column) -> bool:
        if column.value:
            return self.editor.is_stored_time(column.value)
        return Storage.TIME in self.editor.columns.get(column.name, ())

    def _value(self, column: Column) -> str:
        if column.value:
            return self.editor.text(column.value)
        return f"{_quoted(column.table)}.{_quoted(column.name)}"

    def _name(self, column: Column) -> str:
        value = column.value
        return column.name or "".join(self.editor.tokens[value[0].start : value[-1].stop])

    def _row_count(self, clauses: Clauses) -> str:
        """Return the SQL for the sum of LIMIT and OFFSET, or for -1 if there is no limit."""
        parts = [clauses.get("offset"), *(p for _, p in split(clauses.get("limit", []), ","))]
        *offsets, limit = [f"(({self.editor.text(p)}) + 0)" for p in parts if p] or ["-1"]
        return f"CASE WHEN {limit} < 0 THEN -1 ELSE {limit} + max({[*offsets, 0][0]}, 0) END"

    def _check(self, query: Operand, clauses: Clauses, value: str, order: str, count: str) -> None:
        """Make a query fail unless the text of `value` selects the right `count` rows."""
        editor, is_ascending = self.editor, "DESC" not in order
        rows, condition, faults = f"FROM {editor.text(clauses['from'])} WHERE", "1", []
        if "where" in clauses:
            condition = complete = editor.text(clauses["where"])
            # With an OR, SQLite would not read the index in order.
            for column in dict.fromkeys(_OR_NUMBER.findall(complete)):
                if _last_name(column) == _last_name(value):
                    condition = condition.replace(OR_NUMBER.format(column), "")
                    faults.append(f"EXISTS (SELECT 1 {rows} {column} < '' AND ({complete}))")
            editor.replace(clauses["where"], condition)
        # Within one second, a shorter fraction can sort after a longer one.
        second = (
            "< substr(mesh_last, 1, 19) || '~'" if is_ascending else ">= substr(mesh_last, 1, 16)"
        )
        mixed = (
            f"EXISTS (SELECT 1 {rows} {value} {second} AND ({condition})"
            f" GROUP BY substr({value} || ':00', 1, 19) HAVING count(DISTINCT length({value})) > 1)"
        )
        if not self.is_canonical:
            mixed += (
                f" OR EXISTS (SELECT 1 {rows} {value} {text_limit('mesh_last', is_ascending, False)}"
                f" AND {_FORM.format(value)} <> mesh_form AND ({condition}))"
            )
        faults.append(f"CASE WHEN mesh_last NOTNULL THEN {mixed} END")
        page = f"SELECT {value} AS v {rows} {condition} ORDER BY 1 {order} LIMIT {count}"
        last = "max(v)" if is_ascending else "min(v)"
        check = (
            f"(SELECT {MISMATCH}() FROM (SELECT {last} AS mesh_last, {_FORM.format(last)} AS"
            f" mesh_form FROM ({page}) WHERE v >= '') WHERE {' OR '.join(faults)})"
        )
        limit = operand_at(clauses.get("limit", []), 0)
        if query[0] not in editor.sequences[0]:
            # A LIMIT cannot refer to the row of an outer query.
            first = f"SELECT mesh_page.* FROM (SELECT 1 WHERE {check} ISNULL LIMIT 1) CROSS JOIN ("
            editor.enclose(first, query, f"{'' if limit else ' LIMIT -1'}) AS mesh_page")
        elif limit:
            editor.enclose(f" coalesce({check}, ", limit, ") ")
        else:
            editor.enclose("", query, f" LIMIT coalesce({check}, -1)")


def _operand_of(term: Operand) -> Operand:
    """Return a term of ORDER BY without its direction, and without the frame of a window."""
    return term[:1] + split(term[1:], *_AFTER_TERM)[0][1]


def _last_name(column: str) -> str:
    return column.rpartition(".")[2].strip(' "`[]').lower()


def _quoted(name: str) -> str:
    # SQLite would take an unknown name in double quotes for a string.
    return "`" + name.replace("`", "``") + "`"
