"""Arguments of type String or Json, where the parameter does not declare one of these types.

Unification would give a type argument the type of the first value that it meets. The rules here
choose between String and Json instead, so that a call that mixes them compiles as long as its
result is used as text.
"""

from collections.abc import Iterator

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.coercions import COLLECTIONS, widen_variable
from meshc.types.constraints.json_mixes import JsonOrText, infer_as_text
from meshc.types.constraints.solver import Context
from meshc.types.constraints.structures import STRUCTURAL
from meshc.types.constraints.traits import has_bound
from meshc.types.environment.refs import LibraryRef, target_of
from meshc.types.terms.service_pids import same_shape
from meshc.types.terms.subtypes import is_declared_json, mixed_text, related_types
from meshc.types.terms.term import (
    DESCRIPTOR,
    JSON,
    KEY,
    SENT,
    STRING,
    SUM,
    ZERO,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    children,
    prune,
)

_CONTAINERS = COLLECTIONS | {"Option", "Result"}

# The traits for which it makes no difference whether a value is a String or a Json.
_NEUTRAL_TRAITS = frozenset({*STRUCTURAL, KEY, SUM, ZERO, DESCRIPTOR, SENT})


def accepted_type(
    cx: Context,
    callee: tree.Expr,
    parameter: Type,
    argument_type: Type,
    span: Span,
    node: tree.Expr | None,
) -> Type:
    """Prepare `parameter` for the argument `node`, and return the type to convert it to."""
    if parameter == JSON and isinstance(target_of(cx.refs.get(callee)), LibraryRef):
        # A library function parses the text itself, and defines its result for invalid text.
        infer_as_text(cx, argument_type, span)
        return STRING
    if not cx.type_arguments.get(callee):
        return parameter
    for variable, actual in _type_arguments(parameter, argument_type):
        unknown = prune(variable)
        if isinstance(unknown, TVar) and prune(actual) == JSON:
            if has_bound(unknown, "Concat"):
                # As for `<>` itself, the operands convert to String.
                cx.unify(unknown, STRING, span)
            elif has_bound(unknown, "Default"):
                # The callee makes new text of this type, which need not be JSON.
                mix = mixed_text((cx.source, span), (cx.source, callee.span))
                cx.unify(unknown, STRING if has_bound(unknown, "ToJson") else mix, span)
            elif isinstance(parameter, TFun) and parameter.result is variable is unknown:
                # A callback's annotation does not declare the collection of its results.
                cx.unify(variable, JSON, span)
        if (
            variable.ref is not None
            and (related_types(variable) or related_types(actual))
            and _can_widen(cx, callee, variable)
        ):
            widen_variable(cx, variable, actual, span, node)
    return parameter


def _type_arguments(parameter: Type, argument_type: Type) -> Iterator[tuple[TVar, Type]]:
    """Yield each variable in `parameter`, with the matching part of `argument_type`."""
    if isinstance(parameter, TVar):
        yield parameter, argument_type
    elif same_shape(parameter, actual := prune(argument_type)):
        for pair in zip(children(parameter), children(actual), strict=True):
            yield from _type_arguments(*pair)


def _can_widen(cx: Context, callee: tree.Expr, variable: TVar) -> bool:
    """Return whether a type argument can change from Json to String in the middle of a call.

    No argument may consume values of that type. A declared `List<Json>` that receives another
    element remains a `List<Json>`.
    """
    function = cx.types.get(callee)
    return (
        variable in cx.type_arguments[callee]
        and isinstance(function, TFun)
        and all(
            isinstance(bound, JsonOrText) or getattr(bound, "trait", None) in _NEUTRAL_TRAITS
            for bound in variable.bounds or ()
        )
        and (
            function.result is variable
            or not _mentions(function.result, variable)
            or not any(map(is_declared_json, related_types(variable)))
        )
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
    """Return whether `variable` is written in `type_` only as itself, an element or a result."""
    if isinstance(type_, TFun) and not _mentions(TTuple(type_.params), variable):
        return _only_provides(type_.result, variable)
    if isinstance(type_, TTuple) or (isinstance(type_, TCon) and type_.built_in in _CONTAINERS):
        return all(_only_provides(part, variable) for part in children(type_))
    return type_ is variable or not _mentions(type_, variable)
