"""SQL values: the implicit conversion of numbers and other scalars to parameters.

It applies to the arguments that a library function lists in `binds` or `compares`. Their type is
String, or a collection of Strings, so an argument whose type is still unknown becomes a String.
A declared type parameter gets the bound `SqlValue` instead, whose dictionary converts it.
"""

from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.constraints.traits import has_bound, require
from meshc.types.environment.refs import LibraryRef, target_of
from meshc.types.terms.term import STRING, TCon, TVar, Type, prune

# Hints that equal STRING, and are recognized by identity. No row equals NULL, so an operand of a
# comparison cannot be an Option.
_BOUND, _COMPARED = TCon("String"), TCon("String")
_SCALARS = ("Int", "Float", "Bool", "Decimal", "DateTime", "Bytes")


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


def as_sql_value(cx: Context, node: tree.Expr | None, type_: Type, hint: Type | None) -> Type:
    """Convert `node` if `hint` is from `sql_hint`, and return its type after the conversion."""
    marker = hint.args[-1] if isinstance(hint, TCon) and hint.args else hint
    if node is None or (marker is not _BOUND and marker is not _COMPARED):
        return type_
    names: list[str] = []
    part, result = prune(type_), STRING
    if isinstance(hint, TCon) and hint.args:
        if not isinstance(part, TCon) or part.built_in != hint.name:
            return type_
        result = TCon(hint.name, (*part.args[:-1], STRING))
        names, part = [hint.name], prune(part.args[-1])
    if marker is _BOUND and isinstance(part, TCon) and part.built_in == "Option":
        names, part = [*names, "Option"], prune(part.args[0])
    accepted = (*_SCALARS, "String", "Json") if "Option" in names else _SCALARS
    if isinstance(part, TVar) and (part.name or has_bound(part, "SqlValue")):
        require(cx, part, "SqlValue", node.span)
    elif isinstance(part, TVar) and "Option" in names:
        cx.unify(part, STRING, node.span)
    elif not isinstance(part, TCon) or part.built_in not in accepted:
        return type_
    cx.typed.coercions[node] = ("sql", *names)
    return result
