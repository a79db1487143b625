"""Rules for entities that are checked after type inference.

The rules apply to the code that `meshc.types.declarations.reachable_code` can see.
"""

from collections.abc import Iterable
from itertools import pairwise

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import descendants
from meshc.types.constraints.solver import Context
from meshc.types.declarations.call_cycles import shortest_cycle, synchronous_calls
from meshc.types.declarations.reachable_code import Modules, Use, is_ordinary, uses
from meshc.types.durable.views import check_index_placement
from meshc.types.environment.declarations import ServiceInfo
from meshc.types.environment.refs import ClientRef, LibraryRef, SupervisorRef, library_name
from meshrt.library.key_functions import CANCEL_FUNCTION, DELETE_FUNCTION
lazy from meshc.types.durable.changing_calls import (
    check_changes_in_steps,
    check_changing_calls,
    entity_handler,
)
lazy from meshc.types.durable.determinism.effects import is_unrepeatable

_NODE_CLOCKS = ("Monotonic.now_nanos", "Timer.now_ms", "Timer.now_us")
_WAITING_ITERATORS = ("Iter.batch", "Workflow.read")


def check_entities(cx: Context, modules: Modules) -> None:
    """Report the violations in the module."""
    entities = [service for service in cx.world.current.services.values() if service.entity]
    for service in entities:
        _check_members(cx, service)
        _check_clock(cx, service, modules)
        for function in service.definition.functions:
            # `meshc.types.durable.determinism.views` has a stricter rule for `view`.
            if function.name != "view":
                check_never_waits(cx, function, "an entity", modules)
                _note_unrepeatable(cx, service, function, modules)
    check_index_placement(cx)
    _check_turn_operations(cx)
    cyclic = _check_cycles(cx, entities, modules)
    for service in entities:
        check_changing_calls(cx, service, modules, cyclic)
    if "step" in cx.source.text:
        check_changes_in_steps(cx, modules)


def _check_members(cx: Context, service: ServiceInfo) -> None:
    definition = service.definition
    for word, member, advice in (
        ("receive", definition.messages, "use a `cast` handler, with `after:` for a timer"),
        ("terminate", definition.terminate, "the state is stored after every handler; remove it"),
    ):
        if member is not None:
            span = Span(member.span.start, member.span.start + len(word))
            _report_no_process(cx, f"have `{word}`", span, advice)
    for node in descendants(definition):
        if library_name(cx.refs.get(node)) == "Process.link":
            _report_no_process(
                cx, "use `link`", node.span, "let an actor or a service own the link"
            )
    # Type inference reports `self()` in `init` and `upgrade`.
    for node in (node for handler in definition.handlers for node in descendants(handler)):
        if isinstance(node, tree.SelfPid):
            help_ = "`Service.key()` returns the key that addresses this entity"
            _report_no_process(cx, "use `self()`", node.span, help_)
        elif library_name(cx.refs.get(node)) == "Watch.unsubscribe":
            help_ = "an entity has no subscriptions; read a watch once with `Watch.get`"
            _report_no_process(cx, "use `Watch.unsubscribe`", node.span, help_)


def _check_clock(cx: Context, service: ServiceInfo, modules: Modules) -> None:
    """Warn of the first reading of the monotonic clock in the code of an entity."""
    definition = service.definition
    # A view or a watch must not read any clock, which is an error of its own.
    clauses = [function.clause for function in definition.functions if function.name != "view"]
    handlers = [handler for handler in definition.handlers if handler.kind != "watch"]
    for use in uses(
        cx.typed,
        [*clauses, *handlers],
        modules,
        with_values=True,
        enters=is_ordinary,
        enters_services=False,
    ):
        if (name := library_name(use.ref)) in _NODE_CLOCKS:
            cx.error_along(
                "W0016",
                f"entity `{service.name}` reads `{name}`, which restarts with the node",
                use.labels("a later turn may run on a node with another clock"),
                helps=["use `DateTime.to_unix_ms(DateTime.utc_now())`"],
                warning=True,
            )
            return


def _report_no_process(cx: Context, action: str, span: Span, help_: str) -> None:
    label = "an entity is not a process"
    cx.error("E0056", f"an entity cannot {action}", span, label=label, helps=[help_])


# ---------------------------------------------------------------- `init` and `upgrade`


def check_never_waits(
    cx: Context, function: tree.FunctionDef, owner: str, modules: Modules
) -> None:
    """Report the first operation of a clause that may wait. `owner` describes its service."""
    # A state cannot hold a function, so these functions mention one only to call it.
    for use in uses(cx.typed, [function.clause], modules, with_values=True):
        if _may_wait(cx, use):
            label, advice = "this may wait", "move this into a handler"
            if isinstance(use.node, tree.PythonCode):
                advice += ", or declare a quick Python function with `:here`"
            elif (handler := entity_handler(cx, use.ref)) and handler.kind == "cast":
                label = "this waits until the cast or its timer is stored"
                advice = "send the cast or set the timer in a handler"
            cx.error_along(
                "E0058",
                f"`{function.name}` of {owner} cannot wait",
                use.labels(label),
                helps=[f"`{function.name}` may only compute the state; {advice}"],
            )
            return


