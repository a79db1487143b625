"""Trait constraints, and the rules for which types implement the built-in traits.

`meshrt.library_types` lists the traits of the standard library types. Equality and hashing are
structural and apply to all immutable data. Tuples, Options and Results are also ordered
structurally. Every type except functions has a string representation. User-defined types implement
the traits that they derive.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable
from functools import partial

from meshc.diagnostics.diagnostic import Label
from meshc.diagnostics.suggest import suggest, suggestion_for
from meshc.syntax.tree import Span
from meshc.types.constraints.impl_lookup import fits, impls_for, relate, trait_name
from meshc.types.constraints.impl_selection import select_impl
from meshc.types.constraints.json import JSON_TRAITS, json_help, json_parts
from meshc.types.constraints.solver import Context, Obligation
from meshc.types.environment.declarations import BUILT_IN_SUMS
from meshc.types.environment.traits import ImplInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    CONCRETE,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    children,
    fits_anything,
    is_address,
    prune,
)
from meshc.types.terms.unify import lower_level
from meshrt.library_types import LIBRARY_TYPES

ARITHMETIC = {"+": "Add", "-": "Sub", "*": "Mul", "/": "Div", "%": "Mod"}

RETURNS_ZERO = frozenset({"Map.get", "Iter.sum", "List.sum"})
_WITH_OUTPUT = frozenset({*ARITHMETIC.values(), "Neg"})
_STRUCTURAL = frozenset({"Eq", "Ord", "Hash"})
DERIVABLE = ("Eq", "Ord", "Display", "Debug", "Hash", "Json", "Row")
_BASIC = frozenset({"Eq", "Ord", "Display", "Debug", "Hash"})
BUILT_IN = frozenset().union(*(type_.traits for type_ in LIBRARY_TYPES.values())) - {
    *("Iterable", "Iterator", "Data")
}


ZERO = "<zero>"
"""Pseudo-trait on the result type of `Map.get` and `Iter.sum`.

Every type satisfies it. It only signals to the callers of a generic function that the function may
need the zero value of Int, Float or Bool.
"""
ZEROS: dict[str, int | float | bool] = {"Int": 0, "Float": 0.0, "Bool": False}
SUMMED = frozenset({*ZEROS, "Decimal"})
"""The types that have a zero value. Decimal's is used only for sums, never for a missing key."""


