"""Method lookup on a receiver whose type is known or is a type parameter.

The lookup order is: a struct field that holds a function, a method of a trait that the type
implements, and a function in the standard library module for the type, with the receiver as its
first argument. A type parameter has the methods of its bounds.
"""

from collections.abc import Sequence

from meshc.diagnostics.other_language_methods import help_for_contents, help_for_member, listing
from meshc.diagnostics.suggest import did_you_mean
from meshc.syntax import tree
from meshc.types.constraints.coercions import coerce
from meshc.types.constraints.errors import hiding_notes
from meshc.types.constraints.fields import field_type
from meshc.types.constraints.solver import Context
from meshc.types.constraints.stdlib_signatures import (
    in_library,
    library_function,
    library_module,
    trait_method,
)
from meshc.types.constraints.traits import DERIVABLE, import_help
from meshc.types.constraints.tuples import TUPLE_FUNCTIONS, tuple_function
from meshc.types.dictionaries.passing import use_generic, use_library
from meshc.types.environment.declarations import LibraryInfo, StructInfo, SumInfo
from meshc.types.environment.deriving import deriving_advice
from meshc.types.environment.functions import Functions
from meshc.types.environment.refs import ActorRef, LibraryRef, MethodRef, SupervisorRef
from meshc.types.environment.scopes import Env
from meshc.types.environment.traits import ImplInfo, TraitInfo, head_of
from meshc.types.resolution.arguments import Argument, check_arguments, infer_all
from meshc.types.resolution.conversions import call_conversion, converts
from meshc.types.resolution.derived_functions import derived_method
from meshc.types.resolution.json_arguments import accepted_type
from meshc.types.resolution.trait_methods import (
    bounded_method,
    choose,
    is_ambiguous,
    is_in_scope,
    library_trait,
    methods_of,
)
from meshc.types.terms.print import show
from meshc.types.terms.subtypes import is_mixed
from meshc.types.terms.term import (
    ERROR,
    JSON,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    arity_of,
    fits_anything,
    monotype,
    prune,
)
from meshrt.library.types import LIBRARY_TYPES
lazy from meshc.types.constraints.ported_calls import ported_call_help


def call_on(
    cx: Context, env: Env, callee: tree.Field, receiver_type: Type, arguments: Sequence[Argument]
) -> Type:
    """Check a method call on a receiver of known type, and return the result type."""
    name = callee.name
    if fits_anything(receiver_type):
        infer_all(cx, env, arguments)
        return ERROR
    field = field_type(cx, receiver_type, name)
    if field is not None:
        cx.types[callee] = field
        return check_arguments(cx, env, callee, field, arguments)
    impls = (is_mixed(receiver_type) and methods_of(cx, JSON, name)) or methods_of(
        cx, receiver_type, name
    )
    impls = _in_scope(cx, impls, receiver_type, name, len(arguments) + 1)
    if is_ambiguous(cx, callee, receiver_type, impls):
        infer_all(cx, env, arguments)
        return ERROR
    if impls:
        return _call_impl(cx, env, callee, receiver_type, impls, arguments)
    if converts(name) and not arguments:
        return call_conversion(cx, callee, receiver_type)
    if head_of(receiver_type) == (None, "Tuple") and f"Tuple.{name}" in TUPLE_FUNCTIONS:
        function = library_function(f"Tuple.{name}")
    else:
        function = _library_method(cx, receiver_type, name, len(arguments) + 1)
        function = function or derived_method(cx, receiver_type, name)
    if function is not None:
        return call_library(cx, env, callee, receiver_type, function, arguments)
    infer_all(cx, env, arguments)
    if name not in cx.scope.unresolved:
        _report_no_method(cx, callee, receiver_type)
    cx.types[callee] = ERROR
    return ERROR


