"""Detection of user declarations that duplicate `Option`, `Result` or `Ordering`.

Types are compared by unqualified name, so `type Option<T> do Some(T) None end` repeats the built-in
definition. Such a declaration is treated as the built-in type, and works with `T?`, `?` and the
standard library. A declaration with a different shape defines a new type.
"""

from __future__ import annotations

from meshc.syntax import tree
from meshc.types.environment.declarations import BUILT_IN_SUMS


def is_built_in(definition: tree.SumDef) -> bool:
    """Return whether `definition` redeclares a built-in sum type."""
    if definition.name not in ("Option", "Result", "Ordering"):
        return False
    built_in = BUILT_IN_SUMS[definition.name]
    if len(definition.type_params) != len(built_in.variables):
        return False
    wanted = [
        (name, tuple(built_in.variables.index(part) for part in variant.payload))
        for name, variant in built_in.variants.items()
    ]
    found = [
        (variant.name, tuple(_parameter(definition, written) for _, written in variant.fields))
        for variant in definition.variants
    ]
    if definition.type_params:
        # Variant order matters only for `Ordering`, whose values are compared.
        wanted.sort()
        found.sort()
    return wanted == found


def _parameter(definition: tree.SumDef, written: tree.TypeExpr) -> int:
    """Return the index of the type parameter that `written` names, or -1 for any other type."""
    if not isinstance(written, tree.TypeName) or written.args or len(written.path) != 1:
        return -1
    name = written.path[0]
    return definition.type_params.index(name) if name in definition.type_params else -1
