"""Typing rule for the `?` operator, which returns early with `Err(e)` or `None`.

If the function declares its result type, each `?` is checked against it. Otherwise `?` makes the
result an Option or a Result, which is determined only after the whole body is inferred. Until then,
the function's `Frame` collects the `?` operators and exit points.
"""

from typing import Literal

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.coercions import coerce, expect_coercible
from meshc.types.constraints.dynamic_dispatch import results_of_methods
from meshc.types.constraints.errors import hiding_notes, type_label
from meshc.types.constraints.impl_lookup import fits, impls_for
from meshc.types.constraints.rule_table import infer
from meshc.types.constraints.solver import Context
from meshc.types.constraints.traits import has_bound, note_implicit, require
from meshc.types.environment.scopes import Env, ExitPoint, Frame
from meshc.types.expressions.blocks import (
    SUCCESS,
    is_unit,
    result_origin,
    unify_result,
    widen_result,
)
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    ERROR,
    ERROR_TEXT,
    UNIT,
    TCon,
    TTuple,
    TVar,
    Type,
    all_subterms,
    built_in_name,
    children,
    fits_anything,
    free_variables,
    prune,
    result_of,
    substitute,
)
lazy from meshc.types.constraints.ported_calls import ported_call_help
lazy from meshc.types.resolution.conversions import conversion

_Kind = Literal["Option", "Result"]
_KINDS: dict[str, _Kind] = {"Option": "Option", "Result": "Result"}


def infer_try(cx: Context, env: Env, node: tree.Try, hint: Type | None) -> Type:
    operand = infer(cx, env, node.operand)
    frame = env.frame
    if frame.kind == "module":
        cx.error(
            "E0036",
            "`?` requires function to return from",
            _mark(node),
            label="not inside a function",
            helps=["handle the value with `case`"],
        )
        return ERROR
    if frame.declared is None:
        frame.early.append((node, operand))
        if isinstance(prune(operand), TVar):
            # Use the function's level, so that an inner `let` does not generalize the variable.
            return TVar(frame.level)
    operand_type = _operand(cx, node, operand, _kind_of(frame.result) or "Result")
    if operand_type is None:
        return ERROR
    if frame.declared is not None:
        _check_early_return(cx, frame, node, operand_type)
    return operand_type.args[0]


def _operand(cx: Context, node: tree.Try, operand: Type, kind: _Kind) -> TCon | None:
    """Return the operand type of `?`, defaulting to `kind` if it is still unknown.

    Return None if the operand is not an Option or a Result.
    """
    pruned = prune(operand)
    if isinstance(pruned, TVar):
        pruned = _wrap(cx, kind, cx.fresh())
        cx.unify(operand, pruned, node.operand.span)
    if fits_anything(pruned):
        return None
    if _kind_of(pruned) is None or not isinstance(pruned, TCon) or not pruned.args:
        notes = hiding_notes(pruned, "Option", "Result")
        cx.error(
            "E0037",
            "`?` requires a Result or an Option",
            node.operand.span,
            label=f"this has type {show(pruned)}",
            helps=[
                "handle the value with `case`" if notes else "remove the `?`",
                *ported_call_help(cx.origins, node.operand.span, ["Result"]),
            ],
            notes=notes,
        )
        return None
    return pruned


def _kind_of(type_: Type) -> _Kind | None:
    return _KINDS.get(built_in_name(type_))


def _wrap(cx: Context, kind: _Kind, value: Type) -> TCon:
    """Return an Option or Result type with the success type `value`."""
    return TCon(kind, (value,) if kind == "Option" else (value, cx.fresh()))


def _mark(node: tree.Try) -> Span:
    """Return the span of the `?` token."""
    return Span(node.span.end - 1, node.span.end)


