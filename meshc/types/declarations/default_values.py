"""Canonical forms of the default values of struct fields, which builds compare with each other."""

import operator
lazy import json

from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.environment.declarations import DefaultValue, SumInfo
from meshc.types.environment.refs import LibraryRef, StructRef, VariantRef
from meshc.types.terms.term import TCon

_OPERATORS = {"+": operator.add, "-": operator.sub, "*": operator.mul}
_EMPTY: dict[str, DefaultValue] = {
    "List.new": ("[]", (), None),
    "Map.new": ("%{}", (), None),
    "Set.new": ("Set.from_list", (("[]", (), None),), None),
    "Queue.new": ("Queue.new()", (), None),
}
_OVERFLOW = 2**64


def default_value(cx: Context, node: tree.Node) -> DefaultValue:
    """Return the canonical form of a constant expression that has been checked without errors."""
    parts: tuple[tree.Node, ...] = ()
    match node:
        case tree.StructLiteral():
            return _struct(cx, node)
        case tree.Tuple() | tree.List():
            label, parts = "()" if isinstance(node, tree.Tuple) else "[]", node.items
        case tree.Map():
            label, parts = "%{}", tuple(part for entry in node.entries for part in entry)
        case tree.Call():
            label, parts = _constructor(cx, node.callee), node.args
            if label in _EMPTY:
                return _EMPTY[label]
        case tree.Name() | tree.Field():
            label = _constructor(cx, node)
        case _:
            label = _scalar(node)
    return label, tuple(default_value(cx, part) for part in parts), None


def _struct(cx: Context, node: tree.StructLiteral) -> DefaultValue:
    ref = cx.refs.get(node)
    info = cx.world.struct(TCon(ref.name, (), ref.module)) if isinstance(ref, StructRef) else None
    if info is None:
        # The struct's import or declaration has an error.
        return "?", (), None
    stored = info.stored_fields
    fields = {stored.get(f.name, f.name): default_value(cx, f.value) for f in node.fields}
    return info.stored_name, (), fields


def _constructor(cx: Context, node: tree.Node) -> str:
    ref = cx.refs[node]
    if isinstance(ref, LibraryRef):
        return ref.function.name
    assert isinstance(ref, VariantRef)
    info = cx.world.type_of(TCon(ref.type_name, (), ref.module))
    return info.stored_variants.get(ref.name, ref.name) if isinstance(info, SumInfo) else ref.name


def _scalar(node: tree.Node) -> str:
    match node:
        case tree.String(value=value) | tree.Bool(value=value):
            return json.dumps(value, ensure_ascii=False)
        case tree.Unit():
            return "()"
        case tree.Atom():
            return f":{node.name}"
        case tree.Regex():
            return f"~r/{node.pattern}/{node.flags}"
        case tree.Binary(op=".."):
            return f"{_number(node.left)}..{_number(node.right)}"
    return repr(_number(node))


def _number(node: tree.Node) -> float:
    if isinstance(node, tree.Int | tree.Float):
        return node.value
    if isinstance(node, tree.Unary):
        return -_number(node.operand)
    assert isinstance(node, tree.Binary)
    left, right = _number(node.left), _number(node.right)
    result: float = _OPERATORS[node.op](left, right)
    # An Int that overflows has no value, and could grow until Python refuses to print it.
    return result if isinstance(result, float) else max(-_OVERFLOW, min(result, _OVERFLOW))
