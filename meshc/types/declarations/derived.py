"""Validation of field types for `deriving(Json)` (E0038) and `deriving(Row)` (E0039)."""

from meshc.syntax.tree import Span
from meshc.types.constraints.json import json_help
from meshc.types.constraints.solver import Context
from meshc.types.constraints.traits import find_missing_trait
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    ERROR,
    INT,
    TCon,
    TVar,
    Type,
    built_in_name,
    children,
    free_variables,
    prune,
    substitute,
)

_COLUMNS = frozenset({"Int", "Float", "Decimal", "Bool", "String", "Bytes", "DateTime"})


def check_conversions(cx: Context, info: StructInfo | SumInfo) -> None:
    """Check the fields of a type in this module if it derives Json, Row or Schema."""
    if "Json" in info.derives:
        for component, type_, span in info.components():
            _check_json(cx, info, component, type_, span)
    if "Row" in info.derives and isinstance(info, StructInfo):
        for component, type_, span in info.components():
            _check_column(cx, info.name, component, type_, span)
    elif "Schema" in info.derives:
        as_ints: dict[TVar, Type] = dict.fromkeys(info.variables, INT)
        for component, type_, span in info.components():
            if column_type(substitute(type_, as_ints)) != column_type(type_):
                label = f"`{info.name}` derives `Schema`, which is the same for all type arguments"
                message = f"the column type of {component} depends on a type parameter"
                cx.error("E0039", message, span, label=label, helps=["declare a concrete type"])


def _check_json(
    cx: Context, info: StructInfo | SumInfo, component: str, type_: Type, span: Span
) -> None:
    if not set(free_variables([type_])) <= set(info.variables):
        problem = "this type is incomplete"
        helps = ["write the type with all its arguments, as in `List<Int>`"]
    elif (lacking := find_missing_trait(cx, type_, "FromJson")) is not None:
        problem, helps = f"{show(lacking)} is not serializable", json_help(cx, lacking)
    else:
        return
    message = f"{component} of type {show(type_)} is not JSON-serializable"
    label = f"{problem}, so `{info.name}` cannot derive `Json`"
    cx.error("E0038", message, span, label=label, helps=helps)


def _check_column(cx: Context, owner: str, component: str, type_: Type, span: Span) -> None:
    if column_type(type_) is not None:
        return
    cx.error(
        "E0039",
        f"{component} has type {show(type_)} which cannot be mapped from a row",
        span,
        label=f"this is not a column type, so `{owner}` cannot derive `Row`",
        helps=["use Int, Float, Decimal, Bool, String, Bytes, DateTime, or an Option of these"],
    )


def column_type(type_: Type) -> tuple[str, bool] | None:
    """Return (type name, is optional) for a valid column type, or None for any other type."""
    pruned = prune(type_)
    if isinstance(pruned, TCon) and pruned.is_data:
        return "Bytes", False
    if isinstance(pruned, TCon) and pruned.module is None:
        if pruned.built_in in _COLUMNS:
            return pruned.name, False
        if pruned == ERROR:
            return "String", False
        if pruned.built_in == "Option":
            inner = column_type(pruned.args[0])
            return (inner[0], True) if inner is not None else None
    return None


def is_nested_option(type_: Type) -> bool:
    """Return whether a type is an Option of an Option."""
    return built_in_name(type_) == "Option" == built_in_name(children(prune(type_))[0])
