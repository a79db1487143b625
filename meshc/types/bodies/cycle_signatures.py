"""The signatures of sharded services in an import cycle (`meshc.modules.import_cycles`).

A member of a cycle derives an interface for each other member from its annotations, and never reads
the result of that member's check. Its own check then does not depend on the order of the modules.
`check_cycle_signatures` ensures that these annotations determine the real types.
"""

from collections.abc import Iterator
from dataclasses import replace

from meshc.modules.import_cycles import RULE, sharded_services
from meshc.modules.scope import ModuleScope
from meshc.source import Span
from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.declarations.annotations import written_type
from meshc.types.declarations.declarations import declare
from meshc.types.environment.declarations import Interface
from meshc.types.environment.global_env import GlobalEnv, Interfaces
from meshc.types.terms.term import (
    ERROR,
    UNINHABITED,
    Scheme,
    TCon,
    Type,
    all_subterms,
    free_variables,
    monotype,
    resolve,
    substitute,
)
from meshc.types.typed import TypedModule
lazy from meshc.types.bodies.sharded_services import ShardedChecking


def cycle_interfaces(scope: ModuleScope, interfaces: Interfaces) -> dict[str, Interface]:
    """Return the interfaces of the other members of a module's import cycle, by name.

    Each has only sharded services. `interfaces` must include the `ModuleScope.prerequisites`.
    """
    members = (scope, *scope.cycle.values())
    empty = {member.name: Interface(member.name, imports=member.visible) for member in members}
    return {name: _interface(member, interfaces, empty) for name, member in scope.cycle.items()}


def _interface(
    scope: ModuleScope, interfaces: Interfaces, cycle: dict[str, Interface]
) -> Interface:
    interface = Interface(scope.name, imports=scope.visible, lost=scope.tree.lost)
    typed = TypedModule(scope.name, scope.source, scope.tree, interface)
    # The check of that module reports the errors in its annotations.
    cx = Context(scope, typed, GlobalEnv(interface, interfaces, cycle=cycle))
    declare(cx)
    for service in interface.services.values():
        sharding = ShardedChecking(cx, service).sharding
        sharding.key = _closed(sharding.key)
        for client in service.clients.values():
            client.type = Scheme((), _closed(monotype(client.type)))
            client.presence = client.presence and _closed(client.presence)
    declared = replace(interface, types={})
    declared.mentions_never = UNINHABITED in _declared_types(declared)
    return declared


def _closed(type_: Type) -> Type:
    """Return a type with `ERROR` for each part that the annotations do not determine."""
    return resolve(substitute(type_, dict.fromkeys(free_variables([type_]), ERROR)))


def _declared_types(interface: Interface) -> Iterator[Type]:
    """Yield all parts of the signatures of the handlers and watches in an interface."""
    for service in interface.services.values():
        for client in (client for client in service.clients.values() if client.handler):
            yield from all_subterms(filter(None, (monotype(client.type), client.presence)))


def check_cycle_signatures(cx: Context) -> None:
    """Report the signatures of the module that the other members of its cycle cannot use."""
    if not cx.scope.cycle:
        return
    if any(ERROR in _declared_types(cx.world.others[name]) for name in cx.scope.cycle):
        # The other module has the diagnostic, but some types of this one may be unknown too.
        cx.errors += 1
    for service in sharded_services(cx.scope.tree):
        params = [p for f in service.functions if f.name == "init" for p in f.clause.params]
        # One clause of `init` is enough to declare the key.
        for param in [param for param in params if param.annotation] or params[:1]:
            _check(cx, f"the key of `{service.name}`", param.annotation, param.span)
        for handler in service.handlers:
            name = f"`{handler.name}`"
            for param in handler.params:
                _check(cx, f"a parameter of {name}", param.annotation, param.span)
            if presence := handler.presence:
                _check(cx, f"the presence of {name}", presence.annotation, presence.span)
            if handler.kind != "cast":
                subject = f"the {'reply' if handler.kind == 'call' else 'value'} of {name}"
                _check(cx, subject, handler.result, handler.name_span)


def _check(cx: Context, subject: str, annotation: tree.TypeExpr | None, span: Span) -> None:
    """Report an annotation that is missing, is incomplete, or has a type of this module."""
    type_ = None if annotation is None else written_type(cx, annotation, {})
    span = annotation.span if annotation else span
    if type_ is None or free_variables([type_]):
        message = f"{subject} needs a complete type, because this module is in an import cycle"
        label = "this omits type arguments" if annotation else "this has no annotation"
        help_ = "write the type after `::`, with all its arguments, as in `:: List<String>`"
    elif own := next(_own_types(cx, type_), None):
        message = f"{subject} uses `{own}`, which is defined inside an import cycle"
        label = "the other modules of the cycle cannot see this type"
        help_ = f"move `{own}` into a module that imports no module of the cycle"
        if any(service.name == own for service in sharded_services(cx.scope.tree)):
            help_ = f"use the key of `{own}` instead of its pid"
    else:
        return
    others = ", ".join(f"`{name}`" for name in cx.scope.cycle)
    notes = [f"the cycle includes {others}", RULE]
    cx.error("E0054", message, span, label=label, notes=notes, helps=[help_])


def _own_types(cx: Context, type_: Type) -> Iterator[str]:
    """Yield the names of the module's types and services that occur in a type."""
    for part in all_subterms([type_]):
        for con in (part, *part.services) if isinstance(part, TCon) else ():
            if con.module == cx.scope.name:
                yield con.name
