"""The rule for the types that entities and workflows store: they are known, and plain data."""

from typing import NamedTuple

from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context
from meshc.types.resolution.sendable import data_help, find_unstorable
from meshc.types.terms.print import show, show_annotation
from meshc.types.terms.term import Type, free_variables


class Declared(NamedTuple):
    """A value whose type its definition must determine.

    `subject` describes it, as "the state of `Cart`" does. `annotation` is a template that shows how
    to declare the type.
    """

    subject: str
    type: Type
    span: Span
    annotation: str


def check_stored(cx: Context, code: str, value: Declared, advice: str) -> bool:
    """Return whether a value can be stored. If not, report `code`, with `advice` as the help."""
    problem = find_unstorable(cx.world, value.type)
    if problem is None:
        return check_known(cx, code, value)
    message = f"{value.subject} cannot be stored, because it contains {problem}"
    helps = [advice, *data_help(cx.world, value.type)]
    cx.error(code, message, value.span, label=f"this has type {show(value.type)}", helps=helps)
    return False


def check_known(cx: Context, code: str, value: Declared) -> bool:
    """Return whether the type of a value has no variables. If it has, report `code`."""
    if not free_variables([value.type]):
        return True
    message = f"the type of {value.subject} is not fully known"
    help_ = f"write the complete type: `{value.annotation.format(show_annotation(value.type))}`"
    cx.error(code, message, value.span, label=f"this has type {show(value.type)}", helps=[help_])
    return False
