"""Type inference for watches.

A watch is checked like a handler whose result is only a value. For

    watch Page(limit :: Int) :: Page do |cards, names| … end

the client function has the type `(Key, Int) -> Watch<Page>`. The body often does not determine the
element type of `names`, for example if it only counts them. That type is therefore not generalized,
and any `as:` in the module can determine it.

A watch is a `tree.Handler` of the kind `watch`, and its `ClientRef` has `is_watch`. The client
function only creates a value, so the analyses of requests skip such references. `Service.requests`
and `Service.watches` separate the two kinds of member for later passes.
"""

from collections.abc import Iterator
from typing import Final

from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.environment.declarations import ClientInfo, ServiceInfo
from meshc.types.environment.scopes import Env, Frame
from meshc.types.expressions.functions import parameter_types
from meshc.types.expressions.patterns import check_pattern
from meshc.types.matching.exhaustiveness import check_state_pattern
from meshc.types.terms.term import TCon, TFun, TVar, Type, list_of, resolve
lazy from meshc.types.resolution.stored_types import Declared, check_stored

_USE_DATA: Final = "other nodes and builds get this value; use plain data, such as a key or a name"


def declare_watch(cx: Context, service: ServiceInfo, client: ClientInfo, frame: Frame) -> None:
    """Complete the signature of a watch, whose `client` so far has the type of a call."""
    watch, call = client.handler, client.type
    assert watch is not None
    assert isinstance(call, TFun)
    frame.kind, frame.result = "watch", call.result
    client.type = TFun(call.params, TCon("Watch", (call.result,)))
    if watch.presence is not None:
        client.presence = TVar(0)
        parameter_types(cx, frame, [watch.presence], [list_of(client.presence)], [watch.presence])
    if service.definition.has_start:
        cx.error(
            "E0097",
            f"`{service.name}` cannot have a watch, because it has no keys",
            watch.name_span,
            label="only an entity or a sharded service can have a watch",
            helps=[
                f"write `@entity service {service.name}`, or read the value with a `call` handler"
            ],
        )


def bind_presence(cx: Context, env: Env, pattern: tree.Pattern, element: Type) -> None:
    """Bind the names in the pattern for a watch's presence."""
    errors = cx.errors
    check_pattern(cx, env, pattern, list_of(element))
    if cx.errors == errors:
        check_state_pattern(cx, pattern, list_of(element), "presence")


def check_watch_types(cx: Context) -> None:
    """Report the watches whose types are not known or not storable. Call this after inference."""
    # An earlier error may be the reason why a type is unknown.
    for service in () if cx.errors else cx.world.current.services.values():
        for client in service.clients.values():
            if client.ref.is_watch and client.handler is not None:
                errors = cx.errors
                for value in _declared_values(client, client.handler):
                    # The value often contains the presence or a parameter.
                    if cx.errors == errors:
                        check_stored(cx, "E0097", value, _USE_DATA)


def _declared_values(client: ClientInfo, watch: tree.Handler) -> Iterator[Declared]:
    """Yield the parameters, the presence and the value of a watch."""
    type_, name = client.handled, watch.name
    types = type_.params[client.ref.arity - len(watch.params) :]
    for param, part in zip(watch.params, types, strict=True):
        yield _parameter(f"a parameter of `{name}`", param, part)
    if watch.presence is not None and client.presence is not None:
        yield _parameter(f"the presence of `{name}`", watch.presence, list_of(client.presence))
    span = watch.name_span if watch.result is None else watch.result.span
    yield Declared(
        f"the value of `{name}`", resolve(type_.result), span, f"watch {name}(…) :: {{}}"
    )


def _parameter(subject: str, param: tree.Param, type_: Type) -> Declared:
    form = f"{getattr(param.pattern, 'name', '_')} :: {{}}"
    return Declared(subject, resolve(type_), param.span, form)
