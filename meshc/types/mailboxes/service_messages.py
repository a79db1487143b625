"""Messages to a pid whose type is written as `Pid<Service>`.

An annotation is resolved before the service's `receive` is inferred, so the type names the service
but not its message type. The messages are therefore checked after inference: those of `send`, and
those of every function that takes such a pid as a `Pid<M>`, such as `Process.ask`.
"""

from collections.abc import Iterator, Sequence

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.types.constraints.impl_lookup import match_arguments
from meshc.types.constraints.solver import Context
from meshc.types.environment.refs import library_name
from meshc.types.mailboxes.uses import SENDING, message_type
from meshc.types.resolution.sendable import ASK
from meshc.types.terms.print import show
from meshc.types.terms.service_pids import has_service_pid, instance_pairs, same_shape
from meshc.types.terms.term import (
    ERROR,
    Scheme,
    TCon,
    TFun,
    TVar,
    Type,
    children,
    expand_pid,
    free_variables,
    pid_of,
    prune,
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
            address, message = node.args
            _check(cx, cx.types[address], pid_of(cx.types[message]), message, is_message=True)
        elif isinstance(node, tree.Spawn):
            _check_arguments(cx, node.target, node.args)
        elif isinstance(node, tree.Call | tree.Pipe):
            _check_arguments(cx, node.callee, cx.typed.application(node)[1])


def _check_arguments(cx: Context, function: tree.Expr, arguments: Sequence[tree.Expr]) -> None:
    signature = cx.types.get(function)
    params = signature.params if isinstance(signature, TFun) else ()
    for argument, param in zip(arguments, params, strict=False):
        if has_service_pid(actual := cx.types.get(argument, ERROR)):
            library = library_name(cx.typed.name_target(function))
            if argument is arguments[0] and library in (ASK, *SENDING):
                message = arguments[1 if library == ASK else -1]
                _check(cx, actual, param, message, is_message=True)
            else:
                _check(cx, actual, param, argument, is_message=False)


def _check(cx: Context, actual: Type, expected: Type, node: tree.Expr, *, is_message: bool) -> None:
    """Check the written pids in a value of type `actual`, which is used as `expected`."""
    actual, expected = prune(actual), prune(expected)
    pid = expand_pid(actual) if isinstance(actual, TCon) else None
    if pid is None or not pid.services:
        if same_shape(actual, expected):
            for pair in zip(children(actual), children(expected), strict=True):
                _check(cx, *pair, node, is_message=is_message)
    elif not without_instance(pid).args and (sent := message_type(expected)) is not None:
        for service, accepted in _message_types(cx, pid):
            _check_message(cx, service, accepted, sent, node, is_message=is_message)


def _message_types(cx: Context, pid: TCon) -> Iterator[tuple[str, Type]]:
    """Yield the name and the message type of each service that `pid` may belong to."""
    for service in sorted(pid.services, key=show):
        assert service.module is not None
        started = cx.world.modules[service.module].services[service.name].pid
        if isinstance(started, TCon) and (accepted := message_type(started)) is not None:
            # The type arguments of a generic service can determine its message type.
            for known, own in instance_pairs(pid, started):
                accepted = substitute(accepted, match_arguments([(own, known)]))
            yield service.name, accepted


def _check_message(
    cx: Context, service: str, accepted: Type, sent: Type, node: tree.Expr, *, is_message: bool
) -> None:
    """Check a message type, and its instance at each use of a function that is generic in it."""
    help_ = f"the `receive` of `{service}` handles {show(accepted)}"
    label = "this message has type {}" if is_message else "this pid is used for messages of type {}"
    waiting: list[tuple[tree.Node, Type]] = [(node, sent)]
    seen: set[tuple[tree.Node, Type]] = set()
    for place, instance in waiting:
        fresh: dict[TVar, Type] = {variable: TVar(0) for variable in free_variables([instance])}
        text = label.format(show(instance))
        if unify(_copy(accepted), substitute(instance, fresh), []) is not None:
            cx.error(
                "E0014",
                f"message type mismatch: expected {show(accepted)}, found {show(instance)}",
                place.span,
                label=text if place is node else "this use determines the type of the message",
                labels=[] if place is node else [Label(node.span, text)],
                helps=[help_],
            )
            return
        needed = {variable for variable, copy in fresh.items() if not isinstance(prune(copy), TVar)}
        if needed and not needed.isdisjoint(_exported_variables(cx)):
            message = f"the type of a message to `{service}` must be known in this module"
            helps = [f"annotate the parameters and the result; {help_}"]
            cx.error("E0014", message, node.span, label=text, helps=helps)
            return
        for use, arguments in cx.typed.instances.items() if needed else ():
            entry = use, substitute(instance, arguments)
            if not needed.isdisjoint(arguments) and entry not in seen:
                seen.add(entry)
                waiting.append(entry)


def _exported_variables(cx: Context) -> Iterator[TVar]:
    """Yield the type variables that another module can instantiate."""
    interface = cx.world.current
    types = [function.type for function in interface.overloads() if function.public]
    types += (actor.type for actor in interface.actors.values())
    types += (c.type for service in interface.services.values() for c in service.clients.values())
    return (
        variable for type_ in types if isinstance(type_, Scheme) for variable in type_.variables
    )


def _copy(type_: Type) -> Type:
    """Return a type with fresh variables, so that unification leaves the original unchanged."""
    return substitute(type_, {variable: TVar(0) for variable in free_variables([type_])})
