"""The declaration of an entity's `view` function (E0086)."""

from typing import Final

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context
from meshc.types.environment.declarations import ViewInfo
from meshc.types.terms.term import ERROR

SIGNATURE: Final = "write `fn view(state) -> Summary? = …`, where the struct `Summary` derives Row"


def declare_view(cx: Context, item: tree.ServiceDef) -> ViewInfo | None:
    """Return the view of an entity, or None if it has no valid clause of `view`."""
    clauses: list[tree.FunctionDef] = []
    for function in item.functions:
        if function.name != "view":
            continue
        if len(function.clause.params) != 1:
            message = "`view` must have one parameter"
            report(cx, message, function.name_span, "its parameter is the state", SIGNATURE)
        elif function.type_params:
            message = "`view` cannot have type parameters"
            report(cx, message, function.name_span, "the columns have fixed types", SIGNATURE)
        else:
            clauses.append(function)
    return ViewInfo(tuple(clauses), ERROR) if clauses else None


def report(cx: Context, message: str, span: Span, label: str, help_: str, *labels: Label) -> None:
    """Report an invalid view."""
    cx.error("E0086", message, span, label=label, labels=list(labels), helps=[help_])
