"""Values that are put together on the spot: nobody can notice when that is done, or whether it is."""

from __future__ import annotations

import ast

from meshc.lower.core import Lowerer
from meshc.lower.python.expressions import is_unnoticed
from meshc.lower.python.rewriting import as_python
from meshc.types.terms.term import TCon


def is_struct_literal(f: Lowerer, value: ast.expr) -> bool:
    """Whether a value is a call of the class of a struct of the program's."""
    type_ = f.type_of(value)
    if not (isinstance(type_, TCon) and type_.module in f.module.effects.modules):
        return False
    key = ("struct", type_.name)
    match value:
        case ast.Call(ast.Name(name)) if key in f.module.exports(type_.module).names:
            return name == f.module.imported(type_.module, key)
    return False


def is_only_made(f: Lowerer, value: ast.expr) -> bool:
    """Whether a value is such."""
    match as_python(value):
        case ast.Call(ast.Name("Map" | "Set"), []):
            return True
        case ast.Call(_, parts) if is_struct_literal(f, value):
            return all(is_only_made(f, part) for part in parts)
        case ast.List(parts) | ast.Tuple(parts):
            return all(is_only_made(f, part) for part in parts)
    return is_unnoticed(value)
