"""Aliases through which Python code imports compiled modules by their file paths.

Compiled modules are siblings in the package `mesh`: `shop/cart.mpl` is `mesh.shop__cart`. If it
were a submodule of `mesh.shop`, Python would execute `shop.mpl` first, which can close an import
cycle, and would then overwrite the global `cart` of that module. Generated code therefore uses only
the flat names, and `mesh.shop.cart` is an alias for Python code.
"""

import sys
from collections.abc import Collection
from types import CodeType, ModuleType

SEPARATOR = "__"
"""The replacement for the dots of a Mesh module name."""


def aliases(names: Collection[str]) -> dict[str, str]:
    """Return the compiled module for each alias, given the Python names of a program's modules.

    `mesh.stock__price_list` has the aliases `mesh.stock.price_list` and `mesh.stock.pricelist`.
    """
    compiled = [name for name in sorted(names) if name.startswith("mesh.") and name[5] != "_"]
    paths = [(name.replace(SEPARATOR, "."), name) for name in compiled]
    targets: dict[str, str] = {}
    for alias, name in (*paths, *((path.replace("_", ""), name) for path, name in paths)):
        if alias not in names:
            targets.setdefault(alias, name)
    return targets


def alias_code(target: str) -> CodeType:
    """Return the code of a module that replaces itself with the module `target`."""
    text = (
        f"from meshrt.system.loading.module_aliases import forward\nforward(__name__, {target!r})"
    )
    return compile(text, "<alias>", "exec", dont_inherit=True)


def forward(alias: str, target: str) -> None:
    """Replace the module `alias`, which is being imported, with the module `target`."""
    __import__(target)
    module = sys.modules[target]
    # Python searches this path for the aliases below `alias`.
    vars(module).setdefault("__path__", []).extend(getattr(sys.modules[alias], "__path__", ()))
    sys.modules[alias] = module
    package, _, attribute = alias.rpartition(".")
    if attribute in vars(sys.modules[package]):
        sys.modules[package].__class__ = _ProtectedModule


class _ProtectedModule(ModuleType):
    """A module whose definitions are not overwritten by submodules with the same names."""

    def __setattr__(self, name: str, value: object) -> None:
        if name not in vars(self) or not isinstance(value, ModuleType):
            super().__setattr__(name, value)