class TraitBound(Obligation):
    """Constraint that a type implements the trait with key `trait`.

    `args` and `associated` hold the trait arguments and associated types that are constrained so
    far. `is_generic` means that generic code relies on the bound.
    """

    __slots__ = ("args", "associated", "is_generic", "trait")

    def __init__(self, trait: str, span: Span | None, origin: Label | None = None) -> None:
        super().__init__(span, origin)
        self.trait = trait
        self.args: tuple[Type, ...] = ()
        self.associated: dict[str, Type] = {}
        self.is_generic = False

    def reason(self) -> str:
        return f"{trait_name(self.trait)} is needed here"

    def subject(self) -> Hashable:
        return self.trait, *self.associated

    def replaced(self, change: Callable[[Type], Type]) -> TraitBound:
        made = TraitBound(self.trait, None, self.origin)
        made.is_generic = True
        if self.args:
            made.args = tuple(map(change, self.args))
        if self.associated:
            made.associated = {name: change(type_) for name, type_ in self.associated.items()}
        return made

    def text(self, subject: str, show: Callable[[Type], str]) -> str:
        """Format the bound as in `A: Container<Item = B>`, omitting implied associated types."""
        if self.trait == ZERO:
            return ""
        given = [show(type_) for type_ in self.args]
        given += [
            f"{name} = {show(type_)}" for name, type_ in self.associated.items() if ":" not in name
        ]
        arguments = f"<{', '.join(given)}>" if given else ""
        return f"{subject}: {self.trait}{arguments}"

    def types(self) -> tuple[Type, ...]:
        return (*self.args, *self.associated.values())

    def settle(self, cx: Context, type_: Type, span: Span | None) -> None:
        at = self.span or span or Span(0, 0)
        if not require(cx, type_, self.trait, at, self.origin):
            return
        if self.is_generic and self.trait in _WITH_OUTPUT:
            self._reject_static_impl(cx, prune(type_), at)
        if self.args and impls_for(cx, self.trait, type_):
            self._select(cx, type_, at)
        elif self.associated:
            relate(cx, type_, self.trait, self.args, self.associated, at)
        if (
            self.trait in _WITH_OUTPUT
            and "Output" not in self.associated
            and impls_for(cx, self.trait, type_)
        ):
            # Inference assumed that the operator returns its operand type, so verify that.
            relate(cx, type_, self.trait, (), {"Output": type_}, at)

    def _select(self, cx: Context, type_: Type, span: Span) -> None:
        """Apply the impl of a generic trait that the trait's arguments select."""

        def apply(impl: ImplInfo) -> None:
            _require_bounds(cx, type_, span, self.origin, impl)
            relate(cx, type_, self.trait, self.args, self.associated, span)

        select_impl(cx, self.trait, type_, self.args, span, self.origin, apply)

    def _reject_static_impl(self, cx: Context, type_: Type, span: Span) -> None:
        """Report an operator impl for a library type, which generic code would ignore.

        Generic code dispatches on the value's class, and a program cannot change library classes.
        """
        if not isinstance(type_, TCon) or type_.module is not None or type_.name in BUILT_IN_SUMS:
            return
        if impls_for(cx, self.trait, type_):
            cx.error(
                "E0006",
                f"generic code cannot use `impl {self.trait} for {type_.name}`",
                span,
                label="an operator impl for a built-in type applies only where the type is known",
                labels=self.labels(),
                helps=[f"annotate the operands as `{show(type_)}`, or wrap the value in a struct"],
            )

    def attach(self, cx: Context, variable: TVar, span: Span | None) -> None:
        for bound in variable.bounds or ():
            if (
                isinstance(bound, TraitBound)
                and bound.trait == self.trait
                and (not bound.args or not self.args or all(map(fits, bound.args, self.args)))
            ):
                self._merge(cx, bound, variable, self.span or span or Span(0, 0))
                return
        super().attach(cx, variable, span)

    def _merge(self, cx: Context, bound: TraitBound, variable: TVar, span: Span) -> None:
        for type_ in self.types():
            lower_level(type_, variable.level)
        bound.is_generic |= self.is_generic
        if not bound.args:
            bound.args = self.args
        for mine, other in zip(self.args, bound.args, strict=False):
            cx.unify(other, mine, span)
        for name, type_ in self.associated.items():
            known = bound.associated.setdefault(name, type_)
            failure = cx.unify(known, type_, span)
            if failure is not None:
                cx.mismatch(failure, known, type_, span)


def trait_bound(cx: Context, variable: TVar, trait: str, span: Span) -> TraitBound:
    """Return the bound for `trait` on an unbound variable, adding it if necessary."""
    for bound in variable.bounds or ():
        if isinstance(bound, TraitBound) and bound.trait == trait:
            return bound
    bound = TraitBound(trait, span)
    bound.attach(cx, variable, span)
    return bound


def has_bound(variable: TVar, trait: str) -> bool:
    """Return whether `variable` is constrained to implement the trait with key `trait`."""
    return any(
        isinstance(bound, TraitBound) and bound.trait == trait for bound in variable.bounds or ()
    )


def bound_names(variable: TVar) -> list[str]:
    """Return the names of the traits that `variable` is constrained to implement."""
    names = [
        trait_name(bound.trait)
        for bound in variable.bounds or ()
        if isinstance(bound, TraitBound) and bound.trait != ZERO
    ]
    return list(dict.fromkeys(names))


