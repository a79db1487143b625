"""Type-directed generation of decoders for JSON documents and SQL rows.

A type that derives Json gets a function `Type_from_json(tree)`, which also takes a decoder for each
type parameter. A type that derives Row gets `Type_from_row(row)`. Both are module-level functions,
so that other modules can import them.
"""

import ast
from collections.abc import Mapping

from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.json.encoders import encoder_parameters
from meshc.types.declarations.derived import column_type, is_nested_option
from meshc.types.environment.declarations import StructInfo, SumInfo, parameter_names
from meshc.types.environment.refs import StaticRef
from meshc.types.terms.term import TCon, TFun, TTuple, TVar, Type, built_in_name, children, prune

_LEAVES = {
    "Int": "json_to_int",
    "Float": "json_to_float",
    "Bool": "json_to_bool",
    "String": "json_to_string",
    "Json": "json_to_json",
}
# Members of these classes are decoded inline, which saves two calls. The parser represents a
# floating-point numeral as `bytes`.
_CLASSES = {"Bool": "bool", "Float": "bytes", "Int": "int", "String": "str"}
# A driver's value of such a class needs no conversion.
_COLUMN_CLASSES = {"Float": "float", "Int": "int", "String": "str"}
_COMPOSITE = {"List": "json_to_list", "Option": "json_to_option", "Map": "json_to_map"}

_Parameters = Mapping[TVar, str]
_NO_PARAMETERS: _Parameters = {}


def _runtime(module: ModuleContext, name: str) -> ast.expr:
    return module.python.name(module.runtime("meshrt.values.json.decode", name))


def _decode_composite(
    module: ModuleContext, type_: TCon | TTuple, value: ast.expr, params: _Parameters, depth: int
) -> ast.expr:
    """Return an expression that decodes `value` as a generic or composite type."""
    py = module.python
    if isinstance(type_, TTuple):
        decoders = [decoder(module, item, params, depth + 1) for item in type_.items]
        return py.call(_runtime(module, "json_to_tuple"), [value, *decoders])
    if type_.module is not None:
        decoders = [decoder(module, arg, params, depth + 1) for arg in type_.args]
        return py.call(_function(module, type_.module, "from_json", type_.name), [value, *decoders])
    inner = decoder(module, type_.args[-1], params, depth + 1)
    return py.call(_runtime(module, _COMPOSITE[type_.name]), [value, inner])


def decoder(
    module: ModuleContext, type_: Type, params: _Parameters = _NO_PARAMETERS, depth: int = 1
) -> ast.expr:
    """Return a function that decodes a parsed JSON document as `type_`."""
    py = module.python
    if isinstance(type_, TVar):
        return py.name(params[type_])
    assert isinstance(type_, TCon | TTuple), type_
    if isinstance(type_, TCon) and type_.module is not None and not type_.args:
        return _function(module, type_.module, "from_json", type_.name)
    name = built_in_name(type_)
    if name == "Decimal":
        return py.name(module.runtime("meshrt.values.json.decimals", "json_to_decimal"))
    if name == "DateTime":
        return py.name(module.runtime("meshrt.values.json.datetimes", "json_to_datetime"))
    if name in _LEAVES:
        return _runtime(module, _LEAVES[name])
    tree = "tree" if depth == 1 else f"tree_{depth}"
    body = _decode_composite(module, type_, py.name(tree), params, depth)
    return py.lambda_(py.arguments([tree]), body)


def _function(module: ModuleContext, owner: str, kind: str, name: str) -> ast.expr:
    return module.python.name(module.definition(owner, (kind, name)))


# ---------------------------------------------------------------- derived functions


def derived_functions(module: ModuleContext) -> list[ast.stmt]:
    """Return the derived decoders of the types that a module defines."""
    py = module.python
    out: list[ast.stmt] = []
    for info in module.typed.interface.types.values():
        if not isinstance(info, StructInfo | SumInfo) or info.definition is None:
            continue
        before = py.at(info.definition.span)
        if "Json" in info.derives:
            out.append(_from_json(module, info))
        if "Row" in info.derives and isinstance(info, StructInfo):
            out.append(_from_row(module, info))
        py.back(before)
    return out


