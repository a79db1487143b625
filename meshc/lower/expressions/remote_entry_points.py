"""Names and entry points of the actors and functions that other nodes can start."""

from __future__ import annotations

import ast
from collections.abc import Container

from meshc.lower.core import Lowerer
from meshc.lower.dictionaries.references import suspends, target
from meshc.lower.pyast.names import Locals
from meshc.modules import naming
from meshc.types.environment.refs import ActorRef, FunctionRef, SupervisorRef
from meshc.types.terms.term import Scheme, Type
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
    return py.lambda_(
        py.arguments(["me", *params]), py.call(function, [py.name(p) for p in params])
    )
