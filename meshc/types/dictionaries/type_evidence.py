"""Type evidence: run-time type information that methods and classes do not provide.

A generic function needs a decoder to parse values of a type parameter from JSON, an encoder to know
whether strings must be quoted, and a zero value for `Map.get` and sums. The bounds `FromJson`,
`ToJson` and `ZERO` record these needs. Encoders and zeros have defaults, which dispatch on the
value's class and provide no zero. A caller passes evidence only if it differs from the default.

`Name.of` and `Group.of` need the printed type, which the bound `CONCRETE` records. A generic
`@python` function needs the descriptor of its values, which `DESCRIPTOR` records. A function that
sends a value needs that descriptor only if it has a `DateTime` or `Json`, which `SENT` records.
"""

from __future__ import annotations

from collections.abc import Callable

from meshc.types.constraints.traits import SUMMED, TraitBound
from meshc.types.environment.refs import Dictionary
from meshc.types.terms.schemes import deeper
from meshc.types.terms.term import (
    CONCRETE,
    DESCRIPTOR,
    SENT,
    SHARED_ENCODINGS,
    ZERO,
    Scheme,
    TCon,
    TVar,
    Type,
    children,
    prune,
)
from meshc.types.terms.unify import lower_level

# `SENT` comes first, because a remote start passes no other evidence.
_TRAITS = (SENT, "FromJson", "ToJson", ZERO, CONCRETE, DESCRIPTOR)

WITHOUT_DEFAULT = ("FromJson", CONCRETE)
"""The traits whose evidence every caller must pass, so the type must be known."""


def evidence_parameters(type_: Scheme | Type) -> list[Dictionary]:
    """Return the type evidence parameters of a function with this type."""
    if not isinstance(type_, Scheme) or not type_.bounds:
        return []
    required = [(bound.trait, on) for on, bound in type_.bounds if isinstance(bound, TraitBound)]
    unique_bounds = dict.fromkeys(
        (trait, on)
        for evidence_trait in _TRAITS
        for trait, on in required
        if trait == evidence_trait
    )
    return [Dictionary(variable, trait) for trait, variable in unique_bounds]


def decides(type_: Type, trait: str, matters: Callable[[TVar], bool]) -> bool:
    """Return whether a caller must pass evidence for `type_`, because the default would be wrong.

    That is the case for every decoder and printed type, for a type with a zero, and for the encoder
    of a type that contains Json or DateTime, which share their classes with String and Int.
    `matters` answers the question for a type parameter.
    """
    if trait in WITHOUT_DEFAULT or trait == DESCRIPTOR:
        return True
    decisive = SHARED_ENCODINGS if trait == "ToJson" else SUMMED
    stack = [type_]
    while stack:
        part = prune(stack.pop())
        if isinstance(part, TVar):
            if matters(part):
                return True
        elif isinstance(part, TCon) and part.built_in in decisive:
            return True
        if trait == "ToJson":
            stack.extend(children(part))
    return False


def keep_monomorphic(type_: Type, level: int) -> None:
    """Prevent generalization at `level` of the variables in `type_` that need type evidence.

    This applies to values, whose evidence is fixed when they are created, and to service handlers,
    which cannot receive evidence. They can send a value without evidence, because a Python reader
    then rejects what it cannot convert.
    """
    for variable in deeper(type_, level):
        if not variable.bounds:
            continue
        others = [b for b in variable.bounds if getattr(b, "trait", None) != SENT]
        if any(isinstance(bound, TraitBound) and bound.trait in _TRAITS for bound in others):
            lower_level(variable, level)
        else:
            variable.bounds = others or None
