"""Resolution of trait methods to impls.

On a known type, a method resolves to a direct call of one impl's function. On a type parameter, the
parameter gets a bound, and the method comes from a dictionary (`TraitRef`).

The function of an impl method is named `Shape for Circle.area`, with more qualifiers if the module
already has that name. A default method is named `Shape.describe`, and all types that inherit it
share one function.
"""

from collections.abc import Sequence
from dataclasses import replace

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.coercions import coerce, coerce_operands
from meshc.types.constraints.dynamic_dispatch import (
    MethodBound,
    apply_common_type,
    has_rivals,
    open_method,
)
from meshc.types.constraints.impl_lookup import fits, instantiate_method, trait_name
from meshc.types.constraints.impl_selection import when_decided
from meshc.types.constraints.late_checks import copy_of
from meshc.types.constraints.signatures import SignatureBound
from meshc.types.constraints.solver import Context
from meshc.types.constraints.stdlib_signatures import trait_method
from meshc.types.constraints.traits import TraitBound, has_implementation, trait_bound, trait_bounds
from meshc.types.constraints.value_restriction import mark_stateful
from meshc.types.dictionaries.passing import use_generic
from meshc.types.environment.builtin_traits import BUILT_IN_TRAITS
from meshc.types.environment.declarations import LibraryInfo
from meshc.types.environment.functions import Overload
from meshc.types.environment.refs import Dictionary, DynamicMethodRef, MethodRef, TraitRef
from meshc.types.environment.traits import ImplInfo, TraitInfo, head_of
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    ERROR,
    STATIC,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    children,
    free_variables,
    prune,
    substitute,
)
from meshrt.library.types import LIBRARY_TYPES


def impls_with_method(cx: Context, type_: Type, name: str) -> list[ImplInfo]:
    """Return the impls for a known type that have a method or a static function `name`."""
    head = head_of(type_)
    impls = cx.world.traits.with_method(name, head) if head is not None else ()
    return [impl for impl in impls if fits(impl.target, type_)]


def methods_of(cx: Context, type_: Type, name: str) -> list[ImplInfo]:
    """Return the impls that provide the method `name` for a known type."""
    return [impl for impl in impls_with_method(cx, type_, name) if impl.has_self(name)]


def library_trait(cx: Context, type_: Type, name: str) -> tuple[str, LibraryInfo] | None:
    """Return the built-in trait and library function that provide `name` for a type, or None.

    Use this if no impl provides the method.
    """
    trait = trait_method(name)
    return trait if trait is not None and has_implementation(cx, type_, trait[0]) else None


def is_ambiguous(
    cx: Context, callee: tree.Name | tree.Field, receiver_type: Type, impls: Sequence[ImplInfo]
) -> bool:
    """Report E0027 and return True if several traits of a type provide the method."""
    name = callee.name
    keys = {impl.trait.key for impl in impls}
    trait = trait_method(name)
    if trait is not None and isinstance(receiver_type, TCon):
        derives = cx.world.derives(receiver_type)
        if trait[0] in (LIBRARY_TYPES[receiver_type.name].fixed if derives is None else derives):
            keys.add(trait[0])
    if len(keys) < 2:
        return False
    names = sorted(trait_name(key) for key in keys)
    span = name_span(callee)
    listing = ", ".join(f"`{trait}.{name}(…)`" for trait in names)
    cx.error(
        "E0027",
        f"ambiguous method `{name}` for {show(receiver_type)}: defined by {', '.join(names)}",
        span,
        label="more than one trait defines this method",
        helps=[f"qualify the call: {listing}"],
    )
    return True


# ---------------------------------------------------------------- type parameters


def bound_trait(cx: Context, variable: TVar, name: str) -> TraitInfo | None:
    """Return the user-defined trait among the bounds that has the method `name`, or None."""
    library = trait_method(name)
    for bound in trait_bounds(variable):
        trait = cx.world.traits.by_key.get(bound.trait)
        if trait is None or trait.module is None or (library and library[0] == trait.key):
            continue
        if name in trait.methods and trait.methods[name].has_self:
            return trait
    return None


def among_bounds(variable: TVar, traits: Sequence[TraitInfo]) -> list[TraitInfo]:
    """Return the `traits` that are among the bounds of `variable`."""
    keys = {bound.trait for bound in trait_bounds(variable)}
    return [trait for trait in traits if trait.key in keys]


