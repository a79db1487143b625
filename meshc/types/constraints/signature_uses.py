"""Uses of a definition whose type is settled, but whose bounds may still grow.

A complete signature holds for every use, also for one within the definition's own recursive group.
A body may add bounds to its signature, however. Each such use therefore instantiates the type as it
is, and `complete_uses` copies the bounds that have appeared since, up to a fixed point (as in
A. Mycroft, "Polymorphic type schemes and recursive definitions", 1984).

A signature is *complete* if all its variables are declared type parameters, or those of its impl.
The uses of such a function do not tie it to their group, so the remaining dependencies divide the
group into smaller ones. The whole group is generalized after the fixed point.
"""

from collections.abc import Hashable, Iterable
from functools import partial

from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Constraint, Context, Generic, Obligation, SignatureUse
from meshc.types.environment.functions import Overload
from meshc.types.terms.schemes import instantiate_mapped, lower_blocked
from meshc.types.terms.term import (
    Bound,
    Scheme,
    TTuple,
    TVar,
    Type,
    TypeTooLarge,
    free_variables,
    substitute,
)
from meshc.types.terms.unify import deeper

_MAX_ROUNDS = 50

_MISMATCH = "this use has {found} for {expected}"


def instantiate_definition(
    cx: Context, subject: Generic, span: Span
) -> tuple[Type, dict[TVar, Type] | None]:
    """Instantiate the type of a definition. The substitution is None for a monomorphic use."""
    if subject in cx.signatures and not isinstance(subject.type, Scheme):
        whole = (
            subject.with_context(subject.type) if isinstance(subject, Overload) else subject.type
        )
        _, mapping = instantiate_signature(cx, whole, span, cx.signatures[subject])
        return substitute(subject.type, mapping), mapping
    return instantiate_mapped(subject.type, cx.level)


def instantiate_signature(
    cx: Context, type_: Type, span: Span, level: int = 0
) -> tuple[Type, dict[TVar, Type]]:
    """Return an instance of a type that is not generalized yet, and the growing substitution."""
    use = SignatureUse(type_, level, span)
    cx.signature_uses.append(use)
    _copy_bounds(cx, use)
    return substitute(type_, use.mapping), use.mapping


def complete_uses(cx: Context, level: int | None = None) -> None:
    """Add all bounds of their definitions to the recorded uses, and apply defaults.

    `level` is set for a group of local functions, which is about to be generalized at that level.

    Raises:
        TypeTooLarge: A recursive call requires ever more of a type parameter.
    """
    is_settled = False
    for _ in range(_MAX_ROUNDS):
        if sum(_copy_bounds(cx, use) for use in cx.signature_uses if use.level >= (level or 0)):
            is_settled = False
        elif is_settled:
            return
        elif level is None:
            cx.settle_open()
            is_settled = True
        else:
            cx.settle_local(level)
            for use in cx.signature_uses:
                lower_blocked(deeper(use.type, level) if use.level == level else (), level)
            is_settled = True
    raise TypeTooLarge


def is_declared(type_: Type, parameters: Iterable[Type]) -> bool:
    """Return whether there are type parameters, and a signature has no other variables."""
    declared = set(free_variables(parameters))
    return bool(declared) and declared.issuperset(free_variables([type_]))


def _copy_bounds(cx: Context, use: SignatureUse) -> bool:
    """Apply to a use what it lacks of its definition, and return whether there was anything."""
    mapping, before = use.mapping, len(use.copies)
    narrowed = [
        (v, mapping.pop(v)) for v in [*mapping] if v.ref is not None or v.level <= use.level
    ]
    variables = deeper(use.type, use.level)
    for variable in variables:
        # A `let` inside the group must not generalize a variable that can still get bounds.
        mapping.setdefault(variable, TVar(use.level + 1))
    instance = partial(substitute, mapping=mapping)
    for variable, type_ in narrowed:
        cx.expect(instance(variable), type_, use.span, _MISMATCH)
    for variable in variables:
        for bound in variable.bounds or ():
            state = bound, getattr(bound, "by_class", False), len(bound.types())
            general = None if state in use.seen else bound.general(cx.source)
            use.seen.add(state)
            if not isinstance(general, Constraint):
                continue
            copy = general.map_types(instance)
            # In a cycle, a bound returns to its variable as a copy. It then needs no second one.
            key = variable, _source_of(copy), state[1:]
            if key in use.copies:
                earlier = TTuple(use.copies[key].types())
                cx.expect(earlier, TTuple(copy.types()), use.span, _MISMATCH)
            else:
                use.copies[key] = copy
                assert isinstance(copy, Constraint)
                cx.add_constraint(mapping[variable], copy, use.span)
    return bool(narrowed) or len(use.copies) > before


def _source_of(bound: Bound) -> Hashable:
    """Return a value that identifies the code which requires a bound, across all copies."""
    if not isinstance(bound, Obligation):
        return type(bound).__name__
    return bound.subject(), bound.origin and bound.origin.span