def _check_early_return(cx: Context, frame: Frame, node: tree.Try, operand: TCon) -> None:
    """Check that the function's result type accepts the `Err` or `None` that `?` propagates."""
    result = prune(frame.result)
    if fits_anything(result):
        return
    labels = result_origin(frame)
    if not labels and frame.ends:
        labels = [type_label(frame.ends[0].span, "the function returns {} here", result)]
    if not isinstance(result, TCon) or result.built_in != operand.built_in:
        helps = [f"make the function return `{operand.name}<…>`, or handle the value with `case`"]
        if frame.kind == "handler":
            helps = ["a handler must return the new state: handle the value with `case`"]
        elif built_in_name(result) == "Response":
            helps = [_response_help(operand.name)]
        elif _kind_of(result) is not None:
            helps = [_MIXED[operand.name]]
        elif frame.declared is None:
            helps = [_help_lines(frame, operand.name)]
        cx.error(
            "E0036",
            f"`?` requires function to return {operand.name}",
            _mark(node),
            label=f"returns early from a function of type {show(result)}",
            labels=labels,
            notes=[f"the function returns {show(result)}", *hiding_notes(result, operand.name)],
            helps=helps,
        )
        return
    if operand.built_in == "Result":
        error = result.args[1]
        if _converts(cx, frame, operand.args[1], error):
            found_conversion = conversion(cx, node, operand.args[1], result.args[1])
            if found_conversion is not None:
                ref, type_ = found_conversion
                cx.typed.conversions[node] = ref
                cx.unify(type_.result, result.args[1], node.span)
                error = type_.params[0]
        else:
            widen_result(cx, frame, result_of(result.args[0], operand.args[1]), node.span)
            error = children(prune(frame.result))[1]
        failure = coerce(cx, result_of(operand.args[0], error), operand, node.span, node.operand)
        if failure is not None:
            errors = operand.args[1], result.args[1]
            actual, expected = map(show, errors)
            advice = f"convert the error to {expected} with `map_err` or `case`"
            # An impl belongs in the module of one of its types.
            if any(isinstance(part, TCon) and part.module for part in all_subterms(errors)):
                advice += f", or add `impl From<{actual}> for {expected}`"
            cx.error(
                "E0036",
                f"`?` requires function to return Result with error type {actual}, not {expected}",
                _mark(node),
                label=f"the error is of type {actual}",
                labels=labels,
                notes=[f"the function returns {show(result)}"],
                helps=[advice],
            )


def _converts(cx: Context, frame: Frame, source: Type, target: Type) -> bool:
    """Return whether `?` needs `From`, because the two error types cannot be the same."""
    if isinstance(variable := prune(target), TVar):
        return has_bound(variable, "From") and variable is not prune(source)
    parameters = free_variables(frame.type_params.values())
    rigid: dict[TVar, Type] = {part: TCon(f"<{part.id}>") for part in parameters}
    general, impls = substitute(source, rigid), impls_for(cx, "From", target)
    if any(fits(arg, general) for impl in impls for arg in impl.args):
        source, target = general, substitute(target, rigid)
    return not fits(target, source, converts=True)


def _response_help(kind: str) -> str:
    """Return help for `?` in an HTTP handler, which must return a Response."""
    return f"an HTTP handler must return a Response: handle the {kind} with `case`"


_MIXED = {
    "Option": 'use `.ok_or("reason")?` to convert `None` to an error',
    "Result": "use `.ok()?` to convert the error to `None`, which discards the reason",
}
"""Help for `?` on an Option in a function that returns a Result, and vice versa."""


def _help_lines(frame: Frame, kind: str) -> str:
    if frame.kind == "closure":
        return (
            f"return `{SUCCESS[kind]}(…)` from this closure, or use a `for` loop, where `?` "
            "returns from the enclosing function"
        )
    return f"wrap the last value in `{SUCCESS[kind]}(…)`, or replace the `?` with `case`"


# ---------------------------------------------------------------- inferred result types