def require(cx: Context, type_: Type, trait: str, span: Span, origin: Label | None = None) -> bool:
    """Require `type_` to implement `trait`, or report E0006 at `span` and return False.

    Type variables inside `type_` get the requirement as a bound.
    """
    found = find_missing_trait(cx, type_, trait, span, origin)
    if found is None:
        return True
    lacking, key = found
    if key == "Comparison":
        cx.error(
            "E0001",
            f"expected Int or Ordering, found {show(lacking)}",
            span,
            label=(
                "a comparison function must return an Int (negative, zero or positive) or an "
                "Ordering"
            ),
        )
        return False
    name = trait_name(key)
    cx.error(
        "E0006",
        f"{show(lacking)} does not implement {name}",
        span,
        label=f"this expression requires {name}"
        if key != "Concat"
        else "only strings and lists can be concatenated",
        labels=[origin] if origin is not None else [],
        helps=json_help(cx, lacking) if key in JSON_TRAITS else _help_lines(cx, lacking, name),
    )
    return False


def note_zero(cx: Context, name: str, function: Type, span: Span) -> None:
    """Add the `ZERO` bound to the result type if library function `name` can return a zero
    value.
    """
    known = prune(function)
    if name in RETURNS_ZERO and isinstance(known, TFun):
        require(cx, known.result, ZERO, span)


def declare_bound(cx: Context, type_: Type, trait: str, span: Span) -> None:
    """Apply a bound from a `where` clause.

    Errors at call sites then point to the clause, not to an operator that requires the same trait.
    """
    require(cx, type_, trait, span)
    variable = prune(type_)
    if isinstance(variable, TVar):
        for bound in variable.bounds or ():
            if isinstance(bound, TraitBound) and bound.trait == trait:
                bound.span = span


def find_missing_trait(
    cx: Context, type_: Type, trait: str, span: Span | None, origin: Label | None = None
) -> tuple[Type, str] | None:
    """Return the component of `type_` that violates `trait` and the trait it lacks, or None.

    The returned trait differs from `trait` if an impl has bounds on its type arguments. If `span`
    is set, type variables get the requirement as a bound. Otherwise they are assumed to satisfy it.
    """
    stack = [(type_, trait)]
    seen: set[tuple[int, str]] = set()
    while stack:
        part, trait = stack.pop()
        part = prune(part)
        if (id(part), trait) in seen:
            continue
        seen.add((id(part), trait))
        if part.__class__ is TVar:
            if span is not None:
                TraitBound(trait, span, origin).attach(cx, part, span)
        elif trait == CONCRETE:
            stack.extend((child, trait) for child in children(part))
        elif trait == ZERO:
            continue
        elif trait in JSON_TRAITS:
            lacking = _find_missing_json(cx, part, trait, span, origin)
            if lacking is not None:
                return lacking
        elif part.__class__ is TCon:
            if fits_anything(part):
                continue
            impls = impls_for(cx, trait, part)
            if impls:
                if span is not None and impls[0].may_share_class and not impls[0].args:
                    apply = partial(_require_bounds, cx, part, span, origin)
                    select_impl(cx, trait, part, (), span, origin, apply)
                elif len(impls) == 1:
                    stack.extend(_required_bounds(impls[0], part))
                continue
            if not _has(cx, part, trait):
                return part, trait
            if trait in _STRUCTURAL and not is_address(part):
                stack.extend((arg, trait) for arg in reversed(part.args))
        elif part.__class__ is TTuple:
            if trait not in _BASIC:
                return part, trait
            if trait in _STRUCTURAL:
                stack.extend((item, trait) for item in reversed(part.items))
        elif part.__class__ is TFun:
            return part, trait
    return None


