"""Rules for workflows, steps and signals that are checked after type inference."""

from meshc.diagnostics.diagnostic import Label
from meshc.modules.naming import stored_name_of
from meshc.syntax import tree
from meshc.syntax.branching import branch_blocks
from meshc.syntax.tail_calls import final_statements, results_of, tail_callees
from meshc.syntax.walk import descendants
from meshc.types.constraints.origins import overload_of
from meshc.types.constraints.solver import Context
from meshc.types.environment.functions import Functions, Overload
from meshc.types.environment.refs import FunctionRef, library_name, target_of
from meshc.types.resolution.sendable import data_help, find_unstorable
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    ERROR,
    NEVER,
    UNIT,
    TCon,
    TFun,
    Type,
    built_in_name,
    children,
    free_variables,
    monotype,
)
from meshc.types.typed import DurableFunction, SignalDeclaration
lazy from meshc.types.durable.options import check_options
lazy from meshc.types.resolution.stored_types import Declared, check_stored

_STORED = "a run stores its arguments, results and signals; use plain data, such as a key or a name"


def check_workflows(cx: Context) -> None:
    """Report the violations in the module, and record its workflows, steps and signals.

    All types of the module must be resolved.
    """
    # An earlier error may be the reason why a type is unknown.
    has_all_types = not cx.errors
    for functions in cx.world.current.functions.values():
        for overload in functions.overloads.values():
            _check_later_clauses(cx, overload)
            if overload.kind and _check_definition(cx, functions, overload):
                _declare(cx, overload, has_all_types=has_all_types)
    for function in cx.typed.nested.values():
        for definition in function.clauses:
            help_ = "move the function to the top level of the module"
            _report_decorator(cx, definition, "a local function", help_)
    _check_uses(cx)
    for kind in "Signal", "Stream":
        if kind in cx.source.text or "Workflow" in cx.source.text:
            _check_values(cx, kind)


# ---------------------------------------------------------------- definitions


def _report_decorator(cx: Context, definition: tree.FunctionDef, target: str, help_: str) -> None:
    """Report the `@workflow` or `@step` of `definition`, if it has one."""
    decorator = definition.durable
    if decorator is not None:
        message = f"`@{decorator.kind}` is not allowed on {target}"
        cx.error("E0074", message, decorator.span, label="not allowed here", helps=[help_])


def _check_later_clauses(cx: Context, overload: Overload) -> None:
    for definition in overload.clauses[1:]:
        help_ = "write it only before the first clause, where it applies to all of them"
        _report_decorator(cx, definition, f"a later clause of `{definition.name}`", help_)


def _check_definition(cx: Context, functions: Functions, overload: Overload) -> bool:
    """Report a function that cannot be a workflow or a step, and return whether it can."""
    first = overload.clauses[0]
    namesake = next(other for other in functions.overloads.values() if other.kind)
    if (first.name, overload.ref.arity) == ("main", 0):
        help_ = "give the function another name, and start a workflow with `Workflow.start`"
        _report_decorator(cx, first, "`main`", help_)
    elif first.type_params:
        help_ = "the store records the types of a call; replace each type parameter with a type"
        _report_decorator(cx, first, "a generic function", help_)
    elif namesake is not overload:
        cx.error(
            "E0074",
            f"only one overload of `{first.name}` can be a workflow or a step",
            first.name_span,
            label="the name alone must identify it",
            labels=[Label(namesake.clauses[0].name_span, "the other overload")],
            helps=["rename one of them"],
        )
    else:
        return True
    return False


def _declare(cx: Context, overload: Overload, *, has_all_types: bool) -> None:
    """Check the options and types of a workflow or step, and add it to the typed module."""
    first = overload.clauses[0]
    type_ = monotype(overload.type)
    assert first.durable is not None
    types = type_.params if isinstance(type_, TFun) else ()
    options = check_options(cx, first.durable, first.clause.params, types)
    if not isinstance(type_, TFun):
        return
    if "cron" in options and not _check_scheduled_parameters(cx, first, type_):
        return
    if has_all_types or not free_variables([type_]):
        _check_stored_types(cx, first, type_)
    name = stored_name_of(cx.scope.name, first)
    functions = cx.typed.workflows if overload.kind == "workflow" else cx.typed.steps
    functions.append(DurableFunction(overload.ref, name, type_, options, first))


