"""Polling file watcher for the `--watch` options."""

from __future__ import annotations

import os
from time import sleep

from meshc import ProjectError
from meshc.discovery import MANIFEST

SECONDS = 0.3
"""The polling interval."""

Stamps = dict[str, tuple[int, int]]


def changes(root: str, before: Stamps) -> tuple[set[str], Stamps]:
    """Block until the files in `root` differ from `before`.

    Return the absolute paths of the changed files, and the new stamps of all files.
    """
    while (now := stamps(root)) == before:
        sleep(SECONDS)
    # Debounce, because editors save a file in several steps.
    seen: Stamps = {}
    while seen != now:
        seen = now
        sleep(SECONDS / 6)
        now = stamps(root)
    return {path for path in before.keys() | now.keys() if before.get(path) != now.get(path)}, now


def stamps(root: str) -> Stamps:
    """Return the modification time and size of each source file and manifest, by absolute path.

    `root` is a single file or a project directory, in which case its packages are included.
    """
    file_stamps: Stamps = {}
    if os.path.isfile(root):
        _add(file_stamps, os.path.abspath(root))
        return file_stamps
    for top in (root, *_packages(root)):
        for directory, inner, names in os.walk(os.path.abspath(top)):
            inner[:] = [name for name in inner if name != "target" and not name.startswith(".")]
            for name in names:
                if name.endswith(".mpl") or name == MANIFEST:
                    _add(file_stamps, os.path.join(directory, name))
    return file_stamps


def _add(file_stamps: Stamps, path: str) -> None:
    try:
        status = os.stat(path)
    except OSError:
        return
    file_stamps[path] = status.st_mtime_ns, status.st_size


def _packages(root: str) -> list[str]:
    from meshc.manifest.installed import package_roots

    try:
        return package_roots(root)
    except ProjectError:
        # The command reports this error on its next run.
        return []
