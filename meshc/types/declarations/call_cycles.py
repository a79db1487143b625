"""Cycles of synchronous calls between services or entities.

Both handle one request at a time, so a cycle can deadlock. Only sharded services are visible across
an import cycle, so all members of a cycle of other services or of entities are in one module.
"""

from collections import deque
from collections.abc import Iterable, Mapping, Sequence

from meshc.syntax import tree
from meshc.types.declarations.local_bindings import local_definition
from meshc.types.declarations.reachable_code import Modules, Use, uses
from meshc.types.environment.refs import ClientRef, library_name

Calls = dict[str, dict[str, list[Use]]]
"""The calls that wait for a reply, by the names of the calling and the called service."""


def synchronous_calls(modules: Modules, services: Sequence[tree.ServiceDef]) -> Calls:
    """Return the calls among `services`, which are defined in `modules.current`."""
    module = modules.current
    calls: Calls = {}
    names = {service.name for service in services}
    for service in services:
        callees = calls[service.name] = {}
        handlers = (handler for handler in service.handlers if handler.kind != "watch")
        roots = filter(None, (*handlers, service.messages))
        for use in uses(module, roots, modules):
            ref = _read_watch(use) or use.ref
            if isinstance(ref, ClientRef) and ref.module == module.name and ref.service in names:
                handler = module.interface.services[ref.service].clients[ref.name].handler
                if ref is not use.ref or (handler is not None and handler.kind == "call"):
                    callees.setdefault(ref.service, []).append(use._replace(ref=ref))
    return calls


def _read_watch(use: Use) -> ClientRef | None:
    """Return the watch that `use` evidently reads with `Watch.get`, which waits like a call."""
    if not isinstance(use.node, tree.Call | tree.Pipe):
        return None
    callee, arguments = use.module.application(use.node)
    if library_name(callee) != "Watch.get" or not arguments:
        return None
    watch = local_definition(use.module.tree, arguments[0])
    ref = use.module.application(watch)[0] if isinstance(watch, tree.Call | tree.Pipe) else None
    return ref if isinstance(ref, ClientRef) else None


def shortest_cycle(
    start: str, callees: Iterable[str], calls: Mapping[str, Iterable[str]]
) -> list[str] | None:
    """Return the shortest path from `start` through one of `callees` back to `start`, or None."""
    paths = deque([start, callee] for callee in callees)
    seen: set[str] = set()
    while paths:
        path = paths.popleft()
        if path[-1] == start:
            return path
        if path[-1] not in seen:
            seen.add(path[-1])
            paths += ([*path, callee] for callee in calls[path[-1]])
    return None
