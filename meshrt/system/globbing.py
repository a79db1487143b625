"""Glob patterns.

Python's `glob` treats every directory that it cannot open as empty. It therefore returns an
incomplete result without an error while no file descriptor is free.
"""

from __future__ import annotations

import fnmatch
import os
from collections.abc import Iterator

from meshrt.system.descriptors import is_exhausted


def matching(pattern: str) -> Iterator[str]:
    """Yield the paths that `glob.iglob(pattern, recursive=True)` finds, possibly with duplicates.

    Raises OSError if no file descriptor is free, and may raise ValueError for a NUL in `pattern`.
    """
    return filter(None, _expand(pattern))


def _expand(pattern: str) -> Iterator[str]:
    if not _has_wildcard(pattern):
        if os.path.lexists(pattern or os.curdir):
            yield pattern
        return
    parents, name = os.path.split(pattern)
    for parent in _expand(parents):
        if not os.path.isdir(parent or os.curdir):
            continue
        if name == "**":
            yield os.path.join(parent, "")
            yield from _descendants(parent)
        elif _has_wildcard(name):
            names = fnmatch.filter(_names(parent, hidden=name.startswith(".")), name)
            yield from (os.path.join(parent, matching_name) for matching_name in names)
        elif os.path.lexists(path := os.path.join(parent, name)):
            yield path


def _has_wildcard(pattern: str) -> bool:
    return any(wildcard in pattern for wildcard in "*?[")


def _descendants(directory: str) -> Iterator[str]:
    for name in _names(directory, hidden=False):
        path = os.path.join(directory, name)
        yield path
        yield from _descendants(path)


def _names(directory: str, *, hidden: bool) -> list[str]:
    """Return the names in a directory, or no names if the path is not a readable directory."""
    try:
        names = os.listdir(directory or os.curdir)
    except OSError as error:
        if is_exhausted(error):
            raise
        return []
    return [name for name in names if hidden or not name.startswith(".")]
