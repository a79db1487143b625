"""Registry of typing rules, keyed by AST node class.

The rules are spread over several modules. Each registers itself with a decorator such as
`@rule(tree.If)`, and recurses through `infer`. A rule receives the context, the local scope, the
node and a *hint*, which is the expected type or None. A rule may use the hint to type a closure's
parameters early, but must not rely on it, because the caller unifies afterwards. Two special hints
describe how the value is used instead (`meshc.types.expressions.unused_values`).
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeVar

from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.environment.scopes import Env
from meshc.types.terms.never import open_never
from meshc.types.terms.subtypes import is_declared_json
from meshc.types.terms.term import JSON, Type

Rule = Callable[[Context, Env, Any, Type | None], Type]
R = TypeVar("R", bound=Rule)

_RULES: dict[type, Rule] = {}


def rule(*classes: type) -> Callable[[R], R]:
    """Register the decorated function as the typing rule for `classes`."""

    def register(function: R) -> R:
        for cls in classes:
            _RULES[cls] = function
        return function

    return register


def infer(cx: Context, env: Env, node: tree.Expr, hint: Type | None = None) -> Type:
    """Infer, record and return the type of an expression."""
    type_ = _RULES[node.__class__](cx, env, node, hint)
    cx.types[node] = type_
    if is_declared_json(type_):
        # An annotation applies to its own place, and not to those that the value moves on to.
        return JSON
    if cx.has_never:
        type_ = open_never(type_, cx.level)
    if hint is not None and cx.has_services:
        # A pid that is used as a plain `Pid` must not pass its service on to its neighbours.
        return cx.widen(type_, hint, node.span, mixes=False)
    return type_
