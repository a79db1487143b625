"""Static detection of deadlocks caused by cycles of synchronous service calls.

A service handles one call at a time. If service A calls service B from a handler, and B calls A
while handling that call, each blocks waiting for the other.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from meshc.diagnostics.diagnostic import Diagnostic, Label
from meshc.source import Source
from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.tools.ide.message_flow import modules_of
from meshc.tools.ide.workspace import Analysis
from meshc.types.environment.refs import ClientRef, FunctionRef, MethodRef
from meshc.types.typed import TypedModule

DEADLOCK = "H0003"
"""The diagnostic code for a call cycle."""

_Service = tuple[str, str]


@dataclass(frozen=True, slots=True)
class _CallSite:
    """A synchronous call from the service `of` to the service `other`."""

    of: _Service
    other: _Service
    node: tree.Node
    source: Source


def call_cycle_hints(analysis: Analysis) -> list[Diagnostic]:
    """Return a hint for each call in the module's services that is part of a call cycle."""
    if not analysis.typed.services:
        return []
    modules = modules_of(analysis)
    calls: dict[_Service, list[_CallSite]] = {}
    for typed in modules:
        for service in typed.services:
            key = (typed.name, service.definition.name)
            calls[key] = list(_service_calls(key, service.definition, typed, modules))
    found = []
    # A cycle of entities is a compile error, and any other cycle is reported at its services.
    for typed_service in (each for each in analysis.typed.services if each.entity is None):
        key = (analysis.typed.name, typed_service.definition.name)
        for call_site in calls[key]:
            cycle = _path_back(call_site, calls)
            if cycle is None or call_site.source is not analysis.source:
                continue
            what = (
                f"`{key[1]}` calls itself"
                if call_site.other == key
                else _names([call_site, *cycle])
            )
            labels = [
                Label(step.node.span, f"`{step.of[1]}` calls `{step.other[1]}` here", step.source)
                for step in cycle
            ]
            found.append(
                Diagnostic(
                    DEADLOCK,
                    f"deadlock: {what}",
                    analysis.source,
                    call_site.node.span,
                    "this call can never get a reply",
                    labels,
                    severity="hint",
                )
            )
    return found


def _names(steps: list[_CallSite]) -> str:
    return ", ".join(f"`{step.of[1]}` calls `{step.other[1]}`" for step in steps)


def _path_back(start: _CallSite, calls: dict[_Service, list[_CallSite]]) -> list[_CallSite] | None:
    """Return the shortest call chain from the callee of `start` back to its caller, or None."""
    if start.other == start.of:
        return []
    seen = {start.other}
    ways: list[list[_CallSite]] = [[step] for step in calls.get(start.other, ())]
    while ways:
        way = ways.pop(0)
        last = way[-1].other
        if last == start.of:
            return way
        if last not in seen:
            seen.add(last)
            ways += [[*way, step] for step in calls.get(last, ())]
    return None


def _service_calls(
    key: _Service, service: tree.ServiceDef, typed: TypedModule, modules: list[TypedModule]
) -> Iterator[_CallSite]:
    """Yield the service calls that a service's handlers make, directly or through functions."""
    functions = {
        (module.name, function.name, function.arity): (function, module)
        for module in modules
        for function in module.functions
    }
    calling = {
        (module.name, one.definition.name, handler.client.name)
        for module in modules
        for one in module.services
        for handler in one.handlers
        if handler.definition.kind == "call"
    }
    seen: set[tuple[str, str, int]] = set()
    roots: list[tuple[tree.Node, TypedModule]] = [(each.body, typed) for each in service.handlers]
    if service.messages is not None:
        roots.append((service.messages, typed))
    while roots:
        root, module = roots.pop()
        stack = [root]
        while stack:
            node = stack.pop()
            # Spawned code and closures may run elsewhere, so they need not block this service.
            if isinstance(node, tree.Spawn | tree.Closure):
                continue
            ref = module.refs.get(node)
            if isinstance(ref, MethodRef):
                ref = ref.target
            if isinstance(ref, ClientRef) and (ref.module, ref.service, ref.name) in calling:
                yield _CallSite(key, (ref.module, ref.service), node, module.source)
            elif isinstance(ref, FunctionRef):
                unit = (ref.module, ref.name, ref.arity)
                if unit in functions and unit not in seen:
                    seen.add(unit)
                    function, owner = functions[unit]
                    roots += [(clause.clause, owner) for clause in function.clauses]
            stack.extend(children(node))
