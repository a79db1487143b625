"""Elaboration: the dictionary arguments of a module, derived from its inferred types.

A `Dictionary` for a type variable is a parameter of the enclosing code. One for another type gets
an `Instance`, which holds the methods of the impl, each applied to its own dictionaries. Instances
refer to each other by their `Dictionary`, so they can form cycles, as default methods do.

Inference has checked all bounds, so the only error here is a type that stays unknown.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import descendants
from meshc.types.constraints.fields import field_type
from meshc.types.constraints.impl_lookup import match_arguments
from meshc.types.constraints.impl_selection import covers, matching_impls
from meshc.types.constraints.json import JSON_TRAITS
from meshc.types.constraints.late_checks import copy_of
from meshc.types.constraints.simplification import simplify_bounds
from meshc.types.constraints.solver import Context
from meshc.types.constraints.stdlib_signatures import library_function
from meshc.types.constraints.text import FORMATTING, TEXTS, formatted_parts, part_trait
from meshc.types.constraints.traits import find_missing_trait, is_built_in_conversion, text_impls
from meshc.types.declarations.local_bindings import local_definition
from meshc.types.dictionaries.built_in_defaults import built_in_methods
from meshc.types.dictionaries.passing import parameters, parameters_of
from meshc.types.environment.builtin_traits import EVIDENCE, OPTIONAL_TRAITS, WITHOUT_DEFAULT
from meshc.types.environment.declarations import GlobalInfo, LibraryInfo
from meshc.types.environment.functions import Overload
from meshc.types.environment.refs import (
    Dictionary,
    DynamicMethodRef,
    Instance,
    LibraryRef,
    PartialRef,
    StaticRef,
)
from meshc.types.environment.traits import ImplInfo
from meshc.types.terms.schemes import instantiate_mapped
from meshc.types.terms.term import (
    CONCRETE,
    GENERIC,
    NEVER,
    STARTED,
    Scheme,
    TTuple,
    TVar,
    Type,
    TypeTooLarge,
    built_in_name,
    children,
    free_variables,
    prune,
    resolve,
    substitute,
)

_UNKNOWN = TVar(GENERIC)
"""A type that a use leaves open. Its dictionaries are the defaults."""

_MAX_SIZE = 2000
"""The limit on the terms in a dictionary's types. It also ends an infinite chain of them."""


def elaborate(cx: Context) -> None:
    """Fill `dictionaries`, `dispatch` and `resolved` of the typed module."""
    typed = cx.typed
    known: dict[object, Sequence[Dictionary]] = {}
    for node, (subject, mapping) in cx.uses.items():
        if subject not in known:
            scheme = subject.type if isinstance(subject, GlobalInfo) else subject
            is_computed = isinstance(scheme, Scheme) and scheme in cx.computed_values
            known[subject] = () if is_computed else parameters_of(subject)
        passed = [d.map_types(partial(substitute, mapping=mapping)) for d in known[subject]]
        if any(d.trait == STARTED for d in passed) and _passes_receiver(cx, node):
            passed = [Dictionary(STARTED, _UNKNOWN) if d.trait == STARTED else d for d in passed]
        if passed and isinstance(subject, LibraryInfo) and passed[0].trait not in EVIDENCE:
            typed.dispatch[node] = passed[0]
        elif passed:
            typed.dictionaries[node] = passed
    for impl in cx.world.current.impls:
        if impl.trait.module is not None:
            key = impl.trait.extension or impl.trait.key
            typed.dispatch[impl.definition] = Dictionary(key, impl.target, impl.args)
    for node, passed in typed.dictionaries.items():
        typed.dictionaries[node] = [dictionary.map_types(resolve) for dictionary in passed]
    for node, dictionary in typed.dispatch.items():
        typed.dispatch[node] = dictionary.map_types(resolve)
    needs = [(node, d) for node, passed in typed.dictionaries.items() for d in passed]
    for node, dictionary in typed.formatted.items():
        typed.formatted[node] = dictionary.map_types(resolve)
    needs += (*typed.dispatch.items(), *typed.formatted.items())
    for node, method in typed.interpolated.items():
        method.passed = [dictionary.map_types(resolve) for dictionary in method.passed]
        needs += ((node, dictionary) for dictionary in method.passed)
    for dictionary, node in () if cx.errors else {d: node for node, d in needs}.items():
        _resolve(cx, dictionary, node.span)
    for node, dictionary in (*needs, *cx.decoded):
        parts = [dictionary]
        for part in parts:
            if part.is_static or part.trait in WITHOUT_DEFAULT:
                _require_known(cx, node, part, part is not dictionary or node in typed.interpolated)
            elif part.trait in FORMATTING and part in typed.resolved:
                methods = typed.resolved[part].methods.values()
                parts += (d for method in methods for d in method.passed if d not in parts)


