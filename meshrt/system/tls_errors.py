"""Clearing of OpenSSL's error queue, which all TLS connections of a thread share.

If a write to a socket fails, `ssl` raises the error but leaves it in the queue. The next read that
would block then raises that error too, on any other connection of the thread
(https://github.com/python/cpython/issues/148594).
"""

import ssl
from functools import cache


def clear_tls_errors() -> None:
    """Empty this thread's queue. Call this after every failed operation on an `SSLSocket`."""
    # `ssl` has no function for this, but clears the queue when it creates a connection.
    _context().wrap_bio(ssl.MemoryBIO(), ssl.MemoryBIO(), server_side=True)


@cache
def _context() -> ssl.SSLContext:
    return ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