def _library_method(cx: Context, receiver_type: Type, name: str, arity: int) -> LibraryInfo | None:
    """Return the function of a library type or of a built-in trait for a method call, or None."""
    # The method `next` is always that of `Iterator`, whose name is part of stored digests of code.
    if isinstance(receiver_type, TCon) and receiver_type.module is None and name != "next":
        # Json is a subtype of String, so it also has the String methods.
        for owner in (
            ("Json", "String")
            if is_mixed(receiver_type) or receiver_type == JSON
            else (receiver_type.name,)
        ):
            function = library_function(f"{owner}.{name}", arity)
            if function is not None and takes(function, TCon(owner, receiver_type.args)):
                return function
    trait = library_trait(cx, receiver_type, name)
    return None if trait is None else trait[1]


def _in_scope(
    cx: Context, impls: list[ImplInfo], receiver_type: Type, name: str, arity: int
) -> list[ImplInfo]:
    """Drop the impls of interfaces that are not in scope, if another method matches."""
    imported = [i for i in impls if i.module == cx.scope.name or is_in_scope(cx, i.trait)]
    if imported or not impls:
        return imported
    function = _library_method(cx, receiver_type, name, arity)
    return [] if function is not None and arity_of(function.type) == arity else impls


def _call_impl(
    cx: Context,
    env: Env,
    callee: tree.Field,
    receiver: Type,
    impls: Sequence[ImplInfo],
    arguments: Sequence[Argument],
) -> Type:
    """Check a trait method call. If several impls match, the argument and result types decide."""
    arity = len(arguments) + 1
    candidates = [(i, o) for i in impls if (o := i.method(callee.name, arity)) is not None]
    if len(candidates) > 1 and any(overload.ref.arity == arity for _, overload in candidates):
        use = TFun((receiver, *(cx.fresh() for _ in arguments)), cx.fresh())
        cx.types[callee] = use
        rest = TFun(use.params[1:], use.result)
        result = check_arguments(cx, env, callee, rest, arguments)
        choose(cx, callee, candidates, use, with_receiver=True)
        return result
    overload = candidates[0][1]
    cx.refs[callee] = MethodRef(overload.ref)
    return _apply(cx, env, callee, receiver, use_generic(cx, callee, overload), arguments)


def call_bounded(
    cx: Context,
    env: Env,
    callee: tree.Field,
    receiver: TVar,
    trait: TraitInfo,
    arguments: Sequence[Argument],
) -> Type:
    """Check a trait method call on a receiver whose type is a type parameter."""
    ref, type_ = bounded_method(cx, callee, receiver, trait, callee.name)
    cx.refs[callee] = MethodRef(ref)
    return _apply(cx, env, callee, receiver, type_, arguments)


def _apply(
    cx: Context,
    env: Env,
    callee: tree.Field,
    receiver: Type,
    type_: Type,
    arguments: Sequence[Argument],
) -> Type:
    """Check a call of a method of type `type_`, whose first parameter is the receiver."""
    cx.types[callee] = type_
    method_type = prune(type_)
    if not isinstance(method_type, TFun) or not method_type.params:
        infer_all(cx, env, arguments)
        return ERROR
    node = callee.object
    accepted = accepted_type(cx, callee, method_type.params[0], receiver, node.span, node)
    failure = coerce(cx, accepted, receiver, node.span, node)
    if failure is not None:
        cx.mismatch(failure, method_type.params[0], receiver, callee.object.span)
    return check_arguments(
        cx, env, callee, TFun(method_type.params[1:], method_type.result), arguments
    )


def call_library(
    cx: Context,
    env: Env,
    callee: tree.Field,
    receiver: Type,
    function: LibraryInfo,
    arguments: Sequence[Argument],
) -> Type:
    cx.refs[callee] = MethodRef(LibraryRef(function.function))
    if function.function.name in TUPLE_FUNCTIONS:
        # The type of a call such as `pair.first()` is that of the tuple's component.
        type_: Type = tuple_function(cx, function.function.name, callee.name_span, called=False)
    else:
        type_ = use_library(cx, callee, function, callee.name_span)
    return _apply(cx, env, callee, receiver, type_, arguments)


