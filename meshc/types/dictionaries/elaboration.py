"""Elaboration: the dictionary arguments of a module, derived from its inferred types.

A `Dictionary` for a type variable is a parameter of the enclosing code. One for another type gets
an `Instance`, which holds the methods of the impl, each applied to its own dictionaries. Instances
refer to each other by their `Dictionary`, so they can form cycles, as default methods do.

Inference has checked all bounds, so the only error here is a type that stays unknown.
"""

from collections.abc import Sequence
from functools import partial

from meshc.modules.naming import ENTRY
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import descendants
from meshc.types.constraints.dynamic_dispatch import selected_function
from meshc.types.constraints.fields import field_type
from meshc.types.constraints.impl_lookup import impls_for, match_arguments, static_call_help
from meshc.types.constraints.impl_selection import covers, matching_impls
from meshc.types.constraints.iteration import ITERATION
from meshc.types.constraints.json import JSON_TRAITS
from meshc.types.constraints.late_checks import copy_of
from meshc.types.constraints.simplification import simplify_bounds
from meshc.types.constraints.solver import Context
from meshc.types.constraints.structures import (
    STRUCTURAL,
    TEXTS,
    key_of,
    part_trait,
    structure_parts,
)
from meshc.types.constraints.traits import (
    find_missing_trait,
    is_built_in_conversion,
    note_implicit,
    require_bounds_of,
    text_impls,
)
from meshc.types.dictionaries.built_in_defaults import INSPECTING, built_in_methods, inspects_json
from meshc.types.dictionaries.passing import parameters, parameters_of
from meshc.types.environment.builtin_traits import (
    EVIDENCE,
    OPTIONAL_TRAITS,
    RUNTIME_TRAITS,
    WITHOUT_DEFAULT,
)
from meshc.types.environment.declarations import GlobalInfo, LibraryInfo
from meshc.types.environment.functions import Overload
from meshc.types.environment.refs import (
    Dictionary,
    DynamicMethodRef,
    FunctionRef,
    Instance,
    LibraryRef,
    PartialRef,
    StaticRef,
    TraitRef,
)
from meshc.types.environment.traits import ImplInfo
from meshc.types.terms.print import show
from meshc.types.terms.schemes import instantiate_mapped
from meshc.types.terms.term import (
    CONCRETE,
    EQUALITY,
    ERROR_TEXT,
    GENERIC,
    INT,
    METHOD,
    NEVER,
    STARTED,
    UNIT,
    Scheme,
    TTuple,
    TVar,
    Type,
    TypeTooLarge,
    all_subterms,
    built_in_name,
    children,
    free_variables,
    monotype,
    prune,
    resolve,
    substitute,
)

_UNKNOWN = TVar(GENERIC)
"""A type that a use leaves open. Its dictionaries are the defaults."""

_MAX_SIZE = 2000
"""The size of a type for which generic code needs an `impl`. For example, `Map<Int, List<Int>>` has
four parts.

Limit (language, parts): The compiler reports E0002.

The limit counts the terms in a dictionary's types. It also ends an infinite chain of dictionaries.
"""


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
            typed.implicit[node] = passed
        elif passed:
            typed.dictionaries[node] = passed
    for impl in cx.world.current.impls:
        if impl.trait.module is not None:
            key = impl.trait.extension or impl.trait.key
            typed.dispatch[impl.definition] = Dictionary(key, impl.target, impl.args)
    for main in (f for f in cx.world.current.overloads() if f.ref == FunctionRef(ENTRY, "main", 0)):
        for result in children(prune(monotype(main.type))):
            if built_in_name(result) == "Result":
                note_implicit(cx, typed.tree, ERROR_TEXT, children(prune(result))[1])
    for passed in typed.implicit.values():
        passed[:] = [_limited(cx, dictionary) for dictionary in passed]
    needs: list[tuple[tree.Node, Dictionary]] = []
    for node, passed in (*typed.dictionaries.items(), *typed.implicit.items()):
        passed[:] = (dictionary.map_types(resolve) for dictionary in passed)
        needs += ((node, dictionary) for dictionary in passed)
    for node, dictionary in typed.dispatch.items():
        typed.dispatch[node] = dictionary.map_types(resolve)
    needs += typed.dispatch.items()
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
            elif part.trait in OPTIONAL_TRAITS and part in typed.resolved:
                parts += (d for d in typed.resolved[part].needs() if d not in parts)