def method_by_class(
    cx: Context, name: str, arity: int, traits: Sequence[TraitInfo]
) -> DynamicMethodRef | None:
    """Return a dynamic dispatch reference for a method of `traits` and library types.

    Return None if there is only one candidate, or if one of them is static.
    """
    user_traits = [trait for trait in traits if trait.module is not None]
    if traits and not user_traits and not has_rivals(cx, name, arity):
        return None
    if any(not trait.methods[name].has_self for trait in user_traits):
        return None
    return open_method(cx, name, arity, user_traits)


def bounded_method(
    cx: Context,
    node: tree.Name | tree.Field | tree.Try,
    variable: TVar,
    trait: TraitInfo,
    name: str,
) -> tuple[TraitRef, TFun]:
    """Return the reference and type of a method of a type variable, and record its dictionary."""
    method, span, dictionary_key = trait.methods[name], name_span(node), trait.key
    bound = _bound_for_call(cx, variable, trait, span)
    if trait.extension is not None and method.name not in BUILT_IN_TRAITS[trait.key].methods:
        dictionary_key = trait.extension
        trait_bound(cx, variable, dictionary_key, span)
    if not method.has_self:
        trait_bound(cx, variable, STATIC, span)
    mapping: dict[TVar, Type] = {trait.self_type: variable}
    used = free_variables([method.type])
    if trait.params:
        if not bound.args:
            bound.args = tuple(_shallow(cx, variable) for _ in trait.params)
        mapping.update(zip(trait.params, bound.args, strict=True))
    for key, trait_variable in (*trait.associated.items(), *trait.implied.items()):
        if trait_variable in used:
            mapping[trait_variable] = bound.associated.setdefault(key, _shallow(cx, variable))
    type_ = instantiate_method(cx, method, mapping, span)
    for trait_variable in method.variables:
        # Any impl may run, including one that spawns a process for values of this type.
        mark_stateful(cx, mapping[trait_variable])
    signature = SignatureBound(dictionary_key, bound.args, method.name, type_, span=span)
    signature.is_open = bool(method.variables) or any(v in used for v in trait.implied.values())
    if signature.is_open or method.name in trait.defaults:
        signature.attach(cx, variable, span)
    dictionary = signature.dictionary(variable) or Dictionary(dictionary_key, variable, bound.args)
    cx.typed.dispatch[node] = replace(dictionary, is_static=not method.has_self)
    return TraitRef(trait.key, method.name, len(type_.params)), type_


def _bound_for_call(cx: Context, variable: TVar, trait: TraitInfo, span: Span) -> TraitBound:
    """Return the bound that a call uses. Among several of one trait, the types will select it."""
    declared = [bound for bound in trait_bounds(variable) if bound.trait == trait.key]
    if len(declared) < 2:
        return trait_bound(cx, variable, trait.key, span)
    used = TraitBound(trait.key, span=span)
    used.args, used.is_distinct = tuple(_shallow(cx, variable) for _ in trait.params), True

    def matching() -> list[TraitBound]:
        parameters = free_variables(arg for bound in declared for arg in bound.args)
        rigid: dict[TVar, Type] = {part: TCon(f"<{part.id}>") for part in parameters}
        args = substitute(TTuple(used.args), rigid)
        distinct = {substitute(TTuple(bound.args), rigid): bound for bound in declared}
        return [bound for pattern, bound in distinct.items() if fits(pattern, args)]

    def select(bounds: list[TraitBound]) -> None:
        if len(bounds) > 1:
            message = f"ambiguous method: more than one bound of {trait.name} matches"
            cx.error("E0027", message, span, helps=["annotate the argument or the result"])
        elif bounds:
            cx.unify(TTuple(bounds[0].args), TTuple(used.args), span)
        cx.add_constraint(variable, used, span)

    when_decided(cx, used.args, matching, select, span)
    return used


def call_by_name(
    cx: Context, node: tree.Node, ref: DynamicMethodRef, use: TFun, span: Span
) -> None:
    """Require the receiver in `use` to have one of several methods, and record the dictionary."""
    apply_common_type(cx, ref, use, span)
    bound = MethodBound(ref, use.params[1:], use.result, span=span)
    if dictionary := bound.dictionary(use.params[0]):
        cx.typed.dispatch[node] = dictionary
    cx.add_constraint(use.params[0], bound, span)


