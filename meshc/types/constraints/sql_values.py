"""SQL values: the implicit conversion of numbers and other scalars to parameters.

It applies to the arguments that a library function lists in `binds` or `compares`. Their type is
String, or a collection of Strings, so an argument whose type is still unknown becomes a String.
A declared type parameter gets the bound `SqlValue` instead, whose dictionary converts it.

A list in the place of one value becomes one parameter. Its items get the bound `SqlValue` if their
type is still unknown.

An SQL argument is inferred with a special hint, which list and map literals pass on to their items.
"""

from meshc.syntax import tree
from meshc.types.constraints.errors import UNWRAP
from meshc.types.constraints.impl_lookup import fits
from meshc.types.constraints.solver import Context
from meshc.types.constraints.traits import has_bound, require
from meshc.types.environment.refs import LibraryRef, target_of
from meshc.types.terms.print import show
from meshc.types.terms.term import STRING, TCon, TVar, Type, built_in_name, fits_anything, prune

# Hints that equal STRING, and are recognized by identity. No row equals NULL, so an operand of a
# comparison cannot be an Option.
_BOUND, _COMPARED = TCon("String"), TCon("String")
_SCALARS = ("Int", "Float", "Bool", "Decimal", "DateTime", "Bytes")

# The types that can enclose a scalar, from the outside in, with their names for `to_parameter`.
_WRAPPERS = (("Option", "Option"), ("List", "Array"), ("Option", "Option"))

ENCODE_HELP = "pass the parts of the value separately, or its JSON text with `Json.encode(…)`"


def sql_hint(cx: Context, callee: tree.Expr, position: int, parameter: Type) -> Type:
    """Return the hint for an argument. `position` is negative, and counts from the end."""
    ref = target_of(cx.refs.get(callee))
    if (
        not isinstance(ref, LibraryRef)
        or position not in ref.function.binds + ref.function.compares
    ):
        return parameter
    assert isinstance(parameter, TCon)
    marker = _BOUND if position in ref.function.binds else _COMPARED
    return TCon(parameter.name, (*parameter.args[:-1], marker)) if parameter.args else marker


def is_marker(hint: Type | None) -> bool:
    """Return whether `hint` is the hint for a single SQL value."""
    return hint is _BOUND or hint is _COMPARED


def sql_path(type_: Type, can_wrap: bool = True) -> tuple[list[str], Type] | None:
    """Return the wrappers of a type that converts to a parameter, and the type inside them.

    Returns None for any other type, and for a String, which needs no conversion.
    """
    names: list[str] = []
    part = prune(type_)
    for wrapper, name in _WRAPPERS if can_wrap else ():
        if isinstance(part, TCon) and part.built_in == wrapper:
            names, part = [*names, name], prune(part.args[0])
    accepted = (*_SCALARS, "String", "Json") if names else _SCALARS
    is_open = isinstance(part, TVar) or (bool(names) and fits_anything(part))
    return (names, part) if is_open or built_in_name(part) in accepted else None


def as_sql_value(cx: Context, node: tree.Expr | None, type_: Type, hint: Type | None) -> Type:
    """Convert `node` if `hint` is from `sql_hint`, and return its type after the conversion."""
    marker = hint.args[-1] if isinstance(hint, TCon) and hint.args else hint
    if node is None or not is_marker(marker):
        return type_
    outer: list[str] = []
    value, result = prune(type_), STRING
    if isinstance(hint, TCon) and hint.args:
        if not isinstance(value, TCon) or value.built_in != hint.name:
            return type_
        result = TCon(hint.name, (*value.args[:-1], STRING))
        outer, value = [hint.name], prune(value.args[-1])
    path = sql_path(value, can_wrap=marker is _BOUND)
    if path is None:
        # A response converts to its body.
        if fits(STRING, value, converts=True) or built_in_name(value) == "HttpResponse":
            return type_
        _report(cx, node, value, is_compared=marker is _COMPARED)
        return result
    names, part = path
    if isinstance(part, TVar):
        if part.name or has_bound(part, "SqlValue") or "Array" in names:
            require(cx, part, "SqlValue", node.span)
        elif names:
            cx.unify(part, STRING, node.span)
        else:
            return type_
    cx.typed.coercions[node] = ("sql", *outer, *names)
    return result


def _report(cx: Context, node: tree.Expr, type_: Type, is_compared: bool) -> None:
    name = built_in_name(type_)
    if name == "Result":
        helps = [UNWRAP]
    elif is_compared and name == "Option":
        helps = [UNWRAP, "no row equals NULL: use `Query.where_null` for `None`"]
    elif is_compared and name == "List":
        helps = ["use `Query.where_in` to match any item, or `Query.where_raw` to pass the list"]
    elif name in ("Set", "Range"):
        helps = [f"convert it to a list with `{name}.to_list(…)`"]
    elif name == "Iter":
        helps = ["convert it to a list with `List.collect(…)`"]
    else:
        helps = [ENCODE_HELP]
    scalars = "a String, Int, Float, Decimal, Bool, DateTime, Bytes or Json"
    others = "" if is_compared else ", an Option of one, or a list of those"
    cx.error(
        "E0001",
        f"expected an SQL value, found {show(type_)}",
        node.span,
        label="this cannot be a parameter",
        notes=[f"this parameter can be {scalars}{others}"],
        helps=helps,
    )