def _passes_receiver(cx: Context, callee: tree.Node) -> bool:
    """Return whether a call passes a function that receives, which needs a process of its own."""
    operands = filter(None, cx.operands.get(callee, ()))
    return any(cx.typed.receives(n) for o in operands for n in descendants(o))


def _resolve(cx: Context, dictionary: Dictionary, span: Span) -> None:
    """Record the instance for a dictionary and for all that it needs, unless defaults serve."""
    trait, type_, resolved = dictionary.trait, dictionary.type, cx.typed.resolved
    if isinstance(type_, TVar) or trait in EVIDENCE:
        return
    if trait == STARTED and built_in_name(type_) != "Pid":
        return
    impls = _impls(cx, dictionary, span)
    if not impls and trait in OPTIONAL_TRAITS and trait != METHOD and not inspects_json(dictionary):
        if trait in STRUCTURAL:
            _resolve_structure(cx, _limited(cx, dictionary), span)
        return
    if _is_too_large(dictionary):
        raise TypeTooLarge
    if dictionary in resolved:
        return
    instance = resolved[dictionary] = (
        _impl_instance(cx, dictionary, impls, span) if impls else _library_instance(cx, dictionary)
    )
    for needed in instance.needs():
        _resolve(cx, needed, span)
    is_needed = any(d in resolved or isinstance(d.type, TVar) for d in instance.needs())
    if trait == METHOD and instance.has_default and not is_needed:
        del resolved[dictionary]


def _impl_instance(cx: Context, use: Dictionary, impls: list[ImplInfo], span: Span) -> Instance:
    """Return the instance for the first of `impls`. Iteration can use one impl of each trait."""
    impls = impls if use.trait in ITERATION else impls[:1]
    selected = use.method.name if isinstance(use.method, DynamicMethodRef) else use.method
    has_default = all(_is_found_by_class(cx, impl) for impl in impls)
    instance = Instance(impls[0].trait.key if use.trait else "", {}, has_default)
    for impl in impls:
        for name in [selected] if selected else _names(impl):
            if (method := impl.method(name)) is None:
                continue
            instance.methods[name] = PartialRef(method.ref, method_arguments(cx, method, use, span))
            if (impl.trait.key, name) == ("Iterable", "iter"):
                result = Dictionary("Iterable", children(prune(monotype(method.type)))[-1])
                instance.parts[""] = method_arguments(cx, method, use, span, [result])
    if use.trait == "Ord" and "compare" not in instance.methods:
        instance.parts[""] = [Dictionary(EQUALITY, use.type)]
    # The message of a panic does not rely on the class of a value of a generic type.
    instance.has_default &= use.trait != ERROR_TEXT or not children(use.type)
    return instance


def _library_instance(cx: Context, use: Dictionary) -> Instance:
    """Return the instance for a type without an impl, which holds library functions."""
    methods = {name: PartialRef(function) for name, function in built_in_methods(use).items()}
    has_default, ref = use.trait == METHOD and not methods, use.method
    if not methods and isinstance(ref, DynamicMethodRef) and use.signature is not None:
        info = None if field_type(cx, use.type, ref.name) else selected_function(ref, use.type)
        if info and parameters(info.type):
            mapping = match_arguments([(monotype(info.type), use.signature)])
            passed = [
                d.map_types(partial(substitute, mapping=mapping)) for d in parameters(info.type)
            ]
            methods[ref.name] = PartialRef(LibraryRef(info.function), passed)
    return Instance("", methods, has_default)


