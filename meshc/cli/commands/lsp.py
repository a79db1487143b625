"""`meshc lsp`: the language server on standard input and output."""

from __future__ import annotations

import os
import sys


def lsp() -> int:
    """Serve an editor until it leaves. What anything prints goes to standard error: standard output
    has messages of the protocol, and nothing else."""
    from meshc.tools.lsp.session import serve

    writing = os.dup(sys.stdout.fileno())
    os.dup2(sys.stderr.fileno(), sys.stdout.fileno())
    try:
        status = serve(sys.stdin.fileno(), writing)
    except KeyboardInterrupt:
        status = 130
    # The thread that reads may still wait for input.
    sys.stderr.flush()
    os._exit(status)
