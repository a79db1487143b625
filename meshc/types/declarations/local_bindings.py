"""Use-definition chains for local names."""

from collections.abc import Mapping, Sequence

from meshc.syntax import tree
from meshc.syntax.walk import children, descendants
from meshc.types.declarations.call_graph import mentions
from meshc.types.declarations.declarations import pattern_names
from meshc.types.environment.refs import LocalRef
from meshc.types.terms.term import ERROR, TFun, all_subterms
from meshc.types.typed import TypedModule

Binding = tree.Expr | tree.Param | list[tree.FunctionDef]
"""The value of a `let`, a parameter, or the clauses of the local functions with one name."""

_Scope = Mapping[str, Binding | None]


def local_bindings(root: tree.Node, *, through_patterns: bool = False) -> dict[tree.Node, Binding]:
    """Return the binding of each name under `root` that refers to a definition under `root`.

    A name has no entry if a loop, an arm or a destructuring `let` binds it. With
    `through_patterns`, it has the expression of which it is a part, unless that is a message. The
    receiver `self` then has an entry too.
    """
    bindings: dict[tree.Node, Binding] = {}
    subjects: dict[tree.Arm, tree.Expr] = {}
    stack: list[tuple[tree.Node, _Scope]] = [(root, {})]
    while stack:
        node, scope = stack.pop()
        if isinstance(node, tree.Name) or (through_patterns and isinstance(node, tree.SelfValue)):
            if (binding := scope.get(variable_name(node))) is not None:
                bindings[node] = binding
            continue
        parts = children(node)
        functions: dict[str, list[tree.FunctionDef]] = {}
        if isinstance(node, tree.Case) and through_patterns:
            subjects |= dict.fromkeys(node.arms, node.subject)
        elif isinstance(node, tree.Arm):
            scope = _bind(scope, node.pattern, subjects.get(node))
        elif isinstance(node, tree.For):
            parts.remove(node.iterable)
            stack.append((node.iterable, scope))
            items = node.iterable if through_patterns else None
            scope = _bind({**scope, **dict.fromkeys(node.names, items)}, node.pattern, items)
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
                has_value = through_patterns or isinstance(part.pattern, tree.PName)
                scope = _bind(scope, part.pattern, part.value if has_value else None)
    return bindings


def variable_name(node: tree.Name | tree.SelfValue) -> str:
    """Return the name that a pattern binds for a variable, or for the receiver of a method."""
    return node.name if isinstance(node, tree.Name) else "self"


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


def captures(module: TypedModule, function: tree.Node) -> list[tree.Node]:
    """Return a use of each variable that a closure or a local function captures."""
    roots = module.nested[function].clauses if function in module.nested else [function]
    uses = [n for n in mentions(roots).values() if isinstance(module.refs.get(n), LocalRef)]
    return [*uses, *(node for node in descendants(function) if isinstance(node, tree.SelfValue))]


def visible_parts(module: TypedModule, value: tree.Node) -> list[tree.Node]:
    """Return `value`, followed by the functions that it evidently contains, and their captures.

    The search follows local names, and the items of list and tuple literals.
    """
    parts = [value]
    for node in parts:
        inside: Sequence[tree.Node] = ()
        if isinstance(node, tree.Closure | tree.FunctionDef):
            inside = captures(module, node)
        elif any(isinstance(part, TFun) for part in all_subterms([module.types.get(node, ERROR)])):
            is_literal = isinstance(node, tree.List | tree.Tuple)
            inside = children(node) if is_literal else [local_definition(module.tree, node)]
        parts += (part for part in inside if part not in parts)
    return parts
