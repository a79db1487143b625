"""Dictionary passing for trait methods that cannot be dispatched on a value.

`fn make<T>() -> T where T: Default do default() end` has no value whose class could select the
implementation. `make` therefore gets a hidden dictionary parameter that holds the `default`
function for `T` (P. Wadler and S. Blott, "How to make ad-hoc polymorphism less ad hoc", POPL 1989).
A call site passes the impl's function if the type is known, or forwards its own dictionary
parameter if the type is one of its type parameters. The passed function may need dictionaries
itself (`PartialRef`). Parameters for `type_evidence` follow those for methods.

Top-level functions, methods, actors, local functions, and `let` bindings of a closure or function
name can have dictionary parameters. Uses within a binding group are monomorphic. They are resolved
by `settle_group` after the group is inferred, and by `settle_types` after it is generalized. Other
uses are resolved as soon as their types are known.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from functools import partial

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.bytes_like import default_to_string
from meshc.types.constraints.impl_lookup import match_arguments, trait_name
from meshc.types.constraints.impl_selection import matching_impls, when_decided
from meshc.types.constraints.solver import Context, Deferred
from meshc.types.constraints.traits import has_bound, note_zero
from meshc.types.dictionaries.built_in_defaults import built_in_default
from meshc.types.dictionaries.type_evidence import WITHOUT_DEFAULT, evidence_parameters
from meshc.types.environment.declarations import ActorInfo, GlobalInfo, LibraryInfo
from meshc.types.environment.functions import Overload
from meshc.types.environment.refs import (
    Dictionary,
    FunctionRef,
    LibraryRef,
    LocalFunction,
    PartialRef,
    Passed,
    TraitRef,
    TypeEvidence,
)
from meshc.types.environment.traits import SHARED_CLASSES, TraitInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    CONCRETE,
    ERROR,
    Scheme,
    TFun,
    TVar,
    Type,
    free_variables,
    prune,
    resolve,
    substitute,
)

Node = tree.Name | tree.Field
Generic = Overload | ActorInfo | GlobalInfo
"""A definition that can have dictionary parameters."""


def dictionary_parameter(
    owner: Overload | None, type_: Type, trait: str, method: str, args: tuple[Type, ...] = ()
) -> Dictionary | None:
    """Return the dictionary parameter that supplies `method` for a type variable in `owner`.

    The parameter is created if necessary. Return None if the variable lacks the `trait` bound, or
    if no enclosing function can take the parameter. `args` are the arguments of a generic trait.
    """
    variable = prune(type_)
    if not isinstance(variable, TVar):
        return None
    if owner is None or not has_bound(variable, trait):
        return None
    needed = Dictionary(variable, trait, method, args)
    decider = _decider(owner, variable)
    if decider is not None:
        return _parameter_of(decider, needed)
    around: Overload | None = owner
    while around is not None:
        parameter = _existing(around, needed)
        if parameter is not None:
            return parameter
        around = around.outer
    return None


def when_type_known(
    cx: Context,
    node: tree.Node,
    type_: Type,
    trait: str,
    resume: Callable[[Type], None],
    default: Callable[[], None],
) -> None:
    """Call `resume` as soon as `type_`, which `node` depends on, is known.

    Call `default` instead if the type stays unknown. It is then either ambiguous, or a type
    parameter of the enclosing function with the bound `trait`.
    """
    owner = cx.owner
    waiting = Deferred(type_, (), resume, default)
    waiting.is_general = lambda variable: accepts_dictionaries(owner, variable, trait)
    waiting.defaults_last = True
    cx.open.append(waiting)
    cx.add_constraint(type_, waiting, node.span)


def accepts_dictionaries(owner: Overload | None, variable: TVar, trait: str | None = None) -> bool:
    """Return whether a local function can take dictionaries for `variable`.

    If so, the function may be generalized over the variable. If `trait` is set, the variable must
    have that bound.
    """
    decider = _decider(owner, variable)
    if decider is None or decider.local is None:
        return False
    return trait is None or has_bound(variable, trait)


def _decider(owner: Overload | None, variable: TVar) -> Overload | None:
    """Return the innermost enclosing function whose ungeneralized type contains `variable`.

    The callers of that function determine the variable's type.
    """
    while owner is not None:
        type_ = owner.type
        if not isinstance(type_, Scheme) and isinstance(prune(type_), TFun):
            is_in_scope = owner.local is None or variable.level > owner.level
            if is_in_scope and variable in free_variables([type_]):
                return owner
        owner = owner.outer
    return None


def local_function(cx: Context, of: LocalFunction, type_: Type, level: int) -> Overload:
    """Create the `Overload` for a function defined in a block or `let` inside `cx.owner`.

    `level` is the depth of the enclosing scope.
    """
    name, arity = of.name, 0
    clauses = (of,) if isinstance(of, tree.FunctionDef) else ()
    ref = FunctionRef(cx.scope.name, name, arity)
    overload = Overload(ref, type_, clauses, cx.source, False)
    overload.local, overload.outer, overload.level = of, cx.owner, level
    return overload


def bind_local(cx: Context, function: Overload, type_: Scheme | Type) -> None:
    """Register a local function under the type that its scope binds it to."""
    function.type = type_
    cx.local_functions[id(type_)] = (type_, function)


def _parameter_of(owner: Overload, needed: Dictionary) -> Dictionary:
    parameter = _existing(owner, needed)
    if parameter is None:
        parameter = replace(needed)
        owner.dictionaries.append(parameter)
    return parameter


def _existing(owner: Overload, needed: Dictionary) -> Dictionary | None:
    key = _identity(needed)
    return next((other for other in owner.dictionaries if _identity(other) == key), None)


def _identity(dictionary: Dictionary) -> tuple[object, ...]:
    types = map(resolve, (dictionary.variable, *dictionary.args))
    return dictionary.trait, dictionary.method, *types


def parameters(type_: Scheme | Type, function: Overload | None = None) -> tuple[Dictionary, ...]:
    """Return all dictionary parameters of a function with this type, in order."""
    return (*(function.dictionaries if function is not None else ()), *evidence_parameters(type_))


def needs_type(cx: Context, trait: TraitInfo, name: str) -> bool:
    """Return whether the receiver's class may be insufficient to dispatch a trait method.

    This is the case if an implementation has dictionary parameters, or if two types that share a
    class both implement the trait.
    """
    traits = cx.world.traits
    default = trait.defaults.get(name)
    overloads = [impl.method(name) for impl in traits.impls_of(trait.key)]
    if any(overload is not None and overload.dictionaries for overload in (default, *overloads)):
        return True
    return any(
        traits.impls(trait.key, (None, type_name)) and traits.impls(trait.key, (None, other))
        for type_name, other in SHARED_CLASSES.items()
    )


def needs_evidence(cx: Context, trait: TraitInfo, name: str) -> bool:
    """Return whether any implementation of a trait method needs type evidence.

    For example, a JSON encoder must know whether to quote a string.
    """
    overloads = [impl.method(name) for impl in cx.world.traits.impls_of(trait.key)]
    return any(
        overload is not None and evidence_parameters(overload.type) for overload in overloads
    )


# ---------------------------------------------------------------- uses


def use_generic(cx: Context, node: tree.Node, subject: Generic, of: Type | None = None) -> Type:
    """Instantiate a generic definition at `node`. `of` is a method's explicit receiver type."""
    type_, mapping = cx.instance_at(node, subject.type)
    if mapping is not None and isinstance(subject, Overload) and of is not None:
        cx.unify(substitute(subject.of or of, mapping), of, node.span)
    _note_use(cx, node, subject, subject.type, mapping)
    return type_


