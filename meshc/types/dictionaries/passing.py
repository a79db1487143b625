"""Dictionary passing: what a generic function is told of the types that it is used at.

`fn make<T>() -> T where T: Default do default() end` cannot find its function by a value's class,
for there is no value yet. So `make` has a dictionary parameter (P. Wadler and S. Blott, "How to
make ad-hoc polymorphism less ad hoc", POPL 1989): the function that `default` means for T. Each
use passes it: the function of an impl where the type is known, the caller's own dictionary
parameter where it is a type parameter of the caller. What is passed may have such parameters of
its own (`PartialRef`). Behind those for methods stand those of `type_evidence`.

Top-level functions, methods, actors and functions in blocks have dictionary parameters, and what a
`let` binds to a closure or to the name of a function. Uses inside the group of functions that are
inferred together have one type, and are settled when the group is done (`settle_group`, and
`settle_types` when it has been generalised); later ones as soon as their types are known.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.bytes_like import take_text_unless_known
from meshc.types.constraints.impl_lookup import impl_with, impls_for, trait_name
from meshc.types.constraints.solver import Context, Deferred
from meshc.types.constraints.traits import bound_names, note_zero
from meshc.types.dictionaries.built_in_defaults import built_in_default
from meshc.types.dictionaries.type_evidence import evidence_parameters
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
from meshc.types.terms.schemes import instantiate_mapped
from meshc.types.terms.term import (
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
"""What may have dictionary parameters."""


def dictionary_parameter(
    owner: Overload | None, type_: Type, trait: str, method: str
) -> Dictionary | None:
    """The parameter of the function `owner` that stands for a method of an unknown type, which must
    be bound to have the trait. None where there can be none."""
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
    """Call `resume` as soon as a type is known that `node` needs to know; `default` if that is left
    to the callers of the function around, which know it by `trait`, or to nobody."""
    owner = cx.owner
    waiting = Deferred(type_, (), resume, default)
    waiting.is_general = lambda variable: accepts_dictionaries(owner, variable, trait)
    waiting.late = True
    cx.open.append(waiting)
    cx.bound(type_, waiting, node.span)


def accepts_dictionaries(owner: Overload | None, variable: TVar, trait: str | None = None) -> bool:
    """Whether a local function can be told the methods of a type: then it may be general in that
    type, which has to be bound to have `trait`."""
    decider = _decider(owner, variable)
    if decider is None or decider.local is None:
        return False
    return trait is None or trait_name(trait) in bound_names(variable)


def _decider(owner: Overload | None, variable: TVar) -> Overload | None:
    """The function around whose callers know what the type `variable` is: it is part of its
    type, which has not been generalised yet."""
    while owner is not None:
        type_ = owner.type
        if not isinstance(type_, Scheme) and isinstance(prune(type_), TFun):
            own = owner.local is None or variable.level > owner.level
            if own and variable in free_variables([type_]):
                return owner
        owner = owner.outer
    return None


def local_function(cx: Context, of: LocalFunction, type_: Type, level: int) -> Overload:
    """A function in a block or a `let`, inside of the one that is being checked; `level` is the
    depth of the scope around."""
    name, arity = of.name, 0
    clauses = (of,) if isinstance(of, tree.FunctionDef) else ()
    ref = FunctionRef(cx.scope.name, name, arity)
    found = Overload(ref, type_, clauses, cx.source, False)
    found.local, found.outer, found.level = of, cx.owner, level
    return found


def bind_local(cx: Context, function: Overload, type_: Scheme | Type) -> None:
    """Note the type of a local function as it is found in its scope."""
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
    """All dictionary parameters of a function of this type, in order."""
    return (*(function.dictionaries if function is not None else ()), *evidence_parameters(type_))


_OWNERS: dict[str, str] = {}
SHARED_CLASSES = {
    name: owner
    for name, type_ in LIBRARY_TYPES.items()
    for class_ in type_.classes
    if (owner := _OWNERS.setdefault(class_, name)) != name
}
"""Types whose values are of the class of another type, which stands before them."""


def needs_type(cx: Context, trait: TraitInfo, name: str) -> bool:
    """Whether the class of a value may not tell which function a method of a trait means, or
    what it takes: some have dictionary parameters, or there are impls for two types of one
    class."""
    traits = cx.world.traits
    default = trait.defaults.get(name)
    overloads = [impl.method(name) for impl in traits.impls_of(trait.key)]
    if any(overload is not None and overload.dictionaries for overload in (default, *overloads)):
        return True
    return any(
        traits.impls(trait.key, (None, one)) and traits.impls(trait.key, (None, other))
        for one, other in SHARED_CLASSES.items()
    )


def needs_more(cx: Context, trait: TraitInfo, name: str) -> bool:
    """Whether a method of a trait may have to know more of a type parameter than the class of a
    value tells: whether strings are to be quoted in JSON, say."""
    overloads = [impl.method(name) for impl in cx.world.traits.impls_of(trait.key)]
    return any(
        overload is not None and evidence_parameters(overload.type) for overload in overloads
    )


# ---------------------------------------------------------------- uses


def use_generic(cx: Context, node: tree.Node, subject: Generic, of: Type | None = None) -> Type:
    """The type of a use of what is generic; `of` is the type that a method serves, where the
    program says so."""
    type_, mapping = instantiate_mapped(subject.type, cx.level)
    if mapping is not None and isinstance(subject, Overload) and of is not None:
        cx.unify(substitute(subject.of or of, mapping), of, node.span)
    _note_use(cx, node, subject, subject.type, mapping)
    return type_


def use_local(cx: Context, node: Node, type_: Scheme | Type) -> Type:
    """The type of a use of a local name."""
    used, mapping = instantiate_mapped(type_, cx.level)
    _, function = cx.local_functions.get(id(type_), (type_, None))
    _note_use(cx, node, function, type_, mapping)
    return used


def use_library(cx: Context, node: Node, info: LibraryInfo, span: Span) -> Type:
    """The type of a use of a library function; `span` is its name."""
    type_, mapping = instantiate_mapped(info.type, cx.level)
    told = evidence_parameters(info.type)
    if told and mapping is not None:
        passed = cx.typed.dictionaries[node] = _of_types(told, mapping)
        _decide_decoded(cx, node, passed)
    if mapping is not None and isinstance(info.type, Scheme):
        take_text_unless_known(cx, info.type, mapping, span)
    note_zero(cx, info.function.name, type_, span)
    return type_


def told_when_serving(overload: Overload, known: Type) -> list[Passed | None]:
    """What a method that has been inferred is told of types when it serves `known`."""
    return _of_types(evidence_parameters(overload.type), served(overload, known))


def _note_use(
    cx: Context,
    node: tree.Node,
    subject: Generic | None,
    type_: Scheme | Type,
    mapping: dict[TVar, Type] | None,
) -> None:
    """Find what a use passes for dictionary parameters. `mapping` tells what the type parameters
    are there; None inside of the group that is being inferred."""
    if mapping is None:
        if subject is not None and subject in cx.group:
            cx.group_uses.append((node, subject, cx.owner))
        return
    if isinstance(subject, Overload) and mapping:
        cx.typed.instances[node] = mapping
    passed: list[Passed | None] = []
    # What is called without being named is also called by the library, and has no methods passed.
    if isinstance(subject, Overload) and isinstance(node, Node):
        _pass_all(cx, node, subject, mapping, passed)
    passed += _of_types(evidence_parameters(type_), mapping)
    if passed:
        cx.typed.dictionaries[node] = passed
        _decide_decoded(cx, node, passed)


def _of_types(told: list[Dictionary], mapping: dict[TVar, Type]) -> list[Passed | None]:
    return [TypeEvidence(each.trait, mapping.get(each.variable, each.variable)) for each in told]


def _decide_decoded(cx: Context, node: tree.Node, passed: Iterable[Passed | None]) -> None:
    for each in passed:
        if isinstance(each, TypeEvidence) and each.trait == "FromJson":
            decide_decoded(cx, node, each.type)


def decide_decoded(cx: Context, node: tree.Node, type_: Type) -> None:
    """Demand that all of a type be known whose values `node` makes of JSON, here or by the callers
    of the function around. That it has FromJson is demanded elsewhere."""
    for variable in free_variables([type_]):

        def resume(known: Type) -> None:
            decide_decoded(cx, node, known)

        def default(open_: Type = variable) -> None:
            unknown = prune(open_)
            if not isinstance(unknown, TVar) or _decider(cx.owner, unknown) is not None:
                return
            cx.error(
                "E0006",
                "the type that this decodes to cannot be inferred",
                node.span,
                label="nothing here tells which type it is",
                helps=["annotate the result: `let value :: List<Int>!String = …`"],
            )
            cx.unify(open_, ERROR, node.span)

        when_type_known(cx, node, variable, "FromJson", resume, default)


def _pass_all(
    cx: Context,
    node: Node,
    overload: Overload,
    mapping: dict[TVar, Type],
    passed: list[Passed | None],
) -> None:
    """Find what a use of a function passes for its methods."""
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
    """Find what is passed for one method, once its type is known."""

    def resume(known: Type) -> None:
        passed[at] = function_for(cx, node, wanted, known)

    def default() -> None:
        passed[at] = dictionary_parameter(cx.owner, type_, wanted.trait, wanted.method)
        if passed[at] is None:
            label = f"it needs the `{wanted.method}` of a type that nothing here tells"
            _report(cx, node, label, "annotate the result: `let value :: Int = …`")

    when_type_known(cx, node, type_, wanted.trait, resume, default)


def function_for(cx: Context, node: Node, wanted: Dictionary, known: Type) -> Passed | None:
    """The function that a method means for a known type. That the type has the trait has been
    demanded elsewhere; several impls of it are one too many (E0027)."""
    if len(impls_for(cx, wanted.trait, known)) > 1:
        cx.error(
            "E0027",
            f"ambiguous method `{wanted.method}`: {show(known)} has more than one impl of "
            f"{trait_name(wanted.trait)}",
            node.span,
            label=f"`{node.name}` uses `{wanted.method}`, and which one is not clear",
            helps=["call the method where the types are known, and pass its result"],
        )
    impl = impl_with(cx, wanted.trait, known, ())
    overload = impl.method(wanted.method) if impl is not None else None
    if overload is None:
        return built_in_default(known) if wanted.trait == "Default" else None
    found = PartialRef(overload.ref, [])
    if not isinstance(overload.type, Scheme) and free_variables([overload.type]):
        # It has not been inferred yet.
        cx.deferred.append(partial(_complete, cx, found, node, overload, known, cx.owner))
        return found
    if not parameters(overload.type, overload):
        return overload.ref
    _pass_to_method(cx, node, overload, known, found.passed)
    return found


def _pass_to_method(
    cx: Context, node: Node, overload: Overload, known: Type, passed: list[Passed | None]
) -> None:
    """Find what a method gets that is passed itself, to serve the type `known`."""
    _pass_all(cx, node, overload, served(overload, known), passed)
    passed += told_when_serving(overload, known)


def served(overload: Overload, type_: Type) -> dict[TVar, Type]:
    """What the type parameters of a method stand for when it serves `type_`."""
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
    """As `_pass_to_method`, for one that had not been inferred yet when it was passed."""
    cx.owner = owner
    _pass_to_method(cx, node, overload, known, found.passed)
    cx.owner = None
    cx.settle_open()


Use = tuple[tree.Node, Generic, Overload | None]


def settle_group(cx: Context, group: frozenset[Generic]) -> list[Use]:
    """Settle the uses of functions inside the group that defines them: the type parameters
    are the same ones, so the callers have the dictionary parameters of those they call. Gives these
    uses, for `settle_types`."""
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
                    of = f"{show(variable)}, which only a function can take"
                    advice = (
                        "annotate the result, or call it from a function that takes part in no "
                        "cycle"
                    )
                    _report(cx, node, f"it needs the `{wanted.method}` of {of}", advice)
                    passed.append(None)
    return uses


def settle_types(cx: Context, uses: list[Use]) -> None:
    """What uses inside of a group pass for the parameters of `type_evidence`, which are known when
    the group has been generalised."""
    for node, subject, _ in uses:
        told = evidence_parameters(subject.type)
        if told:
            cx.typed.dictionaries.setdefault(node, []).extend(_of_types(told, {}))


def resolve_types(passed: Iterable[Passed | None]) -> None:
    """Free what is passed of bound variables."""
    for each in passed:
        if isinstance(each, TypeEvidence):
            each.type = resolve(each.type)
        elif isinstance(each, PartialRef):
            resolve_types(each.passed)


def _report(cx: Context, node: Node, label: str, advice: str) -> None:
    message = f"the type that `{node.name}` gives cannot be inferred"
    cx.error("E0006", message, node.span, label=label, helps=[advice])
