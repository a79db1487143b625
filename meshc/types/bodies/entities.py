"""Type inference for entities.

An entity is checked like a service, with the key in place of the pid. Its key, state, parameters
and replies are stored, so the entity itself must determine their types, and they must be plain
data.
"""

from meshc.syntax import tree
from meshc.types.bodies.keyed_services import KeyedChecking
from meshc.types.constraints.solver import Context
from meshc.types.durable.views import check_relation, row_struct
from meshc.types.environment.declarations import ClientInfo, ServiceInfo, ViewInfo
from meshc.types.environment.scopes import Env, Frame
from meshc.types.expressions.functions import function_frame, infer_bodies
from meshc.types.resolution.stored_types import check_stored
from meshc.types.terms.term import (
    INT,
    TFun,
    Type,
    list_of,
    option_of,
    resolve,
)


class EntityChecking(KeyedChecking):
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

    def _infer_own_functions(self, cx: Context) -> None:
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

    def _view(self, cx: Context, view: ViewInfo) -> None:
        frame = function_frame(cx, view.clauses[0], None)
        frame.kind, frame.mailbox = "entity", self._mailbox
        signature = self._declare_state_parameter(cx, frame, view.clauses)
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
        advice = "entities store their states and requests; use plain data, such as a key or a name"
        for value in self._declared_values():
            check_stored(cx, "E0057", value, advice)
        self._check_upgrades(cx, lambda old: check_stored(cx, "E0057", old, advice))