def _impls(cx: Context, dictionary: Dictionary, span: Span) -> list[ImplInfo]:
    trait, type_, ref = dictionary.trait, dictionary.type, dictionary.method
    if isinstance(ref, DynamicMethodRef):
        candidates = () if field_type(cx, type_, ref.name) else ref.traits
        return [i for method in candidates for i in matching_impls(cx, method.trait, type_, ())]
    if trait in TEXTS:
        impls = [i for i in text_impls(cx, type_, trait) if _covers(cx, i, dictionary, span)]
        return [impl for impl in impls if trait != ERROR_TEXT or _applies(cx, impl, type_, span)]
    # As in inference, a built-in conversion takes priority over a generic impl.
    if trait == "From" and dictionary.args and is_built_in_conversion(dictionary.args[0], type_):
        return []
    keys = ITERATION if trait in ITERATION else ["Eq" if trait == EQUALITY else trait]
    impls = [impl for key in keys for impl in matching_impls(cx, key, type_, dictionary.args)]
    return [i for i in impls if trait not in STRUCTURAL or _covers(cx, i, dictionary, span)]


def _covers(cx: Context, impl: ImplInfo, use: Dictionary, span: Span) -> bool:
    """Return whether an impl applies, and report E0027 if that depends on the caller's types."""
    if covers(impl, use.type):
        return True
    if use.trait != ERROR_TEXT and {*free_variables([use.type])} & {*_bound_at(cx, span)}:
        message = f"cannot determine whether `impl {impl.title}` applies to {show(use.type)}"
        advice = "annotate the types, or take the whole value as a parameter"
        cx.error("E0027", message, span, label="this depends on the caller", helps=[advice])
    return False


def _bound_at(cx: Context, span: Span) -> list[TVar]:
    """Return the type parameters of the definitions around `span`."""
    types = (each.type for at, each in cx.generic_code if at.start <= span.start < at.end)
    return [variable for type_ in types for variable in getattr(type_, "variables", ())]


def _applies(cx: Context, impl: ImplInfo, type_: Type, span: Span) -> bool:
    """Return whether a type is completely known, and meets the bounds of an impl."""
    if free_variables([type_]):
        return False
    with cx.trial():
        errors = cx.errors
        require_bounds_of(cx, impl, type_, span, None, by_class=False)
        cx.settle_open()
        return cx.errors == errors


def _limited(cx: Context, dictionary: Dictionary) -> Dictionary:
    """Replace a dictionary that is too large with the default, if its type mentions no impl."""
    if dictionary.type.__class__ is TVar or not _is_too_large(dictionary):
        return dictionary
    parts = all_subterms([dictionary.type])
    if any(impls_for(cx, key, part) for part in parts for key in RUNTIME_TRAITS):
        raise TypeTooLarge
    return Dictionary(dictionary.trait, UNIT)


def _is_too_large(dictionary: Dictionary) -> bool:
    terms = [*dictionary.types()]
    for term in terms:
        terms += children(term)
        if len(terms) > _MAX_SIZE:
            return True
    return False


def _resolve_structure(cx: Context, root: Dictionary, span: Span) -> None:
    """Record the instances for the parts of a type, unless their classes are enough."""
    resolved, stack, is_needed = cx.typed.resolved, [root], False
    instances: dict[Dictionary, Instance] = {}
    while stack:
        dictionary = stack.pop()
        type_ = dictionary.type
        if dictionary in instances:
            continue
        is_json = root.trait in INSPECTING and inspects_json(dictionary)
        is_leaf = is_json or isinstance(type_, TVar)
        if is_leaf or dictionary in resolved or _impls(cx, dictionary, span):
            if dictionary not in resolved:
                _resolve(cx, dictionary, span)
            leaf = resolved.get(dictionary)
            is_needed |= leaf is None or not leaf.has_default or bool(leaf.needs())
        elif variants := structure_parts(cx, type_):
            trait = part_trait(cx, type_, dictionary.trait)
            parts = {
                name: [_limited(cx, Dictionary(trait, part)) for part in types]
                for name, types in variants.items()
            }
            if key_of(type_, trait):
                parts[""][0] = Dictionary(trait, UNIT)
            instances[dictionary] = Instance("", {}, True, parts)
            stack += instances[dictionary].needs()
    resolved.update(instances if is_needed else {})


