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

from collections.abc import Callable, Iterable
from functools import partial

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.bytes_like import default_to_string
from meshc.types.constraints.impl_lookup import impl_with, impls_for, trait_name
from meshc.types.constraints.solver import Context, Deferred
from meshc.types.constraints.traits import bound_names, note_zero
from meshc.types.dictionaries.built_in_defaults import built_in_default
from meshc.types.dictionaries.type_evidence import WITHOUT_DEFAULT, evidence_parameters
from meshc.types.environment.declarations import ActorInfo, GlobalInfo, LibraryInfo
from meshc.types.environment.functions import Overload
from meshc.types.environment.refs import (
    Dictionary,
    FunctionRef,
    LocalFunction,
    PartialRef,
    Passed,
    TypeEvidence,
)
from meshc.types.environment.traits import TraitInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    CONCRETE,
    ERROR,
    Scheme,
    TFun,
    TVar,
    Type,
    children,
    free_variables,
    prune,
    resolve,
    substitute,
)
from meshrt.library_types import LIBRARY_TYPES

Node = tree.Name | tree.Field
Generic = Overload | ActorInfo | GlobalInfo
"""A definition that can have dictionary parameters."""


def dictionary_parameter(
    owner: Overload | None, type_: Type, trait: str, method: str
) -> Dictionary | None:
    """Return the dictionary parameter that supplies `method` for a type variable in `owner`.

    The parameter is created if necessary. Return None if the variable lacks the `trait` bound, or
    if no enclosing function can take the parameter.
    """
    variable = prune(type_)
    if not isinstance(variable, TVar):
        return None
    if owner is None or trait_name(trait) not in bound_names(variable):
        return None
    decider = _decider(owner, variable)
    if decider is not None:
        return _parameter_of(decider, variable, trait, method)
    around: Overload | None = owner
    while around is not None:
        found = _existing(around, variable, trait, method)
        if found is not None:
            return found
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
    waiting.late = True
    cx.open.append(waiting)
    cx.bound(type_, waiting, node.span)


def accepts_dictionaries(owner: Overload | None, variable: TVar, trait: str | None = None) -> bool:
    """Return whether a local function can take dictionaries for `variable`.

    If so, the function may be generalized over the variable. If `trait` is set, the variable must
    have that bound.
    """
    decider = _decider(owner, variable)
    if decider is None or decider.local is None:
        return False
    return trait is None or trait_name(trait) in bound_names(variable)


def _decider(owner: Overload | None, variable: TVar) -> Overload | None:
    """Return the innermost enclosing function whose ungeneralized type contains `variable`.

    The callers of that function determine the variable's type.
    """
    while owner is not None:
        type_ = owner.type
        if not isinstance(type_, Scheme) and isinstance(prune(type_), TFun):
            own = owner.local is None or variable.level > owner.level
            if own and variable in free_variables([type_]):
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
    found = Overload(ref, type_, clauses, cx.source, False)
    found.local, found.outer, found.level = of, cx.owner, level
    return found


def bind_local(cx: Context, function: Overload, type_: Scheme | Type) -> None:
    """Register a local function under the type that its scope binds it to."""
    function.type = type_
    cx.local_functions[id(type_)] = (type_, function)


def _parameter_of(owner: Overload, variable: TVar, trait: str, method: str) -> Dictionary:
    found = _existing(owner, variable, trait, method)
    if found is None:
        found = Dictionary(variable, trait, method)
        owner.dictionaries.append(found)
    return found


def _existing(owner: Overload, variable: TVar, trait: str, method: str) -> Dictionary | None:
    for each in owner.dictionaries:
        if (prune(each.variable), each.trait, each.method) == (variable, trait, method):
            return each
    return None


def parameters(type_: Scheme | Type, function: Overload | None = None) -> tuple[Dictionary, ...]:
    """Return all dictionary parameters of a function with this type, in order."""
    return (*(function.dictionaries if function is not None else ()), *evidence_parameters(type_))


_OWNERS: dict[str, str] = {}
SHARED_CLASSES = {
    name: owner
    for name, type_ in LIBRARY_TYPES.items()
    for class_ in type_.classes
    if (owner := _OWNERS.setdefault(class_, name)) != name
}
"""Map from each type that shares a run-time class to the first type that uses that class."""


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
        traits.impls(trait.key, (None, one)) and traits.impls(trait.key, (None, other))
        for one, other in SHARED_CLASSES.items()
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


def receiver_evidence(overload: Overload, known: Type) -> list[Passed | None]:
    """Return the type evidence for an already inferred method with the receiver type `known`."""
    return _of_types(evidence_parameters(overload.type), receiver_mapping(overload, known))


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
        TypeEvidence(each.trait, mapping.get(each.variable, each.variable)) for each in evidence
    ]


def _require_all_known(cx: Context, node: tree.Node, passed: Iterable[Passed | None]) -> None:
    for each in passed:
        if isinstance(each, TypeEvidence) and each.trait in WITHOUT_DEFAULT:
            require_known(cx, node, each.type, each.trait)


