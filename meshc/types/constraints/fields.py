"""Struct field types, and the constraint for field access on a type that is not yet known."""

from collections.abc import Callable, Hashable, Iterator, Sequence
from typing import Final

from meshc.diagnostics.diagnostic import Label
from meshc.diagnostics.suggest import did_you_mean
from meshc.library_table import LIBRARY
from meshc.records import dataclass
from meshc.syntax.tree import Span
from meshc.types.constraints.coercions import coerce
from meshc.types.constraints.solver import Context, Obligation
from meshc.types.constraints.stdlib_signatures import library_module
from meshc.types.environment.declarations import StructInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    ERROR,
    INT,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    built_in_name,
    fits_anything,
    prune,
    substitute,
)
lazy from meshc.diagnostics.other_language_methods import help_for_contents, help_for_member

READ, WRITE = 1, 2
"""The bits of `FieldBound.access`."""

# The fields of built-in types that a program can read, but not set or match. They are attributes of
# the run-time classes, and no part of a struct's shape.
_READ_ONLY: Final[dict[tuple[str, str], Type]] = {
    ("Response", "status"): INT,
    ("HttpResponse", "body_bytes"): TCon("Bytes"),
    ("HttpBytesResponse", "body_bytes"): TCon("Bytes"),
}


@dataclass(eq=False)
class FieldBound(Obligation):
    """Constraint that a type is a struct with a field `name` of type `type`.

    The field may have a subtype if it is only read, and a supertype if it is only written.
    """

    name: str
    type: Type
    access: int = READ

    def reason(self) -> str:
        return f"field `{self.name}` is used here"

    def subject(self) -> Hashable:
        return FieldBound, self.name, self.access

    def map_types(self, change: Callable[[Type], Type]) -> FieldBound:
        return FieldBound(self.name, change(self.type), origin=self.origin, access=self.access)

    def text(self, subject: str, show: Callable[[Type], str]) -> str:
        return f"{subject} has {self.name} :: {show(self.type)}"

    def types(self) -> tuple[Type, ...]:
        return (self.type,)

    def settle(self, cx: Context, type_: Type, span: Span) -> None:
        at = self.span or span
        look_up = field_type if self.access & WRITE else readable_field_type
        declared = look_up(cx, type_, self.name)
        if declared is None:
            report_no_field(cx, type_, self.name, at, self.labels())
            cx.unify(self.type, ERROR, at)
            return
        failure = coerce(cx, self.type, declared, at) if self.access & READ else None
        if failure is not None:
            label = f"field `{self.name}` has type {{found}}"
            cx.mismatch(failure, self.type, declared, at, label, self.labels(), [])
        elif self.access & WRITE and (failure := coerce(cx, declared, self.type, at)):
            label = f"field `{self.name}` has type {{expected}}"
            cx.mismatch(failure, declared, self.type, at, label, self.labels(), [])

    def attach(self, cx: Context, variable: TVar, span: Span) -> None:
        for bound in variable.bounds or ():
            if isinstance(bound, FieldBound) and bound.name == self.name:
                at = self.span or span
                label = f"field `{self.name}` has type {{expected}}, but {{found}} is needed"
                labels = filter(None, [self.origin, bound.call_site_label(cx.source)])
                cx.expect(bound.type, self.type, at, label, labels, [])
                bound.access |= self.access
                return
        super().attach(cx, variable, span)


def is_field(cx: Context, name: str) -> bool:
    """Return whether any struct has a field called `name`."""
    return any(_fields_called(cx, name))


def function_fields(cx: Context, name: str, count: int) -> list[Type]:
    """Return the types of the fields called `name` that can hold a function of `count`
    parameters.
    """
    return [
        type_
        for type_ in _fields_called(cx, name)
        if isinstance(type_, TVar) or (isinstance(type_, TFun) and len(type_.params) == count)
    ]


def _fields_called(cx: Context, name: str) -> Iterator[Type]:
    for interface in cx.world.modules.values():
        for info in interface.types.values():
            if isinstance(info, StructInfo) and name in info.fields:
                yield prune(info.fields[name])


def field_type(cx: Context, type_: Type, name: str) -> Type | None:
    """Return the type of field `name` in a struct type, or None if there is no such field."""
    type_ = prune(type_)
    if not isinstance(type_, TCon):
        return None
    if fits_anything(type_):
        return ERROR
    info = cx.world.struct(type_)
    if info is None or name not in info.fields:
        return None
    declared = info.fields[name]
    if not info.variables:
        return declared
    return substitute(declared, dict(zip(info.variables, arguments(cx, type_, info), strict=True)))


def readable_field_type(cx: Context, type_: Type, name: str) -> Type | None:
    """Return the type of `value.name`, or None if there is no such field."""
    return field_type(cx, type_, name) or _READ_ONLY.get((built_in_name(type_), name))


def arguments(cx: Context, con: TCon, info: StructInfo) -> tuple[Type, ...]:
    """Return the type arguments of a struct type, or fresh variables if they were omitted."""
    if len(con.args) == len(info.variables):
        return con.args
    return tuple(cx.fresh() for _ in info.variables)


def _library_method(owner: str, name: str) -> list[str]:
    """Return help if `name` is a standard library method of `owner` that is used as a field."""
    function = LIBRARY.get(f"{owner}.{name}")
    if function is None or not function.signature.startswith(f"({owner}"):
        return []
    return [f"`{name}` is a method: call it, `.{name}(…)` or `{owner}.{name}(…)`"]


def field_help(info: StructInfo, name: str) -> list[str]:
    """Return help for a field `name` that a struct does not have."""
    if info.ref.module is None and (info.name, name) in _READ_ONLY:
        return [f"`{name}` is computed from `body`, so you can only read it: `response.{name}`"]
    listing = [f"`{info.name}` has the fields {', '.join(info.fields)}"] if info.fields else []
    return did_you_mean(name, info.fields) or listing


def report_no_field(
    cx: Context,
    type_: Type,
    name: str,
    span: Span,
    labels: Sequence[Label] = (),
    helps: Sequence[str] = (),
) -> None:
    """Report access to an unknown field (E0009). `helps` overrides the default suggestions."""
    type_ = prune(type_)
    info = cx.world.struct(type_)
    if not helps and info is not None:
        helps = field_help(info, name)
    elif not helps:
        owner = "Tuple" if isinstance(type_, TTuple) else built_in_name(type_)
        helps = (
            _library_method(owner, name)
            or help_for_member(owner, name, library_module(owner))
            or help_for_contents(owner)
        )
    cx.error(
        "E0009",
        f"type {show(type_)} has no field `{name}`",
        span,
        label="no such field",
        labels=labels,
        helps=helps,
    )
