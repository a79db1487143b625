"""The modules that an import path refers to, which depend on the importer's package.

An import refers to the nearest module with that name (`meshc.discovery.distance`). A path that
starts with a package's name, such as `pricing.Utils`, refers to the module of that package. A
module block without `pub` exists only for the imports of its own file.
"""

from collections.abc import Iterable
from typing import Protocol

from meshc.discovery import UNREACHABLE, Package, distance


class Located(Protocol):
    """A module with its package, and the name that is derived from its path."""

    path_name: str
    package: Package | None

    @property
    def private_to(self) -> str | None:
        """The path of the only file that can import the module, or None if all files can."""


class ImportPaths[M: Located]:
    """An index of a program's modules by the paths that import them.

    Of the private module blocks, it has only those in the file with the display path `file`.
    """

    def __init__(self, modules: Iterable[M], file: str | None = None) -> None:
        self._all = [*modules]
        self._views: dict[str | None, ImportPaths[M] | None] = {}
        self._modules: dict[str, list[M]] = {}
        for module in self._all:
            if module.private_to not in (None, file):
                self._views[module.private_to] = None
                continue
            name = plain_name(module)
            self._modules.setdefault(name, []).append(module)
            if module.package is not None:
                self._modules[f"{module.package.name}.{name}"] = [module]

    def seen_from(self, file: str) -> ImportPaths[M]:
        """Return the index for the imports of the file with the display path `file`."""
        if file not in self._views:
            return self
        view = self._views[file] = self._views[file] or ImportPaths(self._all, file)
        return view

    def everywhere(self, path: str) -> list[M]:
        """Return the modules of all packages that have the import path `path`."""
        return self._modules.get(path, [])

    def nearest(self, importer: Package | None, path: str) -> list[M]:
        """Return the modules that `path` refers to in a package. Several make it ambiguous."""
        modules = self.everywhere(path)
        least = min((distance(importer, module.package) for module in modules), default=UNREACHABLE)
        if least == UNREACHABLE:
            return []
        return [module for module in modules if distance(importer, module.package) == least]

    def find(self, importer: Package | None, path: str) -> M | None:
        """Return the module that `path` refers to in a package, or None unless there is one."""
        modules = self.nearest(importer, path)
        return modules[0] if len(modules) == 1 else None

    def importable(self, importer: Package | None) -> dict[str, M]:
        """Return every module that a package can import, keyed by its shortest import path."""
        modules = {path: self.find(importer, path) for path in self._modules}
        return {
            path: module
            for path, module in modules.items()
            if module is not None
            and (path == plain_name(module) or modules[plain_name(module)] is not module)
        }


def plain_name(module: Located) -> str:
    """Return the name of a module within its own package."""
    prefix = f"{module.package.name}." if module.package is not None else ""
    return module.path_name.removeprefix(prefix)
