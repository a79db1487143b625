"""Generalization of types to type schemes, and instantiation of schemes."""

from collections.abc import Iterable

from meshc.source import Source
from meshc.types.terms.term import (
    DEBUG_TEXT,
    ERROR_TEXT,
    GENERIC,
    TEXT,
    Bound,
    Scheme,
    TVar,
    Type,
    prune,
    substitute,
)
from meshc.types.terms.unify import deeper, lower_level


def generalise(type_: Type, level: int, source: Source | None = None) -> Scheme | Type:
    """Quantify the variables of `type_` that are deeper than `level`.

    Return `type_` itself if there are no such variables. `source` is the file that contains the
    spans of their bounds.

    A variable with a blocking bound is not quantified. It is lowered to `level`, together with all
    types that the bound may constrain.
    """
    variables = deeper(type_, level)
    if variables:
        lower_blocked(variables, level)
    quantified = tuple(variable for variable in variables if variable.level > level)
    if not quantified:
        return type_
    bounds: list[tuple[TVar, Bound]] = []
    for variable in quantified:
        variable.level = GENERIC
        for bound in variable.bounds or ():
            general = bound.general(source)
            if general is not None:
                bounds.append((variable, general))
    return Scheme(quantified, type_, tuple(bounds))


def lower_blocked(variables: Iterable[TVar], level: int) -> None:
    """Lower the variables that have a blocking bound to `level`."""
    for variable in variables:
        if variable.bounds and any(bound.blocks for bound in variable.bounds):
            lower_level(variable, level)


def requires_only(type_: Type, traits: tuple[str, ...]) -> bool:
    """Return whether a type is a variable on which a scheme would have no bounds but `traits`."""
    variable = prune(type_)
    return isinstance(variable, TVar) and all(
        getattr(bound, "trait", None) in traits or bound.general(None) is None
        for bound in variable.bounds or ()
    )


def is_only_printed(type_: Type) -> bool:
    """Return whether a type is a variable whose values are at most printed."""
    return requires_only(type_, (TEXT, DEBUG_TEXT, ERROR_TEXT, "Display", "Debug"))


def instantiate(scheme: Scheme | Type, level: int) -> Type:
    """Replace the quantified variables of a scheme with fresh ones, and copy their bounds.

    A violated bound is reported where its variable becomes known.
    """
    return instantiate_mapped(scheme, level)[0]


def instantiate_mapped(scheme: Scheme | Type, level: int) -> tuple[Type, dict[TVar, Type] | None]:
    """Instantiate a scheme, and also return the substitution, which is None for a monotype."""
    if scheme.__class__ is not Scheme:
        assert not isinstance(scheme, Scheme)
        return scheme, None
    fresh = {variable: TVar(level) for variable in scheme.variables}
    mapping: dict[TVar, Type] = dict(fresh)
    for variable, bound in scheme.bounds:
        instance = bound.map_types(lambda type_: substitute(type_, mapping))
        fresh[variable].bounds = [*(fresh[variable].bounds or ()), instance]
    return substitute(scheme.type, mapping), mapping
