"""`meshc lsp`: the language server on standard input and output."""

import os
import sys

lazy from meshc.tools.lsp.session import serve


def lsp() -> int:
    """Run the language server until the editor disconnects.

    Standard output is reserved for protocol messages, so all other output goes to standard error.
    """
    writing = os.dup(sys.stdout.fileno())
    os.dup2(sys.stderr.fileno(), sys.stdout.fileno())
    try:
        status = serve(sys.stdin.fileno(), writing)
    except KeyboardInterrupt:
        status = 130
    # Exit immediately, because the reader thread may still be blocked on input.
    sys.stderr.flush()
    os._exit(status)
