"""Check that a function is generic in the type parameters that it declares.

A declared type parameter is inferred as an ordinary variable, so that the body can add constraints
to it. After inference it must still be a variable, and differ from the other type parameters.
"""

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.environment.scopes import Frame
from meshc.types.terms.print import show
from meshc.types.terms.term import ERROR, TVar, prune
from meshc.types.terms.unify import reason


def check_type_parameters(cx: Context, frame: Frame, first: tree.GenericDef) -> None:
    """Report E0001 for each of the frame's own type parameters that the body has narrowed."""
    if not frame.rigid:
        return
    params = frame.type_params
    # Inference may assume that the `Output` of an operator is its operand type.
    rigid = [n for n in params if n.partition(".")[0] in frame.rigid and not n.endswith(".Output")]
    earlier = [name for name in params if name not in rigid and not name.endswith(".Output")]
    for name in rigid:
        pruned = prune(params[name])
        same = next((other for other in earlier if prune(params[other]) is pruned), None)
        earlier.append(name)
        if pruned is ERROR or (isinstance(pruned, TVar) and same is None):
            continue
        actual, span = show(pruned), reason(params[name])
        if isinstance(pruned, TVar) and same is not None:
            actual, span = same, span or reason(params[same])
        cx.error(
            "E0001",
            f"expected {name}, found {actual}",
            span or first.name_span,
            label=f"this requires `{name}` to be {actual}",
            labels=[Label(first.name_span, f"the caller of `{first.name}` chooses `{name}`")],
            helps=[f"make the body work for every `{name}`, or replace `{name}` with {actual}"],
        )
