"""The "String or Bytes" constraint on standard library functions that operate on bytes.

A String argument is treated as its UTF-8 encoding.
"""

from collections.abc import Callable, Mapping
from functools import partial

from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context, Deferred, Obligation
from meshc.types.terms.term import ANYTHING, STRING, Scheme, TCon, TVar, Type
from meshrt.library.types import LIBRARY_TYPES

_DATA = {name for name, type_ in LIBRARY_TYPES.items() if "Data" in type_.traits} | ANYTHING


class DataBound(Obligation):
    """Constraint that a type is String or Bytes."""

    def reason(self) -> str:
        return "String or Bytes is required here"

    def map_types(self, change: Callable[[Type], Type]) -> DataBound:
        return DataBound()

    def text(self, subject: str, show: Callable[[Type], str]) -> str:
        return f"{subject}: Data"

    def settle(self, cx: Context, type_: Type, span: Span) -> None:
        if not (isinstance(type_, TCon) and type_.built_in in _DATA):
            cx.expect(STRING, type_, self.span or span)


def default_to_string(
    cx: Context, function: Scheme, mapping: Mapping[TVar, Type], span: Span
) -> None:
    """Default each "String or Bytes" type parameter to String if inference leaves it unknown.

    `mapping` is the instantiation of `function` at this use.
    """
    for variable, bound in function.bounds:
        if isinstance(bound, DataBound):
            default = partial(cx.unify, mapping[variable], STRING, span)
            cx.wait(Deferred(mapping[variable], (), lambda resolved: None, default), span)
