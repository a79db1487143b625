"""Python expressions that access the parts of a value and test for its constructor."""

import ast
from collections.abc import Mapping, Sequence

from meshc.lower.constants import atom_constant, module_constant
from meshc.lower.core import Lowerer
from meshc.lower.dictionaries.references import struct_class, variant_value
from meshc.lower.pyast.names import slot_name
from meshc.types.environment.refs import StructRef, VariantRef
from meshc.types.matching.decision_tree import Place
from meshc.types.matching.normalized_patterns import LITERALS, Head

# `in` uses a tuple for up to this many literals, and a set for more.
_MAX_TUPLE_LITERALS = 4


def part(f: Lowerer, place: Place, bound_parts: Mapping[Place, ast.expr]) -> ast.expr:
    """Return an expression for the part of the subject at the access path `place`.

    `bound_parts` holds expressions for the subject and for the parts that are already in locals.
    """
    at = len(place)
    while place[:at] not in bound_parts:
        at -= 1
    result = bound_parts[place[:at]]
    for step in place[at:]:
        result = part_at(f, result, *step)
    return result


def part_at(f: Lowerer, value: ast.expr, kind: str, of: object) -> ast.expr:
    """Return the part of `value` at one step of an access path."""
    py = f.py
    if kind == "same":
        return value
    if kind == "member":
        assert isinstance(of, tuple)
        return py.field(value, slot_name(of[1]), of[0])
    if kind == "field":
        assert isinstance(of, tuple)
        return py.field(value, f"_{of[1]}", of[0])
    assert isinstance(of, int)
    if kind == "item":
        return value.elts[of] if isinstance(value, ast.Tuple) else py.component(value, of)
    if kind == "element":
        start = py.storage(value, "start")
        index = py.binary(start, "+", py.constant(of)) if of else start
        return py.subscript(py.storage(value, "items"), index)
    return py.rest(value, of)


def has_class(head: Head) -> bool:
    """Return whether a class check is enough to test for the constructor `head`."""
    of = head.of
    return isinstance(of, StructRef) or (isinstance(of, VariantRef) and of.arity > 0)


def test_for(
    f: Lowerer, head: Head, value: ast.expr, *, is_open: bool, cls: ast.expr | None = None
) -> ast.expr:
    """Return a test for whether `value` has the constructor `head`.

    The value is assumed to have the constructor's type unless `is_open` is true. `cls` is an
    optional local that caches the value's class.
    """
    py = f.py
    of = head.of
    if has_class(head):
        if isinstance(of, VariantRef):
            name = variant_value(f, of)
        else:
            assert isinstance(of, StructRef)
            name = struct_class(f, of)
        if cls is not None:
            return py.compare(cls, "is", py.name(name))
        return py.class_is(value, name)
    if isinstance(of, VariantRef):
        return py.compare(value, "is", py.name(variant_value(f, of)))
    if head.kind == "atom":
        assert isinstance(of, str)
        return py.compare(value, "is", atom_constant(f, of))
    if head.kind in LITERALS:
        return py.compare(value, "==", py.constant(of))
    if head.kind == "class":
        assert isinstance(of, str)
        return py.class_is(
            value, f.runtime("meshrt.values.collections.list", of) if of == "List" else of
        )
    if head.kind == "tuple":
        return py.compare(py.call("len", [value]), "==", py.constant(of))
    if head.kind in ("exactly", "at least"):
        return _length(f, head, value)
    if head.kind == "Bool" and not is_open:
        return value if of else py.not_(value)
    return py.compare(value, "is", py.constant(of))


def _length(f: Lowerer, head: Head, value: ast.expr) -> ast.expr:
    py = f.py
    start, stop = py.storage(value, "start"), py.storage(value, "stop")
    if head.kind == "exactly" and head.of == 0:
        return py.compare(start, "==", stop)
    if head.kind == "at least" and head.of == 1:
        return py.compare(start, "!=", stop)
    op = "==" if head.kind == "exactly" else ">="
    return py.compare(py.binary(stop, "-", start), op, py.constant(head.of))


def test_for_any(
    f: Lowerer,
    heads: Sequence[Head],
    value: ast.expr,
    *,
    is_open: bool,
    cls: ast.expr | None = None,
) -> ast.expr:
    """Return a test for whether `value` has any of the constructors `heads`. See `test_for`."""
    py = f.py
    if len(heads) > 1 and heads[0].kind in LITERALS:
        items = [py.constant(head.of) for head in heads]
        place = ast.Set(items, **py.place) if len(items) > _MAX_TUPLE_LITERALS else py.tuple_(items)
        return py.compare(value, "in", place)
    return py.any_of([test_for(f, head, value, is_open=is_open, cls=cls) for head in heads])


def constants_table(
    f: Lowerer, groups: Sequence[Sequence[Head]], results: Sequence[object]
) -> ast.expr:
    """Return a module-level dict from literals, atoms or variant tags to their results."""
    py = f.py
    keys: list[ast.expr | None] = []
    values: list[ast.expr] = []
    for heads, result in zip(groups, results, strict=True):
        for head in heads:
            keys.append(_key(f, head))
            values.append(py.constant(result))
    table = ast.Dict(keys, values, **py.place)
    return module_constant(f, f"cases {len(f.module.constants)}", "cases", table)


def _key(f: Lowerer, head: Head) -> ast.expr:
    if isinstance(head.of, VariantRef):
        return f.py.constant(head.of.tag)
    return atom_constant(f, str(head.of)) if head.kind == "atom" else f.py.constant(head.of)