def use_local(cx: Context, node: Node, type_: Scheme | Type) -> Type:
    """Instantiate the type of a local name at `node`."""
    used, mapping = cx.instance_at(node, type_)
    _, function = cx.local_functions.get(id(type_), (type_, None))
    _note_use(cx, node, function, type_, mapping)
    return used


def use_library(cx: Context, node: Node, info: LibraryInfo, span: Span) -> Type:
    """Instantiate the type of a standard library function at `node`. `span` covers its name."""
    type_, mapping = cx.instance_at(node, info.type)
    evidence = evidence_parameters(info.type)
    if evidence and mapping is not None:
        passed = cx.typed.dictionaries[node] = _of_types(evidence, mapping)
        _require_all_known(cx, node, passed)
    if mapping is not None and isinstance(info.type, Scheme):
        default_to_string(cx, info.type, mapping, span)
    note_zero(cx, info.function.name, type_, span)
    return type_


def receiver_evidence(overload: Overload, receiver: Type) -> list[Passed | None]:
    """Return the type evidence for an already inferred method with the receiver type `receiver`."""
    return _of_types(evidence_parameters(overload.type), receiver_mapping(overload, receiver))


def _note_use(
    cx: Context,
    node: tree.Node,
    subject: Generic | None,
    type_: Scheme | Type,
    mapping: dict[TVar, Type] | None,
) -> None:
    """Record the dictionary arguments for a use.

    `mapping` is the instantiation of the type parameters, or None for a use within the current
    binding group.
    """
    if mapping is None:
        if subject is not None and subject in cx.group:
            cx.group_uses.append((node, subject, cx.owner))
        return
    if isinstance(subject, Overload) and mapping:
        cx.typed.instances[node] = mapping
    passed: list[Passed | None] = []
    # Methods that are called implicitly are also called by the runtime, so they take no method
    # dictionaries.
    if isinstance(subject, Overload) and isinstance(node, Node):
        _pass_all(cx, node, subject, mapping, passed)
    passed += _of_types(evidence_parameters(type_), mapping)
    if passed:
        cx.typed.dictionaries[node] = passed
        _require_all_known(cx, node, passed)


