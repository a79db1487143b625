"""Use-definition chains for local names."""

from __future__ import annotations

from collections.abc import Mapping

from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.types.declarations.declarations import pattern_names

Binding = tree.Expr | tree.Param | list[tree.FunctionDef]
"""The value of a `let`, a parameter, or the clauses of the local functions with one name."""

_Scope = Mapping[str, Binding | None]


def local_bindings(root: tree.Node) -> dict[tree.Node, Binding]:
    """Return the binding of each name under `root` that refers to a definition under `root`.

    A name has no entry if a loop, an arm or a destructuring `let` binds it.
    """
    bindings: dict[tree.Node, Binding] = {}
    stack: list[tuple[tree.Node, _Scope]] = [(root, {})]
    while stack:
        node, scope = stack.pop()
        if isinstance(node, tree.Name):
            if (binding := scope.get(node.name)) is not None:
                bindings[node] = binding
            continue
        parts = children(node)
        functions: dict[str, list[tree.FunctionDef]] = {}
        if isinstance(node, tree.Arm):
            scope = _bind(scope, node.pattern, None)
        elif isinstance(node, tree.For):
            parts.remove(node.iterable)
            stack.append((node.iterable, scope))
            scope = _bind({**scope, **dict.fromkeys(node.names)}, node.pattern, None)
        elif isinstance(node, tree.Block):
            for part in parts:
                if isinstance(part, tree.FunctionDef):
                    functions.setdefault(part.name, []).append(part)
            # A name that is not otherwise defined can refer to a later function.
            scope = {**functions, **scope}
        for part in parts:
            if isinstance(part, tree.FunctionDef) and functions:
                scope = {**scope, part.name: functions[part.name]}
            stack.append((part, scope))
            if isinstance(part, tree.Param):
                scope = _bind(scope, part.pattern, part)
            elif isinstance(part, tree.Let):
                value = part.value if isinstance(part.pattern, tree.PName) else None
                scope = _bind(scope, part.pattern, value)
    return bindings


def _bind(scope: _Scope, pattern: tree.Pattern | None, binding: Binding | None) -> _Scope:
    if pattern is None:
        return scope
    return {**scope, **dict.fromkeys(pattern_names(pattern), binding)}


def local_definition(module: tree.Module, node: tree.Node) -> tree.Node:
    """Return the local function or the value of the `let` that `node` names, or else `node`."""
    for item in module.items if isinstance(node, tree.Name) else ():
        if item.span.start <= node.span.start < item.span.end:
            binding = local_bindings(item).get(node, node)
            node = binding[0] if isinstance(binding, list) else binding
    return node
