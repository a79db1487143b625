"""Functions that `deriving` generates.

The static ones are `Type.from_json(text)`, `Type.from_row(row)`, and schema functions such as
`Type.__table__()`. A method, such as `Type.eq(a, b)`, is a generic function of the library.
"""

from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.constraints.stdlib_signatures import library_function
from meshc.types.constraints.traits import has_implementation, require
from meshc.types.declarations.annotations import find_struct_or_sum
from meshc.types.declarations.schema import schema_constants
from meshc.types.environment.declarations import LibraryInfo, StaticInfo, StructInfo, SumInfo
from meshc.types.environment.refs import Dictionary, StaticRef
from meshc.types.terms.term import (
    STRING,
    Scheme,
    TCon,
    TFun,
    Type,
    children,
    list_of,
    map_of,
    prune,
    result_of,
)

# The trait that derives each method.
_METHODS = {
    "eq": "Eq",
    "lt": "Ord",
    "compare": "Ord",
    "hash": "Hash",
    "to_string": "Display",
    "inspect": "Debug",
    "to_json": "Json",
}


def derived_method(cx: Context, type_: Type, name: str) -> LibraryInfo | None:
    """Return the function for a derivable method of a project's type, or None if it has none."""
    con, trait = prune(type_), _METHODS.get(name)
    if trait is None or not isinstance(con, TCon) or con.module is None:
        return None
    function = "Json.encode" if trait == "Json" else f"{trait}.{name}"
    return library_function(function) if has_implementation(cx, con, trait) else None


def static_member(cx: Context, type_name: str, name: str) -> StaticInfo | None:
    """Return the generated function `name` of a type, or None if the type does not derive it."""
    info = find_struct_or_sum(cx, type_name)
    if info is None or info.module is None:
        return None
    self_type = info.term(info.variables)
    result = result_of(self_type, STRING)
    if name == "from_json" and "Json" in info.derives:
        ref = StaticRef(info.module, info.name, name)
        return StaticInfo(ref, Scheme(info.variables, TFun((STRING,), result)))
    if not isinstance(info, StructInfo):
        return None
    if name == "from_row" and "Row" in info.derives:
        ref = StaticRef(info.module, info.name, name)
        return StaticInfo(ref, Scheme(info.variables, TFun((map_of(STRING, STRING),), result)))
    if "Schema" in info.derives:
        constant = schema_constants(info).get(name)
        if constant is not None:
            type_ = STRING if isinstance(constant, str) else list_of(STRING)
            return StaticInfo(StaticRef(info.module, info.name, name, constant), TFun((), type_))
    return None


def static_names(cx: Context, type_name: str) -> list[str]:
    """Return the names of a type's generated functions."""
    info = find_struct_or_sum(cx, type_name)
    if info is None:
        return []
    return [name for name, trait in _deriving_traits(info).items() if trait in info.derives]


def missing_derivation(cx: Context, type_name: str, name: str) -> str | None:
    """Return the trait that a type must derive to get the function `name`, or None."""
    info = find_struct_or_sum(cx, type_name)
    return None if info is None or info.module is None else _deriving_traits(info).get(name)


def _deriving_traits(info: StructInfo | SumInfo) -> dict[str, str]:
    """Return the trait that generates each function which a type can derive."""
    if isinstance(info, SumInfo):
        return {"from_json": "Json", **_METHODS}
    schema = dict.fromkeys(schema_constants(info), "Schema")
    return {"from_json": "Json", "from_row": "Row", **schema, **_METHODS}


def use_static(cx: Context, node: tree.Name | tree.Field, info: StaticInfo) -> Type:
    """Resolve `node` to a generated function, and return its instantiated type.

    A JSON decoder requires its result type to be fully known.
    """
    cx.refs[node] = info.ref
    type_ = cx.instance(info.type)
    if info.ref.name == "from_json":
        require(cx, children(children(type_)[-1])[0], "FromJson", node.span)
        cx.decoded.append((node, Dictionary("FromJson", type_)))
    return type_
