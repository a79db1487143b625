"""Lowering of literals, collections, names, field accesses and struct values.

`%{color | red: 1}` calls the struct's constructor if it can, and `update(color, red=1)` otherwise.
In a program that uses processes, a struct can have unknown fields. There the update is
`color.mesh_constructor(1, color.green, color.blue)`, which keeps them. A literal that continues a
state (`meshc.types.durable.continued_states`) calls the `mesh_constructor` of the old state.
"""

import ast

from meshc.lower.constants import atom_constant, module_constant
from meshc.lower.core import Lowerer, Statements
from meshc.lower.dictionaries.references import (
    call_function,
    struct_class,
    typed_operand,
)
from meshc.lower.dictionaries.result_types import map_get
from meshc.lower.foreign.descriptors import class_of
from meshc.lower.pyast.facts import CONSTRUCTOR
from meshc.lower.pyast.names import slot_name
from meshc.syntax import tree
from meshc.types.environment.declarations import StructInfo
from meshc.types.environment.refs import StructRef
from meshc.types.terms.term import INT, STRING, TEXT, TCon, TVar
from meshrt.values import INT_MAX


def constant(
    f: Lowerer, node: tree.Int | tree.Float | tree.String | tree.Bool, out: Statements
) -> ast.expr:
    return f.py.constant(node.value)


def unit(f: Lowerer, node: tree.Unit, out: Statements) -> ast.expr:
    return f.py.constant(None)


def atom(f: Lowerer, node: tree.Atom, out: Statements) -> ast.expr:
    if f.type_of(node) == INT:
        # This is `:infinity` as the timeout of a library function.
        return f.py.constant(INT_MAX)
    return atom_constant(f, node.name)


def regex(f: Lowerer, node: tree.Regex, out: Statements) -> ast.expr:
    """Lower a regex literal to a module-level constant that identical literals share."""
    arguments = [f.py.constant(node.pattern)]
    if node.flags:
        arguments.append(f.py.constant("".join(sorted(set(node.flags)))))
    value = f.py.call(f.runtime("meshrt.regex.pattern", "Regex"), arguments)
    return module_constant(f, f"~r/{node.pattern}/{node.flags}", "regex", value)


def interpolation(f: Lowerer, node: tree.Interpolation, out: Statements) -> ast.expr:
    holes = [p for p in node.parts if not isinstance(p, str)]
    values = iter(f.values(holes, out))
    texts = f.module.typed.interpolated
    parts: list[str | ast.expr] = []
    for part in node.parts:
        if isinstance(part, str):
            parts.append(part)
        elif part in texts:
            parts.append(call_function(f, texts[part].function, [next(values)], texts[part].passed))
        else:
            kind = "Python" if _is_foreign(f, part) else f.type_name(part)
            value = next(values)
            parts.append(_overloaded_text(f, part, value) or text(f, value, kind))
    return f.py.f_string(parts)


def _overloaded_text(f: Lowerer, node: tree.Expr, value: ast.expr) -> ast.expr | None:
    """Return the string form of a value, if a dictionary may provide it."""
    operand = typed_operand(f, node, [TEXT], value)
    return operand and text(f, operand, None)


def _is_foreign(f: Lowerer, node: tree.Expr) -> bool:
    """Return whether an expression evaluates to an instance of a foreign Python class."""
    type_ = f.type_of(node)
    return isinstance(type_, TCon) and class_of(f.module, type_) is not None


def text(f: Lowerer, value: ast.expr, kind: str | None) -> ast.expr:
    """Return the string form of `value` for an f-string.

    `kind` is the name of its type, or `Python` for any Python object.
    """
    py = f.py
    if kind == "Python":
        return py.call(f.runtime("meshrt.values.python_objects", "object_text"), [value])
    if kind in ("String", "Int", "Json"):
        return value
    if kind == "Bool":
        return py.choose(value, py.constant("true"), py.constant("false"))
    if kind == "Float":
        return py.call(f.runtime("meshrt.values", "float_text"), [value])
    return f.inspecting_call("display", [value], kind)


def tuple_(f: Lowerer, node: tree.Tuple, out: Statements) -> ast.expr:
    return f.py.tuple_(f.values(node.items, out))


def list_(f: Lowerer, node: tree.List, out: Statements) -> ast.expr:
    if not node.items:
        return f.py.name(f.runtime("meshrt.values", "EMPTY_LIST"))
    return f.adopt_list(f.py.list_(f.values(node.items, out)))


def map_(f: Lowerer, node: tree.Map, out: Statements) -> ast.expr:
    flat = f.values([e for entry in node.entries for e in entry], out)
    if flat and f.has_native_keys(node):
        entries = ast.Dict([*flat[::2]], flat[1::2], **f.py.place)
        return f.py.call(f.runtime("meshrt.values.collections.map", "Map"), [entries])
    return f.record_constructor(map_of(f, list(zip(flat[::2], flat[1::2], strict=True))), node)


