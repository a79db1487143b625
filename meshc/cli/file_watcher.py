"""Polling file watcher for the `--watch` options.

It watches all sources in a project and its packages. Any other directory with Python modules may be
huge, such as the home directory around a single file. An entry of such a directory, or a link to a
directory, counts only if a watched file mentions its name or it belongs to a watched package.
"""

import os
import re
from collections.abc import Callable, Iterable
from contextlib import suppress
from importlib.util import cache_from_source
from pathlib import Path
from time import process_time, sleep
from typing import Final, NamedTuple

from meshc import ProjectError
from meshc.discovery import MANIFEST, discover, project_root
from meshc.manifest.graph import manifest_in
from meshc.manifest.installed import package_directories
from meshc.source_directories import canonical, source_entries

_MIN_SECONDS: Final = 0.03
_USUAL_SECONDS: Final = 0.3

WAITING: Final = "Waiting for changes; press Ctrl-C to stop."

_MANIFESTS: Final = (MANIFEST, "mesh.lock")


class _File(NamedTuple):
    stamp: tuple[int, ...]
    data: bytes
    words: frozenset[str]


class FileWatcher:
    """A watcher of the program at `path`, a file or a directory. `report` prints a line."""

    def __init__(self, path: str, report: Callable[[str], object]) -> None:
        self._path = path
        self._report = report
        self._cache: dict[str, _File] = {}
        self._imported: list[str] = []
        self._python_path: list[str] = []
        self._files = self._scan()

    def wait(self, pause: Callable[[float], None] = sleep) -> set[str]:
        """Block until contents have changed, report that, and return the `canonical` paths."""
        last: dict[str, bytes | None] = {}
        while True:
            started = process_time()
            files = self._scan()
            edits = {path: files.get(path) for path, _ in self._files.items() ^ files.items()}
            # Debounce, because editors save in several steps.
            if edits and edits == last:
                break
            last = edits
            pause(_MIN_SECONDS if edits else polling_interval(process_time() - started))
        self._files = files
        _drop_bytecode(edits)
        self._report("")
        self._report(f"Changed: {', '.join(sorted(map(os.path.relpath, edits)))}")
        return set(edits)

    def python_sources(self) -> dict[str, bytes]:
        """Return the Python files as of the last change that `wait` has reported."""
        return {path: data for path, data in self._files.items() if path.endswith(".py")}

    def _roots(self) -> tuple[list[str], list[str]]:
        """Return the paths to watch entirely, and the other directories with Python modules."""
        is_project = os.path.isdir(self._path)
        directory = os.path.abspath(self._path if is_project else os.path.dirname(self._path))
        root = directory if is_project else project_root(directory) or directory
        # The command reports such an error. The last valid paths stay until it is fixed.
        with suppress(ProjectError):
            manifest = manifest_in(root)
            packages = [*package_directories(root).values()] if manifest else []
            self._python_path = [*packages]
            self._python_path += [f"{root}/{p}" for p in (manifest.python_path if manifest else ())]
            files = [] if is_project else discover(self._path).files
            self._imported = [file.display_path for file in files] or packages
        manifests = [os.path.join(root, name) for name in _MANIFESTS]
        return [self._path, *manifests, *self._imported], [directory, root, *self._python_path]

    def _scan(self) -> dict[str, bytes]:
        files: dict[str, _File] = {}
        seen: set[str] = set()
        unnamed: dict[str, list[str]] = {}

        def visit(path: str, *, is_own: bool, is_entire: bool = False) -> None:
            if os.path.isfile(path):
                with suppress(OSError):
                    files[path] = self._read(path)
            elif (path := os.path.realpath(path)) not in seen:
                seen.add(path)
                is_entire |= is_own or os.path.exists(f"{path}/__init__.py")
                for entry in source_entries(
                    path, (".py", ".mpl", MANIFEST) if is_own else (".py",)
                ):
                    if is_entire and not (entry.is_symlink() and os.path.isdir(entry)):
                        visit(entry.path, is_own=is_own, is_entire=True)
                    else:
                        unnamed.setdefault(entry.name.removesuffix(".py"), []).append(entry.path)

        own, others = self._roots()
        for path in (*own, *others):
            visit(canonical(path), is_own=path in own)
        while names := {name for file in files.values() for name in file.words & unnamed.keys()}:
            for path in [path for name in names for path in unnamed.pop(name)]:
                visit(path, is_own=False)
        self._cache = files
        return {path: file.data for path, file in files.items()}

    def _read(self, path: str) -> _File:
        status = os.stat(path)
        stamp = status.st_ino, status.st_ctime_ns, status.st_mtime_ns, status.st_size
        if (file := self._cache.get(path)) is None or file.stamp != stamp:
            data = Path(path).read_bytes()
            file = _File(stamp, data, frozenset(re.findall(r"\w+", data.decode(errors="replace"))))
        return file


def polling_interval(scan_seconds: float) -> float:
    """Return the seconds between two scans that each take `scan_seconds` of CPU time.

    Polling takes about 2 % of a core. Where that would delay a rebuild, it takes up to 17 %.
    """
    return max(_MIN_SECONDS, min(50 * scan_seconds, _USUAL_SECONDS), 5 * scan_seconds)


def _drop_bytecode(paths: Iterable[str]) -> None:
    # Python trusts its bytecode after a change of the same size within the same second.
    for path in paths:
        with suppress(OSError):
            os.remove(cache_from_source(path))
