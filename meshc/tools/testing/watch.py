"""`meshc test --watch`: find the tests that depend on changed files."""

from __future__ import annotations

import os
from collections.abc import Callable

from meshc.discovery import MANIFEST, Inputs, ProjectError
from meshc.modules import load
from meshc.modules.import_paths import ImportPaths
from meshc.modules.project import Parsed, ProjectModule, imported_modules
from meshc.tools.testing.targets import program_of


def depending(project: Inputs, changed: set[str]) -> Callable[[str], bool]:
    """Return a predicate for whether a test file is affected by the changed files.

    A test file depends on itself, on its transitive imports and on the manifest.
    """
    parsed: Parsed = {}

    def depends(file: str) -> bool:
        if any(os.path.basename(path) == MANIFEST for path in changed):
            return True
        try:
            modules = load(program_of(project, file), parsed)
        except ProjectError:
            return True
        waiting = [modules.entry]
        paths = ImportPaths(modules.modules)
        seen: set[ProjectModule] = set()
        while waiting:
            module = waiting.pop()
            if os.path.abspath(module.source.path) in changed:
                return True
            for _, imported in imported_modules(module, paths):
                if imported not in seen:
                    seen.add(imported)
                    waiting.append(imported)
        return False

    return depends