def _of_types(evidence: list[Dictionary], mapping: dict[TVar, Type]) -> list[Passed | None]:
    return [
        TypeEvidence(parameter.trait, mapping.get(parameter.variable, parameter.variable))
        for parameter in evidence
    ]


def _require_all_known(cx: Context, node: tree.Node, passed: Iterable[Passed | None]) -> None:
    for argument in passed:
        if isinstance(argument, TypeEvidence) and argument.trait in WITHOUT_DEFAULT:
            require_known(cx, node, argument.type, argument.trait)


def require_known(cx: Context, node: tree.Node, type_: Type, trait: str = "FromJson") -> None:
    """Require the type for which `node` needs evidence to be known, here or at the call sites.

    The bound `trait` is checked separately.
    """
    subject, example = "to decode", "let value :: List<Int>!String = …"
    if trait == CONCRETE:
        subject, example = "of the messages for this name or group", "let news :: Group<Int> = …"
        ref = cx.refs.get(node)
        if isinstance(ref, LibraryRef) and ref.function.name == "Signal.of":
            subject, example = "of the values of this signal", "let approval :: Signal<Bool> = …"
    for variable in free_variables([type_]):

        def resume(resolved: Type) -> None:
            require_known(cx, node, resolved, trait)

        def default(open_: Type = variable) -> None:
            unknown = prune(open_)
            if not isinstance(unknown, TVar) or _decider(cx.owner, unknown) is not None:
                return
            cx.error(
                "E0006",
                f"cannot infer the type {subject}",
                node.span,
                label="type annotation needed",
                helps=[f"annotate the result: `{example}`"],
            )
            cx.unify(open_, ERROR, node.span)

        when_type_known(cx, node, variable, trait, resume, default)


def _pass_all(
    cx: Context,
    node: Node,
    overload: Overload,
    mapping: dict[TVar, Type],
    passed: list[Passed | None],
) -> None:
    """Append the method dictionaries for a use of `overload` to `passed`."""
    passed += [None] * len(overload.dictionaries)
    for at, dictionary in enumerate(overload.dictionaries):
        variable = prune(dictionary.variable)
        type_ = mapping.get(variable) if isinstance(variable, TVar) else variable
        if dictionary.args:
            dictionary = replace(
                dictionary, args=tuple(substitute(arg, mapping) for arg in dictionary.args)
            )
        _pass(cx, node, passed, at, dictionary, type_ if type_ is not None else cx.fresh())


def _pass(
    cx: Context,
    node: Node,
    passed: list[Passed | None],
    at: int,
    dictionary: Dictionary,
    type_: Type,
) -> None:
    """Set `passed[at]` to the dictionary for one method, once its type is known."""

    def resume(resolved: Type) -> None:
        def on_decided(_: object) -> None:
            passed[at] = function_for(cx, node, dictionary, resolved)

        impls = partial(matching_impls, cx, dictionary.trait, resolved, dictionary.args)
        when_decided(cx, (resolved, *dictionary.args), impls, on_decided, node.span)

    def default() -> None:
        passed[at] = dictionary_parameter(
            cx.owner, type_, dictionary.trait, dictionary.method, dictionary.args
        )
        if passed[at] is None:
            passed[at] = _by_class(cx, dictionary)
        if passed[at] is None:
            label = f"it needs `{dictionary.method}` for a type that is unknown here"
            _report(cx, node, label, "annotate the result: `let value :: Int = …`")

    when_type_known(cx, node, type_, dictionary.trait, resume, default)


def _by_class(cx: Context, dictionary: Dictionary) -> TraitRef | None:
    """Return a dictionary argument that dispatches on the receiver's class, or None.

    It serves callers that cannot take a dictionary themselves, such as actors.
    """
    trait = cx.world.traits.by_key.get(dictionary.trait)
    method = trait.methods.get(dictionary.method) if trait is not None else None
    if trait is None or trait.module is None or method is None or not method.has_self:
        return None
    return TraitRef(trait.key, method.name, len(method.type.params))


