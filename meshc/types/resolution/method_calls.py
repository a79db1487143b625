"""Resolution of method calls, `receiver.name(args)`, on a value.

The receiver's type selects the method (`meshc.types.resolution.methods_by_receiver`). If that type
is unknown, resolution is deferred. If it stays unknown, the method is resolved by name, for example
because only one trait or standard library type defines it.
"""

from collections.abc import Sequence

from meshc.diagnostics.suggest import did_you_mean
from meshc.records import dataclass
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.coercions import expect_coercible
from meshc.types.constraints.dynamic_dispatch import (
    RECEIVERS,
    has_rivals,
)
from meshc.types.constraints.fields import FieldBound, function_fields, is_field
from meshc.types.constraints.impl_lookup import has_other_output
from meshc.types.constraints.json_mixes import is_json_or_text
from meshc.types.constraints.rule_table import infer
from meshc.types.constraints.send_status import as_status
from meshc.types.constraints.solver import Context, Deferred
from meshc.types.constraints.stdlib_signatures import library_function, library_module, trait_method
from meshc.types.constraints.traits import bound_names, note_zero, require, trait_bounds
from meshc.types.environment.declarations import LibraryInfo
from meshc.types.environment.name_priority import is_low_priority, needs_known_receiver
from meshc.types.environment.refs import DynamicMethodRef, MethodRef
from meshc.types.environment.scopes import Env
from meshc.types.environment.traits import TraitInfo
from meshc.types.resolution.arguments import Argument, infer_all
from meshc.types.resolution.conversions import call_conversion, converts, only_source
from meshc.types.resolution.methods_by_receiver import call_bounded, call_library, call_on, takes
from meshc.types.resolution.trait_methods import (
    among_bounds,
    bound_trait,
    call_by_name,
    is_in_scope,
    method_by_class,
    methods_of,
)
from meshc.types.terms.subtypes import mixed_text
from meshc.types.terms.term import (
    ERROR,
    JSON,
    TCon,
    TFun,
    TVar,
    Type,
    arity_of,
    free_variables,
    prune,
    tuple_of,
)
from meshrt.library.types import LIBRARY_TYPES


def call_method(
    cx: Context,
    env: Env,
    span: Span,
    callee: tree.Field,
    arguments: Sequence[Argument],
    receiver: Type | None = None,
) -> Type:
    """Resolve a method call, record its target on `callee`, and return the result type.

    `receiver` is the receiver's type, if it is already inferred.
    """
    if receiver is None:
        receiver = infer(cx, env, callee.object)
    if callee.name in ("to_string", "inspect"):
        receiver = as_status(cx, callee.object, receiver)
    receiver_type = prune(receiver)
    if not isinstance(receiver_type, TVar):
        return call_on(cx, env, callee, receiver_type, arguments)
    trait = bound_trait(cx, receiver_type, callee.name)
    if trait is not None:
        return call_bounded(cx, env, callee, receiver_type, trait, arguments)
    function = _sole_function(cx, receiver_type, callee.name, len(arguments) + 1)
    if function is not None:
        require(cx, receiver_type, function[0], callee.name_span)
        return call_library(cx, env, callee, receiver_type, function[1], arguments)
    if is_json_or_text(receiver_type):
        if methods_of(cx, JSON, callee.name) or callee.name.startswith("encode"):
            cx.unify(receiver_type, JSON, callee.span)
            return call_on(cx, env, callee, JSON, arguments)
        # The other methods read the value as text, so its type can stay open.
        place = cx.source, callee.object.span
        return call_on(cx, env, callee, mixed_text(place, place), arguments)
    return _Undecided(cx, env, span, callee, arguments, receiver).wait()


def _sole_function(
    cx: Context, receiver: TVar, name: str, arity: int
) -> tuple[str, LibraryInfo] | None:
    """Return the built-in trait and library function if no other method could match, or None."""
    builtin_method = trait_method(name, arity)
    if (
        builtin_method is not None
        and all(trait.key == builtin_method[0] for trait in cx.world.traits.by_method.get(name, ()))
        and not has_other_output(cx, builtin_method[0])
        and (builtin_method[0] in bound_names(receiver) or not has_rivals(cx, name, arity))
    ):
        return builtin_method
    return None


