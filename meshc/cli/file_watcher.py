"""Waiting for changes of files, for the commands with `--watch`."""

from __future__ import annotations

import os
from time import sleep

from meshc import ProjectError
from meshc.discovery import MANIFEST

SECONDS = 0.3
"""How long it takes at most until a change is seen."""

Stamps = dict[str, tuple[int, int]]


def changes(root: str, before: Stamps) -> tuple[set[str], Stamps]:
    """Wait until the files of the project in `root` are not as `before`: their absolute paths, and
    how all are now."""
    while (now := stamps(root)) == before:
        sleep(SECONDS)
    # Editors write a file in steps.
    seen: Stamps = {}
    while seen != now:
        seen = now
        sleep(SECONDS / 6)
        now = stamps(root)
    return {path for path in before.keys() | now.keys() if before.get(path) != now.get(path)}, now


def stamps(root: str) -> Stamps:
    """The time and the size of every file that the project in `root` may depend on, by its absolute
    path; those of its packages are among them. `root` may also be one file."""
    found: Stamps = {}
    if os.path.isfile(root):
        _add(found, os.path.abspath(root))
        return found
    for top in (root, *_packages(root)):
        for directory, inner, names in os.walk(os.path.abspath(top)):
            inner[:] = [name for name in inner if name != "target" and not name.startswith(".")]
            for name in names:
                if name.endswith(".mpl") or name == MANIFEST:
                    _add(found, os.path.join(directory, name))
    return found


def _add(found: Stamps, path: str) -> None:
    try:
        status = os.stat(path)
    except OSError:
        return
    found[path] = status.st_mtime_ns, status.st_size


def _packages(root: str) -> list[str]:
    from meshc.manifest.installed import package_roots

    try:
        return package_roots(root)
    except ProjectError:
        # A command tells of that when it runs again.
        return []
