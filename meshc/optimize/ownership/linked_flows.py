"""Ownership analysis across modules.

A module sends the control-flow graphs that are connected to a clone that it exports or imports
(`meshc.optimize.cloning`). The solver analyses the graphs of all modules as one, and replies with
the sites of each. The module analyses its other functions itself.

The graphs contain no constants and no positions, so many edits leave them unchanged.
"""

import ast
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import fields
from functools import cache
from typing import Any

from meshc.lower.core import ModuleContext
from meshc.modules.naming import python_name
from meshc.optimize.cloning import passes_data
from meshc.optimize.linking import Linking, request
from meshc.optimize.ownership import ops
from meshc.optimize.ownership.ops import Call, Flow, Step
from meshc.optimize.ownership.sharing import Sites, owned_sites

type _EncodedFlow = tuple[list[str], frozenset[str], list[tuple[Any, ...]], list[str]]
type _Constraints = tuple[dict[str, _EncodedFlow], list[str]]
type _Solution = dict[str, dict[int, str]]


def linked_sites(
    module: ModuleContext, flows: Mapping[str, Flow], entries: set[str]
) -> Linking[dict[str, Sites]]:
    """Return the result of `owned_sites` for a module that may export or import clones."""
    if not module.linked:
        return owned_sites(flows, entries)
    home = python_name(module.typed.name)
    names = module.own_exports.names
    # Nothing is lost if unknown code calls these functions, so they connect no others.
    scalar = {names["fn", f.name, f.arity] for f in module.typed.functions if not passes_data(f)}
    entries = entries | scalar
    sent = _connected(flows, module.linked, scalar)

    def qualified(name: str) -> str:
        source, original = module.linked.get(name) or (home, name)
        return f"{source}:{original}" if name in module.linked else f"{source}.{name}"

    nodes: dict[ast.AST, int] = {}
    encoded = {qualified(name): _encode(flows[name], qualified, nodes) for name in sent}
    unknown = sorted(map(qualified, entries.intersection([*sent, *module.linked])))
    solution: _Solution = yield request(solve_ownership, (encoded, unknown))
    sites = owned_sites({name: flow for name, flow in flows.items() if name not in sent}, entries)
    numbered = list(nodes)
    for name in sent:
        sites[name] = {numbered[at]: owner for at, owner in solution[qualified(name)].items()}
    return sites


def _connected(
    flows: Mapping[str, Flow], start: Collection[str], ends: Collection[str]
) -> dict[str, None]:
    """Return the functions that a chain of uses, in either direction, connects to `start`.

    A use of a function in `ends` does not count.
    """
    neighbors: dict[str, set[str]] = {}
    for name, flow in flows.items():
        called = (step.function for step in flow.steps if isinstance(step, Call))
        for used in flow.escaping.union(called).difference(ends):
            neighbors.setdefault(name, set()).add(used)
            neighbors.setdefault(used, set()).add(name)
    reached, waiting = set(start), [*start]
    while waiting:
        new = neighbors.get(waiting.pop(), set()) - reached
        reached |= new
        waiting += new
    return {name: None for name in flows if name in reached}


@cache
def _operands(cls: type[Step]) -> list[str]:
    return [field.name for field in fields(cls) if field.init]


def _encode(flow: Flow, qualified: Callable[[str], str], nodes: dict[ast.AST, int]) -> _EncodedFlow:
    """Return a flow as plain data. A site becomes two numbers: its own, and that of its callee."""
    numbers = {step: at for at, step in enumerate(flow.steps)}
    steps = []
    for step in flow.steps:
        operands = {name: getattr(step, name) for name in _operands(type(step))}
        if isinstance(step, Call):
            operands["function"] = qualified(step.function)
        if (site := operands.get("site")) is not None:
            parts = site, getattr(site, "func", site)
            operands["site"] = tuple(nodes.setdefault(part, len(nodes)) for part in parts)
        steps.append((type(step).__name__, [numbers[s] for s in step.after], *operands.values()))
    return flow.parameters, flow.fixed, steps, sorted(map(qualified, flow.escaping))


def _decode(encoded: _EncodedFlow, nodes: dict[int, ast.Call]) -> Flow:
    """Invert `_encode`. `nodes` gets a placeholder for each site."""
    parameters, fixed, rows, escaping = encoded
    steps = [getattr(ops, name)(*operands) for name, _, *operands in rows]
    for step, row in zip(steps, rows, strict=True):
        step.after = [steps[at] for at in row[1]]
        if getattr(step, "site", None) is not None:
            site, callee = (nodes.setdefault(at, ast.Call(_NOTHING)) for at in step.site)
            step.site, site.func = site, callee
    return Flow(parameters, fixed, steps, set(escaping))


_NOTHING = ast.Constant(None)


def solve_ownership(modules: Sequence[_Constraints]) -> list[_Solution]:
    """Return the uniquely owned sites of each module's functions, by number."""
    flows: dict[str, Flow] = {}
    numbers: dict[ast.AST, int] = {}
    for encoded, _ in modules:
        nodes: dict[int, ast.Call] = {}
        flows |= {name: _decode(flow, nodes) for name, flow in encoded.items()}
        numbers |= {node: at for at, node in nodes.items()}
    sites = owned_sites(flows, [name for _, entries in modules for name in entries])
    return [
        {name: {numbers[n]: owner for n, owner in sites.get(name, {}).items()} for name in encoded}
        for encoded, _ in modules
    ]
