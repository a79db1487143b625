"""Type-directed generation of JSON encoders.

A value is encoded as part of a single f-string, with as much constant text as its type allows.
Collections use comprehensions. Each struct and each variant gets a method `mesh_to_json` that
contains its f-string. For a generic type, the method takes an encoder for each type parameter. The
default encoder dispatches on the value's class, and is also used for values of a type parameter
that has no encoder in scope.

The generated expressions may evaluate their value more than once, so it must be a name, an
attribute or component of a name, or a constant.
"""

import ast
from collections.abc import Mapping, Sequence

from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.pyast.names import slot_name
from meshc.lower.pyast.queries import contains_walrus
from meshc.lower.pyast.rewriting import as_python
from meshc.syntax import tree
from meshc.types.environment.declarations import StructInfo, SumInfo, parameter_names
from meshc.types.terms.term import TCon, TFun, TTuple, TVar, Type
from meshc.types.typed import Struct, Sum
from meshrt.values.json.encode import json_string

ENCODING = frozenset(
    f"{module}.{name}"
    for module in ("Json", "JSON")
    for name in ("encode", "encode_map", "encode_list")
)
"""The standard library functions that are replaced by an encoder for their argument's type."""

Parameters = Mapping[TVar, str]
"""Type parameters in scope, with the Python names of their encoders."""

_LEAVES = {"String": "json_string", "Float": "json_float"}
_VERBATIM_TYPES = frozenset({"Int", "Decimal", "Json"})
"""Types whose `str()` is valid JSON."""
_NO_PARAMETERS: Parameters = {}


def _runtime(module: ModuleContext, name: str) -> ast.expr:
    return module.python.name(module.runtime("meshrt.values.json.encode", name))


def part(
    module: ModuleContext,
    type_: Type | None,
    value: ast.expr,
    params: Parameters = _NO_PARAMETERS,
    depth: int = 1,
) -> ast.expr:
    """Return an f-string part that encodes `value`. It evaluates to a string or a number.

    `depth` keeps the variables of nested comprehensions distinct.
    """
    py = module.python
    if isinstance(type_, TTuple):
        components = [
            part(module, item, py.subscript(value, py.constant(at)), params, depth)
            for at, item in enumerate(type_.items)
        ]
        if not components:
            return py.constant("null")
        return _text_of(module, _merge_constants(_array(components)))
    if not isinstance(type_, TCon):
        parameter = params.get(type_) if isinstance(type_, TVar) else None
        encoder = py.name(parameter) if parameter is not None else _runtime(module, "json_value")
        return py.call(encoder, [value])
    if type_.module is not None:
        encoders = _arguments(module, type_, params, depth)
        return py.method(value, "mesh_to_json", encoders)
    if type_.name in _VERBATIM_TYPES:
        return value
    if type_.name == "Any":
        return py.call(_runtime(module, "json_value"), [value])
    if type_.name == "DateTime":
        return py.call(module.runtime("meshrt.values.json.datetimes", "json_datetime"), [value])
    if type_.name == "Bool":
        return py.choose(value, py.constant("true"), py.constant("false"))
    if type_.name in _LEAVES:
        if isinstance(value, ast.Constant) and isinstance(value.value, str):
            return py.constant(json_string(value.value))
        return py.call(_runtime(module, _LEAVES[type_.name]), [value])
    if type_.name == "Option":
        inner = text(module, type_.args[0], py.attribute(value, "_0"), params, depth)
        none = py.compare(value, "is", py.name(module.runtime("meshrt.values", "NONE")))
        return py.choose(none, py.constant("null"), inner)
    variable = "item" if depth == 1 else f"item_{depth}"
    if type_.name == "List":
        item = text(module, type_.args[0], py.name(variable), params, depth + 1)
        items = (
            py.operation(value, "to_python", []) if as_python(value) is value else as_python(value)
        )
        texts = items if isinstance(item, ast.Name) else py.comprehension(item, variable, items, [])
        return py.call(_runtime(module, "json_array"), [texts])
    assert type_.name == "Map", type_
    key = variable.replace("item", "key")
    item = text(module, type_.args[1], py.name(variable), params, depth + 1)
    pairs = py.operation(value, "pairs", [])
    members = py.comprehension(py.tuple_([py.name(key), item]), [key, variable], pairs, [])
    return py.call(_runtime(module, "json_object"), [members])


