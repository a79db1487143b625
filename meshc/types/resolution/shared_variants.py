"""Resolution of a variant name that several sum types in scope have.

The expected type selects the variant, as in OCaml's type-directed disambiguation. Without one, the
name refers to the module's own variant, or else to an imported one, and last to a built-in one. Two
imported variants make it ambiguous (E0071).
"""

from collections.abc import Callable, Iterable

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context, Deferred
from meshc.types.declarations.declarations import expected_variant, qualified_variant
from meshc.types.environment.declarations import (
    BUILT_IN_SUMS,
    SHARED_VARIANTS,
    SumInfo,
    VariantInfo,
)
from meshc.types.matching.system_messages import alternatives
from meshc.types.resolution.ambiguous_names import qualified_spelling, report_ambiguous_name
from meshc.types.terms.term import ERROR, TCon, TFun, TVar, Type, prune


def variant_for(cx: Context, default: VariantInfo, expected: Type | None) -> VariantInfo | None:
    """Return the variant that a name refers to, or None if `expected` does not determine it.

    `default` is the variant with that name in `cx.values`. `expected` is the type of the value,
    or of the constructor function.
    """
    candidates = cx.shared_variants.get(default.ref.name)
    if candidates is None:
        return expected_variant(default, expected)
    type_ = prune(expected) if expected is not None else None
    type_ = prune(type_.result) if isinstance(type_, TFun) else type_
    if isinstance(type_, TCon):
        for variant in candidates:
            if (variant.of.module, variant.of.name) == (type_.module, type_.name):
                return variant
    return (
        None if type_ is not ERROR and _rivals(cx, default) else expected_variant(default, expected)
    )


def _rivals(cx: Context, default: VariantInfo) -> list[VariantInfo]:
    """Return the variants that have the priority of `default`, if they are in several modules."""
    if cx.scope.is_repl_input:
        return []

    def priority(variant: VariantInfo) -> tuple[bool, bool]:
        sum_ = variant.of
        return sum_.module is None, sum_.module == cx.scope.name

    rivals = [v for v in cx.shared_variants[default.ref.name] if priority(v) == priority(default)]
    owners = {variant.of.module for variant in rivals}
    return rivals if len(owners) > 1 else []


def report_ambiguous_variant(cx: Context, span: Span, default: VariantInfo) -> None:
    """Report a variant name for which `variant_for` has returned None."""
    name = default.ref.name
    sums = [variant.of for variant in _rivals(cx, default)]
    meanings = [f"{sum_.module}.{sum_.name}.{name}" for sum_ in sums]
    advice = qualified_spelling(cx, str(default.of.module), name)
    report_ambiguous_name(cx, span, name, meanings, f"annotate the type, or {advice}")


def defer_variant(
    cx: Context, node: tree.Name, default: VariantInfo, use: Callable[[VariantInfo], Type]
) -> Type:
    """Return the type of a variant expression, and call `use` once that type selects a variant."""
    result = cx.fresh()
    # A common payload lets a call check and convert its arguments before the variant is known.
    own_type = TFun(default.payload, result) if _has_common_payload(cx, default) else result

    def resolve(expected: Type | None = None) -> None:
        variant = variant_for(cx, default, expected)
        if variant is None and isinstance(expected, TFun):
            cx.wait(Deferred(expected.result, (), resolve, resolve), node.span)
        elif variant is None:
            report_ambiguous_variant(cx, node.span, default)
            cx.unify(result, ERROR, node.span)
        else:
            cx.expect(own_type, use(variant), node.span)

    cx.refs[node] = default.ref
    cx.wait(Deferred(result, (), resolve, resolve), node.span, [result])
    return own_type


def _has_common_payload(cx: Context, default: VariantInfo) -> bool:
    """Return whether a name means built-in variants that all have the same payload, as `Text`."""
    name = default.ref.name
    if name in cx.shared_variants or not default.payload:
        return False
    sums = (sum_ for sum_ in BUILT_IN_SUMS.values() if name in sum_.variants)
    return all(sum_.variants[name].payload == default.payload for sum_ in sums)


def narrow_by_patterns(cx: Context, subject: Type, patterns: Iterable[tree.Pattern]) -> None:
    """Determine an unknown type from the first of `patterns` that names an unambiguous variant."""
    parts = [part for pattern in patterns for part in alternatives(pattern)]
    names = (getattr(pattern, "name", "") for pattern in parts)
    if not cx.shared_variants and SHARED_VARIANTS.isdisjoint(names):
        return
    for pattern in parts:
        if not isinstance(prune(subject), TVar):
            return
        if (sum_ := _sum_of(cx, pattern)) is not None:
            arguments = tuple(cx.fresh() for _ in sum_.variables)
            cx.unify(subject, sum_.term(arguments), pattern.span)


def _sum_of(cx: Context, pattern: tree.Pattern) -> SumInfo | None:
    """Return the sum type that a pattern matches, if its name determines one."""
    if not isinstance(pattern, tree.PName | tree.PConstructor) or not pattern.name[:1].isupper():
        return None
    if isinstance(pattern, tree.PConstructor) and pattern.qualifier is not None:
        variant = qualified_variant(cx, pattern.qualifier, pattern.name)
    else:
        default = cx.values.get(pattern.name)
        variant = variant_for(cx, default, None) if isinstance(default, VariantInfo) else None
        if variant is not None and variant.of.module is None and pattern.name in SHARED_VARIANTS:
            return None
    return variant.of if variant is not None else None
