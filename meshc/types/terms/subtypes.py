"""Subtyping between built-in types that share a run-time representation.

Every Json is a String, and every Iter, Query, Expr and Changeset is a Ptr. Unification keeps these
types apart. `meshc.types.constraints.coercions` converts between them.
"""

from __future__ import annotations

from meshc.types.terms.term import JSON, TCon, Type, children, prune, rebuilt

JSON_TEXT = TCon("String", is_json_text=True)
"""A String that inference has widened from Json, as in `if ok do json {} else text end`.

It equals `STRING`, and differs only where the value is used as a document. Quoting would encode the
Json branch twice, so encoding converts the value to Json instead.
"""

_SUPERTYPES = {"Json": "String", **dict.fromkeys(("Iter", "Query", "Expr", "Changeset"), "Ptr")}
_RELATED = frozenset({*_SUPERTYPES, *_SUPERTYPES.values()})


def is_json_text(type_: Type) -> bool:
    """Return whether a pruned type is `JSON_TEXT`, or a copy of it from a cache."""
    return isinstance(type_, TCon) and type_.is_json_text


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


def has_related_type(type_: Type) -> bool:
    """Return whether a component of `type_` has a subtype or a supertype."""
    seen: set[int] = set()
    stack = [type_]
    while stack:
        part = prune(stack.pop())
        if isinstance(part, TCon) and part.built_in in _RELATED:
            return True
        if id(part) not in seen:
            seen.add(id(part))
            stack.extend(children(part))
    return False


def as_encoded(type_: Type) -> Type:
    """Return `type_` with Json in place of each `JSON_TEXT`, or `type_` itself if it has none."""
    done: dict[int, Type] = {}

    def visit(written: Type) -> Type:
        part = prune(written)
        if id(part) not in done:
            parts = tuple(map(visit, children(part)))
            done[id(part)] = JSON if is_json_text(part) else rebuilt(part, parts)
        return written if done[id(part)] is part else done[id(part)]

    return visit(type_)
