"""`assert_eq` and `assert_ne`, which compare values without `Eq` as strings.

A call first checks its arguments without a bound. Their type then selects the function.
"""

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context
from meshc.types.constraints.stdlib_signatures import library_function
from meshc.types.constraints.traits import find_missing_trait, is_printable
from meshc.types.dictionaries.passing import use_library
from meshc.types.environment.refs import LibraryRef
from meshc.types.terms.term import UNIT, TFun, Type

BY_TEXT = {"Test.assert_eq": "Test.assert_same_text", "Test.assert_ne": "Test.assert_other_text"}
"""The assertions that compare values, each with the function that compares strings."""


def open_assertion(cx: Context, callee: tree.Name | tree.Field) -> Type:
    """Return the type of an assertion in `BY_TEXT`, without its bound."""
    operand = cx.fresh()
    cx.type_arguments[callee] = (operand,)
    return TFun((operand, operand), UNIT)


def select_assertion(cx: Context, callee: tree.Expr, name: str, type_: TFun, span: Span) -> None:
    """Resolve a call of the assertion `name`, whose first argument is at `span`."""
    assert isinstance(callee, tree.Name | tree.Field)
    operand = type_.params[0]
    by_text = find_missing_trait(cx, operand, "Eq") is not None and is_printable(cx, operand)
    info = library_function(BY_TEXT[name] if by_text else name)
    assert info is not None
    cx.refs[callee] = LibraryRef(info.function)
    cx.unify(use_library(cx, callee, info, callee.span), type_, span)
