"""Flushing of files and directories to the disk, so that they survive a power failure."""

import errno
import os
import sys

# The directory may not be readable, and some file systems cannot flush one.
_UNSUPPORTED = (errno.EACCES, errno.EPERM, errno.EBADF, errno.EINVAL, errno.ENOTSUP)


def sync(path: str) -> None:
    """Flush the contents of a file, or the entries of a directory. Raises OSError."""
    if sys.platform == "win32":
        # Windows cannot open a directory, and flushes only a file that is open for writing.
        if os.path.isdir(path):
            return
        flags = os.O_RDWR
    else:
        # Opening a FIFO would otherwise wait for a writer.
        flags = os.O_RDONLY | os.O_NONBLOCK
    descriptor = os.open(path, flags)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def sync_name(path: str) -> None:
    """Flush the directory that contains `path`, if that is permitted and supported.

    Raises OSError for other failures, such as an I/O error.
    """
    try:
        sync(os.path.dirname(path.rstrip("/" + os.sep)) or ".")
    except OSError as error:
        if error.errno not in _UNSUPPORTED:
            raise
