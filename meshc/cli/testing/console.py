"""Standard output of `meshc test`, on which the programs that it runs write too."""

from __future__ import annotations

import os
import sys


def say(text: str) -> None:
    """Write to standard output, at once, so that it stands before what a child writes. When
    nobody can read it, the exit status still tells."""
    encoding = sys.stdout.encoding or "utf-8"
    try:
        sys.stdout.write(text.encode(encoding, "replace").decode(encoding))
        sys.stdout.flush()
    except (OSError, ValueError):
        # Python would fail again at exit, and the children too.
        os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
