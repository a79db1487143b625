"""Lowering of supervisor definitions to actors.

@supervising
def Fleet(me, depot):
    yield from supervise(me, "Fleet", "rest_for_one", 4, 30, [Child("radio", …), …])

`start_supervisor(me, Fleet, link)` spawns it, and waits until its children have started.
`@supervising` lets the process accept calls before its first step.
"""

import ast

from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.dictionaries.parameters import add_dictionaries, declare_dictionaries
from meshc.lower.expressions.functions import name_params
from meshc.syntax import tree
from meshc.types.dictionaries.passing import parameters

# Defaults for omitted settings.
_STRATEGY = "one_for_one"
_MAX_RESTARTS = 3
_MAX_SECONDS = 5
_MAX_BACKOFF = 30_000
_RESTART = "permanent"
_SHUTDOWN = 5000


def supervisor(module: ModuleContext, node: tree.SupervisorDef) -> ast.stmt:
    """Return the actor function for a supervisor definition."""
    py = module.python
    f = Lowerer(module, (module.typed.name, node.name), True)
    before = py.at(node.span)
    params = name_params(f, [tree.Clause(node.span, node.params, None, tree.Block(node.span, ()))])
    taken = declare_dictionaries(f, parameters(module.typed.interface.supervisors[node.name].type))
    body: Statements = []
    children = [_child(f, child, body) for child in node.children]
    strategy = node.strategy.name if node.strategy is not None else _STRATEGY
    restarts = node.max_restarts.value if node.max_restarts is not None else _MAX_RESTARTS
    seconds = node.max_seconds.value if node.max_seconds is not None else _MAX_SECONDS
    supervise = f.runtime("meshrt.process.behaviours.supervisor", "supervise")
    settings = [py.constant(value) for value in (node.name, strategy, restarts, seconds)]
    arguments = [py.name("me"), *settings, py.list_(children)]
    if node.backoff is not None:
        first = node.backoff.value
        longest = max(first, _MAX_BACKOFF) if node.max_backoff is None else node.max_backoff.value
        backoff = f.runtime("meshrt.process.behaviours.supervisor", "Backoff")
        arguments.append(py.call(backoff, [py.constant(first), py.constant(longest)]))
    started = py.call(supervise, arguments)
    body.append(py.expression(py.yield_from(started)))
    name = module.own_exports.names[("supervisor", node.name)]
    result = py.function(name, py.arguments(["me", *params]), body)
    add_dictionaries(f, result.args, taken)
    mark = f.runtime("meshrt.process.behaviours.supervisor", "supervising")
    result.decorator_list.append(py.name(mark))
    py.back(before)
    return result


def _child(f: Lowerer, node: tree.ChildSpec, out: Statements) -> ast.expr:
    py = f.py
    before = py.at(node.span)
    start: ast.expr = py.constant(None)
    if node.start is not None:
        start = f.spill(f.value(node.start, out), out, "start")
    restart = node.restart.name if node.restart is not None else _RESTART
    shutdown: int | None = _SHUTDOWN
    if node.shutdown is not None:
        shutdown = node.shutdown.value if isinstance(node.shutdown, tree.Int) else None
    values = [py.constant(node.name), start, py.constant(restart), py.constant(shutdown)]
    result = py.call(f.runtime("meshrt.process.behaviours.supervisor", "Child"), values)
    py.back(before)
    return result
