"""Import of a project's own Python modules."""

import os
import sys
from importlib.machinery import FileFinder, ModuleSpec, SourceFileLoader
lazy from types import CodeType

from meshrt.system.ownership import is_planted, is_shared


def add_project(root: str) -> None:
    """Make the Python modules in the directory `root` importable.

    They rank after the standard library and before installed packages. If every user can write to
    `root`, they rank last, and those that other users have created are ignored.
    """
    if root in sys.path or not os.path.isdir(root):
        return
    if not is_shared(os.stat(root)):
        installed = (at for at, path in enumerate(sys.path) if path.endswith("-packages"))
        sys.path.insert(next(installed, len(sys.path)), root)
    elif not any(
        isinstance(finder, _SharedFinder) and finder.root == root for finder in sys.meta_path
    ):
        sys.meta_path.append(_SharedFinder(root))


class _SharedFinder:
    """Finder of top-level modules in a shared directory, which skips other users' files."""

    def __init__(self, root: str) -> None:
        self.root = root

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        """Return the specification of a module, or None (see `importlib.abc.MetaPathFinder`)."""
        if path is not None:
            return None
        spec = FileFinder(self.root, (_UncachedLoader, [".py"])).find_spec(name)
        if spec is None:
            return None
        is_package = spec.submodule_search_locations is not None
        entry = os.path.join(self.root, name if is_package else f"{name}.py")
        return None if is_planted(entry, os.lstat(entry)) else spec


class _UncachedLoader(SourceFileLoader):
    """Source loader that ignores `__pycache__`, which another user could have created."""

    def get_code(self, fullname: str) -> CodeType:
        return self.source_to_code(self.get_data(self.path), self.path)
