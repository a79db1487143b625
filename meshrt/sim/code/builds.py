"""Builds: the programs that machines can run, and the Python modules of their projects.

The test's own build has the test file in place of `main.mpl`. `Sim.build` names further builds.
Their Mesh modules have the same Python names, and so may the Python files of their projects.

A switch between two builds therefore also swaps those Python modules, and their entries in
`sys.path`. Installed packages exist once.
"""

import marshal
import os
import sys
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any, Final

from meshrt.sim.kernel import sim
from meshrt.sim.results import MISSING_BUILD, CompiledBuild, Failure

PACKAGE: Final = "mesh"
"""The loader's `PACKAGE`. A shared module must not import the loader at its top level."""

TEST_BUILD: Final = ""
"""The name of the test's own build."""


class Build:
    """A loaded build. `name` is the normalized argument of `Sim.build`, or `TEST_BUILD`.

    Attributes:
        modules: The Python names of its modules, in the order in which their `let`s are evaluated.
        preloaded: The modules that each of its isolates starts with, in import order.
        code_cache: The spec and the marshalled code of each of its modules that has been imported.
        python_imports: The shared modules whose import has begun since the last `leave`.
        failure: The failure of each run that uses it, if its imports are not simulated.
    """

    def __init__(self, name: str, compiled: CompiledBuild) -> None:
        from meshrt.system.loading.loader import ProgramFinder

        codes = marshal.loads(compiled.codes)
        self.name = name
        self.finder = ProgramFinder(codes)
        self.modules = [module for module in codes if module.startswith(f"{PACKAGE}.")]
        self.preloaded: list[str] = []
        self.code_cache: dict[str, tuple[ModuleSpec, bytes]] = {}
        self.python_imports: list[str] = []
        self.failure: Failure | None = None
        self._compiled = compiled
        self._python_modules: dict[str, ModuleType] = {}
        self._search_entries: list[tuple[list[Any], int, Any]] = []

    @property
    def title(self) -> str:
        """The name in messages and in the trace."""
        titles = {TEST_BUILD: "the test's build", os.curdir: "the current build"}
        return titles.get(self.name, f"build {self.name}")

    def leave(self) -> None:
        """Hide the project's Python modules and directories from the import system."""
        directories = self._compiled.directories
        for name in self.python_imports:
            if name in sys.modules and _directory_of(name) in directories:
                self._python_modules[name] = sys.modules[name]
        self.python_imports.clear()
        for name in self._python_modules:
            sys.modules.pop(name, None)
        # `meshrt.python.imports.module_path` adds a finder instead of a path for some directories.
        self._search_entries = [
            (entries, index, entry)
            for entries in (sys.path, sys.meta_path)
            for index, entry in enumerate(entries)
            if getattr(entry, "root", entry) in directories
        ]
        for entries, index, _ in reversed(self._search_entries):
            del entries[index]

    def enter(self) -> None:
        """Undo `leave`, and let `Env.folder` return the directory of this build."""
        sys.modules.update(self._python_modules)
        for entries, index, entry in self._search_entries:
            entries.insert(index, entry)
        sys.argv[0] = self._compiled.path


def _directory_of(module: str) -> str:
    """Return the entry of `sys.path` that has provided a Python module, or "" for Mesh's own."""
    top = module.partition(".")[0]
    attributes = {} if top == "meshrt" else getattr(sys.modules.get(top), "__dict__", {})
    location: str = next(iter(attributes.get("__path__", ())), attributes.get("__file__") or "")
    return os.path.dirname(location)


BUILDS: Final[dict[str, Build]] = {}
"""The loaded builds by name."""


def build_at(path: str) -> Build:
    """Return the build for an argument of `Sim.build`.

    A run cannot compile. If the build is not loaded, the run therefore finishes with a request for
    it, and the test process repeats the search.
    """
    name = os.path.normpath(path)
    if name not in BUILDS:
        sim.fail(MISSING_BUILD, f"the build {name} is not loaded", name=name)
    if failure := BUILDS[name].failure:
        sim.fail(failure.kind, failure.message, name=failure.name)
    return BUILDS[name]
