"""Collisions between the definitions of inline modules and those of files.

A `module Cart` in `shop.mpl` and the file `shop/cart.mpl` both give their definitions full names
that start with `Shop.Cart.`. That name identifies a definition at run time and in stores.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from meshc.diagnostics.diagnostic import Diagnostic, Label
from meshc.modules.naming import wire_name
from meshc.modules.project import ProjectModule
from meshc.syntax import tree

_Callable = tree.FunctionDef | tree.ActorDef | tree.SupervisorDef
_Named = _Callable | tree.StructDef | tree.SumDef | tree.InterfaceDef | tree.ServiceDef


def name_collisions(
    modules: Sequence[ProjectModule],
) -> tuple[list[Diagnostic], frozenset[tuple[str, int]]]:
    """Return E0023 for each collision, and the wire names and arities that are not unique.

    Functions, actors and supervisors may collide, unless the program starts them on another node.
    """
    diagnostics: list[Diagnostic] = []
    shared: set[tuple[str, int]] = set()
    owners: dict[tuple[str, str | int], tuple[ProjectModule, _Named]] = {}
    for module in modules:
        for key, item in _full_names(module):
            other, first = owners.setdefault(key, (module, item))
            name, kind = key
            if other is module:
                continue
            if isinstance(kind, int) and not any(getattr(d, "cluster", 0) for d in (item, first)):
                shared.add((name, kind))
                continue
            diagnostics.append(
                Diagnostic(
                    "E0023",
                    f"`{name}` is defined in an inline module and in a file of the same name",
                    module.source,
                    item.name_span,
                    "defined again here",
                    [Label(first.name_span, "first definition", other.source)],
                    helps=["rename the inline module, or one of the definitions"],
                )
            )
    return diagnostics, frozenset(shared)


def _full_names(module: ProjectModule) -> Iterator[tuple[tuple[str, str | int], _Named]]:
    """Yield each definition of a module with its full name, and its namespace or arity."""
    for item in module.tree.items:
        if isinstance(item, _Callable):
            params = item.clause.params if isinstance(item, tree.FunctionDef) else item.params
            yield (wire_name(module.name, item.name), len(params)), item
        elif isinstance(item, _Named):
            is_type = isinstance(item, tree.StructDef | tree.SumDef)
            yield (f"{module.name}.{item.name}", "type" if is_type else type(item).__name__), item
