"""Operator overloading: result types and impl resolution for user-defined types.

The type of `a + b` is the `Output` of the Add impl, which defaults to the operand type. If the
operand type is unknown, the result is assumed to have the same type, unless some impl in the
program has a different `Output`. In that case the result is the `Output` of the bound on the
operands.
"""

from meshc.syntax import tree
from meshc.types.constraints.impl_lookup import (
    associated_type,
    has_other_output,
    impl_with,
    impls_for,
    instance,
)
from meshc.types.constraints.impl_selection import covers
from meshc.types.constraints.solver import Context
from meshc.types.constraints.traits import ARITHMETIC, TraitBound, note_implicit, require
from meshc.types.dictionaries.elaboration import method_arguments
from meshc.types.environment.builtin_traits import BUILT_IN_TRAITS
from meshc.types.environment.refs import Dictionary
from meshc.types.terms.term import ERROR, TVar, Type, built_in_name, children, prune

OPERATOR_TRAITS = {
    **ARITHMETIC,
    **dict.fromkeys(("==", "!="), "Eq"),
    **dict.fromkeys(("<", ">", "<=", ">="), "Ord"),
}
"""The trait of each binary operator. The operator calls the first method of its trait."""


def outcome(cx: Context, trait: str, operand: Type, span: tree.Span) -> Type:
    """Return the result type of an arithmetic operation. Report E0006 if `operand` lacks
    `trait`.
    """
    variable = prune(operand)
    is_open = isinstance(variable, TVar) or len(impls_for(cx, trait, variable)) > 1
    if not is_open or not has_other_output(cx, trait):
        return _resolve_output_type(cx, trait, operand, span)
    result = cx.fresh()
    bound = TraitBound(trait, span=span)
    bound.associated["Output"] = result
    cx.add_constraint(variable, bound, span)
    return result


def _resolve_output_type(cx: Context, trait: str, operand: Type, span: tree.Span) -> Type:
    if not require(cx, operand, trait, span):
        return ERROR
    impl = impl_with(cx, trait, operand, ())
    if impl is None:
        return operand
    output_type = associated_type(cx, impl, instance(cx, impl, operand, span), "Output")
    return operand if output_type is None else output_type


def note_operator(cx: Context, node: tree.Binary | tree.Unary, trait: str) -> None:
    """Schedule impl resolution for an operator."""
    cx.deferred.append(lambda: _resolve(cx, node, trait))


def _resolve(cx: Context, node: tree.Binary | tree.Unary, trait: str) -> None:
    """Record the impl method that an operator calls, if its operand type has an impl."""
    operand = node.left if isinstance(node, tree.Binary) else node.operand
    operand_type = prune(cx.types[operand])
    if isinstance(node, tree.Binary) and built_in_name(operand_type) == "Never":
        operand_type = prune(cx.types[node.right])
    impl = impl_with(cx, trait, operand_type, ())
    if impl is None or not covers(impl, operand_type):
        if not built_in_name(operand_type) or children(operand_type):
            note_implicit(cx, node, trait, operand_type)
        return
    overload = impl.method(next(iter(BUILT_IN_TRAITS[trait].methods)))
    if overload is not None:
        cx.refs[node] = overload.ref
        use = Dictionary(trait, operand_type)
        cx.typed.dictionaries[node] = method_arguments(cx, overload, use, node.span)
