"""Resolution of `default()`, which returns the empty or zero value of the expected type.

Each use is deferred until its type is known, and then resolves to that type's own function, so
later passes need no special handling. If the type cannot be inferred, that is an error and not a
silent zero.
"""

from __future__ import annotations

from functools import partial

from meshc.syntax import tree
from meshc.types.constraints.impl_lookup import impls_for
from meshc.types.constraints.impl_selection import when_decided
from meshc.types.constraints.solver import Context
from meshc.types.constraints.traits import require
from meshc.types.dictionaries.built_in_defaults import built_in_default
from meshc.types.dictionaries.passing import dictionary_parameter, use_generic, when_type_known
from meshc.types.environment.traits import ImplInfo
from meshc.types.terms.term import ERROR, TCon, TFun, Type

NAME = "default"


def use_default(cx: Context, node: tree.Name | tree.Field, arity: int | None) -> Type:
    """Return the type of an unshadowed `default`, or of `Default.default`.

    `arity` is the argument count if the name is being called.
    """
    if arity:
        return TFun((), ERROR)
    result = cx.fresh()

    def resume(known: Type) -> None:
        if not require(cx, known, "Default", node.span) or not isinstance(known, TCon):
            return
        impls = partial(impls_for, cx, "Default", known)
        when_decided(cx, (known,), impls, partial(call, known), node.span)

    def call(known: TCon, impls: list[ImplInfo]) -> None:
        overload = impls[0].method(NAME, 0) if len(impls) == 1 else None
        if overload is not None:
            cx.refs[node] = overload.ref
            cx.unify(use_generic(cx, node, overload), TFun((), known), node.span)
            return
        function = built_in_default(known)
        if function is not None:
            cx.refs[node] = function

    owner = cx.owner

    def default() -> None:
        parameter = dictionary_parameter(owner, result, "Default", NAME)
        if parameter is not None:
            cx.refs[node] = parameter
            return
        cx.error(
            "E0006",
            "cannot infer the type of this default value",
            node.span,
            label="type annotation needed",
            helps=["annotate it: `let value :: Int = default()`"]
            if owner is None or not owner.clauses or not owner.clauses[0].type_params
            else ["annotate it; a type parameter of the function needs `where T: Default`"],
        )
        cx.unify(result, ERROR, node.span)

    when_type_known(cx, node, result, "Default", resume, default)
    return TFun((), result)