def _find_missing_json(
    cx: Context, type_: Type, trait: str, span: Span | None, origin: Label | None
) -> tuple[Type, str] | None:
    """Implement `find_missing_trait` for the JSON traits, whose requirements vary by component."""
    # Entries are (type, required trait, enclosing Map if the type is a key).
    stack: list[tuple[Type, str, Type | None]] = [(type_, trait, None)]
    seen: set[tuple[int, str]] = set()
    while stack:
        part, wanted, keyed = stack.pop()
        part = prune(part)
        if (id(part), wanted) in seen:
            continue
        seen.add((id(part), wanted))
        if isinstance(part, TVar):
            if span is not None:
                TraitBound(wanted, span, origin).attach(cx, part, span)
        elif isinstance(part, TFun):
            return part, trait
        elif not (isinstance(part, TCon) and fits_anything(part)):
            parts = json_parts(cx, part, wanted)
            if parts is None:
                return keyed or part, trait
            for inner, trait_of_inner in reversed(parts):
                stack.append((inner, trait_of_inner, part if trait_of_inner == "JsonKey" else None))
    return None


def _require_bounds(
    cx: Context, type_: Type, span: Span, origin: Label | None, impl: ImplInfo
) -> None:
    """Require the arguments of `type_` to satisfy the bounds of its impl."""
    con = prune(type_)
    for arg, trait in _required_bounds(impl, con) if isinstance(con, TCon) else ():
        require(cx, arg, trait, span, origin)


def _required_bounds(impl: ImplInfo, con: TCon) -> list[tuple[Type, str]]:
    """Return the (type, trait) requirements that a generic impl puts on the arguments of `con`."""
    target = prune(impl.target)
    required: list[tuple[Type, str]] = []
    if isinstance(target, TCon) and len(target.args) == len(con.args):
        for parameter, arg in zip(target.args, con.args, strict=True):
            variable = prune(parameter)
            if isinstance(variable, TVar):
                for bound in variable.bounds or ():
                    if isinstance(bound, TraitBound):
                        required.append((arg, bound.trait))
    return required


def _has(cx: Context, con: TCon, trait: str) -> bool:
    """Return whether the type constructor implements `trait`, ignoring its arguments."""
    derives = cx.world.derives(con)
    return trait in (LIBRARY_TYPES[con.name].traits if derives is None else derives)


def has_builtin_impl(con: TCon, trait: str) -> bool:
    """Return whether a library type has a built-in implementation that no impl may override."""
    return trait in LIBRARY_TYPES[con.name].fixed


def _help_lines(cx: Context, type_: Type, trait: str) -> list[str]:
    type_ = prune(type_)
    known = {info.name: info.undeclared for info in cx.world.traits.by_key.values()}
    if known.get(trait, True) and trait not in BUILT_IN:
        near = suggest(
            trait, [*(n for n, undeclared in known.items() if not undeclared), *BUILT_IN]
        )
        if near is not None:
            return [suggestion_for(near)]
    name = show(type_)
    if isinstance(type_, TFun):
        return ["functions cannot be compared, ordered or printed"] if trait in _BASIC else []
    if trait == "Add" and name == "String":
        return ["use `<>` to concatenate strings"]
    if trait == "Div" and name == "Decimal":
        return ["use `Decimal.div(a, b, places)`, which rounds to `places` decimal places"]
    if trait == "Ord" and name == "Bool":
        return ["to sort by a Bool, convert it to a number: `if flag do 1 else 0 end`"]
    if trait == "Number":
        return ["the numeric types are Int, Float and Decimal"]
    if trait == "Concat":
        return ['use interpolation to convert a value to a string: `"${…}"`']
    if isinstance(type_, TCon) and type_.module is not None and trait in DERIVABLE:
        return [f"add `{trait}` to the `deriving(…)` clause of `{type_.name}`"]
    if trait in BUILT_IN and not (isinstance(type_, TCon) and type_.module is not None):
        return []
    if isinstance(type_, TCon):
        name = type_.name
    return [f"add `impl {trait} for {name}`"]
