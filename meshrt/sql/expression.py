"""The `Expr` type: SQL expressions for the query builder."""

from collections.abc import Iterable
lazy from typing import Any

from meshrt.sql.fragment import ByDialect, SqlValue, Text, identifier, join, parameter
from meshrt.sql.unquoted import checked_function, checked_type


class Expression(SqlValue):
    """An SQL expression."""

    __slots__ = ("pieces",)

    def __init__(self, *pieces: Any) -> None:
        self.pieces: Text = pieces

    def text(self) -> Text:
        return self.pieces


def column(path: str) -> Expression:
    """Return a column reference such as `a`, `t.a` or `t.*`. Each part except `*` is quoted."""
    names = path.split(".")
    quoted = ".".join(name if name == "*" else identifier(name) for name in names)
    return Expression(quoted)


def value(text: str) -> Expression:
    """Return a bound parameter."""
    return Expression(*parameter(text))


def call(name: str, arguments: Iterable[Expression]) -> Expression:
    """Return a function call. Panics if `name` is not a name."""
    listing = join(", ", (argument.pieces for argument in arguments))
    return Expression(checked_function(name), "(", *listing, ")")


def operation(left: Expression, operator: str, right: Expression) -> Expression:
    """Return a parenthesized binary operation."""
    return Expression("(", *left.pieces, f" {operator} ", *right.pieces, ")")


def case(
    conditions: Iterable[Expression], values: Iterable[Expression], otherwise: Expression
) -> Expression:
    """Return `CASE WHEN … THEN … ELSE … END`. Extra items in the longer list are ignored."""
    branches = [
        piece
        for condition, result in zip(conditions, values, strict=False)
        for piece in (" WHEN ", *condition.pieces, " THEN ", *result.pieces)
    ]
    return Expression("CASE", *branches, " ELSE ", *otherwise.pieces, " END")


def cast(converted: Expression, type_: str) -> Expression:
    """Return a cast. Panics if `type_` is not the name of a type."""
    name = checked_type(type_)
    return Expression(
        ByDialect((), ("CAST(",)), *converted.pieces, ByDialect((f"::{name}",), (f" AS {name})",))
    )
