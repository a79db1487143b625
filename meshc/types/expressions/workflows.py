"""Typing rules for the functions that name a workflow or a step, such as `Workflow.start`.

The runtime identifies a workflow or a step by its definition, so these functions take its name and
not a function value. Their other parameters depend on that definition, as with `spawn`.
"""

from collections.abc import Sequence
from typing import NamedTuple

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.environment.functions import Functions, Overload
from meshc.types.environment.refs import library_name
from meshc.types.environment.scopes import Env
from meshc.types.expressions.request_options import take_library_options
from meshc.types.resolution.arguments import (
    Argument,
    check_argument,
    check_arguments,
    infer_all,
)
from meshc.types.resolution.names import definition_named, use
from meshc.types.terms.print import show
from meshc.types.terms.term import ERROR, INT, STRING, UNIT, TCon, TFun, TTuple, Type, prune
lazy from meshc.types.resolution.schedules import check_schedule

START = "Workflow.start"
SCHEDULE = "Workflow.schedule"
_STUB = "Test.stub"
_RUNS = "Workflow.runs"
_COUNT = "Workflow.count"
_FILTERS = ("tags", "state", "failed")

VARIADIC = (START, SCHEDULE)
"""The functions whose further arguments are those of the workflow."""


class _Form(NamedTuple):
    """The arguments of a function: the one at `position` names a definition with `@kind`."""

    kind: str
    position: int
    usage: str
    options: tuple[str, ...] = ()


_FORMS = {
    START: _Form("workflow", 1, '"id", workflow, arguments…', ("priority", "delay", "tags")),
    SCHEDULE: _Form(
        "workflow",
        1,
        '"name", workflow, arguments…, cron: "0 14 * * *"',
        ("cron", "zone", "priority", "tags"),
    ),
    "Workflow.handle": _Form("workflow", 1, '"id", workflow'),
    _RUNS: _Form("workflow", 0, "workflow, limit", (*_FILTERS, "after_id")),
    _COUNT: _Form("workflow", 0, "workflow", _FILTERS),
    _STUB: _Form("step", 0, "step, fake"),
}


def durable_operation(cx: Context, callee: tree.Expr) -> str | None:
    """Return the name of the resolved `callee` if this module has its typing rule, or None."""
    name = library_name(cx.refs.get(callee))
    return name if name in _FORMS else None


def check_durable_operation(
    cx: Context, env: Env, callee: tree.Expr, name: str, arguments: Sequence[Argument]
) -> Type:
    """Check a call of the library function `name`, and return its result type."""
    if name in (_RUNS, _COUNT):
        return _check_search(cx, env, callee, name, arguments)
    form = _FORMS[name]
    if len(arguments) < 2 or (len(arguments) > 2 and name not in VARIADIC):
        _report_count(cx, env, callee, name, arguments)
        return ERROR
    if name != _STUB and _definition(cx, env, arguments[0], "workflow") is not None:
        _report_missing_id(cx, env, name, arguments)
        return ERROR
    if name != _STUB:
        check_argument(cx, env, callee, 0, arguments[0], STRING)
    target = arguments[form.position]
    signature = _check_target(cx, env, name, target)
    if signature is None:
        infer_all(cx, env, arguments)
        return ERROR
    if name == _STUB:
        cx.types[callee] = type_ = TFun((signature, signature), UNIT)
        check_argument(cx, env, callee, 1, arguments[1], signature)
        return type_.result
    params = signature.params if name in VARIADIC else ()
    if name in VARIADIC:
        assert target.node is not None
        errors, keywords = cx.errors, arguments[-1].keywords
        if name == SCHEDULE and not keywords and len(arguments) > 2 + len(params):
            # The surplus argument is probably the expression, so it must not be removed.
            infer_all(cx, env, arguments[2 + len(params) :])
            arguments = arguments[: 2 + len(params)]
        arguments = take_library_options(cx, env, callee, arguments, 2 + len(params), form.options)
        check_arguments(cx, env, target.node, signature, arguments[2:])
        if name == SCHEDULE and cx.errors == errors:
            _check_timing(cx, callee, keywords if callee in cx.typed.timed_calls else ())
    result = UNIT if name == SCHEDULE else TCon("Run", (signature.result,))
    cx.types[callee] = TFun((STRING, signature, *params), result)
    return result


def _check_timing(cx: Context, callee: tree.Expr, keywords: Sequence[tree.FieldInit]) -> None:
    """Report a missing `cron:`, and an invalid literal for that option or for `zone:`."""
    options = {keyword.name: keyword for keyword in keywords}
    if "cron" not in options:
        message, helps = f"`{SCHEDULE}` needs the option `cron:`", [_usage(SCHEDULE)]
        cx.error("E0077", message, callee.span, label="the schedule has no times", helps=helps)
        return
    texts = {k.name: k.value.value for k in keywords if isinstance(k.value, tree.String)}
    check_schedule(cx, options, texts.get("cron", "* * * * *"), texts.get("zone", "UTC"))