def map_of(f: Lowerer, pairs: list[tuple[ast.expr, ast.expr]]) -> ast.expr:
    """Return an expression that builds a Map from lowered keys and values."""
    py = f.py
    cls = py.name(f.runtime("meshrt.values.collections.map", "Map"))
    if not pairs:
        return py.call(cls, [])
    items = py.tuple_([py.tuple_([k, v]) for k, v in pairs])
    return py.call(py.attribute(cls, "from_pairs"), [items])


def field(f: Lowerer, node: tree.Field, out: Statements) -> ast.expr:
    return f.py.field(f.value(node.object, out), slot_name(node.name), _struct_of(f, node.object))


def index(f: Lowerer, node: tree.Index, out: Statements) -> ast.expr:
    values = f.values([node.object, node.index], out)
    type_ = f.type_of(node.object)
    if isinstance(type_, TCon) and type_.built_in == "Map":
        return map_get(f, values, f.type_of(node), type_.args[1])
    if isinstance(type_, TVar):
        return f.py.call(f.runtime("meshrt.std.indexing", "get_indexed"), values)
    get = f.module.names.import_name("meshrt.std.list", "get", "List_get")
    return f.py.call(get, values)


def struct_literal(f: Lowerer, node: tree.StructLiteral, out: Statements) -> ast.expr:
    ref = f.ref(node)
    assert isinstance(ref, StructRef)
    values = f.values([init.value for init in node.fields], out)
    field_names = [init.name for init in node.fields]
    defaults = {name: _default(f, ref, name) for name in ref.fields if name not in field_names}
    cls, arguments = struct_class(f, ref), _arguments(f, ref, field_names, values, defaults, out)
    if node in f.module.typed.continued_states:
        # The optimizer sees an update of the old state.
        return f.py.call(f.py.field(f.py.name(f.params[0]), CONSTRUCTOR, ref), arguments)
    return f.py.call(cls, arguments)


def _default(f: Lowerer, ref: StructRef, name: str) -> ast.expr:
    """Return the default value of a field. Simple literals are inlined."""
    if ref.module is None:
        # See `StructInfo.added_flags`.
        return f.py.constant(False)
    info = f.module.effects.modules[ref.module].interface.types[ref.name]
    assert isinstance(info, StructInfo)
    match info.defaults[name]:
        case tree.Int() | tree.Float() | tree.Bool() as literal:
            return f.py.constant(literal.value)
        # The default of a Json field may need a conversion, which a summary does not record.
        case tree.String() as text_literal if info.fields[name] == STRING:
            return f.py.constant(text_literal.value)
    return f.py.call(f.module.definition(ref.module, ("default", ref.name, name)), [])


def struct_update(f: Lowerer, node: tree.StructUpdate, out: Statements) -> ast.expr:
    operands = f.values([node.base, *(init.value for init in node.fields)], out)
    field_names = [init.name for init in node.fields]
    if len(set(field_names)) < len(field_names):
        # A repeated field keeps its last value, but the earlier ones are still evaluated.
        f.save(operands, out)
    base, *values = operands
    ref = _struct_of(f, node.base)
    if ref is None:
        update = f.module.names.import_name("meshrt.values", "update", "update_struct")
        named = dict(zip(map(slot_name, field_names), values, strict=True))
        return f.py.call(update, [base], list(named.items()))
    base = f.spill(base, out, "base")
    base_fields = {name: f.py.field(base, slot_name(name), ref) for name in ref.fields}
    arguments = _arguments(f, ref, field_names, values, base_fields, out)
    # The class is imported in both cases, because the optimizer knows only imported classes.
    cls = struct_class(f, ref)
    if f.module.effects.decodes_terms:
        return f.py.call(f.py.field(base, CONSTRUCTOR, ref), arguments)
    return f.py.call(cls, arguments)


def _arguments(
    f: Lowerer,
    ref: StructRef,
    field_names: list[str],
    values: list[ast.expr],
    other_fields: dict[str, ast.expr],
    out: Statements,
) -> list[ast.expr]:
    """Return the arguments for a struct's constructor.

    `values` belong to the fields named in `field_names` and are evaluated in that order. The
    remaining fields come from `other_fields`.
    """
    places = [ref.fields.index(name) for name in field_names]
    if places != sorted(places):
        f.save(values, out)
    field_values = {**other_fields, **dict(zip(field_names, values, strict=True))}
    return [field_values[name] for name in ref.fields]


def _struct_of(f: Lowerer, node: tree.Expr) -> StructRef | None:
    type_ = f.type_of(node)
    if isinstance(type_, TCon) and type_.module in f.module.effects.modules:
        for struct in f.module.effects.modules[type_.module].structs:
            if struct.ref.name == type_.name:
                return struct.ref
    return None