def settle_exits(cx: Context, frame: Frame, hint: Type | None = None) -> None:
    """Determine the result type of an unannotated function after its body is inferred.

    If the function uses `?`, every exit point must be an Option or a Result, matching the operand
    of `?`. A `()` is wrapped as `Some(())` or `Ok(())`. The final value of `main` or of an actor is
    unused, so it can have any type. Errors are converted to the error type of the expected `hint`.
    """
    if not frame.early:
        for end in sorted(frame.ends, key=lambda end: prune(end.type) != UNIT):
            unify_result(cx, frame, end)
        return
    kind = _choose_kind(cx, frame)
    operands: list[tuple[tree.Try, TCon]] = []
    for node, operand in frame.early:
        operand_type = _operand(cx, node, operand, kind)
        if operand_type is not None:
            used_as = cx.types[node]
            expect_coercible(cx, used_as, operand_type.args[0], node.span, node=node)
            operands.append((node, operand_type))
            for error in operand_type.args[1:] if frame.kind == "actor" else ():
                require(cx, error, ERROR_TEXT, node.span)
                note_implicit(cx, node, ERROR_TEXT, error)
    if frame.kind == "actor" or not operands:
        return
    if isinstance(prune(frame.result), TVar) or _kind_of(frame.result) is not None:
        first, _ = operands[0]
        # Check `()` exits last, because the others determine whether `()` is allowed.
        ends = sorted(frame.ends, key=lambda end: prune(end.type) == UNIT)
        wrong = [end for end in ends if not _ends_as(cx, frame, end, kind)]
        if wrong:
            _report_exits(cx, frame, first, wrong, kind)
            cx.unify(frame.result, ERROR, first.span)
            return
        cx.unify(frame.result, _wrap(cx, kind, cx.fresh()), first.span)
        if hint is not None and _kind_of(frame.result) == _kind_of(hint) == "Result":
            own, expected = (children(prune(type_))[1] for type_ in (frame.result, hint))
            converts = any(_converts(cx, frame, o.args[-1], expected) for _, o in operands)
            if converts and isinstance(prune(own), TVar):
                cx.unify(own, expected, first.span)
    for node, operand_type in operands:
        _check_early_return(cx, frame, node, operand_type)


def _choose_kind(cx: Context, frame: Frame) -> _Kind:
    """Choose Option or Result for a function with `?`, from the first type that is known."""
    types = [frame.result, *(operand for _, operand in frame.early), *(e.type for e in frame.ends)]
    for node, _ in frame.early:
        if isinstance(node.operand, tree.Call) and isinstance(node.operand.callee, tree.Field):
            types += results_of_methods(cx, node.operand.callee.name, len(node.operand.args) + 1)
    return next((kind for type_ in types if (kind := _kind_of(type_)) is not None), "Result")


def _ends_as(cx: Context, frame: Frame, end: ExitPoint, kind: _Kind) -> bool:
    """Check an exit point against `kind`, and return whether it matches or can be wrapped."""
    actual = prune(end.type)
    unused = not frame.used and isinstance(actual, TCon | TTuple) and _kind_of(actual) is None
    if is_unit(cx, end) or unused:
        cx.typed.endings[end.node] = SUCCESS[kind]
        return cx.unify(frame.result, _wrap(cx, kind, UNIT), end.span) is None
    if isinstance(actual, TVar) or fits_anything(actual):
        actual = _wrap(cx, kind, cx.fresh())
    if _kind_of(actual) != kind:
        return False
    unify_result(cx, frame, end)
    return True


def _report_exits(
    cx: Context, frame: Frame, node: tree.Try, wrong: list[ExitPoint], kind: _Kind
) -> None:
    other = any(_kind_of(end.type) is not None for end in wrong)
    helps = ["handle the value with `case`" if other else _help_lines(frame, kind)]
    if any(built_in_name(end.type) == "Response" for end in wrong):
        helps = [_response_help(kind)]
    cx.error(
        "E0036",
        f"`?` requires function to return {kind}",
        _mark(node),
        label=f"this requires the function to return {kind}",
        labels=[type_label(end.span, "but here it returns {}", end.type) for end in wrong],
        helps=helps,
    )
