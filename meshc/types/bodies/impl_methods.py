"""Signatures of impl methods and interface default methods, prepared for checking their bodies.

An impl method uses its own annotations, and falls back to the interface's types where it has none
(`meshc.types.bodies.impl_signatures`).
A default method is generic over all types that implement the trait: `self` is a type variable with
that trait bound, and calls to the trait's methods on it go through its dictionary.
"""

from functools import partial

from meshc.types.constraints.impl_lookup import instantiate_method
from meshc.types.constraints.iteration import ItemBound
from meshc.types.constraints.solver import Context
from meshc.types.constraints.traits import TraitBound
from meshc.types.declarations.annotations import written_type
from meshc.types.declarations.bounds import declare_bounds, declare_generics
from meshc.types.declarations.interfaces import trait_params
from meshc.types.environment.functions import Overload
from meshc.types.environment.scopes import Frame, Mailbox
from meshc.types.environment.traits import ImplInfo, TraitInfo
from meshc.types.expressions.functions import FunctionState, parameter_types
from meshc.types.terms.subtypes import is_subtype
from meshc.types.terms.term import Scheme, TFun, TVar, Type, free_variables, prune, substitute
lazy from meshc.types.bodies.impl_signatures import ExpectedSignature


class MethodChecking(FunctionState):
    """Inference state of a method.

    Attributes:
        name: The name that calls use.
        impl: The enclosing impl, or None for a default method.
        is_resolved: Whether the type is fully known before the body is checked.
    """

    def __init__(
        self, overload: Overload, frame: Frame, signature: TFun, name: str, impl: ImplInfo | None
    ) -> None:
        self.subject: Overload = overload
        self.frame = frame
        frame.mailbox = Mailbox("method", level=frame.level)
        self.type = signature
        self.name = name
        self.impl = impl
        overload.type = signature

    @property
    def is_resolved(self) -> bool:
        return not free_variables([self.subject.with_context(self.type)])

    def generalise(self, cx: Context) -> None:
        super().generalise(cx)
        scheme = cx.generalise(self.subject.with_context(self.type))
        if isinstance(scheme, Scheme):
            self.subject.type = Scheme(scheme.variables, self.type, scheme.bounds)


def method_bodies(cx: Context) -> list[MethodChecking]:
    """Return the module's default methods and impl methods, with their declared types."""
    cx.level = 1
    bodies: list[MethodChecking] = []
    for trait in cx.world.current.traits.values():
        for name in trait.defaults:
            bodies.append(_default(cx, trait, name))
    for impl in cx.world.current.impls:
        for name, functions in impl.methods.items():
            for overload in functions.overloads.values():
                bodies.append(_method(cx, impl, name, overload))
    cx.level = 0
    return bodies


def _default(cx: Context, trait: TraitInfo, name: str) -> MethodChecking:
    overload, method = trait.defaults[name], trait.methods[name]
    self_type = overload.of = TVar(1, "Self")
    bound = TraitBound(trait.key, span=method.span)
    mapping: dict[TVar, Type] = {trait.self_type: self_type}
    for parameter in trait.params:
        mapping[parameter] = TVar(1, parameter.name)
    overload.trait_args = bound.args = tuple(mapping[parameter] for parameter in trait.params)
    for key, variable in trait.associated.items():
        mapping[variable] = bound.associated[key] = TVar(1, f"Self.{key}")
    for key, variable in trait.implied.items():
        mapping[variable] = TVar(1)
        if not key.startswith(f"{name}:"):
            bound.associated[key] = mapping[variable]
    signature = instantiate_method(cx, method, mapping, overload.clauses[0].name_span)
    bound.attach(cx, self_type, overload.clauses[0].name_span)
    names = {key: substitute(type_, mapping) for key, type_ in trait_params(trait).items()}
    letters = zip(method.variable_names, method.variables, strict=False)
    names.update((letter, mapping[variable]) for letter, variable in letters)
    bounds = overload.clauses[0].bounds
    declare_bounds(cx, [b for b in bounds if b.subject[0] not in method.variable_names], names)
    frame = Frame("function", signature.result, type_params=names, level=cx.level)
    assert trait.definition is not None
    frame.rigid = (*trait.definition.type_params, *method.variable_names)
    frame.declared = overload.clauses[0].result
    return MethodChecking(overload, frame, signature, name, None)


def _method(cx: Context, impl: ImplInfo, name: str, overload: Overload) -> MethodChecking:
    overload.of, overload.trait_args = impl.target, impl.args
    first = overload.clauses[0]
    params = first.clause.params
    names = dict(impl.names_in_scope)
    frame = Frame("function", cx.fresh(), type_params=names, level=cx.level)
    declare_generics(cx, frame, first)
    method = None if impl.trait.undeclared else impl.trait.methods.get(name)
    expected = ExpectedSignature(cx, impl, method) if method is not None else None
    if expected is not None and not expected.check_parameters(cx, overload):
        expected = None
    if first.result is not None:
        frame.declared = first.result
        frame.result = written_type(cx, first.result, names)
        if expected is not None and is_subtype(prune(expected.type.result), frame.result):
            # The body converts its String to the Json that the interface promises.
            frame.result = expected.type.result
        elif expected is not None:
            expected.check_annotation(cx, None, first.result, frame.result, names)
    elif expected is not None:
        frame.result = expected.type.result
        if impl.trait.source is cx.source and impl.trait.definition is not None:
            frame.declared = next(
                (m.result for m in impl.trait.definition.methods if m.name == name), None
            )
    types: list[Type] = []
    for at, param in enumerate(params):
        if at == 0 and name not in impl.statics:
            types.append(impl.target)
        elif param.annotation is None and expected is not None:
            types.append(expected.type.params[at])
        else:
            types.append(cx.fresh())
    for definition in overload.clauses:
        parameter_types(cx, frame, definition.clause.params, types, params)
    for at, param in enumerate(params):
        is_receiver = at == 0 and name not in impl.statics
        if expected is not None and param.annotation is not None and not is_receiver:
            expected.check_annotation(cx, at, param.annotation, types[at], names)
    if expected is not None and expected.variables:
        declared = [names[parameter] for parameter in first.type_params]
        cx.deferred.append(partial(expected.check_variables, cx, overload, declared))
    if impl.trait.key == "Iterable" and name == "iter" and "Item" in impl.associated:
        span = first.result.span if first.result is not None else first.name_span
        cx.add_constraint(frame.result, ItemBound(impl.associated["Item"], span=span), span)
    return MethodChecking(overload, frame, TFun(tuple(types), frame.result), name, impl)
