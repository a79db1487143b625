"""The time limit of a service call, written behind its arguments: `Till.peek(till, timeout: 200)`.

It is in milliseconds, or `:infinity`. Where the handler has a parameter left, which keyword
arguments fill as a map, they mean that.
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


def take_time_limit(
    cx: Context, env: Env, callee: tree.Expr, arguments: Sequence[Argument]
) -> Sequence[Argument]:
    """The arguments for the parameters of `callee`, without a time limit, which is checked."""
    ref = cx.refs.get(callee)
    if not isinstance(ref, ClientRef) or len(arguments) != ref.arity + 1:
        return arguments
    keywords = arguments[-1].keywords
    if [keyword.name for keyword in keywords] != ["timeout"] or not _is_call(cx, ref):
        return arguments
    limit = keywords[0].value
    found = infer(cx, env, limit, INT)
    if not is_endless(limit):
        failure = cx.unify(INT, found, limit.span)
        if failure is not None:
            label = "this has type {found}"
            helps = ["a time limit is a number of milliseconds, or `:infinity`"]
            cx.mismatch(failure, INT, found, limit.span, label, helps=helps)
    cx.typed.time_limits.add(callee)
    return arguments[:-1]


def _is_call(cx: Context, ref: ClientRef) -> bool:
    handler = cx.world.modules[ref.module].services[ref.service].clients[ref.name].handler
    return handler is not None and handler.kind == "call"


def is_endless(limit: tree.Expr) -> bool:
    """Whether this time limit is none."""
    return isinstance(limit, tree.Atom) and limit.name == "infinity"
