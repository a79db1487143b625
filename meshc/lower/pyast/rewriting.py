"""Inspection and rewriting of generated Python statements.

Nodes are treated as immutable (`meshc.lower.pyast.builder`), so a rewrite copies the path to each
changed node and shares the rest of the tree.
"""

import ast
from collections.abc import Callable, Iterable

from meshc.lower.pyast.builder import AstBuilder
from meshc.lower.pyast.facts import Operation
from meshc.lower.pyast.queries import contains_yield
from meshc.lower.pyast.walking import FIELDS, parts_of, walk

Statements = list[ast.stmt]

_FUNCTIONS = (ast.Lambda, ast.FunctionDef)
_LOOPS = (ast.For, ast.While)


def rewritten[N: ast.AST](node: N, rule: Callable[[ast.AST], ast.AST | None]) -> N:
    """Rewrite `node` top-down.

    `rule` returns a replacement for a node, or None to descend into its children.
    """

    def rewrite_part(part: ast.AST) -> ast.AST:
        return rule(part) or (with_parts(part, rewrite_part) if FIELDS[part.__class__] else part)

    return rewrite_part(node)  # type: ignore[return-value]


def with_parts[N: ast.AST](node: N, change: Callable[[ast.AST], ast.AST]) -> N:
    """Return `node` with `change` applied to each direct child."""
    changes: dict[str, object] = {}
    for name in FIELDS[node.__class__]:
        value = getattr(node, name, None)
        if isinstance(value, list):
            new = [change(v) if isinstance(v, ast.AST) else v for v in value]
            if new != value:
                changes[name] = new
        elif isinstance(value, ast.AST):
            other = change(value)
            if other is not value:
                changes[name] = other
    return replace(node, **changes) if changes else node


def replace[N: ast.AST](node: N, **fields: object) -> N:
    """Return a copy of `node` with some fields replaced."""
    return type(node)(**{**vars(node), **fields})


def all_rewritten(statements: Statements, rule: Callable[[ast.AST], ast.AST | None]) -> Statements:
    return [rewritten(statement, rule) for statement in statements]


def is_name(node: ast.AST, name: str) -> bool:
    return isinstance(node, ast.Name) and node.id == name


def as_python(items: ast.expr) -> ast.expr:
    """Return the Python list that a Mesh list has just adopted, or else `items` itself."""
    match items:
        case ast.Call(Operation(_, "adopt"), [buffer]):
            return buffer
    return items


def only_item(items: ast.expr) -> ast.expr | None:
    """Return the item of a list literal that has exactly one."""
    match items:
        case ast.Call(Operation(_, "adopt"), [ast.List([item])]):
            return item
    return None


def is_empty_list(value: ast.expr) -> bool:
    """Return whether a value is `[]`."""
    return is_name(value, "EMPTY_LIST")


def occurrences(nodes: ast.AST | Iterable[ast.AST], names: Iterable[str]) -> int:
    """Count the reads and bindings of `names`, including those in nested functions."""
    name_set = set(names)
    roots = [nodes] if isinstance(nodes, ast.AST) else nodes
    return sum(
        (isinstance(node, ast.Name) and node.id in name_set)
        or (isinstance(node, ast.FunctionDef) and node.name in name_set)
        for root in roots
        for node in walk(root)
    )


def stored_names(node: ast.AST) -> set[str]:
    """Return the names that `node` assigns."""
    return {n.id for n in walk(node) if isinstance(n, ast.Name) and isinstance(n.ctx, ast.Store)}


def mentions(nodes: ast.AST | Iterable[ast.AST], *names: str) -> bool:
    return occurrences(nodes, names) > 0


def as_assignment(statement: ast.stmt) -> tuple[str, ast.expr] | None:
    """Return the name and value of a simple assignment, or None for any other statement."""
    if isinstance(statement, ast.Assign) and isinstance(statement.targets[0], ast.Name):
        return statement.targets[0].id, statement.value
    return None


def contains(nodes: Iterable[ast.AST], kinds: tuple[type[ast.AST], ...]) -> bool:
    """Return whether the trees contain a node of any of the given classes."""
    return any(isinstance(n, kinds) for node in nodes for n in walk(node))


def jumps(statements: Statements) -> bool:
    """Return whether the statements contain a `continue` or `break` of the enclosing loop."""
    stack: list[ast.AST] = list(statements)
    while stack:
        node = stack.pop()
        if isinstance(node, ast.Continue | ast.Break):
            return True
        if isinstance(node, ast.stmt) and not isinstance(node, _FUNCTIONS + _LOOPS):
            stack.extend(parts_of(node))
    return False


def exits(statements: Statements) -> bool:
    """Return whether every path through the statements exits the function."""
    if not statements:
        return False
    last = statements[-1]
    if isinstance(last, ast.If):
        return not jumps(statements) and exits(last.body) and exits(last.orelse)
    return isinstance(last, ast.Return | ast.Raise) and not jumps(statements)


def never_falls_through(statements: Statements) -> bool:
    """Return whether control never falls through the end of `statements`."""
    if not statements:
        return False
    last = statements[-1]
    if isinstance(last, ast.If):
        return never_falls_through(last.body) and never_falls_through(last.orelse)
    if isinstance(last, ast.While) and isinstance(last.test, ast.Constant):
        return not any(isinstance(n, ast.Break) for n in walk(last))
    return isinstance(last, ast.Return | ast.Raise | ast.Continue | ast.Break)


def as_generator(py: AstBuilder, body: Statements) -> Statements:
    """Add an unreachable `yield` if a body would not otherwise compile to a generator."""
    if any(map(contains_yield, body)):
        return body
    return [*body, py.if_(py.constant(False), [py.expression(py.yield_())])]
