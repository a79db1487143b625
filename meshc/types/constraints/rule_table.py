"""The table of typing rules, keyed by AST node class.

The rules are spread over several modules and recurse through `infer`, so this module cannot import
them. `meshc.types.expressions.rules` fills the table.

A rule receives the context, the local scope, the node and a *hint*, which is the expected type or
None. A rule may use the hint to type a closure's parameters early, but must not rely on it, because
the caller unifies afterwards. Two special hints describe how the value is used instead
(`meshc.types.expressions.unused_values`).
"""

from collections.abc import Callable
from typing import Any

from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.environment.scopes import Env
from meshc.types.terms.never import open_never
from meshc.types.terms.subtypes import is_declared_json
from meshc.types.terms.term import JSON, Type

Rule = Callable[[Context, Env, Any, Type | None], Type]
Inferred = tree.Expr | tree.Definition
"""The nodes that have a rule. A block infers its `let` and `return` statements itself."""

RULES: dict[type, Rule] = {}


def infer(cx: Context, env: Env, node: Inferred, hint: Type | None = None) -> Type:
    """Infer, record and return the type of an expression."""
    type_ = RULES[node.__class__](cx, env, node, hint)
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
