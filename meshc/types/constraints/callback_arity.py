"""Constraint for standard library callbacks that may have one of several arities."""

from __future__ import annotations

from collections.abc import Callable

from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context, Obligation
from meshc.types.terms.print import show
from meshc.types.terms.term import ERROR, TCon, TFun, Type


class CallbackBound(Obligation):
    """Constraint that a type is one of the function types in `options`, which differ in arity."""

    __slots__ = ("options",)

    def __init__(self, options: tuple[Type, ...], span: Span | None) -> None:
        super().__init__(span)
        self.options = options

    def reason(self) -> str:
        return "it is called here"

    def replaced(self, change: Callable[[Type], Type]) -> CallbackBound:
        return CallbackBound(tuple(map(change, self.options)), None)

    def text(self, subject: str, show: Callable[[Type], str]) -> str:
        return f"{subject}: {' or '.join(map(show, self.options))}"

    def types(self) -> tuple[Type, ...]:
        return self.options

    def settle(self, cx: Context, type_: Type, span: Span | None) -> None:
        at = self.span or span or Span(0, 0)
        if isinstance(type_, TCon) and type_.built_in in (ERROR.built_in, "Never"):
            return
        count = len(type_.params) if isinstance(type_, TFun) else -1
        for option in self.options:
            if isinstance(option, TFun) and len(option.params) == count:
                failure = cx.unify(option, type_, at)
                if failure is not None:
                    cx.mismatch(failure, option, type_, at)
                return
        shown = " or ".join(map(show, self.options))
        cx.error(
            "E0001",
            f"expected {shown}, found {show(type_)}",
            at,
            label="this is not one of the accepted function types",
        )
