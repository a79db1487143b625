"""Dictionary arguments for methods that are dispatched on the receiver's run-time class.

All entries of a dispatch table must have the same calling convention, so an impl method is stored
with its dictionary arguments already applied. This is possible if the impl's target type determines
them, as with `Self` in a default method. The class does not determine the receiver's type arguments
(`T` in an impl for `Box<T>`) or the method's own type parameters. A method that needs dictionaries
for those can be called only where the type is known statically (E0030).
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.impl_lookup import impl_with, trait_name
from meshc.types.constraints.solver import Context
from meshc.types.dictionaries.built_in_defaults import built_in_default
from meshc.types.dictionaries.passing import receiver_mapping
from meshc.types.environment.functions import Overload
from meshc.types.environment.refs import (
    Dictionary,
    DynamicMethodRef,
    PartialRef,
    Passed,
    TraitRef,
    target_of,
)
from meshc.types.environment.traits import ImplInfo
from meshc.types.terms.term import TVar, Type, prune, substitute


def passed_by_class(cx: Context, impl: ImplInfo) -> dict[str, list[Passed | None]]:
    """Return the dictionary arguments for each method of `impl` in a dispatch table."""
    passed_by_method: dict[str, list[Passed | None]] = {}
    for name in impl.names():
        overload = impl.method(name)
        if overload is not None and overload.dictionaries:
            passed = _dictionary_arguments(cx, overload, impl.target, impl.args)
            passed_by_method[name] = list(passed) if passed is not None else []
    return passed_by_method


def _dictionary_arguments(
    cx: Context, overload: Overload, target: Type, args: Sequence[Type]
) -> list[Passed] | None:
    """Return a method's dictionary arguments for `target`, or None if it does not determine
    them.
    """
    mapping = receiver_mapping(overload, target, args)
    arguments: list[Passed] = []
    for dictionary in overload.dictionaries:
        variable = prune(dictionary.variable)
        type_ = mapping.get(variable) if isinstance(variable, TVar) else variable
        trait_args = [substitute(arg, mapping) for arg in dictionary.args]
        function = (
            _function(cx, dictionary, prune(type_), trait_args) if type_ is not None else None
        )
        if function is None:
            return None
        arguments.append(function)
    return arguments


def _function(
    cx: Context, dictionary: Dictionary, type_: Type, args: Sequence[Type]
) -> Passed | None:
    if isinstance(type_, TVar):
        return None
    impl = impl_with(cx, dictionary.trait, type_, args)
    overload = impl.method(dictionary.method) if impl is not None else None
    if overload is None:
        return built_in_default(type_) if dictionary.trait == "Default" else None
    if not overload.dictionaries:
        return overload.ref
    passed = _dictionary_arguments(cx, overload, type_, args)
    return PartialRef(overload.ref, list(passed)) if passed is not None else None


def settle_tables(cx: Context) -> None:
    """Record the methods that the module dispatches by class, and report those that need more.

    All functions must have been inferred.
    """
    interface = cx.world.current
    for impl in interface.impls:
        for name in impl.names():
            overload = impl.method(name)
            if overload is None or not overload.dictionaries:
                continue
            if impl.trait.module is None and impl.trait.key != "Default":
                _report(cx, impl, name, overload, _place(impl, name, overload), by_library=True)
            elif _dictionary_arguments(cx, overload, impl.target, impl.args) is None:
                impl.undecided.add(name)
    uses: dict[tuple[str, str], Span] = {}
    for node, ref in cx.refs.items():
        meant = target_of(ref)
        looked_up = meant.traits if isinstance(meant, DynamicMethodRef) else (meant,)
        for trait in looked_up:
            if isinstance(trait, TraitRef):
                span = node.name_span if isinstance(node, tree.Field) else node.span
                uses.setdefault((trait.trait, trait.method), span)
    for node, passed in cx.typed.dictionaries.items():
        for trait in _dispatching(passed):
            uses.setdefault((trait.trait, trait.method), node.span)
    interface.dispatched = set(uses)
    for (key, name), span in sorted(uses.items(), key=lambda use: use[1]):
        for impl in cx.world.traits.impls_of(key):
            overload = impl.method(name)
            if name in impl.undecided and overload is not None:
                _report(cx, impl, name, overload, span)
                break
    earlier = {use for other in cx.world.others.values() for use in other.dispatched}
    for impl in interface.impls:
        for name in sorted(impl.undecided):
            overload = impl.method(name)
            if (impl.trait.key, name) in earlier and overload is not None:
                _report(cx, impl, name, overload, _place(impl, name, overload))


def _dispatching(passed: Iterable[Passed | None]) -> Iterator[TraitRef]:
    """Yield the dictionary arguments that dispatch on the class of the receiver."""
    for argument in passed:
        if isinstance(argument, TraitRef):
            yield argument
        elif isinstance(argument, PartialRef):
            yield from _dispatching(argument.passed)


def _place(impl: ImplInfo, name: str, overload: Overload) -> Span:
    return overload.clauses[0].name_span if name in impl.methods else impl.header


def _report(
    cx: Context,
    impl: ImplInfo,
    name: str,
    overload: Overload,
    span: Span,
    *,
    by_library: bool = False,
) -> None:
    dictionary = overload.dictionaries[0]
    needs = f"`{dictionary.method}` of {trait_name(dictionary.trait)} for a type"
    if by_library:
        reason = f"the standard library calls `{name}` of {impl.trait.name} without type arguments"
        advice = "store the required value in a field instead"
    else:
        reason = f"`{name}` of {impl.target_name} needs {needs} that is known only at the call site"
        advice = "call it where the type of the receiver is known"
    impls = cx.world.traits.impls_of(dictionary.trait)
    rivals = [] if by_library else _first_with_one_class(impls)
    notes = []
    if rivals:
        advice += ", for example after `let value :: Type = …`"
        titles = " and ".join(f"`impl {rival.title}`" for rival in rivals)
        notes = [
            f"{titles} are for one run-time class, so a value cannot select between them; "
            "removing one of them, or wrapping its type in a struct, also helps"
        ]
    cx.error(
        "E0030",
        f"method `{name}` of {impl.target_name} cannot be dispatched dynamically",
        span,
        label=reason,
        labels=[
            Label(rival.header, "this impl shares its class", rival.source) for rival in rivals
        ],
        helps=[advice],
        notes=notes,
    )


def _first_with_one_class(impls: Iterable[ImplInfo]) -> list[ImplInfo]:
    """Return the first two impls whose types share a run-time class, or an empty list."""
    by_class: dict[str, ImplInfo] = {}
    for impl in impls:
        earlier = by_class.setdefault(impl.class_name, impl)
        if earlier is not impl:
            return [earlier, impl]
    return []
