"""Selection among several impls of one trait for one type constructor.

The constructor does not identify an impl for an alias such as `List<Int>`, or an impl of a generic
trait such as `Handles<Int>`. The type arguments and trait arguments select it, and they may become
known later than the constructor.
"""

from collections.abc import Callable, Sequence

from meshc.diagnostics.diagnostic import Label
from meshc.syntax.tree import Span
from meshc.types.constraints.impl_lookup import (
    fits,
    impls_for,
    instance,
    match_arguments,
    trait_name,
)
from meshc.types.constraints.solver import Context, Deferred, Pin
from meshc.types.environment.traits import ImplInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import ERROR, GENERIC, TCon, TVar, Type, free_variables, substitute


def when_decided[T](
    cx: Context,
    types: Sequence[Type],
    candidates: Callable[[], list[T]],
    resume: Callable[[list[T]], None],
    span: Span,
    results: Sequence[Type] = (),
) -> None:
    """Call `resume` with the `candidates` as soon as at most one is left.

    `candidates` is evaluated again whenever more of `types` is known. If inference can learn no
    more, `resume` gets all that are left. `results` are further types that `resume` constrains.
    They are not generalized before it has run.
    """
    remaining = candidates()
    variables = _unknown(types) if len(remaining) > 1 else []
    if not variables:
        resume(remaining)
        return
    waiting: list[Deferred] = []

    def cancel() -> None:
        for deferred in waiting:
            deferred.done = True

    def retry(_: Type) -> None:
        cancel()
        when_decided(cx, types, candidates, resume, span, results)

    def stop_waiting() -> None:
        cancel()
        resume(candidates())

    for variable in variables:
        waiting.append(
            Deferred(variable, (*types, *results), retry, stop_waiting, defaults_last=True)
        )
        cx.wait(waiting[-1], span)
    for variable in _unknown(results):
        cx.add_constraint(variable, Pin(waiting[0]), span)


def _unknown(types: Sequence[Type]) -> list[TVar]:
    return [variable for variable in free_variables(types) if variable.level != GENERIC]


def matching_impls(cx: Context, key: str, type_: Type, args: Sequence[Type]) -> list[ImplInfo]:
    """Return the impls of the trait `key` with the arguments `args` that may apply to `type_`."""
    return [
        impl for impl in impls_for(cx, key, type_) if all(map(fits, impl.args, args, strict=False))
    ]


def covers(impl: ImplInfo, type_: Type) -> bool:
    """Return whether an impl applies to `type_`, whatever its variables turn out to be."""
    return not impl.is_partial or fits(
        substitute(impl.target, match_arguments([(impl.target, type_)])),
        substitute(type_, {part: TCon(f"<{part.id}>") for part in free_variables([type_])}),
    )


def select_impl(
    cx: Context,
    key: str,
    type_: Type,
    args: Sequence[Type],
    span: Span,
    origin: Label | None,
    resume: Callable[[ImplInfo], None],
    results: Sequence[Type] = (),
) -> None:
    """Select the impl that satisfies a bound, unify the types with it, and call `resume`.

    Report E0006 if no impl matches, and E0027 if several do. `origin` labels the bound.
    `results` are as for `when_decided`.
    """
    types = (type_, *args)

    def on_decided(impls: list[ImplInfo]) -> None:
        if len(impls) == 1 and _unify_with(cx, impls[0], type_, args, span):
            resume(impls[0])
            return
        trait = show(TCon(trait_name(key), tuple(args)))
        listing = ", ".join(impl.title for impl in impls_for(cx, key, type_))
        labels = [origin] if origin is not None else []
        notes = [f"the candidates are {listing}"] if listing else []
        if len(impls) < 2:
            message = f"{show(type_)} does not implement {trait}"
            label = f"this expression requires {trait}"
            cx.error("E0006", message, span, label=label, labels=labels, notes=notes)
        elif not cx.errors:
            # After another error, the types that would decide may be missing.
            cx.error(
                "E0027",
                f"ambiguous impl: more than one impl of {trait} matches {show(type_)}",
                span,
                label="cannot determine which impl to use",
                labels=labels,
                helps=["add a type annotation"],
                notes=notes,
            )
        for variable in _unknown(types):
            cx.unify(variable, ERROR, span)

    when_decided(cx, types, lambda: matching_impls(cx, key, type_, args), on_decided, span, results)


def _unify_with(cx: Context, impl: ImplInfo, type_: Type, args: Sequence[Type], span: Span) -> bool:
    """Unify a type and trait arguments with those of `impl`, and return whether they match."""
    mapping = instance(cx, impl, type_, span)
    pairs = zip((impl.target, *impl.args), (type_, *args), strict=False)
    return all(cx.unify(substitute(part, mapping), used, span) is None for part, used in pairs)
