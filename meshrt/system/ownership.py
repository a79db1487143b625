"""File ownership checks, which prevent other users' files from being loaded as code.

On Windows, every file counts as the user's own, and access control lists take the place of these
checks. By default, no other user can write in a user's profile or create a file above it. In a
directory where others can create files, they usually inherit the right to change the user's files
too, so that the owner of a file proves nothing.
"""

import os
import sys
from stat import S_IWOTH


def is_trusted_owner(status: os.stat_result) -> bool:
    """Return whether a file belongs to the current user or to root."""
    return sys.platform == "win32" or status.st_uid in (0, os.geteuid())


def is_shared(directory: os.stat_result) -> bool:
    """Return whether every user can create files in a directory, as in `/tmp`."""
    return sys.platform != "win32" and bool(directory.st_mode & S_IWOTH)


def is_planted(path: str, status: os.stat_result) -> bool:
    """Return whether another user has created `path` in a shared directory that is not theirs.

    `status` is the result of `os.lstat(path)`. Linux applies the same rule for
    `fs.protected_symlinks` (see proc(5)). Raises OSError if the directory cannot be examined.
    """
    if is_trusted_owner(status):
        return False
    directory = os.stat(os.path.dirname(path) or os.curdir)
    return is_shared(directory) and status.st_uid != directory.st_uid