def _passes_receiver(cx: Context, callee: tree.Node) -> bool:
    """Return whether a call passes a closure that receives, which needs a process of its own."""
    operands = (
        n for operand in cx.operands.get(callee, ()) if operand for n in descendants(operand)
    )
    code = (local_definition(cx.scope.tree, node) for node in operands)
    closures = (node for node in code if isinstance(node, tree.Closure | tree.FunctionDef))
    return any(isinstance(part, tree.Receive) for node in closures for part in descendants(node))


def _resolve(cx: Context, dictionary: Dictionary, span: Span) -> None:
    """Record the instance for a dictionary and for all that it needs, unless defaults serve."""
    trait, type_ = dictionary.trait, dictionary.type
    if isinstance(type_, TVar) or trait in EVIDENCE:
        return
    if trait == STARTED and built_in_name(type_) != "Pid":
        return
    ref, impls = dictionary.method, _impls(cx, dictionary)
    built_in = {} if impls else built_in_methods(dictionary)
    if trait in FORMATTING and not impls:
        _resolve_structure(cx, dictionary, span)
    if not (impls or built_in or trait not in OPTIONAL_TRAITS):
        return
    if _is_too_large(dictionary):
        raise TypeTooLarge
    if dictionary in cx.typed.resolved:
        return
    if impls:
        impl, name = impls[0], ref.name if isinstance(ref, DynamicMethodRef) else ref
        methods = {
            "to_string" if trait in TEXTS and other == "inspect" else other: PartialRef(
                overload.ref, method_arguments(cx, overload, dictionary, span)
            )
            for other in ([name] if name else _names(impl))
            if (overload := impl.method(other)) is not None
        }
    else:
        methods = {name: PartialRef(f) for name, f in built_in.items()}
    has_default = bool(impls) and _is_found_by_class(cx, impls[0])
    cx.typed.resolved[dictionary] = Instance(
        impls[0].trait.key if impls and trait else "", methods, has_default
    )
    for method in methods.values():
        for needed in method.passed:
            _resolve(cx, needed, span)


def _impls(cx: Context, dictionary: Dictionary) -> list[ImplInfo]:
    trait, type_, ref = dictionary.trait, dictionary.type, dictionary.method
    if isinstance(ref, DynamicMethodRef):
        candidates = () if field_type(cx, type_, ref.name) else ref.traits
        return [i for method in candidates for i in matching_impls(cx, method.trait, type_, ())]
    if trait in TEXTS:
        return [impl for impl in text_impls(cx, type_, trait) if covers(impl, type_)]
    # As in inference, a built-in conversion takes priority over a generic impl.
    if trait == "From" and dictionary.args and is_built_in_conversion(dictionary.args[0], type_):
        return []
    return matching_impls(cx, trait, type_, dictionary.args)


def _is_too_large(dictionary: Dictionary) -> bool:
    terms = [*dictionary.types()]
    for term in terms:
        terms += children(term)
        if len(terms) > _MAX_SIZE:
            return True
    return False


def _resolve_structure(cx: Context, root: Dictionary, span: Span) -> None:
    """Record the instances that format the parts of a type, unless their classes are enough."""
    resolved, display = cx.typed.resolved, library_function("Display.to_string")
    assert display is not None
    function = LibraryRef(display.function)
    stack = [root]
    instances: dict[Dictionary, Instance] = {}
    is_needed = False
    while stack:
        dictionary = stack.pop()
        type_ = dictionary.type
        if _is_too_large(dictionary) or dictionary in instances:
            continue
        if isinstance(type_, TVar) or dictionary in resolved or _impls(cx, dictionary):
            if dictionary not in resolved:
                _resolve(cx, dictionary, span)
            leaf = resolved.get(dictionary)
            passed = [method.passed for method in leaf.methods.values()] if leaf else []
            is_needed |= leaf is None or not leaf.has_default or any(passed)
        elif variants := formatted_parts(cx, type_):
            trait = part_trait(cx, type_, dictionary.trait)
            methods = {
                name: PartialRef(function, [Dictionary(trait, part) for part in parts])
                for name, parts in variants.items()
            }
            instances[dictionary] = Instance(trait, methods, True, is_structure=True)
            stack += (part for method in methods.values() for part in method.passed)
    resolved.update(instances if is_needed else {})


