"""Checks of the uses of a method that inference reaches before the method's own body.

Operators, loops and bounds do not name the methods that they call, so the dependency graph cannot
always put a method before its uses. Such a use is checked after all bodies. The enclosing function
is generalized by then, so its type parameters must already have the bounds that the method needs.
If they do not, `meshc.types.infer` starts again with the trait bounds that it has learned.
"""

from collections.abc import Callable, Hashable

from meshc.diagnostics.diagnostic import Label
from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context, Obligation
from meshc.types.environment.traits import ImplInfo
from meshc.types.terms.schemes import instantiate_mapped
from meshc.types.terms.term import ERROR, GENERIC, Scheme, TVar, Type, prune
from meshc.types.terms.unify import deeper


def is_pending(cx: Context, impl: ImplInfo) -> bool:
    """Return whether the bodies of `impl` can still add bounds to its type parameters."""
    return bool(impl.variables) and any(
        overload in cx.pending_methods for overload in impl.overloads()
    )


def check_later(
    cx: Context, impl: ImplInfo, type_: Type, span: Span, check: Callable[[Type], None]
) -> None:
    """Call `check` with a copy of `type_` after all bodies, and report what it adds (E0070)."""

    def run() -> None:
        copy, mapping = copy_of(cx, type_, GENERIC - 1)
        check(copy)
        cx.settle_open()
        copies = [prune(part) for part in mapping.values()]
        for variable, part in zip(mapping, copies, strict=True):
            if part == ERROR:
                return
            if (
                not isinstance(part, TVar)
                or copies.count(part) > 1
                or requirements(part).keys() - requirements(variable).keys()
            ):
                cx.has_early_use = True
                _report(cx, impl, span)
                return
            cx.has_early_use |= not _evidence(part) <= _evidence(variable)

    cx.deferred.append(run)


def copy_of(cx: Context, type_: Type, level: int) -> tuple[Type, dict[TVar, Type]]:
    """Copy the variables in `type_` that are deeper than `level`, with their bounds."""
    variables = deeper(type_, level)
    bounds = tuple(
        (variable, general)
        for variable in variables
        for bound in variable.bounds or ()
        if (general := bound.general(cx.source)) is not None
    )
    copy, mapping = instantiate_mapped(Scheme(tuple(variables), type_, bounds), cx.level)
    return copy, mapping or {}


def _evidence(variable: TVar) -> set[tuple[str, bool]]:
    """Return the weak traits of `variable`, which its callers must know about."""
    weak = [bound for bound in variable.bounds or () if bound.is_weak]
    traits = {(getattr(b, "trait", ""), getattr(b, "by_class", False)) for b in weak}
    return traits | {(trait, False) for trait, _ in traits}


def requirements(variable: TVar) -> dict[Hashable, Obligation]:
    """Return the bounds of `variable` that some type can violate, by what they require."""
    return {
        getattr(bound, "trait", None) or bound.subject(): bound
        for bound in variable.bounds or ()
        if isinstance(bound, Obligation) and not bound.is_weak
    }


def _report(cx: Context, impl: ImplInfo, span: Span) -> None:
    cx.error(
        "E0070",
        f"`impl {impl.trait.name} for {impl.target_name}` requires more than this generic code "
        "promises",
        span,
        label="this uses the impl for a type parameter",
        labels=[Label(impl.header, "its requirements are inferred from its methods", impl.source)],
        helps=["annotate the type arguments here, or make the impl require only interfaces"],
    )
