"""Type conversions through `From` and `TryFrom`.

`impl From<A> for B` provides `B.from(a)` and `a.into()`, and lets `?` convert an error of type A to
type B. `TryFrom` provides `B.try_from(a)` and `a.try_into()`. Conversions from Int to Float, and
from Int, Float and Bool to String, are built in.
"""

from collections.abc import Sequence

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.coercions import expect_coercible
from meshc.types.constraints.impl_lookup import fits, impls_for, instance
from meshc.types.constraints.solver import Context, Deferred
from meshc.types.constraints.stdlib_signatures import library_function
from meshc.types.constraints.traits import has_bound
from meshc.types.dictionaries.passing import use_generic, use_library
from meshc.types.environment.builtin_traits import BUILT_IN_CONVERSIONS, BUILT_IN_TRAITS
from meshc.types.environment.declarations import LibraryInfo
from meshc.types.environment.functions import Overload
from meshc.types.environment.refs import FunctionRef, LibraryRef, MethodRef, TraitRef
from meshc.types.environment.traits import ImplInfo
from meshc.types.resolution.trait_methods import bounded_method
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    ERROR,
    TCon,
    TFun,
    TVar,
    Type,
    built_in_name,
    children,
    fits_anything,
    prune,
    result_of,
    substitute,
)

_TRAITS = {"into": "From", "try_into": "TryFrom"}


def converts(name: str) -> bool:
    """Return whether a method name is `into` or `try_into`."""
    return name in _TRAITS


def call_conversion(cx: Context, callee: tree.Field, receiver: Type) -> Type:
    """Return the type of `receiver.into()` or `.try_into()`. The expected type selects the impl."""
    trait = _TRAITS[callee.name]
    span = callee.name_span
    target_type = cx.fresh()
    outcome: Type = target_type if trait == "From" else result_of(target_type, cx.fresh())
    cx.types[callee] = TFun((), outcome)

    def resume(resolved: Type) -> None:
        converter = conversion(cx, callee, receiver, resolved, trait)
        if converter is None:
            if not fits_anything(resolved):
                _report_none(cx, span, receiver, resolved, trait)
            return
        ref, type_ = converter
        cx.refs[callee] = MethodRef(ref)
        expect_coercible(cx, type_.params[0], receiver, callee.object.span, node=callee.object)
        failure = cx.unify(type_.result, outcome, span)
        if failure is not None:
            cx.mismatch(failure, outcome, type_.result, span, "this returns {found}", helps=[])

    def default() -> None:
        variable = prune(target_type)
        if isinstance(variable, TVar) and has_bound(variable, trait):
            resume(variable)
            return
        targets = _targets(cx, receiver, trait)
        if len(targets) == 1:
            cx.unify(target_type, targets[0], span)
            return
        if targets:
            listing = ", ".join(show(target) for target in targets)
            cx.error(
                "E0027",
                f"ambiguous method `{callee.name}` for {show(receiver)}: more than one target "
                "type matches",
                span,
                label="the target type cannot be inferred",
                helps=["annotate the result: `let value :: Type = …`"],
                notes=[f"it can be converted to {listing}"],
            )
        else:
            _report_none(cx, span, receiver, None, trait)
        cx.unify(target_type, ERROR, span)

    cx.wait(Deferred(target_type, (receiver,), resume, default), span, [target_type])
    return outcome


def conversion(
    cx: Context, node: tree.Field | tree.Try, source: Type, target: Type, trait: str = "From"
) -> tuple[FunctionRef | LibraryRef | TraitRef, TFun] | None:
    """Return the function that converts `source` to `target` and its type at `node`, or None."""
    if isinstance(variable := prune(target), TVar):
        (name,) = BUILT_IN_TRAITS[trait].methods
        return bounded_method(cx, node, variable, BUILT_IN_TRAITS[trait], name)
    impls = _taking(impls_for(cx, trait, target), source)
    if len(impls) == 1:
        overload = _function(impls[0])
        if overload is None:
            return None
        type_ = prune(use_generic(cx, node, overload))
        return (overload.ref, type_) if isinstance(type_, TFun) and type_.params else None
    library = built_in(source, target) if trait == "From" and not impls else None
    if library is None:
        return None
    return LibraryRef(library.function), TFun((source,), target)


