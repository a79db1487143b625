"""Detection of user declarations that duplicate `Option`, `Result` or `Ordering`.

`type Option<T> do Some(T) None end` repeats the built-in definition. Such a declaration is treated
as the built-in type, and works with `T?`, `?` and the standard library. A declaration with other
variants, or one that derives a trait such as `Json`, defines a new type.

A private `Option` or `Result` may list its variants in another order. Only `Ord` can observe the
order, so the module cannot use that trait for the type (`Context.reordered_sums`).
"""

from __future__ import annotations

from meshc.syntax import tree
from meshc.types.environment.declarations import BUILT_IN_SUMS
from meshrt.library.types import LIBRARY_TYPES


def is_built_in(definition: tree.SumDef) -> bool:
    """Return whether `definition` redeclares a built-in sum type."""
    if definition.name not in ("Option", "Result", "Ordering"):
        return False
    built_in = BUILT_IN_SUMS[definition.name]
    if len(definition.type_params) != len(built_in.variables):
        return False
    if not set(definition.deriving or ()) <= LIBRARY_TYPES[definition.name].traits:
        return False
    if is_reordered(definition) and (definition.public or definition.name == "Ordering"):
        return False
    built_in_variants = [
        (name, tuple(built_in.variables.index(part) for part in variant.payload))
        for name, variant in built_in.variants.items()
    ]
    declared_variants = [
        (variant.name, tuple(_parameter(definition, written) for _, written in variant.fields))
        for variant in definition.variants
    ]
    return sorted(built_in_variants) == sorted(declared_variants)


def is_reordered(definition: tree.SumDef) -> bool:
    """Return whether a redeclaration lists the variants in another order than the built-in type."""
    names = [variant.name for variant in definition.variants]
    return names != list(BUILT_IN_SUMS[definition.name].variants)


def _parameter(definition: tree.SumDef, written: tree.TypeExpr) -> int:
    """Return the index of the type parameter that `written` names, or -1 for any other type."""
    if not isinstance(written, tree.TypeName) or written.args or len(written.path) != 1:
        return -1
    name = written.path[0]
    return definition.type_params.index(name) if name in definition.type_params else -1
