"""A number that may leave 64 bits, and that a statement needs several times, is computed and
checked once:

[(x - 1, y), (x, y), (x - 1, y + 1)]        left = x - 1
                                            if left < MIN:
                                                left = wrap(left)
                                            [(left, y), (x, y), (left, y + 1)]
"""

from __future__ import annotations

import ast
from collections.abc import Iterator

from meshc.lower.checks.overflow import checked_number
from meshc.lower.pyast.builder import AstBuilder
from meshc.lower.pyast.rewriting import Statements, replace, rewritten
from meshc.lower.pyast.walking import parts_of, walk

_COMPREHENSIONS = (ast.ListComp, ast.SetComp, ast.GeneratorExp, ast.DictComp)
_BLOCKS = (ast.If, ast.For, ast.While, ast.Try)


def repeated_checks_once(py: AstBuilder, body: Statements) -> Statements:
    """The statements with such numbers before those that need them. Functions inside are left
    alone."""
    out: Statements = []
    for statement in body:
        if isinstance(statement, _BLOCKS):
            inner = {
                part: repeated_checks_once(py, getattr(statement, part))
                for part in ("body", "orelse")
            }
            if inner["body"] != statement.body or inner["orelse"] != statement.orelse:
                statement = replace(statement, **inner)
            out.append(statement)
        elif (
            isinstance(statement, ast.Assign | ast.Expr | ast.Return)
            and statement.value is not None
        ):
            before = py.beside(statement)
            out += _once(py, statement, statement.value)
            py.back(before)
        else:
            out.append(statement)
    return out


def _once(py: AstBuilder, statement: ast.stmt, value: ast.expr) -> Statements:
    found: dict[object, list[ast.AST]] = {}
    for node in _always_evaluated(value):
        number = checked_number(node)
        key = _key(number) if number is not None else None
        if key is not None:
            found.setdefault(key, []).append(node)
    repeated = [nodes for nodes in found.values() if len(nodes) > 1]
    if not repeated:
        return [statement]
    bound = {n.target.id for n in walk(value) if isinstance(n, ast.NamedExpr)}
    out: Statements = []
    names: dict[ast.AST, str] = {}
    for nodes in repeated:
        first = nodes[0]
        assert isinstance(first, ast.IfExp) and isinstance(first.body, ast.Name)
        name, number = first.body.id, checked_number(first)
        assert number is not None
        if any(isinstance(n, ast.Name) and n.id in bound for n in walk(number)):
            # It is not there yet before the statement.
            continue
        out.append(py.assign(name, first))
        names.update(dict.fromkeys(nodes, name))
    return [*out, rewritten(statement, lambda n: py.name(names[n]) if n in names else None)]


def _always_evaluated(value: ast.expr) -> Iterator[ast.AST]:
    """The parts of an expression that are evaluated once whenever it is, but for what is in them if
    they are such checks."""
    stack: list[ast.AST] = [value]
    while stack:
        node = stack.pop()
        yield node
        if checked_number(node) is not None or isinstance(node, ast.Lambda):
            continue
        if isinstance(node, ast.IfExp):
            stack.append(node.test)
        elif isinstance(node, ast.BoolOp):
            stack.append(node.values[0])
        elif isinstance(node, _COMPREHENSIONS):
            stack.append(node.generators[0].iter)
        elif not (isinstance(node, ast.Compare) and len(node.ops) > 1):
            stack.extend(reversed(parts_of(node)))


def _key(number: ast.expr) -> object:
    """What arithmetic on variables and constants that gives the same has in common; None for
    anything else."""
    if isinstance(number, ast.Name):
        return number.id
    if isinstance(number, ast.Constant):
        return (number.value,)
    if isinstance(number, ast.BinOp):
        left, right = _key(number.left), _key(number.right)
        return None if left is None or right is None else (type(number.op), left, right)
    return None