def conversion_function(
    cx: Context, node: tree.Field, name: str, library: LibraryInfo
) -> Type | None:
    """Return the type of `String.from` or `Float.from`, which is resolved by its argument type.

    Return None if the program has no `From` impls for that type.
    """
    target = BUILT_IN_CONVERSIONS[name][0]
    if not impls_for(cx, "From", target):
        return None
    source = cx.fresh()

    def resume(resolved: Type) -> None:
        impls = [impl for impl in impls_for(cx, "From", target) if _takes(impl, resolved)]
        overload = _function(impls[0]) if len(impls) == 1 else None
        type_: Type
        if overload is not None and built_in(resolved, target) is None:
            cx.refs[node] = overload.ref
            type_ = use_generic(cx, node, overload)
        else:
            cx.refs[node] = LibraryRef(library.function)
            type_ = use_library(cx, node, library, node.span)
        cx.expect(type_, TFun((source,), target), node.span)

    cx.wait(Deferred(source, (), resume, lambda: resume(source)), node.span)
    return TFun((source,), target)


def built_in(source: Type, target: Type) -> LibraryInfo | None:
    """Return the library function for a built-in conversion between two types, or None."""
    name = built_in_name(target)
    entry = BUILT_IN_CONVERSIONS.get(name)
    return library_function(f"{name}.from") if entry and built_in_name(source) in entry[1] else None


def only_source(cx: Context, name: str, result: Type) -> Type | None:
    """Return the only source type that the conversion `name` can turn into `result`.

    Return None if there are several, or if the target is unknown. Standard library types always
    count as having several.
    """
    target = prune(result)
    if name == "try_into" and built_in_name(target) == "Result":
        target = prune(children(target)[0])
    if not isinstance(target, TCon) or target.module is None:
        return None
    impls = [impl for impl in impls_for(cx, _TRAITS[name], target) if len(impl.args) == 1]
    if len(impls) != 1:
        return None
    mapping = instance(cx, impls[0], target, impls[0].header)
    return substitute(impls[0].args[0], mapping)


def _takes(impl: ImplInfo, source: Type, *, converts: bool = False) -> bool:
    return len(impl.args) == 1 and fits(impl.args[0], source, converts=converts)


def _taking(impls: Sequence[ImplInfo], source: Type) -> list[ImplInfo]:
    """Return the impls that take `source`, or else those that take it after a conversion."""
    exact = [impl for impl in impls if _takes(impl, source)]
    return exact or [impl for impl in impls if _takes(impl, source, converts=True)]


def _function(impl: ImplInfo) -> Overload | None:
    return impl.method("from" if impl.trait.key == "From" else "try_from", 1)


def _targets(cx: Context, source: Type, trait: str) -> list[Type]:
    """Return every type that `source` can be converted to."""
    targets: list[Type] = []
    for impl in _taking([*cx.world.traits.impls_of(trait)], source):
        mapping = instance(cx, impl, cx.fresh(), impl.header)
        targets.append(substitute(impl.target, mapping))
    if trait == "From":
        targets += [
            type_
            for type_, _ in BUILT_IN_CONVERSIONS.values()
            if built_in(source, type_) is not None
        ]
    return targets


def _report_none(cx: Context, span: Span, source: Type, target: Type | None, trait: str) -> None:
    source_text = show(source)
    target_text = show(target) if target is not None else "any type"
    pruned = prune(target) if target is not None else None
    name = pruned.name if isinstance(pruned, TCon) else "Type"
    cx.error(
        "E0006",
        f"{target_text} does not implement {trait}<{source_text}>"
        if target is not None
        else f"{source_text} cannot be converted: no type implements {trait}<{source_text}>",
        span,
        label=f"{source_text} cannot be converted to {target_text}",
        helps=[f"add `impl {trait}<{source_text}> for {name}`"],
    )
