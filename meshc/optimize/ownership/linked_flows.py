"""Ownership analysis across modules.

A module sends the control-flow graphs that are connected to a clone that it exports or imports
(`meshc.optimize.cloning`). The solver analyses the graphs of all modules as one, and replies with
the sites of each. The module analyses its other functions itself.

The graphs contain no constants and no positions, so many edits leave them unchanged. The solver
analyses each connected component separately, and only if it has changed since the last build.
"""

import ast
import marshal
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import fields
from functools import cache

from meshc.lower.core import ModuleContext
from meshc.optimize.cloning import passes_data
from meshc.optimize.linking import Linking, Memo, request
from meshc.optimize.ownership import ops
from meshc.optimize.ownership.ops import Call, Flow
from meshc.optimize.ownership.sharing import Sites, owned_sites

type _Graph = dict[str, list[str]]

type _Constraints = tuple[dict[str, bytes], _Graph, _Graph, list[str]]
"""The serialized flows, the functions that each one passes data to, the other functions that it
calls, and the functions that unknown code can call.
"""

type _Solution = dict[str, dict[int, str]]
"""The sites of each function, by number."""

_NOTHING = ast.Constant(None)


def linked_sites(
    module: ModuleContext, flows: Mapping[str, Flow], entries: set[str]
) -> Linking[dict[str, Sites]]:
    """Return the result of `owned_sites` for a module that may export or import clones."""
    if not module.linked:
        return owned_sites(flows, entries)
    names, link_name = module.own_exports.names, module.link_name
    # These functions get no data, so they connect no others. A caller needs their flows only to
    # prove that they cannot fail (`meshc.optimize.ownership.failures`).
    scalar = {names["fn", f.name, f.arity] for f in module.typed.functions if not passes_data(f)}
    entries = entries | scalar
    used = {name: _used_functions(flow) for name, flow in flows.items()}
    uses = {name: sorted(others - scalar) for name, others in used.items()}
    needed = scalar if module.effects.uses_processes else set()
    helpers = {name: sorted(others & needed) for name, others in used.items()}
    connected = set().union(*_components(uses, module.linked))
    sent = _reachable(helpers, connected)
    nodes: dict[str, dict[ast.AST, int]] = {name: {} for name in flows if name in sent}
    constraints: _Constraints = (
        {link_name(name): _serialize(module, flows[name], nodes[name]) for name in nodes},
        {link_name(name): [*map(link_name, uses[name])] for name in nodes if name in connected},
        {link_name(name): [*map(link_name, helpers[name])] for name in nodes},
        sorted(map(link_name, entries & sent)),
    )
    solution: _Solution = yield request(solve_ownership, constraints)
    local = _reachable(helpers, flows.keys() - connected)
    sites = owned_sites({name: flow for name, flow in flows.items() if name in local}, entries)
    for name in connected & flows.keys():
        owners = solution[link_name(name)]
        sites[name] = {node: owners[at] for node, at in nodes[name].items() if at in owners}
    return sites


def solve_ownership(modules: Sequence[_Constraints], memo: Memo) -> list[_Solution]:
    """Return the uniquely owned sites of each module's functions."""
    flows = {name: flow for own, _, _, _ in modules for name, flow in own.items()}
    uses = {name: used for _, own, _, _ in modules for name, used in own.items()}
    helpers = {name: used for _, _, own, _ in modules for name, used in own.items()}
    entries = {name for _, _, _, own in modules for name in own}
    solution: _Solution = {}
    for component in _components(uses, uses):
        names = sorted(_reachable(helpers, component) & flows.keys())
        sites = memo.call(_solve_component, [(n, flows[n], n in entries) for n in names])
        solution |= {name: sites[name] for name in names if name in component}
    return [{name: solution[name] for name in own} for _, own, _, _ in modules]


def _solve_component(members: list[tuple[str, bytes, bool]]) -> _Solution:
    numbers: dict[ast.AST, int] = {}
    flows = {name: _deserialize(data, numbers) for name, data, _ in members}
    sites = owned_sites(flows, [name for name, _, is_entry in members if is_entry])
    return {
        name: {numbers[node]: owner for node, owner in sites.get(name, {}).items()}
        for name in flows
    }


def _used_functions(flow: Flow) -> set[str]:
    return flow.escaping.union(step.function for step in flow.steps if isinstance(step, Call))


def _components(uses: _Graph, start: Iterable[str]) -> Iterator[set[str]]:
    """Yield the connected components of an undirected graph that contain one of `start`."""
    neighbors: _Graph = {}
    for name, others in uses.items():
        for other in others:
            neighbors.setdefault(name, []).append(other)
            neighbors.setdefault(other, []).append(name)
    seen: set[str] = set()
    for first in start:
        if first not in seen:
            component = _reachable(neighbors, [first])
            seen |= component
            yield component


def _reachable(graph: _Graph, start: Iterable[str]) -> set[str]:
    reached = set(start)
    waiting = [*reached]
    while waiting:
        new = set(graph.get(waiting.pop(), ())) - reached
        reached |= new
        waiting += new
    return reached


@cache
def _operands(kind: str) -> list[str]:
    return [field.name for field in fields(getattr(ops, kind)) if field.init]


def _serialize(module: ModuleContext, flow: Flow, nodes: dict[ast.AST, int]) -> bytes:
    """Serialize a flow. `nodes` gets a number for each site, and for the callee of each."""
    numbers = {step: at for at, step in enumerate(flow.steps)}
    rows = []
    for step in flow.steps:
        operands = {name: getattr(step, name) for name in _operands(type(step).__name__)}
        if isinstance(step, Call):
            operands["function"] = module.link_name(step.function)
        if (site := operands.get("site")) is not None:
            parts = site, getattr(site, "func", site)
            operands["site"] = tuple(nodes.setdefault(part, len(nodes)) for part in parts)
        rows.append((type(step).__name__, [numbers[s] for s in step.after], *operands.values()))
    escaping = sorted(map(module.link_name, flow.escaping))
    # Later versions of the format depend on whether equal strings are the same object.
    return marshal.dumps((flow.parameters, sorted(flow.fixed), rows, escaping), 2)


def _deserialize(data: bytes, numbers: dict[ast.AST, int]) -> Flow:
    """Return a flow whose sites are placeholders. `numbers` gets the number of each."""
    parameters, fixed, rows, escaping = marshal.loads(data)
    steps = [getattr(ops, name)(*operands) for name, _, *operands in rows]
    nodes: dict[int, ast.Call] = {}
    for step, row in zip(steps, rows, strict=True):
        step.after = [steps[at] for at in row[1]]
        if getattr(step, "site", None) is not None:
            site, callee = (nodes.setdefault(at, ast.Call(_NOTHING)) for at in step.site)
            step.site, site.func = site, callee
    numbers |= {node: at for at, node in nodes.items()}
    return Flow(parameters, frozenset(fixed), steps, set(escaping))
