"""Names and entry points of the actors and functions that other nodes can start."""

from __future__ import annotations

import ast
from collections.abc import Container

from meshc.lower.core import Lowerer
from meshc.lower.dictionaries.references import suspends, target
from meshc.lower.pyast.names import Locals
from meshc.modules import naming
from meshc.types.dictionaries.type_evidence import evidence_parameters
from meshc.types.environment.refs import ActorRef, FunctionRef, SupervisorRef
from meshc.types.terms.term import SENT, Scheme, Type
from meshc.types.typed import TypedModule


def entry_points(
    typed: TypedModule, started: Container[ActorRef | SupervisorRef | FunctionRef]
) -> dict[ActorRef | SupervisorRef | FunctionRef, Scheme | Type]:
    """Return the definitions in `typed` that other nodes may start, with their types.

    A private function is included if it is among the `started` targets of remote spawns and calls.
    """
    signatures: dict[ActorRef | SupervisorRef | FunctionRef, Scheme | Type] = {}
    for actor in typed.actors:
        node = actor.definition
        signatures[ActorRef(typed.name, node.name, len(node.params))] = actor.scheme
    for info in typed.interface.supervisors.values():
        signatures[info.ref] = info.type
    for function in typed.functions:
        if function.kind == "workflow":
            continue
        ref = FunctionRef(typed.name, function.name, function.arity)
        needs_dictionaries = any(dictionary.method for dictionary in function.dictionaries)
        if (function.public or ref in started) and not needs_dictionaries:
            signatures[ref] = function.scheme
    return signatures


def wire_name(ref: ActorRef | SupervisorRef | FunctionRef) -> str:
    """Return the name that other nodes use for a function or actor."""
    return naming.wire_name(ref.module, ref.name)


def entry_of(f: Lowerer, ref: ActorRef | SupervisorRef | FunctionRef) -> ast.expr:
    """Return the Python callable that runs `ref` as a process. Its first parameter is `me`."""
    function = target(f, ref)
    if isinstance(ref, ActorRef) or suspends(f, ref):
        return function
    names = Locals(f.module.names, None)
    params = [names.claim(f"arg{i + 1}") for i in range(ref.arity)]
    py = f.py
    evidence = []
    if isinstance(ref, FunctionRef):
        functions = f.module.effects.modules[ref.module].interface.functions
        evidence = evidence_parameters(functions[ref.name].overloads[ref.arity].type)
    types = [names.claim("message_type") for parameter in evidence if parameter.trait == SENT]
    arguments = py.arguments(["me", *params, *types])
    arguments.defaults = [py.constant(None) for _ in types]
    return py.lambda_(arguments, py.call(function, [*map(py.name, params + types)]))
