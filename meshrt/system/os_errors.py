"""The text of OS errors in panics and `Err` values."""

import os
import sys

# `os.strerror` does not know these errors.
_FIRST_WINSOCK_ERROR = 10000


def system_text(error: OSError | ValueError | OverflowError) -> str:
    """Format an OS error in the style of native programs: `MESSAGE (os error N)`.

    Other exceptions, such as the ValueError for a path with a NUL, retain their own message.
    """
    if isinstance(error, OSError) and error.errno is not None:
        if sys.platform == "win32" and error.errno >= _FIRST_WINSOCK_ERROR:
            return f"{error.strerror} (os error {error.errno})"
        return f"{os.strerror(error.errno)} (os error {error.errno})"
    return str(error)
