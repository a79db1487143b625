"""Typing rules for struct literals, struct updates and field access."""

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.types.constraints.coercions import expect_coercible
from meshc.types.constraints.fields import (
    WRITE,
    FieldBound,
    field_help,
    field_type,
    readable_field_type,
    report_no_field,
)
from meshc.types.constraints.rule_table import infer
from meshc.types.constraints.solver import Context
from meshc.types.constraints.type_arguments import TypeArguments
from meshc.types.declarations.annotations import declared_struct
from meshc.types.environment.declarations import StructInfo
from meshc.types.environment.scopes import Env
from meshc.types.expressions.duplicate_bindings import check_fields_once
from meshc.types.terms.print import show
from meshc.types.terms.term import ERROR, TCon, TVar, Type, prune, substitute
lazy from meshc.types.resolution.trait_methods import library_trait, methods_of
lazy from meshc.types.resolution.unknown_names import report_undefined_type


def infer_struct_literal(
    cx: Context, env: Env, node: tree.StructLiteral, hint: Type | None
) -> Type:
    info = declared_struct(cx, *node.path) if node.path else None
    if info is None:
        for field in node.fields:
            infer(cx, env, field.value)
        report_undefined_type(cx, node.path, node.name.span)
        return ERROR
    cx.refs[node] = info.ref
    mapping: dict[TVar, Type] = {variable: cx.fresh() for variable in info.variables}
    type_ = info.term(tuple(mapping.values()), qualified=True)
    cx.types[node.name] = type_
    cx.refs[node.name] = info.ref
    if hint is not None and mapping:
        # Propagate the hint to the fields. The caller reports any mismatch, with the full types.
        pruned = prune(hint)
        if isinstance(pruned, TCon) and pruned.name == info.name and pruned.module == info.module:
            cx.unify(pruned, type_, node.span)
    type_arguments = TypeArguments(cx, mapping.values(), type_, hint)
    provided_names: set[str] = set()
    for field in node.fields:
        declared = info.fields.get(field.name)
        if declared is None:
            _unknown_field(cx, info, field)
            infer(cx, env, field.value)
            continue
        if field.name in provided_names:
            cx.error(
                "E0009",
                f"field `{field.name}` given twice in struct {info.name}",
                field.name_span,
                label="duplicate field",
            )
        provided_names.add(field.name)
        expected = substitute(declared, mapping) if mapping else declared
        _check_field(cx, env, info, field, expected, type_arguments)
    provided_names.update(info.defaults, info.added_flags)
    # Skip fields that come from an already reported missing `::`, as in `age Int`.
    for name, declared in info.fields.items():
        if name in provided_names or declared is ERROR:
            continue
        cx.error(
            "E0009",
            f"missing field `{name}` in struct {info.name}",
            node.name.span,
            label=f"field `{name}` is required",
            labels=[Label(info.spans[name], "declared here", info.source)]
            if name in info.spans
            else (),
            helps=[f"add `{name}: <value>`"],
        )
    return type_


def _check_field(
    cx: Context,
    env: Env,
    info: StructInfo | None,
    field: tree.FieldInit,
    expected: Type,
    type_arguments: TypeArguments | None = None,
) -> None:
    actual = infer(cx, env, field.value, expected)
    if type_arguments is not None:
        actual = type_arguments.accept(expected, actual, field.value.span)
    labels = []
    if info is not None and field.name in info.spans:
        text = f"field `{field.name}` is declared here"
        labels = [Label(info.spans[field.name], text, info.source)]
    label = f"field `{field.name}` has type {{expected}}, this has type {{found}}"
    expect_coercible(cx, expected, actual, field.value.span, label, labels, node=field.value)


def _unknown_field(cx: Context, info: StructInfo, field: tree.FieldInit) -> None:
    cx.error(
        "E0009",
        f"unknown field `{field.name}` in struct {info.name}",
        field.name_span,
        label=f"`{info.name}` has no such field",
        helps=field_help(info, field.name),
    )


def infer_struct_update(cx: Context, env: Env, node: tree.StructUpdate, hint: Type | None) -> Type:
    check_fields_once(cx, ((field.name, field.name_span) for field in node.fields), "update")
    base = infer(cx, env, node.base, hint)
    pruned = prune(base)
    if isinstance(pruned, TVar):
        for field in node.fields:
            actual = infer(cx, env, field.value)
            bound = FieldBound(field.name, actual, span=field.name_span, access=WRITE)
            cx.add_constraint(base, bound, field.value.span)
        return base
    if pruned is ERROR:
        for field in node.fields:
            infer(cx, env, field.value)
        return ERROR
    info = cx.world.struct(pruned)
    if info is None:
        cx.error(
            "E0001",
            f"expected a struct, found {show(pruned)}",
            node.base.span,
            label=f"this has type {show(pruned)} and has no fields to update",
        )
    for field in node.fields:
        expected = field_type(cx, pruned, field.name) if info is not None else ERROR
        if info is not None and expected is None:
            _unknown_field(cx, info, field)
        _check_field(cx, env, info, field, expected or ERROR)
    return base if info is not None else ERROR


def access_field(cx: Context, node: tree.Field, object_type: Type) -> Type:
    """Return the type of a field access that is not a call."""
    pruned = prune(object_type)
    if isinstance(pruned, TVar):
        result = cx.fresh()
        cx.add_constraint(
            pruned, FieldBound(node.name, result, span=node.name_span), node.name_span
        )
        return result
    type_ = readable_field_type(cx, pruned, node.name)
    if type_ is None:
        report_no_field(cx, pruned, node.name, node.name_span, helps=_method_help(cx, pruned, node))
        return ERROR
    return type_


def _method_help(cx: Context, object_type: Type, node: tree.Field) -> list[str]:
    """Return help for a method that is accessed as a field."""
    name = node.name
    if methods_of(cx, object_type, name) or library_trait(cx, object_type, name) is not None:
        return [f"`{name}` is a method: call it, `.{name}(…)`"]
    return []
