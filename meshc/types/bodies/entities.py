"""Type inference for entities.

An entity is checked like a service, with the key in place of the pid. Its key, state, parameters
and replies are stored, so the entity itself must determine their types, and they must be plain
data.
"""

from __future__ import annotations

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.bodies.services import ServiceChecking
from meshc.types.constraints.coercions import coerce
from meshc.types.constraints.solver import Context
from meshc.types.durable.views import check_relation, row_struct
from meshc.types.environment.declarations import ClientInfo, ServiceInfo, Upgrade, ViewInfo
from meshc.types.environment.scopes import Env, Frame
from meshc.types.expressions.blocks import tail_span
from meshc.types.expressions.functions import declare_signature, function_frame, infer_bodies
from meshc.types.resolution.stored_types import Declared, check_stored
from meshc.types.terms.print import show, show_stored
from meshc.types.terms.term import (
    INT,
    TFun,
    Type,
    list_of,
    option_of,
    resolve,
)


class EntityChecking(ServiceChecking):
    """Inference state of one entity in a binding group."""

    def __init__(self, cx: Context, service: ServiceInfo) -> None:
        assert service.entity is not None
        self.entity = service.entity
        super().__init__(cx, service)

    def _declare_address(self, cx: Context) -> tuple[Type, ...]:
        """Declare `keys`, and return the key parameter if the entity has one."""
        if not self._init_params:
            return ()
        key = self.entity.key = self._init_params[0]
        self.service.clients["keys"].type = TFun((option_of(key), INT), list_of(key))
        return (key,)

    def infer_body(self, cx: Context) -> None:
        """Check `init`, the handlers, the `upgrade` functions and `view`."""
        super().infer_body(cx)
        for upgrade in self.entity.upgrades:
            self._upgrade(cx, upgrade)
        if self.entity.view is not None:
            self._view(cx, self.entity.view)

    def _handler(
        self, cx: Context, client: ClientInfo, handler: tree.Handler, frame: Frame, reply: Type
    ) -> None:
        if handler.reply is not None:
            cx.error(
                "E0056",
                "the handler of an entity cannot reply later",
                handler.reply.span,
                label="a reply address is a pid, which cannot be stored",
                helps=["return the new state and the reply: `(state, reply)`"],
            )
        cx.entity = self.service
        try:
            super()._handler(cx, client, handler, frame, reply)
        finally:
            cx.entity = None

    def _upgrade(self, cx: Context, upgrade: Upgrade) -> None:
        frame = function_frame(cx, upgrade.clauses[0], None)
        frame.kind, frame.mailbox = "entity", self._mailbox
        signature = declare_signature(cx, frame, upgrade.clauses)
        upgrade.old = signature.params[0]
        infer_bodies(cx, Env(None, frame), upgrade.clauses, signature)
        span = tail_span(upgrade.clauses[0].clause.body)
        failure = coerce(cx, self.state, frame.result, span)
        if failure is not None:
            helps = ["`upgrade` must return the entity's current state type"]
            label = "this has type {found}"
            cx.mismatch(failure, self.state, frame.result, span, label, self._state_label(), helps)

    def _view(self, cx: Context, view: ViewInfo) -> None:
        first = view.clauses[0]
        frame = function_frame(cx, first, None)
        frame.kind, frame.mailbox = "entity", self._mailbox
        signature = declare_signature(cx, frame, view.clauses)
        declared, span = signature.params[0], first.clause.params[0].span
        failure = cx.unify(self.state, declared, span)
        if failure is not None:
            helps = ["the parameter of `view` is the entity's state"]
            label = "this has type {found}"
            cx.mismatch(failure, self.state, declared, span, label, self._state_label(), helps)
        cx.entity = self.service
        try:
            infer_bodies(cx, Env(None, frame), view.clauses, signature)
        finally:
            cx.entity = None
        view.result = frame.result

    def generalise(self, cx: Context) -> None:
        """Check the stored types, which are final now."""
        entity = self.entity
        entity.state = resolve(self.state)
        entity.key = entity.key and resolve(entity.key)
        for upgrade in entity.upgrades:
            upgrade.old = resolve(upgrade.old)
        if (view := entity.view) is not None:
            view.result = resolve(view.result)
            view.row = row_struct(cx, view.result)
        # An earlier error may be the reason why a type is unknown.
        if cx.errors == self._errors and (entity.key is None or self._check_key(cx, "E0057")):
            self._check_stored_types(cx)
            if entity.view is not None:
                check_relation(cx, self.service, entity.view)
        super().generalise(cx)

    def _check_stored_types(self, cx: Context) -> None:
        state = self.entity.state
        advice = "entities store their states and requests; use plain data, such as a key or a name"
        for value in self._declared_values():
            check_stored(cx, "E0057", value, advice)
        seen: dict[str, Span] = {}
        for upgrade in self.entity.upgrades:
            old, span = upgrade.old, upgrade.clauses[0].clause.params[0].span
            value = Declared("the old state", old, span, "fn upgrade(old :: {})")
            if check_stored(cx, "E0057", value, advice):
                _check_upgraded_type(cx, old, state, span, seen.setdefault(show_stored(old), span))


def _check_upgraded_type(cx: Context, old: Type, state: Type, span: Span, first: Span) -> None:
    """Report an `upgrade` that would never run. `first` is the first one for the same type."""
    if show_stored(old) == show_stored(state):
        cx.error(
            "E0056",
            f"`upgrade` takes the current state type, {show(state)}",
            span,
            label="a stored state of this type is loaded without an upgrade",
            helps=["keep the old type under its old name, and give the new type another name"],
        )
    elif first != span:
        message = f"`upgrade` is already defined for {show(old)}"
        cx.redefinition(
            message, span, first, "put all clauses for one type next to each other", "E0056"
        )
