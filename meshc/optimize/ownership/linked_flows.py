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
from meshc.optimize.ownership.ops import Call, Flow, Step
from meshc.optimize.ownership.sharing import Sites, owned_sites

type _Constraints = tuple[dict[str, bytes], dict[str, list[str]], list[str]]
"""The serialized flows, the functions that each one uses, and those that unknown code can call."""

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
    # These functions get no data, so they can count as unknown code, which connects no others.
    scalar = {names["fn", f.name, f.arity] for f in module.typed.functions if not passes_data(f)}
    entries = entries | scalar
    uses = {name: sorted(_used_functions(flow) - scalar) for name, flow in flows.items()}
    connected = set().union(*_components(uses, module.linked))
    nodes: dict[str, dict[ast.AST, int]] = {name: {} for name in flows if name in connected}
    constraints: _Constraints = (
        {link_name(name): _serialize(module, flows[name], nodes[name]) for name in nodes},
        {link_name(name): [*map(link_name, uses[name])] for name in nodes},
        sorted(map(link_name, entries & connected)),
    )
    solution: _Solution = yield request(solve_ownership, constraints)
    sites = owned_sites({name: flow for name, flow in flows.items() if name not in nodes}, entries)
    for name, numbers in nodes.items():
        owners = solution[link_name(name)]
        sites[name] = {node: owners[at] for node, at in numbers.items() if at in owners}
    return sites


def solve_ownership(modules: Sequence[_Constraints], memo: Memo) -> list[_Solution]:
    """Return the uniquely owned sites of each module's functions."""
    flows = {name: flow for own, _, _ in modules for name, flow in own.items()}
    uses = {name: used for _, own, _ in modules for name, used in own.items()}
    entries = {name for _, _, own in modules for name in own}
    solution: _Solution = {}
    for component in _components(uses, flows):
        members = [
            (name, flows[name], name in entries) for name in sorted(component & flows.keys())
        ]
        solution |= memo.call(_solve_component, members)
    return [{name: solution[name] for name in own} for own, _, _ in modules]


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


def _components(uses: Mapping[str, list[str]], start: Iterable[str]) -> Iterator[set[str]]:
    """Yield the connected components of an undirected graph that contain one of `start`."""
    neighbors: dict[str, set[str]] = {}
    for name, others in uses.items():
        for other in others:
            neighbors.setdefault(name, set()).add(other)
            neighbors.setdefault(other, set()).add(name)
    seen: set[str] = set()
    for first in start:
        if first in seen:
            continue
        component, waiting = {first}, [first]
        while waiting:
            new = neighbors.get(waiting.pop(), set()) - component
            component |= new
            waiting += new
        seen |= component
        yield component


@cache
def _operands(cls: type[Step]) -> list[str]:
    return [field.name for field in fields(cls) if field.init]


def _serialize(module: ModuleContext, flow: Flow, nodes: dict[ast.AST, int]) -> bytes:
    """Serialize a flow. `nodes` gets a number for each site, and for the callee of each."""
    numbers = {step: at for at, step in enumerate(flow.steps)}
    rows = []
    for step in flow.steps:
        operands = {name: getattr(step, name) for name in _operands(type(step))}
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