@dataclass(eq=False)
class _Undecided:
    """A method call on a receiver whose type is not known yet."""

    cx: Context
    env: Env
    span: Span
    callee: tree.Field
    arguments: Sequence[Argument]
    receiver: Type

    def __post_init__(self) -> None:
        self.name = self.callee.name
        self.arity = len(self.arguments) + 1
        self.types = infer_all(self.cx, self.env, self.arguments)
        self.result = self.cx.fresh()

    def wait(self) -> Type:
        """Defer resolution until the receiver's type is known, and return the call's result
        type.
        """
        parts = (*self.types, self.result)
        waiting = Deferred(self.receiver, parts, self._resolve_known, self._resolve_unknown)
        waiting.is_general = self._is_general
        self.cx.wait(waiting, self.callee.span, [self.result])
        return self.result

    def _resolve_known(self, receiver_type: Type) -> None:
        """Resolve the call now that the receiver's type is known."""
        result_type = call_on(self.cx, self.env, self.callee, receiver_type, self.arguments)
        expect_coercible(self.cx, self.result, result_type, self.span)

    def _resolve_unknown(self) -> None:
        """Resolve the call by method name, because the receiver's type stays unknown.

        If only one type has the method, the receiver gets that type. If only one trait has it, the
        receiver gets that bound. If there are several candidates, the call is dispatched
        dynamically. Otherwise a type annotation is required.
        """
        cx, name, at = self.cx, self.name, self.callee.object.span
        variable = prune(self.receiver)
        assert isinstance(variable, TVar)
        source = None
        if converts(name) and not self.arguments:
            source = only_source(cx, name, self.result)
        traits = self._traits(variable)
        owners = _owners(cx, name, self.arity)
        several = self._several(variable, traits)
        if source is not None:
            cx.unify(variable, source, at)
        elif converts(name) and not self.arguments and _is_source(variable, self.result):
            expect_coercible(cx, self.result, call_conversion(cx, self.callee, variable), self.span)
        elif len(traits) == 1 and several is None:
            self._call_trait(variable, traits[0])
        elif len(owners) == 1 and not traits and not self._is_only_a_field(owners[0]):
            args = tuple(cx.fresh() for _ in LIBRARY_TYPES[owners[0]].parameters)
            owner = tuple_of(cx.fresh()) if owners[0] == "Tuple" else TCon(owners[0], args)
            cx.unify(variable, owner, at)
        elif several is not None:
            self._call_by_class(variable, several)
        elif not traits and is_field(cx, name) and all(map(self._is_only_a_field, owners)):
            self._call_field(variable)
        else:
            self._report(variable, traits, owners)
            cx.unify(variable, ERROR, at)
            cx.unify(self.result, ERROR, self.callee.span)

    def _traits(self, variable: TVar) -> list[TraitInfo]:
        """Return the candidate traits for the method."""
        bounded = bound_trait(self.cx, variable, self.name)
        if bounded is not None:
            return [bounded]
        traits = [
            trait
            for trait in self.cx.world.traits.by_method.get(self.name, ())
            if trait.methods[self.name].has_self and (trait.module or trait_method(self.name))
        ]
        in_scope = [trait for trait in traits if is_in_scope(self.cx, trait)]
        if len(in_scope) < len(traits) and self._is_in_library():
            traits = in_scope
        matching = [t for t in traits if len(t.methods[self.name].type.params) == self.arity]
        if matching or function_fields(self.cx, self.name, self.arity - 1) or self._is_in_library():
            traits = matching
        return among_bounds(variable, traits) or traits

    def _is_in_library(self) -> bool:
        """Return whether a library type has the method with this number of arguments."""
        return any(_has_method(owner, self.name, self.arity) for owner in LIBRARY_TYPES)

    def _is_only_a_field(self, owner: str) -> bool:
        """Return whether the call has the arity of a field, but not of the method of `owner`."""
        fields = function_fields(self.cx, self.name, len(self.arguments))
        return bool(fields) and not _has_method(owner, self.name, self.arity)

    def _several(self, variable: TVar, traits: Sequence[TraitInfo]) -> DynamicMethodRef | None:
        """Return a dynamic dispatch reference if several traits or library types have the
        method.
        """
        if converts(self.name) or bound_trait(self.cx, variable, self.name) is not None:
            return None
        if [trait.module for trait in traits] == [None] and among_bounds(variable, traits):
            return None
        return method_by_class(self.cx, self.name, self.arity, traits)

    def _call_trait(self, receiver: TVar, trait: TraitInfo) -> None:
        cx, env, callee = self.cx, self.env, self.callee
        library = trait_method(self.name)
        if library is not None and library[0] == trait.key:
            require(cx, receiver, trait.key, callee.name_span)
            result_type = call_library(cx, env, callee, receiver, library[1], self.arguments)
        else:
            result_type = call_bounded(cx, env, callee, receiver, trait, self.arguments)
        expect_coercible(cx, self.result, result_type, callee.span)

    def _call_by_class(self, receiver: TVar, functions: DynamicMethodRef) -> None:
        """Require the receiver's type to have one of the candidates."""
        cx, callee = self.cx, self.callee
        cx.refs[callee] = MethodRef(functions)
        cx.types[callee] = use = TFun((receiver, *self.types), self.result)
        call_by_name(cx, callee, functions, use, callee.name_span)
        for _, function in functions.functions:
            note_zero(cx, function.name, use, callee.name_span)

    def _call_field(self, receiver: TVar) -> None:
        """Treat the callee as a field that holds a function, because no type has such a method."""
        function = TFun(self.types, self.result)
        self.cx.types[self.callee] = function
        bound = FieldBound(self.name, function, span=self.callee.name_span)
        self.cx.add_constraint(receiver, bound, self.callee.span)

    def _report(self, variable: TVar, traits: list[TraitInfo], owners: list[str]) -> None:
        if self.name in self.cx.scope.unresolved:
            return
        name = self.name
        label = "the type of the receiver is not known here"
        if traits:
            names = sorted(trait.name for trait in traits)
            helps = [f"annotate the receiver: `{name}` is defined by {' and '.join(names)}"]
        elif owners:
            choice = " or ".join(f"`{owner}`" for owner in owners[:4])
            helps = [f"annotate the receiver: {choice} has `{name}`"]
        elif bounds := bound_names(variable):
            label = f"the type is only known to implement {' and '.join(bounds)}"
            helps = [f"`{name}` is not a method of {' or '.join(bounds)}"]
        else:
            label += ", and no standard library type has this method"
            methods = (method for owner in LIBRARY_TYPES for method in library_module(owner))
            helps = did_you_mean(name, methods)
        self.cx.error(
            "E0030",
            f"no method `{name}` on a value of unknown type",
            self.callee.name_span,
            label=label,
            helps=helps,
        )

    def _is_general(self, variable: TVar) -> bool:
        """Return whether the call resolves the same way for every receiver type.

        If so, a local function can be generalized over that type.
        """
        traits = self._traits(variable)
        is_built_in = len(traits) == 1 and traits[0].module is None
        return (
            (is_built_in and has_rivals(self.cx, self.name, self.arity))
            or self._is_of_one_trait(variable)
            or self._several(variable, traits) is not None
        )

    def _is_of_one_trait(self, variable: TVar) -> bool:
        """Return whether exactly one trait has the method, and no function or field its name."""
        cx, name = self.cx, self.name
        return (
            len(self._traits(variable)) == 1
            and trait_method(name) is None
            and not converts(name)
            and not any(
                _has_method(owner, name, self.arity) and not is_low_priority(f"{owner}.{name}")
                for owner in LIBRARY_TYPES
            )
            and not is_field(cx, name)
        )


