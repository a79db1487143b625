"""Lookup of the external programs that fetch packages."""

import os


def search_path() -> str:
    """Return `PATH` without its relative entries.

    An empty entry or `.` would find a `git` or `ssh` that is part of a cloned project.
    """
    return os.pathsep.join(filter(os.path.isabs, os.get_exec_path())) or os.defpath