def _check_scheduled_parameters(cx: Context, first: tree.FunctionDef, type_: TFun) -> bool:
    """Report a scheduled workflow unless it takes one DateTime, and return whether it does."""
    if type_.params in ((TCon("DateTime"),), (ERROR,)):
        return True
    params = first.clause.params
    cx.error(
        "E0077",
        f"the scheduled workflow `{first.name}` must take one `DateTime`",
        params[-1].span if params else first.name_span,
        label="the only argument of a scheduled run is the time at which it is due",
        helps=[f"write `fn {first.name}(due :: DateTime)`"],
    )
    return False


def _check_stored_types(cx: Context, first: tree.FunctionDef, type_: TFun) -> None:
    are_valid = True
    for param, part in zip(first.clause.params, type_.params, strict=True):
        form = f"{getattr(param.pattern, 'name', '_')} :: {{}}"
        subject = f"a parameter of `{first.name}`"
        are_valid &= check_stored(cx, "E0075", Declared(subject, part, param.span, form), _STORED)
    # An unknown result often follows from an unknown parameter.
    if are_valid or not free_variables([type_.result]):
        span = first.name_span if first.result is None else first.result.span
        subject, form = f"the result of `{first.name}`", f"fn {first.name}(…) -> {{}}"
        check_stored(cx, "E0075", Declared(subject, type_.result, span, form), _STORED)


# ---------------------------------------------------------------- uses of workflows


def _check_uses(cx: Context) -> None:
    """Report each use of a workflow that would run its body without a journal."""
    allowed: set[tree.Node] = {*cx.typed.durable_names}
    for overload in cx.world.current.overloads():
        for definition in overload.clauses if overload.kind == "workflow" else ():
            callees = _result_callees(cx, definition.clause.body)
            allowed.update(node for node in callees if cx.refs.get(node) == overload.ref)
    for node, ref in cx.refs.items():
        used = overload_of(cx.world, ref) if ref.__class__ is FunctionRef else None
        if used is not None and used.kind == "workflow" and node not in allowed:
            _report_use(cx, node, used)


def _result_callees(cx: Context, body: tree.Block) -> set[tree.Node]:
    """Return the callees of the tail calls whose result is the result of `body`."""
    callees: set[tree.Node] = {*tail_callees(body)}
    # An `if` without `else` yields `()`, which equals the result of a call only for that type.
    stack: list[tree.Node] = [node for node in results_of(body) if isinstance(node, tree.Branching)]
    while stack:
        node = stack.pop()
        if isinstance(node, tree.Branching):
            for branch in filter(None, branch_blocks(node)):
                stack += final_statements(branch)
        elif isinstance(node, tree.Call | tree.Pipe) and not _is_unit(cx, node):
            callees.discard(node.callee)
    return callees


def _is_unit(cx: Context, node: tree.Node) -> bool:
    return cx.types.get(node, UNIT) in (UNIT, NEVER, ERROR)


def _report_use(cx: Context, node: tree.Node, workflow: Overload) -> None:
    name = cx.source.text[slice(*node.span)]
    arguments = ", …" if workflow.ref.arity else ""
    helps = [f'start a run with `Workflow.start("id", {name}{arguments})`']
    if workflow.ref.module == cx.scope.name and any(
        clause.span.start <= node.span.start < clause.span.end for clause in workflow.clauses
    ):
        helps.append("a workflow can call itself only to return that result, and not in a loop")
    cx.error(
        "E0076",
        f"workflow `{workflow.ref.name}` cannot be used as a function",
        node.span,
        label="a plain call would not be durable",
        helps=helps,
    )


# ---------------------------------------------------------------- signals and streams


def _check_values(cx: Context, kind: str) -> None:
    """Check each call that returns a `Signal` or a `Stream`. Record the calls of `Signal.of`."""
    calls: list[tuple[tree.Call | tree.Pipe, Type]] = []
    for node in descendants(cx.scope.tree):
        if isinstance(node, tree.Call | tree.Pipe) and built_in_name(cx.types.get(node)) == kind:
            calls.append((node, children(cx.types[node])[0]))
    reported: set[Type] = set()
    for node, payload in sorted(calls, key=lambda call: call[0].span):
        problem = find_unstorable(cx.world, payload)
        if problem is not None and payload not in reported:
            reported.add(payload)
            message = (
                f"the value of a {kind.lower()} cannot be stored, because it contains {problem}"
            )
            label = f"this has type {kind}<{show(payload)}>"
            helps = [_STORED, *data_help(cx.world, payload)]
            cx.error("E0075", message, node.span, label=label, helps=helps)
        is_declaration = library_name(target_of(cx.refs.get(node.callee))) == "Signal.of"
        match node.args:
            case (tree.String(value=text),) if is_declaration and not free_variables([payload]):
                cx.typed.signals.append(SignalDeclaration(text, payload, node.span))
