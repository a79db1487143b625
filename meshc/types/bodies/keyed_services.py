"""Keys and declared values, which entities and sharded services have in common."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context
from meshc.types.environment.declarations import ServiceInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import ERROR, INT, STRING, TFun, Type, free_variables, resolve


class DeclaredValue(NamedTuple):
    """A value whose type the service must determine. See `check_stored` for the fields."""

    subject: str
    type: Type
    span: Span
    annotation: str


def check_key(cx: Context, code: str, service: ServiceInfo, types: Sequence[Type]) -> bool:
    """Return whether `types`, the parameters of `init`, are one key. If not, report `code`."""
    if len(types) == 1 and resolve(types[0]) in (STRING, INT, ERROR):
        return True
    params = service.init[0].clause.params if service.init else ()
    span = (service.init[0] if service.init else service.definition).name_span
    label = "the key is the only parameter of `init`"
    if params:
        span = params[:2][-1].span
    if len(params) == 1:
        is_known = not free_variables(types)
        label = f"this has type {show(types[0])}" if is_known else "the type is unknown"
    kind = "entity" if service.entity else "sharded service"
    message = f"the key of {kind} `{service.name}` must be one `String` or `Int`"
    help_ = 'write `fn init(key :: String)`; for a compound key, join its parts: `"${a}/${b}"`'
    cx.error(code, message, span, label=label, helps=[help_])
    return False


def state_value(service: ServiceInfo, state: Type) -> DeclaredValue:
    """Return the state of a service, whose type is `state`."""
    span = (service.init[0] if service.init else service.definition).name_span
    return DeclaredValue(f"the state of `{service.name}`", state, span, "fn init(…) -> {}")


def request_values(service: ServiceInfo) -> Iterator[DeclaredValue]:
    """Yield the parameters and replies of the handlers, before their types are generalized."""
    for client in service.clients.values():
        handler, type_ = client.handler, client.type
        if handler is None:
            continue
        assert isinstance(type_, TFun)
        types = type_.params[client.ref.arity - len(handler.params) :]
        for param, part in zip(handler.params, types, strict=True):
            form = f"{getattr(param.pattern, 'name', '_')} :: {{}}"
            yield DeclaredValue(f"a parameter of `{handler.name}`", part, param.span, form)
        span = handler.name_span if handler.result is None else handler.result.span
        form = f"call {handler.name}(…) :: {{}}"
        yield DeclaredValue(f"the reply of `{handler.name}`", type_.result, span, form)
