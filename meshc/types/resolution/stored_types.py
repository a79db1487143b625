"""The rule for the types that entities and workflows store: they are known, and plain data."""

from __future__ import annotations

from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context
from meshc.types.resolution.sendable import data_help, find_unstorable
from meshc.types.terms.print import show, show_annotation
from meshc.types.terms.term import Type, free_variables, prune


def check_stored(
    cx: Context, code: str, subject: str, type_: Type, span: Span, annotation: str, advice: str
) -> bool:
    """Report a type that cannot be stored, and return whether the type is valid.

    Args:
        code: The error code.
        subject: A description of the value, such as "the state of `Cart`".
        annotation: A template that shows how to declare the type.
        advice: The help for a type that is not plain data.
    """
    problem = find_unstorable(cx.world, type_)
    if problem is None:
        return check_known(cx, code, subject, type_, span, annotation)
    message = f"{subject} cannot be stored, because it contains {problem}"
    helps = [advice, *data_help(cx.world, type_)]
    cx.error(code, message, span, label=f"this has type {show(prune(type_))}", helps=helps)
    return False


def check_known(
    cx: Context, code: str, subject: str, type_: Type, span: Span, annotation: str
) -> bool:
    """Return whether a type has no variables, and report it if it has. See `check_stored`."""
    if not free_variables([type_]):
        return True
    message = f"the type of {subject} is not fully known"
    help_ = f"write the complete type: `{annotation.format(show_annotation(type_))}`"
    cx.error(code, message, span, label=f"this has type {show(prune(type_))}", helps=[help_])
    return False
