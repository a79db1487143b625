"""The `timeout` keyword argument of a service call: `Till.peek(till, timeout: 200)`.

The value is in milliseconds, or `:infinity`. If the handler still has an unfilled parameter, the
keyword arguments are passed to it as a map instead.
"""

from __future__ import annotations

from collections.abc import Sequence

from meshc.syntax import tree
from meshc.types.constraints.rule_table import infer
from meshc.types.constraints.solver import Context
from meshc.types.environment.refs import ClientRef
from meshc.types.environment.scopes import Env
from meshc.types.resolution.arguments import Argument
from meshc.types.terms.term import INT


def take_timeout(
    cx: Context, env: Env, callee: tree.Expr, arguments: Sequence[Argument]
) -> Sequence[Argument]:
    """Check the timeout argument, if any, and return the remaining arguments."""
    ref = cx.refs.get(callee)
    if not isinstance(ref, ClientRef) or len(arguments) != ref.arity + 1:
        return arguments
    keywords = arguments[-1].keywords
    if [keyword.name for keyword in keywords] != ["timeout"] or not _is_call(cx, ref):
        return arguments
    limit = keywords[0].value
    found = infer(cx, env, limit, INT)
    if not is_infinity(limit):
        failure = cx.unify(INT, found, limit.span)
        if failure is not None:
            label = "this has type {found}"
            helps = ["a timeout must be a number of milliseconds, or `:infinity`"]
            cx.mismatch(failure, INT, found, limit.span, label, helps=helps)
    cx.typed.timed_calls.add(callee)
    return arguments[:-1]


def _is_call(cx: Context, ref: ClientRef) -> bool:
    handler = cx.world.modules[ref.module].services[ref.service].clients[ref.name].handler
    return handler is not None and handler.kind == "call"


def is_infinity(limit: tree.Expr) -> bool:
    """Return whether a timeout expression is `:infinity`."""
    return isinstance(limit, tree.Atom) and limit.name == "infinity"