def _is_found_by_class(cx: Context, impl: ImplInfo) -> bool:
    """Return whether the class of a receiver selects each method of an impl."""
    if impl.trait.key in OPTIONAL_TRAITS:
        return impl.is_registered and not impl.is_partial
    return all(map(impl.has_self, _names(impl))) and not cx.world.traits.has_rival(impl)


def _names(impl: ImplInfo) -> list[str]:
    """Return the methods that generic code can call: those that the interface declares."""
    return [name for name in impl.names() if name in impl.trait.methods]


def method_arguments(
    cx: Context, method: Overload, use: Dictionary, span: Span, needed: Sequence[Dictionary] = ()
) -> list[Dictionary]:
    """Instantiate a method's dictionary parameters, or else `needed`, for the types in `use`."""
    needed = needed or parameters(method.type)
    if not needed or not isinstance(method.type, Scheme):
        return [dictionary.map_types(resolve) for dictionary in needed]
    assert method.of is not None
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


def _require_known(cx: Context, node: tree.Node, dictionary: Dictionary, is_nested: bool) -> None:
    """Report a dictionary that has no default, if its type is not known here or to the callers."""
    variables = [v for v in free_variables([dictionary.type]) if v not in _bound_at(cx, node.span)]
    if dictionary.is_static and not isinstance(dictionary.type, TVar):
        # The impl for `List<T>` may have no use for the static methods of `T`.
        instance = cx.typed.resolved.get(dictionary)
        passed = instance.needs() if instance else []
        needed = free_variables(d.type for d in passed if d.is_static or d.trait in WITHOUT_DEFAULT)
        variables = [variable for variable in variables if variable in needed]
    if not variables:
        return
    ref = cx.refs.get(node)
    message = f"cannot infer the return type of `{getattr(node, 'name', '')}`"
    result = children(prune(cx.types.get(node, UNIT)))[-1:] or (_UNKNOWN,)
    unknown: dict[TVar, Type] = dict.fromkeys(free_variables(result), INT)
    example = f"let value :: {show(substitute(result[0], unknown))} = …"
    if is_nested or not hasattr(node, "name"):
        message = "cannot infer the type arguments that an impl for this value needs"
        example = "let value :: List<Int> = …"
    elif dictionary.trait == "FromJson":
        message, example = "cannot infer the type to decode", "let value :: List<Int>!String = …"
    elif isinstance(ref, LibraryRef) and ref.function.name == "Signal.of":
        message = "cannot infer the type of the values of this signal"
        example = "let approval :: Signal<Bool> = …"
    elif isinstance(ref, LibraryRef) and ref.function.name == "Stream.of":
        message = "cannot infer the type of the values of this stream"
        example = "let tokens :: Stream<String> = …"
    elif dictionary.trait == CONCRETE:
        message = "cannot infer the type of the messages for this name or group"
        example = "let news :: Group<Int> = …"
    helps = [f"annotate the result: `{example}`"]
    if isinstance(ref, TraitRef) and not is_nested:
        trait = cx.world.traits.by_key.get(ref.trait)
        by_type = static_call_help(cx, [trait], ref.method) if trait else []
        if by_type and not free_variables(result):
            message, helps = f"cannot infer which type's `{ref.method}` to call", []
        helps = [*by_type, *helps]
    elif not isinstance(ref, LibraryRef | StaticRef):
        helps += ["if the type comes from an argument, annotate the `let` of that argument"]
    cx.error("E0006", message, node.span, label="type annotation needed", helps=helps)
