"""Subtyping between built-in types that share a run-time representation.

Every Json is a String, and every Iter, Query, Expr and Changeset is a Ptr. Unification keeps these
types apart. `meshc.types.constraints.coercions` converts between them.
"""

from meshc.source import Source
from meshc.syntax.tree import Span
from meshc.types.terms.term import JSON, TCon, TVar, Type, children, prune, rebuilt
from meshc.types.terms.unify import reason

DECLARED_JSON = TCon("Json", is_declared=True)
"""The type `Json` as an annotation writes it. It equals `JSON`, but only it accepts a String."""

_SUPERTYPES = {"Json": "String", **dict.fromkeys(("Iter", "Query", "Expr", "Changeset"), "Ptr")}
_RELATED = frozenset({*_SUPERTYPES, *_SUPERTYPES.values()})


def mixed_text(json_at: tuple[Source, Span], text_at: tuple[Source, Span]) -> TCon:
    """Return the type of a value that is a Json or a String, as `if ok do json {} else text end`.

    It equals `STRING`, but cannot be encoded. The arguments locate the two alternatives.
    """
    return TCon("String", mixed_at=(json_at, text_at))


def is_mixed(type_: Type) -> bool:
    """Return whether a pruned type is a `mixed_text`."""
    return isinstance(type_, TCon) and bool(type_.mixed_at)


def is_declared_json(type_: Type) -> bool:
    """Return whether a type is `DECLARED_JSON`, or a copy of it from a cache."""
    part = prune(type_)
    return part.__class__ is TCon and part.is_declared


def is_subtype(lower: Type, upper: Type) -> bool:
    """Return whether the pruned type `lower` is a proper subtype of `upper`, by their heads."""
    return (
        isinstance(lower, TCon)
        and isinstance(upper, TCon)
        and lower.built_in in _SUPERTYPES
        and _SUPERTYPES[lower.name] == upper.built_in
    )


def are_related(left: Type, right: Type) -> bool:
    """Return whether one of two pruned types is a proper subtype of the other."""
    return is_subtype(left, right) or is_subtype(right, left)


def related_types(type_: Type) -> list[TCon]:
    """Return the components of `type_` that have a subtype or a supertype."""
    related: list[TCon] = []
    seen: set[int] = set()
    stack = [type_]
    while stack:
        part = prune(stack.pop())
        if isinstance(part, TCon) and part.built_in in _RELATED:
            related.append(part)
        elif id(part) not in seen:
            seen.add(id(part))
            stack.extend(children(part))
    return related


def with_json(type_: Type, json: TCon) -> Type:
    """Return `type_` with `json` in place of each Json, to add or remove `is_declared`."""
    done: dict[int, Type] = {}

    def visit(original_type: Type) -> Type:
        part = prune(original_type)
        if part == JSON:
            if not isinstance(original_type, TVar):
                return json
            # Diagnostics show the span that bound the variable.
            copy = TVar(original_type.level)
            copy.ref, copy.bound_at = json, reason(original_type)
            return copy
        if id(part) not in done:
            done[id(part)] = rebuilt(part, tuple(map(visit, children(part))))
        return original_type if done[id(part)] is part else done[id(part)]

    return visit(type_)
