"""In-place updates of the maps and sets in the state of a plain service or an actor.

    def Store_on_add(me, stock, item):
        claim_table(getrefcount(stock) == 2 and getrefcount(stock.sold) == 2, stock.sold)
        return Stock(put_claimed(stock.sold, item), stock.orders + 1)

Whether an earlier handler has let a table escape is decided at run time, by the claim
(`meshrt.values.collections.claimed_tables`). The analysis has to prove only that the rest of this
turn neither uses the old table nor fails. The structs around a table are always reallocated.

An actor that loops claims the tables in its arguments once, and assumes that they have aliases.
Their updates are in place as soon as a persistent update has returned an independent copy.

These services keep persistent states:

* A sharded service and an entity, because a key continues with its previous state after a panic,
  and its watches and pages compare the two states.
* A service whose `terminate` block reads the state, because an exit signal can interrupt a handler
  between two updates.
"""

import ast
from collections.abc import Iterator, Mapping
from itertools import pairwise

from meshc.lower.constructors import Constructor
from meshc.lower.core import ModuleContext
from meshc.lower.pyast.facts import Operation
from meshc.lower.pyast.names import slot_name
from meshc.optimize.ownership.ops import (
    CLAIMED,
    UNKNOWN_FIELDS,
    Claim,
    Construct,
    Flow,
    NextTurn,
    Step,
)
from meshc.optimize.ownership.sharing import Sites
from meshc.syntax import tree
from meshc.types.environment.declarations import StructInfo
from meshc.types.terms.term import TCon, TTuple, Type, prune, substitute
from meshrt.values.collections.claimed_tables import UNALIASED

_RUNTIME = "meshrt.values.collections.claimed_tables"

# The greatest number of structs and tuples around a claimed table.
_MAX_DEPTH = 3


def add_claims(
    module: ModuleContext,
    classes: Mapping[str, Constructor],
    functions: Mapping[str, ast.FunctionDef],
    flows: Mapping[str, Flow],
) -> None:
    """Make the flow of each handler and actor start by rebuilding its state from claimed tables."""
    states = {name: [type_] for name, type_ in _handlers(module)}
    for name, types in _actors(module).items():
        # The subclasses of `While` are other loops.
        if name in flows and type(functions[name].body[0]) is ast.While:
            states[name] = types
            _end_turns(flows[name].steps)
    for name in (name for name in states if name in flows):
        flow, parts = flows[name], _StateParts(module, classes)
        for state, type_ in zip(flow.parameters[1:], states[name], strict=False):
            if parts.add(module.python.name(state), type_, _MAX_DEPTH) is not None:
                parts.steps[-1].target = state
        for step, following in pairwise([flow.steps[0], *parts.steps, *flow.steps[0].after]):
            step.after = [following]
        flow.steps[1:1] = parts.steps


def _end_turns(steps: list[Step]) -> None:
    """Put a `NextTurn` on the back edges of the loop with which a function starts."""
    head, next_turn = steps[1], NextTurn(None)
    for step in steps[1:]:
        step.after = [next_turn if following is head else following for following in step.after]
    next_turn.after = [head]
    steps.append(next_turn)


def _actors(module: ModuleContext) -> dict[str, list[Type]]:
    """Return the parameter types of each actor, by its Python name."""
    names, types = module.own_exports.names, module.typed.types
    return {
        names["actor", node.name]: [types[param.pattern] for param in node.params]
        for node in (actor.definition for actor in module.typed.actors)
    }


def _handlers(module: ModuleContext) -> Iterator[tuple[str, Type]]:
    """Yield the Python name and the state type of each function that may update a state."""
    names = module.own_exports.names
    for service in module.typed.services:
        node = service.definition
        is_read = node.terminate and not isinstance(node.terminate.state, tree.PWildcard | None)
        if service.entity or service.sharding or is_read:
            continue
        states = {
            names["handler", node.name, handler.client.name]: handler.definition.state
            for handler in service.handlers
        }
        if node.messages is not None:
            states[names["messages", node.name]] = node.messages.state
        yield from ((name, module.typed.types[of]) for name, of in states.items() if of)


class _StateParts:
    """The steps that describe the state of one function. Each result is in a temporary."""

    def __init__(self, module: ModuleContext, classes: Mapping[str, Constructor]) -> None:
        self._module = module
        self._labels = dict(classes.values())
        self.steps: list[Step] = []

    def add(self, value: ast.expr, type_: Type, depth: int) -> str | None:
        """Add the steps for a part of the state. Return None if it has no table to claim."""
        step: Step
        if self._module.has_plain_keys(type_ := prune(type_)):
            step = Claim(None, value)
        else:
            inner = self._parts(value, type_) if depth else ()
            parts = {label: self.add(part, of, depth - 1) for label, part, of in inner}
            if not any(parts.values()):
                return None
            step = Construct(None, {**parts, UNKNOWN_FIELDS: None, CLAIMED: None})
        step.target = f"state {len(self.steps)}"
        self.steps.append(step)
        return step.target

    def _parts(self, value: ast.expr, type_: Type) -> Iterator[tuple[str, ast.expr, Type]]:
        """Yield the label, the expression and the type of each tracked part of a value."""
        py, modules = self._module.python, self._module.effects.modules
        if isinstance(type_, TTuple):
            for at, item in enumerate(type_.items):
                yield str(at), py.component(value, at), item
        elif isinstance(type_, TCon) and type_.module in modules:
            info = modules[type_.module].interface.types.get(type_.name)
            if isinstance(info, StructInfo) and info.ref in self._labels:
                arguments = dict(zip(info.variables, type_.args, strict=True))
                for name, of in info.fields.items():
                    if (label := self._labels[info.ref][slot := slot_name(name)]) is not None:
                        yield label, py.field(value, slot, info.ref), substitute(of, arguments)


def use_claims(module: ModuleContext, function: ast.FunctionDef, sites: Sites) -> None:
    """Modify a function to make its claims and its claimed updates, and remove their sites."""
    py = module.python
    for site in [site for site, owner in sites.items() if owner == CLAIMED]:
        del sites[site]
        match site:
            case ast.Call(Operation(table, name), args):
                helper = "put_claimed" if name in ("add", "put") else "delete_claimed"
                before = py.move_to(site)
                # The node stays, because the nodes around it may be sites too.
                site.func, site.args = py.name(module.runtime(_RUNTIME, helper)), [table, *args]
            case ast.expr():
                before = py.move_to(function.body[0])
                is_actor = function.name in _actors(module)
                function.body.insert(0, _claim_statement(module, site, is_actor))
        py.back(before)


def _claim_statement(module: ModuleContext, table: ast.expr, is_actor: bool) -> ast.stmt:
    py, path = module.python, [table]
    while isinstance(inner := path[0], ast.Attribute | ast.Subscript):
        path.insert(0, inner.value)
    count = module.runtime(_RUNTIME, "getrefcount")
    tests = [py.compare(py.call(count, [part]), "==", py.constant(UNALIASED)) for part in path]
    # No service holds the state of an actor, so the second reference would be an alias.
    is_unaliased = py.constant(False) if is_actor else py.all_of(tests)
    # The table is the last argument, because an argument is a reference too.
    claim = py.call(module.runtime(_RUNTIME, "claim_table"), [is_unaliased, table])
    return py.expression(claim)
