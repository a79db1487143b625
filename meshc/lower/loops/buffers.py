"""A loop that goes through all of a list takes the items from its buffer:

    for line in lines.to_python():              for line in lines.items[lines.start:lines.stop]:

To begin a loop by a call takes as long as five rounds of a short one. This comes last: the other passes know a
list by its methods.
"""

from __future__ import annotations

import ast

from meshc.lower.core import Statements
from meshc.lower.python.nodes import METHOD, Python
from meshc.lower.python.walking import walk


def slice_buffers(py: Python, body: Statements) -> None:
    """Change the loops of a module so. They mean the same wherever they stand."""
    for statement in body:
        for node in walk(statement):
            if isinstance(node, ast.For | ast.comprehension):
                node.iter = _sliced(py, node.iter)


def _sliced(py: Python, items: ast.expr) -> ast.expr:
    match items:
        case ast.Call(
            ast.Attribute(ast.Name() | ast.Attribute(ast.Name()) as of, "to_python") as method
        ) if isinstance(method, METHOD):
            before = py.beside(items)
            bounds = ast.Slice(py.attribute(of, "start"), py.attribute(of, "stop"), **py.place)
            items = py.subscript(py.attribute(of, "items"), bounds)
            py.back(before)
    return items
