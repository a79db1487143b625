"""Type inference for sharded services.

A sharded service is checked like a service, with the key in place of the pid. It has no `start`
that could choose types for an instance, so its own definition must determine them. A request may
go to another node, and so may the state and the mailbox when a key moves.
"""

from meshc.syntax.tree import Span
from meshc.types.bodies.keyed_services import KeyedChecking
from meshc.types.constraints.solver import Context
from meshc.types.environment.declarations import ServiceInfo
from meshc.types.environment.scopes import Env
from meshc.types.expressions.functions import function_frame
from meshc.types.expressions.type_parameters import check_type_parameters
from meshc.types.resolution.sendable import (
    data_help,
    find_function,
    find_local_value,
    report_remote,
)
from meshc.types.resolution.stored_types import Declared, check_known
from meshc.types.terms.print import show
from meshc.types.terms.schemes import is_only_printed
from meshc.types.terms.term import INT, TFun, Type, list_of, resolve


class ShardedChecking(KeyedChecking):
    """Inference state of one sharded service in a binding group."""

    def __init__(self, cx: Context, service: ServiceInfo) -> None:
        assert service.sharding is not None
        self.sharding = service.sharding
        super().__init__(cx, service)

    def _declare_address(self, cx: Context) -> tuple[Type, ...]:
        """Declare `keys` and `monitor`, and return the key parameter if the service has one."""
        if not self._init_params:
            self.service.clients["monitor"].type = TFun((cx.fresh(),), INT)
            return ()
        key = self.sharding.key = self._init_params[0]
        self.service.clients["keys"].type = TFun((), list_of(key))
        self.service.clients["monitor"].type = TFun((key, cx.fresh()), INT)
        return (key,)

    def _infer_own_functions(self, cx: Context) -> None:
        """Check `resume`, which runs in the key's process like a handler."""
        if clauses := self.sharding.resume:
            frame = function_frame(cx, clauses[0], None)
            frame.kind, frame.mailbox = "handler", self._mailbox
            self._bind_state(cx, Env(None, frame), None)
            signature = self._declare_state_parameter(cx, frame, clauses)
            self._infer_new_state(cx, frame, clauses, signature)
            check_type_parameters(cx, frame, clauses[0])

    def generalise(self, cx: Context) -> None:
        """Check the types, which are final now."""
        sharding = self.sharding
        sharding.key = resolve(sharding.key)
        sharding.state = resolve(self.state)
        sharding.message = self.message and resolve(self.message)
        # An earlier error may be the reason why a type is unknown.
        if cx.errors == self._errors and (self.service.is_keyless or self._check_key(cx, "E0096")):
            state, *requests = self._declared_values()
            _check_moved(cx, state, "loses its state")
            for value in requests:
                if check_known(cx, "E0096", value):
                    report_remote(cx, value.type, value.span, value.subject)
            self._check_messages(cx)
            self._check_upgrades(cx, lambda old: _check_data(cx, old))
        if self.message is not None:
            cx.generalise(self.message)
        super().generalise(cx)

    def _check_messages(self, cx: Context) -> None:
        messages, type_ = self.service.definition.messages, self.sharding.message
        # A `receive` that only takes system messages, or prints any message, leaves the type open.
        if not (messages and type_) or is_only_printed(type_):
            return
        span = Span(messages.span.start, messages.span.start + len("receive"))
        subject = f"a message of `{self.service.name}`"
        _check_moved(cx, Declared(subject, type_, span, "let _ :: {} = message"), "loses it")


def _check_data(cx: Context, value: Declared) -> bool:
    """Return whether the type of a value is known and has no function. If not, report it."""
    function = find_function(cx.world, value.type)
    if function is None:
        return check_known(cx, "E0096", value)
    cx.error(
        "E0096",
        f"{value.subject} cannot move to another build, because it contains {function}",
        value.span,
        label=f"this has type {show(value.type)}",
        notes=["the next build may not have the code of the function"],
        helps=["use a sum type with a variant for each behaviour, and select the code with `case`"],
    )
    return False


def _check_moved(cx: Context, value: Declared, outcome: str) -> None:
    """Check a value that moves with its key. `outcome` is what a key does if the value cannot."""
    if _check_data(cx, value) and (local := find_local_value(cx.world, value.type)):
        message = f"{value.subject} cannot move to another node, because it contains {local}"
        helps = [
            f"a key that moves {outcome}; keep the value in a linked service that `resume` starts",
            *data_help(cx.world, value.type),
        ]
        label = f"this has type {show(value.type)}"
        cx.error("W0015", message, value.span, label=label, helps=helps, warning=True)
