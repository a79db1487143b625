"""Constraint that a call of a trait method on a type parameter fits the method that will run.

The interface's signature does not say everything about some methods. The body of a default method
can require more of `Self`, an impl can add weak bounds to a method's own type variables, and it
chooses the error type of `try_from` and the types that the interface omits.
"""

from collections.abc import Callable, Hashable
from dataclasses import replace
from functools import partial

from meshc.records import dataclass
from meshc.syntax.tree import Span
from meshc.types.constraints.coercions import coerce
from meshc.types.constraints.impl_lookup import default_instance
from meshc.types.constraints.impl_selection import matching_impls, when_decided
from meshc.types.constraints.late_checks import check_later
from meshc.types.constraints.signature_uses import instantiate_definition
from meshc.types.constraints.solver import Context, Obligation
from meshc.types.constraints.traits import look_up_by_class
from meshc.types.environment.functions import Overload
from meshc.types.environment.refs import Dictionary
from meshc.types.environment.traits import ImplInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import TTuple, TVar, Type, children, prune, substitute


@dataclass(eq=False)
class SignatureBound(Obligation):
    """Constraint that the method `name` of a type's impl of `trait<args>` has the type `use`.

    If the interface leaves a part of that type open, the impl can need dictionaries for it.
    The call then has a dictionary of its own, and `is_open` is true.
    """

    trait_key: str
    args: tuple[Type, ...]
    name: str
    use: Type
    is_open: bool = False

    def dictionary(self, variable: TVar) -> Dictionary | None:
        if not self.is_open:
            return None
        return Dictionary(self.trait_key, variable, self.args, self.name, self.use)

    def reason(self) -> str:
        return f"method `{self.name}` is called here"

    def subject(self) -> Hashable:
        return SignatureBound, self.trait_key, self.name, self.by_class

    def map_types(self, change: Callable[[Type], Type]) -> SignatureBound:
        args = tuple(map(change, self.args))
        return replace(self, args=args, use=change(self.use), span=None)

    def types(self) -> tuple[Type, ...]:
        return (*self.args, self.use)

    def settle(self, cx: Context, type_: Type, span: Span) -> None:
        at = self.span or span
        candidates = partial(matching_impls, cx, self.trait_key, type_, self.args)
        apply = partial(self._apply, cx, type_, at)
        when_decided(cx, (type_, *self.args), candidates, apply, at, (self.use,))

    def _apply(self, cx: Context, type_: Type, at: Span, impls: list[ImplInfo]) -> None:
        # The type's `TraitBound` reports a missing or ambiguous impl.
        if len(impls) != 1:
            return
        impl = impls[0]
        overload = impl.method(self.name)
        if overload is None:
            if impl.trait.undeclared:
                message = f"no method `{self.name}` on type {show(type_)}"
                advice = f"add `{self.name}` to `impl {impl.trait.name} for {impl.target_name}`"
                label = "no such method"
                cx.error("E0030", message, at, label=label, labels=self.labels(), helps=[advice])
            return
        use = TTuple((type_, self.use))
        if overload in cx.pending_methods and overload not in cx.signatures:
            check_later(cx, impl, use, at, lambda copy: self._check(cx, impl, overload, copy, at))
        else:
            self._check(cx, impl, overload, use, at)

    def _check(
        self, cx: Context, impl: ImplInfo, overload: Overload, use: Type, span: Span
    ) -> None:
        """Unify the implementing type and the signature of `overload` with the pair `use`."""
        # Default methods can call each other in a cycle.
        key = overload, id(prune(children(use)[0]))
        if key in cx.checked_signatures or overload.of is None:
            return
        target = children(use)[0]
        signature = None if self.by_class else default_instance(cx, impl, self.name, target, span)
        if signature is None:
            signature, mapping = instantiate_definition(cx, overload, span)
            if self.by_class:
                look_up_by_class(mapping)
            target = substitute(overload.of, mapping or {})
        method = TTuple((target, signature))
        cx.checked_signatures.add(key)
        failure = cx.unify(method, use, span)
        if failure is not None and coerce(cx, use, method, span) is None:
            failure = None
        cx.checked_signatures.remove(key)
        # The `TraitBound` has already reported a conflict in a single implied type.
        if failure is not None and all(error.span != span for error in cx.diagnostics[-1:]):
            label = f"method `{self.name}` has type {{expected}}, but is used as {{found}}"
            cx.mismatch(failure, signature, children(use)[1], span, label, self.labels(), [])
