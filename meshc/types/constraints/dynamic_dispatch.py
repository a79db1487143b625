"""Dynamic dispatch for method calls on a receiver of generic type.

In `fn size(x) = x.length()`, `x` could be a string, a list, or any type with an impl that defines
`length`. The function is generic over all of them. Its parameter gets a `MethodBound`, which is
checked at each call site, and the method is selected at run time by the receiver's class
(`DynamicMethodRef`).
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from meshc.diagnostics.diagnostic import Label
from meshc.syntax.tree import Span
from meshc.types.constraints.fields import field_type, is_field
from meshc.types.constraints.impl_lookup import impls_for, trait_name
from meshc.types.constraints.solver import Context, Obligation
from meshc.types.constraints.stdlib_signatures import library_function, trait_method
from meshc.types.constraints.traits import require
from meshc.types.environment.declarations import LibraryInfo
from meshc.types.environment.name_priority import is_low_priority
from meshc.types.environment.refs import DynamicMethodRef, TraitRef
from meshc.types.environment.traits import TraitInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import ANYTHING, ERROR, Scheme, TCon, TFun, TTuple, TVar, Type, prune
from meshrt.library_types import LIBRARY_TYPES

RECEIVERS = tuple(name for name, type_ in LIBRARY_TYPES.items() if type_.is_receiver)
"""The standard library types that can be the receiver of a dynamically dispatched method."""


def open_method(
    cx: Context, name: str, arity: int, traits: Sequence[TraitInfo] = ()
) -> DynamicMethodRef | None:
    """Return the dispatch candidates for a method, or None if there are fewer than two.

    The candidates are standard library functions and methods of the user-defined `traits`. `arity`
    includes the receiver.
    """
    is_own = is_field(cx, name)
    found = [
        (owner, info.function)
        for owner in RECEIVERS
        if (info := _function(owner, name, arity)) is not None
        and not info.function.suspends
        and not (is_own and is_low_priority(info.function.name))
    ]
    refs = [
        TraitRef(trait.key, name, arity)
        for trait in traits
        if len(trait.methods[name].type.params) == arity
    ]
    offered = trait_method(name) if refs else None
    otherwise = offered[1] if offered is not None and _arity(offered[1]) == arity else None
    if len(found) + len(refs) + (otherwise is not None) < 2:
        return None
    function = otherwise.function if otherwise is not None else None
    return DynamicMethodRef(name, arity, tuple(found), tuple(refs), function)


def common_result(cx: Context, ref: DynamicMethodRef) -> list[Type]:
    """Return the result type that all candidates share as a one-element list, or an empty list.

    Low-priority library functions (`is_low_priority`) are ignored if a user-defined trait has the
    method.
    """
    functions = [
        _function(owner, ref.name, ref.arity)
        for owner, function in ref.functions
        if not (ref.traits and is_low_priority(function.name))
    ]
    if ref.otherwise is not None:
        functions.append(library_function(ref.otherwise.name))
    results = [_signature(info).result for info in functions if info is not None]
    traits = cx.world.traits.by_key
    results += [traits[each.trait].methods[ref.name].type.result for each in ref.traits]
    first, *others = map(prune, results)
    if isinstance(first, TCon) and not first.args and all(type_ == first for type_ in others):
        return [first]
    return []


def results_of_methods(cx: Context, name: str, arity: int) -> list[Type]:
    """Return the result types of all methods called `name`, standard library methods first."""
    functions = (_function(owner, name, arity) for owner in RECEIVERS)
    traits = cx.world.traits.by_method.get(name, ())
    return [
        *(_signature(info).result for info in functions if info is not None),
        *(trait.methods[name].type.result for trait in traits),
    ]


def _signature(info: LibraryInfo) -> TFun:
    type_ = prune(info.type.type if isinstance(info.type, Scheme) else info.type)
    assert isinstance(type_, TFun)
    return type_


def _arity(info: LibraryInfo) -> int:
    type_ = prune(info.type.type if isinstance(info.type, Scheme) else info.type)
    return len(type_.params) if isinstance(type_, TFun) else 0


def _function(owner: str, name: str, arity: int) -> LibraryInfo | None:
    info = library_function(f"{owner}.{name}", arity)
    if info is None or arity == 0 or _arity(info) != arity:
        return None
    first = prune(_signature(info).params[0])
    # `Iter` functions accept any iterable, but as methods they apply only to iterators.
    own = owner == "Iter" if isinstance(first, TVar) else getattr(first, "name", "") == owner
    return info if own else None


class MethodBound(Obligation):
    """Constraint that a type has the method `ref`, with these `arguments` and this `result`."""

    __slots__ = ("arguments", "ref", "result")

    def __init__(
        self,
        ref: DynamicMethodRef,
        arguments: tuple[Type, ...],
        result: Type,
        span: Span | None,
        origin: Label | None = None,
    ) -> None:
        super().__init__(span, origin)
        self.ref = ref
        self.arguments = arguments
        self.result = result

    def reason(self) -> str:
        return f"method `{self.ref.name}` is called here"

    def replaced(self, change: Callable[[Type], Type]) -> MethodBound:
        arguments = tuple(map(change, self.arguments))
        return MethodBound(self.ref, arguments, change(self.result), None, self.origin)

    def types(self) -> tuple[Type, ...]:
        return (*self.arguments, self.result)

    def settle(self, cx: Context, type_: Type, span: Span | None) -> None:
        at = self.span or span or Span(0, 0)
        if isinstance(type_, TCon) and type_.built_in in ANYTHING:
            cx.unify(self.result, ERROR, at)
            return
        name = self.ref.name
        found = self._method_of(cx, type_, at)
        if found is None:
            traits = [trait_name(each.trait) for each in self.ref.traits[:1]]
            head = type_.name if isinstance(type_, TCon) else show(type_)
            helps = [
                f"`{name}` is a method of {trait}: add `impl {trait} for {head}`"
                for trait in traits
            ]
            message, label = f"no method `{name}` on type {show(type_)}", "no such method"
            if _function(head, name, self.ref.arity) is not None:
                # The method exists, but this type shares its run-time class with another type.
                message = f"method `{name}` of {head} requires the receiver's type to be known"
                label = f"this is a {head}"
                helps = [f"annotate the receiver where the method is called: `:: {head}`"]
            cx.error(
                "E0030",
                message,
                at,
                label=label,
                labels=self.labels(),
                helps=helps,
            )
            cx.unify(self.result, ERROR, at)
            return
        wanted = TFun(self.arguments, self.result)
        failure = cx.unify(found, wanted, at)
        if failure is not None:
            label = f"method `{name}` has type {{expected}}, but is used as {{found}}"
            cx.mismatch(failure, found, wanted, at, label, self.labels(), [])

    def _method_of(self, cx: Context, type_: Type, at: Span) -> Type | None:
        """Return the type of the method on `type_` without its receiver parameter, or None."""
        name = self.ref.name
        field = field_type(cx, type_, name)
        if field is not None:
            return field
        impls = [impl for each in self.ref.traits for impl in impls_for(cx, each.trait, type_)]
        if len(impls) > 1:
            traits = " and ".join(sorted({trait_name(impl.trait.key) for impl in impls}))
            cx.error(
                "E0027",
                f"ambiguous method `{name}` for {show(type_)}: more than one impl defines it",
                at,
                label=f"{traits} define{'s' * (' and ' not in traits)} this method",
                labels=self.labels(),
                helps=[
                    (
                        "annotate the receiver where the method is called, and qualify the call "
                        "with the trait"
                    )
                ],
            )
            return ERROR
        if impls:
            overload = impls[0].method(name, self.ref.arity)
            return (
                self._without_receiver(cx, overload.type, type_, at)
                if overload is not None
                else None
            )
        offered = trait_method(name) if self.ref.otherwise is not None else None
        if offered is not None:
            if not require(cx, type_, offered[0], at, self.origin):
                return ERROR
            return self._without_receiver(cx, offered[1].type, type_, at)
        owner = "Tuple" if isinstance(type_, TTuple) else ""
        if isinstance(type_, TCon) and type_.module is None:
            owner = type_.name
        info = _function(owner, name, self.ref.arity) if owner in RECEIVERS else None
        return self._without_receiver(cx, info.type, type_, at) if info is not None else None

    def _without_receiver(self, cx: Context, method: Scheme | Type, type_: Type, at: Span) -> Type:
        """Instantiate `method` for the receiver `type_`, and drop the receiver parameter."""
        known = prune(cx.instance(method))
        if not isinstance(known, TFun) or not known.params:
            return ERROR
        cx.unify(known.params[0], type_, at)
        return TFun(known.params[1:], known.result)
