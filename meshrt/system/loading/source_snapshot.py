"""The Python sources of a program under `--watch`, as they were when it started.

A program keeps running while an edit has errors. A new worker, a restarted node or an `import` in a
function must not load that edit. Files that the program writes itself are exempt. It lists them in
a log, from which the watcher also learns that they must not cause a restart.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Sequence
from contextlib import suppress
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from importlib.util import spec_from_file_location
from types import CodeType
from typing import Any, Final, NamedTuple

SOURCE_SUFFIXES: Final = (".py", ".mpl")

# The audit events that can change a file (PEP 578), and their numbers of path arguments.
_CHANGES: Final = {"open": 1, "os.remove": 1, "os.rename": 2}


class SourceSnapshot(NamedTuple):
    """A finder for the modules in `sources`.

    Attributes:
        sources: The contents of files, by `canonical` path.
        log: The descriptor of the log, in append mode. Each path in it ends with a null byte.
    """

    sources: dict[str, bytes]
    log: int

    def install(self) -> None:
        """Serve the imports and log the writes of this OS process and its forks."""
        sys.meta_path.insert(sys.meta_path.index(PathFinder), self)
        sys.addaudithook(self._log_write)

    def _log_write(self, event: str, arguments: tuple[Any, ...]) -> None:
        # `open` ends with its flags. The others end with -1, unless the path is in a `dir_fd`.
        if event in _CHANGES and (
            arguments[-1] & (os.O_WRONLY | os.O_RDWR) if event == "open" else arguments[-1] == -1
        ):
            # A descriptor can take the place of a path.
            with suppress(OSError, TypeError, ValueError):
                for path in map(os.fsdecode, arguments[: _CHANGES[event]]):
                    if path.endswith(SOURCE_SUFFIXES) and canonical(path) not in written(self.log):
                        os.write(self.log, os.fsencode(canonical(path)) + b"\0")

    def find_spec(
        self, name: str, path: Sequence[str] | None = None, target: object = None
    ) -> ModuleSpec | None:
        """Return the specification of a module, or None (see `importlib.abc.MetaPathFinder`)."""
        directories = list(sys.path if path is None else path)
        for at, directory in enumerate(directories):
            stem = os.path.join(os.path.realpath(directory), name.rpartition(".")[2])
            for file in (f"{stem}/__init__.py", f"{stem}.py"):
                if file in self.sources and file not in written(self.log):
                    earlier = PathFinder.find_spec(name, directories[:at])
                    if earlier is not None and earlier.loader is not None:
                        return None
                    loader = _Loader(name, file)
                    loader.source = self.sources[file]
                    return spec_from_file_location(name, file, loader=loader)
        return None


class _Loader(SourceFileLoader):
    source: bytes

    def get_code(self, fullname: str) -> CodeType:
        return self.source_to_code(self.source, self.path)


def installed_snapshots() -> list[SourceSnapshot]:
    """Return the snapshots of this OS process, which its fork servers need too."""
    return [finder for finder in sys.meta_path if isinstance(finder, SourceSnapshot)]


def canonical(path: str) -> str:
    """Return the absolute path without links to directories. A link to a file names a module."""
    return os.path.join(os.path.realpath(os.path.dirname(path)), os.path.basename(path))


def written(log: int) -> set[str]:
    """Return the paths in a log."""
    return {*os.fsdecode(os.pread(log, os.fstat(log).st_size, 0)).split("\0")[:-1]}
