"""Random queries and writes, through the functions of `Query`, `Expr` and `Repo`.

A seed determines the statements. The style determines only how their values reach the database.
"""

import random
from collections.abc import Callable
from decimal import Decimal as PythonDecimal
from typing import Any

from meshrt.sql.parameters import to_parameter
from meshrt.sql.row_decoding import row_bool, row_bytes, row_datetime
from meshrt.sql.timestamps import sqlite_timestamp
from meshrt.std import expr, query, repo
from meshrt.values import Atom, List, Map, Ok
from meshrt.values.calendar.civil import from_microseconds
from meshrt.values.decimal import parsed_decimal
from meshrt.values.sql_strings import NULL, Typed

# The floats are exact in binary, so that the order of a sum does not matter.
VALUES: dict[str, list[Any]] = {
    "Int": [-3, 0, 1, 2, 7, 9, 10, 100],
    "Float": [-0.5, 0.25, 1.0, 7.0, 9.5, 100.0],
    "String": ["007", "7", "7.0", "10", "9", "1e2", "-3", "true", "false", "", "a", "it's"],
    "Bool": [True, False],
    "Decimal": [parsed_decimal(text) for text in ("0.10", "1.5", "9.99", "10", "100.00")],
    "DateTime": [0, 1000, 1500, from_microseconds(1_500_001), 86_400_000, 1_700_000_000_000],
    "Bytes": [b"", b"7", b"\x00\xff"],
}
COLUMNS = dict(zip("nmrsbdtx", ("Int", *VALUES), strict=True))
_COMPUTED = ("Int", "Int", "Float", "String", "String", "Bool")
_OPERATORS = {"eq": "=", "neq": "<>", "lt": "<", "lte": "<=", "gt": ">", "gte": ">="}

# Subqueries read a second table, because in SQLite they can see the changes of their own UPDATE.
# `{}` is an expression of the same type, `{Int}` one of that type, and `{?}` a value.
_FORMS = {
    "Int": [
        *("({} + {?})", "{} * {}", "abs({})", "length({String})", "({} / 2)", "(-({}))"),
        "(SELECT max(u.n + 0) FROM others u WHERE u.m * 1 < {?})",
    ],
    "Float": ["({} * {?})", "({} - {})", "abs({})"],
    "String": ["lower({})", "({} || {?})", "substr({}, 1, 2)", "CAST({Int} AS TEXT)"],
    "Bool": ["({condition})"],
}
_CHOICES = [
    *("coalesce({}, {?})", "coalesce({?}, {})", "nullif({}, {?})"),
    *("CASE WHEN {condition} THEN {?} ELSE {} END", "CASE {} WHEN {?} THEN {} ELSE {?} END"),
]
_CONDITIONS = [
    *(
        "{} {operator} {?}",
        "{?} {operator} {}",
        "{} {operator} {}",
        "{} /* ? ( */ {operator} ({?})",
    ),
    *("{} IN ({?}, {?})", "{} NOT IN ({?}, {})", "{?} IN ({}, {})", "{} IS DISTINCT FROM {?}"),
    *("{} BETWEEN {?} AND {?}", "{?} NOT BETWEEN {} AND {}", "({}, 1) {operator} ({?}, 1)"),
    *("{?} IN (SELECT {} FROM others)", "{} IN (SELECT {} FROM others UNION SELECT {?})"),
    "EXISTS (SELECT 1 FROM (SELECT {} AS {name} FROM others) w WHERE {name} {operator} {?})",
    "EXISTS (WITH w ({name}) AS (SELECT coalesce({}, {?}) FROM others) "
    "SELECT 1 FROM w WHERE {name} < {})",
]


def create_table(name: str, dialect: str) -> str:
    text, data = ("TEXT", "BLOB") if dialect == "sqlite" else ('TEXT COLLATE "C"', "BYTEA")
    return (
        f"CREATE TABLE {name} (id INTEGER PRIMARY KEY, n BIGINT, m BIGINT, r DOUBLE PRECISION, "
        f"s {text}, b BOOLEAN, d NUMERIC, t TIMESTAMPTZ, x {data})"
    )


def normalized(result: Any) -> Any:
    """Return a result in a form that does not depend on how a database prints values."""
    if not isinstance(result, Ok) or not isinstance(result._0, List):
        return result
    parsers = {"s": str, "b": row_bool, "t": row_datetime, "x": row_bytes}
    return [
        [None if text is NULL else parsers.get(name, PythonDecimal)(text) for name, text in pairs]
        for pairs in (row.pairs() for row in result._0)
    ]


Statement = tuple[Callable[..., Any], tuple[Any, ...]]
"""A function of `Repo`, and its arguments after the pool."""

EVERYTHING: Statement = repo.all_, (query.order_by(query.from_("items"), Atom("id"), Atom("asc")),)


