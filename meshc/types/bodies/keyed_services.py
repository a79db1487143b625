"""Type inference that entities and sharded services share: the key, and `upgrade`."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.bodies.services import ServiceChecking
from meshc.types.constraints.coercions import coerce
from meshc.types.constraints.solver import Context
from meshc.types.declarations.services import definition_error
from meshc.types.environment.declarations import Upgrade
from meshc.types.environment.scopes import Env, Frame, Mailbox
from meshc.types.expressions.blocks import tail_span
from meshc.types.expressions.functions import declare_signature, function_frame, infer_bodies
from meshc.types.resolution.stored_types import Declared
from meshc.types.terms.print import show, show_stored
from meshc.types.terms.term import ERROR, INT, STRING, TFun, free_variables, resolve


class KeyedChecking(ServiceChecking, ABC):
    """Inference state of a service whose state outlives the build that created it."""

    def infer_body(self, cx: Context) -> None:
        """Check all bodies, in which `Service.key` has this service's key type."""
        cx.keyed = self.service
        try:
            super().infer_body(cx)
            for upgrade in self.service.upgrades:
                self._upgrade(cx, upgrade)
            self._infer_own_functions(cx)
        finally:
            cx.keyed = None

    @abstractmethod
    def _infer_own_functions(self, cx: Context) -> None:
        """Check the functions that only this kind of service can have."""

    def generalise(self, cx: Context) -> None:
        """Record the old state types, which are final now."""
        for upgrade in self.service.upgrades:
            upgrade.old = resolve(upgrade.old)
        super().generalise(cx)

    def _upgrade(self, cx: Context, upgrade: Upgrade) -> None:
        frame = function_frame(cx, upgrade.clauses[0], None)
        frame.kind = "entity"
        frame.mailbox = self._mailbox if self.service.entity else Mailbox("upgrade")
        signature = declare_signature(cx, frame, upgrade.clauses)
        upgrade.old = signature.params[0]
        self._infer_new_state(cx, frame, upgrade.clauses, signature)

    def _declare_state_parameter(
        self, cx: Context, frame: Frame, clauses: Sequence[tree.FunctionDef]
    ) -> TFun:
        """Return the signature of a function whose only parameter is the state."""
        signature = declare_signature(cx, frame, clauses)
        declared, span = signature.params[0], clauses[0].clause.params[0].span
        failure = cx.unify(self.state, declared, span)
        if failure is not None:
            helps = [f"the parameter of `{clauses[0].name}` is the {self.service.kind}'s state"]
            label = "this has type {found}"
            cx.mismatch(failure, self.state, declared, span, label, self._state_label(), helps)
        return signature

    def _infer_new_state(
        self, cx: Context, frame: Frame, clauses: Sequence[tree.FunctionDef], signature: TFun
    ) -> None:
        """Check the clauses of a function that returns a state."""
        infer_bodies(cx, Env(None, frame), clauses, signature)
        first = clauses[0]
        span = tail_span(first.clause.body)
        failure = coerce(cx, self.state, frame.result, span)
        if failure is not None:
            helps = [f"`{first.name}` must return the {self.service.kind}'s current state type"]
            label = "this has type {found}"
            cx.mismatch(failure, self.state, frame.result, span, label, self._state_label(), helps)

    def _check_key(self, cx: Context, code: str) -> bool:
        """Return whether the parameters of `init` are one valid key. If not, report `code`."""
        service, types = self.service, self._init_params
        if len(types) == 1 and resolve(types[0]) in (STRING, INT, ERROR):
            return True
        params = service.init[0].clause.params if service.init else ()
        span = params[:2][-1].span if params else service.init_span
        label = "the key is the only parameter of `init`"
        if len(params) == 1:
            label = (
                "the type is unknown" if free_variables(types) else f"this has type {show(*types)}"
            )
        message = f"the key of {service.kind} `{service.name}` must be one `String` or `Int`"
        help_ = 'write `fn init(key :: String)`; for a compound key, join its parts: `"${a}/${b}"`'
        cx.error(code, message, span, label=label, helps=[help_])
        return False

    def _declared_values(self) -> Iterator[Declared]:
        """Yield the state, and then the parameters and the reply of each handler."""
        service, state = self.service, resolve(self.state)
        yield Declared(
            f"the state of `{service.name}`", state, service.init_span, "fn init(…) -> {}"
        )
        for client in service.clients.values():
            handler, type_ = client.handler, client.type
            if handler is None or client.ref.is_watch:
                continue
            assert isinstance(type_, TFun)
            types = type_.params[client.ref.arity - len(handler.params) :]
            for param, part in zip(handler.params, types, strict=True):
                form = f"{getattr(param.pattern, 'name', '_')} :: {{}}"
                yield Declared(f"a parameter of `{handler.name}`", part, param.span, form)
            span = handler.name_span if handler.result is None else handler.result.span
            form = f"call {handler.name}(…) :: {{}}"
            yield Declared(f"the reply of `{handler.name}`", type_.result, span, form)

    def _check_upgrades(self, cx: Context, check_type: Callable[[Declared], bool]) -> None:
        """Report each `upgrade` that would never run.

        `check_type` reports an invalid old type, and returns whether the type is valid.
        """
        code, state = definition_error(self.service.definition), resolve(self.state)
        seen: dict[str, Span] = {}
        for upgrade in self.service.upgrades:
            old, span = resolve(upgrade.old), upgrade.clauses[0].clause.params[0].span
            if not check_type(Declared("the old state", old, span, "fn upgrade(old :: {})")):
                continue
            if show_stored(old) == show_stored(state):
                cx.error(
                    code,
                    f"`upgrade` takes the current state type, {show(state)}",
                    span,
                    label="a state of this type is read without an upgrade",
                    helps=[
                        "keep the old type under its old name, and give the new type another name"
                    ],
                )
            elif (first := seen.setdefault(show_stored(old), span)) != span:
                message = f"`upgrade` is already defined for {show(old)}"
                help_ = "put all clauses for one type next to each other"
                cx.redefinition(message, span, first, help_, code)
