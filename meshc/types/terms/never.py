"""Conversion of the type `Never` to other types.

A written `Never` is an ordinary type that has no values (`UNINHABITED`), so nothing else unifies
with it. An expression that can only produce `Never` can nevertheless be used at any type. Each use
therefore gets a fresh variable in those positions.
"""

from meshc.types.terms.term import (
    NEVER,
    UNINHABITED,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    children,
    prune,
    rebuilt,
)

# The types whose values only produce their type arguments.
_COVARIANT = frozenset({"List", "Map", "Set", "Queue", "Iter", "Option", "Result"})


def open_never(type_: Type, level: int) -> Type:
    """Return the type at which an expression of type `type_` can be used.

    `level` is the level of new variables.
    """
    return _open(type_, level, {})


def _open(type_: Type, level: int, done: dict[int, Type]) -> Type:
    pruned = prune(type_)
    if pruned is UNINHABITED:
        return TVar(level)
    if id(pruned) not in done:
        parts = children(pruned)
        if isinstance(pruned, TFun):
            parts = (*pruned.params, _open(pruned.result, level, done))
        elif isinstance(pruned, TTuple) or (
            isinstance(pruned, TCon) and pruned.built_in in _COVARIANT
        ):
            parts = tuple(_open(part, level, done) for part in parts)
        done[id(pruned)] = rebuilt(pruned, parts)
    # A bound variable is kept, because it records where its type was inferred.
    return type_ if done[id(pruned)] is pruned else done[id(pruned)]


def as_component(type_: Type, level: int) -> Type:
    """Return the type of an expression as a part of a tuple, collection or function type.

    The type of `return` unifies with every type, so inside another type it would hide mismatches.
    """
    return TVar(level) if prune(type_) is NEVER else type_
