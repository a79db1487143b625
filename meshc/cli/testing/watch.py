"""`meshc test --watch`: which tests depend on files that have changed."""

from __future__ import annotations

import os
from collections.abc import Callable, Sequence

from meshc.cli.testing.targets import program_of
from meshc.discovery import MANIFEST, Inputs, ProjectError
from meshc.modules import load
from meshc.modules.project import Parsed


def depending(project: Inputs, files: Sequence[str], changed: set[str]) -> Callable[[str], bool]:
    """Whether a test file depends on one of the changed files: is one, or imports one, maybe
    through others. All do on the manifest."""
    parsed: Parsed = {}

    def depends(file: str) -> bool:
        if any(os.path.basename(path) == MANIFEST for path in changed):
            return True
        try:
            modules = load(program_of(project, file), parsed)
        except ProjectError:
            return True
        waiting = [modules.entry]
        seen: set[str] = set()
        while waiting:
            module = waiting.pop()
            if os.path.abspath(module.source.path) in changed:
                return True
            for name in {".".join(each.path) for each in module.imports()} - seen:
                seen.add(name)
                if name in modules.by_name:
                    waiting.append(modules.by_name[name])
        return False

    return depends
