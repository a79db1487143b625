"""Initialization order check for top-level `let` bindings (E0004).

Top-level bindings are evaluated in source order, before `main`. An initializer can use earlier
bindings and call any function, but it must not reach a binding that is still uninitialized. The
modules of an import cycle have no order, so it must not send a request to any of them (E0054).

The check uses `meshc.types.declarations.reachable_code`, and also follows the impls that dynamic
dispatch, comparisons and string interpolation may call. Any case that it misses panics at startup
(`meshrt.system.crash.report`).
"""

from collections.abc import Iterator
from functools import partial

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.declarations.declarations import pattern_names
from meshc.types.declarations.reachable_code import Modules, Use, uses
from meshc.types.environment.declarations import field_types
from meshc.types.environment.refs import ClientRef, FunctionRef, GlobalRef
from meshc.types.environment.traits import head_of
from meshc.types.terms.term import TCon, Type, prune
from meshc.types.terms.term import children as parts

_COMPARING = {"==": ("Eq",), "!=": ("Eq",), **dict.fromkeys(("<", ">", "<=", ">="), ("Ord",))}
_SHOWING = ("Display", "Debug")


def check_order(cx: Context) -> None:
    """Report each use of a top-level `let` binding before its initialization.

    All names in the module must already be resolved.
    """
    lets = cx.typed.globals
    positions = {name: at for at, let in enumerate(lets) for name in pattern_names(let.pattern)}
    modules = Modules(cx.typed, {})
    # A handler of the module's own service can call another member.
    members = {cx.scope.name, *cx.scope.cycle} if cx.scope.cycle else set()
    for at, let in enumerate(lets):
        reported: set[tree.Node] = set()
        for use in uses(cx.typed, [let.value], modules, also_calls=partial(_possible_impls, cx)):
            ref = use.ref
            if isinstance(ref, ClientRef) and ref.module in members and not ref.is_watch:
                cx.error_along(
                    "E0054",
                    f"a top-level `let` cannot call `{ref.service}` in an import cycle",
                    use.labels("the `let`s of the other modules may not be initialized yet"),
                    helps=["replace the `let` with a function, or move it out of the cycle"],
                )
            if not isinstance(ref, GlobalRef) or ref.module != cx.scope.name:
                continue
            node = use.path[0].node if use.path else use.node
            if positions.get(ref.name, -1) >= at and node not in reported:
                reported.add(node)
                _report(cx, use, ref.name, lets[positions[ref.name]], let)


def _report(cx: Context, use: Use, name: str, definition: tree.Let, user: tree.Let) -> None:
    """Report that the initializer of `user` reads `name` before `definition` has run."""
    message, span = f"`{name}` is not initialized yet", use.node.span
    if use.path:
        message = f"`{use.path[0].name}` uses `{name}`, which is not initialized yet"
        span = use.path[0].node.span
    advice = "top-level `let`s are evaluated in order: move this `let` down"
    if definition is user:
        advice = "a `let` binding cannot depend on itself"
    cx.error(
        "E0004",
        message,
        span,
        label="used before initialization",
        labels=[Label(definition.span, f"`{name}` is initialized here")],
        helps=[advice],
    )


def _possible_impls(cx: Context, use: Use) -> Iterator[FunctionRef]:
    """Yield the impl methods that the runtime may select for a node."""
    node = use.node
    if isinstance(node, tree.Interpolation):
        values = [part for part in node.parts if not isinstance(part, str)]
        yield from _impls_inside(cx, values, _SHOWING)
    elif isinstance(node, tree.Binary) and node.op in _COMPARING:
        yield from _impls_inside(cx, [node.left], _COMPARING[node.op])


def _impls_inside(
    cx: Context, values: list[tree.Expr], traits: tuple[str, ...]
) -> Iterator[FunctionRef]:
    """Yield the methods of `traits` for the types of `values` and for their components."""
    world = cx.world
    stack: list[Type] = [cx.types[value] for value in values if value in cx.types]
    seen = set()
    while stack:
        type_ = prune(stack.pop())
        stack += parts(type_)
        head = head_of(type_)
        if not isinstance(type_, TCon) or head is None or head in seen:
            continue
        seen.add(head)
        impl = next((i for key in traits for i in world.traits.impls(key, head)), None)
        if impl is not None:
            yield from (method.ref for method in map(impl.method, impl.names()) if method)
        else:
            stack += field_types(world.type_of(type_))