def _is_source(receiver: TVar, result: Type) -> bool:
    """Return whether the result of a conversion has a bound that converts from `receiver`."""
    return any(
        bound.trait in ("From", "TryFrom") and receiver in map(prune, bound.args)
        for target in free_variables([result])
        for bound in trait_bounds(target)
    )


def _owners(cx: Context, name: str, arity: int) -> list[str]:
    """Return the library types that have the method `name` with `arity`, counting the receiver.

    Types that are dispatched by class win, and then those whose function has priority. A function
    that is added to another type therefore does not change the meaning of a program.
    """
    types = list(LIBRARY_TYPES)
    if is_field(cx, name):
        types = [owner for owner in types if not is_low_priority(f"{owner}.{name}")]
    owners = [owner for owner in types if _has_method(owner, name, arity)]
    return (
        [owner for owner in owners if owner in RECEIVERS]
        or [owner for owner in owners if not is_low_priority(f"{owner}.{name}")]
        or owners
        or [owner for owner in types if _has_method(owner, name, None)]
    )


def _has_method(owner: str, name: str, arity: int | None) -> bool:
    """Return whether the library type `owner` has the method, with `arity` parameters if set."""
    if needs_known_receiver(f"{owner}.{name}"):
        return False
    function = library_function(f"{owner}.{name}", arity)
    return (
        function is not None
        and takes(function, TCon(owner))
        and (arity is None or arity_of(function.type) == arity)
    )
