"""Names and entry points of the actors and functions that other nodes can start."""

import ast
from collections.abc import Container
from typing import TypeGuard

from meshc.lower.core import Lowerer
from meshc.lower.dictionaries.parameters import add_dictionaries, declare_dictionaries
from meshc.lower.dictionaries.references import accepting, dictionary_keys, suspends, target
from meshc.modules import naming
from meshc.types.dictionaries.passing import parameters
from meshc.types.environment.refs import ActorRef, FunctionRef, Ref, SupervisorRef
from meshc.types.terms.print import show_result, show_signature
from meshc.types.terms.term import Scheme, Type
from meshc.types.typed import TypedModule


def entry_points(
    typed: TypedModule, started: Container[Ref | None]
) -> dict[ActorRef | SupervisorRef | FunctionRef, Scheme | Type]:
    """Return the definitions in `typed` that other nodes may start, with their types.

    A private function is included if it is among the `started` functions, whose values may be sent.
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
        if function.public or ref in started:
            signatures[ref] = function.scheme
    return signatures


def wire_name(ref: ActorRef | SupervisorRef | FunctionRef) -> str:
    """Return the name that other nodes use for a function or actor."""
    return naming.wire_name(ref.module, ref.name)


def is_entry_point(ref: Ref, f: Lowerer) -> TypeGuard[ActorRef | SupervisorRef | FunctionRef]:
    """Return whether `ref` is an actor, a supervisor, or a function that is not a method."""
    if isinstance(ref, FunctionRef):
        return ref.name in f.module.effects.modules[ref.module].interface.functions
    return isinstance(ref, ActorRef | SupervisorRef)


def identity_of(
    f: Lowerer, ref: ActorRef | SupervisorRef | FunctionRef
) -> tuple[str, int, str, str]:
    """Return the name, the arity and the printed types on which two nodes must agree."""
    type_ = _type_of(f, ref)
    result = show_result(type_) if isinstance(ref, FunctionRef) else ""
    return wire_name(ref), ref.arity, show_signature(type_), result


def entry_of(f: Lowerer, ref: ActorRef | SupervisorRef | FunctionRef) -> ast.expr:
    """Return the Python callable that runs `ref` as a process. Its first parameter is `me`."""
    function = target(f, ref)
    if not (isinstance(ref, ActorRef) or suspends(f, ref)):
        py, inner = f.py, Lowerer(f.module)
        params = [inner.names.claim(f"arg{i + 1}") for i in range(ref.arity)]
        taken = declare_dictionaries(inner, parameters(_type_of(f, ref)))
        arguments = py.arguments(["me", *params])
        add_dictionaries(inner, arguments, taken)
        values = [*params, *(name for name, _ in taken)]
        function = py.lambda_(arguments, py.call(function, [*map(py.name, values)]))
    return accepting(f, function, entry_keys(f, ref))


def entry_keys(f: Lowerer, ref: ActorRef | SupervisorRef | FunctionRef) -> list[ast.expr]:
    """Return the keys of the dictionary parameters of an entry point."""
    type_ = _type_of(f, ref)
    return dictionary_keys(f, type_, parameters(type_))


def _type_of(f: Lowerer, ref: ActorRef | SupervisorRef | FunctionRef) -> Scheme | Type:
    interface = f.module.effects.modules[ref.module].interface
    if isinstance(ref, FunctionRef):
        return interface.functions[ref.name].overloads[ref.arity].type
    return (interface.actors if isinstance(ref, ActorRef) else interface.supervisors)[ref.name].type
