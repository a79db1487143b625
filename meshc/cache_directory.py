"""The location of the user's cache directory, which all of the compiler's caches share.

A warm start runs this module, so it imports nothing expensive.
"""

import os

from meshrt.system.ownership import is_trusted_owner
from meshrt.system.settings import XDG_CACHE_HOME


def cache_directory() -> str | None:
    """Return the cache directory, which is created if necessary.

    It is `$XDG_CACHE_HOME/mesh-py`, or `~/.cache/mesh-py` if that variable is not an absolute path.

    Returns None if it cannot be created or belongs to another user. Entries contain code, and
    eviction deletes files, so another user must not control the directory.
    """
    base = XDG_CACHE_HOME.get()
    if not os.path.isabs(base):
        home = os.path.expanduser("~")
        if not os.path.isabs(home):
            return None
        base = os.path.join(home, ".cache")
    folder = os.path.join(base, "mesh-py")
    try:
        if not os.path.lexists(folder):
            os.makedirs(folder, mode=0o700, exist_ok=True)
        is_trusted = is_trusted_owner(os.lstat(folder)) and is_trusted_owner(os.stat(folder))
        return folder if is_trusted else None
    except OSError:
        return None