def is_in_scope(cx: Context, trait: TraitInfo) -> bool:
    """Return whether a visible trait is built in, imported directly, or in the same package.

    The interfaces that a dependency imports for itself must not capture the methods of its users.
    """
    module = trait.module
    return module is None or module in cx.scope.visible or not cx.scope.distances.get(module)


def _shallow(cx: Context, variable: TVar) -> TVar:
    return TVar(min(cx.level, variable.level))


# ---------------------------------------------------------------- impl selection


def choose(
    cx: Context,
    node: tree.Name | tree.Field,
    candidates: Sequence[tuple[ImplInfo, Overload]],
    type_: TFun,
    *,
    with_receiver: bool = False,
) -> None:
    """Select one of several impls by the argument types or the result type, and record it on
    `node`.

    `type_` is the type at this use, and may be partly unknown.
    """
    span = name_span(node)

    def matching() -> list[Overload]:
        types = {(impl, o): _type_of(cx, impl, node.name, o) for impl, o in candidates}
        found = [pair for pair in types if fits(types[pair], type_)]
        found = found or [pair for pair in types if fits(types[pair], type_, converts=True)]
        return [o for i, o in found if not found[1:] or _meets_bounds(cx, i, node, type_)]

    def apply_choice(possible: list[Overload]) -> None:
        if len(possible) != 1:
            _report_choice(cx, node, candidates, type_, ambiguous=bool(possible))
            cx.unify(type_.result, ERROR, span)
            return
        ref = possible[0].ref
        cx.refs[node] = MethodRef(ref) if with_receiver else ref
        method_type = use_generic(cx, node, possible[0])
        function = prune(method_type)
        if isinstance(function, TFun):
            failures = [failure for _, failure in coerce_operands(cx, node, function, type_, span)]
            failure = failures[0] if failures else coerce(cx, type_.result, function.result, span)
        else:
            failure = cx.unify(method_type, type_, span)
        if failure is not None:
            cx.mismatch(failure, method_type, type_, span)

    when_decided(cx, (*type_.params, type_.result), matching, apply_choice, span)


def _meets_bounds(cx: Context, impl: ImplInfo, node: tree.Name | tree.Field, use: TFun) -> bool:
    """Return whether a use can meet the `where` clause of a method, given the impl's arguments."""
    method, span = impl.trait.methods.get(node.name), node.span
    if not impl.args or method is None or not method.bounds:
        return True
    with cx.trial():
        errors, variables = cx.errors, (impl.trait.self_type, *impl.trait.params)
        head = children(copy_of(cx, TTuple((impl.target, *impl.args)), -1)[0])
        declared = instantiate_method(cx, method, dict(zip(variables, head, strict=True)), span)
        cx.unify(copy_of(cx, declared, -1)[0], copy_of(cx, use, -1)[0], span)
        return cx.errors == errors


def name_span(node: tree.Expr) -> Span:
    return node.name_span if isinstance(node, tree.Field) else node.span


def _type_of(cx: Context, impl: ImplInfo, name: str, overload: Overload) -> TFun:
    """Return the type of a method of `impl`. A default method is specialized to the impl."""
    trait = impl.trait
    if name in impl.methods:
        type_ = prune(cx.instance(overload.type))
    else:
        pairs = zip((trait.self_type, *trait.params), (impl.target, *impl.args), strict=True)
        type_ = substitute(trait.methods[name].type, dict(pairs))
    assert isinstance(type_, TFun)
    return type_


def _report_choice(
    cx: Context,
    node: tree.Name | tree.Field,
    candidates: Sequence[tuple[ImplInfo, Overload]],
    type_: TFun,
    *,
    ambiguous: bool,
) -> None:
    argument_list = ", ".join(show(param) for param in type_.params)
    result = prune(type_.result)
    returns = f" and returns {show(result)}" if not isinstance(result, TVar) else ""
    impl_list = ", ".join(
        show(TCon(impl.trait.name, impl.args) if impl.args else impl.target)
        for impl, _ in candidates
    )
    span, notes = name_span(node), [f"there are impls for {impl_list}"]
    if ambiguous:
        message = f"ambiguous method `{node.name}`: more than one impl matches the inferred types"
        label = "cannot determine which impl to use"
        helps = ["annotate the argument, or the value that the result is bound to"]
        cx.error("E0027", message, span, label=label, helps=helps, notes=notes)
    else:
        message = f"no impl of `{node.name}` takes ({argument_list}){returns}"
        cx.error("E0001", message, span, label="no matching impl", notes=notes)