def _from_json(module: ModuleContext, info: StructInfo | SumInfo) -> ast.stmt:
    py = module.python
    assert info.definition is not None
    params = encoder_parameters(info.variables, parameter_names(info.definition), "decode")
    members = py.name("members")
    tree = py.name("tree")
    checked = py.call(_runtime(module, "json_members"), [tree])
    body: Statements = [py.assign("members", py.choose(py.class_is(tree, "dict"), tree, checked))]
    if isinstance(info, StructInfo):
        if not info.fields:
            body = [py.expression(checked)]
        values = [
            _or_default(module, info, name, "members", _field(module, name, type_, params))
            for name, type_ in info.fields.items()
        ]
        body.append(py.return_(py.call(module.own_exports.names[("struct", info.name)], values)))
    else:
        tag = [members, py.constant("tag"), _runtime(module, "json_to_string")]
        body.append(py.assign("tag", py.call(_runtime(module, "json_field"), tag)))
        for variant in info.variants.values():
            variant_value = py.name(
                module.own_exports.names[("variant", info.name, variant.ref.name)]
            )
            if variant.payload:
                payload = _runtime(module, "json_payload")
                values = [
                    py.call(payload, [members, py.constant(at), decoder(module, type_, params)])
                    for at, type_ in enumerate(variant.payload)
                ]
                variant_value = py.call(variant_value, values)
            test = py.compare(py.name("tag"), "==", py.constant(variant.ref.name))
            body.append(py.if_(test, [py.return_(variant_value)]))
        unknown = py.call(_runtime(module, "json_no_variant"), [py.constant(info.name)])
        body.append(py.raise_(unknown))
    name = module.own_exports.names[("from_json", info.name)]
    return py.function(name, py.arguments(["tree", *params.values()]), body)


def _or_default(
    module: ModuleContext,
    info: StructInfo,
    name: str,
    source: str,
    decoded: ast.expr,
    *shortcuts: ast.expr,
) -> ast.expr:
    """Return `decoded`, or the field's default if the mapping in `source` lacks the field.

    Each of the `shortcuts` is a cheaper condition that implies that the field is present.
    """
    if name not in info.defaults:
        return decoded
    py = module.python
    default = py.call(module.own_exports.names["default", info.name, name], [])
    is_present = py.compare(py.constant(name), "in", py.name(source))
    return py.choose(py.any_of([*shortcuts, is_present]), decoded, default)


def _field(module: ModuleContext, name: str, type_: Type, params: _Parameters) -> ast.expr:
    py = module.python
    helper = "json_field"
    if isinstance(type_, TCon) and type_.module is None and type_.name == "Option":
        helper, type_ = "json_optional_field", type_.args[0]
    arguments = [py.name("members"), py.constant(name), decoder(module, type_, params)]
    field = py.call(_runtime(module, helper), arguments)
    if not (isinstance(type_, TCon) and type_.module is None and type_.name in _CLASSES):
        return field
    member = py.walrus("value", py.method(py.name("members"), "get", [py.constant(name)]))
    fast_path = py.name("value")
    if helper == "json_optional_field":
        fast_path = py.call(module.runtime("meshrt.values", "Some"), [fast_path])
    test = py.class_is(member, _CLASSES[type_.name])
    if type_.name == "Float":
        # The difference is NaN for an infinite number, which the slow path reports.
        number = py.walrus("value", py.call("float", [py.name("value")]))
        is_finite = py.compare(py.binary(number, "-", py.name("value")), "==", py.constant(0.0))
        test = py.all_of([test, is_finite])
    return py.choose(test, fast_path, field)


