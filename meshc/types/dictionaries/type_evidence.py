"""What a function has to know of its types that neither methods nor the classes of values tell.

One that makes values of a type parameter of JSON has to know their decoder; one that writes them as
JSON, whether strings in them are quoted; one that takes them out of a map by `Map.get`, or sums
them, what zero is. Bounds of the parameter say so (FromJson, ToJson, ZERO). Of encoders and zeros
there are defaults, which go by the class of a value and have no zero; a caller passes what differs
from them.
"""

from __future__ import annotations

from collections.abc import Callable

from meshc.types.constraints.traits import SUMMED, ZERO, TraitBound
from meshc.types.environment.refs import Dictionary
from meshc.types.terms.schemes import deeper
from meshc.types.terms.term import Scheme, TCon, TVar, Type, children, prune
from meshc.types.terms.unify import lower_level

_TRAITS = ("FromJson", "ToJson", ZERO)


def evidence_parameters(type_: Scheme | Type) -> list[Dictionary]:
    """The dictionary parameters of this kind that a function of this type has."""
    if not isinstance(type_, Scheme) or not type_.bounds:
        return []
    asked = [(bound.trait, on) for on, bound in type_.bounds if isinstance(bound, TraitBound)]
    found = dict.fromkeys(
        (trait, on) for wanted in _TRAITS for trait, on in asked if trait == wanted
    )
    return [Dictionary(variable, trait) for trait, variable in found]


def decides(type_: Type, trait: str, matters: Callable[[TVar], bool]) -> bool:
    """Return whether a caller must pass evidence for `type_`, because the default would be wrong.

    That is the case for every decoder, for a type with a zero, and for the encoder of a type that
    contains Json or DateTime, which share their classes with String and Int. `matters` answers the
    question for a type parameter.
    """
    if trait == "FromJson":
        return True
    decisive = ("Json", "DateTime") if trait == "ToJson" else SUMMED
    stack = [type_]
    while stack:
        part = prune(stack.pop())
        if isinstance(part, TVar):
            if matters(part):
                return True
        elif isinstance(part, TCon) and part.module is None and part.name in decisive:
            return True
        if trait == "ToJson":
            stack.extend(children(part))
    return False


def keep_for_all_uses(type_: Type, level: int) -> None:
    """Keep the variables of `type_` of which such things have to be known from being generalised
    at `level`: there is one type for all uses. So it is for values, for which they are settled
    when the value is made, and for handlers of services, which nobody can pass them."""
    for variable in deeper(type_, level):
        for bound in variable.bounds or ():
            if isinstance(bound, TraitBound) and bound.trait in _TRAITS:
                lower_level(variable, level)
