"""Services that call one another in a circle, and so would wait for one another for ever.

A service answers one call after the other. If the handler of a call asks a service that asks, while
it answers, the first one, neither ever goes on.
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

HANGS = "H0003"
"""The code of calls in a circle."""

_Service = tuple[str, str]


@dataclass(frozen=True, slots=True)
class _CallSite:
    """A place in what a service runs that calls another one, and waits for its answer."""

    of: _Service
    other: _Service
    node: tree.Node
    source: Source


def circular_calls(analysis: Analysis) -> list[Diagnostic]:
    """The calls in services of a module that lead back to the same service."""
    if not analysis.typed.services:
        return []
    modules = modules_of(analysis)
    calls: dict[_Service, list[_CallSite]] = {}
    for typed in modules:
        for service in typed.services:
            key = (typed.name, service.definition.name)
            calls[key] = list(_asked(key, service.definition, typed, modules))
    found = []
    for typed_service in analysis.typed.services:
        key = (analysis.typed.name, typed_service.definition.name)
        for asking in calls[key]:
            circle = _way_back(asking, calls)
            if circle is None or asking.source is not analysis.source:
                continue
            what = f"`{key[1]}` calls itself" if asking.other == key else _names([asking, *circle])
            labels = [
                Label(step.node.span, f"`{step.of[1]}` calls `{step.other[1]}` here", step.source)
                for step in circle
            ]
            found.append(
                Diagnostic(
                    HANGS,
                    f"{what}, and waits for itself for ever",
                    analysis.source,
                    asking.node.span,
                    "no answer can come while this waits",
                    labels,
                    severity="hint",
                )
            )
    return found


def _names(steps: list[_CallSite]) -> str:
    return ", ".join(f"`{step.of[1]}` calls `{step.other[1]}`" for step in steps)


def _way_back(start: _CallSite, calls: dict[_Service, list[_CallSite]]) -> list[_CallSite] | None:
    """The calls by which what `start` asks comes back to who asks; None if it does not."""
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


def _asked(
    key: _Service, service: tree.ServiceDef, typed: TypedModule, modules: list[TypedModule]
) -> Iterator[_CallSite]:
    """What the handlers of a service ask, also in the functions that they call."""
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
            # What is spawned or kept for later waits elsewhere.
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
