"""Detection of pure constructions, which may be delayed or skipped without observable effect."""

import ast

from meshc.lower.core import Lowerer
from meshc.lower.pyast.queries import is_unobservable
from meshc.lower.pyast.rewriting import as_python
from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.types.environment.refs import LibraryRef, VariantRef
from meshc.types.terms.term import TCon


def is_struct_literal(f: Lowerer, value: ast.expr) -> bool:
    """Return whether a value is a call to the constructor of a user-defined struct."""
    type_ = f.type_of(value)
    if not (isinstance(type_, TCon) and type_.module in f.module.effects.modules):
        return False
    key = ("struct", type_.name)
    match value:
        case ast.Call(ast.Name(name)) if key in f.module.exports(type_.module).names:
            return name == f.module.imported_name(type_.module, key)
    return False


def is_pure_construction(f: Lowerer, value: ast.expr) -> bool:
    """Return whether evaluating a value has no effect other than allocation."""
    match as_python(value):
        case ast.Call(ast.Name("Map" | "Set"), []):
            return True
        case ast.Call(ast.Name(name), []) if _returns_literal(f, name):
            return True
        case ast.Call(_, parts) if is_struct_literal(f, value):
            return all(is_pure_construction(f, part) for part in parts)
        case ast.List(parts) | ast.Tuple(parts):
            return all(is_pure_construction(f, part) for part in parts)
    return is_unobservable(value)


def _returns_literal(f: Lowerer, name: str) -> bool:
    """Return whether `name` is a nullary function of this module that returns a literal."""
    for function in f.module.typed.functions:
        if not function.arity and f.module.own_exports.names["fn", function.name, 0] == name:
            clause = function.clauses[0].clause
            return clause.guard is None and _is_literal(f, clause.body)
    return False


def _is_literal(f: Lowerer, node: tree.Node) -> bool:
    match node:
        case tree.StructLiteral():
            return all(_is_literal(f, init.value) for init in node.fields)
        case tree.Block() | tree.List() | tree.Tuple():
            return all(_is_literal(f, part) for part in children(node))
        case tree.Map():
            return not node.entries
        case tree.Name():
            return isinstance(f.ref(node), VariantRef)
        case tree.Call():
            ref = f.ref(node.callee)
            return isinstance(ref, LibraryRef) and ref.function.name in _EMPTY
    return isinstance(node, tree.Int | tree.Float | tree.String | tree.Bool)


_EMPTY = frozenset({"List.new", "Map.new", "Queue.new", "Set.new"})
