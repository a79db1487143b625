"""Methods of values whose type is a parameter, where several types have them.

In `fn size(x) = x.length()` nothing says whether `x` is a string or a list, or of a type with an
impl that has a `length`. The function then works for every type with such a method: its parameter
gets a bound, each call checks it, and the running program goes by the value's class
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
from meshc.types.environment.name_priority import comes_last
from meshc.types.environment.refs import DynamicMethodRef, TraitRef
from meshc.types.environment.traits import TraitInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import ANYTHING, ERROR, Scheme, TCon, TFun, TTuple, TVar, Type, prune
from meshrt.library_types import LIBRARY_TYPES

RECEIVERS = tuple(name for name, type_ in LIBRARY_TYPES.items() if type_.is_receiver)
"""The types of the library that a method may be of whose receiver is of a type that is a
parameter."""


def open_method(
    cx: Context, name: str, arity: int, traits: Sequence[TraitInfo] = ()
) -> DynamicMethodRef | None:
    """What has a method `name` that takes `arity` arguments, the receiver included: functions of
    the library, and `traits`, which are the program's own. None unless there are several."""
    is_own = is_field(cx, name)
    found = [
        (owner, info.function)
        for owner in RECEIVERS
        if (info := _function(owner, name, arity)) is not None
        and not info.function.suspends
        and not (is_own and comes_last(info.function.name))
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
    """The type that all functions of a method give, if they give one and the same. Where traits of
    the program have the method, the library's later functions have no say."""
    functions = [
        _function(owner, ref.name, ref.arity)
        for owner, function in ref.functions
        if not (ref.traits and comes_last(function.name))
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
    """What the methods `name` of all types give, those of the library first."""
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
    # The functions of Iter take whatever has items; as methods they are those of an iterator.
    own = owner == "Iter" if isinstance(first, TVar) else getattr(first, "name", "") == owner
    return info if own else None


class MethodBound(Obligation):
    """The type must have the method `ref`, from `arguments` to `result`."""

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
        if isinstance(type_, TCon) and type_.name in ANYTHING:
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
                # Whose values are of the same class as those of another type.
                message = f"`{name}` of {head} is found only where the receiver's type is known"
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
        """The type of the method of a value of a known type, the receiver left out."""
        name = self.ref.name
        field = field_type(cx, type_, name)
        if field is not None:
            return field
        impls = [impl for each in self.ref.traits for impl in impls_for(cx, each.trait, type_)]
        if len(impls) > 1:
            traits = " and ".join(sorted({trait_name(impl.trait.key) for impl in impls}))
            cx.error(
                "E0027",
                f"ambiguous method `{name}` for {show(type_)}: more than one impl has it",
                at,
                label=f"{traits} offer{'s' * (' and ' not in traits)} this method",
                labels=self.labels(),
                helps=["annotate the receiver where the method is called, and say which one"],
            )
            return ERROR
        if impls:
            overload = impls[0].method(name, self.ref.arity)
            return self._serving(cx, overload.type, type_, at) if overload is not None else None
        offered = trait_method(name) if self.ref.otherwise is not None else None
        if offered is not None:
            if not require(cx, type_, offered[0], at, self.origin):
                return ERROR
            return self._serving(cx, offered[1].type, type_, at)
        owner = "Tuple" if isinstance(type_, TTuple) else ""
        if isinstance(type_, TCon) and type_.module is None:
            owner = type_.name
        info = _function(owner, name, self.ref.arity) if owner in RECEIVERS else None
        return self._serving(cx, info.type, type_, at) if info is not None else None

    def _serving(self, cx: Context, method: Scheme | Type, type_: Type, at: Span) -> Type:
        """The type of a method that serves `type_`, the receiver left out."""
        known = prune(cx.instance(method))
        if not isinstance(known, TFun) or not known.params:
            return ERROR
        cx.unify(known.params[0], type_, at)
        return TFun(known.params[1:], known.result)