def _note_unrepeatable(
    cx: Context, service: ServiceInfo, function: tree.FunctionDef, modules: Modules
) -> None:
    assert service.entity is not None
    reached = uses(cx.typed, [function.clause], modules, with_values=True)
    if any(is_unrepeatable(cx.world, use) for use in reached):
        service.entity.unrepeatable += (function.name,)


def _may_wait(cx: Context, use: Use) -> bool:
    node, ref = use.node, use.ref
    if isinstance(ref, ClientRef) and not ref.is_watch:
        service = cx.world.service(ref)
        handler = service.clients[ref.name].handler
        return service.entity is not None or handler is None or handler.kind == "call"
    if isinstance(node, tree.PythonCode):
        return "here" not in node.options
    if isinstance(ref, LibraryRef):
        return ref.function.suspends or ref.function.name in _WAITING_ITERATORS
    return isinstance(ref, SupervisorRef)


# ---------------------------------------------------------------- operations of a turn


def _check_turn_operations(cx: Context) -> None:
    """Report operations on the current entity or key in code that cannot run in its handlers."""
    if not ("Entity" in cx.source.text or "Service" in cx.source.text or cx.typed.timed_calls):
        return
    for item in cx.scope.tree.items:
        if isinstance(item, tree.ServiceDef) and item.is_entity:
            _check_operations(cx, item.functions, None)
            _check_operations(cx, item.handlers, item.name)
        elif isinstance(item, tree.ServiceDef) and item.sharded:
            # `init` and `resume` run in the key's process, so they can set its timers.
            starts = [f for f in item.functions if f.name in ("init", "resume")]
            _check_operations(cx, starts, item.name, may_delete=False)
            _check_operations(cx, filter(None, (*item.handlers, item.messages)), item.name)
            others = (*(f for f in item.functions if f not in starts), item.terminate)
            _check_operations(cx, filter(None, others), None)
        elif isinstance(item, tree.ServiceDef | tree.ActorDef | tree.SupervisorDef) or (
            isinstance(item, tree.FunctionDef) and item.name == "main" and not item.clause.params
        ):
            _check_operations(cx, [item], None)


def _check_operations(
    cx: Context, roots: Iterable[tree.Node], owner: str | None, *, may_delete: bool = True
) -> None:
    """Check code that runs for a key of the service `owner`, or for no key if that is None."""
    forbidden = (
        *(() if owner else (CANCEL_FUNCTION,)),
        *(() if owner and may_delete else (DELETE_FUNCTION,)),
    )
    for node in (node for root in roots for node in descendants(root)):
        ref = cx.refs.get(node)
        if isinstance(ref, LibraryRef) and ref.function.name in forbidden:
            cx.error(
                "E0059",
                f"`{ref.function.name}` is allowed only in a handler of a sharded service or an "
                "entity",
                node.span,
                label="this is not in such a handler",
                helps=["add a handler that does this, and call it"],
            )
        if not isinstance(node, tree.Call) or node.callee not in cx.typed.timed_calls:
            continue
        ref = cx.refs[node.callee]
        if not isinstance(ref, ClientRef):
            continue
        for keyword in node.keywords:
            if keyword.name == "timer" and (ref.module, ref.service) != (cx.scope.name, owner):
                cx.error(
                    "E0059",
                    f"`timer:` is allowed only in a handler of `{ref.service}`",
                    keyword.name_span,
                    label="a key can name only its own timers",
                    helps=[f"remove `timer:`, or set the timer in a handler of `{ref.service}`"],
                )


# ---------------------------------------------------------------- call cycles


def _check_cycles(
    cx: Context, entities: list[ServiceInfo], modules: Modules
) -> set[tuple[str, str]]:
    """Report each cycle of calls once, and return the caller and the callee of its steps."""
    reported: set[tuple[str, str]] = set()
    calls = synchronous_calls(modules, [service.definition for service in entities])
    for name in calls:
        cycle = shortest_cycle(name, calls[name], calls)
        if cycle is not None:
            labels = [
                label
                for caller, callee in pairwise(cycle)
                for label in _waiting_labels(caller, calls[caller][callee][0])
            ]
            cx.error_along(
                "E0060",
                f"entities call each other in a cycle: {' -> '.join(cycle)}"
                if len(cycle) > 2
                else f"entity `{name}` calls itself",
                labels,
                notes=["an entity handles one request at a time, so these calls can deadlock"],
                helps=["replace one of the calls with a cast, which does not wait for a reply"],
            )
            del calls[name][cycle[1]]
            reported.update(pairwise(cycle))
    return reported


def _waiting_labels(caller: str, call: Use) -> list[Label]:
    assert isinstance(call.ref, ClientRef)
    return call.labels(f"`{caller}` waits for `{call.ref.service}.{call.ref.name}` here")
