"""Trace events for cycles of calls, from a wait-for graph of the processes of all machines.

A call becomes an edge when its request reaches a service, a key or an entity, and remains one
until the handler has replied. A reply that is still in the network therefore closes no cycle. Nor
does a call whose handler has got a reply address, because any process may answer it.

A process shows what it waits for only once it has suspended, so the new edges are followed when all
machines wait. That code runs in any isolate, and must not import or print anything.

The graph follows a call through jobs. It has no edges for `Process.ask` or `Node.call`.
"""

from collections.abc import Callable, Mapping
from typing import Any, Final, NamedTuple

from meshrt.sim import failures
from meshrt.sim.events.recording import machine_of, title_of
from meshrt.sim.kernel import Incarnation, sim


class _Edge(NamedTuple):
    """A call of `handler` that has reached `callee` on `host`.

    `blocker` returns the process that keeps the call from being answered, or None.
    """

    callee: str
    handler: str
    host: Incarnation
    blocker: Callable[[], Any]


# By the `id` of the object that a local caller awaits, or else by the result of `_numbered`.
_edges: Final[dict[object, _Edge]] = {}
_unchecked: Final[list[object]] = []


def _numbered(node: str | None, number: int, *, is_entity: bool) -> object:
    """Return the identity of a request of `node`, which is None for the running machine."""
    machine = sim.machines.get(sim.running.name if node is None else machine_of(node))
    return machine and machine.incarnation, number, is_entity


def _add(call: object, edge: _Edge) -> None:
    _edges[call] = edge
    _unchecked.append(call)


def on_request(process: Any, request: Any) -> None:
    """Add a call that has reached the process of a service or a key."""
    server, client = process.role, getattr(request, "client", None)
    if server is None or not request.handler.replies:
        return
    call: object = id(client or request)
    if entry := getattr(client, "entry", None):
        call = _numbered(entry.sender and entry.sender.name, entry.request, is_entity=False)
    elif connection := getattr(client, "_connection", None):
        call = _numbered(connection.peer.name, request.client._request, is_entity=False)

    def blocker() -> Any:
        is_pending = request is server.handed or request in server.requests
        return process if is_pending and getattr(request, "address", None) is None else None

    callee = title_of(process) or f"{server.service.name.removeprefix('Main.')} {process}"
    _add(call, _Edge(callee, request.handler.name, sim.running, blocker))


def on_entity_request(
    node: str | None, request: Any, entity: str, handler: str, running: Mapping[Any, Any]
) -> None:
    """Add a call from `node` that has reached its entity. `running` has the turns by process."""

    def blocker() -> Any:
        for process, turn in running.items():
            if (turn.request.type, turn.request.key) == (request.type, request.key):
                return process
        return None

    call = _numbered(node, request.number, is_entity=True)
    _add(call, _Edge(entity, handler, sim.running, blocker))


def on_turn_finished(turn: Any) -> None:
    """Remove the call of an entity whose handler has returned."""
    _edges.pop(_numbered(turn.origin, turn.request.number, is_entity=True), None)


def _innermost_job(process: Any) -> Any:
    """Return the job that `process` awaits, directly or through other jobs, or else `process`."""
    job = process.awaiting
    is_waiting = hasattr(job, "owner") and job.owner is process and getattr(job, "process", None)
    return _innermost_job(job.process) if is_waiting else process


def _awaited_call(host: Incarnation, process: Any) -> object:
    """Return the identity of the call for which `process` waits, if it waits for one."""
    awaited = process.awaiting
    number = awaited if isinstance(awaited, int) else getattr(awaited, "number", None)
    return id(awaited) if number is None else (host, number, hasattr(awaited, "fields"))


def _follow(call: object) -> None:
    """Record the cycle that `call` is a part of, if there is one and it is new."""
    first, callers = call, {}
    while call not in callers and (edge := _edges.get(call)) and edge.host.alive:
        if (process := edge.blocker()) is None:
            return
        callers[call] = caller = _innermost_job(process)
        call = _awaited_call(edge.host, caller)
    if callers and call == first:
        edges = [_edges.pop(each) for each in callers]
        failures.IN_CYCLE.update(callers.values())
        text = ", which waits for ".join(
            f"`{edge.handler}` of {edge.callee} on {edge.host.name}" for edge in edges
        )
        last = edges[-1]
        text = f"a cycle of calls: {last.callee} on {last.host.name} waits for {text}"
        sim.record(last.host.name, "cycle", text, subject=last.callee)


def _check() -> None:
    while _unchecked:
        _follow(_unchecked.pop())


sim.idle_hooks.append(_check)
