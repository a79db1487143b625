"""Validation of `@cluster` functions (CFG0001).

Other nodes look up such a function by name, so it must be public and must not be overloaded. Local
calls to it are ordinary calls.
"""

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.environment.functions import Functions


def check_clustered(cx: Context) -> None:
    """Report every invalid `@cluster` declaration in the module, and record the default count."""
    cx.typed.default_replicas = cx.scope.default_replicas
    for functions in cx.world.current.functions.values():
        for overload in functions.overloads.values():
            for definition in overload.clauses:
                if definition.cluster is not None:
                    _check(cx, definition, functions)


def _check(cx: Context, definition: tree.FunctionDef, functions: Functions) -> None:
    labels: list[Label] = []
    if not definition.public:
        reason = "it is not public"
        helps = [f"write `pub fn {definition.name}`"]
    elif len(functions.overloads) > 1:
        reason = "its name is overloaded"
        helps = ["use a unique name for each function"]
        other = next(
            overload.clauses[0]
            for overload in functions.overloads.values()
            if overload.clauses[0].name_span != definition.name_span
        )
        labels = [Label(other.name_span, "another overload")]
    else:
        return
    cx.error(
        "CFG0001",
        f"function `{cx.scope.name}.{definition.name}` cannot be clustered: {reason}",
        definition.name_span,
        label=reason,
        labels=labels,
        helps=helps,
    )