def takes(function: LibraryInfo, receiver: TCon) -> bool:
    """Return whether the function's first parameter accepts a receiver of this type."""
    type_ = monotype(function.type)
    if not isinstance(type_, TFun) or not type_.params:
        return False
    first = prune(type_.params[0])
    return isinstance(first, TVar) or (
        isinstance(first, TCon) and first.built_in == receiver.built_in
    )


def _head_name(type_: Type) -> str:
    if isinstance(type_, TTuple):
        return "Tuple"
    return type_.name if isinstance(type_, TCon) else show(type_)


def _call_of_service(cx: Context, callee: tree.Field) -> str | None:
    """Return the correct call for a service function that was called as a method on a pid."""
    pid = callee.object.name if isinstance(callee.object, tree.Name) else "pid"
    for service in cx.services.values():
        client = service.clients.get(callee.name) if service.definition.has_start else None
        if client is not None and client.handler is not None:
            more = ", …" if client.handler.params else ""
            return f"{service.name}.{callee.name}({pid}{more})"
    return None


def _call_of_function(cx: Context, callee: tree.Field) -> str | None:
    """Return the correct call for an ordinary function that was called as a method."""
    functions = cx.values.get(callee.name)
    if not isinstance(functions, Functions) or not any(functions.overloads):
        return None
    value = callee.object.name if isinstance(callee.object, tree.Name) else "value"
    more = ", …" if min(filter(None, functions.overloads)) > 1 else ""
    return f"{callee.name}({value}{more})"


def _report_no_method(cx: Context, callee: tree.Field, receiver_type: Type) -> None:
    name = callee.name
    helps: list[str] = []
    info = cx.world.type_of(receiver_type) if isinstance(receiver_type, TCon) else None
    library = trait_method(name)
    offering = [t for t in cx.world.traits.by_method.get(name, ()) if t.module is not None]
    owners = [type_ for type_ in LIBRARY_TYPES if name in library_module(type_)]
    notes = hiding_notes(receiver_type, *owners)
    if advice := import_help(cx, receiver_type, name) or ported_call_help(
        cx.origins, callee.object.span, owners
    ):
        helps = advice
    elif library is not None and library[0] in DERIVABLE and isinstance(info, StructInfo | SumInfo):
        helps = [deriving_advice(info, library[0])]
    elif isinstance(cx.refs.get(callee.object), ActorRef | SupervisorRef):
        receiver = cx.source.text[slice(*callee.object.span)]
        arguments = ", …" if isinstance(receiver_type, TFun) and receiver_type.params else ""
        helps = [f"`{receiver}` is not a service: start it with `spawn({receiver}{arguments})`"]
    elif offering:
        trait = offering[0].name
        helps = [
            f"`{name}` is a method of {trait}: add `impl {trait} for {_head_name(receiver_type)}`"
        ]
    elif _head_name(receiver_type) == "Pid" and (call := _call_of_service(cx, callee)) is not None:
        helps = [f"service functions take the pid as an argument: write `{call}`"]
    elif (call := _call_of_function(cx, callee)) is not None:
        helps = [f"`{name}` is a function: write `{call}`"]
    elif not notes:
        known_names = list(info.fields) if isinstance(info, StructInfo) else []
        if isinstance(receiver_type, TCon) and receiver_type.module is None:
            known_names += library_module(receiver_type.name)
        head = head_of(receiver_type)
        if head is not None:
            traits = cx.world.traits
            known_names += [m for m in traits.by_method if traits.with_method(m, head)]
        owner = _head_name(receiver_type)
        helps = (
            help_for_member(owner, name, known_names, exists=in_library)
            or did_you_mean(name, known_names)
            or help_for_contents(owner)
        )
        if not helps and known_names and info is None:
            helps = [listing(owner, known_names)]
    cx.error(
        "E0030",
        f"no method `{name}` on type {show(receiver_type)}",
        callee.name_span,
        label="no such method",
        helps=helps,
        notes=notes,
    )
