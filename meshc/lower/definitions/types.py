"""Lowering of structs and sum types to classes with `__slots__`."""

import ast
from collections.abc import Iterable

from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.foreign.descriptors import field_descriptors
from meshc.lower.json.encoders import struct_encoder, variant_encoder
from meshc.lower.pyast.names import slot_name
from meshc.lower.pyast.native_types import is_plain_declaration
from meshc.lower.shapes import optional_shapes, struct_shape, variant_shape
from meshc.modules.naming import stored_name_of
from meshc.syntax import tree
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.terms.term import Type
from meshc.types.typed import Struct, Sum


def struct(module: ModuleContext, definition: Struct) -> list[ast.stmt]:
    py = module.python
    before = py.at(definition.definition.span)
    ref = definition.ref
    slots = [slot_name(name) for name in ref.fields]
    facts: Statements = [
        _slots(module, slots),
        *_type_names(module, definition.definition),
        py.assign("mesh_name", py.constant(ref.name)),
        _derives(module, definition.derives),
    ]
    if slots != list(ref.fields):
        facts.append(py.assign("mesh_fields", py.tuple_([py.constant(n) for n in ref.fields])))
    info = module.typed.interface.types[ref.name]
    assert isinstance(info, StructInfo)
    facts += _field_tables(module, info)
    facts += _descriptors(module, info, info.fields.values())
    if info.bound_class is not None:
        facts.append(py.assign("mesh_bound_class", py.constant(info.bound_class)))
    if info.codec is not None:
        facts.append(py.assign("mesh_codec", py.constant(info.codec)))
    if is_plain_declaration(info, module.effects):
        facts.append(py.assign("mesh_plain", py.constant(True)))
    name = module.own_exports.names[("struct", ref.name)]
    base = module.runtime("meshrt.values", "Struct")
    result = py.class_(
        name, base, [*facts, *_init(module, slots), *struct_encoder(module, definition, info)]
    )
    functions = _default_functions(module, definition)
    py.back(before)
    return [*functions, result]


def sum_type(module: ModuleContext, definition: Sum) -> list[ast.stmt]:
    py = module.python
    before = py.at(definition.definition.span)
    out: list[ast.stmt] = []
    type_name = definition.definition.name
    info = module.typed.interface.types[type_name]
    assert isinstance(info, SumInfo)
    base = module.runtime("meshrt.values", "Variant")
    is_plain = is_plain_declaration(info, module.effects)
    for variant in definition.variants:
        slots = [f"_{i}" for i in range(variant.arity)]
        body: Statements = [
            _slots(module, slots),
            *_type_names(module, definition.definition),
            py.assign("mesh_name", py.constant(variant.name)),
            *_stored_variant(module, definition, variant.name),
            _derives(module, definition.derives),
            py.assign("mesh_tag", py.constant(variant.tag)),
            py.assign("mesh_arity", py.constant(variant.arity)),
            *_shape(module, variant_shape(info, variant.name)),
            *_descriptors(module, info, info.variants[variant.name].payload),
            *([py.assign("mesh_plain", py.constant(True))] if is_plain else []),
            *_init(module, slots),
            *variant_encoder(module, definition, info, variant.name),
        ]
        name = module.own_exports.names[("variant", type_name, variant.name)]
        if variant.arity:
            out.append(py.class_(name, base, body))
        else:
            cls = module.own_exports.names[("class", type_name, variant.name)]
            out.append(py.class_(cls, base, body))
            out.append(py.assign(name, py.call(cls, [])))
    py.back(before)
    return out


def _type_names(module: ModuleContext, definition: tree.StructDef | tree.SumDef) -> Statements:
    py = module.python
    out = [py.assign("mesh_type", py.constant(stored_name_of(module.typed.name, definition)))]
    if definition.stored is not None:
        out.append(py.assign("mesh_source_type", py.constant(definition.name)))
    return out


def _stored_variant(module: ModuleContext, definition: Sum, name: str) -> Statements:
    py = module.python
    return [
        py.assign("mesh_stored_name", py.constant(variant.stored.name))
        for variant in definition.definition.variants
        if variant.name == name and variant.stored is not None
    ]


def _slots(module: ModuleContext, slots: list[str]) -> ast.stmt:
    py = module.python
    return py.assign("__slots__", py.tuple_([py.constant(s) for s in slots]))


def _derives(module: ModuleContext, derives: frozenset[str]) -> ast.stmt:
    py = module.python
    names: list[ast.expr] = [py.constant(name) for name in sorted(derives)]
    value = py.call("frozenset", [py.tuple_(names)] if names else [])
    return py.assign("mesh_derives", value)


def _shape(module: ModuleContext, shape: str) -> Statements:
    """Return the assignment of `mesh_shape`, the digest of the required fields."""
    return [module.python.assign("mesh_shape", module.python.constant(shape))] if shape else []


def _descriptors(
    module: ModuleContext, info: StructInfo | SumInfo, types: Iterable[Type]
) -> Statements:
    """Return the assignments that describe the fields to the conversions for Python."""
    py = module.python
    described = ast.literal_eval(field_descriptors(module, info.variables, types))
    out: Statements = [py.assign("mesh_types", py.constant(described))]
    if info.variables:
        out.append(py.assign("mesh_parameters", py.constant(len(info.variables))))
    return out


def _field_tables(module: ModuleContext, info: StructInfo) -> Statements:
    """Return the assignments that describe the fields to the codec, such as `mesh_optional`."""
    py = module.python
    stored = {name: name for name in info.fields} | info.stored_fields
    optional: dict[str, ast.expr] = {
        name: py.constant(shape) for name, shape in optional_shapes(info).items()
    }
    defaults: dict[str, ast.expr] = {
        name: py.name(module.own_exports.names["default", info.name, name])
        for name in info.defaults
    }
    out = _shape(module, struct_shape(info))
    if info.stored_fields:
        names = py.tuple_([py.constant(name) for name in stored.values()])
        out.append(py.assign("mesh_stored_fields", names))
    for attribute, table in (("mesh_optional", optional), ("mesh_defaults", defaults)):
        if table:
            out.append(py.assign(attribute, py.dict_(table)))
    return out


def _default_functions(module: ModuleContext, definition: Struct) -> Statements:
    """Return a function for each default.

    A default is evaluated at each use. It can therefore mention types that are defined later, and
    the new struct is the only owner of the value.
    """
    py = module.python
    out: Statements = []
    for field in definition.definition.fields:
        if field.default is not None:
            f = Lowerer(module)
            body: Statements = []
            body.append(py.return_(f.value(field.default, body)))
            name = module.own_exports.names["default", definition.ref.name, field.name]
            out.append(py.function(name, py.arguments([]), body))
    return out


def _init(module: ModuleContext, slots: list[str]) -> list[ast.stmt]:
    if not slots:
        return []
    py = module.python
    body: Statements = [py.assign_attribute(py.name("self"), slot, py.name(slot)) for slot in slots]
    return [py.function("__init__", py.arguments(["self", *slots]), body)]
