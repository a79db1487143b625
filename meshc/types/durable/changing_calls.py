"""The checks of requests that change an entity, from a handler (E0061, W0019) or a step (W0011).

The error E0061 needs evidence of a change (`declarations.handler_results`). The warning W0019
assumes a change, unless `declarations.kept_state` traces each result back to the handler's state.
"""

from collections.abc import Iterable, Iterator, Sequence

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.branching import branch_blocks
from meshc.syntax.tail_calls import final_statements
from meshc.syntax.walk import descendants
from meshc.types.constraints.solver import Context
from meshc.types.declarations.handler_results import find_new_state
from meshc.types.declarations.kept_state import changing_results
from meshc.types.declarations.reachable_code import Modules, Use, is_ordinary, uses
from meshc.types.durable.step_requests import StepRequests
from meshc.types.environment.declarations import ServiceInfo
from meshc.types.environment.refs import ClientRef, LibraryRef, Ref, library_name
from meshc.types.typed import TypedModule
from meshrt.library.key_functions import CANCEL_FUNCTION, DELETE_FUNCTION

_EFFECTS = {
    DELETE_FUNCTION: "deletes the entity",
    CANCEL_FUNCTION: "cancels a timer",
    "Group.publish": "publishes a message",
    "Workflow.start": "starts a run",
    "Workflow.signal": "sends a signal",
    "Workflow.schedule": "stores a schedule",
    "Workflow.unschedule": "removes a schedule",
    "Workflow.cancel": "cancels a run",
    "Workflow.resume": "resumes a run",
}
_BRANCHES = tree.Branching | tree.Loop | tree.Try | tree.Closure | tree.FunctionDef


def check_changing_calls(
    cx: Context, service: ServiceInfo, modules: Modules, cyclic: set[tuple[str, str]]
) -> None:
    """Report the calls without `id:` that evidently change an entity, except those in `cyclic`.

    Also warn of each handler that changes both its own state and, with an `id:`, another entity.
    `init` and `upgrade` need no check, because they cannot call an entity at all.
    """
    # A handler cannot store or return a function, so it mentions one only to have it run. A job
    # is repeated together with the handler that starts it.
    handlers = [handler for handler in service.definition.handlers if handler.kind != "watch"]
    reached = [*uses(cx.typed, handlers, modules, with_values=True)]
    if any(_calls_with_id(cx, reached)):
        for caller in handlers:
            _check_two_commits(cx, service, caller, modules, cyclic)
    for use in _without_id(reached):
        ref = use.ref
        handler = entity_handler(cx, ref)
        if handler is None or handler.kind != "call":
            continue
        assert isinstance(ref, ClientRef)
        if ref.module == cx.scope.name and (service.name, ref.service) in cyclic:
            continue
        change = _find_change(cx, modules, ref)
        if change is None:
            continue
        callee = f"`{ref.service}.{ref.name}`"
        labels = use.labels("this call has no `id:`")
        cx.error_along(
            "E0061",
            f"a handler of `{service.name}` changes another entity by calling {callee}",
            [*labels, change],
            notes=["a handler can run more than once, and each run would repeat the change"],
            helps=[
                f"make {callee} a cast, which takes effect exactly once; if you need the reply, "
                "use a workflow, or pass an `id:` that is the same in every run of this handler"
            ],
        )


