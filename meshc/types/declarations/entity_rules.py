"""Rules for entities that are checked after type inference.

The rules follow direct calls, and the functions that the standard library calls back in the same
process. The search for cycles cannot see other function values, dynamic dispatch or other
processes.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Iterator, Mapping
from itertools import pairwise
from typing import NamedTuple

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import children, descendants
from meshc.types.constraints.solver import Context
from meshc.types.environment.declarations import ServiceInfo
from meshc.types.environment.refs import (
    ClientRef,
    FunctionRef,
    LibraryRef,
    MethodRef,
    Ref,
    SupervisorRef,
)
from meshc.types.typed import TypedModule

_TURN_FUNCTIONS = ("Entity.delete", "Entity.cancel")
# The library modules that run their callbacks in the calling process. "" is the prelude.
_CALLING_MODULES = ("", "Iter", "List", "Map", "Set", "Range", "Option", "Result")


class _Use(NamedTuple):
    """A node that some code runs. `path` has a label for each function call that leads to it."""

    node: tree.Node
    ref: Ref | None
    module: TypedModule
    path: tuple[Label, ...]


def check_entities(cx: Context, others: Mapping[str, TypedModule]) -> None:
    """Report the violations in the module. `others` are the modules that were checked earlier."""
    modules = {**others, cx.scope.name: cx.typed}
    entities = [service for service in cx.world.own.services.values() if service.entity]
    for service in entities:
        _check_members(cx, service)
        _check_stored_name(cx, service)
        for function in service.definition.functions:
            _check_never_waits(cx, function, modules)
    _check_turn_operations(cx)
    _check_cycles(cx, entities, modules)


def _check_members(cx: Context, service: ServiceInfo) -> None:
    definition = service.definition
    for word, member, advice in (
        ("receive", definition.messages, "use a `cast` handler, with `after:` for a timer"),
        ("terminate", definition.terminate, "the state is stored after every handler; remove it"),
    ):
        if member is not None:
            span = Span(member.span.start, member.span.start + len(word))
            label = "an entity is not a process"
            cx.error("E0056", f"an entity cannot have `{word}`", span, label=label, helps=[advice])
    for node in descendants(definition):
        if isinstance(node, tree.Link):
            help_ = "let an actor or a service own the link"
            label = "an entity is not a process"
            cx.error("E0056", "an entity cannot use `link`", node.span, label=label, helps=[help_])
    # Type inference reports `self()` in `init` and `upgrade`.
    for node in (node for handler in definition.handlers for node in descendants(handler)):
        if isinstance(node, tree.SelfPid):
            cx.error(
                "E0056",
                "an entity cannot use `self()`",
                node.span,
                label="an entity is not a process",
                helps=["`Entity.key()` returns the key that addresses this entity"],
            )


def _check_stored_name(cx: Context, service: ServiceInfo) -> None:
    assert service.entity is not None
    name = service.entity.stored_name
    for module in (*cx.world.others.values(), cx.world.own):
        for other in module.services.values():
            if other is service:
                return
            if other.entity is not None and other.entity.stored_name == name:
                cx.error(
                    "E0056",
                    f"two entities have the stored name `{name}`",
                    service.definition.name_span,
                    label=f"this entity would share its states with `{module.name}.{other.name}`",
                    helps=['give one of them another stored name: `@entity("Other.Name")`'],
                )
                return


# ---------------------------------------------------------------- reachable code


def _target(module: TypedModule, node: tree.Node) -> Ref | None:
    ref = module.refs.get(node)
    if isinstance(node, tree.Try):
        ref = module.conversions.get(node)
    return ref.target if isinstance(ref, MethodRef) else ref


def _uses(
    cx: Context,
    roots: Iterable[tree.Node],
    modules: Mapping[str, TypedModule],
    *,
    with_values: bool = False,
) -> Iterator[_Use]:
    """Yield the nodes that `roots` run in their own process, nearest first.

    If `with_values` is true, assume that they call every function that they mention.
    """
    seen: set[FunctionRef] = set()
    pending: deque[tuple[tree.Node, TypedModule, tuple[Label, ...]]]
    pending = deque((root, cx.typed, ()) for root in roots)
    while pending:
        root, module, path = pending.popleft()
        for node in descendants(root) if with_values else _executed(module, root):
            ref = _target(module, node)
            yield _Use(node, ref, module, path)
            if isinstance(ref, FunctionRef) and ref not in seen and ref.module in modules:
                seen.add(ref)
                owner = modules[ref.module]
                overload = owner.interface.methods.get((ref.name, ref.arity))
                overload = overload or owner.interface.functions[ref.name].overloads[ref.arity]
                step = Label(node.span, f"this calls `{ref.name}`", module.source)
                pending += [(each.clause, owner, (*path, step)) for each in overload.clauses]


def _executed(module: TypedModule, root: tree.Node) -> Iterator[tree.Node]:
    """Yield the descendants of `root`, without the function values that may run elsewhere."""
    called: set[tree.Node] = set()
    # The local functions that have not been called so far.
    local: dict[str, list[tree.Node]] = {}
    stack = [root]
    while stack:
        node = stack.pop()
        if isinstance(node, tree.Pipe):
            called.add(node.right)
        elif isinstance(node, tree.Call):
            called.add(node.callee)
            ref = _target(module, node.callee)
            if isinstance(ref, LibraryRef) and _runs_callbacks_here(ref):
                called.update(node.args)
        elif isinstance(node, tree.FunctionDef):
            local.setdefault(node.name, []).append(node.clause)
        elif isinstance(node, tree.Let) and isinstance(node.pattern, tree.PName):
            local[node.pattern.name] = [node.value] if _is_function(module, node.value) else []
        elif isinstance(node, tree.Name) and node in called:
            bodies = local.pop(node.name, [])
            called.update(bodies)
            stack += bodies
        if node in called or not _is_function(module, node):
            yield node
            stack.extend(reversed(children(node)))


def _is_function(module: TypedModule, node: tree.Node) -> bool:
    return isinstance(node, tree.Closure | tree.FunctionDef) or (
        isinstance(node, tree.Name | tree.Field)
        and isinstance(module.refs.get(node), FunctionRef | ClientRef | LibraryRef)
    )


def _runs_callbacks_here(ref: LibraryRef) -> bool:
    owner, _, name = ref.function.name.rpartition(".")
    return name == "attempt" or owner in _CALLING_MODULES


# ---------------------------------------------------------------- `init` and `upgrade`


def _check_never_waits(
    cx: Context, function: tree.FunctionDef, modules: Mapping[str, TypedModule]
) -> None:
    # A state cannot hold a function, so these functions mention one only to call it.
    for use in _uses(cx, [function.clause], modules, with_values=True):
        if _may_wait(cx, use):
            first, *rest = (*use.path, Label(use.node.span, "this may wait", use.module.source))
            cx.error(
                "E0058",
                f"`{function.name}` of an entity cannot wait",
                first.span,
                label=first.text,
                labels=rest,
                helps=[f"`{function.name}` may only compute the state; move this into a handler"],
            )
            return


def _may_wait(cx: Context, use: _Use) -> bool:
    node, ref = use.node, use.ref
    if isinstance(ref, ClientRef):
        service = cx.world.service(ref)
        handler = service.clients[ref.name].handler
        return service.entity is not None or handler is None or handler.kind == "call"
    if isinstance(node, tree.PythonCode):
        return "here" not in node.options
    return isinstance(ref, SupervisorRef) or (isinstance(ref, LibraryRef) and ref.function.suspends)


# ---------------------------------------------------------------- operations of a turn


def _check_turn_operations(cx: Context) -> None:
    """Report operations on the current entity in code that cannot run in its handlers."""
    if "Entity" not in cx.source.text and not cx.typed.timed_calls:
        return
    for item in cx.scope.tree.items:
        if isinstance(item, tree.ServiceDef) and item.is_entity:
            _check_operations(cx, item.functions, None)
            _check_operations(cx, item.handlers, item.name)
        elif isinstance(item, tree.ServiceDef | tree.ActorDef | tree.SupervisorDef) or (
            isinstance(item, tree.FunctionDef) and item.name == "main" and not item.clause.params
        ):
            _check_operations(cx, [item], None)


def _check_operations(cx: Context, roots: Iterable[tree.Node], entity: str | None) -> None:
    """Check code that runs in the handlers of `entity`, or outside all handlers if it is None."""
    for node in (node for root in roots for node in descendants(root)):
        ref = cx.refs.get(node)
        if entity is None and isinstance(ref, LibraryRef) and ref.function.name in _TURN_FUNCTIONS:
            cx.error(
                "E0059",
                f"`{ref.function.name}` is allowed only in a handler of an entity",
                node.span,
                label="there is no current entity here",
                helps=["add a handler that does this, and call it"],
            )
        if not isinstance(node, tree.Call) or node.callee not in cx.typed.timed_calls:
            continue
        ref = cx.refs[node.callee]
        assert isinstance(ref, ClientRef)
        for keyword in node.keywords:
            if keyword.name == "timer" and (ref.module, ref.service) != (cx.scope.name, entity):
                cx.error(
                    "E0059",
                    f"`timer:` is allowed only in a handler of `{ref.service}`",
                    keyword.name_span,
                    label="an entity can name only its own timers",
                    helps=[f"remove `timer:`, or set the timer in a handler of `{ref.service}`"],
                )


# ---------------------------------------------------------------- call cycles


def _check_cycles(
    cx: Context, entities: list[ServiceInfo], modules: Mapping[str, TypedModule]
) -> None:
    """Report each cycle of calls once. Imports are acyclic, so a cycle lies within one module."""
    own = {cx.scope.name: modules[cx.scope.name]}
    calls: dict[str, dict[str, list[Label]]] = {service.name: {} for service in entities}
    for service in entities:
        for use in _uses(cx, service.definition.handlers, own):
            ref = use.ref
            if isinstance(ref, ClientRef) and ref.module in own and ref.service in calls:
                handler = cx.world.service(ref).clients[ref.name].handler
                if handler is not None and handler.kind == "call":
                    text = f"`{service.name}` waits for `{ref.service}.{ref.name}` here"
                    steps = [*use.path, Label(use.node.span, text)]
                    calls[service.name].setdefault(ref.service, steps)
    for name in list(calls):
        cycle = _shortest_cycle(name, calls)
        if cycle is not None:
            first, *rest = (step for a, b in pairwise(cycle) for step in calls[a][b])
            cx.error(
                "E0060",
                f"entities call each other in a cycle: {' -> '.join(cycle)}"
                if len(cycle) > 2
                else f"entity `{name}` calls itself",
                first.span,
                label=first.text,
                labels=rest,
                notes=["an entity handles one request at a time, so these calls can deadlock"],
                helps=["replace one of the calls with a cast, which does not wait for a reply"],
            )
            del calls[name][cycle[1]]


def _shortest_cycle(start: str, calls: Mapping[str, Iterable[str]]) -> list[str] | None:
    seen: set[str] = set()
    paths = deque([[start]])
    while paths:
        path = paths.popleft()
        for callee in calls[path[-1]]:
            if callee == start:
                return [*path, start]
            if callee not in seen:
                seen.add(callee)
                paths.append([*path, callee])
    return None
