"""Library functions that take all kinds of values, called with those that Python deals with by itself."""

from __future__ import annotations

import ast

from meshc.lower.core import Lowerer
from meshc.lower.library_bodies import python_list
from meshc.lower.python.expressions import is_stable, is_unnoticed
from meshc.lower.python.nodes import METHOD
from meshc.lower.python.plain_types import is_plain_type
from meshc.lower.python.rewriting import as_python


def simpler_call(f: Lowerer, name: str, values: list[ast.expr]) -> ast.expr | None:
    """What stands for a call of the library function `name`; None if nothing does."""
    py = f.py
    match name, values:
        case "compare", [a, b] if is_plain_type(f.type_of(a), ordered=True):
            (a, left), (b, right) = f.named(a, "left"), f.named(b, "right")
            less, equal, greater = (
                py.name(f.runtime("meshrt.values", each)) for each in ("LESS", "EQUAL", "GREATER")
            )
            otherwise = py.choose(py.compare(left, ">", right), greater, equal)
            return py.choose(py.compare(a, "<", b), less, otherwise)
        case "List.contains", [items, item] if is_plain_type(f.type_of(item)) and (
            is_stable(item) or is_stable(items) or is_unnoticed(as_python(items))
        ):
            return ast.Compare(item, [ast.In()], [python_list(f, items)], **py.place)
        case "List.head" | "List.last", [items] if _is_split(as_python(items)):
            return py.subscript(as_python(items), py.constant(0 if name == "List.head" else -1))
    return None


def _is_split(items: ast.expr) -> bool:
    """Whether a Python list is that of the pieces of a text between separators, which has one at least."""
    match items:
        case ast.Call(ast.Attribute(_, "split") as method, [_]):
            return isinstance(method, METHOD)
    return False
