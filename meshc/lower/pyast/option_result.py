"""Options and Results in emitted code: `Some` and `Ok` are successes, `NONE` and `Err` failures."""

from __future__ import annotations

import ast

from meshc.types.environment.refs import VariantRef

SOME = VariantRef(None, "Option", "Some", 0, 1)
NONE = VariantRef(None, "Option", "None", 1, 0)
OK = VariantRef(None, "Result", "Ok", 0, 1)
ERR = VariantRef(None, "Result", "Err", 1, 1)

EITHER: type[ast.IfExp] = type("IfExp", (ast.IfExp,), {})
"""What a library function gives that makes one variant or the other. Who takes it apart need not
make it."""

DISTINCT: type[ast.Name] = type("Name", (ast.Name,), {})
"""`Some` or `Ok`, called with what cannot be taken for a failure of the same type."""


def succeeds(value: ast.expr) -> bool | None:
    """Whether a value that is written out is a success; None for any other value."""
    match value:
        case ast.Call(ast.Name("Some" | "Ok")):
            return True
        case ast.Call(ast.Name("Err")) | ast.Name("NONE"):
            return False
    return None


def tested(test: ast.AST) -> tuple[ast.expr, bool] | None:
    """The Option or Result whose variant a condition asks for, and whether it holds for a
    success."""
    match test:
        case ast.Compare(left, [ast.Is() | ast.IsNot() as op], [ast.Name(name)]):
            holds = isinstance(op, ast.Is)
            if name == "NONE":
                return left, not holds
            if name in ("Some", "Ok", "Err") and isinstance(left, ast.Attribute):
                return left.value, holds == (name != "Err")
    return None
