"""Component types for `Tuple.first`, `Tuple.second` and `Tuple.nth`.

The result has the type of the selected component, even if the tuple is a parameter of the enclosing
function or the library function is used as a value. In those cases the tuple's type variable gets a
`ComponentBound`, as with field access. The annotation `Tuple` is a type variable with such a bound,
so it represents one inferred tuple type.
"""

from collections.abc import Callable, Hashable

from meshc.records import dataclass
from meshc.syntax.tree import Span
from meshc.types.constraints.coercions import coerce, expect_coercible
from meshc.types.constraints.solver import Context, Obligation
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    ERROR,
    INT,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    fits_anything,
)

_PLACES = {"Tuple.first": 0, "Tuple.second": 1, "Tuple.nth": None}

TUPLE_FUNCTIONS = frozenset({*_PLACES, "Tuple.size"})


@dataclass(eq=False)
class ComponentBound(Obligation):
    """Constraint that a type is a tuple whose component at index `at` has type `component`.

    If `at` is None, all components must have that type. If `component` is None, any tuple matches.
    """

    at: int | None
    component: Type | None

    def reason(self) -> str:
        taken = self.component is not None
        return "a tuple component is accessed here" if taken else "a tuple is needed here"

    def subject(self) -> Hashable:
        return ComponentBound, self.at

    def map_types(self, change: Callable[[Type], Type]) -> ComponentBound:
        component = None if self.component is None else change(self.component)
        return ComponentBound(self.at, component, origin=self.origin)

    def text(self, subject: str, show: Callable[[Type], str]) -> str:
        if self.component is None:
            return f"{subject}: Tuple"
        which = "components" if self.at is None else self.at
        return f"{subject} has {which} :: {show(self.component)}"

    def types(self) -> tuple[Type, ...]:
        return (self.component,) if self.component is not None else ()

    def settle(self, cx: Context, type_: Type, span: Span) -> None:
        at = self.span or span
        if isinstance(type_, TTuple):
            if self.component is not None:
                self._settle_as(cx, type_, self.component, at)
        elif fits_anything(type_):
            self._fail(cx, at)
        elif isinstance(type_, TCon) and type_.built_in == "Tuple":
            cx.add_constraint(type_.args[0], self, at)
        else:
            self._report(cx, f"expected Tuple, found {show(type_)}", "this is not a tuple", at)

    def attach(self, cx: Context, variable: TVar, span: Span) -> None:
        for bound in variable.bounds or ():
            if isinstance(bound, ComponentBound):
                if self.component is None:
                    return
                if bound.component is not None and bound.at == self.at:
                    text = "the component must have type {found} here, but {expected} elsewhere"
                    cx.expect(bound.component, self.component, self.span or span, text, helps=[])
                    return
        super().attach(cx, variable, span)

    def _settle_as(self, cx: Context, tuple_: TTuple, component: Type, at: Span) -> None:
        items = tuple_.items
        if self.at is None:
            for item in items:
                failure = coerce(cx, component, item, at)
                if failure is not None:
                    text = "components have types {expected} and {found}"
                    advice = ["use a literal index, because the component's type depends on it"]
                    cx.mismatch(failure, component, item, at, text, self.labels(), advice)
                    return
        elif 0 <= self.at < len(items):
            text = f"component {self.at} has type {{found}}, expected {{expected}}"
            expect_coercible(cx, component, items[self.at], at, text, self.labels(), [])
        else:
            size = f"{len(items)} component{'' if len(items) == 1 else 's'}"
            too_short = f"expected a tuple of length {self.at + 1} or more, found {show(tuple_)}"
            message = too_short if self.at >= 0 else f"tuple index {self.at} is negative"
            self._report(cx, message, f"this has {size}", at)

    def _report(self, cx: Context, message: str, label: str, at: Span) -> None:
        cx.error("E0001", message, at, label=label, labels=self.labels())
        self._fail(cx, at)

    def _fail(self, cx: Context, at: Span) -> None:
        if self.component is not None:
            cx.unify(self.component, ERROR, at)


def any_tuple(cx: Context, span: Span) -> TVar:
    """Return the type that the annotation `Tuple` denotes."""
    type_ = cx.fresh()
    ComponentBound(None, None, span=span).attach(cx, type_, span)
    return type_


def tuple_function(cx: Context, name: str, span: Span, called: bool) -> TFun:
    """Return the type for one use of a function in `TUPLE_FUNCTIONS`.

    If `Tuple.nth` is `called` directly, its arguments determine the component type later.
    """
    tuple_, component = cx.fresh(), cx.fresh()
    if name == "Tuple.size" or (name == "Tuple.nth" and called):
        ComponentBound(None, None).attach(cx, tuple_, span)
    else:
        ComponentBound(_PLACES[name], component).attach(cx, tuple_, span)
    if name == "Tuple.size":
        return TFun((tuple_,), INT)
    return TFun((tuple_, INT) if name == "Tuple.nth" else (tuple_,), component)
