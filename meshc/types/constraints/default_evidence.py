"""Constraint that the default type evidence is correct for a type.

Some generic code gets no type evidence (`meshc.types.dictionaries.type_evidence`): a method that is
dispatched on the receiver's class, and a service whose types a later module determines. It then
starts a sum at the Int 0, encodes each value according to its class, and can neither decode a value
nor name a type. This bound finds the type arguments for which that would be wrong (E0030).
"""

from __future__ import annotations

from collections.abc import Callable, Hashable
from typing import Final, NamedTuple

from meshc.diagnostics.diagnostic import Label
from meshc.source import Source
from meshc.syntax.tree import Span
from meshc.types.constraints.impl_lookup import match_arguments
from meshc.types.constraints.late_checks import is_pending
from meshc.types.constraints.solver import Context, Obligation
from meshc.types.environment.builtin_traits import RUNTIME_TRAITS
from meshc.types.environment.functions import Overload
from meshc.types.environment.traits import ImplInfo
from meshc.types.terms.print import show
from meshc.types.terms.schemes import deeper
from meshc.types.terms.term import (
    CONCRETE,
    DESCRIPTOR,
    GENERIC,
    SHARED_ENCODINGS,
    SUM,
    Scheme,
    TCon,
    TVar,
    Type,
    children,
    free_variables,
    prune,
)

# `Map.get` also needs a zero, but without one it panics instead of giving a wrong result.
_ACTIONS: Final = {
    SUM: "sum values of type {}",
    "ToJson": "encode a {} as JSON",
    "FromJson": "decode a value of type {}",
    CONCRETE: "create a name or group for {}",
    DESCRIPTOR: "convert a {} for Python",
}


class _GenericCode(NamedTuple):
    """Code that gets no type evidence.

    Attributes:
        name: The description for an error message, such as "service `Log`".
        advice: The help text.
        trait: The key of an interface if the code lacks evidence only in a program that dispatches
            a method of that interface by class. Otherwise None.
    """

    name: str
    advice: str
    trait: str | None = None


def note_dynamic_use(cx: Context, impl: ImplInfo, receiver: Type, span: Span) -> None:
    """Record that generic code may select `impl` by the class of a value of type `receiver`."""
    if not impl.variables:
        return
    key = impl.trait.key
    code = _GenericCode(
        f"`impl {impl.title}`",
        "call the method directly on a value of known type, or use a type without type parameters",
        None if key in RUNTIME_TRAITS else key,
    )

    def require() -> None:
        for parameter, argument in match_arguments([(impl.target, receiver)]).items():
            _require(cx, code, parameter, argument, span)

    if is_pending(cx, impl):
        cx.pending_evidence.append((impl, require))
    else:
        require()


def settle_dynamic_uses(cx: Context) -> None:
    """Check the uses of impls that preceded their bodies. Call this before each generalization."""
    uses, cx.pending_evidence = cx.pending_evidence, []
    for impl, require in uses:
        require()
        if is_pending(cx, impl):
            cx.pending_evidence.append((impl, require))


def note_impl_instance(cx: Context, impl: ImplInfo, mapping: dict[TVar, Type], span: Span) -> None:
    """Record that an operator, an interpolation or a bound instantiates `impl` with `mapping`.

    These uses pass evidence at most for the receiver's type arguments, and not for the variables
    that occur only in their bounds, such as the result of `self.items.sum()` for `items :: T`.
    """
    code = _GenericCode(
        f"`impl {impl.title}`",
        "make that type an argument of the impl's type, as in a field `List<T>` instead of `T`",
    )
    of_receiver = free_variables([impl.target])
    for parameter, argument in mapping.items():
        if parameter not in of_receiver:
            _require(cx, code, parameter, argument, span)


