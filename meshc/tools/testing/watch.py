"""`meshc test --watch`: find the tests that depend on changed files."""

import os
from collections.abc import Callable

from meshc.build.incremental import cached_outlines
from meshc.build.module_store import ModuleStore
from meshc.discovery import Inputs, ProjectError
from meshc.modules import load
from meshc.modules.import_paths import ImportPaths
from meshc.modules.project import imported_modules
from meshc.modules.support_files import extended_path
from meshc.source_directories import canonical
from meshc.tools.testing.targets import program_of


def depending(project: Inputs, changed: set[str], store: ModuleStore) -> Callable[[str], bool]:
    """Return a predicate for whether a test file is affected by the changed files.

    A test file depends on itself, its transitive imports, the manifest, all Python files and all
    deleted files, which it may have imported. With `Sim.build`, it depends on every file.
    Only the modules that are not in `store` are parsed.
    """
    parsed = cached_outlines(project, store)
    changed = changed | {extended_path(path) for path in changed}

    def depends(file: str) -> bool:
        if not all(path.endswith(".mpl") and os.path.exists(path) for path in changed):
            return True
        try:
            modules = load(program_of(project, file), parsed)
        except ProjectError:
            return True
        paths = ImportPaths(modules.modules)
        reached = [modules.entry]
        for module in reached:
            if canonical(module.source.path) in changed or "Sim.build" in module.source.text:
                return True
            reached += [
                other for _, other in imported_modules(module, paths) if other not in reached
            ]
        return False

    return depends