def text(
    module: ModuleContext,
    type_: Type | None,
    value: ast.expr,
    params: Parameters = _NO_PARAMETERS,
    depth: int = 1,
) -> ast.expr:
    """Return an expression that encodes `value` as a JSON string."""
    encoded = part(module, type_, value, params, depth)
    if isinstance(type_, TCon) and type_.module is None and type_.name in ("Int", "Decimal"):
        return module.python.call("str", [encoded])
    return encoded


def encoder(
    module: ModuleContext,
    type_: Type | None,
    params: Parameters = _NO_PARAMETERS,
    depth: int = 1,
) -> ast.expr:
    """Return a function that encodes values of `type_`."""
    py = module.python
    if isinstance(type_, TVar):
        return py.name(params[type_]) if type_ in params else _runtime(module, "json_value")
    if isinstance(type_, TCon) and type_.module is None and type_.name in _LEAVES:
        return _runtime(module, _LEAVES[type_.name])
    if isinstance(type_, TCon) and type_.module is None and type_.name in _VERBATIM_TYPES:
        return py.name("str")
    value = f"value_{depth}" if depth > 1 else "value"
    return py.lambda_(py.arguments([value]), text(module, type_, py.name(value), params, depth))


def dictionary_encoder(
    module: ModuleContext, type_: Type | None, params: Parameters, depth: int = 1
) -> ast.expr:
    """Return the dictionary of `ToJson`: an encoder that carries those of the type's arguments.

    `HTTP.watch` needs them to encode the changed parts of a value.
    """
    function = encoder(module, type_, params, depth)
    if not isinstance(type_, TCon) or not type_.args:
        return function
    arguments = [dictionary_encoder(module, arg, params, depth + 1) for arg in type_.args]
    return module.python.call(_runtime(module, "with_arguments"), [function, *arguments])


def _arguments(
    module: ModuleContext, type_: TCon, params: Parameters, depth: int
) -> list[ast.expr]:
    """Return the encoders for a type's arguments, or an empty list if the defaults suffice."""
    if all(isinstance(arg, TVar) and arg not in params for arg in type_.args):
        return []
    return [encoder(module, arg, params, depth + 1) for arg in type_.args]


# ---------------------------------------------------------------- literals and calls


def json_literal(f: Lowerer, node: tree.Json, out: Statements) -> ast.expr:
    values = f.values([field.value for field in node.fields], out)
    last = {field.name: at for at, field in enumerate(node.fields)}
    chosen = [last[name] for name in sorted(last)]
    types = [f.type_of(field.value) for field in node.fields]
    if chosen != list(range(len(values))) or any(
        map(_needs_temporary, types, values, strict=False)
    ):
        f.save(values, out)
    members = [
        (node.fields[at].name, part(f.module, types[at], values[at], f.dictionary_scope.encoders))
        for at in chosen
    ]
    return _text_of(f.module, _object(members))


def _needs_temporary(type_: Type | None, value: ast.expr) -> bool:
    """Return whether a value must be spilled to a temporary before it is encoded.

    This is the case if the encoder evaluates it twice or not at all, or would put a `:=` in the
    iterable of a comprehension, which Python forbids.
    """
    if isinstance(type_, TCon) and type_.built_in in ("List", "Map"):
        return contains_walrus(value)
    return isinstance(type_, TTuple) or (isinstance(type_, TCon) and type_.built_in == "Option")