def function_for(cx: Context, node: Node, dictionary: Dictionary, type_: Type) -> Passed | None:
    """Return the implementation of a method for a known type.

    The trait bound is checked separately. Report E0027 if several impls match.
    """
    impls = matching_impls(cx, dictionary.trait, type_, dictionary.args)
    if len(impls) > 1 and not cx.errors:
        cx.error(
            "E0027",
            f"ambiguous method `{dictionary.method}`: {show(type_)} has more than one impl of "
            f"{trait_name(dictionary.trait)}",
            node.span,
            label=f"`{node.name}` uses `{dictionary.method}`, which is ambiguous for this type",
            helps=["call the method where the types are known, and pass its result"],
        )
    overload = impls[0].method(dictionary.method) if len(impls) == 1 else None
    if overload is None:
        return built_in_default(type_) if dictionary.trait == "Default" else None
    partial_ref = PartialRef(overload.ref, [])
    mapping = partial(receiver_mapping, overload, type_, dictionary.args)
    if not isinstance(overload.type, Scheme) and free_variables([overload.type]):
        # The method has not been inferred yet.
        cx.deferred.append(partial(_complete, cx, partial_ref, node, overload, mapping, cx.owner))
        return partial_ref
    if not parameters(overload.type, overload):
        return overload.ref
    _pass_to_method(cx, node, overload, mapping(), partial_ref.passed)
    return partial_ref


def _pass_to_method(
    cx: Context,
    node: Node,
    overload: Overload,
    mapping: dict[TVar, Type],
    passed: list[Passed | None],
) -> None:
    """Append the dictionaries for a method that is itself passed as a dictionary."""
    _pass_all(cx, node, overload, mapping, passed)
    passed += _of_types(evidence_parameters(overload.type), mapping)


def receiver_mapping(
    overload: Overload, type_: Type, args: Sequence[Type] = ()
) -> dict[TVar, Type]:
    """Return the substitution for a method's type parameters when its receiver has type `type_`.

    `args` are the arguments of the method's trait, if they are known.
    """
    pairs = list(zip(overload.trait_args, args, strict=False))
    return match_arguments(pairs if overload.of is None else [*pairs, (overload.of, type_)])


def _complete(
    cx: Context,
    partial_ref: PartialRef,
    node: Node,
    overload: Overload,
    mapping: Callable[[], dict[TVar, Type]],
    owner: Overload | None,
) -> None:
    """Run `_pass_to_method` for a method that was passed before it had been inferred."""
    cx.owner = owner
    _pass_to_method(cx, node, overload, mapping(), partial_ref.passed)
    cx.owner = None
    cx.settle_open()


Use = tuple[tree.Node, Generic, Overload | None]


def settle_group(cx: Context, group: frozenset[Generic]) -> list[Use]:
    """Resolve the method dictionaries for uses within a binding group, and return those uses.

    The members share their type variables, so each caller inherits the dictionary parameters of its
    callees. Pass the result to `settle_types`.
    """
    uses = [use for use in cx.group_uses if use[1] in group]
    cx.group_uses = [use for use in cx.group_uses if use[1] not in group]
    changed = True
    while changed:
        changed = False
        for node, subject, owner in uses:
            if not isinstance(subject, Overload) or not isinstance(node, Node):
                continue
            passed = cx.typed.dictionaries.setdefault(node, [])
            for dictionary in subject.dictionaries[len(passed) :]:
                changed = True
                variable = prune(dictionary.variable)
                if not isinstance(variable, TVar):
                    passed.append(function_for(cx, node, dictionary, variable))
                elif (decider := _decider(owner, variable)) is not None:
                    passed.append(_parameter_of(decider, replace(dictionary, variable=variable)))
                elif (dispatching := _by_class(cx, dictionary)) is not None:
                    passed.append(dispatching)
                else:
                    of = f"{show(variable)}, but only a function can be generic over that type"
                    advice = (
                        "annotate the result, or call it from a function that is not mutually "
                        "recursive"
                    )
                    _report(cx, node, f"it needs the `{dictionary.method}` of {of}", advice)
                    passed.append(None)
    return uses


def settle_types(cx: Context, uses: list[Use]) -> None:
    """Add the type evidence for uses within a binding group, after the group is generalized."""
    for node, subject, _ in uses:
        evidence = evidence_parameters(subject.type)
        if evidence:
            cx.typed.dictionaries.setdefault(node, []).extend(_of_types(evidence, {}))


def resolve_types(passed: Iterable[Passed | None]) -> None:
    """Replace the bound type variables in dictionary arguments with their types."""
    for argument in passed:
        if isinstance(argument, TypeEvidence):
            argument.type = resolve(argument.type)
        elif isinstance(argument, PartialRef):
            resolve_types(argument.passed)


def _report(cx: Context, node: Node, label: str, advice: str) -> None:
    message = f"cannot infer the return type of `{node.name}`"
    cx.error("E0006", message, node.span, label=label, helps=[advice])
