"""Module usage: the modules of a project that belong to its program.

A project can contain files that the program never imports. They are checked, but they must not
change the meaning of the other modules.

For example, only the impls of the program's modules count for the result type of generic
arithmetic.
"""

from collections.abc import Mapping, Sequence

from meshc.modules.naming import ENTRY
from meshc.syntax import tree

_ARITHMETIC = ("Add", "Sub", "Mul", "Div", "Mod", "Neg")

Graph = Mapping[str, tuple[tree.Module, Sequence[str]]]
"""The syntax tree and the imports of each module, by name."""


def used_modules(modules: Graph, *, is_open: bool) -> set[str]:
    """Return the roots and the modules that they import. Without an entry, all modules are roots.

    The roots are the entry module and the modules with definitions that start without an import.
    `is_open` means that other nodes or Python code can start any actor or service by name.
    """
    roots = [
        name
        for name, (module, _) in modules.items()
        if name == ENTRY
        or ENTRY not in modules
        or has_durable_roots(module)
        or (is_open and any(isinstance(i, tree.ActorDef | tree.ServiceDef) for i in module.items))
    ]
    return imported_by(modules, roots)


def imported_by(modules: Graph, roots: Sequence[str]) -> set[str]:
    """Return `roots` and the `modules` that they import, directly or indirectly."""
    names, stack = set(roots), [*roots]
    while stack:
        new = (modules.keys() & modules[stack.pop()][1]) - names
        names |= new
        stack += new
    return names


def unused_clients(modules: Graph) -> set[str]:
    """Return the unused modules that import a service, directly or indirectly."""
    services = {
        name
        for name, (module, _) in modules.items()
        if any(isinstance(item, tree.ServiceDef) for item in module.items)
    }
    unused = modules.keys() - used_modules(modules, is_open=True) if services else set()
    return {name for name in unused if not services.isdisjoint(imported_by(modules, [name]))}


def has_durable_roots(module: tree.Module) -> bool:
    """Return whether a module defines a service with keys, a workflow or a `@cluster` function."""
    return any(
        not item.has_start
        if isinstance(item, tree.ServiceDef)
        else isinstance(item, tree.FunctionDef)
        and (item.kind == "workflow" or item.cluster is not None)
        for item in module.items
    )


def traits_with_other_output(modules: Graph) -> frozenset[str]:
    """Return the arithmetic traits that the program implements with an `Output` other than `Self`.

    Generic code can get such operands from a module that imports it.
    """
    return frozenset(
        item.trait[-1]
        for name in used_modules(modules, is_open=False)
        for item in modules[name][0].items
        if isinstance(item, tree.ImplDef) and item.trait[-1] in _ARITHMETIC
        for _, output in item.associated
        if getattr(output, "path", ("",))[-1] not in ("Self", item.target[-1])
    )
