"""Clustered routes: HTTP handlers that may run on any node that serves them.

A node offers a handler by registering a global name, and other nodes run it with `Node.call`. No
store is involved. Middleware runs on the node that received the request. So does the handler if no
other node offers it.

The receiving node ranks the offering nodes, and calls the first. A node declines a request that has
crossed the withdrawal of its offer, which does not count as an attempt.
"""

from collections.abc import Callable, Generator
from itertools import count as numbers
from time import monotonic
from typing import Any, Final

from meshrt.cluster.admin.admin_server import QUERY_HANDLERS
from meshrt.cluster.node import api
from meshrt.cluster.placement import rank_nodes
from meshrt.cluster.state.effects import NOCONNECTION
from meshrt.cluster.wire.messages import CallStatus
from meshrt.durable.continuity import http_codec
from meshrt.durable.continuity.event_log import events_as_json, log_event
from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.function_references import identified
from meshrt.process.core.reason import SHUTDOWN
from meshrt.process.core.run_state import per_run
from meshrt.process.core.spawning import FUNCTIONS, spawn
from meshrt.process.core.suspending import Suspending, call
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.response import Response
lazy from meshrt.process.core.process import Process
lazy from meshrt.web.http.request_parser import Request

# The name, arity, signature and result type under which peers call `_handle`.
_FUNCTION: Final = ("HTTP.clustered", 3, "(String, Bool, Request)", "Response")

# The delay in milliseconds before a name registration is retried.
_PAUSE: Final = 100

_RESPONSE_TIMEOUT: Final = 5.0
"""The wait of a route of `HTTP.clustered` for its handler, while other nodes have the route.

Limit (compatibility, seconds): The client receives status 503 with the error `timeout`.
"""

_numbers: Final = numbers(1)

# For each offered handler, the process that holds its global name.
_offers: Final[dict[str, Process]] = per_run({})


def make_clustered_route(name: str, count: int, handler: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap `handler` as a clustered route that tries at most `count` nodes.

    Other nodes identify the handler by `name`.
    """

    @preemptible_in_callback
    def handle_request(me: Process, request: Request) -> Generator[Any, Any, Any]:
        if _peers(name):
            return (yield from _forward(me, name, count, request))
        return (yield from call(me, handler, request))

    handle_request.clustered_name = name  # type: ignore[attr-defined]
    return Suspending(handle_request)


def _global_name(handler: str, node: str) -> str:
    return f"HTTP.clustered {handler} {node}"


def _peers(handler: str) -> list[str]:
    """Return the other nodes that offer `handler`."""
    return [node for node in api.nodes() if _is_offered(handler, node)]


def _is_offered(handler: str, node: str) -> bool:
    return api.whereis(_global_name(handler, node)).maybe_alive


def _forward(
    me: Process, handler: str, count: int, request: Request
) -> Generator[Any, Any, Response]:
    """Run the handler on the nodes in their order for the request. Respond with 503 on failure."""
    key = f"http-route::{handler}::{next(_numbers)}"
    local_node, values = api.self_name(), http_codec.request_to_wire(request)
    deadline = monotonic() + _RESPONSE_TIMEOUT
    for node in rank_nodes(key, [local_node, *_peers(handler)]):
        if node != local_node and not _is_offered(handler, node):
            # The node has begun to stop while an earlier one was being tried.
            continue
        arguments = (handler, node == local_node, values)
        reply = yield from api.call(me, node, max(deadline - monotonic(), 0), _handle, arguments)
        if reply.ok and reply.value:
            return http_codec.response_of(reply.value, key)
        if reply.status in (CallStatus.OK, CallStatus.STOPPING):
            # The node has withdrawn its offer. The handler has not run, so this does not count.
            continue
        error = NOCONNECTION.text if reply.status.is_loss else reply.text
        count -= 1
        if not reply.status.is_loss or not count or node == local_node:
            break
        log_event("lost", key, node=node)
    log_event("rejected", key, node=node, error=error)
    # The panic message is for operators and must not reach the client.
    return Response(
        503, f'{{"error":"{error.partition(":")[0]}"}}', (http_codec.request_key_header(key),)
    )


@preemptible_in_callback
def _handle(me: Process, handler: str, is_local: bool, values: Any) -> Generator[Any, Any, Any]:
    """Return the serialized response to a request, or `()` if the handler is not offered."""
    if not is_local and handler not in DECLARED.served:
        return ()
    response = yield from http_codec.handle_request(me, FUNCTIONS[handler, 1][0], values)
    return http_codec.response_to_wire(response)


def start() -> None:
    """Offer the handlers of this node's servers from now on. Call this when the node starts."""
    FUNCTIONS[_FUNCTION[:2]] = (identified(_handle, _FUNCTION), *_FUNCTION[2:])
    QUERY_HANDLERS["diagnostics"] = events_as_json
    # The names from an earlier start contain the node's earlier name.
    while _offers:
        _offers.popitem()[1].interrupt(SHUTDOWN)
    DECLARED.served_changed = _update_offers
    _update_offers()


def _update_offers() -> None:
    for handler in list(_offers):
        if handler not in DECLARED.served:
            spawn(_withdraw, _global_name(handler, api.self_name()), _offers.pop(handler))
    for handler in DECLARED.served:
        if handler not in _offers:
            _offers[handler] = spawn(_offer, _global_name(handler, api.self_name()))


def _offer(me: Process, name: str) -> Generator[Any, Any]:
    """Hold the global name `name` until this process is stopped."""
    while (yield from api.register(me, name, me)) and api.whereis(name) is not me:
        # The registration timed out, or the node's previous incarnation still holds the name.
        yield from me.sleep(_PAUSE)
    while True:
        yield from me.receive()


def _withdraw(me: Process, name: str, offer: Process) -> Generator[Any, Any]:
    """Stop `offer`, and return once no peer can send a further request for its name."""
    try:
        if api.whereis(name) is offer:
            # A peer's confirmation arrives after all the requests that it has sent before.
            yield from api.unregister(me, name)
    finally:
        offer.interrupt(SHUTDOWN)
