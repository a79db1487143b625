"""Arguments of type String or Json, where the parameter does not declare one of these types.

Unification would give a type argument the type of the first value that it meets. The rules here
choose between String and Json instead, so that text is validated only if it can become part of a
document.
"""

from __future__ import annotations

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.coercions import (
    COLLECTIONS,
    NEUTRAL_TRAITS,
    infer_as_text,
    widen_variable,
)
from meshc.types.constraints.solver import Context
from meshc.types.constraints.traits import ZERO, TraitBound
from meshc.types.environment.refs import LibraryRef, target_of
from meshc.types.terms.service_pids import same_shape
from meshc.types.terms.subtypes import JSON_TEXT, as_encoded
from meshc.types.terms.term import JSON, STRING, TCon, TFun, TVar, Type, children, prune

_CONTAINERS = COLLECTIONS | {"Option", "Result"}


def accepted_type(cx: Context, callee: tree.Expr, parameter: Type, found: Type, span: Span) -> Type:
    """Prepare `parameter` for an argument of type `found`, and return the type to convert it to."""
    if parameter == JSON and isinstance(target_of(cx.refs.get(callee)), LibraryRef):
        # A library function parses the text itself, and defines its result for invalid text.
        infer_as_text(cx, found, span)
        return STRING
    variables = cx.type_arguments.get(callee)
    if variables:
        if any(isinstance(variable, TVar) and variable.bounds for variable in variables):
            _choose_by_bounds(cx, parameter, found, span)
        if isinstance(parameter, TVar) and _can_widen(cx, callee, parameter):
            widen_variable(cx, parameter, found, span)
    return parameter


def _choose_by_bounds(cx: Context, parameter: Type, found: Type, span: Span) -> None:
    """Bind each unknown part of `parameter` whose bounds need the other one of String and Json."""
    stack = [(parameter, found)]
    seen: set[tuple[int, int]] = set()
    while stack:
        declared, actual = map(prune, stack.pop())
        if isinstance(declared, TVar):
            traits = [b.trait for b in declared.bounds or () if isinstance(b, TraitBound)]
            if actual == JSON and ("Concat" in traits or "Default" in traits):
                cx.unify(declared, JSON_TEXT, span)
            elif "ToJson" in traits and "Concat" not in traits:
                encoded = as_encoded(actual)
                if encoded is not actual:
                    cx.unify(declared, encoded, span)
        elif same_shape(declared, actual) and (id(declared), id(actual)) not in seen:
            seen.add((id(declared), id(actual)))
            stack += zip(children(declared), children(actual), strict=True)


def _can_widen(cx: Context, callee: tree.Expr, variable: TVar) -> bool:
    """Return whether a type argument can change from Json to String in the middle of a call.

    No argument may consume values of that type. The result may not be a container of them, because
    a list of documents that receives another element should remain a list of documents.
    """
    function = cx.types.get(callee)
    return (
        variable.ref is not None
        and variable in cx.type_arguments[callee]
        and isinstance(function, TFun)
        and all(
            isinstance(bound, TraitBound) and bound.trait in {*NEUTRAL_TRAITS, ZERO}
            for bound in variable.bounds or ()
        )
        and (function.result is variable or not _mentions(function.result, variable))
        and all(_only_provides(parameter, variable) for parameter in function.params)
        and not any(
            _mentions(type_, variable)
            for other in cx.type_arguments[callee]
            if isinstance(other, TVar)
            for bound in other.bounds or ()
            for type_ in bound.types()
        )
    )


def _mentions(type_: Type, variable: TVar) -> bool:
    """Return whether `variable` is written in `type_`, whatever it is bound to."""
    return type_ is variable or any(_mentions(part, variable) for part in children(type_))


def _only_provides(type_: Type, variable: TVar) -> bool:
    """Return whether `variable` is written in `type_` only as itself or as an element type."""
    if isinstance(type_, TCon) and type_.built_in in _CONTAINERS:
        return all(_only_provides(part, variable) for part in type_.args)
    return type_ is variable or not _mentions(type_, variable)
