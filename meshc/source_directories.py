"""Listing of the directories of a project, without its environments and generated files."""

import os
from typing import Final

_SKIPPED: Final = ("__pycache__", "node_modules", "site-packages", "target")
_ENVIRONMENT_MARKERS: Final = ("pyvenv.cfg", "conda-meta")


def source_entries(directory: str, suffixes: tuple[str, ...]) -> list[os.DirEntry[str]]:
    """Return the source files and the subdirectories that may have some."""
    try:
        entries = [e for e in os.scandir(directory) if e.name[0] != "." and e.name not in _SKIPPED]
    except OSError:
        return []
    return [entry for entry in entries if entry.name.endswith(suffixes) or _may_have_sources(entry)]


def canonical(path: str) -> str:
    """Return the absolute path without links to directories. A link to a file names a module."""
    return os.path.join(os.path.realpath(os.path.dirname(path)), os.path.basename(path))


def _may_have_sources(entry: os.DirEntry[str]) -> bool:
    is_directory = os.path.isdir(entry) if entry.is_symlink() else entry.is_dir()
    markers = (os.path.join(entry, name) for name in _ENVIRONMENT_MARKERS)
    return is_directory and not any(map(os.path.exists, markers))