def _is_found_by_class(cx: Context, impl: ImplInfo) -> bool:
    """Return whether the class of a receiver selects each method of an impl."""
    if impl.trait.key in OPTIONAL_TRAITS:
        return impl.is_registered
    return all(map(impl.has_self, _names(impl))) and not cx.world.traits.has_rival(impl)


def _names(impl: ImplInfo) -> list[str]:
    """Return the methods that generic code can call: those that the interface declares."""
    return [name for name in impl.names() if name in impl.trait.methods]


def method_arguments(
    cx: Context, method: Overload, use: Dictionary, span: Span
) -> list[Dictionary]:
    """Return the dictionary arguments of an inferred method, for the types in `use`."""
    needed = parameters(method.type)
    if not needed:
        return []
    assert isinstance(method.type, Scheme) and method.of is not None
    pairs = [(method.of, use.type), *zip(method.trait_args, use.args, strict=False)]
    if use.signature is not None:
        pairs.append((method.type.type, use.signature))
    mapping = match_arguments(pairs[::-1])
    if any(part not in mapping for d in needed for part in free_variables(d.types())):
        mapping = _solve(cx, method.type, pairs, span)
    passed = [d.map_types(partial(substitute, mapping=mapping)) for d in needed]
    # An inherited method can need what the type lacks. No checked call reaches such a method.
    return [
        Dictionary(d.trait, _UNKNOWN)
        if d.trait in JSON_TRAITS and find_missing_trait(cx, d.type, d.trait)
        else d
        for d in passed
    ]


def _solve(
    cx: Context, scheme: Scheme, pairs: list[tuple[Type, Type]], span: Span
) -> dict[TVar, Type]:
    """Return the instantiation of `scheme` for (pattern, type) pairs, by solving its bounds.

    The bounds determine variables that no pattern contains, such as the type of a field.
    """
    patterns, types = (TTuple(tuple(side)) for side in zip(*pairs, strict=True))
    with cx.trial():
        copy, copies = copy_of(cx, substitute(types, {_UNKNOWN: NEVER}), -1)
        general = Scheme(scheme.variables, patterns, scheme.bounds)
        pattern, mapping = instantiate_mapped(general, cx.level)
        cx.unify(pattern, copy, span)
        cx.settle_open()
        cx.level -= 1
        simplify_bounds(cx, [copy], span)
    assert mapping is not None
    originals: dict[TVar, Type] = dict.fromkeys(free_variables(mapping.values()), _UNKNOWN)
    for original, variable in copies.items():
        if isinstance(pruned := prune(variable), TVar):
            originals[pruned] = original
    return {variable: substitute(type_, originals) for variable, type_ in mapping.items()}


def _require_known(cx: Context, node: tree.Node, dictionary: Dictionary, is_text: bool) -> None:
    """Report a dictionary that has no default, if its type is not known here or to the callers."""
    variables = free_variables([dictionary.type])
    for span, subject in cx.generic_code if variables else ():
        if span.start <= node.span.start < span.end:
            quantified = getattr(subject.type, "variables", ())
            variables = [variable for variable in variables if variable not in quantified]
    if dictionary.is_static and not isinstance(dictionary.type, TVar):
        # The impl for `List<T>` may have no use for the static methods of `T`.
        instance = cx.typed.resolved.get(dictionary)
        passed = [d for m in (instance.methods.values() if instance else ()) for d in m.passed]
        needed = free_variables(d.type for d in passed if d.is_static or d.trait in WITHOUT_DEFAULT)
        variables = [variable for variable in variables if variable in needed]
    if not variables:
        return
    ref = cx.refs.get(node)
    message = f"cannot infer the return type of `{getattr(node, 'name', '')}`"
    example = "let value :: Int = …"
    if is_text:
        message = "cannot infer the type arguments that the formatting of this value needs"
    elif dictionary.trait == "FromJson":
        message, example = "cannot infer the type to decode", "let value :: List<Int>!String = …"
    elif isinstance(ref, LibraryRef) and ref.function.name == "Signal.of":
        message = "cannot infer the type of the values of this signal"
        example = "let approval :: Signal<Bool> = …"
    elif dictionary.trait == CONCRETE:
        message = "cannot infer the type of the messages for this name or group"
        example = "let news :: Group<Int> = …"
    helps = [f"annotate the result: `{example}`"]
    if not isinstance(ref, LibraryRef | StaticRef):
        helps += ["if the type comes from an argument, annotate the `let` of that argument"]
    cx.error("E0006", message, node.span, label="type annotation needed", helps=helps)
