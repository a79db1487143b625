"""Messages to a pid whose type is written as `Pid<Service>`.

An annotation is resolved before the service's `receive` is inferred, so the type names the service
but not its message type. The messages are therefore checked after inference.
"""

from __future__ import annotations

from meshc.syntax import tree
from meshc.types.constraints.impl_lookup import match_arguments
from meshc.types.constraints.solver import Context
from meshc.types.environment.refs import library_name
from meshc.types.mailboxes.uses import SENDING, message_type
from meshc.types.terms.print import show
from meshc.types.terms.service_pids import instance_pairs
from meshc.types.terms.term import (
    TCon,
    TVar,
    Type,
    expand_pid,
    free_variables,
    substitute,
    without_instance,
)
from meshc.types.terms.unify import unify


def check_service_messages(cx: Context) -> None:
    """Report the messages that do not fit the service of their pid (E0014).

    All types must be resolved.
    """
    if not cx.has_services:
        return
    for node in cx.types:
        if isinstance(node, tree.Send):
            _check(cx, node.args[0], node.args[-1])
        elif isinstance(node, tree.Call | tree.Pipe):
            ref, arguments = cx.typed.application(node)
            if library_name(ref) in SENDING:
                _check(cx, arguments[0], arguments[-1])


def _check(cx: Context, address: tree.Expr, message: tree.Expr) -> None:
    pid, sent = cx.types.get(address), cx.types.get(message)
    pid = expand_pid(pid) if isinstance(pid, TCon) else None
    if pid is None or without_instance(pid).args or sent is None:
        return
    for service in sorted(pid.services, key=show):
        assert service.module is not None
        started = cx.world.modules[service.module].services[service.name].pid
        if not isinstance(started, TCon) or (accepted := message_type(started)) is None:
            continue
        # The type arguments of a generic service can determine its message type.
        for known, own in instance_pairs(pid, started):
            accepted = substitute(accepted, match_arguments([(own, known)]))
        if unify(_copy(accepted), _copy(sent), []) is not None:
            cx.error(
                "E0014",
                f"message type mismatch: expected {show(accepted)}, found {show(sent)}",
                message.span,
                label=f"this message has type {show(sent)}",
                helps=[f"the `receive` of `{service.name}` handles {show(accepted)}"],
            )


def _copy(type_: Type) -> Type:
    """Return a type with fresh variables, so that unification leaves the original unchanged."""
    return substitute(type_, {variable: TVar(0) for variable in free_variables([type_])})