class Statements:
    """A generator of statements.

    Values are parameters in the style "strings" or "typed". With "literals", those of raw SQL are
    written into the SQL, and the others are typed.
    """

    def __init__(self, seed: int, style: str) -> None:
        self._random = random.Random(seed)
        self._style = style
        self._last_id = 0

    def _value(self, type_: str, nulls: float = 0.03) -> str:
        if self._random.random() < nulls:
            return NULL
        value: str = to_parameter(self._random.choice(VALUES[type_]), type_)
        if self._style != "strings" or not isinstance(value, Typed):
            return value
        # SQLite compares a time in a String as text, so it needs a form that sorts by time.
        return f"{sqlite_timestamp(value)}+00:00" if type_ == "DateTime" else str(value)

    def _column(self, type_: str) -> str:
        return self._random.choice([name for name, other in COLUMNS.items() if other == type_])

    def _fill(self, form: str, type_: str, depth: int, values: list[str]) -> str:
        text, *rest = form.replace("{name}", f"v{self._random.randrange(10**6)}").split("{")
        for hole, after in (part.split("}") for part in rest):
            if hole == "?":
                text += self._placeholder(type_, values)
            elif hole == "operator":
                text += self._random.choice([*_OPERATORS.values()])
            elif hole == "condition":
                text += self._condition(depth - 1, values)
            else:
                text += self._expression(hole or type_, depth - 1, values)
            text += after
        return text

    def _placeholder(self, type_: str, values: list[str]) -> str:
        value = self._value(type_)
        if self._style != "literals" or type_ in ("DateTime", "Bytes"):
            values.append(value)
            return "?"
        if isinstance(value, Typed):
            return f"({value})"
        return "NULL" if value is NULL else "'" + value.replace("'", "''") + "'"

    def _expression(self, type_: str, depth: int, values: list[str]) -> str:
        if depth <= 0 or self._random.random() < 0.2:
            return self._column(type_)
        forms = self._random.choice([_FORMS.get(type_, _CHOICES), _CHOICES])
        return self._fill(self._random.choice(forms), type_, depth, values)

    def _condition(self, depth: int, values: list[str]) -> str:
        if depth > 0 and self._random.random() < 0.3:
            forms = ["{condition} OR {condition}", "NOT {condition}", "{?} AND {condition}", "{}"]
            return self._fill(self._random.choice(forms), "Bool", depth, values)
        type_ = self._random.choice([*_COMPUTED, *COLUMNS.values()])
        return self._fill(self._random.choice(_CONDITIONS), type_, depth + 1, values)

    def _tree(self, type_: str) -> Any:
        column, value = expr.column(self._column(type_)), expr.value(self._value(type_))
        options = [column, expr.coalesce(List.of(column, value))]
        options.append(expr.case(List.of(expr.column("b")), List.of(value), column))
        if type_ in ("Int", "Float"):
            options.append(expr.add(column, value))
        elif type_ == "String":
            options.append(expr.call("lower", List.of(column)))
        return self._random.choice(options)

    def _filter(self, rows: Any) -> Any:
        choose = self._random.choice
        name, type_ = choose([*COLUMNS.items()])
        field, operator = Atom(name), choose([*_OPERATORS])
        first, second = self._value(type_), self._value(type_)
        values: list[str] = []
        match self._random.randrange(10):
            case 0:
                return query.where_op(rows, field, Atom(operator), first)
            case 1:
                add = choose([query.where_in, query.where_not_in])
                return add(rows, field, List.of(first, second))
            case 2:
                return query.where_between(rows, field, first, second)
            case 3:
                compare = getattr(expr, operator)
                return query.where_expr(rows, compare(self._tree(type_), expr.value(first)))
            case 4:
                ids = query.select(self._ordered(query.from_("items")), List.of("id"))
                return query.where_sub(rows, Atom("id"), query.limit(ids, 4))
            case 5:
                pattern = choose(["7%", "_", "A", "%'%", "%0_"])
                return query.where_op(rows, Atom("s"), Atom(choose(["like", "ilike"])), pattern)
        sql = self._condition(2, values) + choose(["", " -- )"])
        return query.where_raw(rows, sql, List.adopt(values))

    def _ordered(self, rows: Any) -> Any:
        for name in (self._random.choice([*COLUMNS]), "id"):
            rows = query.order_by(rows, Atom(name), Atom(self._random.choice(["asc", "desc"])))
        return rows

    def _fields(self, names: list[str]) -> list[tuple[str, str]]:
        return [(name, self._value(COLUMNS[name], nulls=0.2)) for name in names]

    def insert(self) -> Statement:
        self._last_id += 1
        fields = [("id", str(self._last_id)), *self._fields([*COLUMNS])]
        return repo.insert, ("items", Map.from_pairs(fields))

    def next(self) -> Statement:
        rows = self._filter(query.from_("items"))
        if self._random.random() < 0.3:
            rows = self._filter(rows)
        name, type_ = self._random.choice([*COLUMNS.items()])
        values: list[str] = []
        match self._random.randrange(12):
            case 0:
                return repo.delete_where, ("items", rows)
            case 1:
                return repo.update_where, ("items", Map.from_pairs(self._fields([name])), rows)
            case 2:
                changes = Map.from_pairs([(name, self._tree(type_))])
                return repo.update_where_expr, ("items", changes, rows)
            case 3:
                form = f"UPDATE items SET {name} = {{?}}, b = {{condition}} WHERE {{condition}}"
                sql = self._fill(form.replace("SET b = {?},", "SET"), type_, 2, values)
                parts = sql.replace("/* ? ( */", "").split("?")
                sql = "".join(f"${at}{part}" if at else part for at, part in enumerate(parts))
                return repo.execute_raw, (sql, List.adopt(values))
            case 4 | 5:
                groups = query.group_by(query.select(rows, List.of(name)), Atom(name))
                for _ in range(2):
                    clause, type_ = self._random.choice(_AGGREGATES)
                    operator = self._random.choice([*_OPERATORS.values()])
                    groups = query.having(groups, f"{clause} {operator}", self._value(type_))
                return repo.all_, (query.order_by(groups, Atom(name), Atom("asc")),)
            case 6:
                return self._random.choice([repo.count, repo.exists]), (rows,)
        return repo.all_, (query.offset(self._ordered(rows), self._random.randrange(2)),)


_AGGREGATES = [
    *(("count(*)", "Int"), ("sum(n * 2)", "Int"), ("count(*) > 2 OR min(m)", "Int")),
    *(("max(r)", "Float"), ("max(s)", "String"), ("min(d)", "Decimal"), ("max(t)", "DateTime")),
]
