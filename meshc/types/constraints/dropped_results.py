"""Callbacks whose result is dropped.

A parameter of type `Fun(…) -> ()` accepts a function with any result. The callee may print or
compare what it takes for `()`, so lowering wraps the argument (`meshrt.values.dropped_results`).
The entry in `TypedModule.coercions` is `("drop", arity, plan)`, where `plan` is any other
conversion of the argument.

If the callback's result type is still unknown, the decision waits for it, and defaults to `()`.
"""

from meshc.syntax import tree
from meshc.syntax.tail_calls import final_statements
from meshc.types.constraints.solver import Context, Deferred
from meshc.types.terms.term import UNIT, TFun, TTuple, TVar, Type, built_in_name, prune
from meshc.types.terms.unify import deeper


def may_drop_result(parameter: TFun, argument: TFun) -> bool:
    """Return whether `parameter` returns `()`, and `argument` is not known to do so."""
    return prune(parameter.result) == UNIT != prune(argument.result)


def drop_result(cx: Context, node: tree.Expr, function: TFun) -> None:
    """Drop the result of the argument `node`, unless it turns out to be `()`."""

    def drop() -> None:
        coercions = cx.typed.coercions
        coercions[node] = ("drop", len(function.params), coercions.get(node))

    def resume(result: Type) -> None:
        if cx.unify(UNIT, result, node.span) is not None:
            drop()
            if built_in_name(result) == "Result" and not _ends_in_let(node):
                _warn_of_error(cx, node)

    def default() -> None:
        result = prune(function.result)
        assert isinstance(result, TVar)
        # A result that the callers choose must stay generic.
        if result.name or result in deeper(TTuple(function.params), -1):
            drop()
        else:
            cx.unify(UNIT, result, node.span)

    cx.wait(Deferred(function.result, (), resume, default, is_general=lambda _: True), node.span)


def _ends_in_let(node: tree.Expr) -> bool:
    """Return whether a closure ignores its result explicitly, with a final `let _ = …`."""
    return isinstance(node, tree.Closure) and all(
        isinstance(last, tree.Let)
        for clause in node.clauses
        for last in final_statements(clause.body)
    )


def _warn_of_error(cx: Context, node: tree.Expr) -> None:
    cx.error(
        "W0005",
        "the Result of this function is not used",
        node.span,
        label="the parameter returns `()`, so an `Err` would be ignored",
        helps=["handle the error in a closure, or end the closure with `let _ = …` to ignore it"],
        warning=True,
    )