def _from_row(module: ModuleContext, info: StructInfo) -> ast.stmt:
    py = module.python
    variables = [f"value_{number}" for number in range(len(info.fields))]
    body: list[ast.stmt] = []
    if variables:
        names = py.tuple_([py.constant(name) for name in info.fields])
        pick = module.runtime("meshrt.sql.row_decoding", "row_values")
        body.append(py.unpack(variables, py.call(pick, [py.name("row"), names])))
    values: list[ast.expr] = []
    for (name, type_), variable in zip(info.fields.items(), variables, strict=True):
        decoded = _column(module, name, type_, variable)
        # `in` builds the map of a deferred row, so it is only for a NULL or missing column.
        has_value = py.compare(py.name(variable), "is not", py.constant(None))
        values.append(_or_default(module, info, name, "row", decoded, has_value))
    construction = py.call(module.own_exports.names[("struct", info.name)], values)
    name = module.own_exports.names[("from_row", info.name)]
    return py.function(name, py.arguments(["row"]), [*body, py.return_(construction)])


def _column(module: ModuleContext, name: str, type_: Type, variable: str) -> ast.expr:
    """Return the field `name`, whose item of `row_values` is in `variable`."""
    py = module.python
    if is_nested_option(type_):
        # A column has only one NULL, which is the outermost `None`.
        inner = py.walrus(variable, _column(module, name, children(prune(type_))[0], variable))
        none = py.name(module.runtime("meshrt.values", "NONE"))
        some = py.call(module.runtime("meshrt.values", "Some"), [py.name(variable)])
        return py.choose(py.compare(inner, "is", none), py.name(variable), some)
    column = column_type(type_)
    assert column is not None
    kind, optional = column
    helper = module.runtime("meshrt.sql.row_decoding", "row_optional" if optional else "row_column")
    parse: ast.expr = py.name(module.runtime("meshrt.sql.row_decoding", f"row_{kind.lower()}"))
    item = prune(children(prune(type_))[0] if optional else type_)
    if isinstance(item, TCon) and item.is_data:
        cls = module.definition(str(item.module), ("struct", item.name))
        data = py.call(cls, [py.call(parse, [py.name("text")])])
        parse = py.lambda_(py.arguments(["text"]), data)
    decoded = py.call(helper, [py.name("row"), py.constant(name), parse, py.name(variable)])
    if kind not in _COLUMN_CLASSES:
        return decoded
    # `__class__` would not do, because it is `str` for NULL.
    test = py.compare(py.call("type", [py.name(variable)]), "is", py.name(_COLUMN_CLASSES[kind]))
    value: ast.expr = py.name(variable)
    if optional:
        value = py.call(module.runtime("meshrt.values", "Some"), [value])
        test = py.all_of([test, py.name(variable)]) if kind == "String" else test
    return py.choose(test, value, decoded)


# ---------------------------------------------------------------- static functions


def static_call(f: Lowerer, ref: StaticRef, type_: Type | None, values: list[ast.expr]) -> ast.expr:
    """Lower a call to a derived static function, whose type at the call site is `type_`."""
    py, module = f.py, f.module
    if ref.constant is not None:
        if isinstance(ref.constant, str):
            return py.constant(ref.constant)
        return f.adopt_list(py.list_([py.constant(text) for text in ref.constant]))
    if ref.name == "from_row":
        decode = _function(module, ref.module, "from_row", ref.type_name)
        return py.call(module.runtime("meshrt.sql.row_decoding", "decode_row"), [*values, decode])
    assert isinstance(type_, TFun) and isinstance(type_.result, TCon)
    decode = decoder(module, type_.result.args[0], f.dictionary_scope.decoders)
    return py.call(_runtime(module, "decode_json"), [*values, decode])


def static_value(f: Lowerer, ref: StaticRef, type_: Type | None) -> ast.expr:
    """Return a derived static function as a function value."""
    names = [] if ref.constant is not None else ["row" if ref.name == "from_row" else "text"]
    arguments = [f.py.name(name) for name in names]
    return f.py.lambda_(f.py.arguments(names), static_call(f, ref, type_, arguments))
