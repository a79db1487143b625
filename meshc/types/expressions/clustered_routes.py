"""Checks for `HTTP.clustered([count,] handler)`, which lets any node serve a route.

As with `Node.call`, only the handler's name is sent, and the serving node looks it up in its own
program. The handler must therefore be a public top-level function, and the call must be the handler
argument of a route.
"""

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import descendants
from meshc.types.constraints.rule_table import infer
from meshc.types.constraints.solver import Context
from meshc.types.environment.declarations import ClusteredRoute
from meshc.types.environment.functions import Functions
from meshc.types.environment.refs import library_name
from meshc.types.environment.scopes import Env
from meshc.types.resolution.arguments import Argument, check_argument
from meshc.types.resolution.function_mailboxes import process_mailbox, process_message, with_mailbox
from meshc.types.resolution.names import definition_named
from meshc.types.terms.term import TCon, TFun, Type

CLUSTERED = "HTTP.clustered"
_HANDLER = TFun((TCon("Request"),), TCon("Response"))

# The routing functions whose last argument is a handler.
_ROUTES = frozenset(
    f"HTTP.{name}" for name in ("route", "on_get", "on_post", "on_put", "on_delete")
)


def check_clustered_route(cx: Context, env: Env, node: tree.Call) -> Type:
    """Check a call to `HTTP.clustered`, and return the handler type."""
    *before, handler = node.args or (None,)
    count = cx.scope.default_replicas
    if before:
        count = before[0].value if len(before) == 1 and isinstance(before[0], tree.Int) else 0
    if node.keywords or handler is None or count < 1:
        for arg in (*node.args, *(pair.value for pair in node.keywords)):
            infer(cx, env, arg)
        _report_malformed(
            cx, node.span, "expected a handler, or a positive integer literal and a handler"
        )
        return _HANDLER
    for arg in before:
        infer(cx, env, arg)
    functions = definition_named(cx, env, handler)
    if not isinstance(functions, Functions) or 1 not in functions.overloads:
        errors = cx.errors
        infer(cx, env, handler)
        if cx.errors == errors:
            _report_malformed(
                cx,
                handler.span,
                "this is not the name of a top-level function that takes a request",
            )
        return _HANDLER
    mailbox = process_mailbox(cx)
    inner = with_mailbox(env, handler, mailbox)
    check_argument(cx, inner, node.callee, len(before), Argument(handler.span, handler), _HANDLER)
    process_message(cx, handler, mailbox)
    chosen = functions.overloads[1]
    if not chosen.public:
        cx.error(
            "E0048",
            f"the clustered handler `{functions.name}` is private",
            handler.span,
            label="other nodes must be able to look it up by name",
            labels=[Label(chosen.clauses[0].name_span, "defined here", chosen.source)],
            helps=[f"write `pub fn {functions.name}`"],
        )
    route = ClusteredRoute(chosen.ref, count, node.span, cx.source)
    cx.typed.clustered_routes[node] = route
    return _HANDLER


def _report_malformed(cx: Context, span: Span, label: str) -> None:
    cx.error(
        "E0047",
        f"`{CLUSTERED}` needs the name of a handler",
        span,
        label=label,
        helps=[
            f"write `{CLUSTERED}(handler)` or `{CLUSTERED}(3, handler)`, with a `pub fn handler`"
        ],
    )


def check_clustered_routes(cx: Context) -> None:
    """Report misplaced `HTTP.clustered` calls and conflicting replication counts.

    Call this after the rest of the module is checked.
    """
    # Skip the traversal for the many modules that never mention the name.
    is_named = CLUSTERED.rpartition(".")[2] in cx.source.text
    nodes = list(descendants(cx.scope.tree)) if is_named else []
    calls: dict[tree.Node, tree.Call] = {n.callee: n for n in nodes if isinstance(n, tree.Call)}
    routes = (call for call in calls.values() if library_name(cx.refs.get(call.callee)) in _ROUTES)
    placed = {route.args[-1] for route in routes if route.args}
    names = (node for node in nodes if isinstance(node, tree.Name | tree.Field))
    used = [calls.get(name, name) for name in names if library_name(cx.refs.get(name)) == CLUSTERED]
    for node in used:
        if node not in placed:
            cx.error(
                "E0049",
                f"`{CLUSTERED}` is allowed only as the handler argument of a route",
                node.span,
                label="not the handler argument of a route",
                helps=[f'write `HTTP.on_get(router, "/path", {CLUSTERED}(handler))`'],
            )
    _check_counts(cx)


def _check_counts(cx: Context) -> None:
    own_routes = sorted(cx.typed.clustered_routes.values(), key=lambda route: route.span)
    routes_by_handler = {
        route.handler: route
        for other in (cx.world.program.having("clustered_routes") if own_routes else ())
        for route in other.clustered_routes
    }
    for route in own_routes:
        first = routes_by_handler.setdefault(route.handler, route)
        if first.count != route.count:
            name = route.handler.name
            cx.error(
                "E0050",
                f"conflicting replication counts for `{name}`: {first.count} and {route.count}",
                route.span,
                label=f"{route.count} here",
                labels=[Label(first.span, f"{first.count} here", first.source)],
                helps=["use the same replication count in all routes of this handler"],
            )
    cx.world.current.clustered_routes += own_routes