def require_known(cx: Context, node: tree.Node, type_: Type, trait: str = "FromJson") -> None:
    """Require the type for which `node` needs evidence to be known, here or at the call sites.

    The bound `trait` is checked separately.
    """
    subject, example = "to decode", "let value :: List<Int>!String = …"
    if trait == CONCRETE:
        subject, example = "of the messages for this name or group", "let news :: Group<Int> = …"
    for variable in free_variables([type_]):

        def resume(known: Type) -> None:
            require_known(cx, node, known, trait)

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
    for at, wanted in enumerate(overload.dictionaries):
        variable = prune(wanted.variable)
        type_ = mapping.get(variable) if isinstance(variable, TVar) else variable
        _pass(cx, node, passed, at, wanted, type_ if type_ is not None else cx.fresh())


def _pass(
    cx: Context,
    node: Node,
    passed: list[Passed | None],
    at: int,
    wanted: Dictionary,
    type_: Type,
) -> None:
    """Set `passed[at]` to the dictionary for one method, once its type is known."""

    def resume(known: Type) -> None:
        passed[at] = function_for(cx, node, wanted, known)

    def default() -> None:
        passed[at] = dictionary_parameter(cx.owner, type_, wanted.trait, wanted.method)
        if passed[at] is None:
            label = f"it needs `{wanted.method}` for a type that is unknown here"
            _report(cx, node, label, "annotate the result: `let value :: Int = …`")

    when_type_known(cx, node, type_, wanted.trait, resume, default)


def function_for(cx: Context, node: Node, wanted: Dictionary, known: Type) -> Passed | None:
    """Return the implementation of a method for a known type.

    The trait bound is checked separately. Report E0027 if several impls match.
    """
    if len(impls_for(cx, wanted.trait, known)) > 1:
        cx.error(
            "E0027",
            f"ambiguous method `{wanted.method}`: {show(known)} has more than one impl of "
            f"{trait_name(wanted.trait)}",
            node.span,
            label=f"`{node.name}` uses `{wanted.method}`, which is ambiguous for this type",
            helps=["call the method where the types are known, and pass its result"],
        )
    impl = impl_with(cx, wanted.trait, known, ())
    overload = impl.method(wanted.method) if impl is not None else None
    if overload is None:
        return built_in_default(known) if wanted.trait == "Default" else None
    found = PartialRef(overload.ref, [])
    if not isinstance(overload.type, Scheme) and free_variables([overload.type]):
        # The method has not been inferred yet.
        cx.deferred.append(partial(_complete, cx, found, node, overload, known, cx.owner))
        return found
    if not parameters(overload.type, overload):
        return overload.ref
    _pass_to_method(cx, node, overload, known, found.passed)
    return found


def _pass_to_method(
    cx: Context, node: Node, overload: Overload, known: Type, passed: list[Passed | None]
) -> None:
    """Append the dictionaries for a method that is itself passed as a dictionary for `known`."""
    _pass_all(cx, node, overload, receiver_mapping(overload, known), passed)
    passed += receiver_evidence(overload, known)


def receiver_mapping(overload: Overload, type_: Type) -> dict[TVar, Type]:
    """Return the substitution for a method's type parameters when its receiver has type `type_`."""
    found: dict[TVar, Type] = {}
    stack = [(overload.of, type_)] if overload.of is not None else []
    while stack:
        general, known = map(prune, stack.pop())
        if isinstance(general, TVar):
            found.setdefault(general, known)
        else:
            stack.extend(zip(children(general), children(known), strict=False))
    return found


def _complete(
    cx: Context,
    found: PartialRef,
    node: Node,
    overload: Overload,
    known: Type,
    owner: Overload | None,
) -> None:
    """Run `_pass_to_method` for a method that was passed before it had been inferred."""
    cx.owner = owner
    _pass_to_method(cx, node, overload, known, found.passed)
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
            for wanted in subject.dictionaries[len(passed) :]:
                changed = True
                variable = prune(wanted.variable)
                if not isinstance(variable, TVar):
                    passed.append(function_for(cx, node, wanted, variable))
                elif (decider := _decider(owner, variable)) is not None:
                    passed.append(_parameter_of(decider, variable, wanted.trait, wanted.method))
                else:
                    of = f"{show(variable)}, but only a function can be generic over that type"
                    advice = (
                        "annotate the result, or call it from a function that is not mutually "
                        "recursive"
                    )
                    _report(cx, node, f"it needs the `{wanted.method}` of {of}", advice)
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
    for each in passed:
        if isinstance(each, TypeEvidence):
            each.type = resolve(each.type)
        elif isinstance(each, PartialRef):
            resolve_types(each.passed)


def _report(cx: Context, node: Node, label: str, advice: str) -> None:
    message = f"cannot infer the return type of `{node.name}`"
    cx.error("E0006", message, node.span, label=label, helps=[advice])
