"""A loop that goes through all of a list takes the items from its buffer:

    for line in lines.to_python():              for line in lines.items[lines.start:lines.stop]:

And a list that has one owner loses the items that a pattern has found without a call:

    rest = tokens.tail_in_place()               tokens.start += 1
                                                rest = tokens

The few numbers of a short range are written out: `for side in (0, 1, 2, 3)`.

To begin a loop by a call takes as long as five rounds of a short one. This comes last: the other
passes know a list by its methods.
"""

from __future__ import annotations

import ast

from meshc.lower.core import Statements
from meshc.lower.pyast.builder import MATCHED, METHOD, STORE, AstBuilder
from meshc.lower.pyast.rewriting import replace
from meshc.lower.pyast.walking import walk

_FEW = 4


def slice_buffers(py: AstBuilder, body: Statements) -> None:
    """Change the loops of a module so. They mean the same wherever they stand."""
    for statement in body:
        for node in walk(statement):
            if isinstance(node, ast.For | ast.comprehension):
                node.iter = _sliced(py, node.iter)
            if isinstance(node, ast.FunctionDef | ast.If | ast.For | ast.While):
                for block in (node.body, getattr(node, "orelse", [])):
                    block[:] = [made for inner in block for made in _moved_on(py, inner)]


def _moved_on(py: AstBuilder, statement: ast.stmt) -> Statements:
    match statement:
        case ast.Assign(
            [ast.Name()], ast.Call(ast.Attribute(ast.Name() as items, name) as method, count)
        ) if isinstance(method, MATCHED) and name.endswith("_in_place"):
            before = py.beside(statement)
            start = ast.Attribute(items, "start", STORE, **py.place)
            moved = ast.AugAssign(
                start, ast.Add(), count[0] if count else py.constant(1), **py.place
            )
            py.back(before)
            return [moved, replace(statement, value=items)]
    return [statement]


def _sliced(py: AstBuilder, items: ast.expr) -> ast.expr:
    match items:
        case ast.Call(
            ast.Attribute(ast.Name() | ast.Attribute(ast.Name()) as of, "to_python") as method
        ) if isinstance(method, METHOD):
            before = py.beside(items)
            part = ast.Slice(py.attribute(of, "start"), py.attribute(of, "stop"), **py.place)
            items = py.subscript(py.attribute(of, "items"), part)
            py.back(before)
        case ast.Call(ast.Name("range"), bounds) if all(
            isinstance(b, ast.Constant) for b in bounds
        ):
            numbers = range(*(bound.value for bound in bounds))[: _FEW + 1]  # type: ignore[attr-defined]
            if len(numbers) <= _FEW:
                before = py.beside(items)
                items = py.tuple_([*map(py.constant, numbers)])
                py.back(before)
    return items