def note_method_instance(
    cx: Context, impl: ImplInfo, method: Overload, use: Type, span: Span
) -> None:
    """Record that generic code calls a method of `impl` at the type `use`.

    Such a call passes no evidence for the type parameters that are the method's own. If it is
    dispatched by class, it passes none for the `Self` of a default method either.
    """
    if not isinstance(method.type, Scheme) or not method.type.bounds or method.of is None:
        return
    code = _GenericCode(
        f"method `{method.clauses[0].name}`", "call it where the type of the receiver is known"
    )
    of_receiver = free_variables([method.of, *method.trait_args])
    for parameter, argument in match_arguments([(method.type.type, use)]).items():
        if parameter not in of_receiver:
            _require(cx, code, parameter, argument, span)
        elif parameter is prune(method.of):
            _require(cx, code._replace(trait=impl.trait.key), parameter, argument, span)


def restrict_open_types(cx: Context) -> None:
    """Restrict the types that only later modules can determine for this module's processes."""
    interface = cx.world.current
    types = [
        (f"service `{name}`", client.type)
        for name, service in interface.services.items()
        for client in service.clients.values()
    ]
    types += [(f"supervisor `{name}`", info.type) for name, info in interface.supervisors.items()]
    for name, type_ in types:
        code = _GenericCode(name, f"annotate its parameters in the module {interface.name}")
        for variable in deeper(type_.type if isinstance(type_, Scheme) else type_, -1):
            if variable.level != GENERIC:
                _require(cx, code, variable, variable, None)
                # The spans of this file mean nothing in the module that will report an error.
                variable.bounds = [
                    bound.general(cx.source) if isinstance(bound, Obligation) else bound
                    for bound in variable.bounds or ()
                ] or None


def _require(
    cx: Context, code: _GenericCode, parameter: TVar, argument: Type, span: Span | None
) -> None:
    """Require that `code` works without evidence if its type `parameter` is `argument`."""
    traits = {getattr(bound, "trait", None) for bound in parameter.bounds or ()}
    for evidence in _ACTIONS:
        if evidence in traits:
            cx.add_constraint(argument, DefaultEvidence(code, evidence, span), span or Span(0, 0))


class DefaultEvidence(Obligation):
    """Constraint that `code` does not need the evidence of the bound `evidence` for a type."""

    __slots__ = ("code", "evidence")

    def __init__(self, code: _GenericCode, evidence: str, span: Span | None) -> None:
        super().__init__(span)
        self.code = code
        self.evidence = evidence

    @property
    def is_weak(self) -> bool:
        return True

    def call_site_label(self, source: Source | None) -> Label | None:
        return None

    def subject(self) -> Hashable:
        return self.code, self.evidence

    def map_types(self, change: Callable[[Type], Type]) -> DefaultEvidence:
        return DefaultEvidence(self.code, self.evidence, None)

    def attach(self, cx: Context, variable: TVar, span: Span | None) -> None:
        evidence_bounds = (
            bound for bound in variable.bounds or () if isinstance(bound, DefaultEvidence)
        )
        if all(bound.subject() != self.subject() for bound in evidence_bounds):
            super().attach(cx, variable, span)

    def settle(self, cx: Context, type_: Type, span: Span | None) -> None:
        at = self.span or span or Span(0, 0)
        name = type_.built_in if isinstance(type_, TCon) else None
        if self.evidence == SUM and name not in ("Float", "Decimal"):
            return
        if self.evidence == DESCRIPTOR and name in ("Int", "Float", "String", "Bool", "Bytes"):
            return
        if self.evidence == "ToJson" and name not in SHARED_ENCODINGS:
            for part in map(prune, children(type_)):
                cx.add_constraint(part, self, at)
            return
        message = f"{self.code.name} cannot {_ACTIONS[self.evidence].format(show(type_))}"
        cx.missing_evidence.append((self.code.trait, message, self.code.advice, at))


def report_missing_evidence(cx: Context) -> None:
    """Report the violations. All functions must have been inferred, and `dispatched` be set."""
    settle_dynamic_uses(cx)
    if not cx.missing_evidence:
        return
    dispatched = {key for module in cx.world.modules.values() for key, _ in module.dispatched}
    for trait, message, advice, span in cx.missing_evidence:
        if trait is None or trait in dispatched:
            label = "generic code can run it without knowing this type"
            cx.error("E0030", message, span, label=label, helps=[advice])
