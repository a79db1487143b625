"""Static detection of deadlocks caused by cycles of synchronous service calls.

A service handles one call at a time. If service A calls service B from a handler, and B calls A
while handling that call, each blocks waiting for the other.
"""

from collections.abc import Iterator
from itertools import pairwise

from meshc.diagnostics.diagnostic import Diagnostic, Label
from meshc.tools.ide.workspace import Analysis
from meshc.types.declarations.call_cycles import Calls, shortest_cycle, synchronous_calls
from meshc.types.declarations.reachable_code import Modules

DEADLOCK = "H0003"
"""The diagnostic code for a call cycle."""


def call_cycle_hints(analysis: Analysis) -> list[Diagnostic]:
    """Return a hint for each call in the module's services that is part of a call cycle."""
    services = analysis.typed.services
    modules = Modules(analysis.typed, analysis.modules)
    calls = synchronous_calls(modules, [service.definition for service in services])
    # A cycle of entities is a compile error, and the keys of a sharded service can call each other.
    return [
        hint
        for service in services
        if service.definition.has_start
        for hint in _hints(service.definition.name, calls)
    ]


def _hints(service: str, calls: Calls) -> Iterator[Diagnostic]:
    for first_callee, call_sites in calls[service].items():
        cycle = shortest_cycle(service, [first_callee], calls)
        if cycle is None:
            continue
        steps = [f"`{caller}` calls `{callee}`" for caller, callee in pairwise(cycle)]
        later_calls = [calls[caller][callee][0] for caller, callee in pairwise(cycle[1:])]
        labels = [
            Label(call.node.span, f"{step} here", call.module.source)
            for step, call in zip(steps[1:], later_calls, strict=True)
        ]
        description = ", ".join(steps) if later_calls else f"`{service}` calls itself"
        for call in call_sites:
            yield Diagnostic(
                DEADLOCK,
                f"deadlock: {description}",
                call.module.source,
                call.node.span,
                "this call can never get a reply",
                labels,
                severity="hint",
            )