def _check_search(
    cx: Context, env: Env, callee: tree.Expr, name: str, arguments: Sequence[Argument]
) -> Type:
    params = (INT,) if name == _RUNS else ()
    result = TCon("List", (TTuple((STRING, TCon("RunStatus"))),)) if name == _RUNS else INT
    arguments = take_library_options(cx, env, callee, arguments, 1, _FORMS[name].options)
    if len(arguments) != 1 + len(params):
        _infer_invalid(cx, env, arguments)
        label = "wrong number of arguments"
        cx.wrong_arity(1 + len(params), len(arguments), callee.span, label, [_usage(name)])
        return result
    signature = _check_target(cx, env, name, arguments[0])
    if params:
        check_argument(cx, env, callee, 1, arguments[1], INT)
    cx.types[callee] = TFun((signature or ERROR, *params), result)
    return result


def _overloads(cx: Context, env: Env, argument: Argument) -> list[Overload]:
    """Return the top-level functions that an argument names."""
    functions = definition_named(cx, env, argument.node) if argument.node is not None else None
    return [*functions.overloads.values()] if isinstance(functions, Functions) else []


def _definition(cx: Context, env: Env, argument: Argument, kind: str) -> Overload | None:
    """Return the function with the decorator `@kind` that an argument names, or None."""
    return next((named for named in _overloads(cx, env, argument) if named.kind == kind), None)


def _check_target(cx: Context, env: Env, name: str, target: Argument) -> TFun | None:
    """Resolve the name of a workflow or step, and return its type, or None after an error."""
    overload, node = _definition(cx, env, target, _FORMS[name].kind), target.node
    if overload is None:
        _report_target(cx, env, name, target)
        return None
    assert isinstance(node, tree.Name | tree.Field)
    cx.typed.durable_names.add(node)
    selected = Functions(overload.ref.name, {overload.ref.arity: overload})
    cx.types[node] = target.type = use(cx, node, selected)
    signature = prune(target.type)
    return signature if isinstance(signature, TFun) else None


def _infer_invalid(cx: Context, env: Env, arguments: Sequence[Argument]) -> None:
    """Infer the arguments of an invalid call. A workflow among them is not a further error."""
    infer_all(cx, env, arguments)
    for node in filter(None, (argument.node for argument in arguments)):
        cx.typed.durable_names.add(node.callee if isinstance(node, tree.Call) else node)


def _usage(name: str) -> str:
    return f"write `{name}({_FORMS[name].usage})`"


def _report_count(
    cx: Context, env: Env, callee: tree.Expr, name: str, arguments: Sequence[Argument]
) -> None:
    _infer_invalid(cx, env, arguments)
    expected = "at least 2" if name in VARIADIC else "2"
    message = f"expected {expected} arguments, found {len(arguments)}"
    cx.error("E0003", message, callee.span, label="wrong number of arguments", helps=[_usage(name)])


def _report_missing_id(cx: Context, env: Env, name: str, arguments: Sequence[Argument]) -> None:
    _infer_invalid(cx, env, arguments)
    subject = "name of the schedule" if name == SCHEDULE else "id of the run"
    message = f"the first argument of `{name}` is the {subject}"
    cx.error("E0076", message, arguments[0].span, label="expected a String", helps=[_usage(name)])


def _report_target(cx: Context, env: Env, name: str, target: Argument) -> None:
    errors, kind = cx.errors, _FORMS[name].kind
    _infer_invalid(cx, env, [target])
    type_ = target.type or ERROR
    function = next(iter(_overloads(cx, env, target)), None)
    if cx.errors != errors or prune(type_) is ERROR:
        return
    label, labels = f"this is a value of type {show(type_)}", []
    help_ = f"{_usage(name)}, with only the name of the {kind}"
    if function is not None:
        first = function.clauses[0]
        label = f"this is {f'a {function.kind}' if function.kind else 'an ordinary function'}"
        labels = [Label(first.name_span, "defined here", function.source)]
        help_ = f"write `@{kind}` before the definition of `{first.name}`"
        if function.kind == "step":
            help_ = f"define a `@workflow` function that calls `{first.name}`, and use its name"
        elif function.kind == "workflow":
            help_ = f"replace the steps that `{first.name}` calls"
    message = f"`{name}` needs the name of a `@{kind}` function"
    cx.error("E0076", message, target.span, label=label, labels=labels, helps=[help_])
