"""File descriptor exhaustion: its detection, and the connection limit that prevents it."""

import errno
import os
import sys

# The errors of a system call that has run out of file descriptors or kernel memory.
_EXHAUSTED = frozenset({errno.EMFILE, errno.ENFILE, errno.ENOBUFS, errno.ENOMEM})

# The maximum number of file descriptors that servers leave for the rest of the program.
_MAX_RESERVE = 1024
"""The file descriptors that servers leave for other uses, or a quarter of `ulimit -n` if that is
less.

Limit (web, descriptors): New clients wait until a connection closes, and the server logs a warning.
"""


def is_exhausted(error: BaseException) -> bool:
    """Return whether `error` reports a temporary lack of file descriptors or kernel memory."""
    return isinstance(error, OSError) and error.errno in _EXHAUSTED


def real_cause(error: OSError) -> OSError:
    """Return the error of opening a file if no descriptor is free, and otherwise `error`.

    Use this for functions that hide the exhaustion. `getaddrinfo` can report it as an unknown host,
    and `tempfile` as a missing directory.
    """
    try:
        os.close(os.open(os.devnull, os.O_RDONLY))
    except OSError as failure:
        if is_exhausted(failure):
            return failure
    return error


def connection_limit() -> int:
    """Return the number of sockets at which the servers stop accepting connections.

    The limit reserves a quarter of `RLIMIT_NOFILE`, but at most 1024 descriptors, for files, peers
    and outgoing requests.
    """
    if sys.platform == "win32":
        # A socket is not a file descriptor there.
        return sys.maxsize
    limit = os.sysconf("SC_OPEN_MAX")
    return sys.maxsize if limit < 0 else limit - min(limit // 4, _MAX_RESERVE)
