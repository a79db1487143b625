"""In a loop, a function of the module that is hardly longer than a call of it stands there with its
body:

    fn side() = 240                                     for x in xs:
    fn cost(costs, word) = costs.get_or(word, 60)           total += costs.get(x, 60) % 240

The call would take longer than the rest.
"""

from __future__ import annotations

import ast

from meshc.lower.core import Local, Lowerer, Statements
from meshc.lower.pyast.queries import is_stable
from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.types.environment.refs import FunctionRef, MethodRef

# Nodes of the tree.
_TINY = 12

_SIMPLE = (
    *(tree.Int, tree.Float, tree.String, tree.Bool, tree.Name, tree.Field, tree.Call, tree.Binary),
    *(tree.Unary, tree.Tuple, tree.List),
)


def body_in_place(f: Lowerer, ref: FunctionRef, values: list[ast.expr]) -> ast.expr | None:
    """The value of a call of a function that neither waits nor has dictionary parameters; None
    where it has to be called."""
    module = f.module
    if not (module.inlining and f.rebinds and ref.module == module.typed.name):
        return None
    clause = _tiny(f, ref)
    # Measured code tells which functions were called.
    if clause is None or module.entries or not all(map(is_stable, values)):
        return None
    outer, f.env = f.env, {}
    for param, value in zip(clause.params, values, strict=True):
        if isinstance(param.pattern, tree.PName):
            f.env[param.pattern.name] = Local(value)
    more: Statements = []
    value = f.value(clause.body.statements[0], more)  # type: ignore[arg-type]
    f.env = outer
    if more:
        return None
    module.inlined.add(module.own.names["fn", ref.name, ref.arity])
    return value


def _tiny(f: Lowerer, ref: FunctionRef) -> tree.Clause | None:
    """The clause of a function that is one short expression, and calls no others of the program."""
    for function in f.module.typed.functions:
        if (function.name, function.arity) == (ref.name, ref.arity):
            clause = function.clauses[0].clause
            if len(function.clauses) > 1 or function.dictionaries or clause.guard is not None:
                return None
            if len(clause.body.statements) != 1 or function.clauses[0].cluster is not None:
                return None
            patterns = [param.pattern for param in clause.params]
            if not all(isinstance(p, tree.PName) and f.ref(p) is None for p in patterns):
                return None
            nodes = [*descendants(clause.body.statements[0])]
            is_tiny = len(nodes) <= _TINY and all(isinstance(node, _SIMPLE) for node in nodes)
            return clause if is_tiny and not any(map(_is_function, map(f.ref, nodes))) else None
    return None


def _is_function(ref: object) -> bool:
    return isinstance(ref.target if isinstance(ref, MethodRef) else ref, FunctionRef)
