"""Names and entry points of the actors and functions that other nodes can start."""

from __future__ import annotations

import ast

from meshc.lower.core import Lowerer
from meshc.lower.dictionaries.references import suspends, target
from meshc.types.environment.refs import ActorRef, FunctionRef, SupervisorRef


def wire_name(ref: ActorRef | SupervisorRef | FunctionRef) -> str:
    """Return the name that other nodes use for a function or actor.

    Names from the entry module are unqualified, so that programs with different entry files can
    call each other.
    """
    return ref.name if ref.module == "Main" else f"{ref.module}.{ref.name}"


def entry_of(f: Lowerer, ref: ActorRef | SupervisorRef | FunctionRef) -> ast.expr:
    """Return the Python callable that runs `ref` as a process. Its first parameter is `me`."""
    function = target(f, ref)
    if isinstance(ref, ActorRef) or suspends(f, ref):
        return function
    params = [f"arg{i + 1}" for i in range(ref.arity)]
    py = f.py
    return py.lambda_(
        py.arguments(["me", *params]), py.call(function, [py.name(p) for p in params])
    )
