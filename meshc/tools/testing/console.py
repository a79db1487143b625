"""Standard output of `meshc test`, which is shared with the test processes."""

import os
import sys


def write_stdout(text: str) -> None:
    """Write to standard output and flush, so that the text precedes any output of a child.

    Write errors are ignored, because the exit status still reports the result.
    """
    encoding = sys.stdout.encoding or "utf-8"
    try:
        sys.stdout.write(text.encode(encoding, "replace").decode(encoding))
        sys.stdout.flush()
    except OSError, ValueError:
        # Prevent further errors in the children and when Python exits.
        os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