def _check_two_commits(
    cx: Context,
    service: ServiceInfo,
    handler: tree.Handler,
    modules: Modules,
    cyclic: set[tuple[str, str]],
) -> None:
    """Warn of the first call that may change an entity in a turn that changes its own state.

    A call without an `id:` needs no warning, because the callee refuses to make a change.
    """
    reached = [*uses(cx.typed, [handler], modules, with_values=True)]
    own = [
        (node, Label(node.span, f"`{handler.name}` changes its own state here", cx.source))
        for node in changing_results(modules, cx.typed, handler)
    ]
    own += [
        (_start_of(use), use.labels(f"`{handler.name}` deletes its own entity here")[-1])
        for use in reached
        if library_name(use.ref) == DELETE_FUNCTION
    ]
    for use, ref in _calls_with_id(cx, reached) if own else ():
        if ref.module == cx.scope.name and (service.name, ref.service) in cyclic:
            continue
        # The search enters a function only from its first call.
        starts = [_start_of(use)]
        if use.path and (function := cx.typed.target(starts[0])) is not None:
            starts += (node for node in descendants(handler) if cx.typed.target(node) == function)
        labels = [
            label
            for node, label in own
            if not all(_excludes(handler, node, start) for start in starts)
        ]
        if labels and _may_change(cx, modules, ref, set()):
            callee = f"`{ref.service}.{ref.name}`"
            cx.error_along(
                "W0019",
                f"a handler of `{service.name}` changes its own state, and another entity by "
                f"calling {callee}",
                [*use.labels("this call is committed by itself"), labels[0]],
                notes=[
                    "a crash, a timeout or a panic after the call keeps the change of "
                    f"`{ref.service}`, and loses that of `{service.name}`"
                ],
                helps=[
                    f"make {callee} a cast, which is committed together with the new state; if "
                    "you need the reply, make both changes from a workflow"
                ],
                warning=True,
            )
            return


def _start_of(use: Use) -> tree.Node:
    """Return the node of the searched body that leads to `use`."""
    return use.path[0].node if use.path else use.node


def _excludes(handler: tree.Handler, first: tree.Node, second: tree.Node) -> bool:
    """Return whether branches or a `return` keep a run of `handler` from reaching both nodes."""
    first, second = sorted((first, second), key=lambda node: node.span.start)
    for node in descendants(handler.body):
        if not _contains(node, first):
            continue
        if isinstance(node, tree.Loop | tree.Closure | tree.FunctionDef):
            return False
        if isinstance(node, tree.Branching):
            blocks = [block for block in branch_blocks(node) if block is not None]
            if sum(_contains(block, first) != _contains(block, second) for block in blocks) == 2:
                return True
        elif (
            isinstance(node, tree.Block | tree.Return)
            and not _contains(node, second)
            and all(isinstance(last, tree.Return) for last in final_statements(node))
        ):
            return True
    return False


def _contains(outer: tree.Node, node: tree.Node) -> bool:
    return outer.span.start <= node.span.start < outer.span.end


def _may_change(cx: Context, modules: Modules, ref: ClientRef, seen: set[tree.Handler]) -> bool:
    """Return whether a call of `ref` may change any entity. `seen` has the handlers visited."""
    module, handler = _definition_of(modules, ref)
    if handler in seen:
        return False
    seen.add(handler)
    reached = [*uses(module, [handler], modules, with_values=True)]
    return (
        any(changing_results(modules, module, handler))
        or any(_effect_of(cx, use) for use in reached)
        or any(_may_change(cx, modules, callee, seen) for _, callee in _calls_with_id(cx, reached))
    )


def check_changes_in_steps(cx: Context, modules: Modules) -> None:
    """Warn of the requests without `id:` whose effect a repeated step would repeat.

    `Workflow.start` and `Workflow.cancel` need no `id:`, because they are idempotent.
    """
    for overload in cx.world.current.overloads():
        if overload.kind == "step":
            clauses = [definition.clause for definition in overload.clauses]
            # A step that this one calls has its own warnings.
            reached = [*uses(cx.typed, clauses, modules, with_values=True, enters=is_ordinary)]
            requests = StepRequests(cx, modules, clauses, reached)
            for use in _without_id(reached):
                _check_request_of_step(cx, overload.ref.name, use, modules, requests)


