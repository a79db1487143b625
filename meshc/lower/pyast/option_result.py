"""Option and Result in generated code. `Some` and `Ok` are successes, `NONE` and `Err` failures."""

import ast

from meshc.types.environment.refs import VariantRef

SOME = VariantRef(None, "Option", "Some", 0, 1)
NONE = VariantRef(None, "Option", "None", 1, 0)
OK = VariantRef(None, "Result", "Ok", 0, 1)
ERR = VariantRef(None, "Result", "Err", 1, 1)

EITHER: type[ast.IfExp] = type("IfExp", (ast.IfExp,), {})
"""The node class of an inlined call that constructs one of two variants. A consumer that
destructures it immediately can skip the allocation.
"""


def succeeds(value: ast.expr) -> bool | None:
    """Return whether a constructor expression is a success, or None for any other expression."""
    match value:
        case ast.Call(ast.Name("Some" | "Ok")):
            return True
        case ast.Call(ast.Name("Err")) | ast.Name("NONE"):
            return False
    return None


def variant_test(test: ast.AST) -> tuple[ast.expr, bool] | None:
    """Parse a test for the variant of an Option or Result, or return None.

    Return the tested value and whether the test is true for a success.
    """
    match test:
        case ast.Compare(left, [ast.Is() | ast.IsNot() as op], [ast.Name(name)]):
            holds = isinstance(op, ast.Is)
            if name == "NONE":
                return left, not holds
            if name in ("Some", "Ok", "Err") and isinstance(left, ast.Attribute):
                return left.value, holds == (name != "Err")
    return None