def encoding_call(
    f: Lowerer, callee: tree.Expr, values: list[ast.expr], out: Statements
) -> ast.expr:
    """Lower a call to a function in `ENCODING`."""
    function = f.type_of(callee)
    type_ = function.params[0] if isinstance(function, TFun) else None
    value = f.spill(values[0], out) if _needs_temporary(type_, values[0]) else values[0]
    return text(f.module, type_, value, f.dictionary_scope.encoders)


def encoding_function(f: Lowerer, callee: tree.Expr) -> ast.expr:
    """Lower a function in `ENCODING` that is used as a value."""
    function = f.type_of(callee)
    type_ = function.params[0] if isinstance(function, TFun) else None
    return encoder(f.module, type_, f.dictionary_scope.encoders)


# ---------------------------------------------------------------- derived methods


def struct_encoder(module: ModuleContext, definition: Struct, info: StructInfo) -> list[ast.stmt]:
    """Return the `mesh_to_json` method of a struct, if it derives Json."""
    if "Json" not in definition.derives:
        return []
    py = module.python
    params = encoder_parameters(info.variables, parameter_names(info.definition), "encode")
    members = [
        (
            name,
            part(module, info.fields[name], py.attribute(py.name("self"), slot_name(name)), params),
        )
        for name in sorted(definition.ref.fields)
    ]
    return [_method(module, params, _text_of(module, _object(members)))]


def variant_encoder(module: ModuleContext, definition: Sum, info: SumInfo, name: str) -> Statements:
    """Return the `mesh_to_json` method of a variant, if its type derives Json."""
    if "Json" not in definition.derives:
        return []
    py = module.python
    params = encoder_parameters(info.variables, definition.definition.type_params, "encode")
    fields = [
        part(module, type_, py.attribute(py.name("self"), f"_{at}"), params)
        for at, type_ in enumerate(info.variants[name].payload)
    ]
    pieces = ['{"fields":', *_array(fields), f',"tag":{json_string(name)}}}']
    return [_method(module, params, _text_of(module, _merge_constants(pieces)))]


def encoder_parameters(
    variables: Sequence[TVar], names: Sequence[str], prefix: str
) -> dict[TVar, str]:
    """Return a Python parameter name for the encoder or decoder of each type parameter."""
    return {variable: f"{prefix}_{name}" for variable, name in zip(variables, names, strict=True)}


def _method(module: ModuleContext, params: Parameters, result: ast.expr) -> ast.stmt:
    py = module.python
    arguments = py.arguments(["self", *params.values()])
    arguments.defaults = [_runtime(module, "json_value") for _ in params]
    return py.function("mesh_to_json", arguments, [py.return_(result)])


def _array(elements: list[ast.expr]) -> list[str | ast.expr]:
    pieces: list[str | ast.expr] = ["["]
    for at, element in enumerate(elements):
        pieces += [",", element] if at else [element]
    return [*pieces, "]"]


def _object(members: list[tuple[str, ast.expr]]) -> list[str | ast.expr]:
    pieces: list[str | ast.expr] = ["{"]
    for at, (name, value) in enumerate(members):
        pieces += [f"{',' if at else ''}{json_string(name)}:", value]
    return _merge_constants([*pieces, "}"])


def _text_of(module: ModuleContext, pieces: list[str | ast.expr]) -> ast.expr:
    if len(pieces) == 1 and isinstance(pieces[0], str):
        return module.python.constant(pieces[0])
    return module.python.f_string(pieces)


def _merge_constants(pieces: list[str | ast.expr]) -> list[str | ast.expr]:
    """Merge adjacent constants in a list of f-string parts."""
    joined: list[str | ast.expr] = []
    for piece in pieces:
        if isinstance(piece, ast.Constant) and not isinstance(piece.value, str | bool):
            piece = str(piece.value)
        elif isinstance(piece, ast.Constant) and isinstance(piece.value, str):
            piece = piece.value
        if isinstance(piece, str) and joined and isinstance(joined[-1], str):
            joined[-1] += piece
        else:
            joined.append(piece)
    return joined