def _check_request_of_step(
    cx: Context, step: str, use: Use, modules: Modules, requests: StepRequests
) -> None:
    ref, change = use.ref, None
    notes = ["a step can run more than once, and each run would repeat the change"]
    if library_name(ref) in ("Workflow.signal", "Workflow.try_signal"):
        kind, effect = "call", "sends a signal"
    elif (handler := entity_handler(cx, ref)) is not None:
        assert isinstance(ref, ClientRef)
        kind, effect = handler.kind, f"changes an entity by calling `{ref.service}.{ref.name}`"
        if kind == "call" and (change := _find_change(cx, modules, ref)) is None:
            return
        notes.append("the body can use an entity, but a `@sharded` service needs a step (E0082)")
    else:
        return
    if requests.identifies_attempt(use):
        return
    if requests.has_same_arguments(use):
        label = f"this {kind} has no `id:`"
        remedy = "`id: Workflow.idempotency_key(name)`, with a different name for each call"
    else:
        label = f"each attempt repeats this {kind}, possibly with other arguments"
        remedy = (
            "`Workflow.attempt_number()` in an argument, and let the receiver discard the changes "
            "of earlier attempts"
        )
    labels = use.labels(label)
    cx.error_along(
        "W0011",
        f"the step `{step}` {effect}",
        [*labels, change] if change else labels,
        notes=notes,
        helps=[
            f"move the {kind} into the body of the workflow, where it takes effect exactly once, "
            f"or pass {remedy}"
        ],
        warning=True,
    )


def _marked(reached: Iterable[Use]) -> Iterator[tuple[Use, bool]]:
    """Yield each use in `reached`, and whether it is the callee of a request that has an `id:`."""
    with_id: set[tree.Node] = set()
    for use in reached:
        node = use.node
        if isinstance(node, tree.Call | tree.Pipe) and node.callee in use.module.timed_calls:
            with_id.update(node.callee for keyword in node.keywords if keyword.name == "id")
        yield use, node in with_id


def _without_id(reached: Iterable[Use]) -> Iterator[Use]:
    return (use for use, has_id in _marked(reached) if not has_id)


def _calls_with_id(cx: Context, reached: Iterable[Use]) -> Iterator[tuple[Use, ClientRef]]:
    """Yield each call of an entity that has an `id:`, with its client function."""
    for use, has_id in _marked(reached):
        if has_id and (handler := entity_handler(cx, use.ref)) and handler.kind == "call":
            assert isinstance(use.ref, ClientRef)
            yield use, use.ref


def entity_handler(cx: Context, ref: Ref | None) -> tree.Handler | None:
    """Return the handler if `ref` is the client function of an entity's handler."""
    if not isinstance(ref, ClientRef) or ref.is_watch:
        return None
    service = cx.world.service(ref)
    return service.clients[ref.name].handler if service.entity else None


def _definition_of(modules: Modules, ref: ClientRef) -> tuple[TypedModule, tree.Handler]:
    module = modules[ref.module]
    # In an incremental build, `cx.world` has the handlers of other modules without their bodies.
    handler = module.interface.services[ref.service].clients[ref.name].handler
    assert handler is not None
    return module, handler


def _effect_of(cx: Context, use: Use) -> str | None:
    """Return the change other than a new state that `use` makes in a handler, or None."""
    if isinstance(use.ref, LibraryRef):
        return _EFFECTS.get(use.ref.function.name)
    callee = entity_handler(cx, use.ref)
    return "sends a cast" if callee is not None and callee.kind == "cast" else None


def _find_change(cx: Context, modules: Modules, ref: ClientRef) -> Label | None:
    """Return a label for the evidence that the handler of `ref` changes its entity, or None."""
    module, handler = _definition_of(modules, ref)
    for use in uses(module, [handler.body], modules, enters=_is_unconditional):
        if (effect := _effect_of(cx, use)) is not None:
            return Label(use.node.span, f"`{handler.name}` {effect} here", use.module.source)
    return find_new_state(modules, module, handler)


def _is_unconditional(clauses: Sequence[tree.FunctionDef]) -> bool:
    """Return whether a function has no branches, which a handler that only reads might avoid."""
    return len(clauses) == 1 and not any(
        isinstance(node, _BRANCHES) or (isinstance(node, tree.Binary) and node.op in ("and", "or"))
        for node in descendants(clauses[0].clause)
    )
